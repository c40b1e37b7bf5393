/** Absolute paths, and their counterparts in a tree: a directory that has files under their whole real paths. */
import { realpathSync } from 'node:fs';
import path from 'node:path';
import { isWithin } from '../../host/paths';

/** The real path that a path in the tree stands for. Another path stays as it is. */
export function outOf(tree: string, file: string): string {
  return isWithin(tree, file) ? file.slice(tree.length) || '/' : file;
}

/** Without links, as far as it exists. */
export function resolved(file: string): string {
  try {
    return realpathSync.native(file);
  } catch {
    return path.dirname(file) === file ? file : path.join(resolved(path.dirname(file)), path.basename(file));
  }
}
