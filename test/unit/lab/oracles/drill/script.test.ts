/** How the history of a script is judged beside invariants and `observe`, and how its calls are listed. */

import assert from 'node:assert/strict';
import test from 'node:test';
import { answerLines } from '../../../../../cli/src/drill/script-answers';
import { failureView } from '../../../../../cli/src/drill/view';
import { stepLines } from '../../../../../cli/src/lab/steps';
import { noColours } from '../../../../../cli/src/terminal/text';
import { judge } from '../../../../../lab/drill/judge/judge';
import { scriptResultChanges } from '../../../../../lab/drill/picture/script';
import type { DrillResult } from '../../../../../lab/drill/result';
import { timelineRowsOf } from '../../../../../lab/drill/script/timeline';
import type { DrillEvent, DrillHistory, DrillOutline, Look } from '../../../../../lab/history/drill';
import { type ScriptEnd, scriptStartStep } from '../../../../../lab/history/script';
import { problemsNow } from '../../../../../lab/oracles/drill/index';
import { repetitionsWithFault } from '../../../../../lab/verify/first-fault';
import { classFor } from '../../../../support/results';

const at = 0;
const labels = ['a', 'b', 'c'];
const place = { path: 'a.drill.exs', line: 3 };
const idle: Look = { peers: labels, names: [], views: [], processes: {}, broken: [], unread: [] };
const kill: DrillEvent = { at, type: 'node', node: 'a', state: 'killed' };
const leader: Partial<DrillOutline> = { invariants: [{ kind: 'at-most-one', name: 'leader', target: place }] };

const call = (text: string, node = 'a', answer = ':ok'): DrillEvent => ({
  at,
  type: 'script-call',
  since: at,
  node,
  text,
  place,
  outcome: 'returned',
  answer,
});
const look = (seenBy: (node: string) => Partial<Look>): DrillEvent => ({
  at,
  type: 'look',
  since: at,
  answered: labels,
  changed: Object.fromEntries(labels.map((node) => [node, { ...idle, ...seenBy(node) }])),
});
const ledBy = (pid: string): DrillEvent => look((node) => (node === pid ? { names: [{ registry: 'role', name: 'leader', pid }] } : {}));

/** The history of a script with these events, which come half a second apart. Each one's `since` is relative to its time. */
function historyOf(steps: readonly DrillEvent[], outline: Partial<DrillOutline>, end: Partial<ScriptEnd>): DrillHistory {
  const untimed: readonly DrillEvent[] = [
    { at, type: 'scenario', scenario: 'steps' },
    ...labels.map((node) => ({ at, type: 'node', node, state: 'up' }) as const),
    { at, type: 'judged', since: at, settled: true },
    ...steps,
    { at, type: 'script-end', outcome: 'finished', place, text: '', details: [], assertions: 0, ...end },
    { at, type: 'scenario-end', scenario: 'steps' },
  ];
  const events = untimed.map((event, index) => ({
    ...event,
    at: index * 500,
    since: index * 500 + ('since' in event ? (event.since ?? 0) : 0),
  }));
  return {
    drill: {
      id: 'steps',
      name: 'steps',
      nodes: 3,
      split: [2, 1],
      scenarios: ['steps'],
      repeat: 1,
      invariants: [],
      expressions: {},
      ...outline,
    },
    settle: { ms: 12_000, because: 'the default' },
    landmarks: { application: place },
    control: { repetition: 1, events: [] },
    clusters: [{ repetition: 1, events }],
    notes: [],
  };
}

const resultOf = (...script: Parameters<typeof historyOf>): DrillResult => judge(historyOf(...script));

function verdictOf(steps: readonly DrillEvent[], outline: Partial<DrillOutline> = {}, assertions = 1): string {
  const { status, failures, scenarios } = resultOf(steps, outline, { assertions });
  return [status, ...failures.map(({ rule }) => rule), ...scenarios.flatMap(({ reason, notes }) => reason ?? notes)].join(' ');
}

test('a script without a check is inconclusive', () => {
  assert.match(verdictOf([call('Shop.add(1)')], {}, 0), /^inconclusive .*checked nothing/);
});

