/**
 * Kills a call after its durable steps (commits, autocommitted writes and external effects), retries it, and keeps the worst failure that a
 * replay confirms.
 */

import { option } from '../../core/lab/advice';
import { exceptionRemark } from '../../core/lab/race-reasons';
import { countWithNoun, joinWithAnd } from '../../core/text/words';
import { effectKindOf, effectNoun } from '../history/effects';
import type { NodeCount, Run, Side } from '../history/race';
import { crashPoints, durableSteps } from '../oracles/race/durable';
import { type RetryFailure, survivesRetry } from '../oracles/race/retry';
import { harmOfRetry } from '../oracles/race/retry-harm';
import { createSecretMasker } from '../oracles/race/secrets';
import { describeCrash } from './crash-failure';
import { evidenceOfCrash } from './evidence';
import type { RaceFailure, ScenarioResult } from './result';
import { CallError, type Runner, type Stage } from './runner';
import type { Limits, Scenario } from './scenario';
import { Trials } from './trials';

const confirmationReplays = 2;

const stepsOf = ({ steps }: Run, side: Side) => steps.filter((step) => step.side === side);

/**
 * Whether the call returned, and a crash could fall between two of its commits, autocommitted writes or external effects. A job needs only
 * one such step, since it can die before Oban marks it complete. False for a job's last attempt, which is not retried.
 */
function canBeCrashed(run: Run, side: Side): boolean {
  const job = run.jobs?.[side];
  return job !== 'last' && 'value' in (run.answers[side] ?? {}) && durableSteps(stepsOf(run, side)).length >= (job ? 1 : 2);
}

/** Runs the crash-and-retry checks for the calls of one scenario. */
export class CrashChecker {
  /** Set if a suspected failure did not recur in every replay: the explanation for the user. */
  doubt: string | undefined;
  readonly #failures: RaceFailure[] = [];
  readonly #notes = new Set<string>();
  #points = 0;
  /** For each call, whether `canBeCrashed` held in a serial run that began with that call. */
  readonly #isWorthIt: Partial<Record<Side, boolean>> = {};

  /** `beforeRun` is called before each run, and may throw to abort the scenario. */
  constructor(
    private readonly scenario: Scenario,
    private readonly limits: Limits,
    private readonly beforeRun: () => void,
  ) {}

