/** Adds a timeout to a remote call, and handles the failure that it brings where the code would mistake or lose it. */

import type { Search } from '../../../analysis/calls/call-graph';
import { exprsRunBy } from '../../../analysis/values/data-flow';
import { numberOf } from '../../../analysis/values/evaluation/evaluate';
import { isLogging } from '../../../analysis/values/logging';
import { hasWord } from '../../../analysis/values/name-words';
import { clauseMatches, mayMatch, namesTag, type Shape } from '../../../analysis/values/pattern-matching';
import { answersOf, isStatement, isTruthTest, patternsMatching, usesOfValue } from '../../../analysis/values/result-branches';
import { enclosing, type FileFacts, functionClauseOf, moduleOf, parentOf, textOf } from '../../../elixir/facts';
import { type Call, type Case, type Clause, type Expr, isAtom, isUnderscored, tagOf, tupleItems } from '../../../elixir/ir';
import { libraryFunctionOf } from '../../../libraries/functions';
import { appendArgument, insertAt, replace } from '../../../lint/edits/basic';
import { assigned, clauseOf, codeOf, insertAfter, replaceCode, spliceArguments, suggest } from '../../../lint/edits/code';
import { requireLogger } from '../../../lint/edits/definitions';
import { freshName } from '../../../lint/edits/names';
import { addCaseClause } from '../../../lint/edits/statements';
import type { Fix, Suggestion } from '../../../lint/rule';
import { tabStop } from '../../../lint/suggestion';
import type { ProjectFacts } from '../../../project/project';
import { optionsWithoutTimeout } from '../../../project/usage/remote';
import { contains, type Range, type TextEdit } from '../../../text/positions';
import { callsServer, callsServerWithTimeout, remoteWorkHas, waits } from '../analysis/remote-work';
import { comparedWithTrue, isPredicate } from './badrpc';
import { constantResultOf, failureIn, hasErpc } from './failure-flow';

/** The arguments without the options of `:erpc`. */
const workOf = ({ module, args }: Call): readonly Expr[] => (module === ':erpc' && [3, 5].includes(args.length) ? args.slice(0, -1) : args);

/** The name of the function that runs on the other node. */
function remoteFunctionOf(call: Call): string {
  const name = workOf(call).at(-2);
  return name?.kind === 'atom' ? name.value : '';
}

/** Whether the call asks if a process is alive: then a timeout must not count as "no". */
const checksLiveness = (call: Call): boolean => /alive/.test(remoteFunctionOf(call));

/** A timeout that is longer than the one that the remote function is given. */
function timeoutAbove(file: FileFacts, inner: Expr): string {
  const known = numberOf(file, inner);
  return known === undefined ? `${codeOf(file, inner.range)} + 5_000` : (known + 5_000).toLocaleString('en-US').replaceAll(',', '_');
}

/** Work that grows with the data, or that a caller chooses: no number is right for it. */
export const isOpenEnded = (name: string): boolean =>
  hasWord(
    name,
    /^(?:apply|run|exec(?:ute)?|eval|(?:re)?sync|backup|restore|migrate|copy|transfer|import|export|compact|(?:re)?build|reindex|snapshot|drain|compile|deploy|install)$/,
  );

/** A timeout for the call; undefined where the code shows no bound for its work. */
function limitFor(file: FileFacts, call: Call, project: ProjectFacts | undefined): string | undefined {
  const work = workOf(call);
  const [, name, last] = work.slice(-3);
  const args = last?.kind === 'list' ? last.items : [];
  const isSlow = /start|stop|load(?!ed)|wait/.test(remoteFunctionOf(call));
  // A large number is as likely a size, unless the function waits.
  const own = args.find((e) => isLimit(e) && (e.kind !== 'integer' || isSlow));
  if (own) return timeoutAbove(file, own);
  if (call.name !== 'multi_call' && work.length > 2 && name?.kind !== 'atom' && last?.kind !== 'fn') return undefined;
  if (isOpenEnded(remoteFunctionOf(call))) return undefined;
  const runs = (search: Search) => remoteWorkHas(search, file, call, project);
  if (runs(callsServerWithTimeout)) return undefined;
  return isSlow || runs(waits) ? '60_000' : runs(callsServer) ? '10_000' : '5_000';
}

/** Whether the called function is told how long it may take. */
function isLimit(e: Expr): boolean {
  if (e.kind === 'integer') return e.value >= 5_000;
  if (e.kind === 'call') return e.module === ':timer';
  return (e.kind === 'variable' || e.kind === 'attribute' || e.kind === 'field') && /timeout|_ms$/.test(e.name);
}

/** A limit for calls of named functions, where a clause takes the failure that it brings. */
export function timeoutFix(file: FileFacts, calls: readonly Call[], project: ProjectFacts | undefined): Fix | undefined {
  const title = 'Add a 5-second timeout';
  const edits = calls.map((call) => {
    const isNamed = /^(?:alias|atom)$/.test(call.args.at(-3)?.kind ?? '') && !checksLiveness(call);
    return isNamed && patternsMatching(file, call).some(takesEveryFailure) && limitFor(file, call, project) === '5_000'
      ? appendArgument(file, call, '5_000', title)?.edits[0]
      : undefined;
  });
  return edits.every((edit) => edit !== undefined) ? { title, edits } : undefined;
}

