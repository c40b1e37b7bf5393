/** The first of the editor's rules: which files an edit saves, and that no command goes around it. */
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import test from 'node:test';
import { hasChange, hasOnlyInserted, type PlannedFile, planSaves, planUndo, type Version } from '../../../../client/src/edits/save-plan';
import { linePatternsOf } from '../../../../client/src/snippets/snippet-lines';
import { sampleOf, snippetsIn } from '../../../../design/code/snippet-match';
import { sources } from '../../../support/imports';
import { snippets } from '../../../support/snippets';

const files: readonly PlannedFile[] = [
  { name: 'a.ex', state: 'saved' },
  { name: 'b.ex', state: 'typed' },
  { name: 'c.ex', state: 'new' },
  { name: 'Untitled-1', state: 'untitled' },
];
const namesOf = (some: readonly PlannedFile[]) => some.map(({ name }) => name);

test('a file with the user’s typing is never saved, and is named', () => {
  for (const saving of ['now', 'asked'] as const) {
    const { saved, unsaved, promise, reason } = planSaves(files, saving, true);
    assert.deepEqual([namesOf(saved), namesOf(unsaved)], [['a.ex'], ['b.ex']]);
    assert.equal(reason, 'b.ex stays unsaved, because it had unsaved changes of your own.');
    assert.equal(promise, `Apply saves, but ${reason}`);
  }
  assert.deepEqual(planSaves(files, 'later', true).saved, []);
  assert.equal(planSaves(files.slice(0, 1), 'now', true).reason, undefined);
});

test('without files.refactoring.autoSave, only a command that says “Save” saves', () => {
  const { saved, reason } = planSaves(files, 'now', false);
  assert.deepEqual([saved, reason], [[], 'a.ex and b.ex stay unsaved, because files.refactoring.autoSave is off.']);
  assert.deepEqual(namesOf(planSaves(files, 'asked', false).saved), ['a.ex']);
  assert.equal(planSaves(files, 'later', false).promise, 'Apply does not save.');
});

test('an inserted snippet is not typing, also with other names, but any other change is', () => {
  const saved = 'defmodule Shop do\n  def open, do: :ok\nend\n';
  for (const snippet of snippets) {
    const code = sampleOf(snippet).replaceAll('MyApp', 'Shop').replaceAll('my_app', 'shop');
    const patterns = snippetsIn([snippet], code, () => true).flatMap(linePatternsOf);
    if (patterns.length === 0) continue;
    assert.ok(hasOnlyInserted(saved, `${saved}\n${code}\n`, patterns), snippet.prefix);
    for (const typed of [`${saved}${code}\n# mine`, `${saved}${code} # mine`, saved.replace(':ok', ':closed') + code, code])
      assert.ok(!hasOnlyInserted(saved, typed, patterns), snippet.prefix);
  }
});

test('an undo or a redo is saved only if it has reached every file', () => {
  for (const [from, to] of [
    ['after', 'before'],
    ['before', 'after'],
  ] as const) {
    const plan = (inEditor: Version, onDisk: Version) => {
      const { saved, unsaved, left } = planUndo(
        [
          { name: 'a', inEditor: to, onDisk: from },
          { name: 'b', inEditor, onDisk },
        ],
        to,
      );
      return [saved, unsaved, left].map((some) => some.map(({ name }) => name).join(''));
    };
    assert.deepEqual(plan(to, from), ['ab', '', '']);
    assert.deepEqual(plan(to, to), ['a', '', '']);
    assert.deepEqual(plan(to, 'other'), ['a', 'b', '']);
    assert.deepEqual(plan('other', from), ['', 'a', 'b']);
    assert.deepEqual(plan(from, from), ['', 'a', 'b']);
  }
});

test('a file has a change until it is undone, whatever else is typed', () => {
  const before = 'def via(name) do\n  {Registry, name}\nend\n';
  const text = before.replace('Registry', 'ClusterRegistry');
  for (const now of [text, `${text}# mine`, before.replace('Registry', 'Mine')]) assert.ok(hasChange(before, text, now), now);
  for (const now of [before, `${before}# mine`, before.replaceAll('\n', '\r\n')]) assert.ok(!hasChange(before, text, now), now);
  assert.deepEqual(
    ['b\na', 'a\nb'].map((now) => hasChange('a\nb', 'b\na', now)),
    [true, false],
  );
});

test('only client/src/edits changes or saves the user’s files', () => {
  const writing = /\bapplyEdit\(|\.save\(\)|\.saveAll\(|files\.save|\bfs\.(?:writeFile|delete|rename|copy)\(/;
  const writers = sources('client/src').filter((file) => !file.startsWith('client/src/edits/') && writing.test(readFileSync(file, 'utf8')));
  // It rewrites a saved file whose encoding or line ends the editor would change.
  assert.deepEqual(writers, ['client/src/workspace/knowledge-base.ts']);
});
