/** Tests the files, build and nodes of the old version in `drill --from`. test/hex/previous.test.ts covers dependencies and migrations. */
import assert from 'node:assert/strict';
import { execSync } from 'node:child_process';
import { chmodSync, readFileSync, rmSync, utimesSync } from 'node:fs';
import path from 'node:path';
import test from 'node:test';
import { checkRef } from '../../lab/lab';
import { directorySnapshot, labEnv, mixExs, temporaryDirectory, writeProject } from '../support/lab';
import { commitAndTag, git, inDrillLab } from '../support/lab-versions';

const moved = 'defmodule Moved do\n  def one, do: 1\n  def two, do: 2\n  def three, do: 3\nend\n';
const versioned = (version: string) => ({
  NOTICE: version,
  'app/lib/shop.ex': `defmodule Shop do\n  def version, do: "${version}"\nend\n`,
  'app/priv/static.txt': version,
  'app/priv/data.txt': version,
});

const top = commitAndTag('empty', { '.gitignore': '*.secret.exs\n', '.gitattributes': 'app/priv/* export-ignore\n' });
git(top, 'submodule', 'add', commitAndTag('first', { 'theme.txt': 'old' }), 'app/priv/theme');
commitAndTag(
  '1.0.0',
  {
    ...versioned('old'),
    'app/mix.exs': mixExs('shop').replace('"0.1.0"', 'String.trim(elem(System.cmd("git", ["describe", "--tags"]), 0))'),
    'app/config/config.exs': 'import Config\nimport_config "dev.secret.exs"',
    'app/config/dev.secret.exs': 'import Config\nconfig :shop, key: "kept"',
    'app/lib/moved.ex': moved,
    'app/lib/gone.ex': 'defmodule Gone, do: nil\n',
    'app/lib/same.ex': `defmodule Same do
      require Logger
      def closure, do: fn name -> Logger.debug(name); File.read!("#{__DIR__}/../priv/#{name}") end
    end`,
  },
  top,
);
const root = path.join(top, 'app');
commitAndTag('second', { 'theme.txt': 'new' }, path.join(root, 'priv/theme'));
commitAndTag('2.0.0', versioned('new'), top);
for (const name of ['moved', 'gone']) rmSync(path.join(root, `lib/${name}.ex`));
writeProject({ 'lib/é moved.ex': `# A\n# B\n${moved}`, 'priv/repo/migrations/2_drop.exs': '# Why\n\n  remove :name\n' }, root);

test('an unusable Git ref is rejected with an explanation', async () => {
  const shallow = temporaryDirectory();
  git(shallow, 'clone', '--depth=1', `file://${top}`, '.');
  await assert.rejects(checkRef(writeProject({ 'mix.exs': '' }), labEnv, 'main'), /not in a git repository/);
  await assert.rejects(checkRef(root, labEnv, 'nothing'), /cannot find the commit `nothing`/);
  await assert.rejects(checkRef(root, labEnv, '--all'), /`--all` is not a git ref/);
  await assert.rejects(checkRef(root, labEnv, 'empty'), /no app\/mix.exs at `empty`/);
  await assert.rejects(checkRef(path.join(shallow, 'app'), labEnv, 'HEAD~1'), /git fetch --unshallow/);
});

