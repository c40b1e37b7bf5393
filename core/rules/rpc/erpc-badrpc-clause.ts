import { namesTag } from '../../analysis/values/pattern-matching';
import { callsTo, type FileFacts } from '../../elixir/facts';
import type { Call, Expr } from '../../elixir/ir';
import type { Rule } from '../../lint/rule';
import { usesOfValue } from '../../project/usage/remote';
import { erpcSuggestions } from './edits/badrpc';

export default {
  id: 'erpc-badrpc-clause',
  summary: 'The result of `:erpc.call` is matched against `{:badrpc, _}`, but `:erpc` raises on failure.',
  category: 'correctness',
  severity: 'error',
  hasSuggestions: true,
  rationale: `
    Unlike \`:rpc\`, \`:erpc\` does not return \`{:badrpc, reason}\`: it raises. The clause looks like error handling but is dead code, and
    an unreachable node crashes the caller with \`{:erpc, :noconnection}\`. This usually comes from replacing \`:rpc\` with \`:erpc\`.

    Catch \`:error, {:erpc, reason}\` for connection failures and timeouts, and \`:error, {:exception, …}\`, \`:exit\` and \`:throw\` for
    failures of the remote function. After \`:timeout\` or \`:noconnection\`, the function may or may not have run.

    The suggestions move the clause into a \`catch\`, or switch to \`:rpc.call\`, which does return that tuple.`,
  references: ['https://www.erlang.org/doc/apps/kernel/erpc.html#call/5'],
  examples: [
    {
      title: 'A dead clause',
      bad: `
        def size(node) do
          case :erpc.call(node, Queue, :size, [], 5_000) do
            {:badrpc, reason} -> {:error, reason}
          # ^^^^^^^^^^^^^^^^^
            size -> {:ok, size}
          end
        end`,
      suggested: [
        `
          def size(node) do
            try do
              :erpc.call(node, Queue, :size, [], 5_000)
            catch
              :error, {:erpc, reason} -> {:error, reason}
            else
              size -> {:ok, size}
            end
          end`,
        `
          def size(node) do
            case :rpc.call(node, Queue, :size, [], 5_000) do
              {:badrpc, reason} -> {:error, reason}
              size -> {:ok, size}
            end
          end`,
      ],
    },
    {
      title: 'Through a variable',
      bad: `
        def size(node) do
          result = :erpc.call(node, Queue, :size, [], 5_000)

          with {:badrpc, reason} <- result do
            #  ^^^^^^^^^^^^^^^^^
            {:error, reason}
          end
        end`,
    },
    {
      title: 'The error is caught',
      good: `
        def size(node) do
          {:ok, :erpc.call(node, Queue, :size, [], 5_000)}
        catch
          :error, {:erpc, reason} -> {:error, reason}
        end`,
    },
    {
      title: '`:rpc.call` does return it',
      good: `
        case :rpc.call(node, Queue, :size, [], 5_000) do
          {:badrpc, reason} -> {:error, reason}
          size -> {:ok, size}
        end`,
    },
  ],
  triggers: { calls: [':erpc.call'] },

  *check(file) {
    for (const call of callsTo(file, [':erpc.call'])) {
      for (const pattern of patternsOf(file, call)) {
        if (!namesTag(pattern, 'badrpc')) continue;
        yield {
          range: pattern.range,
          message:
            'Dead clause: `:erpc.call` raises instead of returning `{:badrpc, _}`, so an unreachable node crashes the caller. Catch `:error, {:erpc, reason}`.',
          related: [{ message: 'This call raises on failure.', range: call.callee }],
          suggestions: () => erpcSuggestions(file, call, pattern),
        };
      }
    }
  },
} satisfies Rule;

function patternsOf(file: FileFacts, call: Call): readonly Expr[] {
  return usesOfValue(file, call).flatMap((use) => (use.kind === 'matched' ? use.patterns : []));
}
