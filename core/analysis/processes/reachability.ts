/** Checks whether a function can run at all, or is dead code. */

import { withSeparateBudget } from '../../elixir/step-budget';
import { libraryFunctions } from '../../libraries/functions';
import { callersOfFunction, maxFunctionsVisited, summaryKeyOf } from '../calls/call-graph';
import { someCallPath } from '../solver/call-paths';
import { type Code, onceInCode } from '../summaries/project-code';
import type { Summary } from '../summaries/summary';

const reachabilityMemo = onceInCode<string, boolean>();

/** Whether the function may be reachable from a callback, a module body or a reference by name. True if unknown. */
export const mayBeReachable = (code: Code, fn: Summary): boolean =>
  reachabilityMemo(code, summaryKeyOf(fn), () => withSeparateBudget(() => mayHavePathFromEntry(code, fn)));

function mayHavePathFromEntry(code: Code, fn: Summary): boolean {
  const { answer } = someCallPath(fn, {
    callers: (each) => callersOfFunction(code, each).map((caller) => caller.function),
    stopAt: (each) =>
      each.name === '' || isCalledImplicitly(code, each) || code.filesCalling(each).some(({ broken }) => broken) || undefined,
    limits: { functions: maxFunctionsVisited },
  });
  return answer !== 'no';
}

/** Whether the function may run without an explicit call: from a library, or through its name used as a value. */
function isCalledImplicitly(code: Code, { module, name, callback, behaviour }: Summary): boolean {
  // An application needs no `use Application`: its `mix.exs` names it.
  if (name === 'start' && code.filesWith(['use Mix.Project', `mod: {${module},`]).length > 0) return true;
  if (code.functionsOf(module).some(({ steps }) => steps.some(({ calls }) => libraryFunctions.get(calls)?.does === 'prepares a command')))
    return true;
  // A plug's `call` is a callback even without `@behaviour`.
  const isCallback = callback !== undefined || (name === 'call' && behaviour !== undefined);
  const mayBeCallback = isCallback || childStartFunctions.has(name) || code.moduleNamed(module)?.hasUnknownCallbacks === true;
  return mayBeCallback ? code.isNamedElsewhere(module) : code.isNamedAsValue(module, name);
}

/** The functions that a supervisor calls on a child given by its module name: `children = [App.Counter]`. */
const childStartFunctions: ReadonlySet<string> = new Set(['start_link', 'child_spec']);
