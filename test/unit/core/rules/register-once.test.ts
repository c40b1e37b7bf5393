/** What "Register it once in the cluster" makes of variants of one project. `test/elixir/register-once.test.ts` runs its result. */
import assert from 'node:assert/strict';
import test from 'node:test';
import { lint } from '../../../../core/lint/linter';
import { applicableRulesIn, createPrefilter } from '../../../../core/lint/prefilter';
import type { NoEditReason, Rule } from '../../../../core/lint/rule';
import remaining from '../../../../core/rules/configuration/room-assumes-one-node';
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

type Files = Readonly<Record<string, string>>;

function findingsIn(files: Files, at: string, rules: readonly Rule[]) {
  const text = files[at] ?? '';
  const { options, sources } = suggestionContextOf({ path: at, project: files }, text);
  const { findings, failures } = lint((options.context.project?.sources ?? sources).of(at, text).facts(), { ...options, rules });
  assert.deepEqual(failures, []);
  return findings;
}

const findingsAfter = (files: Files) =>
  Object.keys(files).flatMap((name) =>
    name.startsWith('lib/') && !name.endsWith('cluster_registry.ex') ? findingsIn(files, name, [remaining]) : [],
  );

const shown = (files: Files, { path: at = path, range, message }: NoEditReason): string =>
  `${range && files[at]?.split('\n')[lineAt(lineStarts(files[at]), range.start)]?.trim()} // ${message}`;

function outcomeOf(variant: Variant) {
  const files = { ...base };
  for (const [key, code] of Object.entries(variant)) {
    const old = /^[a-z]+$/.test(key) ? `# ${key}` : key;
    const home = Object.keys(base).find((name) => files[name]?.includes(old));
    assert.ok(home || /\.(?:exs?|eex|tool-versions)$/.test(key), key);
    files[home ?? key] = home ? (files[home] ?? '').replace(old, () => code) : code;
  }
  return editOf(files, path);
}

/** Applies the edit of a file's finding. Each conflict must be reported afterwards, and nothing else. */
function editOf(files: Files, at: string) {
  const finding = findingsIn(files, at, [rule])[0] ?? assert.fail('no finding');
  const [suggestion] = finding.suggestions?.() ?? [];
  const [edit] = resultsOfSuggestions(finding, { path: at, project: files }, files[at] ?? '');
  const after = { ...files, ...edit?.files };
  const { conflicts = [], caveat = '' } = suggestion ?? {};
  const own = Object.keys(after).filter((name) => /\.exs?$/.test(name) && !after[name]?.includes('def register_name'));
  if (edit) {
    assert.deepEqual(findingsIn(after, at, [rule]), []);
    const reported = own.flatMap((name) => (name.includes('lib/') ? findingsIn(after, name, [remaining]).map(() => name) : []));
    const lasting = conflicts.flatMap((each) => (each.remainsAs === remaining.id && each.path) || []);
    assert.deepEqual(reported.sort(), lasting.sort());
    for (const { message } of conflicts) assert.ok(message.replace(/ \(and at .*\)/, '').length <= 160, message);
  }
  const reason = finding.whyNoEdit?.();
  return {
    after,
    caveat,
    code:
      edit &&
      own
        .map((name) => after[name])
        .join('')
        .replace(/\s+/g, ' '),
    conflicts: conflicts.map((conflict) => shown(files, conflict)),
    reason: reason && shown(files, reason),
  };
}

const accepting = '{:error, {:already_started, pid}} -> {:ok, pid}';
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
const transient = { 'use GenServer': 'use GenServer, restart: :transient' };
const update =
  'def update(id, fun), do: GenServer.cast(via(id), {:update, fun})\n  def handle_cast({:update, fun}, users), do: {:noreply, fun.(users)}';
const ticking = (body: string) => helper(`def handle_info(:tick, id) do\n    ${body}\n    {:noreply, id}\n  end`);
const closing = 'def close(id), do: GenServer.stop(via(id))';
const inTest = (body: string) => ({ 'test/room_test.exs': `defmodule RoomTest do\n  test "name", context do\n    ${body}\n  end\nend\n` });
const inRooms = '{:via, Registry, {Rooms, {:other, id}}}';

const shared = start.replace('DynamicSupervisor', 'App.ClusterRegistry');
const watching = (cleanUp: string) => ({
  mount: 'GenServer.cast(Helper, {:watch, elem(Room.open(id), 1)})',
  'lib/helper.ex': helper(`def handle_cast({:watch, pid}, _), do: {:noreply, Process.monitor(pid)}
  def handle_info({:DOWN, _, _, _, _}, id) do
    ${cleanUp}
    {:noreply, id}
  end`),
});
const ownStart = 'GenServer.start_link(__MODULE__, id, name: via(id))';
const startingWith = (body: string) => ({ [`, do: ${ownStart}`]: ` do\n    ${body.replace('START', ownStart)}\n  end` });
const registering = (body: string, client = '') => ({
  [opening]: start,
  ', name: via(id))': ')',
  '{:ok, [id]}': body.replace('REGISTER', 'Registry.register(Rooms, id, nil)'),
  client,
});
const ifTaken = (clause: string) => registering(`case REGISTER do\n      {:ok, _} -> {:ok, [id]}\n      ${clause}\n    end`);
const secret = (value: string) => ({
  boot: 'Secret.set_up()',
  server: ':persistent_term.get(:secret)',
  'lib/secret.ex': `defmodule Secret do\n  def set_up, do: :persistent_term.put(:secret, ${value})\nend\n`,
});
const atRuntime = (settings: string) => ({
  server: 'Application.fetch_env!(:app, :secret)',
  'config/runtime.exs': `import Config\nconfig :app, ${settings}\n`,
});
const linking = 'id |> Room.open() |> elem(1) |> Process.link()';
const withHelper = (init: string) => ({
  init: `${init}\n    {:ok, helper} = GenServer.start_link(Helper, id)\n    Process.put(:helper, helper)`,
  'lib/helper.ex': `defmodule Helper do\n  use GenServer\n  def init(id), do: {:ok, id}\n  def handle_call(:pid, _, id), do: {:reply, self(), id}\nend\n`,
  client:
    'def helper(id), do: GenServer.call(via(id), :helper)\n  def handle_call(:helper, _, users), do: {:reply, Process.get(:helper), users}',
});
const atBoot = { 'children = [': 'children = [\n      {Task, fn -> Room.open(:lobby) end},' };
const traps = 'Process.flag(:trap_exit, true)';
const announcing = 'def terminate(_reason, [id | _]), do: Phoenix.PubSub.broadcast(PubSub, id, :closed)';
const saving = (body: string) => ({
  server: 'Saving.save(user)',
  'lib/saving.ex': `defprotocol Saving do\n  def save(user)\nend\n\ndefimpl Saving, for: Map do\n  def save(user), do: ${body}\nend\n`,
});
const component = (body: string) => ({
  'lib/board.ex': `defmodule Board do\n  use Phoenix.LiveComponent\n  def update(assigns, socket), do: {:ok, assign(socket, shown: ${body})}\nend\n`,
});
const injecting = (code: string) => ({
  'use GenServer': 'use GenServer\n  use Members',
  'lib/members.ex': `defmodule Members do\n  defmacro __using__(_) do\n    quote do\n      ${code}\n    end\n  end\nend\n`,
});
const listingAtBoot = (children: string) => ({
  'Supervisor.start_link(children,': 'Supervisor.start_link(children ++ Extras.children(),',
  'lib/extras.ex': `defmodule Extras do\n  def children, do: ${children}\nend\n`,
});
/** A server on each node that monitors the pages. */
const onExit = (body: string, more = '') => ({
  mount: 'Helper.watch(self(), id)',
  'lib/helper.ex': helper(`def watch(pid, id), do: GenServer.call(__MODULE__, {:watch, pid, id})
  def handle_call({:watch, pid, id}, _, pages), do: {:reply, Process.monitor(pid), Map.put(pages, pid, id)}
  def handle_info({:DOWN, _, _, pid, reason}, pages) do
    {id, others} = Map.pop(pages, pid)
    ${body}
    {:noreply, others}
  end
  ${more}`),
});
const withBot = (slot: string) => ({
  'defp via': 'def via',
  [slot]: 'Bot.start_link(1)',
  'lib/bot.ex':
    'defmodule Bot do\n  use GenServer\n  def start_link(id), do: GenServer.start_link(__MODULE__, id, name: Room.via({:bot, id}))\nend\n',
});
const notes = (key: string) => ({
  server: 'Helper.note(self(), user)',
  mount: `Helper.note(${key}, id)`,
  'lib/helper.ex': helper(`def note(key, value), do: GenServer.call(__MODULE__, {:note, key, value})
  def handle_call({:note, key, value}, _, all), do: {:reply, all[key], Map.put(all, key, value)}`),
});

