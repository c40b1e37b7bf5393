/** The default fence and the strict one, against listeners and a folder that each test sets up. */
import assert from 'node:assert/strict';
import { createSocket } from 'node:dgram';
import { once } from 'node:events';
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { type AddressInfo, createServer } from 'node:net';
import path from 'node:path';
import { describe, type TestContext, test } from 'node:test';
import { setTimeout as delay } from 'node:timers/promises';
import type { LabNode } from '../../lab/nodes/node';
import { shop } from '../support/drill-projects';
import { directorySnapshot, labEnv, mixExs, openTestLab, temporaryDirectory, writeProject } from '../support/lab';
import { netsplit } from '../support/race';
import { recentPath, skipRecent } from '../support/recent-elixir';

const root = writeProject(shop(['routes'], 'Depot'));

/**
 * Sets up local listeners and a folder outside the project. `run` reports all traffic and file changes as `effects`, except connections to
 * the store, which every boot opens.
 */
async function setUpExternalServices<More>(t: TestContext, more = {} as More) {
  const arrived: string[] = [];
  const outside = writeProject({ kept: 'mine', other: 'mine', 'full/photo': 'photo', 'old/photo': 'photo' });
  const listener = (name: string) => createServer(() => arrived.push(name));
  const hook = listener('hook').listen(0, '127.0.0.1');
  const local = listener('socket').listen(path.join(outside, 'socket'));
  const store = createServer((client) => client.on('data', () => arrived.push('store')).on('error', () => {})).listen(0, '127.0.0.1');
  const metrics = createSocket('udp4', () => arrived.push('metrics')).bind(0, '127.0.0.1');
  const servers = [hook, local, store, metrics];
  await Promise.all(servers.map((server) => once(server, 'listening')));
  t.after(() => servers.map((server) => server.close()));
  const [HOOK, STORE, METRICS] = [hook, store, metrics].map((server) => String((server.address() as AddressInfo).port));
  const env = { HOOK, STORE, METRICS, OUTSIDE: outside, ...more };
  const before = directorySnapshot(outside);
  const effects = () => [...arrived, ...directorySnapshot(outside).filter((file) => !before.includes(file))];
  const run = async (...args: string[]) => {
    const { status, stdout, stderr } = await netsplit(root, [...args, '--format', 'json'], { env });
    assert.notEqual(stdout, '', stderr);
    return {
      status,
      report: JSON.parse(stdout),
      effects: effects(),
    };
  };
  return { env, run, effects, listener };
}

