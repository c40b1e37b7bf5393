/** `netsplit decide --code`: the patch that it prints, and `--apply`. */
import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { existsSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import test from 'node:test';
import { directory, netsplit, read } from './netsplit';

const application = 'lib/shop/application.ex';
const project = {
  'mix.exs':
    'defmodule Shop.MixProject do\n  def project, do: [app: :shop, deps: deps()]\n  def application, do: [mod: {Shop.Application, []}]\n\n  defp deps do\n    []\n  end\nend',
  'config/runtime.exs': 'import Config\n',
  // The last line of the patch is an empty line of context.
  [application]:
    'defmodule Shop.Application do\n  use Application\n  def start(_, _) do\n    children = []\n    a = 1\n    b = 2\n    c = 3\n\n    Supervisor.start_link(children, [])\n  end\nend\n',
};
const args = ['decide', '--kind', 'inventory', '--option', 'ra', '--code', '.'];
const textsIn = (cwd: string) => Object.keys(project).map((file) => read(cwd, file));

for (const eol of ['\n', '\r\n'])
  for (const [tool = '', ...flags] of [
    ['patch', '-p1'],
    ['git', 'apply'],
  ])
    test(`${tool} applies the patch from --code with the same result as --apply (${JSON.stringify(eol)})`, {
      skip: !!spawnSync(tool, ['--version']).error,
    }, async (t) => {
      const files = Object.fromEntries(Object.entries(project).map(([file, text]) => [file, text.replaceAll('\n', eol)]));
      const [patched, applied] = [directory(t, files), directory(t, files)];
      const { stderr: input } = await netsplit(args, { cwd: patched });
      assert.deepEqual(textsIn(patched), Object.values(files));
      const run = spawnSync(tool, flags, { cwd: patched, input, encoding: 'utf8' });
      assert.equal(run.status, 0, `${run.stdout}${run.stderr}${input}`);
      assert.equal((await netsplit([...args, '--apply'], { cwd: applied })).status, 0);
      assert.deepEqual(textsIn(patched), textsIn(applied));
      assert.match(textsIn(applied).join(''), /\{:ra, [\s\S]*config :ra,[\s\S]*Shop\.Inventory\.Raft/);
    });

test('without --apply, --code names the processes that must be started', async (t) => {
  const { stderr } = await netsplit(args, { cwd: directory(t, project) });
  assert.match(stderr, /^Your supervision tree must start .*`Shop\.Inventory\.Raft`/m);
});

test('--code fails if the load withholds the code, but not for a short peak, a diff or a rerun', async (t) => {
  const cwd = directory(t, project);
  const busy = ['decide', '--kind', 'state', '--set', 'runs=none', '--set', 'writesPerSecond=3000', '--code', '.'];
  const { status, stderr } = await netsplit(busy, { cwd });
  assert.equal(status, 2);
  assert.match(stderr, /answer `sustainedWrites`.*was not written/s);
  const short = [...busy, '--set', 'sustainedWrites=150'];
  for (const again of [short, [...short, '--apply'], short]) {
    const run = await netsplit(again, { cwd });
    assert.equal(run.status, 0, run.stderr);
    assert.doesNotMatch(run.stderr, /has no effect/);
  }
  assert.ok(existsSync(path.join(cwd, 'lib/shop/state/machine.ex')));
});

test('--apply writes nothing where a module of that name exists, or one file cannot be written', async (t) => {
  for (const [file, message] of [
    ['lib/shop/inventory.ex', /nothing was written: lib\/shop\/inventory\.ex already exists/],
    ['test/netsplit', /cannot be written/],
  ] as const) {
    const cwd = directory(t, { ...project, [file]: 'mine' });
    const entries = () => readdirSync(cwd, { recursive: true }).sort();
    const before = entries();
    const { status, stderr } = await netsplit([...args, '--apply'], { cwd });
    assert.equal(status, 2);
    assert.deepEqual(entries(), before, 'no empty folder is left');
    assert.match(stderr, message);
    assert.deepEqual([...textsIn(cwd), read(cwd, file)], [...Object.values(project), 'mine']);
    assert.ok(!existsSync(path.join(cwd, 'lib/shop/inventory/raft.ex')));
  }
});

test('--apply needs --code', async (t) => {
  const { status, stderr } = await netsplit(['decide', '--kind', 'cart', '--apply'], { cwd: directory(t, {}) });
  assert.deepEqual([status, stderr], [2, 'netsplit: `--apply` requires `--code`.\n']);
});

test('nothing is written where the module or the table exists, with or without --apply', async (t) => {
  for (const [file, text] of [
    ['lib/shop/contexts/inventory.ex', 'defmodule Shop.Inventory do\nend\n'],
    ['priv/repo/migrations/1_start.exs', 'defmodule Start do\n  def change, do: create(table(:inventory))\nend\n'],
  ] as const)
    for (const flags of [[], ['--apply']]) {
      const cwd = directory(t, { ...project, [file]: text });
      const { status, stderr } = await netsplit(['decide', '--kind', 'inventory', '--option', 'postgres', '--code', '.', ...flags], {
        cwd,
      });
      assert.equal(status, 2);
      assert.match(stderr, new RegExp(`nothing was written.*${file}.*Choose another name`));
      assert.deepEqual([existsSync(path.join(cwd, 'lib/shop/inventory.ex')), textsIn(cwd)], [false, Object.values(project)]);
    }
});

test('in an umbrella application, the patch applies in the folder that the message names', async (t) => {
  const cwd = directory(t, {
    'config/runtime.exs': 'import Config\n',
    'apps/shop/mix.exs': project['mix.exs'].replace('app: :shop,', 'app: :shop,\n config_path: "../../config/config.exs",'),
    [`apps/shop/${application}`]: project[application],
  });
  const { stderr: input } = await netsplit(args, { cwd: path.join(cwd, 'apps/shop') });
  const named = /`2>&1 \| git -C (.*) apply`\. Proposed changes/.exec(input)?.[1] ?? assert.fail(input);
  const run = spawnSync('git', ['apply'], { cwd: named, input, encoding: 'utf8' });
  assert.equal(run.status, 0, `${run.stderr}${input}`);
  assert.match(read(cwd, 'config/runtime.exs') + read(cwd, 'apps/shop/mix.exs'), /config :ra,[\s\S]*\{:ra, /);
});

test('a byte order mark is kept, by --apply and by the patch', async (t) => {
  const files = Object.fromEntries(Object.entries(project).map(([file, text]) => [file, `\uFEFF${text}`]));
  const [patched, applied] = [directory(t, files), directory(t, files)];
  const { stderr: input } = await netsplit(args, { cwd: patched });
  assert.equal(spawnSync('git', ['apply'], { cwd: patched, input }).status, 0);
  for (const _ of ['first', 'again']) assert.equal((await netsplit([...args, '--apply'], { cwd: applied })).status, 0);
  assert.deepEqual(textsIn(patched), textsIn(applied));
  assert.match(readFileSync(path.join(applied, 'config/runtime.exs'), 'utf8'), /^\uFEFFimport Config\n[^\uFEFF]*config :ra,/);
});

test('--apply rejects a non-UTF-8 file only if it has to edit it', async (t) => {
  const text = 'import Config\n# Größe\n';
  for (const [file, bytes, expected] of [
    ['config/runtime.exs', Buffer.from(text, 'latin1'), 2],
    ['config/runtime.exs', Buffer.from(`\uFEFF${text}`, 'utf16le'), 2],
    ['config/dev.exs', Buffer.from(text, 'latin1'), 0],
  ] as const) {
    const cwd = directory(t, project);
    writeFileSync(path.join(cwd, file), bytes);
    const { status, stderr } = await netsplit([...args, '--apply'], { cwd });
    assert.equal(status, expected, stderr);
    if (expected === 2) assert.match(stderr, /nothing was written: `config\/runtime\.exs` is .*Save it as UTF-8/);
    assert.deepEqual([readFileSync(path.join(cwd, file)), existsSync(path.join(cwd, 'lib/shop/inventory.ex'))], [bytes, expected === 0]);
  }
});

test('the steps name a manifest that cannot be parsed', async (t) => {
  const manifests = {
    'k8s/app.yaml': 'apiVersion: apps/v1\nkind: Deployment\nmetadata:\n\tname: shop\n',
    'compose.yaml': 'services:\n\tweb: {build: .}\n',
    'fly.toml': 'app = "shop\n',
  };
  const cwd = directory(t, { ...project, ...manifests, 'compose.db.yaml': 'services:\n  db: {image: postgres}\n' });
  const { stderr } = await netsplit(args, { cwd });
  assert.deepEqual(stderr.match(/[^`]+(?=` could not be parsed)/g)?.sort(), Object.keys(manifests).sort());
});
