/** Atomic file writes that never follow a symbolic link out of the project. */
import {
  accessSync,
  chmodSync,
  chownSync,
  closeSync,
  constants,
  existsSync,
  linkSync,
  lstatSync,
  openSync,
  readdirSync,
  realpathSync,
  renameSync,
  rmSync,
  type Stats,
  statSync,
  writeSync,
} from 'node:fs';
import path from 'node:path';
import { tryOrUndefined } from '../core/text/attempt';
import { decodeText, withMark } from '../core/text/encoding';
import { readRegularFile } from './disk';
import { isWithin, selfAndAncestors } from './paths';

/** The precondition of a write: the file has exactly these bytes, does not exist (`'nothing'`), or is not checked (`'anything'`). */
export type ExpectedContent = Buffer | 'nothing' | 'anything';

/**
 * Writes a file atomically. An existing file keeps its mode and owner; a new one gets `mode` minus the umask. Returns false without writing
 * if the file does not match `expected`. Throws on a system error or a symbolic link out of the project, leaving the file unchanged.
 */
export function writeFile(file: string, content: Buffer | string, expected: ExpectedContent, cwd: string, mode = 0o666): boolean {
  if (expected === 'nothing' && lstatSync(file, { throwIfNoEntry: false })) return false;
  const place = resolveWriteTarget(file, cwd);
  const before = statReplaceableFile(place);
  removeStaleTempFiles(path.dirname(place));
  const temporary = path.join(path.dirname(place), `.netsplit-${process.pid}.tmp`);
  try {
    writeNew(temporary, typeof content === 'string' ? Buffer.from(content) : content);
    if (before) keepOwner(temporary, before);
    chmodSync(temporary, before ? before.mode & 0o7777 : mode & ~process.umask());
    if (expected === 'nothing') return linkIfAbsent(temporary, place);
    if (expected !== 'anything' && !hasContent(place, expected)) return false;
    renameSync(temporary, place);
    return true;
  } finally {
    rmSync(temporary, { force: true });
  }
}

/** Replaces a file's text, and saves it as UTF-8. Returns false if its text is no longer `before`. Throws if it has invalid bytes. */
export function replaceText(file: string, before: string, after: string, cwd: string): boolean {
  const bytes = readRegularFile(file);
  if ('kind' in bytes) return false;
  const stored = decodeText(bytes);
  if ('reason' in stored) throw new Error(`it is ${stored.reason}`);
  return stored.text === before && writeFile(file, withMark(after, stored.bom), bytes, cwd);
}

/** Checks the path and the permissions that `writeFile` needs, and throws if they are wrong. Changes nothing. */
export function checkWritable(file: string, cwd: string): void {
  const place = resolveWriteTarget(file, cwd);
  statReplaceableFile(place);
  accessSync(path.dirname(place), constants.W_OK);
}

/** Returns the stats of the existing file, if any. Throws unless it is a writable regular file. */
function statReplaceableFile(place: string): Stats | undefined {
  const before = statSync(place, { throwIfNoEntry: false });
  if (before && !before.isFile()) throw new Error(before.isDirectory() ? 'is a directory' : 'not a regular file');
  if (before) accessSync(place, constants.W_OK);
  return before;
}

/**
 * Resolves the symbolic links in a path, which need not exist. Throws if they lead out of the project that contains `cwd`, or, for a file
 * outside that project, out of the file's own folder.
 */
export function resolveWriteTarget(file: string, cwd: string): string {
  const project = selfAndAncestors(cwd).find((directory) => existsSync(path.join(directory, '.git'))) ?? cwd;
  const place = resolveSymlinks(file);
  if (!isWithin(resolveSymlinks(isWithin(project, file) ? project : path.dirname(file)), place))
    throw new Error('a symbolic link points outside the project');
  return place;
}

/** Resolves symbolic links in the part of the path that exists. */
function resolveSymlinks(file: string): string {
  return lstatSync(file, { throwIfNoEntry: false })
    ? realpathSync(file)
    : path.join(resolveSymlinks(path.dirname(file)), path.basename(file));
}

/** Deletes the temporary files that killed runs have left in a directory. */
export function removeStaleTempFiles(directory: string): void {
  try {
    for (const name of readdirSync(directory)) {
      const owner = Number(/^\.netsplit-(\d{1,10})\.tmp$/.exec(name)?.[1]);
      if (owner > 0 && !isOtherLiveProcess(owner)) rmSync(path.join(directory, name), { force: true });
    }
  } catch {
    // Ignore errors: leftover temporary files are harmless.
  }
}

/** Whether a process other than this one is running with the given pid. */
function isOtherLiveProcess(id: number): boolean {
  if (id === process.pid) return false;
  try {
    return process.kill(id, 0);
  } catch (error) {
    return (error as NodeJS.ErrnoException).code === 'EPERM';
  }
}

function writeNew(file: string, bytes: Buffer): void {
  const descriptor = openSync(file, 'wx', 0o600);
  try {
    for (let at = 0; at < bytes.length;) at += writeSync(descriptor, bytes, at);
  } finally {
    closeSync(descriptor);
  }
}

/** Makes the temporary file available as `file`, without overwriting. Returns false if `file` already exists. */
function linkIfAbsent(temporary: string, file: string): boolean {
  try {
    linkSync(temporary, file);
    return true;
  } catch {
    // Either the target exists, or the file system has no hard links.
    if (lstatSync(file, { throwIfNoEntry: false }) !== undefined) return false;
    renameSync(temporary, file);
    return true;
  }
}

function hasContent(file: string, content: Buffer): boolean {
  const bytes = readRegularFile(file, content.length);
  return !('kind' in bytes) && bytes.equals(content);
}

/** Restores the owner and group where permitted: only the superuser can change a file's owner. */
function keepOwner(file: string, { uid, gid }: Stats): void {
  const created = statSync(file);
  if (created.uid === uid && created.gid === gid) return;
  // If this fails, the file belongs to the current user, as with any editor that replaces files.
  tryOrUndefined(() => chownSync(file, uid, gid));
}
