import { runnersOf } from '../../analysis/calls/call-graph';
import { bindingAt, usesOf } from '../../analysis/values/bindings';
import { mayMatch, namesTag } from '../../analysis/values/pattern-matching';
import { isTruthTest } from '../../analysis/values/result-branches';
import { callsTo, exprsIn, type FileFacts, type FunctionClause, functionClauseOf, onceFor, parentOf } from '../../elixir/facts';
import type { Call, Expr } from '../../elixir/ir';
import { functionsWhere } from '../../libraries/functions';
import type { Finding, Rule } from '../../lint/rule';
import { isLocal, isWrapper, type Use, usesOfValue } from '../../project/usage/remote';
import { badrpcClauseSuggestions, checkedCallSuggestions, failedResultsSuggestions } from './edits/badrpc';

const calls = functionsWhere(({ badrpc }) => badrpc);
const triggers = [...calls, ':rpc.multicall'];
/** Looking at the answer before using it, or handing it to something that will. */
const looks = /^(?:is_\w+|inspect|match\?|to_string|then|tap|elem|send|reply)$/;

export default {
  id: 'rpc-badrpc-unhandled',
  summary: 'The result of `:rpc.call` is used without handling `{:badrpc, reason}`.',
  category: 'availability',
  severity: 'warning',
  hasSuggestions: true,
  rationale: `
    If the node is down or unreachable, or the remote function crashes, \`:rpc.call\` does not raise: it returns \`{:badrpc, reason}\`.
    Using that as a number, list or struct crashes far from the cause, and storing it puts the tuple into your data.

    Reported when the result is used as an operand, enumerated or destructured, when no clause can match \`{:badrpc, _}\`, or when
    \`{_, value}\` binds the failure reason as the value. It is a warning when nothing crashes and the failure is treated as a valid result,
    and information otherwise. The results of \`:rpc.multicall\` are also reported as information: a node on which the function crashes is
    not listed in \`bad_nodes\`.

    Not reported for results that are returned, compared, checked by a guard or only passed to a project function, or in tests.

    The suggestions add a clause for the failure, or switch to \`:erpc.call\` (OTP 23 or later), which raises at the call site with the real
    reason. A match that already crashes gets a clause that logs the failure and returns it, unless that result would be discarded.`,
  references: ['https://www.erlang.org/doc/apps/kernel/rpc.html#call/5'],
  examples: [
    {
      title: 'As a number',
      severity: 'info',
      bad: `
        def total(node) do
          :rpc.call(node, Queue, :size, [], 5_000) + 1
        # ^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^
        end`,
      suggested: [
        `
          def total(node) do
            :erpc.call(node, Queue, :size, [], 5_000) + 1
          end`,
      ],
    },
    {
      title: 'As a list',
      severity: 'info',
      bad: `
        def names(node) do
          node
          |> :rpc.call(Registry, :names, [], 5_000)
          |> Enum.map(&to_string/1)
          #  ^^^^^^^^
        end`,
    },
    {
      title: 'No clause for it',
      severity: 'info',
      bad: `
        def fetch(node, key) do
          case :rpc.call(node, Cache, :get, [key], 5_000) do
            #  ^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^
            {:ok, value} -> value
            :error -> nil
          end
        end`,
      suggested: [
        `
          def fetch(node, key) do
            case :rpc.call(node, Cache, :get, [key], 5_000) do
              {:ok, value} -> value
              :error -> nil
              {:badrpc, reason} -> raise "Remote call failed: #{inspect(reason)}"
            end
          end`,
      ],
    },
    {
      title: 'The failure reason is used as the value',
      bad: `
        def compile(node) do
          {_, errors} = :rpc.call(node, Compiler, :run, [], 60_000)
        # ^^^^^^^^^^^
          Enum.map(errors, & &1.message)
        end`,
    },
    {
      title: 'A node that is down counts as true',
      bad: `
        def leader(node) do
          if :rpc.call(node, Leader, :elected?, [], 5_000), do: node
          #  ^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^
        end`,
    },
    {
      title: 'The same with gen_rpc',
      bad: `
        def leader(node) do
          if :gen_rpc.call(node, Leader, :elected?, []), do: node
          #  ^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^
        end`,
      suggested: [
        `
          def leader(node) do
            case :gen_rpc.call(node, Leader, :elected?, []) do
              {tag, reason} when tag in [:badrpc, :badtcp] -> raise "Remote call failed: #{inspect(reason)}"
              value -> if value, do: node
            end
          end`,
      ],
    },
    {
      title: 'The reason bound as if it were the value',
      bad: `
        def stop(node) do
          if pid = :rpc.call(node, Process, :whereis, [Worker], 5_000) do
            #      ^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^
            send(pid, :stop)
          end
        end`,
    },
    {
      title: 'A crash is intended',
      bad: `
        def compile(node) do
          case :rpc.call(node, Compiler, :run, [], 60_000) do
            #  ^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^
            :ok -> :ok
            {:error, reason} -> raise "cannot compile: #{reason}"
          end
        end`,
      severity: 'info',
    },
    {
      title: 'Among the results of several nodes',
      severity: 'info',
      bad: `
        def total(nodes) do
          {sizes, bad} = :rpc.multicall(nodes, Queue, :size, [], 5_000)
          #              ^^^^^^^^^^^^^^
          if bad == [], do: Enum.sum(sizes)
        end`,
      suggested: [
        `
          def total(nodes) do
            {sizes, bad} = :rpc.multicall(nodes, Queue, :size, [], 5_000)

            for {:badrpc, reason} <- sizes do
              raise "Remote call failed: #{inspect(reason)}"
            end

            if bad == [], do: Enum.sum(sizes)
          end`,
      ],
    },
    {
      title: 'Handled',
      good: `
        case :rpc.call(node, Queue, :size, [], 5_000) do
          {:badrpc, reason} -> {:error, reason}
          size -> {:ok, size + 1}
        end`,
    },
    {
      title: 'A catch-all clause',
      good: `
        case :rpc.call(node, Cache, :get, [key], 5_000) do
          {:ok, value} -> value
          _other -> nil
        end`,
    },
    {
      title: 'Passed to a function that handles it',
      good: `
        node
        |> :rpc.call(Cache, :get, [key], 5_000)
        |> handle_rpc_result()`,
    },
    {
      title: 'Checked before use',
      good: `
        pid = :rpc.call(node, :erlang, :whereis, [name], 5_000)
        if is_pid(pid), do: send(pid, :stop)`,
    },
    { title: 'Returned to the caller', good: 'def remote_size(node), do: :rpc.call(node, Queue, :size, [], 5_000)' },
    {
      title: 'In a function that returns errors',
      bad: `
        def start_worker(node, options) do
          if pid = :rpc.call(node, Process, :whereis, [Manager], 5_000) do
            #      ^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^
            {:ok, Manager.start_worker(pid, options)}
          else
            {:error, :down}
          end
        end`,
      suggested: [
        `
          def start_worker(node, options) do
            case :rpc.call(node, Process, :whereis, [Manager], 5_000) do
              {:badrpc, reason} ->
                {:error, reason}

              pid ->
                if pid do
                  {:ok, Manager.start_worker(pid, options)}
                else
                  {:error, :down}
                end
            end
          end`,
        `
          def start_worker(node, options) do
            if pid = :erpc.call(node, Process, :whereis, [Manager], 5_000) do
              {:ok, Manager.start_worker(pid, options)}
            else
              {:error, :down}
            end
          end`,
      ],
    },
    {
      title: 'Asserted',
      severity: 'info',
      bad: `
        def rejoin(node) do
          :ok = :rpc.block_call(node, :mnesia, :start, [], 60_000)
          #     ^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^
          announce(node)
        end`,
      suggested: [
        `
          require Logger

          def rejoin(node) do
            case :rpc.block_call(node, :mnesia, :start, [], 60_000) do
              :ok ->
                announce(node)

              {:badrpc, reason} ->
                Logger.error("Remote call failed: #{inspect(reason)}")
                {:error, reason}
            end
          end`,
      ],
    },
    {
      title: 'Asserted for each node',
      severity: 'info',
      bad: `
        def stop(nodes) do
          for node <- nodes do
            :stopped = :rpc.call(node, :mnesia, :stop, [], 60_000)
            #          ^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^
            announce(node)
          end
        end`,
      suggested: [
        `
          require Logger

          def stop(nodes) do
            for node <- nodes do
              case :rpc.call(node, :mnesia, :stop, [], 60_000) do
                :stopped ->
                  announce(node)

                {:badrpc, reason} ->
                  Logger.error("Remote call to #{node} failed: #{inspect(reason)}")
                  {:error, reason}
              end
            end
          end`,
      ],
    },
    {
      title: 'The next step must not run after a failure',
      severity: 'info',
      bad: `
        def reload(node, tables) do
          for table <- tables, do: :ok = :rpc.call(node, Tables, :reset, [table], 5_000)
          #                              ^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^
          announce(node)
        end`,
      suggested: [],
    },
    {
      title: 'Before OTP 23',
      severity: 'info',
      project: {
        'mix.exs': 'defmodule Shop.MixProject do\n  use Mix.Project\n  def project, do: [app: :shop, elixir: "~> 1.7"]\nend\n',
      },
      bad: `
        def total(node) do
          :rpc.call(node, Queue, :size, [], 5_000) + 1
        # ^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^
        end`,
      suggested: [
        `
          def total(node) do
            case :rpc.call(node, Queue, :size, [], 5_000) do
              {:badrpc, reason} -> raise "Remote call failed: #{inspect(reason)}"
              value -> value + 1
            end
          end`,
      ],
    },
  ],
  triggers: { calls: triggers },

  *check(file, context) {
    for (const call of callsTo(file, calls)) {
      if (isLocal(file, call) || isWrapper(file, call, context) || runnersOf(file, call).includes('rescue')) continue;
      const uses = usesOfValue(file, call);
      if (uses.some((use) => looksAt(use))) continue;
      if (isTruthTest(file, call)) {
        yield { range: call.range, message: truthy, suggestions: () => checkedCallSuggestions(file, call, context.project) };
        continue;
      }
      for (const use of uses) {
        const finding = unhandled(call, use);
        if (finding) {
          const branching = use.kind === 'matched' && use.at.kind === 'case' ? use.at : undefined;
          yield {
            ...finding,
            suggestions: () =>
              branching ? badrpcClauseSuggestions(file, call, branching) : checkedCallSuggestions(file, call, context.project),
          };
          break;
        }
      }
    }
    for (const call of callsTo(file, [':rpc.multicall'])) {
      const use = resultUse(file, call);
      if (!use) continue;
      yield {
        range: call.callee,
        severity: 'info',
        message:
          'Unhandled `{:badrpc, reason}` in multicall results: a remote crash is returned among the replies and used as a value here. Check each reply for it.',
        related: [{ message: 'The result is used as a value here.', range: use.range }],
        suggestions: () => failedResultsSuggestions(file, call),
      };
    }
  },
} satisfies Rule;

