/** Where a drill points when the observed state is lost or differs. */
import assert from 'node:assert/strict';
import test from 'node:test';
import { judge } from '../../lab/drill/judge';
import type { Look } from '../../lab/history/drill';
import { type Design, historyOf, placeOf } from '../support/drill-model';

const design: Design = { nodes: 3, scenarios: ['kill'], registry: 'horde', delay: 1, data: 'state', dice: [5] };

/** In the model, Billing, Standby and Game move at a kill. `placed` are the modules that are the user's own. */
function placeFor(observe: { text: string; target?: ReturnType<typeof placeOf> }, placed: readonly string[], losing = 'bc') {
  const distort = (look: Look, label: string) => (losing.includes(label) ? { ...look, observed: { text: '[]', digest: 'd0' } } : look);
  const model = historyOf(design, [{ distort }]);
  const history = JSON.parse(JSON.stringify(model), (_key, value) =>
    value?.module && !placed.includes(value.module) ? { ...value, place: undefined } : value,
  );
  history.drill.expressions.observe = observe;
  return judge(history).failures.find(({ rule }) => rule === 'drill-state-lost')?.place;
}

const read = { text: 'all()', target: placeOf('Read') };

test('lost state points at the one process that moved', () => {
  assert.deepEqual(placeFor({ text: ':sys.get_state(pid)' }, ['Game']), placeOf('Game'));
  assert.deepEqual(placeFor(read, ['Game']), placeOf('Game'));
});

test('of several processes that moved, it points at the one that observe names or calls', () => {
  assert.deepEqual(placeFor({ text: ':sys.get_state({:global, {:game, "Game"}})' }, ['Billing', 'Game']), placeOf('Game'));
  assert.deepEqual(placeFor({ text: 'Game.score()', target: { ...placeOf('Game'), line: 40 } }, ['Billing', 'Game']), placeOf('Game'));
});

test('otherwise it points at the function that observe calls', () => {
  assert.deepEqual(placeFor(read, []), read.target);
  assert.deepEqual(placeFor(read, ['Billing', 'Game']), read.target);
  assert.deepEqual(placeFor(read, ['Game'], 'c'), read.target);
});
