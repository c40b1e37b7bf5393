import { countsAbsent, isNodeQuorum } from '../../analysis/nodes/counted-nodes';
import { alwaysRequires, describeForMessage, halfPattern, quorumComparisonsIn, quorumWordParts } from '../../analysis/nodes/quorum';
import type { Rule } from '../../lint/rule';

export default {
  id: 'quorum-over-strict',
  summary: 'A quorum check requires more members than a majority.',
  category: 'availability',
  severity: 'warning',
  strict: true,
  whyNoEdit: 'Whether more than a majority is needed on purpose is a matter of design.',
  triggers: { parts: quorumWordParts, pattern: halfPattern },

  *check(file) {
    for (const comparison of quorumComparisonsIn(file)) {
      const { expr, total, bound, through } = comparison;
      if (!alwaysRequires(comparison, 'over') || countsAbsent(comparison) || !isNodeQuorum(file, comparison)) continue;
      yield {
        range: expr.range,
        message: `Quorum too large: this needs one more than a majority of ${describeForMessage(file, total, 'members')}, so it tolerates one failure fewer. Use \`count >= div(n, 2) + 1\`.`,
        ...(through.length > 0 && { related: [{ message: 'The quorum is computed here.', range: bound.range }] }),
      };
    }
  },
} satisfies Rule;
