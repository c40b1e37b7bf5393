import { majority, recommendedVoters } from '../../../core/libraries/quorum';
import { ra as library } from '../../../core/libraries/ra';
import type { Assessment, NamedUse, Use } from '../assessment';
import type { KindId } from '../ids';
import { majorityOnly, quorumCost } from '../in-cluster';
import type { Option } from '../option';
import type { Guarantee } from '../types';

export const ra: Option = {
  name: 'Raft with :ra',
  sentence: (it, { nodes = 3 }) => {
    const voters = recommendedVoters(nodes);
    return `Keep ${it} in a Raft group with \`:ra\`: each write needs ${majority(voters)} of ${voters} ${voters === 1 ? 'voter' : 'voters'}.`;
  },
  decides: 'majority',
  connected: 'trusted',
  keeps: 'disk',
  far: 'Each write waits for a majority, which spans regions.',
  most: {
    writesPerSecond: [100_000, 'one leader orders every command'],
    gigabytes: [100, 'each voter holds the state in memory'],
  },
  least: { nodes: [3, 'one or two voters tolerate no failure'] },
  partition: library.partition,
  steps: [
    'Run the voters with stable names and persistent disks (a StatefulSet), and call `Raft.form/0` once.',
    'Write the rules as a deterministic `apply/3` with a catch-all clause, and take the time from its `meta`.',
    'Make each command safe to retry, by an id or a version: after a timeout the outcome is unknown.',
  ],
  watch: [
    'A command that no `apply/3` clause matches crashes every member, again after each restart: keep the catch-all clause.',
    'Without snapshots (`:release_cursor`) the log grows until a restart takes minutes.',
    'With `data_dir` on a container’s ephemeral disk, a new pod starts without its log.',
    'Voters on pods whose names change never form a quorum again.',
    'Change membership one node at a time, and never in the same deploy as the state machine.',
  ],
  references: library.references,
  guarantee,
  assessment,
};

/** Kinds for which the group grants a lease and the work runs outside of it. */
const leased: readonly KindId[] = ['lock', 'leader', 'job'];

function guarantee({ kind, answers: { nodes = 3, regions } }: Use): Guarantee {
  const voters = recommendedVoters(nodes);
  const isLease = leased.includes(kind);
  const operation = isLease ? 'grant' : 'write';
  const trip = regions ? 'a cross-region round trip' : 'a round trip';
  return {
    cap: 'CP',
    consistency: 'linearizable',
    scope: isLease
      ? 'Grants are linearizable. The work is not: a paused holder can outlive its lease, so its writes need the fencing token.'
      : kind === 'entity'
        ? 'The ownership records are linearizable. A process that has lost ownership keeps running until it notices.'
        : 'Commands and `:ra.consistent_query/2` are linearizable. Local and leader queries can return stale data.',
    partitionCost: quorumCost(voters, isLease ? 'no lease is granted or renewed' : 'writes and consistent reads time out'),
    latency:
      voters === 1
        ? `Each ${operation} waits for an fsync on the only voter.`
        : `Each ${operation} waits for ${trip} and an fsync on ${majority(voters)} of ${voters} voters.${isLease ? '' : ' A consistent read costs a heartbeat round.'}`,
    sides: voters === 2 ? { majority: majorityOnly.minority, minority: majorityOnly.minority } : majorityOnly,
  };
}

/** What to measure on a member of a Raft group; Multi-Raft and read-only followers measure the same. */
export const raftMetrics = {
  term: {
    signal: 'Elections: `term` in `:ra.key_metrics/1` (`:ra` 2.7 and later)',
    alert: 'More than three new terms in ten minutes, outside a deploy.',
  },
  commit: {
    signal: 'Disk and replication time: `commit_latency` in `:ra.key_metrics/1` on the leader',
    alert: 'Above 250 ms for five minutes.',
  },
  snapshot: {
    signal: 'Log to replay on restart: `last_index - snapshot_index` in `:ra.key_metrics/1`',
    alert: 'Above 100,000 entries and still growing.',
  },
} as const;

/** Why a release that changes the state machine cannot simply be reverted. */
export const machineRollback =
  'Do not redeploy an older state machine over a log with newer commands: it replays them differently and the members diverge. Roll forward, with `version/0` and `which_module/1`.';

