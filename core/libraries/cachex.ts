/** Cachex, whose caches are local to a node by default. The description below also covers ETS. */
import type { Library, LibraryFunction, LibraryFunctionTable, Packages } from './library';
import { type AnyCondition, localCopyPreset, type PartKind } from './part';

export const cachex: Library = {
  name: 'Local memory (ETS, Cachex), not replicated',
  partition: {
    majority: 'Not affected.',
    minority: 'Not affected.',
    heal: 'Nothing to do.',
  },
  needs: ['An expiry, and a limit on memory.', 'A way to load or rebuild missing data.'],
  references: ['https://hexdocs.pm/cachex', 'https://www.erlang.org/doc/apps/stdlib/ets.html'],
};

const atomicAlternative = '`Cachex.get_and_update/3`, `Cachex.incr/3` or `Cachex.transaction/3`';

/** The fills that take an entry's own expiry. Cachex uses its default for anything but an integer, also for `:infinity`. */
const fillsWith = (expiry: Pick<LibraryFunction, 'ttl' | 'before'>): LibraryFunctionTable => [
  ['Cachex', 'fills cache', 'put', { store: 0, key: 1, value: 2, atomic: atomicAlternative, ...expiry }],
  ['Cachex', 'fills cache', 'put_many', { store: 0, value: 1, ...expiry }],
  ['Cachex', 'fills cache', 'fetch', { store: 0, value: 2, onMiss: true, ...expiry }],
];

export const functions: LibraryFunctionTable = [
  ['Cachex', 'starts cache', 'start_link start', { store: 0 }],
  ['Cachex', 'reads cache', 'get', { store: 0, key: 1 }],
  ['Cachex', 'reads cache', 'exists?', { store: 0 }],
  ...fillsWith({ ttl: 'expire' }),
  ...fillsWith({ ttl: 'ttl', before: ['cachex', '4.0'] }),
  ['Cachex', 'fills cache', 'update', { store: 0, key: 1, value: 2, atomic: atomicAlternative }],
  ['Cachex', 'clears cache', 'del clear reset', { store: 0 }],
  ['Cachex', 'clears cache', 'take', { store: 0, key: 1 }],
  ['Cachex', 'fills cache', 'get_and_update', { store: 0, value: 2 }],
  ['Cachex', 'isolates', 'transaction'],
  ['Cachex', 'sets expiry', 'expire'],
];

/** Matches the options that distribute a cache's keys across nodes. */
export const routed: AnyCondition = [{ given: 'router', isNot: 'Cachex.Router.Local' }, { given: 'nodes' }];

/** The functions that start a cache. A child spec passes their arguments as a list: `{Cachex, [:users, options]}`. */
export const cacheStart = { module: 'Cachex', functions: ['start', 'start_link', 'child_spec'] };

export const parts: readonly PartKind[] = [
  {
    ...cachex,
    ...localCopyPreset,
    partition: {
      majority: 'Each node reads and writes its own copy.',
      minority: 'The same.',
      heal: 'The library exchanges nothing. An entry whose source has changed is stale until it expires or this code replaces it.',
    },
    id: 'local-cache',
    heading: 'Local caches',
    onlyInCluster: true,
    // A router may spread the keys over nodes.
    found: [{ child: 'Cachex', name: ['{name}', '{0}'], unless: routed }],
  },
];

export const packages: Packages = { cachex: { version: '4.1.1', requirement: '~> 4.0 and >= 4.0.2' } };
