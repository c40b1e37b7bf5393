import { etcd as library } from '../../../core/libraries/etcd';
import type { Assessment, NamedUse } from '../assessment';
import type { KindId } from '../ids';
import type { Option } from '../option';

export const etcd: Option = {
  name: 'etcd or Consul',
  sentence: (it) => `Use etcd or Consul for ${it}: a majority of its members stores each key, and writes use compare-and-swap.`,
  on: ['etcd'],
  decides: 'outside',
  keeps: 'disk',
  far: 'Each write waits for a majority of its members.',
  most: {
    writesPerSecond: [10_000, 'one Raft group orders everything'],
    gigabytes: [8, 'that is its recommended storage limit'],
  },
  partition: { ...library.partition, minority: 'Nodes that cannot reach it get errors.' },
  steps: [
    'Read a key with its revision, and write in a transaction that compares it.',
    'On a conflict, read again and retry. After a timeout, read first: the write may have committed.',
    'To keep a local copy, watch the keys, and reread them all after a lost watch.',
  ],
  watch: [
    'Old revisions fill the storage quota: enable auto-compaction.',
    'If Kubernetes uses the same etcd, frequent writes slow it down: ask its operators first.',
  ],
  references: library.references,
  guarantee: ({ kind }) => ({
    cap: 'CP',
    consistency: 'linearizable',
    scope: isLock(kind)
      ? 'Key operations are linearizable, but a paused holder can outlive its lease: mutual exclusion also needs a fencing check.'
      : 'Writes and etcd’s default reads are linearizable; Consul needs its `consistent` mode. Watches can lag.',
    partitionCost: isLock(kind)
      ? 'Nodes that cannot reach a majority of its members get no lock, and lose the ones they hold when their leases expire.'
      : 'Nodes that cannot reach a majority of its members can neither write nor read current values.',
    latency: 'Each write waits until a majority of the members has it on disk: typically a few milliseconds in one data centre.',
    service: 'etcd',
    sides: { majority: { reads: 'current', writes: 'accepted' }, minority: { reads: 'fail', writes: 'fail' } },
  }),
  assessment: (use) => ({
    pros: [
      'Its failover is automatic, and loses no acknowledged write.',
      use.kind === 'inventory'
        ? 'Compare-and-swap prevents two buyers from taking the same unit.'
        : 'Watches push changes to the nodes in order.',
      'The application nodes need no stable names or disks.',
    ],
    cons: [
      use.kind === 'inventory'
        ? 'Buyers of one item conflict and retry, and the order cannot commit in the same transaction.'
        : 'One Raft group handles every write, so it suits only small data.',
      'Its members need fast disks, compaction and backups.',
    ],
    reads: `\`${use.module}.fetch/1\` does a linearizable read, and returns the value with its revision.`,
    writes: `\`${use.module}.put/3\` writes only if the revision is unchanged. A write that timed out may have committed.`,
    quorum: { voters: 3, of: 'etcd or Consul servers' },
    failures: [
      { when: 'Its leader fails', result: 'Requests stall or fail for a few seconds, until the other members have elected a new one.' },
      { when: 'etcd reaches its storage quota', result: 'It rejects writes until you compact, defragment and clear the `NOSPACE` alarm.' },
    ],
    splitBrain: 'Raft commits only with a majority of the members, and at most one side of a partition has one.',
    detection: 'Requests time out, and a cut-off etcd member reports `etcd_server_has_leader` as 0.',
    migration: ['Pause changes, import each key on the condition that it does not exist, compare the values, and switch over.'],
    testing: [
      'Write one key from two nodes with the same revision: one succeeds, and the other gets `{:error, :changed}`.',
      'Cut one of three members off from the others: requests through it fail, and the other two keep serving.',
    ],
    monitoring: [
      {
        signal: '`etcd_server_has_leader` and `etcd_server_leader_changes_seen_total`',
        alert: 'A member has no leader for a minute, or it changes more than three times in 15 minutes.',
      },
      {
        signal: '`etcd_disk_wal_fsync_duration_seconds`',
        alert: 'The 99th percentile exceeds 10 ms for 10 minutes: slow disks delay writes and cause elections.',
      },
      { signal: '`etcd_mvcc_db_total_size_in_bytes`', alert: 'Above 80% of `etcd_server_quota_backend_bytes`.' },
    ],
    rollback: [
      'Pause changes, export the keys with `etcdctl get --prefix`, and load them into the old store. Compacted history cannot be recovered.',
    ],
    ...(isLock(use.kind) && forLock(use)),
  }),
};

function isLock(kind: KindId): boolean {
  return kind === 'lock' || kind === 'leader';
}

function forLock({ module }: NamedUse): Partial<Assessment> {
  return {
    pros: [
      'A lock survives the loss of a minority of the members.',
      'Waiters are served in order, and a crashed holder’s lease expires by itself.',
    ],
    cons: [
      'The generated `run/2` passes no fencing token to the work: read the lock key’s revision yourself.',
      'Each acquisition takes several consensus writes: the lease, the lock and the release.',
      'Its members need fast disks, compaction and backups.',
    ],
    reads: 'A waiter watches the key of the one before it, rather than polling.',
    writes: `\`${module}.run/2\` takes a lease, waits up to 10 seconds for the lock, and revokes the lease after the work.`,
    failures: [
      { when: 'The holder crashes', result: 'Its lease expires within about 15 seconds, and the lock is free again.' },
      {
        when: 'The service’s leader fails',
        result: 'No lock is granted for a few seconds, until the other members have elected a new one.',
      },
    ],
    splitBrain:
      'Only a majority of the members can grant the lock. A stale holder is stopped only if the resource checks a revision or a version.',
    detection: 'The holder’s keep-alives go unanswered, and a cut-off etcd member reports `etcd_server_has_leader` as 0.',
    clocks: 'The service times the lease, so the nodes’ clocks are not compared. A paused holder does not notice that time has passed.',
    ignoresSkew: true,
    migration: ['Take both the old lock and the new one until every node runs the new code, then remove the old one.'],
    testing: [
      'Cut the holder off from all members: its work must stop, and another node gets the lock after the lease has expired.',
      'Pause the holder with `SIGSTOP` for 30 seconds, and resume it after the takeover: the resource must reject its writes.',
    ],
    rollback: [
      'Stop the holders, and wait for their leases to expire before you rely on the old lock alone. The lock keys are deleted with the leases.',
    ],
  };
}
