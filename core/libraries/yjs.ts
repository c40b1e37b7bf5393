/** Yjs: CRDT documents shared between clients and the server. */
import type { Library, Packages } from './library';

export const yjs: Library = {
  name: 'Document CRDT with Yjs (y_ex)',
  partition: {
    majority: 'Collaborative editing continues on each side that can still save.',
    minority: 'Where saving fails, closed documents cannot be opened. Edits stay in memory and in each browser.',
    heal: 'Clients rejoin, and their edits merge. Unsaved edits of a closed tab are lost, unless `y-indexeddb` kept them.',
  },
  needs: ['A persistence module for the documents.', 'Yjs in the clients and a Phoenix channel between them.'],
  references: ['https://hexdocs.pm/y_ex', 'https://docs.yjs.dev'],
};

export const packages: Packages = { y_ex: { version: '0.10.5', requirement: '~> 0.10' } };
