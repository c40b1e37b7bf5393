/** Tests the severities that the lost-update and check-then-act rules assign, in small projects. */

import assert from 'node:assert/strict';
import test from 'node:test';
import { createExtractor } from '../../../../core/elixir/extract';
import { lint } from '../../../../core/lint/linter';
import { rules } from '../../../../core/rules';
import { parsedProject } from '../../../support/project';

const extract = await createExtractor();
const ranking = rules.filter(({ id }) => /read-modify-write|get-then-put|check-then/.test(id));

type Modules = Readonly<Record<string, string>>;

/** Lints the first module, with each module in its own file. A name that starts with a digit becomes a migration. */
function linted(modules: Modules) {
  const facts = Object.entries({ ...modules, Peers: 'def join(peer), do: Node.connect(peer)' }).map(([name, body]) =>
    /^\d/.test(name)
      ? extract(`priv/repo/migrations/${name}.exs`, `defmodule M${name} do\nuse Ecto.Migration\n${body}\nend`)
      : extract(`lib/${name.toLowerCase()}.ex`, `defmodule ${name} do\n${body}\nend`),
  );
  const context = { rpcWrappers: [], project: parsedProject({ facts }) };
  const result = lint(facts[0] ?? assert.fail(), { rules: ranking, context, levelOf: ({ severity }) => severity });
  assert.deepEqual(result.failures, []);
  return result;
}

/** Defines a test that matches `expected` against each finding's severity and messages, or against `nothing` plus the reason. */
function testFindings(name: string, expected: RegExp, modules: Modules): void {
  test(name, () => {
    const { findings, settled } = linted(modules);
    const told = findings.map(({ severity, message, related = [] }) =>
      [severity, message, ...related.map((place) => place.message)].join(' '),
    );
    assert.match(told.join('\n') || `nothing ${settled.map(({ by }) => by.message).join()}`, expected);
  });
}

const request = (code: string) => `def create(conn, %{"id" => id}), do: json(conn, ${code})`;
const job = (code: string, options = '') => `use Oban.Worker${options}\ndef perform(%{args: %{"id" => id}}), do: ${code}`;
const liveView = (code: string) => `use Phoenix.LiveView\ndef handle_event("go", %{"id" => id}, socket), do: {${code}, socket}`;
const server = (code: string, options = ', name: __MODULE__') => `
  use GenServer
  def start_link(id), do: GenServer.start_link(__MODULE__, id${options})
  def handle_info(:tick, id) do
    ${code}
    Process.send_after(self(), :tick, 1_000)
    {:noreply, id}
  end`;
const application = (children: string) =>
  `use Application\ndef start(_, _), do: Supervisor.start_link(${children}, strategy: :one_for_one)`;

const row = (field: string, change = '+ 1', before = '') => `
  def change(id) do
    row = Repo.get!(Row, id)
    ${before}
    row |> Ecto.Changeset.change(${field}: row.${field} ${change}) |> Repo.update()
  end`;
const requestCallsChange = { Web: request('Rows.change(id)') };

testFindings('an attempt counter updated by a request is a warning', /^warning.*Two requests.*attempts go uncounted/, {
  Rows: row('attempts'),
  ...requestCallsChange,
});
testFindings('a failure counter that decides a lockout is a warning', /^warning.*attempts/, {
  Rows: row('failed_logins'),
  Lockout: 'def locked?(%{failed_logins: n}), do: n >= 5',
  ...requestCallsChange,
});
testFindings('a failure counter that decides nothing is info', /^info/, { Rows: row('failed_logins'), ...requestCallsChange });
testFindings('an attempt counter updated only by a job is info', /^info/, { Rows: row('attempts'), Work: job('Rows.change(id)') });
testFindings('an attempt counter stored together with an error is info', /^info/, {
  Rows: row('attempts', '+ 1, last_error: :timeout'),
  ...requestCallsChange,
});
testFindings('an attempt counter with no known caller is info', /^info/, { Rows: row('attempts') });
testFindings('a field that is checked and then decremented counts as stock, and is a warning', /^warning.*Two jobs.*an amount/, {
  Rows: row('left', '- 1', 'if row.left < 1, do: raise("sold out")'),
  Work: job('Rows.change(id)'),
});
testFindings('a counter checked against a limit in its row is a warning', /^warning/, {
  Rows: row('uses', '+ 1', 'if row.uses >= row.max_uses, do: raise("used up")'),
  ...requestCallsChange,
});
testFindings('decrementing a quantity is a warning', /^warning/, { Rows: row('quantity', '- 2'), ...requestCallsChange });
testFindings('incrementing a quantity is info', /^info/, { Rows: row('quantity'), ...requestCallsChange });
testFindings('a view counter is info', /^info/, { Rows: row('views'), ...requestCallsChange });
testFindings('a token total without a limit is info', /^info.*statistic/, { Rows: row('total_tokens', '+ 20'), ...requestCallsChange });
testFindings('a token total checked against a limit is a warning', /^warning/, {
  Rows: row('total_tokens', '+ 20'),
  Quota: 'def over?(row), do: row.total_tokens > 1_000',
  ...requestCallsChange,
});
testFindings('a balance updated by a LiveView is a warning', /^warning.*Two LiveViews/, {
  Page: `${liveView('change(id)')}${row('balance').replace('def', 'defp')}`,
});

