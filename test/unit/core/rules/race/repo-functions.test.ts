/** An edit relies on Ecto's behaviour only where the code shows that a call runs Ecto's function. */
import assert from 'node:assert/strict';
import test from 'node:test';
import { createExtractor } from '../../../../../core/elixir/extract';
import type { Rule } from '../../../../../core/lint/rule';
import { rules } from '../../../../../core/rules';
import { candidatesIn, functionsOf } from '../../../../support/race-fixes';
import { suggestionContextOf } from '../../../../support/suggestions';

const extract = await createExtractor();
const module = (name: string, body: string) => `defmodule Shop.${name} do\n${body}\nend\n`;
const ecto = 'use Ecto.Repo, otp_app: :shop, adapter: Ecto.Adapters.Postgres';
const real = module('Primary', ecto);
const heads = ['get!(q, id)', 'get_by(q, by)', 'update!(c)', 'update_all(q, set)', 'insert!(c, opts \\\\ [])', 'transaction(f)'];
const each = (define: (head: string, call: string) => string) => heads.map((head) => define(head, head.replace(' \\\\ []', ''))).join('\n');

const accounts = {
  'lib/account.ex': module('Account', 'use Ecto.Schema\nschema "accounts" do\nfield :email\nfield :balance, :integer\nend'),
  'priv/repo/migrations/1_accounts.exs': module(
    'Accounts',
    'use Ecto.Migration\ndef change do\ncreate table(:accounts)\ncreate unique_index(:accounts, [:email])\nend',
  ),
};

const locking = `account = Repo.get!(Account, id)
    Repo.update!(Account.changeset(account, %{balance: account.balance - 1}))`;
const cases = {
  lock: ['repo-read-modify-write', locking],
  increment: [
    'repo-read-modify-write',
    `account = Repo.get!(Account, id)
    Repo.update!(Ecto.Changeset.change(account, balance: account.balance + 1))`,
  ],
  upsert: ['repo-check-then-insert', 'Repo.get_by(Account, email: id) || Repo.insert!(%Account{email: id})'],
} as const;

/** Returns the suggestions for a function with this body. `repos` is the file that may define `Shop.Repo`. */
function suggestionsFor([id, body]: readonly [string, string], repos: string) {
  const text = module('Bank', `  import Ecto.Query\n  alias Shop.{Account, Repo}\n\n  def run(id) do\n    ${body}\n  end`);
  const mix = 'defmodule Shop.MixProject do\n  def project, do: [app: :shop, deps: [{:ecto, "~> 3.13"}]]\nend';
  const { path, options } = suggestionContextOf({ project: { ...accounts, 'mix.exs': mix, 'lib/repos.ex': repos } }, text);
  const rule: Rule = rules.find((each) => each.id === id) ?? assert.fail(id);
  const file = options.context.project?.sources.at(path)?.facts() ?? extract(path, text);
  const [finding] = rule.check?.(file, options.context) ?? [];
  return (finding ?? assert.fail(`no finding in ${body}`)).suggestions?.() ?? [];
}

function verdictOf(which: readonly [string, string], repos: string): string {
  const [first] = suggestionsFor(which, repos);
  return !first ? 'none' : first.caveat?.includes('Check that `Shop.Repo` is an Ecto Repo.') ? 'caveat' : 'edit';
}

const projects = {
  'uses Ecto.Repo': ['edit', module('Repo', ecto)],
  'delegates to a Repo': [
    'edit',
    real +
      module(
        'Repo',
        each((head) => `defdelegate ${head}, to: Shop.Primary`),
      ),
  ],
  'forwards to a Repo': [
    'edit',
    real +
      module(
        'Repo',
        each((head, call) => `def ${head}, do: Shop.Primary.${call}`),
      ),
  ],
  'is a client of another store': [
    'none',
    module(
      'Repo',
      each((head, call) => `def ${head}, do: Shop.Api.${call}`),
    ),
  ],
  'caches what a Repo returns': [
    'none',
    real +
      module(
        'Repo',
        each((head, call) => `def ${head}, do: Shop.Cache.once(fn -> Shop.Primary.${call} end)`),
      ),
  ],
  "overrides Ecto's functions": ['none', module('Repo', `${ecto}\n${each((head) => `def ${head}, do: Shop.Api.request()`)}`)],
  "is not the project's Repo": ['none', real],
  'comes from an unknown macro': ['caveat', real + module('Repo', 'use Vendor.Base')],
  'is not in the files': ['caveat', ''],
} as const;

for (const [what, [expected, repos]] of Object.entries(projects))
  test(`if \`Repo\` ${what}, the result is: ${expected}`, () => {
    for (const [name, which] of Object.entries(cases)) assert.equal(verdictOf(which, repos), expected, name);
  });

test("a Repo's own `update!` may run under a lock, but `update_all` must not bypass it", () => {
  const repos = module('Repo', `${ecto}\ndefoverridable update!: 1\ndef update!(changeset), do: changeset |> super() |> Shop.Audit.note()`);
  assert.equal(verdictOf(cases.lock, repos), 'edit');
  assert.deepEqual(
    suggestionsFor(cases.increment, repos).filter(({ title }) => title.includes('update_all')),
    [],
  );
});

const ownTransact = (body: string) => module('Repo', `${ecto}\ndef transact(fun) do\n${body}\nend`);

test("a lock relies on a Repo's own `transact` only if that runs its function in a transaction", () => {
  const inside = ['repo-read-modify-write', `Repo.transact(fn ->\n    ${locking}\n    end)`] as const;
  assert.equal(verdictOf(inside, ownTransact('transaction(fn -> with {:error, why} <- fun.(), do: rollback(why) end)')), 'edit');
  for (const body of ['fun.()', 'if Shop.fast?(), do: fun.(), else: transaction(fun)', 'transaction(fn -> :ok end)\nfun.()'])
    assert.equal(verdictOf(inside, ownTransact(body)), 'none', body);
});

test("an edit never calls a Repo's own `transact`, whose results may differ from Ecto's", () => {
  const editedWith = (repo: string) => {
    const steps = [
      { does: 'read', at: ['Repo.get!'], where: 't."id" = $1', isBlamed: true },
      { does: 'update', at: ['Repo.update'] },
    ] as const;
    const [first] = candidatesIn({
      code: 'def add(id) do\n  order = Repo.get!(Order, id)\n  Repo.update(Order.changeset(order, %{total: order.total + 1}))\nend',
      calls: [{ name: 'Shop.add/1', steps }],
      orders: { changed: { total: 'number' } },
      files: { 'lib/shop/repo.ex': repo },
    });
    return functionsOf(first ?? assert.fail('no candidate'));
  };
  assert.match(editedWith(module('Repo', ecto)), /Repo\.transact\(/);
  assert.match(editedWith(ownTransact('transaction(fun)')), /atomically\(/);
});
