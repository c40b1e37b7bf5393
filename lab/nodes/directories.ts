/** Directories that belong to a live process: the temporary one of a run, and locks. What a dead process left is removed. */
import { createHash } from 'node:crypto';
import { lstatSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, readlinkSync, realpathSync, rmSync, symlinkSync } from 'node:fs';
import { hostname, uptime } from 'node:os';
import path from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';

export function digest(...parts: readonly string[]): string {
  return createHash('sha256').update(parts.join('\0')).digest('hex').slice(0, 16);
}

export function remove(file: string): void {
  rmSync(file, { recursive: true, force: true, maxRetries: 5 });
}

export function entriesOf(directory: string): readonly string[] {
  try {
    return readdirSync(directory);
  } catch {
    return [];
  }
}

function linkTarget(link: string): string | undefined {
  try {
    return readlinkSync(link);
  } catch {
    return undefined;
  }
}

/** A process id means something only on its host and in its namespace, and containers can share directories. */
const machine = () => digest(hostname(), linkTarget('/proc/self/ns/pid') ?? '').slice(0, 8);
const owner = () => `${machine()}-${process.pid}`;

function isDead(name: string): boolean {
  const [host, pid] = name.split('-');
  if (host !== machine()) return false;
  try {
    process.kill(Number(pid), 0);
    return false;
  } catch (error) {
    return (error as NodeJS.ErrnoException).code === 'ESRCH';
  }
}

const prefix = 'netsplit-run-';
/** For a directory under another host name, whose process cannot be checked. A laptop often takes its name from the network. */
const abandonedAfterMs = 24 * 3600 * 1000;

/** Creates a directory in `parent` that only the user can read, and removes those of dead runs. */
export function createRunDirectory(parent: string): string {
  mkdirSync(parent, { recursive: true, mode: 0o700 });
  for (const name of entriesOf(parent)) {
    if (!name.startsWith(prefix)) continue;
    const directory = path.join(parent, name);
    const stat = lstatSync(directory, { throwIfNoEntry: false });
    if (!stat || stat.uid !== process.getuid?.()) continue;
    const isAbandoned = !name.startsWith(prefix + machine()) && Date.now() - stat.mtimeMs > abandonedAfterMs;
    if (isAbandoned || isDead(name.slice(prefix.length))) remove(directory);
  }
  return realpathSync(mkdtempSync(path.join(parent, `${prefix}${owner()}-`)));
}

/** The boot and the moment at which a process started, which tell it from a later one with its id. Only Linux shows them. */
function startOf(pid: number): string | undefined {
  try {
    const stat = readFileSync(`/proc/${pid}/stat`, 'utf8');
    // The fields after the program's name, which may have spaces.
    const [state, ...fields] = stat.slice(stat.lastIndexOf(')') + 2).split(' ');
    return state === 'Z' ? 'exited' : digest(readFileSync('/proc/sys/kernel/random/boot_id', 'utf8'), fields[18] ?? '');
  } catch {
    return undefined;
  }
}

function isHeld(holder: string, sinceMs: number): boolean {
  const [host, pid, start] = holder.split('-');
  // A lock from another container cannot be checked, and a restored CI cache may hold one.
  if (host !== machine() || isDead(holder)) return false;
  const present = start === undefined ? undefined : startOf(Number(pid));
  return present === undefined ? sinceMs > Date.now() - (uptime() + 1) * 1000 : present === start;
}

/** Takes the lock `file` unless a live run holds it. Removing the file releases it. */
export function tryLock(file: string): boolean {
  const start = startOf(process.pid);
  try {
    symlinkSync(start === undefined ? owner() : `${owner()}-${start}`, file);
    return true;
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== 'EEXIST') throw error;
  }
  const holder = linkTarget(file);
  const stat = lstatSync(file, { throwIfNoEntry: false });
  // What is no link was left by a tool that copied the cache.
  if (!stat || (stat.isSymbolicLink() && (holder === undefined || isHeld(holder, stat.mtimeMs)))) return false;
  remove(file);
  return tryLock(file);
}

/** Runs `work` while no other run holds the lock `file`. `onWait` gets the holder and the lock in words. */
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
