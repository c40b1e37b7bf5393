import type { Assessment, NamedUse, Use } from '../assessment';
import { bothSidesWrite, nodedownDelay, onOneNode, withPeers } from '../in-cluster';
import type { Option } from '../option';
import type { Guarantee } from '../types';

export const mria: Option = {
  name: 'A copy on every node, with Mria',
  sentence: (it) => `Keep ${it} in Mria: a few core nodes write, and every node reads its own copy from memory.`,
  decides: 'each-side',
  connected: 'trusted',
  keeps: 'shared',
  late: ['seconds', 'Replicants lag slightly behind the core nodes.'],
  far: 'Each write waits for the core nodes, which belong in one region.',
  most: {
    writesPerSecond: [100_000, 'every node applies every change'],
    count: [100_000_000, 'every node holds every entry'],
    gigabytes: [64, 'each node holds all of it in memory'],
  },
  least: { count: [100_000, 'a small table needs no core nodes'] },
  partition: {
    majority: 'Nodes that reach a core node read and write.',
    minority: 'Without a core node, copies go stale and writes wait. Separated core nodes both write.',
    heal: 'The smaller side reloads its tables, and loses what it wrote.',
  },
  steps: [
    'Set `node_role: :core` on three nodes, and `:replicant` on all others.',
    'Create the table with `:mria.create_table/2` and an `rlog_shard`.',
    'Write through `:mria`, and read locally with `:mnesia.dirty_read/2`.',
  ],
  watch: [
    'A joining node copies the whole table: keep it out of service until then.',
    'After a partition, let each node write its own entries again.',
    'It is built for EMQX, and has few other users: pin a version.',
  ],
  references: ['https://github.com/emqx/mria'],
  guarantee,
  assessment,
};

function guarantee({ answers }: Use): Guarantee {
  if (answers.nodes === 1) return onOneNode('Reads and writes are local Mnesia operations.');
  return {
    cap: 'AP',
    consistency: 'eventual',
    scope:
      'Replicants copy the core nodes asynchronously. After a split of the core, copies converge by discarding one side’s writes, not by merging.',
    partitionCost:
      'Every side with a core node keeps writing, and the smaller side’s writes are lost afterwards. A side without one can only read.',
    latency: 'Reads come from local memory. A write on a replicant is a remote call to a core node, which replicates it to the others.',
    sides: bothSidesWrite,
  };
}

function assessment({ it, answers }: NamedUse): Assessment {
  return {
    pros: [
      'Every lookup is a local ETS read, even with millions of entries.',
      'Replicants take no part in transactions, so adding them does not add locks or commit rounds.',
    ],
    cons: [
      'Acknowledged writes on the losing side of a core split are discarded.',
      'Every node holds every entry, and a new node must copy them all before it serves.',
      'It is developed for EMQX, with little documentation for other uses.',
    ],
    reads: 'Local, with `:mnesia.dirty_read/2` or `:mria.ro_transaction/2`.',
    writes: '`:mria.transaction/2` and `:mria.dirty_write/2` run on a core node. A transaction can change only one shard.',
    quorum: 'None by default: any reachable core node accepts writes.',
    failures: [
      ...withPeers(answers, {
        when: 'One of several core nodes crashes',
        result: 'Its replicants connect to another core node and copy the shard again.',
      }),
      { when: 'All core nodes stop', result: 'Nothing can be written, and `ram_copies` tables come back empty.' },
    ],
    splitBrain:
      'Not prevented. With `cluster_autoheal`, the largest group of core nodes wins, and the others restart Mria and reload from it.',
    detection: `A replicant lists the shard under \`shards_down\` in \`:mria_rlog.status/0\`. ${nodedownDelay}`,
    migration: [
      'From Mnesia: assign each table to a shard, and replace `:mnesia.transaction` and every dirty write with their `:mria` versions.',
      `Start the core nodes first and load ${it} there. Replicants call \`:mria.wait_for_tables/1\` before they serve.`,
    ],
    testing: [
      'Cut one of three core nodes off and write on both sides. After healing, its writes are gone, and your code must register them again.',
      'Start a replicant against a production-sized table under write load: it becomes ready within the deploy’s timeout, with the same entries as the core.',
    ],
    monitoring: [
      { signal: 'Replication: `shards_down` in `:mria_rlog.status/0` on each replicant', alert: 'Not empty for a minute.' },
      {
        signal: 'Core nodes: `:mnesia.system_info(:running_db_nodes)` on each of them',
        alert: 'One is missing for a minute, outside a deploy.',
      },
      { signal: 'Entries: `:mnesia.table_info(table, :size)` on each node', alert: 'More than 1% from the core for five minutes.' },
    ],
    rollback: [
      'Pause writes, and export the tables from a core node, since replicants may lag. Or let each node register its entries in the previous store.',
      'Writes that autoheal discarded cannot be recovered.',
    ],
  };
}
