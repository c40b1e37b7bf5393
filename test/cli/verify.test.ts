/** What `netsplit verify` does before and after its runs, without Elixir. */

import assert from 'node:assert/strict';
import { rmSync } from 'node:fs';
import path from 'node:path';
import test from 'node:test';
import { verify } from '../../cli/src/commands/verify';
import { labCommand } from '../../cli/src/lab/command';
import { verifyFlags } from '../../cli/src/verify/options';
import { reportVerdict } from '../../cli/src/verify/report';
import type { RaceFailure } from '../../lab/race/result';
import { wordingOf } from '../../lab/race/wording';
import type { VerifyRun, VersionResults } from '../../lab/verify/result';
import { cleanSource, directory, git, inProcess, mix, repository, write } from './netsplit';

test('verify reports missing prerequisites before running anything', async (t) => {
  const root = directory(t, { 'mix.exs': mix, '.gitignore': 'cache\n' });
  rmSync(path.join(root, '.git'), { recursive: true });
  const refuses = async (expected: RegExp, ...args: readonly string[]) => {
    const { status, stderr } = await inProcess(verify, args, root);
    assert.equal(status, 2);
    assert.match(stderr, expected);
    assert.doesNotMatch(stderr, /This runs/);
  };
  await refuses(/no race or drill files .* --save/);
  write(root, { 'test/netsplit/lock.race.exs': 'version 1\nrace "one holder" do\n  a Shop.take()\nend\n' });
  await refuses(/not in a git repository.*git init/);
  git(root, 'init');
  await refuses(/no commit yet/);
  git(root, 'add', '.');
  git(root, 'commit', '-m', 'Begin');
  await refuses(/cannot find the commit `v0`/, '--against', 'v0');
  await refuses(/--root-cause.*--write/, '--root-cause', 'No lock.');
  await refuses(/cannot be written/, '--write', 'missing/notes.md');
});

test('turning off the rule of a failure is no fix, and fails in JUnit', async (t) => {
  const root = repository(t, { 'mix.exs': mix, 'lib/shop.ex': cleanSource });
  write(root, { '.netsplit.json': '{ "rules": { "race-not-serializable": "off" } }' });
  const failure: RaceFailure = {
    rule: 'race-not-serializable',
    severity: 'error',
    kind: 'state',
    ...wordingOf('Two holders'),
    place: { path: 'lib/shop.ex', line: 2 },
    nodes: 1,
    calls: { a: 'Shop.take/0', b: 'Shop.take/0' },
    steps: [],
    differences: [],
    rank: 0,
  };
  const failed = (): VersionResults => ({
    checks: [{ id: 'take', kind: 'race', name: 'take', status: 'failed', failures: [{ ...failure }] }],
  });
  const versions = { before: failed(), after: failed(), changed: ['.netsplit.json'], problems: [], isReused: false };
  const results: VerifyRun = { root, repository: root, ref: 'HEAD', commit: 'HEAD', ...versions };
  const report = labCommand({
    name: 'verify',
    help: '',
    flags: verifyFlags,
    run: (...rest) => reportVerdict(results, ...rest),
  });
  const { status, stdout, stderr } = await inProcess(report, ['--format', 'junit'], root);
  assert.equal(status, 1, stderr);
  assert.match(stdout, /<failure .*Not fixed.*now silences race-not-serializable/);
});
