/** Decides whether a custom conflict resolver of `:syn` or `:global` may stop the process that loses its name. */

import { lookUpDefinitionData, perFunction } from '../../../analysis/summaries/descriptions';
import type { Code } from '../../../analysis/summaries/project-code';
import { calledFunction, clausesOf, definitionOf, exprsRunBy } from '../../../analysis/values/data-flow';
import type { FileFacts } from '../../../elixir/facts';
import type { Call, Capture, Clause, Expr } from '../../../elixir/ir';

/** Whether the call may stop a process: it signals, sends or spawns, or is not known to be harmless. */
export function mayStopProcess(call: Call | Capture): boolean {
  if (/^(?:exit|send|spawn|apply$|halt$|stop$)/.test(call.name)) return true;
  const harmless = /^(?:Kernel|Logger|Map|Keyword|Enum|String|IO|Node|DateTime|System|:telemetry|:erlang|Process)$/;
  return call.module === undefined || !harmless.test(call.module);
}

/** Whether the resolver is a function of the project that is known to do nothing but choose a process. */
export function onlyChoosesWinner(file: FileFacts, code: Code, resolver: Expr): boolean {
  const fun = definitionOf(file, resolver);
  if (fun.kind === 'fn') return hasNoEffect(file, fun.clauses);
  if (fun.kind !== 'capture') return false;
  return lookUpDefinitionData(file, code, { module: fun.module, name: fun.name, arity: fun.arity }, effectlessResolversIn) === true;
}

const effectlessResolversIn = (file: FileFacts) =>
  perFunction(file, (def) => def.arity === 3 && def.kind !== 'defdelegate' && hasNoEffect(file, clausesOf(def)));

const hasNoEffect = (file: FileFacts, clauses: readonly Clause[]): boolean =>
  !exprsRunBy(file, clauses).some((e) => {
    if (e.kind === 'call') return !calledFunction(file, e) && mayStopProcess(e);
    return e.kind === 'apply' || (e.kind === 'capture' && mayStopProcess(e));
  });
