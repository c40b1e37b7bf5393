import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { chmodSync, lstatSync, readdirSync, readFileSync, statSync, symlinkSync } from 'node:fs';
import path from 'node:path';
import test from 'node:test';
import { check } from '../../cli/src/commands/check';
import { writeFixed } from '../../cli/src/files/write-fixed';
import {
  cleanSource,
  directory,
  fixableSource,
  fixedSource,
  fixture,
  git,
  inProcess,
  mix,
  netsplit,
  read,
  repository,
  write,
} from './netsplit';
import { nobody } from './unprivileged';

/** A finding whose fix is unsafe, and one whose fix is safe. */
const safeAndUnsafeSource = `# netsplit:disable-next-line clock-wall-elapsed -- mistyped
${fixableSource}`;

test('--fix applies safe fixes and reports what remains', async (t) => {
  const cwd = directory(t, { 'a.ex': safeAndUnsafeSource, 'clean.ex': cleanSource });
  const { status, stdout, stderr } = await netsplit(['check', '--fix'], { cwd });
  assert.equal(status, 0);
  assert.match(stdout, /^a\.ex:1:12: info\[unused-suppression\] [^\n]*\n$/);
  assert.match(stderr, /^netsplit: fixed 1 finding in 1 file\.$/m);
  assert.equal(read(cwd, 'a.ex'), safeAndUnsafeSource.replace(fixableSource, fixedSource));
  const again = await netsplit(['check', '--fix'], { cwd });
  assert.doesNotMatch(again.stderr, /fixed/);
  assert.match(again.stderr, /^netsplit: no safe fix to apply, so no file was changed\.$/m);
  assert.doesNotMatch(stderr, /fix to apply/);
  assert.equal((await netsplit(['check', '--fix'], { cwd: directory(t, { 'a.ex': fixableSource }) })).status, 0);
});

test('--unsafe-fixes applies safe and unsafe fixes repeatedly, until nothing changes', async (t) => {
  // Once its spelling is fixed, the directive suppresses nothing, and so is removed.
  const cwd = directory(t, { 'a.ex': safeAndUnsafeSource });
  const { stderr } = await netsplit(['check', '--fix', '--unsafe-fixes'], { cwd });
  assert.equal(read(cwd, 'a.ex'), fixedSource);
  assert.match(stderr, /^netsplit: fixed \d+ findings in 1 file\.$/m);
  assert.equal((await netsplit(['check', '--fix', '--unsafe-fixes'], { cwd })).status, 0);
});

test('fixes keep the byte order mark, line ends, mode and links', async (t) => {
  const cwd = directory(t, {
    'bom.ex': `\uFEFF${fixableSource}`,
    'crlf.ex': fixableSource.replaceAll('\n', '\r\n'),
    'run.ex': `#!/usr/bin/env elixir\n${fixableSource}`,
    'real/a.ex': fixableSource,
  });
  chmodSync(path.join(cwd, 'run.ex'), 0o750);
  const { mode } = statSync(path.join(cwd, 'run.ex'));
  symlinkSync('real/a.ex', path.join(cwd, 'link.ex'));
  const { status } = await netsplit(['check', '--fix'], { cwd });
  assert.equal(status, 0);
  assert.equal(read(cwd, 'bom.ex'), `\uFEFF${fixedSource}`);
  assert.equal(read(cwd, 'crlf.ex'), fixedSource.replaceAll('\n', '\r\n'));
  assert.equal(read(cwd, 'run.ex'), `#!/usr/bin/env elixir\n${fixedSource}`);
  assert.equal(statSync(path.join(cwd, 'run.ex')).mode, mode);
  assert.equal(read(cwd, 'real/a.ex'), fixedSource);
  write(cwd, { 'real/a.ex': fixableSource });
  assert.equal((await netsplit(['check', '--fix', 'link.ex'], { cwd })).status, 0);
  assert.ok(lstatSync(path.join(cwd, 'link.ex')).isSymbolicLink());
  assert.equal(read(cwd, 'real/a.ex'), fixedSource);
  assert.deepEqual(readdirSync(cwd).sort(), ['.git', 'bom.ex', 'crlf.ex', 'link.ex', 'real', 'run.ex']);
});

