/** Puts the read and the write of a row into one transaction, with a write lock. */

import { bindingsUsedOutside } from '../../../analysis/values/bindings';
import { callSitesOf, everyCallSeen } from '../../../analysis/values/data-flow';
import { statementOf } from '../../../analysis/values/result-branches';
import { ancestorsOf, type FileFacts, functionClauseOf, parentOf, textOf } from '../../../elixir/facts';
import { type Call, descendants, type Expr } from '../../../elixir/ir';
import { clients, doesAny } from '../../../libraries/functions';
import { insertAt, replace } from '../../../lint/edits/basic';
import { codeOf, elixir, endOfLastLine, renameCall, replaceCode } from '../../../lint/edits/code';
import { freshName } from '../../../lint/edits/names';
import type { Suggestion } from '../../../lint/rule';
import { contains, type Range, type TextEdit } from '../../../text/positions';
import { dirtyActivityAround, type RowUpdate, transactionAround } from '../analysis/mnesia';

export function transactionSuggestions(file: FileFacts, update: RowUpdate): readonly Suggestion[] {
  const edits = update.helped ? editsWithHelpers(file, update, update.helped) : transactionEdits(file, update);
  return edits ? [{ title: 'Read and write in one transaction, with a write lock', edits }] : [];
}

/** Withheld where a helper has other callers, which would then run it outside of a transaction. */
function editsWithHelpers(file: FileFacts, update: RowUpdate, helped: readonly Call[]): readonly TextEdit[] | undefined {
  const inHelpers = helped.map((call) => {
    const def = functionClauseOf(file, call)?.def;
    if (!def || !everyCallSeen(file, def) || callSitesOf(file, def).length > 1) return undefined;
    return lockingEdits(
      def.clauses.map(({ clause }) => clause.body),
      call,
    );
  });
  const around = inHelpers.includes(undefined) ? undefined : transactionEdits(file, update);
  return around && [...around, ...inHelpers.flatMap((edits) => edits ?? [])];
}

function transactionEdits(file: FileFacts, { read, write }: RowUpdate): readonly TextEdit[] | undefined {
  const [transaction, activity] = [transactionAround(file, write), dirtyActivityAround(file, write)];
  if (transaction && contains(transaction.range, read.range)) return lockingEdits([transaction], read, false);
  if (activity && contains(activity.range, read.range)) {
    const edits = lockingEdits([activity], read);
    return edits && !activity.piped && !activity.applied ? [...edits, ...asTransaction(file, activity)] : undefined;
  }
  const statements = activity ? undefined : statementsFrom(file, read, write);
  if (!statements) return undefined;
  return transaction ? moveIntoTransaction(file, statements, read, transaction) : wrapInTransaction(file, statements, read, write);
}

/** The statements of one block from the one that holds the read to the one that holds the write. */
function statementsFrom(file: FileFacts, read: Call, write: Call): readonly Expr[] | undefined {
  for (const e of [read, ...ancestorsOf(file, read)]) {
    if (e.kind === 'clause' || statementOf(file, e) !== e) continue;
    const parent = parentOf(file, e);
    const block = parent?.kind === 'block' ? parent.body : [e];
    const last = block.findIndex(({ range }) => contains(range, write.range));
    if (last >= 0) return block.slice(block.indexOf(e), last + 1);
  }
  return undefined;
}

const rangeOf = (file: FileFacts, statements: readonly Expr[]): Range => ({
  start: statements[0]?.range.start ?? 0,
  end: endOfLastLine(file, (statements.at(-1) as Expr).range),
});

/** What follows the write stays outside, because Mnesia may run a transaction several times. */
function wrapInTransaction(file: FileFacts, statements: readonly Expr[], read: Call, write: Call): readonly TextEdit[] | undefined {
  const edits = lockingEdits(statements, read);
  if (!edits) return undefined;
  const [range, last] = [rangeOf(file, statements), statements.at(-1) as Expr];
  const block = parentOf(file, last);
  const result = block?.kind !== 'block' || block.body.at(-1) === last ? freshName(file, write, 'result') : undefined;
  const names = bindingsUsedOutside(file, statements, range).map(({ name }) => name);
  const returned = names.length > 1 ? `{${names.join(', ')}}` : names[0];
  const code = elixir`
    {:atomic, ${result ?? returned ?? (last === write && write.module === ':mnesia' ? ':ok' : '_')}} =
      :mnesia.transaction(fn ->
        ${codeOf(file, range, edits) + (returned ? `\n${returned}` : '')}
      end)`;
  return [replaceCode(file, range, result ? `${code}\n\n${result}` : code)];
}

