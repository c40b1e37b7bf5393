import type { Kind } from '../option';

export const document: Kind = {
  text: 'Document that several people edit',
  detail: 'Text, a board or a drawing, edited at the same time.',
  keywords: ['collaborative editing', 'Yjs', 'offline', 'whiteboard', 'causal', 'CRDT'],
  requires: ['Causal', 'An edit never appears before the edits that it builds on.'],
  subject: 'documents',
  normal: { runs: ['postgres'], nodes: 3 },
  notRedis: 'It does not merge edits: the later write replaces the earlier one.',
  fits: {
    yjs: [10, 'Edits merge character by character, even after a lost connection.'],
    'local-process': [7, 'One process orders the edits, but nobody can edit while it is unreachable.'],
    postgres: [6, 'Optimistic locking rejects the second writer: enough for forms, not for text.'],
    'delta-crdt': [2, 'It has no text type: of two edits to one paragraph, one is dropped.'],
    ra: [2, 'Every keystroke would wait for a quorum.'],
  },
};
