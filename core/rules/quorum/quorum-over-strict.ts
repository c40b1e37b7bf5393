import { countsAbsent, decidesForNodes } from '../../analysis/nodes/counted-nodes';
import { halfPattern, needsOnly, quorumComparisonsIn, quorumParts, shortName } from '../../analysis/nodes/quorum';
import type { Rule } from '../../lint/rule';

export default {
  id: 'quorum-over-strict',
  summary: 'A quorum check requires more members than a majority.',
  category: 'availability',
  severity: 'warning',
  strict: true,
  rationale: `
    A majority of three is two, so a three-node cluster keeps working with one member down. \`count > div(n, 2) + 1\` requires all three, so the first
    failure, or the first restart of a deploy, blocks every write. It adds no safety, because two majorities already share a member.

    Off by default, because some protocols deliberately need more than a majority. Quorums of two thirds and other fractions are not reported.`,
  references: ['https://raft.github.io/raft.pdf'],
  examples: [
    {
      title: 'More than a majority',
      bad: `
        defmodule Log do
          def committed?(acks, members) do
            length(acks) > div(length(members), 2) + 1
          # ^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^
          end
        end`,
      good: `
        defmodule Log do
          def committed?(acks, members) do
            length(acks) >= div(length(members), 2) + 1
          end
        end`,
    },
    {
      title: 'The majority has a name',
      bad: `
        defmodule Log do
          def committed?(acks, n) do
            majority = div(n, 2) + 1
            acks > majority
          # ^^^^^^^^^^^^^^^
          end
        end`,
      good: `
        defmodule Log do
          def committed?(acks, n) do
            majority = div(n, 2) + 1
            acks >= majority
          end
        end`,
    },
    {
      title: 'A majority, and two thirds',
      good: `
        defmodule Log do
          def committed?(acks, n), do: acks >= div(n, 2) + 1
          def elected?(votes, n), do: votes > n / 2
          def final?(votes, n), do: votes >= div(2 * n, 3) + 1
        end`,
    },
    {
      title: 'One more than half of the members, counted from the peers',
      good: `
        defmodule Candidate do
          def won?(votes, others), do: votes >= div(length(others) + 1, 2) + 1
        end`,
    },
  ],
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
