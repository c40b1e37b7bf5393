/** Detects locks that earlier fixes have added. The evidence was recorded before those fixes, so only the source shows them. */
import { callsIn, exprsIn } from '../elixir/facts';
import { atomOrTagOf, type Call, descendants, type Expr, isAtom } from '../elixir/ir';
import type { ObservedStep } from '../lab/race-evidence';
import { reloadFunctionOf } from '../rules/race/edits/locking/reload';
import { opensTransaction } from './observed-transactions';
import { isPreload, type Trace, type TraceFrame, tableOfValue } from './rows';
import { schemaNamed } from './scene';

/** The calls with which a frame's function reloads a row of the table under a lock. */
export const earlierReloadsIn = (frame: TraceFrame, table: string): readonly Call[] =>
  callsIn(frame.file, frame.clause).filter(
    ({ local, name, args }) => local && name === reloadFunctionOf(frame.trace.scene) && tableOfValue(frame, args[0]) === table,
  );

export const listedFields = (list: Expr): readonly string[] =>
  list.kind === 'list' ? list.items.flatMap((item) => atomOrTagOf(item) ?? []) : [];

/**
 * Whether `read` runs in a transaction, and the source locks a row of `table` in or before it. The transaction may have been observed in
 * the run, or added by an edit since.
 */
export function readsUnderLock(trace: Trace, read: ObservedStep, table: string): boolean {
  const { scene, pathTo } = trace;
  const isLock = (e: Expr) =>
    e.kind === 'call' && e.name === 'lock' && e.args[0]?.kind === 'alias' && schemaNamed(scene, e.args[0].name)?.table === table;
  const locksFirst = ({ file, clause, call }: TraceFrame) => exprsIn(file, clause).some((e) => isLock(e) && e.range.end <= call.range.end);
  const path = pathTo(read);
  const query = read.tables[0] === table ? path.at(-1)?.call : undefined;
  const isClause = (e: Expr) => (e.kind === 'call' && e.name === 'lock') || (e.kind === 'pair' && isAtom(e.key, 'lock'));
  const locksItself = query !== undefined && !isPreload(trace, read) && [...descendants(query)].some(isClause);
  return (read.isInTransaction || opensTransaction(path)) && (locksItself || path.some(locksFirst));
}
