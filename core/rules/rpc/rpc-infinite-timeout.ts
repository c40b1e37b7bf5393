import { waiterOf } from '../../analysis/processes/entry-points';
import { codeAround } from '../../analysis/summaries/project-code';
import { callsTo, type FileFacts } from '../../elixir/facts';
import type { Call, Expr } from '../../elixir/ir';
import { suggest } from '../../lint/edits/code';
import { appendArgument, replace } from '../../lint/fix';
import type { Context, Finding, Fix, Rule } from '../../lint/rule';
import { tabStop } from '../../lint/suggestion';
import { endless, endlessCalls, isBounded, isInteractive, isLocal, isWrapper, usesOfValue } from '../../project/usage/remote';
import { isRemoteTarget } from '../../project/usage/sinks';
import { checksLiveness, timeoutAbove, timeoutSuggestions } from './edits/timeout';

export default {
  id: 'rpc-infinite-timeout',
  summary: 'A remote call has no timeout.',
  category: 'availability',
  severity: 'info',
  yieldsTo: ['rpc-in-loop'],
  fixable: 'unsafe',
  hasSuggestions: true,
  rationale: `
    \`:rpc.call/4\`, \`:erpc.call/4\`, their multicalls and \`GenServer.multi_call/3\` wait indefinitely. A partition drops packets instead
    of rejecting them, so the runtime detects a dead peer only after 45 to 75 seconds (\`net_ticktime\`), and never detects a node that is
    alive but stuck. Until then the caller blocks, then its callers, and the failure cascades into healthy parts of the system.

    The message names the blocked process or request when it is known. Handling \`{:badrpc, reason}\` does not help against a node that
    never replies.

    Not reported for calls to the local node, calls inside a task with its own timeout, functions listed in \`rpcWrappers\`, or interactive
    code that a person can interrupt (IEx helpers, Mix tasks, command-line tools).

    On a timeout, \`:rpc\` returns \`{:badrpc, :timeout}\` and \`:erpc\` raises; the function may still have run. The fix adds a five-second
    timeout if a clause already matches \`{:badrpc, reason}\` and nothing indicates that the function needs longer. There is no fix for
    \`Process.alive?/1\` and similar checks, because a briefly slow node would make the process look dead.

    Elsewhere, a suggestion adds a timeout for you to choose. It also adds a \`{:badrpc, :timeout}\` clause where the existing clauses would
    miss or misread it, and logs the nodes of a multicall that would otherwise be dropped silently.`,
  references: [
    'https://www.erlang.org/doc/apps/kernel/rpc.html#call/5',
    'https://www.erlang.org/doc/apps/kernel/erpc.html#call/5',
    'https://hexdocs.pm/elixir/GenServer.html#multi_call/4',
  ],
  examples: [
    {
      title: 'A remote call',
      bad: `
        def stock(node, sku) do
          :rpc.call(node, Stock, :count, [sku])
        # ^^^^^^^^^
        end`,
      suggested: [
        `
          def stock(node, sku) do
            :rpc.call(node, Stock, :count, [sku], 5_000)
          end`,
      ],
    },
    {
      title: 'A process and its mailbox are blocked',
      bad: `
        defmodule App.Prices do
          use GenServer

          def init(node), do: {:ok, node}

          def handle_call({:price, sku}, _from, node), do: {:reply, price(node, sku), node}

          defp price(node, sku), do: :erpc.call(node, App.Catalogue, :price, [sku])
          #                          ^^^^^^^^^^
        end`,
    },
    {
      title: 'A request is blocked',
      bad: `
        def show(conn, %{"node" => node, "sku" => sku}) do
          json(conn, :rpc.call(App.Nodes.named(node), App.Stock, :count, [sku]))
          #          ^^^^^^^^^
        end`,
    },
    {
      title: 'A process in another file is blocked',
      project: {
        'lib/app/stock.ex': `
          defmodule App.Stock do
            use GenServer

            def init(node), do: {:ok, node}

            def handle_cast({:reserve, sku}, node), do: {:noreply, App.Remote.reserve(node, sku)}
          end`,
      },
      bad: `
        defmodule App.Remote do
          def reserve(node, sku), do: :rpc.call(node, App.Shelf, :reserve, [sku])
          #                           ^^^^^^^^^
        end`,
    },
    {
      title: 'A node that is down is handled, one that hangs is not',
      bad: `
        def stock(node, sku) do
          case :rpc.call(node, Stock, :count, [sku]) do
            #  ^^^^^^^^^
            {:badrpc, reason} -> {:error, reason}
            count -> {:ok, count}
          end
        end`,
      good: `
        def stock(node, sku) do
          case :rpc.call(node, Stock, :count, [sku], 5_000) do
            {:badrpc, reason} -> {:error, reason}
            count -> {:ok, count}
          end
        end`,
    },
    {
      title: 'On all nodes',
      bad: `
        def totals(sku) do
          {replies, bad} = :rpc.multicall(Node.list(), Stock, :count, [sku])
          #                ^^^^^^^^^^^^^^
          {Enum.sum(replies), bad}
        end`,
    },
    {
      title: 'Five seconds may be too short',
      bad: `
        def load(node, tables) do
          :rpc.call(node, :mnesia, :wait_for_tables, [tables, 30_000])
        # ^^^^^^^^^
        end`,
      suggested: [
        `
          def load(node, tables) do
            :rpc.call(node, :mnesia, :wait_for_tables, [tables, 30_000], 35_000)
          end`,
      ],
    },
    {
      title: 'Through an alias and a pipe',
      bad: `
        alias GenServer, as: Server

        def flush(request) do
          Node.list() |> Server.multi_call(Cache, request)
          #              ^^^^^^^^^^^^^^^^^
        end`,
    },
    {
      title: 'The two-argument form takes no timeout',
      bad: `
        def flush, do: GenServer.multi_call(Cache, :flush)
        #              ^^^^^^^^^^^^^^^^^^^^`,
      suggested: [
        `
          def flush, do: GenServer.multi_call([node() | Node.list()], Cache, :flush, 5_000)`,
      ],
    },
    {
      title: 'A slow node is not a dead one',
      bad: `
        def alive?(pid) do
          case :rpc.call(node(pid), Process, :alive?, [pid]) do
          #    ^^^^^^^^^
            {:badrpc, _} -> false
            alive -> alive
          end
        end`,
      suggested: [
        `
          def alive?(pid) do
            case :rpc.call(node(pid), Process, :alive?, [pid], 5_000) do
              {:badrpc, :timeout} -> raise "Remote call timed out"
              {:badrpc, _} -> false
              alive -> alive
            end
          end`,
      ],
    },
    {
      title: 'An explicit `:infinity`',
      bad: `
        def state(node) do
          GenServer.call({Cache, node}, :state, :infinity)
          #                                     ^^^^^^^^^
        end`,
      suggested: [
        `
          def state(node) do
            GenServer.call({Cache, node}, :state, 30_000)
          end`,
      ],
    },
    {
      title: 'A remote or local node',
      bad: `
        def start(node, job) do
          target = if node in Node.list(), do: node, else: node()
          :rpc.call(target, Jobs, :start, [job])
        # ^^^^^^^^^
        end`,
    },
    { title: 'The fourth argument is the timeout', good: ':rpc.multicall(Stock, :count, [sku], 5_000)' },
    { title: 'A local call has a default timeout', good: 'GenServer.call(Cache, :state)' },
    { title: 'The local node', good: ':erpc.call(node(), Stock, :count, [sku])' },
    {
      title: 'Interactive code',
      good: `
        defmodule App.CLI do
          def eval(node, expr), do: :erpc.call(node, App.Eval, :run, [expr])
        end`,
    },
    {
      title: 'The task has its own timeout',
      good: `
        nodes
        |> Task.async_stream(fn node -> :erpc.call(node, Stock, :count, [sku]) end, timeout: 5_000)
        |> Enum.to_list()`,
    },
    {
      title: 'Four arguments: with a timeout, or with the nodes',
      bad: `
        def flush(nodes) do
          :gen_rpc.multicall(Cache, :flush, [], 5_000)
          :gen_rpc.multicall(nodes, Cache, :flush, [])
        # ^^^^^^^^^^^^^^^^^^
        end`,
    },
    {
      title: 'Only a node that is down is handled',
      bad: `
        def stock(node, sku) do
          case :rpc.call(node, Stock, :count, [sku]) do
            #  ^^^^^^^^^
            {:badrpc, :nodedown} -> {:error, :unavailable}
            count -> {:ok, count}
          end
        end`,
      suggested: [
        `
          def stock(node, sku) do
            case :rpc.call(node, Stock, :count, [sku], 5_000) do
              {:badrpc, :nodedown} -> {:error, :unavailable}
              {:badrpc, :timeout} -> {:error, :timeout}
              count -> {:ok, count}
            end
          end`,
      ],
    },
    {
      title: 'A slow node would be dropped silently',
      bad: `
        defmodule Store.Replication do
          def replicate(key, value) do
            {results, _bad} = :rpc.multicall(Node.list(), Store, :put, [key, value])
            #                 ^^^^^^^^^^^^^^
            results
          end
        end`,
      suggested: [
        `
          defmodule Store.Replication do
            require Logger

            def replicate(key, value) do
              {results, bad_nodes} = :rpc.multicall(Node.list(), Store, :put, [key, value], 5_000)
              if bad_nodes != [], do: Logger.warning("No reply from #{inspect(bad_nodes)}")
              results
            end
          end`,
      ],
    },
    {
      title: 'The arguments close the call',
      bad: `
        def invalidate(tenant, user) do
          :erpc.multicall([node() | Node.list()], Secrets, :invalidate, [
        # ^^^^^^^^^^^^^^^
            tenant,
            user
          ])
        end`,
      suggested: [
        `
          def invalidate(tenant, user) do
            :erpc.multicall([node() | Node.list()], Secrets, :invalidate, [tenant, user], 5_000)
          end`,
      ],
    },
    {
      title: 'A timeout would look like a dead process',
      bad: `
        def alive?(pid), do: :rpc.call(node(pid), Process, :alive?, [pid]) == true
        #                    ^^^^^^^^^`,
      suggested: [],
    },
    {
      title: 'The failure would be used as data',
      bad: `
        def islands(node) do
          own = :mnesia.system_info(:running_db_nodes)
          other = :rpc.call(node, :mnesia, :system_info, [:running_db_nodes])
          #       ^^^^^^^^^
          Enum.sort([own, other])
        end`,
      suggested: [
        `
          def islands(node) do
            own = :mnesia.system_info(:running_db_nodes)
            other = :erpc.call(node, :mnesia, :system_info, [:running_db_nodes], 5_000)
            Enum.sort([own, other])
          end`,
        `
          def islands(node) do
            own = :mnesia.system_info(:running_db_nodes)
            other = :rpc.call(node, :mnesia, :system_info, [:running_db_nodes], 5_000)
            Enum.sort([own, other])
          end`,
      ],
    },
    {
      title: 'Only exits are caught',
      bad: `
        def check(pid) do
          :erpc.call(node(pid), Checker, :check, [pid])
        # ^^^^^^^^^^
        catch
          :exit, _reason -> {:error, :not_started}
        end`,
      suggested: [
        `
          def check(pid) do
            :erpc.call(node(pid), Checker, :check, [pid], 5_000)
          catch
            :exit, _reason -> {:error, :not_started}
            :error, {:erpc, :timeout} -> {:error, :timeout}
          end`,
      ],
    },
  ],
  triggers: { calls: [...endless, 'GenServer.call/3'] },

  *check(file, context) {
    for (const call of endlessCalls(file)) {
      if (isLocal(file, call) || isBounded(file, call) || isWrapper(file, call, context) || isInteractive(file, call)) continue;
      const ownLimit = argumentsOf(call).find(isLimit);
      // A large number is as likely a size, unless the function waits.
      const isTime = ownLimit && (ownLimit.kind !== 'integer' || takesItsTime(call));
      const timeout = isTime ? timeoutAbove(file, ownLimit) : asksServer(call) ? '10_000' : takesItsTime(call) ? '60_000' : '5_000';
      const fix = ownLimit || timeout !== '5_000' || checksLiveness(call) ? undefined : limited(file, call);
      const name = `${call.module}.${call.name}/${call.args.length}`;
      const advice = name.endsWith('.multi_call/2') ? 'Use `multi_call/4` with a timeout' : 'Pass a timeout';
      yield {
        range: call.callee,
        message: `Remote call without a timeout: if a node hangs, \`${name}\` blocks ${heldUp(file, call, context)} forever. ${advice}.`,
        ...waiting(file, call, context),
        ...(fix ? { fix } : { suggestions: () => timeoutSuggestions(file, call, timeout, context.project) }),
      };
    }
    for (const call of callsTo(file, ['GenServer.call/3'])) {
      const timeout = call.args[2];
      if (timeout?.kind !== 'atom' || timeout.value !== 'infinity' || !isRemoteTarget(call.args[0]) || isBounded(file, call)) continue;
      yield {
        range: timeout.range,
        message: `Remote call with an infinite timeout: a node that hangs blocks ${heldUp(file, call, context)} forever. Pass a finite timeout and handle the exit.`,
        ...waiting(file, call, context),
        suggestions: () => suggest('Exit after a timeout (choose how long to wait)', replace(timeout.range, tabStop('30_000'))),
      };
    }
  },
} satisfies Rule;

