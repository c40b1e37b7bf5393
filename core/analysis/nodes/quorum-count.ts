/** What the count in a quorum comparison is made of, and whether it includes this node's own vote. */

import { type FileFacts, onceFor, parentOf } from '../../elixir/facts';
import { arrowValuesOf, bothOrders, calledName, children, type Expr, isAtom } from '../../elixir/ir';
import { firstUpTo, noteDepth } from '../../incremental/caps';
import { fieldWritesAround } from '../summaries/field-writes';
import { testOutcomesAt } from '../values/control-dependence';
import { calledFunction, definitionOf, directDefinitionsOf, inputsOf, reachedFrom, resultsOf } from '../values/data-flow';
import { sizeFunctions } from '../values/known-functions';
import { splitIntoWords, wordsOfExprs } from '../values/name-words';
import { mayComeFrom, originsOf } from '../values/origins';
import { countsAbsent } from './counted-nodes';
import { actualTotal } from './quorum';
import type { HalfThreshold } from './quorum-comparison';

/** Plain data, because the comparison may be in another file than the formula. */
export interface QuorumCount {
  /** Whether reaching the threshold only blocks a step: refusals are counted, or the result is an error. */
  readonly blocks: boolean;
  readonly addsOwnVote: boolean;
  /** Whether the votes come from `Node.list/0`. */
  readonly asksOtherNodes: boolean;
  /** Whether the voters are a list from which this node was removed. */
  readonly removesThisNode: boolean;
  /** The variables, attributes and fields that hold the votes or the voters. */
  readonly sources: readonly string[];
  readonly words: readonly string[];
}

/** Describes `count` in the comparison `expr`. `refuses` says that the comparison is true when the count is too low. */
export function quorumCountOf(
  file: FileFacts,
  { expr, count, refuses }: { readonly expr: Expr; readonly count: Expr; readonly refuses: boolean },
): QuorumCount {
  const described = describeCount(count, file);
  return { ...described, blocks: described.blocks || reachingFails(file, expr, refuses) };
}

const describeCount = onceFor((count: Expr, file: FileFacts): QuorumCount => {
  const parts = countedPartsOf(count, file);
  const listsOthers = (e: Expr) => originsOf(file, e).some((origin) => origin.kind === 'nodes' && !origin.self);
  return {
    blocks: countsAbsent({ count }),
    addsOwnVote: parts.some((e) => isOwnVote(file, e)),
    asksOtherNodes: listsOthers(count) || parts.some((e) => calledName(e) === 'Node.list' && listsOthers(e)),
    removesThisNode: leavesOutThisNode(file, count),
    sources: parts.flatMap((e) => nameOf(e) ?? []),
    words: [...wordsOfExprs(count)],
  };
});

/** Whether the count includes this node's vote. Undefined if the code does not show it. `file` has the formula. */
export function includesOwnVote(file: FileFacts, half: HalfThreshold, count: QuorumCount): boolean | undefined {
  const stored = count.sources.flatMap((name) => writesOf(file, half.bound, name));
  if (count.addsOwnVote || stored.some((value) => countedPartsOf(value, file).some((e) => isOwnVote(file, e)))) return true;
  const asksTheRest = count.removesThisNode || stored.some((value) => leavesOutThisNode(file, value));
  // Half of the other members plus this node is no majority in a cluster of even size.
  if (asksTheRest && !leavesOutThisNode(file, actualTotal(file, half))) return false;
  const others = otherMembersOf(file, half);
  return count.asksOtherNodes || (others !== undefined && count.sources.includes(others)) ? false : undefined;
}

/** Returns `peers` if the total is `length([me | peers])`, or `length(peers) + 1` under a name of its own. */
function otherMembersOf(file: FileFacts, half: HalfThreshold): string | undefined {
  const total = definitionOf(file, actualTotal(file, half));
  const list = sizedBy(total);
  if (!list) return undefined;
  const members = definitionOf(file, actualTotal(file, { ...half, total: list }));
  if (members.kind === 'list' && members.items.length === 1) return nameOf(members.tail);
  // In `div(length(nodes) + 1, 2)`, the 1 may only round up.
  const sum = parentOf(file, total);
  return sum && isSizePlusOne(sum) && (parentOf(file, sum)?.kind === 'match' || isNamedAsOthers(wordsOfExprs(list)))
    ? nameOf(list)
    : undefined;
}

/** Matches words that suggest a count without this node. */
const otherNodesWordPattern = /^(?:followers?|others?|remotes?|peers?|neighbou?rs?|rest|backups?|slaves?)$/;

export const isNamedAsOthers = (words: Iterable<string>): boolean => [...words].some((word) => otherNodesWordPattern.test(word));

/** Whether the votes come from a list that is named like `peers`, and the total is not the size of that list. */
export function countsOverOthers(file: FileFacts, half: HalfThreshold, { sources }: QuorumCount): boolean {
  const lists = sources.filter((name) => name !== 'rest' && isNamedAsOthers(splitIntoWords(name)));
  return lists.length > 0 && !countedPartsOf(actualTotal(file, half), file).some((e) => lists.includes(nameOf(e) ?? ''));
}

