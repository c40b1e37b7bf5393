/** Subscriptions to node events, and the patterns that receive them. */

import { wholePatterns } from '../../../analysis/values/pattern-matching';
import { exprsIn, type FileFacts, type ModuleDef, ownCallsTo } from '../../../elixir/facts';
import { type Call, type Clause, children, type Expr, isAtom, tagOf } from '../../../elixir/ir';
import { functionsWithEffect } from '../../../libraries/functions';

export interface Subscription {
  readonly call: Call;
  /** The size of the event tuples: 2 for `{:nodedown, node}`, 3 for `{:nodedown, node, info}`. */
  readonly size: 2 | 3;
  /** The type of the third element, if `size` is 3. */
  readonly info?: 'list' | 'map';
}

export type NodeEvent = 'nodeup' | 'nodedown';

export interface EventPattern {
  /** The tuple in the pattern. */
  readonly tuple: Extract<Expr, { kind: 'tuple' }>;
  /** The function, `case` or `receive` clause that has this pattern. */
  readonly clause: Clause;
  readonly event: NodeEvent;
  readonly size: number;
}

/** Returns the module's `:net_kernel.monitor_nodes(true, …)` calls. An item is undefined if its arguments are not literals. */
export function subscriptionsOf(file: FileFacts, module: ModuleDef): readonly (Subscription | undefined)[] {
  const calls = ownCallsTo(file, [':net_kernel.monitor_nodes/1', ':net_kernel.monitor_nodes/2'], module);
  return calls.flatMap((call): (Subscription | undefined)[] => {
    const [on, options] = call.args;
    if (isAtom(on, 'false')) return [];
    if (on?.kind !== 'atom') return [undefined];
    if (!options) return [{ call, size: 2 }];
    // Empty options give 2-tuples, and any option gives 3-tuples, so the options must be a literal.
    if (options.kind !== 'list' && options.kind !== 'map') return [undefined];
    return [children(options).length === 0 ? { call, size: 2 } : { call, size: 3, info: options.kind }];
  });
}

/** Whether the module also asks for node events in another way, which arrive as 2-tuples. */
export function monitorsNodesOtherwise(file: FileFacts, module: ModuleDef): boolean {
  const others = ['Node.monitor', ':erlang.monitor_node', ':global_group.monitor_nodes', ...functionsWithEffect('monitors nodes')];
  return ownCallsTo(file, others, module).length > 0;
}

/** Returns the `:nodeup` and `:nodedown` tuple patterns in any clause of the module. */
export function eventPatternsOf(file: FileFacts, module: ModuleDef): readonly EventPattern[] {
  const clauses = exprsIn(file, module).filter((e) => e.kind === 'clause');
  return clauses.flatMap((clause) =>
    clause.patterns.flatMap(wholePatterns).flatMap((tuple) => {
      const event = tagOf(tuple);
      return tuple.kind === 'tuple' && (event === 'nodeup' || event === 'nodedown')
        ? { tuple, clause, event, size: tuple.items.length }
        : [];
    }),
  );
}
