/** Analyses cluster formation: how the project's nodes are named, discover each other and connect. */

import { type FileFacts, groupBy, onceFor } from '../../elixir/facts';
import { withSeparateBudget } from '../../elixir/step-budget';
import { flame } from '../../libraries/discovery';
import { supervisor } from '../../libraries/libcluster';
import { lineAt, lineStarts, type Place } from '../../text/positions';
import { mayConnectWithoutDiscovery, runsSingleInstance } from '../evidence';
import { isElixir, isManifest } from '../manifests';
import { sampleContainersIn } from '../platforms/containers';
import { skippedDeploymentFiles } from '../platforms/left-out';
import type { ProjectFacts } from '../project';
import { isStrategyReplaced, isTopologyFileUnused } from '../topologies';
import { checkPostgresChannel } from './channel';
import { startConditionsIn } from './conditions';
import { ruleIdByProblem } from './contradictions';
import { checkCookies } from './cookies';
import { deployedNodesOf, isDevelopmentService, isNode } from './deployed-nodes';
import { deploymentOf } from './deployment';
import { type DiscoverySite, discoverySitePattern, discoverySitesIn, withMergedOptions } from './discovery-sites';
import { checkKubernetesDiscovery } from './kubernetes-discovery';
import { launchesOf } from './launch';
import { checkLineEndings } from './line-endings';
import type { Formation, Location } from './model';
import { checkNodeNames } from './names';
import { checkNetwork } from './network';
import { type DiscoveryDialer, type Node, nodeOf } from './node';
import { looksForOwnNodes } from './own-nodes';
import { checkPodNames } from './pod-names';
import {
  type CheckContext,
  commandOnNode,
  type FormationChecker,
  isDiscoveryEnabled,
  type ManualCheck,
  type Problem,
  placeOf,
  relatedLocation,
  rpcCommandFor,
} from './problem';
import { checkRaftMembers } from './raft-members';
import { checkSocketOptions } from './socket-options';

const formationChecks: readonly FormationChecker[] = [
  checkNodeNames,
  checkPodNames,
  checkLineEndings,
  checkNetwork,
  checkCookies,
  checkKubernetesDiscovery,
  checkPostgresChannel,
  checkSocketOptions,
  checkDiscoveryEnabled,
  checkRaftMembers,
];

/** A problem or manual check, with the nodes that it applies to. */
export type WithAffectedNodes<Item> = Item & { readonly nodes: readonly [Node, ...Node[]] };

interface Analysis {
  readonly nodes: readonly Node[];
  readonly problems: readonly WithAffectedNodes<Problem>[];
  readonly checks: readonly WithAffectedNodes<ManualCheck>[];
}

export const formationOf = onceFor((project: ProjectFacts): Formation => {
  const { nodes, problems, checks } = analysisOf(project);
  const starts = new Map<string, readonly number[]>();
  const locate = ({ path, range }: Place): Location => {
    if (!starts.has(path)) starts.set(path, lineStarts(project.textOf(path) ?? ''));
    return { path, range: { start: range.start, end: range.end }, line: lineAt(starts.get(path) ?? [0], range.start) + 1 };
  };
  const indexes = (some: readonly Node[]): readonly number[] => some.map((node) => nodes.indexOf(node));
  const samples = nodes.some(({ container }) => container?.isSure) ? [] : sampleNodesOf(project);
  const cited = new Set(
    nodes.flatMap(({ mixStart, distribution, name }) => [mixStart, distribution.place, name.place].map((place) => place?.path)),
  );
  const leftOut = skippedDeploymentFiles(
    project.deploymentFiles,
    [...nodes, ...samples, ...launchesOf(project).filter((launch) => !isNode(launch))].flatMap(({ container }) => container ?? []),
  ).filter(({ path }) => !cited.has(path));
  return {
    deployments: nodes.map((node) => ({ ...deploymentOf(node, nodes, locate), ...(leftOut.length > 0 && { leftOut }) })),
    ...(samples.length > 0 && { samples: samples.map((node) => deploymentOf(node, samples, locate)) }),
    ...(nodes.every(({ dialers }) => dialers.length === 0) && !mayConnectWithoutDiscovery(project) && { isAlone: true }),
    contradictions: problems.map(({ id, message, place, fileToEdit, others, nodes: some }) => ({
      id,
      rule: ruleIdByProblem[id],
      message,
      place: locate(place),
      ...(fileToEdit && { fileToEdit }),
      others: others.map((other) => ({ ...locate(other), message: other.message })),
      deployments: indexes(some),
    })),
    checks: checks.map(({ id, message, place, strategy, confirm, nodes: some }) => ({
      ...(strategy && { strategy }),
      id,
      message,
      place: locate(place),
      confirm,
      deployments: indexes(some),
    })),
  };
});

