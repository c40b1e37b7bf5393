import { isNodeQuorum } from '../../analysis/nodes/counted-nodes';
import { actualTotal, halfPattern, namedQuorumsIn, quorumComparisonsIn, quorumWordParts } from '../../analysis/nodes/quorum';
import type { HalfThreshold, QuorumComparison } from '../../analysis/nodes/quorum-comparison';
import { hasOtherTestOfReplies, repliesBehind, votesComparedBy } from '../../analysis/nodes/quorum-replies';
import { countsPickedNodes, shrinkageOf } from '../../analysis/nodes/visible-nodes';
import { dependenciesOf } from '../../analysis/values/data-flow';
import { isSameCode } from '../../analysis/values/same-code';
import { addToGroup, exprsIn, type FileFacts, type FunctionClause, functionClauseOf, onceFor } from '../../elixir/facts';
import type { Expr, If } from '../../elixir/ir';
import { nodeListFunctions } from '../../libraries/functions';
import { noEdit, offering } from '../../lint/edits/attempt';
import type { Finding, Rule } from '../../lint/rule';
import type { ProjectFacts } from '../../project/project';
import { contains, type Range } from '../../text/positions';
import { usesOfNumber } from './analysis/number-uses';
import { askedTotalSuggestions, configuredTotalSuggestions } from './edits/configured-total';

export default {
  id: 'quorum-from-visible-nodes',
  summary: 'A quorum is computed from the currently visible nodes, or from those that replied.',
  category: 'partition-tolerance',
  severity: 'error',
  onlyInCluster: true,
  hasSuggestions: true,
  whyNoEdit: 'The edit needs a fixed list or number of nodes that is in scope where the quorum is computed.',
  triggers: {
    calls: [
      ...nodeListFunctions,
      'Node.ping',
      'Node.connect',
      ':net_adm.ping',
      'GenServer.multi_call',
      ':rpc.multicall',
      ':erpc.multicall',
    ],
    words: ['nodedown'],
    parts: quorumWordParts,
    pattern: new RegExp(`${halfPattern.source}|multi_?call`),
  },

  *check(file, { project }) {
    const reported = new Set<number>();
    for (const half of [...quorumComparisonsIn(file), ...namedQuorumsIn(file)]) {
      if ('count' in half && !isNodeQuorum(file, half)) continue;
      const finding = findingFor(file, half, project) ?? findingForReplies(file, half, project);
      if (!finding || reported.has(finding.range.start)) continue;
      reported.add(finding.range.start);
      yield finding;
    }
    for (const e of file.exprs) {
      const votes = votesComparedBy(file, e);
      const source = votes && repliesBehind(file, votes, project?.code);
      if (!source || hasOtherTestOfReplies(file, e, source.exit)) continue;
      const message =
        'Vote decided among the replies: unreachable nodes are left out, so both sides of a partition can win. Require a majority of all members.';
      yield { range: e.range, severity: 'warning', message };
    }
  },
} satisfies Rule;

const shrinkageMessages = {
  listed: 'This lists only the nodes that are currently visible.',
  probed: 'This keeps only the nodes that currently respond.',
  removed: 'This removes a node that is no longer visible.',
};

/** Maps each expression to the clause's `if`s whose condition depends on it. */
const branchesByInput = onceFor((clause: FunctionClause, file: FileFacts) => {
  const branches = new Map<Expr, If[]>();
  for (const e of exprsIn(file, clause))
    if (e.kind === 'if') for (const input of dependenciesOf(file, e.condition)) addToGroup(branches, input, e);
  return branches;
});

/** Whether the function branches on the quorum, and each such `if` has two identical branches. */
function hasIdenticalBranches(file: FileFacts, { bound }: HalfThreshold): boolean {
  const clause = functionClauseOf(file, bound);
  const deciding = (clause && branchesByInput(clause, file).get(bound)) ?? [];
  return deciding.length > 0 && deciding.every(({ consequent: yes, alternative: no }) => yes && no && isSameCode(yes, no));
}

const unclearComparison = 'No comparison shows what this quorum counts, so a larger one may never be reached.';

function findingFor(file: FileFacts, half: HalfThreshold, project: ProjectFacts | undefined): Finding | undefined {
  const total = actualTotal(file, half);
  const source = shrinkageOf(file, total, project?.code);
  if (!source) return undefined;
  const { path, range: listed } = source.at;
  const range = rangeOf(file, half);
  const isPicked = countsPickedNodes(file, total, project?.code);
  const isUnclear = hasNoClearComparison(file, half, project);
  return {
    range,
    ...(isUnclear && { severity: 'warning' }),
    ...((isPicked || hasIdenticalBranches(file, half)) && { severity: 'info' }),
    ...offering(() => {
      if (isPicked) return noEdit('This counts only some of the nodes, so the size of the cluster is the wrong total.', total);
      return isUnclear ? { message: unclearComparison } : configuredTotalSuggestions(file, total, project);
    }),
    message:
      'Quorum computed from the reachable nodes: their number shrinks in a partition, so both sides have a majority. Use the configured cluster size.',
    ...(!(source.expr && contains(range, listed)) && {
      related: [{ message: shrinkageMessages[source.found], range: listed, ...(path !== file.path && { path }) }],
    }),
  };
}

function findingForReplies(
  file: FileFacts,
  half: HalfThreshold | QuorumComparison,
  project: ProjectFacts | undefined,
): Finding | undefined {
  const total = actualTotal(file, half);
  const source = repliesBehind(file, total, project?.code);
  if (!source) return undefined;
  const { at, exit, expr } = source;
  const isUnclear = hasNoClearComparison(file, half, project);
  return {
    range: rangeOf(file, half),
    ...(isUnclear && { severity: 'warning' }),
    ...(hasOtherTestOfReplies(file, 'expr' in half ? half.expr : half.bound, exit) && { severity: 'info', strict: true }),
    message:
      'Quorum computed from the replies: unreachable nodes are left out, so both sides of a partition can have a majority. Compute it from all members.',
    related: [{ message: 'This keeps only the nodes that replied.', range: at.range, ...(at.path !== file.path && { path: at.path }) }],
    ...offering(() => (isUnclear ? { message: unclearComparison } : expr ? askedTotalSuggestions(file, total, expr, project) : [])),
  };
}

const rangeOf = (file: FileFacts, half: HalfThreshold): Range =>
  contains(half.bound.range, half.total.range) ? half.bound.range : actualTotal(file, half).range;

/** Whether a formula is used, but nowhere in a way that is understood as a comparison with a count. */
function hasNoClearComparison(file: FileFacts, half: HalfThreshold, project: ProjectFacts | undefined): boolean {
  const uses = 'count' in half ? [] : usesOfNumber(file, half.bound, project);
  return uses.length > 0 && uses.every((use) => use === 'other' || use === 'index');
}