/** What the group gives this kind, and what it leaves to the application. */
const tradeOffs: Partial<Record<KindId, readonly [pro: string, con: string]>> = {
  inventory: [
    'Checking and taking stock is one command in one log, so the last item is never sold twice.',
    'A reservation is not in a transaction with the order or the payment: your code must release those that are never paid.',
  ],
  money: [
    'One command can debit one account and credit another atomically.',
    'The generated store writes one key per command: transfers, audit history and reports are yours to write.',
  ],
  lock: [
    'Every grant has a higher fencing token than the last, so a store can reject a stale holder.',
    'The generated lock is not renewed: work is killed after 20 seconds, and a dead holder blocks its key for up to 30.',
  ],
  leader: [
    'Every new holder gets a higher fencing token, so a store can reject a stale one.',
    'After a crash the role stays vacant until the 30-second lease expires.',
  ],
  job: [
    'Only the node with the lease runs the scheduler, and it has a fencing token for its writes.',
    'It only elects a node: the queue, retries and runs missed during a failover are yours to handle.',
  ],
  entity: [
    'Ownership changes by compare-and-set, so two nodes cannot both win the same id.',
    'The generated code is only a versioned store: starting the processes and taking over from a dead owner are yours to write.',
  ],
  cart: [
    'Every device reads the latest cart, and there are no conflicts to merge.',
    'Shoppers cannot change a cart without a quorum, although carts rarely conflict and could be merged.',
  ],
  cache: [
    'Every node sees an invalidation as soon as it commits.',
    'Each fill is an fsync of data that could be recomputed, and nothing is evicted.',
  ],
  counter: [
    'Totals are exact and survive a restart of all nodes.',
    'Increments by compare-and-set conflict on a popular key: add an increment command to the state machine.',
  ],
  document: [
    'All edits have one order, and a save over a stale version is rejected.',
    'Concurrent edits are rejected, not merged, and nobody can edit offline.',
  ],
  ids: [
    'A counter in the log never returns a number twice, even after a failover.',
    'Each number costs a commit unless nodes reserve blocks, and blocks leave gaps.',
  ],
  'rate-limit': [
    'One exact count per client across all nodes.',
    'Every request becomes a disk write, so a flood of requests overloads the limiter itself.',
  ],
  session: [
    'A logout takes effect on every node as soon as it commits.',
    'Every request queries the leader, and expiring old sessions is yours to write.',
  ],
  messaging: [
    'Stored messages have one order that every node agrees on.',
    'Delivery to subscribers, history and search are yours to write.',
  ],
  'last-seen': [
    'Every node reads the most recently committed report.',
    'Each report is fsynced and replicated, although the next one replaces it.',
  ],
};

function assessment(use: NamedUse): Assessment {
  const { kind, module, answers } = use;
  const { nodes = 3 } = answers;
  const voters = recommendedVoters(nodes);
  const isLease = leased.includes(kind);
  const [pro, con] = tradeOffs[kind] ?? [
    'Writes have one order and compare-and-set on a version, so no update is lost.',
    'There are no indexes, ad hoc queries or backup tools: each is code that you write.',
  ];
  const others = nodes > voters ? ' Nodes that do not vote call the group as clients.' : '';
  return {
    pros: [
      pro,
      voters >= 3
        ? 'A committed command is on a majority of disks, and a new leader is elected without an operator.'
        : 'A committed command is on disk, and survives a restart of all nodes.',
      '`:ra` runs inside your release, is tested with Jepsen, and backs RabbitMQ’s quorum queues.',
    ],
    cons: [
      con,
      voters >= 3
        ? 'Nodes cut off from the majority are unavailable, and one leader limits throughput.'
        : `With ${voters === 1 ? 'one voter' : 'two voters'}, any node that is down stops the group, also during a deploy.`,
      'You operate a stateful cluster: stable node names, persistent disks, membership changes and state machine versions.',
    ],
    reads: 'Through the leader with `:ra.consistent_query/2`. `:ra` has no leader leases, so each read confirms leadership with a quorum.',
    writes: `To the leader with \`:ra.process_command/3\`, which returns once a majority has the command on disk and it is applied.${others}`,
    quorum: { voters, of: 'the Raft group' },
    failures: [
      voters >= 3
        ? {
            when: 'The Raft leader crashes',
            result: 'The others elect a new one, usually within seconds. A retry with the same idempotency key is applied once.',
          }
        : { when: 'A voter restarts', result: 'Commands return `{:error, :unknown}` until it has replayed its log.' },
      ...(isLease
        ? [{ when: 'The holder’s node crashes', result: 'Nobody else gets the lease until it expires, within 30 seconds.' }]
        : []),
      {
        when: 'A voter loses its disk',
        result:
          voters >= 3
            ? `It stays out of the group until you call \`${module}.Raft.replace/1\` on another node. It then catches up from the leader.`
            : voters === 2
              ? 'The other voter has the data but no quorum, not even to replace the member: recovery is manual.'
              : 'The state is lost: there is no other copy.',
      },
    ],
    splitBrain: `A leader needs votes from a majority of the configured voters, and any two majorities overlap. A deposed leader cannot commit.${isLease ? ' The fencing token rejects a holder that outlived its lease.' : ''}`,
    detection:
      'Followers that lose contact with the leader start an election. Callers without a quorum get `{:error, :unknown}`: the command may still commit.',
    clocks: isLease
      ? 'Leases expire by the Raft leader’s wall clock, so a forward jump or a new leader with a fast clock ends one early. The fencing token does not depend on clocks.'
      : 'Ordering does not depend on clocks. Idempotency keys are kept for at least an hour by the leader’s wall clock, which `apply/3` reads from `meta`.',
    ...(isLease ? leasePlan(use) : storePlan(use, voters)),
    monitoring: [
      {
        signal: 'Quorum: `state` in `:ra.key_metrics/1` (`:ra` 2.7 and later) for every voter, and the rate of `{:error, :unknown}`',
        alert: 'Page when commands fail for 30 seconds. Warn when a voter is neither `:leader` nor `:follower` for five minutes.',
      },
      raftMetrics.term,
      raftMetrics.commit,
      raftMetrics.snapshot,
    ],
  };
}

