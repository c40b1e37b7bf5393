// Writes what action.yml runs and caches to out/action: the command line, its manual, and the action's own bundle.
import { cpSync, readFileSync } from 'node:fs';
import path from 'node:path';
import { bundle } from '../bundling/bundle';
import { commonjsOptions } from '../bundling/options';
import { buildProducts } from '../bundling/products';
import { root } from '../root';

await buildProducts();
const { files }: { files: readonly string[] } = JSON.parse(readFileSync(path.join(root, 'package.json'), 'utf8'));
for (const file of ['package.json', 'docs', ...files.filter((name) => name.startsWith('dist/'))])
  cpSync(path.join(root, file), path.join(root, 'out/action', file), { recursive: true });
await bundle({ ...commonjsOptions, entryPoints: ['cli/src/action/main.ts'], outfile: 'out/action/dist/action.js' });
