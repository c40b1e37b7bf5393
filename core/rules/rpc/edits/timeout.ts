/** Adds a timeout to a remote call, where a call that times out then fails visibly. */

import { codeAround } from '../../../analysis/summaries/project-code';
import { exprsRunBy } from '../../../analysis/values/data-flow';
import { numberOf } from '../../../analysis/values/evaluation/evaluate';
import { isLogging } from '../../../analysis/values/logging';
import { clauseMatches, mayMatch, patternHasTag, type Shape } from '../../../analysis/values/pattern-matching';
import { isStatement, resultOccurrencesOf, usesOfValue } from '../../../analysis/values/result-branches';
import { enclosing, type FileFacts, moduleOf, parentOf, textOf } from '../../../elixir/facts';
import {
  atomOrTagOf,
  type Call,
  type Case,
  type Clause,
  type Expr,
  hasPart,
  isAtom,
  isUnderscored,
  labelOf,
  tupleItems,
} from '../../../elixir/ir';
import { libraryFunctionOf } from '../../../libraries/functions';
import { appendArgument, insertAt, replace } from '../../../lint/edits/basic';
import {
  assignmentCode,
  clauseCode,
  codeOf,
  elixir,
  insertAfter,
  replaceCode,
  spliceArguments,
  suggestTemplate,
} from '../../../lint/edits/code';
import { requireLogger } from '../../../lint/edits/definitions';
import { freshName } from '../../../lint/edits/names';
import { defaultTimeout, placeholderValue } from '../../../lint/edits/settings';
import { addCaseClause } from '../../../lint/edits/statements';
import type { Suggestion } from '../../../lint/rule';
import { tabStop } from '../../../lint/suggestion';
import type { ProjectFacts } from '../../../project/project';
import { optionsWithoutTimeout } from '../../../project/usage/remote';
import { contains, overlaps, type TextEdit } from '../../../text/positions';
import { constantResultOf, failureBranchForNewClause, hasErpc, returnsError } from './failure-flow';
import { type FailureScope, handlesAsFailure, isKept, isRaiseVisible, isResultVisible } from './visible-failure';

/** Returns the call's arguments without the trailing timeout or options of `:erpc`. */
const argsWithoutOptions = ({ module, args }: Call): readonly Expr[] =>
  module === ':erpc' && [3, 5].includes(args.length) ? args.slice(0, -1) : args;

/** The name of the function that runs on the other node. */
function remoteFunctionOf(call: Call): string {
  const name = argsWithoutOptions(call).at(-2);
  return name?.kind === 'atom' ? name.value : '';
}

/** Whether the remote function has `alive` in its name. A timeout must then not be taken to mean that the process is dead. */
const checksLiveness = (call: Call): boolean => /alive/.test(remoteFunctionOf(call));

/** Whether the caller chooses the remote function, so that no single timeout fits. */
function hasDynamicRemoteFunction(call: Call): boolean {
  const work = argsWithoutOptions(call);
  const [, name, last] = work.slice(-3);
  return call.name !== 'multi_call' && work.length > 2 && name?.kind !== 'atom' && last?.kind !== 'fn';
}

const isLongNumber = (file: FileFacts, e: Expr): boolean => (numberOf(file, e) ?? 0) >= 5_000;

/** Whether the remote work seems to have a timeout of its own, which the default may cut short. */
function mayWaitLonger(file: FileFacts, call: Call): boolean {
  const isLong = (e: Expr): boolean => {
    if (numberOf(file, e) === undefined) return isAtom(e, 'infinity') || ('name' in e && /timeout/.test(labelOf(e)));
    const field = enclosing(file, e, 'pair', 'fn');
    const isOtherField = field?.kind === 'pair' && contains(call.range, field.range) && !/timeout/.test(labelOf(field.key));
    return isLongNumber(file, e) && !isOtherField;
  };
  return hasPartInWork(call, isLong);
}

