/** Elections in a file: whether anything keeps a second node from leading, and leaders that are picked from the visible nodes. */

import { quorumComparisonsIn } from '../../../analysis/nodes/quorum';
import { shrinkingSourceOf } from '../../../analysis/nodes/visible-nodes';
import { bindingOf, parameterBehind } from '../../../analysis/values/bindings';
import {
  calledFunction,
  definitionOf,
  dependenciesOf,
  ingredientsOf,
  localCallsOf,
  resultsOfFunction,
} from '../../../analysis/values/data-flow';
import { hasWord } from '../../../analysis/values/name-words';
import { allOrigins, originsOf } from '../../../analysis/values/origins';
import { exprsIn, type FileFacts, functionClauseOf, type ModuleDef, onceFor } from '../../../elixir/facts';
import { type Call, calledName, callsBelow, descendants, type Expr, isVariable } from '../../../elixir/ir';
import { modulesThat, registries } from '../../../libraries/functions';
import { isThisNode } from './claims';
import { losesMembers } from './shrinking-members';

const guarding =
  /^(?:quorum|majority|vote[sd]?|ballots?|fenc(?:e|ing)|witness|arbiter|leases?|locks?|mutex|raft|repo|redix|etcd|consul|zookeeper|khepri|horde|swarm|highlander|mnesia)$/;

/** Whether a quorum, lock, lease or consensus is in sight in the expressions: their names, or calls of `:global` and `:ra`. */
export function isGuarded(exprs: Iterable<Expr>): boolean {
  for (const e of exprs) {
    if (e.kind === 'call' && [...registries, ...modulesThat('starts voters')].includes(e.module ?? '')) return true;
    const names = 'name' in e && typeof e.name === 'string' ? [e.name] : e.kind === 'atom' ? [e.value] : [];
    if (e.kind === 'call' && e.module !== undefined) names.push(e.module);
    if (names.some((name) => hasWord(name, guarding))) return true;
  }
  return false;
}

/** A quorum check under any name: a count is compared with half of a total, or the visible nodes with a required number. */
export function checksQuorum(file: FileFacts, e: Expr): boolean {
  if (quorumExprsIn(file).has(e)) return true;
  if (e.kind !== 'binary' || !/^[<>]=?$/.test(e.operator)) return false;
  const isRequired = (limit: Expr) => limit.kind !== 'integer' || limit.value > 1;
  return (
    (shrinkingSourceOf(file, e.left) !== undefined && isRequired(e.right)) ||
    (shrinkingSourceOf(file, e.right) !== undefined && isRequired(e.left))
  );
}

/** Whether anything in the module guards. */
export const hasGuard = onceFor((about: ModuleDef | FileFacts, file: FileFacts) => hasGuardAmong(file, exprsIn(file, about)));

export const hasGuardAmong = (file: FileFacts, exprs: readonly Expr[]): boolean =>
  isGuarded(exprs) || exprs.some((e) => checksQuorum(file, e) && !isInUnusedPredicate(file, e));

function isInUnusedPredicate(file: FileFacts, e: Expr): boolean {
  const def = functionClauseOf(file, e)?.def;
  return def?.name.endsWith('?') === true && localCallsOf(file, def).length === 0;
}

const quorumExprsIn = onceFor((file: FileFacts) => new Set(quorumComparisonsIn(file).map(({ expr }) => expr)));

/** In modules that are named for elections, and that nothing guards: the visible nodes, this one included, among which they elect. */
export function visibleCandidatesIn(file: FileFacts): readonly Expr[] {
  return file.modules.flatMap((module) => {
    const name = module.name.slice(module.name.lastIndexOf('.') + 1);
    if (!hasWord(name, /^(?:elector|election)$/)) return [];
    const around = exprsIn(file, module);
    const nodes = around.find(
      (e) => e.kind === 'list' && allOrigins(originsOf(file, e), (o) => o.kind === 'nodes' && o.self && !o.counted),
    );
    // Where one of them is picked by its order, that is the election.
    return nodes && !hasGuard(module, file) && !around.some((e) => pickOf(file, e, 0)) ? [nodes] : [];
  });
}