describe('the strict fence', () => {
  test('an explored call that the fence blocks is dropped and listed, unless --explore-with names it', async (t) => {
    const { env, run } = await setUpExternalServices(t, { TELL_NODEDOWN: '1', DATA: writeProject({ 'exports/first': '' }) });
    const flags = '--explore --explore-without Routes --explore-with Depot.note --scenario kill --nodes 2';
    const allowed = ['--allow-host', `127.0.0.1:${env.STORE}`, '--allow-write', env.DATA];
    const { status, report, effects } = await run('drill', ...flags.split(' '), ...allowed);
    assert.deepEqual([readdirSync(path.join(env.DATA, 'exports')), existsSync(path.join(env.DATA, 'note'))], [['first'], true]);
    const [{ explored, calls, scenarios }] = report.drills;
    assert.deepEqual(
      explored.dropped.map(({ name, reason }: { name: string; reason: string }) => `${name}: ${reason}`),
      [
        `Depot.export/1: it meets the fence: it tries to write in ${env.DATA}/exports`,
        `Depot.mirror/1: it meets the fence: it tries to send to 127.0.0.1:${env.STORE}`,
        `Depot.post/1: it meets the fence: it tries to connect to 127.0.0.1:${env.HOOK}`,
        `Depot.queue/1: it meets the fence: it tries to connect to 127.0.0.1:${env.HOOK}`,
      ],
    );
    assert.deepEqual(
      [status, effects, calls.length, scenarios[0].notes.map((note: string) => note.replace(/:\d+,/, ','))],
      [0, [], 2, [`The application tried to send to 127.0.0.1:${env.STORE} from lib/routes.ex, and the fence stopped it.`]],
    );
  });

  test('--offline blocks sockets, programs and file writes even if they are allowed, and makes the drill inconclusive', async (t) => {
    const { env, run } = await setUpExternalServices(t, { MIX_ENV: 'test' });
    const setup = 'Routes.refused_sockets(); Routes.programs(); Routes.files()';
    const { status, report, effects } = await run(
      'drill',
      '--allow-program=touch',
      '--allow-program=sh',
      `--allow-write=${env.OUTSIDE}`,
      '--offline',
      '--scenario',
      'boot',
      '--nodes',
      '2',
      '--setup',
      setup,
    );
    const [scenario] = report.drills[0].scenarios;
    assert.deepEqual([status, effects, report.findings, scenario.status], [2, [], [], 'inconclusive']);
    assert.match(
      scenario.reason,
      /^The application tried to connect to 127\.0\.0\.1:\d+ from .* the fence stopped it\. Stub .*--offline\.$/,
    );
  });

  test('with --offline, races with blocked calls are inconclusive, and other races pass', async (t) => {
    const { run } = await setUpExternalServices(t);
    const race = (name: string) => `race "${name}" do\n  a Depot.${name}(1)\n  b Depot.${name}(1)\nend\n`;
    // Simulates a client that keeps retrying after its race has ended.
    const retrying =
      'race "retry" do\n  a {Routes.connect(), :timer.send_interval(2, Process.whereis(Depot), :flush)}\n  b Depot.keep(1)\nend\n';
    writeProject({ 'test/netsplit/depot.race.exs': race('post') + retrying + race('keep') }, root);
    const { report, effects } = await run('race', '--offline');
    const statuses = report.scenarios.map(({ status }: { status: string }) => status);
    assert.deepEqual(
      [effects, report.findings, statuses],
      [[], [], ['inconclusive', 'inconclusive', 'passed']],
      JSON.stringify(report.scenarios),
    );
  });
});

