import { deltaCrdt as library } from '../../../core/libraries/delta-crdt';
import type { Assessment, NamedUse, Use } from '../assessment';
import type { KindId } from '../ids';
import { bothSidesWrite, connectedNodes, mailboxOf, nodedownDelay, onOneNode, withPeers } from '../in-cluster';
import type { Option } from '../option';
import type { Guarantee } from '../types';

export const deltaCrdt: Option = {
  name: 'CRDT with delta_crdt',
  sentence: (it) => `Keep ${it} in a \`DeltaCrdt.AWLWWMap\` on every node: each writes to its own replica, and the replicas merge.`,
  decides: 'each-side',
  connected: 'trusted',
  keeps: 'copies',
  late: ['seconds', 'Other nodes see a change a few hundred milliseconds later.'],
  far: 'Every write is replicated to every region, over the least reliable links.',
  most: {
    nodes: [20, 'every write is sent to every node'],
    count: [100_000, 'each node holds and compares all of them'],
    writesPerSecond: [1_000, 'one process on each node merges every node’s changes'],
    gigabytes: [1, 'each node holds all of it in memory'],
  },
  partition: library.partition,
  steps: [
    'Start it with `max_sync_size: :infinite`: with the default of 200, nodes that differ in more keys can delete the rest.',
    'Choose keys that two writers rarely share: `{user, item}` for a set, `{counter, replica}` for a number.',
    'Call `DeltaCrdt.set_neighbours/2` on every node with all others, again after each `:nodeup`.',
  ],
  watch: [
    'Of two concurrent writes to one key, the one made at the higher VM uptime wins, even if it was earlier.',
    'Restarting all nodes at once loses everything: persist a copy, or deploy one node at a time.',
    '`set_neighbours/2` is one-way and replaces the list: an omitted node receives nothing from this one.',
    'Monitor the CRDT process’s mailbox: it merges the changes of all nodes.',
  ],
  references: library.references,
  guarantee,
  assessment,
};

/** What merging means for a kind. */
interface Merge {
  /** What goes wrong in a partition, for the first screen. */
  readonly cost?: string;
  readonly pro?: string;
  readonly con: string;
}

const lostWrite = 'Both sides accept writes and read stale data. Of two concurrent writes to one key, one is silently dropped.';

const merges: Partial<Record<KindId, Merge>> = {
  cart: {
    cost: 'Both sides keep taking changes. Afterwards a removed item can reappear, and of two quantities for one item, one is kept.',
    pro: 'With a key per item the cart behaves as an OR-Set (observed-remove set): items added on different devices are all kept.',
    con: 'It cannot enforce a rule across nodes: stock, prices and a single checkout need a consistent store.',
  },
  counter: {
    cost: 'Both sides keep counting, and each total lacks the other side’s new counts until the partition heals.',
    pro: 'Each replica keeps a G-Counter for increments and one for decrements, which makes a PN-Counter: concurrent changes all count.',
    con: 'One process on each node takes all its increments, and every restart adds a replica whose entries are never removed.',
  },
  'rate-limit': {
    cost: 'Each side counts only its own new requests, so a client can use the remaining limit once per side.',
    pro: 'A key per client, window and replica makes a G-Counter: concurrent requests all count.',
    con: 'Counts arrive a sync interval late, so a burst passes the limit. You write the counter and delete old windows.',
  },
  inventory: {
    cost: 'Both sides keep selling from the same stock, so the last item can be sold twice.',
    con: 'A merge cannot keep stock above zero: two nodes can sell the last item, even without a partition.',
  },
  money: {
    cost: 'Both sides keep accepting payments, so the same balance can be spent twice.',
    con: 'There are no transactions: a merge can overdraw an account or keep half of a transfer.',
  },
  document: { con: 'It has no text type: of two concurrent edits to one value, a whole edit is dropped.' },
  session: {
    cost: 'Logins and logouts do not cross the partition: a revoked session stays valid on the other side.',
    con: 'An add wins over a concurrent remove, so refreshing a session on one node can undo a logout on another.',
  },
  presence: {
    cost: 'Each side keeps listing the other side’s users as they were when the partition began.',
    con: 'Entries are not tied to processes: users of a crashed node stay online until your code removes them.',
  },
  entity: { con: 'It replicates state only: nothing starts a process elsewhere or stops two nodes from running the same id.' },
  cache: { con: 'There is no size limit, and an add wins over a concurrent remove, so a fill can undo an invalidation.' },
  'last-seen': {
    con: 'Concurrent reports for one key are resolved by node uptime, not by age: put the device’s sequence number in the key, read the highest and delete the rest.',
  },
  measurements: {
    cost: 'Both sides keep adding rows, and each lacks the other’s new rows until the partition heals.',
    con: 'Rows accumulate in every node’s memory, and there are no aggregate queries.',
  },
  messaging: {
    cost: 'Both sides keep accepting messages, which reach the other side only after the partition heals.',
    con: 'Messages have no order across nodes, and accumulate in every node’s memory.',
  },
};

