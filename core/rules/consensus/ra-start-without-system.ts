import { callsTo, type FileFacts } from '../../elixir/facts';
import type { Expr } from '../../elixir/ir';
import { systems } from '../../libraries/ra';
import type { Rule } from '../../lint/rule';
import { isBefore, isUnreleased, type ProjectFacts } from '../../project/project';
import { isScript } from './analysis/ra';
import { keepRunningSuggestions, startSystemSuggestions } from './edits/ra-startup';

const servers = [':ra.start_cluster', ':ra.start_or_restart_cluster', ':ra.start_server', ':ra.restart_server'] as const;

export default {
  id: 'ra-start-without-system',
  summary: 'A `:ra` server is started without a `:ra` system, or `:ra.start/0` restarts the whole application.',
  category: 'availability',
  severity: 'info',
  hasSuggestions: true,
  rationale: `
    Since \`:ra\` 2.0, servers run in a *system*, which owns the write-ahead log and the segment writer. Starting the application as a
    dependency does not start a system: \`:ra.start_cluster/4\` then returns \`{:error, :cluster_not_formed}\`, and \`:ra.restart_server/2\`
    returns \`{:error, :system_not_started}\`. On every boot, call \`:ra_system.start_default/0\`, or \`:ra_system.start/1\` with a custom
    configuration, before starting the first server.

    \`:ra.start/0\` does start the default system, but it first stops the application if it is running, which kills every member on this
    node. It is meant for the shell.

    A missing system is reported only within a project, because a single file cannot show that none is started.`,
  references: ['https://hexdocs.pm/ra/ra_system.html', 'https://hexdocs.pm/ra/ra.html#start-0'],
  examples: [
    {
      title: 'No system',
      path: 'lib/shop/cluster.ex',
      project: { 'mix.lock': '%{"ra": {:hex, :ra, "2.14.0", "", [:rebar3], [], "hexpm", ""}}' },
      bad: `
        def form(ids) do
          :ra.start_cluster(:default, :stock, {:module, Shop.Stock, %{}}, ids)
        # ^^^^^^^^^^^^^^^^^
        end`,
      suggested: [
        `
        def form(ids) do
          :ok = start_ra_system()
          :ra.start_cluster(:default, :stock, {:module, Shop.Stock, %{}}, ids)
        end

        defp start_ra_system do
          {:ok, _apps} = Application.ensure_all_started(:ra)

          case :ra_system.start_default() do
            {:ok, _pid} -> :ok
            {:error, {:already_started, _pid}} -> :ok
          end
        end`,
      ],
    },
    {
      title: 'The application is restarted',
      bad: `
        def start(_type, _args) do
          :ra.start()
        # ^^^^^^^^^
          Supervisor.start_link([Shop.Cluster], strategy: :one_for_one)
        end`,
      suggested: [
        `
        def start(_type, _args) do
          start_ra_system()
          Supervisor.start_link([Shop.Cluster], strategy: :one_for_one)
        end

        defp start_ra_system do
          {:ok, _apps} = Application.ensure_all_started(:ra)

          case :ra_system.start_default() do
            {:ok, _pid} -> :ok
            {:error, {:already_started, _pid}} -> :ok
          end
        end`,
      ],
    },
    {
      title: 'The default system, started elsewhere',
      path: 'lib/shop/cluster.ex',
      project: {
        'lib/shop/application.ex': 'defmodule Shop.Application do\n  def start(_type, _args), do: :ra_system.start_default()\nend',
      },
      good: `
        def form(ids) do
          :ra.start_cluster(:default, :stock, {:module, Shop.Stock, %{}}, ids)
        end`,
    },
    {
      title: 'On all nodes, from one of them',
      path: 'lib/shop/cluster.ex',
      project: { 'mix.lock': '%{"ra": {:hex, :ra, "2.14.0", "", [:rebar3], [], "hexpm", ""}}' },
      good: `
        def form(nodes) do
          for node <- nodes, do: :rpc.call(node, :ra, :start, [], 5_000)
          ids = for node <- nodes, do: {:stock, node}
          :ra.start_cluster(:default, :stock, {:module, Shop.Stock, %{}}, ids)
        end`,
    },
    {
      title: 'Version 1 has no systems',
      path: 'lib/shop/cluster.ex',
      project: { 'mix.lock': '%{"ra": {:hex, :ra, "1.1.9", "", [:rebar3], [], "hexpm", ""}}' },
      good: `
        def form(ids) do
          :ra.start_cluster(:stock, {:module, Shop.Stock, %{}}, ids)
        end`,
    },
    { title: 'A file outside a project', good: ':ra.restart_server(:default, {:stock, node()})' },
  ],
  triggers: { calls: [...servers, ':ra.start/0'] },

  *check(file, context) {
    const { project } = context;
    if (isBefore(context.project, 'ra', '2') || isUnreleased(project, 'ra')) return;
    for (const call of callsTo(file, [':ra.start/0'])) {
      if (isScript(file.path)) continue;
      yield {
        range: call.callee,
        message:
          '`:ra.start/0` restarts the `:ra` application, which stops every Raft member on this node. Call `:ra_system.start_default/0` instead.',
        suggestions: () => keepRunningSuggestions(file, call),
      };
    }
    const [first] = callsTo(file, servers);
    if (!first || !project || isScript(file.path) || startsSystem(project) || !isFirst(file, project)) return;
    yield {
      range: first.callee,
      message: 'No `:ra` system is started in this project, so this server fails to start. Call `:ra_system.start_default/0` first.',
      suggestions: () => startSystemSuggestions(file, first),
    };
  },
} satisfies Rule;

function startsSystem(project: ProjectFacts): boolean {
  if (project.code.names('ra_system') || systems.some((name) => project.code.mayCall(name))) return true;
  return project.code.gather([':ra,'], namedStartsIn).length > 0;
}

const namedStartsIn = (file: FileFacts) => file.exprs.filter(namesStart).map((e) => e.range);

/** `:rpc.call(node, :ra, :start, [])`, `{:ra, :start_in, [dir]}`: a start on another node, or later. */
function namesStart(e: Expr): boolean {
  const parts = e.kind === 'call' ? e.args : e.kind === 'tuple' ? e.items : [];
  return parts.some((part, i) => {
    const next = parts[i + 1];
    return part.kind === 'atom' && part.value === 'ra' && next?.kind === 'atom' && /^start(?:_in)?$/.test(next.value);
  });
}

/** Once for a project, in the first file. */
function isFirst(file: FileFacts, project: ProjectFacts): boolean {
  const places = servers.flatMap((name) => project.code.callsTo(name)).filter(({ path }) => !/(?:^|\/)test\//.test(path));
  return !places.some(({ path }) => path < file.path);
}
