/** Tests the short summary of `netsplit race`, using synthetic results. */

import assert from 'node:assert/strict';
import test from 'node:test';
import { type NextStepContext, rerunAdvice, verifyAdvice } from '../../../../cli/src/lab/next-command';
import { paint } from '../../../../cli/src/lab/paint';
import { parseArguments } from '../../../../cli/src/options/arguments';
import type { Report } from '../../../../cli/src/output/report';
import { problemsOf } from '../../../../cli/src/race/findings';
import { nextStep } from '../../../../cli/src/race/next-command';
import { summarise, whyInconclusive } from '../../../../cli/src/race/summary';
import { raceView } from '../../../../cli/src/race/view';
import { labOptions } from '../../../../core/lab/options';
import { reasonAbout } from '../../../../core/lab/race-reasons';
import { type BlockedAccess, blockedAccessAdvice } from '../../../../lab/history/fence';
import type { RaceReport, ScenarioResult } from '../../../../lab/race/result';
import { temporaryDirectory, writeProject } from '../../../support/lab';

const call = { kind: 'source', text: 'Shop.pay(1)' } as const;
const result = (name: string, more: Partial<ScenarioResult> = {}): ScenarioResult => ({
  scenario: { id: name, name, a: call, b: call },
  ...{ status: 'passed', failures: [], accepted: [], notes: [], schedules: 6, switches: 1, crashes: 0, nodes: [2], durationMs: 1 },
  ...more,
});
const checked = { functions: ['Shop.pay/1'], writers: { raced: 1, total: 3 } };

const clone = writeProject({ '.git/HEAD': 'ref: refs/heads/main' });

function endingOf(args: readonly string[], more: Partial<NextStepContext> = {}, env = {}): NextStepContext {
  const host = { cwd: clone, env, stdout: process.stdout, note: assert.fail };
  return { kind: 'race', parsed: parseArguments(args, labOptions.race), host, root: clone, saved: [], ...more };
}

function textOf(results: readonly ScenarioResult[], more: Partial<RaceReport> = {}, isBlocked = false): string {
  const summary = summarise({ root: '/shop', results, notes: [], checked, ...more }, { results: [], summary: {} } as unknown as Report);
  return paint(raceView(summary, String)) + nextStep(summary, endingOf([], { isBlocked }));
}

test('an inconclusive run ends with the flags only if the fence blocked a host', () => {
  const textAfter = (access: BlockedAccess) =>
    textOf([result('pay', { status: 'inconclusive', reason: blockedAccessAdvice([access]) })], {}, access.host !== undefined);
  assert.match(
    textAfter({ target: 'connect to pay:443', host: 'pay:443' }),
    /--ignore-host\s+pay:443.*\nRun it again with one of the flags above/s,
  );
  assert.match(textAfter({ target: 'run git' }), /\nRemove what made it inconclusive\./);
});

test('a passing summary shows the return values, and advises --from-tests only with a database', () => {
  const pay = result('pay', { returned: { a: ':ok', b: '{:error, _}' } });
  assert.match(
    textOf([pay]),
    /^ {2}passed {2}pay {2}6 orders; the calls returned :ok and \{:error, _\}\n\nThe race passed\.\n`--call` .+$/,
  );
  assert.match(textOf([pay], { hasDatabase: true }), /\n`netsplit race --from-tests` .+ other 2 functions/);
});

test('a race that reproduced a failure of severity info is not called passed', () => {
  const lost = result('pay', { failures: [{ severity: 'info' } as ScenarioResult['failures'][number]] });
  const text = textOf([lost]);
  assert.match(text, /^ {2}info {2}pay .+\n\nThe race reproduced a failure of severity `info`\./);
  assert.doesNotMatch(text, /passed/);
  assert.match(textOf([lost, result('ship')]), /^1 of 2 races reproduced a failure/m);
});

test('the summary of a long run lists only scenarios that did not pass, and gaps that the user can close', () => {
  const group = { statements: 1, tables: [], reason: 'process' } as const;
  const leftOut = [{ ...group, name: 'Shop.sync/0' }, { ...group, name: 'Shop.seed/0', reason: 'other-shard' } as const];
  const text = textOf(
    [...[...'abcdefghij'].map((name) => result(name)), result('ship', { status: 'inconclusive', reason: 'it raises.\nmore' })],
    {
      checked: { ...checked, writes: { total: 3, raced: 1, leftOut, fixtures: [] } },
      unexercised: [{ name: 'Shop.log/1', path: 'lib/shop.ex', line: 1 }],
      notes: ['Recorded 5 writing calls in 3 tests.', 'Shop.Cache has no pauses.'],
      statistics: ['Recorded 5 writing calls in 3 tests.'],
    },
  );
  assert.deepEqual(text.split('\n').slice(0, -1), [
    '  inconclusive  ship  it raises.',
    '',
    'Not raced: Shop.log/1 (no write in any test that ran); Shop.sync/0 (the writes run in a GenServer, a Task or a job).',
    'Shop.Cache has no pauses.',
    "10 of 11 races passed; 1 inconclusive. 1 of 3 functions that write was raced, two calls at a time, with your tests' data.",
  ]);
});

