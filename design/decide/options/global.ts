import { fullMeshLimit } from '../../../core/libraries/erlang';
import { global as library } from '../../../core/libraries/global';
import { highlander } from '../../../core/libraries/highlander';
import type { Assessment, NamedUse, Use } from '../assessment';
import { bothSidesWrite, connectedNodes, mailboxOf, nodedownDelay, onOneNode, withPeers } from '../in-cluster';
import type { Option } from '../option';
import type { Guarantee } from '../types';

export const global: Option = {
  name: ':global',
  sentence: (it) => `Let a \`:global\` name decide which node runs ${it}: the one that registers it is active, and the others stand by.`,
  decides: 'each-side',
  connected: 'trusted',
  keeps: 'memory',
  far: 'Each registration locks the nodes of every region.',
  most: {
    nodes: [fullMeshLimit, 'each registration locks every node'],
    count: [1_000, 'each registration locks every node'],
    writesPerSecond: [100, 'each registration locks every node'],
  },
  least: { nodes: [2, 'on one node a local `Registry` is enough'] },
  partition: { ...highlander.partition, heal: 'The resolver keeps one. The other stands by, and their state is not merged.' },
  steps: [
    'Register the name at startup, with a conflict resolver. For a third-party child, use Highlander.',
    'Reconnect the nodes after a partition, for example with libcluster: `:global` does not.',
    'Make the work idempotent: each side of a partition runs it.',
  ],
  watch: [
    'Each side of a partition has its own holder: never use it for work that must not happen twice.',
    'When the sides reconnect, nothing reconciles what the two holders did.',
    '`:global` has caused outages in clusters of 60 or more nodes.',
  ],
  references: [...library.references, ...highlander.references],
  guarantee,
  assessment,
};

function guarantee({ kind, answers }: Use): Guarantee {
  const isLock = kind === 'lock';
  if (answers.nodes === 1) return onOneNode(`${isLock ? 'Locking' : 'Registration'} is a call to a local process.`);
  return {
    cap: 'AP',
    consistency: 'none',
    scope: isLock
      ? 'The lock is exclusive only among connected nodes. There is no quorum and no fencing token.'
      : 'A name is unique only among connected nodes. Duplicate names are resolved on reconnect, but the processes’ state never converges.',
    partitionCost: isLock
      ? 'Both sides grant the same lock, once they consider each other down. Until then, locking blocks.'
      : 'Each side runs its own active process once it considers the other down, so work is done twice.',
    latency: isLock
      ? 'Taking and releasing a lock each wait for every node, and a contended lock retries after a random sleep.'
      : 'Lookups are local. Each registration takes a cluster-wide lock and waits for every node.',
    sides: bothSidesWrite,
  };
}

function assessment(use: NamedUse): Assessment {
  return {
    quorum: 'None: `:global` asks only the nodes that are connected, however few.',
    detection: `\`:global\` reacts only to lost connections. ${nodedownDelay}`,
    ...(use.kind === 'lock' ? asLock(use) : use.kind === 'entity' ? asRegistry(use) : asName(use)),
  };
}

type Specific = Omit<Assessment, 'quorum' | 'detection'>;

function asLock({ module, answers }: NamedUse): Specific {
  return {
    pros: ['It ships with OTP, and needs no database or disk.', 'A lock is released when its holder exits, so there is no lease to renew.'],
    cons: [
      'A holder that is cut off is not told, and keeps working while another node takes the lock.',
      'Every lock involves every node, and waiters are not served in order.',
    ],
    reads: 'None: the lock holds no data.',
    writes: `\`${module}.run/2\` sets the lock on all connected nodes, and returns \`{:error, :busy}\` after three retries.`,
    failures: [
      { when: 'The holder crashes', result: 'The lock is released, and its half-finished work is not rolled back.' },
      ...withPeers(answers, { when: 'Any node hangs', result: 'Locking blocks on all nodes until that node is declared down.' }),
    ],
    splitBrain: 'Not prevented or detected. Protect the data itself with a unique constraint or a version.',
    migration: ['The old lock and this one do not exclude each other: take both until every node runs the new code.'],
    testing: [
      'Call `run/2` for one key from two processes: the two functions never overlap.',
      'Disconnect the holder’s node and call `run/2` on another: both run at once. Check that the data survives that.',
    ],
    monitoring: [
      {
        signal: 'Time to acquire, and the rate of `{:error, :busy}`',
        alert: 'The 99th percentile exceeds one second, or more than 1% are busy.',
      },
      mailboxOf('`:global_name_server`'),
      ...withPeers(answers, connectedNodes),
    ],
    rollback: ['Deploy a release that takes both locks, then one that takes only the previous lock. `:global` stores nothing to clean up.'],
  };
}

