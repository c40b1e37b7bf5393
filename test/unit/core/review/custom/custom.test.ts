/** Tests that the review detects hand-written coordination between nodes, and ignores code that only resembles it. */
import assert from 'node:assert/strict';
import test from 'node:test';
import { createExtractor } from '../../../../../core/elixir/extract';
import { withBudget } from '../../../../../core/elixir/step-budget';
import { customKinds } from '../../../../../core/review/custom/index';
import { documentOf } from '../../../../../core/review/document';
import { reviewProject } from '../../../../../core/review/review';
import { parsedProject } from '../../../../support/project';

const extract = await createExtractor();

const mix = 'defmodule App.MixProject do\n  use Mix.Project\n  def project, do: [app: :app, deps: [{:libcluster, "~> 3.3"}]]\nend\n';

/** Module bodies, by module name. */
type Modules = Readonly<Record<string, string>>;

function review(modules: Modules) {
  const files = new Map([
    ['mix.exs', mix],
    ...Object.entries(modules).map(([name, body]) => [`lib/${name.toLowerCase()}.ex`, `defmodule ${name} do\n${body}\nend\n`] as const),
  ]);
  const project = parsedProject({ texts: new Map(), facts: [...files].map(([path, text]) => extract(path, text)) });
  return reviewProject({ project, name: 'app', findings: [], textOf: (path) => files.get(path) });
}

