/** Every file that the command line writes: whole or not at all, and inside of the project. */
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
import { readRegularFile } from '../../../host/disk';
import { isWithin, upwards } from '../../../host/paths';

/** What has to be there for a file to be written: these bytes, nothing of that name, or anything. */
export type Expected = Buffer | 'nothing' | 'anything';

/**
 * Writes a file in one step; an existing one keeps its mode and owner. False, and nothing is written, when there is something else than expected.
 * Throws the system's errors, and one where a link leads out of the project; the file is then as it was. `mode` is for a new file, before the
 * user's mask.
 */
export function writeFile(file: string, content: Buffer | string, expected: Expected, cwd: string, mode = 0o666): boolean {
  if (expected === 'nothing' && lstatSync(file, { throwIfNoEntry: false })) return false;
  const place = placeOf(file, cwd);
  const before = replaceableAt(place);
  removeLeftovers(path.dirname(place));
  const temporary = path.join(path.dirname(place), `.netsplit-${process.pid}.tmp`);
  try {
    writeNew(temporary, typeof content === 'string' ? Buffer.from(content) : content);
    if (before) keepOwner(temporary, before);
    chmodSync(temporary, before ? before.mode & 0o7777 : mode & ~process.umask());
    if (expected === 'nothing') return giveName(temporary, place);
    if (expected !== 'anything' && !holds(place, expected)) return false;
    renameSync(temporary, place);
    return true;
  } finally {
    rmSync(temporary, { force: true });
  }
}

/** Throws the error that `writeFile` would, and changes nothing. */
export function checkWritable(file: string, cwd: string): void {
  const place = placeOf(file, cwd);
  replaceableAt(place);
  accessSync(path.dirname(place), constants.W_OK);
}

/** The file that is there, if any. Throws an error for anything that may not be replaced. */
function replaceableAt(place: string): Stats | undefined {
  const before = statSync(place, { throwIfNoEntry: false });
  if (before && !before.isFile()) throw new Error(before.isDirectory() ? 'is a directory' : 'not a regular file');
  if (before) accessSync(place, constants.W_OK);
  return before;
}

/**
 * Where a file really is, or would be. Throws an error when links lead there from the project that the working directory is in, and it is not in that
 * project; for a file elsewhere, from its folder.
 */
export function placeOf(file: string, cwd: string): string {
  const project = upwards(cwd).find((directory) => existsSync(path.join(directory, '.git'))) ?? cwd;
  const place = resolved(file);
  if (!isWithin(resolved(isWithin(project, file) ? project : path.dirname(file)), place))
    throw new Error('a symbolic link points outside the project');
  return place;
}

/** The path with its links followed, as far as it exists. */
function resolved(file: string): string {
  return lstatSync(file, { throwIfNoEntry: false }) ? realpathSync(file) : path.join(resolved(path.dirname(file)), path.basename(file));
}

/** Takes away what runs that were killed have left in a directory. */
export function removeLeftovers(directory: string): void {
  try {
    for (const name of readdirSync(directory)) {
      const owner = Number(/^\.netsplit-(\d{1,10})\.tmp$/.exec(name)?.[1]);
      if (owner > 0 && !isOther(owner)) rmSync(path.join(directory, name), { force: true });
    }
  } catch {
    // They do no harm: whoever may not remove them may not write there either.
  }
}

/** Whether another process of this number runs. */
function isOther(id: number): boolean {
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
    for (let at = 0; at < bytes.length; ) at += writeSync(descriptor, bytes, at);
  } finally {
    closeSync(descriptor);
  }
}

/** False when there is something of that name. */
function giveName(temporary: string, file: string): boolean {
  try {
    linkSync(temporary, file);
    return true;
  } catch {
    // Something is there, or the file system has no hard links.
    if (lstatSync(file, { throwIfNoEntry: false }) !== undefined) return false;
    renameSync(temporary, file);
    return true;
  }
}

function holds(file: string, content: Buffer): boolean {
  const bytes = readRegularFile(file, content.length);
  return !('kind' in bytes) && bytes.equals(content);
}

/** As far as the user may: only the superuser gives files away. */
function keepOwner(file: string, { uid, gid }: Stats): void {
  const created = statSync(file);
  if (created.uid === uid && created.gid === gid) return;
  try {
    chownSync(file, uid, gid);
  } catch {
    // The file then belongs to the one who wrote it, as with any editor that replaces files.
  }
}
