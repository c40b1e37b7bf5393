import assert from 'node:assert/strict';
import { existsSync, readdirSync, rmSync, symlinkSync } from 'node:fs';
import path from 'node:path';
import test from 'node:test';
import { clusteredApplication, files, names } from '../support/cross-file';
import {
  cleanSource,
  directory,
  elapsedSource,
  fixedElapsedSource,
  git,
  mix,
  netsplit,
  otpDependentSource,
  read,
  repository,
  write,
} from './netsplit';

async function filesWithFindings(cwd: string, ...args: readonly string[]): Promise<readonly string[]> {
  const { status, stdout, stderr } = await netsplit(['check', '--format', 'concise', ...args], { cwd });
  assert.notEqual(status, 2, stderr);
  return [...new Set(stdout.split('\n').flatMap((line) => line.split(':')[0] || []))];
}

test('--changed-since reports findings added since the merge base, committed or not', async (t) => {
  const cwd = repository(t, {
    'lib/old.ex': elapsedSource,
    'lib/committed.ex': cleanSource,
    'lib/dirty.ex': cleanSource,
    'lib/staged.ex': cleanSource,
  });
  git(cwd, 'checkout', '-q', '-b', 'feature');
  write(cwd, { 'lib/committed.ex': elapsedSource });
  git(cwd, 'commit', '-q', '-a', '-m', 'Change');
  write(cwd, { 'lib/staged.ex': elapsedSource });
  git(cwd, 'add', '.');
  write(cwd, { 'lib/dirty.ex': elapsedSource, 'lib/new.ex': elapsedSource });
  // Later commits on main do not count as changes of this branch.
  git(cwd, 'stash', '-q', '-u');
  git(cwd, 'checkout', '-q', 'main');
  write(cwd, { 'lib/old.ex': `# Moved on.\n${elapsedSource}` });
  git(cwd, 'commit', '-q', '-a', '-m', 'Go on');
  git(cwd, 'checkout', '-q', 'feature');
  git(cwd, 'stash', 'pop', '-q');

  const changed = ['lib/committed.ex', 'lib/dirty.ex', 'lib/new.ex', 'lib/staged.ex'];
  assert.deepEqual(await filesWithFindings(cwd, '--changed-since', 'main'), changed);
  const inside = await filesWithFindings(path.join(cwd, 'lib'), '--changed-since', 'main');
  assert.deepEqual(
    inside,
    changed.map((file) => path.basename(file)),
  );
  assert.deepEqual(await filesWithFindings(cwd, '--changed-since', 'main', 'lib/old.ex'), []);
  assert.deepEqual(await filesWithFindings(cwd), ['lib/committed.ex', 'lib/dirty.ex', 'lib/new.ex', 'lib/old.ex', 'lib/staged.ex']);
});

test('--changed-since exits with 0 and a note if nothing changed', async (t) => {
  const cwd = repository(t, { 'a.ex': elapsedSource });
  const { status, stdout, stderr } = await netsplit(['check', '--changed-since', 'HEAD', '--format', 'json'], { cwd });
  assert.equal(status, 0);
  assert.deepEqual(JSON.parse(stdout).findings, []);
  assert.match(stderr, /0 of 1 file changed since `HEAD`/);
});

test('--changed-since reports findings that a change causes in unchanged files', async (t) => {
  const cwd = repository(t, {
    ...files,
    'lib/shop/names.ex': names.replace('name}}', '{name, node()}}}'),
    'lib/late.ex': otpDependentSource,
  });
  const blamed = (...args: readonly string[]) => filesWithFindings(cwd, '--changed-since', 'HEAD', ...args);
  assert.deepEqual(await blamed(), []);
  // The process name no longer includes the node, so the start in leader.ex now conflicts across nodes.
  write(cwd, { 'lib/shop/names.ex': names });
  assert.deepEqual(await blamed(), ['lib/shop/leader.ex']);
  assert.deepEqual(await blamed('--jobs', '2'), ['lib/shop/leader.ex']);
  assert.deepEqual(await blamed('lib/shop/names.ex'), []);
  write(cwd, { 'lib/shop/names.ex': names.replace('name}}', '{name, node()}}}') });
  // A finding also counts as new if an added file or configuration raises its severity.
  write(cwd, { '.tool-versions': 'erlang 27.1\n' });
  assert.deepEqual(await blamed(), ['lib/late.ex']);
  rmSync(path.join(cwd, '.tool-versions'));
  write(cwd, { '.netsplit.json': '{ "rules": { "clock-wall-elapsed": "error" } }' });
  assert.deepEqual(await blamed(), ['lib/late.ex']);
  // Settings from the command line apply to the base commit too.
  assert.deepEqual(await blamed('--config', '.netsplit.json'), []);
  assert.deepEqual(await blamed('--rule', 'clock-wall-elapsed=error'), []);
});

