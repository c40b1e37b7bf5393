// Splits the product into chunks, so that code which several entry points use exists once. esbuild splits only into ES modules, which neither
// V8's bytecode cache nor VS Code's web host can load, so each chunk is rewritten as the body of a function.
import { isBuiltin } from 'node:module';
import path from 'node:path';
import type { Metafile, Plugin } from 'esbuild';
import { root } from '../root';
import { bundle } from './bundle';
import { universalOptions } from './options';
import { protocolTypesAsCommonjs } from './plugins';
import { readText } from './text-files';

export interface Chunk {
  /** A hash of the content. */
  readonly id: string;
  /** The source file, if this chunk is an entry point or the target of an `import()`. */
  readonly entry: string | undefined;
  readonly imports: readonly { readonly id: string; readonly isDynamic: boolean }[];
  /** A function body that imports other chunks through `loadChunk(id)` and returns this chunk's exports. */
  readonly body: string;
}

/** Returns the chunks of these entry points, and the source files that are in them. */
export async function splitIntoChunks(entryPoints: string[]): Promise<{ chunks: readonly Chunk[]; inputs: readonly string[] }> {
  const { metafile, outputFiles = [] } = await bundle({
    ...universalOptions,
    entryPoints,
    plugins: [...universalOptions.plugins, externalsViaRequirePlugin, protocolTypesAsCommonjs],
    banner: {},
    format: 'esm',
    splitting: true,
    outdir: 'dist',
    entryNames: '[hash]',
    chunkNames: '[hash]',
    minify: true,
    metafile: true,
    write: false,
  });
  const { inputs, outputs } = metafile as Metafile;
  refuseLiveBindings(inputs);
  const texts = new Map(outputFiles.map((file) => [idOf(file.path), file.text]));
  const chunks = Object.entries(outputs).map(([file, { entryPoint, imports }]) => ({
    id: idOf(file),
    entry: entryPoint,
    imports: imports.filter(({ external }) => !external).map((to) => ({ id: idOf(to.path), isDynamic: to.kind === 'dynamic-import' })),
    body: asFunctionBody(texts.get(idOf(file)) as string, imports),
  }));
  return { chunks, inputs: Object.keys(inputs) };
}

const idOf = (file: string): string => path.basename(file, '.js');

/** Rewrites an ES module chunk as a function body. Relies on esbuild putting chunk imports first and exports last. */
function asFunctionBody(module: string, imports: Metafile['outputs'][string]['imports']): string {
  let body = module
    .replace(/import(?:\{([^}]*)\}from)?"\.\/(\w+)\.js";/gy, (_, names: string | undefined, id: string) =>
      names ? `const{${names.replaceAll(' as ', ':')}}=loadChunk("${id}");` : `loadChunk("${id}");`,
    )
    .replace(/export\{([\w$, ]*)\};\n$/, (_, names: string) => `return{${names.split(',').map(asProperty).join()}};`);
  for (const { path: target, external } of imports.filter(({ kind }) => kind === 'dynamic-import')) {
    // Use `requireExternal`, because the parser library shadows `require` in the scope where it calls `import()`.
    const [specifier, load] = external
      ? [target, `requireExternal("${target}")`]
      : [`./${idOf(target)}.js`, `loadChunk("${idOf(target)}")`];
    body = body.replaceAll(`import("${specifier}")`, `Promise.resolve().then(()=>${load})`);
  }
  return body;
}

const asProperty = (exported: string): string => exported.split(' as ').reverse().join(':');

/**
 * Throws if a module needs live bindings: a chunk copies its imports once, and would miss later assignments. These occur with `export let`,
 * and in an ES module that is `require`d.
 */
function refuseLiveBindings(inputs: Metafile['inputs']): void {
  for (const [file, { imports }] of Object.entries(inputs)) {
    const required = imports.find((to) => to.kind === 'require-call' && inputs[to.path]?.format === 'esm');
    if (required) throw new Error(`${file} requires the ES module ${required.path}, which chunks cannot share. Use \`import\`.`);
    if (file.endsWith('.ts') && /^export (?:let|var) /m.test(readText(path.join(root, file))))
      throw new Error(`${file} exports a variable, which chunks cannot share. Export a constant or a function.`);
  }
}

/** Replaces imports of Node and VS Code modules with `require` calls, which, unlike `import`, are allowed inside a function. */
const externalsViaRequirePlugin: Plugin = {
  name: 'required-externals',
  setup(build) {
    build.onResolve({ filter: /^[a-z_:/0-9]+$/ }, ({ path: name, kind }) => {
      if (name !== 'vscode' && !isBuiltin(name)) return undefined;
      return kind === 'import-statement' ? { path: name, namespace: 'required', sideEffects: false } : { path: name, external: true };
    });
    build.onLoad({ filter: /./, namespace: 'required' }, ({ path: name }) => ({ contents: `module.exports = require("${name}");` }));
  },
};