function guarantee({ kind, answers }: Use): Guarantee {
  if (answers.nodes === 1) return onOneNode('Reads come from ETS, and a write is a call to one local process.');
  return {
    cap: 'AP',
    consistency: 'eventual',
    scope: answers.offline
      ? 'Replicas on the nodes converge once they reconnect. An offline client is not a replica: it must queue its changes and resend them.'
      : 'Replicas converge once they have exchanged their changes. Until then, a read on another node can miss an acknowledged write.',
    partitionCost: merges[kind]?.cost ?? lostWrite,
    latency:
      'Reads and writes are local, with no network round trip. Other nodes see a change after the next sync, every 200 ms by default.',
    sides: bothSidesWrite,
  };
}

function assessment(use: NamedUse): Assessment {
  const { kind, module, answers } = use;
  const { pro, con } = merges[kind] ?? {
    con: 'Last-write-wins per key: a concurrent update is dropped without an error, and there is no compare-and-set.',
  };
  const isCounter = kind === 'counter';
  const counts = isCounter || kind === 'rate-limit';
  return {
    pros: [
      ...(pro ? [pro] : []),
      'Every node accepts reads and writes without a quorum, including one that is cut off from all others.',
      'Replicas merge automatically after a partition, with no leader to elect and no node to restart.',
    ],
    cons: [
      con,
      ...(answers.offline ? ['It runs only on BEAM nodes: a browser or mobile app needs its own queue of offline changes.'] : []),
      'Every node holds all entries and their causal metadata in memory, and nothing is written to disk.',
      'A request that reaches another node may not see the previous request’s write, unless sessions are sticky.',
    ],
    reads: `\`${module}.${isCounter ? 'total' : 'items'}/1\` reads this node’s copy from ETS.`,
    writes: `\`${module}.${isCounter ? 'add/2` returns' : 'put/3` and `delete/2` return'} once the local replica has the change, before any other node does.`,
    quorum: 'None: each replica accepts writes alone, and one surviving node keeps everything that was synced to it.',
    failures:
      answers.nodes === 1
        ? [{ when: 'The node restarts', result: 'Everything is lost, on every deploy too: there is no second replica to restore from.' }]
        : [
            {
              when: 'A node crashes',
              result:
                'The others continue. Writes that it had not yet synced are lost: normally a fraction of a second, in a partition all since the cut.',
            },
            {
              when: 'A node restarts or joins',
              result: `It starts empty and copies the map from its neighbours. ${isCounter ? 'Its totals are incomplete' : '`ready?/0` is false'} until then.`,
            },
            {
              when: 'All nodes stop at once',
              result:
                'Everything is lost. To persist it, add a `DeltaCrdt.Storage` module, and fill the ETS copy from `DeltaCrdt.to_map/1` at start.',
            },
          ],
    splitBrain: counts
      ? 'Allowed. Each replica writes only its own keys, so the merge loses no count.'
      : 'Allowed, then merged key by key. A remove deletes only the writes it has seen, so a concurrent add wins. Two concurrent values for one key are resolved by last-write-wins.',
    detection: `delta_crdt reports no partition: watch node connections. ${nodedownDelay}`,
    ignoresSkew: !['cart', 'session', 'cache', 'presence', 'rate-limit'].includes(kind),
    clocks: counts
      ? 'The merge does not depend on clocks, because no key has two writers.'
      : `The last-write-wins timestamp is \`System.monotonic_time/1\`, which is not comparable across nodes: in practice the write made at the higher VM uptime wins, and NTP does not change that.${kind === 'cart' ? ' Only the expiry of abandoned carts uses the wall clock.' : ''}`,
    ...plan(use),
    monitoring: [
      {
        signal: 'Replication lag: let each node change a key of its own every five seconds, and the others time its last change',
        alert: 'Older than 30 seconds for a running node.',
      },
      mailboxOf(`\`${module}.Map\``),
      {
        signal: `Entries: \`:ets.info(${module}.Copy, :size)\``,
        alert: 'Above 100,000, or more than 1% apart between nodes for five minutes.',
      },
      ...withPeers(answers, connectedNodes),
    ],
  };
}