test('a change of `observe` is a loss only if no call of the script can explain it', () => {
  const expressions = { setup: { text: 'Shop.add(1)', target: place }, observe: { text: 'Shop.all()', target: place } };
  const after = (steps: readonly DrillEvent[], lost: number, valueOn: (node: string) => string) =>
    verdictOf(
      [
        { at, type: 'setup', node: 'a' },
        { at, type: 'expected', observed: { text: '[1]', digest: '[1]' } },
        ...steps,
        look((node) => ({ observed: { text: valueOn(node), digest: valueOn(node), lost: { count: lost, some: [] } } })),
        { at, type: 'judged', since: at, settled: false },
      ],
      { expressions },
    );
  for (const faults of [[], [kill]])
    assert.equal(
      after([call('Shop.add(2)'), ...faults], 0, () => '[1, 2]'),
      'passed',
    );
  assert.equal(after([call('Shop.add(2)'), kill], 0, String), 'failed drill-state-differs');
  assert.match(
    after([call('Shop.remove(1)'), kill], 1, () => '[]'),
    /^inconclusive .*from \[1\] to \[\]/,
  );
  assert.equal(
    after([call('Shop.leader?()'), call('Shop.all()'), kill], 1, () => '[]'),
    'failed drill-state-lost',
  );
});

test('a crash that a script provokes before any fault is a note', () => {
  const crash: DrillEvent = { at, type: 'report', node: 'b', report: { kind: 'crash', module: 'Shop', reason: 'bad input', place } };
  assert.match(verdictOf([call('Shop.add(nil)'), crash]), /^passed Before any fault, Shop crashed/);
  for (const steps of [
    [crash, call('Shop.add(1)')],
    [call('Shop.add(1)'), kill, crash],
  ])
    assert.equal(verdictOf(steps), 'failed drill-process-crashes');
});

test('a passing script notes if a majority ends without a leader', () => {
  assert.match(verdictOf([ledBy('a'), kill, ledBy('none')], leader), /^passed No node held "leader"/);
  assert.equal(verdictOf([ledBy('a'), kill, ledBy('b')], leader), 'passed');
  assert.equal(verdictOf([ledBy('a'), kill, { ...kill, node: 'b' }, ledBy('none')], leader), 'passed');
});

test('an invariant that never answers during a scripted cut is noted, or makes the run inconclusive', () => {
  const late = look((node) => (node === 'a' ? { unread: ['the invariant "leader": no answer'] } : {}));
  const during = (state: 'silent' | 'closed') =>
    verdictOf([ledBy('a'), { at, type: 'links', state, sides: [['a'], ['b', 'c']], tickMs: 60_000 }, late, late], leader);
  assert.match(during('closed'), /^inconclusive "leader" was not checked on node a/);
  assert.match(during('silent'), /^passed "leader" was not checked on node a/);
});

test('repeated calls share a row until the answer changes or a step comes between', () => {
  const round = labels.map((node) => call('f()', node));
  assert.deepEqual(
    timelineRowsOf([...round, ...round, { at, type: 'step', text: 'the cut heals' }, ...round, call('f()', 'a', ':error')]).map(
      ({ text }) => text,
    ),
    ['f() returns :ok on nodes a, b and c (6 calls)', 'the cut heals', 'f() returns :ok on nodes a, b and c', 'f() returns :error'],
  );
});

test('a passing script lists its results in all runs, and a loop does not crowd out its refusal', () => {
  const classed = (answer: string, node = 'a') => ({ ...call('f()', node, answer), class: classFor(answer) });
  const loop = [1, 2, 3, 4, 5].map((id) => classed(`{:ok, ${id}}`));
  const history = historyOf([...loop, classed('{:error, :busy}', 'b')], {}, { assertions: 1 });
  const clusters = [...history.clusters, ...historyOf([classed('{:error, :busy}')], {}, { assertions: 1 }).clusters];
  assert.deepEqual(answerLines({ history: { ...history, clusters }, result: judge(history) }), [
    ...[1, 2, 3].map((id) => `  line 3, on a: f() returned {:ok, ${id}}`),
    '  line 3, on a and b: f() returned {:error, :busy}',
    '  … 2 other results, which --format json lists',
  ]);
});

