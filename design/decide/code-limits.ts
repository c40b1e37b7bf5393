/** The limits of generated code: the load that it holds, and the uses for which it is only a starting point, or would do harm. */

import { fullMeshLimit } from '../../core/libraries/erlang';
import { joinWithAnd } from '../../core/text/words';
import type { UseCase } from './assessment';
import type { KindId, OptionId } from './ids';
import type { Option } from './option';
import { type Answers, amountOf, type NumericQuestionId, thousandsFormat } from './questions';

/**
 * - `note`: the work that the generated code leaves to the user.
 * - `instead`, `steps`: shown in place of starter code, which is generated only if the user picks this option over the recommendation.
 * - `none`: why code is never generated, and which alternative to use.
 */
export type RecipeLimitation =
  { readonly note: string; readonly instead?: string; readonly steps?: readonly string[] } | { readonly none: string };

type LimitationsByOption = Readonly<Partial<Record<OptionId, RecipeLimitation>>>;

/** Marks the generic recipe as starter code. `base` is the kind that this recipe fully implements. */
const starterCode = (base: KindId, what: string, missing: string): RecipeLimitation => ({
  note: `This code is a starting point: ${what}. ${missing}`,
  instead: `There is no finished code for this. With the same technology, \`kind: ${base}\` generates ${what} to build on. ${missing}`,
  steps: [
    `Generate ${what} to build on: pick the same technology for \`kind: ${base}\`, and follow its steps.`,
    missing,
    'Test the result on real nodes, through a partition and a restart.',
  ],
});
const storeStarter = (missing: string) => starterCode('state', 'a general key-value store', missing);
const mapStarter = (missing: string) => starterCode('state', 'a general replicated map', missing);
const logStarter = (missing: string) => starterCode('events', 'a producer and a consumer', missing);
const bufferStarter = (missing: string) => starterCode('last-seen', 'a write buffer', missing);
const routerStarter = (missing: string) => starterCode('data', 'a router between the databases', missing);
const noCode = (why: string, instead: string): RecipeLimitation => ({ none: `There is no code, because ${why}. Use ${instead} instead.` });

const stockStarter = storeStarter(
  'Check and decrement the quantity in one conditional write, and record the order id in it, so that a retry takes nothing.',
);
const ledgerStarter = storeStarter(
  'It writes one key at a time: a transfer between two accounts must be one atomic change with an idempotency key.',
);
const entityStarter = storeStarter('Starting the processes, and taking over from a dead owner, are yours to write.');
const sessionStarter = storeStarter('Nothing expires: store an expiry with each session, check it on every read, and delete old ones.');
const messagingStarter = storeStarter('Ordering, paging and deleting old messages are yours to write.');

const idempotencyStarter = storeStarter(
  'Create the key before the work, and skip the work if it exists. Expiry, and recovery after a crash, are yours to write.',
);
const revocationStarter = storeStarter(
  'Write the id of a token to revoke it, and refuse a token whose id is there. Deleting expired ids is yours to write.',
);
const lockLimitations = {
  log: logStarter('Publish each command with its key, and do the work in the consumer.'),
};

