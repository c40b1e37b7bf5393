/** JSON. */

import type { Functions, Packages } from './library';

export const functions: Functions = [['Jason', 'encodes', 'encode']];

export const pureModules = ['Jason'];

export const packages: Packages = { jason: { requirement: '~> 1.4' } };
