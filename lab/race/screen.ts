/**
 * Filters the derived pairs (guessed pairs of calls that no test makes) before they are raced. A pair is kept if two serial runs show that
 * one call affects the other. A pair with `repeats` is kept if repeating its call hits a limit. Rivals that do not affect each other are
 * tried again one below such a limit.
 */
import { countWithNoun } from '../../core/text/words';
import type { Answer, History, Run, Side } from '../history/race';
import { classOf, isFailure } from '../history/result';
import type { LabOptions } from '../lab';
import { changesOf, isNumber, isValueChange, rowChangesIn } from '../oracles/race/changes';
import { outcomeNormalizerOf, sides } from '../oracles/race/outcome';
import { type LimitSearch, limitSearchesFor, scenarioBelowLimit } from './below-limit';
import { defaultLimits } from './examine';
import type { Lanes } from './lanes';
import { inRounds } from './rounds';
import type { RunOptions } from './run-scenarios';
import { type Runner, ScenarioError } from './runner';
import type { Scenario } from './scenario';
import { serialOrders, Trials } from './trials';

/** Screening before the races may take this fraction of the time budget. Like recording, it is not deducted from the budget. */
const shareOfBudget = 0.25;
/** Screening after the races may take this fraction of the time that is left. The rest is for racing the pairs that it keeps. */
const shareOfRest = 0.5;
/** Decimals are added as floats, so sums that differ by less than this are equal. */
const roundingError = 1e-6;

export class Screening {
  readonly #derived: readonly Scenario[];
  /** For each pair that was tried, the scenario to race, or false to drop it. */
  readonly #verdicts = new Map<Scenario, Scenario | false>();
  /** The pairs whose calls do not affect each other on the recorded rows. */
  readonly #independent = new Set<Scenario>();
  /** The rivals that were tried below a limit. */
  readonly #searched = new Set<Scenario>();
  readonly #kept = new Set<Scenario>();

  /** `all` are the scenarios of this shard, and `planned` are those of every shard. */
  constructor(
    private readonly all: readonly Scenario[],
    private readonly planned: readonly Scenario[],
    private readonly lanes: Lanes<Runner>,
    private readonly options: RunOptions & Pick<LabOptions, 'status'>,
  ) {
    this.#derived = inRounds(all.filter((scenario) => scenario.derived));
  }

  /** Returns the scenarios to race first: those that the tests make, and the pairs that are kept within their share of the budget. */
  async first(): Promise<readonly Scenario[]> {
    const { signal, budgetMs = Number.POSITIVE_INFINITY } = this.options;
    const kept = await this.#screenFor(budgetMs * shareOfBudget);
    const scenarios = this.all.flatMap((scenario) => (scenario.derived ? (kept.get(scenario) ?? []) : scenario));
    // After an interrupt, still return the scenarios, so that the report lists them as not run.
    if (scenarios.length === 0) signal?.throwIfAborted();
    return inRounds(scenarios);
  }

  /** Continues in the time that the races have left. Returns further scenarios to race, or undefined if every pair has been tried. */
  async more(leftMs: number): Promise<readonly Scenario[] | undefined> {
    return this.#untried === 0 ? undefined : [...(await this.#screenFor(leftMs * shareOfRest)).values()];
  }

  get notes(): readonly string[] {
    if (this.options.signal?.aborted) return [];
    const untried = this.#untried;
    return [
      ...this.statistics,
      ...(untried > 0 ? [`Not tried within the time budget: ${countWithNoun(untried, 'pair')} that no test makes.`] : []),
    ];
  }

  /** The `notes` that are only statistics. */
  get statistics(): readonly string[] {
    const tried = this.#derived.length - this.#untried;
    const note = `Of ${countWithNoun(tried, 'pair')} that no test makes, kept ${this.#kept.size} in which one call changes what the other does.`;
    return tried > 0 ? [note] : [];
  }

