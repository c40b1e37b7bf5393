/** The fence around the real Exqlite, in a project with or without a Repo. */
import assert from 'node:assert/strict';
import { readdirSync, readFileSync, statSync, symlinkSync } from 'node:fs';
import path from 'node:path';
import test from 'node:test';
import { mixExs, openTestLab, temporaryDirectory, writeProject } from '../support/lab';
import { netsplit } from '../support/race';
import { compiledLibraries } from './namespaces/release';
import { hexEnv } from './project';

function onlyExqlite(): string {
  const [all, libraries] = [compiledLibraries(), temporaryDirectory()];
  for (const name of ['exqlite', 'db_connection', 'telemetry']) symlinkSync(path.join(all, name), path.join(libraries, name));
  return libraries;
}

test("Exqlite writes to the copy of a project's file, and to an outside file only if that is allowed", async () => {
  const outside = writeProject({ 'notes.db': '' });
  const root = writeProject({ 'own.db': '', 'mix.exs': mixExs('notes').replace(':logger', ':exqlite') });
  const source = `defmodule Notes do
  def write(name) do
    with {:ok, db} <- Exqlite.Sqlite3.open(name), do: Exqlite.Sqlite3.execute(db, "CREATE TABLE IF NOT EXISTS notes (text)")
  end

  def own do
    {:ok, _} = Exqlite.Sqlite3.open("${outside}/notes.db", mode: :readonly)
    for name <- [":memory:", "own.db", "${root}/own.db", "file:${root}/own.db?cache=private"], do: :ok = write(name)
  end

  def outside, do: write("${outside}/notes.db")
end
`;
  writeProject({ 'lib/notes.ex': source }, root);
  const env = { ...hexEnv, ERL_LIBS: onlyExqlite() };
  const race = (call: string, ...flags: string[]) =>
    netsplit(root, ['race', '--call', call, '--nodes', '1', '--no-crashes', ...flags], { env });
  const sizes = () => [path.join(root, 'own.db'), path.join(outside, 'notes.db')].map((file) => statSync(file).size > 0);

  const own = await race('Notes.own()');
  assert.match(own.stdout, /the two calls share no state/, own.stderr);
  assert.doesNotMatch(own.stdout + own.stderr, /MatchError|--allow-write/);
  assert.deepEqual(sizes(), [false, false]);
  const blocked = await race('Notes.outside()');
  assert.ok((blocked.stdout + blocked.stderr).includes(`--allow-write ${outside}`), blocked.stdout + blocked.stderr);
  assert.deepEqual(sizes(), [false, false]);
  await race('Notes.outside()', '--allow-write', outside);
  assert.deepEqual(sizes(), [false, true]);
});

for (const more of [[], ['ecto_sqlite3']])
  test(`a test and its peer node cannot write an outside SQLite file, ${more.length > 0 ? 'with' : 'without'} Ecto's adapter`, async (t) => {
    const file = path.join(writeProject({ 'notes.db': '' }), 'notes.db');
    const root = writeProject({
      'mix.exs': mixExs('notes').replace(':logger', [...more, 'exqlite'].map((name) => `:${name}`).join(', ')),
      'lib/notes.ex': `defmodule Notes do
  def write, do: with({:ok, db} <- Exqlite.Sqlite3.open("${file}"), do: Exqlite.Sqlite3.execute(db, "CREATE TABLE notes (text)"))
end`,
      'test/test_helper.exs': 'ExUnit.start()',
      'test/notes_test.exs': `defmodule NotesTest do
  use ExUnit.Case
  test "here", do: assert(Notes.write() == {:error, :database_open_failed})

  test "on a peer" do
    {:ok, peer, _} = :peer.start_link(%{connection: :standard_io})
    :peer.call(peer, :code, :add_paths, [:code.get_path()])
    assert :peer.call(peer, Notes, :write, []) == {:error, :database_open_failed}
  end
end`,
    });
    const libraries = more.length > 0 ? compiledLibraries() : onlyExqlite();
    const lab = await openTestLab(root, { env: { ...hexEnv, ERL_LIBS: libraries } });
    t.after(() => lab.close());
    const { status, output } = await lab.mixTest({ args: [] });
    assert.deepEqual([status, statSync(file).size], [0, 0], output);
  });

const withRepo = {
  'lib/repo.ex': 'defmodule Notes.Repo, do: use(Ecto.Repo, otp_app: :notes, adapter: Ecto.Adapters.SQLite3)',
  'config/config.exs':
    'import Config\nconfig :notes, ecto_repos: [Notes.Repo]\nconfig :notes, Notes.Repo, database: "notes.db", pool_size: 1',
};

for (const hasRepo of [false, true])
  test(`ATTACH and VACUUM INTO write only where File may, ${hasRepo ? 'with' : 'without'} a Repo`, async (t) => {
    const [outside, allowed] = [writeProject({ 'notes.db': '' }), temporaryDirectory()];
    const root = writeProject({
      'mix.exs': mixExs('notes').replace(':logger', hasRepo ? ':ecto_sqlite3' : ':exqlite'),
      'own.db': '',
      'test/test_helper.exs': 'ExUnit.start()',
      'test/statements_test.exs': readFileSync('test/hex/sqlite-statements.exs', 'utf8'),
      ...(hasRepo && withRepo),
    });
    // The lab would point a variable with just one path at the copy.
    const env = { ...hexEnv, ERL_LIBS: hasRepo ? compiledLibraries() : onlyExqlite(), FOLDERS: [root, outside, allowed].join(':') };
    const lab = await openTestLab(root, { env, allowWrites: [allowed] });
    t.after(() => lab.close());
    const { status, output } = await lab.mixTest({ args: hasRepo ? [] : ['--exclude', 'repo'] });
    assert.equal(status, 0, output);
    const written = (folder: string) =>
      readdirSync(folder).filter((name) => name.endsWith('.db') && statSync(path.join(folder, name)).size > 0);
    assert.deepEqual([root, outside, allowed].map(written), [[], [], ['backup.db']]);
    assert.deepEqual(readdirSync(outside), ['notes.db']);
    assert.ok(lab.notices.join().includes(`--allow-write ${outside}`), lab.notices.join());
  });

test('config/runtime.exs cannot write an outside SQLite file, on a node or in mix test', async (t) => {
  const file = path.join(writeProject({ 'notes.db': '' }), 'notes.db');
  const root = writeProject({
    'mix.exs': mixExs('notes').replace(':logger', ':exqlite'),
    'config/runtime.exs': `import Config
{:ok, _} = Exqlite.Sqlite3.open("${file}", mode: :readonly)
with {:ok, db} <- Exqlite.Sqlite3.open("${file}"), do: Exqlite.Sqlite3.execute(db, "CREATE TABLE notes (text)")`,
    'test/test_helper.exs': 'ExUnit.start()',
    'test/notes_test.exs': 'defmodule NotesTest do\n  use ExUnit.Case\n  test "runs", do: :ok\nend',
  });
  const lab = await openTestLab(root, { env: { ...hexEnv, ERL_LIBS: onlyExqlite() } });
  t.after(() => lab.close());
  await lab.boot(1);
  const { status, output } = await lab.mixTest({ args: [] });
  assert.deepEqual([status, statSync(file).size], [0, 0], output);
});
