/** Checks a candidate edit for a race or crash finding by rerunning scenarios on the edited code. */
import type { ObservedCall, ObservedStep } from '../../../core/lab/race-evidence';
import { countWithNoun } from '../../../core/text/words';
import type { History } from '../../history/race';
import { OutOfTime } from '../../stop';
import { defaultLimits } from '../examine';
import { Lanes } from '../lanes';
import type { RaceFailure, ScenarioResult } from '../result';
import { type RunOptions, runScenarios } from '../run-scenarios';
import { type Runner, ScenarioError } from '../runner';
import type { Call, Scenario } from '../scenario';
import { changeOfBehaviour, runSerially } from './behaviour';
import type { Edit } from './edit';
import { isDeadlockOrHang, ObservationLog, refusesOnlyWhenInterleaved, type ScenarioObservations } from './observations';
import { Rejection } from './rejection';
import { combineEdits, hasOtherCause, hasSameCause } from './second-cause';
import type { Depth, Judge, ProofTarget } from './state';
import type { EditReach } from './tests';
import type { Workbench } from './workbench';

interface Occurrence {
  readonly failure: RaceFailure;
  readonly source: ScenarioResult;
}

/** A finding to fix, with the scenario failures that it groups. */
export interface RaceTarget extends ProofTarget {
  readonly occurrences: readonly Occurrence[];
  /**
   * Returns candidate edits, best first. `texts` maps paths to the sources after earlier edits. Pass true for `areSeenEdited` if `failures`
   * came from running those edited sources, so that their line numbers need no mapping.
   */
  editsFor(failures: readonly RaceFailure[], texts: ReadonlyMap<string, string>, areSeenEdited?: boolean): Promise<readonly Edit[]>;
}

/** The completed race run on the unedited code. */
export interface FinishedRun {
  readonly lanes: Lanes<Runner>;
  readonly results: readonly ScenarioResult[];
  readonly sightings: ObservationLog;
}

interface ObservedResult extends Pick<ScenarioObservations, 'mishaps' | 'refused'> {
  readonly result: ScenarioResult;
}

/** Thrown when the edit removes one cause of failure and the scenario then fails for a different one. */
class SecondCauseRejection extends Rejection {
  constructor(
    message: string,
    readonly failures: readonly RaceFailure[],
  ) {
    super(message);
  }
}

const isJudged = ({ status }: ScenarioResult) => status === 'passed' || status === 'failed';
const canRerun = (result: ScenarioResult): boolean => isJudged(result) || result.status === 'not-run';
const scenarioResultsOf = ({ occurrences }: RaceTarget) => [...new Set(occurrences.map(({ source }) => source))];

const isCauseOf = ({ occurrences }: RaceTarget, failure: RaceFailure) => occurrences.some((own) => hasSameCause(failure, own.failure));

/** Whether the call can reach the edited code. A call given as source text is assumed to. */
const callReachesEdit = (call: Call, reach: EditReach): boolean =>
  call.kind === 'source' || reach.runs(`${call.module}.${call.function}`) || (call.after !== undefined && reach.runs(call.after));

/** Whether the failing run went through edited code or tables. Without evidence, it is assumed to. */
function runsThrough({ evidence }: RaceFailure, reach: EditReach): boolean {
  // The call graph links too much, especially through Ecto schemas, so an edited file must also be in a stack trace.
  const isEdited = ({ stack }: ObservedStep) => stack.some(({ path }) => reach.paths.includes(path));
  const isThrough = ({ name, steps }: ObservedCall) =>
    steps.some(({ tables }) => tables.some(reach.migrates)) || (reach.runs(name) && (steps.length === 0 || steps.some(isEdited)));
  return evidence?.calls.some(isThrough) ?? true;
}

