import { fileURLToPath } from 'node:url';

/** The repository. Scripts and tests run from bundles below its `out` folder. */
export const root = fileURLToPath(import.meta.url).replace(/^(.*)[\\/]out[\\/].*$/, '$1');
