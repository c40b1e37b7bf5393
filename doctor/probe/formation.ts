/** Compares the running nodes with the project's deployment files. */
import type { Deployment, Fact, Formation } from '../../core/project/formation/model';
import { baseOf } from '../log/node-names';
import { groupBy, likely, namesOf, type ProbeClue } from './clue';
import { type Cluster, type Member, usesIpv6 } from './cluster';

/** Returns the deployments that a node may belong to. The actual one is unknown, so a difference counts only if it holds for all. */
export function deploymentsOf({ distribution }: Member, { deployments }: Formation): readonly Deployment[] {
  if (distribution.release === undefined) return [];
  return deployments.filter(({ release }) => release === undefined || release === distribution.release);
}

interface Difference {
  readonly what: string;
  readonly running: string;
  readonly written: string;
  readonly place: NonNullable<ProbeClue['place']>;
}

export function formationClues(cluster: Cluster, formation: Formation): readonly ProbeClue[] {
  const found = cluster.members.flatMap((member) =>
    differencesOf(member, deploymentsOf(member, formation)).map((difference) => ({ ...difference, node: member.node })),
  );
  const settings = [...groupBy(found, ({ what, running, written }) => `${what} ${running} ${written}`).values()].flatMap((same) =>
    same.slice(0, 1).map(({ what, running, written, place }) => ({
      ...likely('differs-from-project', `${what} is ${running} on ${namesOf(same)}, but ${written} in the project.`),
      place,
    })),
  );
  return [...missingReplicaClues(cluster, formation), ...settings];
}

/** Returns the first fact's value and location if every fact is known from the files and none satisfies `matches`. */
function contradictedFact<Value>(facts: readonly Fact<Value>[], matches: (value: Value) => boolean) {
  const [first] = facts;
  if (first?.kind !== 'known' || !facts.every((fact) => fact.kind === 'known' && !matches(fact.value))) return undefined;
  return { value: first.value, place: { path: first.place.path, line: first.place.line } };
}

function differencesOf(member: Member, deployments: readonly Deployment[]): readonly Difference[] {
  const { node, distribution, epmd } = member;
  function compare<Running, Value>(
    what: string,
    running: Running | undefined,
    factOf: (deployment: Deployment) => Fact<Value>,
    matches: (value: Value, running: Running) => boolean = (value, actual) => String(value) === String(actual),
    show: (value: Value) => string = String,
  ): readonly Difference[] {
    const fact = running === undefined ? undefined : contradictedFact(deployments.map(factOf), (value) => matches(value, running));
    return fact ? [{ what, running: String(running), written: show(fact.value), place: fact.place }] : [];
  }
  const names = distribution.longNames === undefined ? undefined : distribution.longNames ? 'long' : 'short';
  return [
    ...compare('The kind of name', names, (deployment) => deployment.distribution),
    ...compare(
      'The base name',
      baseOf(node),
      ({ nodeName }) => nodeName,
      ({ basename }, base) => /[<$]/.test(basename) || basename === base,
      ({ basename }) => basename,
    ),
    ...compare('The address family', usesIpv6(member) ? 'ipv6' : 'ipv4', ({ addressFamily }) => addressFamily),
    ...compare('net_ticktime', distribution.tickTime, ({ tickTime }) => tickTime),
    ...compare(
      'The port of epmd',
      epmd?.isUsed ? epmd.port : undefined,
      ({ epmdPort }) => epmdPort,
      // Even with `-start_epmd false`, epmd may have been started separately.
      (value, port) => value === 'none' || String(value) === port,
    ),
    ...compare(
      'The distribution port',
      epmd?.names?.get(baseOf(node)),
      ({ distributionPorts }) => distributionPorts,
      (value, port) => value === 'random' || (value.min <= port && port <= value.max),
      (value) => (value === 'random' ? value : [...new Set([value.min, value.max])].join(' to ')),
    ),
  ];
}

function missingReplicaClues({ members, names }: Cluster, formation: Formation): readonly ProbeClue[] {
  const facts = [...new Set(members.flatMap((member) => deploymentsOf(member, formation)))].map(({ replicas }) => replicas);
  const fact = contradictedFact(facts, ({ min }) => min <= names.length);
  if (!fact) return [];
  const text = `The project deploys at least ${fact.value.min} nodes, and the probe found ${names.length}.`;
  return [{ ...likely('expected-node-absent', text), place: fact.place }];
}

/** The causes that `formationClues` can suggest. */
export const formationClueCauses: readonly string[] = ['differs-from-project', 'expected-node-absent'];