async function checkDefaultFence(t: TestContext, PATH: string | undefined) {
  // As long as on macOS, so the nodes' own temporary directories are elsewhere.
  const TMPDIR = path.join(temporaryDirectory(), 'x'.repeat(60)).slice(0, 56);
  const { env, effects, listener } = await setUpExternalServices(t, { PATH, TMPDIR, MIX_ENV: 'dev' });
  const sockets = temporaryDirectory();
  const web = createServer().listen(0, '127.0.0.1');
  const [allowed, ignored] = [createServer().listen(path.join(sockets, 'allowed')), listener('ignored').listen(0, '127.0.0.1')];
  await Promise.all([web, allowed, ignored].map((server) => once(server, 'listening')));
  t.after(() => [web, allowed, ignored].map((server) => server.close()));
  const [webPort, ignoredPort] = [web, ignored].map((server) => (server.address() as AddressInfo).port);
  const allowHosts = [`localhost:${webPort}`, path.join(sockets, 'allowed')];
  const folder = path.join(temporaryDirectory(), 'new/uploads');
  const lab = await openTestLab(root, {
    env,
    allowHosts,
    allowPrograms: ['cat'],
    allowWrites: [folder],
    ignoreHosts: [`127.0.0.1:${ignoredPort}`],
  });
  t.after(() => lab.close());
  let met: string[] = [];
  lab.fence.onMet = (_node, { host, program, folder, from }) => met.push(host ?? `${program ?? folder} from ${from?.replace(/:\d+$/, '')}`);
  const [a, b] = (await lab.boot(2)) as [LabNode, LabNode];
  const connect = (node: LabNode, address: string) => node.eval(`with {:ok, _} <- :gen_tcp.connect(${address}, []), do: :ok`);

  await t.test("this machine's services are blocked outside the test environment, and datagrams are dropped", async () => {
    assert.equal(await a.eval('Routes.refused_sockets()'), ':ok');
    assert.deepEqual(new Set(met), new Set([`127.0.0.1:${env.HOOK}`, `127.0.0.1:${env.STORE}`, `${env.OUTSIDE}/socket`]));
    assert.match(lab.notices.join(), new RegExp(`send to 127.0.0.1:${env.METRICS} from lib/routes.ex:\\d+, .* datagram`));
  });

  await t.test('an allowed host is open, and an ignored one gets only a note', async () => {
    met = [];
    assert.equal(await connect(a, `{127, 0, 0, 1}, ${webPort}`), ':ok');
    assert.equal(await connect(a, `{:local, "${sockets}/allowed"}, 0`), ':ok');
    assert.equal(await connect(a, `~c"localhost", ${ignoredPort}`), '{:error, :eacces}');
    assert.deepEqual(met, []);
    assert.match(lab.notices.join(), /That host is ignored/);
  });

  for (const backend of ['inet', 'socket'])
    await t.test(`a node's port is open to the others, until another program takes it (${backend} backend)`, async () => {
      met = [];
      const port = await a.eval(`Routes.listen(inet_backend: :${backend}, ip: {127, 0, 0, 1}, reuseaddr: true)`);
      assert.equal(await connect(b, `~c"localhost", ${port}`), ':ok');
      await a.eval('Agent.stop(Routes)');
      const closed = new RegExp(`:${port}\\b.*Nothing listens there`);
      while ((await connect(b, `{127, 0, 0, 1}, ${port}`)) === ':ok' || !lab.notices.some((each) => closed.test(each))) await delay(10);
      assert.deepEqual(met, []);
      const taker = listener('taker').listen(Number(port), '127.0.0.1');
      t.after(() => taker.close());
      await once(taker, 'listening');
      assert.equal(await connect(b, `{127, 0, 0, 1}, ${port}`), '{:error, :eacces}');
    });

  await t.test('a program is blocked, and so is a command line that starts more than an allowed one', async () => {
    met = [];
    assert.equal(await a.eval('Routes.programs()'), '[:refused]');
    assert.deepEqual(new Set(met), new Set(['touch from lib/routes.ex', 'sh from lib/routes.ex']));
  });

  await t.test('each kind of outside write is blocked, and reported with its line', async () => {
    met = [];
    assert.equal(await a.eval('Routes.files()'), '[error: :eacces]');
    assert.deepEqual(new Set(met), new Set([env.OUTSIDE, `${env.OUTSIDE}/full`].map((each) => `${each} from lib/routes.ex`)));
  });

  await t.test('an allowed folder is real, for the nodes and an allowed program alike', async () => {
    met = [];
    await a.eval(`File.mkdir_p!("${folder}"); File.write!("${folder}/photo", "new")`);
    assert.equal(
      await b.eval(`{System.cmd("cat", ["photo"], cd: "${folder}"), "#{:os.cmd(~c"cat ${folder}/photo")}"}`),
      '{{"new", 0}, "new"}',
    );
    await a.eval(`Routes.listen(ifaddr: {:local, "${folder}/own"})`);
    assert.equal(await connect(b, `{:local, "${folder}/own"}, 0`), ':ok');
    assert.deepEqual([readFileSync(`${folder}/photo`, 'utf8'), met], ['new', []]);
    assert.equal(await a.eval(`File.write("${folder}2", "")`), '{:error, :eacces}');
  });

  await t.test('what OTP starts by itself needs no flag', { skip: PATH !== recentPath && 'Debian packages os_mon apart' }, async () => {
    met = [];
    await a.eval('{:ok, _} = :application.ensure_all_started(:os_mon); [_ | _] = :disksup.get_disk_data()');
    assert.deepEqual(met, []);
  });

  await t.test('a peer node needs no flag, and gets the same fence', async () => {
    met = [];
    const peer = `{:ok, peer, _} = :peer.start_link(%{connection: :standard_io, args: [~c"-pa" | :code.get_path()], wait_boot: 60_000})
      {:ok, _} = :peer.call(peer, :application, :ensure_all_started, [:elixir], 60_000)
      for name <- [:connect, :programs, :files], do: :peer.call(peer, Routes, name, [], 60_000)`;
    assert.equal(await b.eval(peer), '[{:error, :eacces}, [:refused], [error: :eacces]]');
    assert.deepEqual(
      new Set(met.map((each) => each.split(' ')[0])),
      new Set([`127.0.0.1:${env.HOOK}`, 'touch', 'sh', env.OUTSIDE, `${env.OUTSIDE}/full`]),
    );
    const early = `{:ok, peer} = :peer.start_link(%{connection: :standard_io, wait_boot: false})
      :peer.call(peer, :file, :write_file, [Routes.file("early"), ""], 60_000)`;
    assert.equal(await b.eval(early), '{:error, :eacces}');
    // This one is detached from its port.
    const detached = `{:ok, peer, _} = :peer.start_link(%{connection: {{127, 0, 0, 1}, 0}, wait_boot: 60_000})
      :peer.call(peer, :file, :write_file, [Routes.file("detached"), ""], 60_000)`;
    assert.equal(await b.eval(detached), '{:error, :eacces}');
    met = [];
    const elsewhere = ':peer.start(%{connection: :standard_io, exec: {:os.find_executable(~c"env"), [~c"erl"]}})';
    await b.eval(`try do ${elsewhere} catch _, _ -> nil end`);
    assert.match(met.join(), /^env from/);
  });

  assert.deepEqual(effects(), []);
}

