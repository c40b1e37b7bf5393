/** Tests that `race --fix` withholds candidates that would break a non-racing caller, and the advice it gives instead. */
import assert from 'node:assert/strict';
import test from 'node:test';
import { raceAdviceOf } from '../../../../core/race-fixes/advice';
import { callersOfEdit } from '../../../../core/race-fixes/edit-callers';
import { expectsSeveralRows } from '../../../../lab/race/conditions';
import { CallerWatch } from '../../../../lab/race/proof/callers';
import { verdictOf } from '../../../../lab/race/proof/tests';
import { buildRaceFixture, candidatesIn, functionsOf, type Race, type StepSpec } from '../../../support/race-fixes';

const kindsIn = (race: Race) => [...new Set(candidatesIn(race).map(({ kind }) => kind))];
const textIn = (race: Race) =>
  candidatesIn(race)[0]
    ?.files.map(({ after }) => after)
    .join('\n') ?? '';
const web = (code: string) => ({ 'lib/web.ex': `defmodule Web do\n${code}\nend` });
const update: StepSpec = { does: 'update', at: ['Repo.update'] };

const payOrderRace = (caller: string): Race => ({
  code: `
    def pay(%Order{} = order) do
      if order.status == "open", do: Repo.update(Order.paid(order)), else: {:error, :closed}
    end`,
  calls: [{ name: 'Shop.pay/1', isRefusedSecond: true, steps: [{ does: 'read', argument: { index: 0, fields: ['status'] } }, update] }],
  orders: { changed: { status: 'other' } },
  files: {
    ...web(caller),
    'lib/shop/order.ex': `defmodule Shop.Order do
      use Ecto.Schema
      schema "orders" do
        field :status, :string
        field :note, :string, virtual: true
        belongs_to :user, Shop.User
      end
      def paid(row), do: Ecto.Changeset.change(row, status: "paid")
    end`,
  },
});

for (const caller of [
  'def a(o), do: Shop.pay(%{o | FIELD: 1})',
  'def a(o), do: o |> Map.put(:FIELD, 1) |> Shop.Repo.preload(:user) |> Shop.pay()',
  'def a(o), do: Shop.pay(put_in(o.FIELD.note, 1))',
  'def a(o) do\no = struct(o, FIELD: 1)\nShop.pay(put_in(o.note, 1))\nend',
  'def a(o), do: b(%{order: %{o | FIELD: 1}})\ndef b(%{order: o}), do: Shop.pay(o)',
  'def a(u), do: b(%{u | order: %{u.order | FIELD: 1}})\ndef b(u), do: Shop.pay(u.order)',
  'def a(o), do: b(order: %{o | FIELD: 1})\ndef b(opts), do: Shop.pay(opts[:order])',
  'def a(all), do: all |> Enum.map(&b/1) |> Enum.each(&Shop.pay/1)\ndefp b(o), do: %{o | FIELD: 1}',
  'import Shop\ndef a(o), do: pay(%{o | FIELD: 1})',
  'defdelegate pay(o), to: Shop\ndef a(o), do: pay(%{o | FIELD: 1})',
  'def a(o), do: b(%{o | FIELD: 1})\ndef b(_scope \\\\ nil, o), do: Shop.pay(o)',
  'def a(o), do: then(%{o | FIELD: 1}, fn o -> Shop.pay(o) end)',
  'import Ecto.Query\ndef a, do: Shop.pay(Shop.Repo.one(from o in Shop.Order, select_merge: %{FIELD: 1}))',
  'use GenServer\ndef init(o), do: {:ok, %{o | FIELD: 1}}\ndef handle_info(_, o) do\nShop.pay(o)\n{:noreply, o}\nend',
  'use Phoenix.LiveView\ndef handle_info(o, s), do: {:noreply, assign(s, :order, %{o | FIELD: 1})}\ndef handle_event(_, _, s), do: Shop.pay(s.assigns.order)',
])
  test(`a caller that modifies a column in memory rules out all candidates, but a virtual field or association still allows a row lock: ${JSON.stringify(caller)}`, () => {
    assert.deepEqual(kindsIn(payOrderRace(caller.replace('FIELD', 'status'))), []);
    for (const kept of ['note', 'user']) assert.ok(kindsIn(payOrderRace(caller.replace('FIELD', kept))).includes('row-lock'), kept);
  });

