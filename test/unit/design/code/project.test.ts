/** Tests code generation in projects that already have part of the setup, or lack its prerequisites. */

import assert from 'node:assert/strict';
import test from 'node:test';
import { withMaskedLiterals } from '../../../../core/elixir/tokens';
import type { ChildList } from '../../../../core/project/additions/child-list';
import { childListOf } from '../../../../core/project/additions/child-list';
import { applyEdits, type TextEdit } from '../../../../core/text/positions';
import { withProposals } from '../../../../design/code/changes';
import { codeForDecision, codeForOption } from '../../../../design/code/code';
import { variablesOf } from '../../../../design/code/deployment/existing';
import { camelCase, snakeCase } from '../../../../design/code/names';
import { recipes } from '../../../../design/code/recipes';
import { insertChildren, insertChildrenBeforeServer } from '../../../../design/code/supervision';
import { factsIn, withLineBreaks } from '../../../../design/code/syntax';
import type { GeneratedCode } from '../../../../design/code/types';
import { decide } from '../../../../design/decide/decide';
import type { OptionId } from '../../../../design/decide/ids';
import { kinds } from '../../../../design/decide/kinds/index';
import type { Answers } from '../../../../design/decide/questions';
import { factsOf as factsAt } from '../../../support/snippet-needs';

type Files = Readonly<Record<string, string>>;

const application = 'lib/shop/application.ex';

function mix(deps = '', mod = ', mod: {Shop.Application, []}'): string {
  return `defmodule Shop.MixProject do
  use Mix.Project
  def project, do: [app: :shop, deps: deps()]
  def application, do: [extra_applications: [:logger]${mod}]

  defp deps do
    [${deps}]
  end
end
`;
}

function applicationWithChildren(...children: readonly string[]): string {
  return `defmodule Shop.Application do
  use Application

  def start(_type, _args) do
    children = [
${children.map((child) => `      ${child}`).join(',\n')}
    ]

    Supervisor.start_link(children, strategy: :one_for_one)
  end
end
`;
}

const config = (settings = '') =>
  `import Config\n\nconfig :shop, ecto_repos: [Shop.Repo]\n${settings}\n# Last.\nimport_config "#{config_env()}.exs"\n`;
const phoenixDeps = '{:phoenix, "~> 1.7"}, {:ecto_sql, "~> 3.10"}, {:postgrex, ">= 0.0.0"}';
const phoenix: Files = {
  'mix.exs': mix(phoenixDeps),
  'config/config.exs': config(),
  'config/test.exs': 'import Config\n',
  [application]: applicationWithChildren('Shop.Repo', '{Phoenix.PubSub, name: Shop.PubSub}', 'ShopWeb.Endpoint'),
};
const bareMixProject: Files = { 'mix.exs': mix(), [application]: applicationWithChildren('# {Shop.Worker, arg}') };

const factsOf = (files: Files, now = Date.UTC(2026, 9, 5, 12)) => factsAt(files, now);

async function generate(files: Files, option: OptionId, kind: string, answers: Answers = {}, now?: number) {
  const code = codeForOption(option, kind, 'mail', await factsOf(files, now), answers);
  const after: Files = { ...files, ...Object.fromEntries(code.files.map(({ path, text }) => [path, text])) };
  return {
    code,
    after,
    text: (path: string) => after[path] ?? assert.fail(`no ${path}`),
    notes: code.notes.map(({ text }) => text).join('\n'),
  };
}

const migrationsOf = ({ files }: GeneratedCode) => files.map(({ path }) => path).filter((path) => path.includes('migrations'));

const everyRecipe = (Object.keys(recipes) as OptionId[]).flatMap((option) =>
  Object.keys(recipes[option]).map((kind) => [option, kind] as const),
);

test('generating again changes nothing, for every recipe, and files keep their CRLF', async () => {
  const crlf = Object.fromEntries(Object.entries(phoenix).map(([path, text]) => [path, text.replaceAll('\n', '\r\n')]));
  for (const files of [phoenix, crlf, bareMixProject, { 'mix.exs': mix('', '') }])
    for (const [option, kind] of everyRecipe) {
      const first = await generate(files, option, kind);
      const second = await generate(first.after, option, kind, {}, Date.UTC(2027, 0));
      assert.deepEqual(second.after, first.after, `${option} ${kind}`);
      if (files === crlf) for (const path of Object.keys(crlf)) assert.doesNotMatch(first.text(path), /(?<!\r)\n/);
    }
});

test('generating again after the edits to existing files were skipped produces the same edits', async () => {
  for (const files of [phoenix, bareMixProject, { 'mix.exs': mix('', '') }])
    for (const [option, kind] of everyRecipe) {
      const first = await generate(files, option, kind);
      assert.deepEqual((await generate({ ...first.after, ...files }, option, kind)).after, first.after, `${option} ${kind}`);
    }
});

test('every alternative option of a kind generates code or explains why not', async () => {
  const project = await factsOf(phoenix);
  for (const kind of Object.keys(kinds))
    for (const { option } of decide({ kind }).others) {
      const { files, none } = codeForDecision(decide({ kind, option }), project);
      assert.ok(files.length > 0 || none, `${option} for ${kind}`);
    }
});

test("a new migration's version is later than the newest one, and no earlier than now", async () => {
  for (const [newest, expected] of [
    ['20260901000000', '20261005120000'],
    ['20261005120000', '20261005120001'],
    ['20301231235959', '20310101000000'],
    ['99999999999999', '100000000000000'],
    ['7', '20261005120000'],
  ]) {
    const files = { ...phoenix, [`priv/repo/migrations/${newest}_users.exs`]: '', 'priv/repo/migrations/1_first.exs': '' };
    assert.deepEqual(migrationsOf((await generate(files, 'postgres', 'cart')).code), [`priv/repo/migrations/${expected}_create_mail.exs`]);
  }
});

