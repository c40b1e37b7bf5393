/**
 * Tests the race pairs derived from recorded calls, which are kept, and which failures are reported. A sibling is the same call on a
 * similar row, a rival is another call on the same row, and a limit pair starts one row below a limit.
 */
import assert from 'node:assert/strict';
import { createHash } from 'node:crypto';
import test from 'node:test';
import type { Answer, History, Rows, Run } from '../../../../../../lab/history/race';
import { serializable } from '../../../../../../lab/oracles/race/serializable';
import { isAccepted } from '../../../../../../lab/race/accepted';
import { limitSearchesFor } from '../../../../../../lab/race/below-limit';
import { derivePairs } from '../../../../../../lab/race/from-tests/derived/derive';
import { substituteSource, substituteTerm } from '../../../../../../lab/race/from-tests/derived/substitution';
import type { CallEvent, RecordedEvent } from '../../../../../../lab/race/from-tests/recording';
import { withValues } from '../../../../../../lab/race/from-tests/setup-source';
import type { Scenario } from '../../../../../../lab/race/scenario';
import { combinesEdits, dependsOnOrder, dividesOneTotal, firstSucceeds } from '../../../../../../lab/race/screen';
import { returnedError as error } from '../../../../../support/results';

const tables = {
  teams: ['id'],
  users: ['id', 'email'],
  members: ['id', 'team_id', 'user_id', 'role'],
  offers: ['id', 'user_id', 'code', 'status'],
  rooms: ['id', 'team_id', 'slug'],
  tanks: ['id', 'litres'],
};
const columns = {
  Repo: Object.fromEntries(
    Object.entries(tables).map(([table, names]) => [
      `public.${table}`,
      names.map((name) => ({
        name,
        type: name === 'litres' ? 'integer' : 'text',
        unique: table === 'members' && name.endsWith('_id') ? ['one_membership'] : [],
      })),
    ]),
  ),
};
const statements = {
  countMembers: 'SELECT count(*) FROM "members" AS m0',
  deleteMember: 'DELETE FROM "members" WHERE "id" = $1',
  getOffer: 'SELECT o0."id" FROM "offers" AS o0 WHERE (o0."id" = $1)',
  updateStatus: 'UPDATE offers\nSET status = $1\nWHERE id = $2',
  updateToken: 'UPDATE "offers" SET "token_hash" = $1, "updated_at" = $2 WHERE "id" = $3',
  countRooms: 'SELECT count(*) FROM "rooms" AS r0',
  insertRoom: 'INSERT INTO "rooms" ("slug") VALUES ($1)',
  setHours: 'UPDATE offers SET hours = $1, fee = $2 WHERE id = $3',
  setLitres: 'UPDATE tanks SET litres = $1 WHERE id = $2',
  setRate: 'UPDATE offers SET rate = $1, fee = $2 WHERE id = $3',
};
type Statement = keyof typeof statements;
type Snapshot = Partial<Record<keyof typeof tables, readonly string[]>>;

const stored = new Map<string, Buffer>();
const files = {
  bytes: (name: string) => stored.get(name) ?? assert.fail(`no file ${name}`),
  store(content: Buffer) {
    const name = createHash('md5').update(content).digest('hex');
    stored.set(name, content);
    return name;
  },
};

/** Expands shorthand: `@7` to an integer id, and `%7` to a UUID. */
const expandIds = (text: string) =>
  text.replace(/@(\d+)/g, (_, n) => `${700_000_000 + Number(n)}`).replace(/%(\d)/g, (_, n) => `00000000-0000-4000-8000-00000000000${n}`);
const abbreviateIds = (text: string) =>
  text.replace(/00000000-0000-4000-8000-0{11}/g, '%').replace(/\b70{6}(\d\d)\b/g, (_, n) => `@${Number(n)}`);

