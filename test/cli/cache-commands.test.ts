/** `check`, `review`, `doctor` and `decide` share one cache, which never changes their results. */
import assert from 'node:assert/strict';
import { globSync, readdirSync, rmSync } from 'node:fs';
import path from 'node:path';
import test, { type TestContext } from 'node:test';
import { formatNames } from '../../cli/src/format/formats';
import { rules } from '../../core/rules/index';
import { cacheClearingSource, clusteredApplication, files, inTransaction } from '../support/cross-file';
import { changingProject, randomFrom } from '../support/random-changes';
import { watchRules } from '../support/watch-rules';
import { directory, elapsedSource, fixableSource, netsplit, type Outcome, read, repository, write } from './netsplit';

const singleton = (name: string) =>
  `defmodule ${name} do\n  use GenServer\n  def start_link(_), do: GenServer.start_link(__MODULE__, [], name: {:global, __MODULE__})\nend\n`;

const shop = {
  ...files,
  'lib/shop/application.ex': clusteredApplication,
  'lib/prices.ex': cacheClearingSource,
  'lib/updates.ex': inTransaction,
  'lib/clock.ex': singleton('Shop.Clock'),
  'rel/env.sh.eex': 'export RELEASE_DISTRIBUTION=none\nexport RELEASE_COOKIE=secret\n',
};

function cachedRunner(t: TestContext, cwd: string, home = directory(t, {})) {
  return async (...args: readonly string[]) => {
    const { stdout, ...rest } = await netsplit(args, { cwd, env: { XDG_CACHE_HOME: home } });
    return { ...rest, stdout: stdout.replace(/"durationMs": \d+/, '') };
  };
}

test('after random changes, each command gives the same result with and without the cache', async (t) => {
  const [cwd, random] = [directory(t, {}), randomFrom(11)];
  const [change, run] = [changingProject(cwd, shop, random), cachedRunner(t, cwd)];
  const commands = [['check'], ['review'], ['doctor'], ['decide', '--kind', 'cart', '--name', 'basket', '--code', '.']];
  const results = commands.map(() => new Set<string>());
  const paths = () => readdirSync(cwd, { recursive: true, encoding: 'utf8' });
  async function runAndUndo(...args: readonly string[]) {
    const before = new Set(paths());
    const outcome = await run(...args, '--format', 'json');
    for (const file of paths()) if (!before.has(file)) rmSync(path.join(cwd, file), { recursive: true, force: true });
    return outcome;
  }
  const done: string[] = [];
  for (let round = 0; round < 60; round++) {
    const at = random(commands.length);
    const command = commands[at] ?? [];
    done.push(command.join(' '));
    const right = await runAndUndo(...command, '--no-cache');
    assert.deepEqual([await runAndUndo(...command), await runAndUndo(...command)], [right, right], done.join('\n'));
    if (right.status !== 2) results[at]?.add(JSON.stringify(right));
    if (random(3) > 0) done.push(change());
  }
  assert.ok(
    results.every(({ size }) => size > 1),
    `The changes change each result: ${results.map(({ size }) => size)}`,
  );
});

for (const format of ['pretty', 'concise', 'sarif']) {
  test(`review takes the findings of \`check --format ${format}\`, and no command replaces another's`, async (t) => {
    const run = cachedRunner(t, directory(t, shop));
    const linted = watchRules(t);
    await run('check', '--format', format);
    await run('doctor');
    assert.notDeepEqual(linted(), []);
    for (const args of [['review'], ['doctor'], ['check', '--format', format]]) await run(...args);
    assert.deepEqual(linted(), []);
  });
}

const edited = {
  ...shop,
  'lib/elapsed.ex': elapsedSource,
  'lib/broken.ex': 'defmodule Broken do\n  def f, do: (:rpc.call(\nend\n',
  'lib/right.ex': 'defmodule Right do\n  def f(node), do: {:ok, _} = :erpc.call(node, M, :f, [], 5_000)\nend\n',
};

