// How TypeScript becomes JavaScript, for the product, for tests and for scripts.

import { readFileSync } from 'node:fs';
import path from 'node:path';
import type { BuildOptions } from 'esbuild';
import { root } from '../root';
import { agentSources, decoders, embeddedText, gzippedWasm, prose, rulePages, withoutBuffer, withoutForms, withoutZod3 } from './plugins';

const { version } = JSON.parse(readFileSync(path.join(root, 'package.json'), 'utf8'));

/** Names that stand for texts in every bundle: what the server answers when it is asked for its version. */
const define = { NETSPLIT_VERSION: JSON.stringify(version) };

/** `module` first: some `main`s cannot be bundled. */
const shared = {
  absWorkingDir: root,
  bundle: true,
  target: 'es2022',
  mainFields: ['module', 'main'],
  define,
  plugins: [gzippedWasm(decoders.node), agentSources, rulePages(decoders.node), prose, embeddedText],
  logLevel: 'warning',
  legalComments: 'none',
} satisfies BuildOptions;

/** CommonJS for Node and VS Code. The parser's library asks for `import.meta.url`, which CommonJS does not have. */
export const commonjs = {
  ...shared,
  platform: 'node',
  format: 'cjs',
  define: { ...define, 'import.meta.url': 'importMetaUrl' },
  banner: { js: 'const importMetaUrl = require("node:url").pathToFileURL(__filename).href;' },
} satisfies BuildOptions;

/** One file for a worker or a web page, which has no modules to load; the parser is never asked for its own address. */
export const browser = {
  ...shared,
  platform: 'browser',
  external: ['node:zlib'],
  plugins: [gzippedWasm(decoders.anywhere), agentSources, rulePages(decoders.anywhere), prose, embeddedText],
  mainFields: ['browser', 'module', 'main'],
  define: { ...define, 'import.meta.url': '"file:///"' },
} satisfies BuildOptions;

/**
 * One file for Node and for a worker in a browser, so that the extension carries the parser, the rules and the design engine once. What needs Node
 * is loaded on the way that only Node takes; the libraries of VS Code have a part for each of the two.
 */
export const everywhere = {
  ...commonjs,
  conditions: ['node', 'browser', 'module'],
  plugins: [...browser.plugins, withoutForms, withoutZod3, withoutBuffer],
  // Its other build asks Node for what it does not need.
  alias: { yaml: path.join(root, 'node_modules/yaml/browser/index.js') },
  banner: {
    js: 'const importMetaUrl = typeof __filename === "string" ? require("node:url").pathToFileURL(__filename).href : "file:///";',
  },
} satisfies BuildOptions;

/** ECMAScript modules for Node, with maps to the TypeScript; libraries that are CommonJS may ask for `require`. */
export const modules = {
  ...shared,
  platform: 'node',
  format: 'esm',
  outExtension: { '.js': '.mjs' },
  sourcemap: 'linked',
  // They find files of their own beside them.
  external: ['playwright-core', '@vscode/test-electron', '@vscode/vsce', 'esbuild', 'typescript'],
  banner: { js: 'import { createRequire as requireOf } from "node:module"; const require = requireOf(import.meta.url);' },
} satisfies BuildOptions;

/** For `scripts/run.mjs`. */
export const forScripts: BuildOptions = { ...modules, sourcemap: false };