test('a node keeps its data files when it switches versions, and the repository is not modified', async () => {
  writeProject({ '.git/hooks/post-index-change': `#!/bin/sh\ntouch ${top}/hooked` }, top);
  chmodSync(path.join(top, '.git/hooks/post-index-change'), 0o755);
  utimesSync(path.join(root, 'lib/same.ex'), 1e9, 1e9);
  const before = directorySnapshot(top);
  const modules = await inDrillLab(root, {}, async (lab) => {
    const previous = await lab.previous('1.0.0');
    assert.equal(await lab.previous('1.0.0'), previous);
    assert.deepEqual(previous.changed, [
      '../NOTICE',
      ...['gone', 'moved', 'shop', 'é moved'].map((name) => `lib/${name}.ex`),
      ...['data.txt', 'repo/migrations/2_drop.exs', 'static.txt', 'theme/theme.txt'].map((name) => `priv/${name}`),
    ]);
    const at = (file: string, line: number) => ({ path: file, line });
    const added = at('priv/repo/migrations/2_drop.exs', 3);
    assert.deepEqual(previous.migrations, [{ place: added, text: 'remove :name' }]);
    assert.deepEqual(previous.placeOf(added, 'new'), added);
    const both = { ...at('lib/é moved.ex', 5), old: at('lib/moved.ex', 3) };
    assert.deepEqual([previous.placeOf(both.old, 'old'), previous.placeOf(both, 'new')], [both, both]);
    assert.deepEqual(previous.placeOf(at('lib/gone.ex', 1), 'old'), { ...at('mix.exs', 1), old: at('lib/gone.ex', 1) });

    const group = await lab.openGroup(2, ['a@127.0.0.1'], 0, previous);
    const first = await group.boot('a', 'a@127.0.0.1', false, 'old');
    const data = `["priv/data.txt", "${root}/created", System.tmp_dir!() <> "/kept"]`;
    await first.eval(`for file <- ${data}, do: File.write!(file, "own")
      File.write!("closure", :erlang.term_to_binary(Same.closure()))
      File.read!("../NOTICE")`);
    await first.stop();
    for (const version of ['new', 'old'] as const) {
      const node = await group.boot('a', 'a@127.0.0.1', false, version);
      const seen = await node.eval(`read = :erlang.binary_to_term(File.read!("closure"))
        Enum.uniq([Shop.version(), read.("static.txt"), read.("theme/theme.txt"), File.read!("../NOTICE")] ++ Enum.map(${data}, &File.read!/1))`);
      assert.equal(seen, `["${version}", "own"]`);
      assert.equal(
        await node.eval('{to_string(Application.spec(:shop, :vsn)), Code.ensure_loaded?(Gone), Application.get_env(:shop, :key)}'),
        version === 'old' ? '{"1.0.0", true, "kept"}' : '{"2.0.0", false, "kept"}',
      );
      await node.stop();
    }
    return directorySnapshot(path.join(previous.project.build, 'lib/shop/ebin')).filter((file) => file.includes('.beam'));
  });
  assert.deepEqual(directorySnapshot(top), before);
  const warm = await inDrillLab(root, {}, async (lab) =>
    directorySnapshot(path.join((await lab.previous('1.0.0')).project.build, 'lib/shop/ebin')),
  );
  assert.deepEqual(
    warm.filter((file) => file.includes('.beam')),
    modules,
  );
});

test("the old version reuses the lab's build of a dependency that the user has not compiled", async () => {
  const log = path.join(temporaryDirectory(), 'compilations');
  const dependency = (name: string) => {
    const source = `defmodule :${name} do
      File.write!("${log}", "${name} ", [:append])
      def data, do: File.read!(Path.expand("../priv/data.txt", __DIR__))
    end`;
    return `{:${name}, git: "${commitAndTag('v1', { 'mix.exs': mixExs(name), 'lib/library.ex': source, 'priv/data.txt': name })}"}`;
  };
  const fetching = (deps: readonly string[], directory?: string) => {
    const cwd = writeProject({ 'mix.exs': mixExs('shop', { project: `deps: [${deps.join(', ')}]` }) }, directory);
    execSync('mix deps.get', { cwd, env: labEnv, stdio: 'pipe' });
    return cwd;
  };
  const kept = dependency('kept');
  const project = commitAndTag('old', { '.gitignore': 'deps/\n_build/\n' }, fetching([kept]));
  fetching([kept, dependency('added')], project);
  await inDrillLab(project, {}, async (lab) => {
    const group = await lab.openGroup(1, ['a@127.0.0.1'], 0, await lab.previous('old'));
    assert.equal(await (await group.boot('a', 'a@127.0.0.1', false, 'old')).eval(':kept.data()'), '"kept"');
  });
  assert.deepEqual(readFileSync(log, 'utf8').trim().split(' ').sort(), ['added', 'kept']);
});

test('the advised command fetches the missing ref into a clone of one branch', async () => {
  const origin = commitAndTag('v1', { 'mix.exs': '1' });
  commitAndTag('v2', { 'mix.exs': '2' }, origin);
  git(origin, 'branch', 'release/1');
  commitAndTag('v3', { 'mix.exs': '3' }, origin);
  for (const [ref = '', ...flags] of [
    ['origin/release/1', '--depth=1'],
    ['upstream/release/1~1', '--single-branch', '--origin=upstream'],
    ['v1', '--depth=1'],
  ]) {
    const cwd = temporaryDirectory();
    git(cwd, 'clone', ...flags, `file://${origin}`, '.');
    const message = await checkRef(cwd, labEnv, ref).then(() => '', String);
    execSync(/`(git .+?)`/.exec(message)?.[1] ?? assert.fail(message), { cwd, stdio: 'pipe' });
    assert.match((await checkRef(cwd, labEnv, ref)).commit, /^[\da-f]{40}$/);
  }
});

test('an untracked file that the old version needs is named, also in an accented folder without a locale', async () => {
  const repository = commitAndTag('v1', {
    'José/mix.exs': mixExs('shop'),
    'José/config/config.exs': 'import Config\nimport_config "local.exs"',
  });
  const cwd = path.join(repository, 'José');
  writeProject({ 'config/local.exs': 'import Config' }, cwd);
  await inDrillLab(cwd, { LC_ALL: 'C', ELIXIR_ERL_OPTIONS: '' }, (lab) =>
    assert.rejects(lab.previous('v1'), /needs config\/local\.exs\. That file is untracked.+\.gitignore/),
  );
});
