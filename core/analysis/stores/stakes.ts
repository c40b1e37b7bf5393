/** Classifies what a lost update puts at stake: something valuable, a statistic, or a copy that is rebuilt anyway. */

import { type FileFacts, functionClauseOf, moduleOf } from '../../elixir/facts';
import { type Call, descendants, type Expr } from '../../elixir/ir';
import { splitName } from '../../libraries/functions';
import type { LibraryEffect } from '../../libraries/library';
import type { Place } from '../../text/positions';
import { type CallSite, callSiteOf, leadsToEffect, maxFunctionsVisited, placeOf, stepAt, stepsIn } from '../calls/call-graph';
import { entryPointsOf, lifetimeOf } from '../processes/entry-points';
import { lastPart } from '../sources/project-sources';
import type { Code } from '../summaries/project-code';
import { utilityModules } from '../summaries/summary';
import { callBehind } from '../values/bindings';
import { definitionOf, dependenciesOf, dependsOn } from '../values/data-flow';
import { hasWord, splitIntoWords, wordsOfExprs } from '../values/name-words';
import { accessesOfSameKey, hasSameStoreAndKey, isWrite } from './accesses';
import { isSumOf } from './lost-updates';
import { nonStoreModules } from './operations';
import { decisionByField, usageOfResult, type ValueUsage } from './value-fates';

export type ValuableKind = 'money' | 'payment' | 'stock' | 'tokens' | 'attempts' | 'ownership' | 'amount';

export type Stake =
  | { readonly kind: ValuableKind }
  /** `at` locates the evidence. */
  | { readonly kind: 'statistic' | 'copy'; readonly at: Place };

const valuableWordsByKind: readonly (readonly [ValuableKind, RegExp])[] = [
  ['money', /^(?:balances?|credits?|money|wallets?|funds|coins|cents|budget)$/],
  ['stock', /^(?:stocks?|inventory|seats)$/],
  ['tokens', /^tokens$/],
  ['attempts', /^(?:attempts|tries|guesses)$/],
  ['ownership', /^(?:owner|holder|claimed|assignee)$/],
];

export const valuableKindIn = (words: readonly string[]): ValuableKind | undefined =>
  valuableWordsByKind.find(([, names]) => words.some((word) => names.test(word)))?.[0];

const statisticWords = /^(?:stats|statistics?|metrics?|telemetry|analytics|histogram|latency|latencies|timings)$/;

/** Words for running totals such as `total_tokens` and `lifetime_spend`, which are never spent. */
const tallyWords = /^(?:total|lifetime|cumulative|input|output|prompt|completion|usage|purchased|earned)$/;

/** Classifies a database field that `write` increments or decrements. */
export function stakeOfField(code: Code, file: FileFacts, write: Call, field: string, isMoney: boolean): Stake | undefined {
  const words = splitIntoWords(field);
  const named = valuableKindIn(words);
  const isTally = words.some((word) => tallyWords.test(word) || statisticWords.test(word) || (named === 'tokens' && word === 'used'));
  if (isTally && (named || isMoney) && words.length > 1 && !words.includes('balance') && !decisionByField(code, field))
    return { kind: 'statistic', at: { path: file.path, range: write.callee } };
  if (named === 'attempts' && recordsFailure(file, write) && !decisionByField(code, field)) return undefined;
  if (named || isMoney) return { kind: named ?? 'amount' };
  if (words.some((word) => /^(?:attempt|failed)$/.test(word)) && decisionByField(code, field)) return { kind: 'attempts' };
  return isBoundedAmount(file, write, field) ? { kind: 'amount' } : undefined;
}

const supplyWords = /^(?:qty|quantity|available|remaining|hand|points)$/;

/** Whether the write stores an error, as the record of a retried operation does. */
const recordsFailure = (file: FileFacts, write: Call): boolean =>
  [...dependenciesOf(file, write)].some((e) => e.kind === 'pair' && e.key.kind === 'atom' && hasWord(e.key.value, /^errors?$/));

/**
 * Whether the field is a bounded amount: the clause subtracts from a supply or a field it has checked, or compares it with another field.
 */
