/** Reads the repository's files as of a commit, as the base for `--changed-since`. */
import { createHash } from 'node:crypto';
import path from 'node:path';
import { isFetchedOrBuilt } from '../../../core/analysis/sources/file-role';
import { isElixir, manifestKindOf } from '../../../core/project/manifests';
import { fetchCommand } from '../../../core/text/fetch-command';
import { isNotebook } from '../../../core/text/livebook';
import type { Entry, MissingEntry, ReadResult } from '../../../core/workspace/files';
import { folderOf, nameOf, pathWithin, placeIn } from '../../../core/workspace/places';
import { decode, readRegularFile, withForwardSlashes } from '../../../host/disk';
import { Failure } from '../failure';
import type { CachingDisk } from '../files/disk-snapshot';
import type { TargetWithoutSettings } from '../lint/find-targets';
import { type GitOptions, gitRecords, gitStdout, runGit } from './run-git';
import { readIndex, untrackedRepositories } from './work-tree';

/** The repository's files at the base commit. Paths are relative to `root`. */
export interface CommitSnapshot {
  readonly root: string;
  readonly files: ReadonlyMap<string, Entry['kind']>;
  /**
   * The old content of the files that have since been modified or deleted. Covers only files that can affect findings or were named as
   * arguments.
   */
  readonly changed: ReadonlyMap<string, ReadResult>;
  /** Folders that count as unchanged: nested repositories that are not submodules, and the submodules in `unread`. */
  readonly uncompared: readonly string[];
  /** Submodules whose clone lacks the commit that they had at the base, as a shallow clone does after an update. */
  readonly unread: readonly { readonly folder: string; readonly commit: string }[];
}

/**
 * Returns the repository root and the merge base of `reference` and HEAD. Otherwise throws a `Failure` whose message starts with `flag`.
 */
export function mergeBase(reference: string, cwd: string, flag: string): { readonly root: string; readonly base: string } {
  const lineOf = (output: Buffer | undefined) => output?.toString().replace(/\r?\n$/, '');
  const ask = (directory: string, ...args: readonly string[]) => lineOf(gitStdout(directory, flag, args));
  const { output, message } = runGit(cwd, flag, ['rev-parse', '--show-toplevel']);
  const root = lineOf(output);
  if (root === undefined) {
    if (message.includes('not a git repository')) throw new Failure(`${flag}: the working directory is not in a git repository.`);
    throw new Failure(`${flag}: git cannot read the repository: ${message}`);
  }
  const commit = ask(cwd, 'rev-parse', '--verify', '--quiet', '--end-of-options', `${reference}^{commit}`);
  if (!commit) {
    const remotes = ask(cwd, 'remote')?.split(/\r?\n/) ?? [];
    const remote = remotes.find((each) => ask(cwd, 'rev-parse', '--verify', '--quiet', `refs/remotes/${each}/${reference}`));
    const fetch = fetchCommand(reference, remotes, ask(cwd, 'rev-parse', '--is-shallow-repository') === 'true');
    const advice = remote ? `Did you mean \`${remote}/${reference}\`?` : `Correct the name${fetch ? `, or run \`${fetch}\`` : ''}.`;
    throw new Failure(`${flag}: git cannot find this commit. ${advice}`);
  }
  const base = ask(cwd, 'merge-base', commit, 'HEAD');
  if (!base) {
    throw new Failure(
      `${flag}: it has no common ancestor with HEAD. In a shallow clone, as in CI, fetch more history (\`git fetch --unshallow\`).`,
    );
  }
  return { root, base };
}

/**
 * Reads the files at the merge base. The files in `named` are compared whatever their extension.
 * Git is never asked to read the content of working-tree files, because it would run the filters from the repository's configuration.
 */
export function readMergeBaseSnapshot(
  reference: string,
  cwd: string,
  named: readonly string[],
  flag = `\`--changed-since ${reference}\``,
): CommitSnapshot {
  return readCommit(mergeBase(reference, cwd, flag), cwd, named, flag);
}

