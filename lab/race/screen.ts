/**
 * Filters the derived pairs (guessed pairs of calls that no test makes) before the races begin. A pair is kept if two serial runs show that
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

export interface ScreeningResult {
  readonly scenarios: readonly Scenario[];
  readonly notes: readonly string[];
}

/** Screening may take this fraction of the time budget. Like recording, it is not deducted from the budget. */
const shareOfBudget = 0.25;
/** Decimals are added as floats, so sums that differ by less than this are equal. */
const roundingError = 1e-6;

/** `all` are the scenarios of this shard, and `planned` are those of every shard. */
export async function screenDerivedPairs(
  all: readonly Scenario[],
  planned: readonly Scenario[],
  lanes: Lanes<Runner>,
  { signal, budgetMs = Number.POSITIVE_INFINITY, status }: RunOptions & Pick<LabOptions, 'status'>,
): Promise<ScreeningResult> {
  const start = performance.now();
  const derived = inRounds(all.filter((scenario) => scenario.derived));
  /** Returns the scenario to race, false to drop it, or `undefined` if it was not tried. */
  const attempt = async (message: string, screen: () => Promise<Scenario | false>) => {
    if (signal?.aborted || performance.now() - start > budgetMs * shareOfBudget) return undefined;
    status?.(message);
    try {
      return await screen();
    } catch (error) {
      if (signal?.aborted) return undefined;
      if (error instanceof ScenarioError) return false;
      throw error;
    }
  };
  const independent = new Set<Scenario>();
  const verdicts = await lanes.map(derived, (scenario, runner) =>
    attempt(`Trying pairs that no test makes: ${derived.indexOf(scenario) + 1} of ${derived.length}`, async () => {
      const { repeats } = scenario;
      if (repeats) return scenarioBelowLimit({ scenario, side: 'a', repeats }, nodeCountOf(scenario), runner);
      const affect = await callsAffectEachOther(scenario, runner);
      if (affect === false) independent.add(scenario);
      return affect === true && scenario;
    }),
  );
  // A function that another shard repeats may have a limit too.
  const dropped = new Set(derived.flatMap(({ id }, index) => (verdicts[index] === false ? id : [])));
  const searches = limitSearchesFor(
    derived.filter((scenario) => scenario.derived === 'rival' && independent.has(scenario)),
    planned.filter(({ id, repeats }) => repeats && !dropped.has(id)),
  );
  await lanes.map(searches, async (search, runner) => {
    const message = `Trying rivals one below a limit: ${searches.indexOf(search) + 1} of ${searches.length}`;
    verdicts[derived.indexOf(search.scenario)] = await attempt(message, () => rivalsBelowLimit(search, runner));
  });
  // Drop a limit found by repetition if another scenario already reaches that function's limit.
  const isAnotherWay = ({ repeats, name }: Scenario, index: number) =>
    repeats !== undefined &&
    verdicts.some((other, at) => other && other.name === name && at !== index && (at < index || !derived[at]?.repeats));
  const contested = new Map(
    derived.flatMap((scenario, index) => (verdicts[index] && !isAnotherWay(scenario, index) ? [[scenario, verdicts[index]] as const] : [])),
  );
  const scenarios = all.flatMap((scenario) => (scenario.derived ? (contested.get(scenario) ?? []) : scenario));
  if (signal?.aborted) {
    // After an interrupt, still return the scenarios, so that the report lists them as not run.
    if (scenarios.length === 0) signal.throwIfAborted();
    return { scenarios, notes: [] };
  }
  const untried = verdicts.filter((verdict) => verdict === undefined).length;
  const [tried, kept] = [derived.length - untried, contested.size];
  const notes = [
    ...(tried > 0
      ? [`Of ${countWithNoun(tried, 'pair')} that no test makes, kept ${kept} in which one call changes what the other does.`]
      : []),
    ...(untried > 0 ? [`Not tried within the time budget: ${countWithNoun(untried, 'pair')} that no test makes.`] : []),
  ];
  return { scenarios, notes };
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
