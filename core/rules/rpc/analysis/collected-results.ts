/** Follows the result of a remote call through lists, tuples, accumulators and the functions of its file, to a use that takes it for a value. */

import { usesOfPattern } from '../../../analysis/values/bindings';
import { capturesOf, localCallsOf } from '../../../analysis/values/data-flow';
import { ancestorsOf, exprsIn, type FileFacts, functionClauseOf, onceFor, type Part, parentOf, textOf } from '../../../elixir/facts';
import { type Call, type Clause, calledName, type Expr, isAtom, isEnumeration } from '../../../elixir/ir';
import { step } from '../../../elixir/step-budget';

/** What holds the result, outermost first: a collection, or a tuple at an index. */
export type Layers = readonly ('each' | { readonly index: number; readonly size: number })[];

export interface Misuse {
  readonly effect: 'raises' | 'is truthy' | 'is the largest';
  readonly by: Expr;
  /** The last call that is given the results as a collection, and how that holds them. */
  readonly over?: { readonly call: Call; readonly layers: Layers } | undefined;
}

interface Held extends Pick<Misuse, 'over'> {
  readonly e: Expr;
  readonly layers: Layers;
}

/** `checked`: something may tell a failure from a result. */
type Next = Held | Misuse | 'checked';

const mapping = /^(?:Enum\.(?:map|into)|Stream\.map|Map\.new)$/;
const inTasks = /^Task\.(?:Supervisor\.)?async_stream/;
const folding = /^(?:Enum\.reduce|List\.fold[lr])$/;
const testing = /^Enum\.(?:all\?|any\?|count|filter|reject|find|split_with)$/;
const keeping = /^(?:Enum\.(?:to_list|reverse|sort|uniq|take|into)|List\.flatten|Map\.new|Map\.to_list|Task\.await_many)$/;
const adding = /^(?:Enum\.(?:sum|product|concat|join)|:lists\.(?:sum|append))$/;
const secondOfPair = { index: 1, size: 2 } as const;

/** Whether a function names `:badrpc`. */
export const namesBadrpc = onceFor((about: Part | FileFacts, file: FileFacts) => exprsIn(file, about).some((e) => isAtom(e, 'badrpc')));

/** `takesApart` says whether an expression raises for a tuple as its operand. */
export function misuseOf(file: FileFacts, call: Call, takesApart: (by: Expr) => boolean): Misuse | undefined {
  const [work, seen]: [Held[], Set<Expr>] = [[{ e: call, layers: [] }], new Set()];
  let found: Misuse | undefined;
  for (const held of work) {
    step();
    if (seen.has(held.e)) continue;
    seen.add(held.e);
    if (namesBadrpc(functionClauseOf(file, held.e) ?? file, file)) return undefined;
    for (const next of nextOf(file, held, takesApart)) {
      if (next === 'checked') return undefined;
      if ('e' in next) work.push({ over: held.over, ...next });
      else if (!isRescued(file, next.by)) found ??= { over: held.over, ...next };
    }
  }
  return found;
}

const isRescued = (file: FileFacts, e: Expr): boolean =>
  [...ancestorsOf(file, e)].some((above) => above.kind === 'try' && above.rescue.length + above.catch.length > 0);

function nextOf(file: FileFacts, { e, layers }: Held, takesApart: (by: Expr) => boolean): readonly Next[] {
  const parent = parentOf(file, e);
  if (!parent) return [];
  const [outer, ...inner] = layers;
  switch (parent.kind) {
    case 'block':
      return parent.body.at(-1) === e ? [{ e: parent, layers }] : [];
    case 'if':
      return parent.condition === e ? [] : [{ e: parent, layers }];
    case 'match':
      return boundBy(file, parent.pattern, layers);
    case 'tuple':
      return [{ e: parent, layers: [{ index: parent.items.indexOf(e), size: parent.items.length }, ...layers] }];
    case 'list':
      return [{ e: parent, layers: parent.tail === e ? layers : ['each', ...layers] }];
    case 'clause':
      return parent.body === e ? returnedFrom(file, parent, layers) : ['checked'];
    case 'for':
      return parent.body === e ? [{ e: parent, layers: ['each', ...layers] }] : [];
    case 'arrow':
      return outer === 'each' && !parent.guard && parentOf(file, parent)?.kind === 'for'
        ? boundBy(file, parent.pattern, inner)
        : ['checked'];
    case 'string':
      return [];
  }
  if (calledName(parent) === 'Task.await') return [{ e: parent, layers }];
  if (outer === undefined) return takesApart(parent) ? [{ effect: 'raises', by: parent }] : ['checked'];
  if (parent.kind === 'binary' && parent.operator === '++') return [{ e: parent, layers }];
  if (parent.kind !== 'call' || parent.args[0] !== e) return ['checked'];
  if (outer === 'each') return takenBy(file, parent, inner);
  const index = calledName(parent) === 'Kernel.elem' ? parent.args[1] : undefined;
  return index?.kind !== 'integer' ? ['checked'] : index.value === outer.index ? [{ e: parent, layers: inner }] : [];
}

