import type { Kind } from '../option';
import { durableRedis } from '../variants';

export const money: Kind = {
  text: 'Money',
  detail: 'Balances, payments, a ledger.',
  keywords: ['payment', 'balance', 'ledger', 'wallet', 'account', 'transaction', 'billing', 'CP'],
  requires: ['Strong', 'No amount is spent twice, and no confirmed transfer is lost.'],
  subject: 'the ledger',
  normal: { runs: ['postgres'], writesPerSecond: 100, days: 365 },
  fits: {
    postgres: [
      10,
      'A ledger needs transactions, constraints, an audit trail and point-in-time recovery.',
      {
        steps: [
          'Insert a row for each account, and a matching entry for any opening balance.',
          'Call `transfer/4` with an amount in the smallest unit. Reuse the transfer id for a retry.',
          'Add deposits and withdrawals: `transfer/4` only moves money between accounts.',
        ],
      },
    ],
    shards: [7, 'Each account lives in one database, so a transfer between two databases takes two steps.'],
    ra: [5, 'It orders transfers, but audit, reports and backups are yours to build.'],
    'key-value': [4, 'A payment changes two accounts, and most stores change one key at a time.'],
    mnesia: [2, 'The minority must restart Mnesia after each partition, and there is no point-in-time recovery.'],
    redis: [1, 'A failover can lose acknowledged payments.', durableRedis],
    'delta-crdt': [0, 'Both sides of a partition spend the same money.'],
  },
};
