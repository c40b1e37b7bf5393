/** Caches whose keys are spread over the nodes. */
import type { Functions, Library, Packages } from './library';
import type { PartKind } from './part';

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

export const functions: Functions = [
  ['Nebulex.Cache', 'reads cache', 'get fetch get_all has_key?'],
  ['Nebulex.Cache', 'fills cache', 'put put_new replace', { value: 1 }],
  ['Nebulex.Cache', 'fills cache', 'put_all', { value: 0 }],
  ['Nebulex.Cache', 'clears cache', 'delete delete_all take flush'],
];

export const localAdapters = ['Nebulex.Adapters.Local'];

export const parts: readonly PartKind[] = [
  {
    ...nebulex,
    id: 'distributed-cache',
    heading: 'Distributed caches',
    purpose: 'database',
    glance: ['Serves its own side', 'Serves its own side', 'May return old values'],
    found: [{ use: 'Nebulex.Cache', when: { given: 'adapter', is: 'Nebulex.Adapters.Partitioned' } }],
  },
];

export const packages: Packages = { nebulex: { version: '3.0.4' } };
