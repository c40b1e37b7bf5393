import { placeOf, runnersOf } from '../../analysis/calls/call-graph';
import { codeAround } from '../../analysis/summaries/project-code';
import { definitionOf, sameValue } from '../../analysis/values/data-flow';
import { originsOf } from '../../analysis/values/origins';
import { callsTo, exprsIn, type FileFacts, type FunctionClause, functionClauseOf, moduleOf, onceFor, parentOf } from '../../elixir/facts';
import { type Call, type Capture, type Expr, type Field, keywordValue, tagOf } from '../../elixir/ir';
import { functionsWhere } from '../../libraries/functions';
import { hordeRegistry, joining } from '../../libraries/horde';
import type { Related, Rule } from '../../lint/rule';
import type { ProjectFacts } from '../../project/project';
import { startsOf } from '../../project/sites';
import { ownRegistration, tellsNodesApart } from '../../project/usage/cluster-names';
import { clusterSourceOf, handedIn } from './analysis/found-processes';
import { isSentProcess } from './analysis/sent-processes';
import { onOwnNodeSuggestions } from './edits/remote-pid';

/** Functions that raise for a process of another node. */
const raising = [
  'Process.alive?',
  ':erlang.is_process_alive',
  'Process.info',
  ':erlang.process_info',
  ':erlang.garbage_collect',
  'Process.register',
];
const terminating = 'DynamicSupervisor.terminate_child';

