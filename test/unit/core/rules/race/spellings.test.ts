/** Common ways to write a lost update. Each must be a warning with an edit, and its corrected version must not be reported. */
import assert from 'node:assert/strict';
import test from 'node:test';
import { sourceOf } from '../../../../../core/analysis/sources/project-sources';
import { createExtractor } from '../../../../../core/elixir/extract';
import { lint } from '../../../../../core/lint/linter';
import { applicableRulesIn, createPrefilter } from '../../../../../core/lint/prefilter';
import { rules } from '../../../../../core/rules';
import { applyEdits, dedent } from '../../../../../core/text/positions';
import { parsedProject } from '../../../../support/project';
import { resultsOfSuggestions } from '../../../../support/suggestions';

const server = `
  defmodule Kv do
    def get(key), do: GenServer.call({:global, Kv}, {:get, key})
    def put(key, value), do: GenServer.call({:global, Kv}, {:put, key, value})
    def set(key, value), do: GenServer.cast({:global, Kv}, {:put, key, value})
  end`;

const serverWithUpdate = server.replace(
  'def set',
  'def update(key, fun), do: GenServer.call({:global, Kv}, {:update, key, fun})\n    def set',
);
const nebulex = 'defmodule Shop.Cache do\n  use Nebulex.Cache, otp_app: :shop, adapter: Nebulex.Adapters.Partitioned\nend';

