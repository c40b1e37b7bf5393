import type { Call } from '../../elixir/ir';
import { clients, doesAny, functionsWhere, libraryFunctionOf, modulesThat, servers, splitName } from '../../libraries/functions';
import type { Rule, Severity } from '../../lint/rule';
import { appliedCallsBy, machinesIn } from './analysis/ra';
import { effectSuggestions } from './edits/ra-effect';

const modCall = 'Return a `{:mod_call, module, function, arguments}` effect';

interface Effect {
  readonly instead: string;
  readonly severity?: Severity;
}

const ofLibrary: Effect = { instead: modCall };

/** What libraries do outside of the machine. */
const outside = ['inserts rows', 'changes rows', 'transaction', 'tells all nodes', 'another process', 'runs on other nodes'] as const;

const services = [...clients, ...functionsWhere(({ commands }) => commands).map((name) => splitName(name).module)];

/** Calls that change something outside of the machine, and what to return instead. */
const effects: readonly (Effect & { readonly call: RegExp })[] = [
  { call: /^(?:Kernel|:erlang)\.send$|^Process\.send$/, instead: 'Return a `{:send_msg, pid, message}` effect' },
  {
    call: /^Process\.send_after$|^:timer\.|^:erlang\.(?:send_after|start_timer)$/,
    instead: 'Return a `{:timer, name, milliseconds}` effect',
  },
  { call: /^Process\.monitor$|^:erlang\.monitor$|^Node\.monitor$/, instead: 'Return a `{:monitor, :process, pid}` effect' },
  { call: new RegExp(`^(?:${servers.join('|')}|:gen_statem)\\.(?:cast|call|reply|abcast|multi_call)$`), instead: modCall },
  { call: /(?:^|\.)(?:PubSub|Endpoint)\.(?:local_|direct_)?broadcast\w*!?$/, instead: modCall },
  { call: new RegExp(`^(?:${services.join('|')})\\.`), instead: modCall },
  { call: /^File\.(?:write|rm|mkdir|cp|rename|touch)\w*!?$/, instead: modCall },
  { call: new RegExp(`^(?:${modulesThat('starts child').join('|')})\\.(?:start|terminate)_child$`), instead: modCall },
  { call: /^:ra\.(?:process_command|pipeline_command)$/, instead: 'Return an `{:append, command}` effect' },
  {
    call: /^:ets\.(?:insert\w*|delete\w*|update_\w+)$/,
    instead: "Keep the data in the machine's state, or return a `{:mod_call, …}` effect",
    severity: 'warning',
  },
  { call: /^Process\.put$|^:persistent_term\.put$/, instead: "Keep the data in the machine's state", severity: 'warning' },
  {
    call: /^:telemetry\.(?:execute|span)$|^IO\./,
    instead: 'Return a `{:mod_call, …}` effect, which only the leader runs',
    severity: 'info',
  },
];

