/** Which damage the headline of a race or a crash names, and how mails are counted. */
import assert from 'node:assert/strict';
import test from 'node:test';
import type { Answer, History, Rows, Run, Step } from '../../../../../lab/history/race';
import { survivesRetry } from '../../../../../lab/oracles/race/retry';
import { harmOfRetry } from '../../../../../lab/oracles/race/retry-harm';
import { serializable } from '../../../../../lab/oracles/race/serializable';

const ok: Answer = { value: { atom: ':ok' } };
const raised: Answer = { raised: 'Ecto.ConstraintError', message: '** (Ecto.ConstraintError) bib', stack: [] };

const run = (order: Run['order'], rows: Rows, more: Partial<Run> = {}): Run => ({
  nodes: 1,
  ...(order !== undefined && { order }),
  steps: [],
  followed: true,
  answers: { a: ok, b: ok },
  observed: [],
  before: {},
  rows,
  ...more,
});

const historyOf = (...runs: readonly Run[]): History => ({
  version: 1,
  startedAt: Date.UTC(2030, 0, 1),
  nodeNames: [],
  keys: { runners: 'id' },
  ignore: [],
  runs,
});

function failureOf(serial: Rows, actual: Rows, a: Answer = raised) {
  const history = historyOf(run('ab', serial), run('ba', serial), run('', {}), run('a', {}), run('b', {}));
  const verdict = serializable(history, run(undefined, actual, { answers: { a, b: ok } }));
  assert.ok(verdict.status === 'fail');
  return verdict;
}

const rows = (count: number) => Array.from({ length: count }, () => ({ context: 'login' }));
const runners = (bib: string | null) => [
  { name: 'Ann', bib },
  { name: 'Bob', bib: '1' },
];

test('a wrong row and an exception come before a missing token or log entry', () => {
  for (const table of ['users_tokens', 'admins_tokens', 'sessions', 'audit_logs']) {
    const { effect } = failureOf({ runners: runners('2'), [table]: rows(2) }, { runners: runners(null), [table]: rows(1) });
    assert.equal(effect, '`runners.bib` is NULL where any serial order leaves 2; a call raises Ecto.ConstraintError', table);
    assert.match(failureOf({ [table]: rows(2) }, { [table]: rows(1) }).effect ?? '', /^a call raises Ecto.ConstraintError; one `/, table);
  }
});

test('a missing business row and a surplus token still come first', () => {
  const effectOf = (table: string, got: number) =>
    failureOf({ runners: runners('2'), [table]: rows(2) }, { runners: runners(null), [table]: rows(got) }).effect ?? '';
  assert.match(effectOf('parking_sessions', 1), /^one `parking_sessions` row/);
  assert.match(effectOf('users_tokens', 3), /^three `users_tokens` rows/);
});

test('of two schedules with the same rows, the one with an exception is worse', () => {
  const [crashed, quiet] = [raised, ok].map((answer) => failureOf({ users_tokens: rows(2) }, { users_tokens: rows(1) }, answer));
  assert.ok(crashed && quiet && crashed.harm > quiet.harm);
  assert.equal(quiet.effect, 'one `users_tokens` row where any serial order creates two');
});

test('of two schedules, a missing token is worse than a wrong row only if its call raised', () => {
  const serial = { runners: runners('2'), site_settings: rows(1), users_tokens: rows(2) };
  const harmOf = (actual: Rows, answer: Answer) => failureOf(serial, { ...serial, ...actual }, answer).harm;
  assert.ok(harmOf({ users_tokens: rows(1) }, ok) < harmOf({ runners: runners(null) }, ok));
  assert.ok(harmOf({ users_tokens: rows(1) }, raised) > harmOf({ site_settings: rows(2) }, ok));
});

test('mails are counted by subject and recipient', () => {
  const mails = (...subjects: readonly string[]) => ({ 'mail:sent': subjects.map((subject) => ({ subject, to: 'ann@example.com' })) });
  assert.deepEqual(
    failureOf(mails('Log in', 'Welcome', 'Receipt'), mails('Log in', 'Welcome', 'Receipt', 'Log in', 'Welcome'), ok).differences,
    ['mails (Log in to ann@example.com): 2; in a serial order: 1', 'mails (Welcome to ann@example.com): 2; in a serial order: 1'],
  );
});

/** Rates a registration that dies after its first insert. A whole run goes on to `table`, in `helper`, and to a token and a mail. */
function crashOf(table: string, helper: string | undefined, { isRead = true, retry = ok } = {}) {
  const step = (effect: Step['effect'], name: string, inside?: string): Step => ({
    actor: 'a',
    alternatives: [],
    side: 'a',
    node: 0,
    process: null,
    store: 'sql',
    effect,
    label: `${effect === 'read' ? 'SELECT' : 'INSERT'} ${name}`,
    target: null,
    tables: [name],
    ...(effect === 'write' && { changed: [name] }),
    stack: [inside, 'Shop.register/0'].flatMap((each) => (each ? { path: 'lib/shop.ex', line: 1, function: each, own: true } : [])),
  });
  const first = step('write', 'users');
  const steps = [first, step('write', 'users_tokens'), ...(isRead ? [step('read', table, helper)] : []), step('write', table, helper)];
  const all = { users: rows(1), users_tokens: rows(1), [table]: rows(1), 'mail:sent': [{ subject: 'Log in', to: 'ann@example.com' }] };
  const history = historyOf(run('a', all, { steps }), run('b', all), run('ab', all));
  const verdict = survivesRetry(history, run('ab', { users: rows(1) }, { steps: [first], diedAfter: 1, answers: { b: retry } }));
  assert.ok(verdict.status === 'fail');
  const { severity, damage } = harmOfRetry(verdict);
  return `${severity} ${damage.table}`;
}

test('after a crash, a lost mail comes before its token, and before a row that is created on first use', () => {
  assert.equal(crashOf('site_settings', 'Settings.load/0'), 'warning mail:sent');
  const retry: Answer = { value: { tuple: [{ atom: ':error' }, 1] }, class: { kind: 'error', cause: 'invalid' } };
  assert.equal(crashOf('site_settings', 'Settings.load/0', { retry }), 'info mail:sent');
});

test('a row that may belong to the call is an error, even if the call looks for it first', () => {
  assert.equal(crashOf('invoices', 'Invoices.ensure/1'), 'error invoices');
  assert.equal(crashOf('invoices', undefined), 'error invoices');
  assert.equal(crashOf('invoices', 'Invoices.open/0', { isRead: false }), 'error invoices');
});
