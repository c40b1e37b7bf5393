import type { Assessment, NamedUse } from '../assessment';
import type { KindId } from '../ids';
import { absentFor, type Option } from '../option';
import type { Answers } from '../questions';
import type { Guarantee } from '../types';

export const batches: Option = {
  name: 'Memory first, the database in batches',
  sentence: (it, answers) =>
    `Buffer ${it} in memory on each node, and flush the changes to the ${hasSql(answers) ? 'database' : 'store'} every few seconds.`,
  on: ['postgres', 'store'],
  decides: 'nobody',
  keeps: 'disk',
  late: ['seconds', 'Other nodes see a change only after it is flushed.'],
  least: { writesPerSecond: [100, 'a write for each change is simpler'] },
  partition: {
    majority: 'Every node keeps buffering, and flushes while it reaches the database.',
    minority: 'Buffers until its buffer is full, and flushes later.',
    heal: 'Each row keeps the newest value, by the clock of the node that received it.',
  },
  steps: [
    'Put each value into an ETS table under its key, so that only the newest remains.',
    'Every five seconds flush the changes in one upsert.',
    'Update a row only where `excluded.seen_at` is newer than its own.',
  ],
  watch: [
    'A crash loses the last seconds. A deploy must not: flush in `terminate/2`.',
    'Sort the rows by key before you write: two batches in different order can deadlock.',
    'If others watch live, also broadcast the change.',
  ],
  references: ['https://hexdocs.pm/ecto/Ecto.Repo.html#c:insert_all/3'],
  without: {
    'no-database': {
      steps: [
        'Put each value into an ETS table under its key, so that only the newest remains.',
        'Every five seconds write each changed key once.',
        'Keep the newest value: write only if the stored version or timestamp is older.',
      ],
    },
  },
  guarantee: ({ kind, answers }) => ({
    cap: 'neither',
    consistency: 'eventual',
    scope: `Writes stay available, as in AP, but shared reads need ${storeFor(answers)} and lag by a flush. A crash loses the buffer.`,
    partitionCost:
      kind === 'presence'
        ? 'A node that is cut off cannot look anyone up, and its users appear offline after 15 seconds.'
        : 'A node that is cut off buffers in memory, where no other node sees its writes.',
    latency: `A write touches only local memory, and is stored with the next flush, normally within ${kind === 'presence' ? 'a second' : 'five seconds'}.`,
    service: hasSql(answers) ? 'Postgres' : 'the store',
    sides: { majority: { reads: 'stale', writes: 'accepted' }, minority: { reads: 'fail', writes: 'buffered' } },
    ...((kind === 'entity' || kind === 'metadata') && servedFromMemory),
  }),
  assessment: (use) => ({
    pros: [
      'Many updates of one key become one write per flush.',
      `Writers never wait for ${storeFor(use.answers)}, even while it is down.`,
    ],
    cons: ['A crash loses acknowledged writes that were not yet flushed.', 'Other nodes see a change only after the next flush.'],
    reads: `From ${storeFor(use.answers)}, which lacks whatever is still buffered.`,
    writes: 'To an ETS table on the local node, which one process flushes every five seconds.',
    quorum: 'None: each node flushes its own buffer without consulting the others.',
    failures: [
      { when: 'A node crashes', result: 'Everything since its last successful flush is lost: normally up to five seconds.' },
      {
        when: 'The database is down',
        result: 'Each node buffers up to 100,000 keys, then rejects new ones. A node that stops meanwhile loses its buffer.',
      },
    ],
    splitBrain: 'Two nodes can buffer the same key. The value with the later timestamp wins, whichever is flushed first.',
    detection: 'The flush fails and logs a warning. Callers notice only when the buffer is full.',
    ...(use.kind !== 'counter' && {
      clocks:
        'Timestamps come from the node that received the value. With clock skew, an older value can win: keep skew below the update interval.',
    }),
    migration: ['Backfill existing values with their original timestamps, so that they cannot overwrite newer ones.'],
    testing: [
      'Write a value and stop the application normally: the value is stored.',
      `Cut a node off from ${storeFor(use.answers)} for a minute, and write one key there, then on another node: after healing, the later value is stored.`,
    ],
    monitoring: [
      {
        signal: `\`:ets.info(${use.module}, :size)\` on each node`,
        alert: 'It has not dropped for a minute while writes arrive: flushes are failing.',
      },
      { signal: 'The log message `Dropped`', alert: 'Any: an entry could not be stored, and was discarded.' },
      { signal: 'The duration of a flush', alert: 'Above half the flush interval: the node is close to falling behind.' },
    ],
    rollback: [
      'Switch callers to direct writes, and wait for one more flush before you remove the buffer. What a crash lost cannot be recovered.',
    ],
    ...byKind(use)[use.kind],
  }),
};

