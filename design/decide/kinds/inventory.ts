import type { Kind } from '../option';
import { postgres } from '../options/postgres';
import { durableRedis, needsManyGroups } from '../variants';

export const inventory: Kind = {
  text: 'Stock, seats, quotas',
  detail: 'Units that must never be sold or allocated twice.',
  keywords: ['inventory', 'stock', 'seats', 'tickets', 'booking', 'reservation', 'quota', 'oversell', 'Raft', 'CP'],
  requires: ['Strong', 'The same unit is never sold twice.'],
  it: 'the stock',
  normal: { runs: ['postgres'], held: 'moment', nodes: 3, writesPerSecond: 100 },
  fits: {
    postgres: [
      10,
      'A constraint prevents selling the last unit twice, whichever node gets the request.',
      {
        held: {
          job: 'Stock taken by a job that crashes is never returned.',
          minutes: 'Stock taken by a buyer who never pays is never returned.',
          days: 'Stock taken by someone who never comes back is never returned.',
        },
        steps: [
          'Add `CHECK (available >= 0)`, for numbered seats a unique index, for times an exclusion constraint.',
          'Take in one statement: `UPDATE … SET available = available - $2 WHERE item = $1 AND available >= $2`.',
          'Give each request an idempotency key with a unique index, so that a retry takes nothing more.',
        ],
      },
    ],
    claim: [
      10,
      'Unpaid reservations expire by themselves.',
      {
        sentence: (it) => `Reserve ${it} with a row that has an expiry: an unpaid reservation then frees its units.`,
        held: { moment: 'An immediate sale needs no reservation.' },
        partition: postgres.partition,
        steps: [
          'Lock the item’s row, and sum its sales and unexpired reservations.',
          'Insert a reservation with an expiry if enough is left.',
          'On payment, make the reservation permanent under the same lock, and reject it if it has expired.',
        ],
        watch: [
          'A payment may arrive after the expiry: allow a few minutes more than you display, and refund late payments.',
          'Check the expiry against the database’s clock, after the lock is acquired.',
          'A popular item is one row, and its buyers wait for each other: keep the payment out of the transaction.',
        ],
      },
    ],
    ra: [9, 'One replicated log orders all reservations, so the last unit is sold once.'],
    'raft-groups': [8, 'As safe as one Raft group, but only worth it when one leader cannot keep up.', needsManyGroups],
    shards: [7, 'Each database sells its own items: only worth it when one primary cannot keep up.'],
    'key-value': [8, 'A conditional write rejects a sale without stock, one item at a time.'],
    khepri: [6, 'A transaction can check and decrement, but retries and reservations are yours to build.'],
    etcd: [5, 'Compare-and-swap works, but it is not made for frequent writes.'],
    redis: [4, 'A script is atomic, but a failover can restore stock that was sold.', durableRedis],
    mnesia: [3, 'The minority must restart Mnesia after each partition, and any dirty write can oversell.'],
    'delta-crdt': [1, 'Both sides of a partition sell the last unit, and no merge can undo a sale.'],
  },
};