/** Builds a recorded call. Its arguments are stored as a single Erlang binary that contains `source`. */
function call(name: string, source: string, ran: readonly Statement[], rows: Snapshot, more: Partial<CallEvent> = {}): CallEvent {
  const text = expandIds(source);
  const term = Buffer.concat([Buffer.from([131, 109, 0, 0, 0, text.length]), Buffer.from(text)]);
  const snapshot = JSON.stringify({
    tables: Object.fromEntries(Object.entries(rows).map(([table, list]) => [`public.${table}`, list.map((row) => `(${expandIds(row)})`)])),
  });
  const steps = ran.map((statement) => ({ id: Object.keys(statements).indexOf(statement), wrote: !/^(?:get|count)/.test(statement) }));
  return {
    type: 'call',
    test: `${name} ${source}`,
    place: { path: `test/${name}_test.exs`, line: snapshot.length },
    module: 'Shop',
    function: name,
    arity: 1,
    statements: steps,
    statementCount: steps.length,
    writes: steps.filter(({ wrote }) => wrote).length,
    tables: [],
    writers: [],
    arguments: files.store(term),
    argumentsText: text,
    identifiers: text.match(/[\da-f-]{36}|\d+/g) ?? [],
    snapshot: { Repo: files.store(Buffer.from(snapshot)) },
    size: snapshot.length,
    time: 0,
    environment: 'environment',
    ...more,
  };
}

const prelude = Object.values(statements).map((sql, id): RecordedEvent => ({ type: 'statement', id, sql }));
async function derive(calls: readonly CallEvent[], from = files) {
  const { pairs, untried } = await derivePairs([...prelude, ...calls], from, columns, []);
  const copies = pairs.filter(({ kind }) => kind === 'copy');
  return {
    copies,
    pairs: pairs.filter(({ repeats, kind }) => !repeats && kind !== 'copy'),
    repeated: pairs.filter(({ repeats }) => repeats),
    untried,
  };
}
const formatCall = ({ function: name, argumentsText }: CallEvent) => abbreviateIds(`${name}(${argumentsText})`);
const pairsOf = async (...calls: readonly CallEvent[]) =>
  (await derive(calls)).pairs.map(({ kind, a, b }) => `${kind} ${formatCall(a)} ${formatCall(b)}`);
const rowsOf = ({ snapshot }: CallEvent, table: string) =>
  JSON.parse(files.bytes(snapshot.Repo ?? '').toString()).tables[`public.${table}`].map(abbreviateIds);

const team = (...roles: readonly string[]): Snapshot => ({
  teams: ['@1'],
  users: roles.map((_, index) => `%${index},u${index}.org`),
  members: roles.map((role, index) => `@1${index},@1,%${index},${role}`),
});
const remove = (source: string, rows: Snapshot) => call('remove', source, ['countMembers', 'deleteMember'], rows);
const decide = (name: string, source: string, rows: Snapshot) => call(name, source, ['getOffer', 'updateStatus'], rows);

test('a sibling call targets the most similar row, also judged by the rows that refer to it', async () => {
  const rows = team('owner', 'guest', 'owner');
  assert.deepEqual(await pairsOf(remove('@10', rows)), ['sibling remove(@10) remove(@12)']);
  assert.deepEqual(await pairsOf(remove('@1, "%0"', rows)), ['sibling remove(@1, "%0") remove(@1, "%2")']);
  assert.deepEqual(await pairsOf(remove('%{"email" => "u0.org"}', rows)), [
    'sibling remove(%{"email" => "u0.org"}) remove(%{"email" => "u2.org"})',
  ]);
  assert.deepEqual(await pairsOf(remove('@10', team('owner'))), []);
});

test('a sibling call swaps the actor and the target', async () => {
  assert.deepEqual(await pairsOf(remove('"%0", "%1"', team('owner', 'owner'))), ['sibling remove("%0", "%1") remove("%1", "%0")']);
  assert.deepEqual(await pairsOf(remove('"%0", @11', team('owner', 'owner'))), [
    'sibling remove("%0", @11) remove("%1", @11)',
    'sibling remove("%0", @11) remove("%1", @10)',
  ]);
});

test('sibling calls are also raced with only their two similar rows left', async () => {
  const { pairs } = await derive([remove('@10', team('owner', 'owner', 'owner', 'guest'))]);
  assert.deepEqual(
    pairs.map(({ a }) => rowsOf(a, 'members').length),
    [4, 3],
  );
});

test('a copied row replaces its peers, and gets another parent where a unique index needs one', async () => {
  const [pair, ...more] = (await derive([remove('@10', team('owner', 'guest', 'owner'))])).copies;
  assert.ok(pair);
  assert.deepEqual([formatCall(pair.a), formatCall(pair.b), more], ['remove(@10)', 'remove(@13)', []]);
  const [, user] = /^\((.{36}),u0\.org2\)$/.exec(rowsOf(pair.a, 'users')[1]) ?? [];
  assert.deepEqual(rowsOf(pair.a, 'members'), ['(@10,@1,%0,owner)', `(@13,@1,${user},owner)`, '(@11,@1,%1,guest)']);
});

