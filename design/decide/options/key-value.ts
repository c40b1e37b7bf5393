import type { Assessment, NamedUse } from '../assessment';
import type { KindId } from '../ids';
import type { Option } from '../option';
import type { Guarantee } from '../types';

export const keyValue: Option = {
  name: 'Conditional writes in a key-value store',
  sentence: (it) => `Keep ${it} in a key-value store, and write only if nobody else has changed the key.`,
  on: ['store'],
  decides: 'outside',
  keeps: 'disk',
  far: 'A conditional write waits for the region that owns the key, or for most of the regions.',
  partition: {
    majority: 'Nodes that reach the store continue, on whichever side they are.',
    minority: 'Nodes that cannot reach it get errors.',
    heal: 'Nothing to merge: a write with a stale version is rejected.',
  },
  steps: [
    'Put everything that must change together under one key: multi-key transactions are missing or expensive.',
    'Write with a condition on the version: `ConditionExpression`, `IF version = …`, `If-Match`.',
    'On a conflict, read again and retry. After a timeout, read first: the write may have succeeded.',
  ],
  watch: [
    'Some stores let the last write win unless each write has a condition: an unconditional write overwrites the others.',
    'Reads may be stale by default: request a consistent read before you decide.',
    'A hot key is limited to one partition’s throughput: split it.',
  ],
  references: [
    'https://docs.aws.amazon.com/amazondynamodb/latest/developerguide/Expressions.ConditionExpressions.html',
    'https://docs.aws.amazon.com/AmazonS3/latest/userguide/conditional-requests.html',
  ],
  guarantee: ({ kind }) => ({
    cap: 'CP',
    consistency: 'linearizable',
    scope:
      'Linearizable per key with conditional writes and consistent reads. Eventually consistent reads and last-write-wins replication between regions are not.',
    partitionCost: 'Nodes that cannot reach the store can neither read nor write.',
    latency: 'A read and a conditional write for each update, typically several milliseconds each within a region.',
    service: 'the store',
    sides: { majority: { reads: 'current', writes: 'accepted' }, minority: { reads: 'fail', writes: 'fail' } },
    ...(kind === 'files' && fileGuarantee),
    ...(isLease(kind) && leaseGuarantee),
  }),
  assessment: (use) => ({
    pros: [
      'Capacity grows as the store spreads the keys over more partitions.',
      'A version check prevents lost updates without holding a lock.',
    ],
    cons: [
      limitations[use.kind] ?? 'There are no joins, and every other way to query needs its own index.',
      'Writers of one hot key conflict, and must retry.',
    ],
    reads: 'By key, with a consistent read: `consistent_read: true` in DynamoDB.',
    writes: 'One item at a time, on the condition that its version is unchanged.',
    quorum: 'The application nodes need no quorum: the store replicates each key, and decides among its own replicas.',
    failures: [
      { when: 'A write times out', result: 'It may have been applied. Read the item before you retry.' },
      { when: 'The store throttles a hot key', result: 'Requests for that key’s partition slow down or fail. Other partitions continue.' },
    ],
    splitBrain:
      'Of two writes against the same version, the store accepts one. If regions replicate by last write wins, send each key’s writes to one region.',
    detection: 'Requests to the store time out. Client retries can hide that for a long time, so limit them.',
    migration: [
      use.kind === 'inventory' || use.kind === 'money'
        ? 'Pause writes, copy the current amounts, compare the totals, and resume. Two stores that accept writes at once can spend the same amount twice.'
        : 'Write to both stores, backfill only the keys that do not exist yet, compare a sample, then switch reads.',
    ],
    testing: [
      'Write one key from two nodes with the same version: one succeeds, and the other gets `{:error, :changed}`.',
      'Cut a node off from the store between its read and its write, change the key elsewhere, and heal: its write is rejected.',
    ],
    monitoring: [
      {
        signal: 'Rejected conditional writes: `ConditionalCheckFailedRequests` in DynamoDB',
        alert: 'Above 5% of writes for 10 minutes: a key is contended.',
      },
      throttling,
    ],
    rollback: [
      'Pause writes, copy the items that changed since the switch back, and resume on the old store. Export the table before you delete it.',
    ],
    ...(use.kind === 'files' && forFiles(use)),
    ...(isLease(use.kind) && forLease(use)),
  }),
};

function isLease(kind: KindId): boolean {
  return kind === 'lock' || kind === 'leader';
}

const throttling = { signal: 'Throttled requests: `ThrottledRequests` in DynamoDB', alert: 'Any for 5 minutes.' };

/** What working on one key at a time costs each use. */
const limitations: Partial<Record<KindId, string>> = {
  money: 'A transfer changes two keys, so it needs a multi-key transaction or two idempotent steps.',
  inventory: 'An order for several items changes several keys, and must undo the others when one is sold out.',
  cart: 'Two devices that change one cart at once conflict, even for different items.',
  session: 'Revoking all sessions of a user needs a second index, and expired items can linger until the store deletes them.',
  messaging: 'The store notifies no client: live delivery needs a broadcast as well.',
};

