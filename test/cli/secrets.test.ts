/** A secret that is written in the project's files reaches neither the cache nor a report. */
import assert from 'node:assert/strict';
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import test from 'node:test';
import { deserialize, serialize } from 'node:v8';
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

test('a secret that is a plain word is not stored with an edit or a search', async (t) => {
  const source = `defmodule Shop do
  def join(node) do
    Node.set_cookie(:monster)
    Node.connect(node)
    :rpc.call(node, Shop.Shelf, :count, [[password: "hunter"]]) + 1
  end

  def pay(id, amount) do
    wallet = Shop.Repo.get!(__MODULE__, id)
    Shop.Bank.note(amount, password: "letmein")
    Shop.Repo.update(Ecto.Changeset.change(wallet, balance: wallet.balance - amount))
  end
end
`;
  const [cwd, home] = [directory(t, { 'mix.exs': project['mix.exs'], 'lib/shop.ex': source }), directory(t, {})];
  const check = (...args: readonly string[]) =>
    netsplit(['check', '--strict', '--format', 'pretty', '--verbose', ...args], { cwd, env: { XDG_CACHE_HOME: home } });
  const right = await check('--no-cache');
  assert.match(right.stdout, /suggestion with conflicts/);
  assert.deepEqual([await check(), await check()], [right, right]);
  const folder = path.join(home, 'netsplit/check');
  const stored = readFileSync(path.join(folder, readdirSync(folder)[0]), 'latin1').replaceAll('\0', '');
  assert.equal(/monster|hunter|letmein/.exec(stored)?.[0], undefined);
});

test('a file that searches the project for a secret is cached without it, and sees a later match', async (t) => {
  const stock = 'defmodule Stock do\n  def count(node), do: Tell7tale.call(node) + 1\nend\n';
  const holder = (comment: string) => ({ 'lib/keys.ex': `${comment}defmodule Keys do\n  @api_key "Tell7tale"\nend\n` });
  const wrapper = 'defmodule Tell7tale do\n  def call(node), do: :rpc.call(node, M, :f, [], :infinity)\nend\n';
  for (const comment of ['', '# The secret is in a changed file.\n']) {
    const [cwd, home] = [directory(t, { 'mix.exs': project['mix.exs'], 'lib/stock.ex': stock, ...holder('') }), directory(t, {})];
    const check = (...args: readonly string[]) => netsplit(['check', '--strict', ...args], { cwd, env: { XDG_CACHE_HOME: home } });
    await check();
    const folder = path.join(home, 'netsplit/check');
    const stored = deserialize(readFileSync(path.join(folder, readdirSync(folder)[0])).subarray(33));
    assert.ok(stored.results.get('lib/stock.ex').has('candidates'));
    assert.doesNotMatch(stored.graph.strings.join(), /Tell7tale/);
    write(cwd, { ...holder(comment), 'lib/wrapper.ex': wrapper });
    const right = await check('--no-cache');
    assert.match(right.stdout, /^lib\/stock/m);
    assert.deepEqual(await check(), right);
  }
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

test('a secret without quotes or digits, or with a space, is neither quoted from YAML nor stored', async (t) => {
  const compose = `services:
  shop:
    build: .
    deploy:
      replicas: 2
    environment:
      - "SMTP_PASSWORD=correct telltale"
      - RELEASE_DISTRIBUTION=sname
      - db_password=telltale
      - RELEASE_NODE=shop@10.0.0.1
      - RELEASE_COOKIE=other telltale
`;
  const [cwd, home] = [directory(t, { ...project, 'rel/env.sh.eex': '', 'fly.toml': '', 'compose.prod.yaml': compose }), directory(t, {})];
  const { stdout } = await netsplit(['check', '--strict', '--format', 'pretty', '--verbose'], { cwd, env: { XDG_CACHE_HOME: home } });
  assert.match(stdout, /db_password=\*{8}\n/);
  assert.doesNotMatch(stdout, /telltale/);
  const folder = path.join(home, 'netsplit/check');
  for (const name of readdirSync(folder))
    assert.doesNotMatch(readFileSync(path.join(folder, name), 'latin1').replaceAll('\0', ''), /telltale/);
});
