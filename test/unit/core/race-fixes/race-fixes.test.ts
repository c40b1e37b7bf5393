/** Tests the candidates that `race --fix` builds from lab evidence. Only a lab run can show that a candidate removes the race. */
import assert from 'node:assert/strict';
import test from 'node:test';
import type { CandidateKind } from '../../../../core/race-fixes/candidate';
import { dedent } from '../../../../core/text/positions';
import { conditionsOf } from '../../../../lab/race/conditions';
import { candidatesIn, functionsOf, type Race, type StepSpec } from '../../../support/race-fixes';

const readOfArgument = (...fields: string[]): StepSpec => ({ does: 'read', argument: { index: 0, fields }, isBlamed: true });
const status = { changed: { status: 'other' } } as const;
const total = { changed: { total: 'number' } } as const;
const twins = { twins: { columns: ['user_id', 'status'], earlier: [] } };

/** Keyed by test title. `kinds` lists the kind of each candidate, and `fixed` is the code after applying the first. */
const cases: Readonly<Record<string, Race & { readonly kinds: readonly CandidateKind[]; readonly fixed: string }>> = {
  'a row matched in a clause head is reloaded before the clauses, which keep their layout': {
    code: `
      @doc "Pays."
      def pay(
            %Order{status: "open"} = order,
            note \\\\ nil
          )
          when is_nil(note) or is_binary(note) do
        mark(order, note)
      end

      defp mark(order, note), do: Repo.update(Order.changeset(order, %{status: note}))`,
    calls: [{ name: 'Shop.pay/1', steps: [readOfArgument('status'), { does: 'update', at: ['Repo.update'] }] }],
    orders: status,
    kinds: ['row-lock', 'conditional-update'],
    fixed: `
      @doc "Pays."
      def pay(%Order{} = order, note \\\\ nil) do
        Repo.transact(fn ->
          order = lock_row!(order, [:status])
          do_pay(order, note)
        end)
      end

      defp do_pay(
             %Order{status: "open"} = order,
             note
           )
           when is_nil(note) or is_binary(note) do
        mark(order, note)
      end

      defp mark(order, note), do: Repo.update(Order.changeset(order, %{status: note}))`,
  },
  'a non-struct argument still reaches the last clause, and an Ecto.Multi error is returned unchanged': {
    code: `
      def pay(order, note \\\\ nil)

      def pay(%Order{status: "open"} = order, note) do
        Ecto.Multi.new()
        |> Ecto.Multi.update(:order, Order.changeset(order, %{status: note}))
        |> Repo.transaction()
      end

      def pay(_order, _note), do: {:error, :closed}`,
    calls: [{ name: 'Shop.pay/1', steps: [readOfArgument('status'), { does: 'update', at: ['Repo.transaction'], isInTransaction: true }] }],
    orders: status,
    kinds: ['row-lock', 'conditional-update'],
    fixed: `
      def pay(order, note \\\\ nil)

      def pay(%Order{} = order, note) do
        atomically(fn ->
          order = lock_row!(order, [:status])
          do_pay(order, note)
        end)
      end

      def pay(order, note), do: do_pay(order, note)

      defp do_pay(%Order{status: "open"} = order, note) do
        Ecto.Multi.new()
        |> Ecto.Multi.update(:order, Order.changeset(order, %{status: note}))
        |> Repo.transaction()
      end

      defp do_pay(_order, _note), do: {:error, :closed}`,
  },
  'a broadcast still runs after the commit': {
    code: `
      def add(%Order{} = order, amount) do
        with :ok <- check(order),
             {:ok, order} <- Repo.update(Order.changeset(order, %{total: order.total + amount})) do
          Phoenix.PubSub.broadcast(Shop.PubSub, "orders", {:added, order})
          {:ok, order}
        end
      end

      defp check(order), do: if(order.total > 9, do: {:error, :full}, else: :ok)`,
    calls: [{ name: 'Shop.add/2', steps: [readOfArgument('total'), { does: 'update', at: ['Repo.update'] }] }],
    orders: total,
    kinds: ['row-lock'],
    fixed: `
      def add(%Order{} = order, amount) do
        result =
          Repo.transact(fn ->
            order = lock_row!(order, [:total])

            with :ok <- check(order),
                 {:ok, order} <- Repo.update(Order.changeset(order, %{total: order.total + amount})) do
              {:ok, order}
            end
          end)

        with {:ok, order} <- result do
          Phoenix.PubSub.broadcast(Shop.PubSub, "orders", {:added, order})
          {:ok, order}
        end
      end

      defp check(order), do: if(order.total > 9, do: {:error, :full}, else: :ok)`,
  },
  'the last pipeline stage still runs after the commit, also on an Ecto without `transact`': {
    code: `
      def add(order, amount) do
        order
        |> Order.changeset(%{total: order.total + amount})
        |> Repo.update()
        |> announce()
      end

      defp announce(result), do: tap(result, &Phoenix.PubSub.broadcast(Shop.PubSub, "orders", &1))`,
    calls: [{ name: 'Shop.add/2', steps: [readOfArgument('total'), { does: 'update', at: ['Repo.update'] }] }],
    orders: total,
    ecto: '3.10',
    kinds: ['row-lock'],
    fixed: `
      def add(order, amount) do
        atomically(fn ->
          order = lock_row!(order, [:total])

          order
          |> Order.changeset(%{total: order.total + amount})
          |> Repo.update()
        end)
        |> announce()
      end

      defp announce(result), do: tap(result, &Phoenix.PubSub.broadcast(Shop.PubSub, "orders", &1))`,
  },
  'the lock goes into the existing transaction of the function that uses the row': {
    code: `
      def add_by_id(id, amount), do: id |> get() |> add(amount)

      def get(id), do: Repo.get(Order, id)

      def add(%Order{} = order, amount) do
        # In cents.
        total = order.total + amount

        Repo.transaction(fn ->
          Repo.update!(Order.changeset(order, %{total: total}))
        end)
      end`,
    calls: [
      {
        name: 'Shop.add_by_id/2',
        steps: [
          { does: 'read', at: ['Repo.get', 'def add_by_id'], where: '(t."id" = $1)' },
          { does: 'update', at: ['Repo.update'], isInTransaction: true },
        ],
      },
    ],
    orders: total,
    kinds: ['row-lock'],
    fixed: `
      def add_by_id(id, amount), do: id |> get() |> add(amount)

      def get(id), do: Repo.get(Order, id)

      def add(%Order{} = order, amount) do
        Repo.transaction(fn ->
          order = lock_row!(order, [:total])
          # In cents.
          total = order.total + amount

          Repo.update!(Order.changeset(order, %{total: total}))
        end)
      end`,
  },
  'a write followed by an error return is still committed': {
    code: `
      def unlock(id, pin) do
        order = Repo.get!(Order, id)

        if order.pin == pin do
          :ok
        else
          Repo.update!(Order.changeset(order, %{total: order.total + 1}))
          {:error, :wrong_pin}
        end
      end`,
    calls: [
      {
        name: 'Shop.unlock/2',
        steps: [
          { does: 'read', at: ['Repo.get'], where: '(t."id" = $1)' },
          { does: 'update', at: ['Repo.update'] },
        ],
      },
    ],
    orders: total,
    kinds: ['row-lock'],
    fixed: `
      def unlock(id, pin) do
        {:ok, result} =
          Repo.transaction(fn ->
            order = Repo.get!(lock(Order, "FOR NO KEY UPDATE"), id)

            if order.pin == pin do
              :ok
            else
              Repo.update!(Order.changeset(order, %{total: order.total + 1}))
              {:error, :wrong_pin}
            end
          end)

        result
      end`,
  },
  'a row that a `with` binds is reloaded there, and SQLite gets no row lock': {
    code: `
      def add(id, amount) do
        with {:ok, order} <- fetch(id),
             true <- order.total < 9 do
          Repo.update(Order.changeset(order, %{total: order.total + amount}))
        end
      end

      def fetch(id) do
        if order = Repo.get(Order, id), do: {:ok, order}, else: {:error, :not_found}
      end`,
    calls: [
      {
        name: 'Shop.add/2',
        steps: [
          { does: 'read', at: ['Repo.get', '<- fetch'], where: '(t."id" = $1)' },
          { does: 'update', at: ['Repo.update'] },
        ],
      },
    ],
    orders: total,
    adapter: 'ecto_sqlite3',
    kinds: ['row-lock'],
    fixed: `
      def add(id, amount) do
        atomically(fn ->
          with {:ok, order} <- fetch(id),
               order = reload_row!(order, [:total]),
               true <- order.total < 9 do
            Repo.update(Order.changeset(order, %{total: order.total + amount}))
          end
        end)
      end

      def fetch(id) do
        if order = Repo.get(Order, id), do: {:ok, order}, else: {:error, :not_found}
      end`,
  },
  'a limit on a row count locks the parent row, whose key is traced through the callers': {
    code: `
      def place(scope, attrs) do
        if open_orders(scope.user) >= 3,
          do: {:error, :too_many},
          else: %Order{user_id: scope.user.id} |> Order.changeset(attrs) |> Repo.insert()
      end

      defp open_orders(%User{id: id}),
        do: Repo.aggregate(from(o in Order, where: o.user_id == ^id), :count)`,
    calls: [
      {
        name: 'Shop.place/2',
        isRefusedSecond: true,
        steps: [
          { does: 'read', at: ['Repo.aggregate', 'if open_orders'], where: '(t."user_id" = $1)', isBlamed: true },
          { does: 'insert', at: ['Repo.insert'] },
        ],
      },
    ],
    orders: { twins: { columns: ['user_id'], earlier: [['user_id']] } },
    kinds: ['row-lock'],
    fixed: `
      def place(scope, attrs) do
        Repo.transact(fn ->
          # Concurrent calls wait for this lock, and then see what this one has written.
          Repo.get(lock(User, "FOR NO KEY UPDATE"), scope.user.id)

          if open_orders(scope.user) >= 3,
            do: {:error, :too_many},
            else: %Order{user_id: scope.user.id} |> Order.changeset(attrs) |> Repo.insert()
        end)
      end

      defp open_orders(%User{id: id}),
        do: Repo.aggregate(from(o in Order, where: o.user_id == ^id), :count)`,
  },
  'a get-or-create gets a unique index, made partial by its literal conditions': {
    code: `
      def cart(user_id) do
        Repo.get_by(Order, user_id: user_id, status: "cart") ||
          Repo.insert!(%Order{user_id: user_id, status: "cart"})
      end`,
    calls: [
      {
        name: 'Shop.cart/1',
        steps: [
          { does: 'read', at: ['Repo.get_by'], where: '((t."user_id" = $1) AND (t."status" = $2))', isBlamed: true },
          { does: 'insert', at: ['Repo.insert'] },
        ],
      },
    ],
    orders: twins,
    kinds: ['unique-index', 'row-lock'],
    fixed: `
      def cart(user_id) do
        Repo.get_by(Order, user_id: user_id, status: "cart") ||
          Repo.insert!(%Order{user_id: user_id, status: "cart"},
            on_conflict: {:replace, [:user_id]},
            conflict_target: {:unsafe_fragment, ~s|("user_id") WHERE "status" = 'cart'|},
            returning: true
          )
      end`,
  },
  'two rows are locked in a consistent order': {
    code: `
      def move(%Order{} = from, %Order{} = to, amount) do
        Repo.update!(Order.changeset(from, %{total: from.total - amount}))
        Repo.update!(Order.changeset(to, %{total: to.total + amount}))
        :ok
      end`,
    calls: [
      {
        name: 'Shop.move/3',
        steps: [
          readOfArgument('total'),
          { does: 'read', argument: { index: 1, fields: ['total'] } },
          { does: 'update', at: ['(from, '] },
          { does: 'update', at: ['(to, '] },
        ],
      },
    ],
    orders: total,
    kinds: ['row-lock'],
    fixed: `
      def move(%Order{} = from, %Order{} = to, amount) do
        holding_locks(fn ->
          # All calls lock these rows in the same order, or they would deadlock.
          Repo.all(
            from(o in Order,
              where: o.id in ^[from.id, to.id],
              order_by: o.id,
              lock: "FOR NO KEY UPDATE"
            )
          )

          from = lock_row!(from, [:total])
          to = lock_row!(to, [:total])
          Repo.update!(Order.changeset(from, %{total: from.total - amount}))
          Repo.update!(Order.changeset(to, %{total: to.total + amount}))
        end)

        :ok
      end`,
  },
  'a row destructured from a map argument is reloaded': {
    code: `
      def spend(%{user: user}, amount) do
        if user.total >= amount do
          user |> User.changeset(%{total: user.total - amount}) |> Repo.update()
        else
          {:error, :too_little}
        end
      end`,
    calls: [
      {
        name: 'Shop.spend/2',
        steps: [
          { ...readOfArgument('total'), table: 'users' },
          { does: 'update', table: 'users', at: ['Repo.update'] },
        ],
      },
    ],
    users: total,
    kinds: ['row-lock'],
    fixed: `
      def spend(%{user: user}, amount) do
        Repo.transact(fn ->
          user = lock_row!(user, [:total])

          if user.total >= amount do
            user |> User.changeset(%{total: user.total - amount}) |> Repo.update()
          else
            {:error, :too_little}
          end
        end)
      end`,
  },
  'new rows without a parent get an advisory lock': {
    code: `
      def number(year) do
        last = Repo.aggregate(where(Order, [o], o.year == ^year), :max, :number)
        Repo.insert(%Order{year: year, number: (last || 0) + 1})
      end`,
    calls: [
      {
        name: 'Shop.number/1',
        steps: [
          { does: 'read', at: ['Repo.aggregate'], where: '(t."year" = $1)', isBlamed: true },
          { does: 'insert', at: ['Repo.insert'] },
        ],
      },
    ],
    orders: { twins: { columns: ['year', 'number'], earlier: [['year']] } },
    kinds: ['row-lock'],
    fixed: `
      def number(year) do
        Repo.transact(fn ->
          # Concurrent calls wait for this lock, and then see what this one has written.
          Repo.query!("SELECT pg_advisory_xact_lock(hashtext($1))", ["orders:#{year}"])

          last = Repo.aggregate(where(Order, [o], o.year == ^year), :max, :number)
          Repo.insert(%Order{year: year, number: (last || 0) + 1})
        end)
      end`,
  },
  'a read in an Ecto.Multi needs no other transaction': {
    code: `
      def add(id, amount) do
        Ecto.Multi.new()
        |> Ecto.Multi.run(:order, fn repo, _ -> {:ok, repo.get!(Order, id)} end)
        |> Ecto.Multi.update(:added, &Order.changeset(&1.order, %{total: &1.order.total + amount}))
        |> Repo.transaction()
      end`,
    calls: [
      {
        name: 'Shop.add/2',
        steps: [
          { does: 'read', at: ['repo.get!', 'Repo.transaction'], where: '(t."id" = $1)', isInTransaction: true },
          { does: 'update', at: ['Repo.transaction'], isInTransaction: true },
        ],
      },
    ],
    orders: total,
    kinds: ['row-lock'],
    fixed: `
      def add(id, amount) do
        Ecto.Multi.new()
        |> Ecto.Multi.run(:order, fn repo, _ ->
          {:ok, repo.get!(lock(Order, "FOR NO KEY UPDATE"), id)}
        end)
        |> Ecto.Multi.update(:added, &Order.changeset(&1.order, %{total: &1.order.total + amount}))
        |> Repo.transaction()
      end`,
  },
  'writes that belong together become one transaction, without the broadcast': {
    code: `
      def pay(order, user) do
        {:ok, order} = Repo.update(Order.changeset(order, %{status: "paid"}))
        Repo.update!(User.changeset(user, %{status: "customer"}))
        Phoenix.PubSub.broadcast(Shop.PubSub, "orders", {:paid, order})
        {:ok, order}
      end`,
    calls: [
      {
        name: 'Shop.pay/2',
        steps: [
          { does: 'update', at: ['Repo.update('], isBlamed: true },
          { does: 'update', table: 'users', at: ['Repo.update!'], isBlamed: true },
        ],
      },
    ],
    isCrash: true,
    kinds: ['transaction'],
    fixed: `
      def pay(order, user) do
        result =
          Repo.transact(fn ->
            {:ok, order} = Repo.update(Order.changeset(order, %{status: "paid"}))
            Repo.update!(User.changeset(user, %{status: "customer"}))
            {:ok, order}
          end)

        with {:ok, order} <- result do
          Phoenix.PubSub.broadcast(Shop.PubSub, "orders", {:paid, order})
          {:ok, order}
        end
      end`,
  },
  'a `case` on the result of the write moves after the transaction': {
    code: `
      def add(%Order{} = order, amount) do
        changeset = Order.changeset(order, %{total: order.total + amount})

        case Repo.update(changeset) do
          {:ok, updated} ->
            Phoenix.PubSub.broadcast(Shop.PubSub, "orders", updated)
            {:ok, updated}

          error ->
            error
        end
      end`,
    calls: [{ name: 'Shop.add/2', steps: [readOfArgument('total'), { does: 'update', at: ['Repo.update'] }] }],
    orders: total,
    kinds: ['row-lock'],
    fixed: `
      def add(%Order{} = order, amount) do
        result =
          Repo.transact(fn ->
            order = lock_row!(order, [:total])
            changeset = Order.changeset(order, %{total: order.total + amount})

            Repo.update(changeset)
          end)

        case result do
          {:ok, updated} ->
            Phoenix.PubSub.broadcast(Shop.PubSub, "orders", updated)
            {:ok, updated}

          error ->
            error
        end
      end`,
  },
  'a private query takes the lock itself': {
    code: `
      def redeem(code) do
        case find(code) do
          nil ->
            {:error, :not_found}

          %Order{status: "open"} = order ->
            with {:ok, order} <- Repo.update(Order.changeset(order, %{status: "used"})) do
              Phoenix.PubSub.broadcast(Shop.PubSub, "orders", order)
              {:ok, order}
            end

          _ ->
            {:error, :used}
        end
      end

      defp find(code), do: Repo.get_by(Order, hash: :crypto.hash(:sha256, code))`,
    calls: [
      {
        name: 'Shop.redeem/1',
        steps: [
          { does: 'read', at: ['Repo.get_by', 'case find'], where: '(t."hash" = $1)' },
          { does: 'update', at: ['Repo.update'] },
        ],
      },
    ],
    orders: status,
    kinds: ['row-lock', 'conditional-update'],
    fixed: `
      def redeem(code) do
        result =
          Repo.transact(fn ->
            case find(code) do
              nil ->
                {:error, :not_found}

              %Order{status: "open"} = order ->
                with {:ok, order} <- Repo.update(Order.changeset(order, %{status: "used"})) do
                  {:ok, order}
                end

              _ ->
                {:error, :used}
            end
          end)

        with {:ok, order} <- result do
          Phoenix.PubSub.broadcast(Shop.PubSub, "orders", order)
          {:ok, order}
        end
      end

      defp find(code),
        do: Repo.get_by(lock(Order, "FOR NO KEY UPDATE"), hash: :crypto.hash(:sha256, code))`,
  },
  'a last pipeline stage that passes errors through moves from its branch to after the transaction': {
    code: `
      def join(%User{} = user, attrs) do
        if Repo.aggregate(where(Order, user_id: ^user.id), :count) >= 3 do
          {:error, :full}
        else
          %Order{user_id: user.id}
          |> Order.changeset(attrs)
          |> Repo.insert()
          |> announce(:joined)
        end
      end

      defp announce({:ok, order}, event) do
        Phoenix.PubSub.broadcast(Shop.PubSub, "orders", {event, order})
        {:ok, order}
      end

      defp announce(error, _event), do: error`,
    calls: [
      {
        name: 'Shop.join/2',
        steps: [
          { does: 'read', at: ['Repo.aggregate'], where: '(t."user_id" = $1)' },
          { does: 'insert', at: ['Repo.insert'] },
        ],
      },
    ],
    kinds: ['row-lock'],
    fixed: `
      def join(%User{} = user, attrs) do
        Repo.transact(fn ->
          # Concurrent calls wait for this lock, and then see what this one has written.
          Repo.get(lock(User, "FOR NO KEY UPDATE"), user.id)

          if Repo.aggregate(where(Order, user_id: ^user.id), :count) >= 3 do
            {:error, :full}
          else
            %Order{user_id: user.id}
            |> Order.changeset(attrs)
            |> Repo.insert()
          end
        end)
        |> announce(:joined)
      end

      defp announce({:ok, order}, event) do
        Phoenix.PubSub.broadcast(Shop.PubSub, "orders", {event, order})
        {:ok, order}
      end

      defp announce(error, _event), do: error`,
  },
};

