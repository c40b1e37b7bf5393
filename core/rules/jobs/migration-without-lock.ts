import { roleOf } from '../../analysis/role';
import { callsTo, type FileFacts, moduleOf } from '../../elixir/facts';
import type { Call } from '../../elixir/ir';
import type { Context, Related, Rule } from '../../lint/rule';
import { childrenIn } from '../../project/children';
import { evidenceOf, runsSeveral } from '../../project/evidence';
import type { ProjectFacts } from '../../project/project';
import { startCallbackOf } from '../../project/usage/startup';
import type { Place } from '../../text/positions';
import { migrationLockSuggestions } from './shared/migration-suggestion';

const index = `
  defmodule Shop.Repo.Migrations.IndexOrders do
    use Ecto.Migration
    @disable_ddl_transaction true
    @disable_migration_lock true

    def change, do: create(index(:orders, [:user_id], concurrently: true))
  end`;
const repo = 'defmodule Shop.Repo do\n  use Ecto.Repo, otp_app: :shop, adapter: Ecto.Adapters.Postgres\nend\n';
const release = `
  defmodule Shop.Release do
    def migrate do
      for repo <- Application.fetch_env!(:shop, :ecto_repos) do
        {:ok, _, _} = Ecto.Migrator.with_repo(repo, &Ecto.Migrator.run(&1, :up, all: true))
      end
    end
  end`;

