/** Tests which code a candidate's new transaction encloses, and when that prevents the candidate from being proven. */
import assert from 'node:assert/strict';
import test from 'node:test';
import { withProbes } from '../../../../../cli/src/race/fix/enclosure';
import { enclosedRisksOf } from '../../../../../core/race-fixes/enclosed';
import { timeoutCaveats, withholdReasonOf } from '../../../../../lab/race/proof/doubts';
import { buildRaceFixture, path } from '../../../../support/race-fixes';

const inTransaction = (body: string) => `Repo.transaction(fn ->\n${body}\nend)`;

function enclosure(body: string, others = '', { after = inTransaction(body), adapter = 'postgrex' } = {}) {
  const sceneOf = (code: string) =>
    buildRaceFixture({ code: `def f(x) do\n${code}\nend\ndef g, do: Repo.all(Order)\n${others}`, calls: [], adapter }).scene;
  const former = sceneOf(body);
  return withProbes(
    enclosedRisksOf(former, [{ path, before: '', after: '' }], sceneOf(after)),
    'p',
    () => former.project.textOf(path) ?? '',
  );
}

const probeNames = (...given: Parameters<typeof enclosure>) =>
  enclosure(...given)
    .probes.map(({ name }) => name)
    .sort()
    .join(' ');

test('each enclosed call that leads to a write or a wait gets a coverage probe, but reads and computations do not', () => {
  assert.equal(probeNames('if x, do: Map.update(x, :a, 1, & &1), else: x.__schema__(g())'), '');
  assert.equal(probeNames('if x, do: Repo.insert!(x), else: Repo.insert!(x)'), 'Repo.insert! Repo.insert!');
  assert.equal(
    probeNames('if x, do: Shop.Log.add(x)', 'defmodule Log do\ndef add(x), do: x && add(Oban.insert!(x))\nend'),
    'Oban.insert! Shop.Log.add add',
  );
  assert.equal(probeNames('h(:a)', 'def h(:a), do: Process.sleep(1)\ndef h(:b), do: Repo.delete_all(Order)'), 'Process.sleep h');
  assert.equal(probeNames('GenServer.call(x, :a)', 'def handle_call(:a, _, s), do: s && Repo.insert!(s)'), 'GenServer.call Repo.insert!');
  for (const wait of [
    'Task.await(x)',
    'Req.get!(x)',
    'x.run(1)',
    'x.(1)',
    'receive do: (_ -> 1)',
    'receive do\n_ -> 1\nend',
    'System.cmd(x, [])',
  ])
    assert.match(timeoutCaveats(enclosure(wait)).join(), /shop\.ex:6 .*15 s/, wait);
  assert.deepEqual(timeoutCaveats(enclosure('Repo.update(x)')), []);
});

test('a fix that adds a lock to an existing transaction gets coverage probes on blocking calls, but not on writes', () => {
  const body = inTransaction('Repo.one(Order)\nif x, do: Repo.insert!(x), else: Task.await(x)');
  assert.equal(probeNames(body, '', { after: body.replace('(Order)', '(lock(Order, "FOR UPDATE"))') }), 'Task.await');
});

test('probes nest in a pipeline, and one that did not run is reported at its original line', () => {
  const found = enclosure('x\n|> Repo.insert!()\n|> Repo.update!()');
  assert.match(found.texts.get(path) ?? '', /"p-0", \([\w.]+\("p-1", \(x\s+\|> Repo.insert!\(\)\)\)\s+\|> Repo.update!\(\)\)\)/);
  assert.match(withholdReasonOf(found, new Set(['p-1']))?.reason ?? '', /`Repo.update!` at lib\/shop.ex:8/);
  assert.equal(withholdReasonOf(found, new Set(['p-0', 'p-1'])), undefined);
});

test('a fix is withheld if code in its transaction continues after a failed write, but not if it returns the error', () => {
  const helper = 'def add(x), do: x |> unique_constraint(:name) |> Repo.insert()';
  const handling = (clause: string, write = 'add(x)') => `case ${write} do\n{:ok, _} = ok -> ok\n${clause}\nend`;
  const goingOn = [
    ...['{:error, _} -> 0', '_ -> x', '{:error, _} -> {:error, g()}'].map((clause) => handling(clause)),
    'Enum.each(x, &add(&1))',
    'Enum.map(x, &add/1)',
    'for y <- x, do: add(y)',
    'if x, do: add(x)\n:ok',
    'match?({:ok, _}, add(x))',
    'try do\nRepo.insert!(x)\nrescue\n_ -> nil\nend',
    'x |> add() |> bonus()',
  ];
  const bonus = '\ndef bonus({:ok, _}), do: 1\ndef bonus({:error, _}), do: 0\ndef tell({:ok, x}), do: {:ok, x}\ndef tell(error), do: error';
  for (const body of goingOn) assert.equal(withholdReasonOf(enclosure(body, helper + bonus), new Set())?.because, 'handled-failure', body);
  const ending = [
    ...['error -> error', '{:error, _} = e -> e', '{:error, _} -> {:error, :taken}', '{:error, e} -> Repo.rollback(e)'].map((clause) =>
      handling(clause),
    ),
    handling('_ -> 0', 'Repo.insert(x, mode: :savepoint)'),
    handling('_ -> 0', 'Repo.update(change(x, a: 1))'),
    'with {:ok, y} <- add(x), do: add(y)',
    '{:ok, _} = add(x)\n:ok',
    'x |> add() |> tell()',
  ];
  for (const body of ending) assert.deepEqual(enclosure(body, helper + bonus).aborting, [], body);
  assert.deepEqual(enclosure(handling('_ -> 0'), helper, { adapter: 'ecto_sqlite3' }).aborting, []);
});

