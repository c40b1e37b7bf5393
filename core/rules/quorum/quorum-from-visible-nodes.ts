import { decidesForNodes } from '../../analysis/nodes/counted-nodes';
import { actualTotal, halfPattern, namedQuorumsIn, quorumComparisonsIn, quorumParts } from '../../analysis/nodes/quorum';
import type { HalfBased } from '../../analysis/nodes/quorum-comparison';
import { shrinkingCallOf, shrinkingSourceOf } from '../../analysis/nodes/visible-nodes';
import type { FileFacts } from '../../elixir/facts';
import { nodeLists } from '../../libraries/functions';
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
  rationale: `
    \`Node.list/0\` returns the nodes that this node can reach. In a partition it shrinks on both sides, and so does a majority computed from it. If
    five nodes split three and two, the two compute that they need two of two, and both sides keep writing. The check always passes, and the conflicts
    appear when the partition heals. The members of Horde, \`:pg\`, \`:syn\` and Partisan shrink in the same way, as does a list that is filtered by pings
    or from which \`:nodedown\` removes nodes.

    Take the cluster size from the configuration, change it when a node is added permanently, and compare the visible nodes with it. Not reported
    where the total comes from configuration, \`:ra.members\` or Mnesia's tables, which all include members that are down.

    The suggestion uses the size that the module or the configuration already has, or else reads a new \`:cluster_size\` setting.`,
  references: ['https://github.com/elixir-horde/horde/issues/45', 'https://hexdocs.pm/elixir/Node.html#list/0'],
  examples: [
    {
      title: 'Each side has a majority of itself',
      bad: `
        defmodule Shop.Cluster do
          def quorum?(alive) do
            quorum = div(length([node() | Node.list()]), 2) + 1
            #        ^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^
            alive >= quorum
          end
        end`,
      good: `
        defmodule Shop.Cluster do
          def quorum?(alive) do
            quorum = div(Application.fetch_env!(:my_app, :cluster_size), 2) + 1
            alive >= quorum
          end
        end`,
      suggested: [
        `
        defmodule Shop.Cluster do
          def quorum?(alive) do
            quorum = div(Application.fetch_env!(:my_app, :cluster_size), 2) + 1
            alive >= quorum
          end
        end`,
      ],
    },
    {
      title: 'Compared directly',
      bad: `
        defmodule Shop.Writer do
          def committed?(acks) do
            Enum.count(acks) > length(Node.list()) / 2
            #                  ^^^^^^^^^^^^^^^^^^^^^^^
          end
        end`,
      good: `
        defmodule Shop.Writer do
          def committed?(acks) do
            Enum.count(acks) > Application.fetch_env!(:my_app, :cluster_size) / 2
          end
        end`,
    },
    {
      title: 'Through a variable and a function',
      bad: `
        defmodule Shop.Election do
          def won?(votes) do
            nodes = Node.list()
            cluster_size = length(nodes) + 1
            length(votes) >= majority(cluster_size)
          end

          def majority(n), do: div(n, 2) + 1
          #                    ^^^^^^^^^^^^^
        end`,
      suggested: [
        `
        defmodule Shop.Election do
          def won?(votes) do
            cluster_size = Application.fetch_env!(:my_app, :cluster_size)
            length(votes) >= majority(cluster_size)
          end

          def majority(n), do: div(n, 2) + 1
        end`,
      ],
    },
    {
      title: 'Visible nodes compared with the configured size',
      good: `
        defmodule Shop.Cluster do
          @cluster_size Application.compile_env!(:shop, :cluster_size)

          def quorum?, do: length([node() | Node.list()]) >= div(@cluster_size, 2) + 1
        end`,
    },
    {
      title: 'Member lists that include nodes that are down',
      good: `
        defmodule Shop.Accounts do
          def quorum?(alive) do
            alive >= div(length(:mnesia.table_info(:accounts, :disc_copies)), 2) + 1
          end
        end`,
    },
    {
      title: 'A replication factor is not a quorum',
      good: `
        defmodule Shop.Backup do
          def copies, do: min(3, div(length(Node.list()), 2) + 1)
        end`,
    },
    {
      title: 'A ratio that picks a label',
      good: `
        def health(healthy_nodes) do
          ratio = healthy_nodes / length(Node.list())

          cond do
            ratio >= 0.8 -> :healthy
            ratio >= 0.5 -> :degraded
            true -> :critical
          end
        end`,
    },
    {
      title: 'Half is one step on a scale of labels',
      good: `
        def health(connected) do
          total_nodes = length(Node.list()) + 1

          cond do
            connected >= total_nodes * 0.8 -> :healthy
            connected >= total_nodes * 0.5 -> :degraded
            true -> :unhealthy
          end
        end`,
    },
  ],
  triggers: {
    calls: [...nodeLists, 'Node.ping', 'Node.connect', ':net_adm.ping'],
    words: ['nodedown'],
    parts: quorumParts,
    pattern: halfPattern,
  },

  *check(file, { project }) {
    const reported = new Set<number>();
    for (const half of [...quorumComparisonsIn(file), ...namedQuorumsIn(file)]) {
      if ('count' in half && !decidesForNodes(file, half)) continue;
      const finding = findingFor(file, half, project);
      if (!finding || reported.has(finding.range.start)) continue;
      reported.add(finding.range.start);
      yield { ...finding, suggestions: () => configuredTotalSuggestions(file, actualTotal(file, half), project) };
    }
  },
} satisfies Rule;

function findingFor(file: FileFacts, half: HalfBased, project: ProjectFacts | undefined): Finding | undefined {
  const total = actualTotal(file, half);
  const nodes = shrinkingSourceOf(file, total) ?? (project && shrinkingCallOf(project.code, file, total));
  if (!nodes) return undefined;
  const range = contains(half.bound.range, half.total.range) ? half.bound.range : total.range;
  return {
    range,
    message:
      'Quorum computed from the reachable nodes: their number shrinks in a partition, so both sides have a majority. Use the configured cluster size.',
    ...(!contains(range, nodes.range) && {
      related: [{ message: 'This lists only the nodes that are currently visible.', range: nodes.range }],
    }),
  };
}