/** `bad` and `fixed` are bodies of `run(key, amount)`. The code must contain `offers` after the first edit. `other` is a second file. */
const spellings: Record<string, { bad: string; fixed: string; offers: string; other?: string }> = {
  'get and put': {
    bad: 'value = Storage.get(key)\nStorage.put(key, value - amount)',
    fixed: 'Storage.update(key, &(&1 - amount))',
    offers: 'Storage.compare_and_set(key, value, value - amount)',
  },
  'in one expression': {
    bad: 'Inventory.set(key, (Inventory.get(key) || 0) - amount)',
    fixed: 'Inventory.add(key, -amount)',
    offers: 'Inventory.compare_and_set(key, current, (current || 0) - amount)',
  },
  'in a pipe': {
    bad: 'key |> Store.get() |> Kernel.+(amount) |> then(&Store.put(key, &1))',
    fixed: ':global.trans({key, self()}, fn -> key |> Store.get() |> Kernel.+(amount) |> then(&Store.put(key, &1)) end)',
    offers: 'Store.compare_and_set(key, current, updated)',
  },
  'read and write under a condition': {
    bad: 'balance = KV.read(key)\nif balance >= amount, do: KV.write(key, balance - amount), else: {:error, :insufficient}',
    fixed: 'balance = KV.read(key)\nif balance >= amount, do: KV.write(key, balance - amount, expected: balance), else: {:error, :low}',
    offers: '{:error, :conflict} -> run(key, amount)',
  },
  'fetch and set in with': {
    bad: 'with {:ok, left} <- Seats.fetch(key),\n     :ok <- Seats.set(key, left - amount) do\n  {:ok, left - amount}\nend',
    fixed: 'with {:ok, left} <- Seats.fetch(key), do: Seats.compare_and_swap(key, left, left - amount)',
    offers: ':ok <- Seats.compare_and_set(key, left, left - amount)',
  },
  'lookup and insert in case': {
    bad: 'case Tally.lookup(key) do\n  {:ok, count} -> Tally.insert(key, count + amount)\n  :error -> Tally.insert(key, amount)\nend',
    fixed: 'Tally.transaction(fn -> with {:ok, count} <- Tally.lookup(key), do: Tally.insert(key, count + amount) end)',
    offers: ':global.trans({{Tally, key}, self()}',
  },
  'load and save of a record': {
    bad: '{:ok, account} = Accounts.load(key)\nAccounts.save(%{account | balance: account.balance - amount})',
    fixed: '{:ok, account} = Accounts.load(key)\nAccounts.save(%{account | balance: account.balance - amount}, account.version)',
    offers: 'Accounts.compare_and_set(account, %{account |',
  },
  'a list that grows': {
    bad: 'items = Carts.load(key)\n:ok = Carts.store(key, [amount | items])\n{:ok, length(items) + 1}',
    fixed: 'Carts.update(key, fn items -> [amount | items] end)',
    offers: 'Carts.compare_and_set(key, items, [amount | items])',
  },
  'a getter and a setter': {
    bad: 'left = Bank.balance(key) - amount\nBank.set_balance(key, left)\nleft',
    fixed: 'lock = Mutex.await(Locks, key)\nBank.set_balance(key, Bank.balance(key) - amount)\nMutex.release(Locks, lock)',
    offers: 'current = Bank.balance(key)',
  },
  'a record in a pipe': {
    bad: 'key |> Wallets.get() |> Map.update!(:balance, &(&1 - amount)) |> Wallets.save()',
    fixed: 'Wallets.update(key, fn wallet -> Map.update!(wallet, :balance, &(&1 - amount)) end)',
    offers: ':global.trans({{Wallets, key}, self()}',
  },
  'a client that is given its server': {
    bad: 'pid = key\nCounter.set(pid, Counter.get(pid) + amount)',
    fixed: 'Store.put(self(), Store.get(self()) + amount + key)',
    offers: 'Counter.compare_and_set(pid, current, current + amount)',
  },
  'an agent that is given module and function': {
    bad: 'n = Agent.get(Stock, Map, :get, [key, 0])\nAgent.update(Stock, Map, :put, [key, n + amount])',
    fixed: 'Agent.update(Stock, Map, :update, [key, amount, &(&1 + amount)])',
    offers: 'Agent.update(Stock, fn state ->',
  },
  'put_in on an agent': {
    bad: 'n = Agent.get(Stock, & &1[key])\nAgent.update(Stock, &put_in(&1[key], n + amount))',
    fixed: 'Agent.update(Stock, &put_in(&1[key], &1[key] + amount))',
    offers: 'put_in(state[key], n + amount)',
  },
  'without a key': {
    bad: 'next = Sequence.value() + amount\nSequence.set(next)\nAudit.log(key, next)',
    fixed: 'Audit.log(key, Sequence.increment(amount))',
    offers: 'Sequence.compare_and_set(current, next)',
  },
  'a transfer between two keys': {
    bad: 'from = Store.get(key)\nto = Store.get(:bank)\nStore.put(key, from - amount)\nStore.put(:bank, to + amount)',
    fixed: 'Store.transfer(key, :bank, amount)',
    offers: ':global.trans({Store, self()}',
  },
  'a field of an agent': {
    bad: 'ticket = Agent.get(key, & &1.last) + amount\nAgent.update(key, &%{&1 | last: ticket})\nticket',
    fixed: 'Agent.get_and_update(key, &{&1.last + amount, %{&1 | last: &1.last + amount}})',
    offers: '{ticket, %{state | last: ticket}}',
  },
  'a key of an agent under a condition': {
    bad: `
      left = Agent.get(Stock, &Map.get(&1, key, 0))

      if left >= amount do
        Agent.update(Stock, fn stock -> Map.put(stock, key, left - amount) end)
        {:ok, left - amount}
      else
        {:error, :sold_out}
      end`,
    fixed: 'limit = Agent.get(Stock, & &1.limit)\nAgent.update(Stock, &Map.put(&1, key, limit - amount))',
    offers: '{{:ok, left - amount}, Map.put(stock, key, left - amount)}',
  },
  'the whole state of an agent': {
    bad: 'stock = Agent.get(Stock, & &1)\nAgent.update(Stock, fn _ -> Map.put(stock, key, amount) end)',
    fixed: 'Agent.update(Stock, &Map.put(&1, key, amount))',
    offers: 'Agent.update(Stock, fn stock -> Map.put(stock, key, amount) end)',
  },
  'two calls of a server': {
    bad: 'count = GenServer.call(Counter, {:get, key})\nGenServer.call(Counter, {:put, key, count + amount})',
    fixed: 'GenServer.call(Counter, {:add, key, amount})',
    offers: '{:compare_and_set, key, count, count + amount}',
  },
  'a call and a cast': {
    bad: 'count = GenServer.call(key, :get)\nGenServer.cast(key, {:set, count + amount})',
    fixed: 'GenServer.cast(key, {:add, amount})',
    offers: 'GenServer.call(key, {:compare_and_set, count, count + amount})',
  },
  'client functions': {
    other: server,
    bad: 'Kv.put(key, Kv.get(key) + amount)',
    fixed: 'Kv.put(key, Kv.get(:base) + amount)',
    offers: 'Kv.compare_and_set(key, current, current + amount)',
  },
  'a client function that casts': {
    other: server,
    bad: 'Kv.set(key, Kv.get(key) + amount)',
    fixed: 'Kv.set(key, Kv.get(key) || amount)',
    offers: 'Kv.compare_and_set(key, current, current + amount)',
  },
  'a store that has an update function': {
    other: serverWithUpdate,
    bad: 'count = Kv.get(key)\nKv.put(key, count * amount)',
    fixed: 'Kv.update(key, &(&1 * amount))',
    offers: 'Kv.update(key, fn count -> count * amount end)',
  },
  erpc: {
    bad: 'count = :erpc.call(:a@b, Store, :get, [key], 500)\n:erpc.call(:a@b, Store, :put, [key, count + amount], 500)',
    fixed: ':erpc.call(:a@b, Store, :increment, [key, amount], 500)',
    offers: ':compare_and_set, [key, count, count + amount]',
  },
  'ETS on another node': {
    bad: '[{_, n}] = :rpc.call(:a@b, :ets, :lookup, [:hits, key], 500)\n:rpc.call(:a@b, :ets, :insert, [:hits, {key, n + amount}], 500)',
    fixed: ':rpc.call(:a@b, :ets, :update_counter, [:hits, key, amount], 500)',
    offers: ':global.trans(',
  },
  'a Raft query and command': {
    bad: '{:ok, left, _} = :ra.consistent_query(Stock, &Map.get(&1, key))\n:ra.process_command(Stock, {:put, key, left - amount})',
    fixed: ':ra.process_command(Stock, {:take, key, amount})',
    offers: '{:compare_and_set, key, left, left - amount}',
  },
  persistent_term: {
    bad: ':persistent_term.put(key, :persistent_term.get(key, 0) + amount)',
    fixed: ':counters.add(:persistent_term.get(key), 1, amount)',
    offers: '[node()]',
  },
  atomics: {
    bad: 'left = :atomics.get(key, 1) - amount\n:atomics.put(key, 1, left)\n{:ok, left}',
    fixed: '{:ok, :atomics.sub_get(key, 1, amount)}',
    offers: 'left = :atomics.sub_get(key, 1, amount)',
  },
  ETS: {
    bad: 'case :ets.lookup(:hits, key) do\n  [{_, n}] -> :ets.insert(:hits, {key, n + amount})\n  [] -> :ets.insert(:hits, {key, amount})\nend',
    fixed: ':ets.update_counter(:hits, key, amount, {key, 0})',
    offers: ':ets.update_counter(:hits, key, {2, amount}, {key, 0})',
  },
  Redis: {
    bad: '{:ok, raw} = Redix.command(:redis, ["GET", key])\nleft = String.to_integer(raw || "0") - amount\nRedix.command(:redis, ["SET", key, left])\nleft',
    fixed:
      'Redix.command!(:redis, ["WATCH", key])\nn = Redix.command!(:redis, ["GET", key])\nRedix.command!(:redis, ["MULTI"])\nRedix.command!(:redis, ["SET", key, n - amount])\nRedix.command!(:redis, ["EXEC"])',
    offers: '{:ok, left} = Redix.command(:redis, ["DECRBY", key, amount])',
  },
  'a hash in Redis, through a wrapper': {
    bad: 'n = Redis.command!(["HGET", "stock", key])\nRedis.command!(["HSET", "stock", key, String.to_integer(n) - amount])\n:ok',
    fixed: 'n = Redis.command!(["HGET", "stock", "limit"])\nRedis.command!(["HSET", "stock", key, String.to_integer(n) - amount])',
    offers: '["HINCRBY", "stock", key, -amount]',
  },
  ConCache: {
    bad: 'ConCache.put(:carts, key, [amount | ConCache.get(:carts, key)])',
    fixed: 'ConCache.update(:carts, key, &{:ok, [amount | &1]})',
    offers: 'ConCache.isolated(:carts, key, fn ->',
  },
  CubDB: {
    bad: 'count = CubDB.get(Db, key)\nCubDB.put(Db, key, count + amount)',
    fixed: 'CubDB.update(Db, key, amount, &(&1 + amount))',
    offers: 'CubDB.get_and_update(Db, key, fn count -> {:ok, count + amount} end)',
  },
  Nebulex: {
    other: nebulex,
    bad: 'Shop.Cache.put(key, Shop.Cache.get!(key) + amount)',
    fixed: 'Shop.Cache.incr(key, amount)',
    offers: 'Shop.Cache.transaction(',
  },
};