function heldUp(file: FileFacts, call: Call, { project }: Context): string {
  const waiter = waiterOf(codeAround(file, project), file, call);
  if (!waiter) return 'the caller';
  return waiter.kind === 'request' ? 'the request' : `the process in \`${waiter.callback}\``;
}

/** Who waits, where that is in another file. */
function waiting(file: FileFacts, call: Call, { project }: Context): Pick<Finding, 'related'> {
  const waiter = waiterOf(codeAround(file, project), file, call);
  if (!waiter || waiter.path === file.path) return {};
  return { related: [{ message: 'This is blocked until the call returns.', range: waiter.range, path: waiter.path }] };
}

/** Functions for which five seconds may be too few. */
function takesItsTime(call: Call): boolean {
  const name = call.args.at(-2);
  return name?.kind === 'atom' && /start|stop|load(?!ed)|sync|wait|backup|migrat/.test(name.value);
}

/** What is passed to the function on the other node, where it is written as a list. */
function argumentsOf(call: Call): readonly Expr[] {
  const last = call.args.at(-1);
  return last?.kind === 'list' ? last.items : [];
}

/** `:rpc.call(node, GenServer, :call, [server, request])`: over there it waits five seconds. */
function asksServer(call: Call): boolean {
  const [module, name] = call.args.slice(-3, -1);
  const isServer = module?.kind === 'alias' && module.name === 'GenServer' && name?.kind === 'atom' && name.value === 'call';
  return isServer && argumentsOf(call).length === 2;
}

const limitNames = /timeout|_ms$/;

/** Whether the called function is told how long it may take. */
function isLimit(e: Expr): boolean {
  switch (e.kind) {
    case 'integer':
      return e.value >= 5_000;
    case 'call':
      return e.module === ':timer';
    case 'variable':
    case 'attribute':
    case 'field':
      return limitNames.test(e.name);
    default:
      return false;
  }
}

/** A limit for a named function, where a clause takes the failure that it brings. */
function limited(file: FileFacts, call: Call): Fix | undefined {
  const [module, name] = call.args.slice(-3, -1);
  const isNamed = name?.kind === 'atom' && (module?.kind === 'alias' || module?.kind === 'atom') && name.value !== 'apply';
  const isTaken = usesOfValue(file, call).some((use) => use.kind === 'matched' && use.patterns.some(takesEveryFailure));
  return isNamed && isTaken ? appendArgument(file, call, '5_000', 'Add a 5-second timeout') : undefined;
}

/** `{:badrpc, reason}`. */
function takesEveryFailure(pattern: Expr): boolean {
  const [tag, reason] = pattern.kind === 'tuple' ? pattern.items : [];
  return tag?.kind === 'atom' && tag.value === 'badrpc' && reason?.kind === 'variable';
}
