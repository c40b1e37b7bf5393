/** The oracles and the search of `netsplit race`, on histories. */
import assert from 'node:assert/strict';
import test from 'node:test';
import { elixirString } from '../../../../../core/text/elixir';
import type { Answer, History, Rows, Run, Side, Step, Term } from '../../../../../lab/history/race';
import { nodesAgree } from '../../../../../lab/oracles/race/nodes-agree';
import { outcomeNormalizerOf } from '../../../../../lab/oracles/race/outcome';
import { serializable } from '../../../../../lab/oracles/race/serializable';
import type { FailedVerdict } from '../../../../../lab/oracles/race/verdict';
import { isAccepted } from '../../../../../lab/race/accepted';
import { describeFailure } from '../../../../../lab/race/failure';
import { raceFileOf } from '../../../../../lab/race/race-file';
import type { Scenario } from '../../../../../lab/race/scenario';
import { isMirrored, type Schedule, schedulesWithOneMoreSwitch, schedulesWithOneSwitch, sharesState } from '../../../../../lab/race/search';
import { isInShard } from '../../../../../lab/shard';
import { returnedError as error, returned } from '../../../../support/results';

const startedAt = Date.UTC(2030, 0, 1);
const atom = (name: string): Term => ({ atom: `:${name}` });
const ok: Answer = { value: atom('ok') };
const okWith = (term: Term): Answer => ({ value: { tuple: [atom('ok'), term] } });
const raised: Answer = { raised: 'MatchError', message: '** (MatchError) no match', stack: [] };
const stock = (amount: number): Rows => ({ items: [{ id: '700000001', stock: `${amount}` }] });

function run(order: Run['order'], a: Answer | undefined, b: Answer | undefined, rows: Rows, more: Partial<Run> = {}): Run {
  const answers = { ...(a && { a }), ...(b && { b }) };
  return { nodes: 2, ...(order !== undefined && { order }), steps: [], followed: true, answers, observed: [], before: {}, rows, ...more };
}

function history(runs: readonly Run[], ignore: readonly string[] = []): History {
  return { version: 1, startedAt, nodeNames: ['a@127.0.0.1', 'b@127.0.0.1'], keys: { items: 'id', orders: 'id' }, ignore, runs };
}

function verdictOf(known: History, a: Answer, b: Answer, rows: Rows, more: Partial<Run> = {}): string {
  const verdict = serializable(known, run(undefined, a, b, rows, more));
  return verdict.status === 'pass' ? verdict.because : verdict.status === 'fail' ? verdict.kind : verdict.reason;
}

function step(side: Side, label: string, effect: Step['effect'], line: number, more: Partial<Step> = {}): Step {
  const stack = [{ path: 'lib/shop.ex', line, function: 'Shop.buy/1', own: true }];
  return {
    actor: side,
    alternatives: [],
    side,
    node: side === 'a' ? 0 : 1,
    process: null,
    store: 'sql',
    effect,
    label,
    target: null,
    stack,
    ...more,
  };
}

const serial = [run('ab', ok, ok, stock(2)), run('ba', ok, ok, stock(2))];
const counter = history([
  ...serial,
  run('', undefined, undefined, stock(0)),
  run('a', ok, undefined, stock(1)),
  run('b', undefined, ok, stock(1)),
]);

test('an outcome is judged by its final state first, then by its return values', () => {
  assert.equal(verdictOf(counter, ok, ok, stock(2)), 'equal');
  assert.equal(verdictOf(counter, ok, ok, stock(1)), 'state');
  assert.equal(verdictOf(counter, ok, { value: 7 }, stock(2)), 'answers');
  assert.equal(verdictOf(counter, ok, { timeout: true }, stock(1)), 'hangs');
});

