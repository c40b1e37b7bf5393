/** The second of the editor's rules: when a result is out of date. */
import assert from 'node:assert/strict';
import test from 'node:test';
import { type Basis, type FileHistory, whyOutdatedIn } from '../../../../client/src/ui/outdated';

const why = (kind: Basis['kind'], path: string, history: FileHistory, unsaved: readonly string[] = []) =>
  whyOutdatedIn({ roots: [], at: 100, kind }, [{ path, ...history }], unsaved);

test('a save or a deletion after the files were read outdates a result, and one before does not', () => {
  for (const kind of ['run', 'analysis'] as const) {
    assert.equal(why(kind, 'lib/a.ex', { savedAt: 101 }), 'lib/a.ex has changed since.');
    assert.equal(why(kind, 'lib/a.ex', { deletedAt: 101 }), 'lib/a.ex was deleted since.');
    assert.equal(why(kind, 'lib/shop', { deletedAt: 101 }), 'lib/shop was deleted since.');
    assert.equal(why(kind, 'lib/a.ex', { editedAt: 98, savedAt: 99, deletedAt: 97 }), undefined);
  }
});

test('a run is out of date while a file is unsaved, whenever that was typed, and an analysis after typing', () => {
  assert.equal(why('run', 'lib/a.ex', { editedAt: 99 }, ['lib/a.ex']), 'The run did not have the unsaved changes in lib/a.ex.');
  assert.equal(why('run', 'lib/a.ex', { editedAt: 101 }), undefined);
  assert.equal(why('analysis', 'lib/a.ex', { editedAt: 99 }, ['lib/a.ex']), undefined);
  assert.equal(why('analysis', 'lib/a.ex', { editedAt: 101 }), 'lib/a.ex has changed since.');
});

test('files that a result does not depend on leave it current', () => {
  for (const path of ['README.md', 'log/dev.log', '_build/dev/a.ex', 'deps/ra/src/ra.erl', '.elixir_ls/a.ex', 'Dockerfile'])
    assert.equal(why('run', path, { savedAt: 101 }, [path]), undefined, path);
  assert.equal(why('analysis', 'Dockerfile', { savedAt: 101 }), 'Dockerfile has changed since.');
  assert.equal(why('run', 'test/netsplit/a.race.exs', { createdAt: 101, savedAt: 101 }), undefined);
  assert.notEqual(why('run', 'test/netsplit/a.race.exs', { createdAt: 1, savedAt: 101 }), undefined);
});
