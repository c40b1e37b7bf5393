import { redis as library } from '../../../core/libraries/redis';
import type { Assessment, NamedUse } from '../assessment';
import type { KindId } from '../ids';
import type { Option } from '../option';
import type { Guarantee } from '../types';

export const redis: Option = {
  name: 'Redis',
  sentence: (it) => `Use Redis for ${it}: keys with an expiry, each changed atomically by one command or script.`,
  on: ['redis'],
  decides: 'outside',
  keeps: 'shared',
  far: 'Each command from another region waits for the primary: 50 to 200 ms.',
  most: {
    writesPerSecond: [100_000, 'one thread executes all commands'],
    gigabytes: [500, 'all of it is in memory'],
  },
  partition: { ...library.partition, heal: 'Nothing is merged. After a failover, the old primary’s last writes are lost.' },
  steps: [
    'Give each key an expiry, and a name that contains its version.',
    'Read and change in one command (`INCR`) or one script, never with `GET` and then `SET`.',
    'Decide what callers do without Redis, and how long they wait: Redix’s default timeout is five seconds.',
  ],
  watch: [
    'A failover can lose the last acknowledged writes: keep nothing there that must not be lost.',
    'When memory is full, `maxmemory-policy` decides what is evicted: set it.',
  ],
  references: library.references,
  guarantee: ({ kind, answers }) => ({
    cap: 'neither',
    consistency: 'eventual',
    scope:
      'Commands are atomic on one primary, but replication is asynchronous: a failover can lose acknowledged writes, and cut-off nodes get errors.',
    partitionCost: 'Nodes that cannot reach Redis get errors. Writes that a cut-off primary accepts are discarded after a failover.',
    latency: `One round trip for each command or script${answers.regions ? ': 50 to 200 ms from another region' : ', usually under 1 ms in one data centre'}.`,
    service: 'Redis',
    ...(kind !== 'messaging' && {
      sides: {
        majority: { reads: kind === 'cache' ? 'stale' : 'current', writes: 'accepted' },
        minority: { reads: 'fail', writes: 'fail' },
      },
    }),
    ...guarantees[kind],
  }),
  assessment: (use) => {
    const { lost, ...own } = byKind(use)[use.kind] ?? {};
    return {
      pros: ['All nodes share one copy without being connected to each other.', 'Keys can expire without a cleanup job.'],
      cons: ['A failover can lose acknowledged writes.', 'All data must fit in memory.'],
      reads: 'From the Redis primary. Replicas can be stale.',
      writes: 'To the Redis primary, which acknowledges before it replicates.',
      quorum: 'Writes wait for no quorum. With Sentinel, a majority of the Sentinels is needed only to authorise a failover.',
      failures: [
        {
          when: 'The Redis primary fails',
          result: `Commands fail until a replica is promoted. ${lost ?? 'Writes that it had not received are lost.'}`,
        },
        { when: 'Redis runs out of memory', result: 'It evicts keys or rejects writes, depending on `maxmemory-policy`.' },
      ],
      splitBrain:
        'An old primary keeps accepting writes during a failover. `min-replicas-to-write` and `min-replicas-max-lag` limit that window, but do not close it.',
      detection: 'Commands time out with `Redix.ConnectionError`, and Redix emits `[:redix, :disconnection]` when the socket closes.',
      migration: ['Write to both the old store and Redis, backfill with `SET … NX` so that newer values are kept, then switch reads.'],
      testing: [cutNode, cutPrimary],
      monitoring: [disconnections, memory, replicas],
      rollback: ['Copy the keys that you still need back with `SCAN`, then switch over. Expired and evicted keys cannot be recovered.'],
      ...own,
    };
  },
};

const grantedTwice = {
  consistency: 'none',
  scope: 'Not CP, because a failover can grant the same lock twice; not AP, because nodes that cannot reach Redis get no lock.',
} satisfies Partial<Guarantee>;

const guarantees: Partial<Record<KindId, Partial<Guarantee>>> = {
  leader: grantedTwice,
  lock: grantedTwice,
  'rate-limit': { partitionCost: 'A node that cannot reach Redis allows every request, after waiting up to 50 ms.' },
  messaging: {
    consistency: 'none',
    scope: 'It is a transport that stores nothing, so CAP does not apply. Delivery is at most once.',
    partitionCost: 'Nodes that cannot reach Redis neither send to nor hear the others, and nothing is replayed.',
    latency: 'Two network hops: from the publisher to Redis, and from Redis to each node.',
  },
};

const cutNode = 'Cut one node off from Redis: its commands must fail within the timeout, and succeed again after healing.';
const cutPrimary =
  'Cut the primary off from its replica and the Sentinels under load, then heal: count the acknowledged writes that are missing, and confirm that you can accept that loss.';
