import { isNodeQuorum } from '../../analysis/nodes/counted-nodes';
import { actualTotal, halfPattern, namedQuorumsIn, quorumComparisonsIn, quorumWordParts } from '../../analysis/nodes/quorum';
import type { HalfThreshold } from '../../analysis/nodes/quorum-comparison';
import { countsPickedNodes, shrinkageOf } from '../../analysis/nodes/visible-nodes';
import { dependenciesOf } from '../../analysis/values/data-flow';
import { addToGroup, exprsIn, type FileFacts, type FunctionClause, functionClauseOf, onceFor, textOf } from '../../elixir/facts';
import type { Expr, If } from '../../elixir/ir';
import { nodeListFunctions } from '../../libraries/functions';
import type { Finding, Rule } from '../../lint/rule';
import type { ProjectFacts } from '../../project/project';
import { contains } from '../../text/positions';
import { configuredTotalSuggestions } from './edits/configured-total';

export default {
  id: 'quorum-from-visible-nodes',
  summary: 'A quorum is computed from the currently visible nodes.',
  category: 'partition-tolerance',
  severity: 'error',
  onlyInCluster: true,
  hasSuggestions: true,
  triggers: {
    calls: [...nodeListFunctions, 'Node.ping', 'Node.connect', ':net_adm.ping'],
    words: ['nodedown'],
    parts: quorumWordParts,
    pattern: halfPattern,
  },

  *check(file, { project }) {
    const reported = new Set<number>();
    for (const half of [...quorumComparisonsIn(file), ...namedQuorumsIn(file)]) {
      if ('count' in half && !isNodeQuorum(file, half)) continue;
      const finding = findingFor(file, half, project);
      if (!finding || reported.has(finding.range.start)) continue;
      reported.add(finding.range.start);
      yield { ...finding, suggestions: () => configuredTotalSuggestions(file, actualTotal(file, half), project) };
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
  return (
    deciding.length > 0 &&
    deciding.every(({ consequent: yes, alternative: no }) => yes && no && textOf(file, yes.range) === textOf(file, no.range))
  );
}

function findingFor(file: FileFacts, half: HalfThreshold, project: ProjectFacts | undefined): Finding | undefined {
  const total = actualTotal(file, half);
  const source = shrinkageOf(file, total, project?.code);
  if (!source) return undefined;
  const { path, range: listed } = source.at;
  const range = contains(half.bound.range, half.total.range) ? half.bound.range : total.range;
  return {
    range,
    ...((countsPickedNodes(file, total, project?.code) || hasIdenticalBranches(file, half)) && { severity: 'info' }),
    message:
      'Quorum computed from the reachable nodes: their number shrinks in a partition, so both sides have a majority. Use the configured cluster size.',
    ...(!(source.expr && contains(range, listed)) && {
      related: [{ message: shrinkageMessages[source.found], range: listed, ...(path !== file.path && { path }) }],
    }),
  };
}
