/** File helpers, run directories and lock files. Directories and locks left by a dead process are removed. */
import { createHash } from 'node:crypto';
import { lstatSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, readlinkSync, realpathSync, rmSync, symlinkSync } from 'node:fs';
import { hostname, uptime } from 'node:os';
import path from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { tryOrUndefined } from '../../core/text/attempt';

export function digest(...parts: readonly string[]): string {
  return createHash('sha256').update(parts.join('\0')).digest('hex').slice(0, 16);
}

export function remove(file: string): void {
  rmSync(file, { recursive: true, force: true, maxRetries: 5 });
}

export function entriesOf(directory: string): readonly string[] {
  return tryOrUndefined(() => readdirSync(directory)) ?? [];
}

function linkTarget(link: string): string | undefined {
  return tryOrUndefined(() => readlinkSync(link));
}

/** Identifies the host and pid namespace. A pid is meaningful only within them, and containers can share directories. */
const machineId = () => digest(hostname(), linkTarget('/proc/self/ns/pid') ?? '').slice(0, 8);
const ownerId = () => `${machineId()}-${process.pid}`;

function isOwnerDead(name: string): boolean {
  const [host, pid] = name.split('-');
  return host === machineId() && isPidFree(Number(pid));
}

function isPidFree(pid: number): boolean {
  try {
    process.kill(pid, 0);
    return false;
  } catch (error) {
    return (error as NodeJS.ErrnoException).code === 'ESRCH';
  }
}

const runDirectoryPrefix = 'netsplit-run-';
/**
 * The age at which to remove a run directory from another hostname, whose owner cannot be checked. A laptop's hostname often changes with
 * the network.
 */
const abandonedAfterMs = 24 * 3600 * 1000;

/** Creates a directory in `parent` that only the user can read, and removes those of dead runs. */
export function createRunDirectory(parent: string): string {
  mkdirSync(parent, { recursive: true, mode: 0o700 });
  for (const name of entriesOf(parent)) {
    if (!name.startsWith(runDirectoryPrefix)) continue;
    const directory = path.join(parent, name);
    const stat = lstatSync(directory, { throwIfNoEntry: false });
    if (!stat || stat.uid !== process.getuid?.()) continue;
    const isAbandoned = !name.startsWith(runDirectoryPrefix + machineId()) && Date.now() - stat.mtimeMs > abandonedAfterMs;
    if (isAbandoned || isOwnerDead(name.slice(runDirectoryPrefix.length))) remove(directory);
  }
  return realpathSync(mkdtempSync(path.join(parent, `${runDirectoryPrefix}${ownerId()}-`)));
}

/** Hashes the boot id and the start time of a process, to detect pid reuse. Returns `undefined` outside Linux or if the process is gone. */
function processStartToken(pid: number): string | undefined {
  return tryOrUndefined(() => {
    const stat = readFileSync(`/proc/${pid}/stat`, 'utf8');
    // Split only after the parenthesized program name, which may contain spaces.
    const [state, ...fields] = stat.slice(stat.lastIndexOf(')') + 2).split(' ');
    return state === 'Z' ? 'exited' : digest(readFileSync('/proc/sys/kernel/random/boot_id', 'utf8'), fields[18] ?? '');
  });
}

function isLockHeld(holder: string, sinceMs: number): boolean {
  const [host, pid, start] = holder.split('-');
  // Treat a lock from another machine or container as stale: it cannot be checked, and a restored CI cache may contain one.
  if (host !== machineId() || isOwnerDead(holder)) return false;
  const present = start === undefined ? undefined : processStartToken(Number(pid));
  return present === undefined ? sinceMs > Date.now() - (uptime() + 1) * 1000 : present === start;
}

/** Tries to take the lock `file`, replacing it if it is stale, and returns whether that succeeded. Remove the file to release the lock. */
export function tryLock(file: string): boolean {
  const start = processStartToken(process.pid);
  try {
    symlinkSync(start === undefined ? ownerId() : `${ownerId()}-${start}`, file);
    return true;
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== 'EEXIST') throw error;
  }
  const holder = linkTarget(file);
  const stat = lstatSync(file, { throwIfNoEntry: false });
  // Locks are created as symlinks. Treat any other file as a stale lock, left by a tool that copied the cache.
  if (!stat || (stat.isSymbolicLink() && (holder === undefined || isLockHeld(holder, stat.mtimeMs)))) return false;
  remove(file);
  return tryLock(file);
}

/** Runs `work` while holding the lock `file`. After a second of waiting, calls `onWait` with a message that names the holder. */
export async function withLock<T>(file: string, signal: AbortSignal, onWait: (holder: string) => void, work: () => Promise<T>): Promise<T> {
  for (let tries = 0; ; tries++) {
    signal.throwIfAborted();
    if (tryLock(file)) break;
    await delay(100);
    if (tries === 10) onWait(`process ${linkTarget(file)?.split('-')[1] ?? 'unknown'} holds ${file}`);
  }
  try {
    return await work();
  } finally {
    rmSync(file, { force: true });
  }
}
