/** Real nodes of an umbrella, on the oldest supported Elixir and on a recent one. */
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { chmodSync, existsSync, readdirSync, rmSync } from 'node:fs';
import path from 'node:path';
import test, { type TestContext } from 'node:test';
import { findElixir } from '../../lab/nodes/elixir';
import { event, request } from '../../lab/nodes/protocol';
import { Run } from '../../lab/nodes/run';
import { directorySnapshot, labEnv, mixExs, openTestLab, temporaryDirectory, writeProject } from '../support/lab';
import { recentPath, skipRecent } from '../support/recent-elixir';

const inUmbrella = 'build_path: "../../_build", config_path: "../../config/config.exs"';

const umbrella = {
  'mix.exs': 'defmodule Umbrella do\nuse Mix.Project\ndef project, do: [apps_path: "apps"]\nend',
  'config/config.exs': 'import Config\nconfig :shop, env: config_env(), data: Path.expand("../data", __DIR__)',
  'config/runtime.exs': `import Config
    config :shop, node: node(), apps: Umbrella.project()[:apps_path]
    config :web, Web.Endpoint, http: [port: 1], server: true`,
  'data/seed.txt': 'seed',
  // A libcluster stub.
  'vendor/libcluster/mix.exs': mixExs('libcluster'),
  'vendor/libcluster/lib/supervisor.ex': `defmodule Cluster.Supervisor do
    def child_spec(argument), do: %{id: __MODULE__, start: {__MODULE__, :start_link, [argument]}}
    def start_link(_), do: raise("discovery ran")
  end`,
  'apps/shop/mix.exs': mixExs('shop', {
    project: `${inUmbrella}, deps: [{:libcluster, path: "../../vendor/libcluster"}]`,
    application: 'mod: {Shop, []}',
  }),
  'apps/shop/priv/prices.txt': 'tea',
  'apps/shop/lib/shop.ex': `defmodule Shop do
    def start(_, _) do
      count = %{id: :count, start: {Agent, :start_link, [fn -> 0 end, [name: Shop]]}}
      early = Node.list()
      started = Supervisor.start_link([{Cluster.Supervisor, [[]]}, count], strategy: :one_for_one)
      :persistent_term.put(:peers, {early, Node.list()})
      started
    end

    def echo(argument), do: tap(argument, &apply(Netsplit.Control, :emit, [:echoed, &1]))
  end`,
  'apps/shop/test/test_helper.exs': 'ExUnit.start()',
  'apps/shop/test/shop_test.exs': 'defmodule ShopTest do use ExUnit.Case; test "fails", do: assert Agent.get(Shop, & &1) == 1 end',
  'apps/web/mix.exs': mixExs('web', {
    project: `${inUmbrella}, deps: [{:shop, in_umbrella: true}], aliases: [test: fn _ -> raise "the alias ran" end]`,
  }),
  'apps/web/lib/endpoint.ex': 'defmodule Web.Endpoint do def __sockets__, do: [] end',
  'apps/web/test/test_helper.exs': 'ExUnit.start()',
  'apps/web/test/web_test.exs': 'defmodule WebTest do use ExUnit.Case; test "hook", do: assert :persistent_term.get(:hook) end',
};

