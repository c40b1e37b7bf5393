/** What "Register it once in the cluster" makes of variants of one project. `test/elixir/register-once.test.ts` runs its result. */
import assert from 'node:assert/strict';
import test from 'node:test';
import { lint } from '../../../../core/lint/linter';
import rule from '../../../../core/rules/configuration/state-on-one-node';
import { lineAt, lineStarts } from '../../../../core/text/positions';
import { resultsOfSuggestions, suggestionContextOf } from '../../../support/suggestions';

const path = 'lib/room.ex';
const start = 'DynamicSupervisor.start_child(RoomSupervisor, {__MODULE__, id})';
const opening = `case Registry.lookup(Rooms, id) do
      [{pid, _}] -> {:ok, pid}
      [] -> ${start}
    end`;

/** Each line `# name` is a slot for a variant's code. */
const base: Readonly<Record<string, string>> = {
  'mix.exs': 'defmodule App.MixProject do\n  use Mix.Project\n  def project, do: [app: :app, deps: [{:libcluster, "~> 3.5"}]]\nend\n',
  'lib/app.ex': `defmodule App do
  use Application

  def start(_type, _args) do
    # boot
    children = [
      {Registry, keys: :unique, name: Rooms},
      {DynamicSupervisor, name: RoomSupervisor}
    ]

    Supervisor.start_link(children, strategy: :one_for_one)
  end
end
`,
  [path]: `defmodule Room do
  use GenServer

  def open(id) do
    ${opening}
  end

  def join(id, user), do: GenServer.call(via(id), {:join, user})
  def start_link(id), do: GenServer.start_link(__MODULE__, id, name: via(id))
  defp via(id), do: {:via, Registry, {Rooms, id}}
  # client

  def init(id) do
    # init
    {:ok, [id]}
  end

  def handle_call({:join, user}, _from, users) do
    # server
    {:reply, :ok, [user | users]}
  end
end
`,
  'lib/page.ex': `defmodule Page do
  use Phoenix.LiveView

  def mount(%{"id" => id}, _session, socket) do
    {:ok, _pid} = Room.open(id)
    # mount
    {:ok, socket}
  end

  def handle_event("join", %{"id" => id, "user" => user}, socket) do
    # event
    {Room.join(id, user), socket}
  end
end
`,
};

/** A key is a slot, the path of another file, or text to replace. */
type Variant = Readonly<Record<string, string>>;

function outcomeOf(variant: Variant) {
  const files = { ...base };
  for (const [key, code] of Object.entries(variant)) {
    const old = /^[a-z]+$/.test(key) ? `# ${key}` : key;
    const home = Object.keys(base).find((name) => files[name]?.includes(old));
    assert.ok(home || /\.exs?$/.test(key), key);
    files[home ?? key] = home ? (files[home] ?? '').replace(old, () => code) : code;
  }
  const [place, text] = [{ path, project: files }, files[path] ?? ''];
  const { options, sources, textOf } = suggestionContextOf(place, text);
  const file = (options.context.project?.sources ?? sources).of(path, text).facts();
  const finding = lint(file, { ...options, rules: [rule] }).findings[0] ?? assert.fail('no finding');
  const [edit] = resultsOfSuggestions(finding, place, text);
  const obstacle = finding.whyNoEdit?.();
  const source = textOf(obstacle?.path ?? '') ?? '';
  const line = obstacle && source.split('\n')[lineAt(lineStarts(source), obstacle.range!.start)];
  return {
    code:
      edit &&
      Object.values({ ...files, ...edit.files })
        .join('')
        .replace(/\s+/g, ' '),
    caveat: finding.suggestions?.()[0]?.caveat ?? '',
    reason: obstacle && `${line?.trim()} // ${obstacle.message}`,
  };
}

const accepting = '{:error, {:already_started, pid}} when is_pid(pid) -> {:ok, pid}';
const keys = 'def ids, do: Registry.select(Rooms, [{{:"$1", :_, :_}, [], [:"$1"]}])';
const other = (name: string, via: string) => `defmodule Other do
  use GenServer
  def open(id), do: DynamicSupervisor.start_child(RoomSupervisor, {__MODULE__, id})
  def add(id), do: GenServer.call(${via}, :add)
  ${name}
  def start_link(id), do: GenServer.start_link(__MODULE__, id, name: ${via})
  def handle_call(:add, _from, count), do: {:reply, :ok, count + 1}
end
`;
const helper = (body: string) =>
  `defmodule Helper do\n  use GenServer\n  def start_link(_), do: GenServer.start_link(__MODULE__, [], name: __MODULE__)\n  ${body}\nend\n`;
