// npm run build: bundles every part of the product into dist/.
import { statSync } from 'node:fs';
import path from 'node:path';
import { buildProducts } from './bundling/products';
import { root } from './root';

const built = await buildProducts();
for (const file of process.argv.includes('--quiet') ? [] : built) {
  console.log(`${file}  ${(statSync(path.join(root, file)).size / 1024 / 1024).toFixed(1)} MB`);
}