const limitationsByKind: Readonly<Partial<Record<KindId, LimitationsByOption>>> = {
  inventory: {
    'raft-groups': stockStarter,
    'key-value': stockStarter,
    khepri: stockStarter,
    etcd: stockStarter,
    mnesia: stockStarter,
    shards: routerStarter('For the stock in each, generate the code of the option Postgres.'),
    redis: noCode('a Redis failover can lose sales and sell the same units again', 'Postgres or Raft'),
    'delta-crdt': noCode('two nodes can both sell the last item, and no merge undoes that', 'Postgres or Raft'),
  },
  money: {
    shards: routerStarter('Generate the ledger with the option Postgres. A transfer between two databases is not atomic.'),
    ra: ledgerStarter,
    'key-value': ledgerStarter,
    mnesia: noCode('Mnesia acknowledges a transaction before it is safely on disk', 'Postgres'),
    redis: noCode('a Redis failover can lose acknowledged payments', 'Postgres'),
    'delta-crdt': noCode('two nodes can spend the same balance, and a merge can keep half of a transfer', 'Postgres'),
  },
  data: {
    shards: { note: 'Run your queries inside `run/2`. Unique indexes and transactions do not span databases.' },
    'delta-crdt': mapStarter('It is in memory only and enforces no uniqueness, so keep the original elsewhere.'),
  },
  entity: {
    log: logStarter('Starting, rebuilding and stopping the processes of a partition are yours to write.'),
    presence: starterCode('presence', 'a list of processes', 'Starting them and calling them are yours to write.'),
    batches: bufferStarter('For the processes, generate the code of a hash ring, and put each change into the buffer.'),
    ra: entityStarter,
    'raft-groups': entityStarter,
    'delta-crdt': mapStarter('Put each process’s state into it. Restarting the processes of a lost node is yours to write.'),
    'ring-copies': storeStarter('It holds the state, and starts no process: update the value of an id where you would call its process.'),
    'separate-clusters': {
      none: 'There is no code, because the routing between regions depends on your API. Decide again for one region to get the code for its processes.',
    },
  },
  job: { log: logStarter('Schedules and delayed retries are yours to write.') },
  leader: {
    etcd: starterCode(
      'lock',
      'a lock for each key',
      'On every node, poll until etcd has no key under the lock’s prefix, then lead inside `run/2`. Each wait that times out keeps a watcher in etcd until the leader stops.',
    ),
    'key-value': starterCode(
      'lock',
      'a lock without renewal',
      'On every node, call `run/2` in a loop with one key, and keep each turn under 20 seconds.',
    ),
  },
  lock: lockLimitations,
  'best-effort-lock': lockLimitations,
  idempotency: {
    'key-value': idempotencyStarter,
    ra: idempotencyStarter,
  },
  revocation: {
    'key-value': revocationStarter,
  },
  leaderboard: {
    batches: starterCode('counter', 'a total for each player', 'Index the totals, and read the top with `ORDER BY`.'),
  },
  place: {
    'key-value': storeStarter('Keep the holders of a room in one record, and check their number before each conditional write.'),
    ra: { note: 'A room is an item whose quantity is its number of places, and each stay is an order with a new id.' },
  },
  session: {
    'key-value': sessionStarter,
    mnesia: sessionStarter,
    ra: sessionStarter,
    'local-cache': noCode('only one node would know a session, and every deploy would log everybody out', 'a signed cookie or Redis'),
  },
  cart: { 'local-cache': noCode('only one node would have a cart, and every deploy would empty it', 'Postgres or a signed cookie') },
  presence: {
    'counters-per-node': starterCode(
      'counter',
      'a counter',
      'It lists nobody: add 1 when a connection opens, and subtract 1 when it closes.',
    ),
    'delta-crdt': mapStarter(
      'Put each user on connect and on every heartbeat, and start it with `max_age`, or a crashed node’s users stay.',
    ),
  },
  counter: {
    ra: storeStarter('Add to a total by reading it and writing it back with its version. On a conflict, retry with a new request id.'),
  },
  cache: {
    'delta-crdt': mapStarter('Start it with `max_age`, or entries never expire. Loading on a miss is yours to write.'),
    ra: noCode('every entry would be written to disk by a quorum, and never expire', 'a cache on each node'),
  },
  metadata: {
    batches: bufferStarter('The table in memory, and loading it from the database, are yours to write.'),
    redis: { note: 'Entries expire after 24 hours: write them again before that, or pass a longer expiry to `put/3`.' },
    shards: routerStarter('The table of entries and its queries are yours to write.'),
  },
  messaging: {
    'key-value': messagingStarter,
    ra: messagingStarter,
    shards: routerStarter('For the messages in each, generate the code that stores and announces them.'),
    'delta-crdt': noCode('every node would hold every message in memory, in no order', '`Phoenix.PubSub` with a table'),
  },
  events: {
    'raft-groups': storeStarter('Appending, consumer offsets, redelivery and retention are yours to write.'),
    shards: routerStarter('The table of events, and consumers that poll every database, are yours to write.'),
    mnesia: noCode('Mnesia has no queue: no order, acknowledgement or redelivery', 'Oban or a log'),
  },
  document: { 'delta-crdt': mapStarter('It merges fields, not text: of two concurrent edits to one field, one is lost.') },
  'last-seen': {
    'delta-crdt': mapStarter('Let one node write each device: of two concurrent reports, the older one can win.'),
    log: logStarter('Use the device as the key. Storing its newest report is yours to write.'),
    shards: routerStarter('For the reports in each, generate the code of the option Postgres.'),
  },
  measurements: {
    shards: routerStarter('For the rows in each, generate the code of the option Postgres.'),
    'delta-crdt': noCode('every node would hold every row in memory, without a limit', 'batched inserts'),
  },
  'rate-limit': {
    'delta-crdt': noCode(
      'every request would be a replicated write, and its count would still arrive late',
      'counters on each node or Redis',
    ),
    ra: noCode('every request would wait for a quorum to write to disk', 'Redis or counters on each node'),
  },
  ids: {
    redis: { note: '`add/1` returns the next number. Put a unique index on it: a failover can issue a number twice.' },
    ra: storeStarter(
      'Issue a number by reading the last one and writing the next with its version. On a conflict, retry with a new request id.',
    ),
  },
};

