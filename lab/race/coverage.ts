/** How much of the application's own code a run has raced, and whether that is enough to call it a pass. */

import { isFor, option } from '../../core/lab/advice';
import { firstLineOf, nothingJudgedMessage } from '../../core/lab/race-reasons';
import { countWithNoun, joinWithAnd } from '../../core/text/words';
import type { Coverage, ScenarioResult, WriteCoverage } from './result';
import type { ApplicationCode, Plan, WriteGroup } from './scenario';

export interface RunResults {
  /** The scenarios' results. With `--shard`, those of other shards are missing. */
  readonly results: readonly ScenarioResult[];
  readonly stopped?: string;
  /** Returns the application's own functions, such as `Shop.buy/2`, that the scenario with this id ran. */
  functionsOf(id: string): readonly string[];
  /** Whether the scenarios may have run code that the application's macros generate, which `functionsOf` cannot see. */
  readonly mayRunMacros?: boolean;
}

const isJudged = ({ status }: ScenarioResult) => status === 'passed' || status === 'failed';
const countStatements = (groups: readonly WriteGroup[]) => groups.reduce((total, { statements }) => total + statements, 0);
const withoutArity = (name: string) => name.replace(/\/\d+$/, '');

export function coverageOf(plan: Plan, writers: ApplicationCode['writers'], examined: RunResults): Coverage {
  const functions = [...new Set(examined.results.filter(isJudged).flatMap(({ scenario }) => examined.functionsOf(scenario.id)))].sort();
  // Ignore arity: a call that uses default arguments runs the function of a higher arity.
  const raced = new Set(functions.map(withoutArity));
  const writes = plan.writes && writeCoverageOf(plan.writes, examined.results);
  const unchecked = whyUnchecked(plan, examined, functions, writes);
  return {
    functions,
    writers: { raced: writers.filter(({ name }) => raced.has(withoutArity(name))).length, total: writers.length },
    ...(writes && { writes }),
    ...(plan.change && { change: plan.change }),
    ...(unchecked !== undefined && { unchecked }),
  };
}

/**
 * Drops raced functions from the plan's `unexercised` list: a function whose call was rejected in its test may still have written in a
 * scenario.
 */
export function remainingUnexercised({ unexercised }: Plan, { functions }: Coverage): Pick<Plan, 'unexercised'> {
  const raced = new Set(functions.map(withoutArity));
  return unexercised ? { unexercised: unexercised.filter(({ name }) => !raced.has(withoutArity(name))) } : {};
}

function writeCoverageOf(groups: readonly WriteGroup[], results: readonly ScenarioResult[]): WriteCoverage {
  const byId = new Map(results.map((result) => [result.scenario.id, result]));
  const rest = groups.flatMap(({ scenarios = [], ...group }): WriteGroup[] => {
    if (scenarios.length === 0) return [group];
    const own = scenarios.flatMap((id) => byId.get(id) ?? []);
    if (own.some(isJudged)) return [];
    if (own.some(({ status }) => status === 'not-run')) return [{ ...group, reason: 'not-run' }];
    if (own.length < scenarios.length) return [{ ...group, reason: 'other-shard' }];
    const { reason = '', reasonForAnyCall: shared } = own[0] ?? {};
    return [{ ...group, reason: 'skipped', detail: firstLineOf(reason), ...(shared && { detailForAnyCall: firstLineOf(shared) }) }];
  });
  // A LiveView whose events are listed by name needs no entry for `handle_event/3` as a whole.
  const views = new Set(rest.flatMap(({ name, event }) => (event === undefined ? [] : [name])));
  const all = mergeWriteGroups(
    rest.filter(({ reason, name, event }) => reason !== 'live-event' || event !== undefined || !views.has(name)),
  );
  return {
    total: countStatements(groups),
    raced: countStatements(groups) - countStatements(all),
    leftOut: all.filter(({ reason }) => reason !== 'fixture'),
    fixtures: all.filter(({ reason }) => reason === 'fixture'),
  };
}

/** One group for each reason and place, the largest first. */
function mergeWriteGroups(groups: readonly WriteGroup[]): readonly WriteGroup[] {
  const byKey = new Map<string, WriteGroup>();
  for (const group of groups) {
    const key = JSON.stringify([
      group.reason,
      group.library,
      group.detail,
      group.name,
      group.place,
      group.isOwnTable,
      group.caller,
      group.event,
    ]);
    const { statements = 0, tables = [] } = byKey.get(key) ?? {};
    byKey.set(key, { ...group, statements: statements + group.statements, tables: [...new Set([...tables, ...group.tables])].sort() });
  }
  return [...byKey].sort(([x, a], [y, b]) => b.statements - a.statements || (x < y ? -1 : 1)).map(([, group]) => group);
}

const nameCallsAdvice = (): string => `Name the calls ${isFor('editor') ? '' : `with ${option('call')}, or `}in a race file.`;

/**
 * Returns why the run checked too little to count as a pass, or undefined. Also undefined if the run has its own reason not to pass: a
 * failed or inconclusive scenario, an interrupt, an error, or a timeout before the first verdict.
 */
function whyUnchecked(
  plan: Plan,
  { results, stopped, mayRunMacros }: RunResults,
  functions: readonly string[],
  writes?: WriteCoverage,
): string | undefined {
  const judged = results.filter(isJudged);
  if (results.some(({ status }) => status === 'failed' || status === 'inconclusive')) return undefined;
  if (stopped && (stopped !== 'time-budget' || judged.length === 0)) return undefined;
  const isEmptyShard = results.length === 0 && (plan.scenarios.length > 0 || !writes);
  if (isEmptyShard) return undefined;

  // Find the unraced writes that a library makes to the application's tables. If they are at least as many as the raced writes, the
  // business logic is mostly in that library, and a pass would be misleading.
  const hidden = writes?.leftOut.filter(({ reason, isOwnTable }) => reason === 'library' && isOwnTable) ?? [];
  const libraries = [...new Set(hidden.flatMap(({ library }) => library ?? []))];
  // Count the writes that have a scenario. Exclude callbacks that those libraries invoke: racing a callback tests only part of the
  // library's operation.
  const planned = countStatements(
    plan.writes?.filter(
      ({ scenarios = [], caller = '', reason }) => (scenarios.length > 0 || reason === 'unchanged') && !libraries.includes(caller),
    ) ?? [],
  );
  const skipped = countStatements(
    writes?.leftOut.filter(({ reason, caller = '' }) => reason === 'skipped' && !libraries.includes(caller)) ?? [],
  );
  if (hidden.length > 0 && countStatements(hidden) >= planned - skipped)
    return (
      `the application writes mostly through ${joinWithAnd(libraries)}, whose calls are not raced (${countWithNoun(countStatements(hidden), 'write')} to the ` +
      `application's tables). A race there would go unnoticed. ${nameCallsAdvice()}`
    );
  if (results.length === 0 && plan.change && plan.change.selectsAll === undefined) return undefined;
  if (results.length === 0)
    return `no test calls a function of the application that changes rows in a way that can be replayed, so there is nothing to race. Choose other tests. ${nameCallsAdvice()}`;
  if (judged.length === 0) return nothingJudgedMessage(results);
  return functions.length > 0 || mayRunMacros ? undefined : noOwnCodeReason;
}

/** The note that replaces `noOwnCodeReason` if the races may have run the code of a macro. */
export const macroCodeNote =
  'No function of the project was seen to run, as is usual for code that its macros generate. Check that the calls reach that code.';

export const noOwnCodeReason =
  "the calls ran none of the application's own code, only that of fixtures, dependencies or the race itself. Race a function of the application, such as the one that a controller calls.";