test('a known failure, an unchecked run and an empty run are not summarised as passed', () => {
  assert.match(textOf([result('pay', { status: 'failed' })]), /known {2}pay\n\nNo new failure\.\n/);
  assert.match(textOf([], { checked: { ...checked, unchecked: 'no test writes.' } }), /^The application's code went unchecked/);
  assert.match(textOf([]), /^No race ran\.\n/);
});

test('the headline of an inconclusive run has the commonest reason without its advice, also beside a pass', () => {
  const whyOf = (...reasons: readonly (string | object)[]) => {
    const whys = reasons.map((reason) => (typeof reason === 'string' ? { reason } : reason));
    const results = [result('pay'), ...whys.map((why) => result('ship', { status: 'inconclusive', ...why }))];
    const race = { root: '/shop', results, notes: [], checked };
    return whyInconclusive(summarise(race, { results: [] } as unknown as Report), problemsOf(race, false));
  };
  assert.equal(whyOf(), undefined);
  assert.equal(whyOf('Shop.ship/1 raises. Fix the setup.', 'Shop.ship/1 raises.\n\n** (exit)'), 'Shop.ship/1 raises');
  assert.equal(whyOf('it takes more than 1.5 s.', 'it raises.'), 'it takes more than 1.5 s (and 1 other reason)');
  assert.equal(
    whyOf('it hangs.', reasonAbout('Shop.ship/1', 'raises.'), reasonAbout('Shop.pay/2', 'raises.')),
    'a call raises (and 1 other reason)',
  );
});

test('if most scenarios are skipped, the headline has the commonest reason, and the functions that share it share a line', () => {
  const raises = (name: string, exception = 'ArgumentError') =>
    reasonAbout(
      `Shop.${name}/1`,
      `raises in every serial order (${exception}, after using the fake Shop.Sms). Race it with --call.\n\n    ** (${exception})`,
    );
  const reasons = [raises('x', 'KeyError'), ...['a', 'b', 'c'].map((name) => raises(name))];
  const skipped = reasons.map((why, index) => result(`${index}`, { status: 'skipped', ...why }));
  const common = 'a call raises in every serial order (ArgumentError, after using the fake Shop.Sms)';
  assert.deepEqual(problemsOf({ root: '/shop', results: skipped, notes: [], checked }, false), [
    { message: `no scenario could be judged: in 3 of 4, ${common}. Race it with --call.\n\n    ** (ArgumentError)` },
  ]);

  const leftOut = reasons.map(
    ({ reason: detail, reasonForAnyCall: detailForAnyCall }) =>
      ({ statements: 1, tables: [], reason: 'skipped', name: detail.slice(0, 8), detail, detailForAnyCall }) as const,
  );
  const text = textOf([result('pay'), ...skipped], { checked: { ...checked, writes: { total: 5, raced: 1, leftOut, fixtures: [] } } });
  assert.ok(text.includes(`1 of 5 races passed; 4 skipped. In 3 of the skipped, ${common}.`), text);
  assert.ok(text.includes(`Shop.a/1, Shop.b/1, Shop.c/1 (${common})`), text);
  assert.doesNotMatch(textOf([result('pay'), ...skipped.slice(0, 1)]), /of the skipped/);
});

test('the advised next command keeps --project, --offline and the `mix` prefix, and repeats no --call expression', () => {
  const root = `${clone}/app`;
  const saved = endingOf(['--from-tests', '--offline'], { saved: ['a.race.exs'], root }, { NETSPLIT_UNDER_MIX: '1' });
  assert.equal(rerunAdvice(saved), 'After your fix, run `mix netsplit race --offline --project app`.');
  assert.equal(verifyAdvice(saved, false), 'After your fix, run `mix netsplit verify --offline --project app`.');
  assert.match(verifyAdvice(endingOf(['a.race.exs', '--nodes', '1', '--fix']), true), /netsplit verify a.race.exs --nodes 1`/);
  assert.match(verifyAdvice(endingOf(['--from-tests']), false), /^Add `--save`, .*netsplit verify`/);
  assert.equal(verifyAdvice(endingOf(['--from-tests', '--save']), false), 'After your fix, run `netsplit race --from-tests --save`.');
  assert.equal(rerunAdvice(endingOf(['--call', 'Shop.login("secret")'])), 'After your fix, run the same command again.');
});

test('outside git, where `verify` has no commit to compare with, the advice is to run again', () => {
  const outside = (args: readonly string[], saved: readonly string[] = []) => {
    const [ending, root] = [endingOf(args), temporaryDirectory()];
    return { ...ending, root, saved, host: { ...ending.host, cwd: root } };
  };
  assert.equal(verifyAdvice(outside(['--from-tests']), false), 'After your fix, run `netsplit race --from-tests`.');
  assert.equal(verifyAdvice(outside(['a.race.exs']), true), 'After your fix, run `netsplit race a.race.exs`.');
  assert.equal(verifyAdvice(outside(['--from-tests', '--save'], ['a.race.exs']), false), 'After your fix, run `netsplit race`.');
});
