/** Tests how side effects (jobs, mail) are compared as pseudo-tables, and the stubs generated for a saved race. */
import assert from 'node:assert/strict';
import test from 'node:test';
import { maskKeyLikeWords } from '../../../../lab/oracles/race/outside';
import { type FakeFunction, type MockResponse, stubsSource } from '../../../../lab/race/from-tests/stubs';
import { withEffects } from '../../../../lab/race/outside';

const jobs = [
  { id: '1', worker: 'Shop.Digest', meta: '{}' },
  { id: '2', worker: 'Shop.Reminder', meta: '{}' },
];
const mail = { table: 'mail:sent', row: { to: 'ann@example.com' } };

test("each Oban worker's jobs, and sent mail, become pseudo-tables", () => {
  const keys = {};
  const rows = withEffects({ orders: [{ id: '3' }], 'private.oban_jobs': jobs }, [mail, mail], [], keys);
  assert.deepEqual(rows, {
    orders: [{ id: '3' }],
    'job:Shop.Digest': [jobs[0]],
    'job:Shop.Reminder': [jobs[1]],
    'mail:sent': [mail.row, mail.row],
  });
  assert.deepEqual(keys, { 'job:Shop.Digest': 'id', 'job:Shop.Reminder': 'id' });
});

test('ignore entries for oban_jobs and mail also apply to the pseudo-tables', () => {
  assert.deepEqual(withEffects({ oban_jobs: jobs }, [mail], ['oban_jobs', 'mail'], {}), { oban_jobs: jobs });
  assert.deepEqual(withEffects({ oban_jobs: jobs }, [], ['oban_jobs.meta'], {})['job:Shop.Digest'], [{ id: '1', worker: 'Shop.Digest' }]);
});

test('keys and codes among arguments are masked, and amounts are not', () => {
  assert.equal(maskKeyLikeWords('"k3y-Xa9", 1250, "493817", currency: "EUR"'), '"***", 1250, "***", currency: "EUR"');
});

const rate = (answer: string | null, ...patterns: (string | null)[]): MockResponse => ({
  owner: 'Bank',
  function: ':rate',
  arguments: patterns,
  answer,
});

test('a generated stub matches only the argument that distinguishes its results', () => {
  assert.equal(stubsSource([rate('1', '"EUR"')], [rate('1', '"USD"')]), 'Mox.stub(Bank, :rate, fn _ -> 1 end)');
  assert.equal(stubsSource([rate('1')], []), 'Mox.stub(Bank, :rate, fn -> 1 end)');
  assert.equal(
    stubsSource([rate('1', '5', '"EUR"')], [rate('2', '5', '"USD"')]),
    'Mox.stub(Bank, :rate, fn\n  _, "EUR" -> 1\n  _, _ -> 2\nend)',
  );
});

test('for equal arguments, a generated stub replays the results that the first racing call got, in order', () => {
  assert.match(stubsSource([rate(':error', null), rate(':ok', null)], []) ?? '', /case turn do\s+0 ->\s+:error\s+_ ->\s+:ok\s+end/);
  assert.equal(stubsSource([rate('1', null)], [rate('2', null)]), 'Mox.stub(Bank, :rate, fn _ -> 1 end)');
});

test('stubs for a fake include functions reached only in the failing run, and omit other fakes', () => {
  const fake = (name: string, more: Partial<FakeFunction> = {}): FakeFunction => ({
    owner: 'Bank',
    function: `:${name}`,
    arity: 1,
    options: '[]',
    usual: null,
    capture: `&Bank.${name}/1`,
    isReplayed: true,
    ...more,
  });
  const fakes = [
    fake('rate', { options: '[counts: :never]' }),
    fake('charge', { usual: ':ok' }),
    fake('refund'),
    fake('reset'),
    fake('text', { owner: 'Sms', usual: ':ok' }),
  ];
  const answers = [{ ...rate('1', '"EUR"'), isFake: true }];
  assert.deepEqual(stubsSource(answers, [], fakes, ['orders', 'provider:Bank.refund/1'])?.split('\n'), [
    'Netsplit.Fake.stub(Bank, :rate, fn _ -> 1 end, counts: :never)',
    'Netsplit.Fake.stub(Bank, :charge, fn _ -> :ok end)',
    'Netsplit.Fake.stub(Bank, :refund, &Bank.refund/1)',
  ]);
  assert.equal(stubsSource([], [], [fake('refund', { capture: null })], ['provider:Bank.refund/1']), undefined);
});

test('no stubs are generated if a result cannot be written as source', () => {
  assert.equal(stubsSource([rate(null)], []), undefined);
});
