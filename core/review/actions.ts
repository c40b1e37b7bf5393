/** Picks up to three top-priority actions for the review. */

import { fullMeshLimit } from '../libraries/erlang';
import { membersSetOnceAdvice } from '../libraries/horde';
import type { Severity } from '../lint/rule';
import type { Tone } from '../picture/look';
import { isInProduction } from '../project/environment';
import type { CheckId } from '../project/formation/model';
import { capitalize, lowercaseFirst, splitProse } from '../text/words';
import type { FileLine } from './analysed-project';
import { mayRunAlone, outgrowsMesh, scaleText } from './answers/clustering';
import { largeMeshAdvice, type SortedFindings } from './answers/recommendations';
import { hazardsIn, isCoveredByFindings } from './answers/split-brain';
import { concernOf, isOwnProtocol, partsWithConcerns, staleCopies } from './concerns';
import type { ReviewedCheck, ReviewedCluster, ReviewedPart, ReviewFacts, ReviewFinding } from './facts';
import { isBenchmark, isOutsideAppCode, labelOf, mainPlacesOf } from './labels';
import { placeOf } from './points';
import { hasSeveralReplicas, isStateOnOneNode } from './second-node';

export interface Action {
  readonly title: string;
  readonly why?: string;
  readonly fix: string;
  /** A drill or shell command that verifies the issue. */
  readonly command?: string;
  /** If `command` is a drill: the same as a file, for an editor. Not in the JSON report. */
  readonly drillFile?: string | undefined;
  readonly at: FileLine;
  /** The rule id, if the action comes from a finding. */
  readonly rule?: string;
  readonly severity?: Severity;
}

/** An action, with the verdict to show if it ranks first. Actions that only ask for a confirmation have no verdict. */
export interface Priority {
  readonly action: Action;
  readonly verdict?: { readonly tone: Tone; readonly text: string };
}

const maxActions = 3;

const keepsNodesApart = ({ rule, isOnlyRemoteShell }: ReviewFinding): boolean =>
  !isOnlyRemoteShell &&
  /^(?:release-(?:with-short|cookie-mismatch)|cluster-looks|invalid-node-name|discovery-finds|ipv6-|libcluster-(?:unknown-strategy|supervisor))/.test(
    rule,
  );

/** Whether the finding is about nodes disagreeing on membership, which does not imply two leaders or owners. */
const isAboutMembership = ({ rule }: ReviewFinding): boolean => /^(?:libcluster|horde-members)-/.test(rule);

/** Whether the finding is from a rule family whose damage is typically limited to one request or cache entry. */
const isAboutOneCall = ({ rule }: ReviewFinding): boolean => /^(?:rpc|remote|rescue|clock|kv|ets|endpoint)-/.test(rule);

const withVerdict = (tone: Tone, text: string, actions: readonly Action[]): readonly Priority[] =>
  actions.map((action) => ({ action, verdict: { tone, text } }));

const fixFirstPriorities = (findings: readonly ReviewFinding[]): readonly Priority[] =>
  findings.flatMap(actionsForFinding).map((action) => ({ action, verdict: { tone: 'caution', text: `Fix first: ${action.title}.` } }));

