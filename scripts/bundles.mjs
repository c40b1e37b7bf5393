// How TypeScript becomes JavaScript, for the product, for tests and for scripts.

import { existsSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { chmod } from 'node:fs/promises';
import path from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { gzipSync } from 'node:zlib';
import esbuild from 'esbuild';

/** The repository. */
export const root = path.resolve(path.dirname(fileURLToPath(import.meta.url)), '..');

const { version } = JSON.parse(readFileSync(path.join(root, 'package.json'), 'utf8'));

/** Names that stand for texts in every bundle: what the server answers when it is asked for its version. */
const define = { NETSPLIT_VERSION: JSON.stringify(version) };

/** Files that become part of the bundle, so that nothing has to be found at run time. */
const loader = { '.tsv': 'text', '.css': 'text', '.ex': 'text', '.exs': 'text' };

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
const gzippedWasm = (decoder) => ({
  name: 'gzipped-wasm',
  setup(build) {
    build.onLoad({ filter: /\.wasm$/ }, ({ path: file }) => ({
      contents: `${decoder}\nexport default () => decode("${gzipSync(readFileSync(file), { level: 9 }).toString('base64')}");`,
      resolveDir: root,
    }));
  },
});

/** Elixir without its docs and comments. Lines keep their numbers, and other heredocs their text. */
function withoutProse(source) {
  const pieces = /^ *(?:@(?:module|type)?doc (?:"""[\s\S]*?"""|".*")|#(?: .*)?)$|("""[\s\S]*?""")/gm;
  return source.replace(pieces, (piece, heredoc) => heredoc ?? piece.replace(/.+/g, ''));
}

/** `netsplit:agent` is the source of the lab's agent, which is compiled by the user's Elixir. */
const agentSources = {
  name: 'agent-sources',
  setup(build) {
    build.onResolve({ filter: /^netsplit:agent$/ }, () => ({ path: 'agent', namespace: 'netsplit' }));
    build.onLoad({ filter: /^agent$/, namespace: 'netsplit' }, () => {
      const folder = path.join(root, 'lab/agent/lib');
      const files = readdirSync(folder, { recursive: true }).filter((file) => file.endsWith('.ex'));
      const sources = Object.fromEntries(files.sort().map((file) => [file, withoutProse(readFileSync(path.join(folder, file), 'utf8'))]));
      return { contents: `export default ${JSON.stringify(sources)};` };
    });
  },
};

/** The SDK of the Model Context Protocol has a validator of JSON schemas, for servers that ask the user to fill in a form. Netsplit's does not. */
const withoutForms = {
  name: 'without-forms',
  setup(build) {
    build.onLoad({ filter: /\bmodelcontextprotocol\b.+\bajv-provider\.js$/ }, () => ({
      contents: 'export class AjvJsonSchemaValidator {}',
    }));
  },
};

/** That SDK also takes schemas of Zod 3. Netsplit's are all of Zod 4. */
const withoutZod3 = {
  name: 'without-zod-3',
  setup(build) {
    build.onResolve({ filter: /^(?:zod\/v3|zod-to-json-schema)$/ }, () => ({ path: 'zod-3', namespace: 'absent' }));
    build.onLoad({ filter: /^zod-3$/, namespace: 'absent' }, () => ({
      contents: 'function absent() { throw new Error("Zod 3 is not bundled."); }\nexport { absent as object, absent as zodToJsonSchema };',
    }));
  },
};

/** The Dockerfile parser uses `Buffer`, which browsers lack, only to recognise a byte order mark. */
const withoutBuffer = {
  name: 'without-buffer',
  setup(build) {
    build.onLoad({ filter: /\bdockerfile-ast\b.+\butil\.js$/ }, ({ path: file }) => ({
      contents: readFileSync(file, 'utf8').replace('Buffer.from(char, "UTF-8")', 'new TextEncoder().encode(char)'),
    }));
  },
};

/** The other build of the parser's library calls `import()`. */
const parserAsCommonjs = {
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
};

/** CommonJS for Node and VS Code. The parser's library asks for `import.meta.url`, which CommonJS does not have. */
const commonjs = {
  ...shared,
  platform: 'node',
  format: 'cjs',
  define: { ...define, 'import.meta.url': 'importMetaUrl' },
  banner: { js: 'const importMetaUrl = require("node:url").pathToFileURL(__filename).href;' },
};

/** Without `import()`, which starts Node's loader of modules and does not work in code that is loaded as bytecode. */
const script = { ...commonjs, plugins: [...commonjs.plugins, parserAsCommonjs, withoutZod3], supported: { 'dynamic-import': false } };

/** One file for a worker or a web page, which has no modules to load; the parser is never asked for its own address. */
const browser = {
  ...shared,
  platform: 'browser',
  plugins: [gzippedWasm(decoders.anywhere), agentSources],
  mainFields: ['browser', 'module', 'main'],
  define: { ...define, 'import.meta.url': '"file:///"' },
};

/**
 * One file for Node and for a worker in a browser, so that the extension carries the parser, the rules and the design engine once. What needs Node
 * is loaded on the way that only Node takes; the libraries of VS Code have a part for each of the two.
 */
const everywhere = {
  ...commonjs,
  conditions: ['node', 'browser', 'module'],
  plugins: [...browser.plugins, withoutForms, withoutZod3, withoutBuffer],
  // Its other build asks Node for what it does not need.
  alias: { yaml: path.join(root, 'node_modules/yaml/browser/index.js') },
  banner: {
    js: 'const importMetaUrl = typeof __filename === "string" ? require("node:url").pathToFileURL(__filename).href : "file:///";',
  },
};

const products = [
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
  { entry: 'client/src/main.ts', outfile: 'dist/client.js', options: { ...everywhere, external: ['vscode'] } },
  { entry: 'client/webview/main.ts', outfile: 'dist/webview.js', options: { ...browser, format: 'iife' } },
];

/** Builds `dist/` and returns the files that it wrote, relative to the repository. */
export async function buildProducts() {
  const present = products.filter(({ entry }) => existsSync(path.join(root, entry)));
  const inputs = await Promise.all(
    present.map(async ({ entry, outfile, options, executable }) => {
      const start = executable ? `#!/usr/bin/env node\n${options.banner.js}` : options.banner?.js;
      const made = { ...options, entryPoints: [entry], outfile, minify: true, metafile: true, ...(start && { banner: { js: start } }) };
      const { metafile } = await bundle(made);
      if (executable) await chmod(path.join(root, outfile), 0o755);
      return Object.keys(metafile.inputs);
    }),
  );
  writeFileSync(path.join(root, licenses), licensesOf(inputs.flat()));
  const { writeBytecode } = await importTypeScript('cli/src/process/bytecode.ts');
  const compiled = present.flatMap(({ outfile, bytecode }) =>
    bytecode ? path.relative(root, writeBytecode(path.join(root, outfile))) : [],
  );
  return [...present.map(({ outfile }) => outfile), ...compiled, licenses];
}

const licenses = 'dist/licenses.txt';

/** The licenses of the packages that these files come from, which ask to be told wherever their code goes. */
function licensesOf(files) {
  const folders = new Set(files.flatMap((file) => /^(?:.*\/)?node_modules\/(?:@[^/]+\/)?[^/]+/.exec(file)?.[0] ?? []));
  return [...folders, 'core/elixir/tree-sitter-elixir']
    .sort()
    .map((folder) => {
      const text = readdirSync(path.join(root, folder)).find((name) => /^licen[cs]e/i.test(name));
      if (text === undefined) throw new Error(`${folder} has no license.`);
      return `${folder.replace(/^.*(?:node_modules|elixir)\//, '')}\n\n${readFileSync(path.join(root, folder, text), 'utf8').trim()}\n`;
    })
    .join(`\n${'-'.repeat(80)}\n\n`);
}

/** Runs esbuild, which says itself what is wrong with the sources. */
async function bundle(options) {
  try {
    return await esbuild.build(options);
  } catch (error) {
    if (!error.errors) throw error;
    process.exit(1);
  }
}

/** ECMAScript modules for Node, with maps to the TypeScript; libraries that are CommonJS may ask for `require`. */
const modules = {
  ...shared,
  platform: 'node',
  format: 'esm',
  outExtension: { '.js': '.mjs' },
  sourcemap: 'linked',
  // They find files of their own beside them.
  external: ['playwright-core', '@vscode/test-electron', 'typescript'],
  banner: { js: 'import { createRequire as requireOf } from "node:module"; const require = requireOf(import.meta.url);' },
};

/** Bundles test files, given relative to the repository, into `out/test` and returns the files to run. */
export async function buildTests(files) {
  await bundle({ ...modules, entryPoints: files, outdir: 'out/test', outbase: 'test', splitting: true, chunkNames: 'shared/[hash]' });
  await bundle({ ...commonjs, entryPoints: ['test/lsp/start-server.ts'], outfile: 'out/test/lsp/start-server.cjs' });
  return files.map((file) => path.join('out', file.replace(/\.ts$/, '.mjs')));
}

/** Bundles what the tests in VS Code are made of beside their test files: what runs within VS Code, and what starts it. */
export async function buildEditorTests() {
  await bundle({ ...commonjs, entryPoints: ['test/e2e/suite/run.ts'], outfile: 'out/test/e2e/suite.cjs', external: ['vscode', 'mocha'] });
  await bundle({ ...browser, format: 'cjs', entryPoints: ['test/e2e/web/run.ts'], outfile: 'out/test/e2e/web.js', external: ['vscode'] });
  const launcher = 'out/test/e2e/launcher.mjs';
  await bundle({ ...modules, entryPoints: ['test/e2e/host/launcher.ts'], outfile: launcher });
  await chmod(path.join(root, launcher), 0o755);
}

/** What a TypeScript file of the repository exports. */
export async function importTypeScript(file) {
  const outfile = path.join('out/scripts', file.replace(/\.ts$/, '.mjs'));
  await bundle({ ...modules, entryPoints: [file], outfile });
  return import(pathToFileURL(path.join(root, outfile)).href);
}
