import type { Assessment, NamedUse, Use } from '../assessment';
import type { KindId } from '../ids';
import { bothSidesWrite, mailboxOf, nodedownDelay, onOneNode } from '../in-cluster';
import type { Option } from '../option';
import type { Guarantee } from '../types';

export const hashRing: Option = {
  name: 'Hash ring',
  sentence: (it) => `Locate ${it} with a hash ring: the hash names the owning node, so no registry has to be replicated.`,
  decides: 'each-side',
  connected: 'trusted',
  keeps: 'memory',
  far: 'Most callers are in another region than the owner: use one ring per region.',
  least: { count: [1_000, 'a registry is simpler for so few'], nodes: [2, 'on one node every process is local'] },
  partition: {
    majority: 'Each node computes an owner among the nodes that it sees, and starts the process there.',
    minority: 'The same, so a key may have a process on each side.',
    heal: 'Both sides compute the same owner again. The other process must notice and stop.',
  },
  steps: [
    'Let each node join a `:pg` group when it is ready. A key belongs to the member with the highest hash of key and node.',
    'Call the owner’s node, which starts the process under a local `Registry` if it is missing.',
    'When a node joins or leaves, stop each process that now belongs elsewhere.',
  ],
  watch: [
    'For a few seconds after each membership change, a key can have two owners: shared storage must reject the older one.',
    'The ring only places processes: persist what must last elsewhere.',
    'Each node that joins or leaves moves processes: a rolling deploy can restart one several times.',
    'A hot key is one process on one node: monitor its mailbox.',
  ],
  references: ['https://en.wikipedia.org/wiki/Rendezvous_hashing', 'https://github.com/discord/ex_hash_ring'],
  guarantee,
  assessment,
};

/** What two owners, and an owner that starts empty, mean for a kind. */
const effects: Partial<Record<KindId, readonly [twoOwners: string, moved: string]>> = {
  cache: [
    'each side loads and invalidates its own copy',
    'A key that moves starts cold, so every deploy sends a wave of misses to the source.',
  ],
  lock: [
    'two nodes can work on the same key at once',
    'It is not mutual exclusion: a key can have two owners during any deploy, and there is no fencing token.',
  ],
  'rate-limit': ['a client gets the full limit on each side', 'A client’s count resets whenever its key moves, as in every deploy.'],
  'last-seen': [
    'each side knows only the reports that it received',
    'When a key moves, the device’s last value is unknown until it reports again.',
  ],
  metadata: ['each side has its own version of an entry', 'An entry that moves is lost until its source registers it again.'],
};

const plain = [
  'an id can run twice, with diverging state',
  'A process that moves loses its state, unless you save and reload it.',
] as const;

/** The function that the generated module has for a kind. */
const functions: Partial<Record<KindId, string>> = { cache: 'get/3', lock: 'run/2', 'rate-limit': 'check/1' };

function guarantee({ kind, answers }: Use): Guarantee {
  if (answers.nodes === 1) return onOneNode('Each request is a call to a local process, which handles one at a time.');
  return {
    cap: 'AP',
    consistency: 'none',
    scope: 'One process orders a key’s requests while all nodes agree on membership. Its state is neither replicated nor merged.',
    partitionCost: `Calls across the cut fail at first. Then both sides pick owners, so ${(effects[kind] ?? plain)[0]}.`,
    latency: `Finding the owner is a local computation. A request costs one ${answers.regions ? 'possibly cross-region ' : ''}round trip, unless the owner is the caller’s node.`,
    sides: bothSidesWrite,
  };
}

