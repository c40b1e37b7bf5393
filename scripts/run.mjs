// node scripts/run.mjs FILE [ARGUMENT…]: bundles and runs a TypeScript file. The scripts in package.json use it.
// Node cannot run them as they are: they import product code, which needs the bundler's plugins.
import { existsSync, mkdirSync, renameSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import esbuild from 'esbuild';

const root = path.resolve(path.dirname(fileURLToPath(import.meta.url)), '..');
const [script = ''] = process.argv.splice(2, 1);
if (!script.endsWith('.ts') || !existsSync(path.join(root, script))) {
  console.error(`There is no TypeScript file \`${script}\` in the repository. \`npm run\` lists the scripts.`);
  process.exit(2);
}

const { forScripts } = await load('scripts/bundling/options.ts', { bundle: true, platform: 'node', format: 'esm', packages: 'external' });
await load(script, forScripts);

/**
 * Bundles a script and imports it. Its files are renamed into place, because another process may be running the same script.
 * @param {string} file
 * @param {esbuild.BuildOptions} options
 */
async function load(file, options) {
  const outfile = path.join(root, 'out/scripts', file.replaceAll('/', '-').replace(/ts$/, 'mjs'));
  const building = esbuild.build({ ...options, absWorkingDir: root, entryPoints: [file], outfile, write: false });
  // esbuild has already printed the error.
  const { outputFiles } = await building.catch(() => process.exit(1));
  mkdirSync(path.dirname(outfile), { recursive: true });
  for (const output of outputFiles) {
    writeFileSync(`${output.path}.${process.pid}`, output.contents);
    renameSync(`${output.path}.${process.pid}`, output.path);
  }
  return import(pathToFileURL(outfile).href);
}
