/** Tests which source location a drill reports for lost state. */
import assert from 'node:assert/strict';
import test from 'node:test';
import { judge } from '../../../../../lab/drill/judge/judge';
import type { Look } from '../../../../../lab/history/drill';
import { historyOf, type ModelConfig, placeOf } from '../../../../support/drill-model';

const design: ModelConfig = { nodes: 3, scenarios: ['kill'], registry: 'horde', delay: 1, data: 'state', dice: [5] };

/**
 * Returns the location of the drill-state-lost finding. In the model, a kill moves Billing, Standby and Game to another node.
 * `placed` lists the modules that count as the user's code.
 */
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

test('lost state is reported at the only process that moved', () => {
  assert.deepEqual(placeFor({ text: ':sys.get_state(pid)' }, ['Game']), placeOf('Game'));
  assert.deepEqual(placeFor(read, ['Game']), placeOf('Game'));
});

test('if several processes moved, lost state is reported at the one that `observe` names or calls', () => {
  assert.deepEqual(placeFor({ text: ':sys.get_state({:global, {:game, "Game"}})' }, ['Billing', 'Game']), placeOf('Game'));
  assert.deepEqual(placeFor({ text: 'Game.score()', target: { ...placeOf('Game'), line: 40 } }, ['Billing', 'Game']), placeOf('Game'));
});

test('without a single moved process to blame, lost state is reported at the function that `observe` calls', () => {
  assert.deepEqual(placeFor(read, []), read.target);
  assert.deepEqual(placeFor(read, ['Billing', 'Game']), read.target);
  assert.deepEqual(placeFor(read, ['Game'], 'c'), read.target);
});