/** The edit has no conflict, and the edited project has each string. One that starts with `!` must be absent. */
const edited: Readonly<Record<string, readonly [Variant, ...string[]]>> = {
  'every step': [
    {},
    '{:via, App.ClusterRegistry, {Rooms, id}}',
    'App.ClusterRegistry.lookup(Rooms, id)',
    `case ${shared} do ${accepting}`,
    '{Registry, keys: :unique, name: Rooms}',
    '!restart',
  ],
  'a map at the start': [
    { '{__MODULE__, id}': '%{id: id, start: {Room, :start_link, [id]}, restart: :transient}' },
    'App.ClusterRegistry.start_child(RoomSupervisor, %{',
    'restart: :transient',
  ],
  'a value': [{ '{Rooms, id}}': '{Rooms, id, :open}}' }, '{:via, App.ClusterRegistry, {Rooms, id, :open}}'],
  'types, doctests and tests': [
    {
      client: '@type name :: {:via, Registry, {module, term}}\n  @doc "iex> name()\\n{:via, Registry, {Rooms, 1}}"\n  def name, do: via(1)',
      'test/room_test.exs': 'defmodule RoomTest do\n  test "closed", do: assert(Registry.lookup(Rooms, 1) == [])\nend\n',
    },
    'Registry.lookup(Rooms, 1) == []',
    '!{:via, Registry',
  ],
  'a test that takes a name apart': [inTest('assert {:via, Registry, _} = Room.name(1)'), 'assert {:via, App.ClusterRegistry, _}'],
  'another registry stays': [{ event: 'Registry.lookup(Others, id)' }, ' Registry.lookup(Others, id)'],
  'a registry that is computed': [
    { event: 'Registry.lookup(socket.assigns.registry, id)' },
    'App.ClusterRegistry.lookup(socket.assigns.registry, id)',
  ],
  'a name that is taken stays an error': [{ '-> {:ok, pid}': '-> {:error, pid}', '{:ok, _pid} = ': 'socket = ' }, `!${accepting}`],
  'a start without a lookup': [{ [opening]: start }, `!${accepting}`],
  'a start whose result is matched': [{ [`[] -> ${start}`]: `[] -> {:ok, _} = ${start}` }, `{:ok, _} = case ${shared} do ${accepting}`],
  'a lookup in the caller': [
    { [opening]: start, '{:ok, _pid} = Room.open(id)': 'if Registry.lookup(Rooms, id) == [] do\n      {:ok, _} = Room.open(id)\n    end' },
    `case Room.open(id) do ${accepting}`,
  ],
  'a start without a supervisor': [{ mount: 'Room.start_link(id)' }, 'Room.start_link(id)'],
  "a caller's pid in the process": [{ server: 'users = Enum.filter(users, &Process.alive?/1)' }, '&App.ClusterRegistry.alive?/1'],
  "the process's pid in a helper": [
    {
      '{:ok, _pid} = Room.open(id)': '{:ok, pid} = Room.open(id)\n    Pids.gone?(pid)',
      'lib/pids.ex': 'defmodule Pids do\n  def gone?(pid), do: not Process.alive?(pid)\nend\n',
    },
    'not App.ClusterRegistry.alive?(pid)',
  ],
  'pids that are local or unrelated': [
    { server: 'Process.send_after(self(), :tick, 9)', 'lib/pids.ex': 'defmodule Pids do\n  def size(pid), do: Process.info(pid)\nend\n' },
    'Process.info(pid)',
  ],
  'a stop through the supervisor': [
    {
      client:
        'def close(pid), do: DynamicSupervisor.terminate_child(RoomSupervisor, pid)\n  def cancel(pid), do: DynamicSupervisor.terminate_child(Jobs, pid)',
    },
    'App.ClusterRegistry.terminate_child(RoomSupervisor, ',
    ' DynamicSupervisor.terminate_child(Jobs, ',
  ],
  'a wrapper that starts any child': [
    {
      [start]: 'Children.add({__MODULE__, id})',
      server: 'Phoenix.PubSub.broadcast(PubSub, "room", user)',
      'lib/children.ex': 'defmodule Children do\n  def add(child), do: DynamicSupervisor.start_child(Pool, child)\nend\n',
    },
    'App.ClusterRegistry.start_child(Pool, child)',
  ],
  'an alias that hides the namespace': [
    { 'use GenServer': 'use GenServer\n  alias Store.App', client: 'def price, do: App.price()' },
    '{:via, Elixir.App.ClusterRegistry,',
  ],
  'a server that is not reported stays local': [{ 'lib/other.ex': other('', inRooms) }, 'name: {:via, Registry, {Rooms, {:other, id}}}'],
  'a server whose finding is suppressed stays local': [
    {
      'lib/other.ex': other('# netsplit:disable-for-next-line state-on-one-node -- a buffer', inRooms),
      mount: 'Other.open(id)\n    Other.add(id)',
    },
    'name: {:via, Registry, {Rooms, {:other, id}}}',
  ],
  'two reported servers': [{ 'lib/other.ex': other('', inRooms), mount: 'Other.open(id)\n    Other.add(id)' }, '!{:via, Registry'],
  'a reload after a crash': [{ ...repo('Postgres'), init: 'Repo.get(Save, id)' }],
  'a table that the process creates': [{ server: 'seen = :ets.new(:seen, [])\n    :ets.insert(seen, {user})' }],
  'a table that the process only reads': [{ server: ':ets.lookup(:words, user)' }],
  'a named process that only answers': [
    { server: 'GenServer.call(Helper, :words)', 'lib/helper.ex': helper('def handle_call(:words, _, words), do: {:reply, words, words}') },
  ],
  'a named process that only counts': [
    { server: 'GenServer.cast(Helper, :joined)', 'lib/helper.ex': helper('def handle_cast(:joined, count), do: {:noreply, count + 1}') },
  ],
  'a stop of another process': [{ event: 'GenServer.stop(Uploader)' }],
  'a stop after a lookup': [{ ...transient, client: closing, event: 'if Registry.lookup(Rooms, id) != [], do: Room.close(id)' }],
  'a start just after a stop': [{ event: 'GenServer.stop(socket.assigns.room)\n    Room.open(id)' }],
  'generated keys beside a local database': [{ ...repo('SQLite3'), 'Room.open(id)': 'Room.open(Ecto.UUID.generate())' }],
  'a random key in an address': [{ event: 'push_navigate(socket, to: ~p"/rooms/#{Ecto.UUID.generate()}")' }],
  'the lines of a file in a message': [{ event: 'user = String.split(File.read!(socket.assigns.upload))' }],
  'a test with a registry of its own': [inTest('Registry.lookup(context.registry, 1)')],
  'a broadcast, a request to a service, and a setting': [
    { server: 'AppWeb.Endpoint.broadcast!("room", "joined", Req.get!(Application.fetch_env!(:app, :url)))' },
  ],
  "a setting's default module": [store('Req.post(user)')],
  'messages to the pids of callers': [{ server: 'for pid <- users, do: send(pid, :joined)', mount: 'Room.join(id, self())' }],
  "a page's own timer": [
    { server: 'Process.send_after(self(), :end, 9)', event: 'Process.cancel_timer(Process.send_after(self(), :hint, 9))' },
  ],
  'presences that a page lists': [{ mount: 'Presence.list(Room.join(id, :guest).topic)' }],
  'a monitor of the pid': [{ mount: 'Process.monitor(elem(Room.open(id), 1))' }],
  'monotonic times': [{ server: 'System.monotonic_time()', event: 'System.monotonic_time()' }],
  'a table that each node fills at boot': [{ server: ':ets.lookup(:words, user)', boot: ':ets.insert(:words, {1})' }],
  'a function with its module in a message': [{ client: update, event: 'Room.update(id, &Enum.reverse/1)' }],
  'text that a regex has cleaned': [{ event: 'user = Regex.replace(~r/ +/, user, "")' }],
  'a function that the caller runs itself': [{ event: 'trim = fn name -> String.trim(name) end\n    user = Enum.map(user, trim)' }],
  'a clean-up of a local table after an exit': [watching(':ets.delete(:watched, id)')],
  'an imported function': [
    {
      'use GenServer': 'use GenServer\n  import DynamicSupervisor, only: [start_child: 2]',
      'DynamicSupervisor.start_child': 'start_child',
    },
    '!import',
  ],
  'a module that wraps the start': [
    {
      '{__MODULE__, id}': '{Opener, id}',
      server: 'Phoenix.PubSub.broadcast(PubSub, "room", user)',
      'lib/opener.ex': 'defmodule Opener do\n  def start_link(id), do: Room.start_link(id)\nend\n',
    },
    'App.ClusterRegistry.start_child(RoomSupervisor, {Opener, id})',
  ],
  'a start_link that passes the error on': [
    startingWith('case START do\n      {:ok, pid} -> {:ok, pid}\n      {:error, reason} -> {:error, reason}\n    end'),
  ],
  'an init that stops with the reason': [ifTaken('{:error, reason} -> {:stop, reason}')],
  'an init that repeats the error': [
    { ...ifTaken('{:error, {:already_registered, pid}} -> {:stop, {:already_started, pid}}'), [opening]: opening },
    accepting,
  ],
  'an init that ignores a taken key': [ifTaken('{:error, _} -> :ignore')],
  'an init that registers in a helper': [
    registering(
      'with {:ok, _} <- claim(id), do: {:ok, [id]}, else: ({:error, reason} -> {:stop, reason})',
      'defp claim(id), do: Registry.register(Rooms, id, nil)',
    ),
  ],
  "a caller's link to a room that traps exits": [{ init: traps, mount: linking }],
  "a caller's link to its own process": [{ mount: 'Process.link(spawn(fn -> :ok end))' }],
  "a caller's link to a room that traps exits and has a helper": [{ ...withHelper(traps), mount: linking }],
  'variables that are named like a limit or a credential': [{ server: '{System.get_env("MAX_USERS"), System.fetch_env!("MAPS_API_KEY")}' }],
  "a setting beside one from a node's own variable": [atRuntime('secret: System.get_env("SECRET"), port: System.get_env("PORT")')],
  'an unrelated link': [{ 'lib/pids.ex': 'defmodule Pids do\n  def follow(pid), do: Process.link(pid)\nend\n' }],
  'a secret that each node derives from a setting': [secret(':crypto.hash(:sha256, System.fetch_env!("SECRET"))')],
  'a table that each node fills from a file': [
    { server: ':ets.lookup(:words, user)', boot: 'for word <- File.stream!("words"), do: :ets.insert(:words, {String.trim(word)})' },
  ],
  'a setting beside a random one': [atRuntime('secret: System.get_env("SECRET") || raise("none"), id: :rand.uniform(9)')],
  'an open at boot that accepts a running process': [
    { ...atBoot, [opening]: `case ${start} do\n      {:ok, pid} -> {:ok, pid}\n      ${accepting}\n    end` },
  ],
  'an open at boot that the edit makes accept one': [atBoot, accepting],
  'a link in a room that traps exits': [{ init: traps, server: 'Process.link(user)' }],
  'a room that announces the exit of a user': [
    {
      server: 'Process.monitor(user)',
      client:
        'def enter(id), do: join(id, self())\n  def handle_info({:DOWN, _, _, _, _}, users), do: {:noreply, Phoenix.PubSub.broadcast(PubSub, "room", :left) && users}',
      mount: 'Room.enter(id)',
    },
  ],
  'a start that nothing calls': [{ client: 'def lobby, do: open(:lobby)' }],
  'a terminate/2 that only logs': [{ init: traps, client: 'def terminate(reason, _users), do: IO.inspect(reason)' }],
  'a terminate/2 that no supervisor runs': [{ client: announcing }],
  'a listing for the shutdown': [{ client: keys, '  use Application': '  use Application\n  def prep_stop(_state), do: Room.ids()' }],
  "a test of a pid's node that also serves the others": [
    { server: 'if node(user) == node(), do: Process.info(user), else: :erpc.call(node(user), Process, :info, [user], 500)' },
  ],
  'a protocol of the project': [saving('user')],
  "the process's pid in a component": [component('Process.alive?(assigns.room)'), 'App.ClusterRegistry.alive?(assigns.room)'],
  'a clock in a component that gets no time': [component('System.monotonic_time()')],
  'a callback from a macro': [injecting('def handle_call(:enter, {pid, _}, users), do: {:reply, Process.monitor(pid), users}')],
  'other children from a function': [listingAtBoot('Enum.map([1, 2], &Worker.child_spec/1)')],
  "a change at the exit of a node's own page": [onExit('if reason != :normal and id != "home", do: Room.join(id, :bot)')],
  "the pids of a node's own pages": [
    onExit(
      'Room.join(id, :bot)',
      'def handle_cast(:size, pages), do: {:noreply, Enum.map(pages, fn {pid, _} -> Process.info(pid) end) && pages}',
    ),
  ],
  'a helper of the process that shares the function for its name': [withBot('init')],
  ...Object.fromEntries(
    ['Nanoid.generate()', 'UUID.uuid4() |> String.split("-") |> hd()', 'Enum.join(Enum.take_random(?A..?Z, 6))'].map((key) => [
      `a new key beside a local database: ${key}`,
      [{ ...repo('SQLite3'), 'Room.open(id)': `Room.open(${key})` }],
    ]),
  ),
  'a name as the id of a child': [{ '{__MODULE__, id}': '%{id: via(id), start: {Room, :start_link, [id]}}' }],
  'a process that starts another room': [{ server: '{:ok, _} = GenServer.start(__MODULE__, user, name: via(user))' }],
  'a start with a new key behind a named process, beside a room with given keys': [
    {
      event: 'GenServer.call(Helper, :match)\n    Other.add(id)',
      'lib/other.ex': other('', inRooms).replace(/ {2}def open.*\n/, ''),
      'lib/helper.ex': helper(
        'def handle_call(:match, _, state), do: {:reply, {:ok, _} = DynamicSupervisor.start_child(RoomSupervisor, {Other, Ecto.UUID.generate()}), state}',
      ),
    },
  ],
};

