/** Adds generated code to fresh `mix new` projects, which must then be formatted, compile without warnings, boot and pass their tests. */
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import path from 'node:path';
import test, { type TestContext } from 'node:test';
import { mixProjectAt } from '../../cli/src/design/mix-project';
import { codeForOption } from '../../design/code/code';
import { fillPlaceholders } from '../../design/code/names';
import { recipes } from '../../design/code/recipes';
import type { OptionId } from '../../design/decide/ids';
import { directory, netsplit, outcomeOf, read, write } from '../cli/netsplit';
import { startDrill } from '../support/lab-cli';
import { mixNew } from '../support/mix-new';
import { quickCompiling } from '../support/quick-compiling';
import { fetchRa, raPath, withRa } from '../support/ra';
import { fetchStandIn } from '../support/stand-ins';
import { beamEnv, run } from './beam';

/** Development and test share one build, so that each project is compiled once. */
const envIn = (cwd: string) => ({ TMPDIR: path.dirname(cwd), MIX_BUILD_PATH: path.join(cwd, '_build/shared') });
const mix = (cwd: string, ...args: readonly string[]): string => run('mix', args, cwd, envIn(cwd));
const mixOnRa = (cwd: string, ...args: readonly string[]): string => run('mix', args, cwd, { ...envIn(cwd), PATH: raPath });

const newProject = (t: TestContext, ...flags: readonly string[]): string => mixNew(directory(t, {}), 'shop', ...flags);

/** Generates every recipe that depends on exactly `packages`, named after its option and kind. Returns their number. */
async function addRecipes(cwd: string, packages: readonly string[], except = ''): Promise<number> {
  let added = 0;
  for (const option of Object.keys(recipes) as OptionId[])
    for (const kind of Object.keys(recipes[option])) {
      const { files, dependencies } = codeForOption(option, kind, kind, { dependencies: [], files: new Map() });
      if (files.length === 0 || `${option} ${kind}` === except || dependencies.map(({ name }) => name).join() !== packages.join()) continue;
      const code = codeForOption(option, kind, `${option} ${kind}`, await mixProjectAt(cwd));
      write(cwd, Object.fromEntries(code.files.map((file) => [file.path, file.text])));
      added++;
    }
  return added;
}

function usage(body: string): Record<string, string> {
  return { 'test/usage_test.exs': `defmodule UsageTest do\n  use ExUnit.Case\n\n  test "it runs" do\n${body}\n  end\nend\n` };
}

test('every recipe without a package of its own runs in a project that had no application module', async (t) => {
  const cwd = newProject(t);
  assert.ok((await addRecipes(cwd, [])) >= 10);
  mix(cwd, 'format', '--check-formatted', 'mix.exs', 'config/*.exs', 'lib/shop/application.ex');
  fetchStandIn(cwd, 'libcluster');
  mix(cwd, 'compile', '--warnings-as-errors');
  write(cwd, usage('assert {:ok, 1} = Shop.MnesiaOther.update(:a, &((&1 || 0) + 1))\nassert Process.whereis(Shop.GossipOther)'));
  // Run twice, to check that the first run leaves no state behind.
  for (const _run of [1, 2]) assert.match(mix(cwd, 'test'), /0 failures|passed/);
  assert.match(mix(cwd, 'run', '-e', 'IO.inspect(Shop.MnesiaOther.get(:a))'), /\{:ok, nil\}/);
});

test('every recipe on :ra is usable on one unnamed node, and keeps its data in development', withRa, async (t) => {
  const cwd = newProject(t, '--sup');
  assert.ok((await addRecipes(cwd, ['ra'], 'ra inventory')) >= 6);
  mix(cwd, 'format', '--check-formatted', 'mix.exs', 'config/*.exs', 'lib/shop/application.ex');
  fetchRa(cwd);
  fetchStandIn(cwd, 'libcluster');
  mixOnRa(cwd, 'compile', '--warnings-as-errors');
  write(
    cwd,
    usage(`for store <- [Shop.RaOther, Shop.RaftGroupsOther] do
      assert {:ok, 1} = store.put("request", :key, 0, :red)
      assert {:ok, 1} = store.put("request", :key, 0, :red)
      assert {:error, :id_reused} = store.put("request", :key, 1, :blue)
      assert {:ok, {1, :red}} = store.fetch(:key)
    end
    assert :ok = Shop.FollowersOther.put("request", :key, :red)
    assert {:error, :id_reused} = Shop.FollowersOther.put("request", :other, :red)
    assert {:ok, 1} = Shop.RaLock.run(:key, & &1)
    assert_raise RuntimeError, fn -> Shop.RaLock.run(:key, fn _ -> raise "no" end) end
    assert {:ok, 3} = Shop.RaLock.run(:key, & &1)`),
  );
  assert.match(mixOnRa(cwd, 'test'), /0 failures|passed/);
  mixOnRa(cwd, 'run', '-e', '{:ok, 1} = Shop.RaOther.put(1, :key, 0, :red)');
  mixOnRa(cwd, 'run', '-e', '{:ok, {1, :red}} = Shop.RaOther.fetch(:key)');
});

