/** The review of a project that may run alone, and the part of it that stays in a cluster. */
import assert from 'node:assert/strict';
import test from 'node:test';
import { createExtractor } from '../../../../core/elixir/extract';
import type { FileLine } from '../../../../core/review/analysed-project';
import { documentOf } from '../../../../core/review/document';
import { answersMarkdown, reviewMarkdown } from '../../../../core/review/markdown';
import { type ProjectFinding, type Review, reviewProject } from '../../../../core/review/review';
import { stateOnOneNode } from '../../../../core/rules/list';
import { parsedProject } from '../../../support/project';

type Files = Readonly<Record<string, string>>;

const extract = await createExtractor();

const application = (deps: string, children: string): Files => ({
  'mix.exs': `defmodule App.MixProject do
  use Mix.Project
  def project, do: [app: :app, deps: [${deps}]]
  def application, do: [mod: {App.Application, []}]
end`,
  'lib/application.ex': `defmodule App.Application do
  use Application
  def start(_, _), do: Supervisor.start_link([${children}], strategy: :one_for_one)
end`,
});

const phoenix = (...children: readonly string[]): Files =>
  application(
    '{:dns_cluster, "~> 0.2"}, {:phoenix, "~> 1.7"}',
    ['{DNSCluster, query: System.get_env("QUERY") || :ignore}', '{Phoenix.PubSub, name: App.PubSub}', ...children].join(', '),
  );

function review(files: Files, findings: readonly ProjectFinding[] = [], cluster?: boolean): Review {
  const texts = new Map(Object.entries(files).filter(([path]) => !/\.exs?$/.test(path)));
  const facts = Object.entries(files).flatMap(([path, text]) => (/\.exs?$/.test(path) ? [extract(path, text)] : []));
  return reviewProject({ project: parsedProject({ texts, facts }), name: 'app', findings, cluster, textOf: (path) => files[path] });
}

const textsOf = (files: Files, kind: string): readonly string[] =>
  (review(files).secondNode?.points ?? []).filter((point) => point.kind === kind).map(({ text }) => text);

const finding = (severity: 'info' | 'warning'): ProjectFinding => ({
  rule: stateOnOneNode,
  severity,
  ...(severity === 'info' && { loweredFrom: 'warning' }),
  message: 'Node-local state: another node starts a second copy. Register it cluster-wide.',
  path: 'lib/application.ex',
  range: { start: 0, end: 1 },
});

const repo = (adapter: string): Files => ({
  'lib/repo.ex': `defmodule App.Repo do\n  use Ecto.Repo, otp_app: :app, adapter: Ecto.Adapters.${adapter}\nend`,
});

const replicas = (count: number): Files => ({
  'k8s/app.yaml': `apiVersion: apps/v1
kind: Deployment
metadata: {name: app}
spec:
  replicas: ${count}
  template: {spec: {containers: [{name: app, image: app}]}}`,
});

const server = (module: string, name = '__MODULE__'): Files => ({
  [`lib/${module.toLowerCase()}.ex`]: `defmodule ${module} do
  use GenServer
  def start_link(_), do: GenServer.start_link(__MODULE__, [], name: ${name})
  def add(item), do: GenServer.call(${name}, {:add, item})
  def all, do: GenServer.call(${name}, :all)
  def handle_call({:add, item}, _from, items), do: {:reply, :ok, [item | items]}
  def handle_call(:all, _from, items), do: {:reply, items, items}
end`,
});

const table: Files = {
  'lib/votes.ex': `defmodule Votes do
  use GenServer
  def start_link(_), do: GenServer.start_link(__MODULE__, nil, name: __MODULE__)
  def init(nil), do: {:ok, :ets.new(:votes, [:named_table])}
  def add(vote), do: GenServer.cast(__MODULE__, {:add, vote})
  def all, do: :ets.tab2list(:votes)
  def handle_cast({:add, vote}, state) do
    :ets.insert(:votes, {vote})
    {:noreply, state}
  end
end`,
};

