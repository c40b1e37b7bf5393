/** The edit of a lost update in a row, in the shapes that real code has: its code, its conflicts, or why there is none. */
import assert from 'node:assert/strict';
import test from 'node:test';
import { orderedConflicts } from '../../../../../core/lint/conflicts';
import { lint } from '../../../../../core/lint/linter';
import type { NoEditReason } from '../../../../../core/lint/rule';
import { outcomeOfSuggestion, refusalText, suggestionContextOf } from '../../../../support/suggestions';

const module = (name: string, body: string) => `defmodule Shop.${name} do\n${body}\nend\n`;

const project = {
  'mix.exs': module('MixProject', 'def project, do: [app: :shop, deps: [{:ecto, "~> 3.13"}]]'),
  'lib/repo.ex': module('Repo', 'use Ecto.Repo, otp_app: :shop, adapter: Ecto.Adapters.Postgres'),
  'lib/wallet.ex': module(
    'Wallet',
    'use Ecto.Schema\nschema "wallets" do\nfield :balance, :integer\nfield :failed_attempts, :integer\nfield :locked_at, :utc_datetime\nfield :tags, :map\nfield :state, :string\nend',
  ),
  'lib/seat.ex': module(
    'Seat',
    'use Ecto.Schema\n@primary_key false\nschema "seats" do\nfield :hall, :id, primary_key: true\nfield :row, :id, primary_key: true\nfield :stock, :integer\nend',
  ),
};

function findingsIn(text: string, more: Record<string, string>) {
  const setting = suggestionContextOf({ project: { ...project, ...more } }, text);
  const file = setting.options.context.project?.sources.at(setting.path)?.facts() ?? assert.fail();
  return { setting, findings: lint(file, setting.options).findings.filter(({ rule }) => rule.id === 'repo-read-modify-write') };
}

/** The first edit of the first finding, which must pass the gate and clear it. Remarks are given as `line: message`. */
function editOf(functions: string, more: Record<string, string> = {}) {
  const text = module('Bank', `import Ecto.Changeset\nalias Ecto.Multi\nalias Shop.{Repo, Wallet}\n${functions}`);
  const { setting, findings } = findingsIn(text, more);
  const finding = findings[0] ?? assert.fail(`no finding in\n${functions}`);
  const shown = ({ message, range, path = setting.path }: NoEditReason): string => {
    const source = more[path] ?? text;
    return range
      ? `${source
          .slice(source.lastIndexOf('\n', range.start) + 1)
          .split('\n')[0]
          ?.trim()}: ${message}`
      : message;
  };
  const [suggestion] = finding.suggestions?.() ?? [];
  if (!suggestion) return { code: '', conflicts: [], reason: shown(finding.whyNoEdit?.() ?? assert.fail('no reason')) };
  const outcome = outcomeOfSuggestion(suggestion, setting);
  const code = 'files' in outcome ? (outcome.files[setting.path] ?? '') : assert.fail(refusalText(outcome));
  assert.ok(findingsIn(code, more).findings.length < findings.length, code);
  return { code, conflicts: orderedConflicts(suggestion.conflicts ?? [], setting.path).map(shown), reason: '' };
}

function assertEdit(functions: string, code: RegExp, conflicts: readonly RegExp[], more: Record<string, string> = {}): void {
  const edit = editOf(functions, more);
  assert.match(edit.code, code, `${edit.reason}${edit.code}`);
  assert.equal(edit.conflicts.length, conflicts.length, edit.conflicts.join('\n'));
  for (const [at, conflict] of conflicts.entries()) assert.match(edit.conflicts[at] ?? '', conflict);
}

const move = (row: string, sign: string) => `Repo.update!(change(${row}, balance: ${row}.balance ${sign} n))`;
const credit = `def credit(%Wallet{} = wallet, n) do\nRepo.update(cast(wallet, %{balance: wallet.balance + n}, [:balance]))\nend`;

test('a transfer locks both rows before its check, and its one edit clears both findings', () => {
  const body = `if from.balance < n, do: Repo.rollback(:poor)\n${move('from', '-')}\n${move('to', '+')}`;
  const functions = `def pay(from, to, n) do\nRepo.transaction(fn ->\n${body}\nend)\nend`;
  assertEdit(functions, /\[from, to\] = lock_rows!\(\[from, to\], \[:balance\]\)\s+if from\.balance/, []);
  assert.deepEqual(findingsIn(editOf(functions).code, {}).findings, []);
});

