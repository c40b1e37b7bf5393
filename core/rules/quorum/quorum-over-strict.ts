import { countsAbsent, decidesForNodes } from '../../analysis/nodes/counted-nodes';
import { halfPattern, needsOnly, quorumComparisonsIn, quorumParts, shortName } from '../../analysis/nodes/quorum';
import type { Rule } from '../../lint/rule';

export default {
  id: 'quorum-over-strict',
  summary: 'A quorum check requires more members than a majority.',
  category: 'availability',
  severity: 'warning',
  strict: true,
  triggers: { parts: quorumParts, pattern: halfPattern },

  *check(file) {
    for (const comparison of quorumComparisonsIn(file)) {
      const { expr, total, bound, through } = comparison;
      if (!needsOnly(comparison, 'over') || countsAbsent(comparison) || !decidesForNodes(file, comparison)) continue;
      yield {
        range: expr.range,
        message: `Quorum too large: this needs one more than a majority of ${shortName(file, total, 'members')}, so it tolerates one failure fewer. Use \`count >= div(n, 2) + 1\`.`,
        ...(through.length > 0 && { related: [{ message: 'The quorum is computed here.', range: bound.range }] }),
      };
    }
  },
} satisfies Rule;
