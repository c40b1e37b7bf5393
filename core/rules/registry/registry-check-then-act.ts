import { notFoundBranches } from '../../analysis/not-found-branches';
import { protectionOf } from '../../analysis/protection';
import { definitionsOf } from '../../analysis/values';
import { callsTo, type FileFacts, type FunctionClause, functionClauseOf, onceFor, parentOf } from '../../elixir/facts';
import { atomOrTagOf, type Call, descendants, type Expr } from '../../elixir/ir';
import { doesAny, libraryFunctionOf } from '../../libraries/functions';
import type { Rule } from '../../lint/rule';
import { type Lookup, lookupOf, lookups } from '../../project/usage/cluster-names';

/** The registry of one node. */
const onThisNode = 'Registry.lookup/2';

export default {
  id: 'registry-check-then-act',
  summary: 'A process is started because a look-up found none, and another node or caller may do the same at that moment.',
  category: 'consistency',
  severity: 'info',
  rationale: `
    Between the look-up and the start, another node (or another process of this one) looks the same name up and finds nothing either. With
    \`:global\` the second start answers \`{:error, {:already_started, pid}}\`, or \`:no\` for the registration; \`Horde\`, \`:syn\` and \`Swarm\` only learn
    of names on other nodes after a while, so that the window is not microseconds but a synchronisation interval. Code that asserts \`{:ok, pid}\`
    crashes then, and code that does not look has started a second process.

    Reported where the branch for "not found" starts or registers a process and asserts that it worked, and for the registries that lag also where
    nobody looks at the answer. Silent where \`:already_started\` has a clause, where the answer goes to the caller, and inside
    \`:global.trans\` with a real requester or another lock.

    With the \`Registry\` of one node the same happens to two requests. It is reported where the code that starts asserts, and silent in a process, which asks one at a time.

    Start first and treat \`{:error, {:already_started, pid}}\` as found. There is no fix, because the branches have to change places.`,
  references: ['https://github.com/elixir-horde/horde/issues/259', 'https://hexdocs.pm/horde/eventual_consistency.html'],
  examples: [
    {
      title: 'Started where none was found',
      bad: `
        def room(id) do
          case Horde.Registry.lookup(MyApp.Registry, id) do
            #  ^^^^^^^^^^^^^^^^^^^^^
            [] ->
              {:ok, pid} = Horde.DynamicSupervisor.start_child(MyApp.Sup, {Room, id})
              pid

            [{pid, _value}] ->
              pid
          end
        end`,
    },
    {
      title: 'Two requests on one node',
      bad: `
        def broker(channel) do
          case Registry.lookup(Survey.Brokers, channel) do
            #  ^^^^^^^^^^^^^^^
            [{pid, _}] ->
              pid

            [] ->
              {:ok, pid} = Survey.BrokerSupervisor.start_child(channel)
              pid
          end
        end`,
      good: `
        def broker(channel) do
          case Survey.BrokerSupervisor.start_child(channel) do
            {:ok, pid} -> pid
            {:error, {:already_started, pid}} -> pid
          end
        end`,
    },
    {
      title: 'One process starts them all',
      good: `
        defmodule Survey.Brokers.Starter do
          use GenServer

          def handle_call({:broker, channel}, _from, state) do
            case Registry.lookup(Survey.Brokers, channel) do
              [{pid, _}] ->
                {:reply, pid, state}

              [] ->
                {:ok, pid} = Survey.BrokerSupervisor.start_child(channel)
                {:reply, pid, state}
            end
          end
        end`,
    },
    {
      title: 'Started and then registered',
      bad: `
        def start(id) do
          if :global.whereis_name({:room, id}) == :undefined do
          #  ^^^^^^^^^^^^^^^^^^^^
            {:ok, pid} = DynamicSupervisor.start_child(MyApp.Sup, {Room, id})
            :yes = :global.register_name({:room, id}, pid)
          end
        end`,
    },
    {
      title: 'Nobody looks at the answer',
      bad: `
        def ensure_server(supervisor) do
          with [] <- Horde.Registry.lookup(MyApp.Registry, :server) do
            #        ^^^^^^^^^^^^^^^^^^^^^
            _ = Horde.DynamicSupervisor.start_child(supervisor, Server)
          end

          :ok
        end`,
    },
    {
      title: 'By a name of the whole cluster',
      bad: `
        def leader do
          pid = GenServer.whereis({:global, Leader})
          #     ^^^^^^^^^^^^^^^^^

          if is_nil(pid) do
            {:ok, pid} = GenServer.start(Leader, [], name: {:global, Leader})
            pid
          else
            pid
          end
        end`,
    },
    {
      title: 'Started first',
      good: `
        def room(id) do
          case Horde.DynamicSupervisor.start_child(MyApp.Sup, {Room, id}) do
            {:ok, pid} -> pid
            {:error, {:already_started, pid}} -> pid
            :ignore -> lookup!(id)
          end
        end`,
    },
    {
      title: 'The other answer is handled',
      good: `
        def room(id) do
          case :global.whereis_name({:room, id}) do
            :undefined ->
              case DynamicSupervisor.start_child(MyApp.Sup, {Room, id}) do
                {:ok, pid} -> pid
                {:error, {:already_started, pid}} -> pid
              end

            pid ->
              pid
          end
        end`,
    },
    {
      title: 'Under a lock of the whole cluster',
      good: `
        def start(id) do
          :global.trans({{:room, id}, self()}, fn ->
            if :global.whereis_name({:room, id}) == :undefined do
              {:ok, pid} = DynamicSupervisor.start_child(MyApp.Sup, {Room, id})
              :yes = :global.register_name({:room, id}, pid)
            end
          end)
        end`,
    },
    {
      title: 'The caller gets the answer',
      good: `
        def start(id) do
          case :global.whereis_name({:room, id}) do
            :undefined -> DynamicSupervisor.start_child(MyApp.Sup, {Room, id})
            pid -> {:error, {:already_started, pid}}
          end
        end`,
    },
    {
      title: 'Only a search',
      good: `
        def publish(message) do
          case Horde.Registry.lookup(MyApp.Registry, :server) do
            [] -> {:error, :no_server}
            [{pid, _value}] -> GenServer.call(pid, {:publish, message})
          end
        end`,
    },
    {
      title: 'A second look under a lock',
      good: `
        def room(id) do
          with :undefined <- :global.whereis_name(id) do
            :global.trans({id, self()}, fn ->
              with :undefined <- :global.whereis_name(id) do
                {:ok, pid} = DynamicSupervisor.start_child(Rooms, {Room, id})
                pid
              end
            end)
          end
        end`,
    },
  ],
  triggers: { calls: [...lookups, onThisNode] },

  *check(file) {
    for (const call of callsTo(file, [...lookups, onThisNode])) {
      const lookup = lookupOf(file, call) ?? { call, absent: 'empty' as const, registry: undefined };
      const start = blindStart(file, lookup);
      if (!start || isLocked(file, lookupBefore(file, start) ?? call, lookup.registry === undefined)) continue;
      const who = lookup.registry === undefined ? 'callers' : 'nodes';
      yield {
        range: call.callee,
        message: `Two ${who} can find no process here, and both start one. Start first, and take \`:already_started\` for found.`,
        related: [{ message: 'Started here, as if nobody else could have been faster.', range: start.callee }],
      };
    }
  },
} satisfies Rule;

