import { enginesWithoutPostgres } from '../../libraries/oban';
import { listeners } from '../../libraries/postgres';
import { compareVersions } from '../../libraries/versions';
import { coverageOf } from '../../lint/coverage';
import { addSettingAfter, suggestionOf } from '../../lint/edits/lists';
import { replace } from '../../lint/fix';
import type { Rule } from '../../lint/rule';
import { type ConfigEntry, type ProjectFacts, versionOf } from '../../project/project';
import { discoveryStartsIn } from '../../project/topologies';
import { hasCrontab, moduleIn } from './analysis/oban';
import { inProduction, poolerOf } from './analysis/oban-pooler';

const mix =
  'defmodule Shop.MixProject do\n  use Mix.Project\n  def project, do: [app: :shop, deps: [{:oban, "~> 2.17"}, {:libcluster, "~> 3.5"}]]\nend\n';

const title = 'Use `Oban.Notifiers.PG` (check that every deployment connects all its Oban nodes)';

export default {
  id: 'oban-notifier-behind-pooler',
  summary: 'Oban uses Postgres notifications, which a transaction pooler does not deliver.',
  category: 'availability',
  severity: 'warning',
  onlyInCluster: true,
  hasSuggestions: true,
  rationale: `
    \`prepare: :unnamed\` is set for PgBouncer, Supavisor and other poolers in transaction mode. Behind them, \`LISTEN\` receives
    nothing. Oban’s nodes communicate through it by default, except with the Lite and Dolphin engines. A job that is cancelled or a
    queue that is paused on one node keeps running on the others.

    Before Oban 2.23.1, a node that misses the loss of its leadership can also renew another node’s lease. From then on, both insert
    every cron job. That case is a warning. Without a crontab, or with a later version, the finding is information.

    Give Oban a repo that connects directly to Postgres. If the nodes form a cluster, you can instead set \`notifier:
    Oban.Notifiers.PG\`, which uses distributed Erlang.

    Not reported if the application opens its own \`Postgrex.Notifications\` connection with the settings of that repo, unless the
    repo's address also names a pooler.

    A cluster of two nodes inserted every periodic job twice for 19 days, until one of them restarted.

    The suggestion is not offered without evidence that the nodes are connected, or if libcluster is started conditionally. If only
    some deployments form a cluster, set the notifier for those in \`config/runtime.exs\`: it delivers nothing to nodes that are not
    connected.`,
  references: [
    'https://github.com/oban-bg/oban/issues/1488',
    'https://hexdocs.pm/oban/troubleshooting.html#no-notifications-with-pgbouncer',
    'https://www.pgbouncer.org/features.html',
  ],
  examples: [
    {
      title: 'Two leaders, each with the crontab',
      path: 'config/config.exs',
      project: {
        'mix.exs': mix,
        'config/runtime.exs': 'import Config\n\nconfig :shop, Shop.Repo, url: System.fetch_env!("DATABASE_URL"), prepare: :unnamed\n',
      },
      bad: `
        import Config

        config :shop, Oban,
          repo: Shop.Repo,
          #     ^^^^^^^^^
          queues: [default: 10],
          plugins: [{Oban.Plugins.Cron, crontab: [{"@daily", Shop.Invoices}]}]`,
      good: `
        import Config

        config :shop, Oban,
          repo: Shop.Repo,
          notifier: Oban.Notifiers.PG,
          queues: [default: 10],
          plugins: [{Oban.Plugins.Cron, crontab: [{"@daily", Shop.Invoices}]}]`,
      suggested: [
        `
          import Config

          config :shop, Oban,
            repo: Shop.Repo,
            notifier: Oban.Notifiers.PG,
            queues: [default: 10],
            plugins: [{Oban.Plugins.Cron, crontab: [{"@daily", Shop.Invoices}]}]`,
      ],
    },
    {
      title: 'Only some deployments form a cluster',
      path: 'config/config.exs',
      severity: 'info',
      project: {
        'mix.exs': mix,
        'config/runtime.exs': 'import Config\n\nconfig :shop, Shop.Repo, prepare: :unnamed\n',
        'lib/shop/application.ex':
          'defmodule Shop.Application do\n  def discovery(topologies), do: if(Shop.clustered?(), do: [{Cluster.Supervisor, [topologies]}], else: [])\nend',
      },
      bad: `
        import Config

        config :shop, Oban, repo: Shop.Repo, queues: [default: 10]
        #                         ^^^^^^^^^`,
      suggested: [],
    },
    {
      title: 'A later version, in an umbrella: a queue is paused on one node only',
      path: 'config/prod.exs',
      project: {
        'mix.exs': 'defmodule Umbrella.MixProject do\n  use Mix.Project\n  def project, do: [apps_path: "apps"]\nend\n',
        'apps/mail/mix.exs':
          'defmodule Mail.MixProject do\n  use Mix.Project\n  def project, do: [app: :mail, deps: [{:oban, "~> 2.24"}, {:libcluster, "~> 3.5"}]]\nend\n',
      },
      bad: `
        import Config

        config :mail, Mail.Repo, prepare: :unnamed, pool_size: 20
        config :mail, Mail.Oban, repo: Mail.Repo, queues: [default: 10], plugins: []
        #                              ^^^^^^^^^`,
      severity: 'info',
    },
    {
      title: 'A separate repo that connects directly',
      path: 'config/config.exs',
      project: {
        'mix.exs': mix,
      },
      good: `
        import Config

        config :shop, Shop.Repo, prepare: :unnamed
        config :shop, Shop.DirectRepo, pool_size: 2
        config :shop, Oban, repo: Shop.DirectRepo, queues: [default: 10]`,
    },
    {
      title: 'A discovery strategy listens on the same database',
      path: 'config/config.exs',
      project: {
        'mix.exs': mix,
        'lib/shop/strategy.ex': `defmodule Shop.Strategy do
  use GenServer
  def init(_), do: {:ok, %{options: [url: url(Application.get_env(:shop, Shop.Repo))]}, {:continue, :connect}}
  defp url(repo), do: "postgresql://#{repo[:hostname]}:#{repo[:port]}"
  def handle_continue(:connect, state), do: {:noreply, Map.put(state, :listener, ${listeners[0]}.start_link(state.options))}
end`,
      },
      good: `
        import Config

        config :shop, Shop.Repo, prepare: :unnamed
        config :shop, Oban, repo: Shop.Repo, queues: [default: 10]`,
    },
    {
      title: 'A file that nothing imports',
      path: 'config/config.exs',
      project: {
        'mix.exs': mix,
        'config/prod.exs': 'import Config\n',
        'config/production_checks.exs': 'import Config\n\nconfig :shop, Shop.Repo, prepare: :unnamed\n',
      },
      good: `
        import Config

        config :shop, Oban, repo: Shop.Repo, queues: [default: 10]
        import_config "#{config_env()}.exs"`,
    },
    {
      title: 'Development has no pooler',
      path: 'config/dev.exs',
      project: {
        'mix.exs': mix,
        'config/prod.exs': 'import Config\n\nconfig :shop, Shop.Repo, prepare: :unnamed\nconfig :shop, Oban, queues: [default: 10]\n',
      },
      good: `
        import Config

        config :shop, Oban, repo: Shop.Repo`,
    },
    {
      title: 'Nodes that may not be connected',
      path: 'config/config.exs',
      project: { 'mix.exs': mix.replace(', {:libcluster, "~> 3.5"}', '') },
      severity: 'info',
      bad: `
        config :shop, Shop.Repo, prepare: :unnamed
        config :shop, Oban, repo: Shop.Repo, queues: [default: 10]
        #                         ^^^^^^^^^`,
      suggested: [],
    },
  ],
  triggers: { words: ['repo'], pattern: /\bqueues\b|\bOban\b/ },

  *check(file, { project }) {
    if (!project?.dependencies.has('oban') || coverageOf(project, 'oban') === 'incompatible') return;
    for (const entry of project.config.filter(inProduction)) {
      if (entry.path !== file.path || entry.keys.length !== 2 || entry.keys[1] !== 'repo') continue;
      const settings = project.config.filter((other) => other.app === entry.app && other.keys[0] === entry.keys[0] && inProduction(other));
      const pooled = poolerOf(project, moduleIn(entry.evaluated));
      if (!pooled || !settings.some(({ keys }) => keys[1] === 'queues') || hasOtherNotifier(settings)) continue;
      const twice = settings.some(hasCrontab) && compareVersions(versionOf(project, 'oban') ?? '0', '2.23.1') < 0;
      const given = settingsNamed(settings, 'notifier');
      const edits =
        given.length > 0
          ? given.map(({ path, value }) => ({ path, ...replace(value.range, 'Oban.Notifiers.PG') }))
          : [addSettingAfter(project, entry, 'notifier: Oban.Notifiers.PG')];
      yield {
        range: entry.value.range,
        ...(!twice && { severity: 'info' }),
        message: `${pooled.isNamed ? 'Oban behind a pooler (`prepare: :unnamed`)' : 'If `prepare: :unnamed` means a pooler, Oban'} gets no LISTEN/NOTIFY: ${twice ? 'two leaders can insert each cron job twice' : 'nodes miss cancelled jobs and paused queues'}. ${alwaysConnects(project) && project.signs.some(({ what }) => !onlyNamesNodes.test(what)) ? 'Set `notifier: Oban.Notifiers.PG`.' : 'Give Oban a repo that bypasses the pooler.'}`,
        related: [{ message: 'This setting is usual for a transaction pooler.', path: pooled.path, range: pooled.range }],
        suggestions: () => (alwaysConnects(project) ? suggestionOf(title, edits, file.path) : []),
      };
    }
  },
} satisfies Rule;

/** Signs of a cluster that connect no nodes. */
const onlyNamesNodes = /^(?:-name|RELEASE_DISTRIBUTION=name|\d+ replicas)$/;

function alwaysConnects({ signs, code }: ProjectFacts): boolean {
  const starts = code.gather([/Supervisor/], discoveryStartsIn);
  return signs.length > 0 && (starts.length === 0 || starts.includes(true));
}

const settingsNamed = (settings: readonly ConfigEntry[], name: string): readonly ConfigEntry[] =>
  settings.filter(({ keys }) => keys.length === 2 && keys[1] === name);

/** Whether another notifier may be set, or be the default of the engine. */
function hasOtherNotifier(settings: readonly ConfigEntry[]): boolean {
  const [notifiers = [], engines = []] = ['notifier', 'engine'].map((name) =>
    settingsNamed(settings, name).map(({ evaluated }) => moduleIn(evaluated)),
  );
  if (notifiers.length > 0) return notifiers.some((notifier) => notifier !== 'Oban.Notifiers.Postgres');
  return engines.some((engine) => engine === undefined || enginesWithoutPostgres.includes(engine));
}
