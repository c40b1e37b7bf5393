/** Tests how the lab finds race and drill files, and exports the files of an old commit. */
import assert from 'node:assert/strict';
import { createHash } from 'node:crypto';
import { readFileSync, symlinkSync } from 'node:fs';
import path from 'node:path';
import test from 'node:test';
import { exportCommit } from '../../../lab/nodes/previous/export';
import { Run } from '../../../lab/nodes/run';
import { findProjectScenarioFiles, scenarioFilesIn } from '../../../lab/written';
import { directory, repository, write } from '../../cli/netsplit';

test('race and drill files are found in subfolders and umbrella apps, and misnamed files are reported', (t) => {
  const own = [
    'a.race.exs',
    'votes/deep/b.race.exs',
    'votes/c.drill.exs',
    'votes/Lost.Race.exs',
    'd.race.ex',
    'e_test.exs',
    '.old/f.race.exs',
    'a.md',
  ];
  const root = directory(t, {
    'mix.exs': '',
    'services/shop/test/netsplit/more/g.race.exs': '',
    ...Object.fromEntries(own.map((name) => [`test/netsplit/${name}`, ''])),
  });
  symlinkSync('..', path.join(root, 'test/netsplit/votes/cycle'));
  const names = (files: readonly string[]) => files.map((file) => path.basename(file));
  const misnamed: string[] = [];
  assert.deepEqual(names(findProjectScenarioFiles('race', root, [path.join(root, 'services/shop')], (file) => misnamed.push(file))), [
    'a.race.exs',
    'b.race.exs',
    'g.race.exs',
  ]);
  assert.deepEqual(names(misnamed), ['d.race.ex', 'Lost.Race.exs']);
  assert.deepEqual(names(scenarioFilesIn('drill', path.join(root, 'test'))), ['c.drill.exs']);
  assert.deepEqual(scenarioFilesIn('race', root), []);
});

test('exporting a commit resolves Git LFS files from the local store, and reports missing ones', async (t) => {
  const idOf = (text: string) => createHash('sha256').update(text).digest('hex');
  const pointer = (text: string) => `version https://git-lfs.github.com/spec/v1\noid sha256:${idOf(text)}\nsize ${text.length}\n`;
  const root = repository(t, { 'rates.dat': pointer('old'), 'model.dat': pointer('absent') });
  const id = idOf('old');
  write(root, { 'rates.dat': 'new', 'model.dat': 'new', [`.git/lfs/objects/${id.slice(0, 2)}/${id.slice(2, 4)}/${id}`]: 'old' });
  const run = new Run(process.env, path.join(root, 'cache'), () => {});
  t.after(() => run.removeDirectory());
  const { tree } = await exportCommit(run, root, 'HEAD');
  assert.equal(readFileSync(`${tree}${root}/rates.dat`, 'utf8'), 'old');
  assert.match(run.notices.join('\n'), /^The old version has only a Git LFS pointer for model\.dat\. Run `git lfs fetch origin HEAD`/);
});