  get #untried(): number {
    return this.#derived.length - this.#verdicts.size + this.#openSearches().length;
  }

  #openSearches(): readonly LimitSearch[] {
    // A function that another shard repeats may have a limit too.
    const dropped = new Set(this.#derived.flatMap((scenario) => (this.#verdicts.get(scenario) === false ? scenario.id : [])));
    return limitSearchesFor(
      this.#derived.filter((scenario) => scenario.derived === 'rival' && this.#independent.has(scenario)),
      this.planned.filter(({ id, repeats }) => repeats && !dropped.has(id)),
    ).filter(({ scenario }) => !this.#searched.has(scenario));
  }

  /** Tries pairs until `ms` have passed. Returns the scenario to race for each pair that is newly kept. */
  async #screenFor(ms: number): Promise<ReadonlyMap<Scenario, Scenario>> {
    const [{ signal, status }, derived, verdicts] = [this.options, this.#derived, this.#verdicts];
    const deadline = performance.now() + ms;
    /** Records the pair's verdict. Returns whether it was tried. */
    const attempt = async (pair: Scenario, message: string, screen: () => Promise<Scenario | false>) => {
      if (signal?.aborted || performance.now() > deadline) return false;
      status?.(message);
      try {
        verdicts.set(pair, await screen());
      } catch (error) {
        if (signal?.aborted) return false;
        if (!(error instanceof ScenarioError)) throw error;
        verdicts.set(pair, false);
      }
      return true;
    };
    const waiting = derived.filter((scenario) => !verdicts.has(scenario));
    await this.lanes.map(waiting, (scenario, runner) =>
      attempt(scenario, `Trying pairs that no test makes: ${derived.indexOf(scenario) + 1} of ${derived.length}`, async () => {
        const { repeats } = scenario;
        if (repeats) return scenarioBelowLimit({ scenario, side: 'a', repeats }, nodeCountOf(scenario), runner);
        const affect = await callsAffectEachOther(scenario, runner);
        if (affect === false) this.#independent.add(scenario);
        return affect === true && scenario;
      }),
    );
    const searches = this.#openSearches();
    await this.lanes.map(searches, async (search, runner) => {
      const message = `Trying rivals one below a limit: ${searches.indexOf(search) + 1} of ${searches.length}`;
      if (await attempt(search.scenario, message, () => rivalsBelowLimit(search, runner))) this.#searched.add(search.scenario);
    });
    const found = derived.map((scenario) => verdicts.get(scenario));
    // Drop a limit found by repetition if another scenario already reaches that function's limit.
    const isAnotherWay = ({ repeats, name }: Scenario, index: number) =>
      repeats !== undefined &&
      found.some((other, at) => other && other.name === name && at !== index && (at < index || !derived[at]?.repeats));
    const kept = new Map(
      derived.flatMap((pair, index) =>
        found[index] && !this.#kept.has(pair) && !isAnotherWay(pair, index) ? [[pair, found[index]] as const] : [],
      ),
    );
    for (const pair of kept.keys()) this.#kept.add(pair);
    return kept;
  }
}

const nodeCountOf = (scenario: Scenario) => (scenario.nodes?.includes(2) === false ? 1 : 2);

/** Returns `undefined` if a call does not succeed even when it runs first. */
async function callsAffectEachOther(scenario: Scenario, runner: Runner): Promise<boolean | undefined> {
  const limits = { ...defaultLimits, ...scenario.limits };
  const trials = new Trials(scenario, await runner.stage(scenario, limits), limits, () => {});
  [trials.localPauses, trials.keepsMemory] = [false, true];
  if (scenario.derived === 'copy') {
    // A row and its copy are interchangeable, so `ba` would mirror `ab`. Compare `b` alone with `b` after `a` instead.
    for (const order of ['b', 'ab'] as const) {
      const run = await trials.run({ nodes: nodeCountOf(scenario), order });
      trials.add([run]);
      if (!firstSucceeds(run)) return undefined;
    }
    return secondCallDependsOnFirst(trials.history);
  }
  // Run `b` first: it has never run on these rows, so it is more likely to fail, which saves the second run.
  for (const order of ['ba', 'ab'] as const) {
    const run = await trials.run({ nodes: nodeCountOf(scenario), order });
    trials.add([run]);
    if (!firstSucceeds(run)) return undefined;
  }
  if (dependsOnOrder(trials.history)) return !scenario.hasRival;
  if (scenario.derived !== 'edit') return false;
  if (dividesOneTotal(trials.history)) return true;
  trials.add(await trials.inOrders(nodeCountOf(scenario), ['a', 'b']));
  if (!combinesEdits(trials.history)) return false;
  // A random value, such as a password hash, looks combined until a repeat masks it.
  trials.add(await trials.inOrders(nodeCountOf(scenario), serialOrders));
  return combinesEdits(trials.history);
}

async function rivalsBelowLimit(search: LimitSearch, runner: Runner): Promise<Scenario | false> {
  const scenario = await scenarioBelowLimit(search, nodeCountOf(search.scenario), runner);
  if (!scenario || !(await callsAffectEachOther(scenario, runner))) return false;
  return { ...scenario, name: `${scenario.name}, one below a limit`, derived: 'limit' };
}

const firstSideOf = ({ order }: Run): Side => (order === 'ab' ? 'a' : 'b');