test('a second row that is read only after the first update is a conflict, and the first is locked alone', () => {
  const body = `from = Repo.get!(Wallet, a)\n${move('from', '-')}\nto = Repo.get!(Wallet, b)\n${move('to', '+')}\n{from, to}`;
  const { code, conflicts } = editOf(`def pay(a, b, n) do\nRepo.transaction(fn ->\n${body}\nend)\nend`);
  assert.doesNotMatch(code, /lock_rows!/);
  assert.ok(
    conflicts.some((each) => /^Repo\.update!\(change\(to.*opposite transfers can deadlock/.test(each)),
    conflicts.join('\n'),
  );
});

test('putting a key needs no check for a repetition, but counting in a map does', () => {
  const tagging = (edit: string) =>
    `def tag(wallet, key) do\nRepo.update!(change(wallet, tags: ${edit}))\nRepo.delete_all(Shop.Draft)\nend`;
  assertEdit(tagging('Map.put(wallet.tags, key, true)'), /lock_row!\(wallet, \[:tags\]\)/, []);
  for (const edit of ['Map.update(wallet.tags, key, 1, &(&1 + 1))', 'Map.put(wallet.tags, key, wallet.tags[key] + 1)'])
    assertEdit(tagging(edit), /lock_row!/, [/^Repo\.delete_all.*may record/]);
});

test('a step of a Multi reloads its row itself, also an association', () => {
  const changeset = (row: string) => `change(${row}, balance: ${row}.balance + n)`;
  assertEdit(
    `def add(multi, order, n), do: Multi.update(multi, :wallet, ${changeset('order.wallet')})`,
    /fn _changes ->\s+wallet = lock_row!\(order\.wallet, \[:balance\]\)\s+change\(wallet, balance: wallet\.balance \+ n\)/,
    [],
  );
  assertEdit(
    `def add(multi, n) do\nmulti\n|> Multi.one(:w, Wallet)\n|> Multi.update(:wallet, fn %{w: w} ->\n${changeset('w')}\nend)\nend`,
    /fn %\{w: w\} ->\s+w = lock_row!\(w, \[:balance\]\)/,
    [],
  );
});

test("a step's changeset is validated after the earlier steps, so their effects are conflicts", () => {
  const { conflicts } = editOf(`def add(multi, wallet, n) do
    multi
    |> Multi.run(:charge, fn _, _ -> Cards.charge(n) end)
    |> Multi.update(:wallet, change(wallet, balance: wallet.balance + n))
  end`);
  assert.ok(
    conflicts.some((each) => /`Cards\.charge` would now run before the changeset is validated/.test(each)),
    conflicts.join('\n'),
  );
});

test('a Multi that other code runs gets no lock outside its steps', () => {
  const { reason } = editOf(`def add(multi, wallet, n) do
    sum = wallet.balance + n
    Multi.update(multi, :wallet, change(wallet, balance: sum))
  end`);
  assert.match(reason, /^Multi\.update.*only builds an `Ecto\.Multi`/);
});

test('a row that a `with` binds is reloaded in a step of its own, and one that may be nil is skipped', () => {
  const find = 'defp find(id) do\nwallet = Repo.get(Wallet, id)\nif wallet && wallet.state, do: wallet\nend';
  const update = 'Repo.update(cast(wallet, %{balance: wallet.balance + n}, [:balance]))';
  assert.match(
    editOf(`def add(id, n) do\nwith %Wallet{} = wallet <- find(id),\n{:ok, saved} <- ${update} do\nsaved\nend\nend\n${find}`).code,
    /<- find\(id\),\s+wallet = lock_row!\(wallet, \[:balance\]\),/,
  );
  assert.match(
    editOf(`def add(wallet, n) do\nif wallet && wallet.balance < 9 do\n${update}\nend\nend`).code,
    /wallet = wallet && lock_row!/,
  );
});

test('a composite key is asked from the struct', () => {
  assertEdit(
    'def take(seat) do\nRepo.update(cast(seat, %{stock: seat.stock - 1}, [:stock]))\nend',
    /Repo\.get_by!\(query, Ecto\.primary_key!\(row\)/,
    [],
  );
});

test('a check of what the request writes is named, and an unrelated check is not', () => {
  const caller = (test: string) =>
    module(
      'Hook',
      `def pay(wallet, order) do\nif ${test} do\nShop.Bank.credit(wallet, 5)\n${mark}\nend\nend\ndefp open?(order), do: order.state == "open"`,
    );
  const mark = 'Shop.Repo.update!(Ecto.Changeset.change(order, state: "paid"))';
  const conflictWith = (test: string, conflict: RegExp) => assertEdit(credit, /lock_row!/, [conflict], { 'lib/hook.ex': caller(test) });
  conflictWith('order.state == "open"', /^if order\.state.*`state` depends on a struct.*Lock and reload that row/);
  conflictWith('open?(order)', /^if open\?.*`open\?` depends on a struct/);
  conflictWith('wallet.balance < 100', /^if wallet\.balance.*two requests can both pass it/);
  conflictWith('order.total > 0', /^Shop\.Repo\.update!.*may record that the update was made/);
});

test('for a limit of attempts, the advice is to count before the attempt', () => {
  const fail = (more = '') =>
    `def fail(%Wallet{} = wallet) do\nRepo.update(change(wallet, failed_attempts: wallet.failed_attempts + 1${more}))\nend`;
  const caller = (test: string) => ({
    'lib/door.ex': module(
      'Door',
      `def open(wallet, pin) do\ncond do\n${test} -> :locked\npin == "1" -> :ok\ntrue -> Shop.Bank.fail(wallet)\nend\nend`,
    ),
  });
  const advice = /Count each attempt before it is made/;
  assertEdit(fail(), /lock_row!/, [advice], caller('wallet.failed_attempts >= 5'));
  assertEdit(fail(', locked_at: DateTime.utc_now()'), /lock_row!/, [advice], caller('wallet.locked_at != nil'));
  assertEdit(fail(', state: "failed"'), /lock_row!/, [/Lock and reload that row/], caller('wallet.state == "failed"'));
});

test('the old value is a conflict where a caller passes it on, or where it is stored beside the update', () => {
  const doubling = module('Hook', 'def double(wallet), do: Shop.Bank.credit(wallet, wallet.balance)');
  assertEdit(credit, /lock_row!/, [/^def double.*passed on/], { 'lib/hook.ex': doubling });
  const { conflicts } = editOf(`def add(multi, wallet, n) do
    multi
    |> Multi.insert(:line, %Shop.Line{after: wallet.balance + n})
    |> Multi.update(:wallet, change(wallet, balance: wallet.balance + n))
  end`);
  assert.ok(
    conflicts.some((each) => /Multi\.insert.*from the struct that is not reloaded/.test(each)),
    conflicts.join('\n'),
  );
});

test("a template's name is no hidden caller of the action", () => {
  const controller = (call: string) => ({
    'lib/page.ex': module('Page', `def show(conn, %{"wallet" => wallet}) do\nShop.Bank.credit(wallet, 1)\n${call}\nend`),
  });
  assertEdit(credit, /lock_row!/, [], controller('render(conn, :show, wallet: wallet)'));
  assertEdit(credit, /lock_row!/, [/This may call `show`/], controller('{conn.private.module, :show, [wallet]}'));
});

test('each obstacle is named at its line', () => {
  const update = 'Repo.update(cast(wallet, %{balance: balance + n}, [:balance]))';
  assert.match(
    editOf(`def add(%Wallet{balance: balance} = wallet, n) do\n${update}\nend`).reason,
    /^def add.*takes `balance` from the struct/,
  );
  const sqlite = { 'lib/repo.ex': project['lib/repo.ex'].replace('Postgres', 'SQLite3') };
  assert.match(editOf(credit, sqlite).reason, /^SQLite has no row locks/);
});

test('a query that picks the rows by what the request changes is a conflict, but a mere fetch is none', () => {
  const paying = (filter: string) =>
    module(
      'Hook',
      `import Ecto.Query
      def pay(id) do
        for order <- Shop.Repo.all(from(o in Shop.Order, where: ${filter})) do
          Shop.Bank.credit(order.wallet, 5)
          Shop.Repo.update!(Ecto.Changeset.change(order, state: "paid"))
        end
      end`,
    );
  assertEdit(credit, /lock_row!/, [/^for order.*picks rows by `state`.*lock its rows too/], { 'lib/hook.ex': paying('o.state == "open"') });
  assertEdit(credit, /lock_row!/, [/may record/], { 'lib/hook.ex': paying('o.id == ^id') });
  const fetching = 'def pay(n), do: with({:ok, wallet} <- find(n), do: Shop.Bank.credit(wallet, 5))';
  const find = 'defp find(n), do: {:ok, Shop.Repo.one!(from(w in Shop.Wallet, where: w.id == ^n, order_by: w.balance))}';
  assertEdit(credit, /lock_row!/, [], { 'lib/hook.ex': module('Hook', `import Ecto.Query\n${fetching}\n${find}`) });
});

test('a loop is a conflict only if its locks are held together', () => {
  const looping = (code: string) => ({ 'lib/hook.ex': module('Hook', `def pay(wallets) do\n${code}\nend`) });
  const loop = 'Enum.each(wallets, fn wallet -> Shop.Bank.credit(wallet, 5) end)';
  assertEdit(credit, /lock_row!/, [], looping(loop));
  assertEdit(credit, /lock_row!/, [/^Enum\.each.*Sort it by their ids/], looping(`Shop.Repo.transaction(fn ->\n${loop}\nend)`));
});

test('a transaction that may roll back stays outside the new one, since the code goes on after it', () => {
  const { code } = editOf(`def add(wallet, n) do
    case charge(wallet, n) do
      {:ok, _} -> :ok
      {:error, _} -> Repo.update(cast(wallet, %{balance: wallet.balance + n}, [:balance]))
    end
  end

  defp charge(wallet, n), do: Repo.transaction(fn -> if n > wallet.balance, do: Repo.rollback(:poor) end)`);
  assert.match(code, /case charge\(wallet, n\) do.*\{:error, _\} ->\s+within_transaction/s);
});

test("a plug is a conflict only on the routes of the request's own action", () => {
  const routed = (action: string) => ({
    'lib/page.ex': module('Page', 'def pay(_conn, %{"wallet" => wallet}), do: Shop.Bank.credit(wallet, 1)'),
    'lib/router.ex': module(
      'Router',
      `use Phoenix.Router
      pipeline :once do
        plug Vendor.Once
      end
      post "/pay", Shop.Page, :pay
      scope "/" do
        pipe_through :once
        post "/other", Shop.Page, :${action}
      end`,
    ),
  });
  assertEdit(credit, /lock_row!/, [], routed('other'));
  assertEdit(credit, /lock_row!/, [/^plug Vendor\.Once/], routed('pay'));
});

const increment = /update_all\(\s*inc: \[balance: /;
const reload = /wallet = lock_row!\(wallet, \[:balance\]\)/;
const debit = (amount: string) => `Repo.update(change(wallet, balance: wallet.balance - ${amount}))`;
const pay = (body: string, more = '') => `def pay(%Wallet{} = wallet, n) do\n${body}\nend\n${more}`;
const ifCovered = (test: string, body: string) => `if ${test} do\n${body}\nelse\n{:error, :poor}\nend`;

test('an amount that is computed from the old value gets a lock, since two increments would both take it', () => {
  assertEdit(pay(debit('min(wallet.balance, n)')), reload, []);
  assertEdit(pay(`paid = payable(wallet, n)\n${debit('paid')}`, 'defp payable(row, n), do: min(row.balance, n)'), reload, []);
  assertEdit(pay(debit('min(wallet.failed_attempts, n)')), increment, []);
});

test('code moves into an update_all only if its variables mean the same there', () => {
  assertEdit(pay(`left = wallet.balance - n\nn = "#{n}"\nRepo.update!(change(wallet, balance: left))\nn`), reload, []);
  assertEdit(pay(ifCovered('wallet.balance >= n', `n = n + 1\n${debit('n')}`)), reload, []);
  assertEdit(pay(`if wallet.balance > 0 do\nn = n + 1\n${debit('n')}\nelse\n{:error, n}\nend`), reload, []);
  assertEdit(pay(`n = n + 1\n${ifCovered('wallet.balance >= n', debit('n'))}`), increment, []);
});

test('a limit that may be an atom stays in Elixir', () => {
  const body = ifCovered('wallet.balance < limit(n)', 'Repo.update(change(wallet, balance: wallet.balance + 1))');
  assertEdit(pay(body, 'defp limit(:pro), do: :infinity\ndefp limit(_), do: 10'), reload, []);
  assertEdit(pay(body, 'defp limit(:pro), do: 100\ndefp limit(_), do: 10'), increment, []);
});

test('an increment is the first edit only if it sets the timestamp that the update did', () => {
  const stamped = (options: string) => ({
    'lib/wallet.ex': module('Wallet', `use Ecto.Schema\nschema "wallets" do\nfield :balance, :integer\ntimestamps(${options})\nend`),
  });
  const untyped = `def pay(wallet, n), do: ${debit('n')}`;
  assertEdit(untyped, /inc: \[balance: -n\], set: \[updated_at:/, [], stamped(''));
  assertEdit(untyped, /inc: \[balance: -n\]\)/, [], stamped('updated_at: false'));
  assertEdit(untyped, reload, [], stamped('updated_at: :changed_at'));
  assertEdit(untyped, reload, [], stamped('type: :integer, autogenerate: {System, :os_time, []}'));
  assertEdit(pay(`{:ok, paid} = ${debit('n')}\npaid.updated_at`), reload, [], stamped(''));
});

test('a check in an earlier step of a Multi is a conflict, wherever that step is written', () => {
  const load = (result: string) => `wallet = Repo.get!(Wallet, id)\n${result}`;
  const steps = (body: string) => [
    ['Multi.run(:wallet, load(id))', `defp load(id), do: fn _, _ ->\n${body}\nend`],
    ['Multi.run(:wallet, fn _, _ -> load(id) end)', `defp load(id) do\n${body}\nend`],
    ['Multi.put(:id, id) |> Multi.run(:wallet, &load/2)', `defp load(_, %{id: id}) do\n${body}\nend`],
    ['Multi.run(:wallet, __MODULE__, :load, [id])', `def load(_, _, id) do\n${body}\nend`],
    ['load(id)', `defp load(multi, id) do\nMulti.run(multi, :wallet, fn _, _ ->\n${body}\nend)\nend`],
  ];
  const updates = [
    [`Multi.run(:paid, fn _, %{wallet: wallet} -> ${debit('3')} end)`, ''],
    ['lower()', `defp lower(multi), do: Multi.run(multi, :paid, fn _, %{wallet: wallet} -> ${debit('3')} end)`],
  ];
  const programsWith = (result: string) =>
    steps(load(result)).flatMap(([first, loader]) =>
      updates.map(
        ([second, payer]) => `def pay(id) do\nMulti.new()\n|> ${first}\n|> ${second}\n|> Repo.transaction()\nend\n${loader}\n${payer}`,
      ),
    );
  for (const functions of programsWith(ifCovered('wallet.balance >= 3', '{:ok, wallet}')))
    assertEdit(functions, reload, [/^if wallet\.balance >= 3 do: `balance` is checked before the lock/]);
  for (const functions of programsWith('{:ok, wallet}')) assertEdit(functions, increment, []);
});

test('a lock in the step that reads the row covers the check of a later step', () => {
  const steps = [
    'Multi.run(:wallet, fn _, _ -> {:ok, Repo.get!(Wallet, id)} end)',
    `Multi.run(:check, fn _, %{wallet: wallet} ->\n${ifCovered('wallet.balance >= n', '{:ok, n}')}\nend)`,
    'Multi.update(:paid, fn %{wallet: wallet} -> change(wallet, balance: wallet.balance - n) end)',
  ];
  assertEdit(`def pay(id, n) do\nMulti.new()\n|> ${steps.join('\n|> ')}\n|> Repo.transaction()\nend`, /Repo\.get!\(lock\(Wallet/, []);
});
