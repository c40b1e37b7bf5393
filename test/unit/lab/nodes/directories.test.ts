/** Tests the cleanup of temporary directories, locks and builds left by earlier lab runs. */
import assert from 'node:assert/strict';
import { lutimesSync, mkdirSync, readdirSync, readlinkSync, symlinkSync, utimesSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import test from 'node:test';
import { createRunDirectory, tryLock, withLock } from '../../../../lab/nodes/directories';
import { fullDiskIn } from '../../../../lab/nodes/explain';
import { removeUnusedBuilds } from '../../../../lab/nodes/unused';
import { directory } from '../../../cli/netsplit';

const onUnix = { skip: process.platform === 'win32' && 'The lab does not run on Windows.' };

test('a run directory from another host is removed after a day, and that of a live run is kept', onUnix, (t) => {
  const parent = path.join(directory(t, {}), 'tmp');
  const live = path.basename(createRunDirectory(parent));
  const [old, recent] = ['netsplit-run-00000000-1-old', 'netsplit-run-00000000-1-recent'];
  for (const name of [old, recent, 'other']) mkdirSync(path.join(parent, name));
  const twoDaysAgo = new Date(Date.now() - 48 * 3600 * 1000);
  for (const name of [old, live, 'other']) utimesSync(path.join(parent, name), twoDaysAgo, twoDaysAgo);
  const next = path.basename(createRunDirectory(parent));
  assert.deepEqual(readdirSync(parent).sort(), [live, next, recent, 'other'].sort());
});

test('a lock is free if its process id now belongs to another process', onUnix, (t) => {
  const root = directory(t, { copied: 'text' });
  const [own, reused, old, young] = ['own', 'reused', 'old', 'young'].map((name) => path.join(root, name)) as [
    string,
    string,
    string,
    string,
  ];
  assert.ok(tryLock(own));
  const [host, pid, start] = readlinkSync(own).split('-');
  for (const file of [old, young]) symlinkSync(`${host}-${pid}`, file);
  lutimesSync(old, new Date('2001-01-01'), new Date('2001-01-01'));
  assert.deepEqual([own, young, old, path.join(root, 'copied')].map(tryLock), [false, false, true, true]);
  symlinkSync(`${host}-${pid}-earlier`, reused);
  assert.equal(tryLock(reused), start !== undefined);
});

test('a run that waits for a lock reports the holder and the lock path', onUnix, async (t) => {
  const lock = path.join(directory(t, { a: '' }), 'lock');
  tryLock(lock);
  const waiting = new AbortController();
  const work = withLock(lock, waiting.signal, (holder) => waiting.abort(new Error(holder)), assert.fail);
  await assert.rejects(work, { message: `process ${process.pid} holds ${lock}` });
});

test('a cached build is removed after 30 days without use, or once its project is gone', onUnix, (t) => {
  const root = directory(t, { 'mix.exs': '' });
  const home = (name: string) => path.join(root, 'builds', name);
  for (const [name, days] of Object.entries({ recent: 29, expired: 31, locked: 31, wanted: 31, orphan: 0 })) {
    const [record, used] = [path.join(home(name), 'project'), new Date(Date.now() - days * 24 * 3600 * 1000)];
    mkdirSync(home(name), { recursive: true });
    writeFileSync(record, name === 'orphan' ? path.join(root, 'gone') : root);
    utimesSync(record, used, used);
  }
  tryLock(path.join(home('locked'), 'lock'));
  removeUnusedBuilds(path.join(root, 'builds'), home('wanted'));
  assert.deepEqual(readdirSync(path.join(root, 'builds')).sort(), ['locked', 'recent', 'wanted']);
});

test('a compile failure caused by a full disk is reported as a disk problem', () => {
  assert.match(fullDiskIn('** (File.Error) could not write to file "a.beam": no space left on device')?.message ?? '', /with free space/);
  assert.equal(fullDiskIn('** (CompileError) lib/a.ex:1: undefined function space/0'), undefined);
});
