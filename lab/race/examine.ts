/** Examines one scenario: runs the serial orders, searches the interleavings, and keeps the failures to report. */

import { option } from '../../core/lab/advice';
import { exceptionRemark } from '../../core/lab/race-reasons';
import type { NodeCount, Run, Step, Term } from '../history/race';
import { classOf, isError } from '../history/result';
import { earlyReadOf } from '../oracles/race/early-read';
import { isHarmless, orderingTiesOf } from '../oracles/race/harm';
import { nodesAgree } from '../oracles/race/nodes-agree';
import { outcomeNormalizerOf, sides, tagOf } from '../oracles/race/outcome';
import { createSecretMasker } from '../oracles/race/secrets';
import type { FailedVerdict, FailureKind } from '../oracles/race/verdict';
import { acceptedFailuresFor, isAccepted, isDoubleSuccessJudged, isHarmlessFailure } from './accepted';
import { findEarlyRead } from './early-read';
import { evidenceOfRace } from './evidence';
import { describeFailure, describeTie, describeUnclearDoubleSuccess, isWorseFailure, withLocalStateCause } from './failure';
import type { RaceFailure, ScenarioResult } from './result';
import { CallError, ScenarioError, type Stage } from './runner';
import type { Limits, Scenario } from './scenario';
import { isInMemory, isMirrored, type Schedule, schedulesWithOneMoreSwitch, schedulesWithOneSwitch, sharesState } from './search';
import { describeEarlyRead, describeLockLeak } from './single-call-failure';
import { LockLeakError, serialOrders, Trials } from './trials';

export const defaultLimits: Limits = { steps: 500, schedules: 1000, rows: 10_000, callMs: 10_000 };

/** Unless `switches` is set, a second context switch is explored only if that takes at most this many schedules. */
const maxOptionalSchedules = 120;

export class NoSharedStateError extends ScenarioError {}

export class Examination {
  readonly failures: RaceFailure[] = [];
  /**
   * The number of schedules left with the current number of context switches, including the running one. Used to estimate the remaining
   * time.
   */
  queued = 0;
  readonly #trials: Trials;
  #schedules = 0;
  #unfollowed = 0;
  /** A failure with a wrong but harmless state. It is reported only until a harmful one is found. */
  #excused: RaceFailure | undefined;
  #switches: number[] = [];
  #refusal: string | undefined;
  /** The most harmful confirmed, unaccepted failure of an interleaving so far. `reported` is its entry in `failures`. */
  #worst: (FailedVerdict & { readonly reported: RaceFailure }) | undefined;
  readonly #explored: NodeCount[] = [];
  /** The first accepted failure of each kind. */
  readonly #accepted = new Map<FailureKind, FailedVerdict>();

  /** `beforeRun` is called before each run, and may throw to abort the scenario. */
  constructor(
    private readonly scenario: Scenario,
    private readonly stage: Stage,
    private readonly limits: Limits,
    private readonly beforeRun: () => void,
  ) {
    this.#trials = new Trials(scenario, stage, limits, beforeRun);
  }

  /** Why the result is unreliable, e.g. because a failure did not recur in every replay. Undefined if there is no such reason. */
  get doubt(): string | undefined {
    return this.#trials.doubt;
  }

