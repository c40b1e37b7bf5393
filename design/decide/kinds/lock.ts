import { fullMeshLimit } from '../../../core/libraries/erlang';
import type { Option } from '../option';
import { kindFrom } from '../option-page';
import type { Answers } from '../questions';
import { etcdLease, redisAsArbiter, redisLease, reuseFromKind, storeLease, withCommandWarning } from '../variants';
import page from './lock.md';
import { place } from './place';

const ownConnectionOverrides = ({ count = 0 }: Answers): Partial<Option> => ({
  recipe: 'long',
  why: 'Others wait for it, and a crash frees it: nothing has to be renewed.',
  sentence: () => 'Take an advisory lock in Postgres for each key, on a connection that its holder keeps until it ends.',
  steps: [
    'Wrap the job in `run/2`, which waits up to an hour for the key and returns the job’s result.',
    'Read what the job needs inside that function.',
    'Call it outside any transaction, from a process that may be killed when the lock is lost.',
  ],
  watch: [
    'A job or its OS command can outlive the lock: guard its writes with a version or a unique index.',
    'Each key in use takes a connection per node: mind `max_connections`. For hundreds, use claims with an expiry.',
    'PgBouncer in transaction mode gives the lock to others: connect directly.',
  ],
  ...(count > 100 && { against: [5, 'Each key keeps a connection open, and here there are more than a hundred.'] }),
});

const indefiniteClaimOverrides: Partial<Option> = {
  why: 'It lasts for as long as it is renewed, so a crash frees it. For a seat that never expires, use the kind `place`.',
};

const outlastsCall = ({ held }: Answers): boolean => held !== 'moment' && held !== 'job' && held !== 'process';

/** Marks a call-scoped lock as insufficient if the key must be held across requests. */
const callScopedLock = (answers: Answers): Partial<Option> =>
  outlastsCall(answers) ? { lacks: 'The lock ends with the call that took it, and here it is held across requests.' } : {};

/** A transaction-scoped lock writes no row, so it handles at least the load of the `claim` option. */
const transactionScopedLock = (answers: Answers): Partial<Option> => ({
  ...callScopedLock(answers),
  most: { writesPerSecond: [10_000, 'each grant is a transaction on one primary'] },
});

/** Overrides for options that serialize a key's work through one worker, and so cannot hold the key beyond one call. */
const serializedByWorker = (answers: Answers): Partial<Option> =>
  answers.held === 'process' ? { lacks: 'It runs pieces of work in turn, and here a process keeps the key.' } : callScopedLock(answers);

const renewableLeaseOverrides: Partial<Option> = {
  recipe: 'renewed',
  steps: [
    'Take a free key in one atomic step, with an expiry and a token that the holder keeps.',
    'Renew it well before the expiry. Renew and release only if the token still matches.',
    'Stop the work when renewal fails, and let the resource reject a stale holder.',
  ],
};

/** Overrides for lease-based locks. A lease could outlast a call, but the generated code does not support that. */
function leaseOverrides(answers: Answers, isRenewed: boolean): Partial<Option> {
  if (outlastsCall(answers) || (answers.held === 'process' && !isRenewed)) return renewableLeaseOverrides;
  return answers.held === 'job' && !isRenewed
    ? {
        unwritten:
          'The lease is not renewed, and work is stopped after 20 seconds: set `@longest` above your longest job, and `@granted` ten seconds higher.',
      }
    : {};
}

export const lock = kindFrom(page, {
  detail: 'Many keys; only one node may work on each at a time.',
  keywords: ['mutex', 'lease', 'advisory', 'fencing', 'Redlock', 'exclusive'],
  requires: ['Strong', 'A key has one valid holder at a time.'],
  subject: 'each key',
  normal: {
    runs: ['postgres'],
    twice: 'damage',
    nodes: 3,
    count: 10_000,
    held: 'moment',
    writesPerSecond: 100,
  },
  implied: ({ held }) => (held === 'process' ? { count: 10, writesPerSecond: 1 } : held === 'job' ? { count: 10 } : {}),
  obvious: ['global'],
  fits: {
    'postgres-lock': [
      10,
      'The lock ends with the transaction, also when the node dies, and keys do not wait for each other.',
      (answers) =>
        answers.held === 'process' || answers.held === 'job' ? ownConnectionOverrides(answers) : transactionScopedLock(answers),
    ],
    claim: [
      10,
      'It outlives requests and deploys, and expires when its holder is gone.',
      ({ held }) => held === 'indefinitely' && indefiniteClaimOverrides,
    ],
    postgres: [
      8,
      'A row names the holder until it is deleted.',
      reuseFromKind('place', place, 'postgres', {
        name: 'A row for each holder in Postgres',
        sentence: () => 'Keep a row for the holder of each key in Postgres, as a room with one place, and delete it when they leave.',
        steps: [
          'Call `join/3` with the key as the room, a holder id that is unique to this attempt, and a limit of 1.',
          'On `{:error, :full}`, skip the work or retry later.',
          'Call `leave/2` when the work ends, and for a holder that has crashed.',
        ],
        lacks: 'Nothing frees the key of a holder that has crashed.',
      }),
    ],
    etcd: [
      9,
      'A key with a lease for each, and its revision as a fencing token.',
      (answers) => ({ ...etcdLease, ...withCommandWarning(etcdLease), ...leaseOverrides(answers, true) }),
    ],
    'key-value': [
      8,
      'The item has an owner and an expiry, and a conditional write rejects the second holder.',
      (answers) => ({ ...storeLease, ...withCommandWarning(storeLease), ...leaseOverrides(answers, false) }),
    ],
    log: [
      8,
      'Commands for one key share a partition, which one node reads at a time. Core NATS and plain queues do not do that.',
      serializedByWorker,
    ],
    ra: [
      8,
      'It needs no other service, and a fencing token lets a resource reject a stale holder.',
      (answers) => leaseOverrides(answers, false),
    ],
    'hash-ring': [7, 'One process for each key orders the work, but a partition or a deploy can make two.', serializedByWorker],
    redis: [
      9,
      'One command takes a key, and it expires by itself, but a failover can grant it twice.',
      (answers) => ({ ...redisLease, ...withCommandWarning(redisLease), ...leaseOverrides(answers, true), ...redisAsArbiter(answers) }),
    ],
    global: [
      8,
      '`:global.trans/4` is part of OTP and needs no service, but each side of a partition has its own lock.',
      (answers) => ({
        ...callScopedLock(answers),
        // A lock has no data to lose at a deploy, and works on one node too.
        keeps: 'shared',
        least: {},
        most: { nodes: [fullMeshLimit, 'each lock involves every node'], writesPerSecond: [100, 'each lock involves every node'] },
        ...(answers.twice !== 'harmless' && { against: [2, 'Both sides of a partition can hold the same key.'] }),
      }),
    ],
  },
});