export default {
  id: 'remote-process-alive',
  summary: 'A function that accepts only local pids is given a pid that may be remote.',
  category: 'correctness',
  severity: 'error',
  onlyInCluster: true,
  hasSuggestions: true,
  rationale: `
    \`Process.alive?/1\`, \`Process.info/1,2\`, \`Process.register/2\` and similar functions raise \`ArgumentError\` for a remote pid.
    \`DynamicSupervisor.terminate_child/2\` returns \`{:error, :not_found}\`, and the process keeps running. The code works on one node, in
    development and in tests. With a second node, the cleanup job, dashboard or error reporter crashes on the first remote pid.

    Reported when the pid comes from a cluster-wide lookup (\`:global\`, \`:pg\`, \`Horde\`, \`:syn\`, \`Swarm\`, \`Phoenix.Tracker\`, an
    RPC), a Mnesia table, a token, a broadcast or \`$callers\` (where a remote task records its caller), or was sent to a process with a
    cluster-wide name. Not reported when the function checks \`node(pid)\` or rescues the error, when the pid's origin is unknown, or in
    tests.

    The suggestion runs the call on the process's node. It treats an unreachable node as down and raises for a slow one, so check that this
    fits. To learn when a process exits, use \`Process.monitor/1\`, which works across nodes and also reports a lost connection.

    Seen in [Quantum](https://github.com/quantum-elixir/quantum-core/pull/179) and [Sentry](https://github.com/getsentry/sentry-elixir/pull/594).`,
  references: [
    'https://hexdocs.pm/elixir/Process.html#alive?/1',
    'https://www.erlang.org/doc/apps/erts/erlang.html#process_info/2',
    'https://www.erlang.org/doc/apps/erts/erlang.html#is_process_alive/1',
  ],
  examples: [
    {
      title: 'A global name',
      bad: `
        def running?(name) do
          pid = :global.whereis_name(name)
          is_pid(pid) and Process.alive?(pid)
          #               ^^^^^^^^^^^^^^
        end`,
      good: `
        def running?(name) do
          pid = :global.whereis_name(name)
          is_pid(pid) and :erpc.call(node(pid), Process, :alive?, [pid], 5_000)
        end`,
      suggested: [
        `
          def running?(name) do
            pid = :global.whereis_name(name)
            is_pid(pid) and process_alive?(pid)
          end

          defp process_alive?(:undefined), do: false

          defp process_alive?(pid) do
            :erpc.call(node(pid), Process, :alive?, [pid], 5_000)
          catch
            # As with a monitor, a process on an unreachable node counts as down. It may still be running.
            :error, {:erpc, :noconnection} -> false
          end`,
      ],
    },
    {
      title: 'A registry entry',
      bad: `
        def running?(id) do
          case Horde.Registry.lookup(MyApp.Registry, id) do
            [{pid, _value}] -> Process.alive?(pid)
            #                  ^^^^^^^^^^^^^^
            [] -> false
          end
        end`,
    },
    {
      title: 'Members of a group',
      bad: `
        def alive(group) do
          Enum.filter(:pg.get_members(group), &Process.alive?/1)
          #                                   ^^^^^^^^^^^^^^^^^
        end`,
      suggested: [
        `
          def alive(group) do
            Enum.filter(:pg.get_members(group), &process_alive?/1)
          end

          defp process_alive?(pid) do
            :erpc.call(node(pid), Process, :alive?, [pid], 5_000)
          catch
            # As with a monitor, a process on an unreachable node counts as down. It may still be running.
            :error, {:erpc, :noconnection} -> false
          end`,
      ],
    },
    {
      title: 'Subscribers of a process with a cluster-wide name',
      bad: `
        defmodule Feed do
          use GenServer

          def start_link(table) do
            GenServer.start_link(__MODULE__, table, name: {:global, __MODULE__})
          end

          def init(table), do: {:ok, table}

          def handle_cast({:subscribe, pid}, table) do
            :ets.insert(table, {pid, Process.monitor(pid)})
            {:noreply, table}
          end

          def handle_info(:sweep, table) do
            :ets.foldl(
              fn {pid, _ref}, _ -> unless Process.alive?(pid), do: :ets.delete(table, pid) end,
              #                           ^^^^^^^^^^^^^^
              nil,
              table
            )

            {:noreply, table}
          end
        end`,
    },
    {
      title: 'The job of one of several nodes',
      bad: `
        def start?(job) do
          cond do
            node() not in job.nodes -> false
            Process.alive?(job.pid) -> false
          # ^^^^^^^^^^^^^^
            true -> true
          end
        end`,
    },
    {
      title: 'The caller of a task',
      severity: 'info',
      path: 'lib/reporter/callers.ex',
      bad: `
        defmodule Reporter.Callers do
          def tags do
            Enum.find_value(Process.get(:"$callers", []), fn pid ->
              {:dictionary, dictionary} = Process.info(pid, :dictionary)
              #                           ^^^^^^^^^^^^
              dictionary[:reporter_tags]
            end)
          end
        end`,
    },
    {
      title: 'A pid from a broadcast',
      severity: 'info',
      path: 'apps/chat_web/lib/chat_web/typing.ex',
      project: {
        'apps/chat/lib/chat.ex':
          'defmodule Chat do\n  def typing(room), do: Phoenix.PubSub.broadcast(Chat.PubSub, room, {:typing, self()})\nend',
      },
      bad: `
        defmodule ChatWeb.Typing do
          use GenServer

          def init(room), do: {Phoenix.PubSub.subscribe(Chat.PubSub, room), room}

          def handle_info({:typing, pid}, room) do
            if Process.alive?(pid), do: ChatWeb.Endpoint.local_broadcast(room, "typing", %{})
            #  ^^^^^^^^^^^^^^
            {:noreply, room}
          end
        end`,
    },
    {
      title: 'Stopped through the local supervisor',
      severity: 'info',
      path: 'lib/my_app/rooms.ex',
      project: { 'lib/my_app/names.ex': 'defmodule MyApp.Names do\n  def pid(id), do: :global.whereis_name({:room, id})\nend' },
      bad: `
        defmodule MyApp.Rooms do
          def close(id) do
            DynamicSupervisor.terminate_child(MyApp.RoomSupervisor, MyApp.Names.pid(id))
          # ^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^
          end
        end`,
      suggested: [
        `
          defmodule MyApp.Rooms do
            def close(id) do
              pid = MyApp.Names.pid(id)
              DynamicSupervisor.terminate_child({MyApp.RoomSupervisor, node(pid)}, pid)
            end
          end`,
      ],
    },
    {
      title: 'Stopped through the supervisor on its node',
      good: `
        defmodule MyApp.Rooms do
          def close(house, id) do
            supervisor = {:via, Swarm, {:rooms, house}}
            DynamicSupervisor.terminate_child(supervisor, Swarm.whereis_name({:room, id}))
          end
        end`,
    },
    {
      title: 'A local child',
      good: `
        def handle_call(:restart, _from, state) do
          {:ok, pid} = DynamicSupervisor.start_child(MyApp.RoomSupervisor, MyApp.Room)
          true = Process.register(pid, MyApp.Room)
          {:reply, Process.info(pid, :message_queue_len), %{state | pid: pid}}
        end`,
    },
    {
      title: 'Only on its own node',
      good: `
        def running?(name) do
          pid = :global.whereis_name(name)
          is_pid(pid) and node(pid) == node() and Process.alive?(pid)
        end`,
    },
    {
      title: 'Local members',
      good: 'Enum.filter(:pg.get_local_members(group), &Process.alive?/1)',
    },
    {
      title: 'A local registry',
      good: `
        case Registry.lookup(MyApp.Registry, id) do
          [{pid, _value}] -> Process.alive?(pid)
          [] -> false
        end`,
    },
    {
      title: 'Rescued',
      good: `
        def running?(name) do
          Process.alive?(:global.whereis_name(name))
        rescue
          ArgumentError -> false
        end`,
    },
    {
      title: 'Looked up in another module and passed in',
      project: {
        'rel/vm.args.eex': '-name lobby@10.0.0.1\n',
        'lib/names.ex': 'defmodule Names do\n  def find(id), do: {:ok, :global.whereis_name(id)}\nend',
        'lib/rooms.ex': 'defmodule Rooms do\n  defdelegate find(id), to: Names\nend',
      },
      bad: `
        defmodule Lobby do
          def open?(id), do: with({:ok, pid} <- Rooms.find(id), do: up?(pid))
          defp up?(pid), do: Process.alive?(pid)
          #                  ^^^^^^^^^^^^^^
        end`,
    },
    {
      title: 'A per-node server that keeps data in a registry',
      good: `
        defmodule Agents do
          use GenServer

          def start_link(_), do: GenServer.start_link(__MODULE__, [], name: __MODULE__)

          def handle_call({:add, id, pid}, _from, state) do
            Horde.Registry.register(Specs, {:spec, id}, %{pid: pid})
            {:reply, Process.alive?(pid), state}
          end
        end`,
    },
    {
      title: 'A registry without members has only local processes',
      project: { 'lib/application.ex': 'children = [{Horde.Registry, name: Players, keys: :unique}]' },
      good: `
        def online?(id) do
          [{pid, _}] = Horde.Registry.lookup(Players, id)
          Process.alive?(pid)
        end`,
    },
  ],

  triggers: { calls: [...raising, terminating] },

  *check(file, { project }) {
    const code = codeAround(file, project);
    const isLocal = (source: Call | undefined) => project && source?.module === hordeRegistry && areRegistriesAlone(project);
    for (const call of callsTo(file, [...raising, terminating])) {
      const pid = call.args[call.name === 'terminate_child' ? 1 : 0];
      if (!pid || runnersOf(file, call).includes('rescue') || tellsNodesApart(file, call)) continue;
      if (call.name === 'terminate_child' && !isLocalName(file, call.args[0])) continue;
      const source = clusterSourceOf(code, file, pid);
      const evidence = source ? found(source) : evidenceFor(file, pid, project);
      if (!evidence || isLocal(source)) continue;
      yield {
        range: call.callee,
        message: message(call, call.args.length),
        ...weightOf(source),
        related: [evidence],
        suggestions: () => onOwnNodeSuggestions(file, call, project),
      };
    }
    for (const capture of raising.flatMap((name) => file.captures.get(name) ?? [])) {
      const parent = parentOf(file, capture);
      const list = parent?.kind === 'call' && parent.module === 'Enum' ? parent.args[0] : undefined;
      const source =
        list && list !== capture && !runnersOf(file, capture).includes('rescue') ? clusterSourceOf(code, file, list) : undefined;
      if (source && !isLocal(source) && !tellsNodesApart(file, capture))
        yield {
          range: capture.range,
          message: message(capture, capture.arity),
          ...weightOf(source),
          related: [found(source)],
          suggestions: () => onOwnNodeSuggestions(file, capture, project),
        };
    }
  },
} satisfies Rule;

