/** Reports which files were not copied to the nodes, and why copying is slow. */

import path from 'node:path';
import { isFor, option } from '../../core/lab/advice';
import { joinWithAnd } from '../../core/text/words';
import { isWithin } from '../../host/paths';
import { copySizeLimits } from './listing';
import type { Mirror } from './mirror';
import { resolveSymlinks } from './paths';
import { event } from './protocol';
import type { Run } from './run';
import type { Vm } from './vm';

const maxPathsShown = 4;
/** Copying takes a second or more once a project is this many times `copySizeLimits`. */
const slowCopyFactor = 10;

export function reportCopyProblems(run: Run, root: string, { listing, sources }: Mirror): void {
  reportUncopiedPaths(run, root, listing.leftOut);
  const deps = resolveSymlinks(sources.deps);
  const byFolder = new Map<string, number>();
  for (const [file, entry] of listing.entries) {
    if (entry.kind !== 'file' || isWithin(deps, file)) continue;
    const folder = path.dirname(path.relative(root, file)).split(path.sep).slice(0, 3).join('/');
    byFolder.set(folder, (byFolder.get(folder) ?? 0) + 1 / copySizeLimits.files + entry.size / copySizeLimits.bytes);
  }
  const ranked = [...byFolder].sort(([, a], [, b]) => b - a);
  if (ranked.reduce((sum, [, weight]) => sum + weight, 0) > slowCopyFactor)
    run.notice(
      `Every node gets a copy of the project, which is large, most of all in ${ranked[0]?.[0]}. A large folder that git ignores is left out.`,
    );
}

/** Adds a notice whenever the application lists a directory outside the project that is too large for the VM to copy on demand. */
export function watchUncopiedPaths(run: Run, root: string, vm: Vm): void {
  vm.on(event<string>('left_out'), (directory) => reportUncopiedPaths(run, root, [directory]));
}

function reportUncopiedPaths(run: Run, root: string, files: readonly string[]): void {
  if (files.length === 0) return;
  const paths = files.map((file) => path.relative(root, file) || '.').sort();
  const shown = paths.length > maxPathsShown ? [...paths.slice(0, maxPathsShown - 1), `${paths.length - maxPathsShown + 1} more`] : paths;
  run.notice(
    `Not copied, because large and not in git: ${joinWithAnd(shown)}. The nodes see such a folder as empty. To copy one, ${isFor('editor') ? 'put' : 'pass'} ${option('copy', paths.slice(0, 1))}.`,
  );
}
