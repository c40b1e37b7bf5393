import assert from 'node:assert/strict';
import { rmSync } from 'node:fs';
import path from 'node:path';
import test from 'node:test';
import { cleanSource, directory, mix, netsplit, otpDependentSource } from './netsplit';

const umbrella = `defmodule Umbrella.MixProject do
  use Mix.Project

  def project, do: [apps_path: "apps", version: "0.1.0", deps: []]
end
`;

/**
 * Returns each file's finding severity. `otpDependentSource` is a warning only if its project's OTP version is found and allows time warps.
 */
async function severities(cwd: string, ...args: readonly string[]): Promise<Readonly<Record<string, string>>> {
  const { stdout, stderr } = await netsplit(['check', '--format', 'concise', ...args], { cwd });
  assert.doesNotMatch(stderr, /internal error|failed/);
  const lines = stdout.split('\n').filter(Boolean);
  return Object.fromEntries(lines.map((line) => /^(.+?):\d+:\d+: (\w+)\[/.exec(line)!.slice(1, 3)));
}

test("a file that is linted alone still gets its project's settings", async (t) => {
  const cwd = directory(t, { 'mix.exs': mix, '.tool-versions': 'erlang 27.1\n', 'lib/a.ex': otpDependentSource, 'lib/b.ex': cleanSource });
  assert.deepEqual(await severities(cwd, 'lib/a.ex'), { 'lib/a.ex': 'warning' });
  assert.deepEqual(await severities(path.join(cwd, 'lib'), 'a.ex'), { 'a.ex': 'warning' });
});

test('a file without a mix.exs above it has no project', async (t) => {
  const cwd = directory(t, { '.tool-versions': 'erlang 27.1\n', 'a.ex': otpDependentSource });
  assert.deepEqual(await severities(cwd), { 'a.ex': 'info' });
});

test('without a repository, files above the linted folder are ignored', async (t) => {
  const cwd = directory(t, { 'mix.exs': mix, '.tool-versions': 'erlang 27.1\n', 'lib/a.ex': otpDependentSource });
  rmSync(path.join(cwd, '.git'), { recursive: true });
  assert.deepEqual(await severities(path.join(cwd, 'lib')), { 'a.ex': 'info' });
  assert.deepEqual(await severities(path.join(cwd, 'lib'), '..'), { 'a.ex': 'warning' });
});

test('umbrella apps share one project, but other nested projects are separate', async (t) => {
  const cwd = directory(t, {
    'mix.exs': umbrella,
    '.tool-versions': 'erlang 27.1\n',
    'apps/one/mix.exs': mix,
    'apps/one/lib/a.ex': otpDependentSource,
    'examples/two/mix.exs': mix,
    'examples/two/lib/a.ex': otpDependentSource,
  });
  const expected = { 'apps/one/lib/a.ex': 'warning', 'examples/two/lib/a.ex': 'info' };
  assert.deepEqual(await severities(cwd), expected);
  assert.deepEqual(await severities(path.join(cwd, 'apps/one')), { 'lib/a.ex': 'warning' });
});

test("a nested project's settings do not affect the enclosing project", async (t) => {
  const cwd = directory(t, {
    'mix.exs': mix,
    'lib/a.ex': otpDependentSource,
    'examples/two/mix.exs': mix,
    'examples/two/.tool-versions': 'erlang 27.1\n',
    'examples/two/lib/a.ex': otpDependentSource,
  });
  assert.deepEqual(await severities(cwd), { 'lib/a.ex': 'info', 'examples/two/lib/a.ex': 'warning' });
});

test('each of several projects in one run uses its own settings', async (t) => {
  const cwd = directory(t, {
    'old/mix.exs': mix,
    'old/lib/a.ex': otpDependentSource,
    'new/mix.exs': mix,
    'new/.tool-versions': 'erlang 27.1\n',
    'new/lib/a.ex': otpDependentSource,
    'scripts/a.exs': otpDependentSource,
    'lone.ex': otpDependentSource,
  });
  assert.deepEqual(await severities(cwd, 'new', 'old', 'lone.ex'), {
    'lone.ex': 'info',
    'new/lib/a.ex': 'warning',
    'old/lib/a.ex': 'info',
  });
});

test('calls are resolved into project files that are not being linted', async (t) => {
  const storage = `defmodule App.Storage do
  def get(key), do: Agent.get(__MODULE__, &Map.get(&1, key))
  def put(key, value), do: Agent.update(__MODULE__, &Map.put(&1, key, value))
end
`;
  const counter = `defmodule App.Counter do
  alias App.Storage

  def increment(key) do
    count = Storage.get(key)
    Storage.put(key, count + 1)
  end
end
`;
  const pure = storage
    .replaceAll('Agent.get(__MODULE__, &Map.get(&1, key))', '{key, 1}')
    .replace('Agent.update(__MODULE__, &Map.put(&1, key, value))', '{key, value}');
  const found = (text: string) => directory(t, { 'mix.exs': mix, 'lib/storage.ex': text, 'lib/counter.ex': counter });
  assert.deepEqual(await severities(found(storage), 'lib/counter.ex'), { 'lib/counter.ex': 'info' });
  const shared = storage.replaceAll('(__MODULE__, &', '({:global, __MODULE__}, &');
  assert.deepEqual(await severities(found(shared), 'lib/counter.ex'), { 'lib/counter.ex': 'warning' });
  assert.deepEqual(await severities(found(pure), 'lib/counter.ex'), {});
});
