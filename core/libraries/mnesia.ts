/** Tables of OTP’s own database, copied to several nodes. */
import type { Functions, Library } from './library';

export const mnesia: Library = {
  name: 'Mnesia without majority',
  packages: [
    {
      name: 'mnesia',
      note: 'part of OTP',
    },
  ],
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
  packages: [
    {
      name: 'mnesia',
      note: 'part of OTP',
    },
  ],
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

export const clusterPackages = ['mnesiac'];
