/**
 * Follows a remote call's result through lists, tuples, accumulators and local functions, to a use that assumes that the call succeeded.
 */

import { type TracedUse, traceForward, type ValueHolder } from '../../../analysis/values/flow/forward';
import { type ValuePart as Held, type Selectors, withPath } from '../../../analysis/values/flow/parts';
import { ancestorsOf, type CodeUnit, exprsIn, type FileFacts, functionClauseOf, onceFor, parentOf, textOf } from '../../../elixir/facts';
import { type Call, calledName, type Expr, isAtom, isEnumeration, onlyClauseOf } from '../../../elixir/ir';

export interface Misuse {
  readonly effect: 'raises' | 'is truthy' | 'is the largest';
  readonly by: Expr;
  /** The last call that receives the results as a collection. `layers` is the path from an item to the result inside it. */
  readonly over?: { readonly call: Call; readonly layers: Selectors } | undefined;
}

const truthTestCallPattern = /^Enum\.(?:all\?|any\?|count|filter|reject|find|split_with)$/;
const aggregateCallPattern = /^(?:Enum\.(?:sum|product|concat|join)|:lists\.(?:sum|append))$/;

/** Whether the function or file contains the atom `:badrpc`. */
export const namesBadrpc = onceFor((about: CodeUnit | FileFacts, file: FileFacts) => exprsIn(file, about).some((e) => isAtom(e, 'badrpc')));

/**
 * Finds a use that mishandles `{:badrpc, _}`. `takesApart` tests whether an expression raises on a tuple operand. Returns undefined if any
 * use is unknown, since that one may check for failure.
 */
export function misuseOf(file: FileFacts, results: readonly Expr[], takesApart: (by: Expr) => boolean): Misuse | undefined {
  const isChecking = (e: Expr) => namesBadrpc(functionClauseOf(file, e) ?? file, file);
  const to = (_: FileFacts, use: TracedUse): Misuse['effect'] | readonly Held[] | undefined => {
    const { kind, by, path } = use;
    if (isChecking(by)) return undefined;
    if (kind === 'returned' || by.kind === 'if' || by.kind === 'string') return [];
    if (kind !== 'operand') return undefined;
    if (path.length === 0) return calledName(by) === 'Task.await' ? [[by, path]] : takesApart(by) ? 'raises' : undefined;
    return by.kind === 'call' ? failureEffectInCall(file, by, path) : undefined;
  };
  const stopAt = (_: FileFacts, by: Expr, { path }: ValueHolder) =>
    isChecking(by) ||
    (by.kind === 'call' &&
      (failureEffectInCall(file, by, path) !== undefined ||
        (path[0] === 'item' && truthTestCallPattern.test(calledName(by)) && by.args.length > 1)));
  const { sinks, open, isCut } = traceForward(file, { stopAt, to }, withPath(results, []));
  const misuse = open.length > 0 || isCut ? undefined : sinks.find(({ at }) => !isRescued(file, at.by));
  return misuse && { effect: misuse.found, by: misuse.at.by, over: lastCollectionCall(file, misuse.at) };
}

const isRescued = (file: FileFacts, e: Expr): boolean =>
  [...ancestorsOf(file, e)].some((above) => above.kind === 'try' && above.rescue.length + above.catch.length > 0);

/** Returns how the call treats a failure that is an item of its argument or the result of its callback. */
function failureEffectInCall(file: FileFacts, call: Call, path: Selectors): Misuse['effect'] | readonly Held[] | undefined {
  const [name, fun] = [calledName(call), call.args.at(-1)];
  if (path.join() === 'result') {
    if (/\.(?:flat_map|sum_by|map_join)$/.test(name) && isEnumeration(call)) return 'raises';
    return truthTestCallPattern.test(name) ? 'is truthy' : undefined;
  }
  if (path[0] === 'item' && fun?.kind === 'capture' && calledName(fun) === 'Task.await') return [[call, path]];
  if (path.join() !== 'item') return undefined;
  const combines = fun && /^(?:[-+*]|\+\+|merge|union|length)$/.test(capturedNameOf(file, fun));
  if (combines || aggregateCallPattern.test(name)) return 'raises';
  if (call.args.length > 1) return undefined;
  return name === 'Enum.max' ? 'is the largest' : /^Enum\.(?:all|any)\?$/.test(name) ? 'is truthy' : undefined;
}

function lastCollectionCall(file: FileFacts, use: TracedUse): Misuse['over'] {
  for (let at: ValueHolder | undefined = use; at; at = at.previous) {
    const call = parentOf(file, at.e);
    const isLoop = call?.kind === 'call' && call.args[0] === at.e && /^(?:Enum|Stream|List|Map|:lists)$/.test(call.module ?? '');
    if (isLoop && at.path[0] === 'item' && !/^(?:all|any)\?$/.test(call.name)) return { call, layers: at.path.slice(1) };
  }
  return undefined;
}

/** Returns the function's name in `&Map.merge/2`, or the operator in `&+/2`, which is lowered as a division of unknown code. */
function capturedNameOf(file: FileFacts, fun: Expr): string {
  if (fun.kind === 'capture') return fun.name;
  const body = onlyClauseOf(fun)?.body;
  return body?.kind === 'binary' && body.left.kind === 'unknown' ? textOf(file, body.left.range) : '';
}
