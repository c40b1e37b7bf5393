/** A guard suppresses a race finding only if it covers both the read and the write, and the suppressed finding points at the guard. */

import assert from 'node:assert/strict';
import test from 'node:test';
import { createExtractor } from '../../../../../core/elixir/extract';
import { lint } from '../../../../../core/lint/linter';
import { rules } from '../../../../../core/rules';
import { parsedProject } from '../../../../support/project';

const extract = await createExtractor();
const raceRules = rules.filter(({ id }) => /read-modify-write|check-then|get-then-put/.test(id));

const account = 'defmodule Account do\n  use Ecto.Schema\n  schema "accounts" do\n    belongs_to :owner, Owner\n  end\nend';

/** `reported`, or the code of the guard that `--why` points at. */
function verdictOn(code: string): string {
  const file = extract('lib/shop.ex', `defmodule Shop do\n  import Ecto.Query\n  import Ecto.Changeset\n${code}\nend\n${account}`);
  const context = { rpcWrappers: [], project: parsedProject({ facts: [file] }) };
  const { findings, settled, failures } = lint(file, { rules: raceRules, context, levelOf: ({ severity }) => severity });
  assert.deepEqual(failures, []);
  return [
    ...findings.map(() => 'reported'),
    ...settled.map(({ by }) => file.text.slice(by.place?.range.start, by.place?.range.end)),
  ].join();
}

const read = 'a = Repo.get!(Account, id)';
const changed = 'change(a, balance: a.balance - 1)';
const write = `Repo.update!(${changed})`;
const lockRow = 'Repo.one!(from(o in Owner, where: o.id == ^id, lock: "FOR UPDATE"))';
const inTransaction = (...steps: string[]) => `Repo.transaction(fn -> ${steps.join('; ')} end)`;
const pay = (...steps: string[]) => `def pay(id) do\n${steps.join('\n')}\nend\n`;
const multi = (query: string) =>
  pay(`Ecto.Multi.new() |> Ecto.Multi.one(:a, ${query}) |> Ecto.Multi.update(:b, fn %{a: a} -> ${changed} end) |> Repo.transaction()`);
const [lookup, insert] = ['[{_, n}] = :ets.lookup(:hits, id)', ':ets.insert(:hits, {id, n + 1})'];
const tryLock = ':global.set_lock({id, self()}, [node()], 0)';
const hold = `defp hold(id) do id = id + 1; if id, do: ${tryLock} end`;

