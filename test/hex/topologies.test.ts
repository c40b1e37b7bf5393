/** Each discovery snippet forms a cluster from a real release, against stubs of DNS and of the platforms' APIs. No real platform is tried. */
import assert from 'node:assert/strict';
import { before, describe, type TestContext, test } from 'node:test';
import { keeperChild, keeperPiece } from '../../design/code/libcluster/discovery';
import { temporaryDirectory, writeProject } from '../support/lab';
import { findPostgres } from '../support/postgres';
import { expand, snippet, snippets } from '../support/snippets';
import { type Env, ipv4, ipv6, type Network, type Services, startNetwork, stubAddress, withNamespaces } from './namespaces/network';
import { buildRelease, compiledLibraries, mixNew } from './namespaces/release';
import type { Terminal } from './namespaces/terminal';

const inserted = (prefix: string, file = 'config/runtime.exs') => expand(snippet(prefix), file, {}, '/src/shop/');
const topologies = snippets.filter(({ body }) => body.join().includes('config :libcluster')).map(({ prefix }) => prefix);

const hosts = [1, 2];
const service = 'shop-headless.staging.svc.cluster.local';
const pod = (host: number) => `shop-${host - 1}.${service}`;
const pods = '/api/v1/namespaces/staging/pods?labelSelector=app=shop';
const services: Services = {
  namespace: 'staging',
  dns: {
    [service]: [...hosts.map(ipv4), ...hosts.map(pod)],
    ...Object.fromEntries([1, 2, 3].map((host) => [pod(host), [ipv4(host)]])),
    'shop.internal': hosts.map(ipv6),
    'database.internal': [ipv6(3)],
    'kubernetes.default.svc.cluster.local': [stubAddress],
  },
  api: {
    [pods]: { items: hosts.map((host) => ({ metadata: { namespace: 'staging' }, spec: {}, status: { podIP: ipv4(host) } })) },
    '/v1/health/service/shop?passing=true': hosts.map((host) => ({ Service: { Address: ipv4(host) } })),
  },
};

/** One release has every snippet, and the variable `SNIPPETS` selects some. */
const ifSelected = (prefix: string, code: string) =>
  `if "${prefix}" in String.split(System.get_env("SNIPPETS")) do\n${code}\nelse\n[]\nend`;

function projectFiles() {
  const children = [
    ...['libcluster-supervisor', 'dns-cluster'].map((prefix) => ifSelected(prefix, `[${inserted(prefix)}]`)),
    ifSelected('keeper', `[${keeperChild}]`),
    ifSelected('ra-config', '[Shop.Raft]'),
  ];
  return {
    ...Object.fromEntries([keeperPiece]),
    '.hosts.erlang': hosts.map((host) => `'${ipv4(host)}'.\n`).join(''),
    'config/runtime.exs': ['import Config', ...[...topologies, 'ra-config'].map((one) => ifSelected(one, inserted(one)))].join('\n'),
    'lib/shop/raft.ex': inserted('ra-cluster', 'lib/shop/raft.ex'),
    'lib/shop/application.ex': `defmodule Shop.Application do
      use Application
      def start(_type, _args), do: Supervisor.start_link(Enum.concat([${children}]), strategy: :one_for_one, max_restarts: 0)
    end`,
  };
}

/** The variables that a snippet's comment tells the user to set. */
function advisedIn(prefix: string, address: string): Env {
  const advice = inserted(prefix).matchAll(/\b(RELEASE_\w+|ERL_AFLAGS)=(?:"(.*?)"|([\w@<>]+))/g);
  return Object.fromEntries([...advice].map(([, name, quoted, plain]) => [name, quoted ?? plain?.replace(/<ip>|ADDRESS/, address)]));
}

const connected = (nodes: readonly Terminal[]) =>
  Promise.all(nodes.map((node) => node.until(`length(Node.list()) == ${nodes.length - 1}`)));

