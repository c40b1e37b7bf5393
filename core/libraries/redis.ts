/** Redis: how commands and locks behave when the cluster is partitioned. */
import type { Library, LibraryFunctionTable, Packages } from './library';
import type { PartKind } from './part';

export const redis: Library = {
  name: 'Redis',
  partition: {
    majority: 'Nodes that reach the primary continue.',
    minority: 'Nodes that cannot reach it get errors. An old primary may still accept writes that are discarded later.',
    heal: 'The old primary resyncs from the new one and loses its own last writes.',
  },
  needs: [
    'A primary with failover.',
    'For exclusive access, `SET key token NX PX ttl`, a release script that compares the token, and a fencing token that the resource checks.',
  ],
  references: [
    'https://redis.io/docs/latest/develop/use/patterns/distributed-locks/',
    'https://martin.kleppmann.com/2016/02/08/how-to-do-distributed-locking.html',
  ],
};

const commands = { reads: ['GET', 'HGET'], writes: { SET: 2, SETEX: 3, HSET: 3 } };
const atomicAlternative = '`INCRBY`, a Lua script, or `WATCH` with `MULTI`';

export const functions: LibraryFunctionTable = [
  [
    'Redix',
    'writes store',
    'command noreply_command',
    { store: 0, commands, atomic: atomicAlternative, value: 1, leaves: 'is sent to Redis' },
  ],
  ['Redix', 'writes store', 'pipeline transaction_pipeline noreply_pipeline', { value: 1, leaves: 'is sent to Redis' }],
];

export const packages: Packages = {
  redix: { version: '1.6.0', requirement: '~> 1.1', service: 'redis' },
  'exq hammer_backend_redis': { service: 'redis' },
};

/** Matches source text that uses Redis through a client, a wrapper or a Lua script. */
export const redisClients = /[Rr]edix|eredis|[Ee]xredis|\b(?:Redis|Valkey)\w{0,30}\.[a-z]|redis\.p?call/;

/** Patterns for Redis client modules. `codecs` matches those that only encode and parse the protocol. */
export const redisModules = {
  words: /Redix|eredis|Exredis/,
  all: /^(?:Redix|Exredis)\b|^:eredis/,
  codecs: /^Redix\.(?:Protocol|Error)\b|^:eredis_parser$/,
  packages: ['redix'],
};

const competesForLockText = 'Competes if Redis is reachable';

export const redisLock: PartKind = {
  id: 'redis-lock',
  heading: 'Locks in Redis',
  purpose: 'one holder',
  consistency: 'lease',
  partition: {
    majority: 'Nodes that reach Redis compete for the key, whichever side they are on.',
    minority: 'The same. A holder is not told when its key expires, or is lost in a failover of Redis.',
    heal: 'Work that a former holder did without the lock remains.',
  },
  glance: [competesForLockText, competesForLockText, 'A former holder may have kept working'],
  needs: redis.needs,
};

/** The kind for a `SET … NX` with no lock-like name nearby. The key could be a lock or a deduplication marker. */
export const redisClaim: PartKind = {
  ...redisLock,
  id: 'redis-claim',
  heading: 'Keys claimed in Redis with `NX`, as a lock or a marker',
  partition: { ...redisLock.partition, heal: 'A key that expired or was lost can be claimed a second time.' },
  glance: [competesForLockText, competesForLockText, 'A lost key can be claimed again'],
};
