/** Tests what `netsplit race` decides without Elixir. */
import assert from 'node:assert/strict';
import { chmodSync, readdirSync } from 'node:fs';
import path from 'node:path';
import test from 'node:test';
import { race } from '../../cli/src/commands/race';
import { call } from './in-process';
import { cleanSource, directory, inProcess, mix, netsplit, repository, write } from './netsplit';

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

test('an unusable toolchain, environment or --copy folder exits with 2 and leaves no file', {
  skip: process.platform === 'win32',
}, async (t) => {
  const project = directory(t, files);
  const pathWith = (elixir: string, otp: string) => {
    const bin = directory(t, { elixir: `#!/bin/sh\nprintf 'netsplit\\t${elixir}\\t${otp}\\t/otp\\t/elixir\\n'` });
    chmodSync(path.join(bin, 'elixir'), 0o755);
    return bin;
  };
  for (const [cwd, variables, expected, ...flags] of [
    [project, {}, /`elixir` or `erl` is not on the PATH\. Install Elixir 1\.14/],
    [
      directory(t, { ...files, '.tool-versions': 'elixir 1.18.4-otp-27\n' }),
      { MISE_DATA_DIR: directory(t, { 'shims/elixir': '' }) },
      /not on the PATH\. \.tool-versions selects .+shims first on the PATH.+netsplit\.race\.env/s,
    ],
    [project, { PATH: pathWith('1.13.4', '25') }, /Elixir 1\.13\.4 on Erlang\/OTP 25 is too old\. Put Elixir 1\.14 or later/],
    [project, { PATH: pathWith('1.14.5', '24') }, /Elixir 1\.14\.5 on Erlang\/OTP 24 is too old\. Put Elixir 1\.14 or later/],
    [directory(t, {}), {}, /there is no Mix project at the working directory: .* Pass the directory of one/],
    [project, { MIX_ENV: 'prod' }, /MIX_ENV=prod is refused: .* Unset MIX_ENV/],
    [project, {}, /uploads does not exist, so it cannot be copied/, '--copy', 'uploads'],
    [
      project,
      { PATH: pathWith('1.14.5', '25'), XDG_CACHE_HOME: path.join(project, 'mix.exs') },
      /cannot write its files .* Set TMPDIR and XDG_CACHE_HOME/,
    ],
  ] as const) {
    const [before, TMPDIR] = [readdirSync(cwd, { recursive: true }), directory(t, {})];
    const env = { PATH: directory(t, {}), HOME: directory(t, {}), TMPDIR, ...variables };
    const { status, stdout, stderr } = await call(race.run, ['--call', ':ok', ...flags], { cwd, env });
    assert.match(stderr, expected);
    assert.deepEqual([status, stdout, readdirSync(TMPDIR), readdirSync(cwd, { recursive: true })], [2, '', ['.git'], before]);
  }
});

test('--changed-since passes without running anything if no code of the project changed', async (t) => {
  const top = repository(t, { 'backend/mix.exs': mix, 'backend/README.md': 'Shop' });
  const env = { PATH: process.env.PATH, XDG_CACHE_HOME: directory(t, {}) };
  const since = () => call(race.run, ['--verbose', '--from-tests', '--changed-since', 'main'], { cwd: path.join(top, 'backend'), env });
  assert.deepEqual(await since(), { status: 0, stdout: 'No findings. No scenario ran; nothing has changed since main.\n', stderr: '' });
  write(top, { 'backend/README.md': 'The shop' });
  const { status, stdout, stderr } = await since();
  assert.deepEqual([status, stderr], [0, '']);
  assert.match(stdout, /no test reaches what has changed since main\.\nChanged since main: README\.md, but no code/);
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
