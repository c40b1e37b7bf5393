/** Computes a drill's result from its history. Pure, so a saved history reproduces the same result. */

import type { DrillHistory, ScenarioName, Timeline } from '../../history/drill';
import { baselineOf } from '../../oracles/drill/baseline';
import { causesOf } from '../../oracles/drill/causes';
import { type Examination, examine } from '../../oracles/drill/index';
import { judgeMixedVersions } from '../../oracles/drill/mixed-versions';
import { scriptDoubtsOf } from '../../oracles/drill/script';
import { stateOf } from '../../oracles/drill/state';
import type { DrillFailure, DrillResult, DrillStatus, RunFailure, ScenarioOutcome } from '../result';
import { describeClashes } from './clash';
import { type Coverage, coverageOf, killAllAdvice, repeatBootAdvice } from './coverage';
import { describeFailure } from './failure';
import { discountFenceFailures } from './fenced';
import { measurementOf } from './measurement';
import { slowCallNotes } from './slow-calls';
import { missedSetupDoubt, whyUnformed } from './unformed';

/** One scenario on one cluster. */
interface ScenarioRun {
  readonly scenario: ScenarioName;
  readonly repetition: number;
  readonly durationMs: number;
  /** Why the run did not finish, or could not check everything. Makes the run inconclusive unless it has `failures`. */
  readonly doubt: string | undefined;
  readonly failures: readonly RunFailure[];
  readonly notes: readonly string[];
}

export function judge(history: DrillHistory): DrillResult {
  const baseline = baselineOf(history);
  const examined = history.clusters.map((timeline) => ({ timeline, examination: examine(history, timeline, baseline) }));
  const runs = examined.flatMap(({ timeline, examination }, cluster) => runsOf(history, timeline, cluster, examination));
  const covered = coverageOf(
    history,
    baseline,
    examined.map(({ examination }) => examination),
  );
  const names = [...new Set([...history.drill.scenarios, ...runs.map(({ scenario }) => scenario)])];
  const grouped = names.map((name) => [name, runs.filter(({ scenario }) => scenario === name)] as const);
  const failures = grouped.flatMap(([, own]) => failuresOf(own));
  const scenarios = grouped.map(([name, own]) => outcomeOf(history, name, own, covered, failures.length > 0));
  const status = statusOf(history, scenarios);
  const consistency = measurementOf(history, status, failures);
  const untried = status === 'passed' ? killAllAdvice(history) : [];
  const scriptDoubts = scriptDoubtsOf(history);
  return {
    drill: history.drill,
    status,
    ...(consistency && { consistency }),
    scenarios,
    failures,
    watched: covered.watched,
    ...(covered.caveat && { caveat: covered.caveat }),
    ...(covered.splitRead && { splitRead: covered.splitRead }),
    ...(scriptDoubts.length > 0 && { scriptDoubts }),
    coverage: [...covered.coverage, ...repeatBootAdvice(scenarios), ...untried],
    gaps: failures.length > 0 ? history.notes : [...covered.gaps, ...untried, ...history.notes],
  };
}

export function runsOf(
  history: DrillHistory,
  timeline: Timeline,
  cluster: number,
  { sightings, notes }: Examination,
): readonly ScenarioRun[] {
  const { events } = timeline;
  const begun = events.flatMap((event) => (event.type === 'scenario' ? [event.scenario] : []));
  return [...new Set([...begun, ...sightings.map(({ scenario }) => scenario)])].map((scenario) => {
    const start = events.find((event) => event.type === 'scenario' && event.scenario === scenario);
    const end = events.filter((event) => event.type === 'scenario-end').find((event) => event.scenario === scenario);
    const own = sightings.filter(
      (sighting) => sighting.scenario === scenario && !(sighting.problem.kind === 'crash' && isFalseStart(timeline)),
    );
    const unknown = own.find(({ problem }) => problem.kind === 'unknown')?.problem.details[0];
    const mixture = scenario === 'deploy' ? judgeMixedVersions(history, timeline) : undefined;
    const failures = mixture
      ? describeClashes(history, timeline, mixture.clashes)
      : causesOf(own).map((cause) => describeFailure(history, timeline, cause));
    return discountFenceFailures(events, start?.at ?? 0, end?.at ?? Infinity, {
      scenario,
      repetition: timeline.repetition,
      durationMs: ((end ?? events.at(-1))?.at ?? 0) - (start?.at ?? 0),
      doubt: end
        ? (mixture?.doubt ?? end.aborted ?? unknown ?? missedSetupDoubt(history, timeline))
        : (history.stopped?.message ?? 'It did not run to its end.'),
      failures: failures.map((failure) => ({ ...failure, cluster })),
      notes: [...notes.flatMap((note) => (note.scenario === scenario ? [note.text] : [])), ...(mixture?.notes ?? [])],
    });
  });
}

