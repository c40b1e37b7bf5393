import type { KindId } from '../ids';
import type { Option } from '../option';

export const log: Option = {
  name: 'Partitioned log (Kafka, RabbitMQ streams)',
  sentence: (it) => `Write ${it} to a log that is partitioned by key, and let each consumer track its offset.`,
  on: ['kafka'],
  decides: 'outside',
  keeps: 'disk',
  partition: {
    majority: 'Nodes that reach the brokers write and read.',
    minority: 'Nodes that cannot reach them must buffer or reject new events.',
    heal: 'Consumers resume from their offsets. Some events are delivered twice.',
  },
  steps: [
    'Choose the key whose events must stay in order, and partition by it.',
    'Reply only after the brokers’ acknowledgement. An event that belongs to a database change goes through an outbox table in that transaction.',
    'Consume with Broadway, acknowledge after the work, and reject duplicates with a unique key.',
  ],
  watch: [
    'BroadwayKafka does not retry a failed event, and commits its offset: keep it in a dead-letter topic.',
    'Alert on the lag of the slowest consumer.',
    'Adding partitions later changes which keys share one: create enough at the start.',
  ],
  references: ['https://hexdocs.pm/broadway', 'https://www.rabbitmq.com/docs/streams'],
  without: {
    'no-database': {
      steps: [
        'Choose the key whose events must stay in order, and partition by it.',
        'Reply only after the brokers have acknowledged the event, and retry until they do.',
        'Consume with Broadway, acknowledge after the work, and skip events whose id was already processed.',
      ],
    },
  },
  guarantee: ({ kind }) => ({
    cap: 'CP',
    consistency: 'sequential',
    scope:
      kind === 'lock' || kind === 'entity'
        ? 'Each log partition has one order, given `acks=all` and `min.insync.replicas=2`. During a rebalance, two consumers can briefly process the same key.'
        : 'Each log partition has one order, given `acks=all` and `min.insync.replicas=2`. Consumers lag, can see duplicates, and get no order across partitions.',
    partitionCost: 'Nodes that cannot reach the brokers can neither publish nor consume; their log partitions move to other consumers.',
    latency: 'Publishing waits for the in-sync replicas, typically milliseconds. The effect follows later, by the consumer’s lag.',
    service: 'the brokers',
    sides: { majority: { reads: 'stale', writes: 'accepted' }, minority: { reads: 'fail', writes: 'fail' } },
  }),
  assessment: ({ kind, module }) => ({
    pros: [
      tradeOffs[kind]?.pro ?? 'Each consumer group reads at its own pace, and can replay within the retention.',
      'Events with one key stay in order, while throughput grows with the partitions.',
    ],
    cons: [
      tradeOffs[kind]?.con ?? 'Publishing cannot commit with a database transaction, unless you add an outbox.',
      'Delivery is at least once, so handlers must be idempotent.',
      'A slow event delays every key in its partition.',
    ],
    reads: 'Each log partition is assigned to one consumer in the group, which commits its offset after processing.',
    writes: `\`${module}.publish/2\` hashes the key to a partition, and waits for the brokers’ acknowledgement.`,
    quorum:
      'The application nodes need no quorum. In Kafka, three replicas with `min.insync.replicas=2` keep accepting writes after one broker is lost.',
    failures: [
      {
        when: 'A consumer crashes',
        result: 'Its partitions are reassigned after the session timeout, and events after its last committed offset are processed again.',
      },
      { when: 'A broker fails', result: 'An in-sync replica takes over its partitions. Retried publishes can be stored twice.' },
      { when: 'A consumer lags beyond the retention', result: 'The events that it has not read are deleted.' },
    ],
    splitBrain:
      'With `unclean.leader.election.enable=false`, only an in-sync replica becomes leader. Kafka rejects an evicted consumer’s offset commits, but not its side effects.',
    detection: 'Publishing returns an error or times out, and the group rebalances when a consumer’s heartbeats stop.',
    migration: [
      'Create the topics, and start the consumers before the first publish.',
      'Switch the producers over after the old path has drained, or events with one key can overtake each other.',
    ],
    testing: [
      'Kill a consumer between the work and the offset commit: the event is delivered again, and its effect happens once.',
      'Cut a consumer off from the brokers under load: another takes its partitions, and every acknowledged event is processed.',
    ],
    staging:
      'In staging, cut a node off with `iptables -I OUTPUT -d BROKER_IP -j DROP` for each broker, and heal with `-D` in place of `-I`. A proxy is bypassed: clients connect to the addresses that the brokers advertise.',
    monitoring: [
      { signal: '`LAG` in `kafka-consumer-groups.sh --describe`', alert: 'It grows for 10 minutes on any partition.' },
      { signal: 'The brokers’ `UnderMinIsrPartitionCount`', alert: 'Above 0: those partitions reject writes.' },
      { signal: 'Events in the dead-letter topic', alert: 'Any new one: it was skipped, and needs a fix or a replay.' },
    ],
    rollback: [
      'Stop publishing, let the lag reach zero, then resume on the old path.',
      'Published events cannot be withdrawn, and deleting a topic removes its history.',
    ],
  }),
};

const tradeOffs: Partial<Record<KindId, { readonly pro: string; readonly con: string }>> = {
  entity: {
    pro: 'The consumer group assigns the owners, and a new owner rebuilds the state by replay.',
    con: 'A rebalance pauses the processes that move until their state is rebuilt.',
  },
  lock: {
    pro: 'Commands for one key run one after another, so no caller waits for a lock.',
    con: 'The caller gets no result: it learns only that its command was stored.',
  },
  job: {
    pro: 'A backlog waits on the brokers, and adds no load to the database.',
    con: 'There are no schedules, priorities or per-job retries.',
  },
  'last-seen': {
    pro: 'The history of each device is kept for the retention, and compaction can keep its latest report.',
    con: 'A log has no lookup by key: a consumer must maintain the table of latest values.',
  },
  measurements: {
    pro: 'The brokers absorb bursts while the database is slow or down.',
    con: 'A log cannot be queried: a consumer must load the rows into a database.',
  },
  messaging: {
    pro: 'Delivery, search and push notifications can each consume the same messages.',
    con: 'A log has no per-user history or read state: those need a database.',
  },
};