test('two recorded calls that both get the last item are reported, but a double delete or no-op update is accepted', () => {
  const failure = (label: string, before = stock(1)) => {
    const known = history([run('ab', ok, error('sold_out'), stock(0), { before }), run('ba', error('sold_out'), ok, stock(0), { before })]);
    const steps = [step('a', 'SELECT items', 'read', 1), step('b', label, 'write', 2), step('a', label, 'write', 2)];
    const verdict = serializable(known, run(undefined, ok, ok, stock(0), { steps, before }));
    assert.ok(verdict.status === 'fail' && verdict.kind === 'answers');
    return verdict;
  };
  const call = { kind: 'recorded', function: 'buy', text: 'Shop.buy(1)' };
  const scenario = { id: 'buy', name: 'buy', a: call, b: call } as unknown as Scenario;
  assert.equal(isAccepted(scenario, failure('UPDATE items')), false);
  assert.equal(isAccepted(scenario, failure('UPDATE items', stock(0))), true);
  assert.equal(isAccepted(scenario, failure('DELETE items', stock(0))), true);
  assert.equal(isAccepted({ ...scenario, accept: ['answers'] }, failure('UPDATE items')), true);
  const acceptLines = (...accepted: FailedVerdict[]) =>
    describeFailure('schedule', failure('UPDATE items'), scenario, { a: 'buy', b: 'buy' }, accepted).raceFile?.text.match(/accept .*/g);
  const stale = serializable(
    counter,
    run(undefined, ok, { raised: 'Ecto.StaleEntryError', message: '', stack: [] }, stock(1)),
  ) as FailedVerdict;
  assert.equal(acceptLines(), null);
  assert.deepEqual(acceptLines(failure('DELETE items', stock(0)), stale), [
    'accept :raises, "a call can raise Ecto.StaleEntryError, but the state is sound"',
  ]);
});

test('a call may return an error if it leaves the state unchanged', () => {
  assert.equal(verdictOf(counter, ok, error('stale'), stock(1)), 'refused');
  assert.equal(verdictOf(counter, returned(atom('busy')), ok, stock(1)), 'refused');
  const committed = (inner: Term, kind: 'ok' | 'error'): Answer => ({ value: { tuple: [atom('atomic'), inner] }, class: { kind } });
  const [done, stale] = [committed(atom('ok'), 'ok'), committed({ tuple: [atom('error'), atom('stale')] }, 'error')];
  const inMnesia = { ...counter, runs: counter.runs.map((each) => ({ ...each, answers: { a: done, b: done } })) };
  assert.equal(verdictOf(inMnesia, done, stale, stock(1)), 'refused');
  assert.equal(verdictOf(counter, error('busy'), error('busy'), stock(0)), 'refused');
  assert.equal(verdictOf(counter, ok, error('stale'), stock(5)), 'state');
  assert.equal(verdictOf(counter, ok, error('stale'), stock(2)), 'answers');
  assert.equal(verdictOf(counter, ok, raised, stock(1)), 'raises');
  assert.equal(verdictOf(counter, ok, raised, stock(5)), 'state');
});

test('the calls run alone only when a verdict needs it', () => {
  assert.equal(verdictOf(history(serial), ok, ok, stock(1)), 'state');
  assert.deepEqual(serializable(history(serial), run(undefined, ok, error('stale'), stock(1))), {
    status: 'unknown',
    reason: 'the calls have not run alone',
    needs: ['', 'a', 'b'],
  });
});

test('a refusal is noted only if no serial order has an error, or that answer', () => {
  const refusalOf = (second: Answer, loser: Answer) => {
    const alone = [run('', undefined, undefined, stock(2)), run('a', ok, undefined, stock(1)), run('b', undefined, ok, stock(1))];
    const known = history([run('ab', ok, second, stock(0)), run('ba', second, ok, stock(0)), ...alone]);
    const verdict = serializable(known, run(undefined, ok, loser, stock(1)));
    assert.ok(verdict.status === 'pass');
    return verdict.refusal;
  };
  const [joined, busy] = [returned(atom('joined')), returned(atom('busy'))];
  assert.match(refusalOf(ok, error('stale')) ?? '', /call b returned `\{:error, :stale\}`, which happens in no serial order/);
  assert.match(refusalOf(joined, busy) ?? '', /call b returned `:busy`/);
  assert.equal(refusalOf(error('sold_out'), error('stale')), undefined);
  assert.equal(refusalOf(busy, busy), undefined);
});

test('a read-only call that returns not_found does not count as a harmless refusal', () => {
  const alone = [run('', undefined, undefined, stock(0)), run('a', ok, undefined, stock(1)), run('b', undefined, ok, stock(0))];
  const known = history([run('ab', ok, ok, stock(1)), run('ba', ok, ok, stock(1)), ...alone]);
  assert.equal(verdictOf(known, ok, error('not_found'), stock(1)), 'answers');
});