for (const [name, [variant, ...parts]] of Object.entries(edited)) {
  test(`edits: ${name}`, () => {
    const { code, reason, conflicts } = outcomeOf(variant);
    assert.ok(code, reason);
    assert.deepEqual(conflicts, []);
    for (const part of parts) assert.equal(code.includes(part.replace(/^!/, '')), !part.startsWith('!'), `${part}\n${code}`);
  });
}

/** Each pattern matches the `LINE // MESSAGE` of one conflict. */
const conflicting: Readonly<Record<string, readonly [Variant, ...RegExp[]]>> = {
  'a listing for a request': [{ client: keys, mount: 'Room.ids()' }, /def ids.*only this node/],
  'a dispatch': [{ event: 'Registry.dispatch(Rooms, id, & &1)' }, /^Registry\.dispatch.*only this node/],
  "a request's count of the children": [
    { mount: 'IO.puts(DynamicSupervisor.count_children(RoomSupervisor).active)' },
    /count_children.*only this node/,
  ],
  'a sweep of the listed processes': [
    { client: keys, 'lib/helper.ex': ticking('for id <- Room.ids(), do: Room.join(id, :bot)') },
    /def ids.*only this node/,
  ],
  'the keys of another process': [{ mount: 'Registry.keys(Rooms, elem(Room.open(id), 1))' }, /^Registry\.keys.*node of the pid/],
  'a stop by a plain supervisor call': [
    { event: 'Supervisor.terminate_child(RoomSupervisor, user)' },
    /^Supervisor.*the supervisor's name/,
  ],
  'a constant key with a value': [{ '{Rooms, id}}': '{Rooms, :room, id}}' }, /defp via.*constant key/],
  'a server that shares the function for its name': [
    { 'defp via': 'def via', 'lib/other.ex': other('', 'Room.via({:other, id})') },
    /name: Room\.via.*shares the function/,
  ],
  'a server that is local on purpose, and shares that function': [
    {
      'defp via': 'def via',
      'lib/other.ex': other('# netsplit:disable-for-next-line state-on-one-node -- a buffer', 'Room.via({:other, id})'),
      mount: 'Other.open(id)\n    Other.add(id)',
    },
    /shares the function/,
    /remove the comment/,
  ],
  listeners: [{ 'name: Rooms': 'name: Rooms, listeners: [Log]' }, /listeners.*their own node/],
  'a registry that is passed on': [{ boot: 'Metrics.watch(Rooms)' }, /^Metrics\.watch/],
  'a quote': [{ client: 'defmacro count, do: quote(do: Registry.count(Rooms))' }, /defmacro.*`quote`/],
  'a template': [{ client: 'def size(assigns), do: ~H"{Registry.count(Rooms)}"' }, /~H.*template/],
  'a supervisor in the registry': [
    { client: 'def tasks(id), do: Task.Supervisor.start_link(name: via({:tasks, id}))' },
    /Task\.Supervisor.*once in the cluster/,
  ],
  'an open at boot': [{ ...atBoot, [opening]: start }, /:lobby.*Accept `:already_started`/],
  'an open at boot that refuses a running process': [
    { ...atBoot, [opening]: `with {:error, {:already_started, _}} <- ${start}, do: {:error, :taken}` },
    /:lobby.*Accept `:already_started`/,
  ],
  'an open at boot that a page relies on': [
    {
      ...atBoot,
      'lib/lobby.ex': 'defmodule Lobby do\n  use Phoenix.LiveView\n  def mount(_, _, socket), do: {Room.join(:lobby, 1), socket}\nend\n',
    },
    /:lobby.*on demand/,
  ],
  'a local broadcast': [{ server: 'Phoenix.PubSub.local_broadcast(PubSub, "room", user)' }, /local_broadcast.*all nodes/],
  'subscribers in a registry': [
    { server: 'Registry.dispatch(Fans, 1, & &1)', mount: 'Registry.register(Fans, 1, nil)' },
    /dispatch.*all nodes/,
  ],
  'a table that callers read': [
    { server: ':ets.insert(:seen, {user})', mount: ':ets.tab2list(:seen)' },
    /^:ets\.insert/,
    /^:ets\.tab2list/,
  ],
  'a table that callers write': [
    { server: ':ets.lookup(:invited, user)', mount: ':ets.insert(:invited, {id})' },
    /^:ets\.insert.*every node/,
  ],
  'a named process that callers read': [
    { server: 'Agent.update(Scores, &[user | &1])', mount: 'Agent.get(Scores, & &1)' },
    /^Agent\.update.*local name/,
  ],
  'a file': [{ server: 'File.write!("users", user)' }, /^File\.write!.*storage/],
  'an upload': [{ server: 'File.read!(user.photo)' }, /^File\.read!.*storage/],
  'a process in another registry': [
    { 'lib/other.ex': other('', '{:via, Registry, {Others, id}}'), server: 'Other.add(user)' },
    /^Other\.add.*`Other` cluster-wide/,
  ],
  "the process's timer in a page": [
    { server: 'Process.send_after(self(), :end, 9)', event: 'Process.read_timer(socket.assigns.room.timer)' },
    /^Process\.read_timer/,
  ],
  'a named process that forwards to subscribers': [
    {
      server: 'GenServer.cast(Helper, {:publish, user})',
      mount: 'GenServer.cast(Helper, {:subscribe, socket.root_pid})',
      'lib/helper.ex': helper('def handle_cast({:publish, user}, pids), do: {:noreply, Enum.each(pids, &send(&1, user))}'),
    },
    /:publish.*`Helper` cluster-wide/,
  ],
  'a page with a local name': [{ server: 'send(user, :joined)', mount: 'Process.register(self(), :"player_#{id}")' }, /^Process\.register/],
  'a table that a helper of the process writes': [
    {
      server: 'GenServer.start_link(Helper, user)',
      mount: ':ets.tab2list(:seen)',
      'lib/helper.ex': 'defmodule Helper do\n  use GenServer\n  def init(user), do: {:ok, :ets.insert(:seen, {user})}\nend\n',
    },
    /def init.*ETS/,
    /^:ets\.tab2list/,
  ],
  'a local broadcast by a named process': [
    {
      server: 'GenServer.cast(Helper, user)',
      'lib/helper.ex': helper('def handle_cast(user, _), do: {:noreply, Phoenix.PubSub.local_broadcast(PubSub, "room", user)}'),
    },
    /handle_cast.*all nodes/,
  ],
  'a timer on each node': [{ 'lib/helper.ex': ticking('Room.join(id, :bot)') }, /:bot.*each node would change/],
  "a stop when a node's last viewer leaves": [
    {
      client: closing,
      event: 'if Registry.lookup(Viewers, id) == [], do: Room.close(id)',
      'use GenServer': 'use GenServer, restart: :temporary',
    },
    /Viewers.*only one node/,
  ],
  'a stop when no presence is left': [
    { ...transient, client: closing, event: 'if Presence.list(id) == %{}, do: Room.close(id)' },
    /Presence\.list.*only one node/,
  ],
  'a reply in a local cache': [{ mount: ':ets.insert(:replies, {id, Room.join(id, :guest)})' }, /^:ets\.insert.*the reply/],
  'a local lock around a request': [{ mount: 'Mutex.under(Locks, id, fn -> Room.join(id, :guest) end)' }, /^Mutex.*a lock/],
  'a named process between a page and the process': [
    { 'lib/helper.ex': helper('def handle_call(id, _, state), do: {:reply, Room.join(id, :bot), state}') },
    /:bot.*each node has its own/,
  ],
  'local state that only the starter makes': [
    { [`[] -> ${start}`]: `[] ->\n        :ets.insert(:titles, {id})\n        ${start}` },
    /^:ets\.insert.*only one node starts/,
  ],
  'a local store in a function that the starter gives': [{ '{__MODULE__, id}': '{__MODULE__, {id, &Scores.record/1}}' }, /`Scores`/],
  'presences that the process lists': [{ server: 'Presence.list("room")' }, /^Presence\.list.*just changed/],
  'a group that the process lists': [{ server: ':pg.get_members(:players)' }, /^:pg.*just changed/],
  'a table that outlives the process': [
    { server: ':ets.insert(:seen, {user})\n    :ets.lookup(:seen, user)' },
    /^:ets\.insert.*stays on one node/,
  ],
  'a named process that keeps the state': [
    {
      server: 'GenServer.call(Helper, {:add, user})',
      'lib/helper.ex': helper('def handle_call({:add, user}, _, users), do: {:reply, users, [user | users]}'),
    },
    /^GenServer\.call\(Helper.*next time/,
  ],
  'keys that may be ids of a local database': [repo('SQLite3'), /^use Ecto\.Repo/],
  'a given UUID beside a local database': [{ ...repo('SQLite3'), 'Room.open(id)': 'Room.open(Ecto.UUID.cast!(id))' }, /^use Ecto\.Repo/],
  'a count in an address': [{ event: 'push_navigate(socket, to: ~p"/rooms/#{System.unique_integer()}")' }, /^push_navigate.*address/],
  "a caller's stream of a file": [
    { event: 'user = socket.assigns.upload |> File.stream!() |> Stream.map(&String.trim/1)' },
    /`Stream\.map`/,
  ],
  'a protocol': [{ server: 'Saving.save(user)', 'lib/saving.ex': 'defprotocol Saving do\n  def save(user)\nend\n' }, /`Saving`/],
  Mnesia: [{ server: ':mnesia.dirty_write({:seen, user, 1})' }, /`:mnesia`/],
  'an unknown library': [{ server: ':gproc.send({:p, :l, :room}, user)' }, /`:gproc`/],
  SQLite: [{ ...repo('SQLite3'), server: 'Repo.insert(user)' }, /^use Ecto\.Repo/, /^Repo\.insert/],
  'a module that is computed': [{ server: 'user.store.save(user)' }, /^user\.store.*the module/],
  'a module that the configuration replaces': [
    { ...store('user'), 'config/prod.exs': 'import Config\nconfig :app, store: Disk\n' },
    /:store.*the module/,
  ],
  "a local store in a setting's default module": [store('ConCache.put(:seen, user, 1)'), /def save.*`ConCache`/],
  'a local store in a function that a caller sends': [
    { client: update, event: 'Room.update(id, &Cachex.put(:seen, user, &1))' },
    /this function/,
    /`Cachex`/,
  ],
  'a server that is named in a setting': [{ server: 'send(Application.get_env(:app, :hub), user)' }, /:hub.*local name/],
  'a server that the code does not show': [{ server: 'GenServer.call(user.store, :save)' }, /user\.store.*local name/],
  'a table that the process and a page read through one function': [
    { server: ':ets.insert(:seen, {user})\n    seen()', client: 'def seen, do: :ets.tab2list(:seen)', mount: 'Room.seen()' },
    /^:ets\.insert/,
    /^def seen/,
  ],
  'a setting that a page changes': [
    { server: 'Application.get_env(:app, :size)', mount: 'Application.put_env(:app, :size, id)' },
    /put_env.*every node/,
  ],
  "a page that cancels the process's timer": [
    { server: 'Process.send_after(self(), :end, 9)', event: 'Process.cancel_timer(socket.assigns.room.timer)' },
    /^Process\.cancel_timer/,
  ],
  "a caller's id from a counter": [{ event: 'user = %{id: System.unique_integer(), name: user}' }, /unique_integer.*only on the node/],
  "a caller's monotonic time": [{ event: 'user = {user, System.monotonic_time()}' }, /monotonic_time.*only on the node/],
  'the pid in an unknown call': [{ '{:ok, _pid} = Room.open(id)': '{:ok, pid} = Room.open(id)\n    :recon.info(pid)' }, /^:recon.*a pid/],
  'a result for the starter alone': [
    { [`[] -> ${start}`]: `[] ->\n        {:ok, _} = ${start}\n        {:ok, :host}` },
    /start_child.*first/,
  ],
  'work after the start': [
    { [`[] -> ${start}`]: `[] ->\n        {:ok, pid} = ${start}\n        {join(id, :host), pid}` },
    /start_child.*first/,
  ],
  'a key from a counter': [{ 'Room.open(id)': 'Room.open({id, System.unique_integer()})' }, /unique_integer.*key random/],
  'a key from a counter, under another alias': [
    {
      'lib/rooms.ex': `defmodule Lobby do
  alias Room, as: Server
  def create, do: DynamicSupervisor.start_child(RoomSupervisor, {Server, System.unique_integer()})
end
`,
    },
    /unique_integer.*key random/,
  ],
  'Process.info': [{ mount: 'Process.info(elem(Room.open(id), 1))' }, /^Process\.info.*raises/],
  'a timer for a caller': [{ server: 'Process.send_after(user, :tick, 9)' }, /^Process\.send_after.*raises/],
  'several calls of one library': [
    { server: 'Cachex.get(:seen, user)\n    Cachex.put(:seen, user, 1)' },
    /^Cachex\.get.*and at 1 more place/,
  ],
  'a regex in a message': [{ event: 'user = %{user: user, filter: ~r/a/}' }, /~r.*source of this pattern/],
  "an unknown library's value in a message": [{ event: 'user = {user, Image.open!(id)}' }, /`Image\.open!`/],
  'a function in a reply': [{ '{:reply, :ok,': '{:reply, fn -> users end,' }, /^\{:reply.*this function/],
  'a monotonic time in a reply': [
    { '{:reply, :ok,': '{:reply, System.monotonic_time(),', event: 'System.monotonic_time()' },
    /^System.*monotonic clock/,
  ],
  'a terminate/2 with an effect': [{ init: traps, client: announcing }, /def terminate.*younger/],
  "a local store in a protocol's implementation": [saving('Cachex.put(:seen, user, 1)'), /def save.*`Cachex`/],
  'a scheduled change': [
    {
      client: 'def nudge, do: join(1, :bot)',
      'config/config.exs': 'import Config\nconfig :app, Cron, jobs: [{"@daily", {Room, :nudge, []}}]\n',
    },
    /def nudge.*each node/,
  ],
  'an ignored result of register': [registering('REGISTER\n    {:ok, [id]}'), /^Registry\.register.*already_registered/],
  'a start_link that adopts a running process': [
    {
      'do: GenServer.start_link(__MODULE__, id, name: via(id))':
        'do: with({:error, {:already_started, pid}} <- GenServer.start_link(__MODULE__, id, name: via(id)), do: {:ok, pid})',
    },
    /def start_link.*adopt/,
  ],
  'a handle as the value of the name': [
    { '{Rooms, id}}': '{Rooms, id, :counters.new(1, [])}}' },
    /defp via.*Register plain data.*`:counters\.new`/,
  ],
  'a function as a new value': [
    { server: 'Registry.update_value(Rooms, user, fn _ -> fn -> users end end)' },
    /update_value.*this function/,
  ],
  'a clean-up of shared data after an exit': [watching('Redix.command!(:redis, ["DEL", id])'), /^Redix.*younger of two/],
  'a change by a task at boot': [
    {
      'children = [': 'children = [\n      {Task, &Seeds.load/0},',
      'lib/stock.ex': 'defmodule Seeds do\n  def load, do: Room.join(1, :bot)\nend\n',
    },
    /def load.*each node would change/,
  ],
  'a start_link that asserts its success': [startingWith('{:ok, pid} = START\n    {:ok, pid}'), /^\{:ok, pid\} = GenServer.*unchanged/],
  'a start_link that replaces the error': [
    startingWith('case START do\n      {:ok, pid} -> {:ok, pid}\n      {:error, _} -> {:error, :failed}\n    end'),
    /:failed.*unchanged/,
  ],
  'a clean-up by a process that the room spawns': [
    {
      init: 'room = self()\n    spawn(fn -> reap(room, id) end)',
      client:
        'defp reap(room, id) do\n    Process.monitor(room)\n    receive do\n      _down -> Redix.command!(:redis, ["DEL", id])\n    end\n  end',
    },
    /^_down.*younger of two/,
  ],
  'a link to a caller': [{ server: 'Process.link(user)' }, /^Process\.link.*trap exits/],
  "a caller's link to the room": [{ mount: linking }, /Process\.link.*in place of this link/],
  "a caller's link to the helper of a room that traps exits": [
    { ...withHelper(traps), mount: 'Process.link(Room.helper(id))' },
    /Process\.link.*its helper/,
  ],
  "a caller's link to the pid that a helper gives": [
    { ...withHelper(''), mount: 'Process.link(GenServer.call(Room.helper(id), :pid))' },
    /Process\.link.*its helper/,
  ],
  'a link in a task of a room that traps exits': [
    { init: traps, server: 'spawn_link(fn -> Process.link(user) end)' },
    /Process\.link.*its helper/,
  ],
  "a node's own variable": [{ server: 'System.get_env("FLY_REGION")' }, /^System\.get_env.*`FLY_REGION` is the same/],
  'a variable of which the name tells nothing': [{ server: 'System.fetch_env!("OFFSET")' }, /`OFFSET` is the same/],
  'a variable with a computed name': [{ server: 'System.get_env(user)' }, /this variable is the same/],
  "a setting from a node's own variable": [atRuntime('secret: System.get_env("NODE_SECRET")'), /^Application.*`NODE_SECRET`/],
  "a term from a setting from a node's own variable": [
    { ...atRuntime('worker: String.to_integer(System.get_env("WORKER_ID"))'), ...secret('Application.get_env(:app, :worker)') },
    /^:persistent_term.*`WORKER_ID`/,
  ],
  'a link by a server that gets the pid': [
    {
      mount: 'GenServer.cast(Helper, {:watch, elem(Room.open(id), 1)})',
      'lib/helper.ex': helper('def handle_cast({:watch, pid}, _), do: {:noreply, :erlang.link(pid)}'),
    },
    /:erlang\.link.*in place of this link/,
  ],
  'a link in a room whose helper traps exits': [
    {
      server: 'GenServer.start_link(Helper, user)\n    Process.link(user)',
      'lib/helper.ex': `defmodule Helper do\n  use GenServer\n  def init(_), do: {:ok, ${traps}}\nend\n`,
    },
    /^Process\.link.*trap exits/,
  ],
  'an init that stops with another reason': [ifTaken('{:error, {:already_registered, _}} -> {:stop, :duplicate}'), /:duplicate.*`init`/],
  'an init that wraps the error': [ifTaken('error -> {:stop, error}'), /^error.*`init`/],
  'an init that raises the error': [ifTaken('{:error, reason} -> raise inspect(reason)'), /raise.*`init`/],
  'an init that goes on without the key': [ifTaken('{:error, _} -> {:ok, []}'), /^\{:error, _\}.*`init`/],
  'a lookup before the start of a room that registers itself': [
    { ...ifTaken('{:error, reason} -> {:stop, reason}'), [opening]: opening },
    /start_child.*Handle `\{:error, \{:already_registered/,
  ],
  'a registration after init': [
    registering(
      '{:ok, [id], {:continue, id}}',
      'def handle_continue(id, users), do: with({:error, reason} <- Registry.register(Rooms, id, nil), do: {:stop, reason, users})',
    ),
    /def handle_continue.*`init`/,
  ],
  'a start_link that wraps the error': [
    startingWith('case START do\n      {:ok, pid} -> {:ok, pid}\n      error -> {:error, error}\n    end'),
    /^error.*unchanged/,
  ],
  "a start_link that asserts its helper's success": [
    { ...startingWith('{:ok, _} = launch(id)'), client: `defp launch(id), do: ${ownStart}` },
    /= launch.*unchanged/,
  ],
  'a secret that each node draws at boot': [secret('Base.encode64(:crypto.strong_rand_bytes(32))'), /^:persistent_term\.get.*strong_rand/],
  "a library's value from the boot": [secret('%{key: Keys.generate()}'), /^:persistent_term\.get.*`Keys\.generate`/],
  'a table with the time of the boot': [
    { server: ':ets.lookup(:epoch, :at)', boot: ':ets.insert(:epoch, {:at, DateTime.utc_now()})' },
    /^:ets\.lookup.*utc_now/,
  ],
  "a setting with the node's name": [
    { server: 'Application.get_env(:app, :salt)', boot: 'Application.put_env(:app, :salt, "salt-#{node()}")' },
    /^Application\.get_env.*node` at boot/,
  ],
  'a random default in the runtime configuration': [
    atRuntime('secret: System.get_env("SECRET") || Ecto.UUID.generate()'),
    /^Application\.fetch_env.*UUID/,
  ],
  "the process's timer in a component": [
    { server: 'Process.send_after(self(), :end, 9)', ...component('Process.read_timer(assigns.room.timer)') },
    /read_timer.*its own timer/,
  ],
  'a monotonic time in a component': [
    { '{:reply, :ok,': '{:reply, System.monotonic_time(),', ...component('assigns.ends - System.monotonic_time()') },
    /assigns\.ends.*monotonic clock/,
  ],
  "a timer in a component's template": [
    { 'lib/clock.ex': 'defmodule Clock do\n  def left(assigns), do: ~H"{Process.read_timer(@room.timer)}"\nend\n' },
    /def left.*template/,
  ],
  "a caller's pid in a callback from a macro": [
    injecting('def handle_call(:enter, {pid, _}, users), do: {:reply, Process.alive?(pid), users}'),
    /:enter.*`quote`/,
  ],
  'a filter that keeps only local pids': [
    { server: 'users = Enum.filter(users, fn pid -> node(pid) == node() end)' },
    /node\(pid\).*a pid of another node/,
  ],
  'a guard that accepts only local pids': [
    { client: 'def handle_cast({:watch, pid}, users) when node() == node(pid), do: {:noreply, [pid | users]}' },
    /:watch.*a pid of another node/,
  ],
  'a callback that is delegated': [
    {
      client: 'defdelegate handle_info(message, users), to: Logic',
      'lib/logic.ex': 'defmodule Logic do\n  def handle_info(user, _), do: {:noreply, File.write!("users", user)}\nend\n',
    },
    /File\.write!.*storage/,
  ],
  'a reply that another module builds': [
    {
      client: 'def handle_call(:view, _, users), do: Logic.view(users)',
      'lib/logic.ex': 'defmodule Logic do\n  def view(users), do: {:reply, fn -> users end, users}\nend\n',
    },
    /def view.*this function/,
  ],
  "a change by an unknown library's callback": [
    { 'lib/feed.ex': 'defmodule Feed do\n  use Chat.Consumer\n  def handle_event(event), do: Room.join(event.id, :bot)\nend\n' },
    /:bot.*each node would change/,
  ],
  "a change at the exit of a node's last page": [onExit('if others == %{}, do: Room.join(id, :bot)'), /:bot.*each node would change/],
  'a change after an exit that a helper function decides': [
    onExit('leave(others, id)', 'defp leave(pages, id), do: if(pages == %{}, do: Room.join(id, :bot))'),
    /:bot.*each node would change/,
  ],
  "a stop at the exit of a node's own page": [{ ...onExit('Room.close(id)'), client: closing }, /Room\.close.*each node would change/],
  'a change at the exit of a process that all nodes watch': [
    onExit('Room.join(id, :bot)', 'def handle_info({:entered, pid}, pages), do: {:noreply, Process.monitor(pid) && pages}'),
    /:bot/,
  ],
  'a helper that the process links later, with the same function for its name': [withBot('server'), /^Bot\.start_link.*younger copy/],
  'an old OTP': [{ '.tool-versions': 'erlang 24.3\n' }, /erlang.*OTP 25/],
};

for (const [name, [variant, ...patterns]] of Object.entries(conflicting)) {
  test(`has a conflict: ${name}`, () => {
    const { conflicts, reason } = outcomeOf(variant);
    assert.equal(conflicts.length, patterns.length, reason ?? conflicts.join('\n'));
    for (const [at, pattern] of patterns.entries()) assert.match(conflicts[at] ?? '', pattern);
  });
}

/** The severity of the one finding that remains after the edit. */
const severities: Readonly<Record<string, readonly [Variant, 'warning' | 'info']>> = {
  'a known cache': [{ server: 'Cachex.get(:seen, user)' }, 'warning'],
  'a library that may cover the cluster': [{ server: ':mnesia.dirty_write({:seen, user, 1})' }, 'info'],
  'an unknown library': [{ server: 'Names.pick(user)' }, 'info'],
  'a stream in a message': [{ event: 'user = File.stream!(id) |> Stream.map(& &1)' }, 'warning'],
  "an unknown library's value in a message": [{ event: 'user = Names.pick(id)' }, 'info'],
  "a node's own variable": [{ server: 'System.get_env("FLY_REGION")' }, 'warning'],
  'a variable of which the name tells nothing': [{ server: 'System.get_env("OFFSET")' }, 'info'],
  'a named process with entries that others share': [notes('id'), 'warning'],
  "a named process with an entry for each caller's pid": [notes('self()'), 'info'],
  'a stop that a local table decides': [{ client: closing, event: 'if :ets.member(:empty, id), do: Room.close(id)' }, 'warning'],
  'a stop that an unknown library decides': [{ client: closing, event: 'if Policy.allows?(user), do: Room.close(id)' }, 'info'],
};

for (const [name, [variant, expected]] of Object.entries(severities)) {
  test(`remains as ${expected}: ${name}`, () => {
    const findings = findingsAfter(outcomeOf(variant).after);
    assert.deepEqual(
      findings.map(({ severity }) => severity),
      [expected],
    );
  });
}

const refused: Readonly<Record<string, readonly [Variant, RegExp]>> = {
  'a computed atom': [{ '{:via, Registry, {Rooms, id}}': ':"room_#{id}"' }, /defp via.*unique `Registry`/],
  'a registry from a setting': [{ '{Rooms, id}}': '{Application.get_env(:app, :rooms), id}}' }, /defp via.*which `Registry`/],
  'a child at boot': [{ 'children = [': 'children = [\n      {Room, :lobby},' }, /:lobby.*plain `Supervisor`/],
  'children from a function': [listingAtBoot('[%{id: :lobby, start: {Room, :start_link, [:lobby]}}]'), /Extras.*plain `Supervisor`/],
  'children from a capture': [listingAtBoot('Enum.map([1, 2], &Room.child_spec/1)'), /Extras.*plain `Supervisor`/],
  'a plain supervisor': [
    { 'DynamicSupervisor.start_child': 'Supervisor.start_child' },
    /start_child.*plain `Supervisor`.*`DynamicSupervisor.start_child\/2` to get the edit/,
  ],
  'several extra arguments': [{ 'name: RoomSupervisor': 'name: RoomSupervisor, extra_arguments: [1, 2]' }, /RoomSupervisor.*at most one/],
  'no full mesh': [{ 'rel/vm.args.eex': '-connect_all false\n' }, /connect_all.*does not span/],
  'hidden nodes': [{ 'rel/vm.args.eex': '-hidden\n' }, /hidden.*does not span/],
  Partisan: [{ '{:libcluster, "~> 3.5"}': '{:partisan, "~> 5.0"}' }, /partisan.*transport/],
  'a library': [{ 'app: :app,': 'app: :app, package: [licenses: ["MIT"]],' }, /package.*library/],
};

for (const [name, [variant, pattern]] of Object.entries(refused)) {
  test(`has no edit: ${name}`, () => {
    const { code, reason = '' } = outcomeOf(variant);
    assert.equal(code, undefined);
    assert.match(reason, pattern);
  });
}

const added = ({ after }: { after: Files }) => Object.keys(after).filter((name) => after[name]?.includes('def register_name'));

test('the module replaces no file, and a second edit uses it', () => {
  const first = outcomeOf({
    'lib/app/cluster_registry.ex': 'defmodule App.Nodes do\nend\n',
    'lib/other.ex': other('', '{:via, Registry, {Others, id}}'),
    mount: 'Other.open(id)\n    Other.add(id)',
  });
  assert.deepEqual(added(first), ['lib/app/room_cluster_registry.ex']);
  const second = editOf(first.after, 'lib/other.ex');
  assert.deepEqual(added(second), added(first));
  assert.match(second.after['lib/other.ex'] ?? '', /\{:via, App\.RoomClusterRegistry, \{Others, id\}\}/);
});

test('in an umbrella, the module goes where all its callers reach it', () => {
  const mix = (name: string, deps: string) =>
    `defmodule ${name}.MixProject do\n  use Mix.Project\n  def project, do: [app: :${name.toLowerCase()}, deps: [${deps}]]\nend\n`;
  const umbrella = (gameDeps: string): Files => ({
    'mix.exs': 'defmodule All.MixProject do\n  use Mix.Project\n  def project, do: [apps_path: "apps"]\nend\n',
    'apps/core/mix.exs': mix('Core', ''),
    'apps/core/lib/find.ex': 'defmodule Find do\n  def room(id), do: Registry.lookup(Rooms, id)\nend\n',
    'apps/game/mix.exs': mix('Game', gameDeps),
    ...Object.fromEntries(['lib/app.ex', path, 'lib/page.ex'].map((name) => [`apps/game/${name}`, base[name] ?? ''])),
  });
  const below = editOf(umbrella('{:core, in_umbrella: true}'), `apps/game/${path}`);
  assert.deepEqual([added(below), below.conflicts], [['apps/core/lib/core/cluster_registry.ex'], []]);
  const apart = editOf(umbrella(''), `apps/game/${path}`);
  assert.deepEqual(added(apart), ['apps/game/lib/game/cluster_registry.ex']);
  assert.match(apart.conflicts.join(), /^def room.*depend on that of `Game\.ClusterRegistry`/);
});

test("a listing's quick fix has a conflict if each node runs the listing by itself", () => {
  const fixIn = (variant: Variant) => findingsIn(outcomeOf({ client: keys, ...variant }).after, path, [remaining])[0]?.suggestions?.()[0];
  const forPage = fixIn({ mount: 'Room.ids()' });
  assert.deepEqual([forPage?.edits.map(({ newText }) => newText), forPage?.conflicts], [['App.ClusterRegistry.select'], undefined]);
  assert.match(fixIn({ 'lib/helper.ex': ticking('Room.ids()') })?.conflicts?.[0]?.message ?? '', /Each node runs this/);
});

test("a listing's quick fix has a conflict if its pids must be local, or if it may drain a node", () => {
  const conflictsOf = (variant: Variant) => {
    const listing = findingsAfter(outcomeOf(variant).after).find(({ message }) => message.includes('listing'));
    return (listing?.suggestions?.()[0] ?? assert.fail()).conflicts?.map(({ message }) => message).join() ?? '';
  };
  const each = (body: string) => `def all, do: for({_, pid, _, _} <- DynamicSupervisor.which_children(RoomSupervisor), do: ${body})`;
  assert.match(conflictsOf({ client: each('hd(Registry.keys(Rooms, pid))'), mount: 'Room.all()' }), /`Registry\.keys` on the node/);
  assert.match(conflictsOf({ client: each('Process.info(pid)'), mount: 'Room.all()' }), /`Process\.info` on the node/);
  assert.match(conflictsOf({ client: each('GenServer.stop(pid)') }), /no drain/);
  assert.equal(conflictsOf({ client: each('GenServer.call(pid, :title)') }), '');
  assert.equal(conflictsOf({ mount: 'Process.info(elem(Room.open(id), 1))\n    Registry.count(Rooms)' }), '');
});

test('a listing of children with names in :global is reported if a request reads only its own node', () => {
  const reportedIn = (name: string, listing: string) => {
    const room = base[path]
      ?.replace('{:via, Registry, {Rooms, id}}', name)
      .replace('# client', 'def all, do: DynamicSupervisor.which_children(RoomSupervisor)');
    const files = { ...base, [path]: room ?? '', 'lib/page.ex': base['lib/page.ex']?.replace('# mount', listing) ?? '' };
    return findingsAfter(files)
      .map(({ message }) => message)
      .join();
  };
  for (const name of ['{:global, {:room, id}}', '{:via, :global, {:room, id}}'])
    assert.match(reportedIn(name, 'Room.all()'), /only this node.*`Room`/);
  for (const [name, listing] of [
    ['{:via, Registry, {Rooms, id}}', 'Room.all()'],
    ['{:via, :gproc, {:n, :l, id}}', 'Room.all()'],
    ['{:global, {:room, id}}', ''],
    ['{:global, {:room, id}}', '[Room.all() | :erpc.multicall(Node.list(), Room, :all, [])]'],
  ] as const)
    assert.equal(reportedIn(name, listing), '', `${name} ${listing}`);
});

test('a listing of children with names in :global is not reported for a shared supervisor, or beside the name of its node', () => {
  const countFor = (supervisor: string, body = 'LIST') => {
    const room = base[path]
      ?.replace('use GenServer', 'use GenServer\n  @local RoomSupervisor\n  @shared {:global, RoomSupervisor}')
      .replace('{:via, Registry, {Rooms, id}}', '{:global, {:room, id}}')
      .replace('child(RoomSupervisor', `child(${supervisor}`)
      .replace('# client', `def all, do: ${body}\n  def shared, do: {:global, RoomSupervisor}`)
      .replace('LIST', `DynamicSupervisor.which_children(${supervisor})`);
    return findingsAfter({ ...base, [path]: room ?? '', 'lib/page.ex': base['lib/page.ex']?.replace('# mount', 'Room.all()') ?? '' })
      .length;
  };
  assert.deepEqual([countFor('@local'), countFor('@shared'), countFor('shared()'), countFor('@local', '{node(), LIST}')], [1, 0, 0, 0]);
});

test('the caveat is short, and offers discovery only if nothing connects the nodes', () => {
  const children = 'children = [\n      {Cluster.Supervisor, [[gossip: [strategy: Cluster.Strategy.Gossip]]]},';
  assert.doesNotMatch(outcomeOf({ 'children = [': children }).caveat, /--kind cluster/);
  const { caveat } = outcomeOf({});
  assert.match(caveat, /runs once.*is silent.*younger copy.*--kind entity.*--kind cluster/);
  assert.ok(caveat.split(' ').length <= 80, caveat);
});

test('the rule for the remaining conflicts selects files only in a project with a cluster registry', () => {
  const selects = (files: Files | undefined): boolean => {
    const [at, text] = ['lib/words.ex', 'defimpl Words, for: Map do\nend\n'];
    const { options, sources } = suggestionContextOf({ path: at, project: files ?? base }, text);
    const triggered = createPrefilter([remaining])(base[path] ?? '');
    return applicableRulesIn(files && options.context.project, sources.of(at, text), triggered).length > 0;
  };
  const namesake = { ...base, 'lib/registry.ex': 'defmodule App.ClusterRegistry do\nend\n' };
  assert.deepEqual([undefined, base, namesake, outcomeOf({}).after].map(selects), [false, false, false, true]);
});