const disconnections = {
  signal: 'The `[:redix, :disconnection]` and `[:redix, :failed_connection]` telemetry events',
  alert: 'They repeat for 30 seconds on any node.',
};
const memory = { signal: '`used_memory` against `maxmemory`, and `evicted_keys`, in `INFO`', alert: 'Above 80%, or any eviction.' };
const replicas = {
  signal: '`connected_slaves` and each replica’s `lag` in `INFO replication`',
  alert: 'No replica, or a lag above 2 seconds: a failover would lose more.',
};

/** `lost` is what a failover costs that use. */
type Plan = Partial<Assessment> & { readonly lost?: string };

const forLock: Plan = {
  lost: 'If it lacks the lock’s key, a second holder gets the lock.',
  pros: ['Taking the lock is one `SET … NX PX`.', 'A crashed holder’s lock expires by itself.'],
  cons: ['A failover, or a pause longer than the expiry, produces two holders.', 'It provides no fencing token that survives a failover.'],
  clocks: 'Keys expire by the Redis server’s wall clock: a forward jump releases a lock early.',
  migration: ['Take both the old lock and the new one until every node runs the new code, then remove the old one.'],
  testing: [
    'Pause the holder past the expiry, and resume it after a takeover: it must not delete the new holder’s key.',
    'Cut the primary off from its replica, take the lock, and promote the replica: a second holder gets it, so the resource must reject one of them.',
  ],
  rollback: ['Stop the holders, and wait one expiry before you enable the old lock. Work that ran twice is not undone.'],
};

