/** Postgres: how queries, locks and leases behave when the cluster is partitioned. */
import type { Library, LibraryFunctionTable, Packages } from './library';
import type { PartKind } from './part';

export const postgres: Library = {
  name: 'Postgres',
  partition: {
    majority: 'Nodes that can reach the primary continue, even if they are a minority.',
    minority: 'Nodes that cannot reach it fail with a connection error. A replica can serve stale reads.',
    heal: 'Nothing to merge. After a failover with asynchronous replication, the last transactions may be lost.',
  },
  needs: [
    'One primary with a failover that fences the old one, and backups that have been restored in a test.',
    'A connection pool and timeouts on every query.',
  ],
  references: ['https://www.postgresql.org/docs/current/mvcc.html', 'https://www.postgresql.org/docs/current/explicit-locking.html'],
};

export const advisoryLock: Library = {
  name: 'A lock in Postgres',
  partition: {
    majority: 'Nodes that reach the database compete for the lock.',
    minority: 'A holder that loses its connection must stop. The database releases the lock when the session ends.',
    heal: 'Nothing to resolve if writes include the fencing token.',
  },
  needs: [
    'For advisory locks, a dedicated connection that does not go through PgBouncer in transaction mode.',
    'A fencing token, such as a sequence, in every protected write.',
  ],
  references: ['https://www.postgresql.org/docs/current/explicit-locking.html#ADVISORY-LOCKS'],
};

export const functions: LibraryFunctionTable = [['Postgrex.Notifications', 'listens', 'listen']];

export const packages: Packages = { postgrex: { requirement: '~> 0.17', service: 'postgres' }, 'myxql tds': { service: 'postgres' } };

/** Processes that hold a connection for `LISTEN`. They are started with a repo, or with its connection options. */
export const listeners: readonly string[] = ['Postgrex.Notifications', 'EctoWatch'];

/** The connection options that select the database server. */
export const addressOptions: readonly string[] = ['url', 'hostname', 'port', 'endpoints', 'socket', 'socket_dir'];

export const poolerNames = /bouncer|pooler|supavisor|pgcat/i;
/** The default ports of PgBouncer and of Supavisor in transaction mode. */
export const poolerPorts = /\b(?:6432|6543)\b/;

const competesForLockText = 'Competes if the database is reachable';

export const sessionLock: PartKind = {
  ...advisoryLock,
  id: 'advisory-lock',
  heading: 'Advisory locks held by a database session',
  purpose: 'one holder',
  consistency: 'lease',
  partition: {
    majority: 'Nodes that reach the database compete for the lock, whichever side they are on.',
    minority: 'The same. If the holder’s session ends, the database releases the lock, and the holder may not notice at once.',
    heal: 'Work that a former holder did without the lock remains.',
  },
  glance: [competesForLockText, competesForLockText, 'A former holder may have kept working'],
};

export const transactionLock: PartKind = {
  id: 'transaction-lock',
  heading: 'Advisory or row locks held by a database transaction',
  purpose: 'database',
  consistency: 'outside',
  partition: {
    majority: 'Nodes that reach the database compete for the lock, whichever side they are on.',
    minority: 'The same. If the holder’s session ends, the database rolls its transaction back and releases the lock.',
    heal: 'Effects outside the database are not rolled back.',
  },
  glance: [competesForLockText, competesForLockText, 'Interrupted transactions are rolled back'],
  needs: ['Protected writes in the same transaction as the lock.'],
};

export const rowLease: PartKind = {
  id: 'row-lease',
  heading: 'Leases and locks in database rows',
  purpose: 'one holder',
  consistency: 'lease',
  partition: {
    majority: 'Nodes that reach the database compete for the row, whichever side they are on.',
    minority: 'The same. A holder that cannot reach the database is not told when another node takes over.',
    heal: 'Work that a former holder did without the lease remains.',
  },
  glance: [competesForLockText, competesForLockText, 'A former holder may have kept working'],
  needs: ['An expiry by the database’s clock, and a fencing token in every protected write.'],
};
