/** Moves calls out of a transaction, or to after a write, so that they run once the change is visible. */

import { findInExpr } from '../../../analysis/calls/call-graph';
import type { Code } from '../../../analysis/summaries/project-code';
import { bindingCreatedBy, bindingsUsedIn } from '../../../analysis/values/bindings';
import { dependenciesOf } from '../../../analysis/values/data-flow';
import { statementConsistsOf, statementOf, statementsAfter } from '../../../analysis/values/result-branches';
import { ancestorsOf, enclosing, type FileFacts, groupBy, onceFor, parentOf, textOf } from '../../../elixir/facts';
import { type Call, containsKind, descendants, type Expr, isUnderscored, statementsOf, tagOf } from '../../../elixir/ir';
import { replace } from '../../../lint/edits/basic';
import { assignmentCode, codeOf, doBlock, losesComment, replaceCode, suggestToLab, tupleCode } from '../../../lint/edits/code';
import { freshName } from '../../../lint/edits/names';
import { removeStatement } from '../../../lint/edits/statements';
import type { Suggestion } from '../../../lint/rule';
import { contains, type Range, type TextEdit } from '../../../text/positions';
import { variableNamesIn } from '../analysis/cache-keys';
import { isRepoCall, rowWriteSearch } from '../analysis/commits';
import type { EditScope } from './locking/scope';
import { relyingOnEcto } from './repo-functions';

/**
 * Suggests running the statements `moved` after the commit. `body` is the transaction function or `Ecto.Multi` step that contains them.
 * Empty if they write rows themselves.
 */
export function afterCommitSuggestions(scene: EditScope, file: FileFacts, body: Expr, moved: readonly Call[]): readonly Suggestion[] {
  const { code } = scene.project;
  const statements = statementsOf(body);
  const holder = enclosing(file, body, 'call');
  const kept = statements.filter((e) => !moved.includes(e as Call));
  if (!holder || kept.length === 0 || moved.some((call) => !statements.includes(call) || findInExpr(rowWriteSearch, code, file, call)))
    return [];
  if (moved.some((call) => isReboundIn(file, call, statementsAfter(file, call)))) return [];
  const move = isRepoCall(holder) ? moveOutOfTransactionFn(file, holder, statements, moved) : moveOutOfMulti(file, holder, kept);
  const statement = move && statementOf(file, move.transaction);
  if (!statement || !statementConsistsOf(statement, move.transaction)) return [];
  const { transaction, edits, pattern, returned } = move;
  const calls = moved.map(({ range }) => codeOf(file, range));
  const then = returned ? [...calls, returned] : [...calls.slice(0, -1), `{:ok, ${calls.at(-1)}}`];
  const result = freshName(file, transaction, 'result');
  const continued = doBlock(`with {:ok, ${pattern}} <- ${result}`, then.join('\n'));
  const rest = statement.kind === 'match' ? assignmentCode(codeOf(file, statement.pattern.range), continued) : continued;
  const rewritten = `${assignmentCode(result, codeOf(file, transaction.range, edits))}\n\n${rest}`;
  return relyingOnEcto(scene, file, [transaction], suggestToLab('Move it after the commit', replaceCode(file, statement.range, rewritten)));
}

/**
 * After `edits`, the transaction returns `{:ok, pattern}`. `returned` is code for the overall result; if absent, the last moved call
 * provides it.
 */
type TransactionRewrite = {
  readonly transaction: Call;
  readonly edits: readonly TextEdit[];
  readonly pattern: string;
  readonly returned?: string;
};

/** Whether the statements rebind a variable that the call uses. */
function isReboundIn(file: FileFacts, call: Call, statements: readonly Expr[]): boolean {
  const names = variableNamesIn(call);
  const patterns = statements.flatMap((e) => (e.kind === 'match' ? [...descendants(e.pattern)] : []));
  return patterns.some((e) => e.kind === 'variable' && names.has(e.name) && bindingCreatedBy(file, e));
}