/** Limits a scenario to the switches and nodes with which it has failed. Each change of the number of nodes costs a restart. */
function narrowed(source: ScenarioResult): ScenarioResult {
  const { scenario, switches, nodes, failures } = source;
  const keepsNodes = nodes.length === 0 || failures.some(({ rule }) => rule === 'race-nodes-differ');
  return { ...source, scenario: { ...scenario, ...(switches > 0 && { switches }), ...(!keepsNodes && { nodes }) } };
}

const changesAmount = ({ evidence }: RaceFailure): boolean =>
  Object.values(evidence?.tables ?? {}).some(({ changed, references }) =>
    Object.entries(changed).some(([column, kind]) => kind === 'number' && !Object.hasOwn(references, column)),
  );

/** The failures of `now`, without those that `source` had beside the finding's own. */
function newFailuresOf({ occurrences }: RaceTarget, source: ScenarioResult, now: ScenarioResult): readonly RaceFailure[] {
  const own = occurrences.filter((occurrence) => occurrence.source === source).map(({ failure }) => failure);
  if (own.length === 0) return now.failures.filter(({ severity, isRetry }) => severity !== 'info' && !isRetry);
  const besides = source.failures.filter((failure) => !own.includes(failure));
  return now.failures.filter(
    (failure) => !besides.some((old) => old.rule === failure.rule && old.severity === failure.severity && old.isRetry === failure.isRetry),
  );
}

const passingResultsOf = (target: RaceTarget, known: ReadonlyMap<Scenario, ObservedResult>): readonly ScenarioResult[] =>
  scenarioResultsOf(target).flatMap((source) => {
    const result = known.get(source.scenario)?.result;
    return result && newFailuresOf(target, source, result).length === 0 ? result : [];
  });

export class RaceJudge implements Judge<RaceTarget> {
  /** Each scenario's serial runs on the unedited code, or the error message if they failed. */
  readonly #behaviour = new Map<Scenario, History | string>();
  /** Each scenario's latest result with the accepted edits applied. */
  #accepted = new Map<Scenario, ObservedResult>();
  /** The results of the scenarios that were rerun with the current candidate on top of the accepted edits. */
  #pending = new Map<Scenario, ObservedResult>();
  /** Caches results by code digest, depth and scenario id, because findings with a common cause try the same edits. */
  readonly #judged = new Map<string, ObservedResult>();

  /** `deadline` is a `performance.now()` timestamp. */
  constructor(
    private readonly finished: FinishedRun,
    private readonly bench: Pick<Workbench, 'digest'>,
    private readonly options: Pick<RunOptions, 'signal' | 'crashes'> & { readonly deadline: number },
  ) {
    for (const result of finished.results) this.#accepted.set(result.scenario, { result, ...finished.sightings.of(result.scenario) });
  }

