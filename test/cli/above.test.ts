import assert from 'node:assert/strict';
import { rmSync } from 'node:fs';
import path from 'node:path';
import test from 'node:test';
import { fixture, git, netsplit, read, write } from './netsplit';

test('manifests above the Mix project are read, and changing them invalidates the cached report', async (t) => {
  const root = fixture(t, '../projects/monorepo');
  git(root, 'init');
  const findings = async (): Promise<readonly { rule: string }[]> =>
    JSON.parse((await netsplit(['check', '--format', 'json', '--fail-on', 'never'], { cwd: path.join(root, 'backend') })).stdout).findings;

  const [finding, ...others] = await findings();
  assert.deepEqual([finding?.rule, others], ['release-with-short-names', []]);

  const before = read(root, 'deploy/deployment.yaml');
  write(root, { 'deploy/deployment.yaml': read('test/fixtures/projects/monorepo-fixed', 'deploy/deployment.yaml') });
  assert.deepEqual(await findings(), []);

  write(root, { 'deploy/deployment.yaml': before });
  assert.equal((await findings()).length, 1);
  write(root, { 'infra/main.tf': 'environment = { RELEASE_DISTRIBUTION = "name" }\n' });
  assert.deepEqual(await findings(), []);
});

test('without `.git`, manifests are read from a parent folder that looks like a repository, but not from a home directory', async (t) => {
  const root = fixture(t, '../projects/monorepo');
  write(root, { 'deploy/deployment.yaml': read('test/fixtures/projects/monorepo-fixed', 'deploy/deployment.yaml') });
  rmSync(path.join(root, '.git'), { recursive: true, force: true });
  write(root, { 'deploy/package.json': '{}' });
  const review = async () => (await netsplit(['review', '--evidence'], { cwd: path.join(root, 'backend') })).stdout;
  assert.match(await review(), /long names.*\.\.\/deploy\/deployment\.yaml/);
  write(root, { '.profile': '' });
  assert.doesNotMatch(await review(), /deployment\.yaml/);
});

test('a hard-coded cookie gets no suggestion if the repository has a second Mix project', async (t) => {
  const root = fixture(t, '../projects/monorepo');
  git(root, 'init');
  write(root, { 'backend/lib/cookie.ex': 'defmodule Cookie do\n  def set, do: Node.set_cookie(:pYSQXPnK7mk)\nend\n' });
  const check = ['check', '--format', 'json', '--fail-on', 'never'];
  const report = async () => (await netsplit(check, { cwd: path.join(root, 'backend') })).stdout;
  assert.match(await report(), /Read the cookie from the environment/);
  for (const other of ['worker/mix.exs', 'backend/worker/mix.exs']) {
    write(root, { [other]: read(root, 'backend/mix.exs') });
    const after = await report();
    assert.match(after, /Hard-coded cookie/);
    assert.doesNotMatch(after, /Read the cookie from the environment/, other);
    rmSync(path.join(root, other));
  }
});
