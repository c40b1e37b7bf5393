/** A secret that is written in the project's files reaches neither the cache nor a report. */
import assert from 'node:assert/strict';
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import test from 'node:test';
import { serialize } from 'node:v8';
import { directory, netsplit, write } from './netsplit';

const project = {
  'mix.exs': `defmodule Shop.MixProject do
  use Mix.Project
  def project, do: [app: :shop, deps: [{:libcluster, "~> 3.5"}], releases: [shop: [cookie: "tell7tale01"]]]
  def application, do: [mod: {Shop, []}]
end
`,
  'lib/shop.ex': `defmodule Shop do
  @api_key "tell7tale02"
  def key, do: {@api_key, "é☃"}

  def start(_, _) do
    Node.set_cookie(:tell7tale03)
    children = [{Cluster.Supervisor, [Application.get_env(:libcluster, :topologies)]}, {Redix, password: "tell7tale04☃"}]
    Supervisor.start_link(children, strategy: :one_for_one)
  end
end
`,
  'config/config.exs': `import Config
config :libcluster, topologies: [shop: [strategy: Cluster.Strategy.Gossip, config: [secret: "tell7tale05"]]]
config :shop, Shop.Repo, url: "ecto://shop:tell7tale06@db/shop"
`,
  Dockerfile: 'FROM elixir:1.19\nCOPY . .\nRUN mix release\nENV MAIL=tell7tale07\nCMD ["bin/shop", "start"]\n',
  'fly.toml': 'app = "shop"\n[env]\nPAY_TOKEN = "tell7tale08"\n',
  'rel/env.sh.eex': 'export RELEASE_COOKIE=tell7tale09\nexport RELEASE_DISTRIBUTION=sname\nexport RELEASE_NODE=shop@10.0.0.1\n',
};

test('no command stores or prints one, and each gives the answer that it gives without the cache', async (t) => {
  const [cwd, home] = [directory(t, project), directory(t, {})];
  const folder = path.join(home, 'netsplit/check');
  const run = (...args: readonly string[]) => netsplit(args, { cwd, env: { XDG_CACHE_HOME: home } });
  for (const edit of ['', '# An edit.\n']) {
    write(cwd, { 'lib/other.ex': `${edit}defmodule Other, do: def(key, do: Shop.key())\n` });
    for (const args of [['check', '--strict', '--format', 'pretty', '--verbose'], ['review'], ['doctor'], ['decide', '--kind', 'cart']]) {
      const right = await run(...args, '--no-cache');
      assert.deepEqual([await run(...args), await run(...args)], [right, right]);
      assert.doesNotMatch(right.stdout + right.stderr, /tell7tale/);
      if (args[0] === 'check') assert.match(right.stdout, /RELEASE_COOKIE=\*{11}\n/);
    }
  }
  await run('decide', '--kind', 'cart', '--name', 'basket', '--code', '.');
  assert.ok(readdirSync(folder).some((name) => name.startsWith('wizard-')));
  for (const name of readdirSync(folder))
    assert.equal(/tell7tale\d+/.exec(readFileSync(path.join(folder, name), 'latin1').replaceAll('\0', ''))?.[0], undefined, name);
});

test("the first run removes the cache files of 0.8.0, and keeps other projects' new ones", async (t) => {
  const home = directory(t, {});
  const folder = path.join(home, 'netsplit/check');
  const check = () => netsplit(['check'], { cwd: directory(t, project), env: { XDG_CACHE_HOME: home } });
  await check();
  const digest = 'a'.repeat(32);
  for (const prefix of ['', 'server-', 'wizard-'])
    writeFileSync(path.join(folder, prefix + digest), Buffer.concat([Buffer.from(digest), serialize('tell7tale')]));
  await check();
  assert.deepEqual(
    readdirSync(folder).map((name) => name.includes(digest)),
    [false, false],
  );
});
