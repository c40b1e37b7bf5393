/** JSON. */

import type { Functions } from './library';

export const functions: Functions = [['Jason', 'encodes', 'encode']];

export const pureModules = ['Jason'];
