/** Determines which node events the clauses of `handle_info/2` match. */

import { isInOwnProcess } from '../../../analysis/processes/entry-points';
import { mayHaveHiddenClauses } from '../../../analysis/processes/received-messages';
import { definitionOf } from '../../../analysis/values/data-flow';
import { constantOf } from '../../../analysis/values/evaluation/evaluate';
import { clauseMatches, shapeOfPattern } from '../../../analysis/values/pattern-matching';
import { callsTo, enclosing, type FileFacts, type FunctionDef, functionClauseOf, type ModuleDef } from '../../../elixir/facts';
import { type Call, type Clause, descendants, type Expr, isVariable, tupleItems } from '../../../elixir/ir';
import { eventPatternsOf, type NodeEvent, type Subscription, subscriptionsOf } from './node-events';

/** Node events that no clause matches, and that therefore crash the process. */
export interface UnhandledEvents {
  readonly subscription: Subscription;
  readonly handler: FunctionDef;
  /** Never empty. `nodeup` comes before `nodedown`. */
  readonly events: readonly NodeEvent[];
  /** The tuple patterns that match these events for one specific node only. */
  readonly ofOneNode: readonly Expr[];
}

/**
 * Returns the node events that the module's process subscribes to but does not match. Undefined if all may match, if clauses may be defined
 * elsewhere, or if a clause expects the wrong tuple size.
 */
export function unhandledEventsOf(file: FileFacts, module: ModuleDef): UnhandledEvents | undefined {
  const subscriptions = subscriptionsOf(file, module);
  const [subscription] = subscriptions;
  if (!subscription || subscriptions.some((s) => s?.size !== subscription.size) || file.broken) return undefined;
  const handler = module.functions.find((f) => f.name === 'handle_info' && f.arity === 2 && f.callback !== undefined);
  if (!handler || handler.clauses.length === 0 || mayHaveOtherClauses(module) || !runsInServerProcess(file, subscription.call))
    return undefined;
  if (unsubscribes(file, module)) return undefined;
  const patterns = eventPatternsOf(file, module);
  const events = (['nodeup', 'nodedown'] as const).filter(
    (event) => !handler.clauses.some(({ clause }) => mayMatchEvent(file, clause, event, subscription.size)),
  );
  const inHandler = patterns.filter(({ tuple }) => functionClauseOf(file, tuple)?.def === handler);
  const ofOneNode = inHandler.filter((p) => p.size === subscription.size && events.includes(p.event)).map((p) => p.tuple);
  const isReceived = events.some((event) => patterns.some((p) => p.event === event && !inHandler.includes(p)));
  const hasWrongSize = patterns.some((p) => p.size !== subscription.size);
  if (events.length === 0 || isReceived || hasWrongSize) return undefined;
  return { subscription, handler, events, ofOneNode };
}

/** Whether a macro, `@before_compile` or a call in the module body may define more clauses. */
function mayHaveOtherClauses(module: ModuleDef): boolean {
  if (mayHaveHiddenClauses(module) || module.attributes.has('before_compile')) return true;
  return module.body.some((e) => e.kind === 'call' && e.local && (e.module !== 'Kernel' || e.name === 'defoverridable'));
}

/** Whether the call runs in the module's own process, rather than in a client or a spawned process. */
const runsInServerProcess = (file: FileFacts, call: Call): boolean => isInOwnProcess(file, call) && !enclosing(file, call, 'fn');

/** Whether the module unsubscribes. Its subscription may then be temporary, with the events awaited directly. */
const unsubscribes = (file: FileFacts, module: ModuleDef): boolean =>
  callsTo(file, [':net_kernel.monitor_nodes'], module).some(({ args: [on] }) => constantOf(file, on) === ':false');

/** Whether the clause may match the event for an arbitrary node. Returns true when unsure. */
function mayMatchEvent(file: FileFacts, clause: Clause, event: NodeEvent, size: number): boolean {
  const [pattern, ...others] = clause.patterns;
  const node = (pattern ? [...descendants(pattern)] : []).flatMap((e) => tupleItems(e, size))[1];
  const inState = others.flatMap((other) => [...descendants(other)]);
  const isOneNode =
    node?.kind === 'attribute' || (node?.kind === 'variable' && node.name !== '_' && inState.some((e) => isVariable(e, node.name)));
  const message = [event, { kind: 'atom' } as const, undefined].slice(0, size);
  return !isOneNode && clauseMatches(clause, message, (e) => shapeOfPattern(e, (attribute) => definitionOf(file, attribute))) !== false;
}
