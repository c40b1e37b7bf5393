import type { Assessment, NamedUse } from '../assessment';
import { mailboxOf, nodedownDelay, withPeers } from '../in-cluster';
import type { Option } from '../option';
import type { Guarantee } from '../types';
import { busyConnections } from './pubsub';

export const relay: Option = {
  name: 'Phoenix.PubSub with a relay for each region',
  sentence: (it) => `Send ${it} once to each region, where a relay forwards to the other nodes.`,
  decides: 'each-side',
  connected: 'trusted',
  keeps: 'memory',
  least: { nodes: [30, 'so few nodes can send to each other directly'] },
  partition: {
    majority: 'Each region keeps delivering its own messages.',
    minority: 'The same.',
    heal: 'Messages flow between regions again. Those sent meanwhile are not replayed.',
  },
  steps: [
    'Configure each node’s region, and subdivide a region with more than 50 nodes in the same way.',
    'Send each message to one node per region, chosen by the topic’s hash, to keep a sender’s messages in order.',
    'When a slow region blocks the others, give it separate connections with `:gen_rpc`.',
  ],
  watch: [
    'A relay must not forward to another region: mark relayed messages, or they loop forever.',
    'Drop and count messages for a region that falls behind: an unbounded queue exhausts the relay’s memory.',
    'Clients reload the current state after each reconnect: that repairs lost messages.',
  ],
  references: ['https://www.elixirconf.com/talks/learnings-from-building-a-global-cluster-at-supabase/'],
  guarantee: ({ answers }): Guarantee => ({
    cap: 'neither',
    consistency: 'none',
    scope: 'A relay is a transport and holds no state. Delivery is at most once, ordered per sender and topic while membership is stable.',
    partitionCost:
      answers.nodes === 1
        ? 'One node cannot be partitioned, but a client that is disconnected misses messages.'
        : 'Subscribers on the other side miss every message until it heals, while senders still get `:ok`.',
    latency:
      answers.nodes === 1
        ? 'Each message passes through one local process before it is delivered.'
        : 'Two hops instead of one: to the region’s relay, then to each node there. Nothing waits for an acknowledgement.',
  }),
  assessment,
};

function assessment({ module, answers }: NamedUse): Assessment {
  return {
    pros: [
      'A message crosses to each region once, instead of once per node there.',
      'Subscribers keep using `Phoenix.PubSub.subscribe/2`, and topics spread the relay work over a region’s nodes.',
    ],
    cons: [
      'There is no history or acknowledgement: a user who is offline or reconnecting misses messages.',
      'Each node handles all messages in one process, whose mailbox is unbounded.',
      'It reduces traffic, not connections: the nodes still form a full mesh.',
    ],
    reads: 'Subscribers receive messages from `Phoenix.PubSub.local_broadcast/3` on their own node.',
    writes: `\`${module}.broadcast/2\` casts to one member of each region’s \`:pg\` group, which forwards to the rest.`,
    quorum: 'None: each sender picks a relay from the members that it sees.',
    failures: [
      { when: 'A relay node crashes', result: 'Its whole region misses the topics that it relayed, until it leaves the `:pg` group.' },
      { when: 'A node joins or leaves a region', result: 'Topics move to other relays, so messages in flight can be reordered.' },
    ],
    splitBrain:
      'There is no state to diverge, and nothing is replayed. Clients stay connected during a partition between regions, so reload their state on `:nodeup` too.',
    detection: `An unreachable region disappears from \`:pg.which_groups/1\`. ${nodedownDelay}`,
    migration: [
      `Start \`${module}\` on every node before any publisher uses it: a node without it receives no relayed messages. Then switch publishers topic by topic.`,
    ],
    testing: [
      'With two regions of two nodes, broadcast numbered messages from one process: every subscriber receives each once, in order.',
      'Cut the link between the regions: delivery continues within each. After healing, new messages cross again and missed ones do not.',
    ],
    monitoring: [
      mailboxOf(`\`${module}\``),
      { signal: `Regions: \`:pg.which_groups(${module}.Scope)\` on each node`, alert: 'One is missing for a minute.' },
      ...withPeers(answers, busyConnections),
    ],
    rollback: [
      'Switch publishers back to `Phoenix.PubSub.broadcast/3`, if the links between regions can carry one copy per node. Remove the relays last.',
    ],
  };
}
