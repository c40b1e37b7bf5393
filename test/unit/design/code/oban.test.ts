/** Tests the edits and steps for a project that already has Oban. A plugin that is added twice stops its boot. */
import assert from 'node:assert/strict';
import test from 'node:test';
import { codeForOption } from '../../../../design/code/code';
import { factsOf } from '../../../support/snippet-needs';

type Files = Readonly<Record<string, string>>;

const entry = '{"0 3 * * *", Shop.Mail, args: %{id: "nightly"}}';
const config = (options: string) => `import Config\n\nconfig :shop, Oban, ${options}\n`;
const importing = (files: Files): Files => ({ 'config/prod.exs': 'import Config\nimport_config "jobs.exs"\n', ...files });
const lock = (version: string): Files => ({ 'mix.lock': `%{"oban": {:hex, :oban, "${version}", "a"}}` });

function project(files: Files, child = '{Oban, Application.fetch_env!(:shop, Oban)}', requirement = '~> 2.18'): Files {
  const dependencies = `{:ecto_sql, "~> 3.13"}, {:postgrex, ">= 0.0.0"}, {:jason, "~> 1.4"}, {:oban, "${requirement}"}`;
  return {
    'mix.exs': `defmodule Shop.MixProject do
  use Mix.Project
  def project, do: [app: :shop, deps: [${dependencies}]]
  def application, do: [mod: {Shop.Application, []}]
end
`,
    'lib/shop/application.ex': `defmodule Shop.Application do
  def start(_type, _args) do
    children = [Shop.Repo, ${child}]
    Supervisor.start_link(children, strategy: :one_for_one)
  end
end
`,
    'lib/shop/repo.ex': 'defmodule Shop.Repo do\n  use Ecto.Repo, otp_app: :shop, adapter: Ecto.Adapters.Postgres\nend\n',
    'config/config.exs': config('repo: Shop.Repo, queues: [default: 5]'),
    ...files,
  };
}

async function generate(files: Files) {
  const code = codeForOption('oban', 'job', 'mail', await factsOf(files, 0));
  const edits = code.files.filter(({ path }) => path.startsWith('config/'));
  return {
    edited: Object.fromEntries(edits.map(({ path, text }) => [path, text])),
    after: { ...files, ...Object.fromEntries(code.files.map(({ path, text }) => [path, text])) },
    notes: code.notes.map(({ text }) => text).join('\n'),
  };
}

test('where a list of plugins cannot be read, none is added, and a step without a time says what Oban must have', async () => {
  const runtime = (options: string) => ({ 'config/runtime.exs': config(options) });
  for (const version of ['2.23.1', '2.24.3'])
    for (const files of [
      project(runtime('Keyword.merge([repo: Shop.Repo], role_options)')),
      project(runtime('[repo: Shop.Repo] ++ role_options')),
      project(runtime('plugins: plugins')),
      project(runtime('plugins: [Oban.Plugins.Pruner] ++ more')),
      project(runtime('plugins: [Oban.Plugins.Pruner | more]')),
      project(runtime('plugins: [Oban.Plugins.Pruner, schedule]')),
      project(runtime('plugins: [Shop.Jobs.schedule()]')),
      project(importing({})),
      project(importing({ 'config/jobs.exs': config('plugins: [Oban.Plugins.Lifeline]') })),
      project(importing({ 'config/jobs.exs': 'import Config\nimport_config "more.exs"\n' })),
      project({ 'config/prod.exs': 'import Config\nimport_config name\n' }),
      project({}, '{Oban, Core.with_plugins(Application.fetch_env!(:shop, Oban))}'),
      project({}, '{Oban, Keyword.put(Application.fetch_env!(:shop, Oban), :plugins, plugins)}'),
    ]) {
      const { edited, notes } = await generate({ ...files, ...lock(version) });
      assert.deepEqual(edited, {}, JSON.stringify(files));
      assert.match(notes, /Make sure that it has Lifeline, .* in its crontab, .* Add only what is missing/, JSON.stringify(files));
      assert.doesNotMatch(notes, /minutes|Oban\.Plugins/);
    }
});

