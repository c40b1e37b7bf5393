/**
 * Contract: each textbook mistake that a new user pastes first has an error or a warning. Its textbook correction, and the result of
 * Netsplit's own first edit, have at most a hint. A sample with further mistakes names the findings that the edit leaves.
 */
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import path from 'node:path';
import test, { type TestContext } from 'node:test';
import { directory, netsplit } from '../cli/netsplit';
import { agentStore } from '../support/versioned-stores';

interface Sample {
  readonly rule: string;
  /** Set if the sample itself shows that its store is in the memory of one node. */
  readonly isInfo?: true;
  /** A package whose absence is a warning of its own. */
  readonly dependency?: string;
  readonly faulty: string;
  readonly corrected: readonly string[];
  readonly file?: string;
  /** The findings for further mistakes, which the edit leaves. */
  readonly left?: readonly string[];
  /** The same for a missing call, which only a project can show. */
  readonly leftInProject?: readonly string[];
}

const inModule = (code: string): string => `defmodule Depot.Sample do\n${code.replace(/^\n/, '').replace(/^ {4}/gm, '')}\nend\n`;
const inConfig = (code: string): string => `import Config\n\n${code.replace(/^\n/, '').replace(/^ {6}/gm, '')}\n`;

const majority = `
      defp has_majority?(size, reachable) do
        reachable >= div(size, 2) + 1
      end`;

const election = `
      def choose_leader do
        if leader_down? do
          become_leader()
        end
      end`;

const correctedElections = [
  `
      def choose_leader(size, reachable) do
        if leader_down? and has_majority?(size, reachable) do
          become_leader()
        end
      end\n${majority}`,
  `
      def choose_leader(size) do
        members = [node() | Node.list()]
        reachable = length(members)

        if leader_down? and has_majority?(size, reachable) do
          become_leader()
        end
      end\n${majority}`,
];

const storedRole = `

      defp leader_down?, do: Node.ping(:persistent_term.get(:leader)) == :pang
      defp become_leader, do: :persistent_term.put(:leader, node())`;
const withStoredRole = (code: string): string => inModule(code.replace('leader_down?', 'leader_down?()') + storedRole);

const counter: Sample = {
  rule: 'kv-get-then-put',
  faulty: inModule(`
      def take_one(item) do
        left = Depot.Store.get(item)
        Depot.Store.put(item, left - 1)
      end`),
  corrected: [
    inModule(`
      def take_one(item) do
        case Depot.Store.get_with_version(item) do
          {:ok, left, seen} ->
            case Depot.Store.put_if_version(item, left - 1, seen) do
              :ok -> :ok
              {:error, :version_mismatch} -> take_one(item)
            end
        end
      end`),
  ],
};

const basket = (start: string, add: string, more = ''): string =>
  inModule(`
      use GenServer
      alias DeltaCrdt.{AWLWWMap}

      def start_link(owner), do: GenServer.start_link(__MODULE__, owner)

      def init(owner) do
        {:ok, items} = ${start}
        {:ok, %{owner: owner, items: items}}
      end

      def handle_call({:add, sku, count}, _from, state) do
        ${add}
        {:reply, :ok, state}
      end${more}`);

const joinReplicas = `

      def handle_call({:join, replicas}, _from, state) do
        {:reply, DeltaCrdt.set_neighbours(state.items, replicas), state}
      end`;

