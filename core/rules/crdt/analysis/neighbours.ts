/** Finds which `delta_crdt` replicas are set as neighbours of which. */

import { bindingOf } from '../../../analysis/values/bindings';
import { definitionOf } from '../../../analysis/values/data-flow';
import { constantOf } from '../../../analysis/values/evaluation/evaluate';
import { callsTo, type FileFacts, onceFor } from '../../../elixir/facts';
import { type Call, type Expr, keywordValue } from '../../../elixir/ir';
import { startsIn } from '../../../project/sites';

/** A call of `DeltaCrdt.set_neighbours(crdt, neighbours)`. */
export interface SetNeighboursCall {
  readonly call: Call;
  readonly crdt: Expr;
  /** Undefined unless the neighbours are a list literal. */
  readonly neighbours: Extract<Expr, { kind: 'list' }> | undefined;
}

/** Returns the `set_neighbours` calls in source order. */
export function setNeighboursCallsIn(file: FileFacts): readonly SetNeighboursCall[] {
  return callsTo(file, ['DeltaCrdt.set_neighbours/2']).flatMap((call) => {
    const [crdt, given] = call.args;
    const list = given && definitionOf(file, given);
    return crdt ? [{ call, crdt, neighbours: list?.kind === 'list' && !list.tail ? list : undefined }] : [];
  });
}

/**
 * Returns an id for the replica that `e` refers to: its name, or the id of the `start_link` call that returned its pid. Undefined unless
 * this file starts the replica.
 */
export function localReplicaId(file: FileFacts, e: Expr): string | undefined {
  const value = definitionOf(file, e);
  const named = constantOf(file, value);
  if (named !== undefined) return startedReplicaNames(file).has(named) ? named : undefined;
  const source = bindingOf(file, value)?.source;
  if (source?.from !== 'value' || source.expr.kind !== 'call') return undefined;
  const { module, name, id } = source.expr;
  const [step, ...more] = source.path;
  const isPid = step?.step === 'tuple' && step.index === 1 && more.length === 0;
  return module === 'DeltaCrdt' && name === 'start_link' && isPid ? `#${id}` : undefined;
}

const startedReplicaNames = onceFor((file: FileFacts): ReadonlySet<string> => {
  const names = startsIn(file).flatMap(({ module, options }) => (module === 'DeltaCrdt' && keywordValue(options, 'name')) || []);
  return new Set(names.flatMap((name) => constantOf(file, name) ?? []));
});