test("generated code uses the project's own repo name, migrations folder and PubSub name", async () => {
  const { code, text } = await generate(
    {
      ...phoenix,
      'config/config.exs': config().replace('Shop.Repo', 'Shop.DB'),
      [application]: applicationWithChildren('Shop.DB', '{Phoenix.PubSub, [name: Shop.Bus]}'),
    },
    'stored-messages',
    'other',
  );
  assert.match(migrationsOf(code)[0] ?? '', /^priv\/db\/migrations\//);
  assert.match(text('lib/shop/mail.ex'), /Shop\.DB[\s\S]*Shop\.Bus/);
  assert.doesNotMatch(JSON.stringify([code.children, code.dependencies]), /Repo|Shop\.DB|PubSub|ecto|pubsub/);
});

test('Oban is added with its queue, and with manual testing mode in tests', async () => {
  const { text, code } = await generate(phoenix, 'oban', 'job');
  assert.match(text('config/config.exs'), /queues: \[default: 10\][\s\S]*\n\n# Last\.\nimport_config/);
  assert.match(text('config/test.exs'), /^config :shop, Oban, testing: :manual$/m);
  assert.match(text(application), /Shop\.PubSub\},\n {6}\{Oban, .*\},\n {6}ShopWeb\.Endpoint\n/);
  assert.match(text('mix.exs'), /\{:oban, "~> 2\.18"\}/);
  assert.equal(migrationsOf(code).length, 1);
});

const withOban = (settings: string, child = '{Oban, Application.get_env(:shop, Oban)}'): Files => ({
  ...phoenix,
  'mix.exs': mix(`${phoenixDeps}, {:oban, "~> 2.17"}`),
  'config/config.exs': config(settings),
  [application]: applicationWithChildren('Shop.Repo', child),
});

test('an Oban that is configured gets the queue, Lifeline and the cron entry, and is not started twice', async () => {
  const files = withOban('config :shop, Oban, repo: Shop.Repo, queues: [mail: 5]\n');
  const { text, code, after } = await generate(files, 'oban', 'job');
  const expected = `config :shop, Oban,
  repo: Shop.Repo,
  queues: [mail: 5, default: 10],
  plugins: [
    {Oban.Plugins.Lifeline, rescue_after: :timer.minutes(30)},
    {Oban.Plugins.Cron, crontab: [{"0 3 * * *", Shop.Mail, args: %{id: "nightly"}}]}
  ]
`;
  assert.equal(text('config/config.exs'), config(`\n${expected}`));
  assert.equal(text(application), files[application]);
  assert.deepEqual(migrationsOf(code), []);
  assert.deepEqual((await generate(after, 'oban', 'job')).after, after);
});

test('an existing crontab is extended in place, and computed queues get a note', async () => {
  const runtime = `import Config
config(:shop, Oban,
  queues: queues,
  plugins: [Oban.Pro.Plugins.DynamicLifeline, {Oban.Plugins.Cron, crontab: [
    {"@daily", Shop.Mailer} # mail]
  ]}]
)
`;
  const { text, notes } = await generate({ ...withOban(''), 'config/runtime.exs': runtime }, 'oban', 'job');
  assert.equal(text('config/runtime.exs'), runtime.replace(' # mail]', ', # mail]\n    {"0 3 * * *", Shop.Mail, args: %{id: "nightly"}}'));
  assert.match(notes, /Make sure that it has the queue `default: 10`, or the job never runs\.$/m);
});

test('Oban started with inline options under another supervisor gets a note and no config changes', async () => {
  const files = {
    ...withOban('', 'Shop.Jobs'),
    'lib/shop/jobs.ex': 'defmodule Shop.Jobs do\n  def init(_), do: Supervisor.init([{Oban, repo: Shop.Repo}], [])\nend\n',
  };
  const { code, notes } = await generate(files, 'oban', 'job');
  assert.deepEqual(
    code.files.map(({ path }) => path),
    ['lib/shop/mail.ex'],
  );
  assert.match(notes, /the queue `default: 10`.*or the job never runs/);
});

const obanMigration = { 'priv/repo/migrations/1_jobs.exs': 'def up, do: Oban.Migration.up()\n' };
const facade = (options = '') => `defmodule Shop.Queue do\n  use Oban, otp_app: :shop${options}\nend\n`;

test('Oban that is only listed in mix.exs is set up in full', async () => {
  const { code, text } = await generate({ ...phoenix, 'mix.exs': mix(`${phoenixDeps}, {:oban, "~> 2.18"}`) }, 'oban', 'job');
  assert.equal(migrationsOf(code).length, 1);
  assert.match(text('config/test.exs'), /testing: :manual/);
  assert.match(text('lib/shop/application.ex'), /\{Oban, /);
});

test('existing use of Oban (lock file, config, module or migration) prevents a new migration and a second instance', async () => {
  const signs: readonly Files[] = [
    { 'mix.lock': '%{"oban": {:hex, :oban, "2.19.0", "a"}}' },
    { 'config/config.exs': config('config :shop, Oban, repo: Shop.Repo\n') },
    { 'config/config.exs': config('config :core, Core.Oban, repo: Shop.Repo\n') },
    { 'lib/shop/jobs.ex': facade() },
    obanMigration,
    { 'priv/repo/migrations/1_add_oban.exs': '' },
    { 'priv/repo/migrations/1_first.exs': 'execute "CREATE TABLE oban_jobs ()"' },
  ];
  for (const sign of signs)
    for (const kind of ['job', 'events', 'leader']) {
      const { code, text, notes } = await generate({ ...phoenix, ...sign }, 'oban', kind);
      assert.deepEqual(migrationsOf(code), [], JSON.stringify(sign));
      assert.doesNotMatch(text(application) + code.children?.join(), /Oban/);
      assert.doesNotMatch(text('config/config.exs'), /Pruner/);
      assert.match(notes, /If Oban does not run yet, add|Make sure that it starts/);
    }
  const bank = await generate({ ...phoenix, 'priv/repo/migrations/1_autobank.exs': 'create table(:robans)' }, 'oban', 'job');
  assert.equal(migrationsOf(bank.code).length, 1);
});

test('generating again completes the Oban setup after the user has added only the dependency', async () => {
  const first = await generate(phoenix, 'oban', 'job');
  assert.deepEqual((await generate({ ...first.after, ...phoenix, 'mix.exs': first.text('mix.exs') }, 'oban', 'job')).after, first.after);
});

test('a `use Oban` module is called and its config extended, unless that would override its inline queues', async () => {
  const files = { ...withOban('config :shop, Shop.Queue, repo: Shop.Repo, queues: [mail: 5]\n', 'Shop.Queue'), ...obanMigration };
  const { code, text } = await generate({ ...files, 'lib/shop/queue.ex': facade() }, 'oban', 'job');
  assert.deepEqual(code.files.map(({ path }) => path).sort(), ['config/config.exs', 'lib/shop/mail.ex']);
  assert.match(text('config/config.exs'), /Shop\.Queue,\n.*\n {2}queues: \[mail: 5, default: 10\]/);
  assert.match(text('lib/shop/mail.ex'), /Shop\.Queue\.insert\(job\)/);
  assert.deepEqual(code.children, []);

  const own: Files = {
    ...withOban('config :shop, Shop.Queue, repo: Shop.Repo\n', 'Shop.Queue'),
    'lib/shop/queue.ex': facade(', queues: [a: 1]'),
  };
  const kept = await generate(own, 'oban', 'job');
  assert.equal(kept.text('config/config.exs'), own['config/config.exs']);
  assert.match(kept.notes, /options of `Shop\.Queue` .* the queue `default: 10`/);
});

test('generated code passes a custom Oban instance name, or adds a note if the name is computed', async () => {
  const helper = withOban('', '{Oban, options()}');
  for (const files of [
    withOban('config :shop, Oban, name: Shop.Jobs, repo: Shop.Repo\n'),
    withOban('alias Shop.Jobs\nconfig :shop, :jobs, repo: Shop.Repo, name: Jobs\n', '{Oban, Application.fetch_env!(:shop, :jobs)}'),
    withOban('', '{Oban, name: Shop.Jobs, repo: Shop.Repo}'),
    withOban('config :shop, Oban, repo: Shop.Repo\n', '{Oban, Keyword.put(Application.get_env(:shop, Oban), :name, Shop.Jobs)}'),
    { ...helper, [application]: `${helper[application]?.slice(0, -4)}  defp options, do: [repo: Shop.Repo, name: Shop.Jobs]\nend\n` },
  ])
    for (const [kind, call] of [
      ['job', 'Oban.insert(Shop.Jobs, job)'],
      ['events', 'Oban.insert_all(Shop.Jobs, jobs)'],
      ['leader', 'Oban.Peer.leader?(Shop.Jobs)'],
    ] as const)
      assert.ok((await generate(files, 'oban', kind)).text('lib/shop/mail.ex').includes(call), `${call} ${files[application]}`);
  for (const child of ['{Oban, name: name(), repo: Shop.Repo}', '{Oban, Core.options()}'])
    assert.match((await generate(withOban('', child), 'oban', 'job')).notes, /pass that name as the first argument/);
});

test('Oban config under a custom key is extended in place, and children already started are not listed again', async () => {
  const files = withOban('config :shop, :jobs, repo: Shop.Repo, queues: [mail: 5]\n', '{Oban, Application.fetch_env!(:shop, :jobs)}');
  const { code, text } = await generate(files, 'oban', 'job');
  assert.match(text('config/config.exs'), /:jobs,\n.*\n {2}queues: \[mail: 5, default: 10\]/);
  assert.deepEqual(code.children, []);
  for (const [option, kind] of everyRecipe)
    assert.deepEqual((await generate((await generate(phoenix, option, kind)).after, option, kind)).code.children ?? [], [], option);
});

test('the Oban leader recipe asks for 2.23.1, in which a deposed leader steps down', async () => {
  const locking = (version: string) => ({
    ...phoenix,
    'mix.exs': mix(`${phoenixDeps}, {:oban, "~> 2.20"}`),
    'mix.lock': `%{"oban": {:hex, :oban, "${version}", "a"}}`,
  });
  assert.match((await generate(locking('2.23.0'), 'oban', 'leader')).notes, /2\.23\.1/);
  assert.doesNotMatch((await generate(locking('2.23.1'), 'oban', 'leader')).notes, /2\.23\.1/);
});

test('on MySQL, Oban ~> 2.19 is required for its MySQL engine', async () => {
  const deps = '{:ecto_sql, "~> 3.10"}, {:myxql, ">= 0.0.0"}';
  const old = { 'mix.exs': mix(`${deps}, {:oban, "~> 2.18"}`), 'mix.lock': '%{"oban": {:hex, :oban, "2.18.3", "a"}}' };
  for (const files of [{ 'mix.exs': mix(deps) }, old])
    assert.match((await generate({ ...phoenix, ...files }, 'oban', 'job')).text('mix.exs'), /\{:oban, "~> 2\.19"\}/);
});

test('existing use of FunWithFlags prevents a new migration and config', async () => {
  for (const sign of [
    { 'mix.lock': '%{"fun_with_flags": {:hex, :fun_with_flags, "1.13.0", "a"}}' },
    { 'config/prod.exs': 'import Config\nconfig :fun_with_flags, :redis, "redis://cache"\n' },
    { 'priv/repo/migrations/1_toggles.exs': 'create table(:fun_with_flags_toggles)' },
  ] as readonly Files[]) {
    const { code, notes } = await generate({ ...phoenix, ...sign }, 'fun-with-flags', 'configuration');
    assert.deepEqual([migrationsOf(code), code.configuration.filter(({ text }) => text.includes(':fun_with_flags'))], [[], []]);
    assert.match(notes, /names FunWithFlags already/);
  }
});

test('an existing config key is kept with a note; comments and similar keys do not count as existing', async () => {
  const own = await generate({ ...phoenix, 'config/prod.exs': 'import Config\nconfig :ra,\n  data_dir: ~c"/data"\n' }, 'ra', 'other');
  assert.doesNotMatch(own.text('config/runtime.exs'), /RA_DATA_DIR/);
  assert.match(own.notes, /config\/prod\.exs already has `config :ra, :data_dir`/);
  assert.doesNotMatch(own.notes, /Production lacks it/);
  const local = await generate({ ...phoenix, 'config/dev.exs': 'import Config\nconfig :ra, data_dir: ~c"data"\n' }, 'ra', 'other');
  assert.match(local.notes, /config\/dev\.exs already has `config :ra, :data_dir`.* Production lacks it/);
  const other = 'import Config\n# config :ra, data_dir: "x"\nconfig :rabbit, data_dir: "x"\nconfig :ra, wal_max_entries: 1\n';
  assert.match((await generate({ ...phoenix, 'config/runtime.exs': other }, 'ra', 'other')).text('config/runtime.exs'), /RA_DATA_DIR/);
});

test('without Phoenix, the PubSub and repo that the code needs are generated too', async () => {
  const cache = await generate(bareMixProject, 'pubsub-cache', 'cache');
  assert.match(cache.text(application), /\{Phoenix\.PubSub, name: Shop\.PubSub\},\n {6}\{Cluster\.Supervisor,\n.*\n {6}Shop\.Mail\n/);
  const { text } = await generate(bareMixProject, 'oban', 'job');
  assert.match(text('lib/shop/repo.ex'), /use Ecto\.Repo, otp_app: :shop/);
  assert.match(text(application), /Shop\.Repo,\n {6}\{Oban/);
  assert.match(text('mix.exs'), /:oban,[\s\S]*:ecto_sql,[\s\S]*:postgrex,[\s\S]*:jason,/);
  assert.match(
    text('config/config.exs'),
    /if config_env\(\) == :test do\n.*\n {2}config :shop, Oban, testing: :manual\nend[\s\S]*ecto_repos/,
  );
  assert.match(text('config/runtime.exs'), /DATABASE_URL/);
});

test('the repo is the first module that `ecto_repos` lists, and never a call or a comment', async () => {
  const withRepos = (value: string): Files => ({ ...phoenix, 'config/config.exs': `import Config\nconfig :shop, ecto_repos: ${value}\n` });
  for (const value of [
    '[Db.Main, Db.Replica]',
    '[\n  # Primary\n  Db.Main\n]',
    '[Db.Main | Helper.replicas()]',
    'if(System.get_env("REPLICA"), do: [Db.Main, Db.Replica], else: [Db.Main])',
  ])
    assert.equal((await factsOf(withRepos(value))).repo, 'Db.Main', value);

  const own = { 'lib/shop/repo.ex': 'defmodule Shop.Db do\n  use Ecto.Repo, otp_app: :shop\nend\n' };
  for (const value of ['Helper.repos()', '[Helper.repo()]', 'Helper.repos(Shop.Env)', 'repos']) {
    assert.equal((await factsOf({ ...withRepos(value), ...own })).repo, 'Shop.Db', value);
    const { code, after, notes } = await generate(withRepos(value), 'batches', 'counter');
    assert.match(notes, /`ecto_repos` is computed.*in place of `Shop\.Repo`/, value);
    assert.doesNotMatch(code.files.map(({ text }) => text).join(), /Helper|ecto_repos|use Ecto\.Repo/, value);
    assert.equal(after['config/runtime.exs'], undefined, value);
  }
  assert.match((await generate(withRepos('[]'), 'batches', 'counter')).notes, /`Shop\.Repo` is new/);
});

test('Jason is added for code that stores JSON, unless Postgrex has a JSON library configured', async () => {
  const addsJason = async (files: Files, kind: string) =>
    (await generate(files, 'postgres', kind)).code.dependencies.some(({ name }) => name === 'jason');
  for (const kind of ['data', 'cache', 'last-seen', 'measurements']) assert.ok(await addsJason(bareMixProject, kind), kind);
  assert.ok(!(await addsJason(bareMixProject, 'inventory')));
  assert.ok(!(await addsJason({ ...bareMixProject, 'config/config.exs': config('config :postgrex, :json_library, JSON') }, 'data')));
});

test('a project on another database gets no code for PostgreSQL', async () => {
  const mysql = { ...phoenix, 'mix.exs': mix('{:ecto_sql, "~> 3.10"}, {:myxql, ">= 0.0.0"}') };
  const sqlite = {
    ...phoenix,
    'mix.exs': mix('{:storage, path: "../s"}'),
    'mix.lock': '%{"ecto_sqlite3": {:hex, :ecto_sqlite3, "0.17.0", "a"}}',
  };
  for (const [files, name, engine] of [
    [mysql, 'MySQL', 'Dolphin'],
    [sqlite, 'SQLite', 'Lite'],
  ] as const) {
    assert.match((await generate(files, 'postgres-lock', 'lock')).code.none ?? '', new RegExp(`uses ${name}`));
    assert.match((await generate(files, 'oban', 'job')).text('config/config.exs'), new RegExp(`engine: Oban.Engines.${engine},`));
    for (const [option, kind] of everyRecipe) assert.doesNotMatch((await generate(files, option, kind)).text('mix.exs'), /postgrex/);
  }
  const flags = await generate(bareMixProject, 'fun-with-flags', 'configuration', { runs: ['redis'] });
  assert.deepEqual(
    flags.code.dependencies.map(({ name }) => name),
    ['fun_with_flags', 'redix'],
  );
  assert.deepEqual(migrationsOf(flags.code), []);
});

test('the Kafka hosts are strings, because BroadwayKafka rejects charlists', async () => {
  assert.match((await generate(bareMixProject, 'log', 'events')).text('config/runtime.exs'), /\[\{"localhost", 9092\}\]/);
});

test('the cache of FunWithFlags is configured at compile time, or a release would not boot', async () => {
  const { text } = await generate(bareMixProject, 'fun-with-flags', 'configuration', { runs: ['redis'] });
  assert.match(text('config/config.exs'), /config :fun_with_flags, :cache,/);
  assert.doesNotMatch(text('config/runtime.exs'), /:cache/);
});

test('a new ecto_sql gets a note if the project’s ecto is too old for it', async () => {
  const notesWith = async (requirement: string) =>
    (await generate({ ...bareMixProject, 'mix.exs': mix(`{:ecto, "${requirement}"}`) }, 'postgres', 'inventory')).notes;
  assert.match(await notesWith('~> 3.5.8'), /written for ecto `~> 3\.\d+`, and the project has `~> 3\.5\.8`/);
  assert.doesNotMatch(await notesWith('~> 3.5'), /written for ecto/);
});

test('a dependency that is too old gets a note and a higher version requirement', async () => {
  for (const [requirement, locked, isTooOld] of [
    ['~> 3.6', undefined, true],
    ['~> 4.0', '4.0.0', true],
    ['>= 3.0.0 and < 4.0.0', undefined, true],
    ['4.0.1', undefined, true],
    ['>= 0.0.0', '3.6.0', true],
    ['~> 4.0.0', undefined, false],
    ['~> 3.6 or ~> 4.0', undefined, false],
    ['~> 4.0', '4.1.1', false],
  ] as const) {
    const lock = locked && { 'mix.lock': `%{"cachex": {:hex, :cachex, "${locked}", "a"}}` };
    const { text, notes } = await generate(
      { ...bareMixProject, 'mix.exs': mix(`{:cachex, "${requirement}"}`), ...lock },
      'local-cache',
      'cache',
    );
    assert.equal(notes.includes('mix deps.update cachex'), isTooOld, `${requirement} ${locked}`);
    assert.equal(text('mix.exs'), mix(`{:cachex, "${isTooOld ? '~> 4.0 and >= 4.0.2' : requirement}"}`));
  }
});

test('delta_crdt is pinned in a new project; a project that has it keeps its version and gets a step', async () => {
  for (const [listed, locked, written, step] of [
    [undefined, undefined, '"== 0.6.4"', undefined],
    [undefined, '0.6.4', '"== 0.6.4"', undefined],
    [undefined, '0.6.5', '"== 0.6.5"', /has 0\.6\.5\. Pin .*, or test/],
    ['"0.6.4"', '0.6.4', '"0.6.4"', undefined],
    ['"== 0.6.4"', undefined, '"== 0.6.4"', undefined],
    ['"~> 0.6"', '0.6.4', '"~> 0.6"', /Pin .*, so that an update/],
    ['"~> 0.6"', '0.6.5', '"~> 0.6"', /has 0\.6\.5\. Pin .*, or test/],
    ['"~> 0.5"', '0.5.10', '"~> 0.5"', /has 0\.5\.10\. Pin/],
    ['"~> 0.6"', undefined, '"~> 0.6"', /has `~> 0\.6`\. Pin/],
    ['path: "../crdt"', undefined, 'path: "../crdt"', /has an unknown version/],
  ] as const) {
    const lock = locked && { 'mix.lock': `%{"delta_crdt": {:hex, :delta_crdt, "${locked}", "a"}}` };
    const files = { ...bareMixProject, 'mix.exs': mix(listed ? `{:delta_crdt, ${listed}}` : ''), ...lock };
    const { text, notes } = await generate(files, 'delta-crdt', 'cart');
    assert.deepEqual(text('mix.exs').match(/\{:delta_crdt.*?\}/g), [`{:delta_crdt, ${written}}`]);
    if (step) assert.match(notes, step);
    else assert.doesNotMatch(notes, /tested only/);
  }
});

test('the root of an umbrella gets no code; an application in it uses the shared configuration', async () => {
  const root = await generate({ 'mix.exs': 'defmodule S.MixProject do\n  def project, do: [apps_path: "apps"]\nend\n' }, 'ra', 'other');
  assert.match(root.code.none ?? '', /root of an umbrella/);
  const inner = mix().replace('app: :shop,', 'app: :shop, config_path: "../../config/config.exs",');
  const { after } = await generate({ ...bareMixProject, 'mix.exs': inner }, 'ra', 'other');
  assert.deepEqual(
    Object.keys(after).filter((path) => path.includes('config')),
    ['../../config/runtime.exs'],
  );
});

/** Edits functions as if they were in a module, and other code as a script. */
function editedChildren(code: string, editOf: (list: ChildList) => TextEdit | undefined): string | undefined {
  const [head, foot] = /^def/m.test(code) ? ['defmodule App do\n', '\nend'] : ['', ''];
  const list = childListOf([factsIn(head + code + foot)]);
  const edit = list && editOf(list);
  return edit && withLineBreaks(applyEdits(head + code + foot, [edit])).slice(head.length, -foot.length || undefined);
}

const withChildren = (code: string, added: string[], after: string[]) => editedChildren(code, (list) => insertChildren(list, added, after));

test('supervisor children are inserted after their dependencies and before the endpoint, for common list shapes', () => {
  const start = (body: string) => `def start(_, _) do\n  ${body}\n  Supervisor.start_link(children, [])\nend\n`;
  const long = 'A'.repeat(80);
  for (const [before, after] of [
    ['children = []', 'children = [\n    New\n  ]'],
    ['children = [A, Web.Endpoint]', 'children = [A, New, Web.Endpoint]'],
    ['children = [\n    A,\n    Shop.Repo # db\n  ]', 'children = [\n    A,\n    Shop.Repo, # db\n    New\n  ]'],
    ['children = [\n    # Last.\n    Web.Endpoint\n  ]', 'children = [\n    New,\n    # Last.\n    Web.Endpoint\n  ]'],
    [
      'children = [{A, "],#{f("]")}"}, {B, fn a, b -> ready?(a) end}]',
      'children = [{A, "],#{f("]")}"}, {B, fn a, b -> ready?(a) end}, New]',
    ],
    [
      'children =\n    [Shop.Repo] ++\n      more() ++ [Web.Endpoint]',
      'children =\n    [Shop.Repo, New] ++\n      more() ++ [Web.Endpoint]',
    ],
    ['children = if(x, do: [A], else: []) ++ [B]', 'children = if(x, do: [A], else: []) ++ [B, New]'],
    ['alias Shop.{A, Repo}\n  children = [Repo, A]', 'alias Shop.{A, Repo}\n  children = [Repo, New, A]'],
    ['children = [A, x && B] |> Enum.filter(& &1)', 'children = [A, x && B, New] |> Enum.filter(& &1)'],
    ['children = Enum.reject([A], fn one -> one == nil end)', 'children = Enum.reject([A, New], fn one -> one == nil end)'],
    ['children = Enum.reject([A], &is_nil/1)', 'children = Enum.reject([A, New], &is_nil/1)'],
    ['children = Enum.reject([A], &(&1 in [nil, false, []]))', 'children = Enum.reject([A, New], &(&1 in [nil, false, []]))'],
    ['children = [A, (b || C)]', 'children = [A, (b || C), New]'],
    ['children = [(web || Web.Endpoint)]', 'children = [New, (web || Web.Endpoint)]'],
    ['children = [A | more()]', 'children = [A, New | more()]'],
    ['children = [Shop.Repo | more()]', 'children = [Shop.Repo, New | more()]'],
    ['children = [\n    A # first\n    | more()\n  ]', 'children = [\n    A, # first\n    New\n    | more()\n  ]'],
    [`children = [${long} | more()]`, `children = [\n    ${long},\n    New | more()\n  ]\n`],
    ['children = [{A, %{a | b: 1}}, b || C, d |> e()]', 'children = [{A, %{a | b: 1}}, b || C, d |> e(), New]'],
    ['children = [A, pg: []]', 'children = [A, New, pg: []]'],
    ...[
      'children = [A | more(Shop.Repo)]',
      'children = [{A, true}] |> Enum.filter(&elem(&1, 1))',
      'children = [A] |> Enum.filter(&(&1 in @enabled))',
      'children = Enum.filter([A], enabled?)',
      'children = Enum.filter([A], fn _ -> on? end)',
      'children = [:a] ++ [:b] |> Enum.map(&spec/1)',
      'children = all() --\n    off()',
    ].map((one) => [one, `${one}\n\n  children = children ++ [New]`] as const),
    ['children = all(:prod)', 'children = all(:prod)\n\n  children = children ++ [New]'],
  ] as const)
    assert.equal(withChildren(start(before), ['New'], ['Shop.Repo']), start(after));
  assert.equal(withChildren('Supervisor.start_link([A], [])', ['New'], []), 'Supervisor.start_link([A, New], [])');
  const piped = '\n  |> Supervisor.start_link(strategy: :one_for_one)';
  assert.equal(withChildren(`  [A]${piped}`, ['New'], []), `  [A, New]${piped}`);
  assert.equal(withChildren(`  children = [A]\n  children${piped}`, ['New'], []), `  children = [A, New]\n  children${piped}`);
  assert.equal(withChildren(`  all() |> wrap()${piped}`, ['New'], []), `  Enum.concat(all() |> wrap(), [New])${piped}`);
  assert.equal(withChildren('def start(_, _), do: Shop.Tree.start_link()', ['New'], []), undefined);
});

test('children go before a tail that has the endpoint, unless the tail also starts what they need', () => {
  const start = (head: string, tail: string) => `Supervisor.start_link([${head} | web()], [])\ndefp web, do: [${tail}]`;
  const order = { after: ['Shop.Repo'], shared: ['Shop.Repo'], required: ['Shop.Repo'], supervisors: [] };
  const edited = (text: string) => editedChildren(text, (list) => insertChildrenBeforeServer(list, ['New'], order));
  assert.equal(edited(start('Shop.Repo', 'Web.Endpoint')), start('Shop.Repo, New', 'Web.Endpoint'));
  assert.equal(edited(start('A', 'Shop.Repo, Web.Endpoint')), undefined);
  assert.equal(edited('Supervisor.start_link([A | db()] ++ List.wrap(Web.Endpoint), [])\ndefp db, do: [Shop.Repo]'), undefined);
});

test('the packages are fetched before a new repo is created', async () => {
  const { code } = await generate(bareMixProject, 'postgres', 'counter');
  assert.match(code.notes.map(({ text }) => text).join('\n'), /mix deps\.get.*mix ecto\.create.*mix ecto\.migrate/s);
});

test('a new repo starts before every other child', async () => {
  const application = (body: string) =>
    `defmodule Shop.Application do\n  def start(_type, _args) do\n    ${body}\n    Supervisor.start_link(children, strategy: :one_for_one)\n  end\nend\n`;
  for (const [body, expected] of [
    ['children = [Shop.Worker, ShopWeb.Endpoint, {Phoenix.PubSub, name: Shop.PubSub}]', /children =\s+\[\s*Shop\.Repo,\s+Shop\.Worker,/],
    ['children = [Shop.Mail, ShopWeb.Endpoint]', /children =\s+\[\s*Shop\.Repo,\s+Shop\.Mail,/],
    ['children = web() ++ [Shop.Worker]', /\n {4}children = \[Shop\.Repo \| children\]\n\s*Supervisor/],
    ['children = all(ShopWeb.Endpoint)', /\n {4}children = \[Shop\.Repo \| children\]\n\s*Supervisor/],
  ] as const)
    for (const option of ['batches', 'postgres'] as const) {
      const { text } = await generate({ ...bareMixProject, 'lib/shop/application.ex': application(body) }, option, 'counter');
      assert.match(text('lib/shop/application.ex'), expected);
      assert.equal(text('lib/shop/application.ex').split('Shop.Repo').length, 2);
    }
});

test('of several lists, the longest gets the children, with a doubt', () => {
  const branches = (children: string) =>
    `if down? do\n  Supervisor.start_link([Page], [])\nelse\n  Supervisor.start_link([${children}], [])\nend`;
  assert.equal(withChildren(branches('A, B'), ['New'], []), branches('A, B, New'));
  assert.match(childListOf([factsIn(branches('A, B'))])?.doubt?.message ?? '', /several lists/);
});

test('a list has a doubt if the application can return another supervisor', () => {
  const doubtOf = (body: string) => childListOf([factsIn(`defmodule App do\n  def start(_, _) do\n    ${body}\n  end\nend`)])?.doubt;
  assert.ok(doubtOf('if web?(), do: Supervisor.start_link([A], []), else: App.Tree.start_link([])'));
  assert.ok(doubtOf('if web?(), do: Supervisor.start_link([A], []), else: Supervisor.start_link(App.Tree, [])'));
  assert.ok(doubtOf('{:ok, _} = Supervisor.start_link([Migrator], [])\n    App.Tree.start_link([])'));
  assert.equal(doubtOf('{:ok, _} = Early.start_link([])\n    Supervisor.start_link([{Task, fn -> A.start_link() end}], [])'), undefined);
  assert.equal(doubtOf('if Mix.env() == :test, do: Fake.start_link([]), else: Supervisor.start_link([A], [])'), undefined);
});

test('settings for an empty config file come after `import Config`', async () => {
  const { text } = await generate({ ...phoenix, 'config/runtime.exs': '# Nothing yet.\n' }, 'redis', 'cart');
  assert.match(text('config/runtime.exs'), /^import Config\n\n# Nothing yet\.\n\n# The connection/);
});

test('children go into an empty supervisor only if there is no other', () => {
  const branches = (children: string) =>
    `if off? do\n  Supervisor.start_link([], [])\nelse\n  Supervisor.start_link([${children}], [])\nend`;
  assert.equal(withChildren(branches('A'), ['New'], []), branches('A, New'));
  assert.match(withChildren('Supervisor.start_link([], [])', ['New'], []) ?? '', /start_link\(\[\s*New\s*\], /);
});

test('a five-node design generates a drill with five nodes', async () => {
  for (const [option, kind] of [
    ['ra', 'inventory'],
    ['delta-crdt', 'cart'],
  ] as const) {
    const { text } = await generate(bareMixProject, option, kind, { nodes: 5 });
    assert.match(text('test/netsplit/mail.drill.exs'), /^drill .* do\n {2}nodes\(5\)\n/m);
  }
});

test('module references in every recipe resolve correctly whatever the project, repo and design are named', () => {
  // Parsing thousands of variants would take a minute, and the templates write aliases in only two ways.
  const declaration = /\balias ([A-Z][\w.]*\w)(?:\.\{([^}]*)\}|, as: (\w+))?/g;
  const references = (text: string) => {
    const code = withMaskedLiterals(text).replaceAll('__MODULE__', 'Self');
    const declared = [...code.matchAll(declaration)].flatMap(([, base = '', several, as]) =>
      (several?.split(', ').map((name) => `${base}.${name}`) ?? [base]).map((name) => [as ?? name.split('.').at(-1), name] as const),
    );
    const names = code.replace(declaration, '').match(/(?<![\w.:])[A-Z]\w*(?:\.[A-Z]\w*)*/g) ?? [];
    return names.map((name) => name.replace(/^\w+/, (first) => new Map(declared).get(first) ?? first));
  };
  const of = (option: OptionId, kind: string, module: string, repo: string, name: string) =>
    codeForOption(option, kind, name, { app: 'shop', module, repo, dependencies: [], files: new Map() }).files.map(({ text }) =>
      references(text),
    );
  for (const [option, kind] of everyRecipe) {
    const usual = of(option, kind, 'Aaa', 'Bbb.Repo', 'Ccc');
    const roots = new Set(usual.flat().map((module) => module.split('.')[0] ?? ''));
    const hasAlias = codeForOption(option, kind, 'a', { dependencies: [], files: new Map() }).files.some(({ text }) =>
      /^ *alias /m.test(text),
    );
    for (const [module, repo, name] of [
      ['Shop', 'Shop.MainRepo', 'Shop'],
      ['Shop', 'Shop.Storage.Main', 'Main'],
      ...(hasAlias ? ['Repo', 'Raft', 'Ring', 'Owner', 'Writer', 'Dynamo'].map((one) => [one, `${one}.Db`, 'Mail']) : []),
      ...(hasAlias ? [...roots, 'Raft', 'Ring', 'Writer'].map((one) => ['Shop', 'Shop.Repo', one]) : []),
    ] as [string, string, string][]) {
      const thing = camelCase(snakeCase(name) ?? '');
      const renamed = usual.map((file) => file.map((one) => one.replace('Bbb.Repo', repo).replace('Aaa', module).replace('Ccc', thing)));
      assert.deepEqual(of(option, kind, module, repo, name), renamed, `${option} ${kind}: ${module}, ${repo}, ${name}`);
    }
  }
});

test('generation is refused if the module or table already exists elsewhere in the project', async () => {
  const refused = async (more: Files, name = 'orders') =>
    codeForOption('postgres', 'inventory', name, await factsOf({ ...phoenix, ...more })).refused;
  const migrations = (...bodies: readonly string[]) =>
    Object.fromEntries(bodies.map((body, at) => [`priv/repo/migrations/${at + 9}_step.exs`, `defmodule M do\n  ${body}\nend\n`]));
  const change = (body: string) => `def change do\n    ${body}\n  end`;
  const create = change('create table(:orders) do\n    end');
  for (const files of [
    { 'lib/shop/contexts/orders.ex': 'defmodule Shop.Orders do\nend\n' },
    { 'lib/all.ex': 'defmodule Shop.A do\nend\n\ndefmodule Shop.Orders do\nend\n' },
    { 'lib/all.ex': 'defmodule Shop do\n  defmodule Orders do\n  end\nend\n' },
    { 'priv/repo/structure.sql': 'CREATE TABLE public.orders (\n);\n' },
    migrations(create),
    migrations(change('create_if_not_exists(table("orders_reservations", primary_key: false))')),
    migrations(change('execute "CREATE TABLE orders (id int)", "DROP TABLE orders"')),
    migrations('def up do\n    create table(:orders)\n  end\n\n  def down do\n    drop table(:orders)\n  end'),
    migrations(change('rename table(:carts), to: table(:orders)')),
  ])
    assert.match((await refused(files)) ?? '', /is already (?:defined|created) in .*Choose another name/, JSON.stringify(files));
  assert.match((await refused({}, 'schema migrations')) ?? '', /belongs to Ecto\. Choose another name/);
  for (const files of [
    { 'lib/shop/contexts/orders.ex': 'defmodule Shop.Contexts.Orders do\n  @moduledoc """\n  defmodule Shop.Orders do\n  """\nend\n' },
    migrations(create, change('drop table(:orders)')),
    migrations(create, change('rename table(:orders), to: table(:old_orders)')),
    migrations(change('create table(:orders, prefix: "archive")')),
    migrations(change('# create table(:orders)\n    create table(:orders_old)')),
  ])
    assert.equal(await refused(files), undefined, JSON.stringify(files));
});

test('a name collision gets a note, and previously generated code is not a collision', async () => {
  for (const path of ['lib/shop/mail.ex', 'lib/shop/contexts/mail.ex'])
    assert.match((await generate({ ...phoenix, [path]: 'defmodule Shop.Mail do\nend\n' }, 'postgres', 'other')).notes, /another name/);
  for (const files of [phoenix, { 'mix.exs': mix('', '') }])
    for (const [option, kind] of everyRecipe) {
      const { code, notes } = await generate((await generate(files, option, kind)).after, option, kind);
      assert.equal(code.refused, undefined);
      assert.doesNotMatch(notes, /is already (?:defined|created) in/, `${option} ${kind}`);
    }
});

test('design names are transliterated into module names, with a note if letters are lost', async () => {
  const project = await factsOf(phoenix);
  for (const [name, module, isNoted] of [
    ['Größe Überverkauf', 'GrosseUberverkauf', false],
    ['GRÖßE', 'Grosse', false],
    ['Łódź ÆBLE søk', 'LodzAebleSok', false],
    ['Ｓｔｏｃｋ', 'Stock', false],
    ['在庫', 'Inventory', true],
    ['2024', 'Inventory', true],
    ['Склад api', 'Api', true],
  ] as const) {
    const code = codeForDecision(decide({ kind: 'inventory', name }), project);
    assert.deepEqual([code.module, code.notes.some(({ text }) => text.includes('Latin letters'))], [`Shop.${module}`, isNoted]);
  }
});

test('Mnesia is included, so that it does not start by itself, unless the project starts it already', async () => {
  assert.match((await generate(bareMixProject, 'mnesia', 'other')).text('mix.exs'), /\[:logger\].*included_applications: \[:mnesia\]/s);
  const started = mix().replace('[:logger]', '[:logger] ++ [:mnesia]');
  const { text, notes } = await generate({ ...bareMixProject, 'mix.exs': started }, 'mnesia', 'other');
  assert.equal(/def application.*/.exec(text('mix.exs'))?.[0], /def application.*/.exec(started)?.[0]);
  assert.match(notes, /start such a node last/);
});

test('code that calls :crypto starts it', async () => {
  assert.match((await generate(bareMixProject, 'ids', 'no-database')).text('mix.exs'), /extra_applications: \[:logger, :crypto\]/);
});

const ownSettings = 'import Config\n\nconfig :shop, secret: System.fetch_env!("SECRET")\n';
const withReleases = (releases: string) => mix(phoenixDeps).replace('app: :shop,', `$& releases: [${releases}],`);

test('settings go in the file that the release loads, and development gets a copy', async () => {
  const custom = 'shop: [runtime_config_path: "rel/shop.exs", applications: [shop: :permanent]]';
  const inUmbrella = { 'mix.exs': mix().replace('app: :shop,', '$& config_path: "../../config/config.exs",') };
  for (const [loaded, folder, files] of [
    ['config/releases.exs', 'config', {}],
    ['rel/shop.exs', 'config', { 'mix.exs': withReleases(custom) }],
    ['../../config/releases.exs', '../../config', inUmbrella],
    ['../../rel/shop.exs', '../../config', { ...inUmbrella, '../../mix.exs': withReleases(`admin: [], ${custom}`) }],
  ] as const) {
    const { after, text } = await generate({ ...phoenix, ...files, [loaded]: ownSettings }, 'ra', 'other', { platform: 'hosts' });
    assert.equal(after[`${folder}/runtime.exs`], undefined);
    assert.match(text(loaded), /SECRET[\s\S]*RA_DATA_DIR[\s\S]*:libcluster/);
    assert.match(text(`${folder}/dev_and_test.exs`), /_build\/ra[\s\S]*:libcluster/);
    assert.match(text(`${folder}/config.exs`), /import_config\("dev_and_test.exs"\)/);
    assert.deepEqual((await generate(after, 'ra', 'other', { platform: 'hosts' })).after, after);
  }
  for (const releases of [
    'a: [runtime_config_path: path()]',
    'a: [runtime_config_path: false]',
    'a: [], b: [runtime_config_path: "b.exs"]',
  ]) {
    const { code, after } = await generate({ ...phoenix, 'mix.exs': withReleases(releases), 'b.exs': '' }, 'ra', 'other');
    assert.match(code.conflicts?.[0]?.message ?? '', /may not load/);
    assert.deepEqual([after['config/runtime.exs'], code.proposals?.map(({ path }) => path)], [undefined, ['config/runtime.exs']]);
  }
});

test('a new child starts before the endpoint on every node, or a step says so', async () => {
  const project = (children: string, functions = '') => ({
    ...phoenix,
    'lib/shop/web.ex': 'defmodule Shop.Web do\n  def init(_), do: Supervisor.init([ShopWeb.Endpoint], [])\nend\n',
    [application]: applicationWithChildren()
      .replace(/children = \[\s*\]/, children)
      .replace(/end\n$/, `${functions}\nend\n`),
  });
  for (const [children = '', functions] of [
    ['repos = [Shop.Repo]\n    children = repos ++ [ShopWeb.Endpoint]'],
    ['children = [Shop.Repo, ShopWeb.Endpoint, {Phoenix.PubSub, name: Shop.PubSub}]'],
    ['children = [Shop.Web]'],
    ['base = [Shop.Repo, ShopWeb.Endpoint]\n    children = if more?(), do: base ++ [More], else: base'],
    ['children = all()', '  defp all do\n    [Shop.Repo, ShopWeb.Endpoint]\n  end'],
    ['children = [First] ++ web() ++ [Last]', '  defp web, do: if(web?(), do: [ShopWeb.Endpoint], else: [])'],
  ]) {
    const { text, notes } = await generate(project(children, functions), 'ra', 'other');
    assert.match(text(application), /Shop\.Mail\.Raft(?:,\s+Shop\.?Web|\s*\] \+\+ web)/);
    assert.doesNotMatch(notes, /before the endpoint/);
  }
  const roles = project('children = all(role())', '  defp all(:web), do: [Shop.Repo, ShopWeb.Endpoint]\n  defp all(_), do: [Shop.Repo]');
  assert.match((await generate(roles, 'ra', 'other')).notes, /before the endpoint/);
  assert.match((await generate(project('children = [ShopWeb.Endpoint, Shop.Repo]'), 'oban', 'other')).notes, /before the endpoint/);
});

test('mix.exs ignores the drill file, and a note is left only where it cannot be edited', async () => {
  const { text, notes } = await generate(bareMixProject, 'gossip', 'other');
  assert.deepEqual([text('mix.exs').includes('test_ignore_filters'), notes.includes('test_ignore_filters')], [true, false]);
  const computed = await generate({ ...bareMixProject, 'mix.exs': mix().replace('deps()]', '$& ++ shared()') }, 'gossip', 'other');
  assert.deepEqual(
    [computed.text('mix.exs').includes('test_ignore_filters'), computed.notes.includes('test_ignore_filters')],
    [false, true],
  );
});

test('a supervisor that is started by its module gets no children in that call', () => {
  const added = (first: string) => withChildren(`def start(_, _), do: Supervisor.start_link(${first}, name: Top)`, ['Shop.Jobs'], []);
  assert.deepEqual(['Shop.Supervisor', '__MODULE__'].map(added), [undefined, undefined]);
  assert.match(added('Shop.Children.all()') ?? '', /Enum\.concat\(Shop\.Children\.all\(\), \[Shop\.Jobs\]\)/);
});

const startingWith = (body: string) =>
  `defmodule Shop.Application do\n  use Application\n\n  def start(_, _) do\n    ${body}\n  end\nend\n`;
const clusterIn = async (files: Files) => codeForOption('libcluster', 'other', 'cluster', await factsOf({ 'mix.exs': mix(), ...files }));
const starting = ({ files }: GeneratedCode) => files.filter(({ text }) => text.includes('{Cluster.Supervisor')).map(({ path }) => path);

test('children go to the supervisor that the application starts, not into the options of its `start_link`', async () => {
  const supervisor = `defmodule Shop.Supervisor do
  use Supervisor
  def start_link(options), do: Supervisor.start_link(__MODULE__, options)
  def init(_), do: Supervisor.init([Shop.Worker], strategy: :one_for_one)
end
`;
  for (const call of ['Shop.Supervisor.start_link([])', 'Supervisor.start_link(Shop.Supervisor, [])']) {
    const code = await clusterIn({ [application]: startingWith(call), 'lib/shop/supervisor.ex': supervisor });
    assert.deepEqual([starting(code), code.conflicts], [['lib/shop/supervisor.ex'], undefined], call);
  }
  const unknown = await clusterIn({ [application]: startingWith('Other.Supervisor.start_link([])') });
  assert.deepEqual(starting(withProposals(unknown)), []);
  assert.match(unknown.notes.map(({ text }) => text).join(), /children was not found/);
});

test('a list of children that is only likely gets a conflict, and the other edits are ready', async () => {
  const branches = (condition: string) => `if ${condition}, do: Supervisor.start_link([A], []), else: Supervisor.start_link([B], [])`;
  for (const body of [branches('Shop.web?()'), 'children = [A]\n    Other.run(children)']) {
    const code = await clusterIn({ [application]: startingWith(body) });
    assert.deepEqual([starting(code), starting(withProposals(code))], [[], [application]], body);
    assert.deepEqual(
      code.conflicts?.map(({ path, line }) => [path, line]),
      [[application, 4]],
    );
    assert.ok(code.files.some(({ path }) => path === 'mix.exs'));
  }
  const code = await clusterIn({ [application]: startingWith(branches('Mix.env() == :test')) });
  assert.equal(code.conflicts, undefined);
  assert.match(code.files.find(({ path }) => path === application)?.text ?? '', /\[A\].*\bB,\s+\{Cluster/s);
});

test('a module that the application only calls or aliases is not taken for a child', async () => {
  const body = 'alias Cluster.Supervisor, as: Discovery\n    Discovery.describe()\n    Supervisor.start_link([A], [])';
  assert.deepEqual(starting(await clusterIn({ [application]: startingWith(body) })), [application]);
});

test('only calls in production read environment variables', async () => {
  const runtime = `import Config
# System.get_env("IN_COMMENT")
help = ~s[Use System.get_env("IN_STRING")]
config :shop, label: "ECTO_IPV6"
System.put_env("WRITTEN", "1")
if config_env() == :dev, do: System.get_env("IN_DEVELOPMENT")
System.fetch_env!(
  "RA_DATA_DIR"
)
"PIPED" |> System.get_env("default")
name = "NAMED"
get_bool_from_path_or_env(dir, name)
`;
  const project = await factsAt({ 'mix.exs': mix(), 'config/runtime.exs': runtime });
  assert.deepEqual(variablesOf(project), ['RA_DATA_DIR', 'PIPED', 'NAMED']);
  assert.deepEqual(variablesOf(project, { onlyRequired: true }), ['RA_DATA_DIR']);
});

test('a comment that names dev_and_test.exs does not load it', async () => {
  const files = { 'config/config.exs': 'import Config\n# import_config "dev_and_test.exs"\n', 'config/releases.exs': 'import Config\n' };
  const { text } = await generate({ ...phoenix, ...files }, 'libcluster', 'other');
  assert.match(text('config/config.exs'), /^if .* import_config\("dev_and_test.exs"\)/m);
});
