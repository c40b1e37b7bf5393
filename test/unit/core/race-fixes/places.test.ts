/** Tests where `race --fix` locks when the read is away from the write: in an `Ecto.Multi` step, a validation or a caller. */
import assert from 'node:assert/strict';
import test from 'node:test';
import { adviceForCaller } from '../../../../core/race-fixes/advice';
import { reloadCaveat } from '../../../../core/rules/race/edits/locking/reload';
import { buildRaceFixture, candidatesIn, functionsOf, type Race, type StepSpec } from '../../../support/race-fixes';

const bestCandidate = (race: Race) => candidatesIn(race)[0] ?? assert.fail('no candidate');

test('the rows that the steps of an Ecto.Multi read are locked in its first step, without another transaction', () => {
  const code = `
      def move(a, b) do
        multi =
          Ecto.Multi.new()
          |> Ecto.Multi.run(:from, fn _, _ -> get(a) end)
          |> Ecto.Multi.run(:to, fn _, _ -> get(b) end)
          |> Ecto.Multi.update(:a, &Order.changeset(&1.from, %{total: &1.from.total - 1}))
          |> Ecto.Multi.update(:b, &Order.changeset(&1.to, %{total: &1.to.total + 1}))

        Repo.transaction(multi)
      end

      defp get(id), do: {:ok, Repo.get(Order, id)}`;
  const read: StepSpec = { does: 'read', at: ['Repo.get', 'Repo.transaction'], where: 't."id" = $1', isInTransaction: true };
  const update: StepSpec = { does: 'update', at: ['Repo.transaction'], isInTransaction: true };
  const calls = [{ name: 'Shop.move/2', steps: [read, read, update, update] }];
  const fixed = functionsOf(bestCandidate({ code, calls, orders: { changed: { total: 'number' } } }));
  assert.match(
    fixed,
    /:from, fn _, _ ->\n {6}#.*\n {6}Repo\.all\(\n.*o\.id in \^\[a, b\], order_by: o\.id, lock.*\n {6}\)\n\n {6}get\(a\)\n {4}end\)/,
  );
  assert.deepEqual(fixed.match(/transact|atomically/g), ['transact']);
});

const overlapValidationRace = (filter: string, where: string): Race => ({
  code: `
      def book(attrs) do
        %Order{} |> Order.changeset(attrs) |> free() |> Repo.insert()
      end

      defp free(changeset) do
        new = Ecto.Changeset.apply_changes(changeset)
        taken? = Repo.exists?(from o in Order, where: ${filter}o.from < ^new.to and o.to > ^new.from)
        if taken?, do: Ecto.Changeset.add_error(changeset, :from, "is taken"), else: changeset
      end`,
  calls: [
    {
      name: 'Shop.book/1',
      steps: [
        { does: 'read', at: ['Repo.exists?', '|> free'], where: `${where}(t."from" < $1) AND (t."to" > $2)`, isBlamed: true },
        { does: 'insert', at: ['Repo.insert'] },
      ],
    },
  ],
});