test('each format has the same findings, edits and notes, whichever formats have filled the cache', async (t) => {
  const cwd = directory(t, edited);
  const right = new Map<string, Outcome>();
  for (const format of formatNames) right.set(format, await cachedRunner(t, cwd)('check', '--format', format, '--no-cache'));
  assert.match(right.get('pretty')?.stdout ?? '', /= fix: /);
  assert.match(right.get('pretty')?.stdout ?? '', /1 has a suggestion/);
  assert.match(right.get('concise')?.stderr ?? '', /broken\.ex.+not fully checked/);
  for (const first of ['concise', 'sarif', 'pretty']) {
    const run = cachedRunner(t, cwd);
    for (const format of [first, ...formatNames, first])
      assert.deepEqual(await run('check', '--format', format), right.get(format), `${format} after ${first}`);
  }
});

test('another format lints only the files whose edits it lacks, and only once', async (t) => {
  const cwd = directory(t, edited);
  const linted = watchRules(t);
  async function lintedBy(run: ReturnType<typeof cachedRunner>, ...formats: readonly string[]) {
    for (const format of formats) await run('check', '--format', format);
    return linted();
  }
  const [pipeFirst, terminalFirst] = [cachedRunner(t, cwd), cachedRunner(t, cwd)];
  assert.ok((await lintedBy(pipeFirst, 'concise')).includes('lib/right.ex'));
  const again = await lintedBy(pipeFirst, 'pretty', 'sarif');
  assert.deepEqual([again.includes('lib/elapsed.ex'), again.includes('lib/right.ex')], [true, false]);
  assert.deepEqual(await lintedBy(pipeFirst, ...formatNames), []);
  await lintedBy(terminalFirst, 'pretty');
  assert.deepEqual(await lintedBy(terminalFirst, 'concise', 'json', 'github'), []);
});

/** Only after the fix in `remote.ex` does `total.ex` use the result of an RPC. */
const fixable = {
  ...edited,
  'lib/remote.ex': 'defmodule Remote do\n  def count(node), do: :rpc.calll(node, Counts, :all, [], 5_000)\nend\n',
  'lib/total.ex': 'defmodule Total do\n  def run(node), do: Remote.count(node) + 1\nend\n',
  'lib/members.ex': fixableSource,
};

test('--fix and --diff give the same texts and findings with the cache, also where a fix changes the findings of another file', async (t) => {
  const [cwd, random] = [directory(t, {}), randomFrom(5)];
  const [change, run] = [changingProject(cwd, fixable, random), cachedRunner(t, cwd)];
  const texts = () => Object.fromEntries(globSync('**/*.*', { cwd }).map((file) => [file, read(cwd, file)]));
  async function runAndUndo(...args: readonly string[]) {
    const before = texts();
    const outcome = { ...(await run('check', ...args)), texts: texts() };
    write(cwd, before);
    return outcome;
  }
  assert.doesNotMatch((await run('check', '--format', 'concise')).stdout, /^lib\/total/m);
  assert.match((await runAndUndo('--fix', '--unsafe-fixes', '--format', 'concise')).stdout, /^lib\/total/m);
  const done: string[] = [];
  for (let round = 0; round < 16; round++) {
    const mode = [['--diff'], ...['concise', 'json', 'sarif'].map((format) => ['--fix', '--format', format])][round % 4];
    const args = [...mode, '--unsafe-fixes'];
    const filling = ['concise', 'pretty'][random(2)];
    await run('check', '--format', filling);
    done.push(`${args.join(' ')} after ${filling}`);
    const right = await runAndUndo(...args, '--no-cache');
    assert.notEqual(right.status, 2, right.stderr);
    assert.deepEqual(await runAndUndo(...args), right, done.join('\n'));
    done.push(change());
  }
});

