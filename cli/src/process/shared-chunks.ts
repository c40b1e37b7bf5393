/**
 * Reads the code that a bundle shares with other bundles. Each chunk is shipped in one file, between two marker comments, and a bundle that
 * needs it names that file in a comment of its own. `scripts/bundling/link.ts` writes the markers.
 */
import { readFileSync } from 'node:fs';
import path from 'node:path';
import { compileFunction } from 'node:vm';

/** The ids of chunks by the name of the file that holds them, in that file's order. */
export type SharedChunks = Readonly<Record<string, readonly string[]>>;

export const sharedMarker = '\n//# shared ';
export const chunkMarker = '\n//# chunk ';

/** The source of a bundle with its shared chunks inserted, so that V8 can compile and cache it as one script. */
export function linkedSource(file: string): Buffer {
  const source = readFileSync(file);
  const at = source.indexOf(sharedMarker);
  return at < 0 ? source : Buffer.concat([source.subarray(0, at), ...readSharedChunks(file, source), source.subarray(at)]);
}

/** A bundle that Node has loaded directly calls this when it first misses a chunk. `scope` has the variables that chunks use. */
export function compileSharedChunks(file: string, scope: Readonly<Record<string, unknown>>): object {
  const body = `return {${Buffer.concat(readSharedChunks(file, readFileSync(file)))}\n}`;
  return compileFunction(body, Object.keys(scope), { filename: file })(...Object.values(scope));
}

function readSharedChunks(file: string, source: Buffer): readonly Buffer[] {
  const start = source.indexOf(sharedMarker) + sharedMarker.length;
  const shared: SharedChunks = JSON.parse(source.toString('utf8', start, source.indexOf('\n', start)));
  return Object.entries(shared).flatMap(([name, ids]) => readChunks(path.join(path.dirname(file), name), ids));
}

function readChunks(file: string, ids: readonly string[]): readonly Buffer[] {
  const source = readFileSync(file);
  let end = 0;
  return ids.map((id) => {
    const start = source.indexOf(`${chunkMarker}${id}`, end);
    end = source.indexOf(chunkMarker, start + 1);
    if (start < 0 || end < 0) throw new Error(`\`${file}\` is damaged, or belongs to another build`);
    return source.subarray(start, end);
  });
}
