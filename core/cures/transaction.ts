/** Runs statements in one transaction, with the result that they had. Mail and broadcasts that follow them stay behind the commit. */
import { usesVariableBoundIn } from '../analysis/values/bindings';
import { isResultUsed, statementsAfter } from '../analysis/values/result-branches';
import { type FileFacts, functionClauseOf } from '../elixir/facts';
import { type Call, descendants, type Expr, statementsOf } from '../elixir/ir';
import { appendArgument, insertAt, replace } from '../lint/edits/basic';
import { assigned, codeOf, elixir, indented, replaceCode, spanOf } from '../lint/edits/code';
import { freshName } from '../lint/edits/names';
import { type Section, sectionOf, sectionWith } from '../lint/edits/sections';
import { isBefore } from '../project/project';
import { isRepo } from '../rules/race/analysis/commits';
import { contains, indentationAt, overlaps, type Range, type TextEdit } from '../text/positions';
import { mayRunInTransaction } from './callers';
import { cutOf } from './cut';
import { helper, type Snippet } from './draft';
import { hasEffect, ownTransactions, transactionAround } from './effects';
import { ignoresFailure, mayAbort, type Result, writesAndFails } from './results';
import { isSqlite, type Scene, writtenName } from './scene';

export interface Enclosure {
  readonly file: FileFacts;
  /** The full name of the Repo. */
  readonly repo: string;
  /** What has to run in the transaction. All stand in one function clause. */
  readonly operations: readonly Expr[];
  /** Statements to begin with. */
  readonly prelude: readonly string[];
  /** Edits among the operations. */
  readonly edits: readonly TextEdit[];
  /** The calls that had an effect outside of the database in the run. */
  readonly effects: readonly Expr[];
  /** Whoever calls the function has a transaction open. */
  readonly isInTransaction: boolean;
  /** The run saw it keep a write and return an error. */
  readonly keepsFailedWrites: boolean;
}

export interface Enclosed {
  readonly edits: readonly TextEdit[];
  readonly movesEffect: boolean;
}

export const sectionAround = (file: FileFacts, operations: readonly Expr[]): Section | undefined =>
  sectionOf(file, operations, Number.POSITIVE_INFINITY);

export function enclose(scene: Scene, enclosure: Enclosure): Enclosed | undefined {
  const { file, operations, prelude, edits } = enclosure;
  const section = sectionAround(file, operations);
  if (!section) return undefined;
  const [first, ...more] = section.statements as [Expr, ...Expr[]];
  // The steps of an `Ecto.Multi` are one transaction already.
  const isStep = (e: Expr) =>
    transactionAround(file, e)?.call.module === 'Ecto.Multi' || (e.kind === 'call' && isRepo(e) && /^transact/.test(e.name));
  if (prelude.length === 0 && more.length === 0 && operations.every(isStep) && operations.some((e) => transactionAround(file, e)))
    return { edits, movesEffect: false };
  // A transaction around the one that takes the lock and writes would protect nothing.
  const inner = transactionAround(file, lastOf(operations));
  if (
    inner &&
    isRepo(inner.call) &&
    prelude.length === 0 &&
    edits.length > 0 &&
    edits.every(({ range }) => contains(inner.body.range, range))
  )
    return { edits: [...edits, ...asWriter(scene, file, inner.call)], movesEffect: false };
  const around = transactionAround(file, first);
  if (!around && !enclosure.isInTransaction) return joinTransaction(scene, enclosure, section) ?? newTransaction(scene, enclosure, section);
  const begun = replaceStatements(
    file,
    section.statements,
    [...prelude, codeOf(file, commented(file, section.statements), edits)].join('\n'),
  );
  return { edits: [begun, ...(around ? asWriter(scene, file, around.call) : [])], movesEffect: false };
}

