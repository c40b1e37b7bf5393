import { textOf, type Value } from '../../analysis/values/evaluation/value';
import { type FileFacts, groupBy } from '../../elixir/facts';
import { descendants, type Expr, isAtom, stringValue } from '../../elixir/ir';
import { otherPlugins } from '../../libraries/oban';
import { compareVersions } from '../../libraries/versions';
import { coverageOf } from '../../lint/coverage';
import type { Rule } from '../../lint/rule';
import { type ConfigEntry, versionOf } from '../../project/project';
import type { Range } from '../../text/positions';
import { hasCrontab, isDisabled, isProduction, type Worker, workersIn } from './analysis/oban';
import { withLifeline } from './edits/oban';

const application = {
  'lib/mail.ex':
    'defmodule Mail do\n  use Oban.Worker\n  def perform(_job), do: :ok\n  def later(args), do: args |> Mail.new() |> Oban.insert()\nend\n',
  'mix.exs': 'defmodule Shop.MixProject do\n  use Mix.Project\n  def project, do: [app: :shop, deps: [{:oban, "~> 2.19"}]]\nend\n',
};

const withInvoices = (options: string) => ({
  ...application,
  'lib/invoice.ex': `defmodule Invoice do\n  use Oban.Worker, ${options}\nend\n`,
});

const withCrontab = `
  config :shop, Oban,
    queues: [mail: 5],
    plugins: [{Oban.Plugins.Cron, crontab: [{"@daily", Invoice}]}]
    #        ^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^`;

