/** Pogo: a supervisor that spreads its children over a hash ring of the nodes in a `:pg` scope. */
import { hoverOf } from './hover';
import type { Library, LibraryFunctionTable, Packages } from './library';
import { type PartKind, processPerSidePreset } from './part';

/** Pogo is slow to settle: its supervisors synchronise every 5 s, and moving a child takes several rounds. */
export const packages: Packages = { pogo: { cluster: true, version: '0.3.1', recoversInMs: 30_000, warmsUpInMs: 11_000 } };

export const functions: LibraryFunctionTable = [
  ['Pogo.DynamicSupervisor', 'starts child', 'start_child', { takesOver: true, idempotent: true }],
  ['Pogo.DynamicSupervisor', 'finds processes', 'which_children', { remoteWith: 'global' }],
];

const pogo: Library = {
  name: 'Pogo',
  partition: {
    majority: 'Starts the children of the lost nodes at its next synchronisation, every 5 seconds by default.',
    minority: 'Does the same: there is no quorum, so each child runs on both sides.',
    heal: 'The copy on the node that the hash ring chooses stays; the other is stopped and its state is lost. A child that was terminated on only one side is restarted.',
  },
  needs: [
    'Work that is safe to run twice, which can also happen while a child moves to a new node.',
    'The same `scope` on every node, and a unique `id` for each child.',
  ],
  references: ['https://hexdocs.pm/pogo/Pogo.DynamicSupervisor.html'],
};

export const parts: readonly PartKind[] = [
  { ...pogo, ...processPerSidePreset, id: 'pogo', heading: 'Pogo supervisors', found: [{ child: 'Pogo.DynamicSupervisor' }] },
];

export const hovers = [hoverOf(pogo, 'Pogo.DynamicSupervisor', 'child_spec start_link start_child terminate_child which_children')];
