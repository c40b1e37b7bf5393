/** Finds code that picks a leader from the visible nodes, such as `Enum.min([node() | Node.list()])`. */

import { shrinkageOf } from '../../../analysis/nodes/visible-nodes';
import type { Code } from '../../../analysis/summaries/project-code';
import { bindingOf, parameterBehind } from '../../../analysis/values/bindings';
import { calledFunction, definitionOf, dependenciesInFileOf, dependenciesOf, resultsOfFunction } from '../../../analysis/values/data-flow';
import { type Flow, traceBack } from '../../../analysis/values/flow/backward';
import { withPath } from '../../../analysis/values/flow/parts';
import { hasWord } from '../../../analysis/values/name-words';
import { allOrigins, originsOf } from '../../../analysis/values/origins';
import { exprsIn, type FileFacts } from '../../../elixir/facts';
import { bothOrders, type Call, calledName, callsBelow, descendants, type Expr, isVariable } from '../../../elixir/ir';
import { isThisNode } from './claims';
import { isEmptyListOrZero } from './cluster-bootstrap';
import { losesMembers } from './shrinking-members';
import { comparesWithSelf } from './takeovers';

/** Returns the candidate list, such as `[node() | Node.list()]`, of each module with `Elector` or `Election` in its name. */
export function visibleCandidatesIn(file: FileFacts): readonly Expr[] {
  return file.modules.flatMap((module) => {
    const name = module.name.slice(module.name.lastIndexOf('.') + 1);
    if (!hasWord(name, /^(?:elector|election)$/)) return [];
    const around = exprsIn(file, module);
    const lists = around.filter(
      (e) => e.kind === 'list' && allOrigins(originsOf(file, e), (o) => o.kind === 'nodes' && o.self && !o.counted),
    );
    // Prefer an inlined copy of the list: it is next to its uses, which may guard it.
    const nodes = lists.find(({ range }) => range.origin) ?? lists[0];
    // Skip modules that pick a node by sort order: there the pick counts as the election.
    return nodes && !around.some((e) => matchNodePick(file, e)) ? [nodes] : [];
  });
}

/** The selection of one visible node by sort order: `hd(Enum.sort(nodes))`, `Enum.min([node() | Node.list()])`. */
export interface NodePick {
  /** The whole selecting expression. */
  readonly at: Expr;
  readonly collection: Expr;
}

const pickFunctions: ReadonlySet<string> = new Set([
  'Kernel.hd',
  'List.first',
  'List.last',
  'Enum.min',
  'Enum.max',
  'Enum.min_by',
  'Enum.max_by',
  ':lists.min',
  ':lists.max',
  ':lists.last',
]);

/**
 * Traces a value back to a node pick, through variables, branches, local functions and `node(pid)`. Stops at field reads, because a stored
 * leader is checked where it is written.
 */
export function traceToNodePick(file: FileFacts, value: Expr, code?: Code): NodePick | undefined {
  const picked: Flow<NodePick> = {
    stopAt: (_file, e, path) => path.length > 0 || e.kind === 'field',
    from: (_file, e) => matchNodePick(file, e, code),
    through: (_file, e) => (e.kind === 'call' && calledName(e) === 'Kernel.node' ? withPath(e.args, []) : undefined),
  };
  return traceBack(file, picked, [[value, []]]).sources[0]?.found;
}

export function matchNodePick(file: FileFacts, e: Expr, code?: Code): NodePick | undefined {
  const source = bindingOf(file, e)?.source;
  const [step, deeper] = source?.from === 'value' ? source.path : [];
  const head = source?.from === 'value' && !deeper && step?.step === 'list' && step.index === 0 ? source.expr : undefined;
  const collection = e.kind === 'call' && picksOneItem(file, e) && !isRendezvousHashing(e) ? e.args[0] : head;
  return collection && isReachableNodeList(file, collection, code) ? { at: e, collection } : undefined;
}

/** Matches `Enum.max_by(nodes, &:erlang.phash2({key, &1}))`, which assigns each key to a node and is not an election. */
function isRendezvousHashing({ args: [, ranking] }: Call): boolean {
  return ranking !== undefined && callsBelow(ranking).some((e) => e.name === 'phash2' && e.args[0]?.kind === 'tuple');
}

