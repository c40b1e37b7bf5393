import { isTruthTest, isUnread } from '../../analysis/answers';
import { callsTo, parentOf } from '../../elixir/facts';
import type { Call, Expr } from '../../elixir/ir';
import type { Finding, Rule } from '../../lint/rule';

const connects = ['Node.connect/1', ':net_kernel.connect_node/1'];

export default {
  id: 'node-connect-result',
  summary: 'The result of connecting to a node is ignored, or `:ignored` is taken for success.',
  category: 'partition-tolerance',
  severity: 'info',
  rationale: `
    \`Node.connect/1\` answers \`true\`, \`false\`, or \`:ignored\` when the local node is not alive. \`:ignored\` is truthy, so \`if Node.connect(node)\`
    takes the branch for success on a node that cannot talk to anyone; and a call whose result is dropped hides that the peer refused the
    cookie, has another name, or is behind a firewall.

    \`true = Node.connect(node)\` and \`_ = Node.connect(node)\` say what is meant and are left alone.`,
  references: ['https://hexdocs.pm/elixir/Node.html#connect/1'],
  examples: [
    {
      title: 'As a condition',
      bad: `
        def join(node) do
          if Node.connect(node), do: :ok, else: {:error, :unreachable}
          #  ^^^^^^^^^^^^^^^^^^
        end`,
      good: `
        def join(node) do
          if Node.connect(node) == true, do: :ok, else: {:error, :unreachable}
        end`,
      severity: 'info',
    },
    {
      title: 'Dropped',
      bad: `
        def start(node) do
          Node.connect(node)
        # ^^^^^^^^^^^^^^^^^^
          Worker.start_link(node)
        end`,
    },
    {
      title: 'Dropped for a list',
      bad: `
        def start(nodes) do
          Enum.each(nodes, &Node.connect/1)
          #                ^^^^^^^^^^^^^^^
          :ok
        end`,
    },
    { title: 'Asserted', good: 'true = Node.connect(node)' },
    { title: 'Dropped on purpose', good: '_ = Node.connect(node)' },
    {
      title: 'All three answers',
      good: `
        case Node.connect(node) do
          true -> :ok
          false -> {:error, :unreachable}
          :ignored -> {:error, :not_alive}
        end`,
    },
  ],
  triggers: { calls: connects },

  *check(file) {
    for (const call of callsTo(file, connects)) {
      if (isTruthTest(file, call) && parentOf(file, call)?.kind !== 'match') yield truthy(call);
      else if (isUnread(file, call)) yield dropped(call);
    }
    for (const name of ['Node.connect', ':net_kernel.connect_node']) {
      for (const capture of file.captures.get(name) ?? []) {
        const parent = parentOf(file, capture);
        if (parent?.kind === 'call' && parent.name === 'each' && parent.module === 'Enum') yield dropped(capture);
      }
    }
  },
} satisfies Rule;

function truthy(call: Call): Finding {
  return {
    range: call.range,
    message: '`:ignored`, the answer when this node is not alive, counts as success here. Compare with `true`.',
  };
}

function dropped(at: Expr): Finding {
  return {
    range: at.range,
    message:
      'Whether the connection was made is not looked at: a wrong cookie or name goes unnoticed. Match `true`, or handle `false` and `:ignored`.',
  };
}
