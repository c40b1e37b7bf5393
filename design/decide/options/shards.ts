import type { KindId } from '../ids';
import type { Option } from '../option';
import { primary } from './postgres';

export const shards: Option = {
  name: 'Several databases, split by key',
  sentence: (it) => `Split ${it} over several databases by customer or region: each owns its keys.`,
  on: ['postgres'],
  decides: 'outside',
  keeps: 'disk',
  least: { writesPerSecond: [5_000, 'one database handles that, and is simpler'] },
  partition: {
    majority: 'Nodes that reach a key’s database and the shard map continue.',
    minority: 'Queries for that database’s keys fail. The other databases are independent of it.',
    heal: 'Nothing to merge.',
  },
  steps: [
    'Choose the key that nearly every query has: the customer, the region, the device.',
    'Keep the map from key to database in one place, and move a key by briefly pausing its writes.',
    'Use a dynamic repo for each request, or a database that shards by itself: Citus, CockroachDB, ScyllaDB.',
  ],
  watch: [
    'There are no transactions across databases: write in two steps, each with an idempotency key.',
    'Reports across shards need a separate copy.',
    'One large customer can fill a database: be able to move them.',
  ],
  references: ['https://hexdocs.pm/ecto/replicas-and-dynamic-repositories.html', 'https://docs.citusdata.com'],
  guarantee: () => ({
    ...primary.guarantee,
    service: 'the key’s database',
    scope: 'Linearizable per row on its shard’s primary, given synchronous failover. No transaction or snapshot spans two shards.',
    partitionCost: 'Keys on an unreachable shard can be neither read nor written. Other keys work while the shard map is reachable.',
    latency: 'One lookup in the shard map, then a round trip to that shard for each statement.',
  }),
  assessment: ({ kind, module }) => ({
    pros: ['Write capacity and storage grow with the number of databases.', 'Within a shard, transactions and constraints work as usual.'],
    cons: [
      acrossShards[kind] ?? 'Joins, unique indexes and transactions stop at the shard boundary.',
      'Every database needs its own migrations, backups and failover.',
      'Every node keeps a connection pool to every shard.',
    ],
    reads: `\`${module}.run/2\` looks up the key’s shard, and points the repo at its primary for the calling process.`,
    writes: 'To the primary of the key’s shard. Work across shards takes separate, idempotent steps.',
    quorum: 'The application nodes need no quorum: each shard’s primary decides for its own keys.',
    failures: [
      {
        when: 'One shard fails',
        result: 'Its keys are unavailable until a replica is promoted. An asynchronous replica may lack the last commits.',
      },
      { when: 'The database with the shard map fails', result: 'No key can be routed, unless you cache the map.' },
    ],
    splitBrain: 'The map assigns each key to one shard. Block a key’s writes while you move it, or both shards accept them.',
    detection: 'Queries to an unreachable shard raise `DBConnection.ConnectionError`. Tag these errors with the shard.',
    migration: [
      'Map every key to the existing database, and route all queries through the map.',
      'Move one key at a time: block its writes, copy its rows, compare them, update the map, and unblock it.',
    ],
    testing: [
      'Write under two keys on different shards: each row exists only in its own database.',
      'Cut the nodes off from a shard that does not hold the map: its keys fail, and the other keys keep working.',
      'Move a key under load: every acknowledged write is on the new shard.',
    ],
    monitoring: [
      {
        signal: '`pg_database_size` and the rate of `xact_commit` in `pg_stat_database`, per shard',
        alert: 'One shard has twice the median: move keys off it.',
      },
      { signal: '`SELECT max(version) FROM schema_migrations` on each shard', alert: 'The shards differ after a deploy.' },
    ],
    rollback: [
      'Move the keys back one at a time, while one database can still hold them all.',
      'Ids from per-shard sequences collide when shards are merged: use UUIDs or disjoint ranges from the start.',
    ],
  }),
};

/** What the boundary between two shards costs each use. */
const acrossShards: Partial<Record<KindId, string>> = {
  money: 'A transfer between shards is two transactions: the money is in transit between them, and must be reconciled.',
  inventory: 'An order cannot reserve on two shards atomically, and one shard cannot sell what another has left.',
  events: 'Consumers must poll every shard, and events on different shards have no common order.',
  messaging: 'An inbox or a search across rooms must query several shards.',
  measurements: 'An aggregate over all keys must query every shard, and combine the results.',
  'last-seen': 'A query over all devices must visit every shard.',
  metadata: 'A lookup by anything but the shard key must query every shard.',
};
