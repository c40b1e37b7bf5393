/** Tests the results of a drill that is still running, and which of them are certain. */
import assert from 'node:assert/strict';
import test from 'node:test';
import { judgeEarly } from '../../../../../lab/drill/judge/early';
import { judge } from '../../../../../lab/drill/judge/judge';
import { createOverlapWatch } from '../../../../../lab/drill/run/overlap-watch';
import type { DrillEvent, DrillHistory } from '../../../../../lab/history/drill';
import { defaultModelConfig, deployOf, failureCases } from '../../../../support/drill-headlines';
import { type Cluster, historyOf, placeOf } from '../../../../support/drill-model';

const eventsOf = ({ clusters }: DrillHistory) => clusters[0]!.events;
const withEvents = (history: DrillHistory, events: readonly DrillEvent[]) => ({ ...history, clusters: [{ repetition: 1, events }] });
const early = (history: DrillHistory, scenario = history.drill.scenarios[0]!) => judgeEarly({ history, cluster: 0, scenario });
const crash = { kind: 'crash', module: 'Peers', reason: '** (KeyError) key :id not found', place: placeOf('Peers') } as const;

test('each kind of failure shows when its scenario ends, and is certain only if it breaks what the user has stated', () => {
  const certainKinds = Object.entries(failureCases).flatMap(([kind, { history }]) => {
    const { failures } = judge(history());
    const result = early(history(), failures[0]!.scenario);
    assert.deepEqual([result.outcome.status, result.failures], ['failed', failures], kind);
    return result.certain.length > 0 ? kind : [];
  });
  assert.deepEqual(certainKinds.sort(), [
    'always-false',
    'assertion-fails',
    'never-true',
    'not-linearizable',
    'overlap',
    'write-duplicated',
    'write-lost',
    'write-missing',
  ]);
});

test('a crash is preliminary, because the control may have it later', () => {
  const history = historyOf(defaultModelConfig, [{ act: (cluster) => cluster.report('c', crash) }]);
  assert.deepEqual([early(history).outcome.status, early(history).certain], ['failed', []]);
  const events = [...history.control.events, { at: 60_000, type: 'report', node: 'control', report: crash } as const];
  assert.equal(judge({ ...history, control: { ...history.control, events } }).status, 'passed');
});

test('lost writes are preliminary while a node that may have them is down', () => {
  const history = failureCases['write-lost']!.history();
  const last = eventsOf(history)
    .filter(({ type }) => type === 'judged')
    .at(-1);
  const killed = (at: number): DrillEvent => ({ at, type: 'node', node: 'd', state: 'killed' });
  const result = early(
    withEvents(
      history,
      eventsOf(history).flatMap((event) => (event === last ? [killed(event.at), event] : [event])),
    ),
  );
  assert.deepEqual([result.failures.map(({ rule }) => rule), result.certain], [['drill-write-lost'], []]);
});

test('a deploy fails preliminarily until each version has run alone', () => {
  const history = deployOf((cluster: Cluster) => cluster.report('c', crash));
  const result = early({ ...history, deploy: { ...history.deploy!, alone: {} } });
  assert.deepEqual([result.outcome.status, result.certain], ['failed', []]);
  assert.notEqual(early(history).outcome.status, 'failed');
});

test('another repetition that is still running does not affect a result', () => {
  const history = historyOf(defaultModelConfig, [{}, {}]);
  const running = { repetition: 2, events: history.clusters[1]!.events.slice(0, -1) };
  assert.equal(early({ ...history, clusters: [history.clusters[0]!, running] }).outcome.status, 'passed');
});

test('two leaders are told once, before their scenario ends; two holders that no invariant forbids are not', () => {
  const toldIn = (whole: DrillHistory) => {
    const events: DrillEvent[] = [];
    const history = withEvents(whole, events);
    const told: unknown[] = [];
    const watch = createOverlapWatch(history, (_, scenario) => {
      const { outcome, certain } = early(history, scenario);
      told.push([scenario, outcome.status, certain]);
    });
    for (const event of eventsOf(whole)) {
      events.push(event);
      watch();
    }
    return told;
  };
  assert.deepEqual(toldIn(failureCases.overlap!.history()), [['cut', 'failed', []]]);
  assert.deepEqual(toldIn(failureCases['two-holders']!.history()), []);
});
