// Assigns the chunks to the files of dist/. Browser-capable bundles contain all that the browser needs. Any other chunk goes into one
// bundle, from whose file the others read it at run time.
import path from 'node:path';
import { Script } from 'node:vm';
import { chunkMarker, compileSharedChunks, type SharedChunks, sharedMarker } from '../../cli/src/process/shared-chunks';
import type { Chunk } from './chunks';
import { universalOptions } from './options';

export interface Bundle {
  readonly entry: string;
  readonly outfile: string;
  /** The module that a browser runs. A browser cannot read shared chunks, so the bundle holds all that this module needs. */
  readonly browserEntry?: string;
}

/** Returns the source of each bundle by its `outfile`. */
export function linkBundles(bundles: readonly Bundle[], chunks: readonly Chunk[]): ReadonlyMap<string, string> {
  const byId = new Map(chunks.map((chunk) => [chunk.id, chunk]));
  const idOf = (entry: string): string => {
    const chunk = chunks.find((candidate) => candidate.entry === entry);
    if (!chunk) throw new Error(`${entry} is neither an entry point nor the target of an import().`);
    return chunk.id;
  };
  const neededBy = (entry: string, imports: 'static' | 'all'): ReadonlySet<string> => {
    const ids = new Set([idOf(entry)]);
    for (const id of ids) for (const to of byId.get(id)?.imports ?? []) if (imports === 'all' || !to.isDynamic) ids.add(to.id);
    return ids;
  };

  const held = new Map<string, ReadonlySet<string>>();
  const holderOf = (id: string): string | undefined => [...held].find(([, ids]) => ids.has(id))?.[0];
  for (const { entry, outfile, browserEntry } of bundles)
    if (browserEntry) held.set(outfile, new Set([...neededBy(entry, 'static'), ...neededBy(browserEntry, 'all')]));
  // Assign to the browser-capable bundles last, so that the editor does not parse chunks that could live in another file.
  for (const { entry, outfile } of [...bundles].sort((a, b) => Number(held.has(a.outfile)) - Number(held.has(b.outfile))))
    held.set(outfile, new Set([...(held.get(outfile) ?? []), ...[...neededBy(entry, 'all')].filter((id) => !holderOf(id))]));

  return new Map(
    bundles.map(({ entry, outfile }) => {
      const needed = neededBy(entry, 'all');
      const own: Chunk[] = [];
      const shared: Record<string, string[]> = {};
      for (const chunk of chunks.filter(({ id }) => needed.has(id))) {
        if (held.get(outfile)?.has(chunk.id)) own.push(chunk);
        else (shared[path.basename(holderOf(chunk.id) as string)] ??= []).push(chunk.id);
      }
      const source = sourceOf(idOf(entry), own, shared);
      // Syntax check: throws if an import or export was not rewritten.
      new Script(source, { filename: outfile });
      return [outfile, source];
    }),
  );
}

/** Returns a bundle's source. Each chunk's function is parenthesised, so that V8 compiles it eagerly instead of parsing it twice. */
function sourceOf(entry: string, own: readonly Chunk[], shared: SharedChunks): string {
  const definitions = own.map(({ id, body }) => `${chunkMarker}${id}\n"${id}":(function(){${body}}),`);
  return `(function () {
${universalOptions.banner.js}
const chunkTable = {${sharedMarker}${JSON.stringify(shared)}${definitions.join('')}${chunkMarker}end
};
const requireExternal = (name) => require(name);
const chunkExports = new Map();
function loadChunk(id) {
  if (!chunkTable[id])
    Object.assign(chunkTable, require("./shared-chunks.js").${compileSharedChunks.name}(__filename, { require, requireExternal, __filename, __dirname, importMetaUrl, loadChunk }));
  if (!chunkExports.has(id)) chunkExports.set(id, chunkTable[id].call());
  return chunkExports.get(id);
}
const entryExports = loadChunk("${entry}");
if (entryExports) module.exports = entryExports;
})();
`;
}