test('a script names each call that took a second or more, with its longest time', () => {
  const taking = (ms: number, text: string, node?: string) => ({ ...call(text, node), since: -ms });
  const { status, scenarios } = resultOf(
    [taking(999, 'f()'), taking(1500, 'g()'), taking(2000, 'h()'), taking(61_000, 'h()', 'b')],
    {},
    { assertions: 1 },
  );
  assert.deepEqual(
    [status, scenarios[0]?.notes],
    ['passed', ['`h()` took 61.0 s on node b, at line 3.', '`g()` took 1.5 s on node a, at line 3.']],
  );
});

test("the timeline label of a call's result includes the time of the call", () => {
  assert.equal(scriptResultChanges([{ ...call('f()'), at: 7500 }])[0]?.value?.label, 'at 7.5 s, f() returns :ok');
});

test('a failed assertion counts as a check of the user’s code', () => {
  const { coverage } = resultOf([call('Shop.all()')], {}, { outcome: 'failed', text: '`assert items == []`' });
  assert.ok(coverage.includes('Checked of your own code: 1 expression.'));
});

test('a long timeline omits some repeated calls, but keeps the fault and the write between two loops', () => {
  const loop = Array.from({ length: 30 }, (_, index) => call('Shop.count()', 'a', String(index)));
  const write = { ...call('Shop.add(1)'), place: { ...place, line: 9 } };
  const [failure] = resultOf([...loop, { at, type: 'step', text: 'a is cut off' }, write, ...loop], {}, { outcome: 'failed' }).failures;
  assert.ok(failure);
  const lines = stepLines(failureView(failure, String), noColours, 120);
  assert.match(lines.join('\n'), /… 10 steps\n.+a is cut off\n.+Shop\.add\(1\).+\n +… 10 steps\n/);
});

test('a failure message shortens a long condition in its middle, and the details have all of it', () => {
  const text = `\`${'Shop.ready?() and '.repeat(9)}n == 3\` is not true within 20.0 s`;
  const [failure] = resultOf([call('Shop.ready?()')], {}, { outcome: 'failed', text }).failures;
  assert.match(failure?.message ?? '', /`Shop\.ready.+….+n == 3` is not true within 20\.0 s\.$/);
  assert.match(failure?.headline ?? '', /….+n == 3 is not true within 20\.0 s$/);
  assert.equal(failure?.details[0], text);
});

test('a Mnesia that a script joins is not split before the script of a later run, but is after it', () => {
  const mnesia = (membersOf: (node: string) => readonly string[]) =>
    look((node) => ({ views: [{ kind: 'mnesia', name: '', members: membersOf(node) }] }));
  const [apart, joined] = [mnesia((node) => [node]), mnesia(() => labels)];
  const begin: DrillEvent = { at, type: 'step', text: scriptStartStep };
  const isSplit = (first: readonly DrillEvent[], later: readonly DrillEvent[]) => {
    const history = historyOf(first, {}, {});
    const [timeline = assert.fail()] = historyOf(later, {}, {}).clusters;
    return problemsNow({ ...history, clusters: [...history.clusters, timeline] }, timeline).some(({ kind }) => kind === 'mnesia-split');
  };
  const joining = [apart, begin, joined, call('Board.join()')];
  assert.equal(isSplit(joining, [apart]), false);
  assert.equal(isSplit(joining, [...joining, apart]), true);
  assert.equal(isSplit([joined, begin], [apart]), true, 'the application joins it');
  const inconsistent: DrillEvent = { at, type: 'report', node: 'a', report: { kind: 'mnesia-inconsistent' } };
  assert.equal(isSplit([], [apart, begin, apart]), false, 'nothing joins it');
  assert.equal(isSplit([], [apart, begin, inconsistent, apart]), true, 'no look saw it joined');
});

test('only a fault before the end of a script is the script’s', () => {
  assert.deepEqual(repetitionsWithFault(historyOf([call('Shop.buy()'), kill], {}, { outcome: 'failed' })), [1]);
  const early = historyOf([call('Shop.buy()')], {}, { outcome: 'failed' });
  const clusters = early.clusters.map((timeline) => ({ ...timeline, events: [...timeline.events, kill] }));
  assert.deepEqual(repetitionsWithFault({ ...early, clusters }), []);
});