const lookupsIn = onceFor((part: FunctionClause | FileFacts, file: FileFacts) =>
  callsTo(file, [...lookups, onThisNode], 'ids' in part ? part : undefined),
);

/** The last look before a start is the one that counts. */
const lookupBefore = (file: FileFacts, start: Call): Call | undefined =>
  lookupsIn(functionClauseOf(file, start) ?? file, file)
    .filter(({ range }) => range.end <= start.range.start)
    .at(-1);

/** One process at a time is enough among the callers of one node. */
function isLocked(file: FileFacts, call: Call, isLocal: boolean): boolean {
  const protection = protectionOf(file, call);
  return protection !== undefined && (isLocal || protection.kind !== 'process');
}

/** A start in the branch for "not found" that cannot be answered with "someone else has it". */
function blindStart(
  file: FileFacts,
  lookup: Pick<Lookup, 'call' | 'absent'> & { readonly registry: string | undefined },
): Call | undefined {
  const starts = notFoundBranches(file, lookup).flatMap((branch) => startsIn(file, branch));
  return starts.find(
    (start) => isAsserted(file, start) || (lookup.registry !== undefined && lookup.registry !== ':global' && isDropped(file, start)),
  );
}

/** `{:ok, pid} = …`, or a `case` without a clause for anything else. */
function isAsserted(file: FileFacts, start: Call): boolean {
  const parent = parentOf(file, start);
  if (parent?.kind === 'match') return parent.value === start && isSuccess(parent.pattern);
  return parent?.kind === 'case' && parent.subject === start && parent.clauses.every((c) => c.patterns.every(isSuccess));
}

function isSuccess(pattern: Expr): boolean {
  return /^(?:ok|yes)$/.test(atomOrTagOf(pattern) ?? '');
}

function isDropped(file: FileFacts, start: Call): boolean {
  const parent = parentOf(file, start);
  if (parent?.kind === 'block') return parent.body.at(-1) !== start;
  return parent?.kind === 'match' && parent.pattern.kind === 'variable' && parent.pattern.name.startsWith('_');
}

/** Calls in the code that start a process or register one: directly, or through a function of the module that only does so. */
function startsIn(file: FileFacts, code: Expr): readonly Call[] {
  return [...descendants(code)].filter((e): e is Call => e.kind === 'call' && [e, ...definitionsOf(file, e)].some(isStart));
}

function isStart(call: Expr): boolean {
  if (call.kind !== 'call' || libraryFunctionOf(call)?.idempotent) return false;
  if (/^(?:start_child|start_link|register_name)$/.test(call.name)) return call.module !== undefined || call.receiver !== undefined;
  return doesAny(call, 'registers name', 'starts child') || (/^(?:GenServer|Agent)$/.test(call.module ?? '') && call.name === 'start');
}