/** The files at exactly the commit `base` of the repository in `root`. */
export function readCommit(
  { root, base }: ReturnType<typeof mergeBase>,
  cwd: string,
  named: readonly string[],
  flag: string,
): CommitSnapshot {
  const asked = new Set(named.map((name) => pathWithin(root, withForwardSlashes(path.resolve(cwd, name)))));
  const files = new Map<string, Entry['kind']>();
  const changed = new Map<string, ReadResult>();
  const uncompared: string[] = [];
  const unread: CommitSnapshot['unread'][number][] = [];

  /**
   * Adds the files of one commit of the repository or a submodule. `now` is its current folder, and `then` its folder at the base. Returns
   * false if the commit is missing.
   */
  const add = (now: string, then: string, commit: string): boolean => {
    const [directory, options] = [placeIn(root, now), { isNested: now !== '' }];
    const tree = readTree(directory, flag, commit, options);
    if (!tree) return false;
    const { submodules, sparse } = readIndex(directory, flag, options);
    const inPast = new Set(tree.map(({ name }) => name));
    const blobs = new Map<string, string>();
    for (const { mode, id, name } of tree) {
      const file = path.posix.join(then, name);
      if (sparse.has(name)) continue;
      if (mode === '160000') {
        // If the submodule is gone from this path it may have moved, so look for its commit in the new submodules.
        const places = submodules.includes(name) ? [name] : submodules.filter((other) => !inPast.has(other));
        if (isFetchedOrBuilt(file) || places.some((place) => add(path.posix.join(now, place), file, id))) continue;
        if (submodules.includes(name)) unread.push({ folder: path.posix.join(now, name), commit: id });
        continue;
      }
      files.set(file, mode === '120000' ? 'link' : 'file');
      if (mode !== '120000' && (affectsFindings(file) || asked.has(file)) && !matchesBlobId(id, placeIn(root, file))) blobs.set(file, id);
    }
    for (const [file, source] of readBlobs(directory, flag, blobs, options)) changed.set(file, source);
    uncompared.push(...untrackedRepositories(directory, flag, options).map((name) => path.posix.join(now, name)));
    return true;
  };
  if (!add('', '', base)) throw new Failure(`${flag}: git could not list the files of that commit.`);
  return { root, files, changed, uncompared: [...uncompared, ...unread.map(({ folder }) => folder)], unread };
}

function readTree(directory: string, flag: string, commit: string, options: GitOptions) {
  return gitRecords(directory, flag, ['ls-tree', '-r', '-z', '--full-tree', commit], options)?.map((record) => {
    // `100644 blob 5f3c…\tlib/a.ex`
    const [mode = '', , id = ''] = record.split(/[ \t]/, 3);
    return { mode, id, name: record.slice(record.indexOf('\t') + 1) };
  });
}

const isUncompared = ({ uncompared }: CommitSnapshot, file: string): boolean =>
  uncompared.some((folder) => pathWithin(folder, file) !== undefined);

/** A note for each submodule with targets that could not be compared. */
export function unreadSubmoduleNotes(
  { root, unread }: CommitSnapshot,
  targets: readonly TargetWithoutSettings[],
  disk: CachingDisk,
): readonly string[] {
  return unread
    .filter(({ folder }) => targets.some(({ file }) => pathWithin(placeIn(root, folder), disk.stat(file)?.real ?? file) !== undefined))
    .map(
      ({ folder, commit }) =>
        `the submodule \`${folder}\` counts as unchanged, because it lacks its former commit. Run \`git fetch origin ${commit}\` in it.`,
    );
}

/** Whether a file can contain findings, or affect those of other files. */
function affectsFindings(file: string): boolean {
  return (
    !isFetchedOrBuilt(file) &&
    (isElixir(file) || isNotebook(file) || manifestKindOf(file) !== undefined || /(?:^|\/)\.(?:gitignore|netsplit\.json)$/.test(file))
  );
}

/** Whether the file's content has the git blob id `name`, either as it is or with CRLF converted to LF, for Windows checkouts. */
export function matchesBlobId(name: string, file: string): boolean {
  const bytes = readRegularFile(file);
  if ('kind' in bytes) return false;
  const nameOf = (content: Buffer) =>
    createHash(name.length === 64 ? 'sha256' : 'sha1')
      .update(`blob ${content.length}\0`)
      .update(content)
      .digest('hex');
  return (
    nameOf(bytes) === name ||
    (bytes.includes('\r\n') && nameOf(Buffer.from(bytes.toString('latin1').replaceAll('\r\n', '\n'), 'latin1')) === name)
  );
}

