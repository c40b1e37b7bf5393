/**
 * Finds the keys of the rows that a loop locks. In one transaction the locks of all iterations are held together, so two calls that visit
 * the rows in different orders would deadlock.
 */
import { bindingOf, boundTo, usesOfPattern } from '../analysis/values/bindings';
import { argumentPassedBy } from '../analysis/values/data-flow';
import { statementOf } from '../analysis/values/result-branches';
import { ancestorsOf, type FileFacts, textOf } from '../elixir/facts';
import { type Expr, hasPart, isEnumeration } from '../elixir/ir';
import { transactionAround } from '../rules/race/edits/locking/effects';
import { contains } from '../text/positions';
import { isByKey, keyConditionsOf } from './conflicts';
import type { LockGuard } from './guards';
import { opensTransaction } from './observed-transactions';
import { comparedKeyOf, isPreload, keyInCaller, type RowKey, type TraceFrame } from './rows';

/** The statement that contains the loop, and Elixir code that lists the primary keys of all its iterations. */
export interface LoopKeys {
  readonly link: TraceFrame;
  readonly statement: Expr;
  readonly keys: string;
}

/**
 * Returns the keys of the rows that a loop locks within one transaction. Undefined if no loop accumulates locks on different rows, and
 * `unknown` if the keys cannot be computed before the loop.
 */
export function loopKeysOf(guard: LockGuard): LoopKeys | 'unknown' | undefined {
  const { path, at, lock, operations } = guard;
  if (lock.by === 'callee' || lock.by === 'name' || lock.by === 'earlier reload') return undefined;
  const loops = path.slice(0, at + 1).flatMap((link, index) => {
    const isHeld = (loop: Expr) => transactionAround(link.file, loop) || opensTransaction(path.slice(0, index));
    const hasLock = (loop: Expr) => index < at || (lock.by !== 'heads' && operations.every((e) => isInLoopBody(link.file, e, loop)));
    return [...ancestorsOf(link.file, link.call)]
      .filter((loop) => isEnumeration(loop) && isInLoopBody(link.file, link.call, loop) && isHeld(loop) && hasLock(loop))
      .map((loop) => ({ link, loop, key: keyAt(guard, link) }));
  });
  const varying = loops.filter(({ link, loop, key }) => !key || contains(loop.range, (bindingOf(link.file, key.root)?.at ?? loop).range));
  const [first] = varying;
  if (!first) return undefined;
  const { link, loop, key } = first;
  const statement = statementOf(link.file, loop);
  const keys = key && varying.length === 1 && canInsertAbove(link.file, statement) && keyListCode(link.file, statement, key);
  return keys ? { link, statement, keys } : 'unknown';
}

/** Whether `e` runs in each iteration. The first argument of an enumeration is its collection, which is evaluated once. */
const isInLoopBody = (file: FileFacts, e: Expr, loop: Expr): boolean =>
  [...ancestorsOf(file, e)].includes(loop) && !(loop.kind === 'call' && loop.args[0] && contains(loop.args[0].range, e.range));

/** Whether another statement can be inserted on the line above this one. */
const canInsertAbove = ({ text }: FileFacts, { range }: Expr): boolean => {
  const before = text.slice(0, range.start).trimEnd();
  return text.slice(before.length, range.start).includes('\n') && !/[:,]$/.test(before);
};

/** Returns the primary key of the locked row, in terms of the variables of the frame's function. */
function keyAt({ trace, table, path, at, lock }: LockGuard, { file, clause, at: index }: TraceFrame): RowKey | undefined {
  const column = trace.evidence.tables[table]?.key;
  if (column === undefined) return undefined;
  const only = <Each>(all: readonly Each[]) => (all.length === 1 ? all[0] : undefined);
  const from = (frame: TraceFrame | undefined, root: Expr | undefined, fields: readonly string[]) =>
    frame && root && keyInCaller(frame, index, { root: usesOfPattern(frame.file, root)[0] ?? root, fields });
  const own = (): RowKey | undefined => {
    if (lock.by === 'reload') return from(path[at], only(lock.rows)?.at, [column]);
    if (lock.by === 'key')
      return lock.column === column && !lock.isList ? from(path[at], only(lock.keys)?.root, lock.keys[0]?.fields ?? []) : undefined;
    const call = path[at - 1]?.call;
    return lock.by === 'heads' && call?.kind === 'call'
      ? from(path[at - 1], argumentPassedBy(call, (path[at] as TraceFrame).clause.def, only(lock.indexes) ?? -1), [column])
      : undefined;
  };
  const key = resolveKeyAliases(file, own());
  if (key && bindingOf(file, key.root)?.source.from !== 'value') return key;
  // The loop body loads the row itself, so take the key from that query.
  const read = trace.call.steps.find(
    (step) =>
      step.tables[0] === table && isByKey(step, trace.evidence) && trace.pathTo(step)[index]?.clause === clause && !isPreload(trace, step),
  );
  const condition = read && keyConditionsOf(read).find((each) => each.column === column && each.test === 'parameter');
  return (condition && resolveKeyAliases(file, comparedKeyOf(trace, read, condition, index))) ?? key;
}

/** After `product = item.product`, `product.id` is `item.product.id`. */
function resolveKeyAliases(file: FileFacts, key: RowKey | undefined): RowKey | undefined {
  if (!key) return undefined;
  const { root, fields } = key;
  if (root.kind === 'field') return resolveKeyAliases(file, { root: root.subject, fields: [root.name, ...fields] });
  const value = boundTo(file, root);
  return value?.kind === 'field' || value?.kind === 'variable' ? resolveKeyAliases(file, { root: value, fields }) : key;
}

/** Returns a `for` that collects the keys. Its pattern skips elements that lack the row, as the loop may do. */
function keyListCode(file: FileFacts, statement: Expr, { root, fields }: RowKey): string | undefined {
  const source = bindingOf(file, root)?.source;
  if (source?.from !== 'element') return undefined;
  const rootOf = (e: Expr): Expr => (e.kind === 'field' ? rootOf(e.subject) : e);
  const collection = bindingOf(file, rootOf(source.expr));
  const names = [...source.path.map((step) => (step.step === 'key' ? step.key : '')), ...fields];
  const hasStringKey = source.path.length > 0 && hasPart(statement, (e) => e.kind === 'pair' && e.key.kind !== 'atom');
  if (!collection || contains(statement.range, collection.at.range) || names.includes('') || hasStringKey) return undefined;
  return `for ${names.reduceRight((inner, name) => `%{${name}: ${inner}}`, 'id')} <- ${textOf(file, source.expr.range)}, do: id`;
}
