/** Tests the crash oracle on seeded programs of a small model, its messages, and which recorded calls are chosen for crashing. */
import assert from 'node:assert/strict';
import test from 'node:test';
import type { Step } from '../../../../../lab/history/race';
import { crashPoints, durableSteps } from '../../../../../lab/oracles/race/durable';
import { harmOfRetry } from '../../../../../lab/oracles/race/retry-harm';
import { describeCrash } from '../../../../../lab/race/crash-failure';
import { selectCrashes } from '../../../../../lab/race/from-tests/crashes';
import { countDurableSteps } from '../../../../../lab/race/from-tests/durable';
import type { CallEvent, RecordedEvent, TimelineEvent } from '../../../../../lab/race/from-tests/recording';
import type { Scenario } from '../../../../../lab/race/scenario';
import { crashAll, type Operation, stepsOf } from '../../../../support/crash-model';
import { randomFrom } from '../../../../support/random-changes';

const idempotent: readonly Operation[] = ['set', 'upsert', 'charge once'];
const rows: readonly Operation[] = ['add', 'insert', 'log', 'job'];
const effects: readonly Operation[] = ['mail', 'charge'];
const inDatabase: readonly Operation[] = ['set', 'upsert', ...rows];

/** Checks a property for work of one to four operations, with reads among them. */
function forWork(operations: readonly Operation[], holds: (work: readonly Operation[]) => boolean): void {
  for (let seed = 1; seed <= 25; seed++) {
    const random = randomFrom(seed);
    const pick = (): Operation[] => [operations[random(operations.length)] ?? 'read', ...(random(3) === 0 ? ['read' as const] : [])];
    const work = Array.from({ length: 1 + random(4) }, pick).flat();
    assert.ok(holds(work), `seed ${seed}: ${work.join(', ')}`);
  }
}

const faultsOf = (...args: Parameters<typeof crashAll>) =>
  [...new Set(crashAll(...args).flatMap(({ damages }) => damages.map(({ fault }) => fault)))].sort().join();

test('a call in one transaction passes the crash oracle at every crash point', () => {
  forWork([...inDatabase, 'check', 'mark', 'take'], (work) => faultsOf(['begin', ...work, 'commit'], { isExhaustive: true }) === '');
  forWork(inDatabase, (work) => faultsOf(['begin', 'check', 'mark', ...work, 'commit'], { isJob: true, isExhaustive: true }) === '');
});

test('marking work as done before doing it is reported as half-done', () => {
  forWork([...idempotent, ...rows, ...effects], (work) => faultsOf(['check', 'mark', ...work]) === 'half-done');
  forWork(effects, (work) => faultsOf(['check', 'begin', 'mark', 'set', 'commit', ...work]) === 'half-done');
});

test('marking work as done after doing it is reported as done-twice, unless it is idempotent', () => {
  forWork([...rows, ...effects], (work) => faultsOf(['check', ...work, 'mark']) === 'done-twice');
  forWork(idempotent, (work) => faultsOf(['check', ...work, 'mark'], { isExhaustive: true }) === '');
});

test('an external effect inside a transaction is reported as done-twice', () => {
  forWork(effects, (work) => faultsOf(['check', 'begin', 'mark', ...work, 'commit']) === 'done-twice');
});

test('work that every call repeats is not reported as done-twice, but the rest of the call is still checked', () => {
  forWork([...idempotent, ...rows, ...effects], (work) => faultsOf(work, { isExhaustive: true }) === '');
  forWork(['add', 'insert', 'mail'], (work) => faultsOf([...work, 'check', 'mark', 'job']) === 'half-done');
});

test('the chosen crash points find the same faults as crashing after every step', () => {
  forWork([...idempotent, ...rows, ...effects, 'check', 'mark', 'mark'], (work) => {
    const program: Operation[] = ['check', ...work, 'mark'];
    return faultsOf(program) === faultsOf(program, { isExhaustive: true });
  });
});

test('a retried job must leave the same rows and effects as a single run', () => {
  forWork([...rows, ...effects], (work) => faultsOf(work, { isJob: true }) === 'done-twice');
  forWork([...idempotent, 'try'], (work) => faultsOf(work, { isJob: true }) === '');
  assert.equal(faultsOf(['next'], { isJob: true }), '');
});

test('rows that are deleted and not put back are half done, not deleted twice', () => {
  assert.equal(faultsOf(['check', 'mark', 'clear', 'refill']), 'half-done');
});

test('the crash oracle skips ignored tables and columns', () => {
  assert.equal(faultsOf(['check', 'mark', 'insert', 'add'], { ignore: ['fees', 'wallets.balance'] }), '');
});

function firstCrashFailure(program: readonly Operation[], isJob = false) {
  const [damaged] = crashAll(program, { isJob });
  assert.ok(damaged, program.join());
  const call = { kind: 'source', text: 'Shop.call()' } as const;
  const scenario: Scenario = { id: 'call', name: 'call', a: call, b: call, crashes: 'only' };
  return describeCrash(damaged, harmOfRetry(damaged), scenario, 'Shop.call/0');
}

test('of two errors, the message names the value that stays wrong rather than a row that is missing', () => {
  assert.match(
    firstCrashFailure(['check', 'mark', 'insert', 'set']).message,
    /`accounts\.plan` is free .* and `WRITE accounts` one transaction\.$/,
  );
});

