/** Mnesia: OTP's database, with tables replicated across nodes. */
import { type Hover, hoverOf, qualifiedFunctionNames } from './hover';
import { khepri } from './khepri';
import type { Library, LibraryFunctionTable } from './library';
import type { PartKind } from './part';
import { postgres } from './postgres';

export const mnesia: Library = {
  name: 'Mnesia without majority',
  partition: {
    majority: 'Stays available.',
    minority: 'Accepts writes to its own copy.',
    heal: 'Both sides keep their own data. The handler decides which side is restarted and loses its writes.',
  },
  needs: ['A handler for `{:inconsistent_database, _, _}` that decides which side to keep.'],
  references: ['https://www.erlang.org/doc/apps/mnesia/mnesia.html', 'https://github.com/rabbitmq/rabbitmq-server/issues/17319'],
};

export const mnesiaMajority: Library = {
  name: 'Mnesia with majority',
  partition: {
    majority: 'Transactions continue.',
    minority: 'Transactions abort with `{:no_majority, table}`. Dirty reads return stale data.',
    heal: 'Mnesia reports `{:inconsistent_database, :running_partitioned_network, node}` and merges nothing. Restart the minority with a master node.',
  },
  needs: [
    'Stable node names, because the schema contains them.',
    'A process subscribed to `:mnesia.subscribe(:system)` that handles `{:inconsistent_database, _, _}`.',
    'Three replicas. With two, a majority needs both.',
  ],
  references: ['https://www.erlang.org/doc/apps/mnesia/mnesia.html', 'https://github.com/rabbitmq/rabbitmq-server/issues/1841'],
};

/** Mnesia activity types that run without a transaction. */
export const dirtyActivities = ['async_dirty', 'sync_dirty', 'ets'];

export const functions: LibraryFunctionTable = [
  [':mnesia', 'isolates', 'transaction sync_transaction'],
  [':mnesia', 'isolates', 'activity', { notFor: dirtyActivities }],
  [':mnesia', 'finds processes', 'read wread dirty_read match_object dirty_match_object'],
  [':mnesia', 'needs a cluster', 'add_table_copy'],
  [':mnesia', 'needs a cluster', 'change_config', { notFor: ['dc_dump_limit'] }],
  ['Memento', 'isolates', 'transaction'],
  [':mnesia', 'writes store', 'write dirty_write dirty_update_counter', { leaves: 'is written to Mnesia' }],
  ['Memento.Query', 'writes store', 'write', { leaves: 'is written to Mnesia' }],
  [':mnesia', 'creates store', 'create_schema'],
  [':mnesia', 'empties store', 'clear_table'],
];

export const tableCreations = [':mnesia.create_table/2', 'Memento.Table.create/2', 'Memento.Table.create!/2'];
export const copyTypes = ['ram_copies', 'disc_copies', 'disc_only_copies'];
/** Calls, settings and libraries through which a table in memory may get to a disk, or be used by another node. */
export const spreadingPattern =
  /add_table_copy|move_table_copy|change_table_copy_type|extra_db_nodes|dump_tables|backup_checkpoint|:mnesia\.backup|create_schema(?!\(\[(?:node|Node\.self)\(\)\]\))|:create_table|Amnesia|Memento|Mnesiac/;

const majorityTableKind: PartKind = {
  ...mnesiaMajority,
  id: 'mnesia-majority',
  heading: 'Mnesia tables with `majority: true`',
  purpose: 'tables',
  consistency: 'majority',
  glance: ['Available', 'Transactions abort, dirty writes do not', 'Needs a restart of the minority'],
  cases: [
    {
      when: [{ calls: ':mnesia.dirty_write' }, { calls: ':mnesia.dirty_update_counter' }, { calls: ':mnesia.dirty_delete' }],
      note: 'The project also has dirty writes, which skip the majority check.',
      isCaveat: true,
    },
  ],
};

const replicatedTableKind: PartKind = {
  ...mnesia,
  id: 'mnesia',
  heading: 'Mnesia tables on several nodes',
  purpose: 'tables',
  consistency: 'unmerged',
  glance: ['Accepts writes', 'Accepts writes', 'Stays inconsistent'],
  rules: /^mnesia-/,
  alternatives: [postgres, khepri, mnesiaMajority],
};

/** Libraries that reconcile Mnesia tables after a partition. */
export const healers = ['Unsplit', 'unsplit', 'Reunion', 'reunion', 'Pow.Store.Backend.MnesiaCache.Unsplit'];

