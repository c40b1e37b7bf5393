/** syn: a distributed process registry with process groups. */
import { downAfter } from './erlang';
import { type Hover, hoverOf, qualifiedFunctionNames } from './hover';
import type { Behaviours, Library, LibraryFunctionTable, Packages } from './library';
import { namePerSidePreset, type PartKind } from './part';

export const syn: Library = {
  name: 'syn',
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

const replicatedToNodes = 'is replicated to other nodes';
const nameTakenResult = '{:error, :taken}';

export const functions: LibraryFunctionTable = [
  [':syn', 'finds processes', 'lookup whereis_name whereis', { absent: 'undefined' }],
  [':syn', 'finds processes', 'members', { visible: 'with this node' }],
  [':syn', 'lists nodes', 'subcluster_nodes', { visible: 'others' }],
  [
    ':syn',
    'registers name',
    'register/3 register/4',
    { name: 1, process: 2, value: 3, taken: nameTakenResult, leaves: replicatedToNodes, guarded: true },
  ],
  [':syn', 'listens', 'join/3 join/4', { value: 3, leaves: replicatedToNodes }],
  // Before version 3 there were no scopes.
  [
    ':syn',
    'registers name',
    'register/2 register/3',
    { before: ['syn', '3'], name: 0, process: 1, value: 2, taken: nameTakenResult, leaves: replicatedToNodes },
  ],
  [':syn', 'listens', 'join/2 join/3', { before: ['syn', '3'], value: 2, leaves: replicatedToNodes }],
];

export const packages: Packages = { syn: { cluster: true, version: '3.4.1', requirement: '~> 3.3' } };

/** From this version on, both nodes pass the two processes to a resolver in the same order. */
export const sameArgumentOrderSince = '3.5';

export const hovers: readonly Hover[] = [
  hoverOf(syn, ':syn', 'register unregister lookup whereis_name', 'syn-wall-clock-conflict'),
  {
    functions: qualifiedFunctionNames(':syn', 'join leave members publish'),
    split: `Each group contains only the members on this side, once the other nodes are considered down (${downAfter}).`,
    heal: 'The nodes exchange their members again. Messages published in the meantime do not reach the other side.',
    rules: [],
    reference: 'https://hexdocs.pm/syn',
  },
];

const customResolverText =
  '`{definer}.resolve_registry_conflict/4` chooses the process that keeps the name. It must also stop the other one.';

export const parts: readonly PartKind[] = [
  {
    ...syn,
    ...namePerSidePreset,
    id: 'syn',
    heading: '`:syn` names and groups',
    rules: /^syn-/,
    unproven: {
      unless: [{ calls: ':syn.register' }, { mentions: 'via' }, { mentions: 'register' }],
      heading: '`:syn` scopes and groups',
      premise: 'Did not find a registered name.',
      instead: {
        glance: ['Sees its own side', 'Sees its own side', 'Merges both sides'],
        partition: {
          majority: 'Groups have the members on this side.',
          minority: 'The same.',
          heal: 'The nodes exchange their members again.',
        },
      },
    },
    found: [
      { registry: ':syn' },
      { calls: [':syn.add_node_to_scopes'], name: 'scopes {0}', isSetup: true },
      { calls: [':syn.join/3', ':syn.join/4'], name: 'groups in scope {0}' },
    ],
    cases: [{ when: { defines: 'resolve_registry_conflict/4' }, heal: [customResolverText, 'The resolver decides'] }],
  },
];

export const behaviours: Behaviours = {
  ':syn_event_handler': {
    callbacks: 'on_process_registered/5 on_process_unregistered/5 resolve_registry_conflict/4 on_registry_process_updated/5',
  },
};
