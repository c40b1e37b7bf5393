import { postgres as library } from '../../../core/libraries/postgres';
import type { Assessment, NamedUse } from '../assessment';
import type { KindId } from '../ids';
import type { Option } from '../option';
import type { Guarantee } from '../types';

/** What holds for every option that leaves its decisions to one Postgres primary. */
export const primary = {
  guarantee: {
    cap: 'CP',
    consistency: 'linearizable',
    service: 'Postgres',
    sides: { majority: { reads: 'current', writes: 'accepted' }, minority: { reads: 'fail', writes: 'fail' } },
  },
  partition: { ...library.partition, minority: 'Nodes that cannot reach it fail with a connection error.' },
  quorum: 'The application nodes need no quorum: the Postgres primary decides, so one node that reaches it is enough.',
  splitBrain:
    'Only the primary accepts writes. A failover must fence the old primary before it promotes a replica, or both accept writes that cannot be merged.',
  detection: 'On a node that is cut off from Postgres, queries raise `DBConnection.ConnectionError`, by default within about 15 seconds.',
  failover: {
    when: 'The primary fails',
    result: 'Queries fail until a replica is promoted. An asynchronous replica may lack the last acknowledged commits.',
  },
  pool: {
    signal: '`queue_time` in the repo’s `:query` telemetry event',
    alert: 'The 99th percentile exceeds 50 ms for 5 minutes: the connection pool is saturated.',
  },
  standby: {
    signal: "`SELECT count(*) FROM pg_stat_replication WHERE sync_state IN ('sync', 'quorum')`",
    alert: 'It returns 0: commits either block or are no longer safe from a failover.',
  },
  lockWaits: {
    signal: "`SELECT count(*) FROM pg_stat_activity WHERE wait_event_type = 'Lock'`",
    alert: 'More than half of one node’s `pool_size` for a minute: transactions are queuing for locks.',
  },
  deadRows: {
    signal: '`n_dead_tup` and `n_live_tup` of the table in `pg_stat_user_tables`',
    alert: 'Dead rows outnumber live rows for an hour: autovacuum is not keeping up with the updates.',
  },
} as const;

export const postgres: Option = {
  name: 'Postgres',
  sentence: (it) => `Keep ${it} in Postgres, and let constraints and row locks enforce the rules.`,
  on: ['postgres'],
  decides: 'outside',
  keeps: 'disk',
  far: 'Each query from another region waits for the primary: 50 to 200 ms.',
  most: {
    writesPerSecond: [20_000, 'one primary orders all writes'],
    gigabytes: [20_000, 'one primary holds all of it'],
  },
  partition: primary.partition,
  steps: [
    'Write each rule as a constraint: a unique index, a foreign key, a `CHECK`.',
    'Change a row in one statement, with the condition in its `WHERE`, or lock it first with `FOR UPDATE`.',
    'Give each request an idempotency key with a unique index, so that a retry changes nothing.',
  ],
  watch: [
    'A failover to an asynchronous replica loses the last transactions: use a synchronous one where that costs money.',
    'Writes to one hot row wait for each other: keep transactions short.',
    'A read before a write is stale by the time of the write: put the condition into the `UPDATE`.',
    'A deploy that doubles the nodes doubles the connections: size the pool for it, or use PgBouncer.',
  ],
  references: library.references,
  guarantee: ({ kind, answers }) => ({
    ...primary.guarantee,
    scope:
      'Linearizable per row on the primary, provided that a failover promotes a synchronous replica. Reads from replicas can be stale.',
    partitionCost: 'Nodes that cannot reach the primary can neither read nor write.',
    latency: answers.regions
      ? 'Each statement is a round trip to the primary: 50 to 200 ms from another region.'
      : `Each statement is a round trip to the primary, about 1 ms in one data centre${kind === 'cache' ? '' : '; a commit also waits for the disk'}.`,
    ...(kind === 'cache' && cacheGuarantee),
  }),
  assessment: (use) => ({
    pros: [
      'Constraints and transactions apply to every node, script and console session.',
      'The nodes hold no state, so they can be added, replaced and deployed in any order.',
    ],
    cons: ['All writes go through one primary, which scales only vertically.', 'Reads and writes stop during a failover.'],
    reads: `From the primary, through \`${use.repo}\`.`,
    writes: 'To the primary. A write that timed out may have committed, so a retry must be idempotent.',
    quorum: primary.quorum,
    failures: [
      {
        when: 'A node crashes',
        result: 'Postgres rolls back its open transactions when their sessions end. Committed data is unaffected.',
      },
      primary.failover,
    ],
    splitBrain: primary.splitBrain,
    detection: primary.detection,
    migration: [
      'Write to both the old store and Postgres, then backfill with `on_conflict: :nothing` so that newer rows are kept.',
      'Compare row counts and a sample of values, then switch reads to Postgres.',
    ],
    testing: [lostUpdateTest, partitionTest],
    monitoring: [primary.pool, primary.lockWaits, primary.standby],
    rollback: [
      'Keep writing to the old store until the switch is final: going back is then a switch of reads.',
      'Export rows that exist only in Postgres before you drop a table. Dropping it cannot be undone.',
    ],
    ...byKind(use)[use.kind],
  }),
};

