/** Builds fallback tracks from oracle results for problems that no other track shows, so that every headline is visible in the picture. */
import type { SpanKind, TimeRange } from '../../../core/picture/types';
import { isOneOf } from '../../../core/text/one-of';
import { countWithNoun, truncateLine } from '../../../core/text/words';
import type { DrillEvent, DrillHistory, Label, Timeline } from '../../history/drill';
import { causesOf } from '../../oracles/drill/causes';
import { type DetectedProblem, type Problem, problemsNow } from '../../oracles/drill/index';
import { crashCascadeMs } from '../../oracles/drill/lifecycle';
import { nodesText } from '../../oracles/drill/text';
import { spanShowsProblem } from './blame';
import { type Change, recordChange, recordOnNodes, type SpanValue, spansIn, type Track } from './spans';

interface ProblemLabel {
  readonly label: string | ((problem: Problem) => string);
  readonly kind?: SpanKind;
  /** Returns the row's title. The default is the problem's subject. */
  title?(subject: string): string;
  /** Draws only the cluster-wide row, because the headline names no node or each node's writes row already shows the problem. */
  readonly isOfCluster?: true;
}

/** The labels of each problem kind. A kind without an entry is labelled with the problem's first detail. */
const labelsByProblemKind: Readonly<Partial<Record<Problem['kind'], ProblemLabel>>> = {
  'application-exits': { kind: 'failing', label: 'exceeds its restart limit' },
  'boot-fails': { kind: 'failing', label: 'fails to start' },
  crash: { kind: 'failing', label: 'crashes' },
  'no-mesh': { label: 'not fully connected', title: () => 'connections' },
  deadlock: { label: 'deadlocked', title: (subject) => `${subject} chain` },
  stuck: { label: 'blocked', title: (subject) => `${subject} chain` },
  'name-unknown': { label: 'not found', title: (subject) => `${subject} lookup` },
  'no-holder': { kind: 'none', label: 'without a holder', isOfCluster: true },
  'no-leader': { kind: 'none', label: 'without a holder', isOfCluster: true },
  'runs-nowhere': { kind: 'none', label: 'runs on no node', isOfCluster: true },
  twin: { label: 'runs twice', isOfCluster: true },
  'write-lost': { kind: 'lost', label: 'lost', title: () => 'writes', isOfCluster: true },
  'write-duplicated': { kind: 'duplicated', label: 'duplicated', title: () => 'writes', isOfCluster: true },
  'assertion-fails': { label: ({ place }) => `line ${place?.line} fails`, title: () => 'steps', isOfCluster: true },
  'not-linearizable': { label: ({ subject }) => subject.split('.')[0] ?? '', title: () => 'violation' },
  'key-differs': { label: 'differs' },
  'key-lost': { kind: 'lost', label: 'lost' },
  'key-stuck': { kind: 'lost', label: 'keeps an older value' },
  'never-true': { label: 'not true' },
  'dead-node': { label: ({ dead = [] }) => `names dead ${nodesText(dead)}`, title: () => 'observed nodes' },
  'calls-fail': { kind: 'failing', label: 'failing', title: () => 'writes', isOfCluster: true },
  'calls-keep-failing': { kind: 'failing', label: 'failing', title: () => 'writes', isOfCluster: true },
  'state-reset': { label: 'back at first state', title: (subject) => `${subject} state` },
  'no-longer-works': { kind: 'failing', label: 'raises or exits' },
  'change-unheard': { label: 'has no effect' },
  'write-missing': { label: 'missing', title: () => 'stored writes' },
};

export function fallbackTracksOf(
  history: DrillHistory,
  timeline: Timeline,
  sightings: readonly DetectedProblem[],
  others: readonly Track[],
  window: TimeRange,
): readonly Track[] {
  const groups = new Map<string, [DetectedProblem, ...DetectedProblem[]]>();
  const consequences = new Set(causesOf(sightings).flatMap((cause) => cause.consequences));
  const exited = new Set(sightings.flatMap(({ problem }) => (isNodeLifecycleProblem(problem) ? [problem.module] : [])));
  for (const sighting of sightings) {
    const { kind, module, subject } = sighting.problem;
    const key = `${kind} ${module ?? subject}`;
    // Skip a crash that led to an exit or a failed boot, whose track shows the same module. Keep it in a deploy, where the crash is the
    // headline.
    const isCovered = kind === 'crash' && sighting.scenario !== 'deploy' && consequences.has(sighting) && exited.has(module);
    if (kind !== 'unknown' && !isCovered && !groups.get(key)?.push(sighting)) groups.set(key, [sighting]);
  }
  const missing = [...groups.values()].filter((group) => !group.every((sighting) => isAlreadyDrawn(sighting, others, window)));
  const looks = missing.some(([{ lasting }]) => lasting) ? problemsInWindow(history, timeline, window) : [];
  return missing.map((group) => {
    const [{ problem: first, lasting }] = group;
    const subjects = new Set(group.map(({ problem }) => problem.subject));
    const isAbout = ({ kind, subject }: Problem) => kind === first.kind && subjects.has(subject);
    const { title = (name: string) => name, isOfCluster } = labelsByProblemKind[first.kind] ?? {};
    const name = subjects.size > 1 || isNodeLifecycleProblem(first) ? (first.module ?? first.subject) : first.subject;
    const track: Track = { title: title(name), isAbout, names: 0, summary: [], byNode: new Map() };
    const changes = lasting
      ? looks.map(({ at, value = [] }) => ({ at, value: value.filter(isAbout) }))
      : oneOffProblemRanges(group, timeline);
    for (const { at, value: problems = [] } of changes) {
      const nodes = isOfCluster ? [] : problems.flatMap((problem) => problem.nodes);
      if (lasting || nodes.length === 0) recordChange(track.summary, at, problemSpanValue(problems, subjects.size > 1));
      const on = (node: Label) => problems.filter((problem) => problem.nodes.includes(node));
      recordOnNodes(
        track.byNode,
        at,
        new Map([...new Set(nodes)].map((node) => [node, problemSpanValue(on(node), subjects.size > 1, node)])),
      );
    }
    return track;
  });
}