describe('discovery in a release', { ...withNamespaces, concurrency: 4 }, () => {
  let root = '';
  let release = '';
  before(() => {
    root = writeProject(projectFiles(), mixNew());
    release = buildRelease(root, ['ra', 'dns_cluster', 'libcluster', 'libcluster_consul', 'libcluster_postgres']);
  });

  const boot = (network: Network, host: number, SNIPPETS: string, env: Env = {}) =>
    network.start(host, `'${release}' start_iex`, root, {
      SNIPPETS,
      RELEASE_DISTRIBUTION: 'name',
      RELEASE_NODE: `shop@${ipv4(host)}`,
      ...env,
    });

  async function forms(t: TestContext, prefix: string, envOf: (host: number) => Env) {
    const network = await startNetwork(t, services);
    await connected(hosts.map((host) => boot(network, host, `${prefix} libcluster-supervisor`, envOf(host))));
  }

  test('the keeper outlasts a database that is down at boot and later, and discovery resumes', async (t) => {
    const network = await startNetwork(t, services);
    const asOwner = `setpriv --reuid 65534 --regid 65534 --clear-groups ${findPostgres()}`;
    const onServer = (command: string) => network.start(3, command, '/', { LC_ALL: 'C', PGDATA: '/run/data' });
    const startDatabase = () => onServer(`${asOwner}/postgres -F -h '*' -k ''`).prints(/ready to accept/);
    const login = { PGUSER: 'shop', PGDATABASE: 'postgres' };
    const routes = [{ PGHOST: ipv4(3) }, { PGHOST: 'database.internal', ECTO_IPV6: 'true' }];
    const nodes = hosts.map((host) => boot(network, host, 'libcluster-postgres keeper', { ...login, ...routes[host - 1] }));
    const supervisor = 'Process.whereis(MyApp.Cluster)';
    const failed = () => Promise.all(nodes.map((node) => node.until(`${supervisor} == nil`)));

    await onServer(`${asOwner}/initdb -N -A trust -U shop; echo 'host all all samenet trust' >>$PGDATA/pg_hba.conf`).succeeds();
    await Promise.all(nodes.map((node) => node.prints(/econnrefused/)));
    await startDatabase();
    await connected(nodes);

    // Whether a failed connection leaves the strategy idle depends on a race, so the test puts it in that state.
    const [first] = nodes as [Terminal];
    const strategy = `elem(hd(Supervisor.which_children(${supervisor})), 1)`;
    const idle = 'fn state -> Process.cancel_timer(state.meta.heartbeat_ref); put_in(state.meta.conn, nil) end';
    const replaced = `ref = Process.monitor(${strategy}); :sys.replace_state(${strategy}, ${idle}); receive do {:DOWN, ^ref, _, _, _} -> :ok end`;
    assert.equal(await first.evaluate(replaced), ':ok');

    await Promise.all([failed(), onServer(`${asOwner}/pg_ctl stop`).succeeds()]);
    assert.equal(await first.evaluate('Enum.map(Node.list(), &Node.disconnect/1)'), '[true]');
    await startDatabase();
    await connected(nodes);
  });

  test('the keeper reports and retries a strategy that crashes as it starts', async (t) => {
    const network = await startNetwork(t, { ...services, api: { [pods]: '<html>' } });
    const node = boot(network, 1, 'libcluster-kubernetes keeper');
    await node.prints(/discovery failed.*Jason.DecodeError.*discovery failed/s);
    await node.until('List.keymember?(Application.started_applications(), :shop, 0)');
  });

  for (const [name, error] of Object.entries({
    kubernetes: /request to kubernetes failed/,
    'kubernetes-dns': /lookup against .* failed/,
    consul: /request to Consul failed/,
  }))
    test(`the plain supervisor outlasts an outage with libcluster-${name}`, async (t) => {
      const network = await startNetwork(t, { ...services, dns: {}, api: {} });
      const node = boot(network, 1, `libcluster-${name} libcluster-supervisor`, { CONSUL_URL: `http://${stubAddress}:1` });
      await node.prints(error);
      await node.until('is_map(:sys.get_state(elem(hd(Supervisor.which_children(Shop.ClusterSupervisor)), 1)))');
    });

  for (const [prefix, env] of Object.entries({
    'libcluster-epmd': { CLUSTER_NODES: hosts.map((host) => `shop@${ipv4(host)}`).join() },
    'libcluster-erlang-hosts': {},
    'libcluster-gossip': { CLUSTER_SECRET: 'shared' },
    'libcluster-topology': { CLUSTER_DNS: service },
    'libcluster-kubernetes': {},
    'libcluster-kubernetes-dns': {},
    'libcluster-consul': { CONSUL_URL: `http://${stubAddress}` },
  }))
    test(`${prefix} forms a cluster`, (t) => forms(t, prefix, () => env));

  test('libcluster-kubernetes-dns-srv forms a cluster', (t) =>
    forms(t, 'libcluster-kubernetes-dns-srv', (host) => ({ RELEASE_NODE: `shop@${pod(host)}` })));

  for (const name of ['topology', 'dns-poll', 'kubernetes', 'kubernetes-dns', 'kubernetes-dns-srv', 'consul'])
    test(`libcluster-${name} keeps its connections when lookups fail, and loses a node that stops`, async (t) => {
      const network = await startNetwork(t, services);
      const hostOf = name === 'kubernetes-dns-srv' ? pod : ipv4;
      const envOf = (host: number) => ({ CLUSTER_DNS: service, CONSUL_URL: `http://${stubAddress}`, RELEASE_NODE: `shop@${hostOf(host)}` });
      const nodes = hosts.map((host) => boot(network, host, `libcluster-${name} libcluster-supervisor`, envOf(host))) as [Terminal];
      await connected(nodes);
      network.failLookups();
      // libcluster logs this after it has called the topology's `disconnect`.
      await Promise.any(nodes.map((node) => node.prints(/disconnected from/)));
      for (const node of nodes) assert.equal(await node.evaluate('length(Node.list())'), '1');
      await network.kill(2);
      await nodes[0].until('Node.list() == []');
    });

  for (const prefix of ['libcluster-topology', 'libcluster-dns-poll', 'dns-cluster'])
    test(`${prefix} forms a cluster over IPv6, with the variables of its comment`, (t) =>
      forms(t, prefix, (host) => ({ CLUSTER_DNS: 'shop.internal', DNS_CLUSTER_QUERY: 'shop.internal', ...advisedIn(prefix, ipv6(host)) })));

  test('libcluster-local-epmd connects the nodes of one host in development', async (t) => {
    const network = await startNetwork(t);
    const env = { SNIPPETS: 'libcluster-local-epmd', ERL_LIBS: compiledLibraries() };
    const start = 'Cluster.Supervisor.start_link([Config.Reader.read!("config/runtime.exs", env: :dev)[:libcluster][:topologies]])';
    const nodes = ['a', 'b'].map((name) => network.start(1, `iex --name ${name}@127.0.0.1 --cookie shop`, root, env));
    for (const node of nodes) assert.match(await node.evaluate(start), /^\{:ok, /);
    await connected(nodes);
  });

  const topologyOf = (key: string) => `Application.get_env(:libcluster, :topologies)[:shop]${key}`;

  test('libcluster-local-epmd leaves the strategy of a release alone', async (t) => {
    const node = boot(await startNetwork(t), 1, 'libcluster-epmd libcluster-local-epmd libcluster-supervisor');
    assert.equal(await node.evaluate(topologyOf('[:strategy]')), 'Cluster.Strategy.Epmd');
  });

  test('libcluster-gossip has the secret of its release, does not boot without one, and needs none in eval', async (t) => {
    const network = await startNetwork(t);
    const SNIPPETS = 'libcluster-gossip libcluster-supervisor';
    assert.equal(await boot(network, 1, SNIPPETS, { CLUSTER_SECRET: 'own' }).evaluate(topologyOf('[:config][:secret]')), '"own"');
    await boot(network, 2, SNIPPETS).prints(/could not fetch environment variable "CLUSTER_SECRET"/);
    await boot(network, 3, SNIPPETS, { CLUSTER_SECRET: '' }).prints(/CLUSTER_SECRET is empty/);
    const migration = network.start(1, `'${release}' eval 'IO.inspect(${topologyOf('')})'`, root, { SNIPPETS });
    assert.equal(await migration.succeeds(), 'nil\n');
  });

  test('ra-config and libcluster-topology agree on the members, whose data survives a full restart', async (t) => {
    const network = await startNetwork(t, services);
    const names = [1, 2, 3].map((host) => `shop@${pod(host)}`);
    const env = { CLUSTER_NODES: names.join(), RA_DATA_DIR: temporaryDirectory() };
    const selected = 'ra-config libcluster-topology libcluster-supervisor';
    const bootAll = () => names.map((RELEASE_NODE, index) => boot(network, index + 1, selected, { ...env, RELEASE_NODE })) as [Terminal];
    const nodes = bootAll();
    await connected(nodes);
    assert.match(await nodes[0].evaluate('Shop.Raft.form()'), /^\{:ok, .*, \[\]\}$/);
    await nodes[0].until('Shop.Raft.command(1, {:put, :seats, 10}) == {:ok, :ok}');
    await Promise.all([1, 2, 3].map(network.kill));
    await Promise.all(bootAll().map((node) => node.until('Shop.Raft.get(:seats) == {:ok, 10}')));
  });

  test('no topology starts a strategy in development or tests, on a node without a name', async (t) => {
    const network = await startNetwork(t);
    const script = `for prefix <- ~w(${topologies.join(' ')}), env <- [:dev, :test] do
      System.put_env("SNIPPETS", prefix)
      {:ok, pid} = Cluster.Supervisor.start_link([Config.Reader.read!("config/runtime.exs", env: env)[:libcluster][:topologies] || []])
      {_, %{active: 0}} = {prefix, Supervisor.count_children(pid)}
    end`;
    assert.equal(await network.start(1, `elixir -e '${script}'`, root, { ERL_LIBS: compiledLibraries() }).succeeds(), '');
  });
});