test('each kind of crash damage gets its expected severity, rule and line', () => {
  const cases: readonly (readonly [string, readonly Operation[], boolean?])[] = [
    ['error race-half-done 2', ['check', 'mark', 'set']],
    ['error race-half-done 2', ['check', 'mark', 'log', 'insert']],
    ['warning race-half-done 4', ['check', 'begin', 'mark', 'commit', 'job']],
    ['warning race-half-done 2', ['check', 'mark', 'mail']],
    ['info race-half-done 2', ['check', 'mark', 'log']],
    ['info race-half-done 2', ['check', 'mark', 'renumber']],
    ['error race-half-done 2', ['check', 'mark', 'renumber', 'set']],
    ['error race-half-done 6', ['insert', 'check', 'begin', 'mark', 'begin plan', 'commit', 'set']],
    ['error race-done-twice 1', ['extend'], true],
    ['info race-half-done 5', ['check', 'begin', 'mark', 'lease', 'commit', 'set', 'release']],
    ['error race-done-twice 2', ['check', 'add', 'mark']],
    ['error race-done-twice 1', ['take', 'add']],
    ['warning race-done-twice 2', ['check', 'charge', 'mark']],
    ['warning race-done-twice 2', ['check', 'mail', 'mark']],
    ['info race-done-twice 2', ['check', 'mail', 'mark'], true],
    ['info race-done-twice 1', ['mail'], true],
    ['info race-done-twice 2', ['set', 'log'], true],
    ['error race-done-twice 3', ['mail', 'begin', 'insert', 'commit'], true],
  ];
  const actual = cases
    .map(([, program, isJob]) => firstCrashFailure(program, isJob))
    .map(({ severity, rule, place }) => `${severity} ${rule} ${place.line}`);
  assert.deepEqual(
    actual,
    cases.map(([expected]) => expected),
  );
});

test('a failure says where the call died, what is wrong and what to do', () => {
  const lost = firstCrashFailure(['check', 'mark', 'set']);
  assert.equal(
    lost.message,
    'Shop.call/0 stays half done if it dies after `WRITE events`, since its retry returns `:ok` without finishing: `accounts.plan` is free where one whole run leaves pro. Make this write and `WRITE accounts` one transaction.',
  );
  assert.deepEqual(
    lost.steps.map(({ side, label, place }) => `${side} ${label} ${place?.line}`),
    ['a SELECT events 1', 'a WRITE events 2', 'a the process dies 3', 'b SELECT events 1'],
  );
  assert.match(lost.raceFile?.text ?? '', /\n {2}crash Shop\.call\(\)\n/);
  assert.match(firstCrashFailure(['check', 'begin', 'mark', 'mail', 'commit']).message, /2 mails instead of 1\. .* was rolled back\./);
  assert.match(firstCrashFailure(['take', 'add']).message, /the total of `wallets.balance` is 25 where whole runs leave 30\./);
  assert.deepEqual(firstCrashFailure(['insert'], true).differences, ['fees: 2 rows; after one whole run: 1']);
});

test('loops, long calls and session-level advisory locks limit the crash points', () => {
  const [write, read] = stepsOf(['insert', 'read']) as [Step, Step];
  assert.deepEqual(crashPoints(Array.from({ length: 9 }, () => ({ ...write }))), { points: [1, 2, 8], omitted: 5 });
  assert.equal(crashPoints(stepsOf(Array(30).fill('insert'))).omitted, 9);
  const lock = { ...read, label: 'SELECT advisory lock' };
  assert.deepEqual(crashPoints([lock, ...stepsOf(['add', 'add']), lock, ...stepsOf(['log'])]), { points: [], omitted: 2 });
});

test('a rolled-back or no-op transaction is not a durable step', () => {
  const steps = stepsOf(['upsert', 'begin', 'upsert', 'commit', 'begin', 'add', 'commit']);
  const rolledBack = steps.map((step) => (step.label === 'COMMIT' ? { ...step, label: 'ROLLBACK' } : step));
  assert.deepEqual([durableSteps(steps).length, durableSteps(rolledBack).length], [2, 1]);
});

/** `writes` has a digit for each statement: whether it changed rows. */
function recorded(name: string, writes: string, timeline: readonly TimelineEvent[] = [], more: Partial<CallEvent> = {}): CallEvent {
  const statements = [...writes].map((digit, id) => ({ id, wrote: digit === '1' }));
  return {
    type: 'call',
    module: 'Shop',
    function: name,
    arity: 1,
    statements,
    statementCount: writes.length,
    size: 1,
    timeline,
    ...more,
  } as CallEvent;
}

test('a recorded call is crashed if it has two durable steps, once for each set of statements that changed rows', async () => {
  const [begin, commit] = [{ after: 0, kind: 'begin' } as const, { after: 2, kind: 'commit' } as const];
  const mail = { after: 2, kind: 'mail', table: 'mail:sent' } as const;
  const timelines = [
    [],
    [begin, commit],
    [begin, { ...commit, after: 1 }],
    [begin, mail, commit],
    [begin, { ...commit, kind: 'rollback' as const }],
  ];
  assert.deepEqual(
    timelines.map((timeline) => countDurableSteps(recorded('call', '11', timeline))),
    [2, 1, 2, 2, 0],
  );
  const events: RecordedEvent[] = [
    ...[0, 1, 2].map((id) => ({ type: 'statement' as const, id, sql: `UPDATE "t${id}" SET x = 1` })),
    recorded('close', '110', [], { size: 5 }),
    recorded('close', '110', [], { size: 2 }),
    recorded('close', '111', [], { size: 9 }),
    recorded('single', '010'),
    recorded('refused', '11', [], { refusal: 'error' }),
    recorded('perform', '1', [], { job: 'retried' }),
    recorded('last', '11', [], { job: 'last' }),
  ];
  const { pairs } = await selectCrashes(events);
  assert.deepEqual(pairs.map(({ a }) => `${a.function} ${a.size}`).sort(), ['close 2', 'close 9', 'perform 1']);
});