const nameOf = (e: Expr | undefined): string | undefined =>
  e?.kind === 'variable' || e?.kind === 'field' || e?.kind === 'attribute' ? e.name : undefined;

const sizedBy = (e: Expr): Expr | undefined => (e.kind === 'call' && sizeFunctions.has(calledName(e)) ? e.args[0] : undefined);

const isOne = (e: Expr): boolean => e.kind === 'integer' && e.value === 1;

const isSizePlusOne = (e: Expr): boolean =>
  e.kind === 'binary' && e.operator === '+' && bothOrders(e).some(([size, one]) => isOne(one) && sizedBy(size));

const maxFieldWrites = 20;

const writesOf = (file: FileFacts, near: Expr, field: string): readonly Expr[] =>
  firstUpTo(fieldWritesAround(file, near, field), maxFieldWrites, 'writes of a field', noteDepth);

/** Returns the collections and numbers that determine a count. */
const countedPartsOf = onceFor((count: Expr, file: FileFacts): readonly Expr[] => [
  ...reachedFrom([count], (e): readonly Expr[] => {
    if (e.kind === 'field') return writesOf(file, e, e.name).flatMap((write) => [write, ...admittedVotersAt(file, write)]);
    if (e.kind === 'for') return arrowValuesOf(e);
    if (e.kind === 'call') return calledFunction(file, e) ? directDefinitionsOf(file, e) : e.args.slice(0, 1);
    // Whatever is added to a list or a number may be this node's vote, so the rest does not show who is counted.
    return e.kind === 'binary' || e.kind === 'list' ? [] : inputsOf(file, e);
  }),
]);

const leavesOutThisNode = (file: FileFacts, count: Expr): boolean =>
  countedPartsOf(count, file)
    .flatMap(itemsRemovedBy)
    .some(
      (item) => /^(?:me|self|(?:my|own|self)_(?:id|name|node))$/.test(nameOf(item) ?? '') || mayComeFrom(file, item, 'this-node', 'self'),
    );

/** Returns `me` for `all -- [me]` and `List.delete(all, me)`, and both operands of a filter such as `member != me`. */
function itemsRemovedBy(e: Expr): readonly Expr[] {
  const operandsOf = (tests: readonly Expr[], operator: string) =>
    tests.flatMap((test) => (test.kind === 'binary' && test.operator.startsWith(operator) ? children(test) : []));
  if (e.kind === 'for') return operandsOf(e.steps, '!=');
  const [name, given] = e.kind === 'binary' ? [e.operator, e.right] : e.kind === 'call' && !e.local ? [e.name, e.args[1]] : [];
  if (name === '--') return given?.kind === 'list' ? given.items : [];
  if (name === 'delete') return given ? [given] : [];
  const tests = given?.kind === 'fn' ? given.clauses.flatMap(({ body }) => resultsOf(body)) : [];
  return name === 'reject' ? operandsOf(tests, '==') : name === 'filter' ? operandsOf(tests, '!=') : [];
}

/** Returns `peers` for a vote that is stored under the condition `voter in peers`. */
const admittedVotersAt = (file: FileFacts, write: Expr): readonly Expr[] =>
  testOutcomesAt(file, write).flatMap(([test, holds]) => (holds && test.kind === 'binary' && test.operator === 'in' ? test.right : []));

/** Matches `[node() | votes]`, `MapSet.put(votes, node())`, `length(votes) + 1` and the initial `votes: 1` or `votes: [me]`. */
function isOwnVote(file: FileFacts, e: Expr): boolean {
  if (isSizePlusOne(e) || (isOne(e) && parentOf(file, e)?.kind === 'pair')) return true;
  if (
    calledName(e).startsWith('Enum.reduce') &&
    children(e)
      .slice(1, 2)
      .some((initial) => isOne(initial) || isOwnVote(file, initial))
  )
    return true;
  if (e.kind === 'list' && e.items.length === 1 && !e.tail) return true;
  const added = e.kind === 'list' ? e.items : /^Map(?:Set)?\.put$/.test(calledName(e)) ? children(e).slice(1, 2) : [];
  return added.some((item) => mayComeFrom(file, item, 'this-node', 'self'));
}

/** Whether reaching the threshold only leads to an error. Requiring more would then let both sides of a tie proceed. */
function reachingFails(file: FileFacts, comparison: Expr, refuses: boolean): boolean {
  const parent = parentOf(file, comparison);
  if (parent?.kind === 'if' && parent.condition === comparison) return alwaysFails(refuses ? parent.alternative : parent.consequent);
  return parent?.kind === 'clause' && !refuses && alwaysFails(parent.body);
}

function alwaysFails(branch: Expr | undefined): boolean {
  const ends = branch ? resultsOf(branch).map((end) => (end.kind === 'tuple' ? end.items[0] : end)) : [undefined];
  return ends.every((end) => isAtom(end, 'error') || (end?.kind === 'call' && end.name === 'raise'));
}
