/** If `mix test` passes, the lab starts. If it does not start, it says whose fault that is. */
import assert from 'node:assert/strict';
import test from 'node:test';
import { fromTests, project, run, statusOf } from './run';

const root = project('items', 'lost-update', 'seeds');

test('the seeds of a migration, the test alias and the test helper get the ids of a new database', async () => {
  const result = await fromTests(root, 1, 'test/stock_test.exs');
  assert.equal(statusOf(result, 'restock'), 'failed', result.text);
  assert.doesNotMatch(result.text, /without instrumentation/);
});

test('tests that rely on small ids are recorded with them, and new ids still do not count as a difference', async () => {
  const result = await fromTests(root, 1, 'test/small_ids_test.exs');
  assert.deepEqual(
    result.findings.map(({ path }) => path),
    ['lib/stock.ex'],
    result.text,
  );
  const embedded = await fromTests(project('sqlite', 'seeds-sqlite'), 1, 'test/small_ids_test.exs');
  assert.equal(statusOf(embedded, 'take'), 'failed', embedded.text);
});

test('the tests are blamed only if they also fail without instrumentation', async () => {
  const broken = await fromTests(root, 2, 'test/broken_test.exs');
  assert.match(broken.text, /also fail without that.*`test` alias: a program\..*broken everywhere/s);
  const traced = await run(root, ['drill', '--from-tests', '--offline', 'test/traced_test.exs', 'test/stock_test.exs'], 2);
  assert.match(traced.text, /Without that, the tests pass, so the lab is the likely cause.*broken by a tracer/s);
});
