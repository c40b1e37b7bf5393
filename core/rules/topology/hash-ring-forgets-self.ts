import { type FileFacts, moduleOf, textOf } from '../../elixir/facts';
import type { Call } from '../../elixir/ir';
import { functionsThat } from '../../libraries/functions';
import { replace } from '../../lint/fix';
import type { Fix, Rule } from '../../lint/rule';
import { isEmptyRing, mentionsThisNode, othersIn, type RingFilling, ringFillingsOf } from './analysis/hash-rings';

export default {
  id: 'hash-ring-forgets-self',
  summary: 'A hash ring is built from `Node.list` without the local node, so each node computes a different ring.',
  category: 'consistency',
  severity: 'warning',
  onlyInCluster: true,
  fixable: 'unsafe',
  rationale: `
    A hash ring assigns each key to a node, and all nodes must agree on the result. \`Node.list/0\` returns only the *other* nodes: with
    \`a\`, \`b\` and \`c\`, the ring on \`a\` contains \`b\` and \`c\`, and the ring on \`b\` contains \`a\` and \`c\`. The node that the
    others consider a key's owner always picks a different one, so a process is started twice, or a value is written on one node and read on
    another. On a single node the ring is empty. Handling \`:nodeup\` does not help, because it announces only other nodes.

    Reported when a new ring gets exactly the nodes from \`Node.list\` or \`:erlang.nodes\`. This covers \`HashRing\`, \`HashRing.Managed\`,
    \`ExHashRing.Ring\`, \`:hash_ring\`, and project modules whose name ends in \`Ring\`. Not reported if the module adds the local node
    (\`[node() | Node.list()]\`, \`HashRing.add_node(ring, node())\`, \`Node.list([:this, :visible])\`), or if the ring or the list comes
    from elsewhere. A client that only queries the ring and is not a member is correct as it is: suppress the rule there, with a reason.

    The fix adds the local node. It is unsafe because it changes key ownership, so deploy it to all nodes at once.`,
  references: ['https://hexdocs.pm/elixir/Node.html#list/0', 'https://hexdocs.pm/libring/HashRing.html'],
  examples: [
    {
      title: 'All at once',
      bad: `
        defmodule Shop.Owners do
          def ring do
            HashRing.add_nodes(HashRing.new(), Node.list())
            #                                  ^^^^^^^^^^^
          end
        end`,
      good: `
        defmodule Shop.Owners do
          def ring do
            HashRing.add_nodes(HashRing.new(), [node() | Node.list()])
          end
        end`,
    },
    {
      title: 'One after the other',
      bad: `
        defmodule Shop.Owners do
          use GenServer

          def init(_) do
            nodes = Node.list(:connected)
            #       ^^^^^^^^^^^^^^^^^^^^^
            ring = Enum.reduce(nodes, HashRing.new(), fn node, ring -> HashRing.add_node(ring, node) end)
            {:ok, ring}
          end
        end`,
      good: `
        defmodule Shop.Owners do
          use GenServer

          def init(_) do
            nodes = [node() | Node.list(:connected)]
            ring = Enum.reduce(nodes, HashRing.new(), fn node, ring -> HashRing.add_node(ring, node) end)
            {:ok, ring}
          end
        end`,
    },
    {
      title: 'As an option of the process that keeps the ring',
      bad: `
        defmodule Shop.Owners do
          def start_link(_) do
            ExHashRing.Ring.start_link(name: __MODULE__, nodes: Node.list())
            #                                                   ^^^^^^^^^^^
          end
        end`,
      good: `
        defmodule Shop.Owners do
          def start_link(_) do
            ExHashRing.Ring.start_link(name: __MODULE__, nodes: [node() | Node.list()])
          end
        end`,
    },
    {
      title: 'This node is added',
      good: `
        defmodule Shop.Owners do
          def ring do
            HashRing.new()
            |> HashRing.add_nodes(Node.list())
            |> HashRing.add_node(node())
          end
        end`,
    },
    {
      title: 'All visible nodes, this one included',
      good: `
        defmodule Shop.Owners do
          def ring, do: HashRing.add_nodes(HashRing.new(), Node.list([:this, :visible]))
        end`,
    },
    {
      title: "The ring's existing members are unknown",
      good: `
        defmodule Shop.Owners do
          def refresh(ring), do: HashRing.add_nodes(ring, Node.list())
        end`,
    },
    {
      title: 'Filtered nodes: this one may have another role',
      good: `
        defmodule Shop.Owners do
          def ring do
            HashRing.add_nodes(HashRing.new(), Enum.filter(Node.list(), &storage?/1))
          end

          defp storage?(node), do: String.starts_with?(to_string(node), "storage")
        end`,
    },
  ],
  triggers: { calls: functionsThat('lists nodes'), pattern: /Ring|:hash_ring/ },

  *check(file) {
    const reported = new Set<Call>();
    for (const filling of ringFillingsOf(file)) {
      const others = othersIn(file, filling.nodes);
      if (!others || reported.has(others) || !lacksSelf(file, filling)) continue;
      reported.add(others);
      const fix = fixOf(file, others);
      yield {
        range: others.range,
        message:
          'Hash ring excludes the local node: each node builds a different ring, so they disagree on who owns a key. Add `node()` to the list.',
        related: [{ message: 'The nodes are added to the ring here.', range: filling.call.callee }],
        ...(fix && { fix }),
      };
    }
  },
} satisfies Rule;

function lacksSelf(file: FileFacts, { call, ring }: RingFilling): boolean {
  return (ring === undefined || isEmptyRing(file, ring)) && !mentionsThisNode(file, moduleOf(file, call));
}

function fixOf(file: FileFacts, others: Call): Fix | undefined {
  return { title: 'Add the local node to the ring', edits: [replace(others.range, `[node() | ${textOf(file, others.range)}]`)] };
}