test('no row is copied for a call that sees only the row that it changes', async () => {
  assert.deepEqual((await derive([decide('accept', '"%1", @1', { users: ['%1,a'], offers: ['@1,%1,A,open'] })])).copies, []);
});

test('a copy in SQLite keeps the storage class of each value', () => {
  const contents = JSON.parse('{"dialect": "sqlite", "columns": {"t": ["id", "uuid", "name", "note"]}}');
  const row = withValues(`1,X'${'00'.repeat(16)}','it''s',NULL`, ['2', expandIds('%1'), "it's2", null], 't', contents, {});
  assert.equal(row, "2,X'00000000000040008000000000000001','it''s2',NULL");
});

test("a rival call is rewritten to use the other test's row and its related rows", async () => {
  const accept = decide('accept', '@1', { users: ['%1,a', '%2,b'], offers: ['@1,%2,A,open'] });
  const withdraw = decide('withdraw', '"%3", %{"id" => "@2"}', { users: ['%3,c'], offers: ['@2,%3,B,open'] });
  assert.deepEqual(await pairsOf(accept, withdraw), ['rival accept(@1) withdraw("%2", %{"id" => "@1"})']);
  const [pair] = (await derive([accept, withdraw])).pairs;
  assert.equal(abbreviateIds(files.bytes(pair?.b.arguments ?? '').toString('utf8', 6)), '"%2", %{"id" => "@1"}');
  assert.deepEqual([pair?.a.snapshot, pair?.b.place], [accept.snapshot, null]);
});

test('rival calls may use the same function, and identify their row by a code or token', async () => {
  const [x, y] = [{ offers: ['@1,,A-1,open'] }, { offers: ['@2,,B-2,open'] }];
  const [pair = ''] = await pairsOf(decide('move', '"A-1", :won', x), decide('move', '"B-2", :lost', y));
  assert.match(pair, /^rival move\("(A-1|B-2)", :\w+\) move\("\1", :\w+\)$/);
  assert.deepEqual(await pairsOf(decide('move', '"A-1", :won', x), decide('move', '"B-2", :won', y)), []);
  const [p, q] = ['"pppppppppppppppppppppppp"', '"qqqqqqqqqqqqqqqqqqqqqqqq"'];
  assert.deepEqual(await pairsOf(decide('accept', p, x), decide('decline', q, y)), [`rival accept(${p}) decline(${p})`]);
});

test("rival calls start from a row state that both were recorded with, or else from each one's state", async () => {
  const from = (name: string, id: string, status: string) => decide(name, id, { offers: [`${id},,A,${status}`] });
  const both = [from('accept', '@1', 'draft'), from('decline', '@2', 'sent')];
  assert.deepEqual(await pairsOf(...both), ['rival accept(@1) decline(@1)', 'rival decline(@2) accept(@2)']);
  assert.deepEqual(await pairsOf(...both, from('accept', '@3', 'sent')), ['rival accept(@3) decline(@3)']);
});

test('calls are not rivals if they share no table, or if one only renews a token', async () => {
  const rows = { offers: ['@1,,A,open'] };
  const resend = call('resend', '@1', ['getOffer', 'updateToken'], rows);
  assert.deepEqual(await pairsOf(decide('accept', '@1', rows), resend, remove('@10', team('owner'))), []);
});

test('a limit pair starts one row below the limit, with a distinct slug for each call', async () => {
  const add = call('add', '%{team_id: @2, slug: "one"}', ['countRooms', 'insertRoom'], { teams: ['@2'] });
  const full = { teams: ['@1', '@3'], rooms: ['@11,@1,one', '@12,@1,two', '@13,@3,other'] };
  const refused = (name: string, source: string) => call(name, source, ['countRooms'], full, { refusal: ':limit' });
  const limitOf = async (refusal: CallEvent) =>
    (await derive([add, refusal])).pairs.map(({ a, b }) => [formatCall(a), formatCall(b), ...rowsOf(a, 'rooms')]);
  const below = ['@11,@1,one', '@13,@3,other'].map((row) => `(${row})`);
  assert.deepEqual(await limitOf(refused('add', '%{team_id: @1, slug: "six"}')), [
    ['add(%{team_id: @1, slug: "six"})', 'add(%{team_id: @1, slug: "sixb"})', ...below],
  ]);
  assert.deepEqual(await limitOf(refused('check', '@1')), [
    ['add(%{team_id: @1, slug: "onea"})', 'add(%{team_id: @1, slug: "oneb"})', ...below],
  ]);
});

