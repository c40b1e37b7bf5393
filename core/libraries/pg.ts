/** Process groups of OTP. */
import type { Functions } from './library';

export const functions: Functions = [
  [':pg', 'listens', 'join'],
  [':pg', 'finds processes', 'get_members', { visible: 'with this node' }],
  [':pg2', 'finds processes', 'get_members', { visible: 'with this node' }],
];
