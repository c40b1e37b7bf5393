import assert from 'node:assert/strict';
import test from 'node:test';
import { createFingerprinter } from '../../../../core/workspace/baseline';

test('a fingerprint beyond ASCII is the one that 0.7.0 stored', () => {
  const code = ':rpc.call';
  const fingerprint = createFingerprinter()('rpc-infinite-timeout', 'lib/größe.ex', code, { start: 0, end: code.length });
  assert.equal(fingerprint, 'd7678de34837d6f6c4065e2d6dd956fa');
});
