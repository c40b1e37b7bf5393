/** What is lost when an update is: something of value, a statistic, or a copy that is made again. */

import { type FileFacts, functionClauseOf, moduleOf } from '../../elixir/facts';
import { type Call, descendants, type Expr } from '../../elixir/ir';
import { splitName } from '../../libraries/functions';
import type { Doing } from '../../libraries/library';
import type { Place } from '../../text/positions';
import { type CallSite, callSiteOf, does, maxFunctions, placeOf, stepAt, stepsIn } from '../calls/call-graph';
import { entriesOf, lifetimeOf } from '../processes/entry-points';
import { lastPart } from '../sources/project-sources';
import type { Code } from '../summaries/project-code';
import { plain } from '../summaries/summary';
import { callBehind } from '../values/bindings';
import { definitionOf, dependenciesOf, dependsOn } from '../values/data-flow';
import { hasWord, wordsIn, wordsOf } from '../values/name-words';
import { accessesLike, isSamePlace, isWrite } from './accesses';
import { isSumOf } from './lost-updates';
import { privateModules } from './operations';
import { decisionByField, type Fate, fateOf } from './value-fates';

export type Valuable = 'money' | 'payment' | 'stock' | 'tokens' | 'attempts' | 'ownership' | 'amount';

export type Stake =
  | { readonly kind: Valuable }
  /** With the place that shows it. */
  | { readonly kind: 'statistic' | 'copy'; readonly at: Place };

const valuables: readonly (readonly [Valuable, RegExp])[] = [
  ['money', /^(?:balances?|credits?|money|wallets?|funds|coins|cents|budget)$/],
  ['stock', /^(?:stocks?|inventory|seats)$/],
  ['tokens', /^tokens$/],
  ['attempts', /^(?:attempts|tries|guesses)$/],
  ['ownership', /^(?:owner|holder|claimed|assignee)$/],
];

export const valuableIn = (words: readonly string[]): Valuable | undefined =>
  valuables.find(([, names]) => words.some((word) => names.test(word)))?.[0];

const statisticWords = /^(?:stats|statistics?|metrics?|telemetry|analytics|histogram|latency|latencies|timings)$/;

/** `total_tokens` and `lifetime_spend` add up what has happened; nobody spends them. */
const tallyWords = /^(?:total|lifetime|cumulative|input|output|prompt|completion|usage|purchased|earned)$/;

/** What is at stake in a field of a row that a call adds to or takes from. */
export function stakeOfField(code: Code, file: FileFacts, write: Call, field: string, isMoney: boolean): Stake | undefined {
  const words = wordsIn(field);
  const named = valuableIn(words);
  const isTally = words.some((word) => tallyWords.test(word) || statisticWords.test(word) || (named === 'tokens' && word === 'used'));
  if (isTally && (named || isMoney) && words.length > 1 && !words.includes('balance') && !decisionByField(code, field))
    return { kind: 'statistic', at: { path: file.path, range: write.callee } };
  if (named === 'attempts' && recordsFailure(file, write) && !decisionByField(code, field)) return undefined;
  if (named || isMoney) return { kind: named ?? 'amount' };
  if (words.some((word) => /^(?:attempt|failed)$/.test(word)) && decisionByField(code, field)) return { kind: 'attempts' };
  return isLimited(file, write, field) ? { kind: 'amount' } : undefined;
}

const supplyWords = /^(?:qty|quantity|available|remaining|hand|points)$/;

/** Whether the write stores an error, as the record of a retried operation does. */
const recordsFailure = (file: FileFacts, write: Call): boolean =>
  [...dependenciesOf(file, write)].some((e) => e.kind === 'pair' && e.key.kind === 'atom' && hasWord(e.key.value, /^errors?$/));

/** Whether the function takes from a supply or from a field that it has checked, or adds to one up to a limit in the same row. */
function isLimited(file: FileFacts, write: Call, field: string): boolean {
  const all = [...descendants(functionClauseOf(file, write)?.clause ?? write)];
  const isField = (e: Expr): boolean => (e.kind === 'field' || e.kind === 'variable') && e.name === field;
  const operations = all.flatMap((e) => (e.kind === 'binary' && (isField(e.left) || isField(e.right)) ? e : []));
  const checks = operations.filter(({ operator, id }) => /^[<>]=?$/.test(operator) && id < write.id);
  const takes = operations.some(({ operator, left }) => operator === '-' && isField(left));
  return (
    (takes && hasWord(field, supplyWords)) || checks.some(({ left, right }) => takes || (left.kind === 'field' && right.kind === 'field'))
  );
}

