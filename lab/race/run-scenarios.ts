/** Examines the scenarios of a run within its time budget, and reports the progress. */
import { option } from '../../core/lab/advice';
import { mask } from '../../core/text/mask';
import { LabError } from '../error';
import { type BlockedAccess, blockedAccessAdvice, blockedAccessText } from '../history/fence';
import { interrupted, OutOfTime, type Stop, stopOf } from '../stop';
import { CrashChecker } from './crashes';
import { timeLeft } from './estimate';
import { defaultLimits, Examination, NoSharedStateError } from './examine';
import { downgradeIfUnlikely } from './failure';
import { withFormattedFiles } from './formatted';
import type { Lanes } from './lanes';
import type { RaceEvent, RaceReport, ScenarioResult, Status } from './result';
import { CallError, type Runner, ScenarioError, type Stage } from './runner';
import type { Limits, Scenario } from './scenario';
import { withStandInsTried } from './stand-in-trial';

export interface RunOptions {
  readonly signal?: AbortSignal | undefined;
  /** Set to false to turn off crash-and-retry checks. */
  readonly crashes?: boolean;
  /** The time budget, measured from the start of the first scenario. */
  readonly budgetMs?: number | undefined;
  readonly onEvent?: (event: RaceEvent) => void;
}

interface ScenarioSupply {
  /**
   * Called whenever all scenarios have ended within the budget, with the time that is left. Returns further scenarios, or undefined to end
   * the run.
   */
  more?(leftMs: number): Promise<readonly Scenario[] | undefined>;
}

/** Runs the scenarios on the lanes (parallel workers). `watch` may wrap each scenario's `Stage` to observe its runs. */
export async function runScenarios(
  lanes: Lanes<Runner>,
  scenarios: readonly Scenario[],
  watch: (stage: Stage, scenario: Scenario) => Stage,
  { signal, budgetMs = Number.POSITIVE_INFINITY, onEvent, crashes: mayCrash = true, more }: RunOptions & ScenarioSupply,
): Promise<Pick<RaceReport, 'results' | 'stopped'>> {
  const start = performance.now();
  /** The durations of the finished scenarios, in milliseconds. */
  const durations: number[] = [];
  let stop: Stop | undefined;
  let total = 0;

  async function examine(scenario: Scenario, runner: Runner): Promise<ScenarioResult> {
    const stage: Runner['stage'] = async (staged, within) => watch(await runner.stage(staged, within), staged);
    const limits: Limits = { ...defaultLimits, ...scenario.limits };
    const began = performance.now();
    let examination: Examination | undefined;
    let crashes: CrashChecker | undefined;
    let runs = 0;
    const met: BlockedAccess[] = [];
    const result = (status: Status, reason?: string, reasonForAnyCall?: string): ScenarioResult => {
      const raced = examination?.summary ?? { failures: [], accepted: [], schedules: 0, switches: 0, nodes: [], notes: [] };
      const found = crashes?.addedTo(raced) ?? raced;
      const summary = { ...found, failures: found.failures.map((failure) => downgradeIfUnlikely(failure, scenario)) };
      // If the fence blocked an access, the scenario is inconclusive. Discard its failures, since the blocking may have caused them.
      if (met.length > 0 && status !== 'not-run') {
        return {
          scenario,
          ...summary,
          failures: [],
          status: 'inconclusive',
          reason: blockedAccessAdvice(met),
          durationMs: Math.round(performance.now() - began),
        };
      }
      const isFailed = summary.failures.some(({ severity }) => severity !== 'info');
      const why = {
        ...(reason !== undefined && { reason: mask(reason) }),
        ...(reasonForAnyCall && { reasonForAnyCall: mask(reasonForAnyCall) }),
      };
      const outcome = isFailed ? { status: 'failed' as const } : { status, ...why };
      return { scenario, ...summary, ...outcome, durationMs: Math.round(performance.now() - began) };
    };
    const beforeRun = (): void => {
      const now = performance.now();
      if (now - start > budgetMs) throw new OutOfTime();
      if (met.length > 0) throw new ScenarioError(blockedAccessText(met));
      if (limits.scenarioMs !== undefined && now - began > limits.scenarioMs)
        throw new ScenarioError(`the scenario takes more than ${limits.scenarioMs / 1000} s.`);
      const waiting = Math.max(0, (total - durations.length) / lanes.size - 1);
      const left = timeLeft({ durations, elapsedMs: now - began, runs: runs++, queued: examination?.queued ?? 0, waiting });
      const remainingMs = Math.round(Math.min(left, budgetMs - (now - start)));
      onEvent?.({ type: 'progress', finished: durations.length, total, schedules: runs - 1, remainingMs });
    };

    if (stop) return result('not-run', stop.message);
    onEvent?.({ type: 'started', scenario });
    if (scenario.crashes && !mayCrash) return result('skipped', 'crashes are turned off.');
    const undecided = scenario.optional ? 'skipped' : 'inconclusive';
    try {
      await runner.watchFence((access) => met.push(access));
      const loaded = await stage(scenario, limits);
      if (scenario.crashes) crashes = new CrashChecker(scenario, limits, beforeRun);
      if (scenario.crashes !== 'only') examination = new Examination(scenario, crashes?.watching(loaded) ?? loaded, limits, beforeRun);
      await examination?.run();
      await crashes?.run(loaded, stage);
      const doubt = examination?.doubt ?? crashes?.doubt;
      return doubt
        ? result(undecided, `unstable: ${doubt}. Leave out what varies with ${option('ignore')} or in \`observe\`.`)
        : result('passed');
    } catch (error) {
      const asked = stopOf(error, signal);
      // Running out of time must not overwrite an error from a parallel scenario.
      if (asked?.why === 'time-budget') stop ??= asked;
      else if (asked) stop = asked;
      else if (error instanceof CallError) return result(undecided, error.message, error.reasonForAnyCall);
      else if (error instanceof ScenarioError)
        return result(error instanceof NoSharedStateError && scenario.isOfList ? 'skipped' : undecided, error.message);
      else if (error instanceof LabError && durations.length > 0) stop = { why: 'error', message: error.message };
      else throw error;
      return result('not-run', stop.message);
    }
  }

  async function nextBatch(): Promise<readonly Scenario[] | undefined> {
    const leftMs = budgetMs - (performance.now() - start);
    if (stop || signal?.aborted || leftMs <= 0) return undefined;
    try {
      const batch = await more?.(leftMs);
      if (signal?.aborted) stop = interrupted;
      return batch;
    } catch (error) {
      // The results so far stay valid.
      if (!(error instanceof LabError) || durations.length === 0) throw error;
      stop = { why: 'error', message: error.message };
      return undefined;
    }
  }

  const results: ScenarioResult[] = [];
  for (let batch: readonly Scenario[] | undefined = scenarios; batch; batch = await nextBatch()) {
    total += batch.length;
    const ended = await lanes.map(batch, async (scenario, runner) => {
      const examined = await lanes.undisturbed(async () => withStandInsTried(await examine(scenario, runner), runner));
      const result = await withFormattedFiles(examined, runner.nodes[0]);
      durations.push(result.durationMs);
      onEvent?.({ type: 'finished', result });
      return result;
    });
    results.push(...ended);
  }
  return { results, ...(stop && { stopped: stop.why }) };
}