const noStores: Record<string, { body: string; other?: string }> = {
  'a map': { body: 'Map.put(key, :n, Map.get(key, :n) + amount)' },
  'the process dictionary': { body: 'Process.put(key, Process.get(key) + amount)' },
  'a file': { body: 'File.write!(key, File.read!(key) <> amount)' },
  'a session': { body: 'conn = key\nput_session(conn, :n, get_session(conn, :n) + amount)' },
  'a changeset': { body: 'changeset = key\nput_change(changeset, :n, get_change(changeset, :n) + amount)' },
  'a structure of a library': { body: 'Vector.set(key, 0, Vector.get(key, 0) + amount)' },
  'a structure of the project': {
    other: 'defmodule Store do\n  def get(store), do: store.n\n  def put(store, n), do: %{store | n: n}\nend',
    body: 'Store.put(key, Store.get(key) + amount)',
  },
  'a module over files': {
    other:
      'defmodule Store do\n  def load(path), do: Jason.decode!(File.read!(path))\n  def save(path, n), do: File.write!(path, Jason.encode!(n))\nend',
    body: 'Store.save(key, Store.load(key) + amount)',
  },
  'a module over the process dictionary': {
    other: 'defmodule Store do\n  def get(key), do: Process.get(key)\n  def put(key, n), do: Process.put(key, n)\nend',
    body: 'Store.put(key, Store.get(key) + amount)',
  },
  'the metadata of a process': { body: ':logger.set_process_metadata(Map.put(:logger.get_process_metadata(), key, amount))' },
  'two servers': { body: 'GenServer.call(Backup, {:put, key, GenServer.call(Primary, {:get, key}) + amount})' },
};

