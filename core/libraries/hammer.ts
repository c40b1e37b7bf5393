/** Rate limiters that count on each node: Hammer 6 and 7 with a local backend, ExRated, and PlugAttack's ETS storage. */
import { localCopyPreset, type PartKind } from './part';

const localBackends = [':ets', ':atomic', 'Hammer.ETS', 'Hammer.Atomic'];

export const parts: readonly PartKind[] = [
  {
    ...localCopyPreset,
    id: 'local-rate-limit',
    heading: 'Rate limits with counters on each node',
    onlyInCluster: true,
    glance: ['Counts its own and any forwarded hits', 'Counts its own and any forwarded hits', 'The limiter merges no counts'],
    partition: {
      majority: 'Each node has its own counters. Unless this code forwards hits, N nodes allow up to N times the limit.',
      minority: 'The same.',
      heal: 'The limiter exchanges no counts.',
    },
    needs: ['For a cluster-wide limit, a shared backend such as Redis, or a broadcast of each hit to the other nodes.'],
    references: ['https://hexdocs.pm/hammer/distributed-ets.html'],
    found: [
      { use: 'Hammer', when: localBackends.map((is) => ({ given: 'backend', is })) },
      { calls: ['Hammer.check_rate/3', 'Hammer.check_rate_inc/4'], when: { setting: 'hammer backend', is: 'Hammer.Backend.ETS' } },
      { calls: ['ExRated.check_rate'] },
      { child: 'PlugAttack.Storage.Ets' },
    ],
  },
];
