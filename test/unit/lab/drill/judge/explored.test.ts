/** What a drill concludes from the calls that `--explore` made. */
import assert from 'node:assert/strict';
import test from 'node:test';
import { judge } from '../../../../../lab/drill/judge/judge';
import type { DrillHistory } from '../../../../../lab/history/drill';
import type { CallOutline } from '../../../../../lab/history/traffic';
import { defaultModelConfig, failureCases, withLeaders } from '../../../../support/drill-headlines';
import { historyOf } from '../../../../support/drill-model';

const explored = (history: DrillHistory, functions = ['Shop.total/1']): DrillHistory => ({
  ...history,
  explored: { seed: 1, functions, leftOut: [], dropped: [] },
});
const messagesOf = (history: DrillHistory) => judge(history).failures.map(({ message }) => message);

test('an explored read that was true on one node and stays true on two is reported as split brain', () => {
  assert.deepEqual(messagesOf(withLeaders('a', 'ac')), [
    'Split brain after a partition heals: Election.leader? stays true on nodes a and c, but on only one node before the fault.',
  ]);
  assert.deepEqual(messagesOf(withLeaders('a', 'c')), []);
  assert.ok(judge(withLeaders('a', 'c')).coverage.includes('Watched for two leaders that outlast a fault: Election.leader?.'));
  assert.deepEqual(messagesOf(withLeaders('ab', 'abc')), []);
  assert.deepEqual(messagesOf(withLeaders('', 'abc')), []);
});

test('two leaders only during a partition are not a failure, but lead the coverage notes with a proposed invariant', () => {
  const during = (text: string) => {
    const history = withLeaders('a', 'a', [{ role: 'read', text }]);
    const events = [...history.clusters[0]!.events];
    const cut = events.findIndex(({ type }) => type === 'links');
    const { at } = events[cut]!;
    events.splice(cut + 1, 0, { type: 'calls', at, since: at, node: 'c', outcomes: [{ call: 0, key: 1, isTrue: true }] });
    return judge({ ...history, drill: { ...history.drill, invariants: [] }, clusters: [{ repetition: 1, events }] });
  };
  const { failures, gaps, coverage, splitRead } = during('Election.leader?()');
  assert.deepEqual([failures, gaps?.[0], splitRead], [[], coverage[0], 'Election.leader?()']);
  assert.match(coverage[0]!, /^Two leaders during a partition: Election\.leader\? held on nodes a and c\..*--at-most-one/);
  assert.match(during('Election.leader()').splitRead ?? '', /^Election\.leader\(\) in \[true, node\(\)/);
  assert.equal(during('Ring.owner(key)').splitRead, undefined);
});

test('a read that changes without a fault is not treated as leadership', () => {
  const history = withLeaders('a', 'ac');
  const events = [...history.clusters[0]!.events];
  const cut = events.findIndex(({ type }) => type === 'links');
  const { at } = events[cut]!;
  events.splice(cut, 0, { type: 'calls', at, since: at, node: 'a', outcomes: [{ call: 0, key: 1 }] });
  assert.deepEqual(messagesOf({ ...history, clusters: [{ repetition: 1, events }] }), []);
});

test('a read made true by a start call on the same node may become true on other nodes', () => {
  const calls: CallOutline[] = [
    { role: 'read', text: 'Rooms.has?(key)' },
    { role: 'start', text: 'Rooms.open(key)' },
  ];
  // The start call runs on node a.
  assert.deepEqual(messagesOf(withLeaders('a', 'abc', calls)), []);
  assert.equal(messagesOf(withLeaders('b', 'abc', calls)).length, 1);
});

test('an exploration that called or wrote nothing says so first, and is not enough for a pass', () => {
  const base = historyOf(defaultModelConfig);
  const idle = { ...base, drill: { ...base.drill, expressions: {}, invariants: [] } };
  const verdictOf = (history: DrillHistory) => {
    const { status, coverage } = judge(history);
    return `${status}: ${coverage[0]}`;
  };
  const making = (role: CallOutline['role']) => explored({ ...idle, drill: { ...idle.drill, calls: [{ role, text: 'Shop.f()' }] } });
  assert.match(verdictOf(explored(idle, [])), /^survived: --explore called nothing: it found no/);
  assert.match(verdictOf(explored(idle)), /^survived: --explore called nothing in the drill: the rehearsal dropped/);
  assert.match(verdictOf(making('read')), /^survived: --explore wrote nothing/);
  assert.match(verdictOf(making('change')), /^passed: Watched/);
  const change = making('change');
  assert.match(verdictOf({ ...change, explored: { ...change.explored!, wrote: false } }), /^survived: --explore wrote nothing/);
  assert.match(verdictOf(explored(base)), /^passed: --explore called nothing/);
});

test('a crash report names the preceding call that --explore generated', () => {
  const history = failureCases.crash!.history();
  const events = history.clusters[0]!.events.flatMap((event) =>
    event.type === 'report' && event.report.kind === 'crash'
      ? [{ type: 'calls', at: event.at, since: event.at - 5, node: 'a', outcomes: [{ call: 1, key: 1 }] } as const, event]
      : [event],
  );
  const calls = ['Shop.add(key)', 'Peers.copy(key, i)'].map((text) => ({ role: 'change', text }) as const);
  const written = { ...history, drill: { ...history.drill, calls }, clusters: [{ repetition: 1, events }] };
  const detailsOf = (each: DrillHistory) => judge(each).failures[0]!.details.join('\n');
  assert.match(detailsOf(explored(written)), /It followed Peers\.copy\(key, i\), which --explore made up.*--explore-without Peers\.copy$/);
  assert.doesNotMatch(detailsOf(written), /made up/);
});

test('coverage lists every function that --explore dropped, however many reasons there are', () => {
  const history = explored(historyOf(defaultModelConfig));
  const dropped = Array.from({ length: 12 }, (_, at) => ({ name: `Shop.send_${at}/1`, reason: `it tries to run mail_${at}` }));
  const { coverage } = judge({ ...history, explored: { ...history.explored!, dropped } });
  assert.deepEqual(
    coverage.join().match(/Shop\.send_\d+\/1/g),
    dropped.map(({ name }) => name),
  );
});