/** Returns a rule's problems in `file`, or in non-Elixir files if `file` is omitted. `file` may be newer than the project's copy. */
export function problemsOf(project: ProjectFacts, rule: string, file?: FileFacts): readonly WithAffectedNodes<Problem>[] {
  const { problems } = file && project.textOf(file.path) !== file.text ? analyseWithEditedFile(file, project) : analysisOf(project);
  return problems.filter(({ id, place }) => ruleIdByProblem[id] === rule && (file ? place.path === file.path : !isElixir(place.path)));
}

/** Returns the startup configuration of each release in each environment. */
export const nodesOf = (project: ProjectFacts): readonly Node[] => analysisOf(project).nodes;

export const projectDiscoverySites = ({ code }: ProjectFacts): readonly DiscoverySite[] =>
  code.gather([discoverySitePattern], discoverySitesIn);

const analysisOf = onceFor((project: ProjectFacts): Analysis => withSeparateBudget(() => analyse(project, projectDiscoverySites(project))));

const analyseWithEditedFile = (file: FileFacts, project: ProjectFacts): Analysis =>
  analyse(project, [...projectDiscoverySites(project).filter(({ path }) => path !== file.path), ...discoverySitesIn(file)]);

const sampleLimit = 4;

const sampleNodesOf = (project: ProjectFacts): readonly Node[] =>
  withSeparateBudget(() => {
    const sites = runningSites(project, projectDiscoverySites(project));
    return launchesOf(project, sampleContainersIn)
      .filter(isNode)
      .slice(0, sampleLimit)
      .map((launch) => nodeOf(project, launch, sites));
  });

/** Drops discovery sites that nothing reads. Adds to each topology its merged options and the condition under which libcluster starts. */
function runningSites(project: ProjectFacts, all: readonly DiscoverySite[]): readonly DiscoverySite[] {
  const starts = all.some(({ topology }) => topology) ? project.code.gather([supervisor], startConditionsIn) : [];
  const condition = starts.every((start) => start.condition) ? starts[0]?.condition : undefined;
  const sites = all.filter(({ path, range, topology, module }) => {
    if (module === flame.flyBackend) return project.code.filesWith([flame.pool]).length > 0;
    return (
      !topology || !(isTopologyFileUnused(path, topology.isOfLibcluster, project) || isStrategyReplaced(project.config, { path, range }))
    );
  });
  return sites.map((site) => (site.topology ? { ...(condition && { condition }), ...withMergedOptions(site, project.config) } : site));
}

function analyse(project: ProjectFacts, all: readonly DiscoverySite[]): Analysis {
  const sites = runningSites(project, all);
  const nodes = deployedNodesOf(project, launchesOf(project), sites);
  const groups = groupBy(nodes, ({ environment, container }) => `${environment} ${container?.platform}`);
  const found = new Map<string, WithAffectedNodes<Problem | ManualCheck>>();
  const isStarted = sites.some(({ topology }) => topology) && startsCluster(project);
  const hasProduction = !nodes.every(isDevelopmentService);
  for (const peers of groups.values()) {
    for (const node of peers) {
      const configured = node.dialers.filter((dialer) => discoveryAppliesTo(project, node, nodes, dialer));
      const connects = onceFor((dialer: DiscoveryDialer): boolean => connectsAlone(subject, dialer));
      const subject: CheckContext = {
        project,
        node,
        peers,
        configured,
        dialers: configured.filter(
          ({ site, finder }) => (isStarted || !site.topology) && !(finder.isForKubernetes && node.container?.platform === 'compose'),
        ),
        connectsWithout: (dialer) => subject.dialers.some((other) => other !== dialer && runsWhenever(other, dialer) && connects(other)),
      };
      for (const each of formationChecks.flatMap((test) => [...test(subject)])) {
        // A manual check is made in production, so a development service adds none.
        if ('confirm' in each && hasProduction && isDevelopmentService(node)) continue;
        const item = 'others' in each ? moveToReportableFile(each, subject) : each;
        const key = 'confirm' in item ? item.message : `${item.id} ${item.place.path} ${item.place.range.start}`;
        const before = found.get(key);
        const first = before ?? { ...item, nodes: [node] as const };
        found.set(key, {
          ...first,
          nodes: first.nodes.includes(node) ? first.nodes : [...first.nodes, node],
          ...('others' in first && 'others' in item && mergeFixes(first, item)),
        });
      }
    }
  }
  const items = [...found.values()];
  return { nodes, problems: items.filter((each) => 'others' in each), checks: items.filter((each) => 'confirm' in each) };
}

