// esbuild plugins that embed assets and strip unused parts of libraries.
import { readdirSync, readFileSync } from 'node:fs';
import path from 'node:path';
import { brotliCompressSync, gzipSync } from 'node:zlib';
import { type OnLoadResult, type Plugin, transform } from 'esbuild';
import type { Page } from '../../core/lint/pages/page';
import { readPage } from '../../core/lint/pages/read';
import { retiredRule } from '../../core/lint/retired';
import { readDocument } from '../../design/shared/read-prose';
import { root } from '../root';
import { readText } from './text-files';

const conversionCache = new Map<string, string>();

/** Call this before a rebuild in the same process, so that changed files are read again. */
export const clearPluginCache = (): void => conversionCache.clear();

/** Caches a file's conversion, because several bundles embed the same file. */
function cachedConversion(file: string, make: () => string): string {
  const text = conversionCache.get(file) ?? make();
  conversionCache.set(file, text);
  return text;
}

/** Returns the generated module. An exception, such as for malformed Markdown, becomes a build error. */
function moduleOrBuildError(make: () => string): OnLoadResult {
  try {
    return { contents: make(), resolveDir: root };
  } catch (error) {
    return { errors: [{ text: error instanceof Error ? error.message : String(error) }] };
  }
}

const gzipBase64 = (data: string | Buffer): string => gzipSync(data, { level: 9 }).toString('base64');

/**
 * Source code for `decode`, which turns base64-encoded gzip into bytes. The portable fallback for browsers is ten times slower than Node's
 * zlib.
 */
export const gzipDecoderSources = {
  node: `import { gunzipSync } from 'node:zlib';
const decode = (base64) => gunzipSync(Buffer.from(base64, 'base64'));`,
  anywhere: `import { gunzipSync } from 'fflate/browser';
function decode(base64) {
  if (typeof process === 'object' && process.versions?.node) return require('node:zlib').gunzipSync(Buffer.from(base64, 'base64'));
  const text = atob(base64);
  const bytes = new Uint8Array(text.length);
  for (let i = 0; i < bytes.length; i++) bytes[i] = text.charCodeAt(i);
  return gunzipSync(bytes);
}`,
};

/** Embeds WebAssembly gzipped, because it compresses poorly once it is encoded as text. */
export const gzippedWasm = (decoder: string): Plugin => ({
  name: 'gzipped-wasm',
  setup(build) {
    build.onLoad({ filter: /\.wasm$/ }, ({ path: file }) => ({
      contents: `${decoder}\nexport default () => decode("${cachedConversion(file, () => gzipBase64(readFileSync(file)))}");`,
      resolveDir: root,
    }));
  },
});

/** Templates, tables and style sheets are embedded as strings, so that nothing has to be found at run time. */
export const embeddedText: Plugin = {
  name: 'embedded-text',
  setup(build) {
    build.onLoad({ filter: /\.(?:tsv|css|exs?)$/ }, ({ path: file }) => ({ contents: readText(file), loader: 'text' }));
  },
};

