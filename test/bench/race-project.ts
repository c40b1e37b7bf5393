// The projects of `npm run bench -- race`, and the change that it makes to them.
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { cpSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { mixExs, writeProject } from '../support/lab';
import { ectoDependency, ectoFiles, migration } from '../support/lab-database';

export const table = 'CREATE TABLE items (id serial PRIMARY KEY, stock int)';

/**
 * A planted bug that `--fix` repairs with a transaction, because the Ecto stub has no schemas for other fixes. Its path makes it the first
 * finding.
 */
const missingTransactionFiles = {
  'lib/batches.ex': `defmodule Batches do
  def move(id) do
    case Shop.Repo.query!("UPDATE items SET stock = 0 WHERE id = $1 AND stock = 1 RETURNING id", [id]).rows do
      [] ->
        {:error, :empty}

      _ ->
        Shop.Repo.query!("INSERT INTO items (stock) VALUES (1)", [])
        {:ok, id}
    end
  end
end
`,
  'test/batches_test.exs': `defmodule BatchesTest do
    use ExUnit.Case
    test "move", do: assert({:ok, _} = Batches.move(Context0.add()))
  end`,
};

/** Each context gives three scenarios and has nine tests, about the proportion of public Phoenix applications. One in ten has a race. */
export function generatedProject(contexts: number): string {
  const files = Array.from({ length: contexts }, (_, n) => [
    [
      `lib/context${n}.ex`,
      `defmodule Context${n} do
        def add, do: one("INSERT INTO items (stock) VALUES (1) RETURNING id", [])
        def stock(id), do: one("SELECT stock FROM items WHERE id = $1 ${n % 10 === 0 ? '' : 'FOR UPDATE'}", [id])
        def sell(id), do: Shop.Repo.transaction(fn -> set(id, stock(id) - 1) end)
        def restock(id), do: one("UPDATE items SET stock = stock + 1 WHERE id = $1 RETURNING id", [id])
        defp set(id, stock), do: one("UPDATE items SET stock = $2 WHERE id = $1 RETURNING id", [id, stock])
        defp one(sql, values), do: hd(hd(Shop.Repo.query!(sql, values).rows))
      end`,
    ],
    [
      `test/context${n}_test.exs`,
      `defmodule Context${n}Test do
        use ExUnit.Case
        setup do: (Shop.Repo.query!("DELETE FROM items"); [id: Context${n}.add()])
        for i <- 1..3, f <- [:stock, :sell, :restock], do: test("#{f} #{i}", %{id: id}, do: assert(Context${n}.unquote(f)(id)))
      end`,
    ],
  ]);
  return shopProject({ ...Object.fromEntries(files.flat()), ...missingTransactionFiles });
}

/** A project whose start takes `startMs`. Each of its saved races fails, and needs an edit of its own. */
export function slowProject(races: number, startMs: number): string {
  const insert = 'hd(hd(Shop.Repo.query!("INSERT INTO items (stock) VALUES (1) RETURNING id", []).rows))';
  const templates = Object.entries({
    ...missingTransactionFiles,
    'test/netsplit/batches.race.exs': `version 2\nrace "Batches" do\nsetup id = ${insert}\ncrash Batches.move(id)\nend\n`,
  });
  const files = Array.from({ length: races }, (_, n) =>
    templates.map(([file, text]) => [
      file.replace('batches', `batches${n}`),
      text.replaceAll('Batches', `Batches${n}`).replace('Context0.add()', insert),
    ]),
  );
  return shopProject(Object.fromEntries(files.flat()), startMs);
}

function shopProject(files: Readonly<Record<string, string>>, startMs = 0): string {
  return writeProject({
    ...ectoFiles,
    ...files,
    'mix.exs': mixExs('shop', { project: ectoDependency, application: 'mod: {Shop, []}' }),
    'config/config.exs':
      'import Config\nconfig :shop, ecto_repos: [Shop.Repo]\nconfig :shop, Shop.Repo, database: "shop_test", pool_size: 3',
    'lib/shop.ex': `defmodule Shop.Repo do
        use Ecto.Repo, otp_app: :shop, adapter: Ecto.Adapters.Postgres
      end
      defmodule Shop do
        def start(_, _) do
          Process.sleep(${startMs})
          Supervisor.start_link([Shop.Repo], strategy: :one_for_one)
        end
      end`,
    'priv/repo/migrations/1_items.exs': migration('Items', table),
    'test/test_helper.exs': 'Ecto.Adapters.Postgres.ensure_all_started([], :temporary)\nExUnit.start()',
  });
}

const git = (cwd: string, ...args: readonly string[]) =>
  execFileSync('git', ['-c', 'user.name=Bench', '-c', 'user.email=bench@example.com', '-c', 'commit.gpgsign=false', ...args], {
    cwd,
    encoding: 'utf8',
    maxBuffer: 1e8,
  });

/** Makes the project a repository with one commit. */
export function initRepository(root: string): string {
  git(root, 'init', '--quiet');
  git(root, 'add', '--all', '--', '.');
  git(root, 'commit', '--quiet', '--no-verify', '--message', 'Before the change');
  return root;
}

/** Copies a project, including `deps` and `_build`, into a new Git repository. */
export function copyProject(directory: string, copy: string): void {
  rmSync(copy, { recursive: true, force: true });
  // These manifests have absolute paths, through which Mix would delete the original's modules.
  const filter = (file: string) => path.relative(directory, file) !== '.git' && !file.endsWith('/.mix/compile.erlang');
  cpSync(directory, copy, { recursive: true, preserveTimestamps: true, verbatimSymlinks: true, filter });
  initRepository(copy);
}

/** Returns the path of the median-sized module among those that write to the database. */
function medianWritingModule(root: string): string {
  const files = git(root, 'ls-files', '--', 'lib/*.ex', 'apps/*/lib/*.ex').split('\n').filter(Boolean);
  const contexts = files
    .map((file) => ({ file, text: readFileSync(path.join(root, file), 'utf8') }))
    .filter(
      ({ file, text }) =>
        !/_web\/|release|mix\/tasks/.test(file) && /Repo\.(?:insert|update|delete|transact)|use Ash\.Resource,/.test(text),
    )
    .sort((a, b) => a.text.length - b.text.length);
  const context = contexts[Math.floor(contexts.length / 2)];
  assert.ok(context, 'No module writes through a Repo. Name one with --change FILE.');
  return context.file;
}

/**
 * Simulates a code change by inserting a no-op statement. With `FILE:LINE` it goes into the enclosing function; otherwise into the module
 * body, which marks all its functions as changed.
 */
export function insertNoOp(root: string, named: string | undefined): string {
  const [file = '', line] = (named ?? medianWritingModule(root)).split(':');
  const lines = git(root, 'show', `HEAD:${file}`).split('\n');
  const opens = (keyword: RegExp) => (text: string) => keyword.test(text.trimStart()) && text.endsWith(' do');
  const at =
    line === undefined
      ? lines.findIndex(opens(/^defmodule /))
      : lines
          .slice(0, Number(line))
          .map(opens(/^defp? /))
          .lastIndexOf(true);
  assert.ok(at >= 0, `${file} has no \`${line === undefined ? 'defmodule' : 'def'} … do\` there.`);
  lines.splice(at + 1, 0, '_ = :changed');
  const text = lines.join('\n');
  // Writing the same text again would make the build stale.
  if (readFileSync(path.join(root, file), 'utf8') !== text) {
    git(root, 'checkout', '--quiet', '--', '.');
    writeFileSync(path.join(root, file), text);
  }
  return line === undefined ? file : `${file}:${line}`;
}