/** A plain name is looked up on this node; any other way to address a supervisor may lead to the node of the process. */
function isLocalName(file: FileFacts, supervisor: Expr | undefined): boolean {
  const name = supervisor && definitionOf(file, supervisor);
  return name?.kind === 'alias' || name?.kind === 'atom';
}

/** Few tasks are started from another node, so that `$callers` seldom names one. */
const weightOf = (source: Call | undefined) => (source?.module === 'Process' ? { severity: 'info' as const } : {});

function message({ module, name }: Call | Capture, arity: number): string {
  const written = `\`${module}.${name}/${arity}\``;
  if (name === 'terminate_child')
    return `Possibly remote pid: ${written} finds only local children, so the process keeps running. Call the supervisor on \`node(pid)\`.`;
  const instead = /alive/.test(name)
    ? 'Run it on `node(pid)` with `:erpc.call`, or monitor the process.'
    : 'Check `node(pid) == node()` first.';
  return `Possibly remote pid: ${written} raises for a process on another node. ${instead}`;
}

const found = (source: Call): Related => ({ message: 'This lookup returns pids from any node.', range: source.callee });

function evidenceFor(file: FileFacts, pid: Expr, project: ProjectFacts | undefined): Related | undefined {
  const broadcast = broadcastOf(file, pid, project);
  if (broadcast) return broadcast;
  const caller = project?.hasSigns === false ? undefined : handedIn(codeAround(file, project), file, pid);
  if (caller) return { message: 'A pid from any node is passed in here.', ...placeOf(caller) };
  const module = moduleOf(file, pid);
  const registration = module && ownRegistration(file, module);
  if (registration && !keepsData(file, registration.at) && isSentProcess(file, pid)) {
    return { message: 'Processes on any node can send to the name registered here.', range: registration.at.range };
  }
  return pid.kind === 'field' ? nodesOfRecord(file, pid) : undefined;
}