test('--changed-since reads deleted files from the base commit, and follows symlinks', async (t) => {
  const cluster = clusteredApplication.replace('Shop.Application', 'Shop.Cluster');
  const cwd = repository(t, { ...files, 'lib/shop/cluster.ex': cluster, 'other/old.ex': elapsedSource, '.netsplit.json': '{' });
  symlinkSync('other', path.join(cwd, 'linked'));
  rmSync(path.join(cwd, '.netsplit.json'));
  assert.deepEqual(await filesWithFindings(cwd, '--changed-since', 'HEAD', 'linked/old.ex'), []);
  assert.deepEqual(await filesWithFindings(cwd, '--changed-since', 'HEAD'), []);
  // Nothing starts libcluster any more.
  rmSync(path.join(cwd, 'lib/shop/cluster.ex'));
  assert.deepEqual(await filesWithFindings(cwd, '--changed-since', 'HEAD'), ['config/prod.exs']);
});

test('--changed-since reports a second occurrence of an old finding, also with a baseline', async (t) => {
  const cwd = repository(t, { 'a.ex': elapsedSource });
  write(cwd, { 'a.ex': `${elapsedSource}\n${elapsedSource.replace('Elapsed', 'Again')}` });
  const lines = async (...args: readonly string[]) =>
    (await netsplit(['check', '--changed-since', 'HEAD', ...args], { cwd })).stdout.split('\n').map((line) => line.split(' ')[0]);
  assert.deepEqual(await lines(), ['a.ex:13:5:', '']);
  write(cwd, { 'a.ex': elapsedSource });
  await netsplit(['check', '--write-baseline', 'known.json'], { cwd });
  write(cwd, { 'a.ex': `${elapsedSource}\n${elapsedSource.replace('Elapsed', 'Again')}` });
  assert.deepEqual(await lines('--baseline', 'known.json'), ['a.ex:13:5:', '']);
});

test('--changed-since reports the new one of two like findings, wherever it stands', async (t) => {
  const call = (name: string, callee = 'count') => `  def ${name}(node) do\n    :erpc.call(node, Shelf, :${callee}, [])\n  end\n`;
  const cwd = repository(t, { 'a.ex': `defmodule A do\n${call('old')}end\n` });
  const linesAfter = async (...functions: readonly string[]) => {
    write(cwd, { 'a.ex': `defmodule A do\n${functions.join('')}end\n` });
    return (await netsplit(['check', '--changed-since', 'HEAD'], { cwd })).stdout.match(/(?<=^a\.ex:)\d+/gm);
  };
  assert.deepEqual(await linesAfter(call('new', 'list'), call('old')), ['3']);
  assert.deepEqual(await linesAfter(call('new'), call('old')), ['3']);
  assert.deepEqual(await linesAfter(call('old'), call('new')), ['6']);
  assert.deepEqual(await linesAfter(call('new', 'list'), call('renamed')), ['3']);
  assert.deepEqual(await linesAfter(call('new', 'list'), call('old', 'edited')), ['3']);
  assert.equal(await linesAfter(call('renamed', 'edited')), null);
});

test('--changed-since --fix does not report an old finding below a new one that it has fixed', async (t) => {
  const comment = '  # netsplit:disable-for-next-line';
  const old = `${comment} rpc-infinite-timeout\n  def old, do: 1\n`;
  const added = `${comment} rpc-infinite-timeout, rpc-badrpc-unhandled\n  def new(node), do: :erpc.call(node, Shelf, :count, [])\n`;
  const cwd = repository(t, { 'a.ex': `defmodule A do\n${old}end\n` });
  write(cwd, { 'a.ex': `defmodule A do\n${added}${old}end\n` });
  assert.deepEqual(await filesWithFindings(cwd, '--changed-since', 'HEAD'), ['a.ex']);
  assert.deepEqual(await filesWithFindings(cwd, '--changed-since', 'HEAD', '--fix'), []);
});

