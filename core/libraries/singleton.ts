/** The `singleton` package: runs one process per cluster, using `:global`. */
import type { LibraryFunctionTable, Packages } from './library';
import { type PartKind, processPerSidePreset } from './part';

export const functions: LibraryFunctionTable = [['Singleton', 'starts singleton', 'start_child']];

/** Singleton's manager sleeps 5 to 10 s before it restarts the process. */
export const packages: Packages = { singleton: { recoversInMs: 25_000 } };

export const parts: readonly PartKind[] = [
  {
    ...processPerSidePreset,
    id: 'singleton',
    heading: '`Singleton` processes',
    partition: {
      majority: 'Runs a copy.',
      minority: 'Also runs a copy, once the owner’s node is considered down.',
      heal: '`:global` keeps the name for one of the two. The other is stopped, and its state is lost.',
    },
    needs: ['Work that is safe to run on both sides of a partition.'],
    references: ['https://hexdocs.pm/singleton'],
    found: [{ calls: ['Singleton.start_child'], name: 'started in {module}' }],
  },
];
