/** Evicts unused builds from the lab's cache. */
import { existsSync, readFileSync, statSync } from 'node:fs';
import path from 'node:path';
import { tryOrUndefined } from '../../core/text/attempt';
import { entriesOf, remove, tryLock } from './directories';

/** How long an unused build or compiled agent stays in the cache. */
export const unusedLifetimeMs = 30 * 24 * 3600 * 1000;

/** Removes the builds of projects that no longer exist, and those that have expired, except the `wanted` one. */
export function removeUnusedBuilds(builds: string, wanted: string): void {
  for (const name of entriesOf(builds)) {
    const home = path.join(builds, name);
    // Another run may be creating or removing this build.
    if (home !== wanted) tryOrUndefined(() => isUnused(home) && tryLock(path.join(home, 'lock')) && remove(home));
  }
}

function isUnused(home: string): boolean {
  // Each run writes the project's root to this file.
  const record = path.join(home, 'project');
  const hasRecord = existsSync(record);
  const root = hasRecord ? readFileSync(record, 'utf8') : '';
  return (root !== '' && !existsSync(root)) || Date.now() - statSync(hasRecord ? record : home).mtimeMs > unusedLifetimeMs;
}
