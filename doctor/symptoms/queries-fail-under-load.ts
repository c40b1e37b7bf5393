/** The log lines of a symptom: queries deadlock, wait for a pool or fail during a deploy. */
import { databaseDown, rowLockWaitLine, tableLockWaitLine } from '../log/context';
import { certain, findAdjacent, type KnownLine, likely, possible, withRemainingCauses } from '../log/log-line';
import type { Symptom } from '../symptom';
import { symptomOf } from '../symptom-page';
import page from './queries-fail-under-load.md';

const deadlock: KnownLine = {
  origin: 'Postgrex: error.ex, errcodes.txt; PostgreSQL: deadlock.c',
  causes: ['locks-in-different-order', 'deadlock-with-migration'],
  forms: ['(deadlock_detected) deadlock detected', '(deadlock_detected)', 'code: :deadlock_detected', 'ERROR: deadlock detected'],
  suggests(seen, log) {
    const table = findAdjacent(seen, tableLockWaitLine, log, 0, 12);
    if (table) return withRemainingCauses(deadlock.causes, likely('deadlock-with-migration', table));
    const row = findAdjacent(seen, rowLockWaitLine, log, 0, 12);
    return [(row ? certain : likely)('locks-in-different-order', row)];
  },
  leavesOpen: 'The log of PostgreSQL has the statements of both transactions.',
};

const heldTooLong: KnownLine = {
  origin: 'DBConnection: connection_pool.ex',
  causes: ['connections-held-too-long', 'pool-too-small', 'database-unreachable'],
  forms: [
    'timed out because it queued and checked out the connection for longer than <amount>ms',
    'timed out because it checked out the connection for longer than <amount>ms',
  ],
  suggests: () => [likely('connections-held-too-long')],
};

const noConnection: KnownLine = {
  origin: 'DBConnection: connection_pool.ex, holder.ex',
  causes: heldTooLong.causes,
  forms: [
    'connection not available and request was dropped from queue',
    'connection not available because deadline reached while in queue',
  ],
  isVague: true,
  suggests(seen, log) {
    const down = findAdjacent(seen, databaseDown, log, 40, 40);
    return down ? [likely('database-unreachable', down)] : withRemainingCauses(noConnection.causes);
  },
  leavesOpen:
    'An exhausted pool does not say who holds its connections. Compare `queue_time` with `query_time` in the telemetry of the Repo.',
};

export const queriesFailUnderLoad: Symptom = symptomOf(page, [
  deadlock,
  heldTooLong,
  noConnection,
  {
    origin: 'Postgrex: error.ex, errcodes.txt',
    causes: ['database-connections-exhausted'],
    forms: ['(too_many_connections)', 'sorry, too many clients already', 'remaining connection slots are reserved'],
  },
  {
    origin: 'Postgrex: error.ex, errcodes.txt',
    causes: ['serialization-failure'],
    forms: ['could not serialize access due to'],
  },
  {
    origin: 'Postgrex: error.ex, errcodes.txt; ecto_sql: adapters/postgres.ex',
    causes: ['database-lock-held'],
    forms: ['(lock_not_available)', 'failed to obtain advisory lock. Tried'],
  },
  {
    origin: 'Postgrex: error.ex, errcodes.txt',
    causes: ['prepared-statements-behind-pooler'],
    forms: ['(invalid_sql_statement_name)', '(duplicate_prepared_statement)'],
    suggests: () => [likely('prepared-statements-behind-pooler')],
  },
  {
    origin: 'Postgrex: error.ex, errcodes.txt',
    causes: ['write-to-replica'],
    forms: ['(read_only_sql_transaction)'],
    suggests: () => [likely('write-to-replica')],
  },
  {
    origin: 'Postgrex: error.ex, errcodes.txt',
    causes: ['schema-of-other-version'],
    forms: ['cached plan must not change result type', '(undefined_column)'],
    suggests: () => [possible('schema-of-other-version')],
  },
  {
    origin: 'Ecto: ConstraintError; Postgrex: error.ex, errcodes.txt',
    causes: ['migrations-run-twice'],
    forms: [
      'unique constraint "schema_migrations_pkey"',
      'schema_migrations_pkey" (unique_constraint)',
      'unique constraint "pg_type_typname_nsp_index"',
    ],
    suggests: () => [likely('migrations-run-twice')],
  },
  {
    origin: 'Finch: http1/pool.ex; hackney: hackney_pool.erl',
    causes: ['http-pool-exhausted'],
    forms: ['Finch was unable to provide a connection within the timeout', 'reason: :checkout_timeout', 'error, :checkout_timeout}'],
    suggests: () => [likely('http-pool-exhausted')],
  },
]);
