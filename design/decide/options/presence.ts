import { fullMeshLimit } from '../../../core/libraries/erlang';
import { tracker as library } from '../../../core/libraries/phoenix-pubsub';
import type { Assessment, NamedUse, Use } from '../assessment';
import { bothSidesWrite, connectedNodes, mailboxOf, onOneNode, withPeers } from '../in-cluster';
import type { Option } from '../option';
import type { Guarantee } from '../types';

export const presence: Option = {
  name: 'Phoenix.Presence or Tracker',
  sentence: (it) =>
    `Track ${it} with \`Phoenix.Presence\` or \`Phoenix.Tracker\`: each entry belongs to a process and is removed when it exits.`,
  decides: 'each-side',
  connected: 'trusted',
  keeps: 'memory',
  far: 'Every entry is replicated to every region.',
  most: {
    nodes: [fullMeshLimit, 'every node exchanges heartbeats with every other'],
    count: [50_000, 'every node holds every entry, and teams saw it fail at 80,000'],
    writesPerSecond: [2_000, 'every join and leave is sent to every node'],
    gigabytes: [1, 'every node holds every entry'],
  },
  partition: library.partition,
  steps: [
    'Start `Phoenix.PubSub` with the same `pool_size` on every node, and the presence after it.',
    'Track the process that the entry describes, with a few bytes of metadata.',
    'Send clients diffs, each node only to its own clients.',
  ],
  watch: [
    'A crashed node’s entries remain for 30 s, and in a partition each side lists only itself.',
    'A `handle_diff/2` that writes or broadcasts does so once per node.',
    'In a deploy everybody leaves and rejoins: wait a few seconds before you act on a leave.',
    'If you show only a count, count on each node instead.',
  ],
  references: library.references,
  guarantee,
  assessment,
};

function guarantee({ kind, answers }: Use): Guarantee {
  if (answers.nodes === 1) return onOneNode('Tracking and listing are calls to a local process.');
  return {
    cap: 'AP',
    consistency: 'eventual',
    scope:
      kind === 'entity'
        ? 'The list of processes converges. It is not a unique registry: one id can have several entries.'
        : 'The list is a CRDT in which each node changes only its own entries, so all nodes converge without conflicts.',
    partitionCost: `After 30 seconds, each side reports the other side’s ${kind === 'entity' ? 'processes as gone, although they still run' : 'users as offline, although they are still connected'}.`,
    latency: 'Tracking and listing are local. Other nodes see a change with the next broadcast, every 1.5 seconds by default.',
    sides: bothSidesWrite,
  };
}

function assessment({ kind, module, answers }: NamedUse): Assessment {
  const isEntity = kind === 'entity';
  return {
    pros: [
      'An entry is removed when its process exits, with no expiry job or cleanup code.',
      isEntity
        ? 'Every node can list all processes with their metadata.'
        : 'One user can have an entry per device, and clients receive joins and leaves as diffs.',
      'It ships with Phoenix, and needs no database.',
    ],
    cons: [
      isEntity
        ? 'It only lists processes: it does not start them, restart them or prevent duplicates.'
        : 'It keeps no history: “last seen” needs a store.',
      'Each change goes to every subscriber of the topic, so traffic grows with the square of a topic’s size.',
      'A topic is handled by one tracker process per node, which a wave of reconnects can overload.',
    ],
    reads: `\`${module}.list/1\` reads this node’s replica.`,
    writes: '`track/4` records the entry locally, and the tracker broadcasts deltas over `Phoenix.PubSub`.',
    quorum: 'None: each node is the authority for its own entries.',
    failures: [
      answers.nodes === 1
        ? { when: 'The node restarts', result: 'The list is empty until processes are tracked again.' }
        : { when: 'A node crashes', result: 'Its entries stay listed for about 30 seconds (`down_period`), then appear as leaves.' },
      { when: 'A client loses its network', result: 'Its entry stays until the socket’s heartbeat times out and the process exits.' },
    ],
    splitBrain: 'Each side keeps its own entries. On healing, the trackers exchange state, and the other side’s entries appear as joins.',
    detection: 'Trackers exchange their own heartbeats, and mark a replica down after `down_period`. Set `log_level` to log that.',
    migration: [
      'There is no data to move, but processes on old nodes are not tracked: switch readers only after every node runs the new code.',
    ],
    testing: [
      'Track one key from two processes and stop one: the key stays listed until the second exits.',
      'Cut one node off for a minute: each side lists only its own entries. After healing, both list all of them, and no leave has triggered anything irreversible.',
    ],
    monitoring: [
      mailboxOf(`the tracker shard \`:"Elixir.${module}_shard0"\``),
      {
        signal: 'Entries in the largest topic, from `list/1`',
        alert: answers.nodes === 1 ? 'Approaching 50,000.' : 'Approaching 50,000, or more than 5% apart between nodes for two minutes.',
      },
      ...withPeers(answers, connectedNodes),
    ],
    rollback: [
      `Switch readers and clients away from \`presence_diff\`, stop tracking, then remove \`${module}\`. It stores nothing on disk.`,
    ],
  };
}