/** What is at stake in a value that is read from a store and written back. */
export function stakeOfValue(code: Code, file: FileFacts, read: Call, write: Call, value: Expr | undefined): Stake | undefined {
  const words = wordsAround(file, read, write);
  const valuable = valuableIn(words);
  const [reading, writing] = [callSiteOf(file, read), callSiteOf(file, write)];
  const kept = valuable && { kind: valuable };
  if (!reading || !writing || !value) return kept;
  const accesses = accessesLike(code, reading);
  const writes = [writing, ...accesses.filter(isWrite)];
  const isNamed = words.some((word) => statisticWords.test(word));
  const refill = reloadOf(code, file, value) ?? refillOf(code, reading, writing, accesses);
  // Money that is only shown is still money, and a list that is only shown is still data.
  const mayBeStatistic = isNamed
    ? valuable !== 'money' && valuable !== 'stock'
    : !valuable && (isSumOf(file, value, read) || isTiming(file, value));
  if (refill && !valuable) return { kind: 'copy', at: placeOf(refill) };
  if (!refill && !mayBeStatistic) return kept;

  const readers = accesses.filter((other) => !isWrite(other) && !takesNoValue.test(lastPart(stepAt(other).calls)));
  // What so many read is not followed.
  if (readers.length > maxFunctions) return kept;
  const own = fateOf(code, reading, writes);
  const fates = readers.map((other): readonly [CallSite, Fate] => [other, fateOf(code, other, writes)]);
  if (own.decides || fates.some(([, { decides }]) => decides)) return kept;
  if (refill) return { kind: 'copy', at: placeOf(refill) };
  const sinks = fates.flatMap(([other, { reported, shown }]) =>
    isSamePlace(reading, other) || isWhole(other) ? (reported ?? shown ?? []) : [],
  );
  // Of the commands that one function sends, the others may be about any key.
  const sink = own.reported ?? (stepAt(reading).calls === stepAt(writing).calls ? undefined : sinks[0]);
  if (isNamed) return { kind: 'statistic', at: sink ?? placeOf(writing) };
  // A number that is drawn and then shown, as that of a ticket is, must not come twice.
  const isFollowed = !own.shown && !own.escapes && fates.every(([, { escapes }]) => !escapes);
  return sink && isFollowed ? { kind: 'statistic', at: sink } : kept;
}

const isTiming = (file: FileFacts, value: Expr): boolean =>
  [...dependenciesOf(file, value)].some((e) => e.kind === 'variable' && hasWord(e.name, /^(?:durations?|elapsed|latency|ms)$/));

const takesNoValue = /^(?:new|del|dirty_delete|clear|start|stop|create|whereis|info|member|init|child_spec|wait|transaction)/;

/** It reads all keys of the store. */
const isWhole = (site: CallSite): boolean =>
  /^(?:tab2list|to_map|to_list|all|select|match_object|foldl)$/.test(lastPart(stepAt(site).calls));

/** The words of both calls, of the names that the value has between them, and of their function and module. */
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
  return [...wordsOf(...between, ...constants), ...[...names, ...texts].flatMap((name) => wordsIn(name ?? ''))];
}

const rowsRead: ReadonlySet<Doing> = new Set(['reads rows']);
const rowsWritten: ReadonlySet<Doing> = new Set(['changes rows', 'inserts rows']);
const repeating: ReadonlySet<Doing> = new Set(['repeats']);

/** The value is what the database answers now; the old one only says what to ask for. */
function reloadOf(code: Code, file: FileFacts, value: Expr): CallSite | undefined {
  const made = value.kind === 'call' ? value : callBehind(file, value);
  const site = made && !plain.has(made.module ?? '') ? callSiteOf(file, made) : undefined;
  return site && does(code, stepAt(site), rowsRead, 2) && !does(code, stepAt(site), rowsWritten, 2) ? site : undefined;
}

/** A call that makes the value again: at intervals, or from the database on a miss, or at any time if that is written together with the copy. */
function refillOf(code: Code, reading: CallSite, writing: CallSite, accesses: readonly CallSite[]): CallSite | undefined {
  // The store is the database itself.
  if (does(code, stepAt(reading), rowsRead, 2) && does(code, stepAt(writing), rowsWritten, 2)) return undefined;
  const read = stepAt(reading).calls;
  const store = splitName(read).module;
  const isWrittenThrough = (): boolean =>
    writing.function.steps.some((step) => step !== stepAt(writing) && does(code, step, rowsWritten, 1));
  const isQuery = (calls: string): boolean =>
    querying.test(calls) || does(code, { calls }, rowsRead, 2) || code.mayReach(calls, querying, 2);
  return accesses.find((fill) => {
    const { calls, args } = stepAt(fill);
    const loads = /\.(?:fetch|get_or|get_lazy)\w*!?$/.test(calls);
    const sources = args.flatMap(({ from }) => from.filter((source) => typeof source === 'string'));
    if (!(loads || isWrite(fill)) || !isSamePlace(writing, fill) || sources.some((source) => splitName(source).module === store))
      return false;
    const isOnMiss = loads || (fill.function !== writing.function && fill.function.steps.some((step) => step.calls === read));
    if (sources.some(isQuery)) return isOnMiss || isWrittenThrough() || isRepeated(code, fill);
    const isElsewhere = (source: string): boolean => {
      const { module } = splitName(source);
      return module !== fill.function.module && module !== writing.function.module && !privateModules.has(module) && module !== ':os';
    };
    return fill.function !== writing.function && sources.length > 0 && sources.every(isElsewhere) && isRepeated(code, fill);
  });
}

const querying = /Repo\.(?:aggregate|query)/;

const isRepeated = (code: Code, site: CallSite): boolean =>
  entriesOf(code, site).some(
    (entry) =>
      lifetimeOf(entry) === 'job' ||
      (entry.function.name === 'handle_info' && stepsIn(code, entry.function.module).some((step) => does(code, step, repeating, 0))),
  );
