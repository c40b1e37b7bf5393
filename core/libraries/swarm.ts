/** Swarm: an unmaintained distributed registry that moves processes between nodes. */
import { hoverOf } from './hover';
import type { Library, LibraryFunctionTable, Packages } from './library';
import { namePerSidePreset, type PartKind } from './part';

export const swarm: Library = {
  name: 'Swarm',
  partition: {
    majority: 'Runs the process.',
    minority: 'Also runs it, with the default ring.',
    heal: 'One copy is told to stop.',
  },
  needs: ['With StaticQuorumRing, a majority as `static_quorum_size`. The default is 2.'],
  references: ['https://github.com/bitwalker/swarm/issues/86'],
};

const modules = ['Swarm', ':swarm'];

export const functions = modules.flatMap(
  (module): LibraryFunctionTable => [
    [module, 'finds processes', 'whereis_name', { absent: 'undefined' }],
    [module, 'finds processes', 'members'],
    // These arities take an MFA instead of a pid. They start the process and return the same results as `start_link`.
    [module, 'registers name', 'register_name/4 register_name/5', { name: 0, process: 1, taken: '{:error, reason}', takesOver: true }],
    [module, 'registers name', 'register_name', { name: 0, process: 1, taken: ':no', takesOver: true }],
  ],
);

/** Swarm's tracker waits 5 s for other nodes, and trackers that start within a second wait for each other. */
export const packages: Packages = {
  swarm: { cluster: true, version: '3.4.0', recoversInMs: 20_000, warmsUpInMs: 6000, bootsApartMs: 2000 },
};

const registryFunctionNames = 'register_name unregister_name whereis_name whereis_or_register_name send';

export const hovers = modules.map((module) => hoverOf(swarm, module, registryFunctionNames, 'swarm-static-quorum-misconfigured'));

export const parts: readonly PartKind[] = [
  {
    ...swarm,
    ...namePerSidePreset,
    id: 'swarm',
    heading: 'Swarm names',
    rules: /^swarm-/,
    found: modules.map((registry) => ({ registry })),
  },
];

export const quorumRing = 'Swarm.Distribution.StaticQuorumRing';
