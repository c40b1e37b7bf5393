import { fileURLToPath } from 'node:url';

/** The repository's root. Derived from this bundle's path, since scripts and tests run from below `out`. */
export const root = fileURLToPath(import.meta.url).replace(/^(.*)[\\/]out[\\/].*$/, '$1');