const transition = (effect: string, to = 'paid') => `
  def settle(id) do
    order = Repo.get!(Order, id)
    if order.status == :pending do
      order |> Ecto.Changeset.change(status: :${to}) |> Repo.update!()
      ${effect}
    end
  end`;
const mail = 'Mailer.deliver(Emails.receipt(order))';
const requestCallsSettle = { Web: request('Orders.settle(id)') };

testFindings(
  'a mail after marking an order paid in a request is a warning',
  /^warning.*email is sent twice.*one payment is processed twice/,
  {
    Orders: transition(mail),
    ...requestCallsSettle,
  },
);
testFindings('a mail after marking an order paid in a webhook handler is a warning', /^warning/, {
  Orders: transition(mail),
  Hook: '@behaviour Stripe.WebhookHandler\ndef handle_event(%{id: id}), do: Orders.settle(id)',
});
testFindings('a mail after marking an order paid in a job is a warning', /^warning/, {
  Orders: transition(mail),
  Work: job('Orders.settle(id)'),
});
testFindings('a mail after marking an order paid in a unique job is info', /^info/, {
  Orders: transition(mail),
  Work: job('Orders.settle(id)', ', unique: [period: 60]'),
});
testFindings('fulfilment after a racy status change is a warning', /^warning.*`start` runs twice.*stock/, {
  Orders: transition('Fulfilment.start(order)', 'confirmed'),
  Fulfilment: 'def start(order), do: Repo.insert!(%Parcel{order_id: order.id})',
  ...requestCallsSettle,
});
testFindings('an update helper in a credits module is not reported as a side effect', /^nothing/, {
  Orders: transition('Credits.update_request(order)'),
  Credits: 'def update_request(order), do: Repo.insert!(%Entry{order_id: order.id})',
  ...requestCallsSettle,
});
testFindings('a credit inserted with `on_conflict: :nothing` is not reported', /^nothing/, {
  Orders: transition('Ledger.credit(order)'),
  Ledger: 'def credit(order), do: Repo.insert!(%Entry{order_id: order.id}, on_conflict: :nothing)',
  ...requestCallsSettle,
});
testFindings('a mail after a transition out of the paid status is a warning', /^warning/, {
  Orders: transition(mail, 'done').replace(':pending', ':paid'),
  ...requestCallsSettle,
});
const assignmentModules = (...steps: readonly string[]) => ({
  Orders: `def settle(%Order{agent_id: nil} = order) do\n${steps.join('\n')}\nend`,
  ...requestCallsSettle,
});
const assign = 'order |> Ecto.Changeset.change(agent_id: Agents.next()) |> Repo.update!()';
testFindings('a racy assignment of an owner is a warning', /^warning.*both become the owner/, assignmentModules(assign, mail));
testFindings('storing an id after an external request is info', /^info/, assignmentModules('Req.post!("/agents")', assign));
testFindings('a mail after a transition unrelated to payment is info', /^info/, {
  Orders: transition(mail, 'archived'),
  ...requestCallsSettle,
});
testFindings('a full refund is info, since the provider rejects a second one', /^info/, {
  Orders: transition('Stripe.Refund.create(%{charge: id})', 'refunded'),
  ...requestCallsSettle,
});
testFindings('a transition in a server that runs on every node is a warning', /^warning.*Every node runs this process/, {
  Orders: `${server('settle(id)')}${transition(mail).replace('def', 'defp')}`,
});

