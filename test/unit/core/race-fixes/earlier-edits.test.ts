/** Tests the candidates for code that an earlier `race --fix` edit has already changed. */
import assert from 'node:assert/strict';
import test from 'node:test';
import { candidatesOf } from '../../../../core/race-fixes/candidates';
import { usesQueryPrefixes } from '../../../../core/rules/race/edits/locking/reload';
import { buildRaceFixture, type CallSpec, candidatesIn, functionsOf, type Race } from '../../../support/race-fixes';

const helper = `
      defp if_unchanged(%Ecto.Changeset{data: data, filters: filters} = changeset, field) do
        %{changeset | filters: Map.put(filters, field, Map.fetch!(data, field))}
      end`;
const plain = 'Repo.update(Order.reopened(order))';
const conditionalOn = (column: string) => `Repo.update(if_unchanged(Order.reopened(order), :${column}), stale_error_field: :${column})`;

const callOf = (name: string, at: string): CallSpec => ({
  name: `Shop.${name}/1`,
  isRefusedSecond: name === 'pay',
  steps: [
    { does: 'read', argument: { index: 0, fields: ['status'] }, isBlamed: true },
    { does: 'update', at: [at] },
  ],
});

const raceWith = (reopening: string, more = helper): Race => ({
  code: `
      def pay(%Order{} = order) do
        if order.status == "cart", do: Repo.update(Order.paid(order)), else: {:error, :paid}
      end

      def reopen(%Order{} = order) do
        if order.status == "held" do
          ${reopening}
        end
      end

      def submit(order), do: pay(order)
${more}`,
  calls: [callOf('pay', 'Order.paid'), callOf('reopen', 'Order.reopened')],
  orders: { changed: { status: 'other' } },
});

const conditionalIn = (race: Race) => candidatesIn(race).find(({ kind }) => kind === 'conditional-update');

test('if one of two writes is already conditional, only the other is edited, with the same helper', () => {
  const piped = 'order |> Order.reopened() |> if_unchanged(:status) |> Repo.update(stale_error_field: :status)';
  for (const reopening of [conditionalOn('status'), piped]) {
    const first = candidatesIn(raceWith(reopening))[0] ?? assert.fail('no candidate');
    assert.equal(first.title, 'Update only if `orders.status` is unchanged, in `Shop.pay/1`');
    assert.ok(functionsOf(first).includes(reopening));
    assert.equal(first.files[0]?.after.match(/defp if_unchanged/g)?.length, 1);
  }
});

test('a write that is conditional on another column gets a second condition, and keeps its option', () => {
  const after = functionsOf(conditionalIn(raceWith(conditionalOn('total'))) ?? assert.fail('no candidate')).replace(/\s/g, '');
  assert.ok(after.includes('if_unchanged(if_unchanged(Order.reopened(order),:total),:status),stale_error_field::total)'), after);
});

test('a function that is only named like the helper makes no write conditional', () => {
  assert.equal(conditionalIn(raceWith(conditionalOn('status'), '\n      defp if_unchanged(changeset, _field), do: changeset')), undefined);
});

test("a check for an outdated struct counts against a reload only if it was there before the run's edits", () => {
  const { scene, failures, context } = buildRaceFixture(raceWith(conditionalOn('status')));
  const harmAfter = (before: Race) => {
    const candidates = candidatesOf({ ...scene, unedited: buildRaceFixture(before).scene.project }, failures, context);
    return (candidates.find(({ kind }) => kind === 'row-lock') ?? assert.fail('no lock')).harm;
  };
  assert.equal(harmAfter(raceWith(plain, '')), undefined);
  assert.match(harmAfter(raceWith('Repo.update(Ecto.Changeset.optimistic_lock(Order.reopened(order), :version))', '')) ?? '', /bypass/);
});

test("the helper that reloads a row is not taken for the project's use of query prefixes", () => {
  const lock = candidatesIn(raceWith(plain, '')).find(({ kind }) => kind === 'row-lock')?.files[0]?.after ?? '';
  const { project } = buildRaceFixture(raceWith(plain, '')).scene;
  const hasPrefixes = (text: string) => usesQueryPrefixes(project.supposing(new Map([['lib/shop.ex', text]])).code);
  assert.match(lock, /prefix: /);
  assert.deepEqual([lock, lock.replace('row.__meta__.prefix', '"tenant"')].map(hasPrefixes), [false, true]);
});