const namesBadrpc = onceFor((about: FunctionClause | FileFacts, file: FileFacts) =>
  exprsIn(file, about).some((e) => e.kind === 'atom' && e.value === 'badrpc'),
);

/** Where the first element of `{results, bad_nodes}` is taken apart or added up, in a function that never mentions `:badrpc`. */
function resultUse(file: FileFacts, call: Call): Expr | undefined {
  const match = parentOf(file, call);
  const [results, bad] = match?.kind === 'match' && match.pattern.kind === 'tuple' ? match.pattern.items : [];
  const binding = results?.kind === 'variable' && bad ? bindingAt(file, results) : undefined;
  if (!binding || namesBadrpc(functionClauseOf(file, call) ?? file, file)) return undefined;
  return usesOf(file, binding).find((use) => {
    const by = parentOf(file, use);
    if (by?.kind === 'match') return by.value === use && by.pattern.kind === 'list';
    return (
      by?.kind === 'call' && (/^(?:hd|first)$/.test(by.name) || (by.module === 'Enum' && /^(?:sum|max|min|concat|join)$/.test(by.name)))
    );
  });
}

/** One use that looks for the failure guards the others. */
function looksAt(use: Use): boolean {
  if (use.kind === 'matched') {
    const open = use.clauses !== undefined && use.patterns.some((p) => mayMatch(p, ['badrpc', undefined]));
    return open || use.patterns.some((p) => namesTag(p, 'badrpc'));
  }
  if (use.kind !== 'operand') return false;
  if (use.by.kind === 'call' && use.by.name === 'send' && use.by.args[0] === use.at) return false;
  if (use.by.kind === 'call') return looks.test(use.by.name);
  return use.by.kind === 'binary' && /^(?:[=!]=|===|!==|in|not in)$/.test(use.by.operator);
}