test('if only a validation knows the key, it takes the lock and its caller opens the transaction', () => {
  const fixed = functionsOf(bestCandidate(overlapValidationRace('o.user_id == ^new.user_id and ', '(t."user_id" = $3) AND ')));
  assert.match(fixed, /^def book\(attrs\) do\n {2}Repo\.transact\(fn ->\n {4}%Order/);
  assert.match(fixed, /\n {2}if new\.user_id, do: Repo\.get\(lock\(Shop\.User, "FOR NO KEY UPDATE"\), new\.user_id\)\n\n {2}taken\? =/);
});

test('only a table-wide overlap check gets a single advisory lock, with a caveat', () => {
  const lock = bestCandidate(overlapValidationRace('', ''));
  assert.match(functionsOf(lock), /pg_advisory_xact_lock.*\["orders"\]/);
  assert.match(lock.caveats.join(), /all these calls wait for one lock/);
  assert.deepEqual(candidatesIn(overlapValidationRace('o.room == ^hd(new.rooms) and ', '(t."room" = $3) AND ')), []);
});

test('the advice points at a caller that checks the row and commits a write before the call', () => {
  const remedyAfter = (steps: readonly string[], more = '') => {
    const code = `
      def take(order), do: Repo.update(Order.changeset(order, %{total: order.total - 1}))

      def buy(order) do
        with ${steps.join(', ')}, {:ok, _} <- take(order), do: :ok
      end
      ${more}`;
    const loaded: StepSpec = { does: 'read', argument: { index: 0, fields: ['total'] }, isBlamed: true };
    const { scene, failures } = buildRaceFixture({
      code,
      calls: [{ name: 'Shop.take/1', steps: [loaded, { does: 'update', at: ['Repo.update'] }] }],
    });
    return adviceForCaller(scene, failures);
  };
  const [check, write] = ['true <- order.total > 0', '{:ok, _} <- Repo.insert(%User{})'];
  assert.match(remedyAfter([check, write]) ?? '', /^`Shop\.buy\/1` checks this row and commits a write/);
  assert.equal(remedyAfter([check]), undefined);
  assert.equal(remedyAfter(['true <- order.id > 0', write]), undefined);
  assert.equal(remedyAfter([check, write], 'def all(order), do: Repo.transaction(fn -> buy(order) end)'), undefined);
});

function chargedInLoop(collection: string, user: string, around = 'Repo.transaction') {
  const code = `
      def charge(status) do
        ${around}(fn ->
          orders = Repo.all(where(Order, status: ^status)) |> Repo.preload(:user)

          Enum.each(${collection}, fn order ->
            user = ${user}
            total = user.total - 1
            Repo.update!(User.changeset(user, %{total: total}))
          end)
        end)
      end`;
  const steps: StepSpec[] = [
    { does: 'read', at: ['Repo.all'], where: 't."status" = $1' },
    { does: 'read', table: 'users', at: [user.startsWith('Repo') ? user : 'Repo.all'], where: 't."id" = $1', isBlamed: true },
    { does: 'update', table: 'users', at: ['Repo.update'], isInTransaction: around === 'Repo.transaction' },
  ];
  return bestCandidate({ code, calls: [{ name: 'Shop.charge/1', steps }], users: { changed: { total: 'number' } } });
}

test('rows that a loop updates in one transaction are locked before the loop, in key order', () => {
  for (const [user, pattern] of [
    ['order.user', '%{user: %{id: id}}'],
    ['Repo.get!(User, order.user_id)', '%{user_id: id}'],
  ] as const) {
    const candidate = chargedInLoop('orders', user);
    const wanted = `    ids = for ${pattern} <- orders, do: id
    Repo.all(from(u in User, where: u.id in ^ids, order_by: u.id, lock: "FOR NO KEY UPDATE"))

    Enum.each(`;
    assert.ok(functionsOf(candidate).includes(wanted), functionsOf(candidate));
    assert.doesNotMatch(candidate.caveats.join(), /deadlock/);
  }
});

test('a loop whose keys are not known in advance gets a lock-order caveat, unless each iteration commits', () => {
  assert.match(chargedInLoop('Enum.take_random(orders, 2)', 'order.user').caveats.join(), /Sort it by their key/);
  const single = chargedInLoop('orders', 'order.user', ':timer.tc');
  assert.deepEqual(single.caveats, [reloadCaveat]);
  assert.doesNotMatch(functionsOf(single), /order_by/);
});

test('a row found by two foreign keys is locked by a query on both', () => {
  const code = `
      def close(user_id, shop_id) do
        if open?(user_id, shop_id) do
          Repo.update_all(where(Order, user_id: ^user_id), set: [status: "closed"])
        end
      end

      def open?(user_id, shop_id) do
        Repo.exists?(where(Order, user_id: ^user_id, shop_id: ^shop_id, status: "open"))
      end`;
  const steps: StepSpec[] = [
    { does: 'read', at: ['Repo.exists?', 'if open?'], where: '((t."user_id" = $1) AND (t."shop_id" = $2))', isBlamed: true },
    { does: 'update', at: ['Repo.update_all'] },
  ];
  const orders = { references: { user_id: 'users', shop_id: 'shops' }, changed: { status: 'other' } } as const;
  const all = candidatesIn({ code, calls: [{ name: 'Shop.close/2', steps }], orders });
  assert.match(all.map(functionsOf).join(), /where: o\.user_id == \^user_id and o\.shop_id == \^shop_id/);
});

test('a query that already locks its row in a transaction is not locked again', () => {
  for (const query of [
    'Repo.get!(lock(Order, "FOR NO KEY UPDATE"), id)',
    'Repo.one!(from(o in Order, where: o.id == ^id, lock: "FOR NO KEY UPDATE"))',
  ]) {
    const code = `
      def add(id) do
        Repo.transact(fn ->
          order = ${query}
          Repo.update(Order.changeset(order, %{total: order.total + 1}))
        end)
      end

      def take(id) do
        row = Repo.get!(Order, id)
        Repo.update(Order.changeset(row, %{total: row.total - 1}))
      end`;
    const call = (name: string, read: string, write: string) => ({
      name,
      steps: [
        { does: 'read', at: [read], where: 't."id" = $1', isBlamed: true },
        { does: 'update', at: [write] },
      ] as const,
    });
    const calls = [call('Shop.add/1', query, '+ 1'), call('Shop.take/1', 'row = ', '- 1')];
    assert.equal(
      bestCandidate({ code, calls, orders: { changed: { total: 'number' } } }).title,
      'Lock the `orders` row with FOR NO KEY UPDATE in `Shop.take/1`',
    );
  }
});
