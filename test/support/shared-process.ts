/**
 * Runs many test files in one process, which loads and warms up the product once. `npm test` starts one for each core. Each takes the next
 * file that no other has taken, so they end at about the same time. A file is a suite here: its hooks are its own.
 * `node:test` finds a test's suite through the last promise that was awaited, so a file's top level must not await one that an earlier file made.
 */
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { describe } from 'node:test';
import { pathToFileURL } from 'node:url';

/** As scripts/testing/shared-processes.ts writes it. The file at index N is taken once the folder N exists, and has run once N/done does. */
const folder = process.env.NETSPLIT_TEST_QUEUE ?? '';
const { files, timeout }: { files: string[]; timeout: number } = JSON.parse(readFileSync(path.join(folder, 'files.json'), 'utf8'));

function take(place: string): boolean {
  try {
    mkdirSync(place);
    return true;
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'EEXIST') return false;
    throw error;
  }
}

for (const [index, bundle] of files.entries()) {
  const place = path.join(folder, String(index));
  if (!take(place)) continue;
  const name = bundle.replace(/^out.(.*)\.mjs$/, '$1.ts');
  await describe(name, { timeout }, async () => void (await import(pathToFileURL(bundle).href)));
  writeFileSync(path.join(place, 'done'), '');
}
