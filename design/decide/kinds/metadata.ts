import { kindFrom } from '../option-page';
import { postgres } from '../options/postgres';
import page from './metadata.md';

export const metadata = kindFrom(page, {
  detail: 'Data that every node looks up: routes, queues, tenants.',
  keywords: ['routing', 'directory', 'catalog', 'topology', 'Mnesia', 'Khepri', 'Mria', 'Raft'],
  requires: ['Strong', 'All nodes agree on each entry.'],
  subject: 'the metadata',
  normal: {
    runs: [],
    nodes: 5,
    twice: 'damage',
    writesPerSecond: 100,
    count: 1_000,
    survives: false,
    reads: 'seldom',
  },
  obvious: ['mnesia'],
  fits: {
    khepri: [9, 'Small, written by a majority and read from memory on every member; RabbitMQ keeps its own there.'],
    'pubsub-cache': [10, 'The database is the source of truth, and each node reads its cached copy.'],
    gossip: [
      8,
      'Each entry has one writer, the node that it describes, so no consensus is needed.',
      ({ survives }) => survives && { keeps: 'memory' },
    ],
    'hash-ring': [
      7,
      'For large tables that change all the time: each entry is on one node, and callers compute which.',
      {
        frequentReadDrawback: 'Each lookup is a call to another node.',
      },
    ],
    shards: [6, 'For entries that outlive their node and are too many for one database.'],
    'key-value': [7, 'It outlives the nodes, and carries more changes than one database.'],
    redis: [
      7,
      'One table outside of the nodes, which outlives them and changes fast, but each lookup is a round trip.',
      ({ writesPerSecond = 0, survives }) =>
        (survives || writesPerSecond <= 5_000) && { against: [1, 'A failover loses the last changes.'] },
    ],
    postgres: [
      7,
      'For what changes too fast for copies, and outlives its node.',
      {
        most: { ...postgres.most, writesPerSecond: [5_000, 'one primary takes every change and every lookup, and must vacuum the table'] },
      },
    ],
    followers: [7, 'Many nodes read from memory, and only a few have to agree.'],
    etcd: [7, 'Made for cluster metadata, with watches and leases.', { keeps: 'shared' }],
    ra: [
      7,
      'Raft as in Khepri, but with a state machine that you write.',
      {
        most: {
          writesPerSecond: [10_000, 'every member applies every change'],
          count: [500_000, 'each member holds all of them in memory'],
        },
      },
    ],
    batches: [7, 'Both sides of a partition continue from memory, and the database gets what must last.', { decides: 'each-side' }],
    'raft-groups': [6, 'For more entries than one group can hold, without a database.'],
    mria: [
      8,
      'Millions of entries, and no lookup leaves its node.',
      ({ reads }) => reads === 'seldom' && { against: [4, 'Every node would hold entries that it seldom reads.'] },
    ],
    syn: [5, 'Entries that belong to a process; each side of a partition has its own.'],
    mnesia: [5, 'After each partition, the minority must restart Mnesia and reload its tables.'],
    'delta-crdt': [6, 'Always available, but two nodes may route differently for a while.'],
  },
});