  /** Merges the crash results into the summary of the interleavings. */
  addedTo<Summary extends Pick<ScenarioResult, 'failures' | 'notes'>>(summary: Summary): Summary & { crashes: number } {
    const failures = [...summary.failures, ...this.#failures].sort((x, y) => Number(x.severity === 'info') - Number(y.severity === 'info'));
    return { ...summary, failures, notes: [...summary.notes, ...this.#notes], crashes: this.#points };
  }

  /**
   * Wraps `stage` so that the serial runs of the interleaving search also fill `#isWorthIt`. Calls that cannot be crashed are then skipped
   * without extra runs.
   */
  watching(stage: Stage): Stage {
    const run: Stage['run'] = async (request) => {
      const done = await stage.run(request);
      const first = done.order?.[0] as Side | undefined;
      if (first) this.#isWorthIt[first] ||= canBeCrashed(done, first);
      return done;
    };
    // Inherit instead of spreading, to preserve the stage's getters.
    return Object.assign(Object.create(stage), { run });
  }

  /**
   * Kills and retries each distinct call. If there is only one, the already `loaded` scenario is reused. Otherwise `stageOf` loads a
   * scenario per call.
   */
  async run(loaded: Stage, stageOf: Runner['stage']): Promise<void> {
    const { a, b, crashes } = this.scenario;
    const isOneCall = crashes === 'only' || a.text === b.text;
    for (const side of isOneCall ? (['a'] as const) : (['a', 'b'] as const)) {
      if (crashes === 'also' && !this.#isWorthIt[side]) continue;
      const call = this.scenario[side];
      const scenario: Scenario = { ...this.scenario, a: call, b: call, crashes: 'only' };
      await this.#crash(scenario, isOneCall ? loaded : await stageOf(scenario, this.limits));
    }
  }

  async #crash(scenario: Scenario, stage: Stage): Promise<void> {
    const runs = await this.#wholeRuns(scenario, stage);
    if (!runs) return;
    const { trials, once, twice } = runs;
    const { points, omitted } = crashPoints(once.steps);
    if (omitted > 0)
      this.#notes.add(
        `${stage.names.a} was not killed at ${countWithNoun(omitted, 'more point')}: in a loop, under the advisory lock of a session, or beyond the limit.`,
      );

    let worst: { readonly weight: number; readonly failure: RaceFailure } | undefined;
    const consider = async (run: Run) => {
      this.#points++;
      const verdict = survivesRetry(trials.history, run);
      if (verdict.status === 'pass') this.#noteUnjudged(stage.names.a, verdict.unjudged);
      if (verdict.status !== 'fail' || harmOfRetry(verdict).weight <= (worst?.weight ?? 0)) return;
      const confirmed = await trials.sparingRestarts(
        () => this.#confirm(trials, verdict),
        (failure) => harmOfRetry(failure).severity !== 'info',
      );
      this.doubt = trials.doubt ?? this.doubt;
      const harm = confirmed && harmOfRetry(confirmed);
      if (!confirmed || !harm || harm.weight <= (worst?.weight ?? 0)) return;
      if (worst) this.#failures.splice(this.#failures.indexOf(worst.failure), 1);
      const evidence = evidenceOfCrash(confirmed, stage);
      worst = { weight: harm.weight, failure: { ...describeCrash(confirmed, harm, scenario, stage.names.a), evidence } };
      this.#failures.push(worst.failure);
    };

    if (once.jobs?.a) await consider(twice);
    for (const crashAfter of points) {
      const run = await trials.run({ nodes: once.nodes, order: 'ab', isRetry: true, crashAfter });
      // Skip the run if the call returned before the kill: it would not be retried, even if its tasks are still running.
      if (run.diedAfter !== undefined) await consider(run);
    }
    if (worst && worst.failure.severity !== 'info') return;
    stage.checkCompared();
    if (this.#points === 0 && scenario.optional) throw new CallError(stage.names.a, `has no point at which it can be killed and retried.`);
  }

  /**
   * Makes the reference runs without a crash: the call as `a`, as `b`, and twice in a row. The first call of each run must make the same
   * commits, writes and external effects. If they differ, in-memory state may be the cause, so this tries again with application restarts
   * allowed, then on one node, and finally throws. Returns `undefined` if there is nothing to crash.
   */
  async #wholeRuns(scenario: Scenario, stage: Stage): Promise<{ trials: Trials; once: Run; twice: Run } | undefined> {
    const { nodes: allowed = [2, 1], optional = false } = scenario;
    const counts = ([2, 1] as const).filter((count) => allowed.includes(count));
    const ways = counts.map((nodes): [NodeCount, boolean] => [nodes, false]);
    if (optional) ways.unshift([counts[0] ?? 2, true]);
    for (const [nodes, keepsMemory] of ways) {
      const trials = new Trials(scenario, stage, this.limits, this.beforeRun);
      [trials.localPauses, trials.keepsMemory] = [!optional, keepsMemory];
      const run = (order: 'a' | 'b' | 'ab') => trials.run({ nodes, order, isRetry: true });
      const once = await run('a');
      if (!canBeCrashed(once, 'a')) return this.#nothingToCrash(once, stage);
      const [other, twice] = [await run('b'), await run('ab')];
      const shapes = [stepsOf(once, 'a'), stepsOf(other, 'b'), stepsOf(twice, 'a')].map((steps) =>
        durableSteps(steps)
          .map(({ step }) => step.label)
          .sort()
          .join(),
      );
      trials.add([once, other, twice]);
      if (new Set(shapes).size === 1) return { trials, once, twice };
    }
    throw new CallError(stage.names.a, `takes different steps each time, so a retry cannot be compared with a whole run.`);
  }

  /**
   * Handles a call that cannot be crashed halfway. In a crash-only scenario this throws, unless the user wrote the scenario and the call
   * did commit or send something. That case must pass, because it is how a call looks once a transaction has fixed it.
   */
  #nothingToCrash(once: Run, stage: Stage): undefined {
    const { crashes, optional } = this.scenario;
    if (crashes === 'also') return undefined;
    const [name, answer] = [stage.names.a, once.answers.a];
    const advice = optional ? `It does not replay outside its test; race it with ${option('call')}.` : 'Fix it or the setup.';
    if (answer && 'raised' in answer)
      throw new CallError(
        name,
        `raises${optional ? exceptionRemark(answer) : ''}. ${advice}\n\n    ${createSecretMasker([once])(answer.message)}`,
      );
    if (durableSteps(once.steps).length === 0)
      throw new CallError(
        name,
        `changes no row and has no effect, so there is nothing to crash. ${optional ? advice : 'Use a setup in which it does its work.'}`,
      );
    if (optional) throw new CallError(name, `has one durable step, so there is nothing to crash.`);
    stage.checkCompared();
    return undefined;
  }

  /**
   * Adds a note on the tables that were not compared. Calls recorded from tests are numerous, so they share one note without table names.
   */
  #noteUnjudged(name: string, tables: readonly string[]): void {
    if (tables.length === 0) return;
    const names = tables.map((table) => (effectKindOf(table) ? effectNoun(table, 2) : table));
    const what = this.scenario.optional ? 'the call changes again.' : `${name} changes again: ${joinWithAnd(names)}.`;
    this.#notes.add(`Not compared after a crash: what a second whole run of ${what}`);
  }

  /**
   * Replays a suspected failure, after extra reference runs that reveal nondeterministic values. An `info` failure gets one replay and no
   * extra runs.
   */
  async #confirm(trials: Trials, suspect: RetryFailure): Promise<RetryFailure | undefined> {
    const { nodes, diedAfter } = suspect.run;
    const isInfo = harmOfRetry(suspect).severity === 'info';
    const run = (order: 'a' | 'b' | 'ab', more = {}) => trials.run({ nodes, order, isRetry: true, ...more }, true);
    if (!isInfo) trials.add([await run('a'), await run('b'), await run('ab')]);
    if (survivesRetry(trials.history, suspect.run).status !== 'fail') return undefined;

    const failed: RetryFailure[] = [];
    const count = isInfo ? 1 : confirmationReplays;
    for (let replay = 0; replay < count; replay++) {
      const again = await run('ab', diedAfter === undefined ? {} : { crashAfter: diedAfter });
      const verdict = again.diedAfter === diedAfter ? survivesRetry(trials.history, again) : undefined;
      if (verdict?.status === 'fail') failed.push(verdict);
    }
    if (failed.length === count) return failed[0];
    if (!isInfo) trials.doubt = `a wrong state after a crash came back in ${failed.length} of ${count} replays`;
    return undefined;
  }
}
