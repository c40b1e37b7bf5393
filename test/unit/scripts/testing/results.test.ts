import assert from 'node:assert/strict';
import path from 'node:path';
import test from 'node:test';
import type { Cost } from '../../../../scripts/testing/costs';
import { Results } from '../../../../scripts/testing/results';
import { createQueue } from '../../../../scripts/testing/shared-processes';
import { writeProject } from '../../../support/lab';
import { tiniMissing } from '../../../support/machine/tini';

let costs: readonly Cost[] = [];

/** Runs test files with these bodies: one in its own process, several in a shared one. */
async function run(bodies: Readonly<Record<string, string>>, options: readonly string[] = []) {
  const files = Object.entries(bodies).map(([name, body]) => ({
    name,
    bundle: path.join(writeProject({ 'case.mjs': `import { describe, test } from 'node:test';\n${body}` }), 'case.mjs'),
  }));
  const printed: string[] = [];
  const passed: Record<string, boolean> = {};
  const results = new Results(
    Object.keys(bodies),
    (text) => printed.push(text),
    (file, hasPassed) => {
      passed[file] = hasPassed;
    },
  );
  const queue = createQueue(files, 60_000);
  const { name, bundle } = (files.length === 1 && files[0]) || { name: 'shared', bundle: queue.bundle };
  const env = { ...queue.env, NODE_TEST_CONTEXT: undefined };
  const { cpuSeconds } = await results.run(name, { bundle, options, env, minutes: 1, downloads: false, isVerbose: false });
  costs = name === 'shared' ? queue.costs() : [{ name, seconds: cpuSeconds ?? 0 }];
  queue.remove();
  return { hasPassed: results.finish([]), passed, text: printed.join('\n').replace(/[\d.]+ s,/g, 'TIME,') };
}

const passing = "describe('group', () => { test('one', () => console.log('noise\\u2028')); test('two', () => {}); });";

test('a passing run prints a line for each file, and the counts', async () => {
  assert.deepEqual(await run({ a: passing, b: "test('one', () => {}); test.skip('two');" }), {
    hasPassed: true,
    passed: { a: true, b: true },
    text: '✔ a (TIME, 2 tests)\n✔ b (TIME, 1 test, 1 skipped)\n\n3 passed, 0 failed, 1 skipped',
  });
});

test('a pattern that matches no test counts no pass', async () => {
  assert.equal((await run({ a: passing }, ['--test-name-pattern=absent'])).text, '- a (TIME, 0 tests)\n\n0 passed, 0 failed');
});

test('a failure shows its file, test, error and output', async () => {
  const { hasPassed, passed, text } = await run({
    a: "describe('group', () => { test('bad', () => { console.log('a clue'); throw new Error('wrong'); }); });",
    b: "throw new Error('cannot load');",
    c: "test('hangs', { timeout: 1 }, (t) => new Promise(() => { const timer = setInterval(() => t.signal.aborted && clearInterval(timer), 1); }));",
    d: passing,
  });
  assert.deepEqual([hasPassed, passed], [false, { a: false, b: false, c: false, d: true }]);
  assert.match(text, /✖ a › group › bad\n {2}Error: wrong\n.*case\.mjs:2/);
  assert.match(text, /✖ b\n {2}Error: cannot load/);
  assert.match(text, /✖ c › hangs\n.*timed out/);
  assert.match(text, /a clue.*\n2 passed, 3 failed$/s);
});

test('a crash shows its status and output', async () => {
  const { hasPassed, text } = await run({ a: "console.error('a clue'); process.exit(7);" });
  assert.equal(hasPassed, false);
  assert.match(text, /status 7.*a clue.*\n0 passed, 1 failed$/s);
});

test('a shared process that exits with status 0 fails the files that it did not finish', async () => {
  const { hasPassed, passed } = await run({ a: passing, b: "test('exits', () => process.exit(0));", c: passing });
  assert.deepEqual([hasPassed, passed], [false, { a: true, b: false, c: false }]);
});

/** A program that ends when it has used this much CPU time, however fast or busy the machine is. */
const burned = 0.6;
const burner = JSON.stringify(`while (process.cpuUsage().user + process.cpuUsage().system < ${(burned + 0.05) * 1e6});`);
const withChild = `import { execFileSync } from 'node:child_process';
test('burns', () => void execFileSync(process.execPath, ['-e', ${burner}]));`;
const linux = { skip: process.platform !== 'linux' };

test('in a shared process, the CPU time of a child goes to the file that started it', linux, async () => {
  await run({ a: passing, b: withChild, c: passing });
  assert.deepEqual(
    costs.map(({ name, seconds }) => [name, seconds >= burned]),
    [
      ['a', false],
      ['b', true],
      ['c', false],
    ],
  );
});

test('the CPU time of a file includes a process that outlives its parent', { skip: tiniMissing() ?? false }, async () => {
  // The orphan holds the pipe open, so the test waits for it.
  const command = `['-c', '"$0" -e "$1" &', process.execPath, ${burner}]`;
  await run({ a: `import { execFileSync } from 'node:child_process';\ntest('burns', () => void execFileSync('sh', ${command}));` });
  assert.ok((costs[0]?.seconds ?? 0) >= burned, JSON.stringify(costs));
});
