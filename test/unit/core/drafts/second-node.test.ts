/** Which functions the drill of `state-on-one-node` calls. test/lab/second-node.test.ts runs such drills. */
import assert from 'node:assert/strict';
import test from 'node:test';
import { serversIn } from '../../../../core/analysis/servers/servers';
import { codeAround } from '../../../../core/analysis/summaries/project-code';
import { draftSecondNodeDrill } from '../../../../core/drafts/second-node';
import { createExtractor } from '../../../../core/elixir/extract';

const extract = await createExtractor();
const start = (argument: string) => `DynamicSupervisor.start_child(Games, {Game, ${argument}})`;
const byId = 'def start_link(id), do: GenServer.start_link(__MODULE__, id, name: via(id))';

/** Returns the draft, given the body of `Lobby` and what a page calls there. */
function draftFor(lobby: string, request: string, startLink = byId, use = 'use GenServer') {
  const file = extract(
    'lib/game.ex',
    `defmodule Game do
${use}
${startLink}
def via(id), do: {:via, Registry, {Names, id}}
def play(id), do: GenServer.call(via(id), :play)
def handle_call(:play, _from, count), do: {:reply, :ok, count + 1}
def handle_call(:score, _from, count), do: {:reply, count, count}
end
defmodule Lobby do
${lobby}
end
defmodule GameLive do
use Phoenix.LiveView
def mount(%{"id" => id}, _session, socket), do: (Lobby.${request}; Game.play(id); {:ok, socket})
end
`,
  );
  const [server = assert.fail()] = serversIn(file);
  return draftSecondNodeDrill(codeAround(file, undefined), file.path, server.range) ?? assert.fail('There is no finding.');
}

/** Returns the drill's search, its start with the first key filled in, and the `key` that it searches for. */
function calls(...given: Parameters<typeof draftFor>): readonly string[] {
  const { lines, helpers = [] } = draftFor(...given);
  const text = [...lines, ...helpers].join('\n');
  const [find, open] = ['find', 'open'].map((name) => new RegExp(String.raw`^defp ${name}.*? on\(node, (.*)\) end\)`, 'm').exec(text)?.[1]);
  const key = /^defp key, do: (.*)/m.exec(text)?.[1] ?? 'key';
  return [find, open?.replace(/\bkey\b/, key), /^ {2}(key = .*)/m.exec(text)?.[1]?.replace('key()', key)].filter(
    (each) => each !== undefined,
  );
}

test('a starter that takes the key gets a key of the guarded type, and only the arguments that it needs', () => {
  for (const [lobby, request, call] of [
    [`def open(id), do: ${start('id')}`, 'open(id)', 'open("drill")'],
    [`def open(id, opts \\\\ []) when is_integer(id), do: ${start('id')}`, 'open(id)', 'open(1)'],
    [`def open(title, id, mode), do: ${start('id')}`, 'open(id, id, :fast)', 'open("drill", "drill", :fast)'],
    [`def open(id), do: boot(1, id)\ndefp boot(_tries, id), do: ${start('id')}`, 'open(id)', 'open("drill")'],
    [`def open(id), do: (key = String.downcase(id); ${start('key')})`, 'open(id)', 'open("drill")'],
    [
      `use GenServer\ndef open(id), do: GenServer.call(__MODULE__, {:open, id})\ndef handle_call({:open, id}, _from, state), do: {:reply, ${start('id')}, state}`,
      'open(id)',
      'open("drill")',
    ],
  ] as const)
    assert.deepEqual(calls(lobby, request), [`Lobby.${call}`], lobby);
});

test('a computed atom and a key of several parts are traced too', () => {
  const atom =
    'def start_link(id), do: GenServer.start_link(__MODULE__, id, name: :"game_#{id}")\ndef hit(id), do: GenServer.call(:"game_#{id}", :play)';
  assert.deepEqual(calls(`def open(id), do: ${start('id')}`, 'open(id); Game.hit(id)', atom), ['Lobby.open("drill")']);
  assert.deepEqual(calls(`def open(org, id), do: ${start('{org, id}')}`, 'open(id, id)'), ['Lobby.open("drill", "drill")']);
});

