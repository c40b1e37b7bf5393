/** Edits that handle a failed `:rpc.call` before its result is used, and that repair a dead `{:badrpc, _}` clause on `:erpc.call`. */

import { enclosingRunnersOf } from '../../../analysis/calls/call-graph';
import { resultsOf } from '../../../analysis/values/data-flow';
import { clauseMatches, mayMatch } from '../../../analysis/values/pattern-matching';
import { isLastStatement, statementOf, statementsAfter, usesOfValue } from '../../../analysis/values/result-branches';
import { type FileFacts, findFunction, functionClauseOf, isInCapture, moduleOf, parentOf, textOf } from '../../../elixir/facts';
import {
  atomOrTagOf,
  type Call,
  type Case,
  calledName,
  containsAtom,
  containsKind,
  type Expr,
  isAtom,
  tagOf,
  tupleItems,
} from '../../../elixir/ir';
import { type Attempt, noEdit } from '../../../lint/edits/attempt';
import { insertAt, replace } from '../../../lint/edits/basic';
import { clauseCode, codeOf, elixir, losesComment, replaceCode, suggestFix, suggestTemplate } from '../../../lint/edits/code';
import { addFunction, requireLogger } from '../../../lint/edits/definitions';
import { freshName } from '../../../lint/edits/names';
import { wrapArgumentInCall, wrapInCall } from '../../../lint/edits/pipes';
import { addCaseClause, caseOnCallCode, restOfBlock } from '../../../lint/edits/statements';
import type { Suggestion } from '../../../lint/rule';
import { tabStop } from '../../../lint/suggestion';
import type { ProjectFacts } from '../../../project/project';
import type { TextEdit } from '../../../text/positions';
import type { Misuse } from '../analysis/collected-results';
import {
  canHoistCall,
  constantResultOf,
  type FailureBranch,
  failureBranchForNewClause,
  failureBranchForStatement,
  failureBranchInNodeLoop,
} from './failure-flow';

const failureClauseHead = (call: Call, reason: string): string =>
  call.module === ':rpc' ? `{:badrpc, ${reason}}` : `{tag, ${reason}} when tag in [:badrpc, :badtcp]`;

const logFailureCode = (reason: string): string => `Logger.error("Remote call failed: #{inspect(${reason})}")`;

/** Builds the "Handle {:badrpc, reason}" suggestion. `build` returns the edit that inserts the new clause. */
function suggestBadrpcClause(
  file: FileFacts,
  call: Call,
  failure: FailureBranch | undefined,
  build: (clause: string) => TextEdit | undefined,
) {
  const reason = freshName(file, call, 'reason');
  if (!failure) return [];
  const isPassedOn = failure.code === tabStop(`{:error, ${reason}}`) && !failure.caveat;
  const body = isPassedOn ? failure.code : `${logFailureCode(reason)}\n${failure.code}`.trimEnd();
  return suggestTemplate(
    { title: 'Handle {:badrpc, reason}', caveat: failure.caveat },
    ...(isPassedOn ? [] : requireLogger(file, moduleOf(file, call))),
    ...failure.edits,
    build(clauseCode(failureClauseHead(call, reason), body)),
  );
}

/**
 * Suggests a `{:badrpc, _}` clause for a `case`. If the function returns no errors, the new clause copies the constant result of the "not
 * found" clause.
 */
export function badrpcClauseSuggestions(file: FileFacts, call: Call, branching: Case, project?: ProjectFacts): Attempt {
  const reason = freshName(file, call, 'reason');
  const miss = branching.clauses.find(({ patterns }) => /^(?:error|nil|undefined|not_found)$/.test(atomOrTagOf(patterns[0]) ?? ''));
  if (miss && resultsOf(miss.body).every((e) => /^Kernel\.(?:raise|exit|throw)$/.test(calledName(e))))
    return noEdit('This clause raises for an error, so the caller may not be meant to go on after a failed call either.', miss);
  const isLast = isLastStatement(file, branching);
  const own =
    failureBranchForNewClause(file, branching, reason, project) ??
    (isLast ? failureBranchInNodeLoop(file, call, branching, reason, project) : undefined);
  const code = own && !own.caveat ? undefined : constantResultOf(file, miss);
  const failure = code ? { code: tabStop(code), edits: [], caveat: 'A node that is down then looks like a miss.' } : own;
  const open = branching.clauses.findIndex((clause) => clauseMatches(clause, ['badrpc', undefined]) !== false);
  return suggestBadrpcClause(file, call, failure, (clause) => addCaseClause(file, branching, clause, open < 0 ? undefined : open));
}