test('--diff and --changed-since lint only what the cache lacks, and leave it valid for the files on disk', async (t) => {
  const cwd = repository(t, edited);
  const [run, linted] = [cachedRunner(t, cwd), watchRules(t)];
  write(cwd, { 'lib/elapsed.ex': `# Moved.\n${elapsedSource}` });
  await run('check', '--format', 'pretty');
  linted();
  assert.match((await run('check', '--diff', '--unsafe-fixes')).stdout, /monotonic_time/);
  assert.deepEqual(linted(), ['lib/elapsed.ex']);
  await run('check', '--changed-since', 'main');
  assert.deepEqual(linted(), ['lib/elapsed.ex']);
  await run('check', '--format', 'pretty');
  assert.deepEqual(linted(), []);
});

test('after random changes, --changed-since gives the same result with the cache, also for a rule that reads the old version', async (t) => {
  const listener = `defmodule Shop.Listener do
  use GenServer
  def init(state), do: {Phoenix.PubSub.subscribe(Shop.PubSub, "orders"), state}
  def handle_info(:paid, state), do: {:noreply, state}
end
`;
  const sender = (message: string) =>
    `defmodule Shop.Sender do\n  def run, do: Phoenix.PubSub.broadcast(Shop.PubSub, "orders", ${message})\nend\n`;
  const versionWith = (message: string) => ({
    ...edited,
    'lib/listener.ex': listener.replace(':paid', message),
    'lib/sender.ex': sender(message),
    'lib/shop/application.ex': clusteredApplication.replace('Shop.Leader', 'Shop.Leader, Shop.Listener, {Task, &Shop.Sender.run/0}'),
  });
  const cwd = repository(t, versionWith(':paid'));
  const [change, run] = [changingProject(cwd, versionWith(':sent'), randomFrom(3)), cachedRunner(t, cwd)];
  const [check, since] = [
    ['check', '--format', 'json'],
    ['--changed-since', 'main'],
  ];
  const done: string[] = [];
  for (let round = 0; round < 12; round++) {
    if (round % 2 === 0) assert.deepEqual(await run(...check), await run(...check, '--no-cache'), done.join('\n'));
    const right = await run(...check, ...since, '--no-cache');
    if (round === 0) assert.match(right.stdout, /in a rolling deploy/);
    assert.deepEqual(await run(...check, ...since), right, done.join('\n'));
    done.push(change());
  }
});

test('--no-cache writes no cache', async (t) => {
  const home = directory(t, {});
  const run = cachedRunner(t, directory(t, shop), home);
  for (const command of ['review', 'doctor']) assert.notEqual((await run(command, '--no-cache')).status, 2);
  assert.equal((await run('decide', '--kind', 'cart', '--no-cache')).status, 0);
  assert.deepEqual(readdirSync(home), ['.git']);
});

test('doctor runs a rule about names only if the log shows a name conflict', async (t) => {
  const log = "[info] global: Name conflict terminating {'Elixir.Shop.Clock', #PID<0.1.0>}\n";
  const run = cachedRunner(t, directory(t, { ...shop, 'a.log': log }));
  const linted = watchRules(
    t,
    rules.filter(({ id }) => id.startsWith('global-')),
  );
  await run('doctor');
  assert.deepEqual(linted(), []);
  await run('doctor', 'a.log');
  assert.ok(linted().includes('lib/clock.ex'));
});

test('a change in a path dependency changes the cached review', async (t) => {
  const mixOf = (app: string, deps: string) =>
    `defmodule P do\n  use Mix.Project\n  def project, do: [app: :${app}, deps: [${deps}]]\nend\n`;
  const cwd = directory(t, { 'shop/mix.exs': mixOf('shop', '{:till, path: "../till"}'), 'till/mix.exs': mixOf('till', '') });
  const run = cachedRunner(t, cwd);
  for (const name of ['Till.First', 'Till.Second']) {
    write(cwd, { 'till/lib/till.ex': singleton(name) });
    assert.ok((await run('review', 'shop', '--evidence')).stdout.includes(name), name);
  }
});