function plan({ kind, it, module, answers }: NamedUse): Pick<Assessment, 'migration' | 'testing' | 'rollback'> {
  const restart =
    answers.nodes === 1
      ? 'Restart the only node: every entry is gone, and callers must cope with that.'
      : `Restart the nodes one at a time, waiting for ${kind === 'counter' ? 'the replicas' : '`ready?/0` and for the last writes'} to sync: every entry is still there.`;
  if (kind === 'cart') {
    return {
      migration: [
        `Import each existing cart once with \`${module}.put/3\`, on its owner’s next request, and mark it as imported: a second import would bring back removed items.`,
        'Keep writing to the old store until the carts have survived a rolling deploy.',
      ],
      testing: [
        'Cut one node off. Add a different item to one cart on each side; remove a third item on one side and change its quantity on the other. After healing, every node has all three.',
        answers.offline
          ? 'Queue changes in an offline client and send the queue twice: the cart is the same as after sending it once, because `put/3` sets a quantity instead of adding to it.'
          : 'Check out one cart on both sides of a partition: the store that takes orders must accept their idempotency key only once.',
        restart,
      ],
      rollback: [
        'While the old store still receives every write, switch reads back to it.',
        `After that, stop cart changes and export \`DeltaCrdt.to_map(${module}.Map)\` from a synced node before you deploy. Once the last replica stops, the carts cannot be recovered.`,
      ],
    };
  }
  const counts = kind === 'counter' || kind === 'rate-limit';
  const disposable = kind === 'cache' || kind === 'rate-limit' || kind === 'presence';
  const conflict =
    kind === 'inventory' || kind === 'money'
      ? `Cut one node off and spend the last ${kind === 'money' ? 'of a balance' : 'item'} on both sides: both succeed. Do not ship unless the business can compensate for that.`
      : 'Cut one node off, and write different keys and one shared key on both sides. After healing, every node has all keys and the same value for the shared one.';
  return {
    migration: disposable
      ? []
      : [
          counts
            ? `Import each existing total with \`${module}.add/2\`, once and on one node: a second import doubles it.`
            : `Load ${it} on one node with \`${module}.put/3\` before writes switch over: a later import overwrites newer values.`,
        ],
    testing: [counts ? 'Cut one node off and count 100 on each side: after healing, every node sums to 200.' : conflict, restart],
    rollback: disposable
      ? [`Switch callers back, then remove \`${module}\` from the supervision tree. The entries are discarded with the last replica.`]
      : [
          `Pause writes, wait for the replicas to sync, and export \`DeltaCrdt.to_map(${module}.Map)\` to the previous store before you deploy.`,
          'Nothing can be recovered once the last replica stops, and neither can values that a merge dropped.',
        ],
  };
}
