import assert from 'node:assert/strict';
import { once } from 'node:events';
import { cpSync } from 'node:fs';
import path from 'node:path';
import test from 'node:test';
import { MessageChannel, Worker } from 'node:worker_threads';
import { type Batch, done } from '../../cli/src/lint/parser-threads';
import { loadParser } from '../../core/elixir/parser';
import { asProcess, directory, elapsed, mix, netsplit, write } from './netsplit';

const timeless = (json: string): string => json.replace(/"durationMs": \d+/, '"durationMs": 0');

test('the report and the notes are the same for every number of threads', async (t) => {
  const cwd = directory(t, { 'lone/a.ex': elapsed, 'lone/binary.ex': 'a\0b', 'other/mix.exs': mix, 'other/lib/a.ex': elapsed });
  for (const example of ['inventory', 'inventory-fixed'])
    cpSync(path.resolve('examples', example), path.join(cwd, example), { recursive: true });
  write(cwd, { 'other/.netsplit.json': '{ "rules": { "clock-wall-elapsed": "hint" } }' });
  const args = ['check', '--format', 'json', '--rule', 'kv-get-then-put=error'];
  const alone = await netsplit([...args, '--jobs', '1'], { cwd });
  assert.equal(alone.status, 1);
  assert.match(alone.stderr, /lone\/binary\.ex: not linted: binary/);
  const report = JSON.parse(alone.stdout);
  assert.equal(report.summary.skipped, 1);
  assert.ok(report.findings.length > 30);
  for (const jobs of ['2', '9']) {
    const together = await asProcess([...args, '--jobs', jobs], { cwd });
    assert.equal(timeless(together.stdout), timeless(alone.stdout), jobs);
    assert.deepEqual([together.status, together.stderr], [alone.status, alone.stderr], jobs);
  }
});

// A run would hide it if the thread did nothing: it would only be slower.
test('the other thread makes the tree that this one would, and ends', async () => {
  const { port1, port2 } = new MessageChannel();
  const states = new Int32Array(new SharedArrayBuffer(8)).fill(done, 0, 1);
  const workerData: Batch = { texts: [mix, elapsed], states, port: port2 };
  const worker = new Worker(path.resolve('dist/parser-thread.js'), { workerData, transferList: [port2], execArgv: [] });
  const exited = once(worker, 'exit');
  const [answer] = await once(port1, 'message');
  assert.deepEqual(answer, { index: 1, tree: (await loadParser()).pack(elapsed) });
  assert.deepEqual(await exited, [0]);
});

test('a number of threads that is none', async (t) => {
  const cwd = directory(t, { 'a.ex': elapsed });
  for (const jobs of ['0', '1.5', 'all', '99999']) {
    const { status, stdout, stderr } = await netsplit(['check', '--jobs', jobs], { cwd });
    assert.deepEqual([status, stdout], [2, ''], jobs);
    assert.match(stderr, /`--jobs` must be a whole number from 1 to 9999; got/);
  }
});