function assessment(use: NamedUse): Assessment {
  const { kind, module, answers } = use;
  const isKept = kind === 'entity' && answers.lives === 'always';
  const restart = isKept ? 'within five seconds' : 'on the next call';
  const shared = {
    migration: [
      'Deploy the ring on every node before callers use it, and stop each key’s old process first: the ring does not know about it.',
    ],
    rollback: [
      'Let the processes save what must last, switch callers back, then remove the ring. State that was only in memory cannot be recovered.',
    ],
  };
  const call = `${module}.${functions[kind] ?? 'call/2'}`;
  const idle =
    kind === 'entity' && answers.lives === 'on-demand'
      ? [{ when: 'A process is idle for 30 minutes', result: 'It stops, and its state is lost.' }]
      : [];
  const hottest = mailboxOf('the busiest process');
  if (answers.nodes === 1) {
    return {
      pros: ['The local `Registry` guarantees one process per key.', 'The same code spreads the keys when more nodes join.'],
      cons: [
        'Every deploy or crash loses the state that the processes have not saved.',
        'Once a second node joins, a key can briefly have two processes.',
      ],
      reads: `\`${call}\` asks the key’s local process, and starts it if needed.`,
      writes: 'The same process applies them one at a time, in memory.',
      quorum: 'None: the only node owns every key.',
      failures: [
        { when: 'A process crashes', result: `It starts again ${restart}, with empty state.` },
        { when: 'The node stops', result: 'Nothing runs until it is back.' },
        ...idle,
      ],
      splitBrain:
        'Not possible on one node. A deploy that overlaps the old and new instance runs two nodes, each with its own process for a key.',
      detection: 'There is no partition to detect: probe the node from outside.',
      testing: [
        'Call one new key from 100 processes at once: exactly one process starts.',
        `Kill a process: it runs again ${restart}, with whatever you reload in \`init/1\`.`,
        'Before you add a node, run two and disconnect them: each starts the same key. Check that shared storage survives that.',
      ],
      monitoring: [
        { signal: `Processes: \`Registry.count(${module}.Registry)\``, alert: 'Above 80% of `:erlang.system_info(:process_limit)`.' },
        hottest,
      ],
      ...shared,
    };
  }
  return {
    pros: [
      'Nothing is replicated per key, so capacity grows with the number of nodes.',
      'With rendezvous hashing, a node that joins or leaves moves only its own share of the keys.',
      'It needs only `:pg` and `Registry`, with no dependency or database.',
    ],
    cons: [
      (effects[kind] ?? plain)[1],
      kind === 'entity' && answers.lives === 'pinned'
        ? 'The hash chooses the node, so a process cannot stay with its socket.'
        : 'Placement ignores load: a hot key stays on one process.',
      'Listing or counting keys means asking every node.',
    ],
    reads: `\`${call}\` computes the owner, and calls the key’s process there with \`:erpc\`.`,
    writes:
      'The same process applies them one at a time, in memory. A call that timed out is not retried, because it may have been applied.',
    quorum: 'None: each node computes owners from the `:pg` members that it sees.',
    failures: [
      {
        when: 'A node crashes',
        result: `Calls for its keys fail until it is declared down. They then start on other nodes ${restart}, with empty state.`,
      },
      { when: 'A node joins', result: 'It takes over its share of the keys, and their old processes stop without a handoff.' },
      ...idle,
    ],
    splitBrain: 'Not prevented. After healing, the process on the node that no longer owns the key stops, and its state is discarded.',
    detection: `Unreachable nodes drop out of the \`:pg\` group. ${nodedownDelay}`,
    testing: [
      `Add a node and compare \`${module}.Ring.owner/1\` for 10,000 keys: all nodes agree, and only keys that the new node owns have moved.`,
      'Cut one node off and call the same key on both sides: two processes run. After healing, one remains.',
    ],
    monitoring: [
      {
        signal: `Ring members: \`:pg.get_members(${module}.Ring.Scope, :ready)\` on each node`,
        alert: 'Differs between nodes for a minute.',
      },
      { signal: 'Calls that return `{:error, :unavailable}` or raise an `:erpc` error', alert: 'Above 1% for a minute.' },
      hottest,
    ],
    ...shared,
  };
}
