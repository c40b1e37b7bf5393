/** Generates the `else` branch for a refused takeover: the same kind of result, with the state unchanged and the timer restarted. */

import { bindingOf, bindingsUsedIn } from '../../../analysis/values/bindings';
import { directDefinitionsOf, exprsRunBy, localCallsOf, precedes, resultsOf } from '../../../analysis/values/data-flow';
import { nameInPattern } from '../../../analysis/values/pattern-matching';
import { isResultUsed } from '../../../analysis/values/result-branches';
import { exprsIn, type FileFacts, type FunctionClause, functionClauseOf, parentOf, textOf } from '../../../elixir/facts';
import { atomOrTagOf, containsKind, descendants, type Expr, isAtom, isVariable, tagOf, tupleItems } from '../../../elixir/ir';
import { insertAt, replace } from '../../../lint/edits/basic';
import { codeOf } from '../../../lint/edits/code';
import { tabStop } from '../../../lint/suggestion';
import { isOneOf } from '../../../text/one-of';
import { contains, type TextEdit } from '../../../text/positions';
import { isOwnIdentity } from '../analysis/claims';
import { isProcessLoop, lossMessageOf, takeoverReasonOf, timersFor } from '../analysis/takeovers';
import { serverTimeoutOf } from './check-timer';

/** Binds `state` in the callback's head if the fallback code needs it. */
export function bindStateEdits({ def, clause }: FunctionClause, fallback: string): readonly TextEdit[] {
  const pattern = clause.patterns.at(-1);
  if (!pattern || nameInPattern(pattern) || !def.name.startsWith('handle_') || !/\bstate\b/.test(fallback)) return [];
  return [pattern.kind === 'variable' ? replace(pattern.range, 'state') : insertAt(pattern.range.end, ' = state')];
}

/** Whether the code can be copied to another function of the module. */
const hasNoVariables = (e: Expr): boolean => !containsKind(e, 'variable');

/**
 * Returns the `else` code for a takeover's `statements`, which are the tail of `all`, the whole branch. Empty if no `else` is needed.
 * Undefined if the state has no name or the timer cannot be restarted.
 */
export function fallbackOf(
  file: FileFacts,
  clause: FunctionClause,
  statements: readonly Expr[],
  branch: Expr | undefined,
  all: readonly Expr[],
): string | undefined {
  const last = statements.at(-1) as Expr;
  const [result = last] = resultsOf(last);
  const state = stateVariableNameOf(file, clause, result);
  const timer = timerRestartCode(file, clause, statements, all, state);
  if (!timer) return undefined;
  const { before, next = state } = timer;
  const lines = (...all: readonly (string | undefined)[]): string => all.filter(Boolean).join('\n');
  const holder = branch && parentOf(file, branch);
  if (holder?.kind === 'block' && holder.body.at(-1) !== branch) return lines(before);

  const isReturned = resultsOf(clause.clause.body).includes(result);
  const shape = tagOf(resolveResultExpr(file, result));
  if (shape === 'noreply' || (isReturned && /^handle_(?:info|cast|continue)$/.test(clause.def.name))) {
    return next && lines(before, `{:noreply, ${[next, ...serverTimeoutCode(file, clause, isReturned)].join(', ')}}`);
  }
  if (shape === 'reply') {
    const reply = failureResultCode(resolveResultExpr(file, tupleItems(resolveResultExpr(file, result))[1] ?? result));
    return reply ? next && `{:reply, ${reply}, ${next}}` : refusalPlaceholder;
  }
  if (isProcessLoop(file, clause)) return undefined;
  if (state && returnsState(file, result, state)) return lines(before, next);
  const outcome = resolveResultExpr(file, result);
  if (shape === 'ok' || isAtom(outcome, 'true') || isAtom(outcome, 'false')) return lines(before, failureResultCode(outcome));
  // Reuse the "nothing to do" result of another branch: an atom, or the current leader.
  const isIdle = (other: Expr): boolean =>
    other.kind === 'atom'
      ? /^(?:ok|noop|follower|standby|false)$/.test(other.value)
      : isOwnIdentity(file, outcome) &&
        isOneOf(other.kind, 'variable', 'field') &&
        bindingsUsedIn(file, other).every(({ at }) => precedes(file, at, last));
  const idle = branch && resultsOf(branch).find((other) => other !== result && isIdle(other));
  if (idle) return lines(before, textOf(file, idle.range));
  const tellsWhoLeads =
    isOwnIdentity(file, outcome) || clause.def.name.endsWith('?') || (outcome.kind === 'atom' && !/^(?:ok|nil)$/.test(outcome.value));
  return lines(before, isUsedHereOrByCaller(file, result, tellsWhoLeads) ? (failureResultCode(outcome) ?? refusalPlaceholder) : undefined);
}

/** The fallback when the code does not show which failure value callers accept. */
const refusalPlaceholder = tabStop('raise "no majority of the nodes is visible"');

function failureResultCode(outcome: Expr): string | undefined {
  if (atomOrTagOf(outcome) === 'ok') return tabStop('{:error, :not_elected}');
  return isAtom(outcome, 'true') ? 'false' : isAtom(outcome, 'false') ? 'true' : undefined;
}

/** Whether the value is used, here or in a caller. Returns `unseen` for a function without callers in the file. */
function isUsedHereOrByCaller(file: FileFacts, e: Expr, unseen: boolean, hops = 4): boolean {
  const own = functionClauseOf(file, e);
  if (!own || !resultsOf(own.clause.body).includes(e)) return isResultUsed(file, e);
  const calls = hops > 0 ? localCallsOf(file, own.def) : [];
  return calls.length === 0 ? unseen : calls.some((call) => isUsedHereOrByCaller(file, call, unseen, hops - 1));
}

