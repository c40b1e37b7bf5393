/** Helpers for absolute native paths. */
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