test('--fix reports an unwritable file with status 2, and fixes the others', async (t) => {
  const cwd = directory(t, { 'a.ex': fixableSource, 'b.ex': fixableSource });
  chmodSync(cwd, 0o777);
  chmodSync(path.join(cwd, 'a.ex'), 0o444);
  chmodSync(path.join(cwd, 'b.ex'), 0o666);
  const { status, stdout, stderr } = await netsplit(['check', '--fix'], { cwd, ...nobody });
  assert.equal(status, 2);
  assert.match(stdout, /^a\.ex:3:38: info\[unused-suppression\][^\n]*\n$/);
  assert.match(stderr, /^netsplit: 1 info in 2 files\.$/m);
  assert.match(stderr, /^netsplit: a\.ex: cannot be written: permission denied; not fixed$/m);
  assert.equal(read(cwd, 'a.ex'), fixableSource);
  assert.equal(read(cwd, 'b.ex'), fixedSource);
});

test('writeFixed does not overwrite a file that changed after linting', (t) => {
  const changed = `# Somebody else was here.\n${fixableSource}`;
  const cwd = directory(t, { 'a.ex': changed });
  assert.throws(() => writeFixed(path.join(cwd, 'a.ex'), fixableSource, fixedSource, cwd), /has changed since it was linted; not fixed/);
  assert.equal(read(cwd, 'a.ex'), changed);
});

test('--diff shows what --fix would change, as a patch that applies, and writes nothing', async (t) => {
  const cwd = fixture(t, 'shop');
  write(cwd, {
    'lib/bom.ex': `\uFEFF${fixableSource}`,
    'lib/crlf-ß.ex': fixableSource.replaceAll('\n', '\r\n'),
    'lib/no end.ex': fixableSource.trimEnd(),
  });
  const before = contents(cwd);
  const { status, stdout, stderr } = await netsplit(['check', '--diff'], { cwd });
  assert.equal(status, 1);
  assert.deepEqual(contents(cwd), before);
  assert.match(stdout, /^--- a\/lib\/bom\.ex\n\+\+\+ b\/lib\/bom\.ex\n@@ /);
  assert.match(stderr, /netsplit: 1 error, 2 warnings, 4 info in 8 files/);

  const applied = directory(t, before);
  execFileSync('git', ['apply', '-'], { cwd: applied, input: stdout });
  await netsplit(['check', '--fix'], { cwd });
  assert.deepEqual(contents(applied), contents(cwd));
  assert.notDeepEqual(contents(cwd), before);
  assert.equal((await netsplit(['check', '--diff'], { cwd })).stdout, '');
});

