/** Names and groups over several nodes. */
import type { Functions, Library } from './library';

export const syn: Library = {
  name: 'syn',
  packages: [
    {
      name: 'syn',
      version: '3.4.1',
    },
  ],
  partition: {
    majority: 'Registers names on its side.',
    minority: 'The same.',
    heal: 'The later registration wins. The other process is killed with `{:syn_resolve_kill, name, meta}`.',
  },
  needs: [
    'Scopes added on every node.',
    'A `resolve_registry_conflict/4` that makes the same decision on both nodes and stops the losing process.',
  ],
  references: ['https://hexdocs.pm/syn'],
};

export const functions: Functions = [
  [':syn', 'finds processes', 'lookup whereis_name whereis', { absent: 'undefined' }],
  [':syn', 'finds processes', 'members', { visible: 'others' }],
  [':syn', 'lists nodes', 'subcluster_nodes', { visible: 'others' }],
  [
    ':syn',
    'registers name',
    'register',
    { name: 1, process: 2, value: 3, taken: '{:error, :taken}', leaves: 'is replicated to other nodes' },
  ],
  [':syn', 'listens', 'join', { value: 3, leaves: 'is replicated to other nodes' }],
];

export const clusterPackages = ['syn'];