type Plan = Pick<Assessment, 'migration' | 'testing' | 'rollback'>;

function leasePlan({ kind, module }: NamedUse): Plan & Pick<Assessment, 'reads'> {
  const isLock = kind === 'lock';
  return {
    reads: isLock
      ? 'None: the grant returns the fencing token, and `run/2` passes it to the work.'
      : `\`${module}.fence/0\` returns the local token without asking the group, so it does not prove that the lease still holds.`,
    migration: [
      isLock
        ? 'The old lock and this one do not exclude each other: take both until every node runs the new code.'
        : 'Stop the old singleton on every node before you enable this one: the two do not exclude each other.',
      'Store the highest fencing token with the protected data, and reject writes that carry a lower one.',
    ],
    testing: [
      isLock
        ? `Call \`${module}.run/2\` for one key from two processes at once: one runs, and the other gets \`{:error, :held}\`.`
        : 'Stop the holder cleanly and start it again: the child never runs twice, and the next holder has a higher token.',
      'With three or more voters, cut the holder off from the majority: its work stops before another node gets the lease.',
      'Suspend the holder’s VM with `SIGSTOP` for 40 seconds and let another node take the lease and write. After `SIGCONT`, the old token must be rejected.',
    ],
    rollback: [
      'Stop all holders and wait 30 seconds for the leases to expire, then enable the previous mechanism.',
      '`:ra.delete_cluster/1` erases the token counter for good. A new group starts at 1, which stores that saw higher tokens reject.',
    ],
  };
}

function storePlan({ kind, it, module }: NamedUse, voters: number): Plan {
  const isStock = kind === 'inventory';
  const minority = voters - majority(voters);
  const write = isStock ? '`reserve/3`' : '`put/4`';
  const afterwards = isStock
    ? 'After healing, retry with the same order ids: available, reserved and sold must add up to what was delivered.'
    : 'After healing, every acknowledged write is readable on every node.';
  return {
    migration:
      kind === 'cache' || kind === 'rate-limit'
        ? []
        : [
            isStock
              ? `To move existing stock, pause sales. Load each item’s quantity, including reserved units, with \`${module}.deliver/3\` and then the open orders with \`reserve/3\`, under fixed ids so that a retry within the hour adds nothing.`
              : `To move existing data, pause writes and load ${it} with \`${module}.put/4\` at version 0: a repeated import cannot overwrite a key.`,
            `Compare \`${isStock ? 'available/1' : 'fetch/1'}\` with the old store, then switch all nodes at once. ${isStock ? 'Two stores that both sell will oversell.' : 'Writes that still go to the old store are lost.'}`,
          ],
    testing: [
      isStock
        ? 'Deliver 10 items and send 100 concurrent orders for one each: exactly 10 return `:ok`, and the rest `{:error, :sold_out}`.'
        : 'Write one key from two processes with the same version: one succeeds, and the other gets `{:error, {:changed, version}}`.',
      voters >= 3
        ? `Cut ${minority} of the ${voters} voters off, including the leader. ${write} returns \`{:error, :unknown}\` there, and succeeds on the other ${majority(voters)} after the election. ${afterwards}`
        : `Cut a caller off from ${voters === 1 ? 'the voter' : 'one of the two voters, and the voters from each other'}: ${write} returns \`{:error, :unknown}\`. ${afterwards}`,
      `Kill the leader under load, restart it, and retry each unknown result with the same id: no acknowledged ${isStock ? 'reservation' : 'write'} is missing or applied twice.`,
    ],
    rollback: [
      `Pause writes, export ${isStock ? 'quantities and open reservations' : it} with \`:ra.consistent_query/2\`, load the export into the previous store, and switch all nodes at once.`,
      machineRollback,
      'Keep the data directories until the export is verified: `:ra.delete_cluster/1` cannot be undone.',
    ],
  };
}
