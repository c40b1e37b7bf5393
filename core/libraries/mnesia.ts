/** Tables of OTP’s own database, copied to several nodes. */
import { type Hover, hoverOf } from './hover';
import { khepri } from './khepri';
import type { Functions, Library } from './library';
import { type PartKind, unaffected } from './part';
import { postgres } from './postgres';

export const mnesia: Library = {
  name: 'Mnesia without majority',
  packages: [{ name: 'mnesia', note: 'part of OTP' }],
  partition: {
    majority: 'Goes on.',
    minority: 'Accepts writes to its own copy.',
    heal: 'Both sides keep their own data. The handler decides which side is restarted and loses its writes.',
  },
  needs: ['A handler for `{:inconsistent_database, _, _}` that decides which side to keep.'],
  references: ['https://www.erlang.org/doc/apps/mnesia/mnesia.html', 'https://github.com/rabbitmq/rabbitmq-server/issues/17319'],
};

export const mnesiaMajority: Library = {
  name: 'Mnesia with majority',
  packages: [{ name: 'mnesia', note: 'part of OTP' }],
  partition: {
    majority: 'Transactions continue.',
    minority: 'Transactions abort with `{:no_majority, table}`. Dirty reads return stale data.',
    heal: 'Mnesia reports `{:inconsistent_database, :running_partitioned_network, node}` and merges nothing. Restart the minority with a master node.',
  },
  needs: [
    'Stable node names, because the schema contains them.',
    'A process subscribed to `:mnesia.subscribe(:system)` that handles `{:inconsistent_database, _, _}`.',
    'Three replicas. With two, both are needed.',
  ],
  references: ['https://www.erlang.org/doc/apps/mnesia/mnesia.html', 'https://github.com/rabbitmq/rabbitmq-server/issues/1841'],
};

export const functions: Functions = [
  [':mnesia', 'isolates', 'transaction sync_transaction'],
  [':mnesia', 'finds processes', 'read wread dirty_read match_object dirty_match_object'],
  ['Memento', 'isolates', 'transaction'],
  [':mnesia', 'writes store', 'write dirty_write dirty_update_counter', { leaves: 'is written to Mnesia' }],
  ['Memento.Query', 'writes store', 'write', { leaves: 'is written to Mnesia' }],
];

const onTables =
  'create_table add_table_copy transaction sync_transaction activity write delete delete_object read wread index_read match_object select';
export const tableHover = hoverOf(mnesia, ':mnesia', onTables, 'mnesia-no-partition-strategy');
export const majorityHover = hoverOf(mnesiaMajority, ':mnesia', onTables, 'mnesia-no-partition-strategy');

export const hovers: readonly Hover[] = [
  tableHover,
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

export const parts: readonly PartKind[] = [
  {
    ...mnesiaMajority,
    id: 'mnesia-majority',
    heading: 'Mnesia tables with `majority: true`',
    purpose: 'tables',
    consistency: 'majority',
    glance: ['Available', 'Unavailable', 'Needs a restart of the minority'],
  },
  {
    ...mnesia,
    id: 'mnesia',
    heading: 'Mnesia tables on several nodes',
    purpose: 'tables',
    consistency: 'unmerged',
    glance: ['Accepts writes', 'Accepts writes', 'Stays inconsistent'],
    rules: /^mnesia-/,
    alternatives: [postgres, khepri, mnesiaMajority],
  },
  {
    id: 'mnesia-local',
    heading: 'Mnesia tables without known copies',
    purpose: 'tables',
    partition: {
      majority: 'Unaffected if the table exists on this node only.',
      minority: 'The same. A node that reads the table remotely loses access to it.',
      heal: 'Nothing to repair.',
    },
    glance: unaffected.glance,
    needs: ['If copies are added elsewhere, by hand or by a library, treat it as a table on several nodes.'],
  },
];
