/** Tests the action's `plan` step on shallow, partial, sparse and other checkouts. The remotes are local repositories. */
import assert from 'node:assert/strict';
import { existsSync, rmSync } from 'node:fs';
import path from 'node:path';
import test from 'node:test';
import { readMergeBaseSnapshot } from '../../cli/src/git/files-at-commit';
import { git } from '../cli/netsplit';
import { type Files, temporaryDirectory, writeProject } from '../support/lab';
import type { StringMap } from './definition';
import { gitOutput } from './origin';
import { planFor, withEnv } from './plan';

function commit(root: string, files: Files): string {
  git(writeProject(files, root), 'add', '--all');
  git(root, 'commit', '--message=Change');
  return gitOutput(root, 'rev-parse', 'HEAD');
}

const [origin, inner] = [temporaryDirectory(), temporaryDirectory()];
for (const root of [origin, inner]) git(root, 'init', '--initial-branch=main');
git(origin, 'config', 'uploadpack.allowFilter', 'true');
const allowFileProtocol = ['-c', 'protocol.file.allow=always'];
commit(inner, { 'a.ex': ':former' });
git(origin, ...allowFileProtocol, 'submodule', 'add', `file://${inner}`, 'inner');
const first = commit(origin, { 'lib/a.ex': ':first', 'other/b.ex': ':other' });
const base = commit(origin, { 'lib/a.ex': ':base' });
git(origin, 'checkout', '-b', 'feature');
commit(inner, { 'a.ex': ':updated' });
git(path.join(origin, 'inner'), 'pull');
const head = commit(origin, { 'lib/a.ex': ':head' });

function clone(...flags: readonly string[]): string {
  const workspace = temporaryDirectory();
  git(workspace, ...allowFileProtocol, 'clone', ...flags, `file://${origin}`, '.');
  return workspace;
}

const plan = (workspace: string, inputs?: StringMap, env?: StringMap) =>
  planFor(['pull_request', { pull_request: { base: { sha: base }, head: { sha: head } } }], workspace, inputs, env);

/** Returns the base commit's texts of the changed files, as `--changed-since` reads them. */
const baseTexts = (workspace: string) =>
  [...readMergeBaseSnapshot(base, workspace, []).changed.values()].map((source) => source.kind === 'text' && source.text).sort();

const withSubmodules = ['--depth=1', '--recurse-submodules', '--shallow-submodules'];

test('plan marks a checkout owned by another user and its submodules as safe, but no other repository', () => {
  const workspace = clone(...withSubmodules);
  const home = writeProject({ config: '[user]\nname = Kept\n' });
  // Simulate another owner with Git's test switch, since only root can chown files.
  const foreign = { GIT_TEST_ASSUME_DIFFERENT_OWNER: '1', GIT_CONFIG_NOSYSTEM: '1', GIT_CONFIG_GLOBAL: path.join(home, 'config') };
  const { since, warning, env } = plan(workspace, { 'working-directory': 'lib' }, foreign);
  assert.deepEqual([since, warning], [base, undefined]);
  withEnv(foreign, () => assert.throws(() => baseTexts(workspace), /dubious ownership.*safe\.directory/));
  const other = clone();
  withEnv({ ...foreign, ...env }, () => {
    assert.deepEqual(baseTexts(workspace), [':base', ':former']);
    assert.equal(gitOutput(workspace, 'config', 'user.name'), 'Kept');
    assert.throws(() => baseTexts(other), /dubious ownership/);
  });
});

test('without git or a repository, plan warns and does not mention fetch-depth', () => {
  for (const { since, warning = '' } of [plan(clone(), {}, { PATH: temporaryDirectory() }), plan(temporaryDirectory())]) {
    assert.equal(since, undefined);
    assert.match(warning, /covers the whole project.*Install git/);
    assert.doesNotMatch(warning, /fetch-depth/);
  }
});

test('plan warns about a submodule whose base commit cannot be fetched', () => {
  const workspace = clone(...withSubmodules);
  git(path.join(workspace, 'inner'), 'remote', 'remove', 'origin');
  const { since, warning = '' } = plan(workspace);
  assert.equal(since, base);
  assert.match(warning, /count as unchanged.*`inner`/);
});

test("in a partial clone, plan fetches the base commit's files, or warns if it cannot", () => {
  for (const flags of [['--filter=blob:none'], ['--filter=tree:0'], ['--filter=blob:none', '--sparse']]) {
    const workspace = clone(...flags);
    if (flags.includes('--sparse')) git(workspace, 'sparse-checkout', 'set', 'lib');
    assert.throws(() => baseTexts(workspace));
    assert.equal(plan(workspace).since, base);
    assert.deepEqual(baseTexts(workspace), [':base']);
  }
  const [workspace, gone] = [clone('--filter=blob:none'), temporaryDirectory()];
  rmSync(gone, { recursive: true });
  git(workspace, 'remote', 'set-url', 'origin', gone);
  assert.match(plan(workspace).warning ?? '', /covers the whole project.*without `filter`/s);
});

test('at depth 1, `changed-since` takes ancestors, short hashes and keywords in any case', () => {
  const since = (reference: string) => plan(clone('--depth=1'), { 'changed-since': reference }).since;
  const references = ['HEAD~1', 'HEAD^^', 'origin/main~1', first.slice(0, 8), 'Auto', 'None'];
  assert.deepEqual(references.map(since), [base, first, first, first, base, undefined]);
  assert.throws(() => since('HEAD~9'), /no such commit/);
  assert.throws(() => since('0123abcd'), /Give the full hash/);
  assert.throws(() => since('--upload-pack=touch'), /no branch, tag or commit/);
});

test('a later shard gets an existing cache folder, but only the first shard saves the build', () => {
  const workspace = temporaryDirectory();
  const [one, two] = ['1/3', '2/3'].map((shard) => plan(workspace, { check: 'false', race: 'true', shard }).output);
  assert.ok(existsSync(two!('cache-paths')));
  assert.deepEqual([one!('saves-build'), two!('saves-build')], ['true', 'false']);
});