/** Resolves variables and local calls to the expression that determines the result's shape. */
export function resolveResultExpr(file: FileFacts, e: Expr, hops = 4): Expr {
  const [next] = hops > 0 ? directDefinitionsOf(file, e).flatMap(resultsOf) : [];
  return next ? resolveResultExpr(file, next, hops - 1) : e;
}

function stateVariableNameOf(file: FileFacts, { def, clause }: FunctionClause, result: Expr): string | undefined {
  const names = clause.patterns.map(nameInPattern);
  if (/^handle_/.test(def.name)) {
    // Earlier statements may have updated the state under a new name.
    const root = rootOf(tagOf(result) === 'noreply' ? tupleItems(result)[1] : undefined);
    const binding = bindingOf(file, root);
    const isOuter = binding && parentOf(file, parentOf(file, binding.at) as Expr) === clause.body && parentOf(file, result) !== clause.body;
    return isOuter ? binding.name : (names.at(-1) ?? 'state');
  }
  const root = rootOf(result);
  return names.find((name) => name === 'state') ?? (root?.kind === 'variable' && result.kind === 'map' ? root.name : undefined);
}

/** Returns the `state` in `%{state | …}`, `Map.put(state, …)`, `put_in(state.role, …)` or `become_leader(state)`. */
function rootOf(e: Expr | undefined): Expr | undefined {
  const inner = e?.kind === 'map' ? e.base : e?.kind === 'call' ? e.args[0] : e?.kind === 'field' || e?.kind === 'access' ? e.subject : e;
  return inner === e ? e : rootOf(inner);
}

function returnsState(file: FileFacts, result: Expr, state: string): boolean {
  const root = rootOf(result);
  return resolveResultExpr(file, result).kind === 'map' || isVariable(root, state);
}

/** For a clause that handles `:timeout`, returns the `GenServer` timeout to put in its result. */
function serverTimeoutCode(file: FileFacts, { def, clause }: FunctionClause, isReturned: boolean): readonly string[] {
  const timeout = isReturned && atomOrTagOf(clause.patterns[0]) === 'timeout' && serverTimeoutOf(file, def.module);
  return timeout ? [hasNoVariables(timeout) ? codeOf(file, timeout.range) : tabStop(codeOf(file, timeout.range))] : [];
}

/**
 * Returns code that restarts the clause's one-shot timer, unless the rest of the clause does. `before` is a statement, and `next` a state
 * that holds the new timer.
 */
function timerRestartCode(
  file: FileFacts,
  clause: FunctionClause,
  statements: readonly Expr[],
  all: readonly Expr[],
  state: string | undefined,
): { readonly before?: string; readonly next?: string } | undefined {
  const message = clause.def.name === 'handle_info' ? (lossMessageOf(file, clause) ?? clause.clause.patterns[0]) : undefined;
  const starts = message ? timersFor(file, clause, message) : [];
  const { body } = clause.clause;
  const always = [...(body.kind === 'block' ? body.body : []), ...all].filter(
    (e) => !statements.some((statement) => [...descendants(e)].includes(statement)),
  );
  const [timer] = starts;
  if (!timer || exprsRunBy(file, always).some((e) => starts.some((start) => start === e))) return {};
  // A timer that only delays the takeover after the leader is lost needs no restart.
  if (starts.every((start) => functionClauseOf(file, start) !== clause && takeoverReasonOf(file, start))) return {};
  const helper = functionClauseOf(file, timer)?.def;
  const calls = helper?.kind === 'defp' ? localCallsOf(file, helper) : [];
  if (helper && state && helper.arity === 1 && calls.length > 0 && calls[0] && resolveResultExpr(file, calls[0]).kind === 'map') {
    return { next: `${helper.name}(${state})` };
  }
  const start = calls.find(hasNoVariables) ?? starts.find(hasNoVariables) ?? calls[0] ?? timer;
  const code = adaptCodeToClause(file, clause, start, statements, state);
  if (code === undefined) return undefined;
  const stored = exprsIn(file, clause.def.module).find(
    (e) => e.kind === 'pair' && [...starts, ...calls].some((call) => call === e.value || directDefinitionsOf(file, e.value).includes(call)),
  );
  return state && stored?.kind === 'pair' && stored.key.kind === 'atom'
    ? { next: `%{${state} | ${stored.key.value}: ${code}}` }
    : { before: code };
}

/**
 * Returns the code of `e`, adapted to run at `statements`. Variables bound from another clause's state become reads of `state`. Undefined
 * if any other variable would be unbound.
 */
function adaptCodeToClause(
  file: FileFacts,
  clause: FunctionClause,
  e: Expr,
  statements: readonly Expr[],
  state: string | undefined,
): string | undefined {
  const edits: TextEdit[] = [];
  for (const use of descendants(e)) {
    const { at, source } = bindingOf(file, use) ?? {};
    if (!at || !source || contains(e.range, at.range)) continue;
    if (functionClauseOf(file, at) === clause && statements[0] && precedes(file, at, statements[0])) continue;
    if (!state || source.from !== 'parameter') return undefined;
    const { def, clause: head } = source.clause;
    const isState = def.callback
      ? source.index === def.arity - 1 && def.name !== 'init'
      : nameInPattern(head.patterns[source.index]) === state;
    const keys = source.path.flatMap((part) => (part.step === 'key' ? part.key : []));
    if (!isState || keys.length < source.path.length) return undefined;
    edits.push(replace(use.range, [state, ...keys].join('.')));
  }
  return hasNoVariables(e) ? codeOf(file, e.range) : tabStop(codeOf(file, e.range, edits));
}