test('--diff --unsafe-fixes shows unsafe fixes too', async (t) => {
  const cwd = directory(t, { 'a.ex': safeAndUnsafeSource });
  assert.doesNotMatch((await netsplit(['check', '--diff'], { cwd })).stdout, /^-#/m);
  const { stdout } = await netsplit(['check', '--diff', '--unsafe-fixes'], { cwd });
  // Once its spelling is fixed, the directive suppresses nothing, and so is removed.
  assert.match(stdout, /^-# netsplit:disable-next-line clock-wall-elapsed -- mistyped$/m);
  assert.equal(read(cwd, 'a.ex'), safeAndUnsafeSource);
});

test('--diff works for standard input', async (t) => {
  const { status, stdout } = await netsplit(['check', '--diff', '--stdin-filename', 'lib/a.ex', '-'], {
    cwd: directory(t, {}),
    input: fixableSource,
  });
  assert.equal(status, 0);
  assert.match(stdout, /^--- a\/lib\/a\.ex$/m);
  assert.match(stdout, /^\+ {4}# netsplit:disable-for-next-line drill-state-on-one-node -- a cache$/m);
});

/** Returns the text of every file under `root` by path, except in `.git`. */
function contents(root: string): Readonly<Record<string, string>> {
  const files = readdirSync(root, { recursive: true, withFileTypes: true }).filter((entry) => entry.isFile());
  return Object.fromEntries(
    files
      .map((entry) => path.relative(root, path.join(entry.parentPath, entry.name)))
      .filter((file) => !file.startsWith('.git/'))
      .sort()
      .map((file) => [file, readFileSync(path.join(root, file), 'utf8')]),
  );
}

test('--fix and --diff say when they leave out unsafe fixes', async (t) => {
  const cwd = directory(t, { 'a.ex': safeAndUnsafeSource });
  const run = (...args: string[]) => inProcess(check, args, cwd);
  assert.doesNotMatch((await run('--diff', '--unsafe-fixes')).stderr, /need review/);
  for (const flag of ['--diff', '--fix'])
    assert.match((await run(flag)).stderr, /^`--unsafe-fixes` includes the fixes that need review, for 1 finding\.$/m);
});

test('--fix follows the line length in .formatter.exs', async (t) => {
  const tally = `defmodule Shop.Tally do
  def start, do: :ets.new(:votes, [:public, :named_table])

  def vote(the_key_of_this_option) do
    [{_, n}] = :ets.lookup(:votes, the_key_of_this_option)
    :ets.insert(:votes, {the_key_of_this_option, n + 1})
    :ok
  end
end
`;
  const cwd = directory(t, { 'mix.exs': mix, '.formatter.exs': '[line_length: 60]\n', 'lib/tally.ex': tally });
  await netsplit(['check', '--fix', '--unsafe-fixes'], { cwd });
  assert.match(read(cwd, 'lib/tally.ex'), /:ets\.update_counter\(\n {6}:votes,\n/);
});

test('--fix keeps a suppression while another file does not parse, and one for an unknown rule', async (t) => {
  const [unused, unknown] = [fixableSource, fixableSource.replace('clock-wall-elapsed', 'rule-of-a-newer-release')];
  const cwd = directory(t, { 'mix.exs': mix, 'lib/a.ex': unused, 'lib/b.ex': unknown });
  for (const [other, expected] of [
    ['defmodule C do\n  @doc """\nend\n', unused],
    ['defmodule C do\n  def c, do: [1 +]\nend\n', unused],
    ['defmodule C do\nend\n', fixedSource],
  ] as const) {
    write(cwd, { 'lib/c.ex': other });
    await netsplit(['check', '--fix', 'lib/a.ex', 'lib/b.ex'], { cwd });
    assert.deepEqual([read(cwd, 'lib/a.ex'), read(cwd, 'lib/b.ex')], [expected, unknown], other);
  }
});

test('--fix keeps a comment whose line counts for a disable-for-lines above it', async (t) => {
  const text = `defmodule Shelf do
  def run(node) do
    # netsplit:disable-for-lines:2 rpc-infinite-timeout -- a batch job
    # netsplit:disable-for-next-line clock-wall-elapsed -- agreed
    :erpc.call(node, Stock, :recount, [])
    :erpc.call(node, Stock, :count, [])
  end
end
`;
  const cwd = directory(t, { 'mix.exs': mix, 'lib/a.ex': text });
  const { stdout } = await netsplit(['check', '--strict', '--fix'], { cwd });
  assert.match(stdout, /^lib\/a\.ex:6:\d+: \w+\[rpc-infinite-timeout\]/m);
  assert.equal(read(cwd, 'lib/a.ex'), text);
});

test('--fix skips a nested worktree unless it is named or is the working directory, and enters a submodule', async (t) => {
  const files = { 'mix.exs': mix, 'lib/a.ex': fixableSource };
  const cwd = repository(t, files);
  git(cwd, '-c', 'protocol.file.allow=always', 'submodule', 'add', '-q', repository(t, files), 'worktrees/library');
  const trees = ['.trees/other', '.trees/named', '.trees/current'];
  for (const tree of trees) git(cwd, 'worktree', 'add', '-q', tree);
  const fixed = () => ['.', 'worktrees/library', ...trees].filter((folder) => read(cwd, `${folder}/lib/a.ex`) === fixedSource);
  await netsplit(['check', '--fix'], { cwd });
  assert.deepEqual(fixed(), ['.', 'worktrees/library']);
  await netsplit(['check', '--fix', '.', '.trees/named'], { cwd });
  await netsplit(['check', '--fix'], { cwd: path.join(cwd, '.trees/current') });
  assert.deepEqual(fixed(), ['.', 'worktrees/library', '.trees/named', '.trees/current']);
});
