/**
 * Runs one scenario's schedules and keeps their history. A suspected failure is confirmed with slower `careful` runs, which may restart the
 * application and wait for timers.
 */
import { option } from '../../core/lab/advice';
import type { History, NodeCount, Run } from '../history/race';
import { type LockLeak, lockLeakOf } from '../oracles/race/left-lock';
import { nodesAgree } from '../oracles/race/nodes-agree';
import { outcomeNormalizerOf, sides } from '../oracles/race/outcome';
import { serializable } from '../oracles/race/serializable';
import type { FailedVerdict, Verdict } from '../oracles/race/verdict';
import { type LocalStateCause, localStateCauseOf } from './local-state';
import { CallError, type RunRequest, ScenarioError, type Stage } from './runner';
import type { Limits, Scenario } from './scenario';
import { isInMemory } from './search';

export const serialOrders = ['ab', 'ba'] as const;

const confirmationReplays = 3;
/**
 * How long a `careful` run waits for timers if the scenario has in-memory state or `observe`, so that eventually consistent state is not
 * reported as a failure.
 */
const timerWaitMs = 200;

/** Thrown when a run leaks a session lock. Such a run cannot be compared with others, but is a failure in itself. */
export class LockLeakError extends CallError {
  constructor(
    name: string,
    readonly leak: LockLeak,
    readonly run: Run,
  ) {
    super(name, `leaves a session advisory lock on a pooled connection.`);
  }
}

/** Whether each serial order took the same steps in all its runs. */
function repeatsItsSteps(runs: readonly Run[]): boolean {
  const shapeOf = ({ steps }: Run) => steps.map(({ side, label }) => side + label).join();
  return runs.every((run) => shapeOf(run) === shapeOf(runs.find(({ order }) => order === run.order) ?? run));
}

export class Trials {
  /** Why the result is unreliable, e.g. because a failure did not recur in every replay. Undefined if there is no such reason. */
  doubt: string | undefined;
  touchesMemory = false;
  localPauses = true;
  keepsMemory = false;
  spansEdit = false;
  readonly notes = new Set<string>();
  #history: History;
  #lingers = false;
  #restarts: boolean;
  #sparesRestarts = false;

  constructor(
    private readonly scenario: Scenario,
    private readonly stage: Stage,
    private readonly limits: Limits,
    private readonly beforeRun: () => void,
  ) {
    this.#history = stage.history;
    this.#restarts = scenario.restart ?? !stage.hasDatabase;
  }

  /** The reference runs (serial orders and single calls) that interleavings and crashes are compared with. */
  get history(): History {
    return this.#history;
  }

  add(runs: readonly Run[]): void {
    this.#history = { ...this.#history, runs: [...this.#history.runs, ...runs] };
  }

  forget(): void {
    this.#history = { ...this.#history, runs: [] };
  }

  ignore(column: string): void {
    this.#history = { ...this.#history, ignore: [...this.#history.ignore, column] };
  }

  async run(request: Omit<RunRequest, 'restart' | 'keepsMemory' | 'localPauses' | 'lingerMs'>, careful = false): Promise<Run> {
    this.beforeRun();
    const { optional, observe } = this.scenario;
    // Writes to a dependency's in-memory state go undetected and could leak between runs. So restart whenever a run confirms a failure
    // (`careful`) of a user-written scenario, except in the first attempt of `sparingRestarts`.
    const restart = this.#restarts || (careful && !optional && !this.#sparesRestarts);
    const lingers = this.#lingers || (careful && (this.touchesMemory || observe !== undefined));
    const memory = { keepsMemory: this.keepsMemory, localPauses: this.localPauses };
    const run = await this.stage.run({ ...request, ...memory, spansEdit: this.spansEdit, restart, lingerMs: lingers ? timerWaitMs : 0 });
    const leak = lockLeakOf(run);
    if (leak) throw new LockLeakError(this.stage.names[leak.side], leak, run);
    const stuck = request.order !== undefined && sides.find((side) => 'timeout' in (run.answers[side] ?? {}));
    if (stuck)
      throw new CallError(
        this.stage.names[stuck],
        `did not return within ${this.limits.callMs / 1000} s, without any interleaving. Race a call that returns, or raise ${option('call-timeout')}.`,
      );
    return run;
  }

  async inOrders(nodes: NodeCount, wanted: readonly NonNullable<Run['order']>[], careful = false): Promise<Run[]> {
    const runs: Run[] = [];
    for (const order of wanted) runs.push(await this.run({ nodes, order }, careful));
    return runs;
  }