test('an exception that also occurs in a serial order is not a failure', () => {
  assert.equal(verdictOf(history([run('ab', ok, raised, stock(1)), run('ba', raised, ok, stock(1))]), raised, ok, stock(1)), 'equal');
});

test('return values may differ in their data, but not in a tag inside `{:ok, _}`', () => {
  const counts = history([run('ab', okWith(1), okWith(2), {}), run('ba', okWith(2), okWith(1), {})]);
  assert.equal(verdictOf(counts, okWith(2), okWith(2), {}), 'details');
  const [made, found] = [okWith(atom('made')), okWith(atom('found'))];
  assert.equal(verdictOf(history([run('ab', made, found, {}), run('ba', found, made, {})]), made, made, {}), 'answers');
});

test('rows are compared by content, and foreign keys by the rows that they refer to', () => {
  const orders = (ann: string, bob: string, ofAnn = ann): Rows => ({
    orders: [
      { id: '701000002', item_id: bob, buyer: 'bob' },
      { id: '701000001', item_id: ofAnn, buyer: 'ann' },
    ],
    items: [
      { id: ann, name: 'ann' },
      { id: bob, name: 'bob' },
    ].sort((x, y) => x.id.localeCompare(y.id)),
  });
  const uuid = (digit: string) => '00000000-0000-4000-8000-000000000000'.replaceAll('0', digit);
  for (const [x, y] of [
    ['700000001', '700000002'],
    [uuid('a'), uuid('b')],
  ] as const) {
    const known = history([run('ab', { value: x }, ok, orders(x, y)), run('ba', { value: x }, ok, orders(x, y))]);
    assert.equal(verdictOf(known, { value: y }, ok, orders(y, x)), 'equal');
    assert.equal(verdictOf(known, { value: y }, ok, orders(y, x, x)), 'state');
  }
});

test('times and node names are not compared, and amounts are', () => {
  const row = (seconds: number, node: string, amount = '1000000000'): Rows => ({
    events: [{ at: `2030-01-01 00:00:0${seconds}.123+00`, epoch: `${startedAt + seconds}`, by: `${node}@127.0.0.1`, amount }],
  });
  const known = history([run('ab', ok, ok, row(1, 'a')), run('ba', ok, ok, row(2, 'a'))]);
  assert.equal(verdictOf(known, ok, ok, row(3, 'b')), 'equal');
  assert.equal(verdictOf(known, ok, ok, row(3, 'b', '1000000001')), 'state');
});

test('values that differ between two runs of one order are masked, unless the runs took different steps', () => {
  const user = (hash: string, logins = '2'): Rows => ({ users: [{ hash, logins }] });
  const first = [run('ab', ok, ok, user('x')), run('ba', ok, ok, user('y'))];
  const noisy = history([...first, run('ab', ok, ok, user('z'))]);
  assert.deepEqual(outcomeNormalizerOf(noisy).masked, ['users.hash']);
  assert.equal(verdictOf(noisy, ok, ok, user('w')), 'equal');
  assert.equal(verdictOf(noisy, ok, ok, user('w', '1')), 'state');
  const unstable = history([...first, run('ab', ok, ok, user('z'), { steps: [step('a', 'SELECT users', 'read', 1)] })]);
  assert.deepEqual(outcomeNormalizerOf(unstable).masked, []);
  assert.equal(verdictOf(unstable, ok, ok, user('w')), 'the same serial order gave different outcomes');
});

test('ignored tables and columns are not compared', () => {
  for (const ignore of ['items', 'items.stock']) assert.equal(verdictOf(history(serial, [ignore]), ok, ok, stock(1)), 'equal');
  assert.equal(verdictOf(history(serial, ['items.id']), ok, ok, stock(1)), 'state');
});

test('two nodes must give the same result as one node for the same call order', () => {
  const on = (order: 'ab' | 'ba', ...values: number[]) =>
    run(order, ok, ok, {}, { nodes: values.length as 1 | 2, observed: values.map((value) => ({ value })) });
  const one = [on('ab', 4), on('ba', 3)];
  assert.equal(nodesAgree(history([...one, on('ab', 4, 4), on('ba', 3, 3)])).status, 'pass');
  assert.equal(nodesAgree(history([...one, on('ab', 3, 3), on('ba', 3, 3)])).status, 'fail');
  assert.equal(nodesAgree(history(one)).status, 'unknown');
  const stale = nodesAgree(history([...one, on('ab', 3, 4), on('ba', 3, 3)]));
  assert.deepEqual(stale.status === 'fail' && stale.differences, ['observe: 3 on node a, 4 on node b; on one node: 4']);
});

