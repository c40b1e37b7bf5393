/** Tests what a `race --fix` edit must preserve: error handling, other callers of a function, and calls that do not race. */
import assert from 'node:assert/strict';
import test from 'node:test';
import { candidatesIn, functionsOf, type Race, type StepSpec } from '../../../support/race-fixes';

const total = { changed: { total: 'number' } } as const;
const bestCandidate = (race: Race) => candidatesIn(race)[0] ?? assert.fail('no candidate');
const read = (where: string, ...at: string[]): StepSpec => ({ does: 'read', at, where, isBlamed: true });

const addAmountRace = (body: string, more = ''): Race => ({
  code: `
      def add(id, amount) do
        order = Repo.get!(Order, id)
        ${body}
      end

      ${more}`,
  calls: [{ name: 'Shop.add/2', steps: [read('t."id" = $1', 'Repo.get!'), { does: 'update', at: ['Repo.update'] }] }],
  orders: total,
});
const update = 'Repo.update(Order.changeset(order, %{total: order.total + amount}))';

test('if an indirect caller has a transaction, the fix joins it so that an error does not roll it back', () => {
  assert.match(functionsOf(bestCandidate(addAmountRace(update, 'def tip(id), do: add(id, 1)'))), /Repo\.transact\(fn/);
  for (const caller of [
    'Repo.transaction(fn -> tip(id) end)',
    'Ecto.Multi.run(Ecto.Multi.new(), :tip, fn _, _ -> tip(id) end)',
    'locked(fn -> tip(id) end)',
  ]) {
    const more = ['def tip(id), do: add(id, 1)', `def close(id), do: ${caller}`, 'def locked(fun), do: Repo.transaction(fun)'];
    const after = bestCandidate(addAmountRace(update, more.join('\n      '))).files[0]?.after ?? '';
    assert.match(after, /do\n {4}within_transaction\(fn ->/, caller);
    assert.match(after, /defp within_transaction\(fun\) do\n {4}if Repo\.in_transaction\?\(\) do\n {6}fun\.\(\)\n {4}else/);
  }
});

test('an error that leaves nothing to undo is returned without a rollback', () => {
  const body = `if order.total > 9, do: {:error, :full}, else: {:ok, ${update.replace('update', 'update!')}}`;
  assert.match(functionsOf(bestCandidate(addAmountRace(body))), /\{:ok, result\} =\n +Repo\.transaction\(fn/);
});

test('a write whose failure is ignored is never wrapped in a transaction', () => {
  const log = 'Repo.insert(User.changeset(%User{}, %{}))';
  for (const statement of [log, `_ = ${log}`]) assert.deepEqual(candidatesIn(addAmountRace(`${statement}\n        ${update}`)), []);
  assert.equal(candidatesIn(addAmountRace(`{:ok, _} = ${log}\n        ${update}`)).length, 1);
});

const countThenInsertCalls = (...before: StepSpec[]): Race['calls'] => [
  {
    name: 'Shop.place/1',
    steps: [
      ...before,
      { ...read('t."user_id" = $1', 'Repo.aggregate'), isInTransaction: true },
      { does: 'insert', at: ['Repo.insert'], isInTransaction: true },
    ],
  },
];

test('a lock inside an existing transaction adds no second transaction', () => {
  const code = `
      def place(id) do
        model = Repo.get!(Order, id)

        if model.status == "open" do
          Repo.transaction(fn ->
            user_id = model.user_id
            count = Repo.aggregate(where(Order, user_id: ^user_id), :count)
            Repo.insert!(%Order{user_id: user_id, number: count})
          end)
        end
      end`;
  const locks = candidatesIn({ code, calls: countThenInsertCalls({ does: 'read', at: ['Repo.get!'], where: 't."id" = $1' }) })
    .map(functionsOf)
    .filter((fixed) => fixed.includes('lock(Shop.User'));
  assert.deepEqual(new Set(locks.map((fixed) => fixed.match(/Repo\.transact|atomically/g)?.length)), new Set([1]));
});

test('a lock key gets a correctly indented nil check, unless its branch already checks it', () => {
  const first: StepSpec = { does: 'read', at: ['Repo.one'], isInTransaction: true };
  const lockUnder = (condition: string) => {
    const code = `
      def place(attrs) do
        Repo.transaction(fn ->
          Repo.one(Order)

          cond do
            ${condition} ->
              identifier_of_the_user = attrs["user_id"]
              count = Repo.aggregate(where(Order, user_id: ^identifier_of_the_user), :count)
              Repo.insert!(%Order{user_id: identifier_of_the_user, number: count})
          end
        end)
      end`;
    return functionsOf(bestCandidate({ code, calls: countThenInsertCalls(first) }));
  };
  assert.match(lockUnder('attrs["place"]'), /\n {8}if identifier_of_the_user do\n {10}Repo\.get\(lock\(Shop\.User.*\n {8}end\n/);
  assert.match(lockUnder('attrs["user_id"]'), /written\.\n {8}Repo\.get\(lock\(Shop\.User/);
});

const getOrCreateRace = (create: string): Race => ({
  code: `
      def cart(user_id) do
        Repo.get_by(Order, user_id: user_id) || create(%{user_id: user_id})
      end

      ${create} create(attrs) do
        %Order{} |> Order.changeset(attrs) |> Repo.insert()
      end`,
  calls: [{ name: 'Shop.cart/1', steps: [read('t."user_id" = $1', 'Repo.get_by'), { does: 'insert', at: ['Repo.insert'] }] }],
  orders: { twins: { columns: ['user_id'], earlier: [] } },
});

test('only the get-or-create caller gets `on_conflict`, and the changesets get a unique constraint', () => {
  const index = bestCandidate(getOrCreateRace('def'));
  assert.match(
    functionsOf(index),
    /create\(%\{user_id: user_id\},\s+on_conflict: .*\bdef create\(attrs, opts \\\\ \[\]\).*Repo\.insert\(opts\)/s,
  );
  const schema = index.files.find(({ path }) => path === 'lib/shop/order.ex')?.after ?? '';
  assert.match(schema, /\[:status\]\)\n +\|> unique_constraint\(:user_id, name: :orders_user_id_unique_index\)\n/);
  assert.match(schema, /unique_constraint\(cast\(row, attrs, \[:user_id\]\), :user_id,\s+name:/);
  assert.match(functionsOf(bestCandidate(getOrCreateRace('defp'))), /defp create\(attrs\).*Repo\.insert\(\s*on_conflict/s);
});

test('a call that has inserted a child row gets a lock that does not conflict with its foreign key', () => {
  const code = `
      def charge(id, amount) do
        Repo.transaction(fn ->
          Repo.insert!(%Order{user_id: id})
          user = Repo.get!(User, id)
          Repo.update(User.changeset(user, %{total: user.total - amount}))
        end)
      end`;
  const steps: StepSpec[] = [
    { does: 'insert', at: ['Repo.insert'] },
    { ...read('t."id" = $1', 'Repo.get!'), table: 'users' },
    { does: 'update', table: 'users', at: ['Repo.update'] },
  ];
  const calls = [{ name: 'Shop.charge/2', steps: steps.map((step) => ({ ...step, isInTransaction: true })) }];
  assert.deepEqual(
    candidatesIn({ code, calls, users: total }).map(({ title }) => title),
    ['Lock the `users` row with FOR NO KEY UPDATE in `Shop.charge/2`'],
  );
});

test('no advisory lock is taken without a key', () => {
  const code = `
      def number do
        last = Repo.aggregate(Order, :max, :number)
        Repo.insert(%Order{number: last + 1})
      end`;
  const steps: StepSpec[] = [
    { does: 'read', at: ['Repo.aggregate'], isBlamed: true },
    { does: 'insert', at: ['Repo.insert'] },
  ];
  assert.deepEqual(candidatesIn({ code, calls: [{ name: 'Shop.number/0', steps }] }), []);
});

test('the first candidate adds no lock to a call that only inserts a child, whose foreign key locks the parent', () => {
  const code = `
      def place(id) do
        user = Repo.get!(User, id)
        Repo.insert(%Order{user_id: user.id})
      end

      def remove(%User{} = user) do
        if Repo.exists?(where(Order, user_id: ^user.id)), do: {:error, :busy}, else: Repo.delete(user)
      end`;
  const calls: Race['calls'] = [
    {
      name: 'Shop.place/1',
      steps: [
        { does: 'read', table: 'users', at: ['Repo.get!'], where: 't."id" = $1' },
        { does: 'insert', at: ['Repo.insert'] },
      ],
    },
    { name: 'Shop.remove/1', steps: [read('t."user_id" = $1', 'Repo.exists?'), { does: 'delete', table: 'users', at: ['Repo.delete'] }] },
  ];
  assert.deepEqual(
    candidatesIn({ code, calls })
      .slice(0, 2)
      .map(({ title }) => title.replace(/.* with /, '')),
    ['FOR UPDATE in `Shop.remove/1`', 'FOR UPDATE in `Shop.place/1` and `Shop.remove/1`'],
  );
});

test('a shared query gets the lock if only writers use it, but not if a reader does', () => {
  const fixedWith = (more: string) => {
    const code = `
      def add(id, amount) do
        Repo.transaction(fn ->
          order = fetch!(id)
          ${update}
        end)
      end

      def clear(id) do
        Repo.transaction(fn -> id |> fetch!() |> Order.changeset(%{total: 0}) |> Repo.update!() end)
      end

      def fetch!(id), do: Repo.get!(Order, id)
      ${more}`;
    const steps: StepSpec[] = [read('t."id" = $1', 'Repo.get!', '= fetch!'), { does: 'update', at: ['Repo.update'] }];
    return functionsOf(bestCandidate({ code, calls: [{ name: 'Shop.add/2', steps }], orders: total })).match(/\w.*lock.*/g);
  };
  assert.deepEqual(fixedWith(''), ['def fetch!(id), do: Repo.get!(lock(Order, "FOR NO KEY UPDATE"), id)']);
  assert.deepEqual(fixedWith('def total(id), do: fetch!(id).total'), ['order = lock_row!(order, [:total])']);
});

test('the lock goes on the preloaded row, not on the row it was preloaded from', () => {
  const code = `
      def charge(id) do
        Repo.transaction(fn ->
          order = Repo.get!(Order, id) |> Repo.preload(:user)
          user = order.user
          total = user.total - 1
          Repo.update!(User.changeset(user, %{total: total}))
        end)
      end`;
  const steps: StepSpec[] = [
    { does: 'read', at: ['Repo.get!'], where: 't."id" = $1' },
    { ...read('t."id" = $1', 'Repo.get!'), table: 'users' },
    { does: 'update', table: 'users', at: ['Repo.update'] },
  ];
  const fixed = functionsOf(bestCandidate({ code, calls: [{ name: 'Shop.charge/1', steps }], users: total }));
  assert.deepEqual(fixed.match(/\w.*lock.*/g), ['user = lock_row!(user, [:total])']);
});

test('a call that already takes the lock does not get it again', () => {
  const code = `
      def place(id) do
        Repo.transaction(fn -> Repo.insert!(%Order{user_id: id, number: count(id)}) end)
      end

      def first(id) do
        unless Repo.exists?(where(Order, user_id: ^id)), do: Repo.insert(%Order{user_id: id})
      end

      def count(id) do
        Repo.get(lock(User, "FOR NO KEY UPDATE"), id)
        Repo.aggregate(where(Order, user_id: ^id), :count)
      end`;
  const counted: StepSpec = { ...read('t."user_id" = $1', 'Repo.aggregate', 'Repo.insert!'), isInTransaction: true };
  const calls: Race['calls'] = [
    { name: 'Shop.place/1', steps: [counted, { does: 'insert', at: ['Repo.insert!'], isInTransaction: true }] },
    { name: 'Shop.first/1', steps: [read('t."user_id" = $1', 'Repo.exists?'), { does: 'insert', at: ['Repo.insert('] }] },
  ];
  assert.equal(bestCandidate({ code, calls }).title, 'Lock the `users` row with FOR NO KEY UPDATE in `Shop.first/1`');
});

test('a row is not reloaded if a caller has modified a column in conflict in memory', () => {
  const steps: StepSpec[] = [
    { does: 'read', argument: { index: 0, fields: ['total'] }, isBlamed: true },
    { does: 'update', at: ['Repo.update'] },
  ];
  for (const head of ['%Order{} = order', '%Order{status: "open"} = order']) {
    const reloads = (passed: string): boolean => {
      const code = `
        def tip(order), do: add(${passed}, 1)

        def add(${head}, amount) do
          ${update}
        end`;
      const candidates = candidatesIn({ code, calls: [{ name: 'Shop.add/2', steps }], orders: total });
      return candidates.some(({ files }) => files[0]?.after.includes('lock_row!(order, [:total])'));
    };
    assert.deepEqual(['order', '%{order | fee: 0}', '%{order | total: 0}'].map(reloads), [true, true, false], head);
  }
});

test('a lock keeps a write if anything after it can raise or refuse', () => {
  const helper = 'def check(order), do: Repo.get!(User, order.user_id)';
  for (const body of [
    `{:ok, check(${update})}`,
    `with {:ok, new} <- ${update}, do: check(new)`,
    `with {:ok, new} <- ${update}, do: 1 / new.total`,
    `with {:ok, _} <- ${update}, do: {:error, :wrong}`,
    `Repo.insert!(%User{})\n        ${update}`,
  ]) {
    const lock = bestCandidate(addAmountRace(body, helper));
    assert.match(functionsOf(lock), /holding_locks\(fn/, body);
    assert.match(lock.caveats.join(), /a database error still rolls/);
  }
});

test('no lock is offered around a write and a later transaction, whose rollback would undo it', () => {
  assert.deepEqual(
    candidatesIn(addAmountRace(`with {:ok, _} <- ${update}, do: pay()`, 'def pay, do: Repo.transaction(fn -> Repo.rollback(:no) end)')),
    [],
  );
});

test('a lock across slow work is not applied', () => {
  for (const slow of ['Bcrypt.verify_pass(x, x)', ':crypto.pbkdf2_hmac(:sha256, x, x, 9, 9)', 'Req.get!(x)', 'Process.sleep(x)'])
    assert.match(bestCandidate(addAmountRace(`if ok?(order), do: ${update}`, `def ok?(x), do: ${slow}`)).harm ?? '', /is slow/, slow);
});

test('a second race on a reloaded row adds its field to the reload', () => {
  const code = `
      def add(%Order{} = order, amount) do
        Repo.transaction(fn ->
          order = lock_row!(order, [:status])
          ${update}
        end)
      end

      defp lock_row!(row, fields) do
        current = Repo.get!(lock(Order, "FOR NO KEY UPDATE"), row.id)
        Map.merge(row, Map.take(current, fields))
      end`;
  const steps: StepSpec[] = [
    { does: 'read', argument: { index: 0, fields: ['total'] } },
    { does: 'update', at: ['Repo.update'] },
  ];
  const fixed = functionsOf(bestCandidate({ code, calls: [{ name: 'Shop.add/2', steps }], orders: total }));
  assert.deepEqual(fixed.match(/= lock_row.*/g), ['= lock_row!(order, [:status, :total])']);
});

test('a tail call to a module that forwards to the Repo is found, although it leaves no frame', () => {
  const forwarded = ['get!(query, id)', 'update(changeset)'].map((head) => `defdelegate ${head}, to: Shop.Primary`).join('\n');
  const files = {
    'lib/shop/repo.ex': `defmodule Shop.Repo do\n${forwarded}\nend\ndefmodule Shop.Primary do\nuse Ecto.Repo, otp_app: :shop\nend`,
  };
  const calls: Race['calls'] = [{ name: 'Shop.add/2', steps: [read('t."id" = $1', 'Repo.get!'), { does: 'update' }] }];
  assert.match(
    functionsOf(bestCandidate({ ...addAmountRace(update), calls, files })),
    /Shop\.Primary\.transact\(fn ->\s+order = Repo\.get!\(lock/,
  );
});

test('the subject of a `case` loses its alignment when it moves into the transaction', () => {
  const body = `case order
             |> Order.changeset(%{total: order.total + amount})
             |> Repo.update() do
          result -> Phoenix.PubSub.broadcast(Shop.PubSub, "orders", result)
        end`;
  assert.match(functionsOf(bestCandidate(addAmountRace(body))), /\n( +)order\n\1\|> Order/);
});
