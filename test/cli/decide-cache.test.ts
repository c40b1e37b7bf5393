/** A repeated `decide` takes what it knows of the project from the cache, until a file that it has read changes. */
import assert from 'node:assert/strict';
import { readdirSync, readFileSync, renameSync, rmSync, statSync, utimesSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import test, { type TestContext } from 'node:test';
import { directory, netsplit, write } from './netsplit';

const mixOf = (deps: string) => `defmodule Shop.MixProject do
  use Mix.Project
  def project, do: [app: :shop, deps: [${deps}]]
  def application, do: [mod: {Shop.Application, []}]
end
`;

const applicationOf = (children: string) => `defmodule Shop.Application do
  use Application
  def start(_, _), do: Supervisor.start_link([${children}], strategy: :one_for_one)
end
`;

const deploymentOf = (replicas: number) => `apiVersion: apps/v1
kind: StatefulSet
metadata: { name: shop }
spec:
  replicas: ${replicas}
  template: { spec: { containers: [{ name: shop, image: shop }] } }
`;

/** A repository whose project is in `shop`. */
function repository(t: TestContext) {
  const root = directory(t, { 'shop/mix.exs': mixOf(''), 'shop/lib/shop/application.ex': applicationOf('') });
  const [cwd, home] = [path.join(root, 'shop'), directory(t, {})];
  async function decide(...args: readonly string[]) {
    const { stdout, ...rest } = await netsplit(['decide', '--kind', 'inventory', '--name', 'seats', '--format', 'json', ...args], {
      cwd,
      env: { XDG_CACHE_HOME: home },
    });
    // A migration is named after the time.
    return { ...rest, stdout: stdout.replace(/\b\d{14}_/g, '') };
  }
  const cacheFile = () => path.join(home, 'netsplit/check', readdirSync(path.join(home, 'netsplit/check'))[0] ?? '');
  return { root, cwd, decide, cacheFile };
}

test('a repeated decide computes nothing, and so leaves its cache file as it is', async (t) => {
  const { decide, cacheFile } = repository(t);
  for (const option of ['ra', 'postgres']) {
    const first = await decide('--option', option);
    utimesSync(cacheFile(), 0, 0);
    assert.deepEqual(await decide('--option', option), first);
    assert.deepEqual([first.status, statSync(cacheFile()).mtimeMs], [0, 0]);
  }
});

test('the cache has no copy of the configuration', async (t) => {
  const { cwd, decide, cacheFile } = repository(t);
  write(cwd, {
    'config/dev.exs': 'import Config\nconfig :shop, stripe_key: "hunter2"\n',
    'rel/env.sh.eex': 'export RELEASE_COOKIE=hunter2\n',
    'k8s/shop.yaml': deploymentOf(3).replace('image: shop', 'image: shop, env: [{ name: TOKEN, value: hunter2 }]'),
  });
  assert.equal((await decide('--option', 'ra')).status, 0);
  assert.doesNotMatch(readFileSync(cacheFile(), 'latin1'), /hunter2/);
});

test('a damaged cache file is replaced', async (t) => {
  const { decide, cacheFile } = repository(t);
  const first = await decide();
  writeFileSync(cacheFile(), readFileSync(cacheFile()).subarray(0, -9));
  assert.deepEqual(await decide(), first);
});

test('decide notices each kind of change', async (t) => {
  const { root, cwd, decide } = repository(t);
  const deployment = path.join(root, 'k8s/shop.yaml');
  const changes: Readonly<Record<string, () => void>> = {
    'a dependency': () => write(cwd, { 'mix.exs': mixOf('{:ra, "~> 2.0"}') }),
    'a child': () => write(cwd, { 'lib/shop/application.ex': applicationOf('{DNSCluster, query: "shop.internal"}') }),
    'a new configuration file': () => write(cwd, { 'config/runtime.exs': 'import Config\nconfig :shop, a: 1\n' }),
    'a release script': () => write(cwd, { 'rel/env.sh.eex': 'export RELEASE_DISTRIBUTION=none\n' }),
    'a deployment outside the project': () => write(root, { 'k8s/shop.yaml': deploymentOf(5) }),
    'an edit that keeps the size and the time': () => {
      const { atime, mtime } = statSync(deployment);
      writeFileSync(deployment, deploymentOf(7));
      utimesSync(deployment, atime, mtime);
    },
    'a file that git now ignores': () => write(root, { '.gitignore': 'k8s/\n' }),
    'a deleted file': () => rmSync(path.join(root, '.gitignore')),
    'a module of that name in a new folder': () => write(cwd, { 'lib/old/deep/a.ex': 'defmodule Shop.Seats do\nend\n' }),
    'a renamed file': () => renameSync(path.join(cwd, 'lib/old/deep/a.ex'), path.join(cwd, 'lib/old/deep/b.ex')),
  };
  let before = await decide('--option', 'ra');
  for (const [name, change] of Object.entries(changes)) {
    change();
    const right = await decide('--option', 'ra', '--no-cache');
    assert.notDeepEqual(right, before, `${name} changes the result`);
    assert.deepEqual([await decide('--option', 'ra'), await decide('--option', 'ra')], [right, right], name);
    before = right;
  }
});
