/** The stale read of examples/prices, from the drill to `verify`. It needs no library, but takes too long for test/lab. */
import assert from 'node:assert/strict';
import test from 'node:test';
import { startDrill, startVerify } from '../support/lab-cli';
import { commitAndTag } from '../support/lab-versions';
import { copyPrices, fixPrices, staleReadFlags } from '../support/prices';

test('verify says that a majority read fixes the saved drill of examples/prices', async (t) => {
  const cwd = commitAndTag('v1', {}, copyPrices());
  const drilled = await startDrill(cwd, staleReadFlags).ended;
  assert.equal(drilled.status, 1, drilled.stdout + drilled.stderr);

  fixPrices(cwd);
  const { status, stdout, stderr } = await startVerify(cwd, []).ended;
  t.diagnostic(stdout);
  assert.equal(status, 0, stderr);
  assert.match(stdout, /passed +Prices\.get is linearizable \(cut\) +3 times; failed at HEAD/);
  assert.match(stdout, /^Fixed: /m);
});
