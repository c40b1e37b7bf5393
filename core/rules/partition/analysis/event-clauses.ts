/** Which node events the clauses of `handle_info/2` take. */

import { isInOwnProcess } from '../../../analysis/processes/entry-points';
import { mayHaveHiddenClauses } from '../../../analysis/processes/received-messages';
import { definitionOf } from '../../../analysis/values/data-flow';
import { constantOf } from '../../../analysis/values/evaluation/evaluate';
import { clauseMatches, shapeOfPattern } from '../../../analysis/values/pattern-matching';
import { callsTo, enclosing, type FileFacts, type FunctionDef, functionClauseOf, type ModuleDef } from '../../../elixir/facts';
import { type Call, type Clause, descendants, type Expr, isVariable, tupleItems } from '../../../elixir/ir';
import { eventPatternsOf, type NodeEvent, type Subscription, subscriptionsOf } from './node-events';

/** Events of nodes that no clause takes, so that the process crashes on them. */
export interface UnhandledEvents {
  readonly subscription: Subscription;
  readonly handler: FunctionDef;
  /** In the order up, down; at least one. */
  readonly events: readonly NodeEvent[];
  /** Clauses that take these events of one node only: the tuples in their patterns. */
  readonly ofOneNode: readonly Expr[];
}

/**
 * The events that a process of this module has asked for and cannot take; undefined where every event may be taken, where clauses may come from
 * elsewhere, and where a clause waits for messages of another size, which never come.
 */
export function unhandledEventsOf(file: FileFacts, module: ModuleDef): UnhandledEvents | undefined {
  const subscriptions = subscriptionsOf(file, module);
  const [subscription] = subscriptions;
  if (!subscription || subscriptions.some((s) => s?.size !== subscription.size) || file.broken) return undefined;
  const handler = module.functions.find((f) => f.name === 'handle_info' && f.arity === 2 && f.callback !== undefined);
  if (!handler || handler.clauses.length === 0 || mayHaveOtherClauses(module) || !isOfProcess(file, subscription.call)) return undefined;
  if (unsubscribes(file, module)) return undefined;
  const patterns = eventPatternsOf(file, module);
  const events = (['nodeup', 'nodedown'] as const).filter(
    (event) => !handler.clauses.some(({ clause }) => mayTake(file, clause, event, subscription.size)),
  );
  const inHandler = patterns.filter(({ tuple }) => functionClauseOf(file, tuple)?.def === handler);
  const ofOneNode = inHandler.filter((p) => p.size === subscription.size && events.includes(p.event)).map((p) => p.tuple);
  const isReceived = events.some((event) => patterns.some((p) => p.event === event && !inHandler.includes(p)));
  const hasWrongSize = patterns.some((p) => p.size !== subscription.size);
  if (events.length === 0 || isReceived || hasWrongSize) return undefined;
  return { subscription, handler, events, ofOneNode };
}

/** Macros of the project, `@before_compile` and what is written in the module's body may define clauses. */
function mayHaveOtherClauses(module: ModuleDef): boolean {
  if (mayHaveHiddenClauses(module) || module.attributes.has('before_compile')) return true;
  return module.body.some((e) => e.kind === 'call' && e.local && (e.module !== 'Kernel' || e.name === 'defoverridable'));
}

/** Whether the call is made by the process of the module, and not by one that calls its functions or that it starts. */
const isOfProcess = (file: FileFacts, call: Call): boolean => isInOwnProcess(file, call) && !enclosing(file, call, 'fn');

/** A process that ends its subscription may have it for a while only, and wait for the events itself. */
const unsubscribes = (file: FileFacts, module: ModuleDef): boolean =>
  callsTo(file, [':net_kernel.monitor_nodes'], module).some(({ args: [on] }) => constantOf(file, on) === ':false');

/** Whether the clause matches the event of any node, as far as can be told: only a certain no is false. */
function mayTake(file: FileFacts, clause: Clause, event: NodeEvent, size: number): boolean {
  const [pattern, ...others] = clause.patterns;
  const node = (pattern ? [...descendants(pattern)] : []).flatMap((e) => tupleItems(e, size))[1];
  const inState = others.flatMap((other) => [...descendants(other)]);
  const isOneNode =
    node?.kind === 'attribute' || (node?.kind === 'variable' && node.name !== '_' && inState.some((e) => isVariable(e, node.name)));
  const message = [event, { kind: 'atom' } as const, undefined].slice(0, size);
  return !isOneNode && clauseMatches(clause, message, (e) => shapeOfPattern(e, (attribute) => definitionOf(file, attribute))) !== false;
}
