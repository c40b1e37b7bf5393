/** Whether anything runs a piece of code. */

import { apart } from '../../elixir/step-budget';
import { libraryFunctions } from '../../libraries/functions';
import { callersOfFunction, keyOf, maxFunctions } from '../calls/call-graph';
import { someWay } from '../solver/ways';
import { type Code, onceInCode } from '../summaries/project-code';
import type { Summary } from '../summaries/summary';

const known = onceInCode<string, boolean>();

/** Whether a call, a callback or a name in the project leads to the function. */
export const isRun = (code: Code, fn: Summary): boolean => known(code, keyOf(fn), () => apart(() => findsWay(code, fn)));

function findsWay(code: Code, fn: Summary): boolean {
  const { answer } = someWay(fn, {
    callers: (each) => callersOfFunction(code, each).map((caller) => caller.function),
    stopAt: (each) => each.name === '' || isEntered(code, each) || code.filesCalling(each).some(({ broken }) => broken) || undefined,
    limits: { functions: maxFunctions },
  });
  return answer !== 'no';
}

/** Whether something else than a call that is written runs the function: a library, or code that has its name as a value. */
function isEntered(code: Code, { module, name, callback, behaviour }: Summary): boolean {
  // An application needs no `use Application`: its `mix.exs` names it.
  if (name === 'start' && code.filesWith(['use Mix.Project', `mod: {${module},`]).length > 0) return true;
  if (code.functionsOf(module).some(({ steps }) => steps.some(({ calls }) => libraryFunctions.get(calls)?.does === 'prepares a command')))
    return true;
  // What takes requests needs no `@behaviour`.
  const isCallback = callback !== undefined || (name === 'call' && behaviour !== undefined);
  const mayBeCallback = isCallback || startedWith.has(name) || code.moduleNamed(module)?.hasUnknownCallbacks === true;
  return mayBeCallback ? code.isNamedElsewhere(module) : code.isNamedAsValue(module, name);
}

/** What a supervisor calls of a child that is only named: `children = [App.Counter]`. */
const startedWith: ReadonlySet<string> = new Set(['start_link', 'child_spec']);
