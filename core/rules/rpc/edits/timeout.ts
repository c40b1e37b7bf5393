/** Adds a timeout to a remote call, and handles the failure that it brings where the code would mistake or lose it. */

import { numberOf } from '../../../analysis/values/evaluation/evaluate';
import { mayMatch, namesTag } from '../../../analysis/values/pattern-matching';
import { answersOf, isStatement, isTruthTest, patternsMatching, usesOfValue } from '../../../analysis/values/result-branches';
import { enclosing, type FileFacts, moduleOf, parentOf } from '../../../elixir/facts';
import { type Call, type Case, type Expr, isAtom, isUnderscored, tagOf, tupleItems } from '../../../elixir/ir';
import { libraryFunctionOf } from '../../../libraries/functions';
import { appendArgument, insertAt, replace } from '../../../lint/edits/basic';
import { assigned, codeOf, insertAfter, replaceCode, spliceArguments, suggest } from '../../../lint/edits/code';
import { requireLogger } from '../../../lint/edits/definitions';
import { freshName } from '../../../lint/edits/names';
import { addCaseClause, failureAt } from '../../../lint/edits/statements';
import type { Fix, Suggestion } from '../../../lint/rule';
import { tabStop } from '../../../lint/suggestion';
import type { ProjectFacts } from '../../../project/project';
import { optionsWithoutTimeout } from '../../../project/usage/remote';
import { contains, type TextEdit } from '../../../text/positions';
import { hasErpc } from './failure-flow';

/** The name of the function that runs on the other node. */
export function remoteFunctionOf(call: Call): string {
  const name = call.args.at(-2);
  return name?.kind === 'atom' ? name.value : '';
}

/** Whether the call asks if a process is alive: then a timeout must not count as "no". */
const checksLiveness = (call: Call): boolean => /alive/.test(remoteFunctionOf(call));

/** A timeout that is longer than the one that the remote function is given. */
export function timeoutAbove(file: FileFacts, inner: Expr): string {
  const known = numberOf(file, inner);
  return known === undefined ? `${codeOf(file, inner.range)} + 5_000` : (known + 5_000).toLocaleString('en-US').replaceAll(',', '_');
}

/** A limit for a named function, where a clause takes the failure that it brings. */
export function timeoutFix(file: FileFacts, call: Call): Fix | undefined {
  const [module, name] = call.args.slice(-3, -1);
  const isNamed = name?.kind === 'atom' && (module?.kind === 'alias' || module?.kind === 'atom') && name.value !== 'apply';
  const isTaken = patternsMatching(file, call).some(takesEveryFailure);
  return isNamed && isTaken && !checksLiveness(call) ? appendArgument(file, call, '5_000', 'Add a 5-second timeout') : undefined;
}

/** `{:badrpc, reason}`. */
function takesEveryFailure(pattern: Expr): boolean {
  return tagOf(pattern) === 'badrpc' && tupleItems(pattern)[1]?.kind === 'variable';
}

export function timeoutSuggestions(file: FileFacts, call: Call, timeout: string, project: ProjectFacts | undefined): readonly Suggestion[] {
  const title = 'Add a timeout';
  const added = withTimeout(file, call, tabStop(timeout));
  const known = libraryFunctionOf(call);
  if (known?.failures === 'pair') {
    const logged = added ? logBadNodes(file, call, [added]) : [];
    if (logged.length > 0) return suggest('Add a timeout and log the nodes that do not reply', ...logged);
  }
  if (call.module === ':erpc' && call.name === 'call') {
    const caught = catchTimeout(file, call);
    return caught ? suggest(handled, added, caught) : suggest(title, added);
  }
  if (!known?.badrpc) return suggest(title, added);
  if (added && isTakenForData(file, call))
    return [...raisingCall(file, call, timeout, project), ...(checksLiveness(call) ? [] : suggest(title, added))];
  const branching = usesOfValue(file, call).flatMap((use) => (use.kind === 'matched' && use.at.kind === 'case' ? use.at : []))[0];
  const index = branching && indexForTimeout(branching, checksLiveness(call));
  if (!branching || index === undefined) return checksLiveness(call) && !isReturned(file, call) ? [] : suggest(title, added);
  const failure = failureAt(file, branching, ':timeout', 'Remote call timed out');
  return suggest(handled, added, addCaseClause(file, branching, `{:badrpc, :timeout} -> ${failure}`, index));
}

