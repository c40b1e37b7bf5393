import { callsTo, type FileFacts, parentOf } from '../../elixir/facts';
import { type Call, type Expr, type Fn, isAtom } from '../../elixir/ir';
import { functionsWhere, libraryFunctionOf } from '../../libraries/functions';
import { suggest } from '../../lint/edits/code';
import type { Rule } from '../../lint/rule';
import type { Range } from '../../text/positions';
import { logBadNodes } from './shared/timeout-suggestion';

const multicalls = functionsWhere(({ failures }) => failures);

export default {
  id: 'multicall-failures-ignored',
  summary: 'Nobody looks which nodes did not answer a call to all of them.',
  category: 'availability',
  severity: 'info',
  strict: true,
  hasSuggestions: true,
  rationale: `
    \`:rpc.multicall\` and \`GenServer.multi_call\` answer \`{replies, bad_nodes}\`, \`:erpc.multicall\` answers \`{:ok, value}\`, \`{:error, _}\`,
    \`{:exit, _}\` or \`{:throw, _}\` for each node, in order. Code that takes only what went well shows a total of half of the cluster, or believes
    that every cache was flushed while one node goes on serving the old value.

    Off by default, because a best effort is often meant. \`_ = …\` says so, and is left alone.

    Bind the second element and do something with it, if only to log it; of \`:erpc.multicall\`, handle the other results too.`,
  references: [
    'https://www.erlang.org/doc/apps/kernel/rpc.html#multicall/5',
    'https://www.erlang.org/doc/apps/kernel/erpc.html#multicall/5',
    'https://hexdocs.pm/elixir/GenServer.html#multi_call/4',
  ],
  examples: [
    {
      title: 'The nodes that did not answer',
      bad: `
        def flush(nodes) do
          {replies, _bad} = GenServer.multi_call(nodes, Cache, :flush, 5_000)
          #         ^^^^
          length(replies)
        end`,
      suggested: [
        `
          require Logger

          def flush(nodes) do
            {replies, bad_nodes} = GenServer.multi_call(nodes, Cache, :flush, 5_000)
            if bad_nodes != [], do: Logger.warning("No reply from #{inspect(bad_nodes)}")
            length(replies)
          end`,
      ],
    },
    {
      title: 'Only the first element',
      bad: `
        def sizes(nodes) do
          nodes |> :rpc.multicall(Queue, :size, [], 5_000) |> elem(0)
          #                                                   ^^^^
        end`,
    },
    {
      title: 'Failures are filtered away',
      bad: `
        def sizes(nodes) do
          for {:ok, size} <- :erpc.multicall(nodes, Queue, :size, [], 5_000), do: size
          #                  ^^^^^^^^^^^^^^^
        end`,
    },
    {
      title: 'Dropped',
      bad: `
        def forget(user) do
          :erpc.multicall([node() | Node.list()], Sessions, :delete, [user], 5_000)
        # ^^^^^^^^^^^^^^^
          :ok
        end`,
    },
    {
      title: 'Looked at',
      good: `
        def flush(nodes) do
          {replies, bad} = GenServer.multi_call(nodes, Cache, :flush, 5_000)
          if bad != [], do: Logger.warning("not flushed on #{inspect(bad)}")
          length(replies)
        end`,
    },
    { title: 'Asserted', good: '{replies, []} = GenServer.multi_call(nodes, Cache, :flush, 5_000)' },
    {
      title: 'Every result has a clause',
      good: `
        def sizes(nodes) do
          nodes
          |> :erpc.multicall(Queue, :size, [], 5_000)
          |> Enum.map(fn
            {:ok, size} -> size
            {:error, reason} -> raise inspect(reason)
          end)
        end`,
    },
    {
      title: 'With gen_rpc',
      bad: `
        {sizes, _bad} = :gen_rpc.multicall(nodes, Queue, :size, [], 5_000)
        #       ^^^^`,
    },
  ],
  triggers: { calls: multicalls },

  *check(file) {
    for (const call of callsTo(file, multicalls)) {
      const range = ignoredAt(file, call);
      if (!range) continue;
      yield {
        range,
        message: 'Nodes that did not answer are left out without a word. Look at the failures too, if only to log them.',
        suggestions: () =>
          libraryFunctionOf(call)?.failures === 'pair' ? suggest('Log the nodes that do not reply', ...logBadNodes(file, call)) : [],
      };
    }
  },
} satisfies Rule;

function ignoredAt(file: FileFacts, call: Call): Range | undefined {
  const parent = parentOf(file, call);
  if (parent?.kind === 'block' && parent.body.at(-1) !== call) return call.callee;
  return libraryFunctionOf(call)?.failures === 'pair' ? ignoredPart(parent, call) : ignoredResults(parent, call);
}

/** `{replies, _bad} = …`, or the first element taken out. */
function ignoredPart(parent: Expr | undefined, call: Call): Range | undefined {
  if (parent?.kind === 'match' && parent.value === call && parent.pattern.kind === 'tuple' && parent.pattern.items.length === 2) {
    const bad = parent.pattern.items[1];
    return bad?.kind === 'variable' && bad.name.startsWith('_') ? bad.range : undefined;
  }
  const [, index] = parent?.kind === 'call' && parent.name === 'elem' ? parent.args : [];
  return parent?.kind === 'call' && index?.kind === 'integer' && index.value === 0 ? parent.callee : undefined;
}

/** Only `{:ok, value}` is taken from the list. */
function ignoredResults(parent: Expr | undefined, call: Call): Range | undefined {
  if (parent?.kind === 'arrow') return isOk(parent.pattern) ? call.callee : undefined;
  if (parent?.kind !== 'call' || parent.args[0] !== call) return undefined;
  const [, second] = parent.args;
  if (parent.module === 'Keyword' && parent.name === 'get_values') return isAtom(second, 'ok') ? parent.callee : undefined;
  if (parent.module !== 'Enum' || second?.kind !== 'fn') return undefined;
  return takesOnlyOk(second) ? parent.callee : undefined;
}

/** No clause is for a failure: each matches `{:ok, value}`, or takes the value whatever its tag is. */
function takesOnlyOk(fn: Fn): boolean {
  return fn.clauses.every(({ patterns: [pattern] }) => pattern !== undefined && (isOk(pattern) || ignoresTag(pattern)));
}

function isOk(pattern: Expr): boolean {
  return pattern.kind === 'tuple' && pattern.items.length === 2 && isAtom(pattern.items[0], 'ok');
}

function ignoresTag(pattern: Expr): boolean {
  const [tag, value] = pattern.kind === 'tuple' && pattern.items.length === 2 ? pattern.items : [];
  return tag?.kind === 'variable' && tag.name.startsWith('_') && value?.kind === 'variable';
}
