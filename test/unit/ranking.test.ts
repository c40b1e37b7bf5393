/** How the rules of lost updates and of check-then-act races rank what they find, in small projects. */

import assert from 'node:assert/strict';
import test from 'node:test';
import { createExtractor } from '../../core/elixir/extract';
import { lint } from '../../core/lint/linter';
import { rules } from '../../core/rules';
import { parsedProject } from '../support/project';

const extract = await createExtractor();
const ranking = rules.filter(({ id }) => /read-modify-write|get-then-put|check-then/.test(id));

type Modules = Readonly<Record<string, string>>;

/** Each module is a file, and the first is linted. A name that begins with a digit is that of a migration. */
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

/** The severities, with the messages and related places; or why nothing is reported. */
function says(name: string, expected: RegExp, modules: Modules): void {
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
const asked = { Web: request('Rows.change(id)') };

says('attempts that a request counts', /^warning.*Two requests.*attempts go uncounted/, { Rows: row('attempts'), ...asked });
says('failures that decide a lockout', /^warning.*attempts/, {
  Rows: row('failed_logins'),
  Lockout: 'def locked?(%{failed_logins: n}), do: n >= 5',
  ...asked,
});
says('failures that decide nothing', /^info/, { Rows: row('failed_logins'), ...asked });
says('the attempts of a job are its own', /^info/, { Rows: row('attempts'), Work: job('Rows.change(id)') });
says('attempts that are only recorded beside an error', /^info/, {
  Rows: row('attempts', '+ 1, last_error: :timeout'),
  ...asked,
});
says('attempts that nothing is seen to reach', /^info/, { Rows: row('attempts') });
says('what is checked and then taken from is stock', /^warning.*Two jobs.*an amount/, {
  Rows: row('left', '- 1', 'if row.left < 1, do: raise("sold out")'),
  Work: job('Rows.change(id)'),
});
says('uses up to a limit of the row', /^warning/, {
  Rows: row('uses', '+ 1', 'if row.uses >= row.max_uses, do: raise("used up")'),
  ...asked,
});
says('a supply is taken from', /^warning/, { Rows: row('quantity', '- 2'), ...asked });
says('a quantity is added to', /^info/, { Rows: row('quantity'), ...asked });
says('views that a request counts', /^info/, { Rows: row('views'), ...asked });
says('a tally of tokens', /^info.*statistic/, { Rows: row('total_tokens', '+ 20'), ...asked });
says('a tally of tokens that has a limit', /^warning/, {
  Rows: row('total_tokens', '+ 20'),
  Quota: 'def over?(row), do: row.total_tokens > 1_000',
  ...asked,
});
says('a balance that a LiveView changes itself', /^warning.*Two LiveViews/, {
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
const settling = { Web: request('Orders.settle(id)') };

says('a paid order is mailed twice', /^warning.*email is sent twice.*one payment is processed twice/, {
  Orders: transition(mail),
  ...settling,
});
says('by the handler of a webhook', /^warning/, {
  Orders: transition(mail),
  Hook: '@behaviour Stripe.WebhookHandler\ndef handle_event(%{id: id}), do: Orders.settle(id)',
});
says('by a job', /^warning/, { Orders: transition(mail), Work: job('Orders.settle(id)') });
says('not by a unique job', /^info/, { Orders: transition(mail), Work: job('Orders.settle(id)', ', unique: [period: 60]') });
says('an order is fulfilled twice', /^warning.*`start` runs twice.*stock/, {
  Orders: transition('Fulfilment.start(order)', 'confirmed'),
  Fulfilment: 'def start(order), do: Repo.insert!(%Parcel{order_id: order.id})',
  ...settling,
});
says('a row that a context of credits only updates', /^nothing/, {
  Orders: transition('Credits.update_request(order)'),
  Credits: 'def update_request(order), do: Repo.insert!(%Entry{order_id: order.id})',
  ...settling,
});
says('a credit that is booked once', /^nothing/, {
  Orders: transition('Ledger.credit(order)'),
  Ledger: 'def credit(order), do: Repo.insert!(%Entry{order_id: order.id}, on_conflict: :nothing)',
  ...settling,
});
says('an order that was paid is mailed twice', /^warning/, { Orders: transition(mail, 'done').replace(':pending', ':paid'), ...settling });
const assigning = (...steps: readonly string[]) => ({
  Orders: `def settle(%Order{agent_id: nil} = order) do\n${steps.join('\n')}\nend`,
  ...settling,
});
const assign = 'order |> Ecto.Changeset.change(agent_id: Agents.next()) |> Repo.update!()';
says('two become the owner', /^warning.*both become the owner/, assigning(assign, mail));
says('an id that another system gives is no owner', /^info/, assigning('Req.post!("/agents")', assign));
says('a mail about something else', /^info/, { Orders: transition(mail, 'archived'), ...settling });
says('a full refund is refused the second time', /^info/, {
  Orders: transition('Stripe.Refund.create(%{charge: id})', 'refunded'),
  ...settling,
});
says('a server on every node', /^warning.*Every node runs this process/, {
  Orders: `${server('settle(id)')}${transition(mail).replace('def', 'defp')}`,
});

const counter = (more: string, table = ':hits') => `
  def bump(key) do
    [{_, n}] = :ets.lookup(${table}, key)
    :ets.insert(${table}, {key, n + 1})
  end
  ${more}`;
const count = 'def count(key), do: :ets.lookup_element(:hits, key, 2)';

says('a counter that nothing reads', /^warning/, { Hits: counter('') });
says('a counter that is returned to nobody', /^warning/, { Hits: counter(count) });
says('a counter that is shown', /^info.*statistic/, { Hits: counter(count), Web: request('%{hits: Hits.count(id)}') });
says('counters that are emitted', /^info.*statistic/, {
  Hits: counter('def all, do: :ets.tab2list(:hits)'),
  Poll: 'def run, do: Enum.each(Hits.all(), fn {key, n} -> emit(key, n) end)\ndefp emit(key, n), do: :telemetry.execute([:hits], %{n: n}, %{key: key})',
});
says('an average that is logged', /^info/, {
  Hits: counter(count),
  Log: 'def run(total) do\nn = Hits.count(:all)\nLogger.info("#{if n > 0, do: total / n, else: 0}")\nend',
});
for (const decision of [
  'Hits.count(id) > 100',
  'Limit.check(Hits.count(id))',
  'Queue.push_back(Hits.count(id))',
  'case Hits.count(id) do\n0 -> :a\n_ -> :b\nend',
])
  says(`a counter that is shown, and ${decision}`, /^warning/, {
    Hits: counter(count),
    Web: request('Hits.count(id)'),
    Gate: `def pass(id), do: (${decision})`,
    Limit: 'def check(n) when n < 5, do: :ok',
  });
says('a table of metrics', /^info/, { Hits: counter('', ':metrics') });
says('a table of metrics that decides', /^warning/, {
  Hits: counter('def hot?(key), do: :ets.lookup_element(:metrics, key, 2) > 9', ':metrics'),
});
says('a balance that is only shown', /^warning.*money/, {
  Accounts: 'def add(id), do: Store.put(id, Store.get(id) + 1)\ndef show(id), do: Store.get(id)'.replaceAll('Store', 'BalanceStore'),
  Web: request('[Accounts.add(id), Accounts.show(id)]'),
});
says('a number that is drawn and shown', /^warning/, {
  Tickets: 'def draw do\nn = Store.get(:last) + 1\nStore.put(:last, n)\nn\nend',
  Web: request('Tickets.draw()'),
});
says('timings that are logged', /^info.*statistic/, {
  Probe: 'def add(id, elapsed), do: Store.put(id, [elapsed | Store.get(id)])\ndef log(id), do: Logger.info(inspect(Store.get(id)))',
});
says('a list that is only shown', /^warning/, {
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

says('a cache that is filled on a miss', /^info.*copy/, {
  Tags: cached('def all do\nwith {:ok, nil} <- Cachex.get(:shop, :tags), do: Cachex.put(:shop, :tags, Repo.all(Tag))\nend'),
});
says('a copy that is rebuilt at intervals', /^info.*copy/, { Tags: cached(fill()), Refresh: server('Tags.fill()') });
says('a cache with a loader', /^info.*copy/, {
  Tags: cached('def all, do: Cachex.fetch(:shop, :tags, fn _ -> {:commit, Repo.all(Tag)} end)'),
});
says('a count that is taken again', /^info.*copy/, {
  Hits: counter(''),
  Recount: job(':ets.insert(:hits, {id, Repo.aggregate(Visit, :count)})'),
});
says('a value that is overwritten at intervals', /^info.*copy/, {
  Hits: counter(''),
  Sync: server(':ets.insert(:hits, {id, Upstream.count(id)})'),
});
says('a counter that is reset at intervals', /^warning/, { Hits: counter(''), Sync: server(':ets.insert(:hits, {id, 0})') });
says('data that is only loaded at the start', /^warning/, { Tags: cached(fill()), App: application('[Tags.fill()]') });
says('another key is rebuilt', /^warning/, { Tags: cached(fill(':brands')), Refresh: server('Tags.fill()') });
says('a copy of stock that decides', /^warning/, {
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
    if (store !== 'repo' || !how.includes('key')) says(`${store}, one writer by ${how}`, /^nothing Only Owner reaches/, { Hits, ...owner });
    says(`${store}, ${how} and a request`, /^warning/, { Hits, ...owner, Web: request(bump) });
  }
  for (const [how, owner] of Object.entries(perNode))
    says(`${store}, a writer on each node by ${how}`, store === 'ets' ? /^nothing Only Owner/ : /Every node runs this process/, {
      Hits,
      ...owner,
    });
}

says('a process that registers itself', /^nothing Only a process that has registered/, {
  Hits: stores.ets,
  Loop: `def run(id) do\nProcess.register(self(), :loop)\n${bump}\nend`,
});
says('a pool of writers', /^warning/, { Hits: stores.ets, Owner: server(bump, ''), App: application('for(n <- 1..4, do: {Owner, n})') });
says('a singleton, and a request that writes the same field', /^warning.*Another process writes it here/, {
  Hits: stores.repo,
  ...singletons['a global name'],
  Web: request('Repo.update_all(Row, inc: [balance: id])'),
});
says('a table of Mnesia that stays on its node', /^nothing Only Owner/, {
  Hits: `${stores.mnesia}\ndef setup, do: :mnesia.create_table(:hits, ram_copies: [node()])`,
  Owner: server(bump),
});
says('every caller gives its pid for the key', /^nothing Every caller writes under its own pid/, {
  Hits: stores.ets,
  Web: request('Hits.bump(self())'),
});
says('one caller gives another key', /^warning/, { Hits: stores.ets, Web: request('[Hits.bump(self()), Hits.bump(id)]') });

const spending = (helper: string) => `
  def repair(truck), do: update!(truck, %{budget: truck.budget - price(truck)})
  def update!(truck, attrs), do: Repo.update!(Truck.changeset(truck, attrs))
  ${helper}`;
for (const helper of [
  'def price(%{axles: n}), do: n * 40',
  'def price(t), do: Money.multiply(rate(), t.axles)\ndefp rate, do: Money.new(4)',
])
  says(`no read: ${helper}`, /^(?!.*followed by)/, { Trucks: spending(helper) });

const claim = (...migrations: readonly string[]): Modules => ({
  Wins: 'def claim(crew, driver), do: Repo.get_by(Win, crew: crew, day: 1 + crew) || Repo.insert!(%Win{crew: crew, driver: driver})',
  Win: 'use Ecto.Schema\nschema "wins" do\nend',
  ...Object.fromEntries(migrations.map((body, at) => [`${at + 9}_step`, body.startsWith('def') ? body : `def change do\n${body}\nend`])),
});
const created = 'create table(:wins)\ncreate unique_index(:wins, [:crew])';
const [raises, duplicates] = [/second insert raises\. /, /later lookups raise on the duplicate/];

says('an index', raises, claim(created));
says('a dropped index', duplicates, claim(created, 'drop index(:wins, [:crew])'));
says('dropped by its name in SQL', duplicates, claim(created, 'execute "DROP INDEX IF EXISTS wins_crew_index"'));
says(
  'dropped and made again',
  raises,
  claim(created, 'drop_if_exists unique_index(:wins, :crew)', 'create index(:wins, ["crew"], unique: true)'),
);
says('dropped on the way down', raises, claim(created, 'def down, do: undo()\ndefp undo, do: drop(index(:wins, [:crew]))'));
says('its column is removed', duplicates, claim(created, 'alter table(:wins) do\nremove :crew\nend'));
says(
  'a wider index',
  /more columns than the lookup/,
  claim(created, 'drop index(:wins, [:crew])\ncreate unique_index(:wins, [:crew, :day, :driver])'),
);
says('a partial index', /only some rows/, claim('create table(:wins)\ncreate unique_index(:wins, [:crew], where: "day > 0")'));
says('an index in SQL', raises, claim('create table(:wins)\nexecute "CREATE UNIQUE INDEX one ON wins (crew, day)", "DROP INDEX one"'));
says(
  'a renamed table and column',
  raises,
  claim(
    'create table(:races)\ncreate unique_index(:races, [:team])',
    'rename table(:races), to: table(:wins)',
    'rename table(:wins), :team, to: :crew',
  ),
);

test('the upsert names the index that exists, and there is none for a wider one', () => {
  const editsOf = (modules: Modules) => JSON.stringify(linted(modules).findings.flatMap(({ suggestions }) => suggestions?.() ?? []));
  assert.match(editsOf(claim(created)), /conflict_target: \[:crew\]/);
  assert.equal(editsOf(claim('create table(:wins)\ncreate unique_index(:wins, [:crew, :day, :driver])')), '[]');
});

says('a bonus is granted with a row that is not unique', /^warning.*money/, {
  ...claim('create table(:wins)'),
  Wins: 'def claim(id) do\nunless Repo.get_by(Win, crew: id) do\nRepo.insert!(%Win{crew: id})\nBonus.grant(id)\nend\nend',
  Bonus: 'def grant(id), do: Repo.insert!(%Entry{crew: id})',
  Web: request('Wins.claim(id)'),
});
