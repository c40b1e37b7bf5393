/** Helpers for absolute native paths. */
import { existsSync } from 'node:fs';
import path from 'node:path';

/** Whether `candidate` is `directory` or lies below it; both absolute and normalised. */
export function isWithin(directory: string, candidate: string): boolean {
  const relative = path.relative(directory, candidate);
  return relative === '' || (relative !== '..' && !relative.startsWith(`..${path.sep}`) && !path.isAbsolute(relative));
}

/** The directory and those above it, innermost first. */
export function selfAndAncestors(directory: string): string[] {
  const parent = path.dirname(directory);
  return parent === directory ? [directory] : [directory, ...selfAndAncestors(parent)];
}

/** The top directory of the repository that holds `directory`. */
export function repositoryOf(directory: string): string | undefined {
  return selfAndAncestors(directory).find((each) => existsSync(path.join(each, '.git')));
}
