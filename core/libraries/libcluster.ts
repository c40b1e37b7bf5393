/** libcluster 3 and libcluster_postgres: strategies, configuration keys, and common mistakes in both. */
import type { Packages } from './library';

/** The `config:` keys that a strategy reads. The strategy ignores all other keys. */
export interface Strategy {
  readonly required: readonly string[];
  readonly optional: readonly string[];
  /** The strategy's behaviour at startup if a required key is missing. */
  readonly without: 'crash' | 'nothing';
  /** The allowed values per key. Any other value crashes the strategy. */
  readonly values?: Readonly<Record<string, readonly string[]>>;
  /** Maps a wrong key (copied from another strategy, another version or the docs) to the key that this strategy reads. */
  readonly renamed: Readonly<Record<string, string>>;
  /** The package that provides the strategy, if not libcluster. */
  readonly package?: string;
  /** A key that the strategy discards. One of the `instead` keys is needed in its place. */
  readonly discarded?: { readonly key: string; readonly instead: readonly string[]; readonly advice: string };
}

const intervalKeyCorrections = {
  poll_interval: 'polling_interval',
  polling_timeout: 'polling_interval',
  interval: 'polling_interval',
} as const;

/** Maps wrong keys to the correct ones, for the strategies that use a Kubernetes headless service. */
const headlessKeyCorrections = {
  ...intervalKeyCorrections,
  service_name: 'service',
  kubernetes_service_name: 'service',
  app_name: 'application_name',
  node_basename: 'application_name',
  kubernetes_node_basename: 'application_name',
} as const;

/** libcluster's built-in strategies, keyed by full module name. */
export const strategies: ReadonlyMap<string, Strategy> = new Map<string, Strategy>([
  [
    'Cluster.Strategy.Epmd',
    {
      required: ['hosts'],
      optional: ['timeout'],
      without: 'nothing',
      renamed: {
        nodes: 'hosts',
        host: 'hosts',
        node_list: 'hosts',
        polling_interval: 'timeout',
        poll_interval: 'timeout',
        interval: 'timeout',
      },
    },
  ],
  ['Cluster.Strategy.LocalEpmd', { required: [], optional: [], without: 'nothing', renamed: {} }],
  [
    'Cluster.Strategy.ErlangHosts',
    { required: [], optional: ['timeout'], without: 'nothing', renamed: { polling_interval: 'timeout', poll_interval: 'timeout' } },
  ],
  [
    'Cluster.Strategy.Gossip',
    {
      required: [],
      optional: ['port', 'if_addr', 'multicast_if', 'multicast_addr', 'multicast_ttl', 'secret', 'broadcast_only'],
      without: 'nothing',
      renamed: { multicast_address: 'multicast_addr', multicast_interface: 'multicast_if', ttl: 'multicast_ttl', password: 'secret' },
    },
  ],
  [
    'Cluster.Strategy.DNSPoll',
    {
      required: ['query', 'node_basename'],
      optional: ['polling_interval', 'resolver'],
      without: 'crash',
      renamed: {
        ...intervalKeyCorrections,
        dns_query: 'query',
        basename: 'node_basename',
        node_name: 'node_basename',
        app_name: 'node_basename',
        application_name: 'node_basename',
        kubernetes_node_basename: 'node_basename',
      },
    },
  ],
  [
    'Cluster.Strategy.Kubernetes',
    {
      required: ['kubernetes_node_basename', 'kubernetes_selector'],
      optional: [
        'mode',
        'kubernetes_namespace',
        'kubernetes_ip_lookup_mode',
        'kubernetes_service_name',
        'kubernetes_cluster_name',
        'kubernetes_master',
        'kubernetes_service_account_path',
        'kubernetes_use_cached_resources',
        'polling_interval',
      ],
      without: 'crash',
      values: { mode: ['ip', 'dns', 'hostname'], kubernetes_ip_lookup_mode: ['endpoints', 'pods'] },
      renamed: {
        ...intervalKeyCorrections,
        node_basename: 'kubernetes_node_basename',
        basename: 'kubernetes_node_basename',
        application_name: 'kubernetes_node_basename',
        selector: 'kubernetes_selector',
        kubernetes_label_selector: 'kubernetes_selector',
        namespace: 'kubernetes_namespace',
        service: 'kubernetes_service_name',
        service_name: 'kubernetes_service_name',
        ip_lookup_mode: 'kubernetes_ip_lookup_mode',
        kubernetes_mode: 'mode',
      },
    },
  ],
  [
    'Cluster.Strategy.Kubernetes.DNS',
    {
      required: ['service', 'application_name'],
      optional: ['polling_interval', 'resolver'],
      without: 'crash',
      renamed: {
        ...headlessKeyCorrections,
      },
    },
  ],
  [
    'Cluster.Strategy.Kubernetes.DNSSRV',
    {
      required: ['service', 'application_name', 'namespace'],
      optional: ['polling_interval', 'resolver'],
      without: 'crash',
      renamed: {
        ...headlessKeyCorrections,
        kubernetes_namespace: 'namespace',
      },
    },
  ],
  [
    'Cluster.Strategy.Rancher',
    {
      required: ['node_basename'],
      optional: ['polling_interval'],
      without: 'crash',
      renamed: { ...intervalKeyCorrections, basename: 'node_basename', application_name: 'node_basename' },
    },
  ],
]);

