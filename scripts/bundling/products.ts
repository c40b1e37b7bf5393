// The bundles that are shipped, in dist/.
import { chmodSync, readdirSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { root } from '../root';
import { bundle } from './bundle';
import { splitIntoChunks } from './chunks';
import { recordCommit } from './commit';
import { type Bundle, linkBundles } from './link';
import { commonjsOptions } from './options';
import { buildIfStale } from './stamp';
import { readText } from './text-files';

/** The order decides which file holds a shared chunk: see `linkBundles`. */
export const bundles: readonly Bundle[] = [
  { entry: 'cli/src/start-for-editors.ts', outfile: 'dist/server.js', browserEntry: 'server/src/main.ts' },
  { entry: 'client/src/start.ts', outfile: 'dist/client.js', browserEntry: 'client/src/start.ts' },
  { entry: 'cli/src/check/main.ts', outfile: 'dist/check.js' },
  { entry: 'cli/src/main.ts', outfile: 'dist/commands.js' },
  { entry: 'lab/index.ts', outfile: 'dist/lab.js' },
  { entry: 'cli/src/lint/parser-thread-main.ts', outfile: 'dist/parser-thread.js' },
];

/** These load the bundles, so they share no chunks with them. */
const loaders = [
  { entryPoints: ['cli/src/start.ts'], outfile: 'dist/cli.js', banner: { js: '#!/usr/bin/env node' } },
  { entryPoints: ['cli/src/process/shared-chunks.ts'], outfile: 'dist/shared-chunks.js', banner: {} },
];

/** Builds `dist/`, unless it is up to date, and returns its files, relative to the repository. */
export async function buildProducts(): Promise<readonly string[]> {
  const outputs = [...[...loaders, ...bundles].map(({ outfile }) => outfile), licensesFile];
  await buildIfStale(outputs, build);
  recordCommit(root);
  return outputs;
}

async function build(): Promise<void> {
  const { chunks, inputs } = await splitIntoChunks(bundles.map(({ entry }) => entry));
  await Promise.all(loaders.map((loader) => bundle({ ...commonjsOptions, ...loader, minify: true })));
  chmodSync(path.join(root, 'dist/cli.js'), 0o755);
  for (const [file, source] of linkBundles(bundles, chunks)) writeFileSync(path.join(root, file), source);
  writeFileSync(path.join(root, licensesFile), licensesOf(inputs));
}

const licensesFile = 'dist/licenses.txt';

/** Concatenates the licenses of the packages that these files come from. They must be distributed with the bundled code. */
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
