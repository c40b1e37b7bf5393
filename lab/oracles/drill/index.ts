/** Runs the drill oracles, on a cluster's current state (`problemsNow`) or on its whole timeline (`examine`). */
import { option } from '../../../core/lab/advice';
import { countWithNoun } from '../../../core/text/words';
import {
  consoleLabel,
  type DrillEvent,
  type DrillHistory,
  type EventOf,
  type Label,
  type ScenarioName,
  type Timeline,
} from '../../history/drill';
import { handoverNote, outageProblem, outagesOf } from './availability';
import { type Baseline, baselineOf } from './baseline';
import { blindSpotsOf } from './blind-spots';
import type { ClusterState } from './cluster-state';
import { comparisonProblem, type TimedProblem, unmeasuredProblem, violationProblems } from './consistency/problems';
import { crashProblem } from './crashes';
import { deadNodeNotes, deadNodeOracle } from './dead-nodes';
import { deadlockOracle } from './deadlock';
import { withDetectionWindow } from './detection-window';
import { exclusiveReadRecords, exclusiveReadsOracle } from './exclusive-reads';
import { brokenInvariants, confirmedOverlaps, eventualInvariantsOracle, forbiddenOverlap, type HeldSinceByName } from './invariants';
import { largerSideNotes } from './larger-side';
import { isBroken, lifecycleProblem } from './lifecycle';
import { namesOracle, subjectOf } from './names';
import { failingCallsOracle } from './no-longer-works';
import { observedValueOracle } from './observed';
import { type Partition, partitionsOf } from './partitions';
import type { LookOracle, OracleContext, Problem } from './problem';
import { stateResetOracle } from './reset';
import { scriptProblem, vacancyNotes } from './script';
import { singletonsOracle } from './singletons';
import { allAnswered, nameKey, nodeOf, replay, stateOf, upNodes } from './state';
import { calledFunctionName, joinTruncated, nodesText } from './text';
import { fullMeshOracle, viewsOracle } from './views';
import { checkWrites, valuesIn, writesOracle } from './writes';

export type { Problem } from './problem';

const lookOracles: readonly LookOracle[] = [
  fullMeshOracle,
  namesOracle,
  singletonsOracle,
  viewsOracle,
  deadlockOracle,
  observedValueOracle,
  deadNodeOracle,
  writesOracle,
  eventualInvariantsOracle,
  stateResetOracle,
  failingCallsOracle,
  exclusiveReadsOracle,
];

/** Returns the problems at the latest look. A cluster has settled when this stays empty. */
export function problemsNow(history: DrillHistory, timeline: Timeline): readonly Problem[] {
  const moment = { history, baseline: baselineOf(history), state: stateOf(timeline) };
  return [...problemsAt(moment), ...(timeline === history.control ? [] : awaitedRoles(moment))];
}

function problemsAt(moment: OracleContext): readonly Problem[] {
  const { state } = moment;
  if (allAnswered(state)) return lookOracles.flatMap((oracle) => oracle(moment));
  const nodes = upNodes(state).filter((label) => !state.looks.has(label));
  if (nodes.length === 0) return [];
  return [{ kind: 'unknown', key: 'unanswered', subject: nodesText(nodes), nodes, details: [`${nodesText(nodes)} did not answer`] }];
}

/** Keeps a new cluster unsettled until each role has had a holder, since a fault before the first election would test nothing. */
function awaitedRoles({ history: { drill }, state }: OracleContext): readonly Problem[] {
  if (state.judgedAt.some((at) => at > (state.setupAt ?? 0)) || (drill.expressions.setup && state.setupAt === undefined)) return [];
  return drill.invariants
    .filter(({ kind, name }) => kind === 'at-most-one' && !state.names.has(nameKey({ registry: 'role', name })))
    .map(({ name }) => ({
      kind: 'unknown',
      key: `awaited ${name}`,
      subject: `"${name}"`,
      nodes: [],
      details: [`"${name}" is true on no node`],
    }));
}

