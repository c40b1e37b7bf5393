import { kindFrom } from '../option-page';
import page from './job.md';

export const job = kindFrom(page, {
  detail: 'Scheduled or background work, retried if it fails.',
  keywords: ['cron', 'scheduler', 'periodic', 'background', 'queue', 'worker', 'Oban', 'Quantum', 'timer'],
  requires: ['Eventual', 'Every job runs, and a repeated run is tolerated.'],
  subject: 'the jobs',
  normal: { runs: ['postgres'], twice: 'damage', alone: false, writesPerSecond: 10 },
  asksFirst: 'twice',
  neverAsks: ['writesPerSecond'],
  implied: ({ twice, survives, alone }) =>
    alone ? { twice: 'harmless' } : twice === 'harmless' && survives === false ? { alone: true } : {},
  obvious: ['oban'],
  background: true,
  fits: {
    oban: [10, 'It has schedules, retries and history, and the nodes need not connect.'],
    'every-node': [10, 'A timer on each node needs no scheduler, no queue and no election.'],
    'postgres-lock': [8, 'Enough for a nightly clean-up: every node tries, and one runs it.'],
    log: [6, 'Consumers share the work, but schedules and retries are yours to build.'],
    global: [7, 'One scheduler on each side of a partition, without retries.'],
    'one-instance': [
      7,
      'Nothing to run and nothing to elect, but there is no queue, and no times that users choose.',
      ({ survives }) => ({
        ...(survives && { against: [6, 'It stores no queue, and here pending work must survive a deploy.'] }),
        keeps: 'shared',
        name: 'The scheduler of the platform',
        most: { writesPerSecond: [10, 'it is a schedule, not a queue'] },
      }),
    ],
    redis: [
      8,
      'Queues, retries and delayed jobs; a failover may lose a job, or run it twice.',
      {
        name: 'Exq on Redis',
        decides: 'each-side',
        cutOff: 'refuse',
        repeats: 'A Redis failover can run a finished job again',
        keeps: 'disk',
      },
    ],
    ra: [5, 'It elects who schedules; queue, retries and history are yours to build.'],
    horde: [4, 'It keeps workers running, but has no queue, schedule or retries.'],
  },
});
