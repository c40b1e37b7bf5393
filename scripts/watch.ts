// npm run watch: builds the extension with source maps, and again after each change. It writes to out/extension and never to dist/, so
// a development build cannot be tested or packaged as the product. .vscode/tasks.json matches the lines that it prints.
import { rmSync } from 'node:fs';
import path from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import esbuild, { type BuildContext, type BuildFailure } from 'esbuild';
import { clearPluginCache } from './bundling/plugins';
import { buildSnippets, bundles } from './bundling/products';
import { stampOfSources } from './bundling/stamp';
import { assets, extensionBundles, stageAssets } from './bundling/vsix';
import { root } from './root';

const stage = path.join(root, 'out/extension');
rmSync(stage, { recursive: true, force: true });

const contexts = await Promise.all(
  bundles
    .filter(({ outfile }) => extensionBundles.includes(outfile))
    .map(({ outfile, ...options }) =>
      esbuild.context({
        ...options,
        outfile: path.join(stage, outfile),
        sourcemap: 'linked',
        sourcesContent: false,
        logLevel: 'silent',
      }),
    ),
);

// Poll for changes: esbuild's watcher misses the assets and the folders that plugins read, and cannot tell when all bundles are done.
let lastBuiltStamp: string | undefined;
for (;;) {
  const stamp = currentStamp() ?? lastBuiltStamp;
  if (stamp !== lastBuiltStamp) await build();
  lastBuiltStamp = stamp;
  await delay(500);
}

/** Returns undefined if a folder vanishes while it is read, as it can during a git checkout. */
function currentStamp(): string | undefined {
  try {
    return stampOfSources(assets);
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'ENOENT') return undefined;
    throw error;
  }
}

async function build(): Promise<void> {
  console.log('Build started.');
  clearPluginCache();
  const errors = new Set((await Promise.all(contexts.map(rebuildBundle))).flat());
  try {
    stageAssets(stage);
    if (errors.size === 0) buildSnippets(stage);
  } catch (error) {
    errors.add(`Cannot write the manifest and the assets: ${error}`);
  }
  for (const error of errors) console.log(error);
  console.log(`Build ${errors.size > 0 ? 'failed' : 'finished'}. Watching for changes.`);
}

/** Returns a line for each error. */
async function rebuildBundle(context: BuildContext): Promise<readonly string[]> {
  const { errors } = await context.rebuild().catch((failure: BuildFailure) => (failure.errors ? failure : Promise.reject(failure)));
  return errors.map(({ location: at, text }) => `${at ? `${at.file}:${at.line}:${at.column + 1}: ` : ''}error: ${text}`);
}
