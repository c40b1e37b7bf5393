/** Database helpers for test/lab: the Ecto stub from test/sql as a Mix dependency, and queries to inspect PostgreSQL. */
import { execFileSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import path from 'node:path';
import { type Files, labEnv, mixExs } from './lab';
import { findPostgres, type Postgres } from './postgres';

/** Pass this as the `project` option of `mixExs`, in a project that includes `ectoFiles`. */
export const ectoDependency = 'deps: [{:ecto_sql, path: "deps/ecto_sql"}]';

/** The stubs of Ecto, Postgrex and DBConnection from test/sql/adapter, as a dependency. They use Debian's PostgreSQL driver. */
export const ectoFiles: Files = {
  'deps/ecto_sql/mix.exs': mixExs('ecto_sql', { project: 'elixirc_options: [no_warn_undefined: :all]' }),
  ...Object.fromEntries(
    ['migration', 'pool', 'postgrex', 'repo', 'types'].map((name) => [
      `deps/ecto_sql/lib/${name}.ex`,
      readFileSync(`test/sql/adapter/${name}.ex`, 'utf8'),
    ]),
  ),
};

/** A migration file that runs these statements. */
export function migration(module: string, ...statements: readonly string[]): string {
  return `defmodule ${module} do
  use Ecto.Migration
  def up do
${statements.map((sql) => `    execute(~S"""\n${sql}\n""")`).join('\n')}
  end
end
`;
}

/** Runs SQL as the superuser and returns a line for each row. */
export function psql(postgres: Postgres, database: string, sql: string): string {
  const program = path.join(findPostgres() ?? '', 'psql');
  const args = ['-XqAt', '-v', 'ON_ERROR_STOP=1', '-d', database, '-c', sql];
  return execFileSync(program, args, { env: { ...labEnv, ...postgres.env }, encoding: 'utf8' }).trim();
}

export function scratchDatabases(postgres: Postgres): readonly string[] {
  return psql(postgres, 'postgres', "SELECT datname FROM pg_database WHERE datname LIKE 'netsplit%' ORDER BY 1")
    .split('\n')
    .filter(Boolean);
}