/** Returns the top actions, most severe first. The first one also determines the verdict, so that the two agree. */
export function prioritiesOf(facts: ReviewFacts, { causes, others }: SortedFindings): readonly Priority[] {
  const { cluster, checks, clusterFindings } = facts;
  const parts = cluster.evidence === 'signs' ? facts.parts : facts.parts.filter(({ consistency }) => consistency === 'lease');
  const picksLeader = parts.some(({ kind }) => kind === 'visible-election');
  const untold = parts.filter((part) => !isCoveredByFindings(part, causes) && !(picksLeader && part.kind === 'decision'));
  const concerns = partsWithConcerns(untold);
  const ofParts = (tone: Tone, some: readonly ReviewedPart[]) =>
    some.flatMap((part) => withVerdict(tone, partitionEffectSentence(cluster, concernOf(part)?.effect ?? ''), actionsForPart(part)));
  const unrepaired = parts.flatMap(actionsForUnrepairedCopies);
  // The action for such a copy says what the rule does, and adds the drill.
  const reported = others.filter(({ inCluster, rule }) => !inCluster && (unrepaired.length === 0 || rule !== 'replica-never-repaired'));
  const found = reported.filter(({ path }) => !isBenchmark(path));
  const ofCluster = [
    ...clusterFindings,
    ...parts.flatMap(({ consistency, findings }) => (consistency && consistency !== 'outside' ? findings : [])),
  ];
  const splitBrain = `Split brain: ${mayRunAlone(cluster) ? 'in a cluster, ' : ''}two nodes can lead, own or write at once.`;
  const [local, contested] = [
    causes.filter(isStateOnOneNode),
    causes.filter((cause) => !isStateOnOneNode(cause) && !isAboutMembership(cause)),
  ];
  const splits = withVerdict('bad', splitBrain, contested.flatMap(actionsForFinding));
  // A missing RBAC role means nothing if the Kubernetes manifests are not in the repository.
  const hasManifests = facts.deployments.some(({ rows }) =>
    rows.some(({ label, value }) => label === 'Platform' && /kubernetes/i.test(value)),
  );
  const toConfirm = checks.filter(({ id }) =>
    id === 'rbac-missing' ? hasManifests : id !== 'discovery-off' || cluster.connects.length === 0,
  );
  const ofChecks = (wanted: CheckId) => checks.filter(({ id }) => id === wanted).flatMap(actionsForCheck);
  const ranked: readonly Priority[] = [
    ...withVerdict(
      'bad',
      'Split brain: each node has its own processes for the same keys, even without a partition.',
      local.flatMap(actionsForFinding),
    ),
    ...(splits.length > 0 ? splits.slice(0, 1) : ofParts('bad', hazardsIn(untold))),
    ...withVerdict(
      'bad',
      'A fault in the configuration keeps nodes from connecting.',
      found.filter(keepsNodesApart).slice(0, 1).flatMap(actionsForFinding),
    ),
    ...splits,
    ...withVerdict(
      'bad',
      'As configured, the nodes can have different views of the cluster.',
      causes.filter(isAboutMembership).flatMap(actionsForFinding),
    ),
    ...withVerdict(
      'bad',
      `${hasSeveralReplicas(facts.cluster) ? 'Several replicas' : 'The nodes'} use SQLite, so each can have its own data.`,
      actionsForSqlite(facts),
    ),
    ...withVerdict('bad', 'The files configure discovery, but do not turn distribution on.', ofChecks('not-distributed')),
    ...withVerdict('caution', 'Discovery cannot find the Raft members by their names.', ofChecks('raft-members-not-discovered')),
    ...untold.flatMap(prioritiesForPerNodePart),
    ...withVerdict(
      'caution',
      'Nodes that start together can have different views of the cluster.',
      parts.flatMap(actionsForMembersSetOnce),
    ),
    ...fixFirstPriorities(found.filter((finding) => splits.length > 0 || finding.severity === 'error' || ofCluster.includes(finding))),
    ...ofParts('caution', concerns.filter(isOwnProtocol).slice(0, 1)),
    ...withVerdict('caution', partitionEffectSentence(cluster, staleCopies.effect), unrepaired),
    ...fixFirstPriorities(found.filter((finding) => !isAboutOneCall(finding))),
    ...ofParts('caution', concerns.filter(({ consistency }) => consistency === 'one-per-side').slice(0, 1)),
    ...fixFirstPriorities(found),
    ...withVerdict('caution', 'The deployment allows more nodes than a full mesh suits.', actionsForLargeMesh(facts)),
    ...withVerdict('caution', 'Found no discovery topology for production.', actionsForMissingTopology(facts)),
    ...ofParts('caution', concerns),
    ...fixFirstPriorities(reported),
    ...toConfirm.flatMap(actionsForCheck).map((action) => ({ action })),
  ];
  const keys = ranked.map(({ action }) => action.rule ?? action.title);
  return ranked.filter(({ action }, index) => keys.indexOf(action.rule ?? action.title) === index).slice(0, maxActions);
}

/**
 * Turns an effect into a sentence. Omits "In a partition" for an unclustered project, which can only lose its link to an external service.
 */
export const partitionEffectSentence = (cluster: ReviewedCluster, effect: string): string =>
  cluster.evidence !== 'signs'
    ? `${capitalize(effect)}.`
    : `${mayRunAlone(cluster) ? 'If clustered and cut in two' : 'In a partition'}, ${effect}.`;

/** Splits a finding's message, of the form "Defect: consequence. Advice.", into an action's `title`, `why` and `fix`. */
function actionsForFinding({ message, rule, severity, inCluster, unused, toEdit, ...at }: ReviewFinding): readonly Action[] {
  if (unused) return [];
  const [problem, fix = `See \`netsplit explain ${rule}\`.`] = splitProse(message, '. ');
  const [title, why] = splitProse(problem.replace(/\.$/, ''), ': ');
  return [{ title, ...(why && { why: `${capitalize(why)}.` }), fix, at: toEdit ?? placeOf(at), rule, severity: inCluster ?? severity }];
}

function actionsForPart(part: ReviewedPart): readonly Action[] {
  const [concern, [at]] = [concernOf(part), mainPlacesOf(part)];
  if (!concern || !at) return [];
  const { effect, ...task } = concern;
  return [{ ...task, why: `${componentAt(part, at)}: ${effect}.`, at: itemAt(part, at)?.changedAt ?? at }];
}

