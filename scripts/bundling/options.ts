// How TypeScript becomes JavaScript, for the product, for tests and for scripts.

import { readdirSync, readFileSync } from 'node:fs';
import path from 'node:path';
import { fileURLToPath } from 'node:url';
import { gzipSync } from 'node:zlib';
import type { BuildOptions, Plugin } from 'esbuild';

/** The repository. A script runs from `out/scripts`. */
export const root = path.resolve(path.dirname(fileURLToPath(import.meta.url)), '../..');

const { version } = JSON.parse(readFileSync(path.join(root, 'package.json'), 'utf8'));

/** Names that stand for texts in every bundle: what the server answers when it is asked for its version. */
const define = { NETSPLIT_VERSION: JSON.stringify(version) };

/** Files that become part of the bundle, so that nothing has to be found at run time. */
const loader: NonNullable<BuildOptions['loader']> = { '.tsv': 'text', '.css': 'text', '.ex': 'text', '.exs': 'text' };

/** Gzip in base64 → bytes. What browsers have too takes ten times as long. */
const decoders = {
  node: `import { gunzipSync } from 'node:zlib';
const decode = (base64) => gunzipSync(Buffer.from(base64, 'base64'));`,
  anywhere: `import { gunzipSync } from 'fflate/browser';
function decode(base64) {
  const text = atob(base64);
  const bytes = new Uint8Array(text.length);
  for (let i = 0; i < bytes.length; i++) bytes[i] = text.charCodeAt(i);
  return gunzipSync(bytes);
}`,
};

/** WebAssembly is embedded as gzip: its text form in a bundle would hardly compress. */
const gzippedWasm = (decoder: string): Plugin => ({
  name: 'gzipped-wasm',
  setup(build) {
    build.onLoad({ filter: /\.wasm$/ }, ({ path: file }) => ({
      contents: `${decoder}\nexport default () => decode("${gzipSync(readFileSync(file), { level: 9 }).toString('base64')}");`,
      resolveDir: root,
    }));
  },
});

/** Elixir without its docs and comments. Lines keep their numbers, and other heredocs their text. */
function withoutProse(source: string): string {
  const pieces = /^ *(?:@(?:module|type)?doc (?:"""[\s\S]*?"""|".*")|#(?: .*)?)$|("""[\s\S]*?""")/gm;
  return source.replace(pieces, (piece, heredoc?: string) => heredoc ?? piece.replace(/.+/g, ''));
}

/** `netsplit:agent` is the source of the lab's agent, which is compiled by the user's Elixir. */
const agentSources: Plugin = {
  name: 'agent-sources',
  setup(build) {
    build.onResolve({ filter: /^netsplit:agent$/ }, () => ({ path: 'agent', namespace: 'netsplit' }));
    build.onLoad({ filter: /^agent$/, namespace: 'netsplit' }, () => {
      const folder = path.join(root, 'lab/agent/lib');
      const files = readdirSync(folder, { recursive: true, encoding: 'utf8' }).filter((file) => file.endsWith('.ex'));
      const sources = Object.fromEntries(files.sort().map((file) => [file, withoutProse(readFileSync(path.join(folder, file), 'utf8'))]));
      return { contents: `export default ${JSON.stringify(sources)};` };
    });
  },
};

/** The SDK of the Model Context Protocol has a validator of JSON schemas, for servers that ask the user to fill in a form. Netsplit's does not. */
const withoutForms: Plugin = {
  name: 'without-forms',
  setup(build) {
    build.onLoad({ filter: /\bmodelcontextprotocol\b.+\bajv-provider\.js$/ }, () => ({
      contents: 'export class AjvJsonSchemaValidator {}',
    }));
  },
};

/** That SDK also takes schemas of Zod 3. Netsplit's are all of Zod 4. */
const withoutZod3: Plugin = {
  name: 'without-zod-3',
  setup(build) {
    build.onResolve({ filter: /^(?:zod\/v3|zod-to-json-schema)$/ }, () => ({ path: 'zod-3', namespace: 'absent' }));
    build.onLoad({ filter: /^zod-3$/, namespace: 'absent' }, () => ({
      contents: 'function absent() { throw new Error("Zod 3 is not bundled."); }\nexport { absent as object, absent as zodToJsonSchema };',
    }));
  },
};

/** The Dockerfile parser uses `Buffer`, which browsers lack, only to recognise a byte order mark. */
const withoutBuffer: Plugin = {
  name: 'without-buffer',
  setup(build) {
    build.onLoad({ filter: /\bdockerfile-ast\b.+\butil\.js$/ }, ({ path: file }) => ({
      contents: readFileSync(file, 'utf8').replace('Buffer.from(char, "UTF-8")', 'new TextEncoder().encode(char)'),
    }));
  },
};

/** The other build of the parser's library calls `import()`. */
const parserAsCommonjs: Plugin = {
  name: 'parser-as-commonjs',
  setup(build) {
    build.onResolve({ filter: /^web-tree-sitter$/ }, () => ({ path: path.join(root, 'node_modules/web-tree-sitter/web-tree-sitter.cjs') }));
  },
};

/** `module` first: some `main`s cannot be bundled. */
const shared = {
  absWorkingDir: root,
  bundle: true,
  target: 'es2022',
  mainFields: ['module', 'main'],
  define,
  loader,
  plugins: [gzippedWasm(decoders.node), agentSources],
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

/** Without `import()`, which starts Node's loader of modules and does not work in code that is loaded as bytecode. */
export const script = {
  ...commonjs,
  plugins: [...commonjs.plugins, parserAsCommonjs, withoutZod3],
  supported: { 'dynamic-import': false },
};

/** One file for a worker or a web page, which has no modules to load; the parser is never asked for its own address. */
export const browser = {
  ...shared,
  platform: 'browser',
  plugins: [gzippedWasm(decoders.anywhere), agentSources],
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