const handled = 'Add a timeout and handle it';

/** Whether `{:badrpc, :timeout}` would count as true, or go from a variable into a collection or a function of Erlang or `Enum`. */
function isTakenForData(file: FileFacts, call: Call): boolean {
  const [, match, ...uses] = answersOf(file, call);
  const takesData = (by: Expr | undefined) => by?.kind === 'list' || (by?.kind === 'call' && /^(?::|Enum$)/.test(by.module ?? ''));
  return isTruthTest(file, call) || (match !== undefined && uses.length > 0 && uses.every((use) => takesData(parentOf(file, use))));
}

function raisingCall(file: FileFacts, call: Call, timeout: string, project: ProjectFacts | undefined): readonly Suggestion[] {
  const title = 'Add a timeout and raise if the call fails';
  const added = spliceArguments(file, call, call.args.length, 0, [tabStop(timeout)]);
  if (!added) return [];
  if (hasErpc(project) && added.newText.startsWith(':rpc.call('))
    return suggest(title, { ...added, newText: added.newText.replace(':rpc', ':erpc') });
  const match = parentOf(file, call);
  if (match?.kind !== 'match' || !isStatement(file, match)) return [];
  const name = codeOf(file, match.pattern.range);
  const check = `if match?({:badrpc, _}, ${name}), do: raise("Remote call failed: #{inspect(${name})}")`;
  return suggest(title, added, insertAfter(file, match.range, check));
}

/** A clause for the error that `:erpc` raises, in a `catch` that handles other failures of the call but not this one. */
function catchTimeout(file: FileFacts, call: Call): TextEdit | undefined {
  const around = enclosing(file, call, 'try', 'fn');
  const last =
    around?.kind === 'try' && around.rescue.length === 0 && contains(around.body.range, call.range) ? around.catch.at(-1) : undefined;
  if (around?.kind !== 'try' || !last) return undefined;
  const isCaught = around.catch.some(
    ({ patterns: [kind, reason] }) => reason && mayMatch(kind, 'error') && mayMatch(reason, ['erpc', 'timeout']),
  );
  return isCaught ? undefined : insertAfter(file, last.range, `:error, {:erpc, :timeout} -> ${tabStop('{:error, :timeout}')}`);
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
  // `multi_call/2` has no place for a timeout without the nodes.
  const all = ['[node() | Node.list()]', ...args.map((arg) => codeOf(file, arg.range)), timeout];
  return spliceArguments(file, call, 0, 2, all);
}

/** Where a clause for the timeout is needed: the others name only certain failures, or take a slow node for a dead process. */
function indexForTimeout({ clauses }: Case, isLiveness: boolean): number | undefined {
  const patterns = clauses.map(({ patterns: [pattern] }) => pattern);
  const reasons = patterns.flatMap((pattern) => (pattern?.kind === 'tuple' && namesTag(pattern, 'badrpc') ? pattern.items.slice(1) : []));
  if (reasons.some((reason) => isAtom(reason, 'timeout'))) return undefined;
  const first = patterns.findIndex((pattern) => pattern && namesTag(pattern, 'badrpc'));
  if (isLiveness) return Math.max(first, 0);
  return reasons.length > 0 && reasons.every(({ kind }) => kind !== 'variable') ? first + 1 : undefined;
}

/** Edits that log the second element of `{replies, bad_nodes}` where it is dropped, with `edits` of the call itself; else none. */
export function logBadNodes(file: FileFacts, call: Call, edits: readonly TextEdit[] = []): readonly TextEdit[] {
  const [parent, module] = [parentOf(file, call), moduleOf(file, call)];
  const name = freshName(file, call, 'bad_nodes');
  const log = `if ${name} != [], do: Logger.warning("No reply from #{inspect(${name})}")`;
  if (!module) return [];
  if (isStatement(file, call)) {
    const bound = assigned(`{_replies, ${name}}`, codeOf(file, call.range, edits));
    return [...requireLogger(file, module), replaceCode(file, call.range, `${bound}\n${log}`)];
  }
  const bad = parent?.kind === 'match' ? tupleItems(parent.pattern)[1] : undefined;
  if (!parent || !bad || !isUnderscored(bad) || !isStatement(file, parent)) return [];
  return [...requireLogger(file, module), replace(bad.range, name), ...edits, insertAfter(file, parent.range, log)];
}
