import assert from 'node:assert/strict';
import test from 'node:test';
import { caveatsOf } from '../../../../core/text/labels';

test('a sentence that several caveats share is shown once', () => {
  const caveats = ['Needs OTP 25. It waits.', 'Needs OTP 25. It raises.'];
  assert.deepEqual(caveatsOf(caveats.map((caveat) => ({ title: 'Edit', caveat }))), {
    own: ['It waits.', 'It raises.'],
    shared: ['For each suggestion: Needs OTP 25.'],
  });
});
