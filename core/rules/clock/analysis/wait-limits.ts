/** Recognises a deadline that limits how long a caller waits for a lock, rather than how long it holds one. */

import { conditionsOf } from '../../../analysis/values/control-dependence';
import { branchesOf, dependsOn, inputsOf, localCallsOf, reachedFrom } from '../../../analysis/values/data-flow';
import { hasWord } from '../../../analysis/values/name-words';
import { enclosing, type FileFacts, type FunctionDef, functionClauseOf } from '../../../elixir/facts';
import { children, conditionOf, type Expr, statementsOf, tagOf, tupleItems } from '../../../elixir/ir';
import { isClockReading } from './clocks';
import type { TimeCheck } from './time-checks';

const maxCalls = 10;

/** Whether the check ends a series of attempts, or answers with a timeout error. It may be in a helper of the code that does so. */
export function limitsWait(file: FileFacts, { expr, trace }: TimeCheck): boolean {
  const sites = [expr, ...callsOf(file, functionClauseOf(file, expr)?.def)];
  const isPassedAlong = !trace.isStored && !trace.isExternal;
  return sites.some((site) => answersWithTimeout(file, site) || (isPassedAlong && isInRetryLoop(file, site)));
}

const callsOf = (file: FileFacts, def: FunctionDef | undefined): readonly Expr[] => (def ? localCallsOf(file, def).slice(0, maxCalls) : []);

function answersWithTimeout(file: FileFacts, check: Expr): boolean {
  const branches = [enclosing(file, check, 'if', 'cond', 'case'), enclosing(file, check, 'with')];
  return branches
    .flatMap((branch) => (branch ? branchesOf(branch) : []))
    .some((body) => {
      const isDecided = conditionsOf(file, body).some(([test]) => dependsOn(file, test, check));
      return isDecided && statementsOf(body).some((e) => isPlainTimeout(e) || isTimeoutError(e) || children(e).some(isTimeoutError));
    });
}

/** Matches `:timeout`, also as the result of `Enum.reduce_while`. */
function isPlainTimeout(e: Expr): boolean {
  const result = tagOf(e) === 'halt' ? tupleItems(e, 2)[1] : e;
  return result?.kind === 'atom' && /^(?:timeout|timed_out)$/.test(result.value);
}

function isTimeoutError(e: Expr): boolean {
  const [, reason] = tupleItems(e, 2);
  return tagOf(e) === 'error' && reason?.kind === 'atom' && hasWord(reason.value, /^(?:timeout|timed)$/);
}

/** Whether the function runs again depending on the result of a call, the attempt, that has nothing to do with the time. */
function isInRetryLoop(file: FileFacts, check: Expr): boolean {
  const def = functionClauseOf(file, check)?.def;
  const isInside = (e: Expr): boolean => functionClauseOf(file, e)?.def === def;
  const cycle = callsOf(file, def).flatMap((call) => {
    const entries = isInside(call) ? [call] : callsOf(file, functionClauseOf(file, call)?.def).filter(isInside);
    return entries.length > 0 ? [call, ...entries] : [];
  });
  return cycle.some((call) =>
    conditionsOf(file, call).some(([test]) => {
      // An inlined helper may turn the attempt's result into a boolean with a `case`.
      const inputs = [...reachedFrom([test], (e) => [...inputsOf(file, e), conditionOf(e) ?? e])];
      const isAboutTime = inputs.some((e) => e === check || isClockReading(file, e, 'wall'));
      return !isAboutTime && inputs.some((e) => e.kind === 'apply' || (e.kind === 'call' && e.module !== 'Kernel'));
    }),
  );
}
