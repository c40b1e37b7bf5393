import { waiterOf } from '../../analysis/processes/entry-points';
import { codeAround } from '../../analysis/summaries/project-code';
import { bindingAt, usesOf } from '../../analysis/values/bindings';
import { type FileFacts, parentOf, textOf } from '../../elixir/facts';
import type { Call, Expr, Try } from '../../elixir/ir';
import { servers } from '../../libraries/functions';
import { replace } from '../../lint/fix';
import type { Fix, Rule } from '../../lint/rule';
import { rescueToCatchSuggestions } from './edits/exit';

export default {
  id: 'rescue-misses-exit',
  summary: '`rescue` wraps only a call to a process, which fails with an exit that `rescue` does not catch.',
  category: 'availability',
  severity: 'warning',
  fixable: 'unsafe',
  hasSuggestions: true,
  rationale: `
    \`GenServer.call\` exits if the process is dead, does not reply in time, or is on a node that went down. \`rescue\` handles only
    exceptions, so the fallback never runs and the exit crashes the caller. The bug shows only during a failure, and then causes a second
    one.

    It is a warning when a process callback reaches the call, because the process loses its state. Elsewhere it is information if the
    process was looked up or passed in, and limited to the strict profile for a named server. Not reported when there is also a \`catch\`,
    when specific exceptions are listed, or when something else in the body may raise.

    The fix catches the exit instead. It is unsafe because the fallback code runs for the first time. If the clause uses the exception, a
    suggestion adapts it or adds a \`catch\` next to it.

    Seen in async-dataflow: a client could not reconnect when its old channel was on a node that had just died.`,
  references: ['https://hexdocs.pm/elixir/GenServer.html#call/3', 'https://hexdocs.pm/elixir/try-catch-and-rescue.html#exits'],
  examples: [
    {
      title: 'Checking whether the old process still replies',
      bad: `
        defmodule Chat.Channel do
          use GenServer

          def init(_), do: {:ok, %{previous: nil}}

          def handle_call({:connect, pid}, _from, state) do
            {:reply, alive?(state.previous), %{state | previous: pid}}
          end

          defp alive?(pid) do
            GenServer.call(pid, :alive?)
          # ^^^^^^^^^^^^^^
          rescue
            _ -> false
          end
        end`,
      good: `
        defmodule Chat.Channel do
          use GenServer

          def init(_), do: {:ok, %{previous: nil}}

          def handle_call({:connect, pid}, _from, state) do
            {:reply, alive?(state.previous), %{state | previous: pid}}
          end

          defp alive?(pid) do
            GenServer.call(pid, :alive?)
          catch
            :exit, _ -> false
          end
        end`,
    },
    {
      title: 'The reason is passed on',
      bad: `
        defmodule Shop.Stock do
          use GenServer

          def init(_), do: {:ok, %{}}

          def handle_info(:refresh, state) do
            prices =
              try do
                Task.await(state.prices, 1_000)
              # ^^^^^^^^^^
              rescue
                error -> {:error, error}
              end

            {:noreply, Map.put(state, :last, prices)}
          end
        end`,
      good: `
        defmodule Shop.Stock do
          use GenServer

          def init(_), do: {:ok, %{}}

          def handle_info(:refresh, state) do
            prices =
              try do
                Task.await(state.prices, 1_000)
              catch
                :exit, error -> {:error, error}
              end

            {:noreply, Map.put(state, :last, prices)}
          end
        end`,
    },
    {
      title: 'A library function with an unknown caller',
      bad: `
        def notifications(agent) do
          {:ok, Agent.get(agent, & &1)}
        rescue
          error -> {:error, error}
        end

        def size(agent) do
          Agent.get(agent, &length/1)
        # ^^^^^^^^^
        rescue
          _ -> 0
        end`,
      good: `
        def notifications(agent) do
          {:ok, Agent.get(agent, & &1)}
        rescue
          error -> {:error, error}
        end

        def size(agent) do
          Agent.get(agent, &length/1)
        catch
          :exit, _ -> 0
        end`,
      severity: 'info',
    },
    {
      title: 'A named server',
      bad: `
        def rates do
          GenServer.call(Shop.Rates, :all)
        # ^^^^^^^^^^^^^^
        rescue
          _ -> %{}
        end`,
      good: `
        def rates do
          GenServer.call(Shop.Rates, :all)
        catch
          :exit, _ -> %{}
        end`,
      severity: 'info',
      strict: true,
    },
    {
      title: 'Both `rescue` and `catch`',
      good: `
        def call(server, request) do
          GenServer.call(server, request)
        rescue
          _ -> {:error, :unknown}
        catch
          :exit, {:timeout, _} -> {:error, :timeout}
        end`,
    },
    {
      title: 'Nothing is rescued',
      good: `
        def state(server, timer) do
          GenServer.call(server, :state)
        after
          Process.cancel_timer(timer)
        end`,
    },
    {
      title: 'Something else may raise',
      good: `
        def price(sku) do
          sku |> fetch() |> Decimal.new()
        rescue
          _ -> nil
        end

        defp fetch(sku), do: GenServer.call(Shop.Prices, {:price, sku})`,
    },
    {
      title: 'The exception is logged',
      severity: 'info',
      bad: `
        def size(server) do
          GenServer.call(server, :size)
        # ^^^^^^^^^^^^^^
        rescue
          error -> {:error, Exception.message(error)}
        end`,
      suggested: [
        `
          def size(server) do
            GenServer.call(server, :size)
          catch
            :exit, error -> {:error, Exception.format_exit(error)}
          end`,
      ],
    },
    {
      title: 'A field of the exception is read',
      severity: 'info',
      bad: `
        def size(server) do
          GenServer.call(server, :size)
        # ^^^^^^^^^^^^^^
        rescue
          error -> {:error, error.message}
        end`,
      suggested: [
        `
          def size(server) do
            GenServer.call(server, :size)
          rescue
            error -> {:error, error.message}
          catch
            :exit, reason -> {:error, reason}
          end`,
      ],
    },
  ],
  triggers: { words: ['rescue'], pattern: /(?:Gen|:gen_)\w{1,20}\.(?:call|stop)|Agent\.|Task\.await/ },

  *check(file) {
    for (const e of file.exprs) {
      if (
        e.kind !== 'try' ||
        e.rescue.length === 0 ||
        e.catch.length > 0 ||
        e.otherwise.length > 0 ||
        !e.rescue.every(({ patterns }) => takesAll(patterns[0]))
      )
        continue;
      const call = e.body.kind === 'block' && e.body.body.length === 1 ? e.body.body[0] : e.body;
      if (call?.kind !== 'call' || !exits(call)) continue;
      const isProcess = waiterOf(codeAround(file, undefined), file, call)?.kind === 'process';
      const fix = fixOf(file, e);
      yield {
        range: call.callee,
        message: `\`rescue\` does not catch exits: if the called process is dead or times out, ${isProcess ? 'this process' : 'the caller'} crashes. Use \`catch :exit, _\`.`,
        ...(!isProcess && { severity: 'info' as const, strict: !isFound(call) }),
        ...(fix ? { fix } : { suggestions: () => rescueToCatchSuggestions(file, e) }),
      };
    }
  },
} satisfies Rule;