const runsWhenever = (dialer: DiscoveryDialer, other: DiscoveryDialer): boolean =>
  dialer.condition === undefined ? isDiscoveryEnabled(dialer) : dialer.condition === other.condition;

/** Whether the discovery looks for the node's peers, and would add no problem if it were the only one. */
function connectsAlone(subject: CheckContext, dialer: DiscoveryDialer): boolean {
  if (!looksForOwnNodes(subject, dialer)) return false;
  const problemsWith = (dialers: readonly DiscoveryDialer[]): readonly string[] =>
    formationChecks
      .flatMap((test) => [...test({ ...subject, dialers, configured: dialers, connectsWithout: () => false })])
      .flatMap((each) => ('others' in each ? each.id : []));
  const unrelated = problemsWith([]);
  return problemsWith([dialer]).every((id) => unrelated.includes(id));
}

/** Merges the fixes of a problem that affects several nodes, so that a file they share is edited only once. */
function mergeFixes({ fix }: Problem, other: Problem): Pick<Problem, 'fix'> {
  if (!fix || !other.fix) return {};
  const added = other.fix.edits.filter(({ path }) => !fix.edits.some((edit) => edit.path === path));
  return { fix: { ...fix, edits: [...fix.edits, ...added] } };
}

export const startsCluster = ({ children, code }: ProjectFacts): boolean =>
  children.has(supervisor) ||
  code.mayCall(`${supervisor}.start_link`) ||
  code.mayCall(`${supervisor}.child_spec`) ||
  // A child spec that is passed to a helper or a wrapper is not among `children`.
  code.gather([supervisor], startConditionsIn).length > 0;

/** Whether the discovery configuration is relevant to this node: it is not disabled, and suits the node's platform and instance count. */
function discoveryAppliesTo(
  project: ProjectFacts,
  { container }: Node,
  nodes: readonly Node[],
  { site, finder, enabled }: DiscoveryDialer,
): boolean {
  if (enabled.value === false || (!site.topology && finder.mechanism === 'dns' && runsSingleInstance(project))) return false;
  if (finder.mechanism === 'runners') return container === undefined || container.platform === 'fly';
  return (
    !finder.isForKubernetes || container?.platform === 'kubernetes' || nodes.every((node) => node.container?.platform !== 'kubernetes')
  );
}

/**
 * Moves a problem to the node's first discovery site unless it is in an Elixir file or a manifest, the only files that can have findings.
 */
function moveToReportableFile(problem: Problem, { node }: CheckContext): Problem {
  const { path } = problem.place;
  const site = node.dialers[0]?.site;
  if (isElixir(path) || isManifest(path) || !site) return problem;
  return {
    ...problem,
    place: placeOf(site),
    others: [...relatedLocation(problem.place, 'The setting in question is here.'), ...problem.others],
  };
}

function* checkDiscoveryEnabled({ node, project }: CheckContext): Iterable<ManualCheck> {
  if (runsSingleInstance(project) || node.dialers.some(({ enabled }) => enabled.value)) return;
  // If conditions choose among several topologies, assume that one of them runs.
  if (node.dialers.filter(({ site }) => site.isConditional).length > 1) return;
  for (const { site, enabled } of node.dialers) {
    const state =
      enabled.value === undefined
        ? `may be off${site.topology || site.isSwitched ? '' : ', since its query is not known'}: ${enabled.reason}`
        : `is off: ${enabled.origin}`;
    const variable = site.condition ? undefined : /`([A-Z_]+)`/.exec(state)?.[1];
    yield {
      id: 'discovery-off',
      message: `\`${site.module}\` ${state}. If nothing else connects the nodes, each runs alone.`,
      place: placeOf(site),
      confirm: variable
        ? { command: commandOnNode(node, `printenv ${variable}`), expect: 'It prints the name to look up.' }
        : { command: rpcCommandFor(node, 'Node.list()'), expect: 'It lists the other nodes.' },
    };
  }
}
