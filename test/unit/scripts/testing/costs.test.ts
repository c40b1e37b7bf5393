import assert from 'node:assert/strict';
import test from 'node:test';
import { costReport } from '../../../../scripts/testing/costs';
import { secondsIn } from '../../../../scripts/testing/cpu-time';

test('the report adds up each suite, and lists the ten dearest files', () => {
  const unit = Array.from({ length: 11 }, (_, index) => ({ name: `test/unit/${index + 1}.test.ts`, seconds: index + 1 }));
  const lines = costReport([...unit, { name: 'test/lab/race.test.ts', seconds: 70.4 }]).split('\n');
  assert.deepEqual(lines.slice(1, 4), ['     70  lab', '     66  unit', '    136  in all']);
  assert.deepEqual([lines[6], lines.at(-1), lines.length], ['     70  test/lab/race.test.ts', '      3  test/unit/3.test.ts', 16]);
});

test('the output of `times` is read in any shell and locale', () => {
  assert.equal(secondsIn('0m0.000000s 0m0.250000s\n2m1.500000s 0m3.000000s\n'), 124.75);
  assert.equal(secondsIn('0m0,000s 0m0,250s\n2m1,500s 0m3,000s\n'), 124.75);
  assert.equal(secondsIn(''), undefined);
});
