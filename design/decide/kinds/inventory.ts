import { kindFrom } from '../option-page';
import { postgres } from '../options/postgres';
import { durableRedis, lacksPermanentHold, multiRaftPenalty } from '../variants';
import page from './inventory.md';

export const inventory = kindFrom(page, {
  detail: 'Units that must never be sold or allocated twice.',
  keywords: ['inventory', 'stock', 'seats', 'tickets', 'booking', 'reservation', 'quota', 'oversell', 'Raft', 'CP'],
  requires: ['Strong', 'The same unit is never sold twice.'],
  subject: 'the stock',
  normal: { runs: ['postgres'], held: 'moment', nodes: 3, writesPerSecond: 100 },
  fits: {
    postgres: [
      10,
      'A constraint prevents selling the last unit twice, whichever node gets the request.',
      {
        held: {
          job: 'With a plain counter, stock taken by a job that crashes is never returned.',
          process: 'With a plain counter, stock taken by a process that crashes is never returned.',
          minutes: 'With a plain counter, stock taken by a buyer who never pays is never returned.',
          days: 'With a plain counter, stock taken by someone who never comes back is never returned.',
        },
      },
    ],
    claim: [
      10,
      'Unpaid reservations expire by themselves.',
      ({ held }) => ({
        held: { moment: 'An immediate sale needs no reservation.' },
        partition: postgres.partition,
        ...(held === 'indefinitely' && lacksPermanentHold),
      }),
    ],
    ra: [9, 'One replicated log orders all reservations, so the last unit is sold once.'],
    'raft-groups': [8, 'As safe as one Raft group, but only worth it when one leader cannot keep up.', multiRaftPenalty],
    shards: [7, 'Each database sells its own items: only worth it when one primary cannot keep up.'],
    'key-value': [8, 'A conditional write rejects a sale without stock, one item at a time.'],
    khepri: [6, 'A transaction can check and decrement, but retries and reservations are yours to build.'],
    etcd: [5, 'Compare-and-swap works, but it is not made for frequent writes.'],
    redis: [4, 'A script is atomic, but a failover can restore stock that was sold.', durableRedis],
    mnesia: [3, 'The minority must restart Mnesia after each partition, and any dirty write can oversell.'],
    'delta-crdt': [1, 'Both sides of a partition sell the last unit, and no merge can undo a sale.'],
  },
});