/** Suggests wrapping the call in a `case`, so that the rest of the block runs only on success. */
export function checkedCallSuggestions(file: FileFacts, call: Call, project: ProjectFacts | undefined): Attempt {
  const [statement, reason] = [statementOf(file, call), freshName(file, call, 'reason')];
  if (!canHoistCall(file, call, statement))
    return noEdit('The edit cannot move the call out of this pipe, condition or clause into a `case` of its own.', statement);
  // A final `:ok = call` is an assertion that the code after the loop relies on, so a failed node must not be skipped.
  const isAssertion =
    statement.kind === 'match' && !containsKind(statement.pattern, 'variable') && statementsAfter(file, statement).length === 0;
  const skipped = isAssertion ? undefined : failureBranchInNodeLoop(file, call, statement, reason, project);
  const failure = skipped ?? failureBranchForStatement(file, statement, reason, project);

  const [rest, parent] = [restOfBlock(file, statement), parentOf(file, call)];
  const bound = parent?.kind === 'match' && parent.pattern.kind === 'variable' ? parent : undefined;
  const name = bound ? codeOf(file, bound.pattern.range) : freshName(file, call, 'value');
  const pattern = statement.kind === 'match' && statement.value === call ? statement.pattern : undefined;
  const head = pattern && codeOf(file, pattern.range);
  const success = !head
    ? clauseCode(name, codeOf(file, rest.range, [replace((bound ?? call).range, name)]))
    : rest.code || bound || pattern.kind === 'atom'
      ? clauseCode(head, rest.code || head)
      : clauseCode(`${head} = ${name}`, name);
  const isOpen = mayMatch(pattern, ['badrpc', undefined]);
  return suggestBadrpcClause(file, call, failure, (clause) =>
    replaceCode(file, rest.range, caseOnCallCode(file, call, isOpen ? [clause, success] : [success, clause])),
  );
}

/** Whether the remote function is named like a predicate: `ready?` or `is_ready`. */
export const callsRemotePredicate = ({ args }: Call): boolean => args.some((arg) => arg.kind === 'atom' && /\?$|^is_/.test(arg.value));

/** Makes a failed call of a predicate count as `false`. */
function comparedWithTrue(file: FileFacts, call: Call): readonly TextEdit[] {
  const parent = parentOf(file, call);
  const { start, end } = call.range;
  if (parent?.kind === 'unary' && parent.range.end === end && parentOf(file, parent)?.kind !== 'unary')
    return [replace({ start: parent.range.start, end: start }, ''), insertAt(end, ' != true')];
  const isTight = parent?.kind === 'unary' || /&\s*$/.test(file.text.slice(Math.max(0, start - 2), start).replace('&&', ''));
  const isPiped = parent?.kind === 'call' && parent.piped && parent.args[0] === call;
  return isTight || isPiped ? [insertAt(start, '('), insertAt(end, ' == true)')] : [insertAt(end, ' == true')];
}

/** Returns suggestions for a result that is tested for truthiness. */
export const truthinessSuggestions = (file: FileFacts, call: Call): readonly Suggestion[] =>
  callsRemotePredicate(call)
    ? suggestFix(
        { title: 'Compare with true', caveat: 'Check that the remote function returns a boolean.' },
        ...comparedWithTrue(file, call),
      )
    : fallbackSuggestions(file, call, needsBoolean(file, call) ? 'false' : 'nil');

/** Whether the fallback must be a boolean: `and`, `or` and `not` raise on `nil`, and so may a predicate's callers. */
const needsBoolean = (file: FileFacts, call: Call): boolean =>
  functionClauseOf(file, call)?.def.name.endsWith('?') ||
  usesOfValue(file, call).some((use) => use.kind === 'operand' && 'operator' in use.by && ['and', 'or', 'not'].includes(use.by.operator));

