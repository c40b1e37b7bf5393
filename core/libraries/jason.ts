/** JSON libraries: Jason and Poison. */

import type { LibraryFunctionTable, Packages } from './library';

export const functions: LibraryFunctionTable = [
  ['Jason', 'encodes', 'encode'],
  ['Jason', 'decodes', 'decode'],
  ['Poison', 'decodes', 'decode'],
];

export const pureModules = ['Jason'];

export const packages: Packages = { jason: { requirement: '~> 1.4' } };
