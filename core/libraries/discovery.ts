/** Node discovery strategies: how each finds other nodes and builds their names. */

export interface Finder {
  readonly library: string;
  readonly mechanism: 'dns' | 'dns-srv' | 'kubernetes-api' | 'multicast' | 'hosts' | 'runners' | 'other';
  /** The name of the option that holds the lookup target, such as a DNS name or a selector. */
  readonly query?: string;
  /** The name of the option that holds the node name before `@`. If absent, the strategy uses the local node's. */
  readonly basename?: string;
  readonly namespace?: string;
  /** Whether the strategy connects to `basename@address` by default. */
  readonly byAddress?: true;
  readonly isForKubernetes?: true;
  /** Whether each node announces its own name, so that no setting says what is dialled. */
  readonly isAnnounced?: true;
}

const libcluster = { library: 'libcluster' } as const;
const kubernetes = { ...libcluster, isForKubernetes: true, query: 'service', basename: 'application_name' } as const;

export const dnsCluster = 'DNSCluster';
const dnsPoll = 'Cluster.Strategy.DNSPoll';
export const flame = { pool: 'FLAME.Pool', flyBackend: 'FLAME.FlyBackend' } as const;

/** The known discovery strategies, keyed by module name. */
export const finders: ReadonlyMap<string, Finder> = new Map<string, Finder>([
  [dnsCluster, { library: 'dns_cluster', mechanism: 'dns', query: 'query', byAddress: true }],
  [flame.flyBackend, { library: 'flame', mechanism: 'runners', byAddress: true }],
  [dnsPoll, { ...libcluster, mechanism: 'dns', query: 'query', basename: 'node_basename', byAddress: true }],
  ['Cluster.Strategy.Rancher', { ...libcluster, mechanism: 'other', basename: 'node_basename', byAddress: true }],
  ['Cluster.Strategy.Kubernetes.DNS', { ...kubernetes, mechanism: 'dns', byAddress: true }],
  ['Cluster.Strategy.Kubernetes.DNSSRV', { ...kubernetes, mechanism: 'dns-srv', namespace: 'namespace' }],
  [
    'Cluster.Strategy.Kubernetes',
    {
      ...kubernetes,
      mechanism: 'kubernetes-api',
      query: 'kubernetes_selector',
      basename: 'kubernetes_node_basename',
      namespace: 'kubernetes_namespace',
      byAddress: true,
    },
  ],
  ['Cluster.Strategy.Gossip', { ...libcluster, mechanism: 'multicast', isAnnounced: true }],
  ['LibclusterPostgres.Strategy', { ...libcluster, mechanism: 'other', isAnnounced: true }],
  ['Cluster.Strategy.Epmd', { ...libcluster, mechanism: 'hosts' }],
]);

export const ownDnsCluster: Finder = { library: 'a module of the project', mechanism: 'other', query: 'query' };

export const otherStrategy: Finder = { ...libcluster, mechanism: 'other' };
