import { mnesiaMajority } from '../../../core/libraries/mnesia';
import { recommendedVoters } from '../../../core/libraries/quorum';
import type { Assessment, NamedUse, Use } from '../assessment';
import type { KindId } from '../ids';
import { nodedownDelay, quorumCost } from '../in-cluster';
import type { Option } from '../option';
import type { Guarantee } from '../types';

export const mnesia: Option = {
  name: 'Mnesia',
  sentence: (it) => `Keep ${it} in Mnesia tables with \`majority: true\`, and restart the minority after each partition.`,
  decides: 'majority',
  connected: 'trusted',
  keeps: 'disk',
  far: 'Each transaction locks rows on replicas in every region.',
  most: {
    nodes: [10, 'each transaction locks rows on every replica'],
    writesPerSecond: [5_000, 'each transaction locks rows on every replica'],
    gigabytes: [16, 'each node holds its tables in memory'],
  },
  partition: {
    ...mnesiaMajority.partition,
    majority: 'Writes wait until the other side is declared down, then continue.',
    minority: 'Write transactions abort with `{:no_majority, table}`. Reads return stale data, also in a transaction.',
  },
  steps: [
    'Give the nodes stable names and disks: the schema contains the names.',
    'Create each table with `majority: true`, and write only in transactions.',
    'Handle `:inconsistent_database` by restarting Mnesia on the minority with `:mnesia.set_master_nodes/2`.',
  ],
  watch: [
    'Even a momentary disconnect is a partition, and lasts until Mnesia restarts on one side.',
    'Dirty writes skip the majority check, and are lost when the minority restarts.',
  ],
  references: mnesiaMajority.references,
  guarantee,
  assessment,
};

function guarantee({ answers: { nodes = 3, regions } }: Use): Guarantee {
  const replicas = recommendedVoters(nodes);
  const cutOff = { reads: 'stale', writes: 'fail' } as const;
  return {
    cap: 'CP',
    consistency: 'sequential',
    scope:
      'Only for transactions on `majority: true` tables. A minority still serves stale reads, and dirty operations bypass both locks and the majority check.',
    partitionCost:
      replicas === 1
        ? quorumCost(1, 'nothing is read or written')
        : `${quorumCost(replicas, 'writes abort').slice(0, -1)}. Rejoining needs a Mnesia restart.`,
    latency:
      replicas === 1
        ? 'Transactions run in local memory, and do not wait for an fsync.'
        : `A write locks and commits on every running replica: several ${regions ? 'cross-region ' : ''}round trips to the slowest one, without waiting for an fsync.`,
    sides: { majority: replicas === 2 ? cutOff : { reads: 'current', writes: 'accepted' }, minority: cutOff },
  };
}

const notSynced = 'A commit is not fsynced: if all replicas lose power, acknowledged transactions can be lost.';

const drawbacks: Partial<Record<KindId, string>> = {
  data: 'There is no SQL, and no foreign keys or secondary unique constraints: your transactions enforce them.',
  session: 'Logins fail without a majority, and a minority still accepts sessions that were revoked on the other side.',
  events: 'It is a table, not a queue: offsets, redelivery and retention are yours to write.',
  configuration: 'A minority keeps serving old settings until its Mnesia restarts.',
  metadata: 'A minority keeps routing by old entries until its Mnesia restarts.',
};

function assessment({ kind, it, module, answers: { nodes = 3 } }: NamedUse): Assessment {
  const replicas = recommendedVoters(nodes);
  const drawback = drawbacks[kind];
  return {
    pros: [
      'It ships with OTP and stores Erlang terms, with no service to run.',
      'Transactions can span keys and tables, and replicas read from local memory.',
    ],
    cons: [
      ...(drawback ? [drawback] : []),
      'Mnesia never heals a partition by itself: one side must restart and reload its tables.',
      notSynced,
      'The schema is tied to node names, so replacing a node is a schema change.',
    ],
    reads: `\`${module}.get/1\` reads in a transaction, which takes a read lock but needs no majority.`,
    writes: `\`${module}.update/2\` takes a write lock on every running replica, and commits on all of them.${nodes > replicas ? ' Nodes outside the schema must call a replica with `:erpc`.' : ''}`,
    quorum: { voters: replicas, of: 'the table’s replicas' },
    failures:
      replicas === 1
        ? [{ when: 'The node crashes', result: 'It reloads the table from disk, possibly without the last transactions.' }]
        : [
            {
              when: 'A replica hangs or loses its network',
              result: 'Write transactions on all nodes wait for it until it is declared down.',
            },
            {
              when: 'All nodes stop',
              result:
                'A restarted node waits for replicas that outlived it. `:mnesia.force_load_table/1` skips the wait, and can lose their writes.',
            },
          ],
    splitBrain: `\`majority: true\` aborts write transactions on a minority. Afterwards \`${module}.Heal\` restarts Mnesia on the smaller side, which discards its copy.`,
    detection: `${nodedownDelay} Mnesia reports \`:inconsistent_database\` only when the nodes reconnect.`,
    migration: [
      `For a new table, call \`${module}.form/0\` once, pause writes, and load ${it} in transactions.`,
      'For an existing table, call `:mnesia.change_table_majority/2` and replace every dirty write with a transaction.',
    ],
    testing: [
      'Increment one key with `update/2` from 100 concurrent processes: the result is 100.',
      replicas === 1
        ? 'Kill the VM right after a write and restart it: check whether the write survived, and call `:mnesia.sync_log/0` where it must.'
        : `Cut one replica off: \`update/2\` returns \`{:error, {:no_majority, table}}\` ${replicas === 2 ? 'on both sides' : 'there and succeeds on the others'}. After healing, all replicas are running and hold the same rows.`,
    ],
    monitoring: [
      {
        signal: 'Replicas: `:mnesia.system_info(:running_db_nodes)` against `:db_nodes`',
        alert: 'One is missing for a minute, outside a deploy.',
      },
      {
        signal: 'System events: `:mnesia.subscribe(:system)`',
        alert: 'Page on `:inconsistent_database`. Warn on repeated `:mnesia_overload`.',
      },
      {
        signal: 'Lock contention: `:mnesia.system_info(:transaction_restarts)`',
        alert: 'Grows by more than a tenth of `:transaction_commits`.',
      },
    ],
    rollback: [
      'Take a backup with `:mnesia.backup/1`. Pause writes, copy the rows out with `:mnesia.foldl/3` in a transaction, and switch back.',
      '`:mnesia.delete_schema/1` cannot be undone, and a backup restores only under the same node names unless you rewrite it.',
    ],
  };
}
