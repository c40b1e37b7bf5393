import { resultsOf } from '../../analysis/values/data-flow';
import { originsOf } from '../../analysis/values/origins';
import { branchesFor } from '../../analysis/values/result-branches';
import { callsTo, type FileFacts, functionClauseOf } from '../../elixir/facts';
import { atomOrTagOf, type Call, descendants, type Expr, tagOf } from '../../elixir/ir';
import { idFunctions } from '../../libraries/uuid';
import type { Rule } from '../../lint/rule';
import { unknownOutcomeSuggestions } from './edits/ra-timeout';

export default {
  id: 'ra-timeout-as-failure',
  summary: 'A `:ra` command that timed out is treated as failed.',
  category: 'consistency',
  severity: 'warning',
  hasSuggestions: true,
  rationale: `
    \`{:timeout, server_id}\` means only that no reply arrived in time. The command may be in the log and be applied later: in a test with a
    paused leader, every command that timed out was applied afterwards. A caller that receives \`{:error, …}\` retries and reserves, charges
    or ships twice. One that gives up leaves an orphaned reservation.

    Give the command an idempotency key that the machine remembers, such as \`make_ref()\` or the request id, so that it is safe to retry.
    Report the outcome as unknown, with \`{:error, :timeout}\` or \`{:error, :unknown}\`, rather than as a failure.

    Not reported if the command contains something that looks like such a key (\`*_id\`, \`*_ref\`, \`*_key\`, \`*_token\`, \`request\`, a
    UUID), if the result names the timeout, or if the command is unknown. Retrying \`{:put, …}\`, \`{:set, …}\` or \`{:delete, …}\` is not
    reported either.

    The suggestion returns \`{:error, :timeout}\` instead of the failure or the retry. It does not replace \`false\`, because callers would
    treat the tuple as success.`,
  references: ['https://hexdocs.pm/ra/ra.html#process_command-3', 'https://raft.github.io/raft.pdf'],
  examples: [
    {
      title: 'A timeout reported as a failure',
      bad: `
        def reserve(server, sku, quantity) do
          case :ra.process_command(server, {:reserve, sku, quantity}) do
            {:ok, reply, _leader} -> reply
            {:timeout, _server} -> {:error, :not_reserved}
        #   ^^^^^^^^^^^^^^^^^^^
            {:error, reason} -> {:error, reason}
          end
        end`,
      suggested: [
        `
        def reserve(server, sku, quantity) do
          case :ra.process_command(server, {:reserve, sku, quantity}) do
            {:ok, reply, _leader} -> reply
            {:timeout, _server} -> {:error, :timeout}
            {:error, reason} -> {:error, reason}
          end
        end`,
      ],
    },
    {
      title: 'Retried',
      bad: `
        def ship(server, order) do
          case :ra.process_command(server, {:ship, order.items}) do
            {:ok, reply, _leader} -> reply
            {:timeout, _server} -> ship(server, order)
        #   ^^^^^^^^^^^^^^^^^^^
            {:error, reason} -> {:error, reason}
          end
        end`,
      suggested: [
        `
        def ship(server, order) do
          case :ra.process_command(server, {:ship, order.items}) do
            {:ok, reply, _leader} -> reply
            {:timeout, _server} -> {:error, :timeout}
            {:error, reason} -> {:error, reason}
          end
        end`,
      ],
    },
    {
      title: 'In a function for all commands',
      bad: `
        defmodule Shop.Stock do
          def reserve(sku, quantity), do: command({:reserve, sku, quantity})

          defp command(command) do
            case :ra.process_command({:stock, node()}, command) do
              {:ok, reply, _leader} -> reply
              {:timeout, _server} -> {:error, :failed}
          #   ^^^^^^^^^^^^^^^^^^^
              {:error, reason} -> {:error, reason}
            end
          end
        end`,
    },
    {
      title: 'A command with an id is safe to retry',
      good: `
        def reserve(server, request_id, sku, quantity) do
          case :ra.process_command(server, {:reserve, request_id, sku, quantity}) do
            {:ok, reply, _leader} -> reply
            {:timeout, _server} -> reserve(server, request_id, sku, quantity)
            {:error, reason} -> {:error, reason}
          end
        end`,
    },
    {
      title: 'Returned as a timeout',
      good: `
        def reserve(server, sku, quantity) do
          case :ra.process_command(server, {:reserve, sku, quantity}) do
            {:ok, reply, _leader} -> reply
            {:timeout, server} -> {:error, {:timeout, server}}
            {:error, reason} -> {:error, reason}
          end
        end`,
    },
    {
      title: 'Setting the same value twice is harmless',
      good: `
        def put(server, key, value) do
          case :ra.process_command(server, {:put, key, value}) do
            {:ok, reply, _leader} -> reply
            {:timeout, _server} -> put(server, key, value)
            {:error, reason} -> {:error, reason}
          end
        end`,
    },
    {
      title: 'A boolean cannot express an unknown outcome',
      bad: `
        def reserved?(server, sku) do
          case :ra.process_command(server, {:reserve, sku}) do
            {:ok, _reply, _leader} -> true
            {:timeout, _server} -> false
          # ^^^^^^^^^^^^^^^^^^^
          end
        end`,
      suggested: [],
    },
  ],
  triggers: { calls: [':ra.process_command'] },

  *check(file) {
    for (const call of callsTo(file, [':ra.process_command'])) {
      const commands = literalCommands(file, call).filter((command) => !carriesId(command));
      const [command] = commands;
      if (!command) continue;
      for (const clause of branchesFor(file, call).filter(({ pattern }) => tagOf(pattern) === 'timeout')) {
        const { pattern } = clause;
        const retried = sendsAgain(file, clause.body, call) && !commands.every(isIdempotent);
        const results = resultsOf(clause.body).filter((result) => isFailure(result) || (retried && sendsAgain(file, result, call)));
        if (!retried && results.length === 0) continue;
        yield {
          range: pattern.range,
          message: retried
            ? 'Non-idempotent retry after a timeout: the first `:ra` command may still be applied, so it can run twice. Add a unique id and deduplicate in `apply/3`.'
            : 'Timeout treated as failure: the `:ra` command may still be applied. Return `{:error, :timeout}`, and treat the outcome as unknown.',
          suggestions: () => unknownOutcomeSuggestions(file, results),
          ...(functionClauseOf(file, command) !== functionClauseOf(file, call) && {
            related: [{ message: 'This command has no id.', range: command.range }],
          }),
        };
      }
    }
  },
} satisfies Rule;

