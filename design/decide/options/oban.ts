import { oban as library } from '../../../core/libraries/oban';
import type { Assessment } from '../assessment';
import type { Option } from '../option';
import type { Guarantee } from '../types';
import { primary } from './postgres';

export const oban: Option = {
  name: 'Oban',
  sentence: (it) => `Use Oban for ${it}: each job is a database row, and a row lock decides which node runs it.`,
  on: ['postgres'],
  decides: 'outside',
  keeps: 'disk',
  most: { writesPerSecond: [5_000, 'each job is several updates on one primary'] },
  partition: library.partition,
  steps: [
    'Enqueue inside the transaction that changes your data, so that both commit or neither. Schedule with `Oban.Plugins.Cron` or `scheduled_at`.',
    'Make cron jobs `unique` among unfinished ones, so that runs do not overlap. A job for a change must not be skipped.',
    'Make `perform/1` idempotent: a job whose node dies is rescued, and runs again.',
  ],
  watch: [
    'Jobs run at least once: mail and payments need an idempotency key that the receiver checks.',
    'Only nodes that may do the leader’s work should be elected: set `peer: false` on the others.',
    '`Oban.Plugins.Lifeline` rescues the jobs of dead nodes, and slow ones too: set `rescue_after` above the longest run.',
    'Finished jobs fill the table: prune them.',
  ],
  references: library.references,
  guarantee: ({ kind }) => ({
    ...primary.guarantee,
    scope:
      'Each job’s state is linearizable on the primary, given synchronous failover. Execution is at least once, and in no guaranteed order.',
    partitionCost: 'A node that cannot reach Postgres can neither enqueue nor start jobs; its running jobs may run again elsewhere.',
    latency: 'Enqueuing is one insert on the primary. With a free worker, the job normally starts within about a second.',
    ...(kind === 'leader' && leaderGuarantee),
  }),
  assessment: (use) => ({
    pros: [
      'A job commits in the same transaction as the data that caused it.',
      use.kind === 'events'
        ? 'Each receiver has its own job, so its retries do not repeat the other deliveries.'
        : 'Retries with backoff, cron schedules and job history are built in.',
      'The nodes need no connection to each other.',
    ],
    cons: [
      'A job can run twice, so `perform/1` must be idempotent.',
      'Each job costs an insert and at least two updates on the primary.',
      use.kind === 'events'
        ? 'Events arrive out of order, and a new receiver cannot replay old ones.'
        : 'Queue limits apply per node; global limits need Oban Pro.',
    ],
    reads: 'Each queue fetches available jobs from the primary with `FOR UPDATE SKIP LOCKED`.',
    writes: 'Jobs are inserted into `oban_jobs`, and the node that runs one records its result there.',
    quorum: primary.quorum,
    failures: [
      {
        when: 'A node crashes during a job',
        result: 'The job stays `executing` until Lifeline rescues it after `rescue_after`. It runs again if it has attempts left.',
      },
      ...(use.kind === 'job'
        ? [{ when: 'No node is the leader', result: 'Cron inserts nothing, and does not make up the runs that it missed.' }]
        : []),
      primary.failover,
    ],
    splitBrain: 'A row lock gives each attempt to one node. A cut-off node can still be running a job that was rescued elsewhere.',
    detection: primary.detection,
    clocks: 'Schedules and rescues use the nodes’ clocks: skew makes jobs start, or be rescued, early or late.',
    migration: [
      'Deploy the worker to every node before you enqueue jobs for it.',
      use.kind === 'events'
        ? 'Switch publishers over, and keep the old consumers running until their queues are empty.'
        : 'Let the old queue drain, and remove each old schedule in the deploy that adds its cron entry.',
    ],
    testing: [
      'Run the same arguments twice with `Oban.Testing.perform_job/3`: the effect happens once.',
      'Enqueue in a transaction that rolls back: no job exists.',
      'Cut a node off from Postgres during a job, for longer than `rescue_after`: another node runs the job, and the effect still happens once.',
    ],
    monitoring: [
      {
        signal: "`SELECT now() AT TIME ZONE 'UTC' - min(scheduled_at) FROM oban_jobs WHERE state = 'available'`",
        alert: 'Above 5 minutes: a queue is stalled or too small.',
      },
      { signal: "`SELECT count(*) FROM oban_jobs WHERE state = 'discarded'`", alert: 'It rises: a job has used up its attempts.' },
      { signal: 'The `[:oban, :job, :exception]` telemetry event', alert: 'More than 5% of one worker’s attempts for 10 minutes.' },
    ],
    rollback: [
      'Stop enqueuing, and keep the worker deployed until its scheduled and retryable jobs have finished or been moved.',
      'Do not roll back Oban’s migration while any worker uses it: that drops every job. Effects of completed jobs remain.',
    ],
    ...(use.kind === 'leader' && forLeader),
  }),
};

const leaderGuarantee = {
  scope:
    'The lease row is linearizable on the primary. `Oban.Peer.leader?/0` returns a cached result, so two nodes can briefly both return `true`.',
  partitionCost: 'A leader that cannot reach Postgres loses its lease after 30 seconds, and nobody leads until the next election.',
  latency: 'The check is a local call. Replacing a crashed leader can take up to a minute.',
} satisfies Partial<Guarantee>;

const forLeader = {
  pros: ['An application that runs Oban already has this election.', 'The nodes need no connection to each other.'],
  cons: [
    'There is no fencing token, so a stale leader’s writes are not rejected.',
    'It starts and stops nothing: check `Oban.Peer.leader?/0` before each unit of work.',
  ],
  reads: '`Oban.Peer.leader?/0` returns the result of this node’s last election.',
  writes: 'The leader renews a row in `oban_peers`, and the other nodes try to take it every 30 seconds.',
  failures: [
    { when: 'The leader crashes', result: 'Its lease expires within 30 seconds, and another node takes it at its next attempt.' },
    { when: 'The primary fails', result: 'No lease can be renewed or taken until a replica is promoted.' },
  ],
  splitBrain: 'One row names the leader, but a paused or cut-off leader may still act. Guard its writes with a version or a unique index.',
  clocks: 'The lease expires by the nodes’ clocks: a node that runs far ahead can depose a healthy leader.',
  migration: ['Stop the old leader on every node first: the two elections do not exclude each other.'],
  testing: [
    'Kill the leader’s VM: within about a minute, `Oban.Peer.leader?/0` returns `true` on exactly one other node.',
    'Cut the leader off from Postgres until another node leads, then heal: the old leader’s late writes must be rejected.',
  ],
  monitoring: [
    {
      signal: "`SELECT node FROM oban_peers WHERE expires_at > now() AT TIME ZONE 'UTC'`",
      alert: 'No row for 2 minutes: there is no leader.',
    },
    { signal: '`Oban.Peer.leader?/0` as a gauge on each node', alert: 'It is `true` on two nodes for over 30 seconds.' },
  ],
  rollback: ['Remove the work that depends on the check, then start the old election. Leave `oban_peers`: Oban’s plugins need it.'],
} satisfies Partial<Assessment>;
