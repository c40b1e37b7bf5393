/** Runs the README's three commands on what `phx.new` and `phx.gen.auth` generate, plus one lost update. */
import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { appendFileSync, cpSync, existsSync, readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import test, { after, describe } from 'node:test';
import { labEnv, temporaryDirectory } from '../support/lab';
import { startPostgres } from '../support/postgres';
import { netsplit } from '../support/race';
import { copyLayers, hexEnv } from './project';

interface Report {
  readonly findings: readonly { severity: string; path: string }[];
}

const postgres = await startPostgres();
after(() => postgres.stop());
const env = { ...labEnv, ...hexEnv, ...postgres.env, MIX_ENV: 'test' };

function assertSucceeds(command: string, cwd: string, env: NodeJS.ProcessEnv): string {
  const { status, stdout, stderr } = spawnSync('sh', ['-c', command], { cwd, env, encoding: 'utf8', maxBuffer: 2 ** 28 });
  assert.equal(status, 0, stdout + stderr);
  return stdout;
}

function generateProject(): string {
  const parent = temporaryDirectory();
  const root = path.join(parent, 'shop');
  const generate = 'mix phx.new shop --no-assets --no-dashboard --no-install --no-version-check';
  if (process.env.NETSPLIT_PHX_NEW) assertSucceeds(`elixir -pa "$NETSPLIT_PHX_NEW" -S ${generate}`, parent, env);
  else {
    // A copy of the archives has Hex, and keeps the generator out of the user's.
    const MIX_ARCHIVES = temporaryDirectory();
    cpSync(assertSucceeds(`elixir -e 'Mix.start(); IO.write(Mix.path_for(:archives))'`, parent, env), MIX_ARCHIVES, { recursive: true });
    assertSucceeds(`mix archive.install hex phx_new --force && ${generate}`, parent, { ...env, MIX_ARCHIVES });
  }
  // Without assets, the generator asks whether to continue.
  assertSucceeds('mix deps.get --only test && echo y | mix phx.gen.auth Accounts User users --hashing-lib pbkdf2 --no-live', root, env);
  assert.ok(existsSync(path.join(root, 'lib/shop/accounts/user_notifier.ex')));
  appendFileSync(
    path.join(root, 'config/test.exs'),
    '\nconfig :shop, Shop.Repo, password: System.fetch_env!("PGPASSWORD"), port: String.to_integer(System.fetch_env!("PGPORT")), pool_size: 4\n',
  );
  copyLayers(['phx-new'], root);
  const router = path.join(root, 'lib/shop_web/router.ex');
  writeFileSync(router, readFileSync(router, 'utf8').replace(/^ +get "\/", .*/m, '$&\n    post "/bins/:id", BinController, :restock'));
  assertSucceeds('mix deps.get --only test && mix compile', root, env);
  return root;
}

const generated = generateProject();

describe('on a generated Phoenix application', { concurrency: true }, () => {
  for (const flags of [[], ['--offline']])
    test(`a lost update is found and fixed, and the drill runs ${flags.length > 0 ? 'with' : 'without'} --offline`, async () => {
      const root = temporaryDirectory();
      cpSync(generated, root, { recursive: true, preserveTimestamps: true, verbatimSymlinks: true });
      const run = async (command: string) => {
        assert.ok(readFileSync('README.md', 'utf8').includes(`mix netsplit ${command} `), command);
        const file = path.join(temporaryDirectory(), 'report.json');
        const { status, stdout, stderr } = await netsplit(root, [...command.split(' '), ...flags, '--output-file', `json:${file}`], {
          env,
        });
        const text = stdout + stderr;
        assert.ok(status === 0 || status === 1, text);
        const report: Report = JSON.parse(readFileSync(file, 'utf8'));
        return { ...report, status, text };
      };
      const bins = 'lib/shop/bins.ex';

      const found = await run('race --from-tests --save --time-budget 3m');
      const pathsWith = (level: string) => new Set(found.findings.flatMap(({ severity, path }) => (severity === level ? path : [])));
      assert.deepEqual([...pathsWith('error')], [bins], found.text);
      assert.ok(pathsWith('info').has('lib/shop/accounts.ex'), found.text);

      const fixed = await run('race --fix');
      assert.match(readFileSync(path.join(root, bins), 'utf8'), /FOR (?:NO KEY )?UPDATE/, fixed.text);

      const drilled = await run('drill --from-tests');
      assert.equal(drilled.status, 0, drilled.text);
    });
});