function asRegistry({ answers }: NamedUse): Specific {
  return {
    pros: [
      'It ships with OTP, and needs no dependency, database or disk.',
      'Registration is synchronous: once a process has started, every connected node finds it.',
    ],
    cons: [
      'Every start takes a cluster-wide lock, so it suits hundreds of processes and not many thousands.',
      'After a partition, one of two processes with the same id is killed with its state.',
    ],
    reads: 'A lookup reads the local name table, and the call then goes to the process’s node.',
    writes: 'A start registers the id on all connected nodes before it returns.',
    failures: [
      { when: 'A node stops', result: 'Its processes and their state are lost. The next call for an id starts a new one.' },
      ...withPeers(answers, { when: 'Any node hangs', result: 'No process can start anywhere until that node is declared down.' }),
    ],
    splitBrain: 'Not prevented: each side starts its own process for an id. On reconnect, `:global` kills one of the two.',
    migration: ['Nodes with the old code do not see the new names: expect two processes for an id during the rollout.'],
    testing: [
      'Call one id from two nodes at once: both calls reach the same process.',
      'Cut a node off and call the same id on both sides: two processes run. After healing, one remains.',
    ],
    monitoring: [
      { signal: 'Registered names: `length(:global.registered_names())`', alert: 'Above 1,000: move to `:syn` or a hash ring.' },
      mailboxOf('`:global_name_server`'),
      ...withPeers(answers, connectedNodes),
    ],
    rollback: ['Switch the callers back to the previous registry, then stop the processes. Their state is not carried over.'],
  };
}

function asName({ kind, module, answers }: NamedUse): Specific {
  return {
    pros: [
      'It ships with OTP, and needs no database, disk or stable node names.',
      'Standbys monitor the active process, so one takes over as soon as it exits.',
    ],
    cons: [
      'A partition, or a node that boots before it connects, produces two active processes, with no fencing token to tell them apart.',
      kind === 'job'
        ? 'Nothing records the runs: one that is due during a failover can be skipped or repeated, and none is retried.'
        : 'The new holder starts without the old one’s state.',
      'One unresponsive node blocks all registrations until it is declared down.',
    ],
    reads: '`:global.whereis_name/1` reads the local name table.',
    writes: '`:global.register_name/3` updates the table on all connected nodes before it returns.',
    failures:
      answers.nodes === 1
        ? [{ when: 'The node stops', result: 'Nothing runs until it is back.' }]
        : [
            { when: 'The active node’s VM exits', result: 'Its connections close, and a standby registers the name at once.' },
            { when: 'The active node loses power or hangs', result: 'Nothing runs for about a minute, until the others declare it down.' },
          ],
    splitBrain: `Not prevented. On reconnect, \`${module}.resolve/3\` keeps the process on the node whose name sorts first, and tells the other to stand by.`,
    migration: [
      'During the rollout, old nodes do not know the name and keep doing the work: disable it there first, or accept duplicates.',
    ],
    testing: [
      'Stop the active node of three: exactly one of the others becomes active.',
      'Cut the active node off: both sides become active, and doing the work twice causes no damage. After healing, one remains.',
    ],
    monitoring: [
      {
        signal: `Holder: \`:global.whereis_name(${module})\` on each node`,
        alert: '`:undefined`, or different between nodes, for two minutes.',
      },
      { signal: 'The “also runs on” warning in the log', alert: 'Any outside a deploy: two processes were active.' },
      ...withPeers(answers, connectedNodes),
    ],
    rollback: [
      `Remove \`${module}\` from the supervision tree on all nodes, then enable the previous mechanism. The name disappears with the process; work done twice stays done.`,
    ],
  };
}
