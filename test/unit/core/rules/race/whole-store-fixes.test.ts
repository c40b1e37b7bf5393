/** A fix for a lost update is offered only if it covers every use of the value. */
import assert from 'node:assert/strict';
import test from 'node:test';
import { createExtractor } from '../../../../../core/elixir/extract';
import { isReady } from '../../../../../core/lint/conflicts';
import { lint } from '../../../../../core/lint/linter';
import { suggestionContextOf } from '../../../../support/suggestions';

const extract = await createExtractor();

/** The new code of the first finding's edits that have no conflict. */
function fixesOf(text: string, project: Record<string, string> = {}): string {
  const { path, options } = suggestionContextOf({ project }, text);
  const finding = lint(extract(path, text), options).findings.find(({ rule }) => rule.id.endsWith('read-modify-write'));
  assert.ok(finding, text);
  const fixes = finding.fix ? [finding.fix] : (finding.suggestions?.() ?? []).filter((each) => each.class === 'fix' && isReady(each));
  return fixes.flatMap(({ edits }) => edits.map(({ newText }) => newText)).join('\n');
}

const schema = `defmodule Pass do
  use Ecto.Schema

  schema "passes" do
    field :balance, :integer
    field :fare, :integer
    field :photo, :binary, load_in_query: false
  end

  def changeset(pass, attrs), do: Ecto.Changeset.cast(pass, attrs, [:balance])
  def topped_up(pass), do: %{pass | balance: 1}
end`;

const passes = (change: string) => `defmodule Passes do
  def ride(%Pass{} = pass) do
    pass |> ${change}(%{balance: pass.balance - pass.fare}) |> Repo.update()
  end
end`;

const callers: Readonly<Record<string, boolean>> = {
  'Passes.ride(pass)': true,
  'Passes.ride(%{pass | photo: nil})': true,
  'Passes.ride(Repo.reload!(%{pass | balance: 1}))': true,
  'Passes.ride(%{pass | balance: 1})': false,
  'pass |> Map.put(:balance, 1) |> Repo.preload(:owner) |> Passes.ride()': false,
  'Passes.ride(struct(pass, Fares.today()))': false,
  'Passes.ride(Pass.topped_up(pass))': false,
  'forward(put_in(pass.balance, 1))': false,
  'Enum.each([%{pass | balance: 1}], &Passes.ride/1)': false,
  'if pass.balance > 0, do: Passes.ride(pass)': false,
  'if Fares.covers?(pass.balance, 3), do: Passes.ride(pass)': false,
  'if Fares.open?(), do: Passes.ride(pass)': false,
  'if pass.fare > 0, do: Passes.ride(pass)': true,
};

for (const [caller, isFixed] of Object.entries(callers)) {
  test(`a row update has ${isFixed ? 'a' : 'no'} fix with the caller ${caller}`, () => {
    const gate = `defmodule Gate do\n  def enter(pass) do\n    ${caller}\n  end\n\n  def forward(pass), do: Passes.ride(pass)\nend`;
    const project = { 'lib/pass.ex': schema, 'lib/gate.ex': gate };
    assert.match(fixesOf(passes('Pass.changeset'), project), isFixed ? /lock_row!\(pass, \[:balance\]\)/ : /^$/);
    assert.match(fixesOf(passes('Ecto.Changeset.change'), project), isFixed ? /update_all/ : /^$/);
  });
}

test('a field that the caller changed in memory is not reloaded', () => {
  const project = { 'lib/pass.ex': schema, 'lib/gate.ex': 'defmodule Gate do\n  def enter(pass), do: Passes.ride(%{pass | fare: 1})\nend' };
  assert.match(fixesOf(passes('Pass.changeset'), project), /lock_row!\(pass, \[:balance\]\)/);
});

test('the fix of a row update keeps the schema prefix, and has a conflict if the Repo has `prepare_query`', () => {
  for (const change of ['Pass.changeset', 'Ecto.Changeset.change']) {
    const fixes = (code: string) =>
      fixesOf(passes(change), { 'lib/pass.ex': schema, 'lib/repo.ex': `defmodule Repo do\nuse Ecto.Repo\n${code}\nend` });
    assert.match(fixes('def pass(id, tenant), do: get!(Pass, id, prefix: tenant)'), /prefix: (?:pass|row)\.__meta__\.prefix/);
    assert.equal(fixes('def prepare_query(_, query, opts), do: {visible(query), opts}'), '');
  }
});

test("a row lock's transaction does not enclose an external request made through local helpers", () => {
  const update = 'pass |> Pass.changeset(%{balance: pass.balance - 1}) |> Repo.update!()';
  const helpers = 'defp a(x), do: b(x)\n  defp b(x), do: c(x)\n  defp c(x), do: d(x)\n  defp d(x), do: e(x)';
  const fixes = (body: string, last: string) =>
    fixesOf(
      `defmodule Passes do\n  def ride(%Pass{} = pass) do\n    if pass.fare do\n${body}\n    end\n  end\n  ${helpers}\n  defp e(x), do: ${last}\nend`,
      { 'lib/pass.ex': schema },
    );
  const enclosed = /(?:transaction|holding_locks)\(fn(?:(?!end\))[\s\S])*\ba\(pass\)/;
  for (const [body, request] of [
    [`${update}\na(pass)`, 'Texts.post(x)'],
    [`a(pass)\n${update}`, 'Req.post!(x)'],
  ] as const) {
    assert.match(fixes(body, 'x'), enclosed);
    assert.doesNotMatch(fixes(body, request), enclosed);
  }
});

const etsReadThenWrite = (key: string, value: string) =>
  `[{_, n}] = :ets.lookup(:gauges, ${key})\n    :ets.insert(:gauges, {${key}, ${value}})`;

const writers: readonly (readonly [what: string, code: string, isFixed: boolean])[] = [
  ['subtracts', etsReadThenWrite('{:open, id}', 'n - 1'), true],
  ['resets it', ':ets.insert(:gauges, {{:open, id}, 0})', true],
  ['overwrites another key', etsReadThenWrite('{:peak, id}', 'max(0, n - 1)'), true],
  ['overwrites it', etsReadThenWrite('{:open, id}', 'max(0, n - 1)'), false],
  ['stores a float', ':ets.insert(:gauges, {{:open, id}, 0.0})', false],
];

for (const [what, code, isFixed] of writers) {
  test(`an ETS counter has ${isFixed ? 'a' : 'no'} fix if another function ${what}`, () => {
    const text = `defmodule Seats do\n  def up(id) do\n    ${etsReadThenWrite('{:open, id}', 'n + 1')}\n  end\n\n  def down(id) do\n    ${code}\n  end\nend`;
    assert.match(fixesOf(text), isFixed ? /update_counter/ : /^$/);
  });
}

test('a majority for a Mnesia table is a fix only if the code shows three replicas', () => {
  const editFor = (nodes: string) => {
    const text = `defmodule Db do\n  def create, do: :mnesia.create_table(:stock, disc_copies: ${nodes})\nend`;
    const { path, options } = suggestionContextOf({ project: {} }, text);
    return lint(extract(path, text), options)
      .findings.find(({ rule }) => rule.id === 'mnesia-no-partition-strategy')
      ?.suggestions?.()[0];
  };
  assert.equal(editFor('[:a@x, :b@x, :c@x]')?.class, 'fix');
  assert.equal(editFor('Application.fetch_env!(:shop, :nodes)')?.class, 'template');
  assert.match(editFor('Application.fetch_env!(:shop, :nodes)')?.caveat ?? '', /at least three replicas/);
});