function boundBy(file: FileFacts, pattern: Expr | undefined, layers: Layers): readonly Next[] {
  const [outer, ...inner] = layers;
  if (pattern?.kind === 'variable') return usesOfPattern(file, pattern).map((e) => ({ e, layers }));
  return pattern?.kind === 'tuple' && typeof outer === 'object' ? boundBy(file, pattern.items[outer.index], inner) : ['checked'];
}

/** Where the value of a clause is next. */
function returnedFrom(file: FileFacts, clause: Clause, layers: Layers): readonly Next[] {
  const holder = parentOf(file, clause);
  if (holder) return holder.kind === 'fn' ? givenBy(file, holder, layers) : [{ e: holder, layers }];
  const def = functionClauseOf(file, clause)?.def;
  if (!def) return [];
  return [...localCallsOf(file, def).map((e) => ({ e, layers })), ...capturesOf(file, def).flatMap((each) => givenBy(file, each, layers))];
}

/** What becomes of the results of a function that is an argument. */
function givenBy(file: FileFacts, fun: Expr, layers: Layers): readonly Next[] {
  const by = parentOf(file, fun);
  const name = by ? calledName(by) : '';
  if (!by) return [];
  if (mapping.test(name)) return [{ e: by, layers: ['each', ...layers] }];
  if (inTasks.test(name)) return [{ e: by, layers: ['each', secondOfPair, ...layers] }];
  // A task stands for its result.
  if (folding.test(name) || name === 'Task.async') return [{ e: by, layers }];
  if (/\.(?:flat_map|sum_by|map_join)$/.test(name) && isEnumeration(by))
    return layers.length === 0 ? [{ effect: 'raises', by }] : [{ e: by, layers }];
  return layers.length === 0 && testing.test(name) ? [{ effect: 'is truthy', by }] : [];
}

/** What a call does with the elements of its first argument. */
function takenBy(file: FileFacts, call: Call, inner: Layers): readonly Next[] {
  const [name, fun] = [calledName(call), call.args.at(-1)];
  const over = { call, layers: inner };
  const combines = fun && /^&\(?(?:\w+\.)?(?:[-+*]|\+\+|merge|union|length)\/[12]\)?$/.test(textOf(file, fun.range));
  if (combines && inner.length === 0) return [{ effect: 'raises', by: call, over }];
  if (fun?.kind === 'fn') {
    const [clause, other] = fun.clauses;
    const visits = mapping.test(name) || folding.test(name) || /^Enum\.(?:each|flat_map|\w+_by|map_join)$/.test(name);
    if (!visits || other || clause?.guard) return ['checked'];
    return boundBy(file, clause?.patterns[0], inner).map((next) => (next === 'checked' ? next : { ...next, over }));
  }
  if (fun?.kind === 'capture') return calledName(fun) === 'Task.await' ? [{ e: call, layers: ['each', ...inner] }] : ['checked'];
  if (keeping.test(name)) return [{ e: call, layers: ['each', ...inner] }];
  if (/^(?:Map|Keyword)\.values$/.test(name)) return inner.length > 0 ? [{ e: call, layers: ['each', ...inner.slice(1)] }] : [];
  if (/^(?:Kernel\.length|Enum\.count)$/.test(name)) return [];
  if (inner.length > 0) return ['checked'];
  if (adding.test(name)) return [{ effect: 'raises', by: call, over }];
  if (name === 'Enum.max') return [{ effect: 'is the largest', by: call, over }];
  return /^Enum\.(?:all|any)\?$/.test(name) ? [{ effect: 'is truthy', by: call }] : ['checked'];
}
