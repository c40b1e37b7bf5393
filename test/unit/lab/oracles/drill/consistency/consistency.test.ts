/** The checker of linearizability, and what a drill with `put` and `get` concludes from its history. */
import assert from 'node:assert/strict';
import test from 'node:test';
import * as fc from 'fast-check';
import { historyText } from '../../../../../../cli/src/drill/files';
import { tableOfSides } from '../../../../../../core/lab/sides';
import { usesKey } from '../../../../../../lab/drill/calls/store-clients';
import { judge } from '../../../../../../lab/drill/judge/judge';
import { parseHistoryFile } from '../../../../../../lab/drill/saved/history-file';
import { type StoreCall, storeCallsOf } from '../../../../../../lab/oracles/drill/consistency/calls';
import { violationsIn } from '../../../../../../lab/oracles/drill/consistency/linearizable';
import { servicesIn } from '../../../../../../lab/verify/services';
import { placeOf } from '../../../../../support/drill-model';
import { StoreScript, storeHistory } from '../../../../../support/store-history';

/** Tries every order that respects real time. A failed write may be left out. */
function hasOrder(calls: readonly StoreCall[], store: Record<number, number | undefined> = {}): boolean {
  if (!calls.some(({ isOk }) => isOk)) return true;
  return calls.some((call) => {
    const rest = calls.filter((other) => other !== call);
    if (rest.some((other) => other.isOk && other.end < call.start)) return false;
    return call.kind === 'put'
      ? hasOrder(rest, { ...store, [call.key]: call.value })
      : call.isOk && store[call.key] === call.value && hasOrder(rest, store);
  });
}

/** Each move starts or ends a call of one of four clients. Most reads return one of the last values. */
const histories = fc.array(fc.tuple(fc.nat(3), fc.nat(11)), { minLength: 8, maxLength: 20 }).map((moves) => {
  const script = new StoreScript();
  const running = new Map<number, { id: number; key: number; isPut: boolean }>();
  const counts = [0, 0];
  for (const [client, die] of moves) {
    const call = running.get(client);
    const [key, isPut] = [Number(die > 9), die % 2 === 0];
    if (!call) running.set(client, { key, isPut, id: script.begin('a', isPut ? ++counts[key]! : undefined, key) });
    else {
      const read = Math.max(0, counts[call.key]! - (die === 5 ? -1 : die % 3)) || undefined;
      script.reply(call.id, die > 9 ? 'fails' : call.isPut ? undefined : read);
      running.delete(client);
    }
  }
  return storeCallsOf({ repetition: 1, events: script.events });
});

test('the checker agrees with a brute-force search, and the calls that it shows suffice', async () => {
  const seen = new Set<string | undefined>();
  const property = fc.property(histories, (calls) => {
    const violations = violationsIn(calls);
    seen.add(violations[0]?.kind);
    assert.equal(violations.length === 0, hasOrder(calls));
    for (const { calls: shown } of violations) {
      const sources = calls.filter((put) => put.kind === 'put' && shown.some(({ key, value }) => key === put.key && value === put.value));
      assert.ok(!hasOrder([...new Set([...shown, ...sources])]));
    }
  });
  await fc.assert(property, { seed: 1, numRuns: 10_000 });
  assert.deepEqual([...seen].sort(), ['reverted', 'stale', 'unwritten', undefined]);
});

/** The majority stores and reads 2, 3 and 4, while the minority does as it is told. */
const beside = (minority: (script: StoreScript, round: number) => void) => (script: StoreScript) => {
  for (const round of [2, 3, 4]) {
    script.put('c', round);
    script.get('b', round);
    minority(script, round);
  }
  script.heal(4, 4, 4);
};
const refusing = beside((script, round) => [script.put('a', 10 * round, 'fails'), script.get('a', 'fails')]);
const readingLocally = beside((script, round) => [script.put('a', 10 * round, 'fails'), script.get('a', 1)]);
const serving = beside((script, round) => [script.get('a', 1), script.put('a', 10 * round)]);
const hanging = (script: StoreScript) => {
  for (const value of [10, 20, 30, undefined, undefined, undefined]) script.begin('a', value);
  beside(() => {})(script);
};

