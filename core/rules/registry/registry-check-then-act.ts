import { protectionOf } from '../../analysis/processes/mutual-exclusion';
import { definitionsOf } from '../../analysis/values/data-flow';
import { notFoundBranches } from '../../analysis/values/not-found-branches';
import { answersOf, branchesFor } from '../../analysis/values/result-branches';
import { callsTo, type FileFacts, type FunctionClause, functionClauseOf, groupBy, onceFor, parentOf } from '../../elixir/facts';
import { atomOrTagOf, type Call, descendants, type Expr } from '../../elixir/ir';
import { doesAny, libraryFunctionOf } from '../../libraries/functions';
import type { Rule } from '../../lint/rule';
import { type Lookup, lookupOf, lookups, registrationsIn } from '../../project/usage/cluster-names';
import { starterOf, startRaceSuggestions } from './edits/start-race';

/** The registry of one node. */
const onThisNode = 'Registry.lookup/2';

export default {
  id: 'registry-check-then-act',
  summary: 'Check-then-act race: a process is started because a lookup found none, and another node or caller can do the same.',
  category: 'consistency',
  severity: 'info',
  hasSuggestions: true,
  rationale: `
    Between the lookup and the start, another node or local process can look up the same name and also find nothing. With \`:global\`, the
    second start returns \`{:error, {:already_started, pid}}\`, or the registration returns \`:no\`. \`Horde\`, \`:syn\` and \`Swarm\` learn
    of remote names with a delay, so the race window is a sync interval rather than microseconds. Code that asserts \`{:ok, pid}\` crashes,
    and code that ignores the result has started a duplicate.

    Reported when the "not found" branch starts or registers a process and asserts success; for the eventually consistent registries, also
    when it ignores the result. Not reported when a clause handles \`:already_started\`, when the result is returned to the caller, or
    inside \`:global.trans\` with a real requester id or another lock.

    With \`:global\` this is a warning: the caller that loses the race crashes, or continues with an unregistered duplicate.

    With a local \`Registry\`, two requests can race in the same way. This is reported when the code asserts success, but not inside a
    server process, which handles one request at a time.

    Start the process without a lookup, and treat \`{:error, {:already_started, pid}}\` as success. If the process is registered after it
    starts, stop it when the name is taken. The suggestions do one of these, or take a cluster-wide lock.`,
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
      suggested: [
        `
          def room(id) do
            case Horde.Registry.lookup(MyApp.Registry, id) do
              [] ->
                case Horde.DynamicSupervisor.start_child(MyApp.Sup, {Room, id}) do
                  {:ok, pid} -> pid
                  {:error, {:already_started, pid}} -> pid
                end

              [{pid, _value}] ->
                pid
            end
          end`,
      ],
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
      severity: 'warning',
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
      title: 'The result is ignored',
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
      title: 'A cluster-wide name',
      severity: 'warning',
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
      title: '`:already_started` is handled',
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
      title: 'Under a cluster-wide lock',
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
      title: 'The result is returned to the caller',
      good: `
        def start(id) do
          case :global.whereis_name({:room, id}) do
            :undefined -> DynamicSupervisor.start_child(MyApp.Sup, {Room, id})
            pid -> {:error, {:already_started, pid}}
          end
        end`,
    },
    {
      title: 'Only a lookup',
      good: `
        def publish(message) do
          case Horde.Registry.lookup(MyApp.Registry, :server) do
            [] -> {:error, :no_server}
            [{pid, _value}] -> GenServer.call(pid, {:publish, message})
          end
        end`,
    },
    {
      title: 'A second lookup under a lock',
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
    {
      title: 'The loser keeps an unregistered process',
      severity: 'warning',
      bad: `
        def ensure_started(name) do
          case :global.whereis_name(name) do
            #  ^^^^^^^^^^^^^^^^^^^^
            :undefined ->
              {:ok, pid} = Worker.start_link(name)
              :global.register_name(name, pid)
              pid

            pid ->
              pid
          end
        end`,
      suggested: [
        `
          def ensure_started(name) do
            case :global.whereis_name(name) do
              :undefined ->
                {:ok, pid} = Worker.start_link(name)

                case :global.register_name(name, pid) do
                  :yes ->
                    pid

                  :no ->
                    # Another caller was faster: use its process.
                    GenServer.stop(pid)
                    ensure_started(name)
                end

              pid ->
                pid
            end
          end`,
      ],
    },
    {
      title: 'The caller registers itself',
      severity: 'warning',
      bad: `
        def lead do
          if :global.whereis_name(:leader) == :undefined do
          #  ^^^^^^^^^^^^^^^^^^^^
            :yes = :global.register_name(:leader, self())
          end
        end`,
      suggested: [
        `
          def lead do
            :global.trans({{:start, :leader}, self()}, fn ->
              if :global.whereis_name(:leader) == :undefined do
                :yes = :global.register_name(:leader, self())
              end
            end)
          end`,
      ],
    },
    {
      title: 'Used after it is started',
      bad: `
        def add(cart, item) do
          case Horde.Registry.lookup(Carts, cart) do
            #  ^^^^^^^^^^^^^^^^^^^^^
            [] ->
              {:ok, pid} = Horde.DynamicSupervisor.start_child(CartSupervisor, {Cart, cart})
              GenServer.call(pid, {:add, item})

            [{pid, _value}] ->
              GenServer.call(pid, {:add, item})
          end
        end`,
      suggested: [
        `
          def add(cart, item) do
            case Horde.Registry.lookup(Carts, cart) do
              [] ->
                pid =
                  case Horde.DynamicSupervisor.start_child(CartSupervisor, {Cart, cart}) do
                    {:ok, pid} -> pid
                    {:error, {:already_started, pid}} -> pid
                  end

                GenServer.call(pid, {:add, item})

              [{pid, _value}] ->
                GenServer.call(pid, {:add, item})
            end
          end`,
      ],
    },
    {
      title: 'Spawned, then registered',
      severity: 'warning',
      bad: `
        def counter do
          with :undefined <- :global.whereis_name(:counter) do
            #                ^^^^^^^^^^^^^^^^^^^^
            pid = spawn(Counter, :loop, [0])
            :global.register_name(:counter, pid)
            pid
          end
        end`,
      suggested: [
        `
          def counter do
            with :undefined <- :global.whereis_name(:counter) do
              pid = spawn(Counter, :loop, [0])

              case :global.register_name(:counter, pid) do
                :yes ->
                  pid

                :no ->
                  # Another caller was faster: use its process.
                  Process.exit(pid, :kill)
                  counter()
              end
            end
          end`,
      ],
    },
    {
      title: 'The result of the registration is compared',
      good: `
        def ensure_started(name) do
          with :undefined <- :global.whereis_name(name) do
            {:ok, pid} = Worker.start_link(name)
            registered = :global.register_name(name, pid)
            if registered == :no, do: GenServer.stop(pid)
            :global.whereis_name(name)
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
      const registration = isRegistration(start) ? start : registrationAfter(file, start);
      const remedy = registration
        ? 'If registration fails, stop the new process and use the registered one'
        : 'Treat `{:error, {:already_started, pid}}` as success';
      yield {
        range: call.callee,
        message: `Check-then-act race: two ${who} can both find no process and both start one. ${remedy}.`,
        ...(lookup.registry === ':global' && { severity: 'warning' as const }),
        related: [{ message: 'The process is started here, after the lookup.', range: start.callee }],
        suggestions: () => startRaceSuggestions(file, { lookup: call, start, registration }),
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
  return starts.find((start) => {
    // A process without a name always starts: what counts is what becomes of its registration.
    const registration = isRegistration(start) ? undefined : registrationAfter(file, start);
    if (registration && branchesFor(file, registration).some(({ pattern }) => !isSuccess(pattern))) return false;
    if (registration && isTested(file, registration)) return false;
    if (isAsserted(file, start)) return true;
    // With `:global` a second start under the name fails, and only a process that was started without it is left over.
    return (
      lookup.registry !== undefined && isDropped(file, start) && (lookup.registry !== ':global' || starterOf(file, start) !== undefined)
    );
  });
}

const isRegistration = (call: Call): boolean => doesAny(call, 'registers name');

const isTested = (file: FileFacts, call: Call): boolean =>
  answersOf(file, call).some((result) => parentOf(file, result)?.kind === 'binary');

const registrationsByStart = onceFor((file: FileFacts) => groupBy(registrationsIn(file), ({ call }) => starterOf(file, call)));

/** The call that gives the started process its name afterwards. */
const registrationAfter = (file: FileFacts, start: Call): Call | undefined => registrationsByStart(file).get(start)?.[0]?.call;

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