/** Whether the next scenario needs a new cluster, because a node has failed or a problem has persisted. */
export function isDamaged(history: DrillHistory, timeline: Timeline): boolean {
  if ([...stateOf(timeline).nodes].some(([label, state]) => label !== consoleLabel && isBroken(state))) return true;
  // A deploy continues despite lasting problems: they may come from the restarts alone, and stopping would leave the mix of versions
  // untested.
  if (stateOf(timeline).versions.size > 0) return false;
  if (!timeline.events.some((event) => event.type === 'judged' && !event.settled)) return false;
  return examine(history, timeline).sightings.some(({ lasting, problem }) => lasting && !awaitsRestart(problem));
}

/** Whether a write loss is still unconfirmed, because a node that is down may have the writes on disk. */
const awaitsRestart = ({ kind, dead }: Problem): boolean => kind === 'write-lost' && dead !== undefined;

function withDownNodesCaveat(problem: Problem, down: ReadonlySet<Label>): Problem {
  if (problem.kind !== 'write-lost' || down.size === 0) return problem;
  const dead = [...down].sort();
  const details = problem.details.map((line) => line.replace('no node has', 'no running node has'));
  return { ...problem, dead, details: [...details, `They may be on the disk of ${nodesText(dead)}, which was not read again.`] };
}

/** A confirmed problem, with its time, scenario and preceding fault. */
export interface DetectedProblem extends TimedProblem {
  /** The last fault event before the problem. */
  readonly fault: ClusterState['fault'];
  /** Whether the problem outlasted the wait for the cluster to settle. */
  readonly lasting: boolean;
}

export interface Examination {
  readonly sightings: readonly DetectedProblem[];
  /** Remarks on behaviour that is not reported as a failure. */
  readonly notes: readonly { readonly scenario: ScenarioName; readonly text: string }[];
  /**
   * The acknowledged values that some or all nodes still lacked when a wait to settle timed out, except those that came back with a
   * restarted node. `duplicated` has the values that a node stored more than once.
   */
  readonly lost: ReadonlySet<number>;
  readonly duplicated: ReadonlySet<number>;
  /** The acknowledged values that were neither read back after the last fault nor found to be lost. */
  readonly unchecked: ReadonlySet<number>;
}

/** The facts about a whole timeline, and the results that accumulate while `examine` replays it. */
interface Examiner {
  readonly history: DrillHistory;
  readonly timeline: Timeline;
  readonly partitions: readonly Partition[];
  readonly unsettledWaits: readonly EventOf<'judged'>[];
  readonly firstScenario: ScenarioName;
  readonly firstCallAt: number;
  readonly isScriptFinished: boolean;
  readonly sightings: Map<string, DetectedProblem>;
  readonly notes: { scenario: ScenarioName; text: string }[];
  readonly noted: Set<string>;
  readonly claims: HeldSinceByName;
  readonly lost: Set<number>;
  readonly duplicated: Set<number>;
  /** The stopped or killed nodes that keep their files for a restart. */
  readonly down: Set<Label>;
  /** The writes that no running node has while others are down, and that problem's key in `sightings`. */
  absent: { readonly key: string; readonly values: readonly number[] } | undefined;
  /** The acknowledged values that some node had at the latest `judged` event. Cleared by each fault. */
  found: readonly number[];
  /** The problems at each look in the second half of a wait that did not settle. */
  looks: (readonly Problem[])[];
}

/** The context of one replayed event. `sight` and `note` record each key once per scenario. */
interface ReplayStep {
  readonly moment: OracleContext;
  readonly scenario: ScenarioName;
  readonly at: number;
  sight(problem: Problem | undefined, lasting?: boolean): void;
  note(key: string, text: string): void;
}

