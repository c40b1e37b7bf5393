/** Reads and writes of stores that several processes or nodes share, and the pairs of them that lose updates. */

import { type FileFacts, functionClauseOf, groupBy } from '../../elixir/facts';
import { type Call, type Expr, tagOf } from '../../elixir/ir';
import { contains } from '../../text/positions';
import { callSiteOf, summaryAround } from '../calls/call-graph';
import type { Code } from '../summaries/project-code';
import { utilityModules } from '../summaries/summary';
import {
  branchEndsOf,
  definitionOf,
  dependenciesOf,
  dependsOn,
  inputsOf,
  precedes,
  reachedFrom,
  resultsOf,
  sameValue,
} from '../values/data-flow';
import { mayComeFrom } from '../values/origins';
import { writerOnEveryNode } from './single-writer';

export interface StoreAccess {
  readonly call: Call;
  /** The table, cache, agent, …; absent where the module itself is the store. */
  readonly store?: Expr | undefined;
  /** Absent where the store holds one value. */
  readonly key?: Expr | undefined;
  /** The written value; undefined for a read. */
  readonly value?: Expr | undefined;
}

/** A value that is read, changed and written back, while another process may do the same. */
export interface LostUpdate {
  readonly read: StoreAccess;
  readonly write: StoreAccess & { readonly value: Expr };
}

export type StoreAccesses = readonly StoreAccess[];

/** Pairs each write with an earlier read of the same store and key in its clause, from which the written value is computed. */
export function lostUpdates(file: FileFacts, api: StoreAccesses): readonly LostUpdate[] {
  const reads = groupBy(api, ({ call, value }) => (value ? undefined : functionClauseOf(file, call)));
  return api.flatMap(({ value, ...write }) => {
    const clause = functionClauseOf(file, write.call);
    if (!value || !clause || !reads.has(clause) || !summaryAround(file, value)) return [];
    const inputs = dependenciesOf(file, value);
    const before = reads.get(clause)?.filter(({ call }) => inputs.has(call) && precedes(file, call, write.call));
    const read = before?.find((each) => accessSameEntry(file, each, write) && isComputedFrom(file, value, each.call));
    return read ? { read, write: { ...write, value } } : [];
  });
}

/** Whether each node has a server that writes the same data by this call. */
export function isWrittenByEveryNode(code: Code, file: FileFacts, write: Call): boolean {
  const site = callSiteOf(file, write);
  return site !== undefined && writerOnEveryNode(code, site) !== undefined && !dependsOnThisNode(file, write);
}

export const dependsOnThisNode = (file: FileFacts, write: Call): boolean =>
  [...dependenciesOf(file, write)].some((e) => e.kind === 'call' && mayComeFrom(file, e, 'this-node'));

/** Whether the value modifies the result of `read`, rather than being that result, a part of it, or a default for it. */
export function changesValue(file: FileFacts, value: Expr, read: Call): boolean {
  // An inlined getter has the range of its call, and its `{:ok, value}` is no change.
  const isReply = (e: Expr): boolean => tagOf(e) === 'ok' && contains(read.range, e.range);
  const passesOn = (e: Expr): boolean =>
    e.kind === 'variable' ||
    e.kind === 'field' ||
    isReply(e) ||
    branchEndsOf(e) !== undefined ||
    (e.kind === 'binary' && e.operator === '||');
  const ends = reachedFrom([value], (e) => (passesOn(e) ? inputsOf(file, e) : []));
  return [...ends].some((e) => e !== read && !passesOn(e) && dependsOn(file, e, read));
}

/** Whether the value adds to or subtracts from what was read: a counter or a balance. */
export const isSumOf = (file: FileFacts, value: Expr, read: Call): boolean => sumsOf(file, value, read).next().done === false;

export function* sumsOf(file: FileFacts, value: Expr, read: Call): Generator<Expr> {
  for (const e of dependenciesOf(file, value)) if ((isSum(e) || updatesWithSum(e)) && dependsOn(file, e, read)) yield e;
}

/** Matches `Map.update!(account, :balance, &(&1 - amount))`. */
const updatesWithSum = (e: Expr): boolean =>
  e.kind === 'call' &&
  /^update(?:!|_in)?$/.test(e.name) &&
  e.args.some((fun) => fun.kind === 'fn' && fun.clauses.some(({ body }) => isSum(body)));

const isSum = (e: Expr): boolean =>
  e.kind === 'binary'
    ? /^[-+]$/.test(e.operator)
    : e.kind === 'call' && /^(?:add|sub|subtract|[-+])!?$/.test(e.name) && (utilityModules.has(e.module ?? '') || e.module === 'Money');

function accessSameEntry(file: FileFacts, a: StoreAccess, b: StoreAccess): boolean {
  return sameOrAbsent(file, a.store, b.store) && sameOrAbsent(file, a.key, b.key);
}

export function sameOrAbsent(file: FileFacts, a: Expr | undefined, b: Expr | undefined): boolean {
  return a && b ? sameValue(file, a, b) : a === b;
}

/** Whether the value depends on the read, and is not simply its result. */
function isComputedFrom(file: FileFacts, value: Expr, read: Call): boolean {
  return resultsOf(definitionOf(file, value)).some((result) => result !== read && dependsOn(file, result, read));
}
