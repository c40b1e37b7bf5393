/** Handles the failure of `:rpc.call` before its result is used, and repairs a `{:badrpc, _}` clause for `:erpc.call`. */

import { runnersOf } from '../../../analysis/calls/call-graph';
import { bindingOf } from '../../../analysis/values/bindings';
import { mayMatch } from '../../../analysis/values/pattern-matching';
import { endsFunction, isStatement, statementOf, statementsAfter } from '../../../analysis/values/result-branches';
import { ancestorsOf, type FileFacts, isInCapture, moduleOf, parentOf, textOf } from '../../../elixir/facts';
import { type Call, type Case, type Expr, type Match, tupleItems } from '../../../elixir/ir';
import { replace } from '../../../lint/edits/basic';
import { clauseOf, codeOf, elixir, insertAfter, losesComment, replaceCode, suggest } from '../../../lint/edits/code';
import { requireLogger } from '../../../lint/edits/definitions';
import { freshName } from '../../../lint/edits/names';
import { passedThrough } from '../../../lint/edits/pipes';
import { addCaseClause, caseOn, failureAt, restOfBlock } from '../../../lint/edits/statements';
import type { Suggestion } from '../../../lint/rule';
import { tabStop } from '../../../lint/suggestion';
import type { ProjectFacts } from '../../../project/project';
import { contains } from '../../../text/positions';
import type { Misuse } from '../analysis/collected-results';
import { continuesAfter, fallbackFor, hasErpc, runsFirst } from './failure-flow';

const handle = 'Handle {:badrpc, reason}';

const failureHead = (call: Call, reason: string): string =>
  call.module === ':rpc' ? `{:badrpc, ${reason}}` : `{tag, ${reason}} when tag in [:badrpc, :badtcp]`;

/** The clause for a failed call, whose result takes the place of `statement`. */
const failureClause = (file: FileFacts, call: Call, statement: Expr): string =>
  `${failureHead(call, 'reason')} -> ${failureAt(file, statement, 'reason', 'Remote call failed: #{inspect(reason)}')}`;

export const badrpcClauseSuggestions = (file: FileFacts, call: Call, branching: Case): readonly Suggestion[] =>
  suggest(handle, addCaseClause(file, branching, failureClause(file, call, branching)));

/** For a result that is used without a `case`. Where the function would raise anyway, `:erpc.call` is the shorter way. */
export function checkedCallSuggestions(file: FileFacts, call: Call, project: ProjectFacts | undefined): readonly Suggestion[] {
  const statement = statementOf(file, call);
  const isMatched = statement.kind === 'match' && statement.value === call;
  if (isMatched && !mayMatch(statement.pattern, ['badrpc', undefined]))
    return runsFirst(file, call, statement) ? returnedFailureSuggestions(file, call, statement) : [];
  const raising =
    textOf(file, call.callee) === ':rpc.call' && hasErpc(project)
      ? suggest('Use :erpc.call, which raises on failure', replace(call.callee, ':erpc.call'))
      : [];
  const failure = failureClause(file, call, statement);
  if (!runsFirst(file, call, statement) || (raising.length > 0 && failure.includes('raise "'))) return raising;
  const rest = restOfBlock(file, statement);
  const parent = parentOf(file, call);
  const bound = parent?.kind === 'match' && parent.pattern.kind === 'variable' ? parent : undefined;
  const name = bound ? codeOf(file, bound.pattern.range) : freshName(file, call, 'value');
  const success =
    isMatched && rest.code
      ? clauseOf(codeOf(file, statement.pattern.range), rest.code)
      : clauseOf(name, codeOf(file, rest.range, [replace((bound ?? call).range, name)]));
  return [...suggest(handle, replaceCode(file, rest.range, caseOn(file, call, [failure, success]))), ...raising];
}

