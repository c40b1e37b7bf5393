/** A module that forwards to the Repo gets the Repo's findings and edits, whatever its name. */
import assert from 'node:assert/strict';
import test from 'node:test';
import { candidatesIn, type StepSpec } from '../../../../support/race-fixes';

const module = (name: string, body: string) => `defmodule Shop.${name} do\n${body}\nend\n`;
const heads = ['get!(query, id)', 'update(changeset)', 'transaction(fun)'];
const each = (define: (head: string) => string) => heads.map(define).join('\n');
const facades = {
  delegates: each((head) => `defdelegate ${head}, to: Shop.Primary`),
  functions: `use Shop.Traced\n${each((head) => `def ${head} do\nShop.Mode.check!()\nShop.Primary.${head}\nend`)}`,
  'a configured Repo': `${each((head) => `def ${head}, do: repo().${head}`)}\ndefp repo, do: Application.get_env(:shop, :repo, Shop.Primary)`,
  macros: `import Shop.Forward\n${each((head) => `defforward(${head})`)}`,
  loops: `@unary ~w(update transaction)a
    for name <- @unary, do: def(unquote(name)(x), do: Shop.Primary.unquote(name)(x))
    for name <- [:get!], do: def(unquote(name)(x, y), do: Shop.Primary.unquote(name)(x, y))`,
  'a list of arities': `for {name, arity} <- [get!: 2, update: 1, transaction: 1] do
      args = Macro.generate_arguments(arity, __MODULE__)
      defdelegate unquote(name)(unquote_splicing(args)), to: Shop.Primary
    end`,
};

function editedWith(facade: string, parameter: string, load: string, read: StepSpec): string {
  const files = {
    'lib/shop/repo.ex': module('Primary', 'use Ecto.Repo, otp_app: :shop'),
    'lib/shop/db.ex': module('DB', facade),
    'lib/shop/forward.ex': module(
      'Forward',
      'defmacro defforward({name, _, args}) do\nquote do\ndef unquote(name)(unquote_splicing(args)), do: Shop.Primary.unquote(name)(unquote_splicing(args))\nend\nend',
    ),
  };
  const code = `def add(${parameter}) do\n${load}  Shop.DB.update(Order.changeset(order, %{total: order.total + 1}))\nend`;
  const calls = [{ name: 'Shop.add/1', steps: [read, { does: 'update' } as const] }];
  return candidatesIn({ code, calls, files, orders: { changed: { total: 'number' } } })[0]?.files[0]?.after ?? '';
}

const lockedWith = (facade: string) =>
  editedWith(facade, 'id', '  order = Shop.DB.get!(Order, id)\n', { does: 'read', where: 't."id" = $1', at: ['DB.get!'] });

for (const [form, facade] of Object.entries(facades))
  test(`a facade made of ${form} gets a lock, which calls the Repo for the functions and arities that it lacks`, () => {
    assert.match(lockedWith(facade), /Shop\.DB\.get!\(lock.*Shop\.DB\.transaction\(.*Shop\.Primary\.rollback\(/s);
    const reloading = editedWith(facade, '%Order{} = order', '', { does: 'read', argument: { index: 0, fields: ['total'] } });
    assert.match(reloading, /Shop\.Primary\.get!\(query, row\.id, prefix:/);
  });

test('a module that forwards the same names to another store is no Repo', () => {
  assert.doesNotMatch(lockedWith(facades.delegates.replaceAll('Primary', 'Cache')), /DB\.get!\(lock/);
});
