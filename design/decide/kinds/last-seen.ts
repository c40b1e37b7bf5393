import { kindFrom } from '../option-page';
import { statementForEachWrite } from '../variants';
import page from './last-seen.md';

export const lastSeen = kindFrom(page, {
  detail: 'Frequent reports, of which only the latest matters.',
  keywords: ['IoT', 'telemetry', 'location', 'GPS', 'heartbeat', 'status', 'LWW'],
  requires: ['Eventual', 'The newest report of each device wins.'],
  subject: 'the reports',
  normal: { runs: ['postgres'], writesPerSecond: 1_000, count: 10_000, survives: true, late: 'seconds' },
  fits: {
    batches: [9, 'A thousand reports become one write, and a lost one is replaced by the next.'],
    postgres: [8, 'An update for each report is the simplest, up to a few hundred a second.', statementForEachWrite],
    redis: [8, 'Made for many small writes, but each is a round trip, and a failover loses the last.'],
    'hash-ring': [6, 'One process for each device holds its newest value.'],
    'delta-crdt': [6, 'Every node converges on the newest value, as long as the device numbers its reports.'],
    'ring-copies': [7, 'Three nodes hold each device’s value, without a database.'],
    log: [6, 'Worth it if somebody needs the history as well.'],
    shards: [6, 'Only worth it when one primary is full even with batches.'],
    ra: [2, 'Each report would wait for a quorum, although the next one replaces it.'],
  },
});
