/** Which runs of `netsplit verify` and `netsplit drill` overlap, that they share a compilation, and that all end with the command. */
import assert from 'node:assert/strict';
import { readdirSync, readFileSync } from 'node:fs';
import path from 'node:path';
import test from 'node:test';
import { drill } from '../../lab/drill/drill';
import { openLab } from '../../lab/lab';
import { type VerifyOptions, verify } from '../../lab/verify/verify';
import { cacheHome, labEnv, mixExs, temporaryDirectory, writeProject } from '../support/lab';
import { commitAndTag } from '../support/lab-versions';

const shop = (isOpen: boolean) => `defmodule Shop do
  def start(_, _), do: Agent.start_link(fn -> ${isOpen} end, name: Shop)
  def open?, do: Agent.get(Shop, & &1)
end
`;
const drillFile = (call: string) => ({
  'open.drill.exs': `version 4\ndrill "open" do\n  nodes 2\n  steps do\n    assert on(:b, ${call})\n  end\nend\n`,
});

test('drills overlap unless --serial, the tests run alone, each tree compiles once, and an error or an abort ends every run', async () => {
  const cwd = commitAndTag('v1', {
    'config/config.exs': `if "netsplit.build" in System.argv(), do: File.write!(Path.join(System.tmp_dir!(), "builds"), "#{Mix.env()} ", [:append])`,
    'mix.exs': mixExs('shop', { application: 'mod: {Shop, []}' }),
    'lib/shop.ex': shop(true),
    'test/test_helper.exs': 'ExUnit.start()',
    'test/shop_test.exs': 'defmodule ShopTest do\n  use ExUnit.Case\n  test "runs", do: assert(Process.whereis(Shop))\nend\n',
  });
  writeProject({ 'lib/shop.ex': shop(false), ...drillFile('Shop.open?()') }, cwd);
  const TMPDIR = temporaryDirectory();
  const openLabs = () => readdirSync(TMPDIR).filter((name) => name.startsWith('netsplit')).length;
  const run = (options: Partial<VerifyOptions>) =>
    verify({
      cwd,
      env: { ...labEnv, TMPDIR },
      cache: path.join(cacheHome, 'netsplit'),
      bundle: path.resolve('dist/cli.js'),
      ref: 'HEAD',
      races: [],
      drills: [{ file: path.join(cwd, 'open.drill.exs') }],
      race: { overrides: {} },
      drill: {},
      runsTests: true,
      hasTests: () => true,
      readsCache: false,
      onEvent() {},
      ...options,
    }).finally(() => assert.equal(openLabs(), 0));

  const texts = new Set<string>();
  const labsAtTests: number[] = [];
  const { before, after } = await run({
    onEvent: ({ text }) => texts.add(text),
    progress: (message) => message.startsWith('Running the tests') && labsAtTests.push(openLabs()),
  });
  assert.ok(texts.has('drills in the working tree, default scenarios in the working tree and drills at HEAD'), [...texts].join('\n'));
  assert.deepEqual(labsAtTests, [1, 1]);
  assert.equal(readFileSync(path.join(TMPDIR, 'builds'), 'utf8'), 'dev dev test test ');
  // The change is worse, so the default scenarios are dropped.
  assert.deepEqual(
    [...before.checks, ...after.checks].map(({ status, failedRuns, runs }) => `${status}: ${failedRuns} of ${runs} runs failed`),
    ['passed: 0 of 3 runs failed', 'failed: 3 of 3 runs failed'],
  );
  assert.deepEqual(
    after.checks.flatMap(({ failures }) => failures.flatMap((each) => ('repetitions' in each ? each.repetitions : []))).sort(),
    [1, 2, 3],
  );

  for (const serial of [false, true]) {
    const abort = new AbortController();
    const { stopped } = await run({ serial, signal: abort.signal, onEvent: () => abort.abort(new Error(`${openLabs()} open`)) });
    assert.deepEqual([stopped, abort.signal.reason.message], ['interrupted', serial ? '1 open' : '3 open']);
  }

  writeProject(drillFile('Shop.missing()'), cwd);
  await assert.rejects(run({}), /Shop\.missing\/0, which is undefined/);
});

test('the drills of one command overlap, unless they share a store', async () => {
  const cwd = writeProject({ 'mix.exs': mixExs('shop', { application: 'mod: {Shop, []}' }), 'lib/shop.ex': shop(true) });
  async function startedAtFirstStep(): Promise<number> {
    const abort = new AbortController();
    let started = 0;
    await drill(async () => [{ name: 'first' }, { name: 'second' }], {
      cwd,
      env: labEnv,
      cache: path.join(cacheHome, 'netsplit'),
      overrides: { nodes: 2, scenarios: ['boot'] },
      signal: abort.signal,
      onEvent({ type }) {
        if (type === 'started') started++;
        if (type === 'progress') setImmediate(() => abort.abort());
      },
    });
    return started;
  }
  assert.equal(await startedAtFirstStep(), 2);
  writeProject({ 'lib/store.ex': 'defmodule Store do\n  def folder, do: "/var/lib/shop"\nend\n' }, cwd);
  assert.equal(await startedAtFirstStep(), 1);
});

test('a lab reuses the compilation of an earlier one only if no file has changed', async () => {
  const cwd = writeProject({ 'mix.exs': mixExs('shop'), 'lib/shop.ex': shop(true) });
  const options = { cwd, env: labEnv, cache: path.join(cacheHome, 'netsplit'), compilations: new Map() };
  await (await openLab(options)).close();
  writeProject({ 'lib/shop.ex': 'not Elixir(' }, cwd);
  await assert.rejects(openLab(options), /does not compile/);
});
