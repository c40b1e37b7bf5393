/** What is written for each option, and where the kind of the thing matters, for each kind. */
import type { OptionId } from '../decide/options/index';
import latest from './batches/latest.ex';
import latestMigration from './batches/migration.exs';
import online from './batches/online.ex';
import onlineMigration from './batches/online_migration.exs';
import rows from './batches/rows.ex';
import rowsMigration from './batches/rows_migration.exs';
import sums from './batches/sums.ex';
import sumsMigration from './batches/sums_migration.exs';
import claims from './claim/claims.ex';
import claimsMigration from './claim/migration.exs';
import reservations from './claim/reservations.ex';
import reservationsMigration from './claim/reservations_migration.exs';
import slots from './claim/slots.ex';
import slotsMigration from './claim/slots_migration.exs';
import counter from './counters-per-node/counter.ex';
import sharedLimiter from './counters-per-node/limiter.ex';
import map from './delta-crdt/map.ex';
import mapTest from './delta-crdt/map_test.exs';
import etcdLock from './etcd/lock.ex';
import etcdValues from './etcd/values.ex';
import everyNode from './every-node/worker.ex';
import followed from './followers/store.ex';
import flags from './fun-with-flags/config.exs';
import expiringFlags from './fun-with-flags/expiring.exs';
import flagsMigration from './fun-with-flags/migration.exs';
import globalLock from './global/lock.ex';
import singleton from './global/singleton.ex';
import gossip from './gossip/table.ex';
import ringEntity from './hash-ring/entity.ex';
import keeper from './hash-ring/keeper.ex';
import ring from './hash-ring/ring.ex';
import horde from './horde/cluster.ex';
import hordeWorker from './horde/worker.ex';
import schema from './ids/schema.ex';
import keyValueFiles from './key-value/files.ex';
import keyValueLock from './key-value/lock.ex';
import keyValueRecords from './key-value/records.ex';
import settings from './khepri/settings.ex';
import libcluster from './libcluster/dns_poll.exs';
import localCache from './local-cache/cache.ex';
import entity from './local-process/entity.ex';
import heartbeat from './local-process/heartbeat.ex';
import entityMigration from './local-process/migration.exs';
import logConfig from './log/config.exs';
import log from './log/events.ex';
import mnesiaConfig from './mnesia/config.exs';
import mnesiaHeal from './mnesia/heal.ex';
import mnesia from './mnesia/table.ex';
import obanConfig from './oban/config.exs';
import event from './oban/event.ex';
import eventConfig from './oban/event_config.exs';
import obanMigration from './oban/migration.exs';
import worker from './oban/worker.ex';
import instanceConfig from './one-instance/config.exs';
import instance from './one-instance/instance.ex';
import partisan from './partisan/hyparview.exs';
import partisanMessages from './partisan/messages.ex';
import peerCluster from './partition/cluster.exs';
import pollingConfig from './polling/config.exs';
import polling from './polling/file.ex';
import items from './postgres/items.ex';
import itemsMigration from './postgres/items_migration.exs';
import ledger from './postgres/ledger.ex';
import ledgerMigration from './postgres/ledger_migration.exs';
import messages from './postgres/messages.ex';
import messagesMigration from './postgres/messages_migration.exs';
import notified from './postgres/notified.ex';
import numbers from './postgres/numbers.ex';
import numbersMigration from './postgres/numbers_migration.exs';
import quota from './postgres/quota.ex';
import quotaMigration from './postgres/quota_migration.exs';
import records from './postgres/records.ex';
import recordsMigration from './postgres/records_migration.exs';
import results from './postgres/results.ex';
import resultsMigration from './postgres/results_migration.exs';
import stock from './postgres/stock.ex';
import stockMigration from './postgres/stock_migration.exs';
import lockedJob from './postgres-lock/job.ex';
import lockedLeader from './postgres-lock/leader.ex';
import lockedKey from './postgres-lock/lock.ex';
import lockedLong from './postgres-lock/long.ex';
import presence from './presence/presence.ex';
import sharedCopies from './pubsub/copies.ex';
import pubsub from './pubsub/messages.ex';
import cache from './pubsub-cache/cache.ex';
import droppedCopies from './pubsub-cache/copies.ex';
import cacheMigration from './pubsub-cache/migration.exs';
import raftConfig from './ra/config.exs';
import raftLeader from './ra/leader.ex';
import raftLock from './ra/lock.ex';
import raftMachine from './ra/machine.ex';
import raft from './ra/raft.ex';
import raftStock from './ra/stock.ex';
import raftStockTest from './ra/stock_test.exs';
import raftStore from './ra/store.ex';
import groups from './raft-groups/raft.ex';
import groupsStore from './raft-groups/store.ex';
import replicaConfig from './read-replicas/config.exs';
import replica from './read-replicas/replica.ex';
import redisEntity from './redis/entity.ex';
import redisLimiter from './redis/limiter.ex';
import redisOnline from './redis/online.ex';
import redisSlots from './redis/slots.ex';
import redisValues from './redis/values.ex';
import relayConfig from './relay/config.exs';
import relay from './relay/relay.ex';
import ringCopies from './ring-copies/values.ex';
import shardsConfig from './shards/config.exs';
import shardsMigration from './shards/migration.exs';
import shards from './shards/shards.ex';
import limiter from './share-per-node/limiter.ex';
import localSlots from './share-per-node/slots.ex';
import connections from './syn/connections.ex';
import syn from './syn/entity.ex';
import yjs from './yjs/documents.ex';
import yjsMigration from './yjs/migration.exs';