export default {
  id: 'ra-machine-side-effect',
  summary: 'The `apply/3` of a `:ra` machine performs a side effect instead of returning it as an effect.',
  category: 'consistency',
  severity: 'error',
  hasSuggestions: true,
  rationale: `
    Every member applies every command, and a restarted member replays its log. With three members, a message sent in \`apply/3\` is sent
    three times, and again after each deploy. An email or a charge is repeated in the same way.

    Return it as an effect: \`{state, reply, [{:send_msg, pid, message}]}\`. Effects run only on the leader. They can still be lost or
    repeated when the leader changes, so anything that must happen exactly once needs an id that the receiver can deduplicate by.

    Logging is not reported. A local ETS copy that each replica keeps on purpose is a warning, and telemetry is information. Each kind of
    side effect is reported once per machine, with its other occurrences as related locations.

    The suggestion adds the effect to the result. It is not offered if the machine uses the call's return value, or for a copy that each
    replica has to keep.`,
  references: ['https://github.com/rabbitmq/ra/blob/main/docs/internals/INTERNALS.md'],
  examples: [
    {
      title: 'Sending from the machine',
      bad: `
        defmodule Topic do
          @behaviour :ra_machine

          def init(_config), do: %{}

          def apply(_meta, {:publish, pid, event}, state) do
            send(pid, event)
          # ^^^^^^^^^^^^^^^^
            {state, :ok}
          end

          def apply(_meta, _other, state), do: {state, {:error, :unknown_command}}
        end`,
      suggested: [
        `
        defmodule Topic do
          @behaviour :ra_machine

          def init(_config), do: %{}

          def apply(_meta, {:publish, pid, event}, state) do
            {state, :ok, [{:send_msg, pid, event}]}
          end

          def apply(_meta, _other, state), do: {state, {:error, :unknown_command}}
        end`,
      ],
    },
    {
      title: 'In a function that it calls',
      bad: `
        defmodule Orders do
          @behaviour :ra_machine

          def init(_config), do: []
          def apply(_meta, {:order, order}, orders), do: {[order | orders], notify(order)}
          def apply(_meta, _other, orders), do: {orders, {:error, :unknown_command}}

          defp notify(order) do
            Phoenix.PubSub.broadcast(App.PubSub, "orders", {:order, order})
          # ^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^
          end
        end`,
    },
    {
      title: 'As an effect',
      good: `
        defmodule Topic do
          @behaviour :ra_machine

          def init(_config), do: %{}
          def apply(_meta, {:publish, pid, event}, state), do: {state, :ok, [{:send_msg, pid, event}]}
          def apply(_meta, _other, state), do: {state, {:error, :unknown_command}}
        end`,
    },
    {
      title: 'Not in the deterministic part',
      good: `
        defmodule Topic do
          @behaviour :ra_machine
          require Logger

          def init(_config), do: %{}

          def apply(_meta, command, state) do
            Logger.debug("applied")
            {state, command}
          end

          def state_enter(:leader, _state), do: send(Watcher, :leader) && []
          def state_enter(_role, _state), do: []
        end`,
    },
    {
      title: 'Reported once per machine',
      bad: `
        defmodule Leases do
          @behaviour :ra_machine

          def init(_config), do: %{}
          def apply(_meta, {:take, pid}, state), do: {state, send(pid, :taken)}
          #                                                  ^^^^^^^^^^^^^^^^^
          def apply(_meta, {:free, pid}, state), do: {state, send(pid, :free)}
        end`,
    },
    {
      title: 'In a loop, and under a condition',
      bad: `
        defmodule Topic do
          @behaviour :ra_machine

          def init(_config), do: []

          def apply(_meta, {:publish, event}, pids) do
            Enum.each(pids, fn pid -> send(pid, event) end)
            #                         ^^^^^^^^^^^^^^^^
            {pids, :ok}
          end

          def apply(meta, {:join, pid}, pids) do
            if pids == [], do: send(pid, :first)
            {[pid | pids], :ok, [{:release_cursor, meta.index, [pid | pids]}]}
          end

          def apply(_meta, _other, pids), do: {pids, {:error, :unknown_command}}
        end`,
      suggested: [
        `
        defmodule Topic do
          @behaviour :ra_machine

          def init(_config), do: []

          def apply(_meta, {:publish, event}, pids) do
            effects = Enum.map(pids, fn pid -> {:send_msg, pid, event} end)
            {pids, :ok, effects}
          end

          def apply(meta, {:join, pid}, pids) do
            effects = if pids == [], do: {:send_msg, pid, :first}
            {[pid | pids], :ok, List.wrap(effects) ++ [{:release_cursor, meta.index, [pid | pids]}]}
          end

          def apply(_meta, _other, pids), do: {pids, {:error, :unknown_command}}
        end`,
      ],
    },
    {
      title: 'A private function with the side effect',
      bad: `
        defmodule Orders do
          @behaviour :ra_machine

          def init(_config), do: []

          def apply(_meta, {:order, order}, orders) do
            notify(order)
            orders = [order | orders]
            {orders, :ok}
          end

          def apply(_meta, _other, orders), do: {orders, {:error, :unknown_command}}

          defp notify(order) do
            Phoenix.PubSub.broadcast(App.PubSub, "orders", {:order, order})
          # ^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^
          end
        end`,
      suggested: [
        `
        defmodule Orders do
          @behaviour :ra_machine

          def init(_config), do: []

          def apply(_meta, {:order, order}, orders) do
            effect = {:mod_call, __MODULE__, :notify, [order]}
            orders = [order | orders]
            {orders, :ok, [effect]}
          end

          def apply(_meta, _other, orders), do: {orders, {:error, :unknown_command}}

          def notify(order) do
            Phoenix.PubSub.broadcast(App.PubSub, "orders", {:order, order})
          end
        end`,
      ],
    },
    {
      title: 'A copy on each replica',
      severity: 'warning',
      bad: `
        defmodule Kv do
          @behaviour :ra_machine

          def init(_config), do: %{}

          def apply(_meta, {key, value}, state) do
            :ets.insert(:kv, {key, value})
          # ^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^
            {Map.put(state, key, value), :ok}
          end
        end`,
      suggested: [],
    },
  ],
  triggers: { words: ['apply'], pattern: /\bdef apply\b/ },

  *check(file, context) {
    for (const machine of machinesIn(file, context)) {
      for (const [effect, [call, ...others]] of appliedCallsBy(file, machine, effectOf)) {
        yield {
          range: call.range,
          message: `Side effect in a Raft machine: every replica runs it, and again on log replay. ${effect.instead}.`,
          related: others.map(({ callee }) => ({ message: 'Another side effect of this kind.', range: callee })),
          suggestions: () => effectSuggestions(file, machine, [call, ...others]),
          ...(effect.severity && { severity: effect.severity }),
        };
      }
    }
  },
} satisfies Rule;

function effectOf(call: Call): Effect | undefined {
  const known = effects.find((effect) => effect.call.test(`${call.module}.${call.name}`));
  return known ?? (doesAny(call, ...outside) && !libraryFunctionOf(call)?.deferred ? ofLibrary : undefined);
}
