/** Tests what a time budget is spent on: from a recording to the order of the scenarios. */
import assert from 'node:assert/strict';
import test from 'node:test';
import { sortByPriority } from '../../../../../lab/race/from-tests/order';
import { displayTitleOf, selectPairs } from '../../../../../lab/race/from-tests/pairs';
import type { CallEvent, RecordedEvent } from '../../../../../lab/race/from-tests/recording';
import { chooseRequests } from '../../../../../lab/race/from-tests/requests';
import { routineTablesOf, withoutRoutineWrites } from '../../../../../lab/race/from-tests/routine-writes';
import { inRounds } from '../../../../../lab/race/rounds';
import type { Scenario } from '../../../../../lab/race/scenario';

const tables = ['keys', 'codes', 'seats'];
const words = tables.flatMap((table) => [table, `${table}!`]);
const sql = tables.flatMap((table) => [`SELECT 1 FROM ${table}`, `UPDATE ${table} SET x = 1`]);

/** In `steps`, `table` is a read and `table!` a write. */
function call(name: string, steps: string, more: object = {}): CallEvent {
  const statements = steps
    .split(' ')
    .map((word) => ({ id: words.indexOf(word), wrote: word.endsWith('!'), tables: [word.replace('!', '')] }));
  const written = statements.flatMap((each) => (each.wrote ? each.tables : []));
  return {
    ...{ type: 'call', test: name + steps, module: 'M', function: name, arity: 1, arguments: name, identifiers: [], writers: [] },
    ...{ statements, statementCount: statements.length, writes: written.length, tables: written, ...more },
  } as unknown as CallEvent;
}

const request = (name: string, method: string, steps: string, more = {}) =>
  call(name, steps, { request: { id: name, ownWrites: steps.split('!').length - 1 }, requestText: `Web, :${method}, "/"`, ...more });

async function plan(...calls: CallEvent[]) {
  const events = [...sql.map((text, id): RecordedEvent => ({ type: 'statement', id, sql: text })), ...calls];
  const { pairs, writes } = await selectPairs((await chooseRequests(await withoutRoutineWrites(() => events), tables)).all(), () => '');
  const scenarios = pairs.map(({ key, a, b }) => ({ id: key, name: a.function + b.function, subjects: [a, b].map(displayTitleOf) }));
  const sorted = await sortByPriority(scenarios as unknown as Scenario[], { pairs, events, columns: {}, warned: new Set() });
  return {
    order: inRounds(sorted)
      .map(({ name }) => name)
      .join(' '),
    writes: writes.reduce((sum, group) => sum + group.statements, 0),
  };
}

const refused = { refusal: ':forbidden' };
const pages = [...'abcd'].map((name) => request(name, 'get', 'keys keys!'));

test('each function gets one scenario before any gets a second', async () => {
  const { order } = await plan(call('a', 'keys keys!'), call('a', 'codes codes!'), call('a', 'seats seats!'), call('z', 'keys!'));
  assert.equal(order, 'aa zz aa aa');
});

test('refused calls, and calls with the statements of an earlier one, come last in their round', async () => {
  const others = (more: object) => [...'abc'].map((name) => call(name, 'keys keys!', more));
  assert.equal((await plan(...others(refused), call('z', 'codes codes!'))).order, 'zz aa bb cc');
  assert.equal((await plan(...others({}), call('z', 'codes codes!'))).order, 'aa zz bb cc');
});

test('a write that every request makes is raced in one GET, and stays in the coverage', async () => {
  const more = [request('e', 'post', 'keys keys!', refused), request('z', 'post', 'keys keys! codes codes!')];
  assert.deepEqual(await plan(...pages, ...more), { order: 'zz aa', writes: 7 });
});

test('a shared write is raced again after other reads, and in every route if it is their purpose', async () => {
  assert.equal((await plan(...pages, request('z', 'get', 'keys keys keys!'))).order, 'aa zz');
  assert.equal((await plan(...[...'abcde'].map((name) => request(name, 'post', 'seats seats!')))).order, 'aa bb cc dd ee');
});

test('each accepted POST races the data that GETs save too, whatever its name', async () => {
  const { order, writes } = await plan(...pages, ...[...'yz'].map((name) => request(name, 'post', 'keys keys!')));
  assert.deepEqual([order, writes], ['yy zz aa', 6]);
});

test('a routine call between a success and a refusal does not separate them', async () => {
  const one = { test: 'one' };
  const calls = [call('x', 'codes codes!', one), call('k', 'keys keys!', one), call('y', 'codes', { ...one, ...refused })];
  assert.match((await plan(...pages, ...calls)).order, /^xy /);
});

test('a table with only routine writes is compared only where those are raced', async () => {
  const stamp: RecordedEvent = { type: 'statement', id: words.indexOf('keys!'), sql: 'UPDATE keys SET used_at = $1' };
  const posts = [...'yz'].map((name) => request(name, 'post', 'keys keys! codes codes!'));
  const view = await withoutRoutineWrites(() => [stamp, ...pages, ...posts]);
  const ignored = [];
  for await (const event of view()) if (event.type === 'call') ignored.push(`${event.function}: ${routineTablesOf(event, event)}`);
  assert.deepEqual(ignored, ['a: ', 'y: ', 'z: keys']);
});