const extract = await createExtractor();
const defaults = rules.filter(({ strict }) => !strict);
const prefilter = createPrefilter(defaults);
const moduleWith = (body: string) =>
  `defmodule Shop do\n  def run(key, amount) do\n${dedent(body).replace(/^(?=.)/gm, '    ')}\n  end\nend\n`;

function findingsIn(text: string, other = '') {
  const file = extract('lib/example.ex', text);
  const project = parsedProject({ facts: [file, extract('lib/other.ex', dedent(other))] });
  const context = { rpcWrappers: [], project };
  const { findings, failures } = lint(file, {
    rules: defaults,
    candidates: applicableRulesIn(project, sourceOf(file), prefilter(text)),
    context,
    levelOf: ({ severity }) => severity,
  });
  assert.deepEqual(failures, []);
  return findings;
}

/** The spellings whose store is on one node, or whose value is no sum. */
const areInfo =
  /agent|^(?:a list that grows|two calls of a server|a call and a cast|a store that has an update function|persistent_term|atomics|ETS|ConCache|CubDB)$/;

const isLostUpdate = ({ message }: { message: string }) => message.startsWith('Lost update');

for (const [name, { bad, fixed, offers, other }] of Object.entries(spellings)) {
  test(`a lost update is reported, and its edits clear it: ${name}`, () => {
    const text = moduleWith(bad);
    const before = findingsIn(text, other);
    const finding = before.find(isLostUpdate);
    assert.equal(finding?.severity, areInfo.test(name) ? 'info' : 'warning');
    const suggested = resultsOfSuggestions(finding, {}, text).map(({ files }) => files['lib/example.ex'] ?? text);
    const results = finding.fix ? [applyEdits(text, finding.fix.edits)] : suggested;
    assert.ok(results[0]?.includes(offers), results[0]);
    const unrelated = new Set(before.filter((each) => !isLostUpdate(each)).map(({ rule }) => rule));
    for (const result of results) {
      const left = findingsIn(result, other).filter(({ rule }) => !unrelated.has(rule));
      assert.deepEqual(
        left.map(({ message }) => message),
        [],
        result,
      );
    }
    assert.deepEqual(findingsIn(moduleWith(fixed), other).filter(isLostUpdate), []);
  });
}