test('a read-then-write call is repeated with its largest amounts, and more often if a test saw it refused', async () => {
  const spend = (amount: number, more = {}) => ({
    ...call('spend', `@1, ${amount}`, ['getOffer', 'updateStatus'], { offers: ['@1,,A,open'] }, more),
    place: { path: 'test/spend_test.exs', line: amount },
  });
  const calls = [spend(5), spend(30), spend(1), spend(2), call('add', '@2', ['insertRoom'], { teams: ['@2'] })];
  const repeatsOf = async (...more: CallEvent[]) =>
    (await derive([...calls, ...more])).repeated.map(({ a, repeats }) => `${formatCall(a)} ${repeats}`);
  assert.deepEqual(await repeatsOf(), ['spend(@1, 30) 150', 'spend(@1, 5) 150']);
  const refusal = call('spend', '@1, 999', ['getOffer'], { offers: ['@1,,A,open'] }, { refusal: ':insufficient' });
  assert.deepEqual(await repeatsOf(refusal), ['spend(@1, 30) 256', 'spend(@1, 5) 256', 'spend(@1, 2) 256']);
});

test('6,000 recorded calls give the same 80 pairs in either order, reading only a fraction of the snapshots', async () => {
  const calls = Array.from({ length: 6000 }, (_, index) => ({
    ...decide(`step${index % 60}`, `@${index}`, { offers: [`@${index},,A,open`] }),
    place: { path: 'test/steps_test.exs', line: index },
  }));
  const read = new Set<string>();
  const noting = { ...files, bytes: (name: string) => read.add(name) && files.bytes(name) };
  const forwards = await derive(calls, noting);
  assert.deepEqual([forwards.pairs.length, forwards.untried], [80, (40 * 39) / 2 - 80]);
  assert.ok(read.size < 600, `${read.size}`);
  assert.deepEqual(await derive([...calls].reverse()), forwards);
});

test('ids are substituted in encoded Erlang terms and in source text', () => {
  const substitution = new Map([
    ['700000001', '700000002'],
    ['ann', 'robert'],
  ]);
  // The external term format of [fn -> {id, name} end, %{"id" => "#{id}", topic: "room:#{id}", …}, &String.trim/1, ~c"ab", <<1::3>>, [id |
  // :tail]].
  const [before, after] = [
    'g2wAAAAGcAAAAFcA54alaJyxLHqKwhhg4AkvXgAAAAAAAAACdwhFbGl4aXIuTWEAYgc8NStYdw1ub25vZGVAbm9ob3N0AAAAAAAAAAAAAAAAYim5JwFtAAAAA2FubnQAAAAFdwNiaWduCQAAAAAAAAAAAEB3BXNtYWxsYQd3BXRvcGljbQAAAA5yb29tOjcwMDAwMDAwMXcBbkY/+AAAAAAAAG0AAAACaWRtAAAACTcwMDAwMDAwMXF3DUVsaXhpci5TdHJpbmd3BHRyaW1hAWsAAmFiTQAAAAEDIGwAAAABYim5JwF3BHRhaWxq',
    'g2wAAAAGcAAAAFoA54alaJyxLHqKwhhg4AkvXgAAAAAAAAACdwhFbGl4aXIuTWEAYgc8NStYdw1ub25vZGVAbm9ob3N0AAAAAAAAAAAAAAAAYim5JwJtAAAABnJvYmVydHQAAAAFdwNiaWduCQAAAAAAAAAAAEB3BXNtYWxsYQd3BXRvcGljbQAAAA5yb29tOjcwMDAwMDAwMncBbkY/+AAAAAAAAG0AAAACaWRtAAAACTcwMDAwMDAwMnF3DUVsaXhpci5TdHJpbmd3BHRyaW1hAWsAAmFiTQAAAAEDIGwAAAABYim5JwJ3BHRhaWxq',
  ].map((text) => Buffer.from(text, 'base64'));
  assert.deepEqual(before && substituteTerm(before, substitution), after);
  assert.equal(substituteTerm(Buffer.from([131, 80, 0]), substitution), undefined);
  assert.equal(
    substituteSource('get_by!(User, [id: 700000001]), "ann", "anna", "a \\"ann\\" 700000001", 0.700000001, 7000000010', substitution),
    'get_by!(User, [id: 700000002]), "robert", "anna", "a \\"ann\\" 700000002", 0.700000001, 7000000010',
  );
});

