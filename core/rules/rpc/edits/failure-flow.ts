/** Determines where a suggestion can handle a failed call, and which result it can return without moving the crash to a caller. */

import { sameFileCallers, someCallPath } from '../../../analysis/solver/call-paths';
import { usesVariableBoundIn } from '../../../analysis/values/bindings';
import { capturesOf, exprsRunBy, localCallsOf, resultsOf, resultsOfFunction } from '../../../analysis/values/data-flow';
import { timerFunctions } from '../../../analysis/values/known-functions';
import { isLogging } from '../../../analysis/values/logging';
import { mayMatch } from '../../../analysis/values/pattern-matching';
import {
  endsFunction,
  isErrorPattern,
  isLastStatement,
  isResultUsed,
  isStatement,
  type ResultUse,
  statementsAfter,
  usesOfValue,
} from '../../../analysis/values/result-branches';
import {
  ancestorPairsOf,
  ancestorsOf,
  callsTo,
  type FileFacts,
  type FunctionDef,
  fullNameOf,
  functionClauseOf,
  parentOf,
  textOf,
} from '../../../elixir/facts';
import {
  atomOrTagOf,
  type Call,
  type Clause,
  calledName,
  callsBelow,
  containsKind,
  type Expr,
  isAtom,
  isUnderscored,
  statementsOf,
  tagOf,
  tupleItems,
} from '../../../elixir/ir';
import { codeOf, spanOf } from '../../../lint/edits/code';
import { variableOfPattern } from '../../../lint/edits/names';
import { tabStop } from '../../../lint/suggestion';
import type { ProjectFacts } from '../../../project/project';
import { isOneOf } from '../../../text/one-of';
import type { TextEdit } from '../../../text/positions';

/** `:erpc` was added in OTP 23. */
export const hasErpc = (project: ProjectFacts | undefined): boolean => (project?.otp?.major ?? 23) >= 23;

/** Whether the call can be hoisted out of its statement: it always runs, and needs nothing that the statement binds. */
export function canHoistCall(file: FileFacts, call: Expr, statement: Expr): boolean {
  const holder = parentOf(file, statement);
  const fn = holder?.kind === 'clause' ? parentOf(file, holder) : undefined;
  if (fn?.kind === 'fn' && fn.capture) return false;
  for (const [above, below] of ancestorPairsOf(file, call)) {
    if (below === statement) break;
    const isOptional = above.kind === 'binary' && /^(?:&&|\|\||and|or)$/.test(above.operator) && above.right === below;
    const isPipedOn = above.kind === 'call' && above.piped && textOf(file, above.range).includes('\n');
    if (isOptional || isPipedOn || isOneOf(above.kind, 'with', 'for', 'clause', 'fn')) return false;
  }
  return true;
}

export interface FailureBranch {
  /** The statements that run in place of the rest of the block. */
  readonly code: string;
  readonly edits: readonly TextEdit[];
  readonly caveat?: string | undefined;
}

/**
 * Returns the code to run instead of `statement` and the rest of its block after a failure. A callback keeps its state and timer; any other
 * function returns an error. Undefined if no such result suits the callers.
 */
export function failureBranchForStatement(
  file: FileFacts,
  statement: Expr,
  reason: string,
  project?: ProjectFacts,
): FailureBranch | undefined {
  const own = functionClauseOf(file, statement);
  const skipped = [statement, ...statementsAfter(file, statement)];
  const timer = own && endsFunction(file, statement) ? timerRestartCode(file, skipped) : undefined;
  if (!own || timer === undefined) return undefined;

  const { def, clause } = own;
  const returning = (result: string, edits: readonly TextEdit[] = []): FailureBranch => ({ code: timer + tabStop(result), edits });
  const error = `{:error, ${reason}}`;
  if (def.callback === 'GenServer.init/1') return { code: tabStop(`{:stop, ${reason}}`), edits: [] };
  const keepsState =
    def.callback?.startsWith('GenServer.handle_') || resultsOfFunction(def).some((e) => isAtom(tupleItems(e, 2)[0], 'noreply'));
  if (def.callback && keepsState) {
    const { name, edits } = variableOfPattern(file, clause.patterns.at(-1) as Expr, 'state');
    return returning(def.name === 'handle_call' ? `{:reply, ${error}, ${name}}` : `{:noreply, ${name}}`, edits);
  }
  if (continuesAfter(file, skipped.at(-1) as Expr) || !mayReturnError(file, def, project)) return undefined;
  return {
    ...returning(error),
    caveat: resultsOfFunction(def).some(isErrorPattern) ? undefined : 'Check that the callers handle the error.',
  };
}

/**
 * Returns the skipped line that restarts a polling timer, which must also run on failure. Empty if there is none; undefined if it cannot be
 * copied.
 */