export function examine(history: DrillHistory, timeline: Timeline, baseline: Baseline = baselineOf(history)): Examination {
  const examiner = createExaminer(history, timeline);
  for (const [event, state] of replay(timeline)) {
    if (event === state.fault) examiner.found = [];
    examineEvent(examiner, replayStep(examiner, { history, baseline, state }, event.at), event);
  }
  examinePartitions(examiner);
  examineOutages(examiner);
  for (const found of violationProblems(history, timeline))
    examiner.sightings.set(`${found.scenario} ${found.problem.key}`, { ...found, fault: undefined, lasting: false });

  const { events } = timeline;
  const { sightings, notes, found, lost, duplicated } = examiner;
  const checked = new Set([...found, ...lost]);
  const acknowledged = events.flatMap((event) => (event.type === 'write' && event.outcome === 'acknowledged' ? [event.value] : []));
  const unchecked = new Set(acknowledged.filter((value) => !checked.has(value)));
  return { sightings: [...sightings.values()], notes, lost, duplicated, unchecked };
}

function createExaminer(history: DrillHistory, timeline: Timeline): Examiner {
  const { events } = timeline;
  return {
    history,
    timeline,
    // Skip partitions recorded by older releases (no `tickMs`), so that rendering an old history gives its original verdict and notes.
    partitions: partitionsOf(timeline).filter(({ tickMs }) => tickMs !== undefined),
    unsettledWaits: events.flatMap((event) => (event.type === 'judged' && !event.settled ? [event] : [])),
    firstScenario: events.find((event) => event.type === 'scenario')?.scenario ?? history.drill.scenarios[0] ?? 'boot',
    firstCallAt: events.find((event) => event.type === 'script-call')?.since ?? Infinity,
    isScriptFinished: events.some((event) => event.type === 'script-end' && event.outcome === 'finished'),
    sightings: new Map(),
    notes: [],
    noted: new Set(),
    claims: new Map(),
    lost: new Set(),
    duplicated: new Set(),
    down: new Set(),
    absent: undefined,
    found: [],
    looks: [],
  };
}

function replayStep({ firstScenario, sightings, notes, noted }: Examiner, moment: OracleContext, at: number): ReplayStep {
  const { state } = moment;
  const scenario = state.scenario ?? firstScenario;
  const sight = (problem: Problem | undefined, lasting = false) => {
    const key = `${scenario} ${problem?.key}`;
    if (problem && !sightings.has(key)) sightings.set(key, { problem, at, scenario, fault: state.fault, lasting });
  };
  const note = (key: string, text: string) => {
    if (!noted.has(`${scenario} ${key}`)) notes.push({ scenario, text });
    noted.add(`${scenario} ${key}`);
  };
  return { moment, scenario, at, sight, note };
}

function examineEvent(examiner: Examiner, step: ReplayStep, event: DrillEvent): void {
  if (event.type === 'node') examineNode(examiner, step, event);
  if (event.type === 'report') examineReport(examiner, step, event);
  if (event.type === 'script-end') step.sight(scriptProblem(examiner.history, event));
  if (event.type === 'scenario-end' && examiner.isScriptFinished) for (const text of vacancyNotes(step.moment)) step.note(text, text);
  if (event.type === 'store-compared') step.sight(comparisonProblem(examiner.history, examiner.timeline, event));
  if (event.type === 'scenario-end') step.sight(unmeasuredProblem(examiner.history, examiner.timeline, event.scenario));
  if (event.type === 'disagreement') noteDisagreement(examiner, step, event);
  if (event.type === 'look') examineLook(examiner, step, event);
  if (event.type === 'judged') examineJudgement(examiner, step, event);
}

function examineNode({ timeline: { events }, down }: Examiner, { moment, scenario, sight }: ReplayStep, event: EventOf<'node'>): void {
  if (event.node !== consoleLabel && scenario !== 'replace') {
    if (event.state === 'stopped' || event.state === 'killed') down.add(event.node);
    if (event.state === 'up') down.delete(event.node);
  }
  if (isBroken(event.state)) sight(lifecycleProblem(event, events.slice(0, events.indexOf(event)), moment.baseline));
}