for (const [name, level, act, status, minority, behaved] of [
  ['refuses', 'linearizable', refusing, 'passed', 'fail, fail', 'CP'],
  ['never answers', 'linearizable', hanging, 'passed', 'fail, fail', 'CP'],
  ['reads its copy', 'linearizable', readingLocally, 'failed', 'stale, fail', undefined],
  ['reads its copy', 'eventual', readingLocally, 'passed', 'stale, fail', undefined],
  ['serves', 'eventual', serving, 'passed', 'stale, accepted', 'AP'],
  ['is not asked', 'linearizable', beside(() => {}), 'passed', 'too few calls, too few calls', undefined],
] as const)
  test(`a store whose minority ${name} has ${status} as ${level}`, () => {
    const result = judge(storeHistory(level, act));
    assert.deepEqual(
      [result.status, result.consistency?.sides.map(({ reads, writes }) => `${reads}, ${writes}`), result.consistency?.behaved],
      [status, ['current, accepted', minority], behaved],
    );
    assert.equal(/no violation in \d+ calls/.test(result.consistency!.headline), status === 'passed');
  });

const rowsOf = ({ consistency }: ReturnType<typeof judge>) => consistency?.sides.map(({ reads, writes }) => `${reads}, ${writes}`);

/** A first cut that looks like CP, and then one around c, in which a and b store 5 and then refuse. */
const movedToC = (onC: (script: StoreScript) => void) =>
  storeHistory('linearizable', (script) => {
    for (const value of [2, 3, 4]) {
      script.put('c', value);
      script.get('b', value);
      script.put('a', 10 * value, 'fails');
      script.get('a', 'fails');
    }
    script.emit({ type: 'links', state: 'silent', sides: [['c'], ['a', 'b']] });
    script.put('b', 5);
    for (const value of [6, 7, 8]) script.put('b', value, 'fails');
    onC(script);
  });

test('the table takes availability from the first cut, and stale reads from any', () => {
  const sound = movedToC((script) => script.heal(5, 5, 5));
  assert.equal(judge(sound).consistency?.behaved, 'CP');
  assert.deepEqual(
    servicesIn(sound, sound.clusters[0]!, 'cut').map(({ isProvided }) => isProvided),
    [true, true],
  );

  const stale = judge(movedToC((script) => [script.get('c', 4), script.get('a', 1), script.heal(5, 5, 5)]));
  assert.deepEqual(rowsOf(stale), ['current, accepted', 'stale, fail']);
  assert.match(stale.consistency!.conclusion, /minority \(c\) were stale in another cut/);
  assert.equal(judge(movedToC((script) => [script.put('c', 9), script.heal(9, 9, 9)])).consistency?.behaved, undefined);
});

test('the table shows what the last failed read returned, only where reads fail', () => {
  const cellsOf = (history: ReturnType<typeof storeHistory>) =>
    tableOfSides(judge(history).consistency!.sides)
      .slice(1)
      .map(([, reads]) => reads);
  const missing = beside((script, round) => {
    script.get('b', 'fails');
    script.emit({ type: 'store-reply', id: script.begin('a'), failure: round === 2 ? ':timeout' : '{:error, :not_found}' });
  });
  assert.deepEqual(cellsOf(storeHistory('linearizable', missing)), ['current', 'fail: {:error, :not_found}']);
  assert.deepEqual(cellsOf(storeHistory('linearizable', hanging)), ['current', 'fail']);
  assert.deepEqual(cellsOf(movedToC((script) => [script.get('c', 4), script.heal(5, 5, 5)])), ['current', 'stale']);
});

test('a store that cannot be read after the cut is not called CP', () => {
  const { status, consistency } = judge(movedToC((script) => script.heal('fails', 'fails', 'fails')));
  assert.deepEqual([status, consistency?.violations, consistency?.behaved], ['inconclusive', 0, undefined]);
});