export default {
  id: 'oban-orphans-not-rescued',
  summary: 'Oban runs without Lifeline, so the jobs of a killed node stay `executing` forever.',
  category: 'availability',
  severity: 'warning',
  hasSuggestions: true,
  rationale: `
    A node can be killed by its memory limit, by a host failure, or by a deployment that does not wait for it. Its running jobs stay
    \`executing\` in the database, and no other node picks them up. They are neither retried nor reported as failed, and a \`unique\`
    job blocks new ones. Oban does not rescue such jobs by default. The Lifeline plugin does, since Oban 2.11.

    Lifeline uses only elapsed time: it rescues jobs that have been \`executing\` for longer than \`rescue_after\`, one hour by default.
    Set it above your longest job, or that job runs twice. Oban Pro’s \`DynamicLifeline\` checks which nodes are alive instead.

    This is a warning if one orphaned job blocks all later ones, or if several workers, or a unique one, have jobs that no crontab
    inserts again. Otherwise it is information.

    Reported when production has no plugins, or a literal list of plugins without Lifeline, and \`lifeline:\` is absent or \`false\`.
    Not reported if a plugin is unknown or the project’s own, if another Oban instance with the same table has Lifeline, for an
    instance without queues or with \`peer: false\`, or if other code in the project mentions Lifeline. The suggestion adds it with
    one hour, or more if a worker's \`timeout/1\` allows more.`,
  references: [
    'https://hexdocs.pm/oban/ready_for_production.html#rescuing-jobs',
    'https://hexdocs.pm/oban/Oban.Plugins.Lifeline.html',
    'https://oban.pro/docs/pro/Oban.Pro.Plugins.DynamicLifeline.html',
  ],
  examples: [
    {
      title: 'Old jobs are pruned, but orphaned jobs are not rescued',
      path: 'config/config.exs',
      project: withInvoices('queue: :invoices'),
      severity: 'warning',
      bad: `
        import Config

        config :shop, Oban,
          repo: Shop.Repo,
          queues: [mail: 10, invoices: 2],
          plugins: [Oban.Plugins.Pruner]
          #        ^^^^^^^^^^^^^^^^^^^^^`,
      good: `
        import Config

        config :shop, Oban,
          repo: Shop.Repo,
          queues: [mail: 10, invoices: 2],
          plugins: [Oban.Plugins.Pruner, Oban.Plugins.Lifeline]`,
      suggested: [
        `
          import Config

          config :shop, Oban,
            repo: Shop.Repo,
            queues: [mail: 10, invoices: 2],
            plugins: [Oban.Plugins.Pruner, {Oban.Plugins.Lifeline, rescue_after: :timer.hours(1)}]`,
      ],
    },
    {
      title: 'Production overrides the plugins',
      severity: 'info',
      path: 'config/runtime.exs',
      project: {
        ...application,
        'config/config.exs':
          'import Config\n\nconfig :clinic, Clinic.Oban, repo: Clinic.Repo, queues: [reminders: 5], plugins: [Oban.Plugins.Lifeline]\n',
      },
      bad: `
        import Config

        if config_env() == :prod do
          config :clinic, Clinic.Oban,
            plugins: [
            #        ^
              {Oban.Plugins.Pruner, max_age: 86_400},
              {Oban.Plugins.Cron, crontab: [{"@daily", Clinic.Reminders}]}
            ]
        end`,
      good: `
        import Config

        if config_env() == :prod do
          config :clinic, Clinic.Oban,
            plugins: [
              {Oban.Plugins.Pruner, max_age: 86_400},
              {Oban.Plugins.Cron, crontab: [{"@daily", Clinic.Reminders}]},
              Oban.Plugins.Lifeline
            ]
        end`,
    },
    {
      title: 'A later file adds it for production',
      path: 'config/config.exs',
      project: {
        ...application,
        'config/prod.exs':
          'import Config\n\nconfig :fleet, Oban, plugins: [Oban.Plugins.Pruner, {Oban.Plugins.Lifeline, rescue_after: :timer.hours(2)}]\n',
      },
      good: 'import Config\n\nconfig :fleet, Oban, repo: Fleet.Repo, queues: [routes: 4], plugins: [Oban.Plugins.Pruner]',
    },
    {
      title: 'Oban Pro',
      path: 'config/config.exs',
      project: application,
      good: `
        config :bank, Oban,
          engine: Oban.Pro.Engines.Smart,
          queues: [transfers: 10],
          plugins: [Oban.Plugins.Pruner, Oban.Pro.Plugins.DynamicLifeline]`,
    },
    {
      title: 'The `lifeline:` option of later versions',
      path: 'config/config.exs',
      project: application,
      good: 'config :shop, Oban, queues: [mail: 10], lifeline: [rescue_after: {2, :hours}], plugins: [Shop.JobMetrics, Oban.Plugins.Gossip]',
    },
    {
      title: 'Another Oban instance rescues the jobs of the same table',
      path: 'config/config.exs',
      project: application,
      good: `
        import Config

        config :market, Market.Oban.Web, name: :web, repo: Market.Repo, queues: [mail: 5], plugins: [Oban.Plugins.Pruner]
        config :market, Market.Oban.Prices, name: :prices, repo: Market.Repo, queues: [prices: 25], plugins: [Oban.Plugins.Lifeline]`,
    },
    {
      title: 'The application rescues jobs at startup',
      path: 'config/config.exs',
      project: {
        ...application,
        'lib/shop/startup.ex': `
          defmodule Shop.Startup do
            import Ecto.Query

            def free_jobs do
              Shop.Repo.update_all(from(j in Oban.Job, where: j.state == "executing"), set: [state: "available"])
            end
          end`,
      },
      good: 'config :shop, Oban, repo: Shop.Repo, queues: [mail: 10], plugins: [Oban.Plugins.Pruner]',
    },
    {
      title: 'A node that only inserts jobs',
      path: 'config/config.exs',
      project: application,
      good: 'config :shop, Oban, repo: Shop.Repo, queues: [], plugins: [Oban.Plugins.Pruner]',
    },
    {
      title: 'Tests',
      path: 'config/test.exs',
      project: application,
      good: 'config :shop, Oban, testing: :manual, queues: [mail: 10], plugins: [Oban.Plugins.Pruner]',
    },
    {
      title: 'No plugins at all',
      severity: 'info',
      path: 'config/config.exs',
      project: application,
      bad: `
        import Config

        config :shop, Oban, repo: Shop.Repo, queues: [mail: 5]
        #                                    ^^^^^^^`,
      suggested: [
        `
          import Config

          config :shop, Oban,
            repo: Shop.Repo,
            queues: [mail: 5],
            plugins: [{Oban.Plugins.Lifeline, rescue_after: :timer.hours(1)}]`,
      ],
    },
    {
      title: 'The crontab inserts the job again',
      path: 'config/config.exs',
      project: withInvoices('queue: :mail'),
      severity: 'info',
      bad: withCrontab,
    },
    {
      title: 'One orphaned job blocks all later ones',
      path: 'config/config.exs',
      project: withInvoices('max_attempts: 1, unique: [period: :infinity]'),
      severity: 'warning',
      bad: withCrontab,
    },
  ],
  triggers: { words: ['plugins', 'queues'], pattern: /\bOban\b/ },

  *check(file, { project }) {
    // Before 2.11 there is no such plugin. What a package configures is for its own development.
    if (!project || project.package || !isProduction(file.path) || compareVersions(versionOf(project, 'oban') ?? '0', '2.11') < 0) return;
    if (coverageOf(project, 'oban') === 'incompatible') return;
    const production = project.config.filter(({ environment }) => environment === undefined || environment === 'prod');
    const seen = new Set<string>();
    for (const { app, keys } of production) {
      const [name, key] = keys;
      const instance = `${app} ${name}`;
      if (key !== 'queues' || keys.length !== 2 || seen.has(instance)) continue;
      seen.add(instance);
      const settings = production.filter((other) => other.app === app && other.keys[0] === name);
      const lists = holding(settings.filter(isSetting('plugins')));
      const isEmpty = lists.every(({ value }) => value.kind === 'list' && value.items.length === 0);
      const range =
        (lists.length === 0 && name === 'Oban') || (isEmpty && settings.some(isSetting('lifeline')))
          ? queuesIn(file, settings)
          : pluginsIn(file, lists);
      if (!range) continue;
      if (!hasQueues(settings) || settings.some(neverLeads) || mayEnableLifeline(settings) || settings.some(isSetting('testing'))) continue;
      if (lists.some(mayRescue) || isRescuedByAnother(production, settings)) continue;
      if (project.code.gather([/Lifeline|"executing"/], rescuesIn).length > 0) continue;
      const workers = project.code
        .gather([/use Oban(?:\.Pro)?\.Worker/], workersIn)
        .filter((worker) => !worker.hasOneAttempt || worker.isUniqueForEver);
      if (workers.length === 0) continue;
      yield {
        range,
        ...(!workers.some((worker) => worker.isUniqueForEver) && !reliesOn(workers, settings) && { severity: 'info' as const }),
        message:
          'Orphaned Oban jobs are not rescued: if a node is killed, its jobs stay `executing` forever and are never retried. Enable `Oban.Plugins.Lifeline`.',
        suggestions: () => withLifeline(file, project, settings, lists, workers),
      };
    }
  },
} satisfies Rule;