function examineReport({ firstCallAt }: Examiner, { moment, sight, note }: ReplayStep, event: EventOf<'report'>): void {
  if (event.report.kind === 'crash') {
    const crash = crashProblem(moment, event.node, event.report);
    // A crash in a script before any fault is only a note: the control runs no script, so the calls might crash a single node too.
    if (crash && !moment.state.fault && event.at >= firstCallAt) note(crash.key, `Before any fault, ${crash.details[0]}`);
    else sight(crash);
  }
  if (event.report.kind === 'mnesia-inconsistent') note('mnesia', 'Mnesia reported inconsistent_database.');
}

/** Notes a read that the nodes answer differently, once for the whole timeline. */
function noteDisagreement({ history, noted }: Examiner, { moment, note }: ReplayStep, { call }: EventOf<'disagreement'>): void {
  const key = `read ${call}`;
  if (noted.has(key) || exclusiveReadRecords(history, moment.state, call).length > 0) return;
  noted.add(key);
  const name = calledFunctionName(history.drill.calls?.[call]?.text ?? '');
  note(key, `The nodes answer ${name} differently. If they must agree, use ${option('observe')}.`);
}

function examineLook(
  { claims, partitions, unsettledWaits, looks }: Examiner,
  { moment, sight, note }: ReplayStep,
  event: EventOf<'look'>,
): void {
  const { state } = moment;
  for (const problem of brokenInvariants(moment)) sight(problem);
  const allowed = [...confirmedOverlaps(moment, claims)].flatMap(([key, pids]) => {
    const problem = forbiddenOverlap(moment, key, pids);
    const record = state.names.get(key);
    sight(problem && withDetectionWindow(problem, key, event.at, partitions));
    return problem || !record || state.links.state === 'open' ? [] : [{ subject: subjectOf(record), nodes: pids.map(nodeOf) }];
  });
  if (allowed.length > 0) {
    const nodes = [...new Set(allowed.flatMap(({ nodes }) => nodes))].sort();
    const subjects = allowed.map(({ subject }) => subject);
    note('overlap', `While the nodes were apart, ${joinTruncated(subjects, 3)} had more than one holder, on ${nodesText(nodes)}.`);
  }
  if (unsettledWaits.some(({ since, at }) => event.at >= (since + at) / 2 && event.at <= at)) looks.push(problemsAt(moment));
}

/** Records the problems that remain at the end of a wait for the cluster to settle. */
function examineJudgement(examiner: Examiner, step: ReplayStep, event: EventOf<'judged'>): void {
  const { looks, down } = examiner;
  const { moment, sight, note } = step;
  let lasting: readonly Problem[] = [];
  if (!event.settled) lasting = lastingProblems(looks.length > 0 ? looks : [problemsAt(moment)]);
  for (const problem of lasting) sight(withDownNodesCaveat(problem, down), true);
  if (!event.settled && lasting.length === 0) sight(neverSettledProblem(looks.at(-1) ?? []));
  for (const text of deadNodeNotes(moment).slice(0, 1)) note('dead-node', text);
  examineWrites(examiner, step, lasting);
  examiner.looks = [];
}

function examineWrites(examiner: Examiner, step: ReplayStep, lasting: readonly Problem[]): void {
  const { down, lost, duplicated } = examiner;
  const check = checkWrites(step.moment.state);
  examiner.found = check?.found ?? [];
  if (down.size === 0) recheckAbsentWrites(examiner, step, lasting);
  if (!check) return;
  const has = (kind: Problem['kind']) => lasting.some((problem) => problem.kind === kind);
  if (has('write-lost') && down.size > 0) examiner.absent = { key: `${step.scenario} write-lost`, values: check.lost };
  if (has('write-lost')) for (const value of check.lost) lost.add(value);
  if (has('write-missing')) for (const value of valuesIn(check.missing)) lost.add(value);
  if (has('write-duplicated')) for (const value of valuesIn(check.duplicated)) duplicated.add(value);
}

