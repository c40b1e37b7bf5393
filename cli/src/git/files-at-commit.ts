/** The files of the repository as they were at a commit: what `--changed-since` compares with. */
import { spawnSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import path from 'node:path';
import { isFetchedOrBuilt } from '../../../core/analysis/sources/file-role';
import { isElixir, kindOf } from '../../../core/project/manifests';
import { isNotebook } from '../../../core/text/livebook';
import type { Entry, Missing, Source } from '../../../core/workspace/files';
import { folderOf, nameOf, pathWithin, placeIn } from '../../../core/workspace/places';
import { decode, readRegularFile, slashed } from '../../../host/disk';
import { Failure } from '../failure';
import type { RunDisk } from '../files/disk-snapshot';
import type { PlainTarget } from '../lint/find-targets';

/** Paths are relative to the root. */
export interface Past {
  readonly root: string;
  readonly files: ReadonlyMap<string, Entry['kind']>;
  /** What the files held that are different now, or gone. */
  readonly changed: ReadonlyMap<string, Source>;
}

/** The commit where `reference` and the present branch part. A Failure where git cannot tell; `flag` is what it calls the question. */
export function mergeBase(reference: string, cwd: string, flag: string): { readonly root: string; readonly base: string } {
  const ask = (directory: string, ...args: readonly string[]) =>
    git(directory, flag, args)
      ?.toString()
      .replace(/\r?\n$/, '');
  const root = ask(cwd, 'rev-parse', '--show-toplevel');
  if (root === undefined) throw new Failure(`${flag}: the working directory is not in a git repository.`);
  const commit = ask(cwd, 'rev-parse', '--verify', '--quiet', '--end-of-options', `${reference}^{commit}`);
  if (!commit) throw new Failure(`${flag}: git cannot find this commit. In a shallow clone, as in CI, fetch it first.`);
  const base = ask(cwd, 'merge-base', commit, 'HEAD');
  if (!base) {
    throw new Failure(
      `${flag}: it has no common ancestor with HEAD. In a shallow clone, as in CI, fetch more history (\`git fetch --unshallow\`).`,
    );
  }
  return { root, base };
}

/**
 * The files at the merge base. `named` are files that matter whatever they are called.
 *
 * Git is only asked for what the commit holds, and never looks at the files themselves: for that it would run the filters that the repository
 * names in its configuration.
 */
export function readPast(reference: string, cwd: string, named: readonly string[], flag = `\`--changed-since ${reference}\``): Past {
  const { root, base } = mergeBase(reference, cwd, flag);
  const listed = git(root, flag, ['ls-tree', '-r', '-z', '--full-tree', base])?.toString();
  if (listed === undefined) throw new Failure(`${flag}: git could not list the files of that commit.`);
  const asked = new Set(named.map((name) => pathWithin(root, slashed(path.resolve(cwd, name)))));
  const files = new Map<string, Entry['kind']>();
  const blobs = new Map<string, string>();
  for (const line of listed.split('\0').slice(0, -1)) {
    // `100644 blob 5f3c…\tlib/a.ex`
    const [mode = '', type, blob = ''] = line.split(/[ \t]/, 3);
    const file = line.slice(line.indexOf('\t') + 1);
    const kind = type !== 'blob' ? 'other' : mode === '120000' ? 'link' : 'file';
    files.set(file, kind);
    if (kind === 'file' && (matters(file) || asked.has(file)) && !isBlob(blob, placeIn(root, file))) blobs.set(file, blob);
  }
  return { root, files, changed: readBlobs(root, flag, blobs) };
}

/** Whether findings may stand in a file, or depend on it. */
function matters(file: string): boolean {
  return (
    !isFetchedOrBuilt(file) &&
    (isElixir(file) || isNotebook(file) || kindOf(file) !== undefined || /(?:^|\/)\.(?:gitignore|netsplit\.json)$/.test(file))
  );
}

/** Whether the file is what git has under this name; also with the line ends that git may have given it on Windows. */
export function isBlob(name: string, file: string): boolean {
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

export function readBlobs(root: string, flag: string, blobs: ReadonlyMap<string, string>): ReadonlyMap<string, Source> {
  const found = new Map<string, Source>();
  if (blobs.size === 0) return found;
  const answer = git(root, flag, ['cat-file', '--batch'], [...blobs.values(), ''].join('\n')) ?? Buffer.alloc(0);
  let at = 0;
  for (const file of blobs.keys()) {
    // `5f3c… blob 120`, the content, and a line end.
    const start = answer.indexOf('\n', at) + 1;
    const size = / blob (\d+)$/.exec(answer.toString('latin1', at, Math.max(start - 1, at)))?.[1];
    if (size === undefined) throw new Failure(`${flag}: git cannot read \`${file}\` at that commit. In a partial clone, fetch it first.`);
    at = start + Number(size) + 1;
    found.set(file, decode(answer.subarray(start, at - 1)));
  }
  return found;
}

/** What git answers; undefined where it says no. */
export function git(directory: string, flag: string, args: readonly string[], input = ''): Buffer | undefined {
  const { status, stdout, error } = spawnSync('git', ['-C', directory, ...args], {
    // Windows looks for the program where it is started first, and a project may hold a `git.exe`.
    cwd: path.dirname(process.execPath),
    // A partial clone would fetch what it lacks, by a command that the repository names.
    env: { ...process.env, GIT_NO_LAZY_FETCH: '1', GIT_ALLOW_PROTOCOL: '' },
    input,
    maxBuffer: 256 * 1024 * 1024,
    stdio: ['pipe', 'pipe', 'ignore'],
  });
  if (error) throw new Failure(`${flag}: git cannot be run: ${error.message}.`);
  return status === 0 ? stdout : undefined;
}

/** Those of the targets that are new or different. A Failure for one that is not in the repository. */
export function changedTargets<T extends PlainTarget>({ root, files, changed }: Past, targets: readonly T[], disk: RunDisk): readonly T[] {
  return targets.filter(({ file, shown }) => {
    const own = pathWithin(root, disk.stat(file)?.real ?? file);
    if (own === undefined) throw new Failure(`\`--changed-since\`: \`${shown}\` is not in the repository of the working directory.`);
    return changed.has(own) || !files.has(own);
  });
}

const missing: Missing = { kind: 'missing', reason: 'does not exist' };

/** The disk with the repository as it was. Links lead where they lead now. */
export function pastDisk({ root, files, changed }: Past, now: RunDisk): RunDisk {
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

  const reals = new Map<string, string>();
  /** Where a folder really is, or was. */
  const realOf = (folder: string): string => {
    const parent = folderOf(folder);
    const real = reals.get(folder) ?? now.stat(folder)?.real ?? (parent === undefined ? folder : placeIn(realOf(parent), nameOf(folder)));
    reals.set(folder, real);
    return real;
  };
  const put = new Map<string, Source>();
  return {
    ...now,
    list(directory) {
      const folder = pathWithin(root, realOf(directory));
      if (folder === undefined) return now.list(directory);
      const entries = folders.get(folder);
      return entries ? [...entries].map(([name, kind]) => ({ name, kind })) : missing;
    },
    read(file) {
      const own = pathWithin(root, placeIn(realOf(folderOf(file) ?? file), nameOf(file)));
      return put.get(file) ?? (own === undefined || files.has(own) ? (changed.get(own ?? '') ?? now.read(file)) : missing);
    },
    put: (file, source) => void put.set(file, source),
  };
}
