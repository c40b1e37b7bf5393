/** Quantum: a cron scheduler that runs independently on every node that starts it. */
import { highlander } from './highlander';
import { oban } from './oban';
import type { PartKind } from './part';
import { advisoryLock } from './postgres';

export const parts: readonly PartKind[] = [
  {
    id: 'quantum',
    heading: 'Quantum schedulers',
    purpose: 'jobs',
    partition: {
      majority: 'Every node that starts a scheduler triggers its jobs, with or without a partition.',
      minority: 'The same.',
      heal: 'The schedulers do not coordinate, so jobs that ran twice are not detected.',
    },
    glance: ['Runs its jobs', 'Runs its jobs', 'Jobs without a lock may have run twice'],
    needs: ['For jobs that must run once, start a single scheduler or take a lock outside the cluster for each run.'],
    alternatives: [oban, advisoryLock, highlander],
    rules: /^scheduler-/,
    found: [{ use: 'Quantum' }, { use: 'Quantum.Scheduler' }],
    cases: [{ when: { underSingleton: true }, note: 'Runs under a singleton: on one node per side of a partition.' }],
  },
];

/** With `:cluster`, this run strategy picks any connected node, including hidden ones. */
export const randomStrategy = 'Quantum.RunStrategy.Random';
export const localStrategy = 'Quantum.RunStrategy.Local';

export const quantumName = 'Quantum';
export const schedulerModules: readonly string[] = [quantumName, 'Quantum.Scheduler'];
