/** Detects settings and versions that differ between nodes, and nodes that can no longer accept new connections. */
import { baseOf } from '../log/node-names';
import { certain, groupBy, likely, listOf, namesOf, type ProbeClue } from './clue';
import { type Cluster, type Member, runSameApplication } from './cluster';

export function settingClues({ members }: Cluster): readonly ProbeClue[] {
  const tickTime = ({ distribution }: Member) => distribution.tickTime && `${distribution.tickTime} s`;
  const overlap = ({ distribution }: Member) => (distribution.connectsAll ? String(distribution.preventsOverlap) : undefined);
  return [
    ...members.flatMap(notInEpmdClues),
    ...differences(members, 'net_ticktime', tickTime).map((text) => certain('tick-times-differ', text)),
    ...differences(members, 'prevent_overlapping_partitions', overlap).map((text) => certain('overlap-settings-differ', text)),
    ...instancesOfOneApplication(members).flatMap((instances) => [
      ...stoppedApplicationClues(instances),
      ...versionClues(instances),
      ...connectAllClues(instances),
    ]),
  ];
}

/** Detects `connect_all` being off on only some nodes. They share no `:global` names, even if discovery connects them to all others. */
function connectAllClues(instances: readonly Member[]): readonly ProbeClue[] {
  const off = instances.filter(({ distribution }) => !distribution.connectsAll);
  if (off.length === 0 || off.length === instances.length) return [];
  return [likely('connect-all-off', `connect_all is off on ${namesOf(off)}, and on for the other nodes.`, off[0]?.node)];
}

/** One sentence if the values differ, and otherwise none. */
function differences(members: readonly Member[], what: string, read: (member: Member) => string | 0 | undefined): readonly string[] {
  const groups = [...groupBy(members, (member) => read(member) || undefined)];
  return groups.length < 2 ? [] : [`${what} is ${groups.map(([value, nodes]) => `${value} on ${namesOf(nodes)}`).join('; ')}.`];
}

function instancesOfOneApplication(members: readonly Member[]): readonly (readonly Member[])[] {
  return [...groupBy(members, (member) => members.find((first) => runSameApplication(first, member))).values()];
}

function versionClues(instances: readonly Member[]): readonly ProbeClue[] {
  const otp = differences(instances, 'OTP', ({ distribution }) => distribution.otp);
  const names = new Set(instances.flatMap(({ applications }) => [...(applications?.keys() ?? [])]));
  // Put the release and Elixir first: they are the most informative, and only the first few differences are shown.
  const ordered = new Set([instances[0]?.distribution.release ?? 'elixir', 'elixir', ...names]);
  const others = [...ordered].flatMap((name) => differences(instances, name, ({ applications }) => applications?.get(name)));
  return [...otp, ...others].map((text) => certain('versions-differ', text));
}

/**
 * Detects nodes that do not run the release's main application while other nodes do. Ignores other applications, which may be started on
 * demand.
 */
function stoppedApplicationClues(instances: readonly Member[]): readonly ProbeClue[] {
  const release = instances[0]?.distribution.release;
  if (release === undefined) return [];
  const running = instances.filter(({ applications }) => applications?.has(release));
  const others = instances.filter(({ applications }) => applications?.has(release) === false);
  if (running.length === 0 || others.length === 0) return [];
  const text = `The application ${release} runs on ${namesOf(running)}, but not on ${namesOf(others)}.`;
  return [certain('application-stopped', text, others[0]?.node)];
}

function notInEpmdClues({ node, epmd, unread, distribution }: Member): readonly ProbeClue[] {
  // A hidden node may not listen at all, and a custom distribution protocol may not use epmd.
  if (distribution.isHidden || !/^inet6?_(?:tcp|tls)$/.test(distribution.protocol)) return [];
  if (unread.length === 1 && unread[0]?.part === 'epmd' && unread[0].timedOut) {
    return [likely('peer-not-in-epmd', `${node} answers, but the epmd on its host does not.`, node)];
  }
  if (!epmd?.isUsed || epmd.names?.has(baseOf(node))) return [];
  const state = epmd.names ? `lists ${listOf(epmd.names.keys()) || 'no node'} and not this one` : 'is not running';
  return [certain('peer-not-in-epmd', `No new connection can reach ${node}: epmd on its port ${epmd.port} ${state}.`, node)];
}
