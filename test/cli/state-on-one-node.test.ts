/** What `check` shows for `state-on-one-node`. The cases in test/rules say where it is reported. */
import assert from 'node:assert/strict';
import test from 'node:test';
import { asProcess, directory, netsplit, read, write } from './netsplit';

const server = (name: string) => `defmodule ${name} do
  use GenServer
  def open(id), do: DynamicSupervisor.start_child(Rooms, {__MODULE__, id})
  def add(id, item), do: GenServer.call(via(id), {:add, item})
  def start_link(id), do: GenServer.start_link(__MODULE__, [], name: via(id))
  defp via(id), do: {:via, Registry, {Names, {__MODULE__, id}}}

  def handle_call({:add, item}, _from, items) do
    Phoenix.PubSub.broadcast(PubSub, "items", item)
    {:reply, :ok, [item | items]}
  end
end
`;

const page = (mount: string, event: string) => `defmodule Page do
  use Phoenix.LiveView
  def mount(%{"id" => id}, _session, socket), do: {${mount}, socket}
  def handle_event("add", item, %{assigns: %{id: id}} = socket), do: {${event}, socket}
end
`;

const project = {
  'mix.exs': 'defmodule App.MixProject do\n  use Mix.Project\n  def project, do: [app: :app, deps: [{:libcluster, "~> 3.5"}]]\nend\n',
  'lib/app.ex': 'defmodule App do\n  def children, do: [{Registry, keys: :unique, name: Names}]\nend\n',
  'lib/game.ex': server('Game'),
  'lib/page.ex': page('Game.open(id)', 'Game.add(id, item)'),
};

interface Place {
  readonly path: string;
  readonly range: { readonly start: { readonly line: number } };
}

interface Reported extends Place {
  readonly rule: string;
  readonly message: string;
  readonly related: readonly Place[];
  readonly design: unknown;
}

const check = ['check', '--format', 'json', '--fail-on', 'never'];
const findingsIn = ({ stdout }: { stdout: string }): readonly Reported[] =>
  JSON.parse(stdout).findings.filter(({ rule }: Reported) => rule === 'state-on-one-node');
const lineOf = ({ path, range }: Place) => `${path}:${range.start.line}`;

test('the processes of one registry share a finding, which shows the registry, the change, the start and the broadcast', async (t) => {
  const cwd = directory(t, {
    ...project,
    'lib/game_chat.ex': server('Chat'),
    'lib/page.ex': page('{Game.open(id), Chat.open(id)}', '{Game.add(id, item), Chat.add(id, item)}'),
  });
  const findings = findingsIn(await netsplit(check, { cwd }));
  assert.deepEqual(
    findings.map((finding) => [finding, ...finding.related].map(lineOf)),
    [['lib/game.ex:5', 'lib/app.ex:2', 'lib/page.ex:4', 'lib/game.ex:3', 'lib/game.ex:9', 'lib/game_chat.ex:5']],
  );
  assert.match(JSON.stringify(findings[0]?.design), /--kind entity --name Game\b/);
});

test('--why names the code that routes to the process', async (t) => {
  const remote = '[Game.add(id, item), :erpc.call(socket.assigns.owner, Game, :add, [id, item], 5_000)]';
  const cwd = directory(t, { ...project, 'lib/page.ex': page('Game.open(id)', remote) });
  const { stdout } = await netsplit(['check', '--why', 'lib/game.ex:5'], { cwd });
  assert.match(stdout, /state-on-one-node: not reported.*\n {2}lib\/page\.ex:4: This code takes the node/);
});

test("the message follows the caller's file, also from the cache", async (t) => {
  const [cwd, env] = [directory(t, project), { XDG_CACHE_HOME: directory(t, {}) }];
  const messageWith = async (caller: string) => {
    write(cwd, { 'lib/page.ex': caller });
    return findingsIn(await asProcess(check, { cwd, env }))[0]?.message ?? 'none';
  };
  assert.equal(await messageWith(page('Game.open(id)', 'item')), 'none');
  assert.match(await messageWith(project['lib/page.ex']), /another node starts a second copy of `Game`/);
  assert.match(await messageWith(page('Game.open(:rand.uniform(99))', 'Game.add(id, item)')), /"not found" for a running `Game`\./);
  const stored = page('{Game.open(Repo.insert!(%Row{}).id), Game.open(Repo.one(Row).id)}', 'Game.add(id, item)');
  assert.match(await messageWith(stored), /or starts a second copy/);
  assert.equal(await messageWith(page('Game.open(self())', 'Game.add(self(), item)')), 'none');
});