/** The commands a second of one group. docs/contributing/design.md has the measurements that they are derived from. */
const raftRates = {
  /** At which one member holds two hours of replies. */
  remembered: 200,
  /** For the inventory, which keeps no replies for its orders. */
  bounded: 2_000,
  /** In a short peak, which only the leader's speed limits. */
  peak: 5_000,
};

/** The changes a second that the generated Raft code holds. `recipe` is the key of the option's recipe. */
function raftLimitsOf(kind: KindId, option: OptionId, { nodes = 3 }: Answers, recipe: string) {
  if (option !== 'ra' && option !== 'followers' && option !== 'raft-groups') return undefined;
  // A leader's code does not log a command for each change, and there is no code for a lock that its holder renews.
  if (kind === 'leader' || kind === 'job' || recipe === 'renewed') return undefined;
  // A lock is taken with one command, and released with another.
  const ofOneGroup = kind === 'lock' ? 1 / 2 : 1;
  // Each of the 64 groups is on three nodes. They are placed by hash, so this allows for a node with twice its share.
  const factor = option === 'raft-groups' ? Math.max(1, Math.floor(Math.min(nodes, 64) / 6)) : ofOneGroup;
  const isBounded = option === 'ra' && recipe === 'inventory';
  return { isBounded, lasting: factor * (isBounded ? raftRates.bounded : raftRates.remembered), peak: factor * raftRates.peak };
}

/** The generated buffer of measurements holds 100,000 rows, and is flushed every five seconds. */
export const bufferedRowsPerSecond = 20_000;

/** States the load up to which an option's code holds. Those of Raft and the CRDT rest on measurements; the others are estimates. */
export function limitTextOf({ kind, answers }: UseCase, id: OptionId, option: Option): string | undefined {
  const { most = {}, mostAbove, recipe = kind, connected } = option;
  const raft = raftLimitsOf(kind, id, answers, recipe);
  const orders = raft?.isBounded ? ` An order is two changes. Deliveries: ${raftRates.remembered} changes a second.` : '';
  if (raft) return `${amountOf('writesPerSecond', raft.lasting)}, or ${thousandsFormat.format(raft.peak)} in a short peak.${orders}`;
  // A leader's lease takes the same few commands at any load.
  if (id === 'ra') return undefined;
  if (kind === 'measurements' && id === 'batches')
    return `About ${thousandsFormat.format(bufferedRowsPerSecond)} rows a second on each node: it buffers 100,000, and refuses more, whatever the database takes.`;
  const amounts = (Object.keys(most) as NumericQuestionId[]).map((question) => {
    const [limit = 0] = most[question] ?? [];
    const [lower = limit] = mostAbove?.[1][question] ?? [];
    const amount = amountOf(question, question === 'nodes' && connected === 'trusted' ? Math.min(limit, fullMeshLimit) : limit);
    return lower < limit ? `${amount} in all (${thousandsFormat.format(lower)} above ${mostAbove?.[0]} nodes)` : amount;
  });
  return amounts.length > 0 ? `${id === 'delta-crdt' ? 'About' : 'Estimated at'} ${joinWithAnd(amounts)}.` : undefined;
}

/** Says that the generated code does not fit the load, although its design may. */
export function loadLimitationOf(kind: KindId, option: OptionId, answers: Answers, recipe: string = kind): string | undefined {
  const limits = raftLimitsOf(kind, option, answers, recipe);
  if (!limits) return undefined;
  const { isBounded, lasting, peak } = limits;
  const { writesPerSecond = 0, sustainedWrites } = answers;
  const misfit = (rate: number) => `The generated code does not fit ${amountOf('writesPerSecond', rate)}`;
  if (writesPerSecond > peak)
    return `${misfit(writesPerSecond)}: it holds ${thousandsFormat.format(lasting)}, or ${thousandsFormat.format(peak)} in a short peak. Beyond that, measure it on your own machines.`;
  const rate = sustainedWrites ?? writesPerSecond;
  if (rate <= lasting) return undefined;
  const why = isBounded
    ? 'or more in a short peak.'
    : 'because each member remembers two hours of replies. The snippet `ra-machine` remembers less: its retries must come within two minutes.';
  const ask =
    sustainedWrites === undefined ? ' If the peak is short, answer `sustainedWrites` with the average of the busiest two hours.' : '';
  return `${misfit(rate)}: it holds ${thousandsFormat.format(lasting)}, ${why}${ask}`;
}

export function recipeLimitationOf(kind: KindId, option: OptionId): RecipeLimitation | undefined {
  return limitationsByKind[kind]?.[option];
}