test('optional arguments are omitted, unless the key is a later one', () => {
  for (const [head, request, call] of [
    ['open(mode \\\\ :fast, id)', 'open(id)', 'open("drill")'],
    ['open(mode \\\\ :fast, id \\\\ "lobby", opts \\\\ [])', 'open(:slow, id)', 'open(:fast, "drill")'],
    ['open(id, %Rules{} = rules, clock \\\\ Clock.new())', 'open(id, socket.rules)', 'open("drill", struct(Rules))'],
  ] as const)
    assert.deepEqual(calls(`def ${head}, do: ${start('id')}`, request), [`Lobby.${call}`], head);
});

const byOption = (read: string) => `def start_link(opts), do: GenServer.start_link(__MODULE__, opts, name: via(${read}))`;

test('a key in a keyword list is passed there, with the other entries that are required', () => {
  const fetched = byOption('Keyword.fetch!(opts, :id)');
  const handOn = `def open(opts), do: ${start('opts')}`;
  for (const [lobby, request, startLink, call] of [
    [handOn, 'open(id: id)', fetched, 'open([id: "drill"])'],
    [handOn, 'open(id: id)', byOption('opts[:id]'), 'open([id: "drill"])'],
    [handOn.replace('opts', 'opts \\\\ []'), 'open(id: id)', fetched, 'open([id: "drill"])'],
    [
      handOn,
      'open(id: id)',
      `${fetched}\ndef init(o), do: {:ok, {Keyword.fetch!(o, :title), o[:size]}}`,
      'open([id: "drill", title: "drill"])',
    ],
    [`def open(opts), do: (id = Keyword.fetch!(opts, :id); ${start('id')})`, 'open(id: id)', byId, 'open([id: "drill"])'],
    [`def open(id: id, name: name), do: ${start('id')}`, 'open(id: id, name: id)', byId, 'open([id: "drill", name: "drill"])'],
    [`def open(id), do: ${start('id: id')}`, 'open(id)', fetched, 'open("drill")'],
    [`def open(id, opts \\\\ []), do: ${start('[id: id] ++ opts')}`, 'open(id)', fetched, 'open("drill")'],
    [`def open(id, opts \\\\ []), do: (opts = Keyword.put(opts, :id, id); ${start('opts')})`, 'open(id)', fetched, 'open("drill")'],
    [`def open(id), do: boot(id: id)\ndefp boot(opts), do: ${start('opts')}`, 'open(id)', fetched, 'open("drill")'],
  ] as const)
    assert.deepEqual(calls(lobby, request, startLink), [`Lobby.${call}`], lobby + startLink);
  assert.match(calls(handOn, 'open(id: id)', `${fetched}\ndef init(o), do: Keyword.fetch!(o, :owner)`).join(), /owner: raise\("TODO/);
  assert.match(calls(handOn, 'open(%{id: id})', byOption('opts.id')).join(), /open\(raise\("TODO/);
});

test('a child whose module is in an attribute is traced', () => {
  const lobby = '@game Game\ndef open(id), do: DynamicSupervisor.start_child(Games, {@game, id})';
  assert.deepEqual(calls(lobby, 'open(id)'), ['Lobby.open("drill")']);
});

const hasDrill = (claim: string, ...given: Parameters<typeof draftFor>) =>
  draftFor(...given).others?.some(({ title }) => title.includes(claim));

test('a restart is expected only of a child that is permanent or transient', () => {
  const open = (spec: string) => `def open(id), do: DynamicSupervisor.start_child(Games, ${spec})`;
  const map = (more = '') => `%{id: Game, start: {Game, :start_link, [id]}${more}}`;
  const temporary = 'use GenServer, restart: :temporary';
  for (const [lobby, use, isExpected] of [
    [open('{Game, id}'), 'use GenServer', true],
    [open('{Game, id}'), 'use GenServer, restart: :transient', true],
    [open(map()), temporary, true],
    [open('Supervisor.child_spec({Game, id}, restart: :permanent)'), temporary, true],
    [open('{Game, id}'), temporary, false],
    [open('{Game, id}'), '@restart :temporary\nuse GenServer, restart: @restart', false],
    [open('{Game, id}'), `use GenServer\ndef child_spec(id), do: ${map(', restart: :temporary')}`, false],
    [open(map(', restart: :temporary')), 'use GenServer', false],
    [open('Supervisor.child_spec({Game, id}, restart: :temporary)'), 'use GenServer', false],
    ['def open(id), do: Game.start_link(id)', 'use GenServer', false],
  ] as const)
    assert.equal(hasDrill('after a crash', lobby, 'open(id)', byId, use), isExpected, `${lobby} ${use}`);
});

test('a heal is drilled only if the same key can be opened on both sides', () => {
  assert.equal(hasDrill('at a heal', `def open(id), do: ${start('id')}`, 'open(id)'), true);
  assert.equal(hasDrill('at a heal', create('id'), 'create()'), false);
});

test('an argument of unknown kind is a placeholder', () => {
  for (const [lobby, request] of [
    [`def open(id, token), do: ${start('id')}`, 'open(id, socket.token)'],
    [`def open(%Code{} = code), do: ${start('code')}`, 'open(id)'],
    [`def open(game), do: ${start('game.id')}`, 'open(id)'],
    [`def open, do: (id = :rand.uniform(99); ${start('id')})`, 'open()'],
  ] as const)
    assert.match(calls(lobby, request).join(), /raise\("TODO/, lobby);
});

const exists = 'def exists?(id), do: Registry.lookup(Names, id) != []';
const create = (result: string) => `def create, do: (id = :rand.uniform(99); ${start('id')}; ${result})`;

test('a starter that makes the key is followed by a search for the key in its result', () => {
  assert.deepEqual(calls(`${create('id')}\n${exists}`, 'create()'), ['Lobby.exists?(key)', 'Lobby.create()', 'key = created']);
  assert.equal(calls(`${create('{:ok, id, self()}')}\n${exists}`, 'create()')[2], 'key = with {:ok, value, _} <- created, do: value');
  assert.equal(calls(`${create('id').replace(':rand.uniform(99)', '"g#{$&}"')}\n${exists}`, 'create()')[2], 'key = created');
  const ofStruct = `def create, do: (game = State.new(:rand.uniform(99)); ${start('game')}; {:ok, game})\n${exists}`;
  const byField = 'def start_link(game), do: GenServer.start_link(__MODULE__, game, name: via(game.id))';
  assert.equal(calls(ofStruct, 'create()', byField)[2], 'key = with {:ok, value} <- created, do: value.id');
});

test('the search reads by key, and neither starts, changes nor stops the process', () => {
  const finder = (lobby: string) => calls(`${create('id')}\n${lobby}`, 'create()')[0] ?? '';
  assert.equal(finder('def score(id), do: GenServer.call(Game.via(id), :score)'), 'Lobby.score(key)');
  for (const lobby of [
    'def score(pid), do: GenServer.call(pid, :score)',
    'def close(id), do: with([{pid, _}] <- Registry.lookup(Names, id), do: DynamicSupervisor.terminate_child(Games, pid))',
    'def play(id), do: Registry.lookup(Names, id) != [] and Game.play(id)',
  ])
    assert.match(finder(lobby), /^raise\("TODO/, lobby);
});

test('a starter that inserts a row is called once, since a unique index would hide the second copy', () => {
  const lobby = `def open(id), do: (Repo.insert!(%Row{id: id}); ${start('id')})\n${exists}`;
  assert.deepEqual(calls(lobby, 'open(id)'), ['Lobby.exists?(key)', 'Lobby.open("drill")', 'key = "drill"']);
});
