/** Process groups of OTP. */
import { downAfter } from './erlang';
import { type Hover, qualifiedFunctionNames } from './hover';
import type { LibraryFunctionTable } from './library';
import type { PartKind } from './part';

export const functions: LibraryFunctionTable = [
  [':pg', 'listens', 'join'],
  [':pg', 'finds processes', 'get_members', { visible: 'with this node' }],
  [':pg2', 'finds processes', 'get_members', { visible: 'with this node' }],
];

export const hovers: readonly Hover[] = [
  {
    functions: qualifiedFunctionNames(':pg', 'join leave get_members which_groups monitor monitor_scope'),
    split: `Each group contains only the members on this side, once the other nodes are considered down (${downAfter}).`,
    heal: 'The nodes exchange their members again. Until then, they may see different ones.',
    rules: ['pg-misuse'],
  },
];

export const parts: readonly PartKind[] = [
  {
    id: 'pg',
    heading: '`:pg` process groups',
    purpose: 'messages',
    partition: {
      majority: 'Each group contains only the processes on this side, once the other nodes are considered down.',
      minority: 'The same.',
      heal: 'Both sides exchange their members again. Messages sent in the meantime are lost.',
    },
    glance: ['Sees its own side', 'Sees its own side', 'Merges both sides'],
    needs: ['Treat the members as the processes that can be reached now, not as all processes. Do not elect a leader from them.'],
    rules: /^pg-/,
    found: [
      { calls: qualifiedFunctionNames(':pg', 'start_link/0 join/2 get_members/1 monitor_scope/0'), name: 'default scope' },
      { calls: qualifiedFunctionNames(':pg', 'start_link/1 start/1 join/3 get_members/2 monitor_scope/1'), name: 'scope {0}' },
      { calls: qualifiedFunctionNames(':pg2', 'join create'), name: '`:pg2`' },
    ],
  },
];

export const instead = { ':pg.create': 'Groups need not be created: call `:pg.join/2`' };
