/** Examines one scenario: runs the serial orders, searches the interleavings, and replays what fails. */
import type { History, NodeCount, Run, Step, Store } from '../history/race';
import { isHarmless, tiesOf } from '../oracles/race/harm';
import { nodesAgree } from '../oracles/race/nodes-agree';
import { outcomesOf, sides } from '../oracles/race/outcome';
import { createHider } from '../oracles/race/secrets';
import { serializable } from '../oracles/race/serializable';
import type { Failed, FailureKind, Verdict } from '../oracles/race/verdict';
import { isAccepted, twoSuccesses } from './accepted';
import { describeFailure, describeTie, describeUnclear } from './failure';
import type { RaceFailure, ScenarioResult } from './result';
import { type RunRequest, ScenarioError, type Stage } from './runner';
import type { Limits, Scenario } from './scenario';
import { firstSchedules, isMirrored, isOperation, type Schedule, sharesState, successors } from './search';

export const defaultLimits: Limits = { steps: 500, schedules: 1000, rows: 10_000, callMs: 10_000 };

/** Unless it is asked for, a second switch is tried only if that takes at most this many schedules. */
const mostOptionalSchedules = 120;
const replays = 3;
/** A replay waits this long for timers, so that state which converges by itself is no failure. */
const lingerMs = 200;
const orders = ['ab', 'ba'] as const;
/** What these hold is the same wherever the calls run. */
const clusterWide: readonly Store[] = ['sql', 'redis', 'pubsub', 'lock'];

const isInMemory = (step: Step): boolean => isOperation(step) && !clusterWide.includes(step.store);

export class NothingShared extends ScenarioError {}

export class Examination {
  readonly failures: RaceFailure[] = [];
  /** Why an outcome could be neither confirmed nor dismissed. */
  doubt: string | undefined;
  /** Schedules that are known and have not run yet. */
  queued = 0;
  #history: History;
  #schedules = 0;
  #unfollowed = 0;
  #switches: number[] = [];
  #lingers = false;
  #restarts: boolean;
  #touchesMemory = false;
  #localPauses = true;
  #keepsMemory = false;
  /** The most harmful failure of an interleaving so far, and how it is reported. */
  #worst: (Failed & { readonly reported: RaceFailure }) | undefined;
  readonly #explored: NodeCount[] = [];
  readonly #accepted = new Set<FailureKind>();
  readonly #notes = new Set<string>();

  /** `beforeRun` may throw to end the examination. */
  constructor(
    private readonly scenario: Scenario,
    private readonly stage: Stage,
    private readonly limits: Limits,
    private readonly beforeRun: () => void,
  ) {
    this.#history = stage.history;
    this.#restarts = scenario.restart ?? !stage.hasDatabase;
  }

