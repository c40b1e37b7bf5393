/** Tests the message about tests that failed while recording. */
import assert from 'node:assert/strict';
import test from 'node:test';
import { describeFailedTests } from '../../../../../lab/race/from-tests/attempts';

const failedAt = (...lines: readonly number[]) => lines.map((line) => ({ name: 'test sells', path: 'a.exs', line }));

test('the first five failed tests are named in source order', () => {
  assert.match(describeFailedTests(2, failedAt(10, 9)), /recording: a\.exs:9 \(test sells\) and a\.exs:10 \(test sells\)\. /);
  assert.match(describeFailedTests(7, failedAt(1, 2, 3, 4, 5, 6, 7)), /, a\.exs:5 \(test sells\) and 2 more\. /);
  assert.match(describeFailedTests(1, []), /^1 test failed while recording\. /);
});
