/** Finds where `init` has to write a file whose path has symbolic links. Teams often link one assistant's folder to another's. */
import { existsSync, lstatSync, readlinkSync, realpathSync } from 'node:fs';
import path from 'node:path';
import { tryOrUndefined } from '../../../core/text/attempt';
import { isWithin, selfAndAncestors } from '../../../host/paths';

const maxLinks = 40;

/** Also follows links whose target does not exist yet. A `problem` says why the file must not be written. */
export function linkTarget(name: string, cwd: string): { readonly file: string } | { readonly problem: string } {
  let links = 0;
  const follow = (file: string): string => {
    if (existsSync(file)) return realpathSync(file);
    const parent = follow(path.dirname(file));
    const own = path.join(parent, path.basename(file));
    const isLink = tryOrUndefined(() => lstatSync(own).isSymbolicLink());
    return isLink && ++links <= maxLinks ? follow(path.resolve(parent, readlinkSync(own))) : own;
  };
  const file = follow(path.join(cwd, name));
  const project = realpathSync(selfAndAncestors(cwd).find((directory) => existsSync(path.join(directory, '.git'))) ?? cwd);
  if (links > maxLinks) return { problem: 'its symbolic links form a loop' };
  if (!isWithin(project, file) || /(?:^|[\\/])\.git(?:$|[\\/])/i.test(path.relative(project, file)))
    return { problem: 'a symbolic link points outside the project' };
  return { file };
}
