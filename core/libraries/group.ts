/** Group: an eventually consistent process registry with process groups. */
import { downAfter } from './erlang';
import { type Hover, hoverOf, qualifiedFunctionNames } from './hover';
import type { Library, LibraryFunctionTable, Packages } from './library';
import { deliversPerSidePreset, namePerSidePreset, type PartKind } from './part';

const reference = 'https://hexdocs.pm/group';

const group: Library = {
  name: 'Group',
  partition: {
    majority: 'Registers names on its side.',
    minority: 'The same.',
    heal: 'Every node picks the same winner for a name. The other process exits with `{:group_registry_conflict, key, winner_meta}`.',
  },
  needs: [
    'The same number of `shards` on every node.',
    'A `resolve_registry_conflict`, if you set one, that is deterministic and never blocks.',
  ],
  references: [reference],
};

const groups: Library['partition'] = {
  majority: `Each group contains only the members on this side, once the other nodes are down (${downAfter}) or their peer lease of 15 s ends.`,
  minority: 'The same.',
  heal: 'The nodes exchange their members again. Messages dispatched in the meantime are lost.',
};

const leaves = 'is replicated to other nodes';

// Applications often have a `Group` of their own, so each function has its arities.
export const functions: LibraryFunctionTable = [
  ['Group', 'finds processes', 'lookup/2', { absent: 'nil' }],
  ['Group', 'finds processes', 'lookup/3 members/2 members/3'],
  ['Group', 'registers name', 'register/3 register/4', { name: 1, value: 2, taken: '{:error, :taken}', leaves, guarded: true }],
];

export const packages: Packages = { group: { cluster: true, version: '0.3.2' } };

export const hovers: readonly Hover[] = [
  hoverOf(group, 'Group', 'register lookup'),
  { functions: qualifiedFunctionNames('Group', 'dispatch'), split: groups.majority, heal: groups.heal, rules: [], reference },
];

export const parts: readonly PartKind[] = [
  {
    ...group,
    ...namePerSidePreset,
    id: 'group',
    heading: 'Names in Group',
    found: [{ calls: ['Group.register/3', 'Group.register/4'], name: '{0}' }],
  },
  {
    ...deliversPerSidePreset,
    id: 'group-members',
    heading: 'Process groups in Group',
    partition: groups,
    needs: ['Treat the members as the processes that can be reached now, not as all processes.'],
    references: [reference],
    found: [{ calls: ['Group.join/2', 'Group.join/3', 'Group.join/4', 'Group.dispatch/3', 'Group.dispatch/4'], name: '{0}' }],
  },
];