const postgresConnectionKeys = ['hostname', 'username', 'password', 'database', 'port'];

const postgresStrategy: Strategy = {
  package: 'libcluster_postgres',
  required: [],
  optional: [
    ...postgresConnectionKeys,
    ...'ssl ssl_opts socket socket_dir socket_options parameters channel_name heartbeat_interval'.split(' '),
  ],
  without: 'crash',
  renamed: { host: 'hostname', user: 'username', channel: 'channel_name' },
  discarded: {
    key: 'url',
    instead: ['hostname', 'socket', 'socket_dir', 'database'],
    advice: 'Pass `hostname`, `port`, `username`, `password` and `database` instead.',
  },
};

/** Looks up a strategy of libcluster or libcluster_postgres. Before 0.2, the latter requires all connection options. */
export function strategyNamed(name: string, exactVersionOf: (name: string) => string | undefined): Strategy | undefined {
  if (name !== 'LibclusterPostgres.Strategy') return strategies.get(name);
  return exactVersionOf('libcluster_postgres')?.startsWith('0.1.')
    ? { ...postgresStrategy, required: postgresConnectionKeys }
    : postgresStrategy;
}

/** The topology keys that libcluster reads. It ignores all others. */
export const topologyKeys: readonly string[] = ['strategy', 'config', 'connect', 'disconnect', 'list_nodes'];

/** Before this version, libcluster also passes this topology key to its supervisor. */
export const retiredTopologyKey = { name: 'child_spec', removedIn: '3.0' };

/** Strategies of other packages that live in libcluster's namespace. */
export const foreignStrategies: ReadonlySet<string> = new Set(['Cluster.Strategy.Consul']);

const packageByForeignStrategy: ReadonlyMap<string, string> = new Map([
  ['Cluster.Strategy.Consul', 'libcluster_consul'],
  ['ClusterEC2.Strategy.Tags', 'libcluster_ec2'],
  ['LibclusterPostgres.Strategy', 'libcluster_postgres'],
]);

/** The package that defines a strategy, if it is known. */
export const packageOfStrategy = (name: string): string | undefined =>
  packageByForeignStrategy.get(name) ?? (strategies.has(name) ? 'libcluster' : undefined);

/** The packages of which a strategy needs more than the usual version. Before 3.6.1, a packet from the network can stop the VM. */
export const requirementsByStrategy: ReadonlyMap<string, Readonly<Record<string, string>>> = new Map([
  ['Cluster.Strategy.Gossip', { libcluster: '~> 3.6 and >= 3.6.1' }],
]);

/** Maps strategy names that never existed to the real strategy that was probably meant. */
export const inventedStrategies: ReadonlyMap<string, string> = new Map([
  ['Cluster.Strategy.DNS', 'Cluster.Strategy.DNSPoll'],
  ['Cluster.Strategy.Dns', 'Cluster.Strategy.DNSPoll'],
  ['Cluster.Strategy.DNSPolling', 'Cluster.Strategy.DNSPoll'],
  ['Cluster.Strategy.DNSSRV', 'Cluster.Strategy.Kubernetes.DNSSRV'],
  ['Cluster.Strategy.KubernetesDNS', 'Cluster.Strategy.Kubernetes.DNS'],
  ['Cluster.Strategy.KubernetesDns', 'Cluster.Strategy.Kubernetes.DNS'],
  ['Cluster.Strategy.KubernetesDNSSRV', 'Cluster.Strategy.Kubernetes.DNSSRV'],
  ['Cluster.Strategy.Kubernetes.SRV', 'Cluster.Strategy.Kubernetes.DNSSRV'],
  ['Cluster.Strategy.Kubernetes.Endpoints', 'Cluster.Strategy.Kubernetes'],
  ['Cluster.Strategy.Kubernetes.API', 'Cluster.Strategy.Kubernetes'],
  ['Cluster.Strategy.K8s', 'Cluster.Strategy.Kubernetes'],
  ['Cluster.Strategy.EC2', 'ClusterEC2.Strategy.Tags'],
  ['Cluster.Strategy.Static', 'Cluster.Strategy.Epmd'],
  ['Cluster.Strategy.StaticNodes', 'Cluster.Strategy.Epmd'],
  ['Cluster.Strategy.Multicast', 'Cluster.Strategy.Gossip'],
  ['Cluster.Strategy.UDP', 'Cluster.Strategy.Gossip'],
]);