const timer: Files = {
  'lib/poller.ex': `defmodule Poller do
  use GenServer
  def start_link(_), do: GenServer.start_link(__MODULE__, nil, name: __MODULE__)
  def init(nil), do: :timer.send_interval(1000, :poll)
  def handle_info(:poll, state) do
    App.Repo.insert!(%App.Sample{})
    {:noreply, state}
  end
end`,
};

const page = (...calls: readonly string[]): Files => ({
  'lib/page.ex': `defmodule App.Page do
  use Phoenix.LiveView
  def handle_event("add", item, socket) do
    ${calls.join('\n    ')}
    {:noreply, socket}
  end
end`,
});

test('the section lists findings, SQLite, what the nodes lack, and then what to check; the verdict points to it', () => {
  const files = { ...phoenix('App.Repo', 'Cart', 'Votes', 'Poller'), ...repo('SQLite3'), ...server('Cart'), ...table, ...timer };
  const reviewed = review({ ...files, ...page('Cart.add(item)', 'Votes.add(item)') }, [finding('info')]);
  const kinds = reviewed.secondNode?.points.map(({ kind }) => kind);
  assert.deepEqual(kinds, ['finding', 'sqlite', 'formation', 'formation', 'formation', 'server', 'table', 'timer']);
  assert.match(reviewed.verdict.text, /see “Before a second node”/);
  assert.equal(reviewed.verdict.tone, 'neutral');
  assert.equal(reviewed.answers.length, 5);
  for (const text of [reviewMarkdown(documentOf(reviewed), false), answersMarkdown(documentOf(reviewed))])
    assert.match(
      text,
      /## Before a second node\n[^#]*- Check: each node has its own process `Cart`, and a request writes to it\. \(`lib\/cart.ex:3`, `lib\/cart.ex:4`, `lib\/page.ex:4`\)/,
    );
});

test('a server or table that requests only read, and a server with a cluster-wide name, are not listed', () => {
  const files = { ...phoenix('Cart', 'Votes', 'Stock'), ...server('Cart'), ...server('Stock', '{:global, :stock}'), ...table };
  const reading = { ...files, ...page('Cart.all()', 'Votes.all()', 'Stock.add(item)') };
  const { secondNode } = review(reading, [], false);
  assert.deepEqual(new Set(secondNode?.points.map(({ kind }) => kind)), new Set(['formation']));
});

