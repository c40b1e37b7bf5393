import { kindFrom } from '../option-page';
import page from './events.md';

export const events = kindFrom(page, {
  detail: 'Events that other services consume at their own pace.',
  keywords: ['Kafka', 'RabbitMQ', 'Broadway', 'outbox', 'stream', 'queue', 'broker'],
  requires: ['Eventual', 'Every consumer catches up with the producer.'],
  subject: 'events',
  normal: { runs: ['postgres'], survives: true, writesPerSecond: 100, late: 'seconds', ordered: false, days: 7 },
  fits: {
    log: [10, 'Consumers read at their own pace, and can replay.'],
    oban: [
      8,
      'A job for each receiver, in the transaction that made the event.',
      {
        propagationDelay: ['seconds', 'A job may wait for a second or more.'],
        unordered: 'Jobs run in any order.',
        most: { writesPerSecond: [1_000, 'each event is a job for each receiver, and each job several updates'] },
      },
    ],
    pubsub: [7, 'Delivery takes milliseconds, but a disconnected consumer misses events.'],
    'stored-messages': [7, 'The table keeps the order, and the announcement takes milliseconds.'],
    'raft-groups': [5, 'It acknowledges only what a quorum has on disk, as RabbitMQ does, but consumers and retries are yours to build.'],
    redis: [6, 'Streams keep order, and a failover loses the last events.'],
    shards: [4, 'Tables as queues work, but consumers must poll every database.'],
    mnesia: [2, 'It has no queue semantics, and the minority must restart Mnesia after each partition.'],
  },
});