/** The commands that are seen to be sent, also through a parameter. */
function literalCommands(file: FileFacts, call: Call): readonly Expr[] {
  const [, command] = call.args;
  const origins = command ? originsOf(file, command) : [];
  return origins.flatMap((origin) => (origin.kind === 'constant' && /^(?:tuple|atom|map)$/.test(origin.at.kind) ? [origin.at] : []));
}

const idName = /(?:^|_)(?:id|uuid|ref|key|token)$|^request/;
const idMakers = new RegExp(String.raw`\.(?:make_ref|unique_integer)$|${idFunctions.source}`, 'i');

function carriesId(command: Expr): boolean {
  for (const e of descendants(command)) {
    if ((e.kind === 'variable' || e.kind === 'field') && idName.test(e.name)) return true;
    if (e.kind === 'pair' && e.key.kind === 'atom' && idName.test(e.key.value)) return true;
    if (e.kind === 'call' && (idMakers.test(`${e.module}.${e.name}`) || idName.test(e.name))) return true;
  }
  return false;
}

function isIdempotent(command: Expr): boolean {
  return /^(?:put|set|delete)(?:_|$)/.test(atomOrTagOf(command) ?? '');
}

const honest = /timed?_?out|unknown/i;

function isFailure(result: Expr): boolean {
  if (result.kind === 'atom') return result.value === 'error' || result.value === 'false';
  const [tag, reason] = result.kind === 'tuple' ? result.items : [];
  if (tag?.kind !== 'atom' || tag.value !== 'error' || !reason) return false;
  return ![...descendants(reason)].some((e) => {
    if (e.kind === 'string') return e.parts.some((part) => typeof part === 'string' && honest.test(part));
    return honest.test(e.kind === 'atom' ? e.value : e.kind === 'alias' || e.kind === 'variable' || e.kind === 'call' ? e.name : '');
  });
}

function sendsAgain(file: FileFacts, body: Expr, call: Call): boolean {
  const def = functionClauseOf(file, call)?.def;
  return [...descendants(body)].some((e) => {
    if (e.kind !== 'call') return false;
    return (
      (e.module === ':ra' && e.name === 'process_command') || (def !== undefined && e.module === def.module.name && e.name === def.name)
    );
  });
}
