/** Requests and LiveView events on the real Phoenix. */
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import path from 'node:path';
import test from 'node:test';
import { fromTests, project, run, statuses, statusOf } from './run';

test('raced requests expose a stale check in a controller or plug, also when saved', async () => {
  const root = project('requests');
  const found = await fromTests(root, 1, '--save');
  const lines = found.findings.map(
    ({ path: file, range }) => readFileSync(path.join(root, file), 'utf8').split('\n')[range.start.line - 1],
  );
  assert.deepEqual(
    lines.map((line) => /def grow|sold\(\w+/.exec(line ?? '')?.[0]).sort(),
    ['def grow', 'sold(ferry_id', 'sold(user_id'],
    found.text,
  );
  const expected = {
    'TicketController.grow/2': 'failed',
    'TicketController.shrink/2': 'passed',
    'Ferries.shrink/1': undefined,
    'TicketController.note/2': undefined,
    'Ferries.note/1': 'passed',
  };
  for (const [call, status] of Object.entries(expected)) assert.equal(statusOf(found, `${call} with itself`), status, call);
  assert.match(found.text, /Not raced, because a LiveView event .*: Shop\.TicketLive\.handle_event\/3/);

  const again = await run(root, ['race', ...found.saved.filter((name) => /create|trial/.test(name))], 1);
  assert.deepEqual(new Set(statuses(again)), new Set(['failed']), again.text);
  assert.match(again.text, /POST \/api\/trial races with itself: both calls succeed/);
  assert.match(again.text, /\{:ok, :found, "\/"\}; in a serial order: \{:error, :found, "\/"\}/);
});