/** Passes the result through a function that logs a failure and returns `fallback` for it. */
export function fallbackSuggestions(file: FileFacts, call: Call, fallback: 'nil' | 'false' | '[]'): readonly Suggestion[] {
  const module = moduleOf(file, call);
  const first = module && findFunction(module, 'result_or', 2)?.clauses[0]?.clause;
  const isThere = call.module === ':rpc' ? tagOf(first?.patterns[0]) === 'badrpc' : first?.guard && containsAtom(first.guard, 'badtcp');
  const name = isThere ? 'result_or' : freshName(file, call, 'result_or');
  const [pattern, guard] = failureClauseHead(call, 'reason').split(/(?= when )/);
  const helper = elixir`
    defp ${name}(${pattern ?? ''}, fallback)${guard ?? ''} do
      ${logFailureCode('reason')}
      fallback
    end

    defp ${name}(result, _fallback), do: result`;
  const added = isThere ? [] : [...requireLogger(file, moduleOf(file, call)), addFunction(file, call, helper)];
  return suggestTemplate(`Log a failed call and take it for ${fallback}`, wrapInCall(file, call, name, tabStop(fallback)), ...added);
}

const skipFailedNodesLabel = { title: 'Leave out the nodes that fail', caveat: 'While a node is down, the result covers only the others.' };

/** Drops the failures from the collected results before they are used. */
export function collectedResultFilterSuggestions(file: FileFacts, call: Call, { over, by }: Misuse): Attempt {
  if (!over && calledName(by) === 'Enum.flat_map') return fallbackSuggestions(file, call, '[]');
  if (!over || over.layers.some((layer) => !/^\d/.test(layer)) || isInCapture(file, over.call))
    return noEdit('The edit can leave out failures only from a list of plain results or tuples, just before it is used.', by);
  const pattern = over.layers.reduceRight((inside, layer) => {
    const [index, length = 0] = layer.split(/[/:]/).map(Number);
    return `{${Array.from({ length }, (_, at) => (at === index ? inside : '_')).join(', ')}}`;
  }, '{:badrpc, _}');
  return suggestTemplate(skipFailedNodesLabel, wrapArgumentInCall(file, over.call, 0, 'Enum.reject', `&match?(${pattern}, &1)`));
}

/**
 * Suggests filtering failures out of `:rpc.multicall` results. Only for `sum`, `concat` and `join`: a use that needs at least one result
 * could still crash.
 */
export function multicallFilterSuggestions(file: FileFacts, use: Expr): Attempt {
  const by = parentOf(file, use);
  if (by?.kind !== 'call' || !/^(?:sum|concat|join)$/.test(by.name) || isInCapture(file, by))
    return noEdit('This use may need a reply from each node, so failures cannot just be left out.', use);
  return suggestTemplate(skipFailedNodesLabel, wrapArgumentInCall(file, by, 0, 'Enum.reject', '&match?({:badrpc, _}, &1)'));
}

/** Returns suggestions for a `{:badrpc, _}` pattern on the result of `:erpc.call`. */
export function erpcSuggestions(file: FileFacts, call: Call, pattern: Expr): readonly Suggestion[] {
  const isCaught = enclosingRunnersOf(file, call).some((runner) => runner === 'catch' || runner === 'rescue');
  const canSwitch = textOf(file, call.callee) === ':erpc.call' && call.args.length >= 4 && !isCaught;
  const switched = canSwitch ? suggestFix('Use :rpc.call, which returns {:badrpc, reason}', replace(call.callee, ':rpc.call')) : [];
  const branching = parentOf(file, call);
  if (branching?.kind !== 'case' || branching.subject !== call) return switched;
  const { clauses, range } = branching;
  const dead = clauses.find(({ patterns }) => patterns[0] === pattern);
  const others = clauses.filter((clause) => clause !== dead);
  const reason = tupleItems(pattern)[1];
  const kept = clauses.map((clause) => clause.range);
  if (!dead || others.length === 0 || losesComment(file, range, kept)) return switched;
  if (others.some(({ patterns: [other] }) => other && containsAtom(other, 'badrpc'))) return switched;
  const remaining = others.map((clause) => codeOf(file, clause.range).trimEnd()).join('\n');
  if (isCaught) {
    const code = elixir`
      case ${codeOf(file, call.range)} do
        ${remaining}
      end`;
    return suggestFix('Remove the dead clause', replaceCode(file, range, code));
  }
  if (!reason || dead.guard || (reason.kind !== 'variable' && !isAtom(reason, 'nodedown') && !isAtom(reason, 'timeout'))) return switched;
  const head = `:error, {:erpc, ${isAtom(reason, 'nodedown') ? ':noconnection' : textOf(file, reason.range)}}`;
  const code = elixir`
    try do
      ${codeOf(file, call.range)}
    catch
      ${codeOf(file, dead.range, [replace(pattern.range, head)]).trimEnd()}
    else
      ${remaining}
    end`;
  return [...suggestFix('Catch the error that :erpc.call raises', replaceCode(file, range, code)), ...switched];
}