function byKind({ module }: NamedUse): Partial<Record<KindId, Plan>> {
  return {
    leader: forLock,
    lock: forLock,
    cache: {
      lost: 'A lost delete brings a stale entry back until it expires.',
      pros: [
        'A value that one node loaded is a hit for all, and one delete invalidates it everywhere.',
        'The cache stays warm across deploys.',
      ],
      cons: [
        'Every hit costs a round trip and deserialisation.',
        'Concurrent misses for one key all reach the source, unless you coordinate them.',
      ],
      migration: ['Copy nothing. Enable the cache gradually, so that the source can take the initial misses.'],
      testing: [
        'Empty the cache under load: the source must survive the misses.',
        'Cut one node off from Redis: its lookups raise, and your callers must fall back to the source.',
      ],
      monitoring: [
        disconnections,
        { signal: '`keyspace_hits` and `keyspace_misses` in `INFO stats`', alert: 'The miss ratio doubles for 10 minutes.' },
      ],
      rollback: ['Read from the source directly, after checking that it can take the load. Deleting the keys loses no data.'],
    },
    session: {
      lost: 'Recent logins can be lost, and recently revoked sessions can return.',
      pros: ['Deleting a key revokes that session on every node.', 'Sessions expire without a cleanup job.'],
      cons: ['Every request with a session waits for Redis.', 'An eviction or a failover logs users out.'],
      migration: ['For one session lifetime, copy each old session into Redis on its next request.'],
      testing: ['Log out on one node, and replay the cookie on another: the request is not authenticated.', cutNode],
      rollback: ['Switch back, and invalidate the old sessions, which lack the logouts since. Users must log in again.'],
    },
    cart: {
      lost: 'The last changes to a cart can be lost.',
      pros: ['Every node and device sees the same cart.', 'Abandoned carts expire without a cleanup job.'],
      cons: [
        'When two devices set the quantity of the same item, the last write wins.',
        'Checkout cannot clear the cart in the order’s transaction.',
      ],
    },
    counter: {
      lost: 'The last increments can be lost.',
      pros: ['`INCRBY` is atomic, so concurrent increments all count.', 'A hot counter causes no lock waits.'],
      cons: ['A failover can lose increments.', 'Retrying an increment that timed out may count it twice.'],
      migration: ['Switch the increments over, then add each old total once with `INCRBY`.'],
    },
    'last-seen': {
      lost: 'Some devices show an older value until their next report.',
      pros: ['A report overwrites one key in memory, and leaves nothing to vacuum.', 'The keys of silent devices expire.'],
      cons: ['With a plain `SET`, a delayed report overwrites a newer one.', 'Queries across devices need an index that you maintain.'],
      migration: ['Each device fills its key with its next report. Backfill only the silent ones, with `SET … NX`.'],
    },
    metadata: { lost: 'An entry can revert to its previous value, so nodes route by outdated data.' },
    inventory: {
      lost: 'Units that were already sold can become available again.',
      pros: ['A script checks and decrements atomically.', 'One hot item can take far more writes than a locked database row.'],
      cons: ['A failover can oversell.', 'The reservation cannot commit with the order, so the two must be reconciled.'],
      migration: ['Pause sales, load the available quantities into keys without an expiry, compare the totals, and resume.'],
      rollback: ['Pause sales, and recompute the quantities from the orders rather than from Redis. Oversold orders must be cancelled.'],
    },
    money: {
      lost: 'Payments that were acknowledged can disappear.',
      pros: ['A script can update two balances atomically on one primary.', 'Balances are read from memory.'],
      cons: ['A failover can lose acknowledged payments.', 'There are no constraints, and a script that fails halfway is not rolled back.'],
      migration: ['Pause transfers, load the balances into keys without an expiry, reconcile the totals, and resume.'],
      rollback: [
        'Pause transfers, export the balances, and reconcile them with your payment provider: Redis has no record of writes that it lost.',
      ],
    },
    ids: {
      lost: 'The counter can move backwards, and issue numbers again.',
      pros: ['`INCR` returns increasing numbers in one round trip.', 'No lock is held while the number is used.'],
      cons: ['A failover or an eviction can repeat numbers.', 'A number whose transaction fails leaves a gap.'],
      migration: ['Stop the old generator, and set the counter to the highest number that it has issued.'],
      rollback: ['Restart the old generator above the highest number in use. Duplicates that customers have seen cannot be withdrawn.'],
    },
    events: {
      lost: 'The last events can be lost, and acknowledged ones delivered again.',
      pros: [
        'A stream stores its events in order, though the consumers of one group work in parallel.',
        'Consumer groups track what each service has acknowledged.',
      ],
      cons: ['`XADD` cannot commit with your database transaction.', 'Streams live in memory, and trimming can drop unread events.'],
      reads: 'Each consumer group reads with `XREADGROUP`, and acknowledges with `XACK`.',
      migration: ['Create the consumer groups, switch the publishers over, and let the old queues drain.'],
      monitoring: [{ signal: '`lag` and `pending` in `XINFO GROUPS`', alert: 'Either grows for 10 minutes.' }, memory, replicas],
      rollback: ['Switch the publishers back, and let every group finish its stream before you delete it.'],
    },
    'rate-limit': {
      lost: 'Requests are allowed meanwhile, and the last counts can be lost.',
      pros: ['One limit holds across all nodes, however the load is balanced.', 'Counters expire with their window.'],
      cons: [
        'Every request waits for Redis.',
        'It fails open: without Redis there is no limit.',
        'A fixed window allows twice the limit around its boundary.',
      ],
      reads: 'The increment returns the count, so there is no separate read.',
      writes: `\`${module}.check/1\` creates and increments the client’s key in one \`MULTI\` transaction.`,
      detection: 'The check gives up after 50 ms, and logs a warning about once a second.',
      clocks: 'A window ends when its key expires in Redis, so drift between nodes has no effect.',
      ignoresSkew: true,
      migration: ['Log rejections without enforcing them for a day, to find legitimate clients above the limit.'],
      testing: [
        'Send twice the limit for one client through two nodes within one window: exactly the limit is allowed.',
        'Cut one node off from Redis: it allows every request after at most about 50 ms, and logs a warning.',
      ],
      monitoring: [
        { signal: 'The limiter’s warning in the log', alert: 'It repeats for 30 seconds: that node enforces no limit.' },
        memory,
      ],
      rollback: ['Remove the check. The keys expire within one window, and the old limiter starts from zero.'],
    },
    concurrency: {
      lost: 'Lost slots can be granted again, so a client can briefly exceed its limit.',
      pros: ['One limit holds across all nodes, however the load is balanced.', 'Slots that are never released expire.'],
      cons: ['Each running task must renew its slot every 20 seconds.', 'A crashed node’s slots stay taken for up to a minute.'],
      reads: 'The script that grants a slot also counts the client’s sorted set.',
      writes: `\`${module}.take/3\` drops expired slots, counts and adds in one script on the primary.`,
      clocks: 'Slots expire by Redis’s `TIME`, so drift between nodes has no effect.',
      ignoresSkew: true,
      migration: ['Take slots with a very high limit until all older work has ended, then enforce the real limit.'],
      testing: [
        'Request 20 slots at once with a limit of 5: 15 get `{:error, :full}`.',
        'Cut a node off from Redis: its work must stop when renewal raises, and its slots are free within a minute.',
      ],
      rollback: ['Stop calling `take/3`: the keys expire within a minute. The old limiter does not count work that is already running.'],
    },
    presence: {
      lost: 'Users who are missing reappear with their next heartbeat.',
      pros: [
        'No node holds the whole list, and the nodes need no connection to each other.',
        'The list repairs itself within one heartbeat.',
      ],
      cons: ['The users of a crashed node appear online for up to a minute.', 'Nobody is notified of joins and leaves.'],
      reads: `\`${module}.online/1\` drops expired members, and returns the rest of the topic’s sorted set.`,
      writes: 'Each connection sends `ZADD` when it opens, and every 20 seconds after that.',
      clocks: 'Heartbeats carry the time of their node, and are compared with the reader’s: 40 seconds of skew drops connected users.',
      migration: ['Copy nothing: the list is complete 20 seconds after every connection sends heartbeats.'],
      testing: [
        'Kill a node: its users drop off the list within a minute.',
        'Cut a node off from Redis for two minutes: its users appear offline, and return with their first heartbeat after healing.',
      ],
      rollback: ['Switch lookups back, and delete the sorted sets. The old tracker is complete only once clients have reconnected.'],
    },
    entity: {
      lost: 'The last saves and claims can be lost, so state can revert and an id can get a second owner.',
      pros: [
        'State survives crashes and deploys of the nodes.',
        'A save checks the claim in the same script, so an expired owner cannot write.',
      ],
      cons: [
        'A failover can lose acknowledged changes.',
        'Every process renews its own claim every five seconds.',
        'Calls are not forwarded: you route them to the owner.',
      ],
      reads: 'From the owning process’s memory, without checking the claim: an owner that has lost it replies until its next renewal.',
      writes: 'The owning process saves to the primary with a script that checks its claim, then replies.',
      clocks: 'Claims expire in Redis, so drift between nodes has no effect.',
      ignoresSkew: true,
      migration: ['Move one id at a time: save the old process’s state, stop it, and only then start the new one.'],
      testing: [
        'Change the state, and kill the node: within 15 seconds, another node can start the id with that change.',
        'Cut the owner off from Redis for 20 seconds, start the id elsewhere, and heal: the old process must not be able to save.',
      ],
      rollback: ['Stop the new processes, and load their saved state into the old ones. State keys do not expire: delete them afterwards.'],
    },
    job: {
      lost: 'Recently enqueued jobs can be lost, and finished ones can run again.',
      pros: ['Exq provides queues, retries and delayed jobs.', 'Jobs put no load on the database.'],
      cons: [
        'Enqueuing cannot commit with your database transaction, so a crash in between loses the job.',
        'A job can run twice, so it must be idempotent.',
      ],
      reads: 'Each node polls its queues, and moves the jobs that it takes to a backup list under its node id.',
      writes: '`Exq.enqueue/4` pushes the job onto a list on the primary.',
      clocks: 'Delayed jobs and retries are due by the nodes’ clocks: skew makes them start early or late.',
      migration: ['Deploy the workers to every node, switch enqueuing over, and let the old queue drain.'],
      testing: [
        'Kill a node during a job, and restart it with the same node id: the job runs again, and its effect happens once.',
        'Cut a node off from Redis: enqueuing fails there, and the other nodes keep working through the queue.',
      ],
      monitoring: [
        { signal: '`LLEN exq:queue:default`', alert: 'It grows for 10 minutes: the workers are stalled or too few.' },
        memory,
        replicas,
      ],
      rollback: [
        'Stop enqueuing, and keep the workers until the queued, scheduled and retrying jobs have finished. Effects of completed jobs remain.',
      ],
    },
    messaging: {
      pros: [
        'Broadcasts reach nodes that are not connected to each other.',
        'Only the adapter changes: `subscribe` and `broadcast` calls stay the same.',
      ],
      cons: [
        'Nothing is stored, so a disconnected subscriber misses messages.',
        'Every node receives every broadcast, whether or not it has subscribers.',
      ],
      reads: 'Each node holds one Redis subscription, and dispatches to its local subscribers.',
      writes: 'A broadcast is one `PUBLISH` to Redis.',
      quorum: 'None: Redis forwards each message to whoever is subscribed at that moment.',
      failures: [
        { when: 'Redis fails', result: 'No broadcast reaches another node until the nodes have reconnected, and none is replayed.' },
        {
          when: 'A node reads too slowly',
          result: 'Redis closes its subscription at `client-output-buffer-limit pubsub`, and the buffered messages are lost.',
        },
      ],
      splitBrain: 'There is no state to diverge. Clients repair missed messages by reloading.',
      migration: ['Nodes with different adapters do not hear each other. Switch all at once, or broadcast through both during the deploy.'],
      testing: [
        'Broadcast on one node: a subscriber on another receives it once.',
        'Cut a node off from Redis, broadcast elsewhere, and heal: that message may never arrive, but later ones must.',
      ],
      monitoring: [
        disconnections,
        { signal: 'A canary broadcast from each node every 10 seconds', alert: 'A node misses three in a row from any other.' },
      ],
      rollback: ['Restore the previous adapter on all nodes, and make clients reload. Broadcasts lost during the switch are not replayed.'],
    },
  };
}
