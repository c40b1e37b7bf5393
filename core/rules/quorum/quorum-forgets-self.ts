import {
  actualTotal,
  alwaysRequires,
  canAppendPlusOne,
  isQuorumName,
  namedValuesIn,
  operatorWithOppositeStrictness,
  quorumComparisonsIn,
} from '../../analysis/nodes/quorum';
import { countsNodesWithoutSelf, shrinkingSourceOf, visibleNodeCountOriginsOf } from '../../analysis/nodes/visible-nodes';
import { definitionOf } from '../../analysis/values/data-flow';
import { arithmeticOperationOf } from '../../analysis/values/evaluation/functions';
import { type FileFacts, parentOf } from '../../elixir/facts';
import { type Binary, bothOrders, type Expr } from '../../elixir/ir';
import { functionsWithEffect } from '../../libraries/functions';
import { replace } from '../../lint/edits/basic';
import type { Rule } from '../../lint/rule';
import { clusterSizePlusOneSuggestions, countThisNodeFix, countThisNodeSuggestions } from './edits/this-node';

export default {
  id: 'quorum-forgets-self',
  summary: "A count of the cluster's nodes omits the local node.",
  category: 'availability',
  severity: 'warning',
  onlyInCluster: true,
  fixable: 'unsafe',
  hasSuggestions: true,
  whyNoEdit: 'This number has other uses, which may rely on it leaving out this node.',
  triggers: { calls: functionsWithEffect('lists nodes') },

  *check(file, { project }) {
    for (const e of file.exprs) {
      const found = e.kind === 'binary' ? countWithoutSelf(file, e) : undefined;
      if (e.kind !== 'binary' || !found) continue;
      const others = found.operator === undefined ? [] : [replace(e.operatorRange, found.operator)];
      const fix = countThisNodeFix(file, found.count, others);
      yield {
        range: found.count.range,
        message: messageOf(file, found.count, ', so this check sees one node too few'),
        ...(fix ? { fix } : { suggestions: () => countThisNodeSuggestions(file, found.count, others) }),
      };
    }
    for (const { value, uses } of namedValuesIn(file, (name) => clusterSizeNamePattern.test(name))) {
      if (!countsNodesWithoutSelf(file, value) || uses().some((use) => isAddedTo(file, use))) continue;
      const pair = parentOf(file, value);
      const isOnlyReported = pair?.kind === 'pair' && parentOf(file, pair)?.kind === 'map' && uses().length === 0;
      yield {
        range: value.range,
        ...(isOnlyReported && { severity: 'info' }),
        message: messageOf(file, value, ', so the cluster size is one too low'),
        suggestions: () => clusterSizePlusOneSuggestions(file, value, project),
      };
    }
  },
} satisfies Rule;

function messageOf(file: FileFacts, count: Expr, effect: string): string {
  const { module = 'Node', name = 'list', args = [] } = visibleNodeCountOriginsOf(file, count)[0]?.at ?? {};
  return `Off-by-one node count: \`${module}.${name}/${args.length}\` excludes this node${effect}. Count \`[node() | ${module}.${name}(${args.length > 0 ? '…' : ''})]\`.`;
}

function isAddedTo(file: FileFacts, use: Expr): boolean {
  const parent = parentOf(file, use);
  return parent !== undefined && arithmeticOperationOf(parent)?.name === '+';
}

/** Matches names for the total number of nodes. */
const clusterSizeNamePattern = /^(?:cluster_size|total_nodes)$/;

const isSizeOrQuorumName = (name: string): boolean => clusterSizeNamePattern.test(name) || isQuorumName(name);

/** A count that omits this node, used where a count of all nodes is needed. */
interface CountWithoutSelf {
  readonly count: Expr;
  /** The new comparison operator, if it must also change once this node is counted. */
  readonly operator?: string;
}

/** Matches a comparison of the number of other nodes with a majority or the cluster size, which should count this node too. */
function countWithoutSelf(file: FileFacts, e: Binary): CountWithoutSelf | undefined {
  const comparison = quorumComparisonsIn(file).find(({ expr }) => expr === e);
  if (comparison) {
    const { count } = comparison;
    if (!countsNodesWithoutSelf(file, count) || shrinkingSourceOf(file, actualTotal(file, comparison))) return undefined;
    if (alwaysRequires(comparison, 'majority') || alwaysRequires(comparison, 'over')) return { count };
    // Requiring `div(n, 2)` of the other nodes is correct, but `n / 2` requires one too many if `n` is odd.
    const operator = operatorWithOppositeStrictness(comparison);
    return alwaysRequires(comparison, 'half') && !canAppendPlusOne(comparison.bound) && operator !== undefined
      ? { count, operator }
      : undefined;
  }
  if (!/^(?:[<>]=?|[!=]==?)$/.test(e.operator)) return undefined;
  for (const [count, size] of bothOrders(e)) {
    if (isSizeOrQuorumName(nameOf(size)) && countsNodesWithoutSelf(file, count) && definitionOf(file, size).kind !== 'binary')
      return { count };
  }
  return undefined;
}

/** The name under which a value is read: of a variable, field, attribute, function or setting. */
function nameOf(e: Expr): string {
  if (e.kind === 'variable' || e.kind === 'field' || e.kind === 'attribute') return e.name;
  if (e.kind === 'access') return e.key.kind === 'atom' ? e.key.value : '';
  if (e.kind !== 'call') return '';
  const key = e.args.find((arg) => arg.kind === 'atom' && isSizeOrQuorumName(arg.value));
  return key?.kind === 'atom' ? key.value : e.name;
}