  get summary(): Pick<ScenarioResult, 'failures' | 'accepted' | 'schedules' | 'switches' | 'nodes' | 'notes'> {
    const { masked } = outcomesOf(this.#history);
    const notes = [
      ...this.#notes,
      ...(masked.length > 0 ? [`Not compared, because they differ from run to run: ${masked.join(', ')}.`] : []),
      ...(this.#unfollowed > 0 ? ['Some schedules could not be followed, and are not counted.'] : []),
    ];
    const switches = this.#switches.length > 0 ? Math.min(...this.#switches) : 0;
    return { failures: this.failures, accepted: [...this.#accepted], schedules: this.#schedules, switches, nodes: this.#explored, notes };
  }

  async run(): Promise<void> {
    const { nodes = [2, 1], optional, requiresWrite } = this.scenario;
    const main = nodes.includes(2) ? 2 : 1;
    // Recorded calls ran one after the other without a restart. They are judged by rows, and two nodes do not share their memory.
    if (optional) [this.#localPauses, this.#keepsMemory] = [main === 1, true];
    if (requiresWrite) await this.#checkWrites(main);
    let serial = await this.#serial(main);
    if (optional && this.stage.wroteMemory()) serial = await this.#serialWithMemory(main, serial);
    checkRunnable(serial, this.stage.names, this.scenario.a.kind === 'recorded');
    const inMemory = serial.flatMap(({ steps }) => steps.filter(isInMemory));
    this.#touchesMemory = optional ? this.stage.wroteMemory() : inMemory.length > 0;
    const compares = main === 2 && nodes.includes(1) && (this.#touchesMemory || !optional);
    if (compares) await this.#serial(1);
    const agree = !compares || (await this.#compareNodes());
    if (agree) await this.#explore(main);
    // On the database alone, a race shows on one node as it does on two.
    const isFound = agree && this.#isHarmFound();
    if (compares && !isFound && this.#touchesMemory && this.#localPauses) await this.#explore(1);

    if (this.failures.some(({ severity }) => severity !== 'info')) return;
    this.stage.checkCompared();
    if (this.#unfollowed > this.#schedules) this.doubt ??= 'most schedules could not be followed: the calls take different steps each time';
    if (!sharesState(this.#history.runs))
      throw new NothingShared(
        'the two calls share no state that Netsplit can pause. Race calls that use the same table, process or cache; if the state is in a dependency, add --pause-in NAME.',
      );
    // A call that counts failed attempts returns an error and still writes.
    const mayWrite = ({ effect }: Step) => effect === 'write' || (effect === 'message' && this.scenario.observe !== undefined);
    if (serial.every((run) => isRefusedFirst(run) && !run.steps.some(mayWrite)))
      throw new NothingShared('both calls return an error even when they run first. Use a setup in which they succeed.');
  }

  async #run(request: Omit<RunRequest, 'restart' | 'keepsMemory' | 'localPauses' | 'lingerMs'>, careful = false): Promise<Run> {
    this.beforeRun();
    const { optional, observe } = this.scenario;
    // The state of a dependency is out of sight, so a written scenario is replayed after a restart.
    const restart = this.#restarts || (careful && !optional);
    const lingers = this.#lingers || (careful && (this.#touchesMemory || observe !== undefined));
    const memory = { keepsMemory: this.#keepsMemory, localPauses: this.#localPauses };
    const run = await this.stage.run({ ...request, ...memory, restart, lingerMs: lingers ? lingerMs : 0 });
    const stuck = request.order !== undefined && sides.find((side) => 'timeout' in (run.answers[side] ?? {}));
    if (stuck)
      throw new ScenarioError(
        `${this.stage.names[stuck]} did not return within ${this.limits.callMs / 1000} s, without any interleaving. Race a call that returns, or raise --call-timeout.`,
      );
    return run;
  }

  async #inOrders(nodes: NodeCount, wanted: readonly NonNullable<Run['order']>[], careful = false): Promise<Run[]> {
    const runs: Run[] = [];
    for (const order of wanted) runs.push(await this.#run({ nodes, order }, careful));
    return runs;
  }

  async #serial(nodes: NodeCount): Promise<readonly Run[]> {
    const runs = await this.#inOrders(nodes, orders);
    this.#history = withRuns(this.#history, runs);
    this.#schedules += runs.length;
    return runs;
  }

  /** Restarts are slow, and needed only if what one run left in memory changes the next. */
  async #serialWithMemory(nodes: NodeCount, first: readonly Run[]): Promise<readonly Run[]> {
    const shapeOf = (runs: readonly Run[]) =>
      runs.flatMap(({ steps }) => steps.filter(({ store }) => store === 'sql').map(({ side, label }) => side + label)).join();
    // Both rounds stay in the history, where they show which values differ anyway.
    const second = await this.#serial(nodes);
    this.#keepsMemory = shapeOf(first) === shapeOf(second) && !first.some(isRefusedFirst);
    if (this.#keepsMemory) return second;
    [this.#history, this.#schedules] = [withoutRuns(this.#history), 0];
    return this.#serial(nodes);
  }

  /** Decided on the rows as they are, or a changed password or time would look like no write. */
  async #checkWrites(nodes: NodeCount): Promise<void> {
    const run = await this.#run({ nodes, order: 'b' });
    this.#history = withRuns(this.#history, [run]);
    const [before, after] = [run.before, run.rows].map((rows) =>
      Object.entries(rows)
        .flatMap(([table, list]) => list.map((row) => table + JSON.stringify(row)))
        .sort()
        .join('\n'),
    );
    if (before === after) throw new NothingShared('the second call writes nothing when it runs alone.');
  }

  #isAccepted(failed: Failed): boolean {
    const accepted = isAccepted(this.scenario, failed);
    if (accepted) this.#accepted.add(failed.kind);
    return accepted;
  }

  /** Returns whether two nodes behave as one does. */
  async #compareNodes(): Promise<boolean> {
    const suspicion = nodesAgree(this.#history);
    if (suspicion.status !== 'fail' || this.#isAccepted(suspicion)) return true;
    const keptMemory = this.#keepsMemory;
    this.#keepsMemory = false;
    const rounds: Run[][] = [[], []];
    for (const nodes of [1, 2] as const) for (const round of rounds) round.push(...(await this.#inOrders(nodes, orders, true)));
    this.#keepsMemory = keptMemory;
    const quick = this.#history.runs;
    this.#history = withRuns(withoutRuns(this.#history), rounds.flat());
    const verdict = nodesAgree(this.#history);
    if (verdict.status === 'unknown') this.doubt = verdict.reason;
    const outcomes = outcomesOf(this.#history);
    const careful = new Set(this.#history.runs.map((run) => outcomes.of(run).state));
    if (verdict.status === 'pass' && quick.some((run) => run.order?.length === 2 && !careful.has(outcomes.of(run).state)))
      this.#beCareful();
    if (verdict.status !== 'fail' || this.#isAccepted(verdict)) return true;
    this.failures.push(describeFailure('nodes', verdict, this.scenario, this.stage.names));
    return false;
  }

  /** The careful runs passed where a quick one did not: state outlived a run, or converges by a timer. */
  #beCareful(): void {
    this.#restarts ||= !this.scenario.optional;
    this.#lingers = this.#touchesMemory || this.scenario.observe !== undefined;
    if (this.#lingers) this.#notes.add(`The state was read ${lingerMs} ms after the last step; at once, it differed.`);
  }

  async #explore(nodes: NodeCount): Promise<void> {
    const { a, b, optional, switches: asked } = this.scenario;
    const serial = orders.flatMap((order) => this.#history.runs.find((run) => run.nodes === nodes && run.order === order) ?? []);
    // A written setup fills the memory of the first node only. A recorded one only restores rows.
    const areNodesAlike = nodes === 1 || !this.#touchesMemory || (a.kind === 'recorded' && isMirrored(serial));
    const isSymmetric = JSON.stringify(a) === JSON.stringify(b) && areNodesAlike;
    this.#explored.push(nodes);
    let level = firstSchedules(isSymmetric ? serial.slice(0, 1) : serial);
    let switches = 0;
    const most = asked ?? (optional ? 1 : 2);
    while (switches < most && !this.#isHarmFound() && (asked !== undefined || switches === 0 || level.length <= mostOptionalSchedules)) {
      const next: Schedule[] = [];
      for (const [index, schedule] of level.entries()) {
        if (this.#schedules >= this.limits.schedules)
          throw new ScenarioError(
            `the calls have more than ${this.limits.schedules} schedules. Race smaller calls, or raise --max-schedules.`,
          );
        this.queued = level.length - index;
        const run = await this.#run({ nodes, prefix: schedule.prefix });
        if (run.followed) this.#schedules++;
        else this.#unfollowed++;
        if (run.followed && switches + 1 < most) next.push(...successors(schedule, run.steps));
        await this.#consider(run);
        // Without rows there is no telling one wrong state from another, and each hang takes long.
        if (this.#worst?.kind === 'hangs' || (this.#worst?.kind === 'state' && !this.stage.hasDatabase)) return;
      }
      switches++;
      level = next;
    }
    this.#switches.push(switches);
  }

  #isHarmFound(): boolean {
    return this.#worst !== undefined && !isHarmless(this.#worst.harm);
  }

  /** Keeps the failure of a run if it is the worst so far, so that a harmless one hides no other. */
  async #consider(run: Run): Promise<void> {
    let verdict = await this.#judge(run);
    if (verdict.status === 'fail' && verdict.kind === 'state' && this.#ignoreTies(verdict)) verdict = await this.#judge(run);
    if (verdict.status === 'pass' && verdict.because === 'details')
      this.#notes.add('In some schedules the answers differ in their details.');
    if (verdict.status === 'fail') this.#noteUnclear(verdict);
    const isWorse = ({ harm }: Failed) => harm > (this.#worst?.harm ?? 0);
    if (verdict.status === 'pass' || (verdict.status === 'fail' && (this.#isAccepted(verdict) || !isWorse(verdict)))) return;
    const confirmed = await this.#confirm(run);
    if (!confirmed || !isWorse(confirmed)) return;
    if (this.#worst) this.failures.splice(this.failures.indexOf(this.#worst.reported), 1);
    this.#worst = { ...confirmed, reported: describeFailure('schedule', confirmed, this.scenario, this.stage.names) };
    this.failures.push(this.#worst.reported);
    this.failures.sort((x, y) => Number(x.severity === 'info') - Number(y.severity === 'info'));
  }

  #noteUnclear(failed: Failed): void {
    if (twoSuccesses(this.scenario, failed) !== 'unclear') return;
    const unclear = describeUnclear(failed, this.scenario, this.stage.names);
    if (!this.failures.some(({ rule }) => rule === unclear.rule)) this.failures.push(unclear);
  }

  /** Returns whether there was a tie. */
  #ignoreTies(failed: Failed): boolean {
    const ties = tiesOf(this.#history, failed.run);
    for (const tie of ties) {
      const name = `${tie.table}.${tie.column}`;
      this.failures.push(describeTie(tie, failed, this.scenario, this.stage.names));
      this.#notes.add(`Not compared after two rows had one value in it: ${name}.`);
      this.#history = { ...this.#history, ignore: [...this.#history.ignore, name] };
    }
    return ties.length > 0;
  }

  async #judge(run: Run, careful = false): Promise<Verdict> {
    const verdict = serializable(this.#history, run);
    if (verdict.status !== 'unknown' || !verdict.needs) return verdict;
    this.#history = withRuns(this.#history, await this.#inOrders(run.nodes, verdict.needs, careful));
    return this.#judge(run, careful);
  }

  /**
   * Replays a schedule between two more runs of the serial orders. Those show which values differ anyway, also if a clock has passed some boundary
   * in the meantime.
   */
  async #confirm(suspect: Run): Promise<Failed | undefined> {
    const { nodes } = suspect;
    const earlier = await this.#inOrders(nodes, orders, true);
    this.#history = withRuns(this.#history, earlier);
    const suspicion = await this.#judge(suspect);
    if (suspicion.status === 'pass' || (suspicion.status === 'fail' && suspicion.harm <= (this.#worst?.harm ?? 0))) return undefined;

    const prefix = suspect.steps.map(({ actor }) => actor);
    const isHang = sides.some((side) => 'timeout' in (suspect.answers[side] ?? {}));
    const again: Run[] = [];
    while (again.length < (isHang ? 1 : replays)) again.push(await this.#run({ nodes, prefix }, true));
    const kept = this.#history.runs.filter((run) => run.nodes !== nodes);
    this.#history = withRuns(withoutRuns(this.#history), [...kept, ...earlier, ...(await this.#inOrders(nodes, orders, true))]);
    // What each call does alone shows whether an update is lost.
    if (suspicion.status === 'fail' && suspicion.kind === 'state')
      this.#history = withRuns(this.#history, await this.#inOrders(nodes, ['', 'a', 'b'], true));
    const verdicts: Verdict[] = [];
    for (const run of again) verdicts.push(await this.#judge(run, true));

    const failed = verdicts.filter((verdict) => verdict.status === 'fail');
    const [first] = failed;
    if (first && failed.length === verdicts.length) return this.#isAccepted(first) ? undefined : first;
    const unknown = verdicts.find((verdict) => verdict.status === 'unknown');
    const wasCareful = this.#lingers || (this.scenario.optional && !this.#touchesMemory);
    if (unknown) this.doubt = unknown.reason;
    else if (first || wasCareful || !again.every(({ followed }) => followed))
      this.doubt = `an outcome that no serial order has came back in ${failed.length} of ${verdicts.length} replays`;
    else this.#beCareful();
    return undefined;
  }
}

const withRuns = (history: History, runs: readonly Run[]): History => ({ ...history, runs: [...history.runs, ...runs] });
const withoutRuns = (history: History): History => ({ ...history, runs: [] });

/** Throws if a call or `observe` raises in every serial order. */
function checkRunnable(serial: readonly Run[], names: Stage['names'], isRecorded: boolean): void {
  const advice = isRecorded ? 'It does not replay outside its test; race it with --call.' : 'Fix it or the setup.';
  const parts = [
    ...sides.map((side) => [names[side], serial.flatMap(({ answers }) => answers[side] ?? [])] as const),
    ['`observe`', serial.flatMap(({ observed }) => observed)] as const,
  ];
  for (const [name, answers] of parts) {
    const [first] = answers;
    if (!first || answers.some((answer) => 'value' in answer)) continue;
    throw new ScenarioError(
      'raised' in first
        ? `${name} raises in every serial order. ${advice}\n\n    ${createHider(serial)(first.message)}`
        : `${name} does not return.`,
    );
  }
}

function isRefusedFirst({ order, answers }: Run): boolean {
  const answer = answers[order === 'ab' ? 'a' : 'b'];
  return answer !== undefined && 'value' in answer && /^(?:\{"tuple":\[)?\{"atom":":error"\}/.test(JSON.stringify(answer.value));
}