/** Withdraws or confirms a write loss that was detected while nodes were down, now that they have restarted. */
function recheckAbsentWrites(examiner: Examiner, { at, sight, note }: ReplayStep, lasting: readonly Problem[]): void {
  const { absent, sightings, found, lost } = examiner;
  const earlier = absent && sightings.get(absent.key);
  if (!absent || !earlier) return;
  const stored = new Set(found);
  const still = lasting.find(({ kind }) => kind === 'write-lost');
  for (const value of absent.values) if (stored.has(value)) lost.delete(value);
  if (absent.values.every((value) => stored.has(value))) {
    sightings.delete(absent.key);
    const away = nodesText(earlier.problem.dead ?? []);
    note(`absent ${away}`, `${countWithNoun(absent.values.length, 'acknowledged write')} could not be read until ${away} had restarted.`);
    sight(still, true);
    examiner.absent = undefined;
  } else if (still) {
    sightings.set(absent.key, { ...earlier, problem: still, at });
    examiner.absent = undefined;
  }
}

function examinePartitions({ history, partitions, sightings, notes }: Examiner): void {
  for (const partition of partitions) {
    const { scenario, lastNoticedAt: at } = partition;
    notes.push(...largerSideNotes(history, partition).map((text) => ({ scenario, text })));
    if ([...sightings.values()].some((each) => each.scenario === scenario && each.problem.kind === 'overlap')) continue;
    for (const { text, isInconclusive } of blindSpotsOf(history, partition)) {
      const problem: Problem = { kind: 'unknown', key: text, subject: text, nodes: [], details: [text] };
      if (isInconclusive) sightings.set(`${scenario} ${text}`, { problem, at, scenario, fault: undefined, lasting: false });
      else notes.push({ scenario, text });
    }
  }
}

function examineOutages({ history, timeline, firstScenario, sightings, notes }: Examiner): void {
  const outages = outagesOf(history, timeline);
  for (const scenario of new Set(outages.map(({ period }) => period.scenario ?? firstScenario))) {
    const own = outages.filter(({ period }) => (period.scenario ?? firstScenario) === scenario);
    const failures = own.filter(({ isFailure }) => isFailure);
    // Report only the first outage of each kind, since a deploy repeats it for every node.
    for (const outage of failures.filter((each) => each === failures.find(({ period }) => period.kind === each.period.kind))) {
      const problem = outageProblem(history, timeline, outage);
      sightings.set(`${scenario} ${problem.key}`, { problem, at: outage.until, scenario, fault: outage.period.fault, lasting: false });
    }
    if (failures.length === 0) notes.push({ scenario, text: handoverNote(own) });
  }
}

const intermittentRoleAdvice = (): string =>
  `The expression must stay true on one node. For a periodic job, test which node schedules it, or count its runs in \`steps\`. For a slow election, raise ${option('settle')}.`;

/**
 * Returns an inconclusive problem for a cluster that never settled but had no lasting problem. Differing views are ignored, since groups
 * with changing members never agree for long.
 */
function neverSettledProblem(problems: readonly Problem[]): Problem | undefined {
  const problem = problems.find(({ kind, key }) => kind !== 'views-differ' && key !== 'unanswered');
  if (!problem) return undefined;
  // A subject in quotes is an `at_most_one` role, rather than an Oban or `:ra` leader (see `subjectOf`).
  const advice =
    problem.kind === 'no-leader' && problem.subject.startsWith('"') ? intermittentRoleAdvice() : `Try a longer ${option('settle')}.`;
  const details = [`The cluster kept changing and did not settle: ${problem.details[0]}. ${advice}`];
  return { ...problem, kind: 'unknown', key: 'unrest', details };
}

/** Returns the problems present in all looks. Looks that a node did not answer are ignored, unless there are no others. */
function lastingProblems(looks: readonly (readonly Problem[])[]): readonly Problem[] {
  const complete = looks.filter((problems) => !problems.some(({ key }) => key === 'unanswered'));
  const counted = complete.length > 0 ? complete : looks;
  const keys = counted.map((problems) => new Set(problems.map(({ key }) => key)));
  return (counted.at(-1) ?? []).filter(({ key }) => keys.every((set) => set.has(key)));
}
