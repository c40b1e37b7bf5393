/**
 * The default fence against another machine. The file runs itself again in a network namespace that has no route out. There, a mock answers
 * at 192.0.2.2, which is no interface's address, and has two names.
 */
import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { createServer } from 'node:http';
import path from 'node:path';
import test, { after, beforeEach } from 'node:test';
import { mixExs, openTestLab, writeProject } from '../support/lab';
import { netsplit } from '../support/race';

const project = {
  'mix.exs': mixExs('shop', { application: 'mod: {Shop, []}' }).replace('[:logger]', '[:logger, :inets, :ssl]'),
  'config/config.exs': 'import Config',
  'config/runtime.exs': 'import Config\nif System.get_env("AT") == "config", do: :gen_tcp.connect(~c"pay.test", 8080, [])',
  'lib/shop.ex': `defmodule Shop do
    def post(host), do: elem(:httpc.request(~c"http://#{host}:8080/#{host}"), 0)
    def start(_, _) do
      :ets.new(:orders, [:named_table, :public])
      if System.get_env("AT") == "boot", do: post("stats.test")
      Supervisor.start_link([], strategy: :one_for_one)
    end
    def pay do
      [{_, paid}] = :ets.lookup(:orders, :paid)
      if post("pay.test") == :ok, do: :ets.insert(:orders, {:paid, paid + 1}), else: :queued
    end
    def count, do: is_integer(:ets.update_counter(:orders, :paid, 1))
  end`,
  'test/test_helper.exs': 'ExUnit.start()',
  'test/shop_test.exs': 'defmodule ShopTest do\nuse ExUnit.Case\ntest "posts", do: assert(Shop.post("stats.test") == :error)\nend',
  'test/netsplit/shop.race.exs': ['pay', 'count']
    .map(
      (name) =>
        `race "${name}" do\nnodes 1\nsetup do\n:ets.insert(:orders, {:paid, 0})\nend\na Shop.${name}()\nobserve :ets.lookup(:orders, :paid)\nend\n`,
    )
    .join(''),
};

function enterNamespace() {
  const hosts = path.join(writeProject({ hosts: '127.0.0.1 localhost\n192.0.2.2 pay.test\n192.0.2.2 stats.test\n' }), 'hosts');
  const setUp = 'ip link set lo up && ip route add local 192.0.2.2 dev lo && mount --bind "$0" /etc/hosts && exec "$@"';
  const env = { ...process.env, NODE_TEST_CONTEXT: undefined, IN_NAMESPACE: '1' };
  const inside = (...command: string[]) => spawnSync('unshare', ['-rnm', 'sh', '-c', setUp, hosts, ...command], { env, encoding: 'utf8' });
  test('nothing reaches another machine', { skip: inside('true').status !== 0 && 'needs network namespaces' }, () => {
    const { status, stdout, stderr } = inside(process.execPath, process.argv[1]!);
    assert.equal(status, 0, stdout + stderr);
  });
}

async function defineTests() {
  const root = writeProject(project);
  const arrived = new Set<string | undefined>();
  const mock = createServer(({ url }, response) => arrived.add(url) && response.setHeader('connection', 'close').end()).listen(8080);
  await once(mock, 'listening');
  after(() => mock.close());
  beforeEach(() => arrived.clear());
  const run = async (AT: string, ...args: string[]) => {
    const { stdout, stderr } = await netsplit(root, [...args, '--format', 'events'], { env: { AT, MIX_ENV: 'test' } });
    const events = stdout.split('\n').flatMap((line) => (line ? JSON.parse(line) : []));
    const report = events.at(-1);
    assert.equal(report.type, 'report', stdout + stderr);
    const scenarios: { status: string; reason?: string; notes: string[] }[] = report.scenarios ?? report.drills[0].scenarios;
    return { scenarios, statuses: scenarios.map(({ status }) => status), blocked: events.filter(({ type }) => type === 'blocked') };
  };
  const race = ['race', '--no-crashes'];
  const drill = ['drill', '--scenario', 'boot', '--nodes', '2'];

  test('a race with a blocked call is inconclusive, and names the line and both flags', async () => {
    const { scenarios, statuses, blocked } = await run('', ...race);
    assert.deepEqual([statuses, [...arrived]], [['inconclusive', 'passed'], []]);
    assert.match(scenarios[0]?.reason ?? '', /from lib\/shop\.ex:2, .* --allow-host pay\.test:8080\. .* --ignore-host pay\.test:8080\.$/);
    assert.deepEqual(blocked, [{ type: 'blocked', host: 'pay.test:8080', from: 'lib/shop.ex:2' }]);
  });

  test('after a connection that was blocked while the configuration loaded, no race has a verdict', async () => {
    assert.deepEqual((await run('config', ...race, '--offline')).statuses, ['inconclusive', 'inconclusive']);
  });

  test('--allow-host opens one name of an address, and --ignore-host keeps the other blocked', async () => {
    const { statuses } = await run('boot', ...race, '--allow-host', 'pay.test', '--ignore-host', 'stats.test:8080');
    assert.deepEqual([statuses, [...arrived]], [['failed', 'passed'], ['/pay.test']]);
  });

  test("after a blocked boot, a drill gets a note, or is inconclusive if it has the user's calls", async () => {
    const [plain] = (await run('boot', ...drill)).scenarios;
    assert.notEqual(plain?.status, 'inconclusive');
    assert.match(plain?.notes.join() ?? '', /--allow-host stats\.test:8080/);
    const { statuses } = await run('boot', ...drill, '--observe', ':ets.tab2list(:orders)');
    assert.deepEqual([statuses, [...arrived]], [['inconclusive'], []]);
  });

  test('mix test is fenced, also while it loads runtime.exs', async (t) => {
    const lab = await openTestLab(root, { env: { AT: 'config' } });
    t.after(() => lab.close());
    const { status, output } = await lab.mixTest({ args: [] });
    assert.deepEqual([status, [...arrived]], [0, []], output);
    assert.deepEqual(lab.notices.join().match(/(?<=--allow-host )\S+(?=\.)/g), ['pay.test:8080', 'stats.test:8080']);
  });
}

if (process.env.IN_NAMESPACE) await defineTests();
else enterNamespace();