function moveIntoTransaction(file: FileFacts, statements: readonly Expr[], read: Call, transaction: Call): readonly TextEdit[] | undefined {
  const [before, last] = [statements.slice(0, -1), statements.at(-1) as Expr];
  const fn = transaction.args.find((arg) => arg.kind === 'fn');
  const body = fn && !fn.capture ? fn.clauses[0]?.body : undefined;
  if (!body || before.length === 0 || statementOf(file, transaction) !== last) return undefined;
  const range = rangeOf(file, before);
  const [moved, inside] = [lockingEdits(before, read), lockingEdits([body], read, false)];
  if (!moved || !inside || bindingsUsedOutside(file, before, range, body.range).length > 0) return undefined;
  const rest = body.kind === 'block' ? rangeOf(file, body.body) : body.range;
  return [
    replace({ start: range.start, end: range.end + file.text.slice(range.end).search(/\S/) }, ''),
    replaceCode(file, rest, `${codeOf(file, range, moved)}\n${codeOf(file, rest, inside)}`),
  ];
}

/** `activity(:transaction, …)` returns the result of the function and exits on an abort, as the dirty activities do. */
function asTransaction(file: FileFacts, activity: Call): readonly TextEdit[] {
  const [first] = activity.args;
  if (!first) return [];
  if (activity.name === 'activity') return [replace(first.range, ':transaction')];
  return [
    renameCall(activity, 'activity'),
    replace({ start: activity.callee.end, end: first.range.start }, `${opening(file, activity)}:transaction, `),
  ];
}

const opening = (file: FileFacts, call: Call): string =>
  call.parens ? textOf(file, { start: call.callee.end, end: call.parens.start }) : ' ';

/** The transactional form of each dirty operation, and whether it takes the kind of lock as one more argument. */
const transactional: Readonly<Record<string, readonly [name: string, takesLock?: true]>> = {
  'dirty_read/1': ['wread'],
  'dirty_read/2': ['read', true],
  'dirty_write/1': ['write'],
  'dirty_write/2': ['write', true],
  'dirty_delete/1': ['delete'],
  'dirty_delete/2': ['delete', true],
  'dirty_delete_object/1': ['delete_object'],
  'dirty_delete_object/2': ['delete_object', true],
  'dirty_index_read/3': ['index_read'],
  'dirty_match_object/1': ['match_object'],
  'dirty_match_object/2': ['match_object', true],
  'dirty_select/2': ['select', true],
  'dirty_all_keys/1': ['all_keys'],
};

/** Makes every dirty operation transactional. Undefined where one has no such form, or where code that is new to a transaction must not be retried. */
function lockingEdits(code: readonly Expr[], read: Call, isNew = true): readonly TextEdit[] | undefined {
  const edits: TextEdit[] = [];
  for (const e of code.flatMap((each) => [...descendants(each)])) {
    if (isNew && isUnsafeToRetry(e)) return undefined;
    if (e.kind !== 'call' || e.module !== ':mnesia') continue;
    const isDirty = e.name.startsWith('dirty_');
    if (!isDirty && !(e === read && e.name === 'read' && e.args.length < 3)) continue;
    const [name, takesLock] = transactional[`${isDirty ? '' : 'dirty_'}${e.name}/${e.args.length}`] ?? [];
    if (!name || e.applied) return undefined;
    edits.push(renameCall(e, name), ...(takesLock ? [insertAt((e.args.at(-1) as Expr).range.end, ', :write')] : []));
  }
  return edits;
}

const effects = /^(?:Kernel\.(?:send|spawn\w*)|Process\.send\w*|File\.\w+!?|:ets\.(?:insert|delete|update)\w*)$/;

/** A side effect would be repeated, and a `catch` would intercept the exit with which Mnesia restarts a transaction. */
function isUnsafeToRetry(e: Expr): boolean {
  if (e.kind !== 'call') return e.kind === 'receive' || (e.kind === 'try' && e.catch.length > 0);
  const acts = doesAny(
    e,
    'inserts rows',
    'changes rows',
    'inserts job',
    'sends mail',
    'tells all nodes',
    'another process',
    'runs on other nodes',
  );
  return (
    acts || doesAny(e, 'calls a server', 'asks another system') || clients.includes(e.module ?? '') || effects.test(`${e.module}.${e.name}`)
  );
}
