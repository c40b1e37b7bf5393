/** Generated migrations and modules against a real PostgreSQL. The cases are in `cases`; `adapter` stands in for Ecto and Postgrex. */
import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import test, { after } from 'node:test';
import { fillPlaceholders } from '../../design/code/names';
import { beamEnv } from '../elixir/beam';
import { elixirFiles, readSource } from '../elixir/sources';
import { startPostgres } from '../support/postgres';
import { subjects } from './subjects';

const generated = Object.entries(subjects).map(([name, recipe]) => {
  assert.ok(typeof recipe === 'object', `${name} has no recipe`);
  return { name, recipe, fill: (template: string) => fillPlaceholders(template, 'my_app', 'MyApp', name) };
});

const folder = mkdtempSync(path.join(tmpdir(), 'netsplit-sql-'));
after(() => rmSync(folder, { recursive: true, force: true }));

function writeRecipes(): void {
  for (const { name, recipe, fill } of generated) {
    const code = recipe.pieces.filter(([file]) => /^(lib|priv)\//.test(file));
    for (const [file, template] of [...code, ['children.exs', `[${(recipe.children ?? []).join(', ')}]`] as const]) {
      const target = path.join(folder, name, fill(file));
      mkdirSync(path.dirname(target), { recursive: true });
      writeFileSync(target, fill(template));
    }
  }
}

const withoutDocs = (template: string) => template.replace(/@(?:module|type)?doc (?:"""[\s\S]*?"""|".*")|^\s*#.*/gm, '');
const oneLine = (text: string) => text.replace(/\s+/g, ' ').trim();

/** Returns the SQL that PostgreSQL must log when a template runs: its statements up to the first interpolation, and its CREATE TABLEs. */
function statementsOf(template: string): readonly string[] {
  const code = withoutDocs(template);
  const strings = [...code.matchAll(/"""([\s\S]*?)"""|~s\|(.*?)\||"(.*?)"/g)].map((match) =>
    oneLine(match[1] ?? match[2] ?? match[3] ?? ''),
  );
  const statements = strings.filter((text) => /^(SELECT|INSERT|UPDATE|DELETE|WITH|ALTER|CREATE) /.test(text));
  const tables = [...code.matchAll(/create table\(:(\w+)/g)].map(([, table]) => `CREATE TABLE "${table}"`);
  return [...statements.map((text) => text.replace(/#\{.*/, '')), ...tables];
}

test('generated SQL on PostgreSQL', async (t) => {
  writeRecipes();
  const postgres = await startPostgres({
    log_statement: 'all',
    log_parameter_max_length: '0',
    log_min_error_statement: 'panic',
    client_min_messages: 'error',
  });
  const { error, output } = await new Promise<{ error: Error | null; output: string }>((resolve) => {
    const options = {
      cwd: folder,
      env: { ...beamEnv, ...postgres.env },
      timeout: 9 * 60_000,
      killSignal: 'SIGKILL' as const,
      maxBuffer: 2 ** 26,
    };
    execFile('elixir', [path.resolve('test/sql/run.exs')], options, (error, stdout, stderr) => resolve({ error, output: stdout + stderr }));
  });
  const log = oneLine(await postgres.stop());

  await t.test('every migration and module returns the right values, also to concurrent callers and while writes fail', () => {
    assert.ok(!error, output);
    t.diagnostic(/^.*\d+ (?:tests|passed).*$/m.exec(output)?.[0] ?? output);
  });

  await t.test('every SQL statement of every template was executed', () => {
    const templates = elixirFiles('design/code').flatMap((file) => (file.endsWith('.drill.exs') ? [] : readSource('design/code', file)));
    // The functions of `Ecto.Repo` itself run no query.
    const repoCall = /(?<!Ecto\.)\bRepo\.[a-z_]+[!?]?\(/;
    const withSql = templates.filter(({ text }) => statementsOf(text).length > 0 || repoCall.test(withoutDocs(text)));
    assert.ok(withSql.length > 0);
    for (const { path: file, text } of withSql) {
      const users = generated.filter(({ recipe }) => recipe.pieces.some(([, template]) => template === text));
      assert.ok(users.length > 0, `${file} uses the database: add its recipe to \`subjects\`, and a test to test/sql/cases`);
      assert.ok(statementsOf(text).length > 0, `${file} has no plain SQL, and the adapter runs nothing else`);
      for (const statement of statementsOf(text))
        assert.ok(
          users.some(({ fill }) => log.includes(fill(statement))),
          `No test runs this statement of ${file}: ${statement}`,
        );
    }
  });
});