const fileGuarantee = {
  scope: 'On S3, an object is readable as soon as its upload completes. Replicas in other regions, and some compatible stores, lag.',
  partitionCost: 'Clients that cannot reach the store can neither upload nor download. A partition between the nodes has no effect.',
  latency: 'Signing a URL is a local computation; the transfer goes directly between the client and the store.',
  service: 'the object store',
} satisfies Partial<Guarantee>;

const leaseGuarantee = {
  scope:
    'Grants are linearizable per key in one region. A paused holder or a skewed clock can still produce two holders, so check the token.',
  partitionCost: 'Nodes that cannot reach the store get no lease, and a cut-off holder blocks the others until its lease expires.',
  latency: 'One conditional write to acquire and one to release, typically several milliseconds each within a region.',
} satisfies Partial<Guarantee>;

function forLease({ module }: NamedUse): Partial<Assessment> {
  return {
    pros: ['It needs no SQL database, and no connection between the nodes.', 'Each grant returns an increasing fencing token.'],
    cons: [
      'There is no queue: waiters poll.',
      'Expiry depends on the nodes’ clocks.',
      'The generated code does not renew the lease: it stops the work after 20 seconds.',
    ],
    reads: 'The conditional write checks the holder itself, so there is no separate read.',
    writes: `\`${module}.run/2\` takes the item if it is absent or expired, increments its token, and releases it after the work.`,
    failures: [
      { when: 'The holder crashes', result: 'The key stays blocked until its lease expires, within 30 seconds.' },
      { when: 'The request for the lease times out', result: 'It may have been granted. Then nobody works until it expires.' },
    ],
    splitBrain: 'Each holder has a higher token than the last. The protected resource must reject writes with a lower one.',
    clocks: 'One node writes the expiry, and another compares it with its own clock. The margin covers 10 seconds of skew.',
    migration: ['Take both the old lock and the new one until every node runs the new code, then remove the old one.'],
    testing: [
      'Request a held key from a second node: it gets `{:error, :held}`.',
      'Cut the holder off from the store: its work stops within 20 seconds, and after 30 another node gets a higher token.',
    ],
    monitoring: [
      { signal: 'Calls of `run/2` that return `{:error, :timeout}`', alert: 'Any: work was stopped halfway.' },
      { signal: 'Each node’s clock offset, from `chronyc tracking`', alert: 'Above 2 seconds.' },
      throttling,
    ],
    rollback: [
      'Stop taking leases, and wait 30 seconds before you rely on the old lock alone.',
      'Keep the items while anything checks tokens: deleting one restarts its token at 1.',
    ],
  };
}

function forFiles({ module }: NamedUse): Partial<Assessment> {
  return {
    pros: [
      'File contents never pass through the nodes or the database.',
      'Objects under keys that are never reused can be cached indefinitely.',
    ],
    cons: [
      'An upload and its database row do not commit together, which leaves orphans.',
      'A signed URL works for anyone who has it until it expires.',
    ],
    reads: `Clients download from the store with a URL from \`${module}.download/1\`.`,
    writes: `Clients \`PUT\` to a URL from \`${module}.upload/0\`. You record the key afterwards.`,
    failures: [
      { when: 'A client or node fails after the upload', result: 'The object exists without a row, until the cleanup job deletes it.' },
      { when: 'The store is down', result: 'Uploads and downloads fail, although the nodes can still sign URLs.' },
    ],
    splitBrain: 'Every upload gets a new random key, so two uploads cannot conflict.',
    detection: 'The nodes are not on the transfer path, so only clients or a probe notice that the store is unreachable.',
    clocks: 'A signature includes the node’s time: with minutes of skew, the store rejects its URLs as expired or not yet valid.',
    migration: [
      'Send new uploads to the store, copy the old files and compare checksums, and read from the old location until that is done.',
    ],
    staging: 'In staging, cut a client off with `iptables -I OUTPUT -d STORE_IP -j DROP` on its host, and heal with `-D` in place of `-I`.',
    testing: [
      'Upload with a URL from one node, and download with a URL from another: the checksums match.',
      'Use a URL after its expiry: the store returns 403.',
      'Cut the client off from the store during an upload: no row may refer to that key.',
    ],
    monitoring: [
      { signal: 'A probe that uploads and downloads through signed URLs every minute', alert: 'Three failures in a row.' },
      { signal: 'Rows whose key is missing from the bucket, nightly', alert: 'Any: a file is lost.' },
    ],
    rollback: [
      'Copy the objects uploaded since the switch back before you change the URLs. Without bucket versioning, a deleted object cannot be restored.',
    ],
  };
}