const cases: readonly (readonly [title: string, code: string, verdict: string])[] = [
  ['a row lock before the read', pay(inTransaction(lockRow, read, write)), '"FOR UPDATE"'],
  ['a row lock on an unrelated table', pay(inTransaction(lockRow.replace('Owner', 'Coupon'), read, write)), 'reported'],
  ['a finished transaction of the caller', `def run(id) do ${inTransaction(lockRow)}; pay(id) end\n${pay(read, write)}`, 'reported'],
  ['a row lock after the read', pay(inTransaction(read, lockRow, write)), 'reported'],
  ['a row lock in an earlier transaction', pay(inTransaction(lockRow), read, write), 'reported'],
  ['a row lock in another branch', pay(`if id > 0 do ${lockRow} else ${read}; ${write} end`), 'reported'],
  ['a row lock in another function', `${pay(read, write)}def audit(id), do: ${lockRow}`, 'reported'],
  ['a row lock after the row was handed in', `def pay(a, id), do: ${inTransaction(lockRow, write)}`, 'reported'],
  [
    'a helper that locks, of any name',
    `${pay(inTransaction('hold(id)', read, write))}defp hold(id) do id = id + 1; if id, do: ${lockRow} end`,
    'hold',
  ],
  ['a helper that is only named like a lock', `${pay('lock_screen(id)', read, write)}defp lock_screen(id), do: id`, 'reported'],
  ['a log line and a variable', pay('lock = %{lock: id}', 'Logger.info("FOR UPDATE", lock: lock)', read, write), 'reported'],
  ['a lock of every caller', `def run(id), do: ${inTransaction(lockRow, 'pay(id)')}\n${pay(read, write)}`, 'pay'],
  [
    'a lock of one caller',
    `def run(id), do: ${inTransaction(lockRow, 'pay(id)')}\ndef rush(id), do: pay(id)\n${pay(read, write)}`,
    'reported',
  ],
  ['an optimistic lock on the changeset', pay(read, `${changed} |> optimistic_lock(:version) |> Repo.update()`), 'optimistic_lock'],
  ['an optimistic lock on another changeset', `${pay(read, write)}def rename(a), do: optimistic_lock(a, :version)`, 'reported'],
  ['a step of a Multi that does not lock', multi('from(a in Account, where: a.id == ^id)'), 'reported'],
  ['a step of a Multi that locks', multi('from(a in Account, where: a.id == ^id, lock: "FOR UPDATE")'), '"FOR UPDATE"'],
  ['a global lock around both', pay(`:global.trans({id, self()}, fn -> ${lookup}; ${insert} end)`), ':global.trans'],
  ['a global lock around the write', pay(lookup, `:global.trans({id, self()}, fn -> ${insert} end)`), 'reported'],
  ['a global lock that all callers share', pay(`:global.trans({:hits, :all}, fn -> ${lookup}; ${insert} end)`), 'reported'],
  ['a global lock that waits', pay(':global.set_lock({id, self()})', lookup, insert), ':global.set_lock'],
  ['a global lock whose failure is handled', pay(`if ${tryLock} do ${lookup}; ${insert} end`), ':global.set_lock'],
  [
    'a global lock whose failure skips the work and is logged',
    pay(`if ${tryLock} do ${lookup}; ${insert} else Logger.error("busy") end`, ':ok'),
    ':global.set_lock',
  ],
  [
    'a global lock whose failure is logged with details',
    pay(`unless ${tryLock}, do: Logger.error(inspect(id))`, lookup, insert),
    'reported',
  ],
  ['a global lock whose failure is ignored', pay(tryLock, lookup, insert), 'reported'],
  ['a global lock whose failure is only logged', pay(`unless ${tryLock}, do: Logger.error("busy")`, lookup, insert), 'reported'],
  ['a helper whose failure to lock is handled', `${pay('true = hold(id)', lookup, insert)}${hold}`, 'hold'],
  ['a helper whose failure to lock is ignored', `${pay('hold(id)', lookup, insert)}${hold}`, 'reported'],
  ['a database transaction around ETS', pay(inTransaction(lookup, insert)), 'reported'],
  ['a default row', pay(':ets.insert_new(:hits, {id, 0})', lookup, insert), 'reported'],
  ['a row that only one caller inserts', pay(`if :ets.insert_new(:busy, {id}) do ${lookup}; ${insert} end`), ':ets.insert_new'],
  [
    'a lock that a server keeps',
    `${pay(`alone(id, fn -> ${lookup}; ${insert} end)`)}
    defp alone(id, work) do
      :ok = GenServer.call(Turns, {:take, id})
      try do work.() after GenServer.cast(Turns, {:give, id}) end
    end`,
    'alone',
  ],
  ['a compare-and-set', pay('{n, version} = Store.get(id)', 'Store.put(id, n + 1, version)'), 'version'],
  ['an upsert', pay('Repo.get_by(Tag, name: id) || Repo.insert!(%Tag{name: id}, on_conflict: :nothing)'), 'Repo.insert!'],
  ['the callbacks of one process', `use GenServer\ndef handle_cast(id, s) do ${lookup}; ${insert}; {:noreply, s} end`, ':ets.insert'],
];

for (const [title, code, verdict] of cases)
  test(`${title}: ${verdict === 'reported' ? 'the race is reported' : 'suppresses the race'}`, () =>
    assert.equal(verdictOn(code), verdict));

for (const lock of [
  lockRow.replace('UPDATE', 'SHARE'),
  'Redis.set(id, 1, nx: true)',
  'Redis.setnx(id, 1)',
  'Redix.command!(:redis, ~w(SET busy 1 NX))',
  'Req.put!("/v1/kv/pay?acquire=1")',
  ':eetcd_election.campaign(id, 1, 2)',
  'Consul.Session.create(id)',
])
  test(`the text prefilter passes a helper with ${lock}`, () => {
    const helper = `defp hold(id) do id = id + 1; if id, do: ${lock} end`;
    assert.equal(verdictOn(pay(inTransaction('hold(id)', read, write)) + helper), 'hold');
  });

test('a Mnesia write is a claim only if the comparison selects a missing row', () => {
  const isClaim = (condition: string): boolean =>
    verdictOn(
      pay(
        'n = length(:mnesia.dirty_read(:seat, id))',
        `if ${condition}, do: :mnesia.dirty_write({:seat, id, self()}), else: {:error, :taken}`,
      ),
    ) === 'reported';
  const claims = ['n == 0', 'n < 1', 'n <= 0', '1 > n', 'not (n > 0)', 'not (n >= 1)'];
  assert.deepEqual([...claims, 'n > 0', 'n > 1', 'n >= 1', 'not (0 > n)'].filter(isClaim), claims);
});
