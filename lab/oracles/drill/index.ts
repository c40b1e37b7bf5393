/** Runs the drill oracles, on a cluster's current state (`problemsNow`) or on its whole timeline (`examine`). */
import { countWithNoun } from '../../../core/text/words';
import { consoleLabel, type DrillHistory, type Label, type ScenarioName, type Timeline } from '../../history/drill';
import { handoverNote, outageProblem, outagesOf } from './availability';
import { type Baseline, baselineOf } from './baseline';
import { blindSpotsOf } from './blind-spots';
import type { ClusterState } from './cluster-state';
import { crashProblem } from './crashes';
import { deadNodeNotes, deadNodes } from './dead-nodes';
import { deadlock } from './deadlock';
import { withDetectionWindow } from './detection-window';
import { exclusiveReadRecords, exclusiveReads } from './exclusive-reads';
import { brokenInvariants, type Claims, confirmedOverlaps, eventualInvariants, forbiddenOverlap } from './invariants';
import { largerSideNotes } from './larger-side';
import { isBroken, lifecycleProblem } from './lifecycle';
import { namesOracle, subjectOf } from './names';
import { noLongerWorks } from './no-longer-works';
import { observedValueOracle } from './observed';
import { partitionsOf } from './partitions';
import type { LookOracle, OracleContext, Problem } from './problem';
import { stateResetOracle } from './reset';
import { scriptProblem, vacancyNotes } from './script';
import { singletonsOracle } from './singletons';
import { allAnswered, nameKey, nodeOf, replay, stateOf, upNodes } from './state';
import { calledFunctionName, listOf, nodesText } from './text';
import { fullMeshOracle, viewsOracle } from './views';
import { checkWrites, valuesIn, writesOracle } from './writes';

export type { Problem } from './problem';