const actionsForUnrepairedCopies = ({ items }: ReviewedPart): readonly Action[] =>
  items.flatMap(({ name, drill, drillFile, unused, places, changedAt }) => {
    const at = places.find((place) => !isOutsideAppCode(place));
    if (!drill || unused || !at) return [];
    const why = `Found nothing that restores a missed change to ${name}.`;
    const fix =
      'Reload or merge it on `:nodeup` or on a timer. To see the loss, complete the drill below with code that stores an integer `i`, and code that lists those stored.';
    return { title: staleCopies.title, why, fix, command: drill, drillFile, at: changedAt ?? at };
  });

const itemAt = ({ items }: ReviewedPart, at: FileLine): ReviewedPart['items'][number] | undefined =>
  items.find(({ places }) => places.some(({ path, line }) => path === at.path && line === at.line));

/** Returns the part's label, followed by the name of the process, table or module at the given location. */
function componentAt(part: ReviewedPart, at: FileLine): string {
  const item = itemAt(part, at);
  return item ? `${labelOf(part)} (${item.name})` : labelOf(part);
}

function prioritiesForPerNodePart(part: ReviewedPart): readonly Priority[] {
  const [at] = mainPlacesOf(part);
  if (!part.isPerNode || !at) return [];
  const why = `${componentAt(part, at)}: no \`members\` are set.`;
  const action = {
    title: 'Check that each node is meant to have a separate instance',
    why,
    fix: 'If not, pass `members: :auto`.',
    at,
  };
  return withVerdict('caution', `${part.heading} without \`members\` are local to each node, even without a partition.`, [action]);
}

function actionsForMembersSetOnce(part: ReviewedPart): readonly Action[] {
  if (!part.membersSetOnce) return [];
  const why = `${labelOf(part)}: the members are the nodes that are connected at boot. Found nothing that updates them.`;
  return [{ ...membersSetOnceAdvice, why, at: part.membersSetOnce }];
}

function actionsForSqlite({ cluster, perNode }: ReviewFacts): readonly Action[] {
  const hasReplicas = hasSeveralReplicas(cluster);
  if (!hasReplicas && mayRunAlone(cluster)) return [];
  const evidence = hasReplicas ? 'the deployment asks for several replicas' : 'the application runs as a cluster';
  return perNode.sqlite.map(({ name, at }) => ({
    title: `Give the ${hasReplicas ? 'replicas' : 'nodes'} one database`,
    why: `${name} uses SQLite, whose database is a file on one machine, and ${evidence}.`,
    fix: 'Unless the file is replicated, or is meant to differ between nodes, use a database server or run one replica.',
    at,
  }));
}

function actionsForLargeMesh({ cluster }: ReviewFacts): readonly Action[] {
  if (cluster.evidence !== 'signs' || !cluster.scale || !outgrowsMesh(cluster)) return [];
  const why = `${scaleText(cluster.scale)}, and a full mesh suits up to ${fullMeshLimit}.`;
  return [{ title: 'Reconsider the full mesh', why, fix: largeMeshAdvice, at: placeOf(cluster.scale) }];
}

function actionsForMissingTopology({ cluster: { evidence, package: itself, topologies, discovery } }: ReviewFacts): readonly Action[] {
  const [first] = topologies;

  if (!first || topologies.some(isInProduction) || evidence !== 'signs' || itself || discovery.length !== 1) return [];
  const why = 'The files configure a libcluster topology only for other environments.';
  const fix = 'If `Node.list()` is empty in production and you run several nodes, add a topology for production.';
  return [{ title: 'Confirm that the nodes connect in production', why, fix, at: placeOf(first) }];
}

/** Titles of the checks that can become actions. The other checks appear only under "Things to check". */
const checkTitles: Readonly<Partial<Record<CheckId, string>>> = {
  'not-distributed': 'Confirm that distribution is on in production',
  'raft-members-not-discovered': 'Make the Raft members match the node names',
  'discovery-off': 'If you run several nodes, confirm that discovery is on',
  'cookie-per-build': 'Confirm that the cookie survives a deploy',
  'rbac-missing': 'Confirm that an RBAC role allows discovery',
  'service-not-found': 'Confirm that the Service for discovery exists',
};

function actionsForCheck({ id, message, confirm, ...at }: ReviewedCheck): readonly Action[] {
  const title = checkTitles[id];
  const hasAdvice = id === 'not-distributed' || id === 'raft-members-not-discovered';
  const fix = hasAdvice ? message : `Run the command below in production. If all is well, ${lowercaseFirst(confirm.expect)}`;
  const why = id === 'discovery-off' && { why: 'Without it the nodes do not connect, so each runs alone.' };
  return title ? [{ title, ...why, fix, command: confirm.command, at: placeOf(at) }] : [];
}