/** Whether the call selects one item of its first argument, directly or through a local helper. */
function picksOneItem(file: FileFacts, call: Call): boolean {
  const name = `${call.module}.${call.name}`;
  if (pickFunctions.has(name)) return true;
  if ((name === 'Enum.at' || name === 'Enum.fetch!') && call.args[1]?.kind === 'integer') return true;
  const def = calledFunction(file, call);
  return resultsOfFunction(def).some(
    (result) => result.kind === 'call' && pickFunctions.has(calledName(result)) && parameterBehind(file, result.args[0])?.index === 0,
  );
}

/** Whether the list is built with `map` or `for`, and so may hold data about each node, such as its load. */
const isMapped = (file: FileFacts, e: Expr): boolean =>
  dependenciesInFileOf(file, e).some((part) => part.kind === 'for' || (part.kind === 'call' && part.name === 'map'));

/**
 * Whether the list seems to hold the reachable nodes: it derives from the visible nodes, from members that are removed when lost, or from a
 * `connected_nodes` variable.
 */
function isReachableNodeList(file: FileFacts, e: Expr, code?: Code): boolean {
  if (losesMembers(file, e)) return true;
  if (allOrigins(originsOf(file, e), (o) => o.kind === 'nodes' && !o.counted)) return true;
  const source = shrinkageOf(file, e, code);
  const areNodes = source && (source.found === 'probed' || !source.expr || /^(?:Node|:erlang)\./.test(calledName(source.expr)));
  if (areNodes && !isMapped(file, e)) return true;
  return usesConnectedNodesVariable(e);
}

/** Whether the expression uses a variable named `connected_nodes`, which is trusted to hold the connected nodes. */
export const usesConnectedNodesVariable = (nodes: Expr): boolean => [...descendants(nodes)].some((e) => isVariable(e, 'connected_nodes'));

/**
 * Matches a test that this node ranks first among the visible ones: `Enum.all?(Node.list(), &(&1 > node()))`, or an empty filter for better
 * nodes.
 */
export function matchRanksFirstTest(file: FileFacts, e: Expr, code?: Code): NodePick | undefined {
  const none =
    e.kind === 'binary' && /^[!=]==?$/.test(e.operator) ? bothOrders(e).find(([, other]) => isEmptyListOrZero(other))?.[0] : undefined;
  const selected = none ?? (e.kind === 'call' && calledName(e) === 'Enum.empty?' ? e.args[0] : undefined);
  const ranking = selected ? definitionOf(file, selected) : e;
  const rankings = selected ? /^Enum\.(?:filter|reject|count)$/ : /^Enum\.(?:all|any)\?$/;
  if (ranking.kind !== 'call' || !rankings.test(calledName(ranking))) return undefined;
  const [collection, test] = ranking.args;
  return collection && test && comparesWithSelf(file, test) && isReachableNodeList(file, collection, code)
    ? { at: e, collection }
    : undefined;
}

/** Matches a `case` that tests whether this node is the first visible one: `case Enum.sort(nodes) do [^me | _] -> …`. */
export function firstNodeBranch(file: FileFacts, e: Expr, code?: Code): NodePick | undefined {
  if (e.kind !== 'case') return undefined;
  const asks = e.clauses.some(({ patterns: [pattern] }) => {
    const first = pattern?.kind === 'list' ? pattern.items[0] : undefined;
    return first?.kind === 'unary' && first.operator === '^' && isThisNode(file, first.operand);
  });
  return asks && isReachableNodeList(file, e.subject, code) ? { at: e.subject, collection: e.subject } : undefined;
}

/** Returns a node pick that the value is computed from, if any. */
export const nodePickAmongDependencies = (file: FileFacts, value: Expr, code?: Code): NodePick | undefined =>
  [...dependenciesOf(file, value)].flatMap((e) =>
    e.kind === 'call' || e.kind === 'variable' ? (traceToNodePick(file, e, code) ?? []) : [],
  )[0];