test('rows that differ between one node and two before the calls count only if the calls change them', () => {
  const verdictWith = (one: readonly string[], two: readonly string[], stockOnTwo = 2) => {
    const beats = (states: readonly string[]) => ({ beats: states.map((state) => ({ state })) });
    const runs = (['ab', 'ba'] as const).flatMap((order) => [
      run(order, ok, ok, { ...stock(2), ...beats(one) }, { nodes: 1, before: { ...stock(0), ...beats(['up']) } }),
      run(order, ok, ok, { ...stock(stockOnTwo), ...beats(two) }, { before: { ...stock(0), ...beats(['up', 'up']) } }),
    ]);
    const verdict = nodesAgree(history(runs));
    return verdict.status === 'fail' ? verdict.differences.join() : verdict.status;
  };
  assert.equal(verdictWith(['up'], ['up', 'up']), 'pass');
  assert.equal(verdictWith(['busy'], ['busy', 'up']), 'pass');
  assert.equal(verdictWith(['up', 'up'], ['up', 'up']), 'pass');
  assert.equal(verdictWith(['up'], ['up', 'up'], 1), 'items.stock: 1; on one node: 2');
  assert.equal(verdictWith(['busy'], ['busy', 'busy']), 'beats: 2 rows; on one node: 1');
  assert.equal(verdictWith(['up'], ['up', 'up', 'up']), 'beats: 2 rows; on one node: 1');
});

test('a row of the setup that the calls delete only on one node is a difference, even if its values differ', () => {
  const statusWith = (one: readonly string[], two: readonly string[]) => {
    const codes = (hosts: readonly string[]) => ({ codes: hosts.map((host) => ({ host })) });
    const runs = (['ab', 'ba'] as const).flatMap((order) => [
      run(order, ok, ok, codes(one), { nodes: 1, before: codes(['alone']) }),
      run(order, ok, ok, codes(two), { before: codes(['paired']) }),
    ]);
    return nodesAgree(history(runs)).status;
  };
  assert.deepEqual([statusWith([], ['paired']), statusWith(['alone'], [])], ['fail', 'fail']);
  assert.deepEqual([statusWith(['alone'], ['paired']), statusWith([], [])], ['pass', 'pass']);
});

const source = (text: string) => ({ kind: 'source', text }) as const;
const scenario: Scenario = { id: 'x', name: 'x', a: source('Shop.buy(id)'), b: source('Shop.buy(id)') };
const names = { a: 'Shop.buy/1', b: 'Shop.buy/1' };

test('a failure is located at the stale read, and includes the write based on it', () => {
  const steps = [
    step('a', 'INSERT logs', 'write', 2),
    step('a', 'SELECT items', 'read', 3),
    step('b', 'DELETE items', 'write', 9),
    step('a', 'COMMIT', 'message', 1),
    step('a', 'UPDATE items', 'write', 4),
  ];
  const known = history([run('ab', ok, error('sold_out'), stock(0)), run('ba', error('sold_out'), ok, stock(0))]);
  const verdict = serializable(known, run(undefined, ok, ok, stock(-1), { steps }));
  assert.ok(verdict.status === 'fail');
  const { place, write, message, differences } = describeFailure('schedule', verdict, scenario, names);
  assert.deepEqual(
    [place, write],
    [
      { path: 'lib/shop.ex', line: 3 },
      { path: 'lib/shop.ex', line: 4 },
    ],
  );
  assert.equal(
    message,
    'Shop.buy/1 races with itself: both calls succeed, but in any serial order one is refused; `items.stock` is -1 where any serial order leaves 0. What is read here is stale by the time of `UPDATE items`.',
  );
  assert.deepEqual(differences, ['items.stock: -1; in a serial order: 0', 'call b: :ok; in a serial order: {:error, :sold_out}']);
});

