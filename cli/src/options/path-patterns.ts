/** Expands path arguments on Windows, whose shells leave that to the program. */
import path from 'node:path';
import { compileGlob } from '../../../core/text/glob-pattern';
import { disk } from '../../../host/disk';

/**
 * Returns the paths that match `*`, `?` and `**` in any letter case, spelled as on disk. An argument that matches nothing is returned
 * unchanged, so that the error names it.
 */
export function expandPathPattern(given: string, cwd: string): readonly string[] {
  const { root } = path.parse(given);
  const segments = given.slice(root.length).split(/[\\/]/).filter(Boolean);
  const found = segments.reduce((folders, segment) => folders.flatMap((folder) => matchesIn(folder, segment, cwd)), [root || '.']);
  return found.length > 0 ? found : [given];
}

function matchesIn(folder: string, segment: string, cwd: string): string[] {
  const listed = disk.list(path.resolve(cwd, folder));
  const entries = 'kind' in listed ? [] : listed.filter(({ name }) => segment.startsWith('.') || !name.startsWith('.'));
  if (segment === '**')
    return [folder, ...entries.flatMap(({ name, kind }) => (kind === 'directory' ? matchesIn(path.join(folder, name), segment, cwd) : []))];
  const [names, wanted] = [entries.map(({ name }) => name), segment.toLowerCase()];
  if (/[*?]/.test(segment)) {
    const matches = compileGlob(wanted);
    return names.filter((name) => matches(name.toLowerCase())).map((name) => path.join(folder, name));
  }
  const spelled = names.includes(segment) ? segment : names.find((name) => name.toLowerCase() === wanted);
  const place = path.join(folder, spelled ?? segment);
  return disk.stat(path.resolve(cwd, place)) ? [place] : [];
}
