/** The temporary directories that dead runs of the lab have left. */
import assert from 'node:assert/strict';
import { mkdirSync, readdirSync, utimesSync } from 'node:fs';
import path from 'node:path';
import test from 'node:test';
import { createRunDirectory } from '../../lab/nodes/directories';
import { directory } from '../cli/netsplit';

test('one from another host name is removed after a day, and that of a live run never', (t) => {
  const parent = path.join(directory(t, {}), 'tmp');
  const live = path.basename(createRunDirectory(parent));
  const [old, recent] = ['netsplit-run-00000000-1-old', 'netsplit-run-00000000-1-recent'];
  for (const name of [old, recent, 'other']) mkdirSync(path.join(parent, name));
  const twoDaysAgo = new Date(Date.now() - 48 * 3600 * 1000);
  for (const name of [old, live, 'other']) utimesSync(path.join(parent, name), twoDaysAgo, twoDaysAgo);
  const next = path.basename(createRunDirectory(parent));
  assert.deepEqual(readdirSync(parent).sort(), [live, next, recent, 'other'].sort());
});
