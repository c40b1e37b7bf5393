// npm run bench:race [-- PROJECT [ARGUMENT…]]: the time of `netsplit race --from-tests` as a ratio to `mix test`, and its memory.
import assert from 'node:assert/strict';
import path from 'node:path';
import type { Environment } from '../../lab/nodes/child';
import { labEnv, mixExs, writeProject } from '../support/lab';
import { ectoDependency, ectoFiles, migration, psql } from '../support/lab-database';
import { startPostgres } from '../support/postgres';
import { timed, timedNetsplit } from './timed';

const limits = { recording: 2, whole: 20, megabytes: 400, timePerScenario: 1.5 };
const header = `| Project | Scenarios | mix test | Recording | Whole run | Per scenario | Peak memory |\n${'| --- '.repeat(7)}|`;

type Print = (line: string) => void;

async function measure(name: string, cwd: string, files: readonly string[], env: Environment, print: Print) {
  const race = (...more: string[]) => timedNetsplit(['race', '--from-tests', '--format', 'json', ...more, ...files], cwd, env);
  const mixTest = () => timed('mix', ['test', '--seed', '0', ...files], cwd, env);
  await mixTest();
  await race('--time-budget', '1ms');

  const plain = await mixTest();
  assert.match(plain.stdout, /Finished in/, plain.stderr);
  const { seconds, megabytes, stdout, stderr } = await race();
  assert.notEqual(stdout, '', stderr);
  const scenarios: readonly { readonly durationMs: number }[] = JSON.parse(stdout).scenarios;
  const msEach = scenarios.reduce((sum, { durationMs }) => sum + durationMs, 0) / scenarios.length;
  const recording = Number(/Recorded \d+ tests? in ([\d.]+) s/.exec(stderr)?.[1]) / plain.seconds;
  const whole = seconds / plain.seconds;
  const ratios = [recording, whole].map((ratio) => `${ratio.toFixed(1)}×`).join(' | ');
  print(
    `| ${name} | ${scenarios.length} | ${plain.seconds.toFixed(1)} s | ${ratios} | ${Math.round(msEach)} ms | ${Math.round(megabytes)} MB |`,
  );
  return { msEach, isWithinLimits: recording <= limits.recording && whole <= limits.whole && megabytes < limits.megabytes };
}

/** Runs the project's own `mix test` too, with its aliases and on its test database. */
async function measureProject(directory: string, testFiles: readonly string[], print: Print): Promise<boolean> {
  print(header);
  return (await measure(path.basename(path.resolve(directory)), directory, testFiles, process.env, print)).isWithinLimits;
}

const table = 'CREATE TABLE items (id serial PRIMARY KEY, stock int)';

/** Each context gives three scenarios and has nine tests, about the proportion of public Phoenix applications. One in ten has a race. */
function generatedProject(contexts: number): string {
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
  return writeProject({
    ...ectoFiles,
    ...Object.fromEntries(files.flat()),
    'mix.exs': mixExs('shop', { project: ectoDependency, application: 'mod: {Shop, []}' }),
    'config/config.exs':
      'import Config\nconfig :shop, ecto_repos: [Shop.Repo]\nconfig :shop, Shop.Repo, database: "shop_test", pool_size: 3',
    'lib/shop.ex': `defmodule Shop.Repo, do: use(Ecto.Repo, otp_app: :shop, adapter: Ecto.Adapters.Postgres)
      defmodule Shop, do: def(start(_, _), do: Supervisor.start_link([Shop.Repo], strategy: :one_for_one))`,
    'priv/repo/migrations/1_items.exs': migration('Items', table),
    'test/test_helper.exs': 'Ecto.Adapters.Postgres.ensure_all_started([], :temporary)\nExUnit.start()',
  });
}

/** Two generated projects, one four times the size of the other, on a scratch PostgreSQL with Debian's driver. */
async function measureGenerated(print: Print): Promise<boolean> {
  const postgres = await startPostgres();
  try {
    psql(postgres, 'postgres', 'CREATE DATABASE shop_test');
    psql(postgres, 'shop_test', table);
    const env = { ...labEnv, ...postgres.env };
    print(header);
    const small = await measure('10 contexts', generatedProject(10), [], env, print);
    const large = await measure('40 contexts', generatedProject(40), [], env, print);
    return small.isWithinLimits && large.isWithinLimits && large.msEach <= small.msEach * limits.timePerScenario;
  } finally {
    await postgres.stop();
  }
}

const [project, ...testFiles] = process.argv.slice(2);
process.exitCode = (await (project ? measureProject(project, testFiles, console.log) : measureGenerated(console.log))) ? 0 : 1;