test("another write's constraint does not make a write fail, but its own or an unknown one does", () => {
  const helpers = `def guarded(x), do: Ecto.Changeset.foreign_key_constraint(x, :user_id)
    def drop(%Order{} = order), do: Repo.delete(order)
    def drop_changeset(%Ecto.Changeset{} = order), do: Repo.delete(order)
    defdelegate delegated(x), to: Elsewhere
    defmodule Drafts.Repo do
      def get(x), do: Shop.guarded(x)
    end`;
  const aborts = (write: string) => enclosure(`row = Repo.get(Order, x)\n${write}\nRepo.insert!(guarded(x))`, helpers).aborting.length > 0;
  const raising = [
    'Repo.delete(row)',
    'drop(x)',
    'for y <- g(), do: Repo.delete(y)',
    'Repo.delete(if x, do: Enum.find(g(), &(&1.id == x)), else: hd(g()))',
    'Repo.insert(%Order{user_id: row.user_id})',
    'Repo.update(Ecto.Changeset.change(row, total: row.total + 1))',
  ];
  const returning = [
    'Repo.delete(x)',
    'drop_changeset(x)',
    'Repo.delete(delegated(x))',
    'Repo.delete(Shop.Drafts.Repo.get(x))',
    'Repo.delete(Elsewhere.Repo.get(x))',
    'Elsewhere.Repo.delete(row)',
    'Repo.delete(row, stale_error_field: :id)',
    'Enum.reduce(g(), x, fn _, y ->\nRepo.delete(y)\ny\nend)',
    'Repo.delete(guarded(row))',
    'Repo.delete(row || x)',
    'Repo.delete(Enum.find(g(), x, & &1.open))',
    'for y <- Enum.map(g(), &guarded/1), do: Repo.delete(y)',
    'Repo.insert(%Order{user: guarded(x)})',
    'Repo.update(Ecto.Changeset.change(row, user: x))',
    'try do\nRepo.delete(row)\nrescue\n_ -> nil\nend',
  ];
  assert.deepEqual([...raising, ...returning].filter(aborts), returning);
});

test('a new transaction is harmful if a raise, throw or exit would roll back an earlier write', () => {
  const helpers = 'def log(x), do: Repo.insert!(x)\ndef check(x), do: x || throw(:no)';
  const undone = ['if x, do: raise("no")', 'x || exit(:no)', 'check(x)', 'true = x.ok'].map((end) => `log(x)\n${end}`);
  for (const body of [...undone, 'for y <- x, do: log(check(y))'])
    assert.equal(withholdReasonOf(enclosure(body, helpers), new Set())?.because, 'harm', body);
  const failing = 'case Repo.insert(x) do\n{:ok, y} -> y\n{:error, _} -> raise "no"\nend';
  for (const body of ['check(x)\nlog(x)', 'if x, do: log(x), else: raise("no")', failing])
    assert.deepEqual(enclosure(body, helpers).undoing, [], body);
});

test("a project's function has the same risks whether or not its module is named like a repo", () => {
  const functions = `def add(x), do: x |> unique_constraint(:name) |> Repo.insert()
    def ensure(x), do: with({:error, _} <- add(x), do: Repo.all(Order))
    def check(x), do: x || raise("no")
    def fetch(x), do: Req.get!(x)
    def list, do: Repo.all(Order)`;
  for (const name of ['Users', 'UserRepo']) {
    const riskOf = (body: string) => withholdReasonOf(enclosure(body, `defmodule ${name} do\n${functions}\nend`), new Set())?.because;
    const bodies = ['M.add(x)\n:ok', 'M.ensure(x)', 'Repo.insert!(x)\nM.check(x)', 'M.fetch(x)', 'M.list()'];
    assert.deepEqual(
      bodies.map((body) => riskOf(body.replace('M', `Shop.${name}`))),
      ['handled-failure', 'handled-failure', 'harm', 'not-run', undefined],
      name,
    );
  }
});

test("a repo's override is still a write, and its own `transact` is no wait", () => {
  const repo = 'defmodule OwnRepo do\ndef insert(x), do: super(x)\ndef transact(fun), do: transaction(fn -> fun.() end)\nend';
  assert.equal(withholdReasonOf(enclosure('Shop.OwnRepo.insert(x)\n:ok', repo), new Set())?.because, 'handled-failure');
  assert.equal(probeNames('g()', repo, { after: 'Shop.OwnRepo.transact(fn -> g() end)' }), '');
});
