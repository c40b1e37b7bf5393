import { isRepoCall } from '../../../../analysis/stores/store-calls';
import { usesVariableBoundIn } from '../../../../analysis/values/bindings';
import { isResultUsed, statementsAfter } from '../../../../analysis/values/result-branches';
import { type FileFacts, functionClauseOf } from '../../../../elixir/facts';
import { type Call, descendants, type Expr, statementsOf } from '../../../../elixir/ir';
import { appendArgument, insertAt, replace } from '../../../../lint/edits/basic';
import { assignmentCode, codeOf, elixir, indented, replaceCode, spanOf, withCommentsAbove } from '../../../../lint/edits/code';
import { freshName } from '../../../../lint/edits/names';
import { criticalStatementsOf } from '../../../../lint/edits/sections';
import { isDependencyOlderThan } from '../../../../project/project';
import { isOneOf } from '../../../../text/one-of';
import { contains, indentationAt, overlaps, type Range, type TextEdit } from '../../../../text/positions';
import { hasRepoFunction, repoBehind } from '../../analysis/repos';
import { opensTransaction, originOfFunction, usesEctoRepo } from '../repo-functions';
import { splitOffEffects } from './effect-split';
import { isTransaction, transactionAround, transactionHelperNames } from './effects';
import { sequelOfWrites } from './hazards';
import { ignoresFailure, isError, mayAbort, type ResultKind, writesAndFails } from './results';
import { aliasedModuleName, type EditScope, ensurePrivateFunction } from './scope';

/** The information about a function that is needed to add a transaction to it. */
export interface TransactionContext {
  readonly scene: EditScope;
  readonly file: FileFacts;
  /** Returns the code that names a function of the Repo, such as `Repo.get!`. */
  repo(name: string, arity: number): string;
  /** Whether `repo` names a `transact` that is written in the project, as was common before Ecto had one. */
  readonly hasOwnTransact: boolean;
  /** Whether a caller may have a transaction open, which a nested rollback would abort. */
  readonly mayBeNested: boolean;
  /** Whether the writes must succeed or fail together. Otherwise the transaction only holds a lock, and undoes as little as it can. */
  readonly isAtomic?: true;
  /** Whether an expression has an effect outside of the database. */
  acts(e: Expr): boolean;
  /** Whether a call in the run committed a write and still returned an error. */
  readonly keepsFailedWrites: boolean;
}

/** Names functions of `repo` at `near`. If it only forwards to a Repo, and not this function, that Repo is named. */
export function repoAccessOf(
  scene: EditScope,
  file: FileFacts,
  near: Expr,
  repo: string,
): Pick<TransactionContext, 'repo' | 'hasOwnTransact'> {
  const { code } = scene.project;
  const moduleFor = (name: string, arity: number) => {
    const isForwarded = hasRepoFunction(code, file, repo, name, arity) && originOfFunction(scene, repo, name, arity) !== 'other';
    return isForwarded || usesEctoRepo(scene, repo) ? repo : (repoBehind(code, repo) ?? repo);
  };
  return {
    repo: (name, arity) => `${aliasedModuleName(file, near, moduleFor(name, arity))}.${name}`,
    hasOwnTransact: [1, 2].some((arity) => originOfFunction(scene, moduleFor('transact', arity), 'transact', arity) === 'other'),
  };
}

interface TransactionPlan extends TransactionContext {
  /** The expressions that must run in the transaction. All are in one function clause. */
  readonly operations: readonly Expr[];
  /** Statements to insert before the operations, such as the lock. */
  readonly prelude: readonly string[];
  /** Edits to apply inside the enclosed statements. */
  readonly edits: readonly TextEdit[];
  /** Whether the function will already run in a caller's transaction, so that it needs no new one. */
  readonly isInTransaction: boolean;
}

export interface TransactionEdits {
  readonly edits: readonly TextEdit[];
  readonly movesEffect: boolean;
  /** The expressions that run under the lock. */
  readonly held: readonly Expr[];
  /** If the edit adds the transaction: the expression whose value it returns. */
  readonly value?: Expr;
  readonly caveat?: string | undefined;
}

export const statementsAround = (file: FileFacts, operations: readonly Expr[]): readonly Expr[] | undefined =>
  criticalStatementsOf(file, operations, Number.POSITIVE_INFINITY)?.statements;

