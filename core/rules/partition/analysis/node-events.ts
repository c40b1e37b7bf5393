/** Subscriptions to node events, and the patterns that receive them. */

import { patternIds } from '../../../analysis/summaries/field-writes';
import { bindingOf } from '../../../analysis/values/bindings';
import { argumentsPassedTo, definitionOf } from '../../../analysis/values/data-flow';
import { wholePatterns } from '../../../analysis/values/pattern-matching';
import { exprsIn, type FileFacts, type FunctionClause, type ModuleDef, ownCallsTo, parentOf } from '../../../elixir/facts';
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

/** Whether the pattern is matched against a message as the process received it, and not against a request or a tuple of its own. */
export function matchesMessage(file: FileFacts, { tuple, clause }: EventPattern): boolean {
  const [owner, parent] = [file.owners.get(clause.id), parentOf(file, clause)];
  const index = clause.patterns.findIndex((pattern) => wholePatterns(pattern).includes(tuple));
  if (owner) return getsMessage(file, owner, index);
  return parent?.kind === 'receive' || (parent?.kind === 'case' && isMessage(file, parent.subject));
}

function getsMessage(file: FileFacts, { def, clause }: FunctionClause, index: number, hops = 3): boolean {
  // `:gen_statem` passes the type of the event first.
  if (index === 0 ? def.name === 'handle_info' : index === 1 && isAtom(clause.patterns[0], 'info')) return true;
  const passed = hops > 0 ? argumentsPassedTo(file, def, index) : [];
  return passed.length > 0 && passed.every((e) => isMessage(file, e, hops - 1));
}

function isMessage(file: FileFacts, e: Expr, hops?: number): boolean {
  const source = bindingOf(file, definitionOf(file, e))?.source;
  if (source?.from !== 'message' && source?.from !== 'parameter') return false;
  return source.path.length === 0 && (source.from === 'message' || getsMessage(file, source.clause, source.index, hops));
}

/** Whether the module builds a tuple that the pattern may match, as in `send(self(), {:nodeup, node})`. */
export const buildsEvent = (file: FileFacts, module: ModuleDef, { event, size }: EventPattern): boolean =>
  exprsIn(file, module).some((e) => {
    if (e.kind !== 'tuple' || e.items.length !== size || patternIds(file).has(e.id)) return false;
    return tagOf(e) === event || (e.items[0]?.kind === 'variable' && parentOf(file, e)?.kind === 'call');
  });
