// node scripts/run.mjs NAME [ARGUMENT…]: runs scripts/NAME.ts, which is how every script of package.json starts.
// It is JavaScript because Node 20 runs no TypeScript. Scripts import the product, so they are bundled as it is.
import { existsSync, mkdirSync, renameSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import esbuild from 'esbuild';

const root = path.resolve(path.dirname(fileURLToPath(import.meta.url)), '..');
const [name = ''] = process.argv.splice(2, 1);
if (!existsSync(path.join(root, `scripts/${name}.ts`))) {
  console.error(`There is no scripts/${name}.ts. \`npm run\` lists the scripts.`);
  process.exit(2);
}

const { forScripts } = await load('bundling/options', { bundle: true, platform: 'node', format: 'esm', packages: 'external' });
await load(name, forScripts);

/**
 * Bundles a script and imports it. Its files are renamed into place, because another process may be running the same script.
 * @param {string} script
 * @param {esbuild.BuildOptions} options
 */
async function load(script, options) {
  const outfile = path.join(root, 'out/scripts', `${script.replaceAll('/', '-')}.mjs`);
  const building = esbuild.build({ ...options, absWorkingDir: root, entryPoints: [`scripts/${script}.ts`], outfile, write: false });
  // esbuild has said what is wrong.
  const { outputFiles } = await building.catch(() => process.exit(1));
  mkdirSync(path.dirname(outfile), { recursive: true });
  for (const file of outputFiles) {
    writeFileSync(`${file.path}.${process.pid}`, file.contents);
    renameSync(`${file.path}.${process.pid}`, file.path);
  }
  return import(pathToFileURL(outfile).href);
}