/** A file: its path with the names of the templates, its text, and what it is for in one sentence; not where the project has a package already. */
export type Piece = readonly [path: string, template: string, what: string, unless?: string];

export interface Recipe {
  /** The one that is shown comes first. */
  readonly pieces: readonly Piece[];
  /** What the supervision tree starts, in this order, after the repo and `Phoenix.PubSub`. */
  readonly children?: readonly string[];
  readonly needs: readonly string[];
}

const main = 'lib/my_app/thing.ex';

function table(template: string): Piece {
  return ['priv/repo/migrations/create_thing.exs', template, 'The table.'];
}

/** One module, with nothing to set up. */
function one(template: string, what: string, ...needs: readonly string[]): Recipe {
  return { pieces: [[main, template, what]], needs };
}

/** One module that the supervision tree starts. */
function started(template: string, what: string, ...needs: readonly string[]): Recipe {
  return { ...one(template, what, ...needs), children: ['MyApp.Thing'] };
}

function inPostgres(template: string, migration: string, what: string, ...more: readonly string[]): Recipe {
  return { pieces: [[main, template, what], table(migration)], needs: ['ecto_sql', 'postgrex', ...more] };
}

function inRedis(template: string, what: string, ...children: readonly string[]): Recipe {
  return {
    ...one(template, what, 'redix'),
    children: [
      '{Redix, {System.fetch_env!("REDIS_URL"), name: MyApp.Redix, socket_opts: [send_timeout: 1_000, send_timeout_close: true]}}',
      ...children,
    ],
  };
}

function onRaft(template: string, what: string, more: readonly Piece[] = [], group = raft): Recipe {
  return {
    pieces: [
      [main, template, what],
      ['lib/my_app/thing/raft.ex', group, 'The nodes that decide: the same for whatever they decide.'],
      ['lib/my_app/thing/machine.ex', raftMachine, 'Applies each command once.'],
      ['config/runtime.exs', raftConfig, 'The nodes and the disk of the group.'],
      ...more,
    ],
    children: ['MyApp.Thing.Raft'],
    needs: ['ra'],
  };
}

function onOban(template: string, what: string, config: string): Recipe {
  return {
    pieces: [
      [main, template, what],
      ['config/config.exs', config, 'Queues, and what rescues the jobs of a dead node.'],
      ['priv/repo/migrations/add_oban.exs', obanMigration, 'The tables of Oban.', 'oban'],
    ],
    children: ['{Oban, Application.fetch_env!(:my_app, Oban)}'],
    needs: ['oban'],
  };
}

const cluster: Piece = ['test/support/peer_cluster.exs', peerCluster, 'Starts real nodes in a test, and cuts the links between them.'];
const partitionTest = 'test/my_app/thing_partition_test.exs';
const processes = ['{Registry, keys: :unique, name: MyApp.Thing.Registry}', '{DynamicSupervisor, name: MyApp.Thing.Supervisor}'];

const onRing: Recipe = {
  pieces: [
    [main, ringEntity, 'One process for each id, on the node that the id says.'],
    ['lib/my_app/thing/ring.ex', ring, 'The nodes that are ready.'],
  ],
  children: [...processes, 'MyApp.Thing.Ring'],
  needs: [],
};
const ownedByKey = inRedis(redisEntity, 'One process for each id, on the node that has claimed it.', ...processes);
const ownedByRow: Recipe = {
  pieces: [
    [main, entity, 'One process for each id, on the node that has claimed its row.'],
    ['lib/my_app/thing/heartbeat.ex', heartbeat, 'Tells the database that this node lives.'],
    table(entityMigration),
  ],
  children: ['MyApp.Thing.Heartbeat', ...processes],
  needs: ['ecto_sql', 'postgrex'],
};