const repo = (adapter: string) => ({ 'lib/repo.ex': `defmodule Repo do\n  use Ecto.Repo, adapter: Ecto.Adapters.${adapter}\nend\n` });
const store = (body: string) => ({
  server: 'Application.get_env(:app, :store, Store).save(user)',
  'lib/store.ex': `defmodule Store do\n  def save(user), do: ${body}\nend\n`,
});
const stopsIf = (condition: string) => `def handle_info(:check, users) do
    if ${condition}, do: {:stop, :normal, users}, else: {:noreply, users}
  end`;
const abandoned = 'users == [] and System.os_time() > Process.get(:deadline)';
const transient = { 'use GenServer': 'use GenServer, restart: :transient' };
const update =
  'def update(id, fun), do: GenServer.cast(via(id), {:update, fun})\n  def handle_cast({:update, fun}, users), do: {:noreply, fun.(users)}';
const ticking = (body: string) => helper(`def handle_info(:tick, id) do\n    ${body}\n    {:noreply, id}\n  end`);
const closing = 'def close(id), do: GenServer.stop(via(id))';
const reopensOn = (message: string) => ({
  'def handle_event(': `def handle_info(${message}, socket), do: {Room.open(id), socket}\n  def handle_event(`,
});
const inTest = (body: string) => ({ 'test/room_test.exs': `defmodule RoomTest do\n  test "name", context do\n    ${body}\n  end\nend\n` });
const stateMachine = (result: string) => ({
  'use GenServer': 'use GenStateMachine, restart: :temporary',
  'GenServer.call': 'GenStateMachine.call',
  'GenServer.start_link': 'GenStateMachine.start_link',
  'handle_call({:join, user}, _from, users)': 'handle_event({:call, from}, {:join, user}, _state, users)',
  '{:reply, :ok, [user | users]}': '{:keep_state, [user | users], [{:reply, from, :ok}]}',
  client: `${keys}\n  def finish(id), do: GenStateMachine.cast(via(id), :finish)\n  def handle_event(:cast, :finish, _, _), do: ${result}`,
  event: 'Enum.each(Room.ids(), &Room.finish/1)',
});
const inRooms = '{:via, Registry, {Rooms, {:other, id}}}';

