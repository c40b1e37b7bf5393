/** Opens the workspace for one run, covering the working directory and the paths given as arguments. */

import path from 'node:path';
import { createExtractor } from '../../../core/elixir/extract';
import { rules } from '../../../core/rules/index';
import { pathWithin } from '../../../core/workspace/places';
import { createWorkspace, type Workspace } from '../../../core/workspace/workspace';
import { withForwardSlashes } from '../../../host/disk';
import type { Cache } from '../cache/index';
import { type CachingDisk, createCachingDisk } from '../files/disk-snapshot';
import { type CommitSnapshot, diskAtCommit } from '../git/files-at-commit';
import type { ParserThreads } from './parser-threads';
import { noTimings, type Timings } from './timings';

export interface RunWorkspace {
  readonly workspace: Workspace;
  readonly disk: CachingDisk;
  readonly cache: Cache | undefined;
  /** The paths of the files that were lowered to IR, most recent last. */
  readonly lowered: string[];
  /** The workspace at the base commit of `--changed-since`. */
  readonly past?: BaseCommitWorkspace;
}

export interface BaseCommitWorkspace extends RunWorkspace {
  readonly commit: CommitSnapshot;
}

interface RunOptions {
  readonly disk?: CachingDisk;
  /** The path of `--config`. */
  readonly configuration?: string | undefined;
  readonly threads?: ParserThreads;
  readonly cache?: Cache | undefined;
  readonly timings?: Timings;
  readonly past?: CommitSnapshot | undefined;
}

/**
 * How many characters of source keep their IR in memory. Ten times the editor's limit: a run is short, and would otherwise lower a third of
 * its files twice.
 */
const irCacheCharacters = 4_000_000;

export async function openWorkspace(cwd: string, named: readonly string[], options: RunOptions = {}): Promise<RunWorkspace> {
  const { disk = createCachingDisk(), timings = noTimings, past, threads } = options;
  const opened = withForwardSlashes(cwd);
  const others = named
    .map((name) => withForwardSlashes(path.resolve(cwd, name)))
    .filter((place) => pathWithin(opened, place) === undefined);
  const extract = await createExtractor(threads?.treeOf);
  const configuration = options.configuration === undefined ? undefined : withForwardSlashes(path.resolve(cwd, options.configuration));
  const lowered: string[] = [];
  const open = (files: CachingDisk, cache?: Cache): RunWorkspace => ({
    disk: files,
    cache,
    lowered,
    workspace: createWorkspace({
      files,
      folders: () => [opened, ...others],
      rules,
      recorderOf: cache?.of,
      tuning: { keptText: irCacheCharacters, derivedAhead: threads?.derivedAhead },
      extract(...source) {
        lowered.push(source[0]);
        return timings.measure('parse', () => extract(...source));
      },
      ...(configuration !== undefined && { configuration }),
    }),
  });
  if (!past) return open(disk, options.cache);
  const before = diskAtCommit(past, disk);
  // The current `--config` file applies to the base commit too.
  if (configuration !== undefined) before.put(configuration, disk.read(configuration));
  return { ...open(disk, options.cache), past: { ...open(before, options.cache?.readOnly()), commit: past } };
}