const samples: Readonly<Record<string, Sample>> = {
  'an election': { rule: 'election-without-quorum', faulty: inModule(election), corrected: correctedElections.map(inModule) },
  'an election without its module': { rule: 'election-without-quorum', faulty: election, corrected: correctedElections },
  'an election with its helpers': {
    rule: 'election-without-quorum',
    faulty: withStoredRole(election),
    corrected: correctedElections.map(withStoredRole),
  },
  'a lease': {
    rule: 'clock-wall-lease',
    faulty: inModule(`
      def held?(lease) do
        now = System.system_time(:millisecond)
        now < lease.expiry
      end`),
    corrected: [
      inModule(`
      def held?(lease) do
        now = System.monotonic_time(:millisecond)
        now < lease.expiry_monotonic
      end`),
    ],
  },
  'a quorum': {
    rule: 'quorum-half-is-not-majority',
    faulty: 'quorum = div(node_count, 2)\n',
    corrected: ['quorum = div(node_count, 2) + 1\n'],
  },
  'a counter': counter,
  'a counter beside its store': {
    ...counter,
    isInfo: true,
    faulty: counter.faulty + agentStore,
    corrected: counter.corrected.map((code) => code + agentStore),
  },
  'a counter CRDT that does not exist': {
    // `:decrement` has no edit, because the counter's readers must change too.
    left: ['error crdt-unknown-type-or-op'],
    leftInProject: ['info crdt-one-way-neighbours'],
    rule: 'crdt-unknown-type-or-op',
    faulty: inModule(`
      def count_down do
        {:ok, tally} = DeltaCrdt.start_link(DeltaCrdt.PNCounter)
        DeltaCrdt.mutate(tally, :decrement)
      end`),
    corrected: [
      inModule(`
      def publish(tally, own_count), do: DeltaCrdt.put(tally, {:taken, node()}, own_count)
      def total(tally), do: tally |> DeltaCrdt.to_map() |> Map.values() |> Enum.sum()`),
    ],
  },
  'a cart': {
    leftInProject: ['info crdt-one-way-neighbours'],
    rule: 'crdt-unknown-type-or-op',
    faulty: basket('AWLWWMap.start_link()', 'DeltaCrdt.mutate(state.items, :add, [sku, count])'),
    corrected: [basket('DeltaCrdt.start_link(AWLWWMap, max_sync_size: :infinite)', 'DeltaCrdt.put(state.items, sku, count)', joinReplicas)],
  },
  'a Raft cluster': {
    dependency: '{:ra, "~> 3.1"}',
    leftInProject: ['info ra-start-without-system'],
    rule: 'ra-start-cluster-signature',
    faulty: inModule(`
      def form(members) do
        :ra.start_cluster(:stock, {:module, Depot.Machine, %{}}, members)
      end`),
    corrected: [
      inModule(`
      def form(members) do
        :ra_system.start_default()
        :ra.start_cluster(:default, :stock, {:module, Depot.Machine, %{}}, members)
      end`),
    ],
  },
  'the settings of Partisan': {
    rule: 'partisan-unknown-config',
    file: 'config/config.exs',
    faulty: inConfig(`
      config :partisan,
        peer_service: Partisan.PeerService.HyParView,
        active_max_size: 5,
        passive_max_size: 25`),
    corrected: [
      inConfig(`
      config :partisan,
        peer_service_manager: :partisan_hyparview_peer_service_manager,
        hyparview: [active_max_size: 5, passive_max_size: 25]`),
    ],
  },
};

/** The files of `mix new --sup depot`, without their comments. */
const newProject = (dependencies = '', children = '') => ({
  'mix.exs': `defmodule Depot.MixProject do
  use Mix.Project

  def project do
    [app: :depot, version: "0.1.0", elixir: "~> 1.14", start_permanent: Mix.env() == :prod, deps: deps()]
  end

  def application do
    [extra_applications: [:logger], mod: {Depot.Application, []}]
  end

  defp deps do
    [${dependencies}]
  end
end
`,
  'lib/depot.ex': 'defmodule Depot do\n  def hello, do: :world\nend\n',
  'lib/depot/application.ex': `defmodule Depot.Application do
  use Application

  @impl true
  def start(_type, _args) do
    children = [${children}]

    opts = [strategy: :one_for_one, name: Depot.Supervisor]
    Supervisor.start_link(children, opts)
  end
end
`,
});

