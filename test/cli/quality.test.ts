import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { readFileSync } from 'node:fs';
import path from 'node:path';
import test from 'node:test';
import { directory, mix, write } from './netsplit';

const rule = 'quorum-half-is-not-majority';
const correctSource = 'defmodule Vote do\n  def majority?(votes, members),\n    do: length(votes) > div(length(members), 2)\nend\n';
const faulty = correctSource.replace('>', '>=');
const tsv = (...rows: string[]): string => `${rows.join('\n').replaceAll('|', '\t')}\n`;
const plantedBugTable = (edits: string): string =>
  tsv(
    'id|repository|commit|path|sha256|edits|rules',
    `half|a/b|c0ffee|lib/plant.ex|${createHash('sha256').update(correctSource).digest('hex').slice(0, 16)}|${edits}|${rule}`,
  );

function quality(folder: string, ...flags: string[]) {
  return spawnSync(process.execPath, ['scripts/run.mjs', 'scripts/quality.ts', folder, '--tables', folder, ...flags], { encoding: 'utf8' });
}

test('`npm run quality` fails without its repositories, and says how to fetch them', (t) => {
  const { status, stdout, stderr } = quality(directory(t, { 'planted.tsv': plantedBugTable(''), 'a__b/.git/HEAD': '' }));
  assert.deepEqual([status, stdout], [1, '']);
  assert.match(stderr, /^Nothing was measured.*fetch --depth 1 https:\/\/github\.com\/a\/b c0ffee/s);
});

test('`npm run quality` records a score, and fails on each kind of regression', (t) => {
  const folder = directory(t, {
    'planted.tsv': plantedBugTable('3:23-3:24 >='),
    'verdicts.tsv': tsv('repository|path|line|rule|first', `a/b|lib/right.ex|3|${rule}|right`, `a/b|lib/wrong.ex|3|${rule}|wrong`),
    'a__b/mix.exs': mix,
    'a__b/lib/plant.ex': correctSource,
    'a__b/lib/right.ex': faulty.replace('Vote', 'Right'),
  });
  const read = (name: string): string => readFileSync(path.join(folder, name), 'utf8');
  const first = quality(folder, '--update');
  assert.equal(first.status, 0, first.stderr);
  assert.match(first.stdout, /right 1 of 1 .* wrong 0 of 1 .*\n {2}planted\.tsv: 1 of 1/);
  assert.equal(read('a__b/lib/plant.ex'), correctSource);
  const score = read('score.tsv');

  write(folder, {
    'planted.tsv': plantedBugTable('3:23-3:24 >'),
    'a__b/lib/right.ex': '',
    'a__b/lib/wrong.ex': faulty.replace('Vote', 'Wrong'),
    'a__b/lib/new.ex': faulty.replace('Vote', 'New'),
  });
  const { status, stdout } = quality(folder, '--verbose');
  assert.deepEqual(stdout.match(/^.*: a\/b \S+/gm), [
    'planted, not found: a/b half',
    'right, not reported: a/b lib/right.ex:3',
    'wrong, reported: a/b lib/wrong.ex:3',
    'new warning: a/b lib/new.ex:3',
    'planted bug lost: a/b half',
    'right finding lost: a/b lib/right.ex:3',
    'wrong finding returned: a/b lib/wrong.ex:3',
  ]);
  assert.equal(status, 1);

  write(folder, { 'a__b/lib/plant.ex': `\n${correctSource}` });
  const moved = quality(folder, '--update');
  assert.match(moved.stderr, /^not measured: a\/b: half: lib\/plant\.ex has the hash/);
  assert.deepEqual([moved.status, read('score.tsv')], [1, score]);
});