async function runUmbrella(t: TestContext, PATH: string | undefined): Promise<void> {
  const root = writeProject(umbrella);
  const HOME = temporaryDirectory();
  const env = { PATH, HOME, TMPDIR: temporaryDirectory() };
  execFileSync('mix', ['compile'], { cwd: root, env: { ...labEnv, ...env, MIX_ENV: 'test' } });
  writeProject({ 'apps/web/lib/edited.ex': 'defmodule Web.Edited do def since, do: :compiled end' }, root);
  const before = directorySnapshot(root);

  const lab = await openTestLab(root, { env });
  t.after(() => lab.close());
  // As Mix does for a moment when it consolidates the protocols again.
  rmSync(path.join(lab.project.build, 'consolidated'), { recursive: true });
  const early: string[] = [];
  const nodes = await lab.boot(2, { beforeStart: async (node) => early.push(await node.eval('Process.whereis(Shop)')) });
  const [a, b] = [nodes[0]!, nodes[1]!];
  await lab.start(nodes);

  await t.test('the nodes are connected and run the current sources with the configuration', async () => {
    assert.deepEqual(early, ['nil', 'nil']);
    const state = '{Node.list(), Web.Edited.since(), Application.get_env(:shop, :env), Application.get_env(:shop, :node)}';
    assert.equal(await a.eval(state), '{[:"b@127.0.0.1"], :compiled, :test, :"a@127.0.0.1"}');
    assert.equal(await b.eval('Application.get_env(:web, Web.Endpoint)[:server]'), 'false');
    assert.equal(await b.eval('Protocol.consolidated?(Enumerable)'), 'true');
  });

  await t.test('a node joins the earlier ones when it starts its discovery', async () => {
    const peers = ':persistent_term.get(:peers)';
    assert.deepEqual([await a.eval(peers), await b.eval(peers)], ['{[], []}', '{[], [:"a@127.0.0.1"]}']);
  });

  await t.test('the nodes share one compiled mix.exs, loaded as the current Mix project', async () => {
    assert.notEqual(lab.project.projectFile, null);
    const project = '{Mix.Project.get(), Application.get_env(:shop, :apps), Mix.Project.project_file() == Path.expand("mix.exs")}';
    assert.equal(await b.eval(project), '{Umbrella, "apps", true}');
  });

  await t.test('the agent protocol carries requests, replies, events and errors', async () => {
    const value = { text: 'é "\\\n\u2028😀', numbers: [0, -1, 2 ** 40, -(2 ** 40), 0.5], nothing: null, nested: { yes: true, none: [] } };
    const events: unknown[] = [];
    a.on(event('echoed'), (data) => events.push(data));
    assert.deepEqual(await a.call(request<typeof value>('Shop', 'echo'), value), value);
    assert.deepEqual(events, [value]);
    await assert.rejects(a.eval('1 / Enum.count([])'), /ArithmeticError/);
    await assert.rejects(a.eval('Process.exit(self(), :kill)'), /killed/);
    await assert.rejects(a.call(request<object>('Netsplit.Node', 'eval'), { code: 'Process.sleep(:infinity)' }, 1), /did not answer/);
  });

  await t.test('nodes listen only on loopback, and the cookie does not leak into arguments, variables or output', async () => {
    const sockets = `for port <- Port.list(), Port.info(port, :name) == {:name, ~c"tcp_inet"}, uniq: true, do: elem(elem(:inet.sockname(port), 1), 0)`;
    assert.equal(await a.eval(sockets), '[{127, 0, 0, 1}]');
    const cookie = JSON.parse(await a.eval('to_string(Node.get_cookie())'));
    assert.match(cookie, /^[0-9a-f]{48}$/);
    const command = execFileSync('ps', ['-ww', '-o', 'args=', '-p', JSON.parse(await a.eval('System.pid()'))], { encoding: 'utf8' });
    assert.match(command, /-start_epmd false/);
    for (const text of [command, await a.eval('System.get_env()'), a.vm.output()]) assert.ok(!text.includes(cookie));
    assert.ok(!existsSync(path.join(HOME, '.erlang.cookie')));
  });

  const files = '["data/new.txt", Application.get_env(:shop, :data) <> "/other.txt", Application.app_dir(:shop, "priv/new.txt")]';
  await t.test('relative paths and priv are readable, and each node writes to its own copy', async () => {
    assert.equal(
      await b.eval('{File.read!("data/seed.txt"), File.read!(Application.app_dir(:shop, "priv/prices.txt"))}'),
      '{"seed", "tea"}',
    );
    assert.equal(await a.eval(`Enum.map(["data/seed.txt" | ${files}], &File.write(&1, "a"))`), '[:ok, :ok, :ok, :ok]');
    assert.equal(await b.eval(`{File.read!("data/seed.txt"), Enum.any?(${files}, &File.exists?/1)}`), '{"seed", false}');
  });

  await t.test('a restart resets processes, application environment and new files, and can omit a node', async () => {
    await a.eval('Agent.update(Shop, & &1 + 1); Application.put_env(:shop, :env, :changed); Node.set_cookie(:own)');
    await lab.stop();
    await lab.start([a]);
    const state = `{Agent.get(Shop, & &1), Application.get_env(:shop, :env), Enum.any?(${files}, &File.exists?/1), Node.list()}`;
    assert.equal(await a.eval(state), '{0, :test, false, []}');
    await lab.stop();
    await lab.start(nodes);
    assert.equal(await a.eval('Node.list()'), '[:"b@127.0.0.1"]');
  });

  await t.test("mix test runs an umbrella child's tests without its alias, between the beforeStart and afterTests hooks", async () => {
    const evaluate = request<{ code: string }, string>('Netsplit.Node', 'eval');
    const seen: string[] = [];
    const options = {
      beforeStart: (vm) => vm.call(evaluate, { code: ':persistent_term.put(:hook, Process.whereis(Shop) == nil)' }),
      afterTests: async (vm) => seen.push(await vm.call(evaluate, { code: 'Enum.filter([ShopTest, WebTest], &:erlang.module_loaded/1)' })),
    } satisfies Partial<Parameters<typeof lab.mixTest>[0]>;
    const one = await lab.mixTest({ ...options, args: ['apps/web/test/web_test.exs'] });
    assert.equal(one.status, 0, one.output);
    const all = await lab.mixTest({ ...options, args: [] });
    assert.equal(all.status, 2, all.output);
    assert.deepEqual(seen, ['[WebTest]', '[ShopTest, WebTest]']);
  });

  await t.test('requests to a node that exits are rejected, and at most 9 nodes can boot', async () => {
    await assert.rejects(b.eval('System.halt(3)'), /node b exited unexpectedly with status 3/);
    await assert.rejects(lab.boot(9), /at most 9 nodes/);
  });

  await lab.close();
  assert.deepEqual(directorySnapshot(root), before, "the sources and the user's build are unchanged");
  assert.deepEqual(
    readdirSync(env.TMPDIR).filter((name) => name.startsWith('netsplit')),
    [],
  );
}

