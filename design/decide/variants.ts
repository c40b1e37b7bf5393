/** Option overrides that several kinds share, for uses that the option's default sentence and steps do not describe. */

import { etcd as etcdLibrary } from '../../core/libraries/etcd';
import type { KindId, OptionId } from './ids';
import type { Kind, Option, OptionOverrides } from './option';
import { etcd } from './options/etcd';
import { options } from './options/index';
import { redis } from './options/redis';
import type { Answers } from './questions';

/** Penalizes a cookie for shared state: only one browser has it, and the server sees it only during that browser's requests. */
export function cookieScopePenalty({ shared, offline, twice }: Answers): Partial<Option> {
  if (offline || twice === 'merges')
    return { against: [7, 'A cookie stays in one browser, and here changes from several places must merge.'] };
  return shared ? { against: [7, 'A cookie stays in one browser, and here other devices or the server itself must read it.'] } : {};
}

/** Overrides for a local cache that holds the only copy, with no source to reload from. */
export const soleCopyCacheOverrides: Partial<Option> = {
  partition: {
    majority: 'Each node keeps its own entries.',
    minority: 'Users who are routed to another node start over.',
    heal: 'Nothing is merged.',
  },
  steps: [
    'Use Cachex with an expiry and a maximum size.',
    'Write with `Cachex.put/4`, under a random id that the cookie holds.',
    'Route each user to one node with sticky sessions.',
  ],
  watch: ['Every deploy loses all entries.'],
};

/** Redis for data that must not expire. */
export const durableRedis: Partial<Option> = {
  sentence: (subject) => `Keep ${subject} in Redis, and make each change in one command or script.`,
  steps: [
    'Set `appendonly yes` and `maxmemory-policy noeviction`, and give these keys no expiry.',
    redis.steps[1],
    'Reconcile with a durable record after each failover.',
  ],
  watch: ['A failover can lose acknowledged writes, because replication is asynchronous.'],
};

/** Reuses the recipe, texts and overrides that an option has for another kind, then applies `own`. */
export function reuseFromKind(kind: KindId, { fits }: Pick<Kind, 'fits'>, id: OptionId, own?: OptionOverrides): OptionOverrides {
  const { guarantee, assessment } = options[id];
  const applied = (difference: OptionOverrides | undefined, answers: Answers) =>
    typeof difference === 'function' ? difference(answers) : difference;
  return (answers) => ({
    recipe: kind,
    guarantee: (use) => guarantee({ ...use, kind }),
    assessment: (use) => assessment({ ...use, kind }),
    ...applied(fits[id]?.[2], answers),
    ...applied(own, answers),
  });
}

export const lacksPermanentHold = { lacks: 'It expires unless it is renewed, and here it must last until its holder leaves.' };

/** Overrides for using Redis to reject a second holder or a duplicate request. */
export function redisAsArbiter({ twice, runs }: Answers): Partial<Option> {
  if (twice === 'damage') return { lacks: 'A Redis failover can let a second one through, and here that causes damage.' };
  return runs?.includes('redis') ? {} : { against: [3, 'It is a new service, for a guarantee that a failover can break.'] };
}

export const withCommandWarning = ({ watch = [] }: Partial<Option>): Partial<Option> => ({
  watch: [...watch, 'An OS command can outlive the lock or lease: start it with MuonTrap, which ends it with its caller.'],
});

export const redisLease: Partial<Option> = {
  watch: [
    'A failover can grant it twice: where that does harm, guard the writes with a version or a unique index.',
    'An evicted key frees it early: set `maxmemory-policy noeviction`.',
  ],
  sentence: (subject) => `Grant ${subject} with a lease in Redis: a key with a random token and an expiry.`,
  steps: [
    'Wrap the work in {the generated|your} `run/2`, which takes, renews and releases the lock.',
    'On `{:error, :held}`, skip the work or retry later.',
    'Make the work safe to interrupt: losing the lock kills it, and returns `{:error, :lost}`.',
  ],
};

export const etcdLease: Partial<Option> = {
  sentence: (subject) => `Grant ${subject} with a lock in etcd or Consul, tied to a lease that expires when its holder stops renewing it.`,
  partition: etcdLibrary.partition,
  steps: [
    'Wrap the work in {the generated|your} `run/2`, which is written for etcd.',
    'Call it outside any transaction, from a process that may be killed when the lease is lost.',
    'Extend `run/2` to pass the lock key’s revision to the work, and let the protected resource reject lower ones.',
  ],
  watch: etcd.watch,
};

/** A lease as an item in a key-value store. */
export const storeLease: Partial<Option> = {
  partition: {
    majority: 'Nodes that reach the store acquire leases, on whichever side they are.',
    minority: 'No lease is granted. A holder must stop before its lease expires.',
    heal: 'Nothing to merge: a former holder has an older token, and is rejected where writes check it.',
  },
  steps: [
    'Create the DynamoDB table that {the generated|your} module names, with the string key `id`.',
    'Wrap the work in `run/2`, which kills it after 20 seconds.',
    'Send the token that the work receives with each write, and reject lower ones at the resource.',
  ],
  watch: ['A deleted item restarts its token at 1: set no TTL on the table.'],
};

/** The load above which one Raft group is a bottleneck: its leader orders every write, and each voter holds all of the state. */
export const singleRaftGroupLimits = { writesPerSecond: 10_000, gigabytes: 100 } as const;

/** Penalizes Multi-Raft if a single Raft group can handle the load. */
export function multiRaftPenalty({ writesPerSecond = 0, gigabytes = 0 }: Answers): Partial<Option> {
  const isEnough = writesPerSecond <= singleRaftGroupLimits.writesPerSecond && gigabytes <= singleRaftGroupLimits.gigabytes;
  return isEnough ? { against: [3, 'One Raft group handles this load, without routing or rebalancing.'] } : {};
}

/** For an option that suits “up to a few hundred a second”, beside one that writes in batches. */
export const statementForEachWrite = ({ writesPerSecond = 0 }: Answers): Partial<Option> =>
  writesPerSecond > 500 ? { against: [2, 'Each write is a statement of its own, and here there are more than 500 a second.'] } : {};
