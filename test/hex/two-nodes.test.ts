/**
 * Tests `drill --from-tests` on the real Phoenix and LiveView. Each finding also proves that its test can run on two nodes, because it is
 * reported only if the test passes once the store is shared.
 */
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import test from 'node:test';
import { findingSummaries, project, run } from './run';

test('on two nodes, requests, LiveViews, channels and jobs keep their sandbox and mocks, and replicated or harmless state is not reported', async () => {
  const { findings, stores, text } = await run(project('two-nodes'), ['drill', '--from-tests'], 1);
  const lines = readFileSync('test/hex/projects/two-nodes/lib/shop.ex', 'utf8').split('\n');
  const marked = lines.flatMap((line) => line.split(' # ').slice(1));
  assert.deepEqual(
    findings.map(({ range }) => lines[range.start.line - 1]?.split(' # ')[1]),
    marked,
    text,
  );
  assert.deepEqual(
    stores.map(({ status, name }) => `${status}: ${name}`).sort(),
    [
      ...marked.map((name) => `failed: ${name}`),
      'local: the ETS table :metrics',
      'local: the ETS table :rates',
      'passed: the process Shop.News',
    ].sort(),
    text,
  );
  assert.doesNotMatch(text, /inconclusive|prove/i);
});

test('both nodes use the transaction of a test on SQLite', async () => {
  const result = await run(project('sqlite', 'two-nodes-sqlite'), ['drill', '--from-tests', 'test/drafts_test.exs'], 1);
  assert.deepEqual(findingSummaries(result), ['error drill-state-on-one-node lib/drafts.ex'], result.text);
});

test('tests that meet in a process of syn or Horde are spread, and wait for the registry to replicate', async () => {
  const result = await run(project('two-nodes-registries'), ['drill', '--from-tests'], 1);
  assert.deepEqual(
    result.stores.map(({ status, name }) => `${status}: ${name}`).sort(),
    ['failed: the ETS table :horde_guests', 'failed: the ETS table :syn_guests'],
    result.text,
  );
  const crashes = result.findings.filter(({ rule }) => rule === 'drill-crash-on-two-nodes').map(({ message }) => message);
  assert.match(crashes.join('\n'), /^Shop\.Room\.backlog\/2 on node b crashes.*not a local pid$/, result.text);
  assert.match(result.text, /\n5 of 5 tests ran on two nodes/);
  assert.doesNotMatch(result.text, /inconclusive|no store explains|not judged/i);
});
