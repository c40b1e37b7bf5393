/** Opens the workspace of the MCP tools, with file reads restricted to the git repository, or to `cwd` outside a repository. */
import { existsSync, realpathSync } from 'node:fs';
import path from 'node:path';
import { tryOrUndefined } from '../../../core/text/attempt';
import type { UnreadableEntry } from '../../../core/workspace/files';
import type { CacheStore } from '../../../host/cache-files';
import { isWithin, selfAndAncestors } from '../../../host/paths';
import { openCache } from '../cache/index';
import { Failure } from '../failure';
import { createCachingDisk } from '../files/disk-snapshot';
import type { CommitSnapshot } from '../git/files-at-commit';
import { openWorkspace, type RunWorkspace } from '../lint/open-workspace';

const outsideProjectError: UnreadableEntry = { kind: 'unreadable', reason: 'is outside of the project' };

export interface Project extends RunWorkspace {
  /** Throws a Failure for a path that leads out of the project. */
  assertContains(given: string): void;
}

/** `store` has the results of earlier calls. The files are read again, and decide which of those still hold. */
export async function openProject(cwd: string, store?: CacheStore, past?: CommitSnapshot): Promise<Project> {
  const root = realpathSync.native(selfAndAncestors(cwd).find((directory) => existsSync(path.join(directory, '.git'))) ?? cwd);
  // A missing file has no real path, so check the path as given.
  const holds = (file: string): boolean => isWithin(root, tryOrUndefined(() => realpathSync.native(file)) ?? file);
  const disk = createCachingDisk();
  const own = {
    ...disk,
    list: (directory: string) => (holds(directory) ? disk.list(directory) : outsideProjectError),
    read: (file: string) => (holds(file) ? disk.read(file) : outsideProjectError),
  };
  return {
    ...(await openWorkspace(cwd, [], { disk: own, past, cache: store && openCache(store(), cwd) })),
    assertContains(given) {
      if (!holds(path.resolve(cwd, given))) throw new Failure(`\`${given}\` is outside of the project. Pass a path inside it.`);
    },
  };
}