const autoHealedTableKind: PartKind = {
  ...mnesia,
  id: 'mnesia-healed',
  heading: 'Mnesia tables with Unsplit or Reunion',
  purpose: 'tables',
  consistency: 'merged',
  glance: ['Accepts writes', 'Accepts writes', 'Healed; writes can be lost'],
  partition: { ...mnesia.partition, heal: 'The library reloads or merges the tables that it covers. Writes can be lost.' },
  needs: [],
};

const noHandlerHealText =
  'Both sides keep their own data, and no code that names `:inconsistent_database` was found. Without a handler they stay inconsistent until the nodes of one side are restarted.';

const tableFunctionNames =
  'create_table add_table_copy transaction sync_transaction activity write delete delete_object read wread index_read match_object select';

export const hovers: readonly Hover[] = [
  hoverOf(replicatedTableKind, ':mnesia', tableFunctionNames, 'mnesia-no-partition-strategy'),
  hoverOf(majorityTableKind, ':mnesia', tableFunctionNames, 'mnesia-no-partition-strategy'),
  {
    ...hoverOf(
      mnesia,
      ':mnesia',
      'dirty_write dirty_read dirty_delete dirty_delete_object dirty_update_counter dirty_index_read dirty_match_object dirty_select async_dirty sync_dirty',
      'mnesia-no-partition-strategy',
      'mnesia-dirty-read-modify-write',
    ),
    split: 'Both sides read and write their own copies, even of tables with `majority: true`, because dirty operations skip the check.',
  },
];

const tableAccessFunctions = qualifiedFunctionNames(
  ':mnesia',
  'write dirty_write dirty_update_counter transaction sync_transaction activity',
);

export const parts: readonly PartKind[] = [
  {
    id: 'mnesia-local',
    heading: 'Mnesia tables without known copies',
    purpose: 'tables',
    partition: {
      majority: 'A table that exists on this node only stays available. With copies on several nodes, both sides accept writes.',
      minority: 'The same. A node that reads the table remotely loses access to it.',
      heal: 'Mnesia does not merge copies that both sides have written.',
    },
    glance: [
      'Works only where a copy is reachable',
      'Works only where a copy is reachable',
      'Copies, if there are several, are not merged',
    ],
    needs: ['If copies are added elsewhere, by hand or by a library, treat it as a table on several nodes.'],
    cases: [{ when: { given: 'local_content', is: 'true' }, note: 'With `local_content: true`, each node has its own rows.' }],
    found: [
      { calls: tableCreations, name: '{0}' },
      { calls: [':mnesia.add_table_copy'], name: 'copies added in {module}', likeTheOthers: true },
      {
        calls: [':mnesia.change_config'],
        name: 'nodes joined in {module}',
        when: { given: 0, is: ':extra_db_nodes' },
        likeTheOthers: true,
      },
      { use: 'Memento.Table', isFallback: true },
      { child: 'Mnesiac.Supervisor', name: 'stores started in {module}', isFallback: true },
      { child: 'Pow.Store.Backend.MnesiaCache', name: 'the cache of Pow', isFallback: true },
      { calls: [':mnesia.create_table/1', ...tableAccessFunctions], name: 'tables used in {module}', isFallback: true },
    ],
    variants: [
      { ...majorityTableKind, when: { given: 'majority', isNot: 'false' } },
      { ...autoHealedTableKind, when: healers.map((mentions) => ({ mentions })) },
      {
        ...replicatedTableKind,
        when: [
          ...copyTypes.map((given) => ({ given, is: 'several nodes' })),
          // Joining nodes replicates only the schema, so that does not count. Pow's cache also copies its table when given
          // `extra_db_nodes`.
          { calls: ':mnesia.add_table_copy', notFor: ':schema' },
          { calls: 'Memento.Table.create_copy' },
          { given: 'extra_db_nodes' },
          { mentions: 'Mnesiac.Supervisor' },
        ],
        unproven: {
          unless: copyTypes.map((given) => ({ given, is: 'several nodes' })),
          heading: 'Mnesia tables with copies added at run time',
          premise: 'The code or a library adds copies of tables at run time.',
        },
        partition: { ...mnesia.partition, heal: noHandlerHealText },
        cases: [{ when: { mentions: 'inconsistent_database' }, heal: [mnesia.partition.heal, 'The handler decides'] }],
      },
    ],
  },
];

export const storesWithOwnRule = [':mnesia', 'Memento.Query'];

export const waitForTables = ':mnesia.wait_for_tables';

/** Functions whose first argument is a node list. `changeConfig` takes one as its second, after `:extra_db_nodes`. */
export const schemaFunctions: readonly string[] = [':mnesia.create_schema', ':mnesia.delete_schema'];
export const changeConfig = ':mnesia.change_config';

export const isOfMnesia = (name: string): boolean => name.startsWith(':mnesia.');
