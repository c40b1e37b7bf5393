/** `netsplit drill --from-tests` on an umbrella without Hex, with one store of each kind. */
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { readdirSync, readFileSync } from 'node:fs';
import { type AddressInfo, createServer } from 'node:net';
import test from 'node:test';
import { directorySnapshot, mixExs, temporaryDirectory, writeProject } from '../support/lab';
import { descendantsOf, untilEnded } from '../support/lab-cli';
import { netsplit } from '../support/race';
import { recentPath, skipRecent } from '../support/recent-elixir';
import { twoNodesProject } from '../support/two-nodes-project';

const [source = '', tests = ''] = ['shop.ex', 'shop_test.exs'].map((name) => readFileSync(`test/lab/two-nodes/${name}`, 'utf8'));
const lineOf = (text: string, part: string) => text.split('\n').findIndex((line) => line.includes(part)) + 1;
const paths = 'build_path: "../../_build", config_path: "../../config/config.exs", deps_path: "../../deps"';

const root = writeProject({
  'mix.exs': 'defmodule Umbrella do\n use Mix.Project\n def project, do: [apps_path: "apps", consolidate_protocols: false]\nend\n',
  'config/config.exs': 'import Config\n',
  'config/prod.exs': 'import Config\nconfig :stash,\n  backend: Stash.Redis\n',
  'vendor/stash/mix.exs': mixExs('stash'),
  'vendor/stash/lib/stash.ex': `defmodule Stash do
    def start_link(name), do: Agent.start_link(fn -> :ets.new(name, []) end, name: name)
    def put(name, key, value), do: Agent.get(name, &:ets.insert(&1, {key, value}))
    def get(name, key), do: Agent.get(name, &:ets.lookup(&1, key))
  end`,
  'apps/shop/mix.exs': mixExs('shop', {
    project: `${paths}, deps: [{:stash, path: "../../vendor/stash"}]`,
    application: 'mod: {Shop, []}',
  }),
  'apps/shop/lib/shop.ex': source,
  'apps/shop/test/shop_test.exs': tests,
  'apps/shop/test/test_helper.exs': `defmodule Source do
      def get(key), do: Agent.get(__MODULE__, & &1[key])
      def put(key, value), do: Agent.update(__MODULE__, &Map.put(&1, key, value))
    end
    Agent.start_link(&Map.new/0, name: Source)
    Application.put_env(:shop, :source, Source)
    ExUnit.start()`,
  'apps/till/mix.exs': mixExs('till', { project: `${paths}, deps: [{:shop, in_umbrella: true}]` }),
  'apps/till/lib/till.ex': `defmodule Till do
    def report(port), do: :gen_tcp.connect({127, 0, 0, 1}, port, [])
    def check(user), do: if(Shop.redeem(user) == [], do: Application.stop(:shop) && false, else: true)
  end`,
  'apps/till/test/test_helper.exs': 'ExUnit.start(exclude: if(System.get_env("TILL_PORT"), do: [], else: [:test]))',
  'apps/till/test/till_test.exs': `defmodule TillTest do
    use ExUnit.Case
    test "connects" do
      Shop.issue("cy")
      Till.report(String.to_integer(System.get_env("TILL_PORT")))
      assert [_] = Shop.redeem("cy")
    end
    test "stops", do: assert(Shop.issue("di") && Till.check("di"))
  end`,
});

interface Report {
  readonly findings: readonly {
    rule: string;
    severity: string;
    message: string;
    twoNodes: { line: number; oracle: string; use: string; store: { name: string } };
  }[];
  readonly stores: readonly { name: string; status: string; declared?: { line: number } }[];
  readonly tests: Record<'failing' | 'inconclusive', readonly { name: string; reason: string }[]>;
}

async function drill(status: number, args: readonly string[], env = {}) {
  const run = await netsplit(root, ['drill', '--from-tests', '--format', 'json', ...args], { env });
  assert.equal(run.status, status, run.stdout + run.stderr);
  return { ...(JSON.parse(run.stdout) as Report), text: run.stdout };
}