test('lab nodes run an umbrella project', (t) => runUmbrella(t, process.env.PATH));
test('lab nodes run an umbrella project on a recent Elixir', { skip: skipRecent }, (t) => runUmbrella(t, recentPath));

test("the lab's build is discarded only when the user deletes or force-recompiles their own", async () => {
  // This module reads a variable at compile time, so Mix cannot detect that it is stale.
  const root = writeProject(
    {
      'mix.exs': mixExs('shop'),
      'lib/shop.ex': 'defmodule Shop do @flavour System.get_env("FLAVOUR"); def flavour, do: @flavour end',
    },
    path.join(temporaryDirectory(), 'shop[1]'),
  );
  const mix = (FLAVOUR: string, ...args: string[]) =>
    execFileSync('mix', args, { cwd: root, env: { ...labEnv, FLAVOUR, MIX_ENV: 'test' } });
  const built = async (FLAVOUR: string) => {
    const lab = await openTestLab(root, { env: { FLAVOUR } });
    try {
      const [node] = await lab.boot(1);
      assert.equal(await node!.eval('Shop in Netsplit.Node.modules()'), 'true', 'Mix lists no module below a path with brackets');
      return await node!.eval('Shop.flavour()');
    } finally {
      await lab.close();
    }
  };
  mix('tea', 'compile');
  assert.equal(await built('mate'), '"mate"');
  writeProject({ 'lib/other.ex': 'defmodule Other do def edited, do: true end' }, root);
  mix('tea', 'compile');
  assert.equal(await built('cocoa'), '"mate"', 'it is kept while the user compiles only what they edit');
  mix('coffee', 'compile', '--force');
  assert.equal(await built('coffee'), '"coffee"');
  rmSync(path.join(root, '_build'), { recursive: true });
  assert.equal(await built('cocoa'), '"cocoa"');
  assert.equal(await built('tea'), '"cocoa"');
});

test('Elixir detection is cached, unless a version manager shim is used or the VM options change', async () => {
  const [cache, root] = [temporaryDirectory(), temporaryDirectory()];
  const find = (env = {}) => {
    const run = new Run({ ...labEnv, ...env }, cache, () => {});
    return findElixir(run, root).finally(() => run.removeDirectory());
  };
  const found = await find();
  const [elixir, erl] = [path.resolve(found.libraries, '../bin'), path.dirname(found.erl)];
  const PATH = [elixir, erl, labEnv.PATH].join(path.delimiter);
  assert.deepEqual(await find({ PATH }), found);
  const kept = directorySnapshot(cache);
  assert.notDeepEqual(kept, []);
  assert.deepEqual([await find({ PATH }), directorySnapshot(cache)], [found, kept]);
  await assert.rejects(find({ PATH, ERL_FLAGS: '+P none' }), /`elixir` does not start/);

  const shims = writeProject({ elixir: `#!/bin/sh\n[ -e .tool-versions ] || exec "${elixir}/elixir" "$@"` });
  chmodSync(path.join(shims, 'elixir'), 0o755);
  const shimmed = { PATH: shims + path.delimiter + PATH };
  assert.deepEqual(await find(shimmed), found);
  writeProject({ '.tool-versions': 'elixir 0.1' }, root);
  await assert.rejects(find(shimmed), /`elixir` does not start/);
});

test('without discovery, a node joins the earlier ones before it boots, and a boot that waits for a peer gets one', async (t) => {
  const shop = `defmodule Shop do
    def start(_, _) do
      if :persistent_term.get(:waits, false), do: Enum.find(Stream.interval(50), fn _ -> Node.list() != [] end)
      peers = for peer <- Node.list(), do: {peer, is_pid(:rpc.call(peer, Process, :whereis, [Shop]))}
      Agent.start_link(fn -> {peers, System.get_env("CLUSTER_SIZE")} end, name: Shop)
    end
  end`;
  const lab = await openTestLab(writeProject({ 'mix.exs': mixExs('shop', { application: 'mod: {Shop, []}' }), 'lib/shop.ex': shop }));
  t.after(() => lab.close());
  const nodes = await lab.boot(2);
  const seenAtBoot = async () => {
    await lab.stop();
    await lab.start(nodes);
    return Promise.all(nodes.map((node) => node.eval('Agent.get(Shop, & &1)')));
  };
  const second = '{["a@127.0.0.1": true], "2"}';
  for (const start of ['first', 'again']) assert.deepEqual(await seenAtBoot(), ['{[], "2"}', second], start);
  await nodes[0]?.eval(':persistent_term.put(:waits, true)');
  assert.deepEqual(await seenAtBoot(), ['{["b@127.0.0.1": false], "2"}', second]);
});
