import { definitionOf } from '../../analysis/values/data-flow';
import { originsOf } from '../../analysis/values/origins';
import { callsTo, type FileFacts, textOf } from '../../elixir/facts';
import type { Call, Capture, Expr, Fn } from '../../elixir/ir';
import { functionsWhere, libraryFunctionOf } from '../../libraries/functions';
import { queries } from '../../libraries/ra';
import type { Rule } from '../../lint/rule';
import { isBefore } from '../../project/project';
import { isLocal } from '../../project/usage/remote';
import { mfaSuggestions, mfaTupleSuggestions } from './edits/named-function';

/** Calls that are told what to run on another node. */
const running = [...functionsWhere(({ runs }) => runs !== undefined), ':erlang.spawn/2'];
/** Tasks, which run on another node when their supervisor is `{name, node}`. */
const tasks = ['Task.Supervisor.async', 'Task.Supervisor.async_nolink', 'Task.Supervisor.start_child'];

export default {
  id: 'remote-anonymous-function',
  summary: 'An anonymous function is sent to another node, which needs the same version of its module to run it.',
  category: 'correctness',
  severity: 'info',
  hasSuggestions: true,
  rationale: `
    An anonymous function refers to one compiled version of its module. A node with a different build, as during a rolling deploy, fails
    with \`:badfun\`, and so does a node without the module. Captured variables are sent too: a local pid, ETS table or \`Cachex\` reference
    may be unusable on the other node, and large state is copied.

    Send the module, name and arguments of a public function instead. \`&Module.fun/1\` is only a name and is safe to send. \`:ra\` 3
    rejects functions in \`consistent_query\` and \`leader_query\`, which is an error when the project is known to use that version. Pass
    \`{module, function, arguments}\`; the state is appended as the last argument.

    The suggestion sends the function's single call directly, or moves its body into a new public function. A new function exists only on
    nodes that run the new release, so deploy it before its callers if every call has to succeed.`,
  references: [
    'https://www.erlang.org/doc/system/eff_guide_functions.html',
    'https://www.erlang.org/doc/apps/kernel/erpc.html#call/2',
    'https://github.com/rabbitmq/ra',
  ],
  examples: [
    {
      title: 'A closure',
      bad: `
        def put(node, key, value) do
          Node.spawn(node, fn -> Store.put(key, value) end)
          #                ^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^
        end`,
      suggested: [
        `
          def put(node, key, value) do
            Node.spawn(node, Store, :put, [key, value])
          end`,
      ],
    },
    {
      title: 'On all nodes',
      bad: `
        def sizes(nodes) do
          :erpc.multicall(nodes, fn -> Queue.size() end, 5_000)
          #                      ^^^^^^^^^^^^^^^^^^^^^^
        end`,
    },
    {
      title: 'A private function',
      bad: `
        defmodule Sizes do
          def all(node), do: :erpc.call(node, &size/0, 5_000)
          #                                   ^^^^^^^
          defp size, do: Queue.size()
        end`,
      suggested: [
        `
          defmodule Sizes do
            def all(node), do: :erpc.call(node, __MODULE__, :size, [], 5_000)
            @doc false
            def size, do: Queue.size()
          end`,
      ],
    },
    {
      title: 'A task on another node',
      bad: `
        def run(node, job) do
          Task.Supervisor.async({MyApp.Tasks, node}, fn -> Job.run(job) end)
          #                                          ^^^^^^^^^^^^^^^^^^^^^^
        end`,
    },
    {
      title: 'Rejected by ra 3',
      severity: 'error',
      path: 'lib/my_app/stock.ex',
      project: { 'mix.exs': 'defmodule MyApp.MixProject do\n  def project, do: [app: :my_app, deps: [{:ra, "~> 3.1"}]]\nend' },
      bad: `
        def count(server, sku) do
          :ra.consistent_query(server, fn state -> Map.get(state, sku) end)
          #                            ^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^
        end`,
      suggested: [
        `
          def count(server, sku) do
            :ra.consistent_query(server, {__MODULE__, :count_on_node, [sku]})
          end

          @doc false
          def count_on_node(sku, state) do
            Map.get(state, sku)
          end`,
      ],
    },
    { title: 'Module, function, arguments', good: 'Node.spawn(node, Store, :put, [key, value])' },
    { title: 'A captured public function', good: ':erpc.call(node, &Queue.size/0, 5_000)' },
    { title: 'The local node', good: ':erpc.call(node(), fn -> Queue.size() end, 5_000)' },
    { title: 'A local supervisor', good: 'Task.Supervisor.async(MyApp.Tasks, fn -> Job.run(job) end)' },
    { title: 'A query that ra 3 accepts', good: ':ra.consistent_query(server, {Stock, :count, [sku]})' },
    {
      title: 'More than one call',
      bad: `
        defmodule Limits do
          def collect(node, tenant, keys) do
            Task.Supervisor.async({Limits.Tasks, node}, fn ->
              #                                         ^^^^^
              # Counters are local to each node.
              for key <- keys, do: {tenant.id, node(), Counter.get(key)}
            end)
          end
        end`,
      suggested: [
        `
          defmodule Limits do
            def collect(node, tenant, keys) do
              Task.Supervisor.async({Limits.Tasks, node}, __MODULE__, :collect_on_node, [keys, tenant])
            end

            @doc false
            def collect_on_node(keys, tenant) do
              # Counters are local to each node.
              for key <- keys, do: {tenant.id, node(), Counter.get(key)}
            end
          end`,
      ],
    },
    {
      title: 'A ping, through a variable',
      bad: `
        def ping(node) do
          ping = fn -> :ok end
          :erpc.call(node, ping, 1_000)
          #                ^^^^
        end`,
      suggested: [
        `
          def ping(node) do
            :erpc.call(node, Function, :identity, [:ok], 1_000)
          end`,
      ],
    },
    {
      title: 'Applied on the other node',
      bad: `
        defmodule Sizes do
          def of(node, table) do
            :rpc.call(node, :erlang, :apply, [fn t -> :ets.info(t, :size) end, [table]], 5_000)
            #                                 ^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^
          end
        end`,
      suggested: [
        `
          defmodule Sizes do
            def of(node, table) do
              :rpc.call(node, __MODULE__, :of_on_node, [table], 5_000)
            end

            @doc false
            def of_on_node(t) do
              :ets.info(t, :size)
            end
          end`,
      ],
    },
  ],
  triggers: { calls: [...running, ...tasks, ...queries] },

  *check(file, context) {
    for (const { fn, call } of sentFunctions(file)) {
      yield {
        range: fn.range,
        message:
          'Anonymous function sent to another node: it fails with `:badfun` if the builds differ, as in a rolling deploy. Send module, function and arguments.',
        related: [{ message: 'The function is sent here.', range: call.callee }],
        suggestions: () => mfaSuggestions(file, call, fn),
      };
    }
    for (const call of callsTo(file, queries)) {
      const query = call.args[1] && definitionOf(file, call.args[1]);
      const isRefused = isBefore(context.project, 'ra', '3') === false;
      if (query?.kind !== 'fn' && !(isRefused && query?.kind === 'capture')) continue;
      yield {
        range: (call.args[1] as Expr).range,
        ...(isRefused && { severity: 'error' as const }),
        message: isRefused
          ? 'Function passed as a query: `:ra` 3 rejects it and raises. Pass `{module, function, arguments}`; the state is appended as the last argument.'
          : 'Anonymous function sent to the Raft leader: it fails if the leader runs a different build. Pass `{module, function, arguments}`, which `:ra` 3 requires.',
        suggestions: () => mfaTupleSuggestions(file, call, call.args[1] as Expr),
      };
    }
  },
} satisfies Rule;