const kindsUnderTest = new Set([...customKinds.map(({ id }) => id), 'global-name', 'horde-registry', 'remote-write']);
const componentsIn = (modules: Modules): readonly string[] =>
  review(modules).parts.flatMap(({ kind, items }) =>
    kindsUnderTest.has(kind) ? items.map(({ name }) => `${kind} ${name.replaceAll('`', '')}`) : [],
  );

const listener = (clauses: string) => `use GenServer\ndef init(_), do: {Phoenix.PubSub.subscribe(App.PubSub, "t"), nil}\n${clauses}`;
const visible = '[node() | Node.list()]';

const cases: readonly (readonly [title: string, modules: Modules, ...found: string[]])[] = [
  [
    'an advisory lock in an attribute',
    { A: '@sql "select pg_try_advisory_lock($1)"\ndef f, do: Repo.query(@sql, [1])' },
    'advisory-lock A',
  ],
  ['an advisory lock in a sigil', { A: 'def f, do: Repo.query(~S"SELECT PG_ADVISORY_LOCK(1)")' }, 'advisory-lock A.f/0'],
  [
    'a transaction lock in a fragment',
    { A: 'def f(q), do: select(q, fragment("pg_try_advisory_xact_lock(?)", 1))' },
    'transaction-lock A.f/1',
  ],
  ['a lock that is only talked about', { A: '@doc "Like pg_advisory_lock"\ndef f, do: Logger.info("no pg_advisory_lock")' }],
  ['a lease in SQL', { A: 'def f, do: Repo.query("UPDATE leases SET holder = $1 WHERE until < now()", [1])' }, 'row-lease A.f/0'],
  ['a lease in a schema', { A: 'def f, do: Repo.insert(%App.Lease{holder: to_string(node())}, on_conflict: :nothing)' }, 'row-lease A.f/0'],
  ['a row lock in a query', { A: 'def f, do: Repo.one(from(s in Seat, lock: "FOR UPDATE SKIP LOCKED"))' }, 'transaction-lock A.f/0'],
  ['a row lock in SQL', { A: 'def f, do: Repo.query("SELECT 1 FROM seats FOR NO KEY UPDATE")' }, 'transaction-lock A.f/0'],
  ['a sentence with "for update"', { A: 'def f, do: {:error, "select a row for update"}' }],
  ['a comment in SQL', { A: 'def f, do: execute("SELECT a FROM b -- the key for update")' }],
  ['a policy', { A: 'def f, do: execute("CREATE POLICY p ON t FOR UPDATE USING (id IN (SELECT id FROM u))")' }],
  ['a lease in columns', { A: 'def f(t), do: Repo.update_all(Run, set: [lease_expires_at: t])' }, 'row-lease A.f/1'],
  ['a row claimed by a node', { A: 'def f, do: Repo.update_all(Run, set: [claimed_by: to_string(node())])' }, 'row-lease A.f/0'],
  ['a locked account', { A: 'def f(t, admin), do: Repo.update_all(User, set: [locked_until: t, locked_by: admin])' }],
  ['NX as an option of a wrapper', { A: 'def lock(k), do: App.Redis.set(k, 1, nx: true)' }, 'redis-lock A.lock/1'],
  ['a lock of a Redis library', { A: 'def f(k), do: RedisMutex.with_lock(k, fn -> :ok end)' }, 'redis-lock A.f/1'],
  ...[
    ['a helper', 'def put(k), do: tell({:put, k})\ndefp tell(m), do: Phoenix.PubSub.broadcast(P, "t", m)'],
    ['a variable', 'def put(k) do\nm = {:put, k}\nPhoenix.PubSub.broadcast_from(P, self(), "t", m)\nend'],
    ['a built message', 'def put(k), do: Phoenix.PubSub.broadcast(P, "t", event(k))\ndefp event(k), do: {:put, k}'],
    ['a tag as an argument', 'def put(k), do: tell(k, :put)\ndefp tell(k, tag), do: Phoenix.PubSub.broadcast(P, "t", {tag, k})'],
  ].map(
    ([how, B = '']) =>
      [
        `a table kept in step through ${how}`,
        { A: listener('def handle_info({:put, k}, s), do: {:ets.insert(:rows, {k}), s}'), B },
        'synced-copy :rows',
      ] as const,
  ),
  [
    'a table kept in step by a message that begins with a module',
    {
      A: listener(
        'def handle_info({__MODULE__, :drop, k}, s), do: {:ets.match_delete(s.table, {k, :_}), s}\ndef drop(k), do: Phoenix.PubSub.broadcast(P, "t", {__MODULE__, :drop, k})',
      ),
    },
    'synced-copy a table or cache of A',
  ],
  [
    'hits that are broadcast',
    {
      RateLimit: listener(
        'def handle_info({:hit, k}, s), do: {Local.hit(k), s}\ndef tell(k), do: Phoenix.PubSub.broadcast(P, "t", {:hit, k})',
      ),
    },
    'synced-rate-limit RateLimit',
  ],
  ['the lease of a flat', { A: 'def f(rent), do: Repo.insert(%App.Lease{rent: rent})' }],
  ['SET NX in a list', { Leader: 'def f(c), do: Redix.command(c, ["SET", "k", "v", "NX", "PX", 9])' }, 'redis-lock Leader.f/1'],
  ['SET NX in a sigil', { A: 'def acquire(c), do: Redix.command(c, ~w(SET k v NX EX 9))' }, 'redis-lock A.acquire/1'],
  ['SET NX in Lua', { Lock: `@script "return redis.call('set', KEYS[1], ARGV[1], 'nx')"` }, 'redis-lock Lock'],
  ['SETNX without a telling name', { A: 'def f(c), do: Redix.command(c, ["SETNX", "k", 1])' }, 'redis-claim A.f/1'],
  [
    'SETNX in a table of commands',
    { A: '@served ~w(GET SETNX DEL)\n@writes ["SET", "SETNX"]\n@old ~w(SETNX GETSET)\ndef f, do: Redix.stop(1)' },
  ],
  ['SETNX as a key and in a sentence', { A: 'def f, do: {Redix.stop(1), %{"SETNX" => 3}, "wrong arguments for SETNX"}' }],
  ['SETNX in a sigil', { A: 'def f(c, k), do: Redix.command(c, ~w(SETNX #{k} 1))' }, 'redis-claim A.f/2'],
  ['SET NX where only the protocol is parsed', { A: 'def f(b), do: {Redix.Protocol.parse(b), run(["SET", "k", "v", "NX"])}' }],
  [
    'a Raft command in a task that nothing awaits',
    {
      Log: 'def append(c), do: :ra.process_command(:kv, c)',
      A: 'def put(c), do: Task.start(fn -> Log.append(c) end)\ndef drop(c), do: spawn(Log, :append, [c])',
    },
    'raft-unawaited A.put/1',
    'raft-unawaited A.drop/1',
  ],
  [
    'a Raft command whose result reaches the caller',
    {
      A: 'def f(c, from), do: spawn(fn -> GenServer.reply(from, :ra.process_command(:kv, c)) end)\ndef g(c), do: Task.await(Task.async(fn -> :ra.process_command(:kv, c) end))',
    },
  ],
  ['NX of another command', { A: 'def f(c), do: Redix.command(c, ["EXPIRE", "k", 9, "NX"])' }],
  ['SET NX without a Redis client', { A: 'def f(k), do: encode(["SET", k, "v", "NX"])' }],
  [
    'NX that a parser recognises',
    { A: 'def f(["SET", o]) when o in ["NX", "nx"], do: Redix.stop(1)\ndef f(["SETNX" | _]), do: 1\ndef g(o), do: o == "NX"' },
  ],
  ['SET NX whose reply is ignored', { A: 'def f(c), do: with({:ok, _} <- Redix.command(c, ["SET", "primary", 1, "NX"]), do: :ok)' }],
  [
    'SET NX whose reply decides',
    { A: 'def f(c), do: with({:ok, "OK"} <- Redix.command(c, ["SET", "lock", 1, "NX"]), do: :ok)' },
    'redis-lock A.f/1',
  ],
  [
    'a mutex in Lua without NX',
    { Mutex: `@take "if redis.call('EXISTS', KEYS[1]) == 0 then redis.call('SET', KEYS[1], ARGV[1], 'PX', ARGV[2]) end"` },
    'redis-lock Mutex',
  ],
  ['a cache in Lua', { Blocks: `@fill "if redis.call('EXISTS', KEYS[1]) == 0 then redis.call('SET', KEYS[1], ARGV[1], 'PX', 9) end"` }],
  ['SQL that is searched for a lock', { A: 'def f(sql), do: sql =~ "pg_advisory_lock"' }],
  [
    'the first member of a group as its owner',
    { A: 'def whereis(id) do\ncase :pg.get_members(id) do\n[] -> nil\n[pid | _] -> pid\nend\nend' },
    'group-owner A.whereis/1',
  ],
  [
    'a member that is started if there is none',
    { A: 'def f(id), do: List.first(:pg.get_members(id)) || start_room(id)' },
    'group-owner A.f/1',
  ],
  ['any member to ask', { A: 'def f, do: GenServer.call(hd(:pg.get_members(:workers)), :work)' }],
  ['a repo that forwards its writes', { A: 'use Fly.Repo, local_repo: A.Local' }, 'remote-write A'],
  ['a write on another node', { A: 'def f(n, row), do: :erpc.call(n, App.Repo, :insert, [row])' }, 'remote-write A.f/2'],
  ['a job inserted on another node', { A: 'def f(n, job), do: :erpc.call(n, fn -> Oban.insert(job) end)' }, 'remote-write A.f/2'],
  ['a read on another node', { A: 'def f(n, q), do: :erpc.call(n, App.Repo, :all, [q])' }],
  [
    'a function that a wrapper runs on all nodes',
    {
      A: 'def f(k), do: Peers.run(fn -> A.drop(k) end)\ndef drop(k), do: :ets.delete(:users, k)',
      Peers: 'def run(fun), do: Enum.each(Node.list(), &:erpc.call(&1, fun))',
    },
    'synced-copy :users',
  ],
  [
    'a name that a child registers',
    { A: 'def child, do: {Reader, register: name()}\ndef name, do: {:global, :reader}' },
    'global-name :reader in A',
  ],
  ['a Kubernetes Lease', { A: 'def f, do: get("/apis/coordination.k8s.io/v1/leases")' }, 'service-lease A.f/0'],

  [
    'a table that a broadcast fills',
    {
      A: listener('def handle_info({:put, row}, s), do: {Store.put(row), s}'),
      Store: 'def put(row), do: :ets.insert(:rows, row)',
      B: 'def f(row), do: tell({:put, row})\ndefp tell(message), do: Phoenix.PubSub.broadcast(App.PubSub, "t", message)',
    },
    'synced-copy :rows',
  ],
  [
    'a cache that an event clears',
    { A: listener('def handle_info(%{event: "drop"}, s), do: {ConCache.delete(:plans, 1), s}') },
    'synced-copy :plans',
  ],
  [
    'a subscriber that clears its table on a timer, or on the reply of a task',
    {
      A: listener(
        'def handle_info(:sweep, s), do: {:ets.delete_all_objects(:a), s}\ndef handle_info({ref, r}, s), do: {:ets.insert(:a, r), s}',
      ),
    },
  ],
  ...[
    ['"token"', 'synced'],
    ['id', 'expiring'],
  ].map(
    ([key, kind]) =>
      [
        `a cache with an expiry on the key ${key}`,
        {
          A: `def drop(id), do: :erpc.multicall(${visible}, Cachex, :del, [:users, id])`,
          B: `def get(id), do: Cachex.get!(:users, ${key}) || Cachex.put(:users, ${key}, load(id), ttl: 60_000)`,
        },
        `${kind}-copy :users`,
      ] as const,
  ),
  ...[
    'def put(id), do: Cachex.put(:users, id, load(id), ttl: 60_000)',
    'def put(id), do: Cachex.put(:users, id, load(id), ttl: 86_400_000)',
    'def children, do: [{Cachex, name: :users, expiration: expiration(default: 60_000)}]',
  ].map(
    (other) =>
      [
        `a cache with an expiry on a fixed key, and ${other}`,
        {
          A: `def drop(id), do: :erpc.multicall(${visible}, Cachex, :del, [:users, id])`,
          B: `def keep(token), do: Cachex.put(:users, "token", token, ttl: 60_000)\n${other}`,
        },
        'expiring-copy :users',
      ] as const,
  ),
  ['a call on all nodes', { A: `def f(k), do: :erpc.multicall(${visible}, Cachex, :del, [:users, k])` }, 'synced-copy :users'],
  [
    'a call on all nodes through a wrapper',
    {
      A: 'def f(k), do: Everywhere.run(__MODULE__, :drop, [k])\ndef drop(k), do: Cachex.del(:users, k)',
      Everywhere: 'def run(m, f, a), do: for(n <- Node.list(), do: :erpc.cast(n, m, f, a))',
    },
    'synced-copy :users',
  ],
  [
    'a cast to each node',
    {
      A: `use GenServer
def put(row), do: Enum.each(Node.list(), &GenServer.cast({__MODULE__, &1}, {:put, row}))
def handle_cast({:put, row}, s), do: {:ets.insert(:rows, row), s}
def handle_cast({:count, row}, s), do: {:ets.insert(:counts, row), s}`,
    },
    'synced-copy :rows',
  ],
  [
    'a message to itself, beside a list of nodes',
    {
      A: listener(
        'def handle_continue(_, s), do: {send(self(), :sweep), Node.list(), s}\ndef handle_info(:sweep, s), do: {:ets.delete(:a, 1), s}',
      ),
    },
  ],
  [
    'a message to the members of a group',
    {
      A: `use GenServer
def init(_), do: {:pg.join(:all, self()), nil}
def put(row), do: for(pid <- :pg.get_members(:all), do: send(pid, {:put, row}))
def handle_info({:put, row}, s), do: {:ets.insert(:rows, row), s}`,
    },
    'synced-copy :rows',
  ],
  ...[
    ['a repeated pull', ':tick', ':ets.insert(:rows, :erpc.call(s, A, :all, [])); Process.send_after(self(), :tick, 9)', 'resynced'],
    ['a reload on a reconnect', '{:nodeup, _}', ':ets.insert(:rows, App.Repo.all(Row))', 'resynced'],
    ['a push on a reconnect', '{:nodeup, n}', 'send({A, n}, {:all, :ets.tab2list(:rows)})', 'resynced'],
    ['a single load', ':load', ':ets.insert(:rows, App.Repo.all(Row))', 'synced'],
    ['a sweep', ':tick', ':ets.delete(:rows, s); Process.send_after(self(), :tick, 9)', 'synced'],
  ].map(
    ([how, message, body, kind]) =>
      [
        `a copy with ${how}`,
        {
          A: listener(
            `def handle_info(%{row: row}, s), do: {:ets.insert(:rows, row), s}\ndef handle_info(${message}, s) do\n${body}\nend\ndef boot, do: Process.send_after(self(), :load, 9)`,
          ),
        },
        `${kind}-copy :rows`,
      ] as const,
  ),
  ...[
    ['announces itself again and again', 'A.put(s.user)', 'resynced'],
    ['reports that it has become idle', 'if s.idle?, do: A.put(s.user)', 'synced'],
    ['passes on what it could load', 'if user = App.Repo.get(User, s.id), do: A.put(user)', 'resynced'],
  ].map(
    ([how, body, kind]) =>
      [
        `a registry with a session that ${how}`,
        {
          A: `use GenServer
def start_link(_), do: GenServer.start_link(A, %{users: []}, name: A)
def put(user), do: GenServer.abcast(A, {:put, user})
def handle_cast({:put, user}, s), do: {:noreply, %{s | users: [user | s.users]}}
def handle_call(:all, _, s), do: {:reply, s.users, s}`,
          B: `use GenServer\ndef handle_info(:tick, s) do\n${body}\nProcess.send_after(self(), :tick, 9)\n{:noreply, s}\nend`,
        },
        `${kind}-copy the state of A`,
      ] as const,
  ),
  [
    'a lease in Lua without a telling name',
    { A: `@s "local v = redis.call('GET', KEYS[1]) if not v or v == ARGV[1] then redis.call('SET', KEYS[1], ARGV[1], 'EX', 9) end"` },
    'redis-lock A',
  ],
  [
    'a compare-and-set in Lua',
    { A: `@s "if redis.call('GET', KEYS[1]) == ARGV[1] then redis.call('SET', KEYS[1], ARGV[2], 'EX', 9) end"` },
  ],
  ['Raft of its own', { A: 'def f({:request_vote, term}, s), do: %{s | term: term, role: :follower}' }, 'own-consensus A.f/2'],
  ['Paxos of its own', { A: 'def f({:prepare, ballot}, s), do: tell(s.peers, {:promise, ballot, s.accepted})' }, 'own-consensus A.f/2'],
  [
    'the state of a Paxos acceptor',
    {
      A: `def f({:prepare, ballot}, s), do: tell(s.peers, {:promise, ballot, s.accepted})
def commit(value), do: GenServer.multi_call(${visible}, B, {:commit, value})`,
      B: `use GenServer
def start_link(_), do: GenServer.start_link(B, %{value: nil}, name: B)
def handle_call({:commit, value}, _, s), do: {:reply, :ok, %{s | value: value}}
def handle_call(:get, _, s), do: {:reply, s.value, s}`,
    },
    'own-consensus A.f/2',
  ],
  ['an election by messages', { A: 'def f(s), do: for(n <- Node.list(), do: send({A, n}, {:election, s.leader}))' }, 'own-election A.f/1'],
  ['an election of people', { A: 'def f(election, user), do: {election.leader, user.voted_for}' }],
  ['an election that :ra holds', { A: 'def f(leader), do: {:ra.trigger_election(leader), :erpc.call(leader, A, :g, [])}' }],
  ['a call to one node', { A: 'def f(n, k), do: :erpc.call(n, Cachex, :del, [:users, k])' }],

  [
    'a name through two modules and several clauses',
    {
      A: 'def start_link(id), do: GenServer.start_link(__MODULE__, [], name: Docks.name(id))',
      Docks: 'def name(id), do: Names.of(:dock, id)',
      Names: 'def of(:local, id), do: id\ndef of(kind, id), do: {:via, :global, {kind, id}}',
    },
    'global-name {kind, id} in Names',
  ],
  [
    'a name in a branch',
    { A: 'def start_link(all?), do: Agent.start_link(fn -> 1 end, name: if(all?, do: {:global, A}, else: A))' },
    'global-name A',
  ],
  [
    'a name in an attribute, behind a default',
    { A: '@name {:global, :a}\ndef child(opts), do: {Reader, register: opts[:as] || @name}' },
    'global-name :a in A',
  ],
  ['a tuple that names no process', { A: 'def f, do: Limits.count(Scopes.all())', Scopes: 'def all, do: {:global, :requests}' }],

  [
    'the first node of a list from another module',
    {
      A: 'def run?, do: Pick.first(Peers.all()) == node()',
      Pick: 'def first(nodes), do: Enum.min(nodes)',
      Peers: `def all, do: ${visible}`,
    },
    'visible-election Pick.first/1',
  ],
  ['the head of the sorted nodes', { A: `def f do\n[first | _] = Enum.sort(${visible})\nfirst == node()\nend` }, 'visible-election A.f/0'],
  ['no lower name is visible', { A: 'def f, do: Enum.all?(Node.list(), &(node() < &1))' }, 'visible-election A.f/0'],
  [
    'an election beside a quorum',
    { A: `def leader?(size), do: length(${visible}) >= div(size, 2) + 1 and Enum.min(${visible}) == node()` },
    'guarded-election A.leader?/1',
  ],
  ['a key hashed over the nodes', { A: `def at(k), do: Enum.max_by(${visible}, &:erlang.phash2({k, &1}))` }, 'visible-placement A.at/1'],
  [
    'a constant hashed with each node',
    { A: `def at, do: Enum.max_by(${visible}, &:erlang.phash2({__MODULE__, &1}))` },
    'visible-election A.at/0',
  ],
  [
    'an attribute hashed with each node',
    { A: `@k "a"\ndef at, do: Enum.min_by(${visible}, fn n -> :erlang.phash2({@k, n}) end)` },
    'visible-election A.at/0',
  ],
  [
    'a constant hashed to an index',
    { A: `def at, do: Enum.at(Enum.sort(${visible}), :erlang.phash2(:jobs, 3))` },
    'visible-election A.at/0',
  ],
  [
    'a singleton chosen by a hash',
    { A: `def singleton?(k), do: Enum.min_by(${visible}, &:erlang.phash2({k, &1})) == node()` },
    'visible-election A.singleton?/1',
  ],
  [
    'each of many keys hashed',
    { A: `def at(ks), do: Enum.map(ks, &Enum.at(${visible}, :erlang.phash2(&1, 3)))` },
    'visible-placement A.at/1',
  ],
  ['any node to ask', { A: 'def f, do: :erpc.call(hd(Node.list()), A, :g, [])' }],
  ['the first of the configured nodes', { A: 'def leader?, do: Enum.min(Application.fetch_env!(:app, :nodes)) == node()' }],

  [
    'Raft from the visible nodes of another module',
    { A: 'def f, do: :ra.start_cluster(:default, :kv, m(), Enum.map(Peers.all(), &{:kv, &1}))', Peers: `def all, do: ${visible}` },
    'raft-reformed A.f/0',
  ],
  [
    'Raft that is reset when a node leaves',
    { A: 'def handle_info({:nodedown, _}, s), do: {reset(), s}\ndefp reset, do: :ra.force_delete_server(:default, {:kv, node()})' },
    'raft-reformed A.reset/0',
  ],
  [
    'Raft members that follow the nodes',
    { A: 'def handle_info({:nodedown, n}, s), do: {:ra.remove_member(:kv, {:kv, n}), s}' },
    'raft-tracked-members A.handle_info/2',
  ],
  ['Raft from configured members', { A: 'def f, do: :ra.start_cluster(:default, :kv, m(), Application.fetch_env!(:app, :members))' }],
];

for (const [title, modules, ...expected] of cases)
  test(`${title} is ${expected.length > 0 ? 'listed' : 'not listed'} as custom coordination`, () =>
    assert.deepEqual(componentsIn(modules), expected));

const summaryOf = (id: string, modules: Modules): string => review(modules).answers.find((answer) => answer.id === id)?.summary ?? '';

test('the split-brain risk is low only if a detected component prevents it', () => {
  const machine = '@behaviour :ra_machine';
  const risks: readonly (readonly [Modules, RegExp])[] = [
    [{}, /^Not rated/],
    [{ A: machine }, /^Low for the components found/],
    [{ A: machine, B: `def f, do: :ra.start_cluster(:default, :kv, m(), for(n <- ${visible}, do: {:kv, n}))` }, /^High/],
    [{ A: 'def f, do: :mnesia.create_table(:ledger, disc_copies: [:a@a, :b@b])' }, /^High/],
    [{ A: 'def f(nodes), do: :mnesia.create_table(:ledger, disc_copies: nodes)' }, /^Unknown/],
    [{ A: 'def f(row), do: :mnesia.dirty_write(row)' }, /^Unknown/],
    [{ A: machine, B: 'def f, do: Repo.query("SELECT pg_advisory_lock(1)")' }, /^Depends on the locks/],
  ];
  for (const [modules, risk] of risks) assert.match(summaryOf('split-brain-risk', modules), risk);
});

test('a cache updated by broadcasts is not also listed as local', () => {
  const { parts } = review({
    A: listener('def handle_info(%{}, s), do: {:ets.delete(:a, 1), s}'),
    B: 'def f, do: {:ets.new(:a, [:named_table]), :ets.new(:b, [:named_table])}',
  });
  assert.deepEqual(
    parts.map(({ kind, items }) => [kind, items.map(({ name }) => name)]),
    [
      ['synced-copy', ['`:a`']],
      ['ets', ['`:b`']],
    ],
  );
});

test("the project's own quorum and fencing checks are listed with the risk, but do not lower it", () => {
  const table = 'def f, do: :mnesia.create_table(:ledger, disc_copies: [:a@a, :b@b])';
  const checks: readonly (readonly [string, ...string[]])[] = [
    ['def f(quorum), do: length(:mnesia.system_info(:running_db_nodes)) < quorum', 'quorum'],
    ['def f, do: length(Node.list()) + 1 >= @min_nodes', 'quorum'],
    ['def owner?(meta, epoch), do: meta["epoch"] == epoch', 'fencing'],
    ['def f(row, fencing_token), do: row.seen <= fencing_token', 'fencing'],
    ['def f(ballots, quorum), do: length(ballots) >= quorum'],
    ['def old?(epoch), do: epoch < 1_600_000_000'],
  ];
  for (const [check, ...kinds] of checks) {
    const { guards, answers } = review({ A: table, B: check });
    const risk = answers.find(({ id }) => id === 'split-brain-risk');
    assert.deepEqual(
      guards.map(({ kind }) => kind),
      kinds,
      check,
    );
    assert.match(risk?.summary ?? '', /^High: .* unless the project’s own code prevents it/);
    assert.equal(risk?.points.filter(({ at }) => at?.[0]?.path === 'lib/b.ex').length, kinds.length, check);
  }
});

test('the review presents library behaviour as generic, and notes reads from a replica', () => {
  const { note } = documentOf(review({ A: '@behaviour :ra_machine' })).sides;
  assert.match(note ?? '', /^What each library or pattern does by itself\./);
  const repo = 'use Ecto.Repo, adapter: Ecto.Adapters.Postgres';
  const [consistency] = review({ Local: repo, Repo: 'use Fly.Repo, local_repo: Local' }).answers;
  assert.match(consistency?.points.at(-1)?.text ?? '', /read a replica.*write by RPC/);
});

test("the review limits Raft's guarantees to the writes that go through it", () => {
  const machine = '@behaviour :ra_machine';
  const said = review({ A: machine })
    .answers.flatMap(({ summary, points }) => [summary, ...points.map(({ text }) => text)])
    .join('\n');
  assert.match(said, /This holds for the writes that go through them, which were not traced/);
  assert.match(said, /Commits need most of their own members/);
  assert.match(said, /Writes that bypass them are not rated/);
  const background = { A: machine, B: 'def f(c), do: spawn(fn -> :ra.process_command(:kv, c) end)' };
  assert.match(summaryOf('consistency-model', background), /^Mixed.* writes that do not wait for their commit/);
  assert.match(summaryOf('split-brain-risk', background), /^Moderate/);
});

test('review steps grow linearly with the number of remote calls in a function', () => {
  const stepsFor = (calls: number) =>
    withBudget(Number.POSITIVE_INFINITY, () => {
      review({ Sizes: `def run(n) do\n${':erpc.call(n, fn -> Queue.size() end)\n'.repeat(calls)}end` });
    });
  const [few, many] = [stepsFor(100), stepsFor(400)];
  assert.ok(many < 5 * few, `${few} and ${many} steps`);
});