/** Whether the problem is a failed boot, exit or stop, which the node's state row already shows. */
function isNodeLifecycleProblem({ kind }: Problem): boolean {
  return isOneOf(kind, 'application-exits', 'boot-fails', 'boot-hangs', 'stop-hangs');
}

function isAlreadyDrawn(sighting: DetectedProblem, tracks: readonly Track[], window: TimeRange): boolean {
  const { problem } = sighting;
  if (isNodeLifecycleProblem(problem)) return problem.module === undefined || !labelsByProblemKind[problem.kind];
  const own = tracks.filter((track) => track.isAbout(problem));
  const shows = (changes: readonly Change[] = [], node?: Label) =>
    spansIn(changes, window).some((span) => spanShowsProblem(span, sighting, node));
  if (labelsByProblemKind[problem.kind]?.isOfCluster || problem.nodes.length === 0)
    return own.some(({ summary, byNode }) => shows(summary) || [...byNode].some(([node, changes]) => shows(changes, node)));
  return problem.nodes.every((node) => own.some(({ byNode }) => shows(byNode.get(node), node)));
}

/** Re-runs the oracles at each look in the window that follows a change. Looks that a node did not answer are skipped. */
function problemsInWindow(history: DrillHistory, timeline: Timeline, { from, to }: TimeRange): readonly Change<readonly Problem[]>[] {
  const events: DrillEvent[] = [];
  let isStale = true;
  return timeline.events.flatMap((event) => {
    events.push(event);
    isStale ||= event.type !== 'look' || Object.keys(event.changed).length > 0;
    if (event.type !== 'look' || !isStale || event.at < from || event.at > to) return [];
    const value = problemsNow(history, { ...timeline, events });
    isStale = value.some(({ key }) => key === 'unanswered');
    return isStale ? [] : [{ at: event.at, value }];
  });
}

/**
 * Returns which of the `sightings` are active over time, for problems that are single events rather than `lasting`. An exit starts at the
 * first recent report about the failing module.
 */
function oneOffProblemRanges(sightings: readonly DetectedProblem[], { events }: Timeline): readonly Change<readonly Problem[]>[] {
  const stretches = sightings.map(({ problem, at }) => {
    const isCause = (event: DrillEvent) =>
      event.type === 'report' && problem.nodes.includes(event.node) && 'module' in event.report && event.report.module === problem.module;
    const cause = isNodeLifecycleProblem(problem)
      ? events.find((event) => event.at >= at - crashCascadeMs && event.at <= at && isCause(event))
      : undefined;
    // A failed assertion ends the script, so draw it to the end of the scene.
    const to = problem.kind === 'assertion-fails' ? Infinity : at;
    return { problem, from: problem.since ?? cause?.at ?? at - 1, to };
  });
  return stretches
    .flatMap(({ from, to }) => [from, to])
    .sort((a, b) => a - b)
    .map((at) => ({ at, value: stretches.flatMap(({ problem, from, to }) => (from <= at && at < to ? [problem] : [])) }));
}

/**
 * Returns the label for `node`, or for the cluster if `node` is omitted. A problem's `count` covers the whole cluster, so a node's label
 * includes it only if that is the only affected node.
 */
function problemSpanValue(problems: readonly Problem[], hasSeveral: boolean, node?: Label): SpanValue | undefined {
  const [first] = problems;
  if (!first) return undefined;
  const { kind = 'wrong', label: words = truncateLine(first.details[0] ?? first.subject, 80) } = labelsByProblemKind[first.kind] ?? {};
  const label = typeof words === 'string' ? words : words(first);
  const subjects = new Set(problems.map(({ subject }) => subject)).size;
  const amount = hasSeveral ? countWithNoun(subjects, 'name') : node === undefined || first.nodes.length === 1 ? first.count : undefined;
  return amount === undefined ? { kind, label } : { kind, label: `${amount} ${label}`, short: label };
}