for (const [title, { kinds, fixed, ...race }] of Object.entries(cases)) {
  test(title, () => {
    const candidates = candidatesIn(race);
    assert.deepEqual(
      candidates.map(({ kind }) => kind),
      kinds,
    );
    assert.equal(candidates[0] && functionsOf(candidates[0]), dedent(fixed).trim());
  });
}

const duplicateCheckRace: Race = {
  code: `
      def open(user, attrs) do
        if Repo.exists?(from o in Order, where: o.user_id == ^user.id and o.status == "open") do
          {:error, :exists}
        else
          Repo.insert(Order.changeset(%Order{user_id: user.id}, attrs))
        end
      end`,
  calls: [
    {
      name: 'Shop.open/2',
      isRefusedSecond: true,
      steps: [
        { does: 'read', at: ['Repo.exists'], where: `((t."user_id" = $1) AND (t."status" = 'open')) LIMIT 1`, isBlamed: true },
        { does: 'insert', at: ['Repo.insert'] },
      ],
    },
  ],
  orders: twins,
};

test('a check that rejects duplicates gets a changeset constraint, a new last migration and a caveat on existing rows', () => {
  const [index] = candidatesIn(duplicateCheckRace);
  const [schema, migration] = index?.files ?? [];
  assert.match(schema?.after ?? '', /\n {4}\|> unique_constraint\(:user_id, name: :orders_user_id_unique_index\)\n/);
  assert.equal(migration?.path, 'priv/repo/migrations/20990101000001_add_orders_user_id_unique_index.exs');
  assert.equal(migration?.before, undefined);
  assert.match(
    migration?.after ?? '',
    /^defmodule Shop\.Repo\.Migrations\.AddOrders[\s\S]*\[:user_id\][\s\S]*where: ~s\|"status" = 'open'\|/,
  );
  assert.match(index?.caveats[0] ?? '', /^Existing duplicates in `orders` will stop the migration/);
});

