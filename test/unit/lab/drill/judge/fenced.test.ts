/** Tests what a drill scenario reports after the fence has blocked something. */
import assert from 'node:assert/strict';
import test from 'node:test';
import { discountFenceFailures } from '../../../../../lab/drill/judge/fenced';
import type { DrillEvent } from '../../../../../lab/history/drill';

const fenceBlockAt = (at: number, blocksCalls = false): DrillEvent[] => [{ type: 'fence', at, node: 'a', target: 'run git', blocksCalls }];
const passed = { doubt: undefined as string | undefined, failures: [], notes: [] };
const failed = { ...passed, failures: ['crash'] };

test('a failure after the fence blocked something is dropped, even in a later scenario, but an earlier failure is kept', () => {
  for (const at of [5, 15]) {
    const { failures, doubt } = discountFenceFailures(fenceBlockAt(at), 10, 20, failed);
    assert.deepEqual(failures, []);
    assert.match(doubt ?? '', /^The application tried to run git, .* may follow from that\./);
  }
  assert.deepEqual(discountFenceFailures(fenceBlockAt(25), 10, 20, failed), failed);
});

test("without a failure, a fence block is only a note, unless it blocks the scenario's own calls", () => {
  const text = 'The application tried to run git, and the fence stopped it.';
  assert.deepEqual(discountFenceFailures(fenceBlockAt(15), 10, 20, passed), { ...passed, notes: [text] });
  assert.ok(discountFenceFailures(fenceBlockAt(15, true), 10, 20, passed).doubt?.startsWith(text));
  assert.ok(discountFenceFailures(fenceBlockAt(5, true), 10, 20, passed).doubt?.startsWith(text));
  assert.deepEqual(discountFenceFailures(fenceBlockAt(5), 10, 20, passed), passed);
});

test('a connection that was blocked earlier is noted in a later pass, with both flags', () => {
  const events: DrillEvent[] = [{ type: 'fence', at: 5, node: 'a', target: 'connect to db:1', host: 'db:1', blocksCalls: false }];
  const { doubt, notes } = discountFenceFailures(events, 10, 20, passed);
  assert.equal(doubt, undefined);
  assert.match(notes.join(), /--allow-host db:1\. .* --ignore-host db:1\.$/);
});

test('a blocked program or write of an earlier scenario is noted with its flag, and excuses a failure', () => {
  const accesses = { '--allow-program git': { program: 'git' }, "--allow-write '/my files'": { folder: '/my files' } };
  for (const [flag, access] of Object.entries(accesses)) {
    const events = [{ type: 'fence', at: 1, node: 'a', target: 'do that', blocksCalls: false, ...access }] as const;
    const judged = (...failures: string[]) =>
      discountFenceFailures(events, 10, 20, { doubt: undefined as string | undefined, failures, notes: [] as string[] });
    assert.ok(judged().notes.join().includes(flag));
    assert.deepEqual([judged('lost').failures, judged('lost').doubt?.includes(flag)], [[], true]);
  }
});
