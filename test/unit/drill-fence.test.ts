/** What a scenario of a drill still reports after something has met the fence. */
import assert from 'node:assert/strict';
import test from 'node:test';
import { behindFence } from '../../lab/drill/fenced';
import type { DrillEvent } from '../../lab/history/drill';

const met = (at: number, blocksCalls = false): DrillEvent[] => [{ type: 'fence', at, node: 'a', target: 'run git', blocksCalls }];
const passed = { doubt: undefined as string | undefined, failures: [], notes: [] };
const failed = { ...passed, failures: ['crash'] };

test('a failure after a refusal is no finding, also in a later scenario, but one before it is', () => {
  for (const at of [5, 15]) {
    const { failures, doubt } = behindFence(met(at), 10, 20, failed);
    assert.deepEqual(failures, []);
    assert.match(doubt ?? '', /^The application tried to run git, .* may follow from that\./);
  }
  assert.deepEqual(behindFence(met(25), 10, 20, failed), failed);
});

test('without a failure a refusal is a note, and leaves only a scenario with written calls in doubt', () => {
  const text = 'The application tried to run git, and the fence stopped it.';
  assert.deepEqual(behindFence(met(15), 10, 20, passed), { ...passed, notes: [text] });
  assert.ok(behindFence(met(15, true), 10, 20, passed).doubt?.startsWith(text));
  assert.deepEqual(behindFence(met(5, true), 10, 20, passed), passed);
});
