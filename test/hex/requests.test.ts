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

test('preloads are repeated as they were made, plumbing is not raced, and stale pages are named', async () => {
  const root = project('requests', 'preloads');
  const found = await fromTests(root, 1, 'test/clubs_test.exs', '--save');
  const races = (name: string) => found.findings.some(({ message }) => new RegExp(`Clubs\\.${name}/\\d races with`).test(message));
  for (const name of ['plain', 'nested', 'pay', 'admit']) assert.ok(races(name), `${name}\n${found.text}`);
  // These call `plain`, so their failures are reported at its check. Only tests call them, so their status is `passed`.
  const failuresOf = (call: string) => found.scenarios.find(({ name }) => name === `Shop.Clubs.${call}/1 with itself`)?.failures.length;
  for (const name of ['by_query', 'by_join', 'by_hand']) assert.equal(failuresOf(name), 1, name);
  assert.equal(statusOf(found, 'GamePlug.call/2 with itself'), 'failed');
  for (const name of ['filtered', 'filtered_join', 'filtered_by_function', 'ordered', 'returned', 'locked']) {
    assert.equal(statusOf(found, `Clubs.${name}/1 with itself`), 'passed', name);
    assert.equal(failuresOf(name), 0, name);
  }
  assert.doesNotMatch(JSON.stringify(found), /Shop\.(Store|Samples)/);
  assert.deepEqual(
    /^Not raced, because a LiveView event .*/m
      .exec(found.text)?.[0]
      .match(/\w+(?=\.handle_event)/g)
      ?.sort(),
    ['ClubLive', 'GameButton'],
  );

  const again = await run(root, ['race', ...found.saved], 1);
  assert.deepEqual(new Set(statuses(again)), new Set(['failed']), again.text);
});
