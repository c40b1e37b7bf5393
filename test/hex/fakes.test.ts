/** Tests races with hand-written fakes, calls that write and return an error, and limits that only repeated calls reach. */
import assert from 'node:assert/strict';
import test from 'node:test';
import { fromTests, project, run, statuses } from './run';

test('races behind fakes, error returns and high limits fail, also when saved, and correct code does not', async () => {
  const root = project('fakes', 'repeats');
  const { scenarios, saved, text } = await fromTests(root, 1, '--save');
  const having = (wanted: string) =>
    scenarios.flatMap(({ name, status }) => (status === wanted ? [name.replaceAll('Shop.', '')] : [])).sort();
  const twice = ['charge/1', 'print/3', 'ship/1', 'text/1'];
  assert.deepEqual(
    having('failed'),
    [
      'Purses.draw/1 with itself, one below a limit',
      'Purses.guess/1 with itself',
      'Purses.spend/2 with itself, one below a limit',
      ...[...twice, 'rent/1'].map((name) => `Twice.${name} with itself`),
      ...[...twice, 'cancel/1'].map((name) => `Twice.${name} with a crash and a retry`),
    ].sort(),
    text,
  );
  assert.deepEqual(having('skipped'), ['Sound.locked/1 with a crash and a retry', 'Sound.locked/1 with itself']);
  assert.ok(having('passed').includes('Purses.spend_locked/2 with itself, one below a limit'), text);
  assert.match(text, /calls of Shop.FakeBank.refund\/1: 1; in a serial order: 0/);

  const again = await run(root, ['race', ...saved], 1);
  assert.deepEqual(new Set(statuses(again)), new Set(['failed']), again.text);
});
