import { isInTask } from '../../analysis/processes/entry-points';
import { evaluate, numberOf } from '../../analysis/values/evaluation/evaluate';
import { keyOf, type Value } from '../../analysis/values/evaluation/value';
import { mayMatch, type Shape } from '../../analysis/values/pattern-matching';
import { ancestorsOf, callsTo, type FileFacts, functionClauseOf } from '../../elixir/facts';
import type { Call } from '../../elixir/ir';
import { tagOf } from '../../elixir/ir';
import { spliceArguments, suggest } from '../../lint/edits/code';
import type { Rule } from '../../lint/rule';
import { tabStop } from '../../lint/suggestion';

export default {
  id: 'nested-call-same-timeout',
  summary: 'A nested call in `handle_call` has the same timeout as the outer call, so its timeout is caught too late.',
  category: 'availability',
  severity: 'info',
  hasSuggestions: true,
  rationale: `
    When a process makes a call while handling one, both timeouts (five seconds by default) start at nearly the same time, the outer one
    first. By the time the inner timeout is caught and turned into a reply, the original caller has already exited, which is the crash that
    the \`catch\` was meant to prevent.

    Give the inner call a shorter timeout, or reply later with \`GenServer.reply/2\`.

    Reported when the module's own callers and the inner call both wait five seconds.

    Seen in teiserver: an invitation between two players, whose processes could wait for each other.`,
  references: ['https://github.com/beyond-all-reason/teiserver/pull/1426', 'https://hexdocs.pm/elixir/GenServer.html#call/3'],
  examples: [
    {
      title: 'A call to another player',
      bad: `
        defmodule Game.Player do
          use GenServer

          def invite(player, friend), do: GenServer.call(player, {:invite, friend})

          def init(_), do: {:ok, %{}}

          def handle_call({:invite, friend}, _from, state) do
            {:reply, GenServer.call(friend, :invited), state}
            #        ^^^^^^^^^^^^^^
          catch
            :exit, {:timeout, _} -> {:reply, {:error, :timeout}, state}
          end
        end`,
      good: `
        defmodule Game.Player do
          use GenServer

          def invite(player, friend), do: GenServer.call(player, {:invite, friend})

          def init(_), do: {:ok, %{}}

          def handle_call({:invite, friend}, _from, state) do
            {:reply, GenServer.call(friend, :invited, 2_000), state}
          catch
            :exit, {:timeout, _} -> {:reply, {:error, :timeout}, state}
          end
        end`,
      suggested: [
        `
          defmodule Game.Player do
            use GenServer

            def invite(player, friend), do: GenServer.call(player, {:invite, friend})

            def init(_), do: {:ok, %{}}

            def handle_call({:invite, friend}, _from, state) do
              {:reply, GenServer.call(friend, :invited, 4_000), state}
            catch
              :exit, {:timeout, _} -> {:reply, {:error, :timeout}, state}
            end
          end`,
      ],
    },
    {
      title: 'An umbrella gateway that calls a remote server',
      bad: `
        defmodule Gateway.Session do
          use GenServer

          def balance(session), do: GenServer.call(session, :balance)

          def init(node), do: {:ok, node}

          def handle_call(:balance, _from, node) do
            reply =
              try do
                GenServer.call({Ledger, node}, :balance, 5_000)
              # ^^^^^^^^^^^^^^
              catch
                :exit, {:timeout, _details} -> {:error, :busy}
              end

            {:reply, reply, node}
          end
        end`,
    },
    {
      title: 'The caller waits longer',
      good: `
        defmodule Game.Player do
          use GenServer

          def invite(player, friend), do: GenServer.call(player, {:invite, friend}, 10_000)

          def init(_), do: {:ok, %{}}

          def handle_call({:invite, friend}, _from, state) do
            {:reply, GenServer.call(friend, :invited), state}
          catch
            :exit, {:timeout, _} -> {:reply, {:error, :timeout}, state}
          end
        end`,
    },
    {
      title: 'No caller waits for a reply',
      good: `
        defmodule Game.Player do
          use GenServer

          def init(_), do: {:ok, %{}}

          def handle_cast({:invite, friend}, state) do
            GenServer.call(friend, :invited)
            {:noreply, state}
          catch
            :exit, {:timeout, _} -> {:noreply, state}
          end
        end`,
    },
    {
      title: 'A task makes the call after the reply',
      good: `
        defmodule Game.Player do
          use GenServer

          def invite(player, friend), do: GenServer.call(player, {:invite, friend})

          def init(_), do: {:ok, %{}}

          def handle_call({:invite, friend}, _from, state) do
            Task.Supervisor.start_child(Game.Tasks, fn ->
              try do
                GenServer.call(friend, :invited)
              catch
                :exit, {:timeout, _} -> :not_there
              end
            end)

            {:reply, :ok, state}
          end
        end`,
    },
  ],
  triggers: { calls: ['GenServer.call'], words: ['timeout'], pattern: /:timeout\b/ },

  *check(file) {
    const calls = callsTo(file, ['GenServer.call']);
    for (const call of calls) {
      const outer = functionClauseOf(file, call);
      if (outer?.def.callback !== 'GenServer.handle_call/3' || limitOf(file, call) < 5_000 || !catchesTimeout(file, call)) continue;
      if (isInTask(file, call)) continue;
      const callers = calls.filter(
        (c) => c !== call && c.args[1] && mayMatch(outer.clause.patterns[0], shapeOf(evaluate(file, c.args[1]))),
      );
      if (callers.length === 0 || callers.some((caller) => limitOf(file, caller) !== 5_000)) continue;
      yield {
        range: call.callee,
        message:
          'Nested call with the same 5 s timeout as the outer call: the caller exits before this timeout is caught. Give the inner call a shorter timeout.',
        related: callers.slice(0, 1).map((caller) => ({ message: 'This outer call times out first.', range: caller.callee })),
        suggestions: () =>
          suggest('Time out before the caller does (choose how long to wait)', spliceArguments(file, call, 2, 1, [tabStop('4_000')])),
      };
    }
  },
} satisfies Rule;

const limitOf = (file: FileFacts, { args }: Call): number => (args[2] ? (numberOf(file, args[2]) ?? Number.NaN) : 5_000);

/** Whether a `catch` around the call names the timeout. */
const catchesTimeout = (file: FileFacts, call: Call): boolean =>
  [...ancestorsOf(file, call)].some((e) => e.kind === 'try' && e.catch.some(({ patterns }) => tagOf(patterns[1]) === 'timeout'));

/** What is not known is taken for no atom and no tuple of the pattern. */
const shapeOf = (value: Value): Shape => (value.kind === 'tuple' ? value.items.map(shapeOf) : (keyOf(value) ?? ''));
