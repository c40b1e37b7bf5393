// The esbuild options for the product, the tests and the scripts.

import { readFileSync } from 'node:fs';
import path from 'node:path';
import type { BuildOptions } from 'esbuild';
import { root } from '../root';
import { agentSources, embeddedText, gzipDecoderSources, gzippedWasm, markdownLoader, rulePages, withoutBuffer } from './plugins';

const { version } = JSON.parse(readFileSync(path.join(root, 'package.json'), 'utf8'));

/** Constants substituted at build time in every bundle. */
const define = { NETSPLIT_VERSION: JSON.stringify(version) };

/** `mainFields` prefers `module`, because some packages' `main` builds cannot be bundled. */
const baseOptions = {
  absWorkingDir: root,
  bundle: true,
  target: 'es2024',
  mainFields: ['module', 'main'],
  define,
  plugins: [gzippedWasm(gzipDecoderSources.node), agentSources, rulePages(gzipDecoderSources.node), markdownLoader, embeddedText],
  logLevel: 'warning',
  legalComments: 'none',
} satisfies BuildOptions;

/** CommonJS for Node and VS Code. The parser's library asks for `import.meta.url`, which CommonJS does not have. */
export const commonjsOptions = {
  ...baseOptions,
  platform: 'node',
  format: 'cjs',
  define: { ...define, 'import.meta.url': 'importMetaUrl' },
  banner: { js: 'const importMetaUrl = require("node:url").pathToFileURL(__filename).href;' },
} satisfies BuildOptions;

/** A single file for a worker or web page, which cannot load modules. `import.meta.url` is a dummy: the parser never needs it here. */
export const browserOptions = {
  ...baseOptions,
  platform: 'browser',
  external: ['node:zlib'],
  plugins: [gzippedWasm(gzipDecoderSources.anywhere), agentSources, rulePages(gzipDecoderSources.anywhere), markdownLoader, embeddedText],
  mainFields: ['browser', 'module', 'main'],
  define: { ...define, 'import.meta.url': '"file:///"' },
} satisfies BuildOptions;

/**
 * A bundle that runs both in Node and in a browser worker, so that the extension ships the parser, rules and design engine once. Node-only
 * code is loaded lazily. VS Code's libraries have an entry point for each host.
 */
export const universalOptions = {
  ...commonjsOptions,
  conditions: ['node', 'browser', 'module'],
  plugins: [...browserOptions.plugins, withoutBuffer],
  // Use the browser build of `yaml`: its Node build imports Node modules unnecessarily.
  alias: { yaml: path.join(root, 'node_modules/yaml/browser/index.js') },
  banner: {
    js: 'const importMetaUrl = typeof __filename === "string" ? require("node:url").pathToFileURL(__filename).href : "file:///";',
  },
} satisfies BuildOptions;

/** ES modules for Node, with source maps. The banner defines `require` for bundled CommonJS libraries. */
export const esmOptions = {
  ...baseOptions,
  platform: 'node',
  format: 'esm',
  outExtension: { '.js': '.mjs' },
  sourcemap: 'linked',
  // These packages load files relative to their own location, so they cannot be bundled.
  external: ['playwright-core', '@vscode/test-electron', 'esbuild', 'typescript'],
  banner: { js: 'import { createRequire as requireOf } from "node:module"; const require = requireOf(import.meta.url);' },
} satisfies BuildOptions;

/** For `scripts/run.mjs`. */
export const forScripts: BuildOptions = { ...esmOptions, sourcemap: false };
