/** Classifies how a value is used: to make a decision, to set a timer, or only for display. */

import { branchesOf, calledFunction, resultsOf, resultsOfFunction } from '../../../analysis/values/data-flow';
import { type ForwardFlow, traceForward, type ValueHolder } from '../../../analysis/values/flow/forward';
import type { ValuePart } from '../../../analysis/values/flow/parts';
import { type FileFacts, onceFor, parentOf } from '../../../elixir/facts';
import { calledName, callsBelow, type Expr, isAtom, isTextLike } from '../../../elixir/ir';
import { isOneOf } from '../../../text/one-of';

/**
 * - `shown`: every use ends in a log line, a string or a metric.
 * - `waits`: the value is a timer's delay, so an error makes the timer fire early or late.
 * - `decides`: a comparison or a branch depends on the value.
 */
export type Purpose = 'shown' | 'waits' | 'decides';

/** Returns how the value is used. Undefined if it is stored or cannot be traced to all its uses. */
export const purposeOf = (file: FileFacts, e: Expr): Purpose | undefined => cachedPurposeOf(e, file);

const cachedPurposeOf = onceFor((e: Expr, file: FileFacts): Purpose | undefined => {
  const { sinks, open, isCut } = traceForward(file, purposeFlow, [[e, []]]);
  // If a comparison selects a value that is then stored, the comparison counts as a decision.
  const has = (purpose: Purpose) =>
    sinks.some(({ found }) => found === purpose) || (purpose === 'decides' && open.some(isSelectedByCondition));
  return (['decides', 'waits'] as const).find(has) ?? (open.length > 0 || isCut ? undefined : 'shown');
});

const comparisonOperators: ReadonlySet<string> = new Set(['<', '>', '<=', '>=', '==', '!=', '===', '!==', 'in', 'not in']);
/** Operators whose result is computed from both operands, or is one of them. */
const passThroughOperators: ReadonlySet<string> = new Set(['+', '-', '*', '/', '||', '&&']);

/** Matches functions that return their argument in another form: rounded, converted, formatted or put into a map. */
const passThroughFunctions =
  /^(?:Kernel\.(?:abs|ceil|div|floor|inspect|max|min|rem|round|to_string|trunc)|Float\.(?:ceil|floor|round|to_string)|Integer\.(?:floor_div|to_string)|System\.convert_time_unit|:erlang\.(?:convert_time_unit|float_to_binary)|String\.\w+|Enum\.join|Map\.(?:put|merge)|Keyword\.(?:put|merge))$/;
const outputFunctions = /^(?:Logger|IO|:logger|:io|:telemetry)\./;
const timerFunctions = /^(?:Process\.(?:send_after|sleep)|:timer\.\w+|:erlang\.(?:send_after|start_timer))$/;

const purposeFlow: ForwardFlow<Purpose> = {
  stopAt: (file, by, { e, path }) => (by.kind === 'case' && by.subject === e && path.length === 0) || returnsText(file, by),
  to(file, { kind, by, e, path }) {
    if (kind === 'test') return purposeOfCondition(file, e);
    if (kind !== 'operand') return undefined;
    if (isTextLike(by) || returnsText(file, by) || outputFunctions.test(calledName(by))) return 'shown';
    if (by.kind === 'case') return 'decides';
    if (by.kind === 'receive' || timerFunctions.test(calledName(by))) return 'waits';
    const operator = 'operator' in by ? by.operator : '';
    if (comparisonOperators.has(operator)) return purposeOfCondition(file, by);
    if (/^(?:not|!|and|or)$/.test(operator)) return purposeOfCondition(file, e);
    const isPassed =
      by.kind === 'call' ? passThroughFunctions.test(calledName(by)) || by.name.startsWith('format') : passThroughOperators.has(operator);
    return isPassed ? [[by, path]] : undefined;
  },
};

function isSelectedByCondition({ e, previous }: ValueHolder): boolean {
  return (
    previous !== undefined && ((isOneOf(e.kind, 'if', 'cond', 'case') && !isBranchOf(e, previous.e)) || isSelectedByCondition(previous))
  );
}

const isBranchOf = (branch: Expr, e: Expr): boolean => e.kind === 'clause' || branchesOf(branch).includes(e);

function returnsText(file: FileFacts, e: Expr): boolean {
  const def = e.kind === 'call' && calledFunction(file, e);
  return !!def && resultsOfFunction(def).every(isTextLike);
}

/**
 * Classifies a comparison. It is `shown` if it only selects a string or controls logging. If it selects between computed values, returns
 * the branching expression to trace further.
 */
function purposeOfCondition(file: FileFacts, comparison: Expr): Purpose | readonly ValuePart[] {
  let condition = comparison;
  let branch = parentOf(file, condition);
  while (branch?.kind === 'binary' || branch?.kind === 'unary') {
    condition = branch;
    branch = parentOf(file, condition);
  }
  if (branch?.kind === 'clause' && branch.body !== condition) branch = parentOf(file, branch);
  else if (branch?.kind !== 'if' || branch.condition !== condition) return 'decides';
  if (branch?.kind !== 'if' && branch?.kind !== 'cond' && branch?.kind !== 'case') return 'decides';
  const bodies = branchesOf(branch);
  if (bodies.every((body) => onlyLogsOrPrints(body)) || resultsOf(branch).every(isTextLike)) return 'shown';
  return bodies.every(onlyComputesValue) ? [[branch, []]] : 'decides';
}

/** Whether the body only computes a value: all its calls are known conversions. */
function onlyComputesValue(body: Expr): boolean {
  return callsBelow(body).every((e) => passThroughFunctions.test(calledName(e)));
}

function onlyLogsOrPrints(e: Expr): boolean {
  if (e.kind === 'block') return e.body.every(onlyLogsOrPrints);
  return isAtom(e, 'nil') || isAtom(e, 'ok') || (e.kind === 'call' && outputFunctions.test(calledName(e)));
}