const hasPartInWork = (call: Call, test: (e: Expr) => boolean): boolean =>
  argsWithoutOptions(call)
    .slice(-1)
    .some((work) => hasPart(work, test));

/** Replaces the `:infinity` of a `GenServer.call/3`. */
export function finiteTimeoutSuggestions(file: FileFacts, call: Call, project: ProjectFacts | undefined): readonly Suggestion[] {
  const [, message, infinity] = call.args;
  const scope = { code: codeAround(file, project), file };
  if (!infinity || !atomOrTagOf(message) || !isRaiseVisible(scope, call, 'exit', ['timeout', undefined])) return [];
  const { code, request } = defaultTimeout;
  return suggestTemplate({ title: 'Exit after a timeout', caveat: request }, replace(infinity.range, code));
}

/**
 * Suggests a timeout for the first of `calls`, and for each other one where it fails visibly: they share a caller, which can hang as long as
 * one of them has none.
 */
export function timeoutSuggestions(file: FileFacts, calls: readonly Call[], project: ProjectFacts | undefined): readonly Suggestion[] {
  if (calls.some((call) => hasDynamicRemoteFunction(call) || mayWaitLonger(file, call))) return [];
  // A large number under any key may still be a duration, so the template then guesses no timeout.
  const { code, request } = calls.some((call) => hasPartInWork(call, (e) => isLongNumber(file, e)))
    ? placeholderValue(file, project, 'rpc_timeout', 'a timeout in milliseconds that is longer than the remote work')
    : defaultTimeout;
  const [own, ...others] = calls.map((call) => suggestTimeoutForCall(file, call, code, project)[0]);
  if (!own) return [];
  const each = [own, ...others.filter((one) => one !== undefined)];
  const isWhole = each.length === calls.length;
  // Deduplicate the edits: several calls may add the same `require` or `catch` clause.
  const edits = [...new Map(each.flatMap(({ edits }) => edits).map((edit) => [JSON.stringify(edit), edit])).values()];
  const isApart = edits.every((edit) => edits.every((other) => other === edit || !overlaps(edit.range, other.range)));
  const remaining = isWhole ? [] : ['Another call of this caller still has no timeout.'];
  const caveat = [request, ...new Set(each.flatMap((one) => one.caveat ?? [])), ...remaining].join(' ');
  if (each.length === 1) return each.map((one) => ({ ...one, caveat }));
  const title = isWhole ? 'Add a timeout to each call of this caller' : 'Add a timeout to some calls of this caller';
  return isApart ? suggestTemplate({ title, caveat }, ...edits) : [];
}

function suggestTimeoutForCall(file: FileFacts, call: Call, timeout: string, project: ProjectFacts | undefined): readonly Suggestion[] {
  const title = 'Add a timeout';
  const added = withTimeout(file, call, timeout);
  if (!added) return [];
  const known = libraryFunctionOf(call);
  const scope = { code: codeAround(file, project), file };
  const raisesVisibly = () => isRaiseVisible(scope, call, 'error', ['erpc', 'timeout']);
  if (known?.failures)
    return isResultVisible(scope, call, known.failures) ? suggestTemplate(title, added) : raiseForSlowNodes(scope, call, added);
  if (!known?.badrpc) {
    if (!raisesVisibly()) return [];
    const caught = catchTimeout(scope, call);
    return caught
      ? suggestTemplate(handledTimeoutTitle, added, caught)
      : suggestTemplate({ title, caveat: 'The call raises when it times out.' }, added);
  }
  if (isTakenForData(file, call) && hasErpc(project) && textOf(file, call.callee) === ':rpc.call' && added.range.start > call.callee.end)
    return raisesVisibly() ? suggestTemplate('Add a timeout and raise if the call fails', replace(call.callee, ':erpc.call'), added) : [];
  if (isPassedOnUnchecked(file, call) || (checksLiveness(call) && !isReturned(file, call))) return [];
  const branching = usesOfValue(file, call).flatMap((use) => (use.kind === 'matched' && use.at.kind === 'case' ? use.at : []))[0];
  const index = branching && timeoutClauseIndex(branching);
  const caveat = branching ? undefined : 'Handle `{:badrpc, :timeout}`, which the call can now return.';
  if (!branching || index === undefined)
    return isResultVisible(scope, call, ['badrpc', 'timeout']) ? suggestTemplate({ title, caveat }, added) : [];

  const whenDown = clauseFor(branching, ['badrpc', 'nodedown']);
  const same = whenDown && handlesAsFailure(scope, branching, whenDown) ? constantResultOf(file, whenDown) : undefined;
  const branch = failureBranchForNewClause(file, branching, ':timeout', project);
  // A `{:noreply, state}` would drop the timeout.
  const failure = branch?.code.includes(':timeout') && isKept(scope, branching) ? branch : undefined;
  const result = failure && !failure.caveat ? failure : same ? { code: tabStop(same), edits: [] } : failure;
  return result
    ? suggestTemplate(
        handledTimeoutTitle,
        added,
        ...result.edits,
        addCaseClause(file, branching, clauseCode('{:badrpc, :timeout}', result.code), index),
      )
    : [];
}