/** A server that has a name on its own node is called by that name: what it puts into a registry of Horde is data. */
function keepsData(file: FileFacts, registration: Expr): boolean {
  if (registration.kind !== 'call' || registration.module !== hordeRegistry) return false;
  return callsTo(file, ['GenServer.start_link']).some(
    (start) => moduleOf(file, start) === moduleOf(file, registration) && isLocalName(file, keywordValue(start.args[2], 'name')),
  );
}

/** A part of `{tag, pid}` that a callback takes, where the project broadcasts a message of that tag to all nodes. */
function broadcastOf(file: FileFacts, pid: Expr, project: ProjectFacts | undefined): Related | undefined {
  const [origin] = originsOf(file, pid);
  if (origin?.kind !== 'parameter' || origin.index !== 0 || !origin.clause.def.callback?.endsWith('.handle_info/2')) return undefined;
  const tag = tagOf(origin.clause.clause.patterns[0]);
  if (tag === undefined) return undefined;
  const sent = broadcasts
    .flatMap((name) => codeAround(file, project).gatherCalling(name, broadcastsIn))
    .find(({ tags }) => tags.includes(tag));
  return sent && { message: 'Processes on any node send the pid here.', range: sent.range, path: sent.path };
}

const broadcastsIn = (file: FileFacts) =>
  callsTo(file, broadcasts).map(({ args, callee }) => ({ tags: args.flatMap((arg) => tagOf(arg) ?? []), path: file.path, range: callee }));

const broadcasts = functionsWhere(({ does, isEvent }) => does === 'tells all nodes' && !isEvent);

const listsOfNodes = onceFor((about: FunctionClause | FileFacts, file: FileFacts) =>
  exprsIn(file, about).filter((e): e is Field => e.kind === 'field' && e.name === 'nodes'),
);

/** `node() in job.nodes`, beside `job.pid`: the record is one of several nodes, and its process on any of them. */
function nodesOfRecord(file: FileFacts, pid: Field): Related | undefined {
  const clause = functionClauseOf(file, pid);
  for (const e of listsOfNodes(clause ?? file, file)) {
    const test = parentOf(file, e);
    const isTest = (test?.kind === 'binary' && /^(?:not )?in$/.test(test.operator)) || (test?.kind === 'call' && test.name === 'member?');
    if (!isTest || !sameValue(file, e.subject, pid.subject)) continue;
    const asked = test.kind === 'binary' ? test.left : test.args[1];
    if (asked && originsOf(file, asked).some((o) => o.kind === 'this-node'))
      return { message: 'This check shows that it can belong to another node.', range: e.range };
  }
  return undefined;
}

/** Whether the project starts registries of Horde and gives none of them members: then each node has its own, with only its own processes. */
function areRegistriesAlone(project: ProjectFacts): boolean {
  const alone = startsOf(hordeRegistry, { project }).map(({ callback, isComplete, given }) => !callback && isComplete && !given.members);
  return alone.length > 0 && alone.every(Boolean) && !joining.some(project.code.mentions);
}
