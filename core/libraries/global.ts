/** Names and locks of OTP for all connected nodes. */
import type { Functions, Library } from './library';

export const global: Library = {
  name: ':global',
  packages: [
    {
      name: 'kernel',
      note: 'part of OTP',
    },
  ],
  partition: {
    majority: 'Registers the name on its side.',
    minority: 'Registers the same name on its side.',
    heal: 'The default resolver, `random_exit_name`, kills the process on the node whose name sorts last.',
  },
  needs: [
    'A suitable resolver. The default one kills the losing process without cleanup.',
    '`:ignore` instead of `{:error, {:already_started, _}}` in `start_link/1`, and a process that monitors the registered one.',
    '`self()` as the lock requester. A constant locks nobody out.',
  ],
  references: ['https://www.erlang.org/doc/apps/kernel/global.html', 'https://github.com/erlang/otp/issues/6470'],
};

export const functions: Functions = [
  [':global', 'finds processes', 'whereis_name', { absent: 'undefined' }],
  [':global', 'registers name', 'register_name', { name: 0, process: 1, resolver: 2, taken: ':no' }],
  [':global', 'registers name', 're_register_name', { name: 0, process: 1, resolver: 2 }],
  [':global', 'needs a cluster', 'trans set_lock del_lock sync disconnect random_exit_name random_notify_name notify_all_name'],
];
