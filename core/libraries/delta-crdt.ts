/** DeltaCrdt: a replicated map that merges concurrent writes. */
import { type Hover, hoverOf } from './hover';
import type { Library, LibraryFunctionTable, Packages } from './library';
import { mergesOnHealPreset, type PartKind } from './part';

export const deltaCrdt: Library = {
  name: 'CRDT with delta_crdt',
  partition: {
    majority: 'Reads and writes locally.',
    minority: 'Reads and writes locally.',
    heal: 'Replicas exchange missing changes. Adds win over concurrent removes, and of two values for one key, one is kept.',
  },
  needs: [
    '`max_sync_size: :infinite`: with the default of 200, two nodes that differ in more keys delete the rest on both.',
    '`DeltaCrdt.set_neighbours/2` with the complete list on every node. It works one way and replaces the previous list.',
    'Neighbours as pids: with names, a restart during a sync can empty the map.',
    'Keys that only one replica puts or deletes, or the corrected type of the snippet `crdt-map`. Otherwise, 0.6.4 can delete unrelated keys.',
    'A copy on disk if the data must survive a restart of all nodes.',
  ],
  references: ['https://hexdocs.pm/delta_crdt', 'https://arxiv.org/abs/1603.01529', 'https://github.com/derekkraan/delta_crdt_ex/pull/34'],
};

/** Caveats for edits that leave the code on the bare library. */
export const sharedKeyCaveat =
  'Changing a key that another replica wrote can delete unrelated keys, unless the map has the type of the snippet `crdt-map`.';
export const namedNeighbourCaveat = 'Neighbours must be pids: with names, a restart during a sync can empty the map.';

export const functions: LibraryFunctionTable = [
  ['DeltaCrdt', 'reads store', 'get take to_map read'],
  ['DeltaCrdt', 'writes store', 'put merge mutate mutate_async', { value: 1, leaves: 'is replicated to other nodes' }],
  ['DeltaCrdt', 'deletes from store', 'delete'],
];

/** Pinned, because the generated map type relies on the library's internals. */
export const packages: Packages = { delta_crdt: { cluster: true, version: '0.6.4', exportsSince: '0.6.0', requirement: '== 0.6.4' } };

export const hovers: readonly Hover[] = [
  {
    ...hoverOf(
      deltaCrdt,
      'DeltaCrdt',
      'child_spec start_link put get take to_map merge drop delete mutate mutate_async read',
      'crdt-read-modify-write',
    ),
    heal: `${deltaCrdt.partition.heal} ${sharedKeyCaveat}`,
  },
  {
    ...hoverOf(deltaCrdt, 'DeltaCrdt', 'set_neighbours', 'crdt-one-way-neighbours', 'crdt-neighbours-overwrite'),
    heal: `${deltaCrdt.partition.heal} ${namedNeighbourCaveat}`,
  },
];

export const parts: readonly PartKind[] = [
  {
    ...deltaCrdt,
    ...mergesOnHealPreset,
    id: 'delta-crdt',
    heading: 'Delta CRDTs',
    rules: /^crdt-/,
    unproven: {
      unless: [{ calls: 'DeltaCrdt.set_neighbours' }, { mentions: 'set_neighbours' }],
      heading: 'Delta CRDTs, if something sets their neighbours',
      premise: 'Did not find a call of `set_neighbours`. Without one, a replica does not sync.',
    },
    found: [
      { child: 'DeltaCrdt', name: 'replica in {module}', isSetup: true },
      { calls: ['DeltaCrdt.put', 'DeltaCrdt.mutate', 'DeltaCrdt.set_neighbours'], name: 'replica used in {module}', isFallback: true },
    ],
  },
];

/** The modules in the `DeltaCrdt` namespace. `AWLWWMap` is the only CRDT type among them. */
export const crdtModules: ReadonlySet<string> = new Set([
  'DeltaCrdt.AWLWWMap',
  'DeltaCrdt.AWLWWMap.Dots',
  'DeltaCrdt.CausalCrdt',
  'DeltaCrdt.CausalCrdt.Diff',
  'DeltaCrdt.Storage',
]);

/** Matches CRDT type names from papers, other libraries and older versions of `delta_crdt`. */
export const typeNames =
  /^(?:AWLWWMap|[GP]?NCounter|PNCounter|GCounter|[GPU]Set|TwoPSet|ORSet|ORSWOT|AWSet|RWSet|LWWSet|LWWMap|LWWRegister|MVRegister|ORMap|AWMap|(?:AddWins|RemoveWins|ObservedRemove|Causal|EnableWins|DisableWins)\w*)$/;

/** Maps operations that `mutate` accepts for `DeltaCrdt.AWLWWMap` to their argument counts. */
export const mapOperations: ReadonlyMap<string, number> = new Map([
  ['add', 2],
  ['remove', 1],
]);

/** The functions that a replica calls on its type. */
export const mapCallbacks: ReadonlySet<string> = new Set(['new/0', 'compress_dots/1', 'read/1', 'read/2', 'join/3', 'add/4', 'remove/3']);

/**
 * Returns the source of an Elixir function that increments a counter in the map. Entries are keyed by replica pid: a restarted replica
 * starts empty, so a key per node would lose the old count.
 */
export const addToCounter = (name: string): string =>
  [
    '# Each replica writes only its own key; the node-local lock orders its callers.',
    `defp ${name}(crdt, key, amount) do`,
    '  own = {key, GenServer.whereis(crdt)}',
    '',
    '  :global.trans(',
    '    {own, self()},',
    '    fn -> DeltaCrdt.put(crdt, own, (DeltaCrdt.get(crdt, own) || 0) + amount) end,',
    '    [node()]',
    '  )',
    'end',
  ].join('\n');

/** Returns the source of an Elixir function that sums the entries written by `addToCounter`. */
export const counterValue = (name: string): string =>
  [`def ${name}(crdt, key) do`, '  Enum.sum(for {{^key, _replica}, count} <- DeltaCrdt.to_map(crdt), do: count)', 'end'].join('\n');

export const storesWithOwnRule = ['DeltaCrdt'];