/** Strips docs and full-line comments from Elixir source. Preserves line numbers and other heredocs. */
function stripDocsAndComments(source: string): string {
  const pieces = /^ *(?:@(?:module|type)?doc (?:"""[\s\S]*?"""|".*")|#(?: .*)?)$|("""[\s\S]*?""")/gm;
  return source.replace(pieces, (piece, heredoc?: string) => heredoc ?? piece.replace(/.+/g, ''));
}

/** `netsplit:agent` is the source of the lab's agent, which is compiled by the user's Elixir. */
export const agentSources: Plugin = {
  name: 'agent-sources',
  setup(build) {
    build.onResolve({ filter: /^netsplit:agent$/ }, () => ({ path: 'agent', namespace: 'netsplit' }));
    build.onLoad({ filter: /^agent$/, namespace: 'netsplit' }, () => {
      const folder = path.join(root, 'lab/agent/lib');
      const files = readdirSync(folder, { recursive: true, encoding: 'utf8' }).filter((file) => file.endsWith('.ex'));
      const sources = Object.fromEntries(
        files
          .map((file) => file.replaceAll(path.sep, '/'))
          .sort()
          .map((file) => [file, stripDocsAndComments(readText(path.join(folder, file)))]),
      );
      if (!build.initialOptions.minify) return { contents: `export default ${JSON.stringify(sources)};` };
      // Brotli output is a fifth smaller than the VSIX's deflate. Compressing takes a second, so only minified builds do it.
      const base64 = brotliCompressSync(JSON.stringify(sources)).toString('base64');
      return {
        contents: `import { brotliDecompressSync } from 'node:zlib';
export default JSON.parse(brotliDecompressSync(Buffer.from("${base64}", 'base64')).toString());`,
      };
    });
  },
};

/** Stubs the MCP SDK's JSON Schema validator. Only servers that ask the user to fill in forms need it, and Netsplit's does not. */
export const withoutSchemaValidator: Plugin = {
  name: 'without-forms',
  setup(build) {
    build.onLoad({ filter: /\bmodelcontextprotocol\b.+\bajv-provider\.js$/ }, () => ({
      contents: 'export class AjvJsonSchemaValidator {}',
    }));
  },
};

/** Stubs the MCP SDK's support for Zod 3. Netsplit uses only Zod 4. */
export const withoutZod3: Plugin = {
  name: 'without-zod-3',
  setup(build) {
    build.onResolve({ filter: /^(?:zod\/v3|zod-to-json-schema)$/ }, () => ({ path: 'zod-3', namespace: 'absent' }));
    build.onLoad({ filter: /^zod-3$/, namespace: 'absent' }, () => ({
      contents: 'function absent() { throw new Error("Zod 3 is not bundled."); }\nexport { absent as object, absent as zodToJsonSchema };',
    }));
  },
};

/** Replaces `Buffer`, which browsers lack, in the Dockerfile parser. The parser uses it only to recognise a byte order mark. */
export const withoutBuffer: Plugin = {
  name: 'without-buffer',
  setup(build) {
    build.onLoad({ filter: /\bdockerfile-ast\b.+\butil\.js$/ }, ({ path: file }) => ({
      contents: readFileSync(file, 'utf8').replace('Buffer.from(char, "UTF-8")', 'new TextEncoder().encode(char)'),
    }));
  },
};

/** Converts these ES modules to CommonJS. The LSP libraries `require` them, which `refuseLiveBindings` would otherwise reject. */
export const protocolTypesAsCommonjs: Plugin = {
  name: 'protocol-types-as-commonjs',
  setup(build) {
    // Resolving the path in a plugin makes esbuild ignore the package's `"type": "module"`.
    build.onResolve({ filter: /^vscode-languageserver-(?:types|textdocument)$/ }, async ({ path: name, kind, resolveDir, pluginData }) =>
      pluginData ? undefined : { path: (await build.resolve(name, { kind, resolveDir, pluginData: true })).path },
    );
    build.onLoad({ filter: /\bvscode-languageserver-(?:types|textdocument)\b.+\.js$/ }, async ({ path: file }) => ({
      contents: (await transform(readText(file), { format: 'cjs' })).code,
    }));
  },
};

/** Provides the rule documentation as the module `netsplit:rule-pages`. It is decompressed on demand, because most runs do not need it. */
export const rulePages = (decoder: string): Plugin => ({
  name: 'rule-pages',
  setup(build) {
    build.onResolve({ filter: /^netsplit:rule-pages$/ }, () => ({ path: 'rule-pages', namespace: 'netsplit' }));
    build.onLoad({ filter: /^rule-pages$/, namespace: 'netsplit' }, () =>
      moduleOrBuildError(() => {
        const pages = cachedConversion('docs/rules', () => gzipBase64(JSON.stringify(readRulePages())));
        return `${decoder}\nexport default () => JSON.parse(new TextDecoder().decode(decode("${pages}")));`;
      }),
    );
  },
});

function readRulePages(): Record<string, Page> {
  const ids = readdirSync(path.join(root, 'docs/rules')).flatMap((name) => /^(\w+-.+)\.md$/.exec(name)?.[1] ?? []);
  return Object.fromEntries(
    ids
      .filter((id) => !retiredRule(id))
      .map((id) => {
        const file = `docs/rules/${id}.md`;
        return [id, readPage(file, readText(path.join(root, file))).page];
      }),
  );
}

/** Loads an imported Markdown file as its parsed fields and sections, or with `?raw` as text. */
export const markdownLoader: Plugin = {
  name: 'prose',
  setup(build) {
    build.onLoad({ filter: /\.md$/ }, ({ path: file, suffix }) =>
      suffix === '?raw' ? { contents: readText(file), loader: 'text' } : undefined,
    );
    build.onLoad({ filter: /\.md$/ }, ({ path: file }) =>
      moduleOrBuildError(() =>
        cachedConversion(
          file,
          () => `export default ${JSON.stringify(readDocument(path.relative(root, file).replaceAll(path.sep, '/'), readText(file)))};`,
        ),
      ),
    );
  },
};