/**
 * Makes a timeout raise where `{replies, _}` would drop it. A node that is down is still skipped. Only for `:rpc.multicall`: the bad nodes
 * of `multi_call` include connected ones that lack the server.
 */
function raiseForSlowNodes(scope: FailureScope, call: Call, timeout: TextEdit): readonly Suggestion[] {
  const { file } = scope;
  const match = parentOf(file, call);
  if (call.module !== ':rpc' || match?.kind !== 'match' || !isStatement(file, match)) return [];
  const discarded = tupleItems(match.pattern, 2)[1];
  if (!discarded || !isUnderscored(discarded) || !isRaiseVisible(scope, call, 'error')) return [];
  const [bad, slow] = [freshName(file, call, 'bad_nodes'), freshName(file, call, 'slow_nodes')];
  const check = elixir`
    ${slow} = Enum.filter(${bad}, &(&1 in Node.list([:this, :connected])))
    if ${slow} != [], do: raise("Timeout on #{inspect(${slow})}")`;
  return suggestTemplate(
    'Add a timeout and raise if a node is slow',
    replace(discarded.range, bad),
    timeout,
    insertAfter(file, match.range, check),
  );
}

const handledTimeoutTitle = 'Add a timeout and handle it';

const clauseFor = ({ clauses }: Case, value: Shape): Clause | undefined => clauses.find((clause) => clauseMatches(clause, value) !== false);

/**
 * Whether the result is bound to a variable that is used only in lists or as an argument of Erlang or `Enum` functions, which would treat
 * `{:badrpc, :timeout}` as data.
 */
function isTakenForData(file: FileFacts, call: Call): boolean {
  const [, , ...uses] = resultOccurrencesOf(file, call);
  const takesData = (by: Expr | undefined) => by?.kind === 'list' || (by?.kind === 'call' && /^(?::|Enum$)/.test(by.module ?? ''));
  return uses.length > 0 && uses.every((use) => takesData(parentOf(file, use)));
}

/**
 * Whether the result is never matched, and is passed to a function that is not seen to mention `:badrpc`. That function would treat
 * `{:badrpc, :timeout}` as data.
 */
function isPassedOnUnchecked(file: FileFacts, call: Call): boolean {
  const uses = usesOfValue(file, call);
  const takesData = (by: Expr): boolean => by.kind === 'call' && by.module !== 'Kernel' && !isLogging(by) && !namesAtom(file, by, 'badrpc');
  return !uses.some(({ kind }) => kind === 'matched') && uses.some((use) => use.kind === 'operand' && takesData(use.by));
}