  async judge(run: Run, careful = false): Promise<Verdict> {
    const verdict = serializable(this.#history, run);
    if (verdict.status !== 'unknown' || !verdict.needs) return verdict;
    this.add(await this.inOrders(run.nodes, verdict.needs, careful));
    return this.judge(run, careful);
  }

  /**
   * Confirms a failure without restarts if the calls show no state in memory. State that leaks through a dependency could hide or fake a
   * failure, so `confirm` runs again with restarts if it finds none that `failsScenario`, or if a serial order has changed its steps.
   * A pass thus never rests on the replays without restarts.
   */
  async sparingRestarts<Failure>(
    confirm: () => Promise<Failure | undefined>,
    failsScenario: (failure: Failure) => boolean,
  ): Promise<Failure | undefined> {
    const { optional, observe } = this.scenario;
    const { history, doubt } = this;
    if (optional || observe || this.#restarts || history.runs.some(({ steps }) => steps.some(isInMemory))) return confirm();
    this.#sparesRestarts = true;
    const failure = await confirm();
    this.#sparesRestarts = false;
    if (failure && failsScenario(failure) && repeatsItsSteps([...history.runs, ...this.#history.runs])) return failure;
    this.#history = history;
    this.doubt = doubt;
    this.#restarts = false;
    return confirm();
  }

  /**
   * Replays the schedule of a suspected failure, and returns the failure if every replay fails. Skips one that `isWorse`
   * rejects. The serial orders run both before and after the replays, so that a clock-based value that changes meanwhile is seen to
   * vary and is masked.
   */
  async confirm(suspect: Run, isWorse: (failed: FailedVerdict) => boolean): Promise<FailedVerdict | undefined> {
    const { nodes } = suspect;
    const earlier = await this.inOrders(nodes, serialOrders, true);
    this.add(earlier);
    const suspicion = await this.judge(suspect);
    if (suspicion.status === 'pass' || (suspicion.status === 'fail' && !isWorse(suspicion))) return undefined;

    const prefix = suspect.steps.map(({ actor }) => actor);
    const isHang = sides.some((side) => 'timeout' in (suspect.answers[side] ?? {}));
    const again: Run[] = [];
    while (again.length < (isHang ? 1 : confirmationReplays)) again.push(await this.run({ nodes, prefix }, true));
    const kept = this.#history.runs.filter((run) => run.nodes !== nodes);
    const later = await this.inOrders(nodes, serialOrders, true);
    this.forget();
    this.add([...kept, ...earlier, ...later]);
    // Run each call alone too, which shows whether an update was lost.
    if (suspicion.status === 'fail' && suspicion.kind === 'state') this.add(await this.inOrders(nodes, ['', 'a', 'b'], true));
    const verdicts: Verdict[] = [];
    for (const run of again) verdicts.push(await this.judge(run, true));

    const failed = verdicts.filter((verdict) => verdict.status === 'fail');
    const [first] = failed;
    if (first && failed.length === verdicts.length) return first;
    const unknown = verdicts.find((verdict) => verdict.status === 'unknown');
    const wasCareful = this.#lingers || (this.scenario.optional && !this.touchesMemory);
    if (unknown) this.doubt = unknown.reason;
    else if (first || wasCareful || !again.every(({ followed }) => followed))
      this.doubt = `an outcome that no serial order has came back in ${failed.length} of ${verdicts.length} replays`;
    else this.#beCareful();
    return undefined;
  }

  /**
   * Confirms a difference between one node and two: runs the serial orders twice more on each, allowing restarts and waits for timers, and
   * compares again.
   */
  async confirmNodes(): Promise<Verdict> {
    const keptMemory = this.keepsMemory;
    this.keepsMemory = false;
    const rounds: Run[][] = [[], []];
    for (const nodes of [1, 2] as const) for (const round of rounds) round.push(...(await this.inOrders(nodes, serialOrders, true)));
    this.keepsMemory = keptMemory;
    const quick = this.#history.runs;
    this.forget();
    this.add(rounds.flat());
    const verdict = nodesAgree(this.#history);
    if (verdict.status === 'unknown') this.doubt = verdict.reason;
    const outcomes = outcomeNormalizerOf(this.#history);
    const careful = new Set(this.#history.runs.map((run) => outcomes.of(run).state));
    if (verdict.status === 'pass' && quick.some((run) => run.order?.length === 2 && !careful.has(outcomes.of(run).state)))
      this.#beCareful();
    return verdict;
  }

  /** Repeats a serial run that differs by node, with pauses at in-memory operations. The repeats stay out of the history. */
  async traceLocalState(failed: Run): Promise<LocalStateCause | undefined> {
    const { order = 'ab' } = failed;
    const { keepsMemory, localPauses } = this;
    [this.keepsMemory, this.localPauses] = [false, true];
    try {
      const two = await this.run({ nodes: 2, order }, true);
      const one = await this.run({ nodes: 1, order }, true);
      const { of } = outcomeNormalizerOf(this.#history);
      return of(two).state === of(failed).state ? localStateCauseOf(one, two) : undefined;
    } catch (error) {
      // The added steps may exceed the limit. The failure is confirmed all the same.
      if (error instanceof ScenarioError) return undefined;
      throw error;
    } finally {
      [this.keepsMemory, this.localPauses] = [keepsMemory, localPauses];
    }
  }

  /**
   * Makes all later runs restart the application or wait for timers. Called when a failure disappeared under those precautions, which
   * suggests that state leaked between runs or settles only after a timer.
   */
  #beCareful(): void {
    this.#restarts ||= !this.scenario.optional;
    this.#lingers = this.touchesMemory || this.scenario.observe !== undefined;
    if (this.#lingers) this.notes.add(`The state was read ${timerWaitMs} ms after the last step; at once, it differed.`);
  }
}
