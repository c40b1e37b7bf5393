/** What the comparison of a store's nodes concludes, and how its findings show the calls. */
import assert from 'node:assert/strict';
import test from 'node:test';
import { historyText } from '../../../../../../cli/src/drill/files';
import { figureOf } from '../../../../../../core/picture/figure';
import { judge } from '../../../../../../lab/drill/judge/judge';
import { whyUnformed } from '../../../../../../lab/drill/judge/unformed';
import { pictureOf } from '../../../../../../lab/drill/picture/picture';
import { parseHistoryFile } from '../../../../../../lab/drill/saved/history-file';
import { type StoreScript, storeHistory } from '../../../../../support/store-history';

const saved = (act: (script: StoreScript) => void) => parseHistoryFile(historyText([storeHistory('eventual', act)])).drills[0]!;

function verdictOf(act: (script: StoreScript) => void): string {
  const { failures, status } = judge(saved(act));
  return failures[0]?.rule ?? status;
}

test('a late write must be read on all nodes, unless an unacknowledged one overtakes it', () => {
  for (const [values, verdict] of [
    [[3, 3, 3], 'passed'],
    [[2, 2, 2], 'passed'],
    [[1, 1, 1], 'drill-write-lost'],
    [[3, 1, 1], 'drill-state-differs'],
  ] as const)
    assert.equal(
      verdictOf((script) => [script.put('c', 2, 'fails'), script.putLate('a', 3), script.heal(...values)]),
      verdict,
    );
});

test('any other write may lose to an older one', () => {
  assert.equal(
    verdictOf((script) => [script.put('b', 2), script.heal(1, 1, 1)]),
    'passed',
  );
});

test(':not_found is a missing key only on a node that reads another key', () => {
  const missing = (pattern: RegExp) => (script: StoreScript) => {
    script.reply(script.begin('b', 2, 2));
    script.emit({ type: 'links', state: 'open', sides: [] });
    const read = (node: string, key: number) => {
      const id = script.begin(node, undefined, key);
      const outcome = pattern.test(node + key) ? { failure: '{:error, :not_found}', isMissing: true } : { value: key };
      script.emit({ type: 'store-reply', id, ...outcome });
      return id;
    };
    script.emit({ type: 'store-compared', since: 0, reads: [...'abc'].flatMap((node) => [read(node, 1), read(node, 2)]) });
  };
  assert.deepEqual([/1/, /a1/, /a/, /./].map(missing).map(verdictOf), [
    'drill-write-lost',
    'drill-state-differs',
    'inconclusive',
    'inconclusive',
  ]);
});

test('calls straight into a library count as checked', () => {
  const history = saved((script) => script.heal(1, 1, 1));
  const expressions = { put: { text: ':khepri.put([key], i)' }, get: { text: ':khepri.get([key])' } };
  assert.equal(judge({ ...history, drill: { ...history.drill, expressions } }).status, 'passed');
});

const refused = saved((script) => [script.get('c', 1), script.putLate('a', 2, '{:ok, :not_leader}'), script.heal(1, 1, 1)]);

test('a finding shows what the put returned, and its picture has the values and a legend for reads', () => {
  const { failures, scenes } = pictureOf(refused, judge(refused));
  const steps = failures[0]!.steps.map((step, number) => ({ ...step, number, isLast: false }));
  assert.match(steps[0]!.text, /^put\(1, 2\) is acknowledged with \{:ok, :not_leader\}/);
  assert.match(figureOf(scenes[0]!, steps, ''), />put\(1, 2\)<.*>get\(1\) → 1<.*read current.*read stale.*write acknowledged/s);
});

test('a cluster that did not form says what was waited for', () => {
  assert.match(whyUnformed(refused, refused.clusters[0]), /waited for the nodes to return what was written to key 1\.$/);
});
