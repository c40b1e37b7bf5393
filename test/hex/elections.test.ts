/** Takes the edited elections of test/proofs/ci/cut through the faults that are too slow for CI: kills, and a cut with full links. */
import assert from 'node:assert/strict';
import { cpSync } from 'node:fs';
import path from 'node:path';
import test from 'node:test';
import { netsplit } from '../cli/netsplit';
import { batchesOf } from '../proofs/list';
import { applyFirstEdits, check, run } from '../proofs/prove';
import { temporaryDirectory } from '../support/lab';

test('each election edit gives a majority one leader and a minority none, after a kill and with traffic', async () => {
  const batch = batchesOf('ci').find(({ name }) => name === 'cut') ?? assert.fail();
  const root = temporaryDirectory();
  cpSync(batch.directory, root, { recursive: true });
  await applyFirstEdits(batch, root, await check(root));

  cpSync('test/proofs/elections/guarded.ex', path.join(root, 'lib/guarded.ex'));
  assert.equal((await netsplit(['check', '--apply-suggestion', 'lib/guarded.ex:3'], { cwd: root })).status, 0);
  cpSync('test/proofs/elections/proofs.drill.exs', path.join(root, 'test/netsplit/proofs.drill.exs'));

  const { results, text } = await run(batch, root, {});
  assert.deepEqual(
    results.map(({ status }) => status),
    ['passed', 'passed'],
    text,
  );
});
