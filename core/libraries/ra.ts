/** Raft groups with `:ra`. */
import type { Functions, Library } from './library';

export const ra: Library = {
  name: 'Raft with :ra',
  packages: [
    {
      name: 'ra',
      version: '3.1.10',
      note: 'needs OTP 26 or later; 2.16.0 was the last version to support OTP 25',
    },
  ],
  partition: {
    majority: 'Stays available. If the leader was lost, a new one is elected, which delays commands by a few seconds at most.',
    minority: 'Commands return `{:timeout, server_id}`, which means that the outcome is unknown. `:ra.local_query/3` returns stale data.',
    heal: 'Members catch up from the log or a snapshot. No acknowledged command is lost.',
  },
  needs: [
    'Three or five voters with stable names and persistent storage, with `config :ra, data_dir:` as a charlist.',
    'A deterministic `apply/3` with a catch-all clause, and an idempotency key in every command.',
    'A mechanism that reconnects nodes after a partition, which :ra does not do.',
  ],
  references: ['https://github.com/rabbitmq/ra', 'https://raft.github.io/raft.pdf'],
};

export const functions: Functions = [
  [':ra', 'writes store', 'process_command', { value: 1, onlyValue: true, leaves: 'goes into the Raft log', waits: true }],
  [':ra', 'writes store', 'pipeline_command', { value: 1, onlyValue: true, leaves: 'goes into the Raft log' }],
  [':ra', 'reads store', 'consistent_query leader_query local_query members', { waits: true }],
];

export const clusterPackages = ['ra'];
