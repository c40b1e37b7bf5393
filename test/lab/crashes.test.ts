/** Crash and retry on real nodes and a real PostgreSQL: from the tests, from a saved race, from a race file and from the command line. */
import assert from 'node:assert/strict';
import { readdirSync } from 'node:fs';
import path from 'node:path';
import test, { after } from 'node:test';
import { mixExs, writeProject } from '../support/lab';
import { ectoDependency, ectoFiles, migration } from '../support/lab-database';
import { startPostgres } from '../support/postgres';
import { fixture, netsplit } from '../support/race';

const postgres = await startPostgres();
after(() => postgres.stop());

const shop = fixture('crashes.ex');
const root = writeProject({
  ...ectoFiles,
  'mix.exs': mixExs('shop', { project: ectoDependency, application: 'mod: {Shop.Application, []}' }),
  'config/config.exs': `import Config
    config :shop, ecto_repos: [Shop.Repo]
    for repo <- [Shop.Repo, Shop.Archive], do: config(:shop, repo, database: "shop_test", pool_size: 3)`,
  'lib/shop.ex': shop,
  'lib/repo.ex': `defmodule Shop.Account do
      defstruct [:id, :plan, __meta__: %{state: :loaded, prefix: nil}]
      def __schema__(:primary_key), do: [:id]
      def __schema__(:query_fields), do: [:id, :plan]
    end
    defmodule Shop.Archive, do: use(Ecto.Repo, otp_app: :shop, adapter: Ecto.Adapters.Postgres)
    defmodule Shop.Repo do
      use Ecto.Repo, otp_app: :shop, adapter: Ecto.Adapters.Postgres
      def get_by(Shop.Account, [id: id], _options \\\\ []) do
        List.first(for [plan] <- query!("SELECT plan FROM accounts WHERE id = $1", [id]).rows, do: %Shop.Account{id: id, plan: plan})
      end
      def get_by!(schema, key), do: get_by(schema, key)
      def account, do: get_by(Shop.Account, id: hd(hd(query!("INSERT INTO accounts DEFAULT VALUES RETURNING id").rows)))
    end
    defmodule Shop.Application do
      def start(_, _), do: Supervisor.start_link([Shop.Repo, Shop.Archive], strategy: :one_for_one)
    end`,
  'priv/repo/migrations/1_tables.exs': migration(
    'Tables',
    "CREATE TABLE accounts (id serial PRIMARY KEY, plan text DEFAULT 'free', balance int DEFAULT 10, token text)",
    'CREATE TABLE events (id serial PRIMARY KEY, key text UNIQUE)',
    'CREATE TABLE notes (id serial PRIMARY KEY, account int, n int)',
    'CREATE TABLE audit_logs (id serial PRIMARY KEY, account int)',
  ),
  'test/test_helper.exs': 'ExUnit.start()',
  'test/shop_test.exs': `defmodule ShopTest do
      use ExUnit.Case
      import Shop.Repo, only: [account: 0]
      test "subscribe", do: Shop.subscribe(account().id, "one")
      test "a repeated event", do: Shop.subscribe(0, "two")
      test "atomically", do: Shop.subscribe_atomically(account().id, "three")
      test "marking last", do: Shop.subscribe_marking_last(account().id, "four")
      test "refund", do: Shop.refund(account())
    end`,
});

interface ScenarioReport {
  readonly name: string;
  readonly status: string;
  readonly reason?: string;
  readonly crashes?: number;
  readonly notes: readonly string[];
  readonly failures: readonly { rule: string; severity: string; line: number; message: string; steps: readonly { label: string }[] }[];
}

async function race(expectedStatus: number, ...args: readonly string[]): Promise<readonly ScenarioReport[]> {
  const { status, stdout, stderr } = await netsplit(root, ['race', '--format', 'json', ...args], { env: postgres.env });
  assert.equal(status, expectedStatus, stderr + stdout);
  return JSON.parse(stdout).scenarios;
}

/** Formats a scenario's status and crash findings. Each finding is located by the `# name` marker on its source line. */
function verdictOf({ status, reason, failures }: ScenarioReport): string {
  const crashes = failures.filter(({ rule }) => rule === 'race-half-done' || rule === 'race-done-twice');
  const marked = crashes.map(({ severity, rule, line }) => `${severity} ${rule} at ${shop.split('\n')[line - 1]?.split(' # ')[1] ?? line}`);
  return [status, ...(reason ? [reason] : []), ...marked].join(', ');
}
const verdicts = (scenarios: readonly ScenarioReport[]) =>
  Object.fromEntries(scenarios.map((scenario) => [scenario.name, verdictOf(scenario)]));