interface Sent {
  readonly call: Call;
  readonly fn: Expr;
}

function sentFunctions(file: FileFacts): readonly Sent[] {
  const found: Sent[] = [];
  const add = (call: Call, fn: Expr | undefined): void => {
    if (fn && isBound(file, definitionOf(file, fn)) && !isLocal(file, call)) found.push({ call, fn });
  };
  for (const call of callsTo(file, tasks)) if (isElsewhere(file, call)) add(call, call.args[1]);
  for (const call of callsTo(file, running)) {
    const [code, name, args] = call.args.slice(libraryFunctionOf(call)?.runs ?? 1);
    add(call, code);
    // `:rpc.call(node, :erlang, :apply, [fn …, arguments])`
    if (name?.kind === 'atom' && name.value === 'apply' && args?.kind === 'list') add(call, args.items[0]);
  }
  return found.sort((a, b) => a.fn.range.start - b.fn.range.start);
}

/** `{name, node}`, where the node is not this one. */
function isElsewhere(file: FileFacts, call: Call): boolean {
  const [supervisor] = call.args;
  const node = supervisor?.kind === 'tuple' && supervisor.items.length === 2 ? supervisor.items[1] : undefined;
  return node !== undefined && !originsOf(file, node).some((o) => o.kind === 'this-node');
}

/** Whether the function belongs to one build of its module: written with `fn` or `&`, or a function of the module by its bare name. */
function isBound(file: FileFacts, e: Expr): e is Fn | Capture {
  return e.kind === 'fn' || (e.kind === 'capture' && !e.receiver && !textOf(file, e.range).includes('.'));
}