interface Finding {
  readonly rule: string;
  readonly severity: string;
  readonly fix?: unknown;
  readonly suggestions?: readonly unknown[];
  readonly path: string;
  readonly range: { readonly start: { readonly line: number } };
}

/** Returns the findings that are more than a hint. */
async function findingsIn(cwd: string): Promise<readonly Finding[]> {
  const { findings } = JSON.parse((await netsplit(['check', '--format', 'json', '--no-cache', '.'], { cwd })).stdout);
  return findings.filter(({ severity }: Finding) => severity !== 'hint');
}

async function assertQuiet(cwd: string, file: string, except: readonly string[] = []): Promise<void> {
  const found = (await findingsIn(cwd)).map(({ severity, rule }) => `${severity} ${rule}`);
  assert.deepEqual(found, except, `${found.join(', ')} in\n${readFileSync(path.join(cwd, file), 'utf8')}`);
}

/** Asserts that the rule has a finding as grave as expected. Applies the first edit of each of its findings, and returns the folder. */
async function findAndFix(t: TestContext, files: Readonly<Record<string, string>>, rule: string, isInfo = false): Promise<string> {
  const cwd = directory(t, files);
  const own = async () => (await findingsIn(cwd)).filter((finding) => finding.rule === rule);
  const found = await own();
  assert.ok(found.some(({ severity }) => (isInfo ? severity === 'info' : severity === 'error' || severity === 'warning')));
  for (const _ of found) {
    const next = (await own()).find(({ fix, suggestions }) => fix || suggestions?.length);
    if (!next) break;
    const { stderr, status } = await netsplit(['check', '--apply-suggestion', `${next.path}:${next.range.start.line}`, '--choice', '1'], {
      cwd,
    });
    assert.equal(status, 0, stderr);
  }
  return cwd;
}

for (const [name, { rule, faulty, isInfo, corrected, dependency, left = [], leftInProject = [], file = 'lib/sample.ex' }] of Object.entries(
  samples,
)) {
  for (const [where, others] of Object.entries({ 'a lone file': {}, 'a new project': newProject(dependency) })) {
    test(`${name} in ${where} is reported, and its edit fixes it`, async (t) => {
      const expected = 'mix.exs' in others ? [...leftInProject, ...left] : left;
      await assertQuiet(await findAndFix(t, { ...others, [file]: faulty }, rule, isInfo), file, expected);
    });

    test(`${name} in ${where} is quiet once corrected by hand`, async (t) => {
      for (const code of corrected) await assertQuiet(directory(t, { ...others, [file]: code }), file);
    });
  }
}

test('an election by a `:global` name is reported', async (t) => {
  const code = inModule(`${election.replace('leader_down?', 'leader_down?()')}

      defp leader_down?, do: :global.whereis_name(:leader) == :undefined
      defp become_leader, do: :global.register_name(:leader, self())`);
  for (const others of [{}, newProject()]) {
    const found = await findingsIn(directory(t, { ...others, 'lib/sample.ex': code }));
    assert.equal(found.find(({ rule }) => rule === 'election-without-quorum')?.severity, 'warning');
  }
});

test('a valid libcluster topology is reported only in a project that lacks the package and the supervisor', async (t) => {
  const file = 'config/config.exs';
  const config = {
    [file]: inConfig(`
      config :libcluster,
        topologies: [
          pods: [
            strategy: Cluster.Strategy.Kubernetes,
            config: [mode: :dns, kubernetes_node_basename: "depot", kubernetes_selector: "app=depot", polling_interval: 5_000]
          ]
        ]`),
  };
  const supervisor = '{Cluster.Supervisor, [Application.fetch_env!(:libcluster, :topologies)]}';
  await assertQuiet(directory(t, config), file);
  await assertQuiet(directory(t, { ...newProject('{:libcluster, "~> 3.5"}', supervisor), ...config }), file);
  await assertQuiet(await findAndFix(t, { ...newProject(), ...config }, 'libcluster-supervisor-wiring'), file);
});