export function wrapInTransaction(enclosure: TransactionPlan): TransactionEdits | undefined {
  const { scene, file, operations, prelude, edits } = enclosure;
  const statements = statementsAround(file, operations);
  if (!statements) return undefined;
  // Outside a transaction, a row lock ends with its statement.
  const reliedOn = operations.flatMap((e) => transactionAround(file, e)?.call ?? []).filter(isRepoCall);
  if (!reliedOn.every((call) => opensTransaction(scene, file, call))) return undefined;
  const [first, ...more] = statements as [Expr, ...Expr[]];
  const held = allExprsOf(statements);
  // The steps of an `Ecto.Multi` are one transaction already.
  const isStep = (e: Expr) => transactionAround(file, e)?.call.module === 'Ecto.Multi' || isTransaction(e);
  if (prelude.length === 0 && more.length === 0 && operations.every(isStep) && operations.some((e) => transactionAround(file, e)))
    return { edits, movesEffect: false, held };
  // If an existing inner transaction has both the lock and the write, another one around it would protect nothing.
  const inner = transactionAround(file, lastOf(operations));
  if (
    inner &&
    isRepoCall(inner.call) &&
    prelude.length === 0 &&
    edits.length > 0 &&
    edits.every(({ range }) => contains(inner.body.range, range))
  )
    return { edits: [...edits, ...immediateModeEdits(enclosure, inner.call)], movesEffect: false, held };
  const around = transactionAround(file, first);
  if (!around && !enclosure.isInTransaction) return joinTransaction(enclosure, statements) ?? newTransaction(enclosure, statements);
  const begun = replaceStatements(file, statements, [...prelude, codeOf(file, rangeWithComments(file, statements), edits)].join('\n'));
  return { edits: [begun, ...(around ? immediateModeEdits(enclosure, around.call) : [])], movesEffect: false, held };
}

function immediateModeEdits({ scene, file }: TransactionContext, call: Call): readonly TextEdit[] {
  if (!scene.isSqlite || !isRepoCall(call) || call.args.length > 1) return [];
  return (
    appendArgument(file, call, 'mode: :immediate', '')?.edits ?? (call.parens ? [insertAt(call.parens.end, ', mode: :immediate')] : [])
  );
}

const rangeWithComments = (file: FileFacts, statements: readonly Expr[]): Range => withCommentsAbove(file, spanOf(statements));

/** Replaces the statements with `code`. Expands `def f(x), do: …` into a `do` block, and a one-line `fn x -> … end` into several lines. */
function replaceStatements(file: FileFacts, statements: readonly Expr[], code: string): TextEdit {
  const range = rangeWithComments(file, statements);
  const closing = /^ +(?=end\b)/.exec(file.text.slice(range.end))?.[0];
  if (closing && file.text.endsWith('-> ', range.start) && code.includes('\n')) {
    const lines = indented(`\n  ${indented(code, '  ')}\n`, indentationAt(file.text, range.start));
    return replace(
      { start: range.start - 1, end: range.end + closing.length },
      `${lines.trimEnd()}\n${indentationAt(file.text, range.start)}`,
    );
  }
  const own = functionClauseOf(file, statements[0] as Expr);
  const head = own?.oneLine && own.clause.range.end === range.end ? file.text.slice(own.clause.range.start, range.start) : '';
  const keyword = /,\s*do:\s*$/.exec(head)?.[0];
  if (!own || !keyword) return replaceCode(file, range, code);
  const block = indented(` do\n  ${indented(code, '  ')}\nend`, indentationAt(file.text, own.clause.range.start));
  return replace({ start: range.start - keyword.length, end: range.end }, block);
}

export const allExprsOf = (statements: readonly Expr[]): readonly Expr[] => statements.flatMap((e) => [...descendants(e)]);

const lastOf = (operations: readonly Expr[]): Expr => operations.reduce((x, y) => (y.range.end > x.range.end ? y : x));

/** If the last statement is a transaction, moves the earlier statements into it. */
function joinTransaction(enclosure: TransactionPlan, statements: readonly Expr[]): TransactionEdits | undefined {
  const { file, operations, prelude, edits, acts } = enclosure;
  const [earlier, last] = [statements.slice(0, -1), statements.at(-1) as Expr];
  const found = transactionAround(file, lastOf(operations));
  if (!found || !isRepoCall(found.call) || found.call.range.start !== (last.kind === 'match' ? last.value : last).range.start)
    return undefined;
  const moved = { start: rangeWithComments(file, statements).start, end: rangeWithComments(file, [last]).start };
  const body = rangeWithComments(file, statementsOf(found.body));
  const isLeftBehind = (e: Expr) => e.kind === 'variable' && !contains(body, e.range) && usesVariableBoundIn(file, e, moved);
  if ([last, ...statementsAfter(file, last)].some((e) => [...descendants(e)].some(isLeftBehind))) return undefined;
  if (!operations.every((e) => contains(moved, e.range) || contains(body, e.range))) return undefined;
  const held = allExprsOf(statements);
  if (!enclosure.isAtomic && sequelOfWrites(enclosure.scene, file, held).mayRollBack) return undefined;
  const within = (part: Range) => edits.filter((edit) => contains(part, edit.range));
  const code = [...prelude, codeOf(file, moved, within(moved)) + codeOf(file, body, within(body))].join('\n');
  return {
    edits: [replace(moved, ''), replaceCode(file, body, code), ...immediateModeEdits(enclosure, found.call)],
    movesEffect: earlier.some(acts),
    held,
  };
}

