/** Handles the failure of `:rpc.call` before its result is used, and repairs a `{:badrpc, _}` clause for `:erpc.call`. */

import { isStatement } from '../../../analysis/answers';
import { runnersOf } from '../../../analysis/linking';
import { ancestorsOf, type FileFacts, parentOf, textOf } from '../../../elixir/facts';
import type { Call, Case, Expr } from '../../../elixir/ir';
import { insertAt, replace } from '../../../lint/fix';
import {
  addCaseClause,
  caseOn,
  clauseOf,
  codeOf,
  elixir,
  endOfLastLine,
  failureAt,
  freshName,
  losesComment,
  replaceCode,
  restOfBlock,
  statementOf,
  suggest,
} from '../../../lint/rewrite';
import type { Suggestion } from '../../../lint/rule';
import { tabStop } from '../../../lint/suggestion';
import { indentationAt } from '../../../text/positions';

const handle = 'Handle `{:badrpc, reason}` (choose the result)';

/** The clause for a failed call, whose result takes the place of `statement`. */
function failureClause(file: FileFacts, call: Call, statement: Expr): string {
  const head = call.module === ':rpc' ? '{:badrpc, reason}' : '{tag, reason} when tag in [:badrpc, :badtcp]';
  return `${head} -> ${failureAt(file, statement, 'reason', 'Remote call failed: #{inspect(reason)}')}`;
}

export const badrpcClauseSuggestions = (file: FileFacts, call: Call, branching: Case): readonly Suggestion[] =>
  suggest(handle, addCaseClause(file, branching, failureClause(file, call, branching)));

/** For a result that is used without a `case`. Where the function would raise anyway, `:erpc.call` is the shorter way. */
export function checkedCallSuggestions(file: FileFacts, call: Call): readonly Suggestion[] {
  const raising =
    textOf(file, call.callee) === ':rpc.call'
      ? suggest('Use `:erpc.call`, which raises on failure', replace(call.callee, ':erpc.call'))
      : [];
  const statement = statementOf(file, call);
  const failure = failureClause(file, call, statement);
  if (!runsFirst(file, call, statement) || (raising.length > 0 && failure.includes('raise "'))) return raising;
  const rest = restOfBlock(file, statement);
  const isMatched = statement.kind === 'match' && statement.value === call;
  if (isMatched && statement.pattern.kind === 'atom' && failure.includes('raise "')) {
    const expected = codeOf(file, statement.pattern.range);
    return suggest(handle, replaceCode(file, statement.range, caseOn(file, call, [clauseOf(expected, expected), failure])));
  }
  const parent = parentOf(file, call);
  const bound = parent?.kind === 'match' && parent.pattern.kind === 'variable' ? parent : undefined;
  const name = bound ? codeOf(file, bound.pattern.range) : freshName(file, call, 'value');
  const success =
    isMatched && rest.code
      ? clauseOf(codeOf(file, statement.pattern.range), rest.code)
      : clauseOf(name, codeOf(file, rest.range, [replace((bound ?? call).range, name)]));
  return [...suggest(handle, replaceCode(file, rest.range, caseOn(file, call, [failure, success]))), ...raising];
}

/** Whether the call can be taken out of its statement: it always runs, and needs nothing that the statement binds. */
function runsFirst(file: FileFacts, call: Call, statement: Expr): boolean {
  const holder = parentOf(file, statement);
  const fn = holder?.kind === 'clause' ? parentOf(file, holder) : undefined;
  if (fn?.kind === 'fn' && fn.capture) return false;
  let below: Expr = call;
  for (const above of ancestorsOf(file, call)) {
    if (below === statement) break;
    const isOptional = above.kind === 'binary' && /^(?:&&|\|\||and|or)$/.test(above.operator) && above.right === below;
    const isPipedOn = above.kind === 'call' && above.piped && textOf(file, above.range).includes('\n');
    if (isOptional || isPipedOn || /^(?:with|for|clause|fn)$/.test(above.kind)) return false;
    below = above;
  }
  return true;
}

/** For `{results, bad_nodes} = :rpc.multicall(…)`. */
export function failedResultsSuggestions(file: FileFacts, call: Call): readonly Suggestion[] {
  const match = parentOf(file, call);
  const results = match?.kind === 'match' && match.pattern.kind === 'tuple' ? match.pattern.items[0] : undefined;
  if (!match || !results || !isStatement(file, match)) return [];
  const reason = freshName(file, call, 'reason');
  const check = elixir`
    for {:badrpc, ${reason}} <- ${codeOf(file, results.range)} do
      ${tabStop(`raise "Remote call failed: #{inspect(${reason})}"`)}
    end`;
  const lines = `\n${check}`.replaceAll('\n', `\n${indentationAt(file.text, match.range.start)}`);
  return suggest('Raise if the function failed on a node', insertAt(endOfLastLine(file, match.range), lines));
}

/** For a `{:badrpc, _}` pattern on the result of `:erpc.call`. */
export function erpcSuggestions(file: FileFacts, call: Call, pattern: Expr): readonly Suggestion[] {
  const isCaught = runnersOf(file, call).some((runner) => runner === 'catch' || runner === 'rescue');
  const canSwitch = textOf(file, call.callee) === ':erpc.call' && call.args.length >= 4 && !isCaught;
  const switched = canSwitch ? suggest('Use `:rpc.call`, which returns `{:badrpc, reason}`', replace(call.callee, ':rpc.call')) : [];
  const branching = parentOf(file, call);
  if (branching?.kind !== 'case' || branching.subject !== call) return switched;
  const { clauses, range } = branching;
  const dead = clauses.find(({ patterns }) => patterns[0] === pattern);
  const others = clauses.filter((clause) => clause !== dead);
  const reason = pattern.kind === 'tuple' ? pattern.items[1] : undefined;
  if (
    !dead ||
    others.length === 0 ||
    losesComment(
      file,
      range,
      clauses.map((clause) => clause.range),
    )
  )
    return switched;
  if (others.some(({ patterns: [other] }) => other && textOf(file, other.range).includes(':badrpc'))) return switched;
  const remaining = others.map((clause) => codeOf(file, clause.range).trimEnd()).join('\n');
  if (isCaught) {
    const code = elixir`
      case ${codeOf(file, call.range)} do
        ${remaining}
      end`;
    return suggest('Remove the dead clause', replaceCode(file, range, code));
  }
  if (!reason || dead.guard || (reason.kind !== 'variable' && !/^:(?:nodedown|timeout)$/.test(textOf(file, reason.range)))) return switched;
  const head = `:error, {:erpc, ${textOf(file, reason.range).replace(':nodedown', ':noconnection')}}`;
  const code = elixir`
    try do
      ${codeOf(file, call.range)}
    catch
      ${codeOf(file, dead.range, [replace(pattern.range, head)]).trimEnd()}
    else
      ${remaining}
    end`;
  return [...suggest('Catch the error that `:erpc.call` raises', replaceCode(file, range, code)), ...switched];
}