  mark(): () => void {
    const accepted = new Map(this.#accepted);
    return () => {
      this.#accepted = new Map(accepted);
    };
  }

  async prepare(targets: readonly RaceTarget[]): Promise<void> {
    await this.finished.lanes.map([...new Set(targets.flatMap(scenarioResultsOf))], async ({ scenario }, runner) => {
      this.#behaviour.set(scenario, await this.#inTurn(runner, scenario, 2));
    });
  }

  editsFor(target: RaceTarget, texts: ReadonlyMap<string, string>): Promise<readonly Edit[]> {
    const open = target.occurrences.filter(({ source }) => this.#objection(target, source, this.#accepted) !== undefined);
    return target.editsFor(
      (open.length > 0 ? open : target.occurrences).map(({ failure }) => failure),
      texts,
    );
  }

  async verifyFix(target: RaceTarget, depth: Depth): Promise<readonly string[]> {
    this.#pending = new Map();
    const changed = await this.#changeOfBehaviour(target);
    if (changed) throw new Rejection(changed);
    const outcomes = await this.finished.lanes.map(this.#owedBy(target), async (source, runner) => {
      this.#pending.set(source.scenario, await this.#examine(source, runner, depth));
      const objection = this.#objection(target, source, this.#pending);
      if (!objection) return [];
      const left = this.#pending.get(source.scenario)?.result.failures.filter(({ isRetry }) => !isRetry) ?? [];
      const isUncovered = left.length > 0 && left.every((failure) => hasOtherCause(failure, source.failures));
      if (!isUncovered) throw new Rejection(objection);
      return left.map((failure) => ({ objection, failure }));
    });
    const uncovered = outcomes.flat();
    const failures = uncovered.map(({ failure }) => failure);
    if (uncovered[0]) throw new SecondCauseRejection(uncovered[0].objection, failures);
    if (passingResultsOf(target, this.#pending).length === 0) throw new Rejection('it still fails, for the cause of another finding.');
    return this.#describe(target, this.#pending);
  }

  async rerun(targets: readonly RaceTarget[], depth: Depth): Promise<void> {
    this.#pending = new Map();
    await this.finished.lanes.map([...new Set(targets.flatMap(scenarioResultsOf))], async (source, runner) => {
      this.#pending.set(source.scenario, await this.#examine(source, runner, depth));
    });
  }

  async exercise(reach: EditReach, isEnough: () => Promise<boolean>): Promise<void> {
    const isElsewhere = ({ failures }: ScenarioResult) => failures.length > 0 && !failures.some((failure) => runsThrough(failure, reach));
    const others = this.#through(reach).filter((source) => isJudged(source) && !isElsewhere(source));
    await this.finished.lanes.map(others, async (source, runner) => {
      if (!(await isEnough())) this.#pending.set(source.scenario, await this.#examine(source, runner, 'quick'));
    });
  }

  async completionsOf(target: RaceTarget, edit: Edit, rejection: Error, texts: ReadonlyMap<string, string>): Promise<readonly Edit[]> {
    if (!(rejection instanceof SecondCauseRejection)) return [];
    const edited = new Map([...texts, ...edit.files.map(({ path, after }) => [path, after] as const)]);
    return (await target.editsFor(rejection.failures, edited, true)).map((second) => combineEdits(edit, second));
  }

  testsThrough(reach: EditReach): readonly string[] {
    return this.#through(reach).flatMap(({ scenario }) => scenario.place?.path ?? []);
  }

  async verifyNoRegressions(reaches: readonly EditReach[]): Promise<void> {
    const others = [...new Set(reaches.flatMap((reach) => this.#through(reach)))].filter(
      (result) => canRerun(result) && !this.#pending.has(result.scenario),
    );
    await this.finished.lanes.map(others, async (source, runner) => {
      const { scenario } = source;
      let now = await this.#examine(source, runner, 'full');
      // Retry once: the scenario may have been skipped for a transient reason, such as its time limit.
      if (!isJudged(now.result) && isJudged(source)) now = await this.#examine(source, runner, 'full');
      const objection = describeRegression(this.#accepted.get(scenario), now, (failure) => this.#isKnown(failure));
      if (objection) throw new Rejection(`in another scenario, ${scenario.name}, ${objection}`);
      this.#pending.set(scenario, now);
    });
  }

  describeOthers(target: RaceTarget, reach: EditReach): string {
    const { length } = this.#through(reach).filter((result) => canRerun(result) && !scenarioResultsOf(target).includes(result));
    if (length === 0) return 'no other scenario of this run reaches it';
    return `${length === 1 ? 'the 1 other scenario through it is' : `the ${length} other scenarios through it are`} no worse`;
  }

  accept(): void {
    for (const [scenario, examined] of this.#pending) this.#accepted.set(scenario, examined);
  }

  isGone(target: RaceTarget): boolean {
    if (this.#owedBy(target).some((source) => this.#objection(target, source, this.#accepted))) return false;
    return passingResultsOf(target, this.#accepted).length > 0;
  }

  async proofIfAlreadyFixed(target: RaceTarget): Promise<readonly string[] | undefined> {
    return !this.isGone(target) || (await this.#changeOfBehaviour(target)) ? undefined : this.#describe(target, this.#accepted);
  }

  mayBeFixedBy({ occurrences }: RaceTarget, reach: EditReach): boolean {
    return occurrences.some(({ failure }) => runsThrough(failure, reach));
  }

  /** The finding's scenarios, and those that an accepted edit has left failing for this finding's cause. */
  #owedBy(target: RaceTarget): readonly ScenarioResult[] {
    const hasCause = ({ failures }: ScenarioResult) => failures.some((failure) => isCauseOf(target, failure));
    const inherited = this.finished.results.filter(
      (source) => !hasCause(source) && hasCause(this.#accepted.get(source.scenario)?.result ?? source),
    );
    return [...new Set([...scenarioResultsOf(target), ...inherited])];
  }

  /** Whether a scenario failed for this cause before any edit, and still does with the accepted ones. */
  #isKnown(failure: RaceFailure): boolean {
    return this.finished.results.some((source) =>
      [source, this.#accepted.get(source.scenario)?.result].every((result) => result?.failures.some((old) => hasSameCause(failure, old))),
    );
  }

  #through(reach: EditReach): readonly ScenarioResult[] {
    const { results, sightings } = this.finished;
    return results.filter(
      ({ scenario }) =>
        [scenario.a, scenario.b].some((call) => callReachesEdit(call, reach)) ||
        scenario.functions?.some(reach.runs) ||
        [...sightings.of(scenario).tables].some(reach.migrates),
    );
  }

  /**
   * Returns why the scenario of `source` does not count as fixed, judging by its result in `known`, or undefined if it does. Earlier
   * failures that belong to other findings may remain, also if only another scenario showed their cause: two faulty calls fail together
   * until both are fixed. Any other failure, even an `info` one, rejects the edit.
   */
  #objection(target: RaceTarget, source: ScenarioResult, known: ReadonlyMap<Scenario, ObservedResult>): string | undefined {
    const former = this.finished.sightings.of(source.scenario);
    const now = known.get(source.scenario) ?? { result: source, ...former };
    const { result } = now;
    const mishap = [...now.mishaps].find((each) => !former.mishaps.has(each));
    if (mishap) return `${mishap}, which did not happen before.`;
    const left = newFailuresOf(target, source, result).find((failure) => isCauseOf(target, failure) || !this.#isKnown(failure));
    if (left) return `it still fails: ${left.message}`;
    if (refusesOnlyWhenInterleaved(now) && !refusesOnlyWhenInterleaved(former) && source.failures.some(changesAmount))
      return 'a call is refused, although both changes of the amount succeed one after the other.';
    return isJudged(result) ? undefined : `the scenario can no longer be judged: ${result.reason}`;
  }

  #describe(target: RaceTarget, known: ReadonlyMap<Scenario, ObservedResult>): readonly string[] {
    const results = passingResultsOf(target, known);
    const failing = scenarioResultsOf(target).length - results.length;
    const sum = (amountOf: (result: ScenarioResult) => number) => results.reduce((total, result) => total + amountOf(result), 0);
    const subject = results.length === 1 ? 'its scenario passes' : `its ${results.length} scenarios pass`;
    const points = sum(({ crashes = 0 }) => crashes);
    const crashing = points > 0 ? `the call survives ${countWithNoun(points, 'crash point')}` : 'the call can no longer die halfway';
    return [
      target.occurrences[0]?.failure.isRetry ? crashing : `${subject} in all ${sum(({ schedules }) => schedules)} orders`,
      ...(failing > 0 ? [`another finding still fails ${countWithNoun(failing, 'more scenario')}`] : []),
      'each call alone answers and writes as before',
    ];
  }

  async #changeOfBehaviour(target: RaceTarget): Promise<string | undefined> {
    const changes = await this.finished.lanes.map(scenarioResultsOf(target), async ({ scenario }, runner) => {
      const before = this.#behaviour.get(scenario);
      if (typeof before !== 'object') return `the calls do not run alone even without the edit: ${before}`;
      const after = await this.#inTurn(runner, scenario, 1);
      return typeof after === 'string' ? after : changeOfBehaviour(before, after.runs, scenario.setup?.kind === 'recorded');
    });
    return changes.find((change) => change !== undefined);
  }

  #inTurn(runner: Runner, scenario: Scenario, rounds: number): Promise<History | string> {
    const beforeRun = () => {
      if (performance.now() > this.options.deadline) throw new OutOfTime();
    };
    return runSerially(runner, scenario, rounds, beforeRun).catch((error) => {
      if (error instanceof ScenarioError) return error.message;
      throw error;
    });
  }

  async #examine(source: ScenarioResult, runner: Runner, depth: Depth): Promise<ObservedResult> {
    const key = `${this.bench.digest} ${depth} ${source.scenario.id}`;
    const examined = this.#judged.get(key) ?? (await this.#race(depth === 'quick' ? narrowed(source) : source, runner));
    if (isJudged(examined.result)) this.#judged.set(key, examined);
    return examined;
  }

  /** Reruns a scenario with at least as many context switches as before, and with higher limits for the steps that a transaction adds. */
  async #race({ scenario, switches }: ScenarioResult, runner: Runner): Promise<ObservedResult> {
    const { steps, schedules, scenarioMs } = { ...defaultLimits, ...scenario.limits };
    // Allow more time too: a scenario can fail after only some of its schedules, but must run all of them to pass.
    const limits = { ...scenario.limits, steps: 2 * steps, schedules: 2 * schedules, ...(scenarioMs && { scenarioMs: 4 * scenarioMs }) };
    const run = async (wanted: Scenario): Promise<ObservedResult> => {
      const sightings = new ObservationLog();
      const options = { ...this.options, budgetMs: this.options.deadline - performance.now() };
      const { results, stopped } = await runScenarios(new Lanes(runner), [wanted], sightings.watch.bind(sightings), options);
      runner.lab.signal.throwIfAborted();
      if (stopped || !results[0]) throw new OutOfTime();
      return { result: results[0], ...sightings.of(wanted) };
    };
    const wanted = { ...scenario, limits, ...(switches > 1 && { switches: Math.max(switches, scenario.switches ?? 0) }) };
    const examined = await run(wanted);
    // Once an edit wraps the call in one transaction, there is no point between two commits at which to crash it. An `optional` scenario is
    // then skipped, which proves nothing. Rerun it with `optional: false`, where a single commit counts as a pass.
    return scenario.crashes === 'only' && examined.result.status === 'skipped' ? run({ ...wanted, optional: false }) : examined;
  }
}

/**
 * Describes how the edit made another scenario worse, or returns undefined. A new exception does not count if a call already raised or
 * hung, since the edit may only change the error: reloading a deleted row raises `NoResultsError` where updating it raised
 * `StaleEntryError`.
 */
function describeRegression(
  before: ObservedResult | undefined,
  { result, mishaps }: ObservedResult,
  isKnown: (failure: RaceFailure) => boolean,
): string | undefined {
  const hasRun = before !== undefined && isJudged(before.result);
  const harmful = (failures: readonly RaceFailure[]) => failures.filter(({ severity }) => severity !== 'info');
  const former = harmful(before?.result.failures ?? []);
  const failure = harmful(result.failures).find(({ isRetry }) => !former.some((old) => old.isRetry === isRetry));
  if (failure) return `${hasRun ? 'a failure begins' : 'which the run did not reach, there is a failure'}: ${failure.message}`;
  const different = result.failures.find(
    (now) => now.severity === 'error' && !isKnown(now) && !former.some((old) => old.severity === 'error' && old.rule === now.rule),
  );
  if (different) return `the calls now fail differently: ${different.message}`;
  const mishap = [...mishaps].find(
    (each) => !before?.mishaps.has(each) && (isDeadlockOrHang(each) || (hasRun && before.mishaps.size === 0)),
  );
  if (mishap) return `${mishap}, which did not happen before.`;
  return hasRun && !isJudged(result) ? `the calls can no longer be judged: ${result.reason}` : undefined;
}