test('an existing row with the same key rules out the unique index', () => {
  const orders = { twins: { ...twins.twins, earlier: [['user_id', 'status']] } };
  assert.deepEqual(
    candidatesIn({ ...duplicateCheckRace, orders }).map(({ kind }) => kind),
    ['row-lock'],
  );
});

test("the conditional update ranks first if a lock would run a helper's broadcast before the commit", () => {
  const [first, second] = candidatesIn({
    code: `
      def cancel(%Order{status: "open"} = order), do: set(order, "cancelled")

      defp set(order, status) do
        order
        |> Order.changeset(%{status: status})
        |> Repo.update()
        |> tap(&Phoenix.PubSub.broadcast(Shop.PubSub, "orders", &1))
      end`,
    calls: [{ name: 'Shop.cancel/1', steps: [readOfArgument('status'), { does: 'update', at: ['Repo.update'] }] }],
    orders: status,
  });
  assert.match(first ? functionsOf(first) : '', /\|> if_unchanged\(:status\)\n {2}\|> Repo\.update\(stale_error_field: :status\)\n/);
  assert.match(second?.caveats[0] ?? '', /in `Shop\.cancel\/1` now runs before the commit/);
});

test('a broadcast of a result that may be an error stays inside the transaction, with a caveat', () => {
  const [lock] = candidatesIn({
    code: `
      def join(%User{} = user, attrs) do
        count = Repo.aggregate(where(Order, user_id: ^user.id), :count)

        cond do
          count >= 3 ->
            {:error, :full}

          true ->
            result = %Order{user_id: user.id} |> Order.changeset(attrs) |> Repo.insert()
            Phoenix.PubSub.broadcast(Shop.PubSub, "orders", result)
            result
        end
      rescue
        _ -> {:error, :oops}
      end`,
    calls: [
      {
        name: 'Shop.join/2',
        steps: [
          { does: 'read', at: ['Repo.aggregate'], where: '(t."user_id" = $1)' },
          { does: 'insert', at: ['Repo.insert'] },
        ],
      },
    ],
  });
  assert.match(lock ? functionsOf(lock) : '', /broadcast\(.*\)\n +result\n +end\n +end\)\nrescue/);
  assert.match(lock?.caveats[0] ?? '', /now runs before the commit/);
});

