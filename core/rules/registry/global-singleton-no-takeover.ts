import { takesMessage } from '../../analysis/processes/received-messages';
import { branchesFor } from '../../analysis/values/result-branches';
import { callsTo, type FileFacts, type ModuleDef, moduleOf, onceFor } from '../../elixir/facts';
import { descendants, type Expr } from '../../elixir/ir';
import { takesOver } from '../../libraries/functions';
import type { Rule } from '../../lint/rule';
import { isOnOneNode } from '../../project/single';
import { type NamedStart, namedStartsIn } from '../../project/usage/cluster-names';
import { isRestartedElsewhere } from './analysis/restarted-children';
import { standbySuggestions } from './edits/standby';

export default {
  id: 'global-singleton-no-takeover',
  summary: 'A singleton returns `:ignore` when another node runs it, so there is no failover when that node goes down.',
  category: 'availability',
  severity: 'warning',
  onlyInCluster: true,
  hasSuggestions: true,
  rationale: `
    \`{:error, {:already_started, _pid}} -> :ignore\` lets the second node's supervisor start, but a child that returned \`:ignore\` is not
    restarted. When the node that runs the process goes down, the cluster has no such process until someone restarts it.

    Reported when nothing in the module monitors or links to the running process, or handles \`:nodedown\`. If code other than a supervisor
    that runs on every node refers to the module or calls its \`start_link\`, that code may restart it, so the finding is limited to the
    strict profile. Not reported if another process calls \`Supervisor.restart_child/2\` or \`start_child/2\` for it on node events or
    on a timer.

    While the process is missing, \`GenServer.call/3\` to the name exits, and \`GenServer.cast/2\` returns \`:ok\` and drops the message.

    Use \`{Highlander, MyApp.Singleton}\`, start the process under \`Horde.DynamicSupervisor\`, or replace \`:ignore\` with a standby
    process that monitors the pid and retries. The suggestion adds such a standby: it exits when the running process does, and the
    supervisor restarts the child.`,
  references: ['https://hexdocs.pm/highlander', 'https://github.com/swoosh/swoosh/issues/333'],
  examples: [
    {
      title: 'No failover',
      path: 'lib/my_app/leader.ex',
      project: {
        'mix.exs': 'defmodule MyApp.MixProject do\n  def project, do: [app: :my_app, deps: [{:libcluster, "~> 3.5"}]]\nend',
        'lib/my_app/application.ex':
          'defmodule MyApp.Application do\n  def start(_, _), do: Supervisor.start_link([MyApp.Leader], strategy: :one_for_one)\nend',
      },
      bad: `
        defmodule MyApp.Leader do
          use GenServer

          def start_link(_) do
            case GenServer.start_link(__MODULE__, [], name: {:global, __MODULE__}) do
              {:error, {:already_started, _pid}} -> :ignore
              #                                     ^^^^^^^
              other -> other
            end
          end
        end`,
      suggested: [
        `
          defmodule MyApp.Leader do
            use GenServer

            def start_link(_) do
              case GenServer.start_link(__MODULE__, [], name: {:global, __MODULE__}) do
                {:error, {:already_started, owner}} -> Task.start_link(fn -> stand_by(owner) end)
                other -> other
              end
            end

            # Exits after the running process does, so the supervisor calls start_link again and one node
            # takes over. Each takeover counts towards the supervisor's max_restarts.
            defp stand_by(pid) do
              ref = Process.monitor(pid)

              receive do
                # The pause lets the name be released.
                {:DOWN, ^ref, :process, _pid, _reason} -> Process.sleep(1_000)
              end
            end
          end`,
      ],
    },
    {
      title: 'Other code may start it',
      strict: true,
      bad: `
        defmodule Fleet.Dispatcher do
          use GenServer

          def start_link(routes) do
            case GenServer.start_link(__MODULE__, routes, name: {:global, :dispatcher}) do
              {:ok, pid} -> {:ok, pid}
              {:error, {:already_started, _}} -> :ignore
              #                                  ^^^^^^^
            end
          end
        end`,
    },
    {
      title: 'The running process is monitored',
      good: `
        defmodule MyApp.Leader do
          use GenServer

          def start_link(_) do
            case GenServer.start_link(__MODULE__, [], name: {:global, __MODULE__}) do
              {:error, {:already_started, pid}} -> Standby.start_link(pid)
              other -> other
            end
          end
        end`,
    },
    {
      title: 'Linked to the running process',
      good: `
        defmodule MyApp.Leader do
          use GenServer

          def start_link(_) do
            case GenServer.start_link(__MODULE__, [], name: {:global, __MODULE__}) do
              {:error, {:already_started, pid}} ->
                Process.link(pid)
                :ignore

              other ->
                other
            end
          end
        end`,
    },
    {
      title: 'A node-specific name',
      good: `
        defmodule MyApp.Leader do
          use GenServer

          def start_link(_) do
            case GenServer.start_link(__MODULE__, [], name: __MODULE__) do
              {:error, {:already_started, _pid}} -> :ignore
              other -> other
            end
          end
        end`,
    },
  ],
  triggers: { words: ['already_started'], pattern: /\b(?:global|via)\b/ },

  *check(file, { project }) {
    for (const start of namedStartsIn(file)) {
      const ignored = takesOver(start.name.registry) ? undefined : ignoring(file, start);
      if (!ignored || watches(start.clause.def.module, file)) continue;
      const module = start.clause.def.module.name;
      if (project && isRestartedElsewhere(project, module)) continue;
      const places = project?.children.get(module) ?? [];
      const isCalled = project?.code.mayCall(`${module}.start_link`) ?? false;
      const isSeen =
        project && !isCalled && (places.some((place) => !isOnOneNode(project, place)) || !project.code.isNamedElsewhere(module));
      yield {
        range: ignored.range,
        ...(!isSeen && { strict: true }),
        message:
          'Singleton without failover: when the node that runs it goes down, no other node starts it. Monitor the pid and retry, or use `Highlander`.',
        related: [{ message: 'This name is unique in the cluster.', range: start.name.at.range }],
        // A caller that retries by itself would start one task after another.
        suggestions: () => (isCalled ? [] : standbySuggestions(file, start.clause.def.module, start.call, ignored)),
      };
    }
  },
} satisfies Rule;

/** What the clause for `{:error, {:already_started, _}}` answers, where it is `:ignore`. */
function ignoring(file: FileFacts, { call }: NamedStart): Expr | undefined {
  const body = branchesFor(file, call).find(({ pattern }) => namesStarted(pattern))?.body;
  const last = body?.kind === 'block' ? body.body.at(-1) : body;
  return last?.kind === 'atom' && last.value === 'ignore' ? last : undefined;
}

function namesStarted(pattern: Expr): boolean {
  return [...descendants(pattern)].some((e) => e.kind === 'atom' && e.value === 'already_started');
}

const watches = onceFor((module: ModuleDef, file: FileFacts): boolean => {
  if (['DOWN', 'nodedown', 'EXIT'].some((tag) => [2, 3, 5].some((size) => takesMessage(file, module, tag, size)))) return true;
  return callsTo(file, ['Process.monitor', 'Process.link', 'Node.monitor', ':net_kernel.monitor_nodes', ':erlang.monitor'], module).some(
    (call) => moduleOf(file, call) === module,
  );
});