/** The arities of functions that a topology may name as `connect`, `disconnect` or `list_nodes`, by module. */
export const connectionFunctions: Readonly<Record<string, Readonly<Record<string, readonly number[]>>>> = {
  ':net_kernel': { connect_node: [1], hidden_connect_node: [1], disconnect: [1], async_disconnect: [1], nodes_info: [0] },
  ':erlang': { disconnect_node: [1], nodes: [0, 1, 2], node: [0, 1], monitor_node: [2, 3], setnode: [2, 3] },
  ':partisan': { join: [1], leave: [0], disconnect_node: [1], nodes: [0, 1], is_connected: [1, 2] },
  ':partisan_peer_service': { join: [1], sync_join: [1], leave: [0, 1], members: [0], update_members: [1] },
  Node: { connect: [1], disconnect: [1], list: [0, 1, 2] },
};

export const packages: Packages = {
  libcluster: { cluster: true, discovery: 'by topologies', version: '3.5.0', exportsSince: '3.2.0', requirement: '~> 3.3' },
  libcluster_postgres: { cluster: true, discovery: 'by topologies', version: '0.2.0', requirement: '~> 0.2' },
  libcluster_consul: { cluster: true, discovery: 'by topologies', service: 'etcd', requirement: '~> 1.1' },
  libcluster_ec2: { cluster: true, discovery: 'by topologies', requirement: '~> 0.6' },
  'libcluster_*': { cluster: true, discovery: 'by topologies' },
};

/** The Kubernetes resource that each `kubernetes_ip_lookup_mode` lists, and its API group if that is not the core group. */
export const resourceByLookupMode: ReadonlyMap<string | undefined, { readonly resource: string; readonly group?: string }> = new Map([
  ['pods', { resource: 'pods' }],
  ['endpoints', { resource: 'endpoints' }],
  ['endpoint_slices', { resource: 'endpointslices', group: 'discovery.k8s.io' }],
]);

export const baseNames: readonly string[] = ['node_basename', 'kubernetes_node_basename', 'application_name'];

/** Matches strategies that disconnect a node as soon as one DNS response omits it. */
export const pruning = /^Cluster\.Strategy\.(?:DNSPoll|Kubernetes\.DNS|Kubernetes\.DNSSRV)$/;

export function isStrategy(module: string): boolean {
  if (/(?:^|\.)Cluster\.Strategy\.|^(?:ClusterEC2|Libcluster\w*|ClusterECS)\./.test(module)) return true;
  return (
    /cluster/i.test(module) && /\.(?:Epmd|LocalEpmd|ErlangHosts|Gossip|DNSPoll|DNSSRV|KubernetesDNS|Kubernetes|DNS|Rancher)$/.test(module)
  );
}

/** A topology's MFA options: the number of arguments that libcluster appends to each, and its default. */
export const functionKeys = [
  { key: 'connect', appended: 1, usual: '{:net_kernel, :connect_node, []}' },
  { key: 'disconnect', appended: 1, usual: '{:erlang, :disconnect_node, []}' },
  { key: 'listNodes', appended: 0, usual: '{:erlang, :nodes, [:connected]}' },
] as const;

export const application = 'libcluster';
export const namespace = 'Cluster';
export const supervisor = 'Cluster.Supervisor';
export const topologyWords = /topolog|strategy|Cluster/;
export const byHosts = /\.Epmd$/;

export const strategyBehaviour = 'Cluster.Strategy';
export const gossip = 'Cluster.Strategy.Gossip';

/**
 * The notification channel of libcluster_postgres, which defaults to the cookie unless `option` is set. `limit` is its maximum length in
 * bytes. Versions before `quotedSince` pass it to `NOTIFY` unquoted.
 */
export const postgresChannel = {
  package: 'libcluster_postgres',
  strategy: 'LibclusterPostgres.Strategy',
  option: 'channel_name',
  limit: 63,
  quotedSince: '0.2.0',
} as const;

/** The option that selects IPv6, the first libcluster_postgres that passes it on, and the variable with which Phoenix sets it for a Repo. */
export const postgresSocket = { option: 'socket_options', passedSince: '0.1.3', phoenixSwitch: 'ECTO_IPV6' } as const;

export const shortStrategy = (module: string): string => module.replace(/^Cluster\.Strategy\./, '');
