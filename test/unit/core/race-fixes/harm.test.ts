/** Tests that candidates which remove a race but would break a non-concurrent call are adapted or withheld. */
import assert from 'node:assert/strict';
import test from 'node:test';
import { candidatesIn, functionsOf, type Race } from '../../../support/race-fixes';

function reloadCandidate(write: string, files: Race['files'] = {}) {
  const code = `def add(%Order{} = order) do\n  changeset = Order.changeset(order, %{total: order.total + 1})\n  ${write}\nend`;
  const read = { does: 'read', argument: { index: 0, fields: ['total'] }, isBlamed: true } as const;
  const calls: Race['calls'] = [{ name: 'Shop.add/1', steps: [read, { does: 'update', at: [write] }] }];
  return candidatesIn({ code, calls, files, orders: { changed: { total: 'number' } } })[0] ?? assert.fail(write);
}
const update = 'Repo.update(changeset)';
const repoWith = (code: string) => ({ 'lib/shop/repo.ex': `defmodule Shop.Repo do\nuse Ecto.Repo, otp_app: :shop\n${code}\nend` });

test('a reload names the field of a renamed column', () => {
  const schema = 'defmodule Shop.Order do\nuse Ecto.Schema\nschema "orders" do\nfield :sum, :integer, source: :total\nend\nend';
  assert.match(functionsOf(reloadCandidate(update, { 'lib/shop/order.ex': schema })), /lock_row!\(order, \[:sum\]\)/);
});

test('a reload is marked harmful with `prepare_query`, a possibly unsaved struct, or stale-entry handling', () => {
  assert.equal(reloadCandidate(update).harm, undefined);
  assert.match(reloadCandidate(update, repoWith('def prepare_query(_, q, o), do: {visible(q), o}')).harm ?? '', /prepare_query/);
  for (const write of ['Repo.insert_or_update(changeset)', `if order.id, do: ${update}, else: Repo.insert(changeset)`])
    assert.match(reloadCandidate(write).harm ?? '', /not stored/, write);
  for (const write of ['Repo.update(Ecto.Changeset.optimistic_lock(changeset, :v))', 'Repo.update(changeset, allow_stale: true)'])
    assert.match(reloadCandidate(write).harm ?? '', /outdated/, write);
});

test('embeds make a reload harmful only if they are reloaded and have a virtual field, at any depth', () => {
  const harmWith = (own: string, inner = '') => {
    const schema = (name: string, head: string, body: string) =>
      `defmodule Shop.${name} do\nuse Ecto.Schema\n${head} do\n${body}\nend\ndef changeset(x, _), do: x\nend\n`;
    const embeds = schema('A', 'embedded_schema', 'embeds_many :b, Shop.B') + schema('B', 'embedded_schema', inner);
    return reloadCandidate(update, { 'lib/shop/order.ex': schema('Order', 'schema "orders"', own) + embeds }).harm ?? '';
  };
  const virtual = 'field :x, :integer, virtual: true';
  assert.equal(harmWith('embeds_one :other, Shop.A', virtual), '');
  assert.match(harmWith('embeds_one :total, Shop.A', virtual), /embed/);
  assert.match(harmWith(`embeds_one :total, C do\n${virtual}\nend`), /embed/);
  assert.equal(harmWith(`embeds_one :total, Shop.A\n${virtual}`), '');
});

const exists = 'Repo.exists?(where(Order, user_id: ^id))';

function openOrderCandidates(check: string, more = '') {
  const code = `def open(id, force) do\n  if ${check} do\n    {:error, force}\n  else\n    create(id)\n  end\nend\n\n${more}\ndefp create(id), do: Repo.insert(Order.changeset(%Order{user_id: id}, %{}))`;
  const read = {
    does: 'read',
    at: [...(more.includes(exists) ? [exists] : []), check],
    where: 't."user_id" = $1',
    isBlamed: true,
  } as const;
  const calls: Race['calls'] = [{ name: 'Shop.open/2', isRefusedSecond: true, steps: [read, { does: 'insert', at: ['Repo.insert'] }] }];
  return candidatesIn({ code, calls, orders: { twins: { columns: ['user_id'], earlier: [] } } });
}
const unlessNil = ['taken?(id)', `defp taken?(nil), do: false\ndefp taken?(id), do: ${exists}`] as const;

test('no unique index is proposed if the code can skip or override the existence check', () => {
  const hasIndex = (check: string, more?: string) => openOrderCandidates(check, more).some(({ kind }) => kind === 'unique-index');
  assert.deepEqual([hasIndex(exists), hasIndex(`id && ${exists}`), hasIndex(...unlessNil)], [true, true, true]);
  for (const check of [`${exists} and !force`, `!force && ${exists}`, `unless(force, do: ${exists})`]) assert.ok(!hasIndex(check), check);
  assert.ok(!hasIndex('taken?(id, force)', `defp taken?(_, true), do: false\ndefp taken?(id, _), do: ${exists}`));
  const byFilter = `defp taken?(%User{id: id, status: "on"}) when not is_nil(id), do: ${exists}\ndefp taken?(%User{}), do: true`;
  assert.ok(hasIndex('taken?(%User{id: id, status: "on"})', byFilter));
  assert.ok(!hasIndex(exists, 'def open_another(id), do: create(id)'));
});

test('the parent row lock gets a nil check if the existence check tolerates a nil key', () => {
  const lock = (check: string, more?: string) =>
    functionsOf(openOrderCandidates(check, more).find(({ kind }) => kind === 'row-lock') ?? assert.fail());
  for (const fixed of [lock(...unlessNil), lock(`id && ${exists}`)]) assert.match(fixed, /if id, do: Repo\.get\(lock/);
  assert.match(lock(exists), /\n +Repo\.get\(lock/);
});
