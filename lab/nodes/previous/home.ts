/**
 * Allocates and locks a build directory for an old version. Later runs reuse the directory for any commit, so Mix compiles incrementally.
 */
import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { entriesOf, remove, tryLock } from '../directories';
import { buildDirectoryOf, type Project } from '../project';
import type { Run } from '../run';

/** The number of old-version builds kept between runs. Extra builds for concurrent runs are deleted when those end. */
const maxCachedBuilds = 3;

export function claimBuildDirectory(run: Run, project: Project, commit: string): string {
  run.signal.throwIfAborted();
  const numbered = (index: number) => buildDirectoryOf(run, project, `previous ${index}`);
  const has = (home: string) => existsSync(path.join(home, 'commit')) && readFileSync(path.join(home, 'commit'), 'utf8') === commit;
  const claim = (home: string) => {
    mkdirSync(home, { recursive: true, mode: 0o700 });
    return tryLock(path.join(home, 'lock'));
  };
  const lasting = Array.from({ length: maxCachedBuilds }, (_, index) => numbered(index));
  let found = lasting.filter(has).find(claim);
  for (let index = 0; found === undefined; index++) if (claim(numbered(index))) found = numbered(index);
  const home = found;
  writeFileSync(path.join(home, 'commit'), commit);
  run.atEnd(() => {
    if (!lasting.includes(home))
      for (const name of entriesOf(home)) if (name !== 'lock' && name !== 'project') remove(path.join(home, name));
    remove(path.join(home, 'lock'));
  });
  return home;
}