/** A race in memory that is reported, and whose data counts as neither a statistic nor a copy. */
const undismissed = /^info (?!.*This is a (?:statistic|copy))/;
const counter = (more: string, table = ':hits') => `
  def bump(key) do
    [{_, n}] = :ets.lookup(${table}, key)
    :ets.insert(${table}, {key, n + 1})
  end
  ${more}`;
const count = 'def count(key), do: :ets.lookup_element(:hits, key, 2)';

testFindings('a counter with no known reader is not dismissed', undismissed, { Hits: counter('') });
testFindings('a counter whose getter has no caller is not dismissed', undismissed, { Hits: counter(count) });
testFindings('a counter that is only displayed is info', /^info.*statistic/, {
  Hits: counter(count),
  Web: request('%{hits: Hits.count(id)}'),
});
testFindings('counters that are only emitted as telemetry are info', /^info.*statistic/, {
  Hits: counter('def all, do: :ets.tab2list(:hits)'),
  Poll: 'def run, do: Enum.each(Hits.all(), fn {key, n} -> emit(key, n) end)\ndefp emit(key, n), do: :telemetry.execute([:hits], %{n: n}, %{key: key})',
});
testFindings('a counter used only for a logged average is info', /^info/, {
  Hits: counter(count),
  Log: 'def run(total) do\nn = Hits.count(:all)\nLogger.info("#{if n > 0, do: total / n, else: 0}")\nend',
});
for (const decision of [
  'Hits.count(id) > 100',
  'Limit.check(Hits.count(id))',
  'Queue.push_back(Hits.count(id))',
  'case Hits.count(id) do\n0 -> :a\n_ -> :b\nend',
])
  testFindings(`a counter that is shown, and ${decision}`, undismissed, {
    Hits: counter(count),
    Web: request('Hits.count(id)'),
    Gate: `def pass(id), do: (${decision})`,
    Limit: 'def check(n) when n < 5, do: :ok',
  });
testFindings('a counter in a metrics table is info', /^info/, { Hits: counter('', ':metrics') });
testFindings('a metrics table used in a condition is not dismissed', undismissed, {
  Hits: counter('def hot?(key), do: :ets.lookup_element(:metrics, key, 2) > 9', ':metrics'),
});
testFindings('a balance is a warning even if it is only displayed', /^warning.*money/, {
  Accounts: 'def add(id), do: Store.put(id, Store.get(id) + 1)\ndef show(id), do: Store.get(id)'.replaceAll('Store', 'BalanceStore'),
  Web: request('[Accounts.add(id), Accounts.show(id)]'),
});
testFindings('a sequence number returned to the caller is a warning', /^warning/, {
  Tickets: 'def draw do\nn = Store.get(:last) + 1\nStore.put(:last, n)\nn\nend',
  Web: request('Tickets.draw()'),
});
testFindings('timings that are only logged are info', /^info.*statistic/, {
  Probe: 'def add(id, elapsed), do: Store.put(id, [elapsed | Store.get(id)])\ndef log(id), do: Logger.info(inspect(Store.get(id)))',
});
testFindings('a list of user data is not dismissed even if it is only displayed', undismissed, {
  Inbox: 'def add(id, note), do: Store.put(id, [note | Store.get(id)])\ndef all(id), do: Store.get(id)',
  Web: request('Inbox.all(id)'),
});

const cached = (more: string, name = 'tags') => `
  def add(tag) do
    {:ok, ${name}} = Cachex.get(:shop, :${name})
    Cachex.put(:shop, :${name}, [tag | ${name}])
  end
  ${more}`;
const fill = (key = ':tags') => `def fill, do: Cachex.put(:shop, ${key}, Repo.all(Tag))`;