/** The edited project has each string. One that starts with `!` must be absent. */
const edited: Readonly<Record<string, readonly [Variant, ...string[]]>> = {
  'every step': [{}, '{:via, :global, {Rooms, id}}', 'use GenServer, restart: :temporary', accepting, '!Registry'],
  'a child_spec/1 without a restart': [
    { client: 'def child_spec(id), do: %{id: id, start: {__MODULE__, :start_link, [id]}}' },
    '[id]}, restart: :temporary}',
    '!use GenServer,',
  ],
  'a map at the start': [
    { '{__MODULE__, id}': '%{id: id, start: {Room, :start_link, [id]}, restart: :transient}' },
    '[id]}, restart: :temporary',
  ],
  'a lookup whose list is used': [
    { client: 'def size(id), do: length(Registry.lookup(Rooms, id))' },
    'for(pid <- [:global.whereis_name({Rooms, id})], is_pid(pid), do: {pid, nil})',
  ],
  'a lookup that must succeed': [
    { client: 'def pid(id) do\n    [{pid, _}] = Registry.lookup(Rooms, id)\n    pid\n  end' },
    'pid = :global.whereis_name({Rooms, id}) true = is_pid(pid) pid',
  ],
  'types, doctests and tests': [
    {
      client: '@type name :: {:via, Registry, {module, term}}\n  @doc "iex> name()\\n{:via, Registry, {Rooms, 1}}"\n  def name, do: via(1)',
      'test/room_test.exs': 'defmodule RoomTest do\n  test "closed", do: assert(Registry.lookup(Rooms, 1) == [])\nend\n',
    },
    ':global.whereis_name({Rooms, 1}) == :undefined',
    '!Registry',
  ],
  'another registry stays': [{ event: 'Registry.lookup(Others, id)' }, 'Registry.lookup(Others, id)'],
  'a name that is taken stays an error': [{ '-> {:ok, pid}': '-> {:error, pid}', '{:ok, _pid} = ': 'socket = ' }, `!${accepting}`],
  'a start without a lookup': [{ [opening]: start }, `!${accepting}`],
  'a start whose result is matched': [{ [`[] -> ${start}`]: `[] -> {:ok, _} = ${start}` }, `{:ok, _} = case ${start} do ${accepting}`],
  'a lookup in the caller': [
    { [opening]: start, '{:ok, _pid} = Room.open(id)': 'if Registry.lookup(Rooms, id) == [] do\n      {:ok, _} = Room.open(id)\n    end' },
    `case Room.open(id) do ${accepting}`,
  ],
  'a listing for a request': [{ client: keys, mount: 'Room.ids()' }, 'for({Rooms, key} <- :global.registered_names(), do: key)'],
  'a listing for a template': [{ client: `${keys}\n  def list(assigns), do: ~H"{Room.ids()}"` }, '!node(pid) == node()'],
  'a listing for metrics': [{ client: keys }, 'node(pid) == node()'],
  "a request's count of the children": [
    { mount: 'IO.puts(DynamicSupervisor.count_children(RoomSupervisor).active)' },
    'length(for({Rooms, key} <- :global.registered_names(), do: key))',
  ],
  "a caller's pid in the process": [
    { server: 'users = Enum.filter(users, &Process.alive?/1)' },
    '&(:rpc.call(node(&1), Process, :alive?, [&1], 5_000) == true)',
  ],
  "the process's pid in a helper": [
    {
      '{:ok, _pid} = Room.open(id)': '{:ok, pid} = Room.open(id)\n    Pids.gone?(pid)',
      'lib/pids.ex': 'defmodule Pids do\n  def gone?(pid), do: not Process.alive?(pid)\nend\n',
    },
    'not (:rpc.call(node(pid), Process, :alive?, [pid], 5_000) == true)',
  ],
  'pids that are local or unrelated': [
    { server: 'Process.send_after(self(), :tick, 9)', 'lib/pids.ex': 'defmodule Pids do\n  def size(pid), do: Process.info(pid)\nend\n' },
    '!:rpc',
  ],
  'a reload, if every request starts the process': [
    { ...repo('Postgres'), init: 'Repo.get(Save, id)', event: 'Room.open(id)' },
    ':temporary',
  ],
  'a reload that no restart makes': [
    { ...repo('Postgres'), init: 'Repo.get(Save, id)', 'use GenServer': 'use GenServer, restart: :temporary' },
    ':global',
  ],
  'a table that the process creates': [{ server: 'seen = :ets.new(:seen, [])\n    :ets.insert(seen, {user})' }, ':global'],
  'a table that the process only reads': [{ server: ':ets.lookup(:words, user)' }, ':global'],
  'a named process that only answers': [
    { server: 'GenServer.call(Helper, :words)', 'lib/helper.ex': helper('def handle_call(:words, _, words), do: {:reply, words, words}') },
    ':global',
  ],
  'a stop of another process': [{ event: 'GenServer.stop(Uploader)' }, ':temporary'],
  'a link to a process that traps exits': [{ init: 'Process.flag(:trap_exit, true)', server: 'Process.link(user)' }, ':temporary'],
  'a request that changes the listed state machines': [stateMachine('{:keep_state, []}'), ':global'],
  'a stop after a lookup': [{ ...transient, client: closing, event: 'if Registry.lookup(Rooms, id) != [], do: Room.close(id)' }, ':global'],
  'a sweep that stops the processes of its own node': [
    { ...transient, client: `${keys}\n  ${closing}`, 'lib/helper.ex': ticking('Enum.each(Room.ids(), &Room.close/1)') },
    'node(pid) == node()',
  ],
  'an open after another message than an exit': [reopensOn('{:reopen, id}'), ':global'],
  'generated keys beside a local database': [{ ...repo('SQLite3'), 'Room.open(id)': 'Room.open(Ecto.UUID.generate())' }, ':global'],
  'a random key in an address': [{ event: 'push_navigate(socket, to: ~p"/rooms/#{Ecto.UUID.generate()}")' }, ':global'],
  'the lines of a file in a message': [{ event: 'user = String.split(File.read!(socket.assigns.upload))' }, ':global'],
  'a test with a registry of its own': [inTest('Registry.lookup(context.registry, 1)'), ':global'],
  'a sweep of the listed processes': [
    { client: keys, 'lib/helper.ex': ticking('for id <- Room.ids(), do: Room.join(id, :bot)') },
    'node(pid) == node()',
  ],
  'a stop that no restart follows': [
    { client: closing, event: 'Room.close(id)', 'use GenServer': 'use GenServer, restart: :transient' },
    ':temporary',
  ],
  'a named process that only counts': [
    { server: 'GenServer.cast(Helper, :joined)', 'lib/helper.ex': helper('def handle_cast(:joined, count), do: {:noreply, count + 1}') },
    ':global',
  ],
  'a broadcast, a request to a service, and a setting': [
    { server: 'AppWeb.Endpoint.broadcast!("room", "joined", Req.get!(Application.fetch_env!(:app, :url)))' },
    ':global',
  ],
  "a setting's default module": [store('Req.post(user)'), ':global'],
  'messages to the pids of callers': [{ server: 'for pid <- users, do: send(pid, :joined)', mount: 'Room.join(id, self())' }, ':global'],
  'a function that a caller sends': [{ client: update, event: 'Room.update(id, &[user | &1])' }, ':global'],
  "a page's own timer": [
    { server: 'Process.send_after(self(), :end, 9)', event: 'Process.cancel_timer(Process.send_after(self(), :hint, 9))' },
    ':global',
  ],
  'presences that a page lists': [{ mount: 'Presence.list(Room.join(id, :guest).topic)' }, ':global'],
  'a monitor of the pid': [{ mount: 'Process.monitor(elem(Room.open(id), 1))' }, ':global'],
  'a stop of an abandoned process': [{ client: stopsIf(abandoned) }, ':temporary'],
  'a reset, if every request starts the process': [{ client: stopsIf('length(users) > 9'), event: 'Room.open(id)' }, ':temporary'],
  'a normal stop of a transient process': [{ ...transient, client: stopsIf('length(users) > 9') }, ':temporary'],
  'two reported servers': [
    { 'lib/other.ex': other('', inRooms), mount: 'Other.open(id)\n    Other.add(id)' },
    'defmodule Other do use GenServer, restart: :temporary',
    '!Registry',
  ],
};

