/** Which processes a drill watches for a return to their first state. */
import assert from 'node:assert/strict';
import test from 'node:test';
import type { DrillEvent, Look } from '../../lab/history/drill';
import { namesWithState } from '../../lab/oracles/drill/reset';
import { headlines } from '../support/drill-headlines';
import { processOf } from '../support/drill-model';

/** Each life is one process, with the totals that the looks saw. */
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
  return namesWithState({ ...headlines['state-reset']!.history(), clusters: [{ repetition: 1, events }] }).includes('Billing');
}

test('a counter is watched, also if no look saw its first value', () => {
  assert.equal(isWatched([1, 2, 3], [1, 2]), true);
  assert.equal(isWatched([2, 3], [1, 2, 3], [1, 2]), true);
});

test('a field that returns to its first value by itself is not watched, also after it was restored', () => {
  assert.equal(isWatched([1, 2, 1]), false);
  assert.equal(isWatched([1, 2], [2, 3, 1]), false);
});
