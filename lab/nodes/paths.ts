/** Path helpers for trees. A tree is a directory that holds copies under their full real paths: `/home/app` is at `<tree>/home/app`. */
import { realpathSync } from 'node:fs';
import path from 'node:path';
import { tryOrUndefined } from '../../core/text/attempt';
import { isWithin } from '../../host/paths';

/** Strips the `tree` prefix, which gives the user's real path. Returns a path outside the tree unchanged. */
export function stripTreePrefix(tree: string, file: string): string {
  return isWithin(tree, file) ? file.slice(tree.length) || '/' : file;
}

/** Resolves symlinks in the longest prefix of the path that exists. */
export function resolveSymlinks(file: string): string {
  const real = tryOrUndefined(() => realpathSync.native(file));
  return real ?? (path.dirname(file) === file ? file : path.join(resolveSymlinks(path.dirname(file)), path.basename(file)));
}
