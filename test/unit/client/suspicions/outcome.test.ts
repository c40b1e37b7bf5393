/** The outcome that an assistant reports for one suspicion. */
import assert from 'node:assert/strict';
import test from 'node:test';
import { checkOutcome, indexOfReported } from '../../../../client/src/suspicions/outcome';

const sound = { line: 3, reproduced: true, file: 'test/netsplit/a.drill.exs' };
const suspicions = [
  { line: 3, title: 'Lost update' },
  { line: 9, title: 'Runs twice' },
  { line: 9, title: 'Never runs' },
];

function indexOf(changes: object, among = suspicions): number | string {
  const outcome = checkOutcome({ ...sound, ...changes });
  return typeof outcome === 'string' ? outcome : indexOfReported(outcome, among);
}

test('an outcome finds its suspicion by its line, or by its title if the line moved or is shared', () => {
  assert.equal(indexOf({}), 0);
  assert.equal(indexOf({ title: 'Reworded' }), 0);
  assert.equal(indexOf({ line: 9, title: 'Never runs' }), 2);
  assert.equal(indexOf({ title: 'Runs twice' }), 1);
});

test('an outcome that fits no suspicion, or several, is refused with the choices', () => {
  for (const line of [4, 9]) assert.match(`${indexOf({ line })}`, /Line 3: Lost update\nLine 9: Runs twice/);
  assert.match(`${indexOf({}, [])}`, /no underlined suspicion/);
});

test('a missing or mistyped field is named', () => {
  for (const [name, wrong] of Object.entries({ line: '3', reproduced: 'false', file: 7 }))
    for (const value of [undefined, wrong]) assert.match(`${indexOf({ [name]: value })}`, new RegExp(`^\`${name}\` must`));
  assert.match(`${checkOutcome('reproduced')}`, /must be an object/);
});

test('a call with suspicions and an outcome is told when to pass which, so that a review keeps its suspicions', () => {
  assert.match(`${checkOutcome(sound, suspicions)}`, /^Pass either `suspicions`, after a review, or `outcome`/);
  assert.deepEqual(checkOutcome(sound, []), checkOutcome(sound));
});
