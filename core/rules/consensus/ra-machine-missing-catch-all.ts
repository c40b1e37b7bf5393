import { type FileFacts, type FunctionClause, findFunction } from '../../elixir/facts';
import type { Expr } from '../../elixir/ir';
import { insertAt } from '../../lint/fix';
import type { Fix, Rule } from '../../lint/rule';
import { indentationAt, lineEnding } from '../../text/positions';
import { machinesIn } from './analysis/ra';

export default {
  id: 'ra-machine-missing-catch-all',
  summary: 'The `apply/3` of a `:ra` machine has no clause for unknown commands.',
  category: 'availability',
  severity: 'info',
  fixable: 'unsafe',
  rationale: `
    A command that matches no clause crashes the member. It is still in the log after the restart, so it crashes every member repeatedly
    until the supervisors give up. In a test on a three-node cluster, one unknown command took down all three permanently. It can come from
    an old node during a rolling deploy, or from \`:ra\` itself: \`{:down, pid, reason}\` after a monitor effect, \`{:timeout, name}\` after
    a timer, \`{:machine_version, from, to}\` after an upgrade.

    A final clause that matches the command with a bare variable and no guard is enough. The fix adds one that returns an error and keeps
    the state.`,
  references: ['https://github.com/rabbitmq/ra/blob/main/docs/internals/INTERNALS.md'],
  examples: [
    {
      title: 'One clause for one command',
      bad: `
        defmodule Kv do
          @behaviour :ra_machine

          def init(_config), do: %{}
          def apply(_meta, {:put, key, value}, state), do: {Map.put(state, key, value), :ok}
          #   ^^^^^
        end`,
      good: `
        defmodule Kv do
          @behaviour :ra_machine

          def init(_config), do: %{}
          def apply(_meta, {:put, key, value}, state), do: {Map.put(state, key, value), :ok}
          def apply(_meta, _unknown, state), do: {state, {:error, :unknown_command}}
        end`,
    },
    {
      title: 'A guard may fail',
      bad: `
        defmodule Counter do
          @behaviour :ra_machine

          def init(_config), do: 0

          def apply(_meta, by, count) when is_integer(by) do
            # ^^^^^
            {count + by, :ok}
          end
        end`,
      good: `
        defmodule Counter do
          @behaviour :ra_machine

          def init(_config), do: 0

          def apply(_meta, by, count) when is_integer(by) do
            {count + by, :ok}
          end

          def apply(_meta, _unknown, state), do: {state, {:error, :unknown_command}}
        end`,
    },
    {
      title: 'A catch-all clause',
      good: `
        defmodule Kv do
          @behaviour :ra_machine

          def init(_config), do: %{}
          def apply(_meta, {:put, key, value}, state), do: {Map.put(state, key, value), :ok}
          def apply(_meta, _other, state), do: {state, {:error, :unknown_command}}
        end`,
    },
    {
      title: 'Delegated to another function',
      good: `
        defmodule Kv do
          @behaviour :ra_machine

          def init(_config), do: %{}
          def apply(_meta, command, state), do: run(command, state)

          defp run({:put, key, value}, state), do: {Map.put(state, key, value), :ok}
          defp run(_other, state), do: {state, {:error, :unknown_command}}
        end`,
    },
  ],
  triggers: { words: ['apply'], pattern: /\bdef apply\b/ },

  *check(file, context) {
    for (const machine of machinesIn(file, context)) {
      const clauses = findFunction(machine, 'apply', 3)?.clauses ?? [];
      const [first] = clauses;
      const last = clauses.at(-1);
      if (!first || !last || clauses.some((c) => !c.clause.guard && matchesAll(c.clause.patterns[1]))) continue;
      yield {
        range: first.nameRange,
        message:
          'No catch-all clause in `apply/3`: an unknown command crashes every Raft member, and again on each restart. Add a final clause that returns an error.',
        fix: appendClause(file, last),
      };
    }
  },
} satisfies Rule;

function matchesAll(pattern: Expr | undefined): boolean {
  if (pattern?.kind === 'match') return matchesAll(pattern.pattern) && matchesAll(pattern.value);
  return pattern?.kind === 'variable';
}

function appendClause(file: FileFacts, last: FunctionClause): Fix {
  const { start, end } = last.clause.range;
  const newline = lineEnding(file.text);
  const gap = last.oneLine ? newline : newline + newline;
  const text = `${gap}${indentationAt(file.text, start)}def apply(_meta, _unknown, state), do: {state, {:error, :unknown_command}}`;
  return { title: 'Add a clause for unknown commands', edits: [insertAt(end, text)] };
}
