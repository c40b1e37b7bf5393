import path from 'node:path';
import { fileURLToPath } from 'node:url';

/** The repository. A script runs from `out/scripts`. */
export const root = path.resolve(path.dirname(fileURLToPath(import.meta.url)), '../..');
