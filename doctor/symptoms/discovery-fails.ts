/** The log lines of a symptom: node discovery fails or finds no nodes. */
import { connectedLine, gossipHeartbeatLine, noEndpoints, nxdomain, sslMissing } from '../log/context';
import { certain, findNearby, likely, possible } from '../log/log-line';
import type { Symptom } from '../symptom';
import { symptomOf } from '../symptom-page';
import page from './discovery-fails.md';

const forbiddenMessage = 'cannot query kubernetes (unauthorized)';

export const discoveryFails: Symptom = symptomOf(page, [
  {
    origin: 'libcluster: lib/strategy',
    causes: ['kubernetes-forbidden'],
    forms: [
      `${forbiddenMessage}: <resource> is forbidden: User "system:serviceaccount:<namespace>:<account>" cannot`,
      `${forbiddenMessage}: <resource> is forbidden`,
      forbiddenMessage,
    ],
  },
  {
    origin: 'libcluster: lib/strategy',
    causes: ['kubernetes-api-unreachable'],
    forms: [
      'request to kubernetes failed!: {:failed_connect, [{:to_address, {<host>, <port>}',
      'request to kubernetes failed',
      'cannot query kubernetes (5',
    ],
    suggests(seen, log) {
      const placeholders = { HOST: seen.values.host ?? 'kubernetes.default.svc.cluster.local' };
      const ssl = findNearby(seen, sslMissing, log, 6);
      const dns = findNearby(seen, nxdomain, log, 6);
      if (ssl) return [certain('ssl-not-in-release', ssl)];
      return [{ ...(dns ? certain('kubernetes-api-unresolved', dns) : likely('kubernetes-api-unreachable')), placeholders }];
    },
  },
  {
    origin: 'libcluster: lib/strategy',
    causes: ['service-not-found', 'no-ready-pods'],
    forms: ['lookup against <service> failed: :nxdomain'],
    suggests(_, log) {
      const [empty] = log.all(noEndpoints);
      return empty ? [certain('no-ready-pods', empty)] : [likely('service-not-found'), likely('no-ready-pods')];
    },
  },
  {
    origin: 'libcluster: lib/strategy',
    causes: ['dns-server-fails'],
    forms: ['timeout', 'servfail', 'refused', 'econnrefused'].map((reason) => `lookup against <service> failed: :${reason}`),
    suggests: () => [likely('dns-server-fails')],
  },
  {
    origin: 'OTP: inet_res.erl',
    causes: ['discovery-finds-nobody', 'service-not-found', 'no-ready-pods'],
    forms: ['inet_res.lookup(<service>, :in, <word>) []', 'inet_res.getbyname(<service>, <word>) {:error, :nxdomain}'],
    suggests: () => [likely('discovery-finds-nobody'), possible('service-not-found'), possible('no-ready-pods')],
  },
  {
    origin: 'Elixir: IEx',
    causes: ['discovery-off'],
    forms: [
      'DNS_CLUSTER_QUERY") nil',
      'dns_cluster_query) nil',
      'dns_cluster_query) :ignore',
      'DNSCluster, query: :ignore',
      'DNSCluster, [query: :ignore',
      'topologies) []',
      'topologies) nil',
    ],
    suggests: () => [likely('discovery-off')],
  },
  {
    origin: 'libcluster: lib/strategy',
    causes: ['topology-misconfigured'],
    forms: ['strategy is selected, but <word> is not configured', 'strategy is selected, but', "couldn't find .hosts.erlang file"],
  },
  {
    origin: 'libcluster: lib/strategy',
    causes: ['gossip-gets-no-packets', 'peer-not-running'],
    forms: ['[libcluster:<word>] heartbeat'],
    suggests: ({ count }, log) =>
      count > 1 && log.all(gossipHeartbeatLine).length + log.all(connectedLine).length === 0 ? [likely('gossip-gets-no-packets')] : [],
  },
  {
    origin: 'libcluster: lib/strategy',
    causes: ['gossip-port-in-use'],
    forms: ['eaddrinuse}…Strategy.Gossip', 'Strategy.Gossip.init/1…eaddrinuse'],
  },
  {
    origin: 'libcluster: lib/strategy',
    causes: ['connect-function-removed'],
    forms: ['net_kernel.connect/1 is undefined', 'undefined function net_kernel:connect/1', 'undef, [{:net_kernel, :connect,'],
  },
  {
    origin: 'libcluster: lib/strategy',
    causes: ['kubernetes-token-rejected'],
    forms: ['cannot query kubernetes (401'],
  },
  {
    origin: 'libcluster: lib/strategy',
    causes: ['gossip-address-unusable'],
    forms: ['einval', 'eaddrnotavail', 'enodev'].map((reason) => `${reason}}…Strategy.Gossip`),
    suggests: () => [likely('gossip-address-unusable')],
  },
  {
    origin: 'Postgrex: simple_connection.ex, protocol.ex',
    causes: ['discovery-lacks-socket-options', 'listener-host-unresolved'],
    forms: [
      '(Postgrex.Notifications) failed to connect to Postgres: ** (DBConnection.ConnectionError) tcp connect (<host>:<port>): non-existing domain',
    ],
    leavesOpen:
      'Postgres discovery listens with `Postgrex.Notifications`, but so do Oban and others. The line does not say whose connection failed.',
  },
]);