const expectedVerdicts = {
  'Shop.close(account.id)': 'failed, error race-half-done at close',
  'Shop.transfer(account.id, other.id)': 'failed, error race-done-twice at transfer',
  'Shop.note(account.id)': 'passed',
  'Shop.rename(account.id)': 'info, info race-half-done at rename',
  'Shop.archive(account.id)': 'failed, error race-done-twice at archive',
  'Shop.archive_once(account.id)': 'passed',
  'Shop.subscribe_in_task(account.id, inspect(1))': 'failed, error race-half-done at subscribe',
  'Shop.subscribe_atomically(account.id, inspect(1))': 'passed',
  'Shop.refund(nil)':
    'inconclusive, Shop.refund/1 changes no row and has no effect, so there is nothing to crash. Use a setup in which it does its work.',
};

test('--from-tests finds and saves crash bugs, and a saved race passes once its writes are in one transaction', async (t) => {
  const found = (await race(1, '--from-tests', '--save')).filter(({ name }) => name.includes('crash'));
  assert.deepEqual(found.map((scenario) => `${scenario.name}: ${verdictOf(scenario)}`).sort(), [
    'Shop.refund/1 with a crash and a retry: failed, error race-done-twice at refund',
    'Shop.subscribe/2 with a crash and a retry: failed, error race-half-done at subscribe',
    'Shop.subscribe_marking_last/2 with a crash and a retry: passed',
  ]);
  assert.deepEqual(
    found.find(({ name }) => name.includes('refund'))?.failures[0]?.steps.map(({ label }) => label.replace(' (loads an argument)', '')),
    ['SELECT accounts', 'UPDATE accounts', 'the process dies', 'SELECT accounts', 'UPDATE accounts', 'UPDATE accounts'],
  );
  const saved = readdirSync(path.join(root, 'test/netsplit')).filter((name) => name.includes('_crash'));
  assert.deepEqual(saved, ['shop_refund_crash.race.exs', 'shop_subscribe_crash.race.exs']);

  const setup = 'setup [account, other] = [Shop.Repo.account(), Shop.Repo.account()]';
  const races = Object.keys(expectedVerdicts).map((call) => `race "${call}" do\n${setup}\ncrash ${call}\nend\n`);
  const ignoring = `race "ignored" do\n${setup}\ncrash Shop.close(account.id)\nignore ["notes"]\nnodes 1\nend\n`;
  const raced = (name: string, more: string) =>
    `race "${name}" do\n${setup}\na Shop.subscribe(account.id, "one")\nnodes 2\naccept :raises, "a unique index"\n${more}end\n`;
  writeProject(
    {
      'old.race.exs': raced('version 1', ''),
      'new.race.exs': `version 2\n${raced('version 2', '')}${raced('turned off', 'crashes false\n')}`,
    },
    root,
  );
  const fixed = shop
    .replace('def refund(%Account{plan: "free", id: id}) do', '$& Repo.transaction(fn ->')
    .replace(`'refunded' WHERE id = $1", [id])`, (line) => `${line} end)`);
  writeProject({ 'lib/shop.ex': fixed, 'written.race.exs': `version 2\n${races.join('')}${ignoring}` }, root);
  t.after(() => writeProject({ 'lib/shop.ex': shop }, root));
  const files = await netsplit(
    root,
    ['race', '--format', 'json', 'written.race.exs', 'old.race.exs', 'new.race.exs', ...saved.map((name) => `test/netsplit/${name}`)],
    {
      env: postgres.env,
    },
  );
  const scenarios: readonly ScenarioReport[] = JSON.parse(files.stdout).scenarios;
  assert.deepEqual(verdicts(scenarios), {
    ...expectedVerdicts,
    ignored: 'passed',
    'version 1': 'passed',
    'version 2': 'failed, error race-half-done at subscribe',
    'turned off': 'passed',
    'Shop.refund/1 with a crash and a retry': 'passed',
    'Shop.subscribe/2 with a crash and a retry': 'failed, error race-half-done at subscribe',
  });
  const [loop, , repeatable] = scenarios;
  assert.deepEqual([loop?.crashes, loop?.notes.length], [4, 1]);
  assert.match(repeatable?.notes.join() ?? '', /Not compared after a crash: .*: accounts and notes\./);
});

test('both --call expressions are crash-tested, and structs from --setup are reloaded', async () => {
  const calls = ['--call', 'Shop.subscribe(other.id, "one")', '--call', 'Shop.refund(account)'];
  const scenarios = await race(1, '--offline', '--setup', '[account, other] = [Shop.Repo.account(), Shop.Repo.account()]', ...calls);
  assert.deepEqual(scenarios.map(verdictOf), ['failed, error race-half-done at subscribe, error race-done-twice at refund']);
});