/** Simulates the agent: returns the steps of two calls with `lengths` operations each, scheduled according to `prefix`. */
function stepsFor(prefix: readonly string[], lengths: Record<Side, number>): Step[] {
  const steps: Step[] = [];
  const taken = { a: 0, b: 0 };
  for (;;) {
    const ready = (['a', 'b'] as const).filter((side) => taken[side] <= lengths[side]);
    const side = ready.find((one) => one === (prefix[steps.length] ?? steps.at(-1)?.side)) ?? ready[0];
    if (!side) return steps;
    steps.push(
      step(side, '', 'read', 1, { store: taken[side]++ === 0 ? 'none' : 'sql', alternatives: ready.filter((one) => one !== side) }),
    );
  }
}

test('the schedule search tries each interleaving exactly once', () => {
  const lengths = { a: 3, b: 4 };
  const textOf = (steps: readonly Step[]) => steps.flatMap(({ store, side }) => (store === 'none' ? [] : side)).join('');
  const orders = ['a', 'b'].map((first) => run('ab', ok, ok, {}, { steps: stepsFor([first], lengths) }));
  const seen = orders.map(({ steps }) => textOf(steps));
  const queue: Schedule[] = [...schedulesWithOneSwitch(orders)];
  assert.equal(queue.length, 2 + 3);
  for (const schedule of queue) {
    const steps = stepsFor(schedule.prefix, lengths);
    seen.push(textOf(steps));
    queue.push(...schedulesWithOneMoreSwitch(schedule, steps));
  }
  assert.deepEqual([seen.length, new Set(seen).size], [35, 35]);
});

test('the serial orders mirror each other unless one node has a role of its own', () => {
  const orders = (serverNode: (own: number) => number, label = (_side: Side) => 'SELECT items') =>
    (['ab', 'ba'] as const).map((order) => {
      const steps = ([...order] as Side[]).flatMap((side) => [
        step(side, label(side), 'read', 1, { node: 'ab'.indexOf(side) }),
        step(side, 'UPDATE items', 'write', 2, { node: serverNode('ab'.indexOf(side)), process: 'Shop.Server' }),
      ]);
      return run(order, ok, ok, {}, { steps });
    });
  assert.equal(isMirrored(orders((own) => own)), true);
  assert.equal(isMirrored(orders(() => 0)), false);
  assert.equal(isMirrored(orders(Number, (side) => `SELECT ${side}`)), false);
});

test('calls share state if they use one store and may use the same table of it', () => {
  const shares = (...steps: Step[]) => sharesState([run('ab', ok, ok, {}, { steps })]);
  const ets = (side: Side, target: string | null) => step(side, '', 'write', 1, { store: 'ets', target });
  assert.deepEqual(
    [shares(), shares(ets('a', ':x')), shares(ets('a', ':x'), ets('b', ':y')), shares(ets('a', ':x'), step('b', '', 'write', 1))],
    [false, false, false, false],
  );
  assert.deepEqual([shares(ets('a', ':x'), ets('b', ':x')), shares(ets('a', ':x'), ets('b', null))], [true, true]);
});

test('each scenario is in exactly one shard', () => {
  const ids = Array.from({ length: 200 }, (_, index) => `scenario ${index}`);
  const shards = [1, 2, 3, 4].map((index) => ids.filter((id) => isInShard(id, { index, count: 4 })));
  assert.deepEqual(shards.flat().sort(), [...ids].sort());
  assert.ok(shards.every(({ length }) => length > 30));
});

test('a generated race file escapes strings and preserves multi-line source', () => {
  assert.equal(elixirString('a "#{exit(1)}" \\ \n'), String.raw`"a \"\#{exit(1)}\" \\ \u{a}"`);
  const file = raceFileOf(
    { ...scenario, setup: source('id = 1\nnote = "one\ntwo"'), b: source('Shop.buy(id) # again'), ignore: ['logs'], nodes: [1] },
    { a: 'MyShop.buy/1', b: '`../#{x}`' },
  );
  assert.equal(file?.name, 'my_shop_buy_x.race.exs');
  assert.equal(
    file?.text,
    `version 1

race "MyShop.buy/1 with \`../\\#{x}\`" do
  setup do
    id = 1
note = "one
two"
  end
  a Shop.buy(id)
  b do
    Shop.buy(id) # again
  end
  ignore ["logs"]
  nodes 1
end
`,
  );
});
