// The bundles that are shipped, in dist/.
import { execFileSync } from 'node:child_process';
import { chmodSync, readdirSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import type { BuildOptions } from 'esbuild';
import { builtSnippetsFile } from '../../design/code/snippet-files';
import { root } from '../root';
import { bundle } from './bundle';
import { recordCommit } from './commit';
import { universalOptions } from './options';
import { buildIfStale } from './stamp';
import { readText } from './text-files';

const productOptions = {
  ...universalOptions,
  // A webview and a web worker load their bundle as a classic script.
  format: 'iife',
  external: ['vscode'],
  // A script that V8 loads from cached bytecode cannot call `import()`.
  supported: { 'dynamic-import': false },
} satisfies BuildOptions;

/** The options of each bundle. A release adds minification, and F5 adds source maps. */
export const bundles: readonly (BuildOptions & { readonly outfile: string })[] = [
  { ...productOptions, entryPoints: ['cli/src/start.ts'], outfile: 'dist/cli.js', banner: { js: '#!/usr/bin/env node' } },
  { ...productOptions, entryPoints: ['cli/src/main.ts'], outfile: 'dist/commands.js' },
  { ...productOptions, entryPoints: ['cli/src/lint/parser-thread-main.ts'], outfile: 'dist/parser-thread.js' },
  { ...productOptions, entryPoints: ['cli/src/start-for-editors.ts'], outfile: 'dist/server.js' },
  { ...productOptions, entryPoints: ['client/src/start.ts'], outfile: 'dist/client.js' },
  { ...productOptions, entryPoints: ['lab/index.ts'], outfile: 'dist/lab.js', format: 'cjs' },
];

/** Builds `dist/`, unless it is up to date, and returns its files, relative to the repository. */
export async function buildProducts(): Promise<readonly string[]> {
  const outputs = [...bundles.map(({ outfile }) => outfile), builtSnippetsFile, licensesFile];
  await buildIfStale(outputs, build);
  recordCommit(root);
  return outputs;
}

async function build(): Promise<void> {
  const results = await Promise.all(bundles.map((options) => bundle({ ...options, minify: true, metafile: true })));
  chmodSync(path.join(root, 'dist/cli.js'), 0o755);
  const inputs = results.flatMap(({ metafile }) => Object.keys(metafile?.inputs ?? {}));
  writeFileSync(path.join(root, licensesFile), licensesOf(inputs));
  buildSnippets(root);
}

/** Writes `builtSnippetsFile` below `folder`. It takes a new process, because the generator imports the templates, which F5 watches. */
export function buildSnippets(folder: string): void {
  execFileSync(process.execPath, ['scripts/run.mjs', 'scripts/build-snippets.ts', folder], { cwd: root, stdio: 'pipe' });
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