function newTransaction(enclosure: TransactionPlan, given: readonly Expr[]): TransactionEdits | undefined {
  const { scene, file, operations, prelude, edits, acts } = enclosure;
  const statements = extendForUsedBindings(file, given);
  const [range, last] = [rangeWithComments(file, statements), statements.at(-1) as Expr];
  const cut = splitOffEffects({ scene, file, statements, operations, write: lastOf(operations), acts });
  const { value } = cut;
  const inside = [...statements.slice(0, -1), value];
  const isDeferred = (e: Expr) => cut.edits.some(({ range }) => contains(range, e.range));
  if (ignoresFailure(scene, file, inside, (e) => isDeferred(e) || operations.some(({ range }) => contains(e.range, range))))
    return undefined;

  const isInValue = (edit: TextEdit) => contains(value.range, edit.range);
  const all = [...edits, ...cut.edits];
  const ending = replaceCode(file, last.range, withoutAlignment(file, value, codeOf(file, value.range, all.filter(isInValue))));
  const body = [...prelude, codeOf(file, range, value === last ? all : [...all.filter((edit) => !isInValue(edit)), ending])].join('\n');
  const isUsed = value !== last || cut.edits.length > 0 || isResultUsed(file, last);
  const held = allExprsOf(inside).filter((e) => !cut.edits.some(({ range }) => contains(range, e.kind === 'call' ? e.callee : e.range)));
  const transaction = transactionCode(enclosure, inside, body, isUsed ? cut.results : [], held);
  if (!transaction) return undefined;

  const name = freshName(file, last, 'result');
  const isUnwrapped = isUsed && transaction.wrapsResult;
  const code = !isUnwrapped
    ? cut.around(transaction.code, name)
    : last.kind === 'match' && value === last.value && cut.edits.length === 0
      ? assignmentCode(`{:ok, ${codeOf(file, last.pattern.range)}}`, transaction.code)
      : `${assignmentCode(`{:ok, ${name}}`, transaction.code)}\n\n${cut.around(name, name)}`;
  const stays = (e: Expr) => e.kind === 'call' && !cut.edits.some((edit) => overlaps(edit.range, e.range));
  return {
    edits: [replaceStatements(file, statements, code), ...transaction.edits],
    held,
    value,
    caveat: transaction.caveat,
    movesEffect: inside.some((statement) => [...descendants(statement)].some((e) => stays(e) && acts(e))),
  };
}

/** Removes the indentation that aligns the lines of `e` with its start in the middle of a line, as after `case`. */
function withoutAlignment({ text }: FileFacts, e: Expr, code: string): string {
  const column = e.range.start - text.lastIndexOf('\n', e.range.start) - 1;
  const margin = ' '.repeat(column - indentationAt(text, e.range.start).length);
  const hasLongText = allExprsOf([e]).some(
    ({ kind, range }) => isOneOf(kind, 'string', 'charlist', 'sigil') && text.slice(range.start, range.end).includes('\n'),
  );
  const isAligned = code.split('\n').every((line, at) => at === 0 || line.trim() === '' || line.startsWith(margin));
  return isAligned && !hasLongText ? code.replaceAll(`\n${margin}`, '\n') : code;
}

/**
 * Extends the statements to the end of their block if later code uses a variable that they bind. Only a match in the last statement can
 * pass variables out of a transaction.
 */
function extendForUsedBindings(file: FileFacts, statements: readonly Expr[]): readonly Expr[] {
  const last = statements.at(-1) as Expr;
  const rest = statementsAfter(file, last);
  const bound = { start: spanOf(statements).start, end: last.kind === 'match' ? last.range.start : last.range.end };
  return rest.some((e) => usesVariableBoundIn(file, e, bound)) ? [...statements, ...rest] : statements;
}

interface TransactionCode {
  readonly code: string;
  readonly edits: readonly TextEdit[];
  /** Whether `code` wraps the body's value as `{:ok, result}`. */
  readonly wrapsResult: boolean;
  readonly caveat?: string;
}