function moveOutOfTransactionFn(
  file: FileFacts,
  transaction: Call,
  statements: readonly Expr[],
  moved: readonly Call[],
): TransactionRewrite | undefined {
  if (transaction.name !== 'transaction') return undefined;
  const last = statements.at(-1) as Expr;
  const boundInside = (call: Call) =>
    bindingsUsedIn(file, call).filter(({ at }) => contains(transaction.range, at.range) && !contains(call.range, at.range));
  const names = [...new Set(moved.flatMap(boundInside).map(({ name }) => name))];
  const isLastMoved = moved.includes(last as Call);
  const earlier = moved
    .filter((call) => call !== last)
    .map((call) => ({ start: call.range.start, end: (statementsAfter(file, call)[0] as Expr).range.start }));
  if (earlier.some((range) => losesComment(file, range))) return undefined;
  const edits = earlier.map((range) => replace(range, ''));
  if (isLastMoved) {
    const final = statements.filter((e) => !moved.includes(e as Call)).at(-1) as Expr;
    const tail = { start: final.range.end, end: last.range.end };
    if (losesComment(file, tail)) return undefined;
    const bindsAll = final.kind === 'match' && textOf(file, final.pattern.range) === tupleCode(names);
    const body = bindsAll ? codeOf(file, final.value.range) : codeOf(file, final.range) + (names.length > 0 ? `\n${tupleCode(names)}` : '');
    const ending = replaceCode(file, { start: final.range.start, end: tail.end }, body);
    const before = edits.filter(({ range }) => range.start < final.range.start);
    return { transaction, edits: [...before, ending], pattern: names.length > 0 ? tupleCode(names) : '_' };
  }
  const value = freshName(file, last, 'value');
  const returned = codeOf(file, last.range);
  if (names.length === 0 || tupleCode(names) === returned) {
    const bound = names.length === 0 ? value : returned;
    return { transaction, edits, pattern: bound, returned: `{:ok, ${bound}}` };
  }
  const ending = replaceCode(file, last.range, `${assignmentCode(value, returned)}\n${tupleCode([value, ...names])}`);
  return { transaction, edits: [...edits, ending], pattern: tupleCode([value, ...names]), returned: `{:ok, ${value}}` };
}

/** Removes an `Ecto.Multi` step that contains only the moved calls. Undefined if its result may be read. */
function moveOutOfMulti(file: FileFacts, step: Call, kept: readonly Expr[]): TransactionRewrite | undefined {
  const [multi, name, fun] = step.args;
  const [repo, changes] = fun?.kind === 'fn' ? (fun.clauses[0]?.patterns ?? []) : [];
  const transaction = [...ancestorsOf(file, step)].find((e): e is Call => e.kind === 'call' && isRepoCall(e) && e.name === 'transaction');
  const isConstant = kept.length === 1 && tagOf(kept[0]) === 'ok' && !containsKind(kept[0] as Expr, 'call');
  if (!multi || !changes || !transaction || !step.piped || !isConstant || name?.kind !== 'atom' || !isUnderscored(repo)) return undefined;
  const range = { start: multi.range.end, end: step.range.end };
  const isRead = (atomsAndFieldsByName(file).get(name.value)?.length ?? 0) > 1;
  if (isRead || losesComment(file, range)) return undefined;
  return { transaction, edits: [replace(range, '')], pattern: codeOf(file, changes.range), returned: freshName(file, step, 'result') };
}

const atomsAndFieldsByName = onceFor((file: FileFacts) =>
  groupBy(file.exprs, (e) => (e.kind === 'atom' ? e.value : e.kind === 'field' ? e.name : '')),
);

/** Suggests moving the cache invalidation to after the statement that contains the write. */
export function afterWriteSuggestions(code: Code, file: FileFacts, clear: Call, write: Call): readonly Suggestion[] {
  // An invalidation that uses an earlier write's result already follows its own write. Moving it would only hide the finding.
  const inputs = clear.args.flatMap((arg) => [...dependenciesOf(file, arg)]);
  if (inputs.some((e) => e.kind === 'call' && findInExpr(rowWriteSearch, code, file, e))) return [];
  const later = statementsAfter(file, clear);
  const index = later.findIndex(({ range }) => contains(range, write.range));
  const statement = later[index];
  const removal = removeStatement(file, clear);
  if (!statement || !removal) return [];
  const [call, result] = [codeOf(file, clear.range), freshName(file, clear, 'result')];
  const isSubject = statement.kind === 'case' && parentOf(file, write) === statement;
  if (isReboundIn(file, clear, later.slice(0, isSubject ? index : index + 1))) return [];
  const first = (range: Range) => `${assignmentCode(result, codeOf(file, range))}\n${call}`;
  const moved = isSubject
    ? `${first(write.range)}\n\n${codeOf(file, statement.range, [replace(write.range, result)])}`
    : index === later.length - 1
      ? `${first(statement.range)}\n${result}`
      : `${codeOf(file, statement.range)}\n${call}`;
  return suggestToLab('Clear the cache after the write', removal, replaceCode(file, statement.range, moved));
}
