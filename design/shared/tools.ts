/** How to inspect a running cluster and how to partition it in staging. Plans and investigations share these texts. */

/** Returns instructions for opening Observer on a production node. `app` is the OTP application, which a release uses as its node name. */
export function remoteObserverAdvice(app: string): string {
  return (
    'Start a hidden node with `iex --name observer@YOUR_HOST --hidden --cookie COOKIE` (`--sname` if the cluster uses short names): it does not appear in `Node.list()`, so it does not count towards a quorum. ' +
    `Run \`Node.connect(:"${app}@HOST")\` and \`:observer.start()\`, then choose the node in the Nodes menu. ` +
    'The release must include `:runtime_tools`.'
  );
}

export const traceCorrelationAdvice: string =
  'Call `Logger.metadata(trace_id: id)` where a request enters, and add `:trace_id` to the `metadata:` list of the log formatter. ' +
  'Logger metadata belongs to one process, so send the id with each message or remote call and set it again in the receiver (Netsplit’s editor snippet `trace-correlation`). ' +
  'A search for one id in the logs of all nodes then shows the whole operation.';

export const iptablesPartitionAdvice: string =
  'In staging, cut two nodes apart by running `iptables -I INPUT -s PEER_IP -j DROP` and `iptables -I OUTPUT -d PEER_IP -j DROP` as root on one of their hosts, once for each peer on the other side. ' +
  'Packets are dropped silently, so Distributed Erlang reports `:nodedown` only after 45 to 75 s with the default `net_ticktime`. ' +
  'Heal the partition with `iptables -D INPUT -s PEER_IP -j DROP` and `iptables -D OUTPUT -d PEER_IP -j DROP`.';

const defaultPorts: Readonly<Record<string, number>> = { postgres: 5432, postgresql: 5432, redis: 6379, etcd: 2379 };

/**
 * Returns instructions for cutting one node off from a service such as `Postgres`. Links between nodes need iptables instead, because nodes
 * choose their own distribution ports.
 */
export function toxiproxyPartitionAdvice(service: string): string {
  const proxy = service
    .toLowerCase()
    .replace(/^the (?:\w+\u2019s )?/, '')
    .replace(/[^a-z0-9]+/g, '_');
  const port = defaultPorts[proxy.replace('_primary', '')];
  const listen = `127.0.0.1:${20_000 + (port ?? 0)}`;
  const add = (stream: string) => `\`toxiproxy-cli toxic add -n ${stream} -t timeout -a timeout=0 --${stream}stream ${proxy}\``;
  const remove = (stream: string) => `\`toxiproxy-cli toxic remove -n ${stream} ${proxy}\``;
  return (
    `In staging, start \`toxiproxy-server\` beside one node, run \`toxiproxy-cli create -l ${listen} -u HOST:${port ?? 'PORT'} ${proxy}\`, and point that node at \`${listen}\` for ${service}. ` +
    `${add('up')} drops its requests and ${add('down')} drops the replies, while the connections stay open. ` +
    `Heal the link with ${remove('up')} and ${remove('down')}.`
  );
}

export const clockSkewAdvice: string =
  'Export the NTP offset of every host (`chronyc tracking`, or `node_timex_offset_seconds` from the Prometheus node exporter). ' +
  'Alert when `node_timex_sync_status` is 0, or when the offset nears the smallest margin that your leases and timestamps allow.';