describe('the default fence', () => {
  test('on nodes', (t) => checkDefaultFence(t, labEnv.PATH));
  test('on nodes of a recent Elixir', { skip: skipRecent }, (t) => checkDefaultFence(t, recentPath));

  test('in the test environment, an ignored host of this machine is blocked too, except for the ports of the nodes', async (t) => {
    const { env, effects } = await setUpExternalServices(t, { MIX_ENV: 'test' });
    const socket = path.join(env.OUTSIDE, 'socket');
    const open = createServer().listen(path.join(temporaryDirectory(), 'open'));
    t.after(() => open.close());
    const project = writeProject(shop(['routes'], 'Depot'));
    const lab = await openTestLab(project, { env, ignoreHosts: ['localhost', socket] });
    t.after(() => lab.close());
    const [a, b] = (await lab.boot(2)) as [LabNode, LabNode];
    const connect = (address: string) => b.eval(`with {:ok, _} <- :gen_tcp.connect(${address}, []), do: :ok`);
    assert.equal(await connect(`{127, 0, 0, 1}, ${env.HOOK}`), '{:error, :eacces}');
    assert.equal(await connect(`{:local, "${socket}"}, 0`), '{:error, :eacces}');
    assert.equal(await connect(`{127, 0, 0, 1}, ${await a.eval('Routes.listen()')}`), ':ok');
    assert.equal(lab.reachedStore, undefined);
    assert.equal(await connect(`{:local, "${open.address()}"}, 0`), ':ok');
    assert.equal(lab.reachedStore, `the server at ${open.address()}`);
    assert.deepEqual(effects(), []);
  });

  test('a drill starts again with one cluster at a time once a node connects to a server of this machine', async (t) => {
    const { env } = await setUpExternalServices(t, { MIX_ENV: 'test' });
    // Neither the libraries nor the sources name a store. The write of `mix.exs` needs no flag.
    const project = writeProject({ 'mix.exs': `File.write!("${env.OUTSIDE}/loaded", "")\n${mixExs('shop')}` });
    const flags = ['--nodes', '2', '--scenario', 'boot', '--setup', `{:ok, _} = :gen_tcp.connect({127, 0, 0, 1}, ${env.STORE}, [])`];
    const { status, stdout, stderr } = await netsplit(project, ['drill', ...flags, '--observe', '1', '--format', 'json'], { env });
    assert.equal(status, 0, stdout + stderr);
    assert.match(stderr, new RegExp(`Starting again with one cluster at a time, .* the server at 127.0.0.1:${env.STORE}`));
    assert.match(stdout, /The clusters ran one after the other/);
    assert.doesNotMatch(stdout + stderr, /--allow-write/);
  });

  test('even with --offline, mix test reaches this machine and runs allowed programs, but changes no outside file', async (t) => {
    const { env, effects } = await setUpExternalServices(t, { TMPDIR: temporaryDirectory() });
    const body = `[error: :eacces] = Routes.files(); {:ok, _} = Routes.connect("STORE"); {_, 0} = System.cmd("true", []); File.write!(Application.fetch_env!(:shop, :left), "")`;
    const project = writeProject({
      ...shop(['routes'], 'Depot'),
      'config/config.exs': 'import Config\nimport_config "test.exs"',
      'config/test.exs': 'import Config\nconfig :shop, left: Path.join(System.tmp_dir!(), "left")',
      'test/test_helper.exs': 'ExUnit.start()',
      'test/files_test.exs': `defmodule FilesTest do\nuse ExUnit.Case\ntest "files", do: (${body})\nend`,
    });
    const lab = await openTestLab(project, { env, offline: true, allowPrograms: ['true'] });
    t.after(() => lab.close());
    const { status, output } = await lab.mixTest({ args: [] });
    assert.deepEqual([status, effects(), existsSync(path.join(env.TMPDIR, 'left'))], [0, [], false], output);
    assert.deepEqual(lab.notices.join().match(/--allow-\w+/g), ['--allow-write', '--allow-write']);
  });
});