export default {
  id: 'migration-without-lock',
  summary: 'Instances that start together run the same migration at the same time.',
  category: 'consistency',
  severity: 'warning',
  onlyInCluster: true,
  hasSuggestions: true,
  rationale: `
    Ecto holds a lock while it migrates, so that only one of several instances does. A migration that creates an index \`concurrently\` cannot run under
    that lock, and turns it off with \`@disable_migration_lock true\`. Two instances that start together then both run it: one fails and does not start, or
    Postgres ends a deadlock, the migration counts as done, and the index is invalid and never used. What changes rows is done twice.

    Postgres has a lock that lets indexes be created: \`config :shop, Shop.Repo, migration_lock: :pg_advisory_lock\`. Migrations then need no
    \`@disable_migration_lock\`, which turns off this lock as well.

    A warning where the deployment has several instances and each migrates when it starts; else information. Silent where
    a release command or a job does it once, and where the project uses \`pg_advisory_lock\`.

    Six instances of hex.pm did so, and were left with an invalid index.

    The suggestion makes both changes where all repositories use Postgres, with ecto_sql 3.9 or later. It is withheld behind a
    connection pooler, where \`migration_lock\` is already set, and where a dynamic repository migrates other databases too. If no migration
    builds an index concurrently, it only removes the attribute.`,
  references: [
    'https://github.com/hexpm/hexpm/commit/930ae8b7',
    'https://hexdocs.pm/ecto_sql/Ecto.Migration.html#index/3-adding-dropping-indexes-concurrently',
  ],
  examples: [
    {
      title: 'A process that migrates when the node starts',
      path: 'lib/shop/migrator.ex',
      severity: 'warning',
      project: {
        'config/config.exs': 'import Config\n\nconfig :shop,\n  ecto_repos: [Shop.Repo]\n\nconfig :logger, level: :info\n',
        'lib/shop/repo.ex': repo,
        'compose.yaml': 'services:\n  web:\n    build: .\n    scale: 2\n',
        'priv/repo/migrations/20250101000000_index_orders.exs': index,
        'rel/env.sh.eex': 'export RELEASE_DISTRIBUTION=name\n',
      },
      bad: `
        defmodule Shop.Migrator do
          use GenServer, restart: :transient

          def init(_), do: {:ok, nil, {:continue, :migrate}}

          def handle_continue(:migrate, _) do
            Ecto.Migrator.run(Shop.Repo, :up, all: true)
          # ^^^^^^^^^^^^^^^^^
            {:stop, :normal, nil}
          end
        end`,
      suggested: [
        {
          'config/config.exs': `
          import Config

          config :shop,
            ecto_repos: [Shop.Repo]

          config :shop, Shop.Repo, migration_lock: :pg_advisory_lock

          config :logger, level: :info`,
          'priv/repo/migrations/20250101000000_index_orders.exs': `
          defmodule Shop.Repo.Migrations.IndexOrders do
            use Ecto.Migration
            @disable_ddl_transaction true

            def change, do: create(index(:orders, [:user_id], concurrently: true))
          end`,
        },
      ],
    },
    {
      title: 'An image that migrates before it starts, perhaps on one host',
      severity: 'info',
      path: 'lib/shop/release.ex',
      project: {
        'priv/repo/migrations/20250101000000_index_orders.exs': index,
        'rel/env.sh.eex': 'export RELEASE_DISTRIBUTION=name\n',
        Dockerfile: 'FROM debian\nCMD ["sh", "-c", "bin/shop eval Shop.Release.migrate && exec bin/shop start"]\n',
      },
      bad: `
        defmodule Shop.Release do
          def migrate do
            for repo <- Application.fetch_env!(:shop, :ecto_repos) do
              {:ok, _, _} = Ecto.Migrator.with_repo(repo, &Ecto.Migrator.run(&1, :up, all: true))
              #                                            ^^^^^^^^^^^^^^^^^
            end
          end
        end`,
    },
    {
      title: 'A child of the application',
      severity: 'info',
      path: 'lib/depot/application.ex',
      project: {
        'priv/repo/migrations/20250101000000_index_orders.exs': index,
        'rel/env.sh.eex': 'export RELEASE_DISTRIBUTION=name\n',
      },
      bad: `
        defmodule Depot.Application do
          use Application

          def start(_type, _args) do
            children = [Depot.Repo, {Ecto.Migrator, repos: [Depot.Repo]}, Depot.Robots]
            #                       ^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^
            Supervisor.start_link(children, strategy: :one_for_one)
          end
        end`,
    },
    {
      title: 'Nothing tells who calls it',
      path: 'lib/shop/release.ex',
      project: {
        'priv/repo/migrations/20250101000000_index_orders.exs': index,
        'rel/env.sh.eex': 'export RELEASE_DISTRIBUTION=name\n',
      },
      bad: `
        defmodule Shop.Release do
          def migrate, do: Ecto.Migrator.run(Shop.Repo, :up, all: true)
          #                ^^^^^^^^^^^^^^^^^
        end`,
      severity: 'info',
    },
    {
      title: 'Once for each deployment',
      path: 'lib/shop/release.ex',
      project: {
        'priv/repo/migrations/20250101000000_index_orders.exs': index,
        'rel/env.sh.eex': 'export RELEASE_DISTRIBUTION=name\n',
        'fly.toml': '[deploy]\n  release_command = "/app/bin/migrate"\n',
      },
      good: release,
    },
    {
      title: 'A lock that indexes can be created under',
      path: 'lib/shop/release.ex',
      project: {
        'priv/repo/migrations/20250101000000_index_orders.exs': index.replace('    @disable_migration_lock true\n', ''),
        'config/config.exs': 'import Config\nconfig :shop, Shop.Repo, migration_lock: :pg_advisory_lock\n',
        'rel/env.sh.eex': 'export RELEASE_DISTRIBUTION=name\n',
        Dockerfile: 'FROM debian\nCMD ["sh", "-c", "bin/shop eval Shop.Release.migrate && exec bin/shop start"]\n',
      },
      good: release,
    },
    {
      title: 'Behind a pooler an advisory lock does not hold',
      path: 'lib/shop/release.ex',
      severity: 'info',
      project: {
        'priv/repo/migrations/20250101000000_index_orders.exs': index,
        'rel/env.sh.eex': 'export RELEASE_DISTRIBUTION=name\n',
        'config/config.exs': 'import Config\n\nconfig :shop, Shop.Repo, prepare: :unnamed\n',
        'lib/shop/repo.ex': repo,
      },
      bad: `
        def migrate, do: Ecto.Migrator.run(Shop.Repo, :up, all: true)
        #                ^^^^^^^^^^^^^^^^^`,
      suggested: [],
    },
    {
      title: 'Nothing shows a second instance',
      path: 'lib/shop/release.ex',
      project: { 'priv/repo/migrations/20250101000000_index_orders.exs': index },
      good: release,
    },
    {
      title: 'Without a concurrent index the default lock is enough',
      path: 'lib/shop/release.ex',
      severity: 'info',
      project: {
        'priv/repo/migrations/20250101000000_index_orders.exs': index.replace(', concurrently: true', ''),
        'rel/env.sh.eex': 'export RELEASE_DISTRIBUTION=name\n',
        'config/config.exs': 'import Config\n\nconfig :shop, ecto_repos: [Shop.Repo]\n',
        'lib/shop/repo.ex': repo,
      },
      bad: `
        def migrate, do: Ecto.Migrator.run(Shop.Repo, :up, all: true)
        #                ^^^^^^^^^^^^^^^^^`,
      suggested: [
        {
          'priv/repo/migrations/20250101000000_index_orders.exs': `
          defmodule Shop.Repo.Migrations.IndexOrders do
            use Ecto.Migration
            @disable_ddl_transaction true

            def change, do: create(index(:orders, [:user_id]))
          end`,
        },
      ],
    },
    {
      title: 'The repository also migrates the databases of tenants',
      path: 'lib/shop/release.ex',
      severity: 'info',
      project: {
        'priv/repo/migrations/20250101000000_index_orders.exs': index,
        'rel/env.sh.eex': 'export RELEASE_DISTRIBUTION=name\n',
        'config/config.exs': 'import Config\n\nconfig :shop, ecto_repos: [Shop.Repo]\n',
        'lib/shop/repo.ex': repo,
      },
      bad: `
        def migrate(tenant), do: Ecto.Migrator.run(Shop.Repo, :up, all: true, dynamic_repo: tenant)
        #                        ^^^^^^^^^^^^^^^^^`,
      suggested: [],
    },
  ],
  triggers: { words: ['Migrator'] },

  *check(file, context) {
    const { project } = context;
    if (!project || roleOf(file.path) !== 'production') return;
    const child = childrenIn(file).find(({ module }) => module === 'Ecto.Migrator');
    const run = callsTo(file, ['Ecto.Migrator.run']).find(({ args }) => !args.some((arg) => arg.kind === 'atom' && arg.value === 'down'));
    const unlocked = (child ?? run) && newestWithoutLock(project);
    if (!unlocked) return;
    const start = !child && run && startOf(file, run, context);
    const isAtStart = child !== undefined || start !== undefined;
    if (!isAtStart && (project.migrations.once || evidenceOf(project) !== 'signs')) return;
    yield {
      range: child?.range ?? (run as Call).callee,
      message: isAtStart
        ? 'Instances that start together both run the migration that disables its lock. Keep the lock on, with `migration_lock: :pg_advisory_lock`.'
        : 'A migration disables its lock, so two instances can run it at once. Keep the lock on, with `migration_lock: :pg_advisory_lock`.',
      ...(!(isAtStart && runsSeveral(project)) && { severity: 'info' }),
      related: [...(start ? [start] : []), { message: 'This migration has `@disable_migration_lock true`.', ...unlocked }],
      suggestions: () => migrationLockSuggestions(file, project),
    };
  },
} satisfies Rule;

/** The last migration that turns the lock off: of those before it most have run everywhere. */
function newestWithoutLock({ code }: ProjectFacts): Place | undefined {
  if (code.filesWith(['advisory_lock']).length > 0) return undefined;
  const newest = code
    .filesWith(['@disable_migration_lock true'])
    .filter(({ path }) => path.endsWith('.exs'))
    .at(-1);
  const [first] = newest?.functions ?? [];
  return first && { path: first.path, range: first.places.name };
}

/** What shows that every instance migrates when it starts. */
function startOf(file: FileFacts, run: Call, context: Context): Related | undefined {
  const { project } = context;
  const callback = startCallbackOf(file, run, context);
  if (callback) return { message: 'This runs when an instance starts.', path: callback.path, range: callback.places.name };
  const [child] = project?.children.get(moduleOf(file, run)?.name ?? '') ?? [];
  if (child) return { message: 'It is started with each instance.', ...child };
  const [command] = project?.migrations.atStart ?? [];
  return command && { message: 'This migrates before it starts the node.', ...command };
}