test('each node-local store is reported once at its write, other stores are listed, and no user file changes', async () => {
  const [before, home] = [directorySnapshot(root), temporaryDirectory()];
  const report = await drill(1, [], { HOME: home });
  const found = new Map(report.findings.map(({ twoNodes }) => [twoNodes.store.name, twoNodes]));
  assert.deepEqual(
    report.findings.map(({ twoNodes }) => `${twoNodes.line} ${twoNodes.store.name}`),
    source.split('\n').flatMap((line, index) => (line.includes(' # ') ? [`${index + 1} ${line.split(' # ')[1]}`] : [])),
    JSON.stringify([report.stores, report.tests], undefined, 1),
  );
  assert.deepEqual(report.stores.flatMap(({ name, status }) => (status === 'failed' ? [] : [`${status}: ${name}`])).sort(), [
    'inconclusive: the ETS table :quota',
    'local: the ETS table :rates',
    'not-crossed: the ETS table :seats',
    'passed: the ETS table :synced',
  ]);
  assert.equal(found.get('the process Shop.Board')?.oracle, 'repeated-read');
  assert.equal(found.get('the ETS table :prices')?.use, 'cache');
  assert.equal(found.get('the :counters array of shop.ex')?.use, 'limit');
  assert.equal(report.stores.find(({ name }) => name.endsWith('Shop.Rooms'))?.declared?.line, lineOf(source, 'name: Shop.Rooms'));
  assert.deepEqual(
    report.tests.failing.map(({ name }) => name),
    ['broken on one node'],
  );
  const doubted = report.findings.filter(({ severity }) => severity !== 'error');
  assert.deepEqual(
    doubted.map(({ message }) => /another backend: see (\S+)\.$/.exec(message)?.[1]),
    ['config/prod.exs:2'],
  );
  assert.doesNotMatch(report.text, /hunter2/);
  assert.deepEqual(directorySnapshot(root), before);
  assert.ok(!readdirSync(home).includes('.erlang.cookie'));
});

test('a rolling deploy loses the state of a global process', async () => {
  const { findings } = await drill(1, ['--scenario', 'rolling', `apps/shop/test/shop_test.exs:${lineOf(tests, 'a global process')}`]);
  assert.deepEqual(
    findings.map(({ rule, twoNodes }) => `${rule} ${twoNodes.store.name}`),
    ['drill-state-lost-at-deploy the global process :cart'],
  );
});

test('a test is inconclusive if the fence blocks it or the application stops', async (context) => {
  let connections = 0;
  const listener = createServer((socket) => {
    connections++;
    socket.destroy();
  }).listen(0, '127.0.0.1');
  context.after(() => listener.close());
  await once(listener, 'listening');
  const { port } = listener.address() as AddressInfo;
  const report = await drill(0, ['--offline', 'apps/till/test'], { TILL_PORT: String(port) });
  assert.deepEqual(report.tests.inconclusive.map(({ reason }) => reason.replace(/ from \S+,|\. Stub .*/g, '')).sort(), [
    'the application stopped during the test',
    `the application tried to connect to 127.0.0.1:${port} and the fence stopped it`,
  ]);
  assert.equal(connections, 0);
});

test('--fix applies the edit from check once the test passes with it on two nodes', async () => {
  const project = writeProject({
    ...twoNodesProject,
    'lib/admin.ex': 'defmodule Shop.Admin do\n  def reset, do: Shop.Plans.rename(1, "")\nend\n',
  });
  const { stdout, stderr } = await netsplit(project, ['drill', '--from-tests', '--fix', 'test/plans_test.exs']);
  assert.match(stdout, /test\/plans_test\.exs:4 passes on two nodes/, stdout + stderr);
  assert.match(stdout, /passes this drill and your tests.*\n +1 caller never ran with the edit: `Shop.Admin.reset\/0` \(lib\/admin.ex:2\)/);
  assert.match(stdout, /Conflict at lib\/plans\.ex:\d+: The other nodes get this change later/);
  assert.match(readFileSync(`${project}/lib/plans.ex`, 'utf8'), /Node\.list/);
});

test('Ctrl-C between two tests keeps the findings so far, and ends both nodes', async () => {
  let processes: readonly number[] = [];
  const { status, stdout } = await netsplit(root, ['drill', '--from-tests', '--format', 'events'], {
    onOutput: (text, child) => {
      if (processes.length > 0 || !/"finished":3/.test(text)) return;
      processes = descendantsOf(child.pid ?? 0);
      child.kill('SIGINT');
    },
  });
  assert.equal(status, 1, stdout);
  assert.match(stdout, /drill-state-on-one-node.*"stopped":"interrupted"/);
  await untilEnded(processes);
});

test('parameterized tests are judged per parameter set, and their regexes work on the other node', { skip: skipRecent }, async () => {
  const project = writeProject({
    'mix.exs': mixExs('shop', { application: 'mod: {Shop, []}' }),
    'lib/shop.ex': `defmodule Shop do
      def start(_, _), do: :ets.new(:codes, [:named_table, :public]) && Supervisor.start_link([], strategy: :one_for_one)
      def issue(code), do: :ets.insert(:codes, {code})
      def known?(code, format), do: code =~ format and code =~ Application.get_env(:shop, :format) and :ets.member(:codes, code)
    end`,
    'test/test_helper.exs': 'ExUnit.start()',
    'test/shop_test.exs': `defmodule ShopTest do
      use ExUnit.Case, parameterize: [%{typed: "abc", known: true}, %{typed: "xyz", known: false}]
      test "known", %{typed: typed, known: known} do
        Application.put_env(:shop, :format, ~r/[a-z]/)
        Shop.issue("abc")
        assert Shop.known?(typed, ~r/.../) == known
      end
    end`,
  });
  const { stdout, stderr } = await netsplit(project, ['drill', '--from-tests'], { env: { PATH: recentPath } });
  assert.match(stdout, /drill-state-on-one-node/, stdout + stderr);
});
