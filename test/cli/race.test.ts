/** Tests what `netsplit race` decides without Elixir. */
import assert from 'node:assert/strict';
import { readdirSync } from 'node:fs';
import test from 'node:test';
import { race } from '../../cli/src/commands/race';
import { cleanSource, directory, inProcess, mix, netsplit, repository } from './netsplit';

const files = { 'mix.exs': mix, 'lib/clean.ex': cleanSource, 'a.race.exs': '' };

test('wrong flags and files exit with 2 before anything is built or written', async (t) => {
  const cwd = repository(t, files);
  const before = readdirSync(cwd);
  for (const [args, expected] of [
    ['--call :ok --nodes 3', /`--nodes` must be a whole number from 1 to 2/],
    ['--call :ok --shard 3/2', /`--shard` must be I\/N/],
    ['--call :ok --time-budget soon', /must be a duration/],
    ['--setup :ok', /`--setup` requires `--call`/],
    ['lib/clean.ex', /is not a race file/],
    ['lib', /there are no race files/],
    ['--from-tests test/none_test.exs:3', /`test\/none_test.exs`: does not exist/],
    ['--from-tests a.race.exs', /is a race file/],
    ['--from-tests --call :ok', /cannot be combined with `--call`/],
    ['--changed-since HEAD', /`--changed-since` requires `--from-tests`/],
    ['--from-tests --changed-since origin/main', /cannot find this commit\. Correct the name/],
  ] as const) {
    const { status, stdout, stderr } = await inProcess(race, args.split(' '), cwd);
    assert.deepEqual([status, stdout], [2, ''], args);
    assert.match(stderr, expected, args);
  }
  assert.deepEqual(readdirSync(cwd), before);
});

test('--changed-since needs a repository', async (t) => {
  const { status, stderr } = await inProcess(race, ['--from-tests', '--changed-since', 'HEAD'], directory(t, files));
  assert.equal(status, 2);
  assert.match(stderr, /not in a git repository/);
});

test('check accepts the rules of race in a disable comment and in the configuration', async (t) => {
  const cwd = directory(t, {
    ...files,
    'lib/clean.ex': cleanSource.replace('  def', '  # netsplit:disable-for-next-line race-not-serializable -- one teller\n  def'),
    '.netsplit.json': '{ "rules": { "race-call-fails": "hint" } }',
  });
  const { status, stdout, stderr } = await netsplit(['check', '--no-cache', '--fail-on', 'hint', 'lib'], { cwd });
  assert.deepEqual([status, stdout], [0, ''], stderr);
  assert.doesNotMatch(stderr, /suppression|not valid/);
});
