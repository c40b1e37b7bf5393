/** Calls to other nodes: how long they wait, and who makes them. */

import { bindingOf } from '../../analysis/values/bindings';
import { definitionOf } from '../../analysis/values/data-flow';
import { comesOnlyFrom } from '../../analysis/values/origins';
import { callsTo, type FileFacts, functionClauseOf, moduleOf, onceFor } from '../../elixir/facts';
import type { Call, Expr } from '../../elixir/ir';
import { argumentOf, functionsWhere, libraryFunctionOf } from '../../libraries/functions';
import type { ProjectContext } from '../project';

/** Functions that wait for ever unless they are told how long. */
export const endless = functionsWhere(({ endless }) => endless);

/** Calls that wait without limit for an answer of another node. */
export function endlessCalls(file: FileFacts): readonly Call[] {
  return callsTo(file, endless).filter((call) => {
    const known = libraryFunctionOf(call);
    if (optionsWithoutTimeout(file, call)) return true;
    if (!known?.endless?.includes(call.args.length)) return false;
    if (!known.optionalNodes) return true;
    // `multicall(module, function, arguments, timeout)` has four arguments too.
    const [, second, third, fourth] = call.args;
    return fourth ? fourth.kind === 'list' || third?.kind === 'atom' : /^(?:atom|alias|variable|attribute|field)$/.test(second?.kind ?? '');
  });
}

/** The map of options of a call, where it is written out and has no `timeout`. */
export function optionsWithoutTimeout(file: FileFacts, call: Call): Expr | undefined {
  const last = libraryFunctionOf(call)?.timeoutInOptions?.includes(call.args.length) ? call.args.at(-1) : undefined;
  const options = last && definitionOf(file, last);
  if (options?.kind !== 'map' || options.base) return undefined;
  return options.pairs.every(({ key }) => key.kind === 'atom' && key.value !== 'timeout') ? options : undefined;
}

/** Whether the node that is called is certainly this node itself: not only in one branch, or for some callers. */
export function isLocal(file: FileFacts, call: Call): boolean {
  const target = argumentOf(call, 'node') ?? call.args[0];
  return target !== undefined && isThisNode(bindingOf(file, target)?.at ?? target, file, target);
}

/** Asked once for all uses of a variable, as a parameter is traced to every caller. */
const isThisNode = onceFor((_origin: Expr, file: FileFacts, use: Expr) => comesOnlyFrom(file, use, 'this-node'));

/** Code that a person runs and watches: helpers of IEx, Mix tasks, command lines. */
export function isInteractive(file: FileFacts, e: Expr): boolean {
  const segments = moduleOf(file, e)?.name.split('.') ?? [];
  return segments[0] === 'IEx' || segments[0] === 'Mix' || segments.some((s) => s === 'CLI' || s === 'IEx' || s === 'Console');
}

/** Whether the code is the user's own wrapper of remote calls. */
export function isWrapper(file: FileFacts, e: Expr, context: ProjectContext): boolean {
  const def = functionClauseOf(file, e)?.def;
  return def !== undefined && context.rpcWrappers.includes(`${def.module.name}.${def.name}`);
}
