/** OTP's `:global`: process names and locks shared by all connected nodes. */
import { etcd } from './etcd';
import { type Hover, hoverOf, qualifiedFunctionNames } from './hover';
import type { Library, LibraryFunctionTable, Replacements } from './library';
import { namePerSidePreset, type PartKind } from './part';
import { advisoryLock } from './postgres';
import { ra } from './ra';

export const global: Library = {
  name: ':global',
  partition: {
    majority: 'Registers the name on its side.',
    minority: 'Registers the same name on its side.',
    heal: 'The default resolver, `random_exit_name`, kills the process on the node whose name sorts last.',
  },
  needs: [
    'A suitable resolver. The default one kills the losing process without cleanup.',
    '`:ignore` instead of `{:error, {:already_started, _}}` in `start_link/1`, and a process that monitors the registered one.',
    '`self()` as the lock requester. With a constant, every caller gets the lock.',
  ],
  references: ['https://www.erlang.org/doc/apps/kernel/global.html', 'https://github.com/erlang/otp/issues/6470'],
};

export const functions: LibraryFunctionTable = [
  [':global', 'finds processes', 'whereis_name', { absent: 'undefined' }],
  [':global', 'registers name', 'register_name', { name: 0, process: 1, resolver: 2, taken: ':no' }],
  [':global', 'registers name', 're_register_name', { name: 0, process: 1, resolver: 2 }],
  [':global', 'needs a cluster', 'trans set_lock del_lock sync disconnect random_exit_name random_notify_name notify_all_name'],
];

const nameHover = hoverOf(
  global,
  ':global',
  'register_name re_register_name unregister_name whereis_name send',
  'global-default-resolver-kills',
  'global-singleton-no-takeover',
);

/** Describes how each built-in resolver handles a name conflict after a partition heals. */
const healTextByResolver: Readonly<Record<string, string>> = {
  random_exit_name: global.partition.heal,
  random_notify_name:
    'One process keeps the name. The other one receives `{:global_name_conflict, name}` and continues until it stops itself.',
  notify_all_name: 'The name is unregistered, and both processes receive `{:global_name_conflict, name, other}`.',
};

const customResolverHover: Hover = {
  ...nameHover,
  when: { given: 2 },
  heal: 'The resolver that is passed here decides which process keeps the name and what happens to the other one.',
  rules: ['global-conflict-message-unhandled', 'global-singleton-no-takeover'],
};

export const hovers: readonly Hover[] = [
  nameHover,
  ...Object.entries(healTextByResolver).map(([name, heal]) => ({
    ...customResolverHover,
    heal,
    when: { given: 2, is: `&:global.${name}/3` },
  })),
  customResolverHover,
  {
    functions: qualifiedFunctionNames(':global', 'trans set_lock'),
    split: 'The lock is set only on connected nodes, so both sides can acquire it.',
    heal: 'Nothing is reconciled. Use a fencing token for the resource that the lock protects.',
    rules: ['global-lock-as-cluster-mutex', 'global-lock-shared-requester'],
  },
];

const isAboutLocks = (need: string): boolean => /\block\b/.test(need);

export const parts: readonly PartKind[] = [
  {
    ...global,
    ...namePerSidePreset,
    id: 'global-name',
    heading: '`:global` names',
    needs: global.needs.filter((need) => !isAboutLocks(need)),
    rules: /^global-(?!lock)/,
    found: [{ registry: ':global' }],
    cases: [
      {
        when: { given: 2 },
        note: 'Conflicts are resolved by {2}.',
        heal: ['The resolver above decides which process keeps the name.', 'The resolver decides'],
      },
    ],
  },
  {
    id: 'global-lock',
    heading: '`:global` locks',
    purpose: 'one holder',
    partition: {
      majority: 'Grants the lock, which is set only on connected nodes.',
      minority: 'Grants the same lock.',
      heal: 'Nothing is reconciled: work that both sides did under the lock remains.',
    },
    glance: ['Grants the lock', 'Grants the same lock', 'Duplicate work remains'],
    consistency: 'one-per-side',
    needs: [
      ...global.needs.filter(isAboutLocks),
      'Use it only to avoid duplicate work. It does not protect a resource outside the cluster.',
    ],
    alternatives: [advisoryLock, etcd, ra],
    rules: /^global-lock-/,
    found: [{ calls: [':global.trans', ':global.set_lock'], name: '{0}' }],
  },
];

export const instead = { ':global.lock': 'Call `:global.set_lock/1` or `:global.trans/2`' };

export const replacements: Replacements = [[':global.lock/1', ':global.set_lock({$1, self()})', 'Name the resource.']];
