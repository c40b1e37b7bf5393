/** The edit "Register it once in the cluster", applied by the command line to rooms that then run on two real nodes. */
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import path from 'node:path';
import test from 'node:test';
import { directory, mix, netsplit } from '../cli/netsplit';
import { assertPasses, run } from './beam';

const inputs = path.resolve('test/elixir/rooms');

test('after the edit, two nodes open, list and close the same rooms, and a heal ends only a duplicate', async (t) => {
  const source = readFileSync(path.join(inputs, 'rooms.ex'), 'utf8');
  const cwd = directory(t, {
    'mix.exs': mix,
    '.netsplit.json': '{"cluster": true}',
    'lib/rooms.ex': source,
    'lib/live_view.ex': 'defmodule Phoenix.LiveView do\n  defmacro __using__(_options), do: nil\nend\n',
  });
  const line = source.split('\n').findIndex((text) => text.includes('name: via(id)')) + 1;
  assert.match((await netsplit(['check', '--apply-suggestion', `lib/rooms.ex:${line}`], { cwd })).stderr, /applied: Register it once/);
  const after = await netsplit(['check', '--fail-on', 'warning'], { cwd });
  assert.equal(after.status, 0, after.stdout);
  run('elixirc', ['--warnings-as-errors', 'lib/live_view.ex', 'lib/rooms.ex', path.resolve('design/code/partition/cluster.exs')], cwd);
  await assertPasses(1, [path.join(inputs, 'rooms_test.exs')], cwd, cwd);
});
