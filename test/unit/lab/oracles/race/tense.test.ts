/** How the oracles compare times: past and present are equal, and differ from the future. */
import assert from 'node:assert/strict';
import test from 'node:test';
import type { History, Rows, Run } from '../../../../../lab/history/race';
import { outcomeNormalizerOf } from '../../../../../lab/oracles/race/outcome';
import { serializable } from '../../../../../lab/oracles/race/serializable';

const startedAt = Date.UTC(2030, 0, 1);
const hour = 3_600_000;
const ok = { value: { atom: ':ok' } };
const iso = (ms: number) => new Date(ms).toISOString();
const naive = (ms: number) => iso(ms).slice(0, 19);

type State = (now: number) => Partial<Run>;

/** Each run ends ten minutes after the one before it, so that only the time of its own end can tell its past from its future. */
function judge(serial: State, interleaved: State) {
  const runOf = (state: State, index: number, order?: Run['order']): Run => {
    const endedAt = startedAt + index * 600_000;
    const base = { nodes: 2, steps: [], followed: true, answers: { a: ok, b: ok }, observed: [], before: {}, rows: {} } as const;
    return { ...base, ...(order && { order }), endedAt, ...state(endedAt) };
  };
  const runs = (['ab', 'ba', 'ab', 'ba'] as const).map((order, index) => runOf(serial, index, order));
  const history: History = { version: 1, startedAt, nodeNames: [], keys: { passes: 'id' }, ignore: [], runs };
  assert.deepEqual(outcomeNormalizerOf(history).masked, []);
  return serializable(history, runOf(interleaved, runs.length));
}

const passes =
  (offsets: readonly number[], format = naive, column = 'valid_until'): State =>
  (now) => {
    const rows: Rows = { passes: offsets.map((offset, index) => ({ id: `70000000${index + 1}`, [column]: format(now + offset) })) };
    return { rows };
  };

const formats: Readonly<Record<string, (ms: number) => string>> = {
  'without a zone': naive,
  'in UTC': iso,
  'east of UTC': (ms) => `${naive(ms + 5.5 * hour)}+05:30`,
  'west of UTC': (ms) => `${naive(ms - 8 * hour).replace('T', ' ')}.25-08`,
  'in JSON': (ms) => JSON.stringify({ until: iso(ms) }),
  'in Unix seconds': (ms) => `${Math.floor(ms / 1000)}`,
  'in Unix microseconds': (ms) => `${ms * 1000}`,
};

for (const [name, format] of Object.entries(formats))
  test(`a past time ${name} differs from a future one, and from no other past one`, () => {
    assert.equal(judge(passes([-60_000, hour], format), passes([hour, hour], format)).status, 'fail');
    assert.equal(judge(passes([0, 60_000], format), passes([0, 0], format)).status, 'fail');
    assert.equal(judge(passes([-60_000, hour], format), passes([hour - 20, -5], format)).status, 'pass');
  });

test('two values of now are equal, also if one is rounded up or a row was not touched', () => {
  for (const column of ['inserted_at', 'updated_at'])
    for (const offset of [-30 * 24 * hour, -900, 0, 500])
      assert.equal(judge(passes([-10], iso, column), passes([offset], iso, column)).status, 'pass');
});

test('a time that a slower run would have passed is not compared, and other columns still are', () => {
  assert.equal(judge(passes([2000], iso), passes([-100], iso)).status, 'pass');
  const both =
    (retry: number, until: number): State =>
    (now) => ({ rows: { passes: [{ retry_at: iso(now + retry), valid_until: iso(now + until) }] } });
  assert.equal(judge(both(2000, 0), both(0, hour)).status, 'fail');
  assert.equal(judge(passes([5000], iso), passes([3000], iso)).status, 'pass');
  assert.equal(judge(passes([0], iso), passes([3000], iso)).status, 'fail');
});

test('a time that `observe` returns is compared in the same way', () => {
  const observed =
    (offset: number): State =>
    (now) => ({ observed: [{ value: [{ opaque: 'time', iso: iso(now + offset) }] }] });
  assert.equal(judge(observed(0), observed(hour)).status, 'fail');
  assert.equal(judge(observed(hour), observed(hour + 7)).status, 'pass');
});

test('the failure counts the rows that are still valid', () => {
  const verdict = judge(passes([0, hour]), passes([hour, hour]));
  assert.ok(verdict.status === 'fail');
  assert.equal(verdict.effect, 'two `passes` rows with `valid_until` in the future where any serial order leaves one');
  assert.deepEqual(verdict.differences, ['passes.valid_until: in the future; in a serial order: in the past']);
  assert.equal(verdict.excuse, undefined);
});
