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

/** Returns the drill's calls of the application and its `key`, given the body of `Lobby` and what a page calls there. */
function calls(lobby: string, request: string, startLink = byId): readonly string[] {
  const file = extract(
    'lib/game.ex',
    `defmodule Game do
use GenServer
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
  const { lines } = draftSecondNodeDrill(codeAround(file, undefined), file.path, server.range) ?? assert.fail('There is no finding.');
  return lines.flatMap((line) => /on\((?:node|:a), (.*?)\) end\)|^ {2}(key = .*)/.exec(line)?.slice(1).find(Boolean) ?? []);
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
