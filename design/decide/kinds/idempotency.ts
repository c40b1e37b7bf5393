import type { Option } from '../option';
import { kindFrom } from '../option-page';
import { redisAsArbiter } from '../variants';
import page from './idempotency.md';

const externalWorkOverrides: Partial<Option> = {
  why: 'The key commits with a job for the work, so a duplicate starts no second job.',
  against: [2, 'The work itself cannot commit with the key, so a crash can repeat it.'],
  sentence: (subject) => `Insert ${subject} under a unique index in Postgres, in one transaction with a job that does the outside work.`,
  steps: [
    'Pass the sender’s key to `once/3`, with a function that only inserts a job (Oban, or an outbox row) and returns `{:ok, job.id}`.',
    'Make the outside call in that job, and send the same key to the provider.',
    'If the provider takes no key, record each attempt first, and look up its outcome before a retry.',
  ],
};

export const idempotency = kindFrom(page, {
  detail: 'A request or an event that arrives twice must take effect once.',
  keywords: ['idempotent', 'webhook', 'deduplicate', 'dedupe', 'duplicate', 'retry', 'inbox', 'exactly once', 'nonce', 'replay', 'Stripe'],
  requires: ['Strong', 'Of all requests with one key, one takes effect.'],
  subject: 'the keys',
  normal: { runs: ['postgres'], twice: 'damage', writesPerSecond: 100, external: false, days: 30 },
  asks: 'external',
  fits: {
    postgres: [
      10,
      'The key commits with the work, so neither a crash nor a second node repeats its writes.',
      ({ external, days }) => ({
        ...(external && externalWorkOverrides),
        ...(days !== 30 && { unwritten: `The code keeps keys for 30 days: change that to ${days} in \`@clean\`.` }),
      }),
    ],
    redis: [9, 'One command claims a key, and it expires by itself. It cannot commit with the work.', redisAsArbiter],
    'key-value': [8, 'A conditional write lets one request create the key.'],
    ra: [5, 'A quorum lets one request create the key, but expiry and recovery are yours to build.'],
    'delta-crdt': [5, 'It filters later repeats, but two nodes that get one key at once both accept it.', { readEverywhere: true }],
  },
});