function hasSql(answers: Answers): boolean {
  return !absentFor(batches, answers).includes('no-database');
}

function storeFor(answers: Answers): string {
  return hasSql(answers) ? 'Postgres' : 'the store';
}

/** Where nodes read their own memory, and the database only keeps a snapshot. */
const servedFromMemory = {
  cap: 'AP',
  scope: 'Each node works from its own memory. Only the stored copy converges, by last write wins, and a crash loses unflushed changes.',
  partitionCost: 'Both sides can change the same key, and the earlier change is overwritten. A cut-off node cannot load what it lacks.',
  sides: { majority: { reads: 'stale', writes: 'accepted' }, minority: { reads: 'stale', writes: 'buffered' } },
} satisfies Partial<Guarantee>;

function byKind({ module, answers }: NamedUse): Partial<Record<KindId, Partial<Assessment>>> {
  const store = storeFor(answers);
  const fromMemory = {
    cons: [
      'A crash loses acknowledged changes that were not yet flushed.',
      'Nothing prevents two nodes from changing the same key: one change is lost.',
    ],
    reads: `From state that your code keeps in memory, loaded from ${store} at startup. The buffer only saves it.`,
  };
  return {
    entity: fromMemory,
    metadata: fromMemory,
    counter: {
      pros: ['A hot counter costs one write per node and flush, however often it is incremented.', 'Flushed totals survive deploys.'],
      cons: [
        'Totals are approximate: a crash loses increments, and a flush that timed out may be counted twice.',
        'Totals normally lag by up to five seconds.',
      ],
      splitBrain: 'Nodes flush increments, not totals, so the counts of both sides add up in any order.',
      migration: ['Switch the increments over, then add each old total once.'],
      testing: [
        'Increment one key 1,000 times on each of two nodes: after a flush, the total is 2,000.',
        `Cut a node off from ${store} between two flushes, and keep counting: after healing, the total includes those increments.`,
      ],
    },
    measurements: {
      pros: ['Thousands of rows share one write.', 'Each row has an id, so a retried batch adds no duplicates.'],
      cons: ['A crash loses acknowledged rows that were not yet flushed.', 'The buffer is bounded, so a long outage drops rows.'],
      failures: [
        { when: 'A node crashes', result: 'The rows since its last successful flush are lost: normally up to five seconds.' },
        { when: 'The database is down', result: `Each node buffers 100,000 rows. Then \`${module}.add/1\` returns \`{:error, :full}\`.` },
      ],
      splitBrain: 'Rows are only appended, with random ids, so the two sides cannot conflict.',
      clocks: 'Rows carry the time of their node, so clock skew shifts them between time buckets.',
      migration: ['Switch new rows over first, then copy the history one day at a time.'],
      testing: [
        'Add rows and stop the application normally: every row is stored once.',
        `Cut a node off from ${store} until its buffer is full: further rows are rejected, and after healing every accepted row is stored once.`,
      ],
    },
    presence: {
      pros: ['Only joins, leaves and one heartbeat per node are written.', 'The nodes need no connection to each other.'],
      cons: [
        'Every lookup is a query, and nobody is notified of changes.',
        'The users of a crashed node appear online for up to 15 seconds.',
      ],
      reads: `\`${module}.online?/1\` looks in ${store} for an entry from a node with a fresh heartbeat.`,
      writes: 'One process on each node monitors the connections, and flushes joins and leaves every second.',
      failures: [
        { when: 'A node crashes', result: 'Its users appear offline when its heartbeat expires, unless they have reconnected elsewhere.' },
        { when: 'The database is down', result: 'Lookups raise. Joins and leaves stay in memory until it is back.' },
      ],
      splitBrain: 'Each node writes only its own entries, so there is nothing to merge.',
      detection: 'The node’s heartbeat expires after 15 seconds, and its failed flushes log warnings.',
      ignoresSkew: hasSql(answers),
      clocks: hasSql(answers)
        ? 'Heartbeats are written and compared by the database clock, so drift between nodes has no effect.'
        : 'Heartbeats are compared across nodes: keep clock skew well below their 15 seconds.',
      migration: ['Track connections in both systems, and switch lookups when every node has been restarted. There is nothing to copy.'],
      testing: [
        'Connect one user twice, and close one connection: the user stays online.',
        `Cut a node off from ${store}: its users appear offline within 15 seconds, and return with the first flush after healing.`,
      ],
      monitoring: [
        { signal: 'The number of nodes whose `alive_until` is in the future', alert: 'Fewer than are deployed, for 30 seconds.' },
        {
          signal: `\`Process.info(Process.whereis(${module}), :message_queue_len)\``,
          alert: 'Above 10,000: slow flushes are delaying joins and leaves.',
        },
      ],
      rollback: ['Switch lookups back, and delete the stored entries. The old tracker is complete only once clients have reconnected.'],
    },
  };
}