test('a list that is written out is extended, also beside the usual import and a plugin of the project', async () => {
  const own = config('repo: Shop.Repo, queues: [default: 5], plugins: [Shop.Audit, {Oban.Plugins.Pruner, max_age: age}]');
  const { edited, notes } = await generate(project({ 'config/config.exs': `${own}import_config "#{config_env()}.exs"\n` }));
  assert.match(edited['config/config.exs'] ?? '', /max_age: age\},\s+\{Oban\.Plugins\.Lifeline, .*\s+\{Oban\.Plugins\.Cron, /);
  assert.doesNotMatch(notes, /Make sure that it has/);
});

test('an imported file that has no options of Oban does not prevent the edits', async () => {
  const { edited, notes } = await generate(project(importing({ 'config/jobs.exs': 'import Config\nconfig :shop, :search, size: 5\n' })));
  assert.match(edited['config/config.exs'] ?? '', /Oban\.Plugins\.Lifeline, .*\s+\{Oban\.Plugins\.Cron, /);
  assert.doesNotMatch(notes, /Make sure that it has/);
});

test('a `false` is never changed or overridden, and a step says what it costs', async () => {
  for (const version of ['2.23.1', '2.24.3'])
    for (const [option, cost] of [
      ['plugins', /stays `executing` and the job is never scheduled/],
      ['lifeline', /a dead node’s job stays `executing`\./],
    ] as const) {
      const files = { 'config/config.exs': config(`repo: Shop.Repo, queues: [default: 5], ${option}: false`), ...lock(version) };
      const { after, notes } = await generate(project(files));
      assert.ok(after['config/config.exs']?.includes(`${option}: false`));
      assert.doesNotMatch(after['config/config.exs'] ?? '', /rescue_after/);
      assert.match(notes, new RegExp(`config/config\\.exs has \`${option}: false\`.*${cost.source}`));
      assert.doesNotMatch(notes, /minutes/);
    }
  const { edited } = await generate(project({ 'config/dev.exs': config('plugins: false') }));
  assert.deepEqual(Object.keys(edited), ['config/config.exs']);
  assert.match(edited['config/config.exs'] ?? '', /Lifeline[\s\S]*Cron/);
});

test('where a `false` applies to some nodes or environments only, the others get the cron entry, or a step names it', async () => {
  const base = (options: string) => ({ 'config/config.exs': config(`repo: Shop.Repo, queues: [default: 5]${options}`), ...lock('2.24.3') });
  const onWebNodes = (options: string) => ({
    'config/runtime.exs': `import Config\n\nif System.get_env("ROLE") == "web" do\n  config :shop, Oban, ${options}\nend\n`,
  });
  const listed = await generate(project({ ...base(', cron: [crontab: []]'), ...onWebNodes('cron: false') }));
  assert.deepEqual(Object.keys(listed.edited), ['config/config.exs']);
  assert.ok(listed.edited['config/config.exs']?.includes(entry));

  const unlisted = await generate(project({ ...base(''), ...onWebNodes('cron: false, lifeline: false') }));
  assert.deepEqual(unlisted.edited, {});
  assert.match(unlisted.notes, /Make sure that it has Lifeline, .* in its crontab/);

  const inProduction = await generate(
    project({ ...base(', plugins: false'), 'config/prod.exs': config('plugins: [Oban.Plugins.Pruner]') }),
  );
  assert.deepEqual(Object.keys(inProduction.edited), ['config/prod.exs']);
  assert.match(inProduction.edited['config/prod.exs'] ?? '', /Lifeline[\s\S]*Shop\.Mail/);
});

test('the keys of Oban 2.24 are written only if the project is known to have it', async () => {
  const keys = `lifeline: [rescue_after: :timer.minutes(30)],\n`;
  const unused = { 'config/config.exs': 'import Config\n' };
  for (const [files, hasKeys] of [
    [project(lock('2.24.0')), true],
    [project({}, undefined, '~> 2.24'), true],
    [project({ ...unused, ...lock('2.24.3') }, 'Shop.Web'), true],
    [project({}), false],
    [project(lock('2.23.1')), false],
    [project(unused, 'Shop.Web'), false],
  ] as const) {
    const { after, notes } = await generate(files);
    const text = after['config/config.exs'] ?? '';
    const found = [text.includes(keys), text.includes(`\n  cron: [crontab: [${entry}]]\n`), !text.includes('Oban.Plugins')];
    assert.deepEqual(found, [hasKeys, hasKeys, hasKeys], text);
    assert.match(notes, /more than 30 minutes/);
    assert.deepEqual((await generate(after)).edited, {});
  }
});

test('on Oban 2.24, a plugin that the project has, as an entry or a key, gets no second one', async () => {
  for (const options of [
    'plugins: [Oban.Plugins.Lifeline, {Oban.Plugins.Cron, crontab: []}]',
    'lifeline: [rescue_after: {2, :hours}], cron: [crontab: []]',
  ]) {
    const { edited, notes } = await generate(project({ 'config/prod.exs': config(options), ...lock('2.24.3') }));
    assert.deepEqual(Object.keys(edited), ['config/prod.exs']);
    assert.equal(edited['config/prod.exs']?.replace(/\s/g, ''), config(options.replace('[]', `[${entry}]`)).replace(/\s/g, ''));
    assert.doesNotMatch(notes, /minutes/);
  }
});

test('what only development has does not count for production, and is not edited', async () => {
  const own = `queues: [default: 1], plugins: [Oban.Plugins.Lifeline, {Oban.Plugins.Cron, crontab: [${entry}]}]`;
  const line = `config :shop, Oban, ${own}`;
  const runtime = (text: string) => ({ 'config/runtime.exs': `import Config\n\n${text}\n` });
  const base = { 'config/config.exs': config('repo: Shop.Repo, queues: [mail: 5]') };
  for (const version of ['2.23.1', '2.24.3'])
    for (const files of [
      { 'config/dev.exs': config(own) },
      runtime(`if config_env() == :dev do\n  ${line}\nend`),
      runtime(`if config_env() in [:dev, :test] do\n  if jobs? do\n    ${line}\n  end\nend`),
      runtime(`if config_env() == :prod do\n  config :shop, :mode, :live\nelse\n  ${line}\nend`),
      runtime(`case config_env() do\n  :dev ->\n    ${line}\n\n  _other ->\n    :ok\nend`),
    ]) {
      const { edited } = await generate(project({ ...base, ...files, ...lock(version) }));
      assert.deepEqual(Object.keys(edited), ['config/config.exs'], JSON.stringify(files));
      assert.match(edited['config/config.exs'] ?? '', /default: 10.*plugins: .*Plugins\.Lifeline.*Plugins\.Cron.*Shop\.Mail/s);
    }
  for (const head of ['if config_env() == :prod do', 'if config_env() == :dev or staging? do', 'if config_env() == :dev do\n  :ok\nelse'])
    assert.deepEqual((await generate(project({ ...base, ...runtime(`${head}\n  ${line}\nend`) }))).edited, {}, head);
});

test('a plugin that development has in another spelling is left to the user', async () => {
  const { edited, notes } = await generate(project({ 'config/dev.exs': config('crontab: [{"@daily", Shop.Seeds}]') }));
  assert.doesNotMatch(Object.values(edited).join(), /Cron|Shop\.Mail/);
  assert.match(notes, /Make sure that it has .* in its crontab/);
});

test('the time of the new cron entry is given in the time zone of production', async () => {
  const cron = (zone: string) => config(`repo: Shop.Repo, plugins: [{Oban.Plugins.Cron, ${zone}crontab: [{"@daily", Shop.Old}]}]`);
  const [chicago, unknown] = ['timezone: "America/Chicago", ', 'in Oban’s `timezone:`, or in UTC if it has none'];
  for (const [files, zone] of [
    [{ 'config/config.exs': cron('') }, 'UTC'],
    [{ 'config/config.exs': cron(chicago) }, 'in America/Chicago, Oban’s `timezone:`'],
    [{ 'config/config.exs': cron(''), 'config/dev.exs': cron(chicago) }, 'UTC'],
    [{ 'config/config.exs': cron('timezone: zone, ') }, unknown],
    [{ 'config/config.exs': cron(chicago), 'config/prod.exs': cron('timezone: "Asia/Tokyo", ') }, unknown],
  ] as const)
    assert.equal(/every night at 03:00 (.*) \(`0 3/.exec((await generate(project(files))).notes)?.[1], zone);
});