test('a read is not current if it is rolled back, even after the cut', () => {
  const history = storeHistory('linearizable', (script) => {
    for (const value of [2, 3, 4]) {
      script.put('a', value, 'fails');
      script.get('a', value);
    }
    script.heal(1, 1, 1);
  });
  assert.equal(rowsOf(judge(history))?.[1], 'stale, fail');
});

test('a store that the cut does not reach gets no label', () => {
  const history = storeHistory('linearizable', (script) => {
    for (const value of [2, 4, 6]) {
      script.put('a', value);
      script.get('b', value);
      script.put('b', value + 1);
      script.get('a', value + 1);
    }
    script.heal(7, 7, 7);
  });
  const { behaved, conclusion } = judge(history).consistency!;
  assert.equal(behaved, undefined);
  assert.match(conclusion, /The cut did not reach the store/);
});

test('a pass says that kill-all was not tried, unless all nodes were killed at once', () => {
  const gapsAfterKilling = (nodes: readonly string[]) =>
    judge(
      storeHistory('linearizable', (script) => {
        for (const state of ['killed', 'up']) for (const node of nodes) script.emit({ type: 'node', node, state });
        script.heal(1, 1, 1);
      }),
    ).gaps;
  assert.match(gapsAfterKilling(['a', 'b'])!.join(), /Not tried: .*kill-all/);
  assert.deepEqual(gapsAfterKilling(['a', 'b', 'c']), []);
});

test('a stale read points at get and shows its three calls, also from a saved history', () => {
  const { version, drills } = parseHistoryFile(historyText([storeHistory('linearizable', readingLocally)]));
  const [failure] = judge(drills[0]!).failures;
  assert.equal(version, 6);
  assert.equal(failure?.message, 'Not linearizable: a stale read. Node a returned 1, 2.1 s after node c had stored 2.');
  assert.deepEqual(failure.place, placeOf('Read'));
  assert.deepEqual(
    failure.steps.map(({ node, text }) => `${node} ${text.split(', after')[0]}`),
    ['b put(1, 1) is acknowledged', 'c put(1, 2) is acknowledged', 'a get(1) returns 1'],
  );
});

test('after the heal, the nodes must agree on a value that was written, even if its put failed', () => {
  for (const [values, status, agreed] of [
    [[2, 2, 2], 'passed', true],
    [[2, 1, 1], 'failed', false],
    [[], 'failed', false],
    [[9, 9, 9], 'failed', false],
    [['fails', 1, 1], 'inconclusive', undefined],
    [['fails', 'fails', 'fails'], 'inconclusive', undefined],
  ] as const) {
    const result = judge(storeHistory('eventual', (script) => [script.put('a', 2, 'fails'), script.heal(...values)]));
    assert.deepEqual([result.status, result.consistency?.agreed], [status, agreed], values.join());
  }
});

test('verify learns that the majority refuses reads', () => {
  const history = storeHistory('linearizable', (script) => {
    for (const value of [2, 3, 4]) {
      script.put('b', value);
      script.get('b', 'fails');
    }
    script.heal(4, 4, 4);
  });
  assert.deepEqual(servicesIn(history, history.clusters[0]!, 'cut'), [
    { what: 'serves reads', isProvided: false },
    { what: 'serves writes', isProvided: true },
  ]);
});

test('only the variable `key` gives a drill several keys', () => {
  for (const text of ['get(key)', 'get("k#{key}")', 'get(key: key)']) assert.ok(usesKey({ text }), text);
  for (const text of ['get(:key)', 'get("key")', 'get(key: 1)', 'get(row.key)', 'get_key()']) assert.ok(!usesKey({ text }), text);
});

test('nodes that agree only because their writes never recover are no pass', () => {
  const history = storeHistory('linearizable', (script) => {
    script.heal(1, 1, 1);
    Object.assign(script.events.at(-1)!, { writesFail: true });
  });
  assert.equal(judge(history).status, 'inconclusive');
});
