import { fullMeshEnd } from '../../../core/libraries/erlang';
import type { Assessment, NamedUse, Use } from '../assessment';
import { bothSidesWrite, connectedNodes, mailboxOf, nodedownDelay, onOneNode, withPeers } from '../in-cluster';
import type { Option } from '../option';
import type { Guarantee } from '../types';

export const ringCopies: Option = {
  name: 'Hash ring with replicas',
  sentence: (it) => `Keep ${it} in memory, with each key replicated on up to three nodes that a hash ring chooses.`,
  decides: 'each-side',
  connected: 'trusted',
  keeps: 'copies',
  most: { nodes: [fullMeshEnd, 'each node holds a connection to every other'] },
  least: { nodes: [4, 'so few nodes can each hold everything'] },
  partition: {
    majority: 'Each side continues with the replicas that it has, and creates new ones.',
    minority: 'The same.',
    heal: 'For each key the higher version wins. The other side’s writes are lost, unless you merge them.',
  },
  steps: [
    'Rank the nodes by the hash of key and node: the first three, or all if there are fewer, hold the key.',
    'Write on the first, which sends the new version to the others before it replies.',
    'When nodes join or leave, hand each replica off to the key’s new owners.',
  ],
  watch: [
    'Replace one node at a time, and wait for the handoff: three that stop together lose the keys they share.',
    'Place the replicas of a key in different zones.',
    'Searching or counting means asking every node.',
  ],
  references: ['https://www.allthingsdistributed.com/files/amazon-dynamo-sosp2007.pdf', 'https://github.com/riak-core-lite/riak_core_lite'],
  guarantee,
  assessment: (use) => (use.kind === 'files' ? forFiles(use) : forValues(use)),
};

function guarantee({ kind, answers }: Use): Guarantee {
  const isFiles = kind === 'files';
  if (answers.nodes === 1) return onOneNode(`Reads and writes use the local ${isFiles ? 'disk' : 'memory'}.`);
  return {
    cap: 'AP',
    consistency: 'eventual',
    scope: isFiles
      ? 'Files that are written once under a unique key never conflict. A new file can be missing on a replica until it is repaired.'
      : 'Replicas converge on the highest version, a form of last-write-wins. There is no quorum, so acknowledged writes can be lost.',
    partitionCost: isFiles
      ? 'Both sides accept uploads. A file whose replicas are all on the other side cannot be read.'
      : 'Both sides keep writing, and one side’s changes to a key are discarded. A key with no replica on a side reads as missing there.',
    latency: isFiles
      ? 'An upload waits for the slowest replica’s disk. A download needs one replica.'
      : 'A read waits for the slowest replica. A write goes to the first owner, which reads the replicas and then writes them.',
    sides: bothSidesWrite,
  };
}

function forValues({ kind, it, module, answers }: NamedUse): Assessment {
  const { nodes = 3 } = answers;
  return {
    pros: [
      nodes === 1
        ? 'The same code starts replicating when a second node joins.'
        : 'Values survive the loss of a node, and a deploy of one node at a time, without a database or disk.',
      'A key has at most three replicas, so beyond three nodes capacity grows with the cluster.',
    ],
    cons: [
      kind === 'last-seen'
        ? 'The version counts updates, not time: after a partition the side with more reports wins, even if they are older.'
        : 'A version counter cannot detect concurrent writes. Keeping both needs vector clocks and a merge function.',
      ...(kind === 'entity' ? ['It replicates values only: the processes that use them are yours to start and route to.'] : []),
      'There is no read repair: a replica that missed a write stays stale until the next write or membership change. To add it, write the newest version back on read.',
      'Placement ignores zones, so one outage can take all replicas of a key.',
    ],
    reads: `\`${module}.get/1\` asks all of the key’s replicas, and returns the highest version among the replies.`,
    writes: `\`${module}.update/2\` runs on the key’s first owner, one at a time, and sends the result to every replica.`,
    quorum: 'None: one reply is enough for a read or a write, so the two need not overlap.',
    failures:
      nodes === 1
        ? [{ when: 'The node restarts', result: 'Everything is lost: there is no second replica.' }]
        : [
            {
              when: 'A node crashes',
              result:
                'Writes to the keys that it owned first fail until it is declared down. The remaining replicas then hand off to the new owners.',
            },
            {
              when: 'All replicas of a key stop before a handoff',
              result: 'The value is lost, and `get/1` returns `nil` as if it had never been written.',
            },
          ],
    splitBrain: 'Not prevented. On healing, the higher version of each key wins, and equal versions are decided by comparing the values.',
    detection: `Owners are computed from \`Node.list/0\`. ${nodedownDelay}`,
    migration: [`Start \`${module}\` on every connected node, then load ${it} with \`update/2\`, keeping any value that is already there.`],
    testing: [
      'On four nodes, write 10,000 keys and replace the nodes one at a time, waiting for each handoff: every key is still readable.',
      'Cut the cluster in two, and update one key twice on one side and then once on the other, from the same version. After healing, the earlier two updates win.',
    ],
    monitoring: [
      {
        signal: 'Replication: sample keys, and compare their versions on the nodes that `owners/1` returns',
        alert: 'A replica is missing or behind for five minutes.',
      },
      mailboxOf(`\`${module}\``),
      ...withPeers(answers, connectedNodes),
    ],
    rollback: [
      'Pause writes, collect the replicas from every node, and load the highest version of each key into the previous store before you deploy.',
      'Values are gone once their last replica stops, and so are writes that lost a conflict.',
    ],
  };
}

function forFiles({ answers }: NamedUse): Assessment {
  return {
    pros: [
      'It needs no object store, so it works in a product that others install.',
      'Immutable files need no conflict resolution: any replica with the right checksum is current.',
    ],
    cons: [
      'You build the storage system: transfer, checksums, repair, rebalancing and backups.',
      'Three replicas take three times the disk space, and all downloads pass through your nodes.',
      'A delete needs a tombstone, or a returning replica restores the file.',
    ],
    reads: 'From the first owner that has the file. Add read repair: copy it to any owner that lacks it or fails the checksum.',
    writes: 'To each owner’s disk under a new key, outside the distribution connection, which large transfers would congest.',
    quorum: 'No vote is needed. Acknowledge an upload only after two disks have it, if it must survive the loss of one.',
    failures: [
      answers.nodes === 1
        ? { when: 'The disk fails', result: 'Every file is lost, unless you have a backup.' }
        : {
            when: 'A disk fails',
            result: 'The other replicas serve its files, with less redundancy until your repair job has copied them.',
          },
    ],
    splitBrain: 'Uploads on the two sides have different keys, so healing only copies each file to its owners.',
    detection: `Transfers to an owner time out. ${nodedownDelay}`,
    migration: [
      'Copy existing files to their owners and verify the checksums. Fall back to the old location on a miss until the copy is complete.',
    ],
    testing: [
      'Erase one node’s disk in a cluster of four: every file is still served, and repair restores three replicas.',
      'Cut the cluster in two and upload on both sides. After healing, every node serves both files.',
    ],
    monitoring: [
      { signal: 'Missing or corrupt replicas, from a periodic checksum scan', alert: 'Any for more than an hour.' },
      { signal: 'Disk usage: `:disksup.get_disk_data/0`', alert: 'Above 70%: repair needs room for a lost node’s files.' },
    ],
    rollback: [
      'Copy files uploaded since the switch to the previous store, verify the checksums, and switch back. Erase the disks only after that.',
    ],
  };
}
