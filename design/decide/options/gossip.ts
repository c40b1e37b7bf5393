import type { Assessment, NamedUse, Use } from '../assessment';
import { bothSidesWrite, connectedNodes, mailboxOf, nodedownDelay, onOneNode, withPeers } from '../in-cluster';
import type { Option } from '../option';
import type { Guarantee } from '../types';

export const gossip: Option = {
  name: 'Gossip with one writer per entry',
  sentence: (it) => `Let each node write only its own part of ${it}, and broadcast it: each change at once, everything periodically.`,
  decides: 'each-side',
  connected: 'any',
  keeps: 'shared',
  late: ['seconds', 'Other nodes can see a change seconds later.'],
  most: {
    writesPerSecond: [10_000, 'every change is sent to every node'],
    count: [1_000_000, 'every node holds every entry'],
    gigabytes: [16, 'each node holds all of it in memory'],
  },
  partition: {
    majority: 'Each side keeps the entries of the nodes that it reaches.',
    minority: 'The same.',
    heal: 'Each node resends all of its entries.',
  },
  steps: [
    'Give each entry one writer: the node that has the queue, the tenant or the connection.',
    'Send each change at once, and all entries in batches every 30 seconds: that repairs lost messages.',
    'Drop a node’s entries on `:nodedown`.',
  ],
  watch: [
    'A route may be stale: the target must reject what it no longer has, and the caller looks it up again.',
    'A full mesh suits up to about 50 nodes: above that, forward messages with Partisan.',
    'An entry with two writers needs an arbiter: keep those few in a database or a Raft group.',
  ],
  references: ['https://github.com/lasp-lang/partisan'],
  guarantee,
  assessment,
};

function guarantee({ answers }: Use): Guarantee {
  if (answers.nodes === 1) return onOneNode('Lookups are ETS reads, and a write is a call to one local process.');
  return {
    cap: 'AP',
    consistency: 'eventual',
    scope: 'Each entry has one writer, so copies converge without conflicts. Nothing stops two nodes from announcing the same key.',
    partitionCost: 'Each side drops the other’s entries once it notices the partition, so whatever is over there looks absent.',
    latency: 'Reads and writes are local. A change reaches other nodes in one message, or within 30 seconds if that is lost.',
    sides: bothSidesWrite,
  };
}

function assessment({ module, answers }: NamedUse): Assessment {
  return {
    pros: [
      'Lookups never leave the node, and writes need no leader or quorum.',
      'A periodic full resend (anti-entropy) repairs lost messages, and a dead node’s entries disappear with it.',
    ],
    cons: [
      'It cannot enforce uniqueness, or hold an entry that must outlive its node.',
      'Every node resends all its entries to every other node each 30 seconds, even when nothing changed.',
      ...(answers.network === 'open'
        ? ['The generated code uses distributed Erlang, which trusts every peer: on this network, port it to Partisan with TLS.']
        : []),
    ],
    reads: `\`${module}.lookup/1\` reads local ETS, and returns every connected node that announces the key.`,
    writes: `\`${module}.put/2\` updates this node’s entry, and casts it to the others without an acknowledgement.`,
    quorum: 'None: each node is the authority for its own entries.',
    failures: [
      ...withPeers(answers, { when: 'A node crashes', result: 'Lookups still return it until it is declared down.' }),
      { when: 'The table’s process or its node restarts', result: 'That node’s own entries are lost: your code must announce them again.' },
    ],
    splitBrain:
      'Entries are keyed by node, so they never overwrite each other. If both sides announced a key, `lookup/1` returns both, and the caller must choose.',
    detection: `Each node subscribes with \`:net_kernel.monitor_nodes/1\`. ${nodedownDelay}`,
    migration: ['Let every node announce what it already has, while lookups still use the old table. Switch them when the two agree.'],
    testing: [
      'Cut one node off, and add and delete entries on both sides. After healing, every node returns the same entries, without the deleted ones.',
      'Kill the table’s process on one node: within 30 seconds it has the other nodes’ entries again.',
    ],
    monitoring: [
      { signal: 'Stale routes: requests that the target node rejects', alert: 'Above 1% for a minute, outside a deploy.' },
      mailboxOf(`\`${module}\``),
      ...withPeers(answers, connectedNodes),
    ],
    rollback: [
      `Let each node write its entries to the previous table, switch lookups back, then remove \`${module}\`. It stores nothing on disk.`,
    ],
  };
}
