import assert from 'node:assert/strict';
import test from 'node:test';
import { startError } from '../../../../lab/nodes/explain';
import { Run } from '../../../../lab/nodes/run';

test('after a blocked connection, an error puts the flags before its own remedy, once', (t) => {
  const run = new Run(process.env, '', () => {});
  t.after(() => run.removeDirectory());
  const error = startError(':eacces', '', 'a', true, 'dev');
  const original = error.message;
  run.explain(error);
  assert.equal(error.message, original);

  run.noteBlocked({ target: 'connect to pay.test:8080', host: 'pay.test:8080' });
  run.explain(run.explain(error));
  assert.match(error.message, /^the application tried to connect .* --ignore-host pay\.test:8080\. Try that first, since that may be why /);
  assert.ok(error.message.endsWith(original));
  assert.equal(error.message.split('--allow-host').length, 2);
});
