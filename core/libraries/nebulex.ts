/** Nebulex: local, partitioned and replicated caches. */
import { routed } from './cachex';
import type { Library, LibraryFunctionTable, Packages } from './library';
import type { DetectionPattern, PartKind } from './part';

export const nebulex: Library = {
  name: 'Partitioned cache (Nebulex, Cachex with a ring)',
  partition: {
    majority: 'Keys of unreachable owners are cache misses and are loaded again.',
    minority: 'The same, so each side has its own copy.',
    heal: 'The copy of the owner in the hash ring is kept, and the other one is dropped.',
  },
  needs: ['The same hash ring on every node.', 'A source to load from.'],
  references: ['https://hexdocs.pm/nebulex', 'https://hexdocs.pm/cachex'],
};

const ownTtl = { ttl: 'ttl', takesInfinity: true } as const;

export const functions: LibraryFunctionTable = [
  ['Nebulex.Cache', 'reads cache', 'get fetch get_all has_key?'],
  ['Nebulex.Cache', 'fills cache', 'put put_new replace', { value: 1, ...ownTtl }],
  ['Nebulex.Cache', 'fills cache', 'put_all put_new_all', { value: 0, ...ownTtl }],
  ['Nebulex.Cache', 'fills cache', 'get_or_store fetch_or_store', { value: 1, onMiss: true, ...ownTtl }],
  ['Nebulex.Cache', 'fills cache', 'get_and_update', { value: 1, ...ownTtl }],
  ['Nebulex.Cache', 'fills cache', 'update', { value: 2, ...ownTtl }],
  ['Nebulex.Cache', 'clears cache', 'delete delete_all take flush'],
];

export const localAdapters = ['Nebulex.Adapters.Local'];

const withAdapter = (...names: string[]): DetectionPattern => ({
  use: 'Nebulex.Cache',
  isSetup: true,
  when: names.map((name) => ({ given: 'adapter', is: `Nebulex.Adapters.${name}` })),
});

export const parts: readonly PartKind[] = [
  {
    ...nebulex,
    id: 'distributed-cache',
    heading: 'Distributed caches',
    purpose: 'database',
    glance: ['Serves its own side', 'Serves its own side', 'May return old values'],
    consistency: 'unmerged',
    found: [withAdapter('Partitioned', 'Horde'), { child: 'Cachex', name: ['{name}', '{0}'], when: routed }],
  },
  {
    id: 'replicated-cache',
    heading: 'Replicated caches',
    purpose: 'database',
    consistency: 'unmerged',
    partition: {
      majority: 'Reads are local. Writes and invalidations reach only the nodes on this side.',
      minority: 'The same. In Nebulex 2, replicated writes take a `:global` lock, which each side grants separately.',
      heal: 'Missed writes and deletes are not sent again. Nodes can return stale entries until they expire or are overwritten.',
    },
    glance: ['Serves its own side', 'Serves its own side', 'May return old values'],
    needs: ['A TTL on every entry, to limit how long a missed write stays visible.'],
    references: ['https://hexdocs.pm/nebulex/2.6.4/Nebulex.Adapters.Replicated.html'],
    found: [withAdapter('Replicated', 'Coherent')],
    cases: [
      {
        when: { given: 'adapter', is: 'Nebulex.Adapters.Replicated' },
        note: 'In Nebulex 2 it copies from its peers only when it starts, so a node that connects later starts empty',
      },
    ],
  },
];

export const packages: Packages = { nebulex: { version: '3.0.4' } };