const ok: Answer = { value: { atom: ':ok' } };
const raised = (name: string, message = ''): Answer => ({ raised: name, message, stack: [] });
const pages = (...slugs: readonly string[]): Rows => ({ pages: slugs.map((slug) => ({ slug })) });

function run(order: Run['order'], a: Answer, b: Answer, rows: Rows, before = pages('old')): Run {
  return { nodes: 2, ...(order !== undefined && { order }), steps: [], followed: true, answers: { a, b }, observed: [], before, rows };
}
const history = (...runs: readonly Run[]): History => ({ version: 1, startedAt: 0, nodeNames: [], keys: {}, ignore: [], runs });

test('a pair is kept if its results depend on the order, unless one call merely finds its row deleted', () => {
  const kept = (lateB: Answer, lateA: Answer, rows = pages('new')) =>
    dependsOnOrder(history(run('ab', ok, lateB, rows), run('ba', lateA, ok, rows)));
  assert.deepEqual([kept(ok, ok), kept(error('decided'), ok), kept(error('last'), error('last'), pages())], [false, true, true]);
  assert.deepEqual([kept(error('not_found'), ok, pages()), kept(error('not_found'), error('decided'), pages())], [false, true]);

  const write = { side: 'b', effect: 'write' } as Run['steps'][number];
  const succeeds = (b: Answer, steps = [write]) => firstSucceeds({ ...run('ba', ok, b, pages()), steps });
  assert.deepEqual([succeeds(ok), succeeds(ok, []), succeeds(error('no')), succeeds(raised('KeyError'))], [true, false, false, false]);
});

const scenarioOf = (a: string, b = a, more = {}) =>
  ({
    ...Object.fromEntries([a, b].map((name, index) => ['ab'[index], { kind: 'recorded', module: 'Shop', function: name }])),
    ...more,
  }) as Scenario;

function isReported(scenario: Scenario, known: History, actual: Run): boolean {
  const verdict = serializable(known, actual);
  assert.ok(verdict.status === 'fail', JSON.stringify(verdict));
  return !isAccepted(scenario, verdict);
}

test('an exception is reported only if it loses a request that succeeds in every serial order', () => {
  const one = pages('old', 'a');
  const reported = (answer: Answer, serial: Rows, second: Answer = ok, more = {}) => {
    const alone = (['', 'a', 'b'] as const).map((order) => run(order, ok, ok, order === '' ? pages('old') : one));
    const known = history(run('ab', ok, second, serial), run('ba', second, ok, serial), ...alone);
    return isReported(scenarioOf('add', 'add', more), known, run(undefined, answer, ok, one));
  };
  const [conflict, two] = [raised('Ecto.ConstraintError'), pages('old', 'a', 'a-2')];
  assert.equal(reported(conflict, two), true);
  assert.equal(reported(raised('Postgrex.Error', 'ERROR 40P01 (deadlock_detected)'), two), true);
  const accepted = {
    'a double submit': reported(conflict, one),
    'a refusal': reported(conflict, one, error('taken')),
    'a toggle': reported(conflict, pages('old')),
    'an optimistic lock': reported(raised('Ecto.StaleEntryError'), two),
    'a serializable transaction': reported(raised('Postgrex.Error', 'ERROR 40001 (serialization_failure)'), two),
    'a mock': reported(raised('Mox.UnexpectedCallError'), two),
    'an explicit accept': reported(conflict, two, ok, { accept: ['raises'] }),
  };
  for (const [why, isShown] of Object.entries(accepted)) assert.equal(isShown, false, why);
});

test('two derived calls may both succeed if both orders leave the same rows, or differ only in who set a status', () => {
  const both = (scenario: Scenario, afterBa: Rows) =>
    isReported(
      scenario,
      history(run('ab', ok, error('closed'), pages('x')), run('ba', error('closed'), ok, afterBa)),
      run(undefined, ok, ok, pages('x')),
    );
  const rivals = scenarioOf('cancel', 'move', { derived: 'rival' });
  assert.deepEqual([both(rivals, pages('x')), both(rivals, pages('y'))], [false, true]);
  const siblings = (column: string) => {
    const order = (state: string, who: string | null): Rows => ({ orders: [{ state, [column]: who }] });
    const after = (name: Run['order'], a: Answer, b: Answer, who: string) => ({
      ...run(name, a, b, order('done', who)),
      before: order('open', null),
    });
    const known = history(after('ab', ok, error('closed'), 'ann'), after('ba', error('closed'), ok, 'bob'));
    return isReported(scenarioOf('step', 'step', { derived: 'sibling' }), known, after(undefined, ok, ok, 'ann'));
  };
  assert.deepEqual(['approved_by_id', 'courier_id', 'locked_by'].map(siblings), [false, true, true]);
});

