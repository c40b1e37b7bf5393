/** Consensus services outside of the cluster. */
import type { Library } from './library';

export const etcd: Library = {
  name: 'etcd or Consul',
  packages: [
    { name: 'eetcd', note: 'etcd v3 client' },
    { name: 'req', note: 'Consul has an HTTP API' },
  ],
  partition: {
    majority: 'Nodes that reach the majority of the service continue.',
    minority: 'Nodes that cannot reach it get errors, and their leases expire.',
    heal: 'Nothing to merge.',
  },
  needs: ['Three or five members of the service, run by people who know it.'],
  references: [
    'https://etcd.io/docs/v3.5/learning/api_guarantees/',
    'https://developer.hashicorp.com/consul/docs/dynamic-app-config/sessions',
    'https://jepsen.io/analyses/etcd-3.4.3',
  ],
};