/** What crashes is only information: it is loud, and the next call may be answered. */
function unhandled(call: Call, use: Use): Finding | undefined {
  const severity = 'info' as const;
  const source = { message: 'The result comes from this call.', range: call.callee };
  if (use.kind === 'matched') {
    const blind = use.clauses ? undefined : use.patterns.find(takesReasonForValue);
    if (blind) return { range: blind.range, message: blindMatch, related: [source] };
    if (use.patterns.some((p) => mayMatch(p, ['badrpc', undefined]))) return undefined;
    if (use.clauses)
      return { range: call.range, severity, message: `${failed}, which matches no clause and crashes the caller. Add a clause.` };
    if (use.at.kind !== 'match') return undefined;
    return { range: call.range, severity, message: `${failed}, and this match crashes. Handle it unless the crash is intended.` };
  }
  if (use.kind !== 'operand') return undefined;
  const { by } = use;
  const message = `${failed}, which is used here as a valid result. Match on it first.`;
  const related = use.at !== call && call.range.start < use.at.range.start ? [source] : [];
  const isTakenApart =
    by.kind === 'binary' ? /^(?:[-+*/<>]|<=|>=|\+\+|--|<>)$/.test(by.operator) : /^(?:field|access|for|arrow)$/.test(by.kind);
  if (isTakenApart) return { range: use.at.range, severity, message, related };
  if (by.kind !== 'call' || !iterates(by)) return undefined;
  return by.piped && by.args[0] === use.at
    ? { range: by.callee, severity, message, related: [source] }
    : { range: use.at.range, severity, message, related };
}

const failed = 'Unhandled RPC failure: if the node is down or the call fails, the result is `{:badrpc, reason}`';

const truthy =
  'Unhandled RPC failure: a node that is down gives `{:badrpc, reason}`, which is truthy and counts as success here. Compare with `true`, or match on it first.';

const blindMatch =
  'Unhandled RPC failure: this pattern also matches `{:badrpc, reason}` and binds the failure reason as the value. Match the expected tag, such as `:ok`.';

/** `{_, value}`: the tag is not looked at. */
function takesReasonForValue(pattern: Expr): boolean {
  const [tag, value] = pattern.kind === 'tuple' && pattern.items.length === 2 ? pattern.items : [];
  return tag?.kind === 'variable' && tag.name.startsWith('_') && value?.kind === 'variable' && !value.name.startsWith('_');
}

/** Functions of the standard library that take a list, map or number and crash on a tuple. */
function iterates(call: Call): boolean {
  if (call.module === undefined) return false;
  return (
    /^(?:Enum|Stream|Map|Keyword|List|String|Integer|MapSet|:lists|:maps)$/.test(call.module) ||
    (call.module === 'Kernel' && /^(?:length|hd|tl|map_size|div|rem|round|trunc)$/.test(call.name))
  );
}
