/** What `repo-check-then-insert` says of an insert that a unique index refuses. */
import assert from 'node:assert/strict';
import test from 'node:test';
import { lint } from '../../../../../core/lint/linter';
import { suggestionContextOf } from '../../../../support/suggestions';

const module = (name: string, body: string) => `defmodule Shop.${name} do\n${body}\nend\n`;

/** Returns `raises`, `aborts` or `quiet`. `schema` has the functions of `Town`, and `functions` those of its context. */
function verdictOf(schema: string, functions: string, adapter = 'Postgres'): string {
  const project = {
    'lib/repo.ex': module('Repo', `use Ecto.Repo, otp_app: :shop, adapter: Ecto.Adapters.${adapter}`),
    'lib/town.ex': module('Town', `use Ecto.Schema\nimport Ecto.Changeset\nschema "towns" do\nfield :name\nend\n${schema}`),
    'priv/repo/migrations/1_towns.exs': module('Towns1', 'use Ecto.Migration\ndef change, do: create(unique_index(:towns, [:name]))'),
  };
  const { path, options } = suggestionContextOf({ project }, module('Towns', `alias Shop.{Repo, Town}\n${functions}`));
  const file = options.context.project?.sources.at(path)?.facts() ?? assert.fail();
  const finding = lint(file, options).findings.find(({ rule }) => rule.id === 'repo-check-then-insert');
  return finding ? (/the second insert (raises|aborts)/.exec(finding.message)?.[1] ?? finding.message) : 'quiet';
}

const changeset = (steps: string) => `def changeset(town, name), do: town |> cast(%{name: name}, [:name]) |> ${steps}\n`;
const insert = (options = '') => `%Town{} |> Town.changeset(name) |> Repo.insert(${options})`;
const find = (create: string) =>
  `def find(name) do\ncase Repo.get_by(Town, name: name) do\nnil -> ${create}\ntown -> {:ok, town}\nend\nend\n`;
const inHelper = `${find('create(name)')}def create(name) do\nLogger.info(name)\n${insert()}\nend`;

/** A changeset that passes through this many helpers before its last step. */
const nested = (depth: number, last: string): string =>
  changeset('step0()') +
  Array.from(
    { length: depth },
    (_, at) => `defp step${at}(c), do: c |> validate_required([:name]) |> ${at + 1 < depth ? `step${at + 1}()` : last}`,
  ).join('\n');

test('a changeset that is known to the end, and declares no constraint, raises', () => {
  for (const schema of [changeset('validate_required([:name])'), nested(4, 'validate_length(:name, max: 9)')])
    for (const functions of [find(insert()), inHelper]) assert.equal(verdictOf(schema, functions), 'raises', schema + functions);
});

test('a constraint counts at any depth, and in any branch', () => {
  const inBranch = `${changeset('check(Shop.mode())')}defp check(c, mode), do: if(mode, do: c, else: unique_constraint(c, :name))`;
  for (const schema of [inBranch, ...[1, 4, 12].map((depth) => nested(depth, 'unique_constraint(:name)'))])
    for (const functions of [find(insert()), inHelper]) assert.equal(verdictOf(schema, functions), 'quiet', schema + functions);
});

test('a helper inserts the changeset of this caller, not that of another', () => {
  const schema = `${changeset('validate_required([:name])')}def strict(name), do: unique_constraint(changeset(%Shop.Town{}, name), :name)`;
  const helpers = (other: string) =>
    `def save(c) do\nLogger.info("new")\nRepo.insert(Ecto.Changeset.change(%Town{name: "log"}))\nRepo.insert(c)\nend\ndef other(name), do: save(${other})`;
  const [plain, strict] = ['Town.changeset(%Town{}, name)', 'Town.strict(name)'];
  assert.equal(verdictOf(schema, find(`save(${plain})`) + helpers(strict)), 'raises');
  assert.equal(verdictOf(schema, find(`save(${strict})`) + helpers(plain)), 'quiet');
});

test('no raise is claimed if unknown code may add the constraint', () => {
  for (const step of ['Slugs.validate()', 'validate_slug()', 'then(Shop.hook())', 'prepare_changes(&Slugs.add/1)'])
    for (const schema of [changeset(step), nested(2, step), changeset(`${step} |> validate_required([:name])`)])
      assert.equal(verdictOf(schema, inHelper), 'quiet', schema);
});

test('a raise is claimed through a helper of 50 statements, and not through a longer one', () => {
  const helper = (statements: number) =>
    `${find('create(name)')}def create(name) do\n${'Logger.info(name)\n'.repeat(statements - 1)}${insert()}\nend`;
  assert.equal(verdictOf(changeset('validate_required([:name])'), helper(50)), 'raises');
  assert.equal(verdictOf(changeset('validate_required([:name])'), helper(51)), 'quiet');
});

const declared = changeset('unique_constraint(:name)');
const readAgain = (options = '') => find(`with {:error, _} <- ${insert(options)}, do: {:ok, Repo.get_by!(Town, name: name)}`);
const inTransaction = 'def import(name), do: Repo.transaction(fn -> find(name) end)';

test('a handled error still aborts the transaction of a caller', () => {
  const inMulti = 'def import(name), do: Ecto.Multi.new() |> Ecto.Multi.run(:town, fn _, _ -> find(name) end) |> Repo.transaction()';
  const rescued = find('try do\nRepo.insert!(%Town{name: name})\nrescue\n_ -> Repo.get_by!(Town, name: name)\nend');
  for (const functions of [readAgain() + inTransaction, readAgain() + inMulti, rescued + inTransaction])
    assert.equal(verdictOf(declared, functions), 'aborts', functions);
});

test('without a known unique index, the advice asks for one', () => {
  const project = { 'lib/repo.ex': module('Repo', 'use Ecto.Repo, otp_app: :shop, adapter: Ecto.Adapters.Postgres') };
  const { path, options } = suggestionContextOf({ project }, module('Towns', `alias Shop.{Repo, Town}\n${readAgain()}${inTransaction}`));
  const [finding] = lint(options.context.project?.sources.at(path)?.facts() ?? assert.fail(), options).findings;
  assert.match(finding?.message ?? '', /aborts its transaction or adds a duplicate.*with a unique index/);
});

test('it aborts nothing outside a transaction, behind a savepoint, in an upsert, or on another database', () => {
  assert.equal(verdictOf(declared, readAgain()), 'quiet');
  for (const options of ['mode: :savepoint', 'on_conflict: :nothing'])
    assert.equal(verdictOf(declared, readAgain(options) + inTransaction), 'quiet', options);
  for (const adapter of ['MyXQL', 'SQLite3']) assert.equal(verdictOf(declared, readAgain() + inTransaction, adapter), 'quiet', adapter);
});

test('an error that is rescued after its transaction has ended is handled', () => {
  const attempt = 'Repo.transaction(fn -> Repo.get_by(Town, name: name) || Repo.insert!(%Town{name: name}) end)';
  assert.equal(verdictOf(declared, `def find(name) do\n${attempt}\nend`), 'raises');
  assert.equal(verdictOf(declared, `def find(name) do\n${attempt}\nrescue\n_ -> {:ok, Repo.get_by!(Town, name: name)}\nend`), 'quiet');
});
