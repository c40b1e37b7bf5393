import { fullMeshEnd } from '../../../core/libraries/erlang';
import { pubsub as library } from '../../../core/libraries/phoenix-pubsub';
import type { Assessment, NamedUse, Use } from '../assessment';
import { bothSidesWrite, connectedNodes, mailboxOf, nodedownDelay, onOneNode, withPeers } from '../in-cluster';
import type { Option } from '../option';
import type { Guarantee } from '../types';

export const pubsub: Option = {
  name: 'Phoenix.PubSub',
  sentence: (it) => `Send ${it} with \`Phoenix.PubSub\` to current subscribers, and store nothing.`,
  decides: 'each-side',
  connected: 'trusted',
  keeps: 'memory',
  far: 'Each message crosses to another region once per node there, and a slow link blocks the senders.',
  most: {
    nodes: [fullMeshEnd, 'every message goes to every node'],
    writesPerSecond: [50_000, 'every message goes to every node'],
  },
  partition: library.partition,
  steps: [
    'Start `Phoenix.PubSub` with the same `pool_size` on every node.',
    'Subscribe first, then load the current state, so that no update is missed.',
    'Reload it after each reconnect.',
  ],
  watch: [
    '`:ok` means sent, not delivered: store what must arrive before you broadcast it.',
    'Messages from two senders may arrive in any order: number them where that matters.',
    'A message that every node produces arrives once per node: send it with `local_broadcast/3`.',
  ],
  references: library.references,
  guarantee,
  assessment: (use) => (use.kind === 'cache' ? asCache(use) : asTransport(use)),
};

function guarantee({ kind, answers }: Use): Guarantee {
  const isAlone = answers.nodes === 1;
  if (kind === 'cache') {
    if (isAlone) return onOneNode('A hit is an ETS read, and a miss waits for the source.');
    return {
      cap: 'AP',
      consistency: 'eventual',
      scope:
        'Copies catch up with the source when they expire or another node loads the key. Until then, nodes can return different values for one key.',
      partitionCost: 'Each side loads its own misses, so the source sees more load. A side that cannot reach the source serves only hits.',
      latency: 'A hit is a local ETS read. A miss waits for the source, but not for the other nodes to store the value.',
      sides: bothSidesWrite,
    };
  }
  return {
    cap: 'neither',
    consistency: 'none',
    scope: 'PubSub is a transport and holds no state. Delivery is at most once, and ordered only per sending process.',
    partitionCost: isAlone
      ? 'One node cannot be partitioned, but a client that is disconnected misses messages.'
      : 'Subscribers on the other side miss every message until it heals, while senders still get `:ok`.',
    latency: isAlone
      ? 'Delivery is a local message send to each subscriber.'
      : 'One network hop to each node, with no acknowledgement to wait for.',
  };
}

/** A full send buffer suspends every process that sends to that node. */
export const busyConnections = {
  signal: 'Blocked senders: `:busy_dist_port` from `:erlang.system_monitor/2`',
  alert: 'Repeated for a minute: a connection cannot keep up.',
} as const;

function asTransport({ kind, module, answers }: NamedUse): Assessment {
  return {
    pros: [
      'It needs no broker or table, and channels and LiveView already use it.',
      'A broadcast crosses the network once per node, however many subscribers are there.',
    ],
    cons: [
      kind === 'events'
        ? 'There is no acknowledgement or replay: a consumer that is restarting misses events for good.'
        : 'There is no history: a user who is offline or reconnecting misses messages.',
      'There is no backpressure from subscribers: a slow one’s mailbox grows without limit.',
      kind === 'events'
        ? 'Every service must join the same Erlang cluster, and a subscriber on each node handles each event once per node.'
        : 'Every message goes to every node, even one without subscribers.',
    ],
    reads: `\`${module}.subscribe/1\` registers the process locally, and messages arrive in its mailbox.`,
    writes: `\`${module}.${kind === 'events' ? 'publish/3' : 'send_all/2'}\` sends to each connected node, which dispatches to its own subscribers.`,
    quorum: 'None: a broadcast goes to whichever nodes are connected.',
    failures: [
      {
        when: 'A subscriber or its node restarts',
        result: 'It misses everything until it subscribes again, and must reload the current state.',
      },
      ...withPeers(answers, {
        when: 'A node stops reading from the network',
        result: 'Once the send buffer is full, broadcasters are suspended until it recovers or is declared down.',
      }),
    ],
    splitBrain:
      'There is no state to diverge, and nothing is replayed. Clients stay connected during a partition between nodes, so reload their state on `:nodeup` too.',
    detection: `PubSub reports nothing: watch node connections, or gaps in sequence numbers. ${nodedownDelay}`,
    migration: ['Deploy subscribers before publishers. While both the old and the new path deliver, deduplicate by message id.'],
    testing: [
      'Broadcast from 100 different processes: a subscriber on every node receives all 100. Losses point to different `pool_size` settings.',
      'Cut a subscriber’s node off, broadcast, and heal: the message never arrives, and reloading brings the subscriber up to date.',
    ],
    monitoring: [
      {
        signal: 'Delivery: each node broadcasts a probe every five seconds, and records the ones it receives',
        alert: 'None from a running node for 30 seconds.',
      },
      mailboxOf('the slowest subscriber'),
      ...withPeers(answers, busyConnections),
    ],
    rollback: ['Move publishers back first, then subscribers. Messages that were missed cannot be replayed.'],
  };
}

function asCache({ module, answers }: NamedUse): Assessment {
  return {
    pros: [
      'One node’s miss fills every connected node’s cache, so an expensive load usually runs once.',
      'Hits come from local memory, and a lost broadcast costs only another miss.',
    ],
    cons: [
      'There is no invalidation: a changed value is served until it expires.',
      'Every node stores every loaded value, including those that it never reads.',
      'A slow load can overwrite a newer value, and gets a fresh expiry.',
    ],
    reads: `\`${module}.get/3\` reads the local Cachex cache, and runs the loader on a miss.`,
    writes: 'The node that loaded a value broadcasts it with its expiry. Changes go to the source, not to the cache.',
    quorum: 'None: the source is authoritative, and every copy is disposable.',
    failures: [
      { when: 'A node restarts', result: 'It starts empty. Earlier broadcasts are not replayed, so it loads each key again.' },
      { when: 'The source is down', result: 'Hits are served until they expire, and misses fail.' },
    ],
    splitBrain:
      'The sides can cache different values for one key. Nothing is merged: the copies expire or are overwritten by the next load.',
    detection: `Only the miss rate shows it, so watch node connections. ${nodedownDelay}`,
    ignoresSkew: true,
    clocks: 'The expiry is sent as a duration, so clock offsets between nodes do not affect it.',
    migration: ['There is no data to move. Enable it for a few keys at a time, so that the source can absorb the cold start.'],
    testing: [
      'Load a key on one node, and wait for the broadcast: another node returns it without calling the loader.',
      'Cut one node off and change the source: each side loads for itself, and both return the new value after the expiry.',
    ],
    monitoring: [
      { signal: 'Miss rate: loader calls per `get/3`', alert: 'Twice the usual rate for ten minutes, outside a deploy.' },
      mailboxOf(`\`${module}\``),
      ...withPeers(answers, connectedNodes),
    ],
    rollback: [
      'Call the loader directly again, after checking that the source can take the full read load. The cache holds nothing that needs exporting.',
    ],
  };
}