const cacheGuarantee = {
  cap: 'neither',
  consistency: 'eventual',
  scope: 'All nodes share one copy, but it lags its source until it expires, and it is unavailable without the primary.',
  sides: { majority: { reads: 'stale', writes: 'accepted' }, minority: { reads: 'fail', writes: 'fail' } },
} satisfies Partial<Guarantee>;

const lostUpdateTest = 'Update one row from two connections with the same version: one succeeds, and the other changes no row.';
const partitionTest =
  'Cut a node off from Postgres: its queries must fail rather than hang, and succeed again after healing without a restart.';

function byKind({ module }: NamedUse): Partial<Record<KindId, Partial<Assessment>>> {
  return {
    inventory: {
      pros: [
        'The check and the decrement are one statement, so concurrent buyers cannot oversell.',
        'The reservation can commit in the same transaction as the order.',
        'The nodes need no quorum, stable names or disks.',
      ],
      cons: ['Buyers of one item queue for its row lock, which limits a flash sale.', 'Nothing can be sold during a failover.'],
      writes: `\`${module}.reserve/3\` records the order id and decrements the quantity in one transaction on the primary.`,
      migration: [
        'Pause sales, copy the available quantities and open reservations, compare the totals, and resume. Selling from two stores at once oversells.',
      ],
      testing: [
        'Reserve the last unit from 50 connections at once, outside the Ecto sandbox: one succeeds, and 49 get `{:error, :sold_out}`.',
        'Cut a node off from Postgres during a reservation, and retry the order id on another node: the quantity drops exactly once.',
        'Fail over under load: every acknowledged reservation must exist on the new primary.',
      ],
      rollback: [
        'Pause sales, copy the current quantities and open reservations back, and resume on the old system.',
        'Sales made in the meantime stand: resuming from the old quantities would sell those units again.',
      ],
    },
    money: {
      pros: [
        'The debit and the credit commit together or not at all.',
        'Append-only entries give an audit trail, and WAL archiving gives point-in-time recovery.',
      ],
      cons: ['Transfers that touch one account queue for its row lock.', 'No payment can be booked during a failover.'],
      writes: `\`${module}.transfer/4\` locks both accounts in a fixed order, and books both entries in one transaction.`,
      migration: ['Pause transfers, import each balance with an opening entry, reconcile the totals with the old ledger, and resume.'],
      testing: [
        'Run random concurrent transfers outside the Ecto sandbox: the sum of the balances stays constant, and none is negative.',
        'Cut a node off from Postgres during a transfer, and retry its id on another node: the amount moves exactly once.',
        'Fail over under load: every acknowledged transfer must exist on the new primary.',
      ],
      monitoring: [
        { signal: 'Each account’s `balance` against `sum(amount)` of its entries, nightly', alert: 'Any difference.' },
        primary.standby,
        { signal: '`failed_count` in `pg_stat_archiver`', alert: 'It rises: point-in-time recovery is falling behind.' },
      ],
      rollback: [
        'Pause transfers, replay the entries booked since the switch into the old ledger, reconcile, and resume.',
        'Keep the entries. A booked transfer is reversed by a new transfer, never by deleting rows.',
      ],
    },
    cart: {
      pros: [
        'Every device sees the same cart, and concurrent additions of different items are all kept.',
        'Checkout can read the cart and create the order in one transaction.',
      ],
      cons: [
        'A cart cannot be changed offline or during a failover.',
        'When two devices set the quantity of the same item, the last write wins.',
      ],
      writes: `\`${module}.put/3\` upserts one row on the primary. It sets the quantity rather than adding to it.`,
      migration: ['On each owner’s next request, copy the old cart into rows with `on_conflict: :nothing`, and delete the old cart.'],
      testing: ['Add different items to one cart from two nodes at once: both items are in the cart.', partitionTest],
      monitoring: [primary.pool, primary.deadRows],
      rollback: ['Copy open carts back before you switch, or customers lose what they added since the migration.'],
    },
    cache: {
      pros: ['All nodes share each result, so it is computed once per expiry.', 'Entries survive a deploy of the application.'],
      cons: ['Every hit is a query on the primary.', 'While one caller computes a value, the others poll the table for it.'],
      reads: 'From the primary: replicas cannot read an `UNLOGGED` table.',
      writes: 'On a miss, one caller takes a lease on the key’s row, computes the value, and stores it.',
      failures: [
        { when: 'A node crashes during a miss', result: 'Its lease expires within 15 seconds, and a waiting caller computes the value.' },
        { when: 'Postgres crashes or fails over', result: 'The `UNLOGGED` table is empty afterwards, and every key is computed again.' },
      ],
      splitBrain: 'Nothing to merge: there is one table, and any entry can be computed again.',
      clocks: 'Expiry uses the database clock, so drift between nodes has no effect.',
      ignoresSkew: true,
      migration: ['Copy nothing. Warm the most expensive keys before you send traffic.'],
      testing: [
        `Call \`${module}.fetch/3\` for one missing key from several connections at once: the function runs once.`,
        'Truncate the table under load: the source must survive the misses.',
        'Cut one node off from Postgres: its lookups raise, even for cached keys, and the other nodes still get hits.',
      ],
      monitoring: [
        primary.pool,
        { signal: 'The oldest `expires_at` in the table', alert: 'It is two hours in the past: the hourly cleanup is not running.' },
      ],
      rollback: ['Call the computation directly, and drop the table. Only cached results are lost, but the source takes the full load.'],
    },
    ids: {
      pros: ['Numbers are short and increasing.', 'A counter row leaves no gaps: a transaction that rolls back also returns its number.'],
      cons: [
        'Without gaps, transactions in one series run one at a time. A sequence avoids that, but skips numbers.',
        'No number can be issued without the primary.',
      ],
      writes: `\`${module}.next/1\` increments the row of the series, and holds its lock until the caller’s transaction ends.`,
      failures: [
        { when: 'A node crashes before it commits', result: 'The increment is rolled back, and the next transaction gets that number.' },
        { when: 'The primary fails', result: 'An asynchronous replica may issue the last numbers again after its promotion.' },
      ],
      migration: ['Stop the old generator, then set each series to the highest number that it has issued.'],
      testing: [
        'Take numbers from 20 connections, and roll back every third transaction: the committed numbers have no gap and no duplicate.',
        'Cut a node off from Postgres while it holds a number: the series blocks until `idle_in_transaction_session_timeout`, if set, ends that session.',
      ],
      monitoring: [primary.lockWaits, primary.standby],
      rollback: ['Restart the old generator above the highest number issued here. Numbers that customers have seen cannot be reused.'],
    },
    'rate-limit': {
      pros: ['The count is exact across all nodes, and survives deploys.', 'Usage can be queried for billing.'],
      cons: ['Every allowed request is a write to the primary.', 'Concurrent requests of one client queue for its row lock.'],
      reads: 'The upsert checks the limit itself. Only a rejected request reads the row, for `retry-after`.',
      writes: `\`${module}.check/1\` runs one upsert on the primary. A request that timed out may have been counted.`,
      clocks: 'Periods start and end by the database clock, so drift between nodes has no effect.',
      ignoresSkew: true,
      migration: ['Count without rejecting for one period, or import the current usage. Otherwise every client starts with a full quota.'],
      testing: [
        'Send twice the limit for one client through two nodes at once: exactly the limit is allowed.',
        'Cut one node off from Postgres: its checks raise, so it lets no request through.',
      ],
      monitoring: [primary.pool, primary.lockWaits, primary.deadRows],
      rollback: ['Switch back to the old limiter. Export the counts first if you bill by them: it does not know this period’s usage.'],
    },
    entity: {
      pros: ['There is no process to place, find or hand over.', 'The state survives crashes and deploys.'],
      cons: ['Every request loads the row, and conflicting updates must retry.', 'A row cannot hold a socket or run a timer.'],
      migration: ['Have each running process save its state to a row and exit, then serve that id from the row.'],
      rollback: ['Start the processes from their rows before you stop updating the rows. State that you do not load is lost.'],
    },
    document: {
      pros: ['A version check detects concurrent edits, so none is overwritten silently.', 'There is no merge logic or process to run.'],
      cons: ['Concurrent edits are rejected, not merged: the second author must reapply theirs.', 'Nobody can save while offline.'],
    },
    configuration: {
      pros: ['A committed change applies to the next read on every node.', 'Related settings can change in one transaction.'],
      cons: ['Every lookup is a query.', 'A database outage also takes away the settings, including any kill switch.'],
    },
    metadata: {
      pros: ['Every lookup sees the last committed change.', 'A unique index prevents two owners for one entry.'],
      cons: ['Every lookup is a query, so routing stops during a failover.', 'The entries of a crashed node stay until you delete them.'],
      monitoring: [primary.pool, primary.deadRows, primary.standby],
    },
    counter: {
      pros: ['Counts are exact and durable.', 'With a row per like, a unique index prevents double counting.'],
      cons: ['Increments of one counter row queue for its lock.', 'With a row per like, `count(*)` slows down as the total grows.'],
      migration: ['Count new events in Postgres, then add each old total once as an opening amount.'],
      testing: ['Increment one total 1,000 times from several connections: it rises by exactly 1,000.', partitionTest],
      monitoring: [primary.pool, primary.lockWaits],
    },
    presence: {
      pros: ['The nodes need no connection to each other.', 'Presence can be joined with other tables in one query.'],
      cons: ['Every heartbeat of every user is a write.', 'The users of a crashed node appear online until their heartbeat is too old.'],
      clocks: 'Write and compare heartbeats with the database’s `now()`, so that drift between nodes has no effect.',
      ignoresSkew: true,
      migration: ['Copy nothing: the table is complete after one heartbeat interval.'],
      testing: [
        'Kill a node: its users drop off the list when their heartbeats expire.',
        'Cut one node off from Postgres: its users appear offline although they are connected, and return with the next heartbeat after healing.',
      ],
      monitoring: [primary.pool, primary.deadRows],
      rollback: ['Switch back to the old tracker, and drop the table. The list is rebuilt as clients reconnect.'],
    },
    'last-seen': {
      pros: ['A report is durable and visible to all nodes when its write returns.', 'There is no buffer to flush or lose.'],
      cons: ['Every report is a commit, and leaves a dead row to vacuum.', 'Reports are rejected during a failover.'],
      clocks: 'Reports can arrive out of order. Compare a sequence number from the device rather than the clocks of two nodes.',
      ignoresSkew: true,
      migration: ['Each device fills its row with its next report. Backfill only the silent ones, with `on_conflict: :nothing`.'],
      testing: ['Deliver two reports of one device in reverse order: the row must keep the newer one.', partitionTest],
      monitoring: [primary.pool, primary.deadRows],
    },
    measurements: {
      pros: ['A row is durable and can be queried when its insert returns.', 'Retention is cheap: drop a day’s partition.'],
      cons: ['One commit per row costs far more than a batch.', 'Large aggregations compete with the application’s other queries.'],
      testing: ['Insert the same id twice: one row is stored.', partitionTest],
      monitoring: [
        primary.pool,
        { signal: 'The oldest table partition in `pg_inherits`', alert: 'It is older than your retention: nothing drops old days.' },
      ],
    },
    files: {
      pros: ['A file commits in the same transaction as the row that refers to it.', 'One backup covers both files and data.'],
      cons: ['Every download passes through a database connection and a node’s memory.', 'Files enlarge the WAL, replicas and backups.'],
      testing: ['Upload a file on one node, and download it on another: the checksums match.', partitionTest],
      monitoring: [
        primary.pool,
        { signal: '`pg_total_relation_size` of the table', alert: 'It passes 25 GB: plan the move to an object store.' },
      ],
    },
  };
}
