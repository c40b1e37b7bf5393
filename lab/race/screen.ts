/**
 * Keeps a derived pair only if one of its calls can change what the other does, and finds the limits of repeated calls. That takes one or two serial runs
 * each, before any scenario is announced.
 */
import { counted } from '../../core/text/words';
import type { History, Run, Side } from '../history/race';
import type { LabOptions } from '../lab';
import { changesOf, isValueChange, writtenIn } from '../oracles/race/changes';
import { outcomesOf, sides } from '../oracles/race/outcome';
import { defaultLimits } from './examine';
import type { Lanes } from './lanes';
import type { RunOptions } from './run-scenarios';
import { type Runner, ScenarioError } from './runner';
import type { Scenario } from './scenario';
import { Trials } from './trials';

export interface Screened {
  readonly scenarios: readonly Scenario[];
  readonly notes: readonly string[];
}

/** Of a time budget. It does not count against it, as the recording does not. */
const shareOfBudget = 0.25;
/** A call may be slow without many statements, as when it hashes a password. */
const repeatMs = 3000;

export async function screen(
  all: readonly Scenario[],
  lanes: Lanes<Runner>,
  { signal, budgetMs = Number.POSITIVE_INFINITY, status }: RunOptions & Pick<LabOptions, 'status'>,
): Promise<Screened> {
  const start = performance.now();
  const derived = all.filter((scenario) => scenario.derived);
  const verdicts = await lanes.map(derived, async (scenario, runner) => {
    if (signal?.aborted || performance.now() - start > budgetMs * shareOfBudget) return undefined;
    status?.(`Trying pairs that no test makes: ${derived.indexOf(scenario) + 1} of ${derived.length}`);
    try {
      return scenario.repeats ? await belowLimit(scenario, scenario.repeats, runner) : (await isContested(scenario, runner)) && scenario;
    } catch (error) {
      if (signal?.aborted) return undefined;
      if (error instanceof ScenarioError) return false;
      throw error;
    }
  });
  // One way to a function's limit is enough.
  const isAnotherWay = ({ repeats, name }: Scenario, index: number) =>
    repeats !== undefined &&
    verdicts.some((other, at) => other && other.name === name && at !== index && (at < index || !derived[at]?.repeats));
  const contested = new Map(
    derived.flatMap((scenario, index) => (verdicts[index] && !isAnotherWay(scenario, index) ? [[scenario, verdicts[index]] as const] : [])),
  );
  const scenarios = all.flatMap((scenario) => (scenario.derived ? (contested.get(scenario) ?? []) : scenario));
  if (signal?.aborted) {
    // The report of an interrupted run lists the scenarios that it did not reach.
    if (scenarios.length === 0) signal.throwIfAborted();
    return { scenarios, notes: [] };
  }
  const untried = verdicts.filter((verdict) => verdict === undefined).length;
  const [tried, kept] = [derived.length - untried, contested.size];
  const notes = [
    ...(tried > 0 ? [`Of ${counted(tried, 'pair')} that no test makes, kept ${kept} in which one call changes what the other does.`] : []),
    ...(untried > 0 ? [`Not tried within the time budget: ${counted(untried, 'pair')} that no test makes.`] : []),
  ];
  return { scenarios, notes };
}

const nodesOf = (scenario: Scenario) => (scenario.nodes?.includes(2) === false ? 1 : 2);

async function isContested(scenario: Scenario, runner: Runner): Promise<boolean> {
  const limits = { ...defaultLimits, ...scenario.limits };
  const trials = new Trials(scenario, await runner.stage(scenario, limits), limits, () => {});
  [trials.localPauses, trials.keepsMemory] = [false, true];
  if (scenario.derived === 'copy') {
    // The two calls are alike, so one order stands for both.
    for (const order of ['b', 'ab'] as const) {
      const run = await trials.run({ nodes: nodesOf(scenario), order });
      trials.add([run]);
      if (!firstSucceeds(trials.history, run)) return false;
    }
    return dependsOnFirst(trials.history);
  }
  // Call b is the one that has not run on these rows.
  for (const order of ['ba', 'ab'] as const) {
    const run = await trials.run({ nodes: nodesOf(scenario), order });
    trials.add([run]);
    if (!firstSucceeds(trials.history, run)) return false;
  }
  return dependsOnOrder(trials.history);
}

