/** `--version`, with the commit that the build recorded. */
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import path from 'node:path';
import test from 'node:test';
import { readBuildVersion } from '../../cli/src/process/build-version';
import { recordCommit } from '../../scripts/bundling/commit';
import { asProcess, directory, git, repository, write } from './netsplit';

const files = { 'package.json': '{ "version": "1.2.3" }', 'dist/cli.js': '' };
const head = (cwd: string) => execFileSync('git', ['rev-parse', 'HEAD'], { cwd, encoding: 'utf8' }).slice(0, 8);

function versionBuiltIn(root: string, env = process.env): string {
  recordCommit(root, env);
  return readBuildVersion(path.join(root, 'dist'));
}

test("--version prints the build's version and commit, also in another repository", async (t) => {
  const { version } = JSON.parse(readFileSync('package.json', 'utf8'));
  const commit = readFileSync('dist/commit.txt', 'utf8');
  const stdout = commit ? `${version}+${commit}\n` : `${version}\n`;
  assert.deepEqual(await asProcess(['--version'], { cwd: repository(t, files) }), { status: 0, stdout, stderr: '' });
});

test('a build records the commit that is checked out, also in a worktree', (t) => {
  const root = repository(t, files);
  const first = head(root);
  assert.equal(versionBuiltIn(root), `1.2.3+${first}`);
  git(root, 'commit', '--allow-empty', '-m', 'Next');
  assert.equal(versionBuiltIn(root), `1.2.3+${head(root)}`);
  git(root, 'worktree', 'add', '--detach', 'earlier', first);
  assert.equal(versionBuiltIn(path.join(root, 'earlier')), `1.2.3+${first}`);
});

test("a build does not take the commit of somebody else's repository", (t) => {
  const outer = repository(t, { 'mix.exs': '' });
  const vendored = path.join(outer, 'vendor/netsplit');
  write(vendored, files);
  assert.equal(versionBuiltIn(vendored), '1.2.3');
  const inHook = { ...process.env, GIT_DIR: path.join(outer, '.git'), GIT_COMMON_DIR: path.join(outer, '.git') };
  assert.equal(versionBuiltIn(vendored, inHook), '1.2.3');
  const clone = repository(t, files);
  assert.equal(versionBuiltIn(clone, inHook), `1.2.3+${head(clone)}`);
});

test('the version stands alone without a record, a repository, a commit or git', (t) => {
  const root = directory(t, files);
  assert.equal(readBuildVersion(path.join(root, 'dist')), '1.2.3');
  write(root, { 'dist/commit.txt': '0123abcd' });
  assert.equal(versionBuiltIn(root), '1.2.3');
  git(root, 'init');
  assert.equal(versionBuiltIn(root), '1.2.3');
  assert.equal(versionBuiltIn(repository(t, files), { PATH: root }), '1.2.3');
});

test('the lock, the Mix package, the changelog and the install commands have the version of package.json', () => {
  const { version } = JSON.parse(readFileSync('package.json', 'utf8'));
  for (const [file, pattern] of [
    ['package-lock.json', /(?<=^ {2}"version": ")[^"]+/m],
    ['mix/mix.exs', /(?<=version: ")[^"]+/],
    ['CHANGELOG.md', /(?<=^## )\d\S+/m],
    ['README.md', /(?<=netsplit-)\d+\.\d+\.\d+/g],
    ['docs/install.md', /(?<=netsplit-)\d+\.\d+\.\d+/g],
  ] as const)
    assert.deepEqual([...new Set(readFileSync(file, 'utf8').match(pattern))], [version], file);
});