/** `{:badrpc, reason}`. */
function takesEveryFailure(pattern: Expr): boolean {
  return tagOf(pattern) === 'badrpc' && tupleItems(pattern)[1]?.kind === 'variable';
}

/** `calls` run for one caller, which hangs as long as one of them has no timeout. */
export function timeoutSuggestions(file: FileFacts, calls: readonly Call[], project: ProjectFacts | undefined): readonly Suggestion[] {
  const each = calls.map((call) => boundedCall(file, call, project)[0]);
  if (!each.every((one) => one !== undefined)) return [];
  // Several of them may need the same `require` or `catch` clause.
  const edits = [...new Map(each.flatMap(({ edits }) => edits).map((edit) => [JSON.stringify(edit), edit])).values()];
  const isApart = edits.every((edit) => edits.every((other) => other === edit || !isInside(edit.range, other.range)));
  const caveat = each.find((one) => one.caveat)?.caveat;
  if (each.length === 1) return each;
  return isApart ? suggest({ title: 'Add a timeout to each remote call of this caller', caveat }, ...edits) : [];
}

const isInside = (inner: Range, outer: Range): boolean => outer.start < inner.end && inner.start < outer.end;

function boundedCall(file: FileFacts, call: Call, project: ProjectFacts | undefined): readonly Suggestion[] {
  const title = 'Add a timeout';
  const timeout = limitFor(file, call, project);
  const added = timeout && withTimeout(file, call, tabStop(timeout));
  if (!added) return [];
  const known = libraryFunctionOf(call);
  const logged = known?.failures === 'pair' ? logBadNodes(file, call, [added]) : [];
  if (logged.length > 0)
    return suggest(
      {
        title: 'Add a timeout and log the nodes that do not reply',
        caveat: 'A slow node now counts as down. Check what the code concludes without its reply.',
      },
      ...logged,
    );
  if (call.module === ':erpc' && call.name === 'call') {
    const caught = catchTimeout(file, call);
    return caught ? suggest(handled, added, caught) : suggest({ title, caveat: 'The call raises after it.' }, added);
  }
  if (call.module === ':erpc' && call.name === 'multicall' && dropsFailures(file, call)) return [];
  if (!known?.badrpc) return suggest(title, added);
  if (isTruthTest(file, call) && !checksLiveness(call))
    return isPredicate(call)
      ? suggest('Add a timeout and compare with true', added, ...comparedWithTrue(file, call))
      : suggest(title, added);
  if (isTakenForData(file, call) && hasErpc(project) && textOf(file, call.callee) === ':rpc.call' && added.range.start > call.callee.end)
    return suggest('Add a timeout and raise if the call fails', replace(call.callee, ':erpc.call'), added);
  if (isPassedOnUnchecked(file, call)) return [];
  const branching = usesOfValue(file, call).flatMap((use) => (use.kind === 'matched' && use.at.kind === 'case' ? use.at : []))[0];
  const index = branching && indexForTimeout(branching, checksLiveness(call));
  if (!branching || index === undefined) return checksLiveness(call) && !isReturned(file, call) ? [] : suggest(title, added);

  // A slow node is as good as one that is down, except that its processes live.
  const whenDown = constantResultOf(file, clauseFor(branching, ['badrpc', 'nodedown']));
  const failure = failureIn(file, branching, ':timeout', project);
  const same = checksLiveness(call) ? (whenDown === 'false' ? 'true' : undefined) : whenDown;
  const result = failure && !failure.caveat ? failure : same ? { code: tabStop(same), edits: [] } : failure;
  return result
    ? suggest(handled, added, ...result.edits, addCaseClause(file, branching, clauseOf('{:badrpc, :timeout}', result.code), index))
    : [];
}

const handled = 'Add a timeout and handle it';

const clauseFor = ({ clauses }: Case, value: Shape): Clause | undefined => clauses.find((clause) => clauseMatches(clause, value) !== false);

/** Whether `{:badrpc, :timeout}` would go from a variable into a collection or a function of Erlang or `Enum`. */
function isTakenForData(file: FileFacts, call: Call): boolean {
  const [, , ...uses] = answersOf(file, call);
  const takesData = (by: Expr | undefined) => by?.kind === 'list' || (by?.kind === 'call' && /^(?::|Enum$)/.test(by.module ?? ''));
  return uses.length > 0 && uses.every((use) => takesData(parentOf(file, use)));
}

/** Whether another function would be given `{:badrpc, :timeout}` in place of the data, and none of its clauses expects that. */
function isPassedOnUnchecked(file: FileFacts, call: Call): boolean {
  const uses = usesOfValue(file, call);
  const takesData = (by: Expr): boolean => by.kind === 'call' && by.module !== 'Kernel' && !isLogging(by) && !namesAtom(file, by, 'badrpc');
  return !uses.some(({ kind }) => kind === 'matched') && uses.some((use) => use.kind === 'operand' && takesData(use.by));
}

/** Whether the function computes with the replies of `:erpc.multicall` and never looks at an error: a slow node would be left out silently. */
function dropsFailures(file: FileFacts, call: Call): boolean {
  const own = functionClauseOf(file, call)?.clause;
  const isComputedWith = usesOfValue(file, call).some(({ kind }) => kind === 'operand');
  return own !== undefined && isComputedWith && !namesAtom(file, own.body, 'error');
}

const namesAtom = (file: FileFacts, code: Expr, atom: string): boolean => exprsRunBy(file, [code]).some((e) => isAtom(e, atom));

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
