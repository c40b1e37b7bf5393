/** Consensus services outside of the cluster. */
import type { Library, Packages } from './library';
import type { PartKind } from './part';

export const etcd: Library = {
  name: 'etcd or Consul',
  partition: {
    majority: 'Nodes that reach the majority of the service continue.',
    minority: 'Nodes that cannot reach it get errors, and their leases expire.',
    heal: 'Nothing to merge.',
  },
  needs: ['Three or five members of the service, and a team with experience in operating it.'],
  references: [
    'https://etcd.io/docs/v3.5/learning/api_guarantees/',
    'https://developer.hashicorp.com/consul/docs/dynamic-app-config/sessions',
    'https://jepsen.io/analyses/etcd-3.4.3',
  ],
};

export const packages: Packages = { eetcd: { requirement: '~> 0.5', service: 'etcd' }, 'etcdex consul': { service: 'etcd' } };

export const lockCalls = /^(?::eetcd_lock\.lock|:eetcd_election\.campaign|EtcdEx\.lock|Consul\.Session\.create)$/;

/** Matches the URL of a request that acquires a Kubernetes Lease, a Consul key or an etcd lock. */
export const lockRequests = /coordination\.k8s\.io|[?&]acquire=|\/v3\/(?:lock\/lock|election\/campaign)/;

const competesForLeaseText = 'Competes if the service is reachable';

export const serviceLease: PartKind = {
  id: 'service-lease',
  heading: 'Leases in Kubernetes, etcd or Consul',
  purpose: 'one holder',
  consistency: 'lease',
  partition: { ...etcd.partition, heal: 'Work that a former holder did without the lease remains.' },
  glance: [competesForLeaseText, competesForLeaseText, 'A former holder may have kept working'],
  needs: ['A holder that stops when it cannot renew its lease, and a fencing token in every protected write.'],
};
