/** Tests what `drill --from-tests` accepts as evidence of node-local state. */
import assert from 'node:assert/strict';
import test from 'node:test';
import type { Step, StepKind, StoreAccess, Trial } from '../../../../../lab/history/steps';
import { differentAnswers, noiseIn, skipsComparison } from '../../../../../lab/oracles/steps/same-answers';
import { StoreUsage } from '../../../../../lab/oracles/steps/usage';
import { attemptsFor } from '../../../../../lab/two-nodes/attempts';
import { examine } from '../../../../../lab/two-nodes/examine';
import { planOf } from '../../../../../lab/two-nodes/plan';
import { StoreSurvey } from '../../../../../lab/two-nodes/survey';

const place = { path: 'lib/store.ex', line: 1 };
const touch = (word: string): StoreAccess =>
  word === 'query' ? { store: null, does: 'read', node: 'a' } : { store: 'table', does: word as StoreAccess['does'], node: 'a', place };
const step = (kind: StepKind, text: string, doings: string): Step => ({ kind, text, node: 'a', touches: doings.split(' ').map(touch) });
const trialOf = (steps: readonly Step[], repeats: Trial['repeats'] = []): Trial => ({
  test: { id: 't', name: 't', ...place },
  steps,
  repeats,
  crashes: [],
  placement: { everywhere: [], shared: [], pauseMs: 0 },
});

const compare = (kind: StepKind, answers: [string, string, string], isStale = false) =>
  differentAnswers(trialOf([step(kind, 'GET /', 'read')], [{ read: 0, after: 0, answers, isStale }]))?.repeated?.b;

test('a per-request token does not count as a difference between nodes, and does not hide one', () => {
  assert.equal(compare('request', ['200 "x1" 5', '200 "x2" 5', '200 "x3" 5']), undefined);
  assert.equal(compare('request', ['200 "x1" is 5', '200 "x2" is 4', '200 "x3" is 5']), '…is 4');
  assert.equal(compare('request', ['200 a ', '200 a b', '200 a ']), '…a b');
});

test('a random value of several words does not hide a difference', () => {
  assert.equal(compare('request', ['<b>Red Fox</b> has 5', '<b>Old Elk</b> has 4', '<b>Big Sea Lion</b> has 5']), '…has 4');
  assert.equal(compare('request', ['<b>Red Fox</b> has 5', '<b>Owl</b> has 5', '<b>Big Sea Lion</b> has 5']), undefined);
});

test('a value that still differs when all stores are shared is ignored in other runs, but not what is next to it', () => {
  const pages = (a: string, b: string) =>
    trialOf([step('request', 'GET /', 'read')], [{ read: 0, after: 0, answers: [a, b, a], isStale: false }]);
  const noise = noiseIn(pages('Hi, Red Fox and all. Games: g1', 'Hi, Owl and all. Games: g1'));
  assert.equal(differentAnswers(pages('Hi, Elk and all. Games: g2', 'Hi, Sea Lion and all. Games: g2'), noise), undefined);
  assert.match(differentAnswers(pages('Hi, Elk and all. Games: g2', 'Hi, Cat and all. Games:'), noise)?.repeated?.a ?? '', /g2/);
});

test("a call's differing result counts only if node b returns the stale value", () => {
  assert.equal(compare('call', ['new', 'other', 'new']), undefined);
  assert.equal(compare('call', ['new', 'old', 'new'], true), 'old');
});

test('answers do not agree if the test ended before they were compared, or if the read now fails on both nodes', async () => {
  const steps = [step('request', 'GET /', 'read'), step('request', 'POST /', 'write')];
  const repeat = (after: number, a = '', b = a) => ({ read: 0, after, answers: [a, b, a] as const, isStale: false });
  const trial = trialOf(steps, [repeat(0), repeat(1, '200 new', '200 old')]);
  const failed = { trial, symptom: differentAnswers(trial) ?? assert.fail() };
  const skips = (...repeats: Trial['repeats']) => skipsComparison(trialOf(steps, repeats), failed);
  assert.deepEqual([skips(repeat(0), repeat(1)), skips(repeat(0)), skips({ ...repeat(1), hasFailed: true })], [false, true, true]);

  const placement = { ...trial.placement, repeats: { reads: [0], writes: [1] } };
  const cutShort = async () => ({ ...trialOf(steps, [repeat(0)]), placement });
  const knowledge = { isKnown: () => false, isDoubted: () => false };
  assert.ok('inconclusive' in (await examine(cutShort, { placement, failures: [failed] }, new StoreUsage([trial], [], true), knowledge)));
});

test('a tag that a case template adds is ignored in every test file', () => {
  const run = { ...trialOf([step('request', 'POST /', 'write'), step('request', 'GET /', 'read')]), isOneNode: true };
  const usage = new StoreUsage([run], [{ name: 'table', kind: 'table' }], true);
  const planned = (file: string) => planOf([run], usage, { ignoresTagIn: [file] }).length;
  assert.deepEqual([planned('test/support/conn_case.ex'), planned('test/other_test.exs')], [1, 0]);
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

test('a test is spread if its steps meet in a cluster-wide process or its file is named, unless it is tagged', () => {
  const layoutsOf = (run: Trial, kind: 'cluster' | 'table', namedFiles: readonly string[] = []) =>
    planOf([run], new StoreUsage([run], [{ name: 'table', kind }], true), { namedFiles }).flatMap(({ attempts }) =>
      attempts.map(({ placement: { onB } }) =>
        run.steps.map((_, index) => (onB?.some(([first, last]) => index >= first && index <= last) ? 'b' : 'a')).join(''),
      ),
    );
  const visitor = [step('request', 'GET /', 'read'), step('mount', 'the mount', 'read')];
  const run = trialOf([...visitor, ...visitor]);
  assert.deepEqual(layoutsOf(run, 'cluster'), ['abbb', 'aabb', 'baba']);
  assert.deepEqual(layoutsOf(run, 'table', ['lib']), []);
  assert.deepEqual(layoutsOf(run, 'table', [`${place.path}:1`]), ['abbb', 'aabb', 'baba']);
  assert.deepEqual(layoutsOf({ ...run, isOneNode: true }, 'cluster', [place.path]), []);
});

test('a page that names its node leaves a store passed if the test crosses it', async () => {
  const run = trialOf([step('request', 'POST /pay', 'write'), step('request', 'GET /', 'read')]);
  const survey = new StoreSurvey([run], new StoreUsage([run], [{ name: 'table', kind: 'table' }], true), {});
  await survey.run(async (_, placement) => ({
    ...run,
    placement,
    steps: run.steps.map((each, index) => {
      const node = placement.onB && index === 1 ? 'b' : 'a';
      return { ...each, node, touches: each.touches.map((access) => ({ ...access, node })) };
    }),
    repeats: placement.repeats ? [{ read: 1, after: 1, answers: ['on a now', 'on b now', 'on a now'], isStale: false }] : [],
  }));
  assert.deepEqual([survey.stores()[0]?.status, survey.inconclusive.size], ['passed', 0]);
});