/** A match that already crashes on `{:badrpc, reason}` gains nothing from another exception: the failure is logged and returned. */
function returnedFailureSuggestions(file: FileFacts, call: Call, match: Match): readonly Suggestion[] {
  const last = statementsAfter(file, match).at(-1) ?? match;
  const skipsNode = isInLoopOverNodes(file, call, match);
  if (!skipsNode && (!endsFunction(file, match) || continuesAfter(file, last))) return [];
  const [rest, pattern] = [restOfBlock(file, match), codeOf(file, match.pattern.range)];
  const [reason, result] = [freshName(file, call, 'reason'), freshName(file, call, 'value')];
  const node = skipsNode && call.args[0] ? `to #{${codeOf(file, call.args[0].range)}} ` : '';
  const log = `Logger.error("Remote call ${node}failed: #{inspect(${reason})}")`;
  const failure = clauseOf(failureHead(call, reason), `${log}\n${tabStop(fallbackFor(file, match, reason))}`);
  const success =
    rest.code || match.pattern.kind === 'atom' ? clauseOf(pattern, rest.code || pattern) : clauseOf(`${pattern} = ${result}`, result);
  return suggest(
    skipsNode
      ? 'Log {:badrpc, reason} and skip this node'
      : { title: 'Log {:badrpc, reason} and return an error', caveat: 'Check that the callers handle the error.' },
    ...requireLogger(file, moduleOf(file, call)),
    replaceCode(file, rest.range, caseOn(file, call, [success, failure])),
  );
}

/** Whether the statement stands directly in a loop that binds the node of the call. */
function isInLoopOverNodes(file: FileFacts, { args: [node] }: Call, statement: Expr): boolean {
  const binding = bindingOf(file, node);
  const holder = [...ancestorsOf(file, statement)].find(({ kind }) => kind !== 'block');
  const fn = holder?.kind === 'clause' ? parentOf(file, holder) : undefined;
  const loop = fn ? parentOf(file, fn) : holder;
  const isLoop = loop?.kind === 'for' || (loop?.kind === 'call' && /^(?:each|map)$/.test(loop.name));
  return isLoop && binding?.source.from === 'element' && contains(loop.range, binding.at.range);
}

/** Drops the failures from the collected results before they are used. */
export function skippedFailureSuggestions(file: FileFacts, { over }: Misuse): readonly Suggestion[] {
  if (!over || over.layers.some((layer) => !/^\d/.test(layer)) || isInCapture(file, over.call)) return [];
  const pattern = over.layers.reduceRight((inside, layer) => {
    const [index, length = 0] = layer.split(/[/:]/).map(Number);
    return `{${Array.from({ length }, (_, at) => (at === index ? inside : '_')).join(', ')}}`;
  }, '{:badrpc, _}');
  return suggest(
    { title: 'Leave out the nodes that fail', caveat: 'While a node is down, the result covers only the others.' },
    passedThrough(file, over.call, 0, 'Enum.reject', `&match?(${pattern}, &1)`),
  );
}

/** For `{results, bad_nodes} = :rpc.multicall(…)`. */
export function failedResultsSuggestions(file: FileFacts, call: Call): readonly Suggestion[] {
  const match = parentOf(file, call);
  const results = match?.kind === 'match' ? tupleItems(match.pattern)[0] : undefined;
  if (!match || !results || !isStatement(file, match)) return [];
  const reason = freshName(file, call, 'reason');
  const check = elixir`
    for {:badrpc, ${reason}} <- ${codeOf(file, results.range)} do
      ${tabStop(`raise "Remote call failed: #{inspect(${reason})}"`)}
    end`;
  return suggest('Raise if the function failed on a node', insertAfter(file, match.range, check));
}

/** For a `{:badrpc, _}` pattern on the result of `:erpc.call`. */
export function erpcSuggestions(file: FileFacts, call: Call, pattern: Expr): readonly Suggestion[] {
  const isCaught = runnersOf(file, call).some((runner) => runner === 'catch' || runner === 'rescue');
  const canSwitch = textOf(file, call.callee) === ':erpc.call' && call.args.length >= 4 && !isCaught;
  const switched = canSwitch ? suggest('Use :rpc.call, which returns {:badrpc, reason}', replace(call.callee, ':rpc.call')) : [];
  const branching = parentOf(file, call);
  if (branching?.kind !== 'case' || branching.subject !== call) return switched;
  const { clauses, range } = branching;
  const dead = clauses.find(({ patterns }) => patterns[0] === pattern);
  const others = clauses.filter((clause) => clause !== dead);
  const reason = tupleItems(pattern)[1];
  const kept = clauses.map((clause) => clause.range);
  if (!dead || others.length === 0 || losesComment(file, range, kept)) return switched;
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
  return [...suggest('Catch the error that :erpc.call raises', replaceCode(file, range, code)), ...switched];
}
