// The bundles of the tests, in out/test.
import { chmod } from 'node:fs/promises';
import path from 'node:path';
import { root } from '../root';
import { bundle } from './bundle';
import { browserOptions, commonjsOptions, esmOptions } from './options';

/** Where `buildTests` puts a test file. */
export const bundleOf = (file: string): string => path.join('out', file.replace(/\.ts$/, '.mjs'));

/** Bundles test files, given relative to the repository. */
export async function buildTests(files: string[]): Promise<void> {
  const shared = { splitting: true, chunkNames: 'shared/[hash]', sourcesContent: false };
  await Promise.all([
    bundle({ ...esmOptions, ...shared, entryPoints: files, outdir: 'out/test', outbase: 'test' }),
    bundle({ ...commonjsOptions, entryPoints: ['test/lsp/start-server.ts'], outfile: 'out/test/lsp/start-server.cjs' }),
    bundle({ ...esmOptions, entryPoints: ['test/support/events-reporter.ts', 'test/support/shared-process.ts'], outdir: 'out/test' }),
  ]);
}

/** Bundles the harness of the end-to-end tests: the runners inside VS Code (desktop and web), and the launcher. */
export async function buildEditorTests(): Promise<void> {
  await bundle({
    ...commonjsOptions,
    entryPoints: ['test/e2e/suite/run.ts'],
    outfile: 'out/test/e2e/suite.cjs',
    external: ['vscode', 'mocha'],
  });
  await bundle({
    ...browserOptions,
    format: 'cjs',
    entryPoints: ['test/e2e/web/run.ts'],
    outfile: 'out/test/e2e/web.js',
    external: ['vscode'],
  });
  const launcher = 'out/test/e2e/launcher.mjs';
  await bundle({ ...esmOptions, entryPoints: ['test/e2e/host/launcher.ts'], outfile: launcher });
  await chmod(path.join(root, launcher), 0o755);
}
