/** Finds and reads the Elixir files under a path, as `netsplit check` does. */
import path from 'node:path';
import { isElixir } from '../../core/project/manifests';
import { createAncestorLookup } from '../../core/workspace/ancestor-lookup';
import { textOf } from '../../core/workspace/files';
import { walk } from '../../core/workspace/walk';
import { disk, withForwardSlashes } from '../../host/disk';

export interface ElixirFile {
  /** Relative to the searched path. */
  readonly path: string;
  readonly text: string;
}

/** Returns the Elixir files in a directory, in a deterministic order. `place` may also be a single file. */
export async function elixirFilesAt(place: string): Promise<readonly ElixirFile[]> {
  const start = withForwardSlashes(path.resolve(place));
  const isFolder = disk.stat(start)?.kind === 'directory';
  const around = createAncestorLookup(disk, () => []);
  const files = isFolder ? (await walk(disk, around, start, { wanted: isElixir })).files.map(({ file }) => file) : [start];
  const read = await Promise.all(files.map(async (file) => ({ path: path.posix.relative(start, file), text: await textOf(disk, file) })));
  return read.filter((file): file is ElixirFile => file.text !== undefined);
}
