/** Highlander: runs a child as a cluster-wide singleton, using `:global`. */
import { type Hover, hoverOf } from './hover';
import type { Library, LibraryFunctionTable, Packages } from './library';
import { needsDatabasePreset, type PartKind, processPerSidePreset } from './part';
import { advisoryLock } from './postgres';

export const highlander: Library = {
  name: 'Highlander',
  partition: {
    majority: 'Runs a copy.',
    minority: 'Also runs a copy, once the owner’s node is considered down.',
    heal: 'One of the two is stopped with `:shutdown`, and its state is lost.',
  },
  needs: ['Work that is safe to run on both sides of a partition.', 'libcluster, so that nodes reconnect.'],
  references: ['https://github.com/derekkraan/highlander'],
};

export const functions: LibraryFunctionTable = [
  ['Highlander', 'starts singleton', 'start_link'],
  ['HighlanderPG', 'starts singleton', 'start_link'],
];

export const packages: Packages = { highlander: { cluster: true, version: '0.2.1' }, highlander_pg: { cluster: true } };

export const hovers: readonly Hover[] = [hoverOf(highlander, 'Highlander', 'child_spec', 'global-singleton-no-takeover')];

export const parts: readonly PartKind[] = [
  {
    ...highlander,
    ...processPerSidePreset,
    id: 'highlander',
    heading: '`Highlander` singletons',
    found: [{ child: 'Highlander', name: '{0}' }],
  },
  {
    ...advisoryLock,
    ...needsDatabasePreset,
    id: 'highlander-pg',
    heading: '`HighlanderPG` singletons',
    purpose: 'one holder',
    consistency: 'lease',
    found: [{ child: 'HighlanderPG', name: ['{name}', '{0}'] }],
  },
];

/** The module that wraps a child: `{Highlander, child}`. */
export const singletonWrapper = { module: 'Highlander' };
