// The bundles that are shipped, in dist/.
import { readdirSync, writeFileSync } from 'node:fs';
import { chmod } from 'node:fs/promises';
import path from 'node:path';
import type { BuildOptions } from 'esbuild';
import { bytecodeFileOf, writeBytecode } from '../../cli/src/process/bytecode';
import { root } from '../root';
import { bundle } from './bundle';
import { commonjs, everywhere, script } from './options';
import { unlessBuilt } from './stamp';
import { readText } from './text-files';

interface Product {
  readonly entry: string;
  readonly outfile: string;
  readonly options: BuildOptions;
  readonly executable?: true;
  readonly bytecode?: true;
}

export const products: readonly Product[] = [
  { entry: 'cli/src/start.ts', outfile: 'dist/cli.js', options: commonjs, executable: true },
  { entry: 'cli/src/check/main.ts', outfile: 'dist/check.js', options: script, bytecode: true },
  { entry: 'cli/src/main.ts', outfile: 'dist/commands.js', options: script },
  { entry: 'lab/index.ts', outfile: 'dist/lab.js', options: commonjs },
  { entry: 'cli/src/lint/parser-thread-main.ts', outfile: 'dist/parser-thread.js', options: script },
  {
    entry: 'cli/src/start-for-editors.ts',
    outfile: 'dist/server.js',
    options: { ...everywhere, format: 'iife', supported: script.supported },
  },
  {
    entry: 'client/src/start.ts',
    outfile: 'dist/client.js',
    // Within a function, because in a page the names of its top level would be global.
    options: { ...everywhere, external: ['vscode'], banner: { js: `(() => {${everywhere.banner.js}` }, footer: { js: '})();' } },
  },
];

/** Builds `dist/`, unless it is up to date, and returns its files, relative to the repository. */
export async function buildProducts(): Promise<readonly string[]> {
  const compiled = products.flatMap(({ outfile, bytecode }) => (bytecode ? bytecodeFileOf(outfile) : []));
  const outputs = [...products.map(({ outfile }) => outfile), ...compiled, licenses];
  await unlessBuilt(outputs, build);
  return outputs;
}

async function build(): Promise<void> {
  const inputs = await Promise.all(
    products.map(async ({ entry, outfile, options, executable }) => {
      const start = executable ? `#!/usr/bin/env node\n${options.banner?.js}` : options.banner?.js;
      const made = { ...options, entryPoints: [entry], outfile, minify: true, metafile: true, ...(start && { banner: { js: start } }) };
      const { metafile } = await bundle(made);
      if (executable) await chmod(path.join(root, outfile), 0o755);
      return Object.keys(metafile?.inputs ?? {});
    }),
  );
  writeFileSync(path.join(root, licenses), licensesOf(inputs.flat()));
  for (const { outfile, bytecode } of products) if (bytecode) writeBytecode(path.join(root, outfile));
}

const licenses = 'dist/licenses.txt';

/** The licenses of the packages that these files come from, which ask to be told wherever their code goes. */
function licensesOf(files: readonly string[]): string {
  const folders = new Set(files.flatMap((file) => /^(?:.*\/)?node_modules\/(?:@[^/]+\/)?[^/]+/.exec(file)?.[0] ?? []));
  return [...folders, 'core/elixir/tree-sitter-elixir']
    .sort()
    .map((folder) => {
      const text = readdirSync(path.join(root, folder)).find((name) => /^licen[cs]e/i.test(name));
      if (text === undefined) throw new Error(`${folder} has no license.`);
      return `${folder.replace(/^.*(?:node_modules|elixir)\//, '')}\n\n${readText(path.join(root, folder, text)).trim()}\n`;
    })
    .join(`\n${'-'.repeat(80)}\n\n`);
}