/** The same processes, running without callers. */
function kept({ pieces, children = [], needs }: Recipe): Recipe {
  return {
    pieces: [...pieces, ['lib/my_app/thing/keeper.ex', keeper, 'Starts those that are missing.']],
    children: [...children, '{MyApp.Thing.Keeper, fn -> ["your-ids"] end}'],
    needs,
  };
}

function withFlags(config: string): Recipe {
  return {
    pieces: [
      ['config/config.exs', config, 'The flags in the database, with a copy on each node.', 'fun_with_flags'],
      ['priv/repo/migrations/create_feature_flags.exs', flagsMigration, 'The table of FunWithFlags.', 'fun_with_flags'],
    ],
    needs: ['fun_with_flags'],
  };
}

const merged: Recipe = {
  pieces: [
    [main, map, 'Items that every node may change.'],
    [partitionTest, mapTest, 'Cuts three real nodes, and writes on both sides.'],
    cluster,
  ],
  children: ['MyApp.Thing'],
  needs: ['delta_crdt'],
};

const raftedLeader: Recipe = {
  ...onRaft(raftLeader, 'Runs a child on the node that has the role.'),
  children: ['MyApp.Thing.Raft', '{MyApp.Thing, {Agent, fn -> :the_work end}}'],
};

/** By option, and by kind or the `recipe` that the kind names; a recipe under `other` is for every kind that is not named, one under `no-cluster` or `no-database` for where that is so. In the place of a recipe: why nothing has to be written. */
export const recipes: Readonly<Record<OptionId, { readonly [kind: string]: Recipe | string; readonly other: Recipe | string }>> = {
  batches: {
    presence: { ...inPostgres(online, onlineMigration, 'Writes who came and who left, every second.'), children: ['MyApp.Thing'] },
    counter: { ...inPostgres(sums, sumsMigration, 'Counts, and adds to the rows every five seconds.'), children: ['MyApp.Thing'] },
    measurements: {
      ...inPostgres(rows, rowsMigration, 'Collects rows, and inserts them every five seconds.'),
      children: ['MyApp.Thing'],
    },
    other: {
      ...inPostgres(latest, latestMigration, 'Keeps the newest values, and writes them every five seconds.'),
      children: ['MyApp.Thing'],
    },
  },
  claim: {
    concurrency: inPostgres(slots, slotsMigration, 'Slots that expire.'),
    inventory: inPostgres(reservations, reservationsMigration, 'Reserves while somebody pays.'),
    other: inPostgres(claims, claimsMigration, 'Says who holds what, and until when.'),
  },
  'counters-per-node': {
    'rate-limit': started(sharedLimiter, 'Counts on each node, and tells the others.'),
    other: started(counter, 'Counts on each node, and adds up.', 'phoenix_pubsub'),
  },
  'delta-crdt': { cart: { ...merged, children: ['{MyApp.Thing, max_age: :timer.hours(7 * 24)}'] }, other: merged },
  etcd: {
    leader: one(etcdLock, 'Works alone.', 'eetcd'),
    lock: one(etcdLock, 'Works on each key alone.', 'eetcd'),
    other: one(etcdValues, 'Refuses to write over what somebody else has changed.', 'eetcd'),
  },
  'every-node': { other: started(everyNode, 'Does the work, on each node.') },
  followers: { other: { ...onRaft(followed, 'Three nodes write, all read.'), children: ['MyApp.Thing.Raft', 'MyApp.Thing'] } },
  'fun-with-flags': { 'no-cluster': withFlags(expiringFlags), other: withFlags(flags) },
  global: {
    lock: one(globalLock, 'Works on each key alone, on each side of a partition.'),
    other: started(singleton, 'Runs once in the cluster.'),
  },
  gossip: { other: started(gossip, 'Each node tells what it has.') },
  'hash-ring': { always: kept(onRing), other: onRing },
  horde: {
    other: {
      pieces: [
        [main, horde, 'Names and processes of the cluster.'],
        ['lib/my_app/thing/worker.ex', hordeWorker, 'A process that runs once.'],
      ],
      children: ['MyApp.Thing'],
      needs: ['horde'],
    },
  },
  ids: { other: { pieces: [['lib/my_app/schema.ex', schema, 'Gives schemas ids that sort by time.']], needs: ['ecto'] } },
  'key-value': {
    files: one(keyValueFiles, 'Links to upload and to download.', 'ex_aws_s3'),
    lock: one(keyValueLock, 'Works on each key alone.', 'ex_aws_dynamo'),
    leader: one(keyValueLock, 'Works alone.', 'ex_aws_dynamo'),
    other: one(keyValueRecords, 'Refuses to save over what somebody else has changed.', 'ex_aws_dynamo'),
  },
  khepri: { other: started(settings, 'Values that a majority writes and each member reads from memory.', 'khepri') },
  libcluster: {
    other: {
      pieces: [['config/runtime.exs', libcluster, 'How the nodes find each other.']],
      children: ['{Cluster.Supervisor, [Application.get_env(:libcluster, :topologies, []), [name: MyApp.Cluster]]}'],
      needs: ['libcluster'],
    },
  },
  'local-cache': { other: started(localCache, 'Copies that expire.', 'cachex') },
  'local-process': { always: kept(ownedByRow), other: ownedByRow },
  log: {
    other: {
      pieces: [
        [main, log, 'Writes events, and works them off.'],
        ['config/runtime.exs', logConfig, 'The brokers.'],
      ],
      children: ['MyApp.Thing'],
      needs: ['broadway_kafka'],
    },
  },
  mnesia: {
    other: {
      pieces: [
        [main, mnesia, 'Values that only a majority may change.'],
        ['lib/my_app/thing/heal.ex', mnesiaHeal, 'Loads the newer side after a partition.'],
        ['config/runtime.exs', mnesiaConfig, 'The nodes and their disks.'],
      ],
      children: ['MyApp.Thing.Heal'],
      needs: [],
    },
  },
  mria: { other: 'Mria has it: its README shows how to create a table and write to it.' },
  'no-cluster': { other: 'There is nothing to write: leave libcluster and the cookie out.' },
  oban: {
    events: onOban(event, 'Tells each receiver.', eventConfig),
    other: onOban(worker, 'The job.', obanConfig),
  },
  'one-instance': {
    job: 'The work stays as it is: the platform calls it with `bin/my_app eval`.',
    other: {
      pieces: [
        [main, instance, 'Runs its child where the deployment says so.'],
        ['config/runtime.exs', instanceConfig, 'Which instance it is.'],
      ],
      children: ['{MyApp.Thing, {Agent, fn -> :the_work end}}'],
      needs: [],
    },
  },
  partisan: {
    other: {
      pieces: [
        ['config/runtime.exs', partisan, 'How the nodes find each other.'],
        [main, partisanMessages, 'Sends messages over Partisan.'],
      ],
      needs: ['partisan'],
    },
  },
  polling: {
    other: {
      pieces: [
        [main, polling, 'Fetches the file, and answers from memory.'],
        ['config/runtime.exs', pollingConfig, 'Where the file is.'],
      ],
      children: ['MyApp.Thing'],
      needs: ['jason', 'req'],
    },
  },
  postgres: {
    inventory: inPostgres(stock, stockMigration, 'Takes from the stock only what is there.'),
    'rate-limit': inPostgres(quota, quotaMigration, 'One exact count for each client and day.'),
    money: inPostgres(ledger, ledgerMigration, 'Moves amounts between accounts, once.'),
    cart: inPostgres(items, itemsMigration, 'A row for each item.'),
    cache: inPostgres(results, resultsMigration, 'Computes what is not there.'),
    ids: inPostgres(numbers, numbersMigration, 'Gives out numbers without gaps.'),
    other: inPostgres(records, recordsMigration, 'Refuses to save over what somebody else has changed.'),
  },
  'postgres-lock': {
    long: one(lockedLong, 'Runs one job for each key at a time.', 'ecto_sql', 'postgrex'),
    lock: one(lockedKey, 'Works on each key alone.', 'ecto_sql', 'postgrex'),
    job: {
      ...one(lockedJob, 'Runs on the node that gets the lock.', 'ecto_sql', 'postgrex'),
      children: ['{MyApp.Thing, every: :timer.hours(1)}'],
    },
    other: {
      ...one(lockedLeader, 'Runs a child on the node that holds the lock.', 'ecto_sql', 'postgrex'),
      children: ['{MyApp.Thing, {Agent, fn -> :the_work end}}'],
    },
  },
  presence: { other: started(presence, 'Lists who is online.', 'phoenix') },
  pubsub: {
    cache: started(sharedCopies, 'Copies that one node loads for all.', 'cachex', 'phoenix_pubsub'),
    other: one(pubsub, 'Sends to whoever is connected.', 'phoenix_pubsub'),
  },
  'pubsub-cache': {
    cache: started(droppedCopies, 'Copies that every node drops on a change.', 'cachex', 'phoenix_pubsub'),
    'no-cluster': started(localCache, 'Copies that expire.', 'cachex'),
    other: {
      ...inPostgres(cache, cacheMigration, 'Reads from memory, and hears of changes.', 'phoenix_pubsub'),
      children: ['MyApp.Thing'],
    },
  },
  ra: {
    inventory: onRaft(raftStock, 'Stock that a majority of the nodes decides about.', [
      [partitionTest, raftStockTest, 'Cuts three real nodes, and sells on both sides.'],
      cluster,
    ]),
    lock: onRaft(raftLock, 'Works on each key alone.'),
    leader: raftedLeader,
    job: raftedLeader,
    other: onRaft(raftStore, 'Values with versions, which a majority writes.'),
  },
  'raft-groups': { other: onRaft(groupsStore, 'Values with versions, each on three of the nodes.', [], groups) },
  'read-replicas': {
    other: {
      pieces: [
        ['lib/my_app/repo/replica.ex', replica, 'Reads from the replica of this region.'],
        ['config/runtime.exs', replicaConfig, 'The address of the replica.'],
      ],
      children: ['MyApp.Repo.Replica'],
      needs: ['ecto_sql', 'postgrex'],
    },
  },
  redis: {
    concurrency: inRedis(redisSlots, 'Slots that expire.'),
    entity: ownedByKey,
    always: kept(ownedByKey),
    'rate-limit': inRedis(redisLimiter, 'One count for all nodes.'),
    job: 'Exq has it: a job is a module with `perform`, and `Exq.enqueue/4` adds one.',
    presence: inRedis(redisOnline, 'Lists who was seen in the last minute.'),
    messaging: 'Only the adapter changes: start `Phoenix.PubSub` with `adapter: Phoenix.PubSub.Redis`.',
    other: inRedis(redisValues, 'Values that expire.'),
  },
  relay: {
    other: {
      pieces: [
        [main, relay, 'Sends each message once to each region.'],
        ['config/runtime.exs', relayConfig, 'The region of this node.'],
      ],
      children: ['MyApp.Thing'],
      needs: ['phoenix_pubsub'],
    },
  },
  'ring-copies': {
    files: 'There is code for values in memory only: the placement is the same for files.',
    other: started(ringCopies, 'Values with copies on three nodes.'),
  },
  'separate-clusters': { other: 'The code stays as it is: give each cluster its own cookie and its own topology.' },
  'session-rows': { other: '`mix phx.gen.auth` writes it.' },
  shards: {
    other: {
      pieces: [
        [main, shards, 'Finds the database of a customer.'],
        ['config/runtime.exs', shardsConfig, 'The databases.'],
        ['priv/repo/migrations/create_thing_customers.exs', shardsMigration, 'Which customer is where.'],
      ],
      children: ['MyApp.Thing'],
      needs: ['ecto_sql', 'postgrex'],
    },
  },
  'share-per-node': {
    concurrency: started(localSlots, 'Slots that end with their process.'),
    other: started(limiter, 'Each node enforces its share.'),
  },
  'signed-cookie': { other: 'Phoenix has it: `put_session/3` writes into a signed cookie, unless you changed `@session_options`.' },
  'stored-messages': {
    'no-cluster': { ...inPostgres(notified, messagesMigration, 'Stores messages and announces them.'), children: ['MyApp.Thing'] },
    other: inPostgres(messages, messagesMigration, 'Stores messages and announces them.', 'phoenix_pubsub'),
  },
  syn: {
    pinned: {
      ...one(connections, 'Finds the newest connection of each id.', 'syn'),
      children: ['%{id: MyApp.Thing, start: {MyApp.Thing, :setup, []}}'],
    },
    other: {
      ...one(syn, 'One process for each id, which every node finds.', 'syn'),
      children: ['%{id: MyApp.Thing, start: {MyApp.Thing, :setup, []}}', ...processes.slice(1)],
    },
  },
  yjs: { other: inPostgres(yjs, yjsMigration, 'Merges the edits of a document, and saves them.', 'y_ex') },
};