/** One node that is taken out of the visible ones by their order: `hd(Enum.sort(nodes))`, `Enum.min([node() | Node.list()])`. */
export interface Pick {
  /** The whole expression that picks. */
  readonly at: Expr;
  readonly collection: Expr;
}

const picking: ReadonlySet<string> = new Set([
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

/** The pick that the value is, through names, functions of the module and `node(pid)`. */
export function pickOf(file: FileFacts, e: Expr, hops = 4): Pick | undefined {
  if (e.kind === 'variable') {
    const source = bindingOf(file, e)?.source;
    const [step] = source?.from === 'value' ? source.path : [];
    if (source?.from === 'value' && source.path.length === 1 && step?.step === 'list' && step.index === 0) {
      return areVisible(file, source.expr) ? { at: e, collection: source.expr } : undefined;
    }
  }
  if (e.kind === 'call') {
    const [first] = e.args;
    if (first && picks(file, e) && !isPlacement(e)) return areVisible(file, first) ? { at: e, collection: first } : undefined;
    if (first && e.module === 'Kernel' && e.name === 'node') return pickOf(file, first, hops);
  }
  const definition = hops > 0 ? definitionOf(file, e, 1) : e;
  return definition === e ? undefined : pickOf(file, definition, hops - 1);
}

/** `Enum.max_by(nodes, &:erlang.phash2({key, &1}))` gives each key a node (rendezvous hashing): that is no election. */
function isPlacement({ args: [, ranking] }: Call): boolean {
  return ranking !== undefined && callsBelow(ranking).some((e) => e.name === 'phash2' && e.args[0]?.kind === 'tuple');
}

/** Whether the call takes one out of its first argument: itself, or as a function of the module that does so with its parameter. */
function picks(file: FileFacts, call: Call): boolean {
  const name = `${call.module}.${call.name}`;
  if (picking.has(name)) return true;
  if ((name === 'Enum.at' || name === 'Enum.fetch!') && call.args[1]?.kind === 'integer') return true;
  const def = calledFunction(file, call);
  return resultsOfFunction(def).some(
    (result) => result.kind === 'call' && picking.has(calledName(result)) && parameterBehind(file, result.args[0])?.index === 0,
  );
}

/** A list of something about each node, such as its load. */
const isMapped = (file: FileFacts, e: Expr): boolean =>
  ingredientsOf(file, e).some((part) => part.kind === 'for' || (part.kind === 'call' && part.name === 'map'));

/** Certainly the visible nodes, members that are removed when they are lost, or a part of what a parameter calls connected nodes. */
function areVisible(file: FileFacts, e: Expr): boolean {
  if (losesMembers(file, e)) return true;
  if (allOrigins(originsOf(file, e), (o) => o.kind === 'nodes' && !o.counted)) return true;
  const source = shrinkingSourceOf(file, e);
  if (source?.kind === 'call' && /^(?:Node|:erlang|:net_adm)$/.test(source.module ?? '') && !isMapped(file, e)) return true;
  return areGiven(e);
}

/** Whether the nodes are those that a caller says are connected. */
export const areGiven = (nodes: Expr): boolean => [...descendants(nodes)].some((e) => isVariable(e, 'connected_nodes'));

/** The visible nodes of which a branch asks whether this node is the first: `case Enum.sort(nodes) do [^me | _] -> …`. */
export function firstNodeBranch(file: FileFacts, e: Expr): Pick | undefined {
  if (e.kind !== 'case' || !areVisible(file, e.subject)) return undefined;
  const asks = e.clauses.some(({ patterns: [pattern] }) => {
    const first = pattern?.kind === 'list' ? pattern.items[0] : undefined;
    return first?.kind === 'unary' && first.operator === '^' && isThisNode(file, first.operand);
  });
  return asks ? { at: e.subject, collection: e.subject } : undefined;
}

/** The pick from which a value is computed. */
export const pickBehind = (file: FileFacts, value: Expr): Pick | undefined =>
  [...dependenciesOf(file, value)].flatMap((e) => pickOf(file, e) ?? [])[0];
