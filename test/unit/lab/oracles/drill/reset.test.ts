/** Tests which processes a drill watches for a reset to their initial state. */
import assert from 'node:assert/strict';
import test from 'node:test';
import type { DrillEvent, Look } from '../../../../../lab/history/drill';
import { namesWithState } from '../../../../../lab/oracles/drill/reset';
import { failureCases } from '../../../../support/drill-headlines';
import { processOf } from '../../../../support/drill-model';

/** Each argument is one incarnation of the process: the values of its `total` field in successive looks. */
function isWatched(...lives: (readonly number[])[]): boolean {
  const lookAt = (pid: string, total: number): Look => ({
    ...{ peers: [], views: [], broken: [], unread: [] },
    names: [{ registry: 'global', name: 'Billing', pid }],
    processes: { [pid]: processOf('Billing', { state: [{ field: 'total', text: `${total}`, digest: `${total}` }] }) },
  });
  const looks = lives.flatMap((totals, life) => totals.map((total) => lookAt(`a/${life}`, total)));
  const events: DrillEvent[] = [
    { at: 0, type: 'node', node: 'a', state: 'up' },
    { at: 1, type: 'judged', since: 0, settled: true },
    ...looks.map((a, index) => ({ at: index + 2, type: 'look', since: index + 1, answered: ['a'], changed: { a } }) as const),
  ];
  return namesWithState({ ...failureCases['state-reset']!.history(), clusters: [{ repetition: 1, events }] }).includes('Billing');
}

test('a counter is watched for resets, even if no look saw its initial value', () => {
  assert.equal(isWatched([1, 2, 3], [1, 2]), true);
  assert.equal(isWatched([2, 3], [1, 2, 3], [1, 2]), true);
});

test('a field that returns to its initial value without a restart is not watched for resets', () => {
  assert.equal(isWatched([1, 2, 1]), false);
  assert.equal(isWatched([1, 2], [2, 3, 1]), false);
});
