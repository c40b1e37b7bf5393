import assert from 'node:assert/strict';
import { createHash } from 'node:crypto';
import test from 'node:test';
import { sha256 } from '../../../../core/text/sha256';

test('sha256 agrees with Node at every padding length, and beyond ASCII', () => {
  const texts = [...Array.from({ length: 200 }, (_, length) => 'x'.repeat(length)), 'é\0😀'.repeat(1000), '\ud800'];
  for (const text of texts) assert.equal(sha256(text), createHash('sha256').update(text).digest('hex'));
});