describe('config/config.exs', () => {
  const projectWith = (config: string) =>
    writeProject({
      'mix.exs': mixExs('shop'),
      'config/config.exs': `import Config\n${config}`,
      // As a compiler may, this starts programs and needs the proxy.
      'lib/shop.ex': `defmodule Shop do
  @built {System.cmd("echo", ["one"]), :os.cmd(~c"echo two"), System.get_env("HTTPS_PROXY")}
  def built, do: @built
end`,
      'test/test_helper.exs': 'ExUnit.start()',
      'test/shop_test.exs': `defmodule ShopTest do
  use ExUnit.Case

  test "only the compilation was not fenced" do
    assert Shop.built() == {{"one\\n", 0}, ~c"two\\n", "http://127.0.0.1:" <> System.get_env("STORE")}
    assert System.get_env("HTTPS_PROXY") == nil
    assert_raise ErlangError, fn -> System.cmd("echo", []) end
  end
end`,
    });

  for (const [version, PATH] of [
    ['the default Elixir', undefined],
    ['a recent Elixir', recentPath],
  ] as const)
    test(`is fenced in the build and in mix test, and compilation is not, on ${version}`, {
      skip: PATH ? skipRecent : false,
    }, async (t) => {
      const { env, effects } = await setUpExternalServices(t, { TMPDIR: temporaryDirectory(), ...(PATH && { PATH }) });
      const project = projectWith(`File.rm(Path.join(System.get_env("OUTSIDE"), "kept"))
:gen_tcp.connect(~c"127.0.0.1", String.to_integer(System.get_env("HOOK")), [])
File.mkdir_p!(Path.join(System.tmp_dir!(), "uploads"))`);
      const proxy = { HTTPS_PROXY: `http://127.0.0.1:${env.STORE}` };
      const lab = await openTestLab(project, { env: { ...env, ...proxy }, ignoreHosts: [`127.0.0.1:${env.HOOK}`] });
      t.after(() => lab.close());
      const { status, output } = await lab.mixTest({ args: [] });
      assert.deepEqual([status, effects(), existsSync(path.join(env.OUTSIDE, 'kept'))], [0, [], true], output);
      assert.ok(lab.notices.join().includes(`--allow-write ${env.OUTSIDE}`), lab.notices.join());
    });

  test('names the flag for a program that it starts, and then runs it', async () => {
    const mark = path.join(temporaryDirectory(), 'mark');
    const project = projectWith(`System.cmd("touch", ["${mark}"])`);
    const blocked = await netsplit(project, ['race', '--call', 'Shop.built()']);
    assert.deepEqual([blocked.status, existsSync(mark)], [2, false]);
    assert.match(blocked.stderr, /tried to run .*touch.* pass --allow-program touch\. .* Try that first/);
    const lab = await openTestLab(project, { allowPrograms: ['touch'] });
    await lab.close();
    assert.ok(existsSync(mark));
  });
});
