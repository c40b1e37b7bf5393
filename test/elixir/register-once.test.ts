/** The edit "Register it once in the cluster", applied by the command line to rooms that then run on two real nodes. */
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import path from 'node:path';
import test from 'node:test';
import { directory, mix, netsplit } from '../cli/netsplit';
import { replaceIn } from '../support/rooms';
import { assertPasses, run } from './beam';

const inputs = path.resolve('test/elixir/rooms');

test('after the edit, two nodes open, list, restart and close the same rooms, and a heal stops only the younger copy', async (t) => {
  const source = readFileSync(path.join(inputs, 'rooms.ex'), 'utf8');
  const cwd = directory(t, {
    'mix.exs': mix,
    '.netsplit.json': '{"cluster": true}',
    'lib/rooms.ex': source,
    'lib/live_view.ex': 'defmodule Phoenix.LiveView do\n  defmacro __using__(_options), do: nil\nend\n',
  });
  const lineOf = (code: string) =>
    readFileSync(path.join(cwd, 'lib/rooms.ex'), 'utf8')
      .split('\n')
      .findIndex((text) => text.includes(code)) + 1;
  const applied = await netsplit(['check', '--apply-suggestion', `lib/rooms.ex:${lineOf('name: via(id)')}`, '--accept-conflicts'], { cwd });
  assert.match(applied.stderr, /applied: Register it once/);
  for (const listing of ['Registry.select', 'DynamicSupervisor.which_children']) {
    const at = `lib/rooms.ex:${lineOf(listing)}`;
    assert.match((await netsplit(['check', '--apply-suggestion', at], { cwd })).stderr, /applied: /, listing);
  }
  replaceIn(cwd, 'lib/rooms.ex', ['  def measure', '  # netsplit:disable-for-next-line room-assumes-one-node\n$&']);
  const after = await netsplit(['check', '--fail-on', 'warning'], { cwd });
  assert.equal(after.status, 0, after.stdout);
  run('elixirc', ['--warnings-as-errors', 'lib', path.resolve('design/code/partition/cluster.exs')], cwd);
  await assertPasses(1, [path.join(inputs, 'rooms_test.exs')], cwd, cwd);
});