test('at most five servers and tables are listed, and the rest are counted', () => {
  const names = [...'ABCDEFG'].map((letter) => `Cart${letter}`);
  const files = Object.assign(phoenix(...names), ...names.map((name) => server(name)), page(...names.map((name) => `${name}.add(item)`)));
  assert.equal(textsOf(files, 'server').length, 5);
  assert.match(review(files).secondNode?.summary ?? '', /leaves out 2 of/);
  assert.match(reviewMarkdown(documentOf(review(files)), true), /### More state on each node\n\n- .*`CartF`.*\n- .*`CartG`/);
  const withTable = { ...files, ...table, ...page('Votes.add(item)', ...names.flatMap((name) => [`${name}.add(item)`, `${name}.add(1)`])) };
  assert.equal(textsOf(withTable, 'table').length, 1, 'busier servers leave room for another kind');
});

test('a setting that the files have is not listed as lacking', () => {
  const labelsOf = (files: Files) => textsOf(files, 'formation').map((text) => text.split(':')[0]);
  assert.deepEqual(labelsOf(application('', '')), ['Discovery', 'Node names', 'Cookie']);
  assert.deepEqual(labelsOf({ ...application('', ''), 'rel/env.sh.eex': 'export RELEASE_DISTRIBUTION=name\nexport RELEASE_COOKIE=a' }), [
    'Discovery',
  ]);
});

test('with nothing to list, the section is one line and no all-clear', () => {
  const mix = 'defmodule Lib.MixProject do\n  use Mix.Project\n  def project, do: [app: :lib, package: [licenses: ["MIT"]]]\nend';
  const reviewed = review({ 'mix.exs': mix });
  assert.match(reviewMarkdown(documentOf(reviewed), false), /## Before a second node\n\n.*does not see every kind of state.*\n\n## /);
  assert.doesNotMatch(reviewed.verdict.text, /second node/);
});

const stateOf = (files: Files): readonly string[] => review(files, [], true).stateOnEachNode?.points.map(({ text }) => text) ?? [];

test('in a cluster, the list of state stays under its own heading, and is no finding', () => {
  const reviewed = review({ ...phoenix('Cart'), ...server('Cart'), ...page('Cart.add(item)') }, [], true);
  assert.equal(reviewed.secondNode, undefined);
  assert.deepEqual(reviewed.verdict, review(phoenix(), [], true).verdict);
  for (const text of [reviewMarkdown(documentOf(reviewed), false), answersMarkdown(documentOf(reviewed))])
    assert.match(text, /## State on each node\n\n- Check: each node has its own process `Cart`/);
  assert.equal(review(phoenix(), [], true).stateOnEachNode, undefined);
});

const module = (name: string, ...lines: readonly string[]): Files => ({
  [`lib/${name.toLowerCase()}.ex`]: `defmodule ${name} do\n${lines.map((line) => `  ${line}\n`).join('')}end`,
});

const chat = (name: string, target = 'server', child = 'Chat'): Files => ({
  ...phoenix(child),
  ...module(
    'Chat',
    'use GenServer',
    `def start_link(room), do: GenServer.start_link(__MODULE__, [], name: ${name})`,
    `def join(server, nick), do: GenServer.call(${target}, {:join, nick})`,
    `def members(server), do: GenServer.call(${target}, :members)`,
    'def handle_call({:join, nick}, _from, nicks), do: {:reply, :ok, [nick | nicks]}',
    'def handle_call(:members, _from, nicks), do: {:reply, nicks, nicks}',
    'defp local(room), do: {:via, Registry, {Chats, room}}',
    'defp global(room), do: {:global, {:chat, room}}',
  ),
  ...page('Chat.join(:CS_lobby, item)'),
});
const lobby = 'String.to_atom("CS_" <> "lobby")';

test('a server is listed however its local name is computed or passed', () => {
  for (const [name, target, child] of [
    [lobby],
    [lobby, ':CS_lobby'],
    [lobby, ':"CS_#{server}"'],
    ['Module.concat(__MODULE__, Lobby)'],
    [':"CS_#{room}"', 'server', '{Chat, "lobby"}'],
    ['room', 'server', '{Chat, :CS_lobby}'],
    ['local(:lobby)', 'local(server)'],
    ['Application.fetch_env!(:app, :chat)'],
  ] as const)
    assert.deepEqual(
      stateOf(chat(name, target, child)),
      ['Check: each node has its own process `Chat`, and a request writes to it.'],
      name,
    );
});

test('a computed name is not listed if it is cluster-wide, only read, never started, or left to `state-on-one-node`', () => {
  const opening = page('DynamicSupervisor.start_child(Chats, {Chat, item})', 'Chat.join(item, item)');
  for (const [why, files] of Object.entries({
    global: chat('global(:lobby)'),
    singleton: chat(lobby, 'server', '{Highlander, Chat}'),
    read: { ...chat(lobby), ...page('Chat.members(:CS_lobby)') },
    'never started': chat(':"CS_#{room}"', 'server', 'Other'),
    'no name and no supervisor': { ...chat('nil', 'server', 'Other'), ...opening },
    finding: { ...chat(':"CS_#{room}"', ':"CS_#{server}"', 'Other'), ...opening },
  }))
    assert.deepEqual(stateOf(files), [], why);
});

test('a LiveView’s `on_mount` hook is a request', () => {
  const hooked = (head: string) => ({ ...chat(lobby), ...page(), ...module('Hook', `def ${head}, do: Chat.join(:CS_lobby, session)`) });
  assert.match(stateOf(hooked('on_mount(:default, _params, session, _socket)')).join(), /`Chat`/);
  assert.deepEqual(stateOf(hooked('on_mount(session)')), []);
});

const games = (lookup = 'DynamicSupervisor.which_children(App.Games)'): Files => ({
  ...phoenix('\n{DynamicSupervisor, name: App.Games}'),
  ...module('Game', 'use GenServer', 'def init(id), do: {:ok, id}'),
  ...module(
    'Lobby',
    'def open, do: DynamicSupervisor.start_child(App.Games, %{id: 1, start: {Game, :start_link, []}})',
    `def all, do: ${lookup}`,
  ),
  ...page('Lobby.open()', 'Lobby.all()'),
});

const calling = (...lines: readonly string[]): Files => ({ ...phoenix(), ...module('Store', ...lines), ...page('Store.save(item)') });
const term = calling('def save(settings), do: :persistent_term.put({__MODULE__, :site}, settings)');
const upload = calling('def save(upload), do: File.cp!(upload.path, Path.join(System.fetch_env!("UPLOADS"), upload.filename))');

test('processes that a request finds with `which_children` are listed, unless it asks the other nodes', () => {
  assert.deepEqual(stateOf(games()), [
    'Check: each node has its own `Game` processes under `App.Games`, and `which_children` finds no others.',
  ]);
  for (const lookup of [
    'Horde.DynamicSupervisor.which_children(App.Games)',
    ':erpc.multicall([node() | Node.list()], DynamicSupervisor, :which_children, [App.Games])',
    'DynamicSupervisor.which_children({App.Games, :a@host})',
    'Supervisor.which_children(App.Supervisor)',
  ])
    assert.deepEqual(stateOf(games(lookup)), [], lookup);
});

test('a persistent term is listed if a request changes it, but not if it only fills it on a miss', () => {
  const listed = ['Check: each node has its own persistent term under `Store`, and a request writes to it.'];
  assert.deepEqual(stateOf(term), listed);
  for (const body of [
    ':persistent_term.erase(Store)',
    ':persistent_term.put(Store, :persistent_term.get(Store, 0) + 1)',
    'if(:persistent_term.get(Store) != item.name, do: :persistent_term.put(Store, item.name))',
  ])
    assert.deepEqual(stateOf(calling(`def save(item), do: ${body}`)), listed, body);
  const memo = 'def save(id), do: :persistent_term.get({Store, id}, nil) || :persistent_term.put({Store, id}, Pattern.compile(id))';
  assert.deepEqual(stateOf(calling(memo)), []);
  assert.deepEqual(stateOf(calling('def boot, do: :persistent_term.put(Store, 1)', 'def save(_), do: :persistent_term.get(Store)')), []);
});

test('an upload on the local disk is listed, but no temporary file or log', () => {
  const listed = ['Check: each node has its own disk, and `Store` stores a request’s file there.'];
  assert.deepEqual(stateOf(upload), listed);
  assert.deepEqual(stateOf(calling('def save(%Plug.Upload{path: path}), do: File.write!("uploads/a", File.read!(path))')), listed);
  for (const lines of [
    [
      'def save(upload), do: File.cp!(upload.path, scratch(upload))',
      'defp scratch(upload), do: Path.join(System.tmp_dir!(), upload.filename)',
    ],
    ['def save(upload), do: File.cp!(upload.path, "/tmp/#{upload.filename}")'],
    ['def save(line), do: File.write!("audit.log", line, [:append])'],
  ])
    assert.deepEqual(stateOf(calling(...lines)), [], lines[0]);
});

test('Waffle is listed if production stores its files locally', () => {
  const using = (storage: string): Files => ({
    ...calling('def save(upload), do: Avatar.store(upload)'),
    ...module('Avatar', 'use Waffle.Definition'),
    'config/config.exs': `import Config\nconfig :waffle, storage: Waffle.Storage.${storage}`,
  });
  assert.match(stateOf(using('Local')).join(), /`Waffle` stores/);
  assert.deepEqual(stateOf(using('S3')), []);
});

test('the entry of a table names another server that reads it', () => {
  const reader = module('Tally', 'use GenServer', 'def handle_call(:count, _, state), do: {:reply, :ets.lookup(:votes, 1), state}');
  assert.match(stateOf({ ...phoenix('Votes', 'Tally'), ...table, ...reader, ...page('Votes.add(item)') }).join(), /`Tally` reads it/);
});

test('a table is not listed if requests use it only under their own pid', () => {
  const timers = module(
    'Timers',
    'use GenServer',
    'def init(_), do: {:ok, :ets.new(:timers, [:named_table])}',
    'def put(pid, ref), do: GenServer.call(__MODULE__, {:put, pid, ref})',
    'def get(pid), do: GenServer.call(__MODULE__, {:get, pid})',
    'def all, do: GenServer.call(__MODULE__, :all)',
    'def handle_call({:put, pid, ref}, _, state), do: {:reply, :ets.insert(:timers, {pid, ref}), state}',
    'def handle_call({:get, pid}, _, state), do: {:reply, :ets.match(:timers, {pid, :"$1"}), state}',
    'def handle_call(:all, _, state), do: {:reply, :ets.tab2list(:timers), state}',
  );
  const isListed = (...calls: readonly string[]) =>
    stateOf({ ...phoenix('Timers'), ...timers, ...page('Timers.put(self(), item)', ...calls) }).some((text) => text.includes(':timers'));
  assert.equal(isListed('Timers.get(self())'), false);
  for (const call of ['Timers.all()', 'Timers.get(socket.parent_pid)', 'Timers.put(item, self())'])
    assert.equal(isListed(call), true, call);
});

test('a table that the project copies to its other nodes is a component, and is not listed', () => {
  const copied = module(
    'Votes',
    'use GenServer',
    'def init(_), do: {:ok, :ets.new(:votes, [:named_table, :public])}',
    'def add(vote), do: {insert(vote), :erpc.multicall(Node.list(), Votes, :insert, [vote])}',
    'def insert(vote), do: :ets.insert(:votes, {vote})',
  );
  const reviewed = review({ ...phoenix('Votes'), ...copied, ...page('Votes.add(item)') }, [], true);
  assert.equal(reviewed.stateOnEachNode, undefined);
  assert.match(reviewMarkdown(documentOf(reviewed), true), /`:votes`\. Changed by a call on the other nodes/);
});

const withComment = (files: Files, { path, line }: FileLine, reason = ' -- sticky sessions'): Files => ({
  ...files,
  [path]: (files[path] ?? '')
    .split('\n')
    .toSpliced(line - 1, 0, `# netsplit:disable-for-next-line drill-state-on-one-node${reason}`)
    .join('\n'),
});

test('a comment with a reason settles an entry at its declaration or its write', () => {
  const cart = { ...phoenix('Cart'), ...server('Cart'), ...page('Cart.add(item)') };
  const votes = { ...phoenix('Votes'), ...table, ...page('Votes.add(item)') };
  for (const files of [cart, votes, games(), term, upload]) {
    const places = review(files, [], true).stateOnEachNode?.points[0]?.at ?? [];
    assert.ok(places.length >= 2);
    for (const place of places) {
      assert.deepEqual(stateOf(withComment(files, place)), [], JSON.stringify(place));
      assert.equal(stateOf(withComment(files, place, '')).length, 1, 'without a reason');
    }
  }
  for (const place of [
    { path: 'lib/lobby.ex', line: 2 },
    { path: 'lib/game.ex', line: 1 },
  ])
    assert.deepEqual(stateOf(withComment(games(), place)), []);
});

test('a comment at one request, or at another store, leaves the entry', () => {
  const files = {
    ...phoenix('Cart', 'Stock'),
    ...server('Cart'),
    ...server('Stock'),
    ...page('Cart.add(item)', 'Cart.add(1)', 'Stock.add(1)'),
  };
  assert.equal(stateOf(withComment(files, { path: 'lib/page.ex', line: 4 })).length, 2);
  assert.match(stateOf(withComment(files, { path: 'lib/stock.ex', line: 3 })).join(), /^[^`]*`Cart`[^`]*$/);
});

test('a Quantum scheduler is listed if `scheduler-runs-on-every-node` would report it in a cluster', () => {
  const scheduling = (child: string, work = 'App.Repo.insert!(%App.Invoice{})'): Files => ({
    ...application('{:quantum, "~> 3.5"}', child),
    ...module('Scheduler', 'use Quantum, otp_app: :app'),
    ...module('Billing', `def run, do: ${work}`),
    'config/config.exs': 'import Config\nconfig :app, Scheduler, jobs: [{"@daily", {Billing, :run, []}}]',
  });
  assert.match(textsOf(scheduling('Scheduler'), 'scheduler').join(), /Quantum scheduler `Scheduler`/);
  assert.deepEqual(textsOf(scheduling('Scheduler', ':ets.delete_all_objects(:cache)'), 'scheduler'), []);
  assert.deepEqual(textsOf(scheduling('{Highlander, Scheduler}'), 'scheduler'), []);
  const silenced = '\n# netsplit:disable-for-next-line scheduler-runs-on-every-node -- the job takes a lock\nScheduler';
  assert.deepEqual(textsOf(scheduling(silenced), 'scheduler'), []);
});

test('as a warning, state on one node is a split brain and comes first, also if the replicas do not connect', () => {
  const files = { ...application('', 'App.Repo'), ...repo('SQLite3'), ...replicas(3) };
  for (const cluster of [undefined, true]) {
    const { verdict, actions, answers } = review(files, [finding('warning')], cluster);
    assert.match(verdict.text, /^Split brain: each node has its own/);
    assert.deepEqual(
      actions.slice(0, 2).map(({ title }) => title),
      ['Node-local state', 'Give the replicas one database'],
    );
    assert.match(answers.find(({ id }) => id === 'split-brain-risk')?.summary ?? '', /^High/);
  }
});

test('SQLite is an action in a cluster, also without a number of replicas', () => {
  const { verdict, actions } = review({ ...application('', 'App.Repo'), ...repo('SQLite3') }, [], true);
  assert.match(verdict.text, /^The nodes use SQLite/);
  assert.deepEqual(
    actions.map(({ title }) => title),
    ['Give the nodes one database'],
  );
});

test('without a cluster, SQLite is an action only with several replicas, and only if production starts the Repo', () => {
  const titlesOf = (children: string, adapter: string, count: number) =>
    review({ ...application('', children), ...repo(adapter), ...replicas(count) }).actions.map(({ title }) => title);
  assert.deepEqual(titlesOf('App.Repo', 'SQLite3', 2), ['Give the replicas one database']);
  assert.deepEqual(titlesOf('App.Repo', 'SQLite3', 1), []);
  assert.deepEqual(titlesOf('App.Repo', 'Postgres', 2), []);
  assert.deepEqual(titlesOf('', 'SQLite3', 2), []);
});

test('the partition table needs a distributed component, several replicas, or a request for the evidence', () => {
  const hasTable = (files: Files, evidence = false) => reviewMarkdown(documentOf(review(files)), evidence).includes('## In a partition');
  assert.equal(hasTable(phoenix()), false);
  assert.equal(hasTable(phoenix(), true), true);
  assert.equal(hasTable({ ...phoenix(), ...replicas(3) }), true);
  assert.equal(hasTable({ ...phoenix('Stock'), ...server('Stock', '{:global, :stock}') }), true);
});