/** `_`, `error`; not `error in ArgumentError`, nor the name of an exception. */
const takesAll = (pattern: Expr | undefined): boolean => pattern?.kind === 'variable';

/** Whether the process is one that was looked up or handed in, and may be gone; a server with a name of its own mostly runs as long as its callers. */
const isFound = ({ args: [target] }: Call): boolean => target?.kind === 'variable' || target?.kind === 'field';

const exiting = new RegExp(
  String.raw`^(?:(?:${servers.join('|')}|:gen_statem)\.call|GenServer\.stop|Agent\.(?:get|update|get_and_update|stop)|Task\.await(?:_many)?)$`,
);

/** Whether the call can only fail with an exit: also what it is given cannot raise. */
function exits(call: Call): boolean {
  return exiting.test(`${call.module}.${call.name}`) && call.args.every(isPlain);
}

function isPlain(e: Expr): boolean {
  if (e.kind === 'tuple') return e.items.every(isPlain);
  return e.kind !== 'call' || (e.module === 'Kernel' && e.args.length === 0);
}

function fixOf(file: FileFacts, { body, rescue }: Try): Fix | undefined {
  const [clause, ...others] = rescue;
  const pattern = clause?.patterns[0];
  if (pattern?.kind !== 'variable' || others.length > 0) return undefined;
  // The reason of an exit is no exception: only what hands it on can do with it.
  const binding = bindingAt(file, pattern);
  if (binding && usesOf(file, binding).some((use) => parentOf(file, use)?.kind !== 'tuple')) return undefined;
  const between = { start: body.range.end, end: pattern.range.start };
  const at = between.start + textOf(file, between).lastIndexOf('rescue');
  if (at < between.start) return undefined;
  return {
    title: 'Replace `rescue` with `catch :exit`',
    edits: [replace({ start: at, end: at + 'rescue'.length }, 'catch'), replace(pattern.range, `:exit, ${textOf(file, pattern.range)}`)],
  };
}
