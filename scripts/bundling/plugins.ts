// esbuild plugins that embed assets, and adapt a library to the browser.
import { readdirSync, readFileSync } from 'node:fs';
import path from 'node:path';
import { gzipSync } from 'node:zlib';
import type { OnLoadResult, Plugin } from 'esbuild';
import type { Page } from '../../core/lint/pages/page';
import { readPage } from '../../core/lint/pages/read';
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

/** Embeds WebAssembly gzipped, because V8 keeps a bundle's text in memory for as long as the process runs. */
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
          .map((file) => [file, readText(path.join(folder, file))]),
      );
      return { contents: `export default ${JSON.stringify(sources)};` };
    });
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
    ids.map((id) => {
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
