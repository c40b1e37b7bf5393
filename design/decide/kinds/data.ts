import type { Kind, OptionOverrides } from '../option';

const penaltyUnlessEmbedded: OptionOverrides = ({ runs }) =>
  !runs?.includes('embedded') && { against: [2, 'A database has them already.'] };

export const data: Kind = {
  text: 'Ordinary application data',
  detail: 'Records such as users, orders and articles.',
  keywords: ['database', 'CRUD', 'preferences', 'records', 'users', 'orders', 'Ecto', 'Postgres', 'replica'],
  requires: ['Strong', 'A write never silently overwrites one that it has not seen.'],
  subject: 'the data',
  normal: { runs: ['postgres'], reads: 'seldom', late: 'seconds', regions: false, writesPerSecond: 100 },
  notRedis: 'It has no constraints or joins, and a failover can lose acknowledged writes.',
  fits: {
    postgres: [
      10,
      'One database with backups is enough, for one node or for fifty.',
      { frequentReadDrawback: 'Nearly every request reads the data, and each would wait for a query.' },
    ],
    'key-value': [
      8,
      'Enough where records are only ever read by key.',
      { frequentReadDrawback: 'Nearly every request reads the data, and each would wait for the store.' },
    ],
    'read-replicas': [9, 'Fast reads in every region, but one more thing to run.'],
    shards: [7, 'Only worth it when one primary is full.'],
    'pubsub-cache': [8, 'Frequent reads are served from memory, slightly stale.'],
    ra: [5, 'Queries, indexes, migrations and backups are yours to build.', penaltyUnlessEmbedded],
    'raft-groups': [5, 'For more than one group can hold; queries and backups are yours to build.', penaltyUnlessEmbedded],
    mnesia: [2, 'Limited queries, and the minority must restart Mnesia after each partition.'],
    'delta-crdt': [1, 'Every node holds all of it, and of two concurrent changes, one is dropped.'],
  },
};