function timerRestartCode(file: FileFacts, skipped: readonly Expr[]): string | undefined {
  if (callsTo(file, timerFunctions).length === 0) return '';
  const starts = skipped.flatMap(callsBelow).filter((call) => exprsRunBy(file, [call]).some((e) => timerFunctions.includes(calledName(e))));
  const isFree = (call: Call) => isStatement(file, call) && !usesVariableBoundIn(file, call, spanOf(skipped));
  const [line = '', other] = new Set(starts.map(({ range }) => `${codeOf(file, range)}\n`));
  return other === undefined && starts.every(isFree) ? line : undefined;
}

/**
 * Whether an edit may make the function return `{:error, reason}`: its name and spec allow that, it already returns `:ok` or `:error`
 * results or has no outside callers, and its local callers accept the error.
 */
function mayReturnError(file: FileFacts, def: FunctionDef, project: ProjectFacts | undefined): boolean {
  const isTagged = resultsOfFunction(def).some((e) => /^(?:ok|error)$/.test(atomOrTagOf(e) ?? ''));
  const spec = new RegExp(String.raw`@spec ${def.name.replace('?', '\\?')}\b(?:(?!\n\s*(?:def|@))[\s\S])*`).exec(
    textOf(file, def.module.range),
  );
  if (/[?!]$/.test(def.name) || (spec && !/:error,/.test(spec[0]))) return false;
  const isHandled = (use: ResultUse): boolean => {
    if (use.kind !== 'matched') return use.kind === 'unused' || (use.kind === 'returned' && isTagged);
    return use.at.kind === 'arrow' || use.patterns.some((pattern) => mayMatch(pattern, ['error', 'badrpc']));
  };
  const isUsedByOthers =
    def.callback !== undefined ||
    (def.kind === 'def' && project?.package) ||
    capturesOf(file, def).length > 0 ||
    project?.code.callsTo(fullNameOf(def)).some(({ path }) => path !== file.path);
  return (isTagged || !isUsedByOthers) && localCallsOf(file, def).every((call) => usesOfValue(file, call).every(isHandled));
}

/**
 * Like `failureBranchForStatement`, but for a loop over nodes that continues with the next node. The loop's results must be unused, or go to callers that
 * accept an error.
 */
export function failureBranchInNodeLoop(
  file: FileFacts,
  call: Call,
  statement: Expr,
  reason: string,
  project?: ProjectFacts,
): FailureBranch | undefined {
  const holder = [...ancestorsOf(file, statement)].find(({ kind }) => kind !== 'block');
  const fn = holder?.kind === 'clause' ? parentOf(file, holder) : undefined;
  const loop = fn ? parentOf(file, fn) : holder;
  const isLoop = loop?.kind === 'for' || (loop?.kind === 'call' && /^(?:each|map)$/.test(loop.name));
  if (!isLoop || !call.args[0] || !usesVariableBoundIn(file, call.args[0], loop.range)) return undefined;
  if (calledName(loop) === 'Enum.each' || !isResultUsed(file, loop)) return { code: '', edits: [] };
  const def = functionClauseOf(file, loop)?.def;
  const isReturned = def && resultsOfFunction(def).includes(loop) && mayReturnError(file, def, project);
  return isReturned
    ? { code: tabStop(`{:error, ${reason}}`), edits: [], caveat: 'Check that the callers handle an error in the list.' }
    : undefined;
}

/** Returns the failure result for a new clause of `branching`. Undefined if statements follow, since a clause cannot skip them. */
export const failureBranchForNewClause = (
  file: FileFacts,
  branching: Expr,
  reason: string,
  project?: ProjectFacts,
): FailureBranch | undefined =>
  isLastStatement(file, branching) ? failureBranchForStatement(file, branching, reason, project) : undefined;

/** Whether the clause returns `{:error, _}`, which shows that its callers accept one. */
export const returnsError = ({ body }: Clause): boolean => resultsOf(body).some((e) => tagOf(e) === 'error');

/** Returns the clause's constant result, if it does nothing else but log. */
export function constantResultOf(file: FileFacts, clause: Clause | undefined): string | undefined {
  const [result, other] = clause ? statementsOf(clause.body).filter((e) => !isLogging(e)) : [];
  if (!clause || other || (result && containsKind(result, 'variable', 'call', 'apply'))) return undefined;
  return result ? codeOf(file, result.range) : ':ok';
}

/** Whether the value is discarded, here or by a caller in the module, and more work follows as if it had been a success. */
export const continuesAfter = (file: FileFacts, e: Expr): boolean =>
  someCallPath(e, { ...sameFileCallers(file), stopAt: (site) => isFollowedByWork(file, site) }).answer === 'yes';

/** Whether `e` is discarded and non-logging calls follow. Undefined if `e` is returned, so that the callers decide. */
function isFollowedByWork(file: FileFacts, e: Expr): boolean | undefined {
  for (const [above, below] of ancestorPairsOf(file, e)) {
    if (isStatement(file, below)) return statementsAfter(file, below).some((next) => callsBelow(next).some((part) => !isLogging(part)));
    const isBound = above.kind === 'match' && !isUnderscored(above.pattern);
    if (isBound || above.kind === 'arrow' || (above.kind === 'case' && above.subject === below)) return false;
  }
  return undefined;
}