const callerWithClause = (clause: string, call = 'Shop.pay(o)') => `def a(o) do\ncase ${call} do\n{:ok, _} -> :ok\n${clause}\nend\nend`;
const controllerWithFallback = (pattern: string) => `use Phoenix.Controller
  action_fallback Fallback
  def a(conn, o), do: with({:ok, _} <- Shop.pay(o), do: conn)
end
defmodule Fallback do
  def call(conn, ${pattern}), do: conn`;

test('a conditional update ranks above a row lock if every caller handles its error, and is withheld otherwise', () => {
  for (const caller of [
    callerWithClause('{:error, e} -> inspect(e)'),
    callerWithClause('_ -> :no'),
    controllerWithFallback('{:error, %Ecto.Changeset{}}'),
  ])
    assert.deepEqual(kindsIn(payOrderRace(caller)), ['conditional-update', 'row-lock'], caller);
  for (const caller of [
    callerWithClause('{:error, :closed} -> :no'),
    callerWithClause('{:error, e} when is_atom(e) -> :no'),
    callerWithClause('{:error, e} -> "failed: #{e}"'),
    `${callerWithClause('{:error, e} -> b(e)')}\ndefp b(:closed), do: :no`,
    `${callerWithClause('{:error, :closed} -> :no', 'b(o)')}\ndef b(o), do: with({:ok, _} <- Shop.pay(o), do: {:ok, 1})`,
    'def a(o), do: {:ok, _} = Shop.pay(o)',
    'import Shop\ndef a(o), do: {:ok, _} = pay(o)',
    'def a(o), do: {:ok, _} = then(o, &Shop.pay/1)',
    controllerWithFallback('{:error, :closed}'),
  ])
    assert.deepEqual(kindsIn(payOrderRace(caller)), ['row-lock'], caller);
});

const openOrderRace = (check = 'Repo.exists?(query)', read: Partial<StepSpec> = {}): Race => ({
  code: `
    def open(id) do
      query = where(Order, user_id: ^id)

      if ${check} do
        {:error, :closed}
      else
        Repo.insert(Order.changeset(%Order{user_id: id}, %{}))
      end
    end`,
  calls: [
    {
      name: 'Shop.open/1',
      isRefusedSecond: true,
      steps: [
        { does: 'read', at: [check], where: 't."user_id" = $1', isBlamed: true, ...read },
        { does: 'insert', at: ['Repo.insert'] },
      ],
    },
  ],
  orders: { twins: { columns: ['user_id', 'default'], earlier: [] } },
});

test('a unique index is withheld if a caller or another writer does not handle its error', () => {
  const moving = 'o |> Shop.Order.moved(%{}) |> Shop.Repo.update()';
  assert.deepEqual(kindsIn({ ...openOrderRace(), files: web(callerWithClause('_ -> :no', moving)) }), ['unique-index', 'row-lock']);
  for (const caller of [
    callerWithClause('{:error, :closed} -> :no', 'Shop.open(o)'),
    callerWithClause('', moving),
    'def a(id), do: Shop.Repo.insert(%Shop.Order{user_id: id})',
  ])
    assert.deepEqual(kindsIn({ ...openOrderRace(), files: web(caller) }), ['row-lock'], caller);
});

test('a count or sum, in SQL or Elixir, is not treated as a uniqueness check', () => {
  const queries = ['SELECT coalesce(sum(t."n"), 0) FROM t', 'FROM t ORDER BY t."n" DESC LIMIT 1', `FROM t WHERE t."count" = 'sum' LIMIT 1`];
  assert.deepEqual(queries.map(expectsSeveralRows), [true, true, false]);
  const summing = openOrderRace('Repo.aggregate(query, :sum, :total) > 9', { expectsSeveral: true });
  assert.match(raceAdviceOf(buildRaceFixture(summing).failures[0]), /^Lock the `users` row/);
  for (const race of [summing, openOrderRace('length(Repo.all(query)) > id'), openOrderRace('Enum.any?(Repo.all(query), & &1.open)')])
    assert.deepEqual(kindsIn(race), ['row-lock'], race.code);
  assert.equal(kindsIn(openOrderRace('Repo.all(query) != []'))[0], 'unique-index');
});

