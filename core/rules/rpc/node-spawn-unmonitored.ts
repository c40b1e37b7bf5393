import { isUnread } from '../../analysis/values/result-branches';
import { callsTo } from '../../elixir/facts';
import type { Rule } from '../../lint/rule';
import { isLocal } from '../../project/usage/remote';

export default {
  id: 'node-spawn-unmonitored',
  summary: 'A process is spawned on another node without a monitor or link.',
  category: 'availability',
  severity: 'info',
  strict: true,
  rationale: `
    \`Node.spawn\` returns a pid even if the node is down, lacks the module or goes down a moment later. If the process was to hand over
    state or complete a required step, that work is lost without an error.

    Reported when the pid is discarded. Off by default, because best effort is sometimes enough, for example for logging.

    \`Node.spawn_monitor\` sends \`{:DOWN, ref, :process, pid, :noconnection}\` if the node is unreachable. \`:erpc.call/5\` waits for the
    result with a timeout and raises on failure. \`Task.Supervisor.async_nolink({MyApp.Tasks, node}, …)\` starts a supervised task.`,
  references: ['https://hexdocs.pm/elixir/Node.html#spawn/2', 'https://hexdocs.pm/elixir/Node.html#spawn_monitor/4'],
  examples: [
    {
      title: 'A state handoff',
      bad: `
        def hand_over(node, state) do
          Node.spawn(node, Store, :put, [state])
        # ^^^^^^^^^^
          clear()
        end`,
    },
    {
      title: 'To several nodes',
      bad: `
        def hand_over(data) do
          Enum.each(data, fn {node, items} ->
            Node.spawn(node, Store, :put, [items])
          # ^^^^^^^^^^
          end)
        end`,
    },
    {
      title: 'Monitored',
      good: `
        def hand_over(node, state) do
          {_pid, ref} = Node.spawn_monitor(node, Store, :put, [state])

          receive do
            {:DOWN, ^ref, :process, _, :normal} -> :ok
            {:DOWN, ^ref, :process, _, reason} -> {:error, reason}
          end
        end`,
    },
    { title: 'Linked', good: 'Node.spawn_link(node, Store, :put, [state])' },
    { title: 'The pid is returned to the caller', good: 'def start(node), do: Node.spawn(node, Store, :put, [:empty])' },
    {
      title: 'Monitored elsewhere',
      good: `
        def start(node) do
          pid = Node.spawn(node, Store, :run, [])
          Process.monitor(pid)
        end`,
    },
    {
      title: 'With options',
      good: `
        def start(node) do
          Node.spawn(node, Store, :run, [], [:monitor])
          :ok
        end`,
    },
  ],
  triggers: { calls: ['Node.spawn'] },

  *check(file) {
    for (const call of callsTo(file, ['Node.spawn/2', 'Node.spawn/4'])) {
      if (!isUnread(file, call) || isLocal(file, call)) continue;
      yield {
        range: call.callee,
        message:
          'Unmonitored remote spawn: if the node is unreachable, the work is lost without an error. Use `Node.spawn_monitor`, or `:erpc.call/5` for the result.',
      };
    }
  },
} satisfies Rule;