test('edits are paired on one row if their columns or their arguments differ', async () => {
  const edit = (id: string, attrs: string, write: Statement, name = 'edit') =>
    call(name, `${id}, ${attrs}`, ['getOffer', write], { offers: [`${id},,A,open`] }, { place: { path: id, line: 1 } });
  const hours = edit('@1', 'hours: 3', 'setHours');
  for (const write of ['setRate', 'setHours'] as const)
    assert.deepEqual(await pairsOf(hours, edit('@2', 'rate: 7', write)), ['edit edit(@1, hours: 3) edit(@1, rate: 7)']);
  assert.ok((await pairsOf(hours, edit('@2', '7', 'setRate', 'rate'))).includes('edit edit(@1, hours: 3) rate(@1, 7)'));
  assert.deepEqual(await pairsOf(hours, edit('@2', 'hours: 3', 'setHours')), []);
});

test('edits are raced if a value depends on both, and not if the last one wins', () => {
  const orders = ['a', 'b', 'ab', 'ba', 'ab', 'ba'] as const;
  const kept = (...slugs: string[]) => combinesEdits(history(...slugs.map((slug, at) => run(orders[at], ok, ok, pages(slug)))));
  assert.equal(kept('150', '140', '210', '210'), true);
  assert.equal(kept('old', 'old', 'ready', 'ready'), true);
  assert.equal(kept('150', '140', '140', '150'), false);
  assert.equal(kept('p', 'q', 'r', 's', 't', 'u'), false, 'a random value');
});

test('edits of one numeric column are paired only if each sets it in several rows', async () => {
  const trim = (line: number, ...ran: Statement[]) =>
    call('trim', `${line}`, ran, { tanks: ['@1,40', '@2,40'] }, { place: { path: 'test/trim_test.exs', line } });
  const calls = [trim(1, 'setLitres'), trim(2, 'setLitres'), trim(3, 'setLitres', 'setLitres')];
  assert.deepEqual(await pairsOf(...calls), []);
  assert.deepEqual(await pairsOf(...calls, trim(4, 'setLitres', 'setLitres')), ['edit trim(3) trim(4)']);
});

test("two functions that edit several rows are tried on each one's rows", async () => {
  const byGroup = call('split', '"%1"', ['setLitres', 'setLitres'], { tanks: ['@1,40', '@2,40'] });
  const byIds = call('fill', '@3, @4', ['setLitres', 'setLitres'], { tanks: ['@3,40', '@4,40'] });
  const edits = (await pairsOf(byGroup, byIds)).filter((pair) => pair.startsWith('edit'));
  assert.deepEqual(edits, ['edit fill(@3, @4) split("%1")', 'edit split("%1") fill(@1, @2)']);
});

test('edits of several rows are raced if they divide one total differently', () => {
  const tanks = (litres: readonly number[]): Rows => ({ tanks: litres.map((value, id) => ({ id: `${id}`, litres: `${value}` })) });
  const kept = (ab: readonly number[], ba: readonly number[], before = [40, 40]) =>
    dividesOneTotal({
      ...history(run('ab', ok, ok, tanks(ab), tanks(before)), run('ba', ok, ok, tanks(ba), tanks(before))),
      keys: { tanks: 'id' },
    });
  assert.equal(kept([60, 20], [10, 70]), true);
  assert.equal(kept([33.3, 66.7], [0.1, 99.9]), true);
  assert.equal(kept([60, 20], [10, 30]), false, 'unrelated numbers');
  assert.equal(kept([60, 20], [60, 20]), false, 'the same division');
  assert.equal(kept([1, 2], [2, 1], []), false, 'new rows');
});

test('a function with a limit is repeated for two rivals, first for one that has a limit too', () => {
  const pair = (name: string, more = {}) => scenarioOf('a', 'b', { name, subjects: name.split(' '), ...more });
  const rivals = ['board board', 'paint rename', 'paint board', 'board rename', 'board hire', 'paint hire'].map((name) => pair(name));
  const searches = limitSearchesFor(rivals, [pair('board board', { repeats: 50 }), pair('hire hire', { repeats: 70 })]);
  assert.deepEqual(
    searches.map(({ scenario, side, repeats }) => `${scenario.name}: ${side} ${repeats}`),
    ['board hire: a 50', 'paint board: b 50', 'paint hire: b 70'],
  );
});