function isBoundedAmount(file: FileFacts, write: Call, field: string): boolean {
  const all = [...descendants(functionClauseOf(file, write)?.clause ?? write)];
  const isField = (e: Expr): boolean => (e.kind === 'field' || e.kind === 'variable') && e.name === field;
  const operations = all.flatMap((e) => (e.kind === 'binary' && (isField(e.left) || isField(e.right)) ? e : []));
  const checks = operations.filter(({ operator, id }) => /^[<>]=?$/.test(operator) && id < write.id);
  const takes = operations.some(({ operator, left }) => operator === '-' && isField(left));
  return (
    (takes && hasWord(field, supplyWords)) || checks.some(({ left, right }) => takes || (left.kind === 'field' && right.kind === 'field'))
  );
}

/** Classifies a value that is read from a store and written back. */
export function stakeOfValue(code: Code, file: FileFacts, read: Call, write: Call, value: Expr | undefined): Stake | undefined {
  const words = wordsAround(file, read, write);
  const valuable = valuableKindIn(words);
  const [reading, writing] = [callSiteOf(file, read), callSiteOf(file, write)];
  const kept = valuable && { kind: valuable };
  if (!reading || !writing || !value) return kept;
  const accesses = accessesOfSameKey(code, reading);
  const writes = [writing, ...accesses.filter(isWrite)];
  const isNamed = words.some((word) => statisticWords.test(word));
  const refill = queryProducingValue(code, file, value) ?? rebuildingCallOf(code, reading, writing, accesses);
  // Being only displayed does not make a value a statistic: it needs a name like one (and none like money or stock), or must be a sum or
  // timing with no valuable name.
  const mayBeStatistic = isNamed
    ? valuable !== 'money' && valuable !== 'stock'
    : !valuable && (isSumOf(file, value, read) || isTiming(file, value));
  if (refill && !valuable) return { kind: 'copy', at: placeOf(refill) };
  if (!refill && !mayBeStatistic) return kept;

  const readers = accesses.filter((other) => !isWrite(other) && !nonReadingFunction.test(lastPart(stepAt(other).calls)));
  // Too many readers to trace.
  if (readers.length > maxFunctionsVisited) return kept;
  const own = usageOfResult(code, reading, writes);
  const fates = readers.map((other): readonly [CallSite, ValueUsage] => [other, usageOfResult(code, other, writes)]);
  if (own.decides || fates.some(([, { decides }]) => decides)) return kept;
  if (refill) return { kind: 'copy', at: placeOf(refill) };
  const sinks = fates.flatMap(([other, { reported, shown }]) =>
    hasSameStoreAndKey(reading, other) || readsWholeStore(other) ? (reported ?? shown ?? []) : [],
  );
  // If one function both reads and writes, as `Redix.command` does, its other calls may concern any key.
  const sink = own.reported ?? (stepAt(reading).calls === stepAt(writing).calls ? undefined : sinks[0]);
  if (isNamed) return { kind: 'statistic', at: sink ?? placeOf(writing) };
  // A counter whose value is shown right away, such as a ticket number, must be unique, so it is not a statistic.
  const isFollowed = !own.shown && !own.escapes && fates.every(([, { escapes }]) => !escapes);
  return sink && isFollowed ? { kind: 'statistic', at: sink } : kept;
}

const isTiming = (file: FileFacts, value: Expr): boolean =>
  [...dependenciesOf(file, value)].some((e) => e.kind === 'variable' && hasWord(e.name, /^(?:durations?|elapsed|latency|ms)$/));

const nonReadingFunction = /^(?:new|del|dirty_delete|clear|start|stop|create|whereis|info|member|init|child_spec|wait|transaction)/;

/** Whether the call reads across all keys of the store. */
const readsWholeStore = (site: CallSite): boolean =>
  /^(?:tab2list|to_map|to_list|all|select|match_object|foldl)$/.test(lastPart(stepAt(site).calls));

