/** What the JSON of a lab command masks. */
import assert from 'node:assert/strict';
import test from 'node:test';
import { maskJson } from '../../../cli/src/lab/secrets';
import { setSecretValues } from '../../../core/text/mask-values';

test('JSON masks a secret value, but not in source that an editor writes to a file', (t) => {
  const secret = 'a-long-test-password';
  setSecretValues([secret]);
  t.after(() => setSecretValues([]));
  const files = [{ path: 'lib/shop.ex', before: secret, after: secret }];
  const source = { edits: files, fix: { files }, raceFile: { text: secret }, drillFile: { text: secret } };
  assert.deepEqual(maskJson({ ...source, notes: [`with ${secret}`] }), { ...source, notes: ['with ***'] });
});
