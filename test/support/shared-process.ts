/**
 * Runs many test files in one process, so that the product is loaded and warmed up once. `npm test` starts one such process per core. They
 * take files from a shared queue, and so finish at about the same time. Each file becomes a suite with its own hooks.
 * `node:test` finds a test's suite through the last awaited promise, so a file's top level must not await a promise created by an earlier
 * file.
 */
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { describe } from 'node:test';
import { setImmediate } from 'node:timers/promises';
import { pathToFileURL } from 'node:url';

/** The queue directory, created by scripts/testing/shared-processes.ts. File N is claimed once `N/` exists. */
const folder = process.env.NETSPLIT_TEST_QUEUE ?? '';
const { files, timeout }: { files: { name: string; bundle: string }[]; timeout: number } = JSON.parse(
  readFileSync(path.join(folder, 'files.json'), 'utf8'),
);

function tryClaim(place: string): boolean {
  try {
    mkdirSync(place);
    return true;
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'EEXIST') return false;
    throw error;
  }
}

/** The CPU time of this process so far. On Linux, it includes the child processes that have ended. */
function cpuSeconds(): number {
  const { user, system } = process.cpuUsage();
  if (process.platform !== 'linux') return (user + system) / 1e6;
  // proc_pid_stat(5): `cutime` and `cstime` are fields 16 and 17, in hundredths of a second. Field 2 is in parentheses.
  const stat = readFileSync('/proc/self/stat', 'utf8');
  const [childUser, childSystem] = stat
    .slice(stat.lastIndexOf(')') + 2)
    .split(' ')
    .slice(13, 15);
  return (user + system) / 1e6 + (Number(childUser) + Number(childSystem)) / 100;
}

for (const [index, { name, bundle }] of files.entries()) {
  const place = path.join(folder, String(index));
  if (!tryClaim(place)) continue;
  const before = cpuSeconds();
  await describe(name, { timeout }, async () => void (await import(pathToFileURL(bundle).href)));
  writeFileSync(path.join(place, 'cpu-seconds'), String(cpuSeconds() - before));
  // Let the file's results reach the parent before the next file can crash this process.
  await setImmediate();
}
