/** Finds the calls that add nodes to a hash ring, and determines whether the local node is among those nodes. */

import { bindingOf, callBehind } from '../../../analysis/values/bindings';
import { definitionOf } from '../../../analysis/values/data-flow';
import { isOwnNodeCall } from '../../../analysis/values/known-functions';
import { nodeStatesOf, type Origin, originsOf } from '../../../analysis/values/origins';
import { type FileFacts, type ModuleDef, moduleOf, onceFor, parentOf } from '../../../elixir/facts';
import { type Call, type Expr, keywordValue } from '../../../elixir/ir';
import { hasAnyEffect } from '../../../libraries/functions';

/** A call that adds one or more nodes to a hash ring. */
export interface RingInsertion {
  readonly call: Call;
  /** A list of nodes, or a single node. */
  readonly nodes: Expr;
  /** The ring that receives the nodes. Undefined if the call creates it. */
  readonly ring?: Expr | undefined;
}

const addNodesPattern = /^(?:add_node|add_nodes|set_nodes)$/;
const createRingPattern = /^(?:new|make|start_link)$/;

/** Whether the module is a hash ring: from `libring` or `ex_hash_ring`, `:hash_ring`, or any module whose name ends in `Ring`. */
function isRingModule(module: string | undefined): boolean {
  return module !== undefined && /(?:^|[.a-z])Ring(?:\.Managed)?$|^:hash_ring$/.test(module);
}

/** Calls that put nodes into a ring, in the order of the text. */
export function ringInsertionsIn(file: FileFacts): readonly RingInsertion[] {
  const found: RingInsertion[] = [];
  for (const e of file.exprs) {
    if (e.kind !== 'call' || !isRingModule(e.module) || e.local) continue;
    const [first, second] = e.args;
    if (addNodesPattern.test(e.name) && first && second) found.push({ call: e, nodes: second, ring: first });
    // Skip a `libring` ring with `monitor_nodes`, which adds the local node itself.
    else if (createRingPattern.test(e.name) && first && !e.args.some((arg) => keywordValue(arg, 'monitor_nodes')))
      found.push(...e.args.map((arg) => ({ call: e, nodes: keywordValue(arg, 'nodes') ?? arg })));
  }
  return found;
}

/** Returns the `Node.list`-like call behind `nodes`, if `nodes` certainly covers all other nodes but not this one. */
export function otherNodesCallBehind(file: FileFacts, nodes: Expr): Call | undefined {
  const origins = originsOf(file, nodes);
  const [first, ...more] = origins;
  if (first?.kind !== 'nodes' || more.length > 0 || first.self || first.counted || !listsOtherNodes(first)) return undefined;
  return !first.part || iteratesOver(file, nodes, first.at) ? first.at : undefined;
}

function listsOtherNodes({ at }: Extract<Origin, { kind: 'nodes' }>): boolean {
  if (at.module !== 'Node' && at.module !== ':erlang') return hasAnyEffect(at, 'lists nodes');
  return nodeStatesOf(at).every((state) => state === 'visible' || state === 'connected');
}

/** Whether `node` is a loop variable over the whole, unfiltered `list`. */
function iteratesOver(file: FileFacts, node: Expr, list: Call): boolean {
  const source = bindingOf(file, node)?.source;
  return source?.from === 'element' && source.path.length === 0 && definitionOf(file, source.expr) === list;
}

/** Whether the ring is traced to a constructor call that has no initial nodes. Nodes that are added afterwards are ignored. */
export function isRingCreatedEmpty(file: FileFacts, ring: Expr): boolean {
  const source = bindingOf(file, ring)?.source;
  if (source?.from === 'accumulator') return source.path.length === 0 && isRingCreatedEmpty(file, source.initial);
  // `callBehind` also resolves `ring` in `{:ok, ring} = start_link(…)`.
  const behind = callBehind(file, ring);
  const made = behind && isRingModule(behind.module) ? behind : definitionOf(file, ring);
  if (made?.kind !== 'call' || !isRingModule(made.module)) return false;
  const [first] = made.args;
  if (addNodesPattern.test(made.name)) return first !== undefined && isRingCreatedEmpty(file, first);
  return createRingPattern.test(made.name) && made.args.every((arg) => isSetting(arg));
}

/** Whether a constructor argument is only a setting: a number, a name, or options without `nodes:`. */
function isSetting(e: Expr): boolean {
  if (e.kind === 'list') return keywordValue(e, 'nodes') === undefined && e.items.every((item) => item.kind === 'pair');
  return e.kind === 'integer' || e.kind === 'atom' || e.kind === 'alias';
}

/** Whether the module uses `node()` outside an equality test. It may then add this node to the ring there. */
export function mentionsThisNode(file: FileFacts, module: ModuleDef | undefined): boolean {
  return modulesMentioningThisNode(file).has(module);
}

const modulesMentioningThisNode = onceFor((file: FileFacts) => {
  const isCompared = (by: Expr | undefined): boolean => by?.kind === 'binary' && /^[!=]==?$/.test(by.operator);
  const mentions = file.exprs.filter((e) => isOwnNodeCall(e) && !isCompared(parentOf(file, e)));
  return new Set(mentions.map((e) => moduleOf(file, e)));
});
