/** A history that has results only as text is judged as it was when it was written. */
import assert from 'node:assert/strict';
import test from 'node:test';
import { parseHistoryFile } from '../../../../../lab/drill/saved/history-file';
import { noReplyAnswer } from '../../../../../lab/history/drill';
import { historyOf } from '../../../../support/drill-model';

const history = historyOf({ nodes: 3, scenarios: ['cut'], registry: 'horde', delay: 0, data: 'writes', dice: [5] });

function classesAfterReading(event: object): readonly unknown[] {
  const drill = { ...history, clusters: [], control: { repetition: 1, events: [{ at: 0, since: 0, node: 'a', ...event }] } };
  const { drills } = parseHistoryFile(JSON.stringify({ format: 'netsplit-drill-history', version: 4, drills: [drill] }));
  const [read] = drills[0]!.control.events;
  const results =
    read?.type === 'write' ? [read] : read?.type === 'calls' ? read.outcomes : read?.type === 'look' ? read.changed.a!.unmet! : [];
  return results.map((result) => result.class);
}

test('a stored write gets its class from its text, unless it has one', () => {
  const write = (answer: string, more = {}) =>
    classesAfterReading({ type: 'write', value: 1, outcome: 'indeterminate', answer, ...more })[0];
  assert.deepEqual(write('(exit) killed'), { kind: 'raised' });
  assert.deepEqual(write('no answer within 6000 ms'), { kind: 'unanswered' });
  assert.deepEqual(write('{:badrpc, :nodedown}'), { kind: 'error', cause: 'undelivered' });
  assert.deepEqual(write('{:error, :full}'), { kind: 'error' });
  assert.equal(write(noReplyAnswer), undefined);
  const known = { kind: 'error', cause: 'undelivered', wrapped: true };
  assert.deepEqual(write('{:ok, {:error, …', { class: known }), known);
});

test('stored calls and unmet invariants get their classes', () => {
  const outcomes = [
    { call: 0, key: 1 },
    { call: 0, key: 2, error: 'no answer within 6 s' },
  ];
  assert.deepEqual(classesAfterReading({ type: 'calls', outcomes }), [undefined, { kind: 'unanswered' }]);
  const unmet = ['false', 'it did not return within 10 s'].map((answer) => ({ name: 'drained', answer }));
  const look = { peers: [], names: [], views: [], processes: {}, broken: [], unread: [], unmet };
  assert.deepEqual(classesAfterReading({ type: 'look', answered: ['a'], changed: { a: look } }), [{ kind: 'no' }, { kind: 'unanswered' }]);
});