test('a lost update through private helpers is reported once, and its suggestion clears it', () => {
  const helpers = '\n\n  defp stock(id), do: Storage.get(id) || 0\n  defp keep(id, n), do: Storage.put(id, n)\nend\n';
  for (const body of ['keep(key, stock(key) - amount)', 'Storage.put(key, stock(key) - amount)', 'keep(key, Storage.get(key) - amount)']) {
    const text = moduleWith(body).replace(/\nend\n$/, helpers);
    const [finding, other] = findingsIn(text).filter(isLostUpdate);
    assert.ok(finding && !other, body);
    const [locked] = resultsOfSuggestions(finding, {}, text);
    assert.deepEqual(findingsIn(locked?.files['lib/example.ex'] ?? text), [], body);
  }
});

test("a lost update through an Agent's client functions is reported, whatever their names", () => {
  const clients =
    '\n\n  def members(room), do: Agent.get(Rooms, &Map.get(&1, room, []))\n  defp keep(room, users), do: Agent.update(Rooms, &Map.put(&1, room, users))\nend\n';
  const withBody = (body: string) => moduleWith(body).replace(/\nend\n$/, clients);
  const text = withBody('keep(key, [amount | members(key)])');
  const [finding, other] = findingsIn(text).filter(isLostUpdate);
  assert.ok(finding && !other);
  const [locked] = resultsOfSuggestions(finding, {}, text);
  assert.deepEqual(findingsIn(locked?.files['lib/example.ex'] ?? text), []);
  assert.deepEqual(findingsIn(withBody('keep(key, [1 | members(amount)])')), []);
});

test('a lost update in a migration gets no lock suggestion, since other writers would not take the lock', () => {
  const [finding] = findingsIn('defmodule Shop.Migration do\n  def run(key), do: Storage.put(key, Storage.get(key) + 1)\nend\n');
  assert.deepEqual(
    finding?.suggestions?.().map(({ title }) => /compare-and-set/.test(title)),
    [true],
  );
});

for (const [name, { body, other }] of Object.entries(noStores)) {
  test(`no lost update is reported for ${name}`, () => assert.deepEqual(findingsIn(moduleWith(body), other).filter(isLostUpdate), []));
}

const bump = 'Store.put(key, Store.get(key) + amount)';
const worker = (name: string, callback: string) =>
  `defmodule Worker do\n  use GenServer\n  def start_link(id), do: GenServer.start_link(__MODULE__, id, name: ${name})\n  ${callback}\nend\n`;
const perKey = '{:via, Registry, {Workers, id}}';
const boot = 'defmodule Shop.Application do\n  use Application\n  def start(_, _), do: Shop.run(:boots, 1)\nend';
const redis =
  'defmodule Store do\n  def get(k), do: Redix.command!(:r, ["GET", k])\n  def put(k, v), do: Redix.command!(:r, ["SET", k, v])\nend\n';
const row = (pattern: string, then: string) => `[${pattern}] = :ets.lookup(:rows, key)\n${then}`;

/** The severities of the findings for a body of `run(key, amount)`. */
const verdicts: Record<string, { body: string; other?: string; are: readonly string[] }> = {
  'in the transaction of its store': { body: `Store.atomically(fn -> ${bump} end)`, are: [] },
  'in what is only named like a transaction': { body: `Other.transactional(:db, fn _ -> ${bump} end)`, are: ['info'] },
  'after what is only named like a lock': { body: `Lock.acquire(key)\n${bump}\nLock.release(key)`, are: ['info'] },
  'with a worker of a pool': { body: `:poolboy.transaction(:pool, fn _ -> ${bump} end)`, are: ['warning'] },
  'with the handle of a transaction': {
    body: 'tx = Store.begin()\nStore.put(tx, key, Store.get(tx, key) + amount)\nStore.commit(tx)',
    are: ['info'],
  },
  'a repair in a read-through cache': {
    body: 'raw = Cache.fetch(key, fn -> Db.load(key, amount) end)\nCache.put(key, Block.repair(raw))',
    are: [],
  },
  'an addition to a read-through cache': {
    body: 'items = Cache.fetch(key, fn -> Db.load(key) end)\nCache.put(key, [amount | items])',
    are: ['info'],
  },
  'a memo': {
    body: 'memo = Cache.get(key)\ncase Map.get(memo, :size) do\n  nil -> Cache.put(key, Map.put(memo, :size, amount.()))\n  size -> size\nend',
    are: [],
  },
  'a seqlock': {
    body: 'gen = :atomics.get(key, 1)\n:atomics.put(key, 1, gen + 1)\n:atomics.put(key, 2, amount)\n:atomics.put(key, 1, gen + 2)',
    are: [],
  },
  'one server and a benchmark': {
    body: bump,
    other: `${worker('__MODULE__', 'def handle_info(key, _), do: Shop.run(key, 1)')}defmodule Shop.Bench do\n  def run, do: Shop.run(:a, 1)\nend`,
    are: [],
  },
  'one server per key': { body: bump, other: worker(perKey, 'def handle_info(n, state), do: Shop.run(state.id, n)'), are: [] },
  'servers that share a key': { body: bump, other: worker(perKey, 'def handle_info(n, _), do: Shop.run(:total, n)'), are: ['info'] },
  'a boot step': { body: bump, other: boot, are: [] },
  'a boot step on a store of all nodes': { body: bump, other: redis + boot, are: ['info'] },
  'two writes of one read': {
    body: 'n = Store.get(key)\nif n > 9, do: Store.put(key, n - amount), else: Store.put(key, n + amount)',
    are: ['warning'],
  },
  'statistics in ETS': { body: row('{_, n, _}', ':ets.insert(:rows, {key, n + 1, amount})'), are: ['info'] },
  'a checked count in ETS': { body: row('{_, n, _}', 'if n < 9, do: :ets.insert(:rows, {key, n + 1, amount})'), are: ['info'] },
};