/**
 * Wraps the source text `body` in a transaction. `run` are its statements, and `held` the parts of them that it executes.
 * Undefined if a transaction that only holds a lock could not keep their writes.
 * An error must be returned through a rollback: after a nested transaction or a constraint has failed, a commit would turn it into
 * `{:error, :rollback}`. But a rollback also aborts a caller's transaction, which may be meant to continue after the error.
 */
export function transactionCode(
  setting: TransactionContext,
  run: readonly Expr[],
  body: string,
  results: readonly ResultKind[],
  held = allExprsOf(run),
): TransactionCode | undefined {
  const { scene, file, repo, keepsFailedWrites, mayBeNested: joins } = setting;
  const near = run[0] as Expr;
  const call = (name: string, code: string) => transactionCall(repo(name, scene.isSqlite ? 2 : 1), code, scene.isSqlite);
  const sequel = setting.isAtomic ? undefined : sequelOfWrites(scene, file, held);
  if (sequel?.mayRollBack) return undefined;
  const commits = keepsFailedWrites || (sequel?.mayReturnError ?? writesAndFails(scene, file, run));
  if (sequel && (sequel.mayRaise || (commits && mayAbort(scene, file, run)))) {
    const own = ensurePrivateFunction(file, near, transactionHelperNames.keeping, (name) =>
      keepingFunction(name, (code) => call('transaction', code)),
    );
    return { code: transactionCall(own.name, body), edits: own.edits, wrapsResult: false, caveat: databaseErrorCaveat };
  }
  const isTagged = results.length > 0 && results.every((kind) => kind === 'ok' || kind === 'error');
  const mayFail = results.some(isError);
  const needsRollback = results.includes('unknown') || (mayFail && mayAbort(scene, file, run));
  const hasTransact =
    isDependencyOlderThan(scene.project, 'ecto', '3.13') === false &&
    !setting.hasOwnTransact &&
    repo('transaction', 1).startsWith(repo('transact', 1));
  if (!commits && isTagged && (!mayFail || (needsRollback && !joins)) && hasTransact)
    return { code: call('transact', body), edits: [], wrapsResult: false };
  if (commits || !needsRollback) return { code: call('transaction', body), edits: [], wrapsResult: true };
  const rollback = elixir`
    case fun.() do
      error when elem(error, 0) == :error -> ${repo('rollback', 1)}(error)
      result -> result
    end`;
  const opening = `${assignmentCode('{_status, result}', call('transaction', rollback))}\n\nresult`;
  const joining = elixir`
    if ${repo('in_transaction?', 0)}() do
      fun.()
    else
      ${opening}
    end`;
  const define = (wanted: string) => elixir`
    # Returns what \`fun\` returns. An error tuple rolls ${joins ? "back a new transaction, but not the caller's" : 'the transaction back'}.
    defp ${wanted}(fun) do
      ${joins ? joining : opening}
    end`;
  const own = ensurePrivateFunction(file, near, joins ? transactionHelperNames.joining : transactionHelperNames.opening, define);
  return { code: transactionCall(own.name, body), edits: own.edits, wrapsResult: false };
}

export const databaseErrorCaveat = 'Writes under the lock are kept if the code raises, but a database error still rolls them back.';

/** Defines a function that commits before it returns or raises. It never calls `rollback`, so it can run in a caller's transaction. */
function keepingFunction(name: string, inTransaction: (code: string) => string): string {
  const attempt = elixir`
    try do
      Process.put(key, {:returned, fun.()})
    catch
      kind, reason -> Process.put(key, {kind, reason, __STACKTRACE__})
    end`;
  return elixir`
    # Returns what \`fun\` returns. The transaction only holds locks: it commits even if \`fun\` raises.
    defp ${name}(fun) do
      # After a database error, Ecto rolls back and drops the outcome, so it is kept aside.
      key = make_ref()

      ${assignmentCode('{status, _}', inTransaction(attempt))}

      case Process.delete(key) do
        {:returned, result} when status == :ok or elem(result, 0) == :error -> result
        {kind, reason, stacktrace} -> :erlang.raise(kind, reason, stacktrace)
        _ -> {:error, :rollback}
      end
    end`;
}

/** Returns code that runs `body` in a transaction. With `isImmediate`, SQLite takes its write lock at the start. */
const transactionCall = (callee: string, body: string, isImmediate = false): string =>
  isImmediate
    ? `${callee}(\n  fn ->\n    ${indented(body, '    ')}\n  end,\n  mode: :immediate\n)`
    : `${callee}(fn ->\n  ${indented(body, '  ')}\nend)`;
