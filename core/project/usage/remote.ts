/** Helpers for remote calls: their timeouts, their target, and the kind of code that makes them. */

import { bindingOf } from '../../analysis/values/bindings';
import { definitionOf } from '../../analysis/values/data-flow';
import { comesOnlyFrom } from '../../analysis/values/origins';
import { callsTo, type FileFacts, functionClauseOf, moduleOf, onceFor } from '../../elixir/facts';
import type { Call, Expr } from '../../elixir/ir';
import { argumentOf, functionsWhere, libraryFunctionOf } from '../../libraries/functions';
import { isOneOf } from '../../text/one-of';
import type { ProjectContext } from '../project';

/** Remote call functions that wait forever unless given a timeout. */
export const noTimeoutFunctions = functionsWhere(({ endless }) => endless);

/** Returns the remote calls that wait for a reply without a timeout. */
export function callsWithoutTimeout(file: FileFacts): readonly Call[] {
  return callsTo(file, noTimeoutFunctions).filter((call) => {
    const known = libraryFunctionOf(call);
    if (hasOptionsWithoutTimeout(file, call)) return true;
    if (!known?.endless?.includes(call.args.length)) return false;
    if (!known.optionalNodes) return true;
    // `multicall(module, function, arguments, timeout)` has four arguments too.
    const [, second, third, fourth] = call.args;
    return fourth
      ? fourth.kind === 'list' || third?.kind === 'atom'
      : isOneOf(second?.kind, 'atom', 'alias', 'variable', 'attribute', 'field');
  });
}

/** Whether the call's options are a map literal without a `timeout` key. */
export function hasOptionsWithoutTimeout(file: FileFacts, call: Call): boolean {
  const last = libraryFunctionOf(call)?.timeoutInOptions?.includes(call.args.length) ? call.args.at(-1) : undefined;
  const options = last && definitionOf(file, last);
  return options?.kind === 'map' && !options.base && options.pairs.every(({ key }) => key.kind === 'atom' && key.value !== 'timeout');
}

/** Whether the target of a remote call is the local node in every branch and for every caller. */
export function targetsLocalNode(file: FileFacts, call: Call): boolean {
  const target = argumentOf(call, 'node') ?? call.args[0];
  return target !== undefined && isThisNode(bindingOf(file, target)?.at ?? target, file, target);
}

/** Cached per variable binding, because tracing a parameter visits every caller. */
const isThisNode = onceFor((_origin: Expr, file: FileFacts, use: Expr) => comesOnlyFrom(file, use, 'this-node'));

/** Whether the code is run interactively, judging by its module name: an IEx helper, a Mix task or a CLI. */
export function isInteractive(file: FileFacts, e: Expr): boolean {
  const segments = moduleOf(file, e)?.name.split('.') ?? [];
  return segments[0] === 'IEx' || segments[0] === 'Mix' || segments.some((s) => s === 'CLI' || s === 'IEx' || s === 'Console');
}

/** Whether `e` is inside one of the functions configured as `rpcWrappers`. */
export function isInRpcWrapper(file: FileFacts, e: Expr, context: ProjectContext): boolean {
  const def = functionClauseOf(file, e)?.def;
  return def !== undefined && context.rpcWrappers.includes(`${def.module.name}.${def.name}`);
}