/** Whether the application relies on its jobs: several kinds of them, or a unique one, do not come again by the crontab. */
function reliesOn(workers: readonly Worker[], settings: readonly ConfigEntry[]): boolean {
  const named = settings.filter(hasCrontab).flatMap(({ value }) => [...descendants(value)]);
  const lost = workers.filter(({ name }) => !named.some((e) => e.kind === 'alias' && e.name === name));
  return lost.length > 1 || lost.some(({ isUnique }) => isUnique);
}

const isSetting =
  (name: string) =>
  ({ keys }: ConfigEntry): boolean =>
    keys.length === 2 && keys[1] === name;

const mayEnableLifeline = (settings: readonly ConfigEntry[]): boolean =>
  holding(settings.filter(isSetting('lifeline'))).some(({ evaluated }) => !isDisabled(evaluated));

/** Only the leader rescues: for a node with `peer: false` another one does. */
const neverLeads = (entry: ConfigEntry): boolean => isSetting('peer')(entry) && isAtom(entry.value, 'false');

/** The list of Oban's plugins, where it stands in this file and is wholly known. */
function pluginsIn(file: FileFacts, lists: readonly ConfigEntry[]): Range | undefined {
  const list = lists.find(({ path }) => path === file.path);
  return list?.value.kind === 'list' && pluginsOf(list)?.some((plugin) => plugin.startsWith('Oban.')) ? list.value.range : undefined;
}

/** Without any plugins, the finding stands where the queues are first set. */
function queuesIn(file: FileFacts, settings: readonly ConfigEntry[]): Range | undefined {
  const first = settings.find(isSetting('queues'));
  return first?.path === file.path ? first.keyRange : undefined;
}

function hasQueues(settings: readonly ConfigEntry[]): boolean {
  return settings.some(({ keys, value }) => keys[1] === 'queues' && value.kind === 'list' && value.items.length > 0);
}

/** The settings that may hold: the last one that stands under no condition but that of the environment, and those after it. */
function holding(settings: readonly ConfigEntry[]): readonly ConfigEntry[] {
  const certain = settings.map(
    ({ conditions, environment, path }) => conditions <= (environment === 'prod' && !/prod\.exs$/.test(path) ? 1 : 0),
  );
  return settings.slice(Math.max(certain.lastIndexOf(true), 0));
}

/** The modules of a list of plugins that is wholly known. */
function pluginsOf({ evaluated: value }: ConfigEntry): readonly string[] | undefined {
  if (value.kind !== 'list' || value.open) return undefined;
  const names = value.items.map((item: Value) => (item.kind === 'tuple' ? item.items[0] : item));
  return names.every((name) => name?.kind === 'module') ? names.map((name) => (name?.kind === 'module' ? name.name : '')) : undefined;
}

function mayRescue(entry: ConfigEntry): boolean {
  return pluginsOf(entry)?.some((plugin) => !otherPlugins.test(plugin)) ?? entry.value.kind !== 'atom';
}

/** Whether another Oban with the same table has Lifeline: it frees all jobs of the table, whatever their queues. */
function isRescuedByAnother(production: readonly ConfigEntry[], settings: readonly ConfigEntry[]): boolean {
  const table = tableOf(settings);
  const instances = groupBy(production, ({ app, keys }) => `${app} ${keys[0]}`);
  return [...instances.values()].some((other) => {
    if (other[0] === settings[0] || tableOf(other) !== table) return false;
    return mayEnableLifeline(other) || holding(other.filter(isSetting('plugins'))).some(mayRescue);
  });
}

/** The repository and prefix. */
function tableOf(settings: readonly ConfigEntry[]): string {
  const values = ['repo', 'prefix'].map((name) => settings.filter(isSetting(name)).at(-1)?.evaluated);
  return values.map((value) => value && (textOf(value) ?? '?')).join(' ');
}

/** Where code names Lifeline, and may add the plugin when Oban starts, or looks for jobs that are `executing` itself. */
function rescuesIn({ path, exprs }: FileFacts): readonly Range[] {
  if (path.endsWith('.exs') || !isProduction(path)) return [];
  const isAboutJobs = exprs.some((e) => e.kind === 'alias' && e.name === 'Oban.Job');
  const rescues = (e: Expr): boolean => (e.kind === 'alias' ? e.name.endsWith('Lifeline') : isAboutJobs && stringValue(e) === 'executing');
  return exprs.filter(rescues).map(({ range }) => range);
}