export function readBlobs(
  root: string,
  flag: string,
  blobs: ReadonlyMap<string, string>,
  options: GitOptions = {},
): ReadonlyMap<string, ReadResult> {
  const found = new Map<string, ReadResult>();
  if (blobs.size === 0) return found;
  const answer =
    gitStdout(root, flag, ['cat-file', '--batch'], { ...options, input: [...blobs.values(), ''].join('\n') }) ?? Buffer.alloc(0);
  let at = 0;
  for (const file of blobs.keys()) {
    // Each record is a header line such as `5f3c… blob 120`, then the content and a newline.
    const start = answer.indexOf('\n', at) + 1;
    const size = / blob (\d+)$/.exec(answer.toString('latin1', at, Math.max(start - 1, at)))?.[1];
    if (size === undefined) throw new Failure(`${flag}: git cannot read \`${file}\` at that commit. In a partial clone, fetch it first.`);
    at = start + Number(size) + 1;
    found.set(file, decode(file, answer.subarray(start, at - 1)));
  }
  return found;
}

/** Returns the targets that are new or modified. Throws a `Failure` if a target is outside the repository. */
export function changedTargets<T extends TargetWithoutSettings>(
  past: CommitSnapshot,
  targets: readonly T[],
  disk: CachingDisk,
): readonly T[] {
  return targets.filter(({ file, shown }) => {
    const own = pathWithin(past.root, disk.stat(file)?.real ?? file);
    if (own === undefined) throw new Failure(`\`--changed-since\`: \`${shown}\` is not in the repository of the working directory.`);
    return isChanged(past, own);
  });
}

/** Whether a file is new, or is listed in `past.changed` as modified or deleted. `file` is relative to the repository root. */
export const isChanged = (past: CommitSnapshot, file: string): boolean =>
  !isUncompared(past, file) && (past.changed.has(file) || !past.files.has(file));

const missingFile: MissingEntry = { kind: 'missing', reason: 'does not exist' };

/** Returns a view of the disk with the repository at the base commit. Symbolic links resolve to their current targets. */
export function diskAtCommit(past: CommitSnapshot, now: CachingDisk): CachingDisk {
  const { root, files, changed } = past;
  const folders = new Map<string, Map<string, Entry['kind']>>([['', new Map()]]);
  const add = (file: string, kind: Entry['kind']): void => {
    const folder = file.slice(0, Math.max(file.lastIndexOf('/'), 0));
    if (!folders.has(folder)) {
      folders.set(folder, new Map());
      add(folder, 'directory');
    }
    folders.get(folder)?.set(nameOf(file), kind);
  };
  for (const [file, kind] of files) add(file, kind);
  for (const folder of past.uncompared) add(folder, 'directory');

  const reals = new Map<string, string>();
  /** Resolves the symbolic links in a folder's path, even if the folder has been deleted. */
  const realOf = (folder: string): string => {
    const parent = folderOf(folder);
    const real = reals.get(folder) ?? now.stat(folder)?.real ?? (parent === undefined ? folder : placeIn(realOf(parent), nameOf(folder)));
    reals.set(folder, real);
    return real;
  };
  const put = new Map<string, ReadResult>();
  return {
    ...now,
    list(directory) {
      const folder = pathWithin(root, realOf(directory));
      if (folder === undefined || isUncompared(past, folder)) return now.list(directory);
      const entries = folders.get(folder);
      return entries ? [...entries].map(([name, kind]) => ({ name, kind })) : missingFile;
    },
    read(file) {
      const own = pathWithin(root, placeIn(realOf(folderOf(file) ?? file), nameOf(file)));
      if (own === undefined || isUncompared(past, own)) return put.get(file) ?? now.read(file);
      return put.get(file) ?? (files.has(own) ? (changed.get(own) ?? now.read(file)) : missingFile);
    },
    put: (file, source) => void put.set(file, source),
  };
}