const lookOracles: readonly LookOracle[] = [
  fullMeshOracle,
  namesOracle,
  singletonsOracle,
  viewsOracle,
  deadlock,
  observedValueOracle,
  deadNodes,
  writesOracle,
  eventualInvariants,
  stateResetOracle,
  noLongerWorks,
  exclusiveReads,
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
  // A deploy continues despite lasting problems, since restarts may cause them with a single version too.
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
export interface DetectedProblem {
  readonly problem: Problem;
  readonly at: number;
  readonly scenario: ScenarioName;
  /** The last fault event before the problem. */
  readonly fault: ClusterState['fault'];
  /** Whether the problem outlasted the wait for the cluster to settle. */
  readonly lasting: boolean;
}

export interface Examination {
  readonly sightings: readonly DetectedProblem[];
  /** Remarks on behaviour that is not reported as a failure. */
  readonly notes: readonly { readonly scenario: ScenarioName; readonly text: string }[];
  /** The acknowledged values that some node lacked when the cluster was judged. `duplicated` has those that a node stored twice. */
  readonly lost: ReadonlySet<number>;
  readonly duplicated: ReadonlySet<number>;
  /** The acknowledged values that were neither read back after the last fault nor found to be lost. */
  readonly unchecked: ReadonlySet<number>;
}

export function examine(history: DrillHistory, timeline: Timeline, baseline: Baseline = baselineOf(history)): Examination {
  const { events } = timeline;
  const sightings = new Map<string, DetectedProblem>();
  const notes: { scenario: ScenarioName; text: string }[] = [];
  const lost = new Set<number>();
  const duplicated = new Set<number>();
  const claims: Claims = new Map();
  // Skip partitions recorded by older releases (no `tickMs`), so that their histories keep the same verdict and notes.
  const partitions = partitionsOf(timeline).filter(({ tickMs }) => tickMs !== undefined);
  const noted = new Set<string>();
  const unsettled = events.flatMap((event) => (event.type === 'judged' && !event.settled ? [event] : []));
  const first = events.find((event) => event.type === 'scenario')?.scenario ?? history.drill.scenarios[0] ?? 'boot';
  const firstCallAt = events.find((event) => event.type === 'script-call')?.since ?? Infinity;
  const isScriptFinished = events.some((event) => event.type === 'script-end' && event.outcome === 'finished');
  /** The stopped nodes that will restart with their files. `absent` tracks the writes that no running node has in the meantime. */
  const down = new Set<Label>();
  let absent: { readonly key: string; readonly values: readonly number[] } | undefined;
  let found: readonly number[] = [];
  let looks: (readonly Problem[])[] = [];

  for (const [event, state] of replay(timeline)) {
    const moment = { history, baseline, state };
    const scenario = state.scenario ?? first;
    const sight = (problem: Problem | undefined, lasting = false) => {
      const key = `${scenario} ${problem?.key}`;
      if (problem && !sightings.has(key)) sightings.set(key, { problem, at: event.at, scenario, fault: state.fault, lasting });
    };
    const note = (key: string, text: string) => {
      if (!noted.has(`${scenario} ${key}`)) notes.push({ scenario, text });
      noted.add(`${scenario} ${key}`);
    };

    if (event === state.fault) found = [];
    if (event.type === 'node' && event.node !== consoleLabel && scenario !== 'replace') {
      if (event.state === 'stopped' || event.state === 'killed') down.add(event.node);
      if (event.state === 'up') down.delete(event.node);
    }
    if (event.type === 'node' && isBroken(event.state)) sight(lifecycleProblem(event, events.slice(0, events.indexOf(event)), baseline));
    if (event.type === 'report' && event.report.kind === 'crash') {
      const crash = crashProblem(moment, event.node, event.report);
      // A crash in a script before any fault is only a note: the control runs no script, so the calls might crash a single node too.
      if (crash && !state.fault && event.at >= firstCallAt) note(crash.key, `Before any fault, ${crash.details[0]}`);
      else sight(crash);
    }
    if (event.type === 'report' && event.report.kind === 'mnesia-inconsistent') note('mnesia', 'Mnesia reported inconsistent_database.');
    if (event.type === 'script-end') sight(scriptProblem(history, event));
    if (event.type === 'scenario-end' && isScriptFinished) for (const text of vacancyNotes(moment)) note(text, text);
    if (
      event.type === 'disagreement' &&
      !noted.has(`read ${event.call}`) &&
      exclusiveReadRecords(history, state, event.call).length === 0
    ) {
      noted.add(`read ${event.call}`);
      note(
        `read ${event.call}`,
        `The nodes answer ${calledFunctionName(history.drill.calls?.[event.call]?.text ?? '')} differently. If they must agree, use --observe.`,
      );
    }
    if (event.type === 'look') {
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
        note('overlap', `While the nodes were apart, ${listOf(subjects, 3)} had more than one holder, on ${nodesText(nodes)}.`);
      }
      if (unsettled.some(({ since, at }) => event.at >= (since + at) / 2 && event.at <= at)) looks.push(problemsAt(moment));
    }
    if (event.type === 'judged') {
      const lasting = event.settled ? [] : lastingProblems(looks.length > 0 ? looks : [problemsAt(moment)]);
      for (const problem of lasting) sight(withDownNodesCaveat(problem, down), true);
      if (!event.settled && lasting.length === 0) sight(neverSettledProblem(looks.at(-1) ?? []));
      for (const text of deadNodeNotes(moment).slice(0, 1)) note('dead-node', text);
      const has = (kind: Problem['kind']) => lasting.some((problem) => problem.kind === kind);
      const check = checkWrites(state);
      found = check?.found ?? [];
      const earlier = absent && down.size === 0 ? sightings.get(absent.key) : undefined;
      if (absent && earlier) {
        const stored = new Set(found);
        const still = lasting.find(({ kind }) => kind === 'write-lost');
        for (const value of absent.values) if (stored.has(value)) lost.delete(value);
        if (absent.values.every((value) => stored.has(value))) {
          sightings.delete(absent.key);
          const away = nodesText(earlier.problem.dead ?? []);
          note(
            `absent ${away}`,
            `${countWithNoun(absent.values.length, 'acknowledged write')} could not be read until ${away} had restarted.`,
          );
          sight(still, true);
          absent = undefined;
        } else if (still) {
          sightings.set(absent.key, { ...earlier, problem: still, at: event.at });
          absent = undefined;
        }
      }
      if (check && has('write-lost') && down.size > 0) absent = { key: `${scenario} write-lost`, values: check.lost };
      if (check && has('write-lost')) for (const value of check.lost) lost.add(value);
      if (check && has('write-missing')) for (const value of valuesIn(check.missing)) lost.add(value);
      if (check && has('write-duplicated')) for (const value of valuesIn(check.duplicated)) duplicated.add(value);
      looks = [];
    }
  }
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
  const outages = outagesOf(history, timeline);
  for (const scenario of new Set(outages.map(({ period }) => period.scenario ?? first))) {
    const own = outages.filter(({ period }) => (period.scenario ?? first) === scenario);
    const failures = own.filter(({ isFailure }) => isFailure);
    // Report only the first outage of each kind, since a deploy repeats it for every node.
    for (const outage of failures.filter((each) => each === failures.find(({ period }) => period.kind === each.period.kind))) {
      const problem = outageProblem(history, timeline, outage);
      sightings.set(`${scenario} ${problem.key}`, { problem, at: outage.until, scenario, fault: outage.period.fault, lasting: false });
    }
    if (failures.length === 0) notes.push({ scenario, text: handoverNote(own) });
  }
  const checked = new Set([...found, ...lost]);
  const acknowledged = events.flatMap((event) => (event.type === 'write' && event.outcome === 'acknowledged' ? [event.value] : []));
  const unchecked = new Set(acknowledged.filter((value) => !checked.has(value)));
  return { sightings: [...sightings.values()], notes, lost, duplicated, unchecked };
}

/**
 * Returns an inconclusive problem for a cluster that never settled but had no lasting problem. Differing views are ignored, since groups
 * with changing members never agree for long.
 */
function neverSettledProblem(problems: readonly Problem[]): Problem | undefined {
  const problem = problems.find(({ kind, key }) => kind !== 'views-differ' && key !== 'unanswered');
  if (!problem) return undefined;
  const details = [`The cluster kept changing and did not settle: ${problem.details[0]}. Try a longer --settle.`];
  return { ...problem, kind: 'unknown', key: 'unrest', details };
}

/** Returns the problems present in all looks. Looks that a node did not answer are ignored, unless there are no others. */
function lastingProblems(looks: readonly (readonly Problem[])[]): readonly Problem[] {
  const complete = looks.filter((problems) => !problems.some(({ key }) => key === 'unanswered'));
  const counted = complete.length > 0 ? complete : looks;
  const keys = counted.map((problems) => new Set(problems.map(({ key }) => key)));
  return (counted.at(-1) ?? []).filter(({ key }) => keys.every((set) => set.has(key)));
}