testFindings('a cache that is refilled on a miss is info', /^info.*copy/, {
  Tags: cached('def all do\nwith {:ok, nil} <- Cachex.get(:shop, :tags), do: Cachex.put(:shop, :tags, Repo.all(Tag))\nend'),
});
testFindings('a periodically rebuilt cache is info', /^info.*copy/, { Tags: cached(fill()), Refresh: server('Tags.fill()') });
testFindings('a cache with a loader function is info', /^info.*copy/, {
  Tags: cached('def all, do: Cachex.fetch(:shop, :tags, fn _ -> {:commit, Repo.all(Tag)} end)'),
});
testFindings('a counter that a job recomputes is info', /^info.*copy/, {
  Hits: counter(''),
  Recount: job(':ets.insert(:hits, {id, Repo.aggregate(Visit, :count)})'),
});
testFindings('a periodically overwritten value is info', /^info.*copy/, {
  Hits: counter(''),
  Sync: server(':ets.insert(:hits, {id, Upstream.count(id)})'),
});
testFindings('a periodically reset counter is not dismissed', undismissed, {
  Hits: counter(''),
  Sync: server(':ets.insert(:hits, {id, 0})'),
});
testFindings('a cache that is loaded only at startup is not dismissed', undismissed, {
  Tags: cached(fill()),
  App: application('[Tags.fill()]'),
});
testFindings('a cache entry is not dismissed if only another key is rebuilt', undismissed, {
  Tags: cached(fill(':brands')),
  Refresh: server('Tags.fill()'),
});
testFindings('cached stock used in a condition is not dismissed even if it is rebuilt', undismissed, {
  Tags: cached(`${fill(':stock')}\ndef left?, do: length(Cachex.get!(:shop, :stock)) > 0`, 'stock'),
  Refresh: server('Tags.fill()'),
});

const stores = {
  ets: counter(''),
  redis: 'def bump(key) do\n{:ok, n} = Redix.command(:redis, ["GET", key])\nRedix.command(:redis, ["SET", key, n + 1])\nend',
  mnesia: 'def bump(key) do\n[{_, _, n}] = :mnesia.dirty_read(:hits, key)\n:mnesia.dirty_write({:hits, key, n + 1})\nend',
  crdt: 'def bump(key), do: DeltaCrdt.put(Crdt, key, DeltaCrdt.get(Crdt, key) + 1)',
  repo: row('balance').replace('change(id)', 'bump(id)'),
};
const bump = 'Hits.bump(id)';
const singletons: Readonly<Record<string, Modules>> = {
  'a global name': { Owner: server(bump, ', name: {:global, __MODULE__}') },
  'a name in Horde for each key': { Owner: server(bump, ', name: {:via, Horde.Registry, {Names, id}}') },
  Highlander: { Owner: server(bump), App: application('[{Highlander, Owner}]') },
};
const perNode: Readonly<Record<string, Modules>> = {
  'a local name': { Owner: server(bump, ', name: :owner') },
  'one place among the children': { Owner: server(bump, ''), App: application('[{Owner, 1}]') },
};

for (const [store, Hits] of Object.entries(stores)) {
  for (const [how, owner] of Object.entries(singletons)) {
    if (store !== 'repo' || !how.includes('key'))
      testFindings(`${store}, one writer by ${how}`, /^nothing Only Owner reaches/, { Hits, ...owner });
    testFindings(`${store}, ${how} and a request`, store === 'ets' ? undismissed : /^warning/, { Hits, ...owner, Web: request(bump) });
  }
  for (const [how, owner] of Object.entries(perNode))
    testFindings(`${store}, a writer on each node by ${how}`, store === 'ets' ? /^nothing Only Owner/ : /Every node runs this process/, {
      Hits,
      ...owner,
    });
}

testFindings('a single writer that registers its own name is not reported', /^nothing Only a process that has registered/, {
  Hits: stores.ets,
  Loop: `def run(id) do\nProcess.register(self(), :loop)\n${bump}\nend`,
});
testFindings('a pool of writers is not dismissed', undismissed, {
  Hits: stores.ets,
  Owner: server(bump, ''),
  App: application('for(n <- 1..4, do: {Owner, n})'),
});
testFindings('a singleton is a warning if a request writes the same field', /^warning.*Another process writes it here/, {
  Hits: stores.repo,
  ...singletons['a global name'],
  Web: request('Repo.update_all(Row, inc: [balance: id])'),
});
testFindings('a node-local Mnesia table with one writer per node is not reported', /^nothing Only Owner/, {
  Hits: `${stores.mnesia}\ndef setup, do: :mnesia.create_table(:hits, ram_copies: [node()])`,
  Owner: server(bump),
});
testFindings('a key that is always the pid of the caller is not reported', /^nothing Every caller writes under its own pid/, {
  Hits: stores.ets,
  Web: request('Hits.bump(self())'),
});
testFindings('a pid key is not dismissed if one caller passes another key', undismissed, {
  Hits: stores.ets,
  Web: request('[Hits.bump(self()), Hits.bump(id)]'),
});