test('a unique index on an unbounded column ranks below the row lock, with a caveat on its size limit', () => {
  const [lock, index] = candidatesIn({ ...openOrderRace(), orders: { ...openOrderRace().orders, unbounded: ['user_id'] } });
  assert.equal(lock?.kind, 'row-lock');
  assert.match(index?.caveats.join() ?? '', /2,700 bytes/);
});

test('a partial index quotes its columns, and on SQLite its constraint has the name that the adapter reports', () => {
  const text = textIn({ ...openOrderRace(undefined, { where: 't."user_id" = $1 AND t."default"' }), adapter: 'ecto_sqlite3' });
  assert.match(text, /unique_constraint\(:user_id, name: :orders_user_id_index\).*where: ~s\|"default"\|/s);
});

test('the advice mentions neither a rejected candidate nor a lock that SQLite lacks', () => {
  const [evidence] = buildRaceFixture({ ...openOrderRace(), adapter: 'ecto_sqlite3' }).failures;
  assert.match(raceAdviceOf(evidence), /^Add a unique index/);
  assert.equal(raceAdviceOf(evidence, ['unique-index']), 'Read `orders` and write in one transaction with `mode: :immediate`.');
  assert.doesNotMatch(raceAdviceOf(evidence, ['unique-index', 'row-lock']), /index|transaction/);
});

test('a row from a read-only Repo is reloaded from the primary, and a count there gets no lock', () => {
  const files = { 'lib/read_repo.ex': 'defmodule Shop.ReadRepo do\n  use Ecto.Repo, otp_app: :shop, read_only: true\nend' };
  const code = `
    def add(id) do
      order = Shop.ReadRepo.get!(Order, id)
      Repo.update(Order.changeset(order, %{total: order.total + 1}))
    end`;
  const steps: StepSpec[] = [{ does: 'read', at: ['ReadRepo'], where: 't."id" = $1' }, update];
  const [lock] = candidatesIn({ code, files, calls: [{ name: 'Shop.add/1', steps }], orders: { changed: { total: 'number' } } });
  assert.match(functionsOf(lock ?? assert.fail()), /ReadRepo\.get!\(Order, id\)\s+Repo\.transact\(fn ->\s+order = lock_row!/);
  for (const repo of ['Shop.ReadRepo', 'Repo.replica()'])
    assert.deepEqual(kindsIn({ ...openOrderRace(`${repo}.aggregate(query, :count) > 9`, { expectsSeveral: true }), files }), [], repo);
});

test('the nearest callers that never ran are listed, also behind one that ran', () => {
  const race = payOrderRace('');
  const { scene } = buildRaceFixture({
    ...race,
    files: {
      ...web('def one(o), do: Shop.pay(o)\ndef all(os), do: Enum.map(os, &one/1)\ndefdelegate pay(o), to: Shop\ndef other, do: 1'),
      'test/support/paid.ex': 'defmodule Paid do\ndef paid(o), do: Shop.pay(o)\nend',
      'checks.exs': 'defmodule Checks do\nuse ExUnit.Case\ntest "pays" do\nShop.pay(1)\nend\nend\nShop.pay(2)',
    },
  });
  const [edit = assert.fail()] = candidatesIn(race);
  const missed = (...ran: string[]) =>
    new CallerWatch(callersOfEdit(scene.project, edit.files), new Set(ran))
      .annotate(edit)
      .callersNotRun?.map(({ name, line }) => `${name}:${line}`);
  assert.deepEqual(missed(), ['Web.one/1:2', 'Web.pay/1:4']);
  assert.deepEqual(missed('Web.one/1'), ['Web.pay/1:4', 'Web.all/1:3']);
  assert.deepEqual(missed('Web.one/1', 'Web.all/1', 'Web.pay/1'), []);
});

test('an edit is said to pass the tests only if some passed', () => {
  assert.match(verdictOf('this race', 1, 0), /passes this race and your tests$/);
  for (const failed of [0, 2]) assert.doesNotMatch(verdictOf('this race', 0, failed), /your tests/);
});