test('--fix leaves the edit alone, and --apply-suggestion applies it with its cautions', async (t) => {
  const cwd = directory(t, project);
  await netsplit(['check', '--fix', '--unsafe-fixes'], { cwd });
  assert.equal(read(cwd, 'lib/game.ex'), project['lib/game.ex']);
  const { stderr } = await netsplit(['check', '--apply-suggestion', 'lib/game.ex:5'], { cwd });
  assert.match(stderr, /runs once among connected nodes.*decide --kind entity/);
  assert.match(read(cwd, 'lib/game.ex'), /\{:via, App\.ClusterRegistry, /);
  assert.match(read(cwd, 'lib/app/cluster_registry.ex'), /^defmodule App\.ClusterRegistry do/);
  assert.deepEqual(JSON.parse((await netsplit(check, { cwd })).stdout).findings, []);
});

test('the review lists the shared process, and not the calls of the module', async (t) => {
  const cwd = directory(t, project);
  await netsplit(['check', '--apply-suggestion', 'lib/game.ex:5'], { cwd });
  const { stdout } = await netsplit(['review'], { cwd });
  assert.match(stdout, /Processes in a cluster registry \(`lib\/game\.ex:5`\).*The younger copy is stopped/);
  assert.doesNotMatch(stdout, /cluster_registry\.ex:\d/);
});

test('a conflict outlasts its acceptance, also in the cache, until its quick fix is applied', async (t) => {
  const stats = 'defmodule Stats do\n  def games, do: Registry.count(Names)\nend\n';
  const [cwd, env] = [directory(t, { ...project, 'lib/stats.ex': stats }), { XDG_CACHE_HOME: directory(t, {}) }];
  const places = async () =>
    JSON.parse((await asProcess(check, { cwd, env })).stdout).findings.map((each: Reported) => `${each.rule} ${lineOf(each)}`);
  assert.deepEqual(await places(), ['state-on-one-node lib/game.ex:5']);
  await netsplit(['check', '--apply-suggestion', 'lib/game.ex:5', '--accept-conflicts'], { cwd });
  assert.deepEqual(await places(), ['room-assumes-one-node lib/stats.ex:2']);
  await netsplit(['check', '--apply-suggestion', 'lib/stats.ex:2'], { cwd });
  assert.match(read(cwd, 'lib/stats.ex'), /App\.ClusterRegistry\.count\(Names\)/);
  assert.deepEqual(await places(), []);
});

test('the edit adds no sign of a cluster, which would turn information into warnings', async (t) => {
  const client = `def up?(id), do: Enum.any?(Registry.lookup(Names, id), fn {pid, _} -> Process.alive?(pid) end)
  def start_link`;
  const cwd = directory(t, {
    ...project,
    'mix.exs': project['mix.exs'].replace('{:libcluster, "~> 3.5"}', ''),
    'lib/game.ex': server('Game').replace('def start_link', client) + server('Chat').replace('{Names,', '{Chats,'),
    'lib/page.ex': page('{Game.open(id), Chat.open(id)}', '{Game.add(id, item), Chat.add(id, item)}'),
  });
  await netsplit(['check', '--apply-suggestion', 'lib/game.ex:6'], { cwd });
  assert.match(read(cwd, 'lib/game.ex'), /ClusterRegistry\.lookup.*ClusterRegistry\.alive\?/s);
  const { stdout } = await netsplit(check, { cwd });
  assert.deepEqual(
    JSON.parse(stdout).findings.map(({ rule, severity }: Reported & { severity: string }) => `${severity} ${rule}`),
    ['info state-on-one-node'],
  );
});

test('a template file that uses the registry is a conflict, also from the cache', async (t) => {
  const [cwd, env] = [directory(t, project), { XDG_CACHE_HOME: directory(t, {}) }];
  const conflictsWith = async (template: string) => {
    write(cwd, { 'lib/page.html.heex': template });
    return JSON.parse((await asProcess(check, { cwd, env })).stdout).findings[0].suggestionsWithConflicts?.[0]?.conflicts.map(lineOf);
  };
  assert.equal(await conflictsWith('<h1>Games</h1>\n'), undefined);
  assert.deepEqual(await conflictsWith('<h1>Games</h1>\n{Registry.count(Names)}\n'), ['lib/page.html.heex:2']);
});

test('the report has the command of the drill, also for information that gets only one line', async (t) => {
  for (const mix of [project['mix.exs'], project['mix.exs'].replace('{:libcluster, "~> 3.5"}', '')]) {
    const { stdout } = await netsplit(['check', '--format', 'pretty'], { cwd: directory(t, { ...project, 'mix.exs': mix }) });
    assert.match(stdout, mix.includes('libcluster') ? /^warning\[state-on/m : /^info\[state-on-one-node] lib/m);
    assert.match(stdout, /^ += drill: netsplit drill --finding lib\/game\.ex:5$/m);
  }
  const piped = await netsplit(['check'], { cwd: directory(t, project) });
  assert.match(piped.stderr, /run `netsplit drill --finding lib\/game\.ex:5`/);
});

test('a draft finds a start that names the server by another alias', async (t) => {
  const lobby =
    'defmodule Lobby do\n  alias Game, as: Server\n  def enter(id, token), do: DynamicSupervisor.start_child(Rooms, {Server, id})\nend\n';
  const game = server('Game').replace(/ {2}def open.*/, '');
  const cwd = directory(t, {
    ...project,
    'lib/game.ex': game,
    'lib/lobby.ex': lobby,
    'lib/page.ex': page('Lobby.enter(id, socket)', 'Game.add(id, item)'),
  });
  assert.equal((await netsplit(['drill', '--finding', 'lib/game.ex:5', '--save'], { cwd })).status, 2);
  assert.match(read(cwd, 'test/netsplit/game.drill.exs'), /Lobby\.enter\(key, raise\("TODO: a value for token"\)\)/);
});