test('--changed-since treats findings in a moved file, function or project as old, and those in a copy as new', async (t) => {
  const second = elapsedSource.replace('Elapsed', 'Second').replace('def run', 'def time');
  const cwd = repository(t, { 'app/mix.exs': mix, 'app/lib/old.ex': elapsedSource + second });
  const after = (texts: Record<string, string>, folder = 'app') => {
    for (const name of ['app', 'moved']) rmSync(path.join(cwd, name), { recursive: true, force: true });
    write(path.join(cwd, folder), { 'mix.exs': mix, ...texts });
    return filesWithFindings(path.join(cwd, folder), '--changed-since', 'HEAD');
  };
  assert.deepEqual(await after({ 'lib/shop/new.ex': `# Edited.\n${elapsedSource.replace('Elapsed', 'Shop.New')}${second}` }), []);
  assert.deepEqual(await after({ 'lib/old.ex': elapsedSource + second }, 'moved'), []);
  assert.deepEqual(await after({ 'lib/old.ex': second, 'lib/first.ex': elapsedSource }), []);
  assert.deepEqual(await after({ 'lib/a.ex': second, 'lib/b.ex': elapsedSource }), []);
  assert.deepEqual(await after({ 'lib/old.ex': `# Edited.\n${elapsedSource}${second}`, 'lib/copy.ex': elapsedSource }), ['lib/copy.ex']);
  assert.deepEqual(await after({ 'lib/copy.ex': elapsedSource, 'lib/moved.ex': elapsedSource + second }), ['lib/copy.ex']);
  assert.deepEqual(await after({ 'lib/old.ex': fixedElapsedSource + second, 'lib/again.ex': elapsedSource }), ['lib/again.ex']);
  assert.deepEqual(await after({ 'lib/other.ex': elapsedSource.replaceAll('start', 'begun') }), ['lib/other.ex']);
});

test('--changed-since compares a submodule with its base commit, and ignores a nested worktree', async (t) => {
  const inner = repository(t, { 'mix.exs': mix, 'lib/old.ex': elapsedSource });
  const cwd = repository(t, { 'mix.exs': mix, 'lib/own.ex': elapsedSource });
  const added = () => filesWithFindings(cwd, '--changed-since', 'HEAD');
  git(cwd, '-c', 'protocol.file.allow=always', 'submodule', 'add', inner, 'libs/inner');
  assert.deepEqual(await added(), ['libs/inner/lib/old.ex']);
  git(cwd, 'commit', '-m', 'Add the submodule');
  git(cwd, 'worktree', 'add', '--detach', 'trees/other');
  assert.deepEqual(await added(), []);
  git(cwd, 'mv', 'libs/inner', 'libs/moved');
  assert.deepEqual(await added(), []);
  git(cwd, 'commit', '-m', 'Move it');
  const moved = path.join(cwd, 'libs/moved');
  write(moved, { 'lib/new.ex': elapsedSource });
  git(moved, 'add', '.');
  git(moved, 'commit', '-m', 'Go on');
  assert.deepEqual(await added(), ['libs/moved/lib/new.ex']);

  git(cwd, 'update-index', '--cacheinfo', `160000,${'1'.repeat(40)},libs/moved`);
  git(cwd, 'commit', '-m', 'Name a commit that the submodule lacks');
  const { status, stderr } = await netsplit(['check', '--changed-since', 'HEAD'], { cwd });
  assert.equal(status, 0);
  assert.match(stderr, /the submodule `libs\/moved` counts as unchanged.*git fetch origin 1{40}/);
});

test('--changed-since does not mistake a file outside a sparse checkout for a moved one', async (t) => {
  const cwd = repository(t, { 'lib/a.ex': cleanSource, 'other/old.ex': elapsedSource });
  git(cwd, 'sparse-checkout', 'set', 'lib');
  write(cwd, { 'lib/old.ex': elapsedSource });
  assert.deepEqual(await filesWithFindings(cwd, '--changed-since', 'HEAD'), ['lib/old.ex']);
});

test('--changed-since accepts paths in a different case on a case-insensitive file system', async (t) => {
  const cwd = repository(t, { 'lib/old.ex': elapsedSource });
  if (!existsSync(path.join(cwd, 'LIB'))) return t.skip('this disk tells letter cases apart');
  assert.deepEqual(await filesWithFindings(cwd, '--changed-since', 'HEAD', path.join(cwd.toUpperCase(), 'LIB')), []);
});

test('--changed-since --fix edits only changed files', async (t) => {
  const cwd = repository(t, { 'old.ex': elapsedSource, 'changed.ex': cleanSource });
  write(cwd, { 'changed.ex': elapsedSource });
  assert.deepEqual(await filesWithFindings(cwd, '--changed-since', 'HEAD', '--fix', '--unsafe-fixes'), []);
  assert.deepEqual([read(cwd, 'old.ex'), read(cwd, 'changed.ex')], [elapsedSource, fixedElapsedSource]);
});