/** Whether a script stopped as invalid before any fault. A crash then comes from its calls, which the control node does not make. */
const isFalseStart = (timeline: Timeline): boolean =>
  timeline.events.some((event) => event.type === 'script-end' && event.outcome === 'invalid') && !stateOf(timeline).fault;

const conclusiveRuns = (runs: readonly ScenarioRun[]) => runs.filter(({ doubt, failures }) => doubt === undefined || failures.length > 0);

/** Deduplicates failures by rule and location, keeping the first occurrence and counting the runs that had it. */
export function failuresOf(runs: readonly ScenarioRun[]): readonly DrillFailure[] {
  const keyOf = ({ rule, place }: RunFailure) => `${rule} ${place.path}:${place.line}`;
  const found = new Map<string, DrillFailure>();
  for (const failure of runs.flatMap(({ failures }) => failures)) {
    const key = keyOf(failure);
    if (found.has(key)) continue;
    const failed = runs.filter(({ failures }) => failures.some((other) => keyOf(other) === key));
    const repetitions = failed.map(({ repetition }) => repetition);
    found.set(key, { ...failure, runs: { failed: failed.length, of: conclusiveRuns(runs).length }, repetitions });
  }
  return [...found.values()];
}

export function outcomeOf(
  history: DrillHistory,
  scenario: ScenarioName,
  runs: readonly ScenarioRun[],
  covered: Coverage,
  othersFailed: boolean,
): ScenarioOutcome {
  const failed = runs.filter(({ failures }) => failures.length > 0).length;
  const outcome = {
    scenario,
    runs: { failed, of: conclusiveRuns(runs).length },
    notes: [...new Set(runs.flatMap(({ notes }) => notes)), ...(scenario === 'steps' ? slowCallNotes(history) : [])],
    durationMs: runs.reduce((sum, { durationMs }) => sum + durationMs, 0),
  };
  if (failed > 0) return { ...outcome, status: 'failed' };
  const skipped = history.skipped?.find((each) => each.scenario === scenario);
  if (skipped) return { ...outcome, status: 'not-run', reason: skipped.reason };
  if (runs.length === 0) {
    const unformed = history.clusters.find((timeline) => !stateOf(timeline).fault && examine(history, timeline).sightings.length > 0);
    return {
      ...outcome,
      status: 'not-run',
      reason: history.stopped?.message ?? (othersFailed ? whyUnformed(history, unformed) : 'It was skipped.'),
    };
  }
  const reason = runs.find(({ doubt }) => doubt !== undefined)?.doubt ?? covered.doubt;
  if (reason !== undefined) return { ...outcome, status: 'inconclusive', reason };
  return { ...outcome, status: covered.checked ? 'passed' : 'survived' };
}

function statusOf(history: DrillHistory, scenarios: readonly ScenarioOutcome[]): DrillStatus {
  const applicable = scenarios.filter(({ scenario }) => !history.skipped?.some((each) => each.scenario === scenario));
  const has = (status: DrillStatus) => applicable.some((outcome) => outcome.status === status);
  if (scenarios.some(({ status }) => status === 'failed')) return 'failed';
  if (scenarios.every(({ status }) => status === 'not-run')) return 'not-run';
  if (has('inconclusive') || has('not-run') || history.stopped) return 'inconclusive';
  return has('passed') ? 'passed' : 'survived';
}
