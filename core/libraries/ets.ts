/** Node-local storage in Elixir and OTP: ETS, DETS, persistent terms, Registry metadata and files. */
import type { LibraryFunctionTable } from './library';
import { localCopyPreset, type PartKind } from './part';

const atomicAlternative = '`Registry.update_value/3` or one process that owns the value';

export const functions: LibraryFunctionTable = [
  [':ets', 'starts cache', 'new', { store: 0 }],
  [':ets', 'reads cache', 'lookup lookup_element member', { store: 0, key: 1 }],
  [':ets', 'reads cache', 'select match match_object', { store: 0 }],
  [':ets', 'fills cache', 'insert insert_new', { store: 0, value: 1 }],
  [':ets', 'clears cache', 'delete delete_all_objects match_delete select_delete delete_object', { store: 0 }],
  [':ets', 'clears cache', 'take', { store: 0, key: 1 }],
  [':persistent_term', 'reads cache', 'get', { store: 0, key: 0 }],
  [
    ':persistent_term',
    'fills cache',
    'put',
    { store: 0, key: 0, value: 1, writtenOnce: true, atomic: 'a lock, or one process that owns the value' },
  ],
  [':persistent_term', 'clears cache', 'erase', { store: 0 }],
  [':ets', 'isolates', 'update_counter'],
  ['Registry', 'reads store', 'meta', { store: 0, key: 1 }],
  ['Registry', 'writes store', 'put_meta', { store: 0, key: 1, value: 2, atomic: atomicAlternative }],
  [':dets', 'writes store', 'insert insert_new', { value: 1, leaves: 'is written to disk' }],
  ['File', 'writes store', 'write', { value: 1, leaves: 'is written to a file' }],
  // `GenServer.State` is a pseudo-module. Summaries use it for `Map` calls on the state of a GenServer or an Agent.
  ['GenServer.State', 'reads cache', 'get fetch has_key?', { store: 0, key: 1 }],
  ['GenServer.State', 'fills cache', 'put put_new', { store: 0, value: 2 }],
  ['GenServer.State', 'clears cache', 'delete drop', { store: 0 }],
  ['GenServer.State', 'clears cache', 'pop', { store: 0, key: 1 }],
];

export const parts: readonly PartKind[] = [
  {
    id: 'ets',
    heading: 'Local ETS tables',
    purpose: 'cache',
    partition: {
      majority: 'Each node has its own table, with its own content.',
      minority: 'The same.',
      heal: 'Nothing is exchanged unless this code does so.',
    },
    glance: localCopyPreset.glance,
    needs: ['Do not keep data here that must be the same on all nodes, such as a cluster-wide limit or counter.'],
    rules: /^ets-/,
    onlyInCluster: true,
    found: [{ calls: [':ets.new'], name: '{0}', when: { given: 1, is: ':named_table' } }],
  },
];

export const storesWithOwnRule = [':ets'];

/** The second argument of each is the target. */
export const fileCopyFunctions: readonly string[] = ['cp', 'copy', 'rename'].flatMap((name) => [`File.${name}`, `File.${name}!`]);
