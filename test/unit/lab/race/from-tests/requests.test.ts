/** Tests which recorded web requests are raced, and when their failures share a cause with a function call's failure. */
import assert from 'node:assert/strict';
import test from 'node:test';
import type { CallEvent, RecordedEvent } from '../../../../../lab/race/from-tests/recording';
import { chooseRequests } from '../../../../../lab/race/from-tests/requests';
import type { ScenarioResult } from '../../../../../lab/race/result';
import { withSharedCauses } from '../../../../../lab/race/same-cause';

const tables = ['users', 'ferries', 'tickets'];
const relations = [...tables, 'view'];

/** `calls` lists the statements of each function call, separated by `|`. `table` is a read and `table!` a write. */
function request(name: string, calls: string, more: Partial<CallEvent> = {}): CallEvent {
  const statements = calls
    .split(' | ')
    .flatMap((call, index) =>
      call.split(' ').map((word) => ({ id: relations.indexOf(word.replace('!', '')), wrote: word.endsWith('!'), call: index + 1 })),
    );
  const written = statements.flatMap(({ id, wrote }) => (wrote ? (relations[id] ?? []) : []));
  const event = { type: 'call', module: 'Web', function: name, request: { id: name, ownWrites: 0 } };
  return { ...event, statements, statementCount: statements.length, writes: written.length, tables: written, ...more } as CallEvent;
}

async function chosenFunctions(...calls: readonly CallEvent[]): Promise<readonly string[]> {
  const statements = relations.map((name, id): RecordedEvent => ({ type: 'statement', id, sql: `SELECT 1 FROM "${name}"` }));
  const names = [];
  for await (const event of (await chooseRequests(() => [...statements, ...calls], tables)).all())
    if (event.type === 'call') names.push(event.function);
  return names;
}

test('a web request is raced only if racing its single calls could not show the same bug', async () => {
  for (const calls of ['tickets | tickets!', 'view | tickets!', 'ferries! | tickets!'])
    assert.deepEqual(await chosenFunctions(request('buy', calls)), ['buy'], calls);
  for (const calls of ['tickets tickets!', 'users | tickets!', 'tickets! | tickets'])
    assert.deepEqual(await chosenFunctions(request('buy', calls), request('register', 'users!')), [], calls);
});

test('two requests are raced if each reads what the other writes', async () => {
  assert.deepEqual(await chosenFunctions(request('buy', 'ferries | tickets!'), request('cancel', 'tickets ferries!')), ['buy', 'cancel']);
});

test('a request replaces the calls in its transaction, unless it cannot be replayed', async () => {
  const { request: _, ...call } = request('sell', 'tickets!', { enclosedBy: 'buy' });
  assert.deepEqual(await chosenFunctions(call, request('buy', 'ferries | tickets!')), ['buy']);
  assert.deepEqual(await chosenFunctions(call, request('buy', 'ferries | tickets!', { skipped: 'live-event' })), ['sell', 'buy']);
});

test("a request's failure is reported at the underlying call, unless the request has its own check or read", () => {
  const result = (a: object, path: string, conflicts: object) =>
    ({
      scenario: { a: { kind: 'recorded', ...a } },
      failures: [{ place: { path, line: 1 }, write: { path: 'context.ex', line: 2 }, rank: 0, conflicts }],
    }) as unknown as ScenarioResult;
  const call = result({}, 'context.ex', { staleRead: { label: 'SELECT ferries', isArgument: true } });
  const placeOf = (label: string, bothSucceed: boolean) =>
    withSharedCauses([result({ parameters: '' }, 'web.ex', { staleRead: { label }, bothSucceed }), call])[0]?.failures[0]?.place.path;
  assert.equal(placeOf('SELECT ferries', false), 'context.ex');
  assert.equal(placeOf('SELECT ferries', true), 'web.ex');
  assert.equal(placeOf('SELECT tickets', false), 'web.ex');
});
