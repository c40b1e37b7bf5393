import { runnersOf } from '../../analysis/calls/call-graph';
import { bindingOf } from '../../analysis/values/bindings';
import { ancestorsOf, callsTo, type FileFacts } from '../../elixir/facts';
import { type Call, descendants, type Expr } from '../../elixir/ir';
import { servers } from '../../libraries/functions';
import type { Rule } from '../../lint/rule';
import { stopIfRunningSuggestions } from './edits/exit';

const stops = [...servers, 'Agent', 'Supervisor', 'DynamicSupervisor'].map((module) => `${module}.stop`);

export default {
  id: 'stop-of-found-process',
  summary: 'A process is stopped after a lookup, and the caller crashes if it has already exited.',
  category: 'availability',
  severity: 'info',
  hasSuggestions: true,
  rationale: `
    If the process no longer exists, \`GenServer.stop\` exits with \`:noproc\`, and the code after it never runs. A lookup result can
    already be stale. With a replicated registry such as \`Horde.Registry\`, \`:syn\` or a tracker, it stays stale until the update arrives,
    and longer if the other node is down.

    This matters when an old process is stopped to make room for a new one: a device that reconnects over another network fails to connect
    because its old connection is already gone. Catch the exit, since a process that has exited is the intended outcome.`,
  references: ['https://hexdocs.pm/elixir/GenServer.html#stop/3', 'https://github.com/nerves-hub/nerves_hub_web/commit/9849f993c'],
  examples: [
    {
      title: 'The previous connection',
      bad: `
        def connected(meter) do
          pid = Meters.Tracker.whereis(meter)
          if pid, do: GenServer.stop(pid)
          #           ^^^^^^^^^^^^^^
          Meters.Tracker.track(meter, self())
        end`,
      good: `
        def connected(meter) do
          pid = Meters.Tracker.whereis(meter)
          if pid, do: stop(pid)
          Meters.Tracker.track(meter, self())
        end

        defp stop(pid) do
          GenServer.stop(pid)
        catch
          :exit, _ -> :ok
        end`,
      suggested: [
        `
          def connected(meter) do
            pid = Meters.Tracker.whereis(meter)
            if pid, do: stop_if_running(pid)
            Meters.Tracker.track(meter, self())
          end

          defp stop_if_running(pid) do
            GenServer.stop(pid)
          catch
            :exit, {:noproc, _call} -> :ok
            # The process may still run on the unreachable node.
            :exit, {{{:nodedown, _node}, _request}, _call} -> :ok
          end`,
      ],
    },
    {
      title: 'Found in a registry',
      bad: `
        def delete(conn, %{"id" => id}) do
          case Horde.Registry.lookup(Shop.Registry, id) do
            [{pid, _}] ->
              :ok = GenServer.stop(pid, :normal)
              #     ^^^^^^^^^^^^^^
              send_resp(conn, 204, "")

            [] ->
              send_resp(conn, 404, "")
          end
        end`,
    },
    {
      title: "Nothing follows the stop, or the process is the caller's own",
      good: `
        def close(game) do
          case Registry.lookup(Chess.Games, game) do
            [{pid, _}] -> GenServer.stop(pid)
            [] -> :ok
          end
        end

        def measure(fun) do
          {:ok, agent} = Agent.start_link(fn -> 0 end)
          result = fun.(agent)
          Agent.stop(agent)
          result
        end`,
    },
  ],
  triggers: { calls: stops },

  *check(file) {
    for (const call of callsTo(file, stops)) {
      if (!isFound(file, call) || runnersOf(file, call).includes('catch') || !hasMore(file, call)) continue;
      yield {
        range: call.callee,
        message:
          'Race between lookup and stop: if the process has already exited, this exits with `:noproc` and the code after it never runs. Catch `:exit`.',
        suggestions: () => stopIfRunningSuggestions(file, call),
      };
    }
  },
} satisfies Rule;

/** Whether the process comes from a look-up. */
function isFound(file: FileFacts, { args: [target] }: Call): boolean {
  const source = target?.kind === 'variable' ? bindingOf(file, target)?.source : undefined;
  return source?.from === 'value' && source.expr.kind === 'call' && /^(?:whereis|lookup)(?:_|$)/.test(source.expr.name);
}

/** Whether the function has something left to do, and not only to say. */
function hasMore(file: FileFacts, call: Call): boolean {
  let below: Expr = call;
  for (const at of ancestorsOf(file, call)) {
    if (at.kind === 'block')
      for (let next = at.body.indexOf(below) + 1; next < at.body.length; next++) if (acts(at.body[next])) return true;
    below = at;
  }
  return false;
}

const acts = (e: Expr | undefined): boolean =>
  e !== undefined && [...descendants(e)].some((part) => part.kind === 'call' && !/^(?:IO|Logger)$/.test(part.module ?? ''));