/** Returns the words in the names of both calls, the read's constant arguments, the variables in between, and the function and module. */
function wordsAround(file: FileFacts, read: Call, write: Call): readonly string[] {
  const between = [...dependenciesOf(file, write)].filter((e) => e.kind === 'variable' && dependsOn(file, e, read));
  const place = [...read.args, ...read.args.map((arg) => definitionOf(file, arg))].flatMap((arg) => [...descendants(arg)]);
  const texts = place.flatMap((e) => (e.kind === 'string' ? e.parts.filter((part) => typeof part === 'string') : []));
  const names = [
    read.name,
    write.name,
    lastPart(read.module ?? ''),
    functionClauseOf(file, write)?.def.name,
    lastPart(moduleOf(file, write)?.name ?? ''),
  ];
  const constants = place.filter(({ kind }) => kind === 'atom' || kind === 'attribute');
  return [...wordsOfExprs(...between, ...constants), ...[...names, ...texts].flatMap((name) => splitIntoWords(name ?? ''))];
}

const rowReadEffects: ReadonlySet<LibraryEffect> = new Set(['reads rows']);
const rowWriteEffects: ReadonlySet<LibraryEffect> = new Set(['changes rows', 'inserts rows']);
const timerEffects: ReadonlySet<LibraryEffect> = new Set(['repeats']);

/** Returns the database query that produces the written value, if any. The old value then only selects what to load. */
function queryProducingValue(code: Code, file: FileFacts, value: Expr): CallSite | undefined {
  const made = value.kind === 'call' ? value : callBehind(file, value);
  const site = made && !utilityModules.has(made.module ?? '') ? callSiteOf(file, made) : undefined;
  return site && leadsToEffect(code, stepAt(site), rowReadEffects, 2) && !leadsToEffect(code, stepAt(site), rowWriteEffects, 2)
    ? site
    : undefined;
}

/** Returns a call that rebuilds the value: periodically, from the database on a miss, or from the database for a write-through cache. */
function rebuildingCallOf(code: Code, reading: CallSite, writing: CallSite, accesses: readonly CallSite[]): CallSite | undefined {
  // The store is the database itself.
  if (leadsToEffect(code, stepAt(reading), rowReadEffects, 2) && leadsToEffect(code, stepAt(writing), rowWriteEffects, 2)) return undefined;
  const read = stepAt(reading).calls;
  const store = splitName(read).module;
  const isWrittenThrough = (): boolean =>
    writing.function.steps.some((step) => step !== stepAt(writing) && leadsToEffect(code, step, rowWriteEffects, 1));
  const isQuery = (calls: string): boolean =>
    repoQueryPattern.test(calls) || leadsToEffect(code, { calls }, rowReadEffects, 2) || code.mayReach(calls, repoQueryPattern, 2);
  return accesses.find((fill) => {
    const { calls, args } = stepAt(fill);
    const loads = /\.(?:fetch|get_or|get_lazy)\w*!?$/.test(calls);
    const sources = args.flatMap(({ from }) => from.filter((source) => typeof source === 'string'));
    if (!(loads || isWrite(fill)) || !hasSameStoreAndKey(writing, fill) || sources.some((source) => splitName(source).module === store))
      return false;
    const isOnMiss = loads || (fill.function !== writing.function && fill.function.steps.some((step) => step.calls === read));
    if (sources.some(isQuery)) return isOnMiss || isWrittenThrough() || runsPeriodically(code, fill);
    const isElsewhere = (source: string): boolean => {
      const { module } = splitName(source);
      return module !== fill.function.module && module !== writing.function.module && !nonStoreModules.has(module) && module !== ':os';
    };
    return fill.function !== writing.function && sources.length > 0 && sources.every(isElsewhere) && runsPeriodically(code, fill);
  });
}

const repoQueryPattern = /Repo\.(?:aggregate|query)/;

const runsPeriodically = (code: Code, site: CallSite): boolean =>
  entryPointsOf(code, site).some(
    (entry) =>
      lifetimeOf(entry) === 'job' ||
      (entry.function.name === 'handle_info' &&
        stepsIn(code, entry.function.module).some((step) => leadsToEffect(code, step, timerEffects, 0))),
  );
