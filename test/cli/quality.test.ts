import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import test from 'node:test';
import { directory, mix } from './netsplit';

test('`npm run quality` fails without its repositories, and says how to fetch them', (t) => {
  const all = readFileSync('test/corpus/repositories.tsv', 'utf8')
    .trim()
    .split('\n')
    .map((line) => line.split('\t'));
  const newest = all.filter(([round]) => round === all.at(-1)?.[0]);
  const [present, empty] = newest.map(([, repository = '']) => repository.replace('/', '__'));
  const folder = directory(t, { [`${present}/mix.exs`]: mix, [`${empty}/.git/HEAD`]: '' });
  const { status, stdout, stderr } = spawnSync(process.execPath, ['scripts/run.mjs', 'scripts/quality.ts', folder], { encoding: 'utf8' });
  assert.deepEqual([status, stdout], [1, '']);
  assert.match(stderr, new RegExp(`^Nothing was measured: ${newest.length - 1} of ${newest.length} repositories are missing`));
  assert.deepEqual(
    [...stderr.matchAll(/fetch --depth 1 https:\/\/github\.com\/(\S+) (\w+)/g)].map(([, ...fetched]) => fetched),
    newest.slice(1).map(([, repository, commit]) => [repository, commit]),
  );
});
