import assert from 'node:assert/strict';
import test from 'node:test';
import { createExtractor } from '../../../../../core/elixir/extract';
import { lint } from '../../../../../core/lint/linter';
import { rules } from '../../../../../core/rules';

const extract = await createExtractor();

/** The severities of the lost updates in a module with these functions, in their order. */
function severitiesOf(...functions: readonly string[]): readonly string[] {
  const file = extract('lib/a.ex', `defmodule Shop.Rows do\n${functions.join('\n\n')}\nend`);
  const { findings } = lint(file, { rules, context: { rpcWrappers: [] }, levelOf: (rule) => rule.severity });
  const updates = findings.filter(({ rule }) => /^(?:ets|mnesia-dirty)-read-modify-write$/.test(rule.id));
  return updates.map(({ severity }) => severity);
}

/** Returns a function that updates a Mnesia row. Its `conn` parameter marks it as a request handler, so it runs concurrently. */
const mnesia = (name: string, change: string): string => `
  def ${name}(conn, id, value) do
    case :mnesia.dirty_read(:accounts, id) do
      [row] -> :mnesia.dirty_write(${change})
      [] -> :ok
    end
  end`;

test('two Mnesia updates that set different columns are both info', () => {
  assert.deepEqual(severitiesOf(mnesia('rename', 'put_elem(row, 2, value)'), mnesia('move', 'put_elem(row, 3, value)')), ['info', 'info']);
});

test('a Mnesia update that adds to a column of a table that may be replicated is a warning', () => {
  assert.deepEqual(severitiesOf(mnesia('add', 'put_elem(row, 2, elem(row, 2) + value)')), ['warning']);
});
