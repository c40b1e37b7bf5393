/** Generates fake output of the doctor's probe, for a cluster that is healthy except for a test's overrides. */

export const [a, b, c] = ['shop@10.0.0.1', 'shop@10.0.0.2', 'shop@10.0.0.3'] as const;

/** Overrides, keyed by probe section. An object is merged into the healthy value, and `'timeout'` marks a section that timed out. */
export type ProbeOverrides = Record<string, unknown>;

export const frozenNodeOverrides: ProbeOverrides = Object.fromEntries(
  ['distribution', 'epmd', 'settings', 'limits', 'load', 'processes', 'applications', 'clock', 'global', 'mnesia', 'ra', 'discovery'].map(
    (part) => [part, 'timeout'],
  ),
);

export const clock = (offset: number, error = 2) => ({ os: { offset, error }, erlang: { offset, error } });

export const raServer = (state: string, nodes: readonly string[] = [a, b, c], term = 1) => [
  { name: 'stock', state, term, members: nodes.map((node) => ['stock', node]) },
];

export const mnesia = (running: readonly string[], members: readonly string[] = [a, b, c]) => ({
  status: 'running',
  members,
  running,
  tables: ['orders'],
});

export const dns = (nodes: readonly string[]) => ({ topologies: [{ strategy: 'Elixir.DNSCluster', query: 'shop.internal', nodes }] });

export const hosts = (nodes: readonly string[], retries = true) => ({
  topologies: [{ strategy: 'Elixir.Cluster.Strategy.Epmd', nodes, retries }],
});

let runs = 0;

/** Returns the output of one probe run on the first of `nodes`. By default all nodes are connected. */
export function probeOutput(
  nodes: Record<string, ProbeOverrides>,
  { time = 1_000_000, otherCookieFor = [] as readonly string[] } = {},
): string {
  const names = Object.keys(nodes);
  const healthy = (node: string): Record<string, object> => ({
    distribution: {
      visible: names.filter((other) => other !== node),
      hidden: [],
      long_names: true,
      protocol: 'inet_tcp',
      tick_time: 60,
      prevent_overlap: true,
      connect_all: true,
      otp: '27',
      release: 'shop',
      creation: 1,
      uptime: 600,
    },
    epmd: { used: true, port: '4369', names: { [node.split('@')[0]!]: 9100 } },
    settings: { '+zdbbl': '1024' },
    limits: {
      port_count: 20,
      port_limit: 65536,
      max_fds: 1024,
      process_count: 500,
      process_limit: 262144,
      atom_count: 30000,
      atom_limit: 1048576,
    },
    load: [],
    processes: [],
    applications: { kernel: '10.0', elixir: '1.18.4', shop: '1.0.0' },
    clock: clock(0),
    global: { count: 0, names: [] },
    mnesia: { status: 'stopped' },
    ra: [],
    discovery: { complete: true, topologies: [] },
  });
  const records = [
    { node: names[0], part: 'probe', value: { time, timeout: 5000 } },
    { node: names[0], part: 'other_cookie_for', value: otherCookieFor },
    ...names.flatMap((node) =>
      Object.entries(healthy(node)).map(([part, value]) => {
        const given = nodes[node]![part];
        if (given === 'timeout') return { node, part, error: given };
        return { node, part, value: Array.isArray(value) ? (given ?? value) : { ...value, ...(given as object) } };
      }),
    ),
    ...names.flatMap((node) => (nodes[node]!.reach ? [{ node, part: 'reach', value: nodes[node]!.reach }] : [])),
  ];
  runs++;
  return records.map((record, index) => `netsplit-probe v1 ${runs} ${index + 1}/${records.length} ${JSON.stringify(record)}\n`).join('');
}