const budgetUpdateCode = (helper: string) => `
  def repair(truck), do: update!(truck, %{budget: truck.budget - price(truck)})
  def update!(truck, attrs), do: Repo.update!(Truck.changeset(truck, attrs))
  ${helper}`;
for (const helper of [
  'def price(%{axles: n}), do: n * 40',
  'def price(t), do: Money.multiply(rate(), t.axles)\ndefp rate, do: Money.new(4)',
])
  testFindings(`no read: ${helper}`, /^(?!.*followed by)/, { Trucks: budgetUpdateCode(helper) });

const claim = (...migrations: readonly string[]): Modules => ({
  Wins: 'def claim(crew, driver), do: Repo.get_by(Win, crew: crew, day: 1 + crew) || Repo.insert!(%Win{crew: crew, driver: driver})',
  Win: 'use Ecto.Schema\nschema "wins" do\nend',
  ...Object.fromEntries(migrations.map((body, at) => [`${at + 9}_step`, body.startsWith('def') ? body : `def change do\n${body}\nend`])),
});
const tableWithUniqueIndex = 'create table(:wins)\ncreate unique_index(:wins, [:crew])';
const [raises, duplicates] = [/second insert raises\. /, /later lookups raise on the duplicate/];

testFindings('a unique index makes the second insert raise', raises, claim(tableWithUniqueIndex));
testFindings('a dropped index allows duplicates', duplicates, claim(tableWithUniqueIndex, 'drop index(:wins, [:crew])'));
testFindings(
  'an index dropped by name in raw SQL allows duplicates',
  duplicates,
  claim(tableWithUniqueIndex, 'execute "DROP INDEX IF EXISTS wins_crew_index"'),
);
testFindings(
  'a dropped and recreated index makes the second insert raise',
  raises,
  claim(tableWithUniqueIndex, 'drop_if_exists unique_index(:wins, :crew)', 'create index(:wins, ["crew"], unique: true)'),
);
testFindings(
  'an index dropped only in `down` makes the second insert raise',
  raises,
  claim(tableWithUniqueIndex, 'def down, do: undo()\ndefp undo, do: drop(index(:wins, [:crew]))'),
);
testFindings(
  'an index whose column was removed allows duplicates',
  duplicates,
  claim(tableWithUniqueIndex, 'alter table(:wins) do\nremove :crew\nend'),
);
testFindings(
  'an index with more columns than the lookup is pointed out',
  /more columns than the lookup/,
  claim(tableWithUniqueIndex, 'drop index(:wins, [:crew])\ncreate unique_index(:wins, [:crew, :day, :driver])'),
);
testFindings(
  'a partial index is pointed out',
  /only some rows/,
  claim('create table(:wins)\ncreate unique_index(:wins, [:crew], where: "day > 0")'),
);
testFindings(
  'a unique index created in raw SQL makes the second insert raise',
  raises,
  claim('create table(:wins)\nexecute "CREATE UNIQUE INDEX one ON wins (crew, day)", "DROP INDEX one"'),
);
testFindings(
  'a unique index is tracked through table and column renames',
  raises,
  claim(
    'create table(:races)\ncreate unique_index(:races, [:team])',
    'rename table(:races), to: table(:wins)',
    'rename table(:wins), :team, to: :crew',
  ),
);

test('the suggested upsert targets the existing unique index, and is withheld if the index has more columns', () => {
  const editsOf = (modules: Modules) => JSON.stringify(linted(modules).findings.flatMap(({ suggestions }) => suggestions?.() ?? []));
  assert.match(editsOf(claim(tableWithUniqueIndex)), /conflict_target: \[:crew\]/);
  assert.equal(editsOf(claim('create table(:wins)\ncreate unique_index(:wins, [:crew, :day, :driver])')), '[]');
});

testFindings('a bonus granted after an insert without a unique index is a warning', /^warning.*money/, {
  ...claim('create table(:wins)'),
  Wins: 'def claim(id) do\nunless Repo.get_by(Win, crew: id) do\nRepo.insert!(%Win{crew: id})\nBonus.grant(id)\nend\nend',
  Bonus: 'def grant(id), do: Repo.insert!(%Entry{crew: id})',
  Web: request('Wins.claim(id)'),
});