for (const [name, { body, other, are }] of Object.entries(verdicts)) {
  test(`the severity of a lost update: ${name}`, () => {
    const found = findingsIn(moduleWith(body), other).filter(isLostUpdate);
    assert.deepEqual(
      found.map(({ severity }) => severity),
      are,
    );
  });
}

test('a lost update in a test support module is info', () => {
  const found = findingsIn(moduleWith(bump).replace('Shop', 'Shop.TestSupport.Timer'));
  assert.deepEqual(
    found.map(({ severity }) => severity),
    ['info'],
  );
});

function suggestionsFor(body: string, other?: string) {
  const finding = findingsIn(moduleWith(body), other).find(isLostUpdate);
  assert.ok(finding);
  return finding.suggestions?.() ?? [];
}

test('a lost update on an external store gets no suggestion without a cluster or an atomic function', () => {
  assert.deepEqual(suggestionsFor(bump, redis), []);
});

test('the suggested lock id includes the whole key, and no lock is suggested for an asynchronous write', () => {
  const lock = suggestionsFor('Store.put(key, amount, Store.get(key, amount) + 1)').at(-1);
  assert.match(lock?.edits[0]?.newText ?? '', /\{\{Store, key, amount\}, self\(\)\}/);
  const later = server.replace(/def put.*/, 'def put(key, value), do: Task.start(fn -> GenServer.call(Kv, {:put, key, value}) end)');
  assert.ok(suggestionsFor('Kv.put(key, Kv.get(key) + amount)', later).every(({ title }) => !title.includes(':global.trans')));
});

test('the lock around a cast waits until the server has handled it', () => {
  const lock = suggestionsFor('Kv.set(key, Kv.get(key) + amount)', server).find((each) => each.title.includes('lock'));
  assert.match(lock?.edits[0]?.newText ?? '', /_ = Kv\.get\(key\)/);
});

test('a lost update in the steps of a with gets INCRBY', () => {
  const get = 'with {:ok, raw} <- Redix.command(:r, ["GET", key])';
  const sum = 'used = String.to_integer(raw || "0") + amount';
  const set = 'Redix.command(:r, ["SET", key, used])';
  for (const body of [`${get}, ${sum}, {:ok, _} <- ${set}, do: {:ok, used}`, `${get} do\n  ${sum}\n  ${set}\nend`]) {
    assert.equal(suggestionsFor(body)[0]?.title, 'Use INCRBY');
  }
});

test('no lock is suggested for a function called in a loop', () => {
  const offersLock = (run: string): boolean => {
    const text = `defmodule Driver do
      def run(all), do: ${run}
      defp step(pair), do: move(pair)

      defp move({entity, velocity}) do
        position = Position.get(entity)
        Position.put(entity, position + velocity)
      end
    end`;
    const { findings } = lint(extract('lib/driver.ex', text), { rules, context: { rpcWrappers: [] }, levelOf: ({ severity }) => severity });
    return findings.some(({ suggestions }) => suggestions?.().some(({ title }) => title.includes('lock')));
  };
  assert.deepEqual(['step(hd(all))', 'Enum.each(all, &step/1)'].map(offersLock), [true, false]);
});
