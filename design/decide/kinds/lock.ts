import { fullMeshLimit } from '../../../core/libraries/erlang';
import type { Option } from '../option';
import { kindFrom } from '../option-page';
import { etcdLease, redisLease, storeLease } from '../variants';
import page from './lock.md';

const forJob: Partial<Option> = {
  recipe: 'long',
  why: 'Others queue for it, and a crash frees it: nothing has to be renewed.',
  sentence: () => 'Take an advisory lock in Postgres for each key, on a connection that the job keeps until it ends.',
  steps: [
    'Open a connection for the lock outside the pool: no transaction stays open.',
    'Wait for `pg_advisory_lock` with a hash of the key, and read what the job needs only after that.',
    'Close the connection in `after`. If the process dies, it closes too and frees the lock.',
  ],
  watch: [
    'A job runs on without the lock until its broken connection is noticed: let external stores reject an older version.',
    'Each key in use takes a connection per node: mind `max_connections`. For hundreds, use claims with an expiry.',
    'PgBouncer in transaction mode gives the lock to others: connect directly.',
  ],
};

export const lock = kindFrom(page, {
  detail: 'Many keys; only one node may work on each at a time.',
  keywords: ['mutex', 'lease', 'advisory', 'fencing', 'Redlock', 'exclusive'],
  requires: ['Strong', 'At most one holder works on a key at a time.'],
  it: 'each key',
  normal: {
    runs: ['postgres'],
    twice: 'damage',
    nodes: 3,
    count: 10_000,
    held: 'moment',
    writesPerSecond: 100,
  },
  fits: {
    'postgres-lock': [
      10,
      'The lock ends with the transaction, also when the node dies, and keys do not wait for each other.',
      ({ held }) => ({
        held: {
          minutes: 'A transaction would stay open for minutes, with its connection.',
          days: 'A transaction cannot stay open for days.',
        },
        ...(held === 'job' && forJob),
      }),
    ],
    claim: [10, 'It outlives requests and deploys, and expires when its holder is gone.'],
    etcd: [9, 'A key with a lease for each, and its revision as a fencing token.', etcdLease],
    'key-value': [8, 'The item has an owner and an expiry, and a conditional write rejects the second holder.', storeLease],
    log: [8, 'Commands for one key share a partition, which one node reads at a time.'],
    ra: [8, 'A quorum grants each key, with an expiry and a fencing token.'],
    'hash-ring': [7, 'One process for each key orders the work, but for a moment there can be two.'],
    redis: [5, 'A failover can grant a key twice.', redisLease],
    global: [
      8,
      '`:global.trans/4` is part of OTP and needs no service, but each side of a partition has its own lock.',
      ({ twice }) => ({
        most: { nodes: [fullMeshLimit, 'each lock involves every node'], writesPerSecond: [100, 'each lock involves every node'] },
        ...(twice !== 'harmless' && { against: [4, 'Both sides of a partition can hold the same key.'] }),
      }),
    ],
  },
});
