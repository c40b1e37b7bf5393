/** Tests what `drill --from-tests` accepts as evidence of node-local state. */
import assert from 'node:assert/strict';
import test from 'node:test';
import type { Step, StepKind, StoreAccess, Trial } from '../../../../../lab/history/steps';
import { differentAnswers } from '../../../../../lab/oracles/steps/same-answers';
import { StoreUsage } from '../../../../../lab/oracles/steps/usage';
import { attemptsFor } from '../../../../../lab/two-nodes/attempts';
import { StoreSurvey } from '../../../../../lab/two-nodes/survey';

const place = { path: 'lib/store.ex', line: 1 };
const touch = (word: string): StoreAccess =>
  word === 'query' ? { store: null, does: 'read', node: 'a' } : { store: 'table', does: word as StoreAccess['does'], node: 'a', place };
const step = (kind: StepKind, text: string, doings: string): Step => ({ kind, text, node: 'a', touches: doings.split(' ').map(touch) });
const trialOf = (steps: readonly Step[], repeats: Trial['repeats'] = []): Trial => ({
  test: { id: 't', name: 't', ...place },
  steps,
  repeats,
  placement: { everywhere: [], shared: [], pauseMs: 0 },
});

const compare = (kind: StepKind, answers: [string, string, string], isStale = false) =>
  differentAnswers(trialOf([step(kind, 'GET /', 'read')], [{ read: 0, after: 0, answers, isStale }]))?.repeated?.b;

test('a per-request token does not count as a difference between nodes, and does not hide one', () => {
  assert.equal(compare('request', ['200 "x1" 5', '200 "x2" 5', '200 "x3" 5']), undefined);
  assert.equal(compare('request', ['200 "x1" is 5', '200 "x2" is 4', '200 "x3" is 5']), '…is 4');
  assert.equal(compare('request', ['200 a ', '200 a b', '200 a ']), '…a b');
});

test("a call's differing result counts only if node b returns the stale value", () => {
  assert.equal(compare('call', ['new', 'other', 'new']), undefined);
  assert.equal(compare('call', ['new', 'old', 'new'], true), 'old');
});

function hasAttempts(...steps: readonly Step[]): boolean {
  const run = trialOf(steps);
  return attemptsFor(run, new StoreUsage([run], [{ name: 'table', kind: 'table' }], true), false).length > 0;
}

test('a test is tried on two nodes if it reads back a change, but not for a cache fill, direct inspection or metrics scrape', () => {
  assert.ok(hasAttempts(step('request', 'POST /pay', 'miss query write'), step('request', 'POST /pay', 'read')));
  assert.ok(hasAttempts(step('request', 'GET /', 'miss write'), step('request', 'GET /', 'read write')));
  assert.ok(!hasAttempts(step('request', 'GET /', 'miss query write'), step('request', 'GET /other', 'read')));
  assert.ok(!hasAttempts(step('request', 'GET /', 'miss write'), step('request', 'GET /', 'read')));
  assert.ok(!hasAttempts(step('request', 'POST /pay', 'write'), step('look', ':ets.lookup/2', 'read')));
  assert.ok(!hasAttempts(step('request', 'POST /pay', 'write'), step('request', 'GET /metrics', 'read')));
});

test('an entry that makes a repeated change fail is no cache fill, although a mock was called before its write', () => {
  const call = (answer: string, doings: string): Step => ({ ...step('call', 'Quiz.answer/2', doings), answer });
  const fill = call(':ok', 'miss query write');
  const refusal = call('{:error, :already_solved}', 'read');
  for (const store of ['cooldowns', null]) {
    const change = { ...fill, touches: [...fill.touches, { ...touch('write'), store }] };
    assert.ok(hasAttempts(change, refusal));
    assert.ok(!hasAttempts(change, call('{:ok, :cached}', 'read')));
    assert.ok(!hasAttempts(change, call('{:error, :sold_out}', 'read query')));
    assert.ok(!hasAttempts({ ...change, answer: '{:error, :already_solved}' }, refusal));
  }
  assert.ok(!hasAttempts(fill, refusal));
});

test('a store that only its own socket reads back is not crossed for that reason', () => {
  const resultOf = (...events: readonly string[]) => {
    const runs = [
      trialOf([step('mount', 'the mount', 'query'), ...events.map((doings) => ({ ...step('event', 'submit', doings), socket: 0 }))]),
    ];
    const [store] = new StoreSurvey(runs, new StoreUsage(runs, [{ name: 'table', kind: 'table' }], true), {}).stores();
    return `${store?.status}: ${store?.reason}`;
  };
  assert.match(resultOf('miss write', 'read'), /^not-crossed: .*only in the LiveView or channel that wrote it/);
  assert.equal(resultOf('miss', 'write'), 'not-crossed: undefined');
});