/** Repeats the call until it is refused. Returns the scenario with the rows that leave room for one more call. */
async function belowLimit({ repeats: _, ...scenario }: Scenario, most: number, runner: Runner): Promise<Scenario | false> {
  const { setup } = scenario;
  const { repeat } = await runner.stage(scenario, { ...defaultLimits, ...scenario.limits });
  if (!repeat || setup?.kind !== 'recorded' || !setup.withRows) return false;
  const { successes, ending } = await repeat(nodesOf(scenario), most, repeatMs);
  // After one success, the call's race with itself is at the limit already.
  if (ending !== 'refused' || successes < 2) return false;
  const again = await repeat(nodesOf(scenario), successes - 1);
  const rows = again.ending === 'bound' && (await runner.lab.database?.snapshot());
  // The limit is in memory, as a rate limiter's is, and would refuse the calls of other scenarios.
  if (!rows) await runner.stop();
  return rows ? { ...scenario, setup: setup.withRows(rows) } : false;
}

const firstOf = ({ order }: Run): Side => (order === 'ab' ? 'a' : 'b');

export function firstSucceeds(history: History, run: Run): boolean {
  const kind = outcomesOf(history).of(run).kinds[firstOf(run)];
  return (
    !/^(?:\*\* |(?:\{:ok, )?\{?:error\b)/.test(kind) && run.steps.some(({ side, effect }) => side === firstOf(run) && effect === 'write')
  );
}

/** `history` has both serial orders. */
export function dependsOnOrder(history: History): boolean {
  const outcomes = outcomesOf(history);
  const [ab, ba] = ['ab', 'ba'].map((order) => history.runs.find((run) => run.order === order));
  if (!ab || !ba) return false;
  const asSecond = { a: ba, b: ab };
  const losers = sides.filter((side) => outcomes.of(ab).kinds[side] !== outcomes.of(ba).kinds[side]);
  const [loser] = losers;
  if (loser === undefined || losers.length === 2) return loser !== undefined;
  // An edit and a delete of one row have no rule between them: the edit only finds nothing.
  const run = asSecond[loser];
  const deletes = writtenIn(run, history).some((change) => !isValueChange(change) && change.got < change.wanted);
  return !(deletes && /^(?:nil$|\{:error, :not_found\}|\*\* \([\w.]*(?:NoResults|NotFound|Stale))/.test(outcomes.of(run).answers[loser]));
}

/** Whether call `b` answers or writes otherwise after `a` than alone. `history` has those two runs. */
export function dependsOnFirst(history: History): boolean {
  const [alone, second] = ['b', 'ab'].map((order) => history.runs.find((run) => run.order === order));
  if (!alone || !second) return false;
  const { of } = outcomesOf(history);
  const writesOf = ({ steps }: Run) =>
    steps.flatMap(({ side, effect, label, changed }) => (side === 'b' && effect === 'write' ? `${label} ${changed}` : [])).join();
  if (of(alone).kinds.b !== of(second).kinds.b || writesOf(alone) !== writesOf(second)) return true;
  // A value that `b` stores by itself and that is missing after both calls was computed from what `a` changes, such as a total.
  const { tables, before } = of(alone);
  return changesOf(tables, before, history.keys)
    .filter(isValueChange)
    .some(({ table, column, got }) => {
      const holders = (run: Run) => (of(run).tables[table] ?? []).filter((row) => row[column] === got).length;
      return holders(second) < holders(alone);
    });
}