  get summary(): Pick<
    ScenarioResult,
    'failures' | 'accepted' | 'schedules' | 'switches' | 'nodes' | 'notCompared' | 'notes' | 'returned' | 'refusal'
  > {
    const { masked } = outcomeNormalizerOf(this.#trials.history);
    const notes = [...this.#trials.notes, ...(this.#unfollowed > 0 ? ['Some schedules could not be followed, and are not counted.'] : [])];
    const switches = this.#switches.length > 0 ? Math.min(...this.#switches) : 0;
    return {
      failures: this.failures,
      accepted: [...this.#accepted.keys()],
      schedules: this.#schedules,
      switches,
      nodes: this.#explored,
      notCompared: masked,
      notes,
      ...(this.#refusal && { refusal: this.#refusal }),
      ...returnShapesOf(this.#trials.history.runs),
    };
  }

  async run(): Promise<void> {
    try {
      await this.#examine();
    } catch (error) {
      if (!(error instanceof LockLeakError) || this.scenario.accept?.includes('hangs')) throw error;
      this.#schedules++;
      this.failures.unshift(describeLockLeak(error.leak, error.run, this.scenario, this.stage));
    }
  }

  async #examine(): Promise<void> {
    const { nodes = [2, 1], optional, requiresWrite } = this.scenario;
    const main = nodes.includes(2) ? 2 : 1;
    // Calls recorded from tests (`optional`) begin without application restarts between runs, as in `mix test`. They pause at in-memory
    // operations only on a single node: on two nodes the calls share no memory, so the order of those operations should not affect the
    // rows.
    if (optional) [this.#trials.localPauses, this.#trials.keepsMemory] = [main === 1, true];
    if (requiresWrite) await this.#checkWrites(main);
    let serial = await this.#serial(main);
    if (optional && this.stage.wroteMemory()) serial = await this.#serialWithMemory(main, serial);
    checkRunnable(serial, this.stage.names, this.scenario.a.kind === 'recorded');
    const inMemory = serial.flatMap(({ steps }) => steps.filter(isInMemory));
    this.#trials.touchesMemory = optional ? this.stage.wroteMemory() : inMemory.length > 0;
    const compares = main === 2 && nodes.includes(1) && (this.#trials.touchesMemory || !optional);
    if (compares) await this.#serial(1);
    const agree = !compares || (await this.#compareNodes());
    if (agree) await this.#explore(main);
    // Repeat the search on a single node only if the calls use in-memory state. A database-only race is the same on one node as on two.
    const isFound = agree && this.#isHarmFound();
    if (compares && !isFound && this.#trials.touchesMemory && this.#trials.localPauses) await this.#explore(1);
    if (agree) await this.#checkSubscribers(serial);

    if (this.failures.some(({ severity }) => severity !== 'info')) return;
    this.stage.checkCompared();
    if (this.#unfollowed > this.#schedules)
      this.#trials.doubt ??= 'most schedules could not be followed: the calls take different steps each time';
    if (!sharesState(this.#trials.history.runs))
      throw new NoSharedStateError(
        `the two calls share no state that Netsplit can pause. Race calls that use the same table, process or cache; if the state is in a dependency, add ${option('pause-in', 'NAME')}.`,
      );
    // Reject the setup only if the failing calls also write nothing. A call that counts failed logins returns an error, yet is worth
    // racing.
    const mayWrite = ({ effect }: Step) => effect === 'write' || (effect === 'message' && this.scenario.observe !== undefined);
    if (serial.every((run) => firstCallReturnsError(run) && !run.steps.some(mayWrite)))
      throw new NoSharedStateError(
        `both calls return an error even when they run first. ${this.scenario.a.kind === 'recorded' ? `They may need something that is not recorded; race them with ${option('call')}.` : 'Use a setup in which they succeed.'}`,
      );
  }

  async #checkSubscribers(serial: readonly Run[]): Promise<void> {
    const { a, b } = this.scenario;
    for (const run of JSON.stringify(a) === JSON.stringify(b) ? serial.slice(0, 1) : serial) {
      // Skip the check if the failure that the search found already shows an early read.
      if (this.#worst && earlyReadOf(this.#worst.run)) return;
      const early = await findEarlyRead(run, this.stage, this.beforeRun);
      if (early)
        this.failures.unshift(
          describeEarlyRead(early, this.scenario, this.stage, acceptedFailuresFor([...this.#accepted.values()], 'state')),
        );
    }
  }

  async #serial(nodes: NodeCount): Promise<readonly Run[]> {
    const runs = await this.#trials.inOrders(nodes, serialOrders);
    this.#trials.add(runs);
    this.#schedules += runs.length;
    return runs;
  }

  /**
   * Repeats the serial orders to see whether in-memory state from one run affects the next. If their steps differ, or a first call returned
   * an error, turns on the slow application restarts and starts over.
   */
  async #serialWithMemory(nodes: NodeCount, first: readonly Run[]): Promise<readonly Run[]> {
    const shapeOf = (runs: readonly Run[]) =>
      runs
        .flatMap(({ steps }) =>
          steps.filter(({ store }) => ['sql', 'mail', 'provider'].includes(store)).map(({ side, label }) => side + label),
        )
        .join();
    // Both rounds stay in the history, where they reveal nondeterministic values.
    const second = await this.#serial(nodes);
    this.#trials.keepsMemory = shapeOf(first) === shapeOf(second) && !first.some(firstCallReturnsError);
    if (this.#trials.keepsMemory) return second;
    this.#trials.forget();
    this.#schedules = 0;
    return this.#serial(nodes);
  }

  /** Throws unless call `b` changes rows when run alone. Compares raw rows: masking would hide a changed password or timestamp. */
  async #checkWrites(nodes: NodeCount): Promise<void> {
    const run = await this.#trials.run({ nodes, order: 'b' });
    this.#trials.add([run]);
    const [before, after] = [run.before, run.rows].map((rows) =>
      Object.entries(rows)
        .flatMap(([table, list]) => list.map((row) => table + JSON.stringify(row)))
        .sort()
        .join('\n'),
    );
    if (before === after) throw new NoSharedStateError('the second call writes nothing when it runs alone.');
  }

  #isAccepted(failed: FailedVerdict): boolean {
    const accepted = isAccepted(this.scenario, failed);
    if (accepted && !this.#accepted.has(failed.kind)) {
      this.#accepted.set(failed.kind, failed);
      // Rebuild the report of the worst failure, whose race file must now accept this kind too.
      if (this.#worst) this.#report(this.#worst);
    }
    return accepted;
  }

  /** Compares the serial runs on two nodes with those on one. Returns false if it reports a confirmed, unaccepted difference. */
  async #compareNodes(): Promise<boolean> {
    const suspicion = nodesAgree(this.#trials.history);
    if (suspicion.status !== 'fail' || this.#isAccepted(suspicion)) return true;
    const verdict = await this.#trials.confirmNodes();
    if (verdict.status !== 'fail' || this.#isAccepted(verdict)) return true;
    const failure = describeFailure('nodes', verdict, this.scenario, this.stage.names, [...this.#accepted.values()]);
    // Keep the failure before tracing it, since the time budget may end meanwhile.
    this.failures.push(failure);
    const cause = this.#trials.localPauses ? undefined : await this.#trials.traceLocalState(verdict.run);
    if (cause) this.failures.splice(-1, 1, withLocalStateCause(failure, cause));
    return false;
  }

  async #explore(nodes: NodeCount): Promise<void> {
    const { a, b, optional, switches: asked } = this.scenario;
    const serial = serialOrders.flatMap(
      (order) => this.#trials.history.runs.find((run) => run.nodes === nodes && run.order === order) ?? [],
    );
    // Identical calls on identical nodes are symmetric, so only schedules that start with `a` are needed. With in-memory state the nodes
    // may differ: a user-written setup runs only on the first node, while a recorded setup treats both alike.
    const areNodesAlike = nodes === 1 || !this.#trials.touchesMemory || (a.kind === 'recorded' && isMirrored(serial));
    const isSymmetric = JSON.stringify(a) === JSON.stringify(b) && areNodesAlike;
    this.#explored.push(nodes);
    let level = schedulesWithOneSwitch(isSymmetric ? serial.slice(0, 1) : serial);
    let switches = 0;
    const most = asked ?? (optional ? 1 : 2);
    while (switches < most && !this.#isHarmFound() && (asked !== undefined || switches === 0 || level.length <= maxOptionalSchedules)) {
      const next: Schedule[] = [];
      for (const [index, schedule] of level.entries()) {
        if (this.#schedules >= this.limits.schedules)
          throw new ScenarioError(
            `the calls have more than ${this.limits.schedules} schedules. Race smaller calls, or raise ${option('max-schedules')}.`,
          );
        this.queued = level.length - index;
        const run = await this.#trials.run({ nodes, prefix: schedule.prefix });
        if (run.followed) this.#schedules++;
        else this.#unfollowed++;
        if (run.followed && switches + 1 < most) next.push(...schedulesWithOneMoreSwitch(schedule, run.steps));
        await this.#consider(run);
        // Stop looking for a worse failure after a hang, since each hang costs a timeout. Also stop after a wrong state if there is no
        // database, since states are ranked by their rows.
        const kind = this.#worst?.reported.severity === 'error' && this.#worst.kind;
        if (kind === 'hangs' || (kind === 'state' && !this.stage.hasDatabase)) return;
      }
      switches++;
      level = next;
    }
    this.#switches.push(switches);
  }

  #isHarmFound(): boolean {
    return this.#worst !== undefined && !isHarmless(this.#worst.harm);
  }

  /** Judges a run, and keeps its failure if it is the worst so far, so that a harmless failure cannot hide a harmful one. */
  async #consider(run: Run): Promise<void> {
    let verdict = await this.#trials.judge(run);
    if (verdict.status === 'fail' && verdict.kind === 'state' && this.#ignoreTies(verdict)) verdict = await this.#trials.judge(run);
    if (verdict.status === 'pass') this.#refusal ??= verdict.refusal;
    if (verdict.status === 'pass' && verdict.because === 'details')
      this.#trials.notes.add(
        'Not reported: results that differ from those of a serial order only in their values, such as the x of {:ok, x}.',
      );
    if (verdict.status === 'fail' && verdict.isOnlySubject)
      return this.#note(describeFailure('schedule', verdict, this.scenario, this.stage.names));
    if (verdict.status === 'fail') this.#noteUnclear(verdict);
    const isWorse = (failed: FailedVerdict) => !this.#worst || isWorseFailure(failed, this.#worst, this.scenario);
    if (verdict.status === 'pass' || (verdict.status === 'fail' && (this.#isAccepted(verdict) || !isWorse(verdict)))) return;
    if (verdict.status === 'fail' && isHarmlessFailure(this.scenario, verdict) && (this.#worst || this.#excused)) return;
    const confirmed = await this.#trials.sparingRestarts(
      () => this.#trials.confirm(run, isWorse),
      (failed) => !failed.isOnlySubject && !isAccepted(this.scenario, failed) && !isHarmlessFailure(this.scenario, failed),
    );
    if (confirmed && isHarmlessFailure(this.scenario, confirmed)) {
      this.#excused = describeFailure('schedule', confirmed, this.scenario, this.stage.names);
      return this.#note(this.#excused);
    }
    if (!confirmed || confirmed.isOnlySubject || this.#isAccepted(confirmed) || !isWorse(confirmed)) return;
    this.#report(confirmed);
  }

  #report(worst: FailedVerdict): void {
    const replaced = this.failures.findIndex((failure) => failure === this.#worst?.reported || failure === this.#excused);
    if (replaced >= 0) this.failures.splice(replaced, 1);
    const failure = describeFailure('schedule', worst, this.scenario, this.stage.names, [...this.#accepted.values()]);
    const evidence = evidenceOfRace(worst.run, this.#trials.history, this.stage, worst.lostIn);
    this.#worst = { ...worst, reported: { ...failure, evidence } };
    this.failures.push(this.#worst.reported);
    this.failures.sort((x, y) => Number(x.severity === 'info') - Number(y.severity === 'info'));
  }

  #noteUnclear(failed: FailedVerdict): void {
    if (isDoubleSuccessJudged('unclear', this.scenario, failed))
      this.#note(describeUnclearDoubleSuccess(failed, this.scenario, this.stage.names));
  }

  /** Adds an `info` failure, once per rule. It never becomes `#worst`, where it would hide other failures of equal harm. */
  #note(information: RaceFailure): void {
    if (!this.failures.some(({ rule }) => rule === information.rule)) this.failures.push(information);
  }

  /**
   * Reports ordering ties (two rows with one position value), and excludes their columns from later comparisons. Returns whether there were
   * any.
   */
  #ignoreTies(failed: FailedVerdict): boolean {
    const ties = orderingTiesOf(this.#trials.history, failed.run);
    for (const tie of ties) {
      const name = `${tie.table}.${tie.column}`;
      this.failures.push(describeTie(tie, failed, this.scenario, this.stage.names));
      this.#trials.notes.add(`Not compared after two rows had one value in it: ${name}.`);
      this.#trials.ignore(name);
    }
    return ties.length > 0;
  }
}

function returnShapesOf(runs: readonly Run[]): Pick<ScenarioResult, 'returned'> {
  const { a, b } = runs.find(({ order }) => order === 'ab')?.answers ?? {};
  if (!a || !b || !('value' in a && 'value' in b)) return {};
  const shapeOf = (value: Term) => tagOf(value)?.replace('%{}', '%{...}') ?? 'a value';
  return { returned: { a: shapeOf(a.value), b: shapeOf(b.value) } };
}

/** Throws if a call or `observe` raises or hangs in every serial order. */
function checkRunnable(serial: readonly Run[], names: Stage['names'], isRecorded: boolean): void {
  const advice = isRecorded ? `It does not replay outside its test; race it with ${option('call')}.` : 'Fix it or the setup.';
  const parts = [
    ...sides.map((side) => [names[side], serial.flatMap(({ answers }) => answers[side] ?? [])] as const),
    ['`observe`', serial.flatMap(({ observed }) => observed)] as const,
  ];
  for (const [name, answers] of parts) {
    const [first] = answers;
    if (!first || answers.some((answer) => 'value' in answer)) continue;
    throw new CallError(
      name,
      'raised' in first
        ? `raises in every serial order${isRecorded ? exceptionRemark(first) : ''}. ${advice}\n\n    ${createSecretMasker(serial)(first.message)}`
        : 'does not return.',
    );
  }
}

function firstCallReturnsError({ order, answers }: Run): boolean {
  return isError(classOf(answers[order === 'ab' ? 'a' : 'b']));
}