const namesAtom = (file: FileFacts, code: Expr, atom: string): boolean => exprsRunBy(file, [code]).some((e) => isAtom(e, atom));

/** Adds a clause for `{:erpc, :timeout}` to an enclosing `catch` that returns `{:error, _}` for other failures but misses this one. */
function catchTimeout(scope: FailureScope, call: Call): TextEdit | undefined {
  const { file } = scope;
  const around = enclosing(file, call, 'try', 'fn');
  const last =
    around?.kind === 'try' && around.rescue.length === 0 && contains(around.body.range, call.range) ? around.catch.at(-1) : undefined;
  if (around?.kind !== 'try' || !last) return undefined;
  const isCaught = around.catch.some(
    ({ patterns: [kind, reason] }) => reason && mayMatch(kind, 'error') && mayMatch(reason, ['erpc', 'timeout']),
  );
  return isCaught || !around.catch.some(returnsError) || !isKept(scope, around)
    ? undefined
    : insertAfter(file, last.range, `:error, {:erpc, :timeout} -> ${tabStop('{:error, :timeout}')}`);
}

const isReturned = (file: FileFacts, call: Call): boolean => usesOfValue(file, call).every(({ kind }) => kind === 'returned');

function withTimeout(file: FileFacts, call: Call, timeout: string): TextEdit | undefined {
  const { args } = call;
  const options = optionsWithoutTimeout(file, call);
  if (options?.kind === 'map') {
    const pair = options.pairs.some(({ range }) => file.text.slice(range.start, range.end).includes('=>')) ? ':timeout =>' : 'timeout:';
    return insertAt(options.range.start + '%{'.length, `${pair} ${timeout}${options.pairs.length > 0 ? ', ' : ''}`);
  }
  if (call.name !== 'multi_call' || args.length > 2)
    return appendArgument(file, call, timeout, '')?.edits[0] ?? spliceArguments(file, call, args.length, 0, [timeout]);
  // Only `multi_call/4` takes a timeout, so the node list must be added too.
  const all = ['[node() | Node.list()]', ...args.map((arg) => codeOf(file, arg.range)), timeout];
  return spliceArguments(file, call, 0, 2, all);
}

/** Returns where to insert a timeout clause. One is needed if the `case` matches only specific failures. */
function timeoutClauseIndex({ clauses }: Case): number | undefined {
  const patterns = clauses.map(({ patterns: [pattern] }) => pattern);
  const reasons = patterns.flatMap((pattern) =>
    pattern?.kind === 'tuple' && patternHasTag(pattern, 'badrpc') ? pattern.items.slice(1) : [],
  );
  if (reasons.some((reason) => isAtom(reason, 'timeout'))) return undefined;
  const first = patterns.findIndex((pattern) => pattern && patternHasTag(pattern, 'badrpc'));
  return reasons.length > 0 && reasons.every(({ kind }) => kind !== 'variable') ? first + 1 : undefined;
}

/** Returns edits that log the discarded `bad_nodes` of `{replies, bad_nodes}`. Empty if `bad_nodes` is not discarded. */
export function logBadNodes(file: FileFacts, call: Call): readonly TextEdit[] {
  const [parent, module] = [parentOf(file, call), moduleOf(file, call)];
  const name = freshName(file, call, 'bad_nodes');
  const log = `if ${name} != [], do: Logger.warning("No reply from #{inspect(${name})}")`;
  if (!module) return [];
  if (isStatement(file, call)) {
    const bound = assignmentCode(`{_replies, ${name}}`, codeOf(file, call.range));
    return [...requireLogger(file, module), replaceCode(file, call.range, `${bound}\n${log}`)];
  }
  const bad = parent?.kind === 'match' ? tupleItems(parent.pattern)[1] : undefined;
  if (!parent || !bad || !isUnderscored(bad) || !isStatement(file, parent)) return [];
  return [...requireLogger(file, module), replace(bad.range, name), insertAfter(file, parent.range, log)];
}