export function firstSucceeds(run: Run): boolean {
  return (
    !isFailure(classOf(run.answers[firstSideOf(run)])) &&
    run.steps.some(({ side, effect }) => side === firstSideOf(run) && effect === 'write')
  );
}

/**
 * Whether a call's result tag, such as `{:ok, _}`, depends on the order, other than by finding its row deleted. `history` must contain both
 * serial orders.
 */
export function dependsOnOrder(history: History): boolean {
  const outcomes = outcomeNormalizerOf(history);
  const [ab, ba] = ['ab', 'ba'].map((order) => history.runs.find((run) => run.order === order));
  if (!ab || !ba) return false;
  const asSecond = { a: ba, b: ab };
  const losers = sides.filter((side) => outcomes.of(ab).resultTags[side] !== outcomes.of(ba).resultTags[side]);
  const [loser] = losers;
  if (loser === undefined || losers.length === 2) return loser !== undefined;
  // An update that merely finds its row deleted does not count: no business rule links the two calls.
  const run = asSecond[loser];
  const deletes = rowChangesIn(run, history).some((change) => !isValueChange(change) && change.got < change.wanted);
  return !(deletes && findsNoRow(run.answers[loser]));
}

function findsNoRow(answer: Answer | undefined): boolean {
  if (answer && 'raised' in answer) return /NoResults|NotFound|Stale/.test(answer.raised);
  const result = classOf(answer);
  return result?.kind === 'nothing' || result?.cause === 'missing';
}

/** Whether call `b` returns or writes something different after `a` than alone. `history` must contain both runs. */
export function secondCallDependsOnFirst(history: History): boolean {
  const [alone, second] = ['b', 'ab'].map((order) => history.runs.find((run) => run.order === order));
  if (!alone || !second) return false;
  const { of } = outcomeNormalizerOf(history);
  const writesOf = ({ steps }: Run) =>
    steps.flatMap(({ side, effect, label, changed }) => (side === 'b' && effect === 'write' ? `${label} ${changed}` : [])).join();
  if (of(alone).resultTags.b !== of(second).resultTags.b || writesOf(alone) !== writesOf(second)) return true;
  // If `b` stores a value when alone but not after `a`, it computed that value, such as a total, from data that `a` changes.
  const { tables, before } = of(alone);
  return changesOf(tables, before, history.keys)
    .filter(isValueChange)
    .some(({ table, column, got }) => {
      const holders = (run: Run) => (of(run).tables[table] ?? []).filter((row) => row[column] === got).length;
      return holders(second) < holders(alone);
    });
}

/**
 * Whether the serial orders divide the same total differently among the existing rows of one column, as with shares or positions. A mix of
 * both calls would change that total. `history` must contain both serial orders.
 */
export function dividesOneTotal(history: History): boolean {
  const [ab, ba] = serialOrders.map((order) => history.runs.find((run) => run.order === order));
  if (!ab || !ba) return false;
  const { of } = outcomeNormalizerOf(history);
  const { tables, before } = of(ab);
  const differences = new Map<string, number[]>();
  for (const { table, column, row, got, wanted } of changesOf(tables, of(ba).tables, history.keys).filter(isValueChange)) {
    const key = history.keys[table] ?? '';
    const existed = before[table]?.some((other) => other[key] === row[key]);
    if (!existed || !isNumber(got) || !isNumber(wanted) || Number(got) === Number(wanted)) continue;
    const name = `${table}.${column}`;
    differences.set(name, [...(differences.get(name) ?? []), Number(got) - Number(wanted)]);
  }
  return [...differences.values()].some((list) => list.length > 1 && Math.abs(list.reduce((x, y) => x + y)) < roundingError);
}

/**
 * Whether a serial order leaves a value in an existing row that neither call leaves alone, such as a total of both edits. Plain assignments
 * never do, since the last one wins. A version counter does not count. `history` must contain the serial orders and each call alone.
 */
export function combinesEdits(history: History): boolean {
  const { of } = outcomeNormalizerOf(history);
  const alone = history.runs.filter(({ order }) => order?.length === 1).map(of);
  const serial = history.runs.filter(({ order }) => order?.length === 2).map(of);
  return serial.some(({ tables, before }) => {
    const [fromA = [], fromB = []] = alone.map((outcome) => changesOf(tables, outcome.tables, history.keys).filter(isValueChange));
    return fromA.some(({ table, column, row }) => {
      const key = history.keys[table] ?? '';
      const existed = before[table]?.some((other) => other[key] === row[key]);
      return existed && !/(?:^|_)version$/.test(column) && fromB.some((other) => other.row === row && other.column === column);
    });
  });
}