test("--changed-since runs no commands from the repository's Git configuration", async (t) => {
  const cwd = repository(t, { 'a.ex': cleanSource, 'b.ex': cleanSource, '.gitattributes': '* filter=own diff=own\n' });
  const run = (name: string) => `touch ${path.join(cwd, `ran-${name}`)}; cat`;
  for (const key of ['filter.own.clean', 'filter.own.smudge', 'diff.own.command', 'diff.own.textconv', 'diff.external', 'core.fsmonitor'])
    git(cwd, 'config', key, run(key));
  for (const key of ['core.sshCommand', 'core.pager', 'core.hooksPath', 'core.editor']) git(cwd, 'config', key, run(key));
  write(cwd, { 'a.ex': elapsedSource, 'b.ex': cleanSource });
  assert.deepEqual(await filesWithFindings(cwd, '--changed-since', 'HEAD'), ['a.ex']);
  assert.deepEqual(
    readdirSync(cwd).filter((name) => name.startsWith('ran-')),
    [],
  );
});

test('--changed-since ignores a conversion to CRLF', async (t) => {
  const cwd = repository(t, { 'a.ex': elapsedSource, 'b.ex': elapsedSource });
  write(cwd, { 'a.ex': elapsedSource.replaceAll('\n', '\r\n'), 'b.ex': `\r\n${elapsedSource}` });
  const { status, stdout, stderr } = await netsplit(['check', '--changed-since', 'HEAD'], { cwd });
  assert.deepEqual([status, stdout], [0, '']);
  assert.match(stderr, /1 of 2 files changed since `HEAD`/);
});

test('--changed-since exits with 2 and an explanation if it cannot compare', async (t) => {
  const cwd = repository(t, { 'a.ex': elapsedSource });
  git(cwd, 'checkout', '-q', '--orphan', 'other');
  git(cwd, 'commit', '-q', '-m', 'Apart');
  const lone = directory(t, { 'a.ex': elapsedSource });
  const wrong: readonly (readonly [string, readonly string[], RegExp])[] = [
    [cwd, ['--changed-since', 'nowhere'], /`--changed-since nowhere`: git cannot find this commit/],
    [cwd, ['--changed-since', 'main'], /no common ancestor/],
    [cwd, ['--changed-since', 'HEAD', path.join(lone, 'a.ex')], /is not in the repository of the working directory/],
    [lone, ['--changed-since', 'HEAD'], /the working directory is not in a git repository/],
    [cwd, ['--changed-since', 'HEAD', '--stdin-filename', 'a.ex', '-'], /cannot be combined with standard input/],
    [cwd, ['--changed-since'], /`--changed-since` needs a value/],
  ];
  for (const [at, args, message] of wrong) {
    const { status, stdout, stderr } = await netsplit(['check', ...args], { cwd: at });
    assert.deepEqual([status, stdout], [2, ''], args.join(' '));
    assert.match(stderr, message);
  }
});

test("--changed-since shows git's error for an unreadable repository", async (t) => {
  const cwd = repository(t, { 'a.ex': elapsedSource });
  write(cwd, { '.git/config': '[core' });
  assert.match((await netsplit(['check', '--changed-since', 'HEAD'], { cwd })).stderr, /git cannot read the repository: .*bad config line/);
});

test('--changed-since reports broadcasts that the old or the new version cannot handle during a deploy', async (t) => {
  const version = (tags: readonly string[], send = 'broadcast') => ({
    'mix.exs': 'defmodule Shop.MixProject do\n  use Mix.Project\n  def project, do: [app: :shop, deps: [{:libcluster, "~> 3.3"}]]\nend\n',
    'lib/stock.ex': `defmodule Stock do
${tags.map((tag) => `  def ${tag}(id), do: Phoenix.PubSub.${send}(Shop.PubSub, "stock", {:${tag}, id})`).join('\n')}
end`,
    'lib/shelf.ex': `defmodule Shelf do
  use GenServer
  def init(_), do: {:ok, Phoenix.PubSub.subscribe(Shop.PubSub, "stock")}
${tags.map((tag) => `  def handle_info({:${tag}, id}, _), do: {:noreply, id}`).join('\n')}
end`,
  });
  const cwd = repository(t, version(['added', 'moved']));
  const after = async (texts: Record<string, string>): Promise<string> => {
    write(cwd, texts);
    return (await netsplit(['check', '--changed-since', 'HEAD'], { cwd })).stdout;
  };
  assert.equal(await after(version(['moved', 'added'])), '');
  assert.match(
    await after(version(['added', 'moved', 'sold'])),
    /^lib\/shelf\.ex:4:7: warning.* old version of this process crashes on `\{:sold/,
  );
  assert.equal(await after(version(['added', 'moved', 'sold'], 'local_broadcast')), '');
  assert.match(await after(version(['added'])), /^lib\/shelf\.ex:4:7: warning.* old nodes still send `\{:moved/);
});