test('decide --code --apply generates an inventory whose drill passes a cut of five nodes', withRa, async (t) => {
  const cwd = newProject(t, '--sup');
  write(cwd, { 'answers.yaml': 'kind: inventory\nname: seats\nnodes: 5\n' });
  const { status, stderr } = await netsplit(['decide', '--answers', 'answers.yaml', '--option', 'ra', '--code', '.', '--apply'], { cwd });
  assert.equal(status, 0, stderr);
  mix(cwd, 'format', '--check-formatted');
  fetchRa(cwd);
  fetchStandIn(cwd, 'libcluster');
  write(
    cwd,
    usage(`alias Shop.Seats
    assert :ok = Seats.deliver("d", :seat, 10)
    assert {:error, :id_reused} = Seats.deliver("d", :seat, 20)
    assert_raise FunctionClauseError, fn -> Seats.reserve("a", :seat, "1") end
    assert :ok = Seats.release("early")
    assert {:error, :released} = Seats.reserve("early", :seat, 1)
    assert :ok = Seats.reserve("a", :seat, 1)
    assert {:error, {:already_reserved, 1}} = Seats.reserve("a", :seat, 50)
    for _ <- 1..2, do: assert(:ok = Seats.release("a"))
    assert {:error, :released} = Seats.reserve("a", :seat, 1)
    assert {:error, :released} = Seats.sell("a")
    for _ <- 1..2, do: assert({:ok, :ok} = {Seats.reserve("b", :seat, 3), Seats.sell("b")})
    assert {:error, :sold} = Seats.release("b")
    assert {:ok, 7} = Seats.available(:seat)`),
  );
  mixOnRa(cwd, 'test');
  const file = 'test/netsplit/seats.drill.exs';
  const line = read(cwd, file).split('\n').indexOf('  nodes(5)');
  const drill = await startDrill(cwd, [`${file}:${line}`, '--scenario', 'cut'], { PATH: raPath, ...quickCompiling }).ended;
  assert.match(drill.stdout, /passed +cut \((?:\w \w \| \w \w \w|\w \w \w \| \w \w)\)/, drill.stdout + drill.stderr);
});

test("an inventory on five nodes and an offline cart share a project, and pass the snippets' partition tests", withRa, async (t) => {
  const cwd = newProject(t, '--sup');
  for (const [answers, saved] of [
    [{ kind: 'inventory', name: 'stock', nodes: 5 }, [/CP, linearizable/, /3 of 5/, /delta_crdt/, /Paxos/]],
    [{ kind: 'cart', name: 'cart', offline: true }, [/AP, eventual/, /AWLWWMap/, /Raft with :ra/]],
  ] as const) {
    write(cwd, { 'answers.json': JSON.stringify({ ...answers, runs: ['none'] }) });
    const { status, stderr } = await netsplit(['decide', '--answers', 'answers.json', '--write', '--code', '.', '--apply'], { cwd });
    assert.equal(status, 0, stderr);
    const text = read(cwd, 'project-learnings.md');
    const section = text.slice(text.indexOf(`decision/${answers.name}`));
    for (const part of saved) assert.match(section, part);
    for (const part of ['Requirements', 'Pro', 'Con', 'Fit score', 'Quorum', 'Implementation', 'Testing', 'Monitoring', 'Rollback'])
      assert.match(section, new RegExp(`\\b${part}s?\\b`));
  }
  for (const part of [/\{:libcluster, /, /test_ignore_filters: /]) assert.match(read(cwd, 'mix.exs'), part);
  for (const part of [/Shop\.Stock\.Raft/, /Shop\.Cart/]) assert.match(read(cwd, 'lib/shop/application.ex'), part);
  fetchRa(cwd);
  for (const name of ['delta_crdt', 'libcluster'] as const) fetchStandIn(cwd, name);
  const template = (file: string, name: string) => fillPlaceholders(read('design/code', file), 'shop', 'Shop', name);
  write(cwd, {
    'test/support/peer_cluster.exs': template('partition/cluster.exs', 'thing'),
    'test/shop/stock_test.exs': template('ra/stock_test.exs', 'stock'),
    'test/shop/cart_test.exs': template('delta-crdt/map_test.exs', 'cart'),
  });
  const env = { ...beamEnv, ...envIn(cwd), PATH: raPath };
  const { status, stdout, stderr } = await outcomeOf(spawn('mix', ['test', '--trace', '--warnings-as-errors'], { cwd, env }));
  assert.equal(status, 0, stdout + stderr);
  assert.doesNotMatch(stdout + stderr, /skipped|excluded|warning:/);
  for (const name of [/Shop\.StockPartitionTest/, /Shop\.CartPartitionTest/]) assert.match(stdout, name);
});
