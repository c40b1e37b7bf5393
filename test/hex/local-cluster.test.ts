/** The local cluster on the real Horde and Phoenix, and the manual's example. */
import assert from 'node:assert/strict';
import { appendFileSync, readFileSync } from 'node:fs';
import path from 'node:path';
import test from 'node:test';
import { freePort } from '../support/free-port';
import { mixExs, temporaryDirectory, writeProject } from '../support/lab';
import { localNodes } from '../support/local-nodes';
import { copyGuests } from './guests';
import { compiledLibraries } from './namespaces/release';
import { hexEnv } from './project';

const games = `defmodule Shop do
  use Application

  def start(_type, _args) do
    Supervisor.start_link(
      [
        {Horde.Registry, name: Shop.Games, keys: :unique, members: :auto},
        {Horde.Registry, name: Shop.Slow, keys: :unique, members: :auto, delta_crdt_options: [sync_interval: 4_000]}
      ],
      strategy: :one_for_one
    )
  end

  # Returns when Horde has the members of this side.
  def play(games) do
    for registry <- [Shop.Games, Shop.Slow],
        do: Enum.find(Stream.interval(50), fn _ -> length(Horde.Cluster.members(registry)) == length(Node.list()) + 1 end)

    for {registry, id} <- games, do: GenServer.start(Shop.Game, nil, name: {:via, Horde.Registry, {registry, id}})
  end
end

defmodule Shop.Game do
  use GenServer
  def init(state), do: {:ok, state}
end
`;

test('after a heal, the report agrees with what Horde did, also in a registry that syncs slowly', async (t) => {
  const mix = mixExs('shop', { application: 'mod: {Shop, []}' }).replace(':logger', ':logger, :horde');
  const cwd = writeProject({ 'mix.exs': mix, 'lib/shop.ex': games });
  const { cluster, startAll, heal } = await localNodes(t, cwd, { ...hexEnv, ERL_LIBS: compiledLibraries() });
  const [a, b] = await startAll();
  await cluster.cut('a');
  for (const node of [a, b])
    node.enter(
      'games = Shop.play([{Shop.Slow, "x"}, {Shop.Games, node()} | Enum.map(1..20, &{Shop.Games, &1})]); {:playing, length(games)}',
    );
  for (const node of [a, b]) await node.shows('{:playing, 22}');
  const { lines, sources } = await heal();
  const text = lines.join(' ');
  t.diagnostic(text);

  assert.deepEqual(sources, [{ module: 'Shop.Game', file: path.join(cwd, 'lib/shop.ex') }]);
  assert.match(text, /^20 names in Shop\.Games \(Shop\.Game\) .* "x" in Shop\.Slow .* names in :global, Shop\.Games and Shop\.Slow\.$/);
  for (const [name, node] of Object.entries({ a, b })) {
    node.enter('[slow, _own | others] = for {:ok, pid} <- games, do: Process.alive?(pid); {:ended, !slow, Enum.count(others, &(!&1))}');
    const [, slow, count] = /\{:ended, (\w+), (\d+)\}/.exec(await node.shows('{:ended, ')) ?? assert.fail();
    assert.equal(new RegExp(`(\\d+) on ${name}@`).exec(text)?.[1] ?? '0', count, text);
    assert.equal(text.includes(`The copy on ${name}@127.0.0.1 ended`), slow === 'true', text);
  }
  assert.match(text, /Copies that ended.*The copy on/);
});

test('examples/guests loses guests as the manual says, and one running node has its asset watcher', { timeout: 600_000 }, async (t) => {
  const cwd = temporaryDirectory();
  const env = copyGuests(cwd);
  const watcher = `require('net').createServer().listen(${await freePort()}, '127.0.0.1', () => console.log('watching'));
process.stdin.on('end', () => process.exit()).resume();`;
  writeProject({ 'assets.js': watcher }, cwd);
  appendFileSync(path.join(cwd, 'config/config.exs'), 'config :guests, Guests.Endpoint, watchers: [node: ["assets.js"]]\n');
  const { cluster, start, startAll, until, heal } = await localNodes(t, cwd, env);
  const nodes = await startAll();
  const [a, b] = nodes;

  const [page = ''] = cluster.nodes.get('b')?.pages ?? [];
  const html = await (await fetch(page.replace('localhost', '127.0.0.1'))).text();
  assert.match(html, /Guests on b@127/);
  await cluster.cut('a');
  for (const node of [a, b]) node.enter('{:added, Guests.List.add(Guests.List.find_or_start(), node())}');
  for (const node of [a, b]) await node.shows('{:added, :ok}');
  await heal();
  for (const line of readFileSync('docs/snippets.md', 'utf8').match(/^\[netsplit\] .*/gm) ?? assert.fail()) await b.shows(line);
  b.enter('{:guests, Guests.List.guests(Guests.List.find_or_start())}');
  await b.shows('{:guests, [:"a@127.0.0.1"]}');

  let asked = 0;
  /** Returns the one of `running` whose watcher's program runs. Each must still have the watcher's key. */
  async function builderAmong(running: readonly (typeof a)[]): Promise<typeof a> {
    const builders = [];
    for (const node of running) {
      const runs = 'Enum.any?(Port.list(), &String.ends_with?("#{elem(Port.info(&1, :name) || {0, ""}, 1)}", "/node"))';
      node.enter(`{:watcher, ${++asked}, Keyword.keys(Guests.Endpoint.config(:watchers)), ${runs}}`);
      if ((await node.shows(`{:watcher, ${asked}, [:node], `)).includes(`{:watcher, ${asked}, [:node], true}`)) builders.push(node);
    }
    assert.ok(builders.length < 2);
    return builders[0] ?? builderAmong(running);
  }
  const first = await builderAmong(nodes);
  await first.shows('watching');
  for (const node of nodes) assert.doesNotMatch(await node.shows(''), /EADDRINUSE/);

  const name = 'abc'[nodes.indexOf(first)] ?? '';
  await first.stop();
  const others = nodes.filter((node) => node !== first);
  const second = await builderAmong(others);
  await second.shows('watching');
  const restarted = await start(name, String(await freePort()));
  await restarted.owner.boot;
  assert.equal(await builderAmong([...others, restarted]), second);

  second.enter('Application.stop(:guests)');
  await until(() => [...cluster.nodes.values()].some(({ exits, pages }) => exits.has('guests') && pages?.length === 0));
  await (await builderAmong([...others, restarted].filter((node) => node !== second))).shows('watching');
});