for (const [name, [variant, ...parts]] of Object.entries(edited)) {
  test(`edits: ${name}`, () => {
    const { code, reason } = outcomeOf(variant);
    assert.ok(code, reason);
    for (const part of parts) assert.equal(code.includes(part.replace(/^!/, '')), !part.startsWith('!'), `${part}\n${code}`);
  });
}

/** The pattern matches `LINE // MESSAGE`. */
const refused: Readonly<Record<string, readonly [Variant, RegExp]>> = {
  'a computed atom': [{ '{:via, Registry, {Rooms, id}}': ':"room_#{id}"' }, /defp via.*needs a name in a `Registry`/],
  'a value': [{ '{Rooms, id}}': '{Rooms, id, :open}}' }, /:open.*has a value/],
  'a dispatch': [{ event: 'Registry.dispatch(Rooms, id, & &1)' }, /^Registry\.dispatch.*no counterpart/],
  'a select with a condition': [{ event: 'Registry.select(Rooms, [{{:"$1", :_, :_}, [{:>, :"$1", 1}], [:"$1"]}])' }, /^Registry\.select/],
  listeners: [{ 'name: Rooms': 'name: Rooms, listeners: [Log]' }, /listeners.*this option/],
  'a registry that is passed on': [{ boot: 'Metrics.watch(Rooms)' }, /^Metrics\.watch.*cannot follow/],
  'a registry that is computed': [{ event: 'Registry.lookup(socket.assigns.registry, id)' }, /assigns\.registry.*which registry/],
  'a quote': [{ client: 'defmacro count, do: quote(do: Registry.count(Rooms))' }, /defmacro.*`quote`/],
  'a template': [{ client: 'def size(assigns), do: ~H"{Registry.count(Rooms)}"' }, /~H.*template/],
  'a doctest': [{ client: '@doc "iex> Registry.count(Rooms)"\n  def name, do: 1' }, /iex>.*doctest/],
  'a server that is not reported': [{ 'lib/other.ex': other('', inRooms) }, /start_link.*also holds `Other`/],
  'a server whose finding is suppressed': [
    {
      'lib/other.ex': other('# netsplit:disable-for-next-line state-on-one-node -- a buffer', inRooms),
      mount: 'Other.open(id)\n    Other.add(id)',
    },
    /also holds `Other`/,
  ],
  'a supervisor in the registry': [
    { client: 'def tasks(id), do: Task.Supervisor.start_link(name: via({:tasks, id}))' },
    /Task\.Supervisor/,
  ],
  'a child at boot': [{ 'children = [': 'children = [\n      {Room, :lobby},' }, /:lobby.*another way/],
  'children that are computed at boot': [{ boot: 'IO.inspect(Enum.map([1], &{Room, &1}))' }, /Enum\.map.*another way/],
  'an open at boot': [{ 'children = [': 'children = [\n      {Task, fn -> Room.open(:lobby) end},' }, /:lobby.*without a request/],
  'a start without a supervisor': [{ mount: 'Room.start_link(id)' }, /^Room\.start_link.*another way/],
  'a restart that is computed': [{ 'use GenServer': 'use GenServer, restart: Settings.restart()' }, /Settings.*`restart`/],
  'a reload': [{ init: 'Repo.get(Save, id)' }, /^Repo\.get.*stored state/],
  'a reload after a message to itself': [
    { init: 'send(self(), :load)', client: 'def handle_info(:load, [id]), do: {:noreply, Vault.fetch(id)}' },
    /Vault.*stored state/,
  ],
  'a test of a restart': [
    { 'test/room_test.exs': 'defmodule RoomTest do\n  test "restarts", do: Process.exit(elem(Room.open(1), 1), :kill)\nend\n' },
    /"restarts".*expect a restart/,
  ],
  'a local broadcast': [{ server: 'Phoenix.PubSub.local_broadcast(PubSub, "room", user)' }, /local_broadcast.*not known/],
  'subscribers in a registry': [
    { server: 'Registry.dispatch(Fans, 1, & &1)', mount: 'Registry.register(Fans, 1, nil)' },
    /dispatch.*not known/,
  ],
  'a table that callers read': [{ server: ':ets.insert(:seen, {user})', mount: ':ets.tab2list(:seen)' }, /tab2list.*an ETS table/],
  'a table that callers write': [{ server: ':ets.lookup(:invited, user)', mount: ':ets.insert(:invited, {id})' }, /insert.*an ETS table/],
  'a named process that callers read': [
    { server: 'Agent.update(Scores, &[user | &1])', mount: 'Agent.get(Scores, & &1)' },
    /^Agent\.update.*local to its node/,
  ],
  'a file': [{ server: 'File.write!("users", user)' }, /`File\.write!`/],
  'an upload': [{ server: 'File.read!(user.photo)' }, /`File\.read!`/],
  'a process in another registry': [
    { 'lib/other.ex': other('', '{:via, Registry, {Others, id}}'), server: 'Other.add(user)' },
    /def add.*local to its node/,
  ],
  'monotonic times': [{ server: 'System.monotonic_time()', event: 'System.monotonic_time()' }, /monotonic clock/],
  'a deadline that a helper of the page reads': [
    { server: 'Clock.now()', event: 'Clock.now()', 'lib/clock.ex': 'defmodule Clock do\n  def now, do: System.monotonic_time()\nend\n' },
    /def now.*monotonic clock/,
  ],
  "the process's timer in a page": [
    { server: 'Process.send_after(self(), :end, 9)', event: 'Process.read_timer(socket.assigns.room.timer)' },
    /^Process\.read_timer.*its own node/,
  ],
  'a graph in ETS': [{ server: ':digraph.add_vertex(hd(users), user)' }, /^:digraph.*not known/],
  'subscribers in a named process': [
    { server: 'GenServer.cast(Hub, {:publish, user})', mount: 'GenServer.cast(Hub, {:subscribe, self()})' },
    /:publish.*local to its node/,
  ],
  'a named process that forwards to subscribers': [
    {
      server: 'GenServer.cast(Helper, {:publish, user})',
      mount: 'GenServer.cast(Helper, {:subscribe, socket.root_pid})',
      'lib/helper.ex': helper('def handle_cast({:publish, user}, pids), do: {:noreply, Enum.each(pids, &send(&1, user))}'),
    },
    /:subscribe.*process `Helper`/,
  ],
  'a page with a local name': [
    { server: 'send(user, :joined)', mount: 'Process.register(self(), :"player_#{id}")' },
    /^Process\.register.*this name/,
  ],
  'a table that a helper of the process writes': [
    {
      server: 'GenServer.start_link(Helper, user)',
      mount: ':ets.tab2list(:seen)',
      'lib/helper.ex': 'defmodule Helper do\n  use GenServer\n  def init(user), do: {:ok, :ets.insert(:seen, {user})}\nend\n',
    },
    /tab2list.*an ETS table/,
  ],
  'a local broadcast by a named process': [
    {
      server: 'GenServer.cast(Helper, user)',
      'lib/helper.ex': helper('def handle_cast(user, _), do: {:noreply, Phoenix.PubSub.local_broadcast(PubSub, "room", user)}'),
    },
    /handle_cast.*not known/,
  ],
  'a timer on each node': [{ 'lib/helper.ex': ticking('Room.join(id, :bot)') }, /:bot.*same process again/],
  "a stop when a node's last viewer leaves": [
    {
      client: closing,
      event: 'if Registry.lookup(Viewers, id) == [], do: Room.close(id)',
      'use GenServer': 'use GenServer, restart: :temporary',
    },
    /Viewers.*only one node/,
  ],
  'a stop that resets the process': [{ client: closing, event: 'Room.close(id)' }, /def close.*after this stop/],
  'a message that resets the process': [
    {
      client: 'def reset(id), do: GenServer.cast(via(id), :reset)\n  def handle_cast(:reset, users), do: {:stop, :normal, users}',
      event: 'Room.reset(id)',
    },
    /def handle_cast.*after this stop/,
  ],
  'a timer that resets the process': [
    { client: 'def handle_info(:round_over, users), do: {:stop, :normal, users}' },
    /:round_over.*this stop/,
  ],
  'a stop when something is empty': [{ client: stopsIf('users == []') }, /^if users.*this stop/],
  'a stop when time has passed': [{ client: stopsIf(abandoned.replace(' and ', ' or ')) }, /^if users.*this stop/],
  'a stop of an abandoned process that a visitor does not look up': [
    {
      client: stopsIf(abandoned),
      '{:ok, _pid} = Room.open(id)': 'Room.join(id, :guest)',
      event: 'Room.open(id)\n    Room.join(id, :host)',
      'def handle_event("join"': 'def handle_event("x", id, _), do: Room.join(id, 1)\n  def handle_event("join"',
    },
    /^if users.*this stop/,
  ],
  'an abnormal exit of a transient process': [{ ...transient, server: 'if user == :again, do: exit(:reset)' }, /:again.*this stop/],
  "a caller's presence": [
    { server: 'Presence.update(user, "room", 1, %{})', mount: 'Room.join(id, self())' },
    /`Presence\.update`.*not known/,
  ],
  'a reset by a request that does not start the process': [
    { client: closing, mount: 'Room.join(id, :guest)', '{Room.join(id, user), socket}': '{Room.close(id), socket}' },
    /def close.*after this stop/,
  ],
  'a start just after a message that stops the process': [
    {
      ...transient,
      client:
        'def finish(id), do: GenServer.call(via(id), :finish)\n  def handle_call(:finish, _, users), do: {:stop, :normal, :ok, users}',
      event: 'Room.finish(id)\n    Room.open(id)',
    },
    /^Room\.open.*still taken/,
  ],
  'a reply in a local cache': [{ mount: ':ets.insert(:replies, {id, Room.join(id, :guest)})' }, /^:ets\.insert.*a reply/],
  'a local lock around a request': [{ mount: 'Mutex.under(Locks, id, fn -> Room.join(id, :guest) end)' }, /^Mutex.*a reply/],
  'a named process between a page and the process': [
    { 'lib/helper.ex': helper('def handle_call(id, _, state), do: {:reply, Room.join(id, :bot), state}') },
    /:bot.*its own `Helper`/,
  ],
  'local state that only the starter makes': [
    { [`[] -> ${start}`]: `[] ->\n        :ets.insert(:titles, {id})\n        ${start}` },
    /^:ets\.insert.*node that starts/,
  ],
  'a local store in a function that the starter gives': [
    { '{__MODULE__, id}': '{__MODULE__, {id, &Scores.record/1}}' },
    /`Scores\.record`.*not known/,
  ],
  'presences that the process lists': [{ server: 'Presence.list("room")' }, /^Presence\.list.*just changed/],
  'presences that the process updates': [
    { server: 'for {pid, meta} <- Phoenix.Tracker.get_by_key(Presence, "room", user), do: Presence.update(pid, "room", user, meta)' },
    /get_by_key.*just changed/,
  ],
  'a group that the process lists': [{ server: ':pg.get_members(:players)' }, /^:pg.*just changed/],
  'a stop when no presence is left': [
    { ...transient, client: closing, event: 'if Presence.list(id) == %{}, do: Room.close(id)' },
    /Presence\.list.*only one node/,
  ],
  'a request that stops the listed processes': [
    { ...transient, client: `${keys}\n  ${closing}`, event: 'Enum.each(Room.ids(), &Room.close/1)' },
    /^Enum\.each.*cover all nodes/,
  ],
  'a reset through a pid that the page keeps': [{ event: 'GenServer.stop(socket.assigns.room)' }, /^GenServer\.stop.*after this stop/],
  'a request that asks the listed state machines to stop': [stateMachine(':stop'), /^Enum\.each.*cover all nodes/],
  'a reset through a link': [{ server: 'Process.link(user)' }, /^Process\.link.*after this stop/],
  'a table that outlives the process': [
    { server: ':ets.insert(:seen, {user})\n    :ets.lookup(:seen, user)' },
    /^:ets\.insert.*stays on one node/,
  ],
  'a named process that keeps the state': [
    {
      server: 'GenServer.call(Helper, {:add, user})',
      'lib/helper.ex': helper('def handle_call({:add, user}, _, users), do: {:reply, users, [user | users]}'),
    },
    /^GenServer\.call\(Helper.*stays on one node/,
  ],
  'an open after an exit': [reopensOn('{:DOWN, _, _, _, {:shutdown, id}}'), /:DOWN.*still taken/],
  'a lookup just after a stop': [
    { ...transient, client: closing, event: 'Room.close(id)\n    Registry.lookup(Rooms, id)' },
    /^Registry\.lookup.*still taken/,
  ],
  'a count just after a stop': [
    { ...transient, client: closing, event: 'Room.close(id)\n    DynamicSupervisor.count_children(RoomSupervisor).active' },
    /count_children.*still taken/,
  ],
  'keys that may be ids of a local database': [repo('SQLite3'), /^defmodule Repo.*its own database/],
  'a count in an address': [{ event: 'push_navigate(socket, to: ~p"/rooms/#{System.unique_integer()}")' }, /^push_navigate.*address/],
  "a caller's stream of a file": [
    { event: 'user = socket.assigns.upload |> File.stream!() |> Stream.map(&String.trim/1)' },
    /File\.stream!.*only on the node/,
  ],
  'a test that takes a name apart': [inTest('assert {:via, Registry, _} = Room.name(1)'), /^assert.*which registry/],
  'a protocol': [
    { server: 'Saving.save(user)', 'lib/saving.ex': 'defprotocol Saving do\n  def save(user)\nend\n' },
    /`Saving\.save`.*not known/,
  ],
  Mnesia: [{ server: ':mnesia.dirty_write({:seen, user, 1})' }, /`:mnesia\.dirty_write`.*not known/],
  'an unknown library': [{ server: ':gproc.send({:p, :l, :room}, user)' }, /`:gproc\.send`.*not known/],
  'a cache': [{ server: 'Cachex.put(:seen, user, 1)' }, /`Cachex\.put`.*not known/],
  SQLite: [{ ...repo('SQLite3'), server: 'Repo.insert(user)' }, /Repo\.insert`.*not known/],
  'a module that is only named like a Repo': [
    { server: 'Repo.insert(user)', 'lib/repo.ex': 'defmodule Repo do\n  def insert(row), do: :dets.insert(:rows, row)\nend\n' },
    /insert`.*not known/,
  ],
  'a module that is computed': [{ server: 'user.store.save(user)' }, /^user\.store.*does not show/],
  'a module that the configuration replaces': [
    { ...store('user'), 'config/prod.exs': 'import Config\nconfig :app, store: Disk\n' },
    /:store.*does not show/,
  ],
  "a local store in a setting's default module": [store('ConCache.put(:seen, user, 1)'), /def save.*`ConCache\.put`/],
  'a local store in a function that a caller sends': [
    { client: update, event: 'Room.update(id, &Cachex.put(:seen, user, &1))' },
    /^Room\.update.*`Cachex\.put`/,
  ],
  'a server that is named in a setting': [{ server: 'send(Application.get_env(:app, :hub), user)' }, /:hub.*local to its node/],
  'a server that the code does not show': [{ server: 'GenServer.call(user.store, :save)' }, /user\.store.*local to its node/],
  'a table that the process and a page read through one function': [
    { server: ':ets.insert(:seen, {user})\n    seen()', client: 'def seen, do: :ets.tab2list(:seen)', mount: 'Room.seen()' },
    /def seen.*an ETS table/,
  ],
  'a setting that a page changes': [
    { server: 'Application.get_env(:app, :size)', mount: 'Application.put_env(:app, :size, id)' },
    /put_env.*a setting/,
  ],
  "a page that cancels the process's timer": [
    { server: 'Process.send_after(self(), :end, 9)', event: 'Process.cancel_timer(socket.assigns.room.timer)' },
    /^Process\.cancel_timer.*its own node/,
  ],
  "a caller's id from a counter": [{ event: 'user = %{id: System.unique_integer(), name: user}' }, /unique_integer.*only on the node/],
  "a caller's monotonic time": [{ event: 'user = {user, System.monotonic_time()}' }, /monotonic_time.*only on the node/],
  'the pid in an unknown call': [{ '{:ok, _pid} = Room.open(id)': '{:ok, pid} = Room.open(id)\n    :recon.info(pid)' }, /^:recon.*the pid/],
  'a result for the starter alone': [
    { [`[] -> ${start}`]: `[] ->\n        {:ok, _} = ${start}\n        {:ok, :host}` },
    /start_child.*first/,
  ],
  'a key from a counter': [{ 'Room.open(id)': 'Room.open({id, System.unique_integer()})' }, /unique_integer.*this count/],
  'a key from a counter, under another alias': [
    {
      'lib/rooms.ex': `defmodule Lobby do
  alias Room, as: Server
  def create, do: DynamicSupervisor.start_child(RoomSupervisor, {Server, System.unique_integer()})
end
`,
    },
    /unique_integer.*this count/,
  ],
  'Process.info': [{ mount: 'Process.info(elem(Room.open(id), 1))' }, /^Process\.info.*raises/],
  'a timer for a caller': [{ server: 'Process.send_after(user, :tick, 9)' }, /^Process\.send_after.*raises/],
  'work after the start': [
    { [`[] -> ${start}`]: `[] ->\n        {:ok, pid} = ${start}\n        {join(id, :host), pid}` },
    /start_child.*first/,
  ],
  'a start just after a stop': [{ event: 'GenServer.stop(socket.assigns.room)\n    Room.open(id)' }, /^Room\.open.*still taken/],
  'a listing for a request and for a shutdown': [
    { client: keys, mount: 'Room.ids()', '  use Application': '  use Application\n  def prep_stop(_state), do: Room.ids()' },
    /prep_stop.*its own node/,
  ],
};

for (const [name, [variant, pattern]] of Object.entries(refused)) {
  test(`refuses: ${name}`, () => {
    const { code, reason = '' } = outcomeOf(variant);
    assert.equal(code, undefined);
    assert.match(reason, pattern);
  });
}

test('the caveat names what stays local, and offers discovery only if nothing connects the nodes', () => {
  const children = 'children = [\n      {Cluster.Supervisor, [[gossip: [strategy: Cluster.Strategy.Gossip]]]},';
  const { caveat } = outcomeOf({ client: keys, 'lib/other.ex': other('', '__MODULE__'), 'children = [': children });
  assert.match(caveat, /Still local to each node: the listing in `Room\.ids\/0`, `Other` and/);
  assert.doesNotMatch(caveat, /discovery/);
  assert.match(outcomeOf({}).caveat, /Nothing connects the nodes yet/);
});