function asWriter(scene: Scene, file: FileFacts, call: Call): readonly TextEdit[] {
  if (!isSqlite(scene) || !isRepo(call) || call.args.length > 1) return [];
  return (
    appendArgument(file, call, 'mode: :immediate', '')?.edits ?? (call.parens ? [insertAt(call.parens.end, ', mode: :immediate')] : [])
  );
}

/** The range of statements, with the comment lines right above them. */
function commented({ text, comments }: FileFacts, statements: readonly Expr[]): Range {
  let { start, end } = spanOf(statements);
  for (const { range } of comments.filter((comment) => comment.range.end <= start).reverse()) {
    if (!/^\r?\n[ \t]*$/.test(text.slice(range.end, start)) || text.slice(text.lastIndexOf('\n', range.start), range.start).trim() !== '')
      break;
    start = range.start;
  }
  return { start, end };
}

/** The body of `def f(x), do: …` becomes a block, and that of `fn x -> … end` gets lines of its own. */
function replaceStatements(file: FileFacts, statements: readonly Expr[], code: string): TextEdit {
  const range = commented(file, statements);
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

const lastOf = (operations: readonly Expr[]): Expr => operations.reduce((x, y) => (y.range.end > x.range.end ? y : x));

/** Where the section ends with a transaction, the statements before it move in. */
function joinTransaction(scene: Scene, enclosure: Enclosure, { statements }: Section): Enclosed | undefined {
  const { file, operations, prelude, edits, effects } = enclosure;
  const [earlier, last] = [statements.slice(0, -1), statements.at(-1) as Expr];
  const found = transactionAround(file, lastOf(operations));
  if (!found || !isRepo(found.call) || found.call.range.start !== (last.kind === 'match' ? last.value : last).range.start) return undefined;
  const moved = { start: commented(file, statements).start, end: commented(file, [last]).start };
  const body = commented(file, statementsOf(found.body));
  const isLeftBehind = (e: Expr) => e.kind === 'variable' && !contains(body, e.range) && usesVariableBoundIn(file, e, moved);
  if ([last, ...statementsAfter(file, last)].some((e) => [...descendants(e)].some(isLeftBehind))) return undefined;
  if (!operations.every((e) => contains(moved, e.range) || contains(body, e.range))) return undefined;
  const within = (part: Range) => edits.filter((edit) => contains(part, edit.range));
  const code = [...prelude, codeOf(file, moved, within(moved)) + codeOf(file, body, within(body))].join('\n');
  return {
    edits: [replace(moved, ''), replaceCode(file, body, code), ...asWriter(scene, file, found.call)],
    movesEffect: earlier.some((e) => hasEffect(scene, file, e, effects)),
  };
}

function newTransaction(scene: Scene, enclosure: Enclosure, given: Section): Enclosed | undefined {
  const { file, operations, prelude, edits, effects } = enclosure;
  const { statements } = withExports(file, given);
  const [range, last] = [commented(file, statements), statements.at(-1) as Expr];
  const acts = (e: Expr) => hasEffect(scene, file, e, effects);
  const cut = cutOf({ scene, file, statements, operations, write: lastOf(operations), acts });
  const { value } = cut;
  const inside = [...statements.slice(0, -1), value];
  const isDeferred = (e: Expr) => cut.edits.some(({ range }) => contains(range, e.range));
  if (ignoresFailure(scene, file, inside, (e) => isDeferred(e) || operations.some(({ range }) => contains(e.range, range))))
    return undefined;

  const isInValue = (edit: TextEdit) => contains(value.range, edit.range);
  const all = [...edits, ...cut.edits];
  const ending = replaceCode(file, last.range, codeOf(file, value.range, all.filter(isInValue)));
  const body = [...prelude, codeOf(file, range, value === last ? all : [...all.filter((edit) => !isInValue(edit)), ending])].join('\n');
  const isUsed = value !== last || cut.edits.length > 0 || isResultUsed(file, last);
  const transaction = transactionCode(scene, enclosure, inside, body, isUsed ? cut.results : []);

  const name = freshName(file, last, 'result');
  const isUnwrapped = isUsed && transaction.wrapsResult;
  const code = !isUnwrapped
    ? cut.around(transaction.code, name)
    : last.kind === 'match' && value === last.value && cut.edits.length === 0
      ? assigned(`{:ok, ${codeOf(file, last.pattern.range)}}`, transaction.code)
      : `${assigned(`{:ok, ${name}}`, transaction.code)}\n\n${cut.around(name, name)}`;
  const stays = (e: Expr) => e.kind === 'call' && !cut.edits.some((edit) => overlaps(edit.range, e.range));
  return {
    edits: [replaceStatements(file, statements, code), ...transaction.edits],
    movesEffect: inside.some((statement) => [...descendants(statement)].some((e) => stays(e) && acts(e))),
  };
}

/** Only the last statement can hand variables to what follows a transaction. If another does, the rest of the block runs in it too. */
function withExports(file: FileFacts, section: Section): Section {
  const last = section.statements.at(-1) as Expr;
  const rest = statementsAfter(file, last);
  const bound = { start: section.range.start, end: last.kind === 'match' ? last.range.start : last.range.end };
  return rest.some((e) => usesVariableBoundIn(file, e, bound)) ? sectionWith(file, [...section.statements, ...rest]) : section;
}

interface TransactionCode extends Snippet {
  /** It returns `{:ok, result}`. */
  readonly wrapsResult: boolean;
}

/**
 * An error has to leave by a rollback: after a nested transaction or a constraint has failed, a commit would turn it into `{:error, :rollback}`.
 * But a rollback also aborts the transaction of a caller, which may have gone on after the error. `run` is the code that `body` runs.
 */
export function transactionCode(
  scene: Scene,
  { file, repo, keepsFailedWrites }: Pick<Enclosure, 'file' | 'repo' | 'keepsFailedWrites'>,
  run: readonly Expr[],
  body: string,
  results: readonly Result[],
): TransactionCode {
  const near = run[0] as Expr;
  const name = writtenName(file, near, repo);
  const call = (callee: string, code: string) =>
    isSqlite(scene) && callee.includes('.')
      ? `${callee}(\n  fn ->\n    ${indented(code, '    ')}\n  end,\n  mode: :immediate\n)`
      : `${callee}(fn ->\n  ${indented(code, '  ')}\nend)`;
  const commits = keepsFailedWrites || writesAndFails(scene, file, run);
  const isTagged = results.length > 0 && results.every((kind) => kind === 'ok' || kind === 'error');
  const mayFail = results.some((kind) => kind === 'error' || kind === 'failure');
  const needsRollback = results.includes('unknown') || (mayFail && mayAbort(scene, file, run));
  const joins = mayRunInTransaction(scene, file, near);
  if (!commits && isTagged && (!mayFail || (needsRollback && !joins)) && isBefore(scene.project, 'ecto', '3.13') === false)
    return { code: call(`${name}.transact`, body), edits: [], wrapsResult: false };
  if (commits || !needsRollback) return { code: call(`${name}.transaction`, body), edits: [], wrapsResult: true };
  const rollback = elixir`
    case fun.() do
      error when elem(error, 0) == :error -> ${name}.rollback(error)
      result -> result
    end`;
  const opening = `${assigned('{_status, result}', call(`${name}.transaction`, rollback))}\n\nresult`;
  const joining = elixir`
    if ${name}.in_transaction?() do
      fun.()
    else
      ${opening}
    end`;
  const own = helper(
    file,
    near,
    joins ? ownTransactions.joining : ownTransactions.opening,
    (wanted) => elixir`
      # Returns what \`fun\` returns. An error tuple rolls ${joins ? "back a new transaction, but not the caller's" : 'the transaction back'}.
      defp ${wanted}(fun) do
        ${joins ? joining : opening}
      end`,
  );
  return { code: call(own.code, body), edits: own.edits, wrapsResult: false };
}
