/** Runs the examples/polls walkthrough of docs/lab/race.md on a copy, and compares the output with the page. */
import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { cpSync, readFileSync, symlinkSync } from 'node:fs';
import path from 'node:path';
import test from 'node:test';
import { ignoreFilterAdviceIn } from '../../cli/src/lab/ignore-filter';
import { testIgnoreFiltersOption } from '../../core/text/ignore-filter';
import { labEnv, temporaryDirectory, writeProject } from '../support/lab';
import { recentPath, skipRecent } from '../support/recent-elixir';

test('a new user sees a race, applies the fix and sees it pass', () => {
  const [, section = ''] = /^### See a race.*\n([\s\S]*?)^#+ /m.exec(readFileSync('docs/lab/race.md', 'utf8')) ?? [];
  const blocks = (language: string) =>
    [...section.matchAll(new RegExp(`^\`{3}${language}\n(.*?)^\`{3}$`, 'gms'))].map(([, text = '']) => text);
  const [enter, ...commands] = blocks('sh').join('').trim().split('\n');
  const [failure = '', pass = ''] = blocks('text');

  const [cwd, bin] = [temporaryDirectory(), temporaryDirectory()];
  cpSync('examples/polls', path.join(cwd, 'examples/polls'), { recursive: true });
  symlinkSync(path.resolve('dist/cli.js'), path.join(bin, 'netsplit'));
  const env = { ...labEnv, PATH: [bin, path.dirname(process.execPath), labEnv.PATH].join(path.delimiter) };
  const run = (command: string) => spawnSync('sh', ['-c', `${enter} && ${command}`], { cwd, env, encoding: 'utf8' });

  const tests = run('mix test');
  assert.equal(tests.status, 0, tests.stdout + tests.stderr);
  const runs = commands.map(run);
  assert.deepEqual(
    runs.map(({ status }) => status),
    [1, 0, 0, 0],
    runs.map(({ stdout, stderr }) => stdout + stderr).join('\n'),
  );
  const [raced = '', checked = '', , passed = ''] = runs.map(({ stdout }) => stdout);
  assert.equal(raced.slice(0, failure.length), failure);
  const [, write] = /This confirms `ets-read-modify-write` at (\S+)\.\n/.exec(raced) ?? [];
  assert.match(checked, new RegExp(`^${write}:\\d+: info\\[ets-read-modify-write]`));
  assert.match(readFileSync(path.join(cwd, 'examples/polls/lib/polls/tally.ex'), 'utf8'), /:ets\.update_counter\(/);
  assert.match(pass, /^The saved race passed/m);
  assert.equal(passed.slice(0, pass.length), pass);
});

test('the advised `test_ignore_filters` line silences the mix test warning on a recent Elixir', { skip: skipRecent }, async () => {
  const cwd = writeProject({ 'test/netsplit/polls.drill.exs': '' });
  cpSync('examples/polls', cwd, { recursive: true });
  const warnings = () => {
    const { status, stdout, stderr } = spawnSync('mix', ['test'], { cwd, env: { ...labEnv, PATH: recentPath }, encoding: 'utf8' });
    assert.equal(status, 0, stdout + stderr);
    return stdout + stderr;
  };
  assert.doesNotMatch(warnings(), /warning/);
  assert.equal(await ignoreFilterAdviceIn(cwd, 'race'), undefined);

  writeProject({ 'mix.exs': readFileSync('examples/polls/mix.exs', 'utf8').replace(testIgnoreFiltersOption, '') }, cwd);
  assert.match(warnings(), /warning: .*test_ignore_filters[\s\S]*polls\.race\.exs/);
  for (const text of [await ignoreFilterAdviceIn(cwd, 'race'), readFileSync('docs/lab/race.md', 'utf8')])
    assert.ok(text?.includes(testIgnoreFiltersOption));
});