test('a module without Ecto.Query gets one import for all that the edit needs', () => {
  const race = cases['two rows are locked in a consistent order'] ?? assert.fail();
  const [lock] = candidatesIn({ ...race, directive: 'require Logger' });
  assert.deepEqual(lock?.files[0]?.after.match(/import .*/g), ['import Ecto.Query, only: [from: 2, lock: 2]']);
});

test('a fix preserves CRLF line endings', () => {
  for (const race of Object.values(cases).slice(0, 5)) {
    const [plain, windows] = ['\n', '\r\n'].map((lineEnd) => candidatesIn({ ...race, lineEnd })[0]?.files[0]?.after);
    assert.equal(windows, plain?.replaceAll('\n', '\r\n'));
  }
});

test('conditionsOf splits a WHERE clause at AND and classifies each condition', () => {
  const source = `FROM "seats" AS s0 INNER JOIN "public"."rooms" AS r1 ON r1."id" = s0."room_id"
    WHERE ((s0."user_id" = ANY($1)) AND (r1."name" = $2::text)) AND (s0."left_at" IS NULL) AND (NOT (s0."paid"))
    AND (s0."state" IN ('a AND b','c')) AND ((s0."row" = $3) OR (s0."row" = $4)) AND (s0."at" > $5) ORDER BY s0."id"`;
  assert.deepEqual(conditionsOf(source), [
    { test: 'list', table: 'seats', column: 'user_id' },
    { test: 'parameter', table: 'rooms', column: 'name' },
    { test: 'constant', table: 'seats', column: 'left_at', sql: '"left_at" IS NULL' },
    { test: 'constant', table: 'seats', column: 'paid', sql: 'NOT ("paid")' },
    { test: 'constant', table: 'seats', column: 'state', sql: `"state" IN ('a AND b', 'c')` },
    { test: 'other' },
    { test: 'other', table: 'seats', column: 'at' },
  ]);
});

