import assert from 'node:assert/strict';
import test from 'node:test';
import { repeatUnderLoad } from '../../../../scripts/testing/repeat';

async function repeat(rounds: number, failing?: number) {
  let ran = 0;
  const printed: string[] = [];
  const hasPassed = await repeatUnderLoad(
    rounds,
    async () => ++ran !== failing,
    (text) => printed.push(text),
  );
  return { hasPassed, ran, last: printed.at(-1) };
}

test('every round runs', async () => {
  const { hasPassed, ran } = await repeat(5);
  assert.deepEqual([hasPassed, ran], [true, 5]);
});

test('one round that fails ends the run, and is not retried', async () => {
  assert.deepEqual(await repeat(5, 3), { hasPassed: false, ran: 3, last: 'Round 3 of 5 failed.' });
});