test('a race on a preloaded row is not fixed by locking the query or key of the main row', () => {
  const at = ['Repo.get!'];
  const candidates = candidatesIn({
    code: `
      def charge(id) do
        order = Repo.get!(Order, id) |> Repo.preload(:user)
        Repo.update(Ecto.Changeset.change(order.user, status: order.user.status <> "!"))
      end`,
    calls: [
      {
        name: 'Shop.charge/1',
        steps: [
          { does: 'read', at, where: 't."id" = $1' },
          { does: 'read', table: 'users', at, where: 't."id" = $1', isBlamed: true },
          { does: 'update', table: 'users', at: ['Repo.update'] },
        ],
      },
    ],
    users: status,
  });
  assert.notEqual(candidates.length, 0);
  for (const candidate of candidates) assert.doesNotMatch(functionsOf(candidate), /lock\([\w.]+, "FOR NO KEY UPDATE"\), id\)/);
});

test('fixes for Ecto 2 use no Ecto 3 features', () => {
  for (const race of Object.values(cases).filter(({ kinds }) => kinds.some((kind) => kind !== 'row-lock'))) {
    for (const { files } of candidatesIn({ ...race, ecto: '2.2' }))
      assert.doesNotMatch(files.map(({ after }) => after).join(), /:replace|stale_error_field|Repo\.transact\(/);
  }
});

test('a changeset that moves a row into a partial index gets its constraint, and one that moves it out does not', () => {
  const [index] = candidatesIn(cases['a get-or-create gets a unique index, made partial by its literal conditions'] ?? assert.fail());
  const schema = index?.files.find((file) => file.path === 'lib/shop/order.ex')?.after ?? '';
  assert.match(schema, /unique_constraint\(change\(row, status: "cart"\)/);
  assert.match(schema, /do: change\(row, status: "paid"\)\n/);
});

test('a query whose results are compared in Elixir gets no unique index', () => {
  const code = `
      def add(user_id, status) do
        known = Order |> where(user_id: ^user_id) |> select([o], o.status) |> Repo.all()
        unless status in known, do: Repo.insert!(%Order{user_id: user_id, status: status})
      end`;
  const steps = [
    { does: 'read', at: ['Repo.all'], where: 't."user_id" = $1', isBlamed: true },
    { does: 'insert', at: ['Repo.insert'] },
  ] as const;
  const candidates = candidatesIn({ code, calls: [{ name: 'Shop.add/2', steps }], orders: twins });
  assert.deepEqual([...new Set(candidates.map(({ kind }) => kind))], ['row-lock']);
});
