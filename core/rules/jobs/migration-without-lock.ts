import { roleOf } from '../../analysis/sources/file-role';
import { callsTo, type FileFacts, moduleOf } from '../../elixir/facts';
import { type Call, isAtom } from '../../elixir/ir';
import type { Context, Related, Rule } from '../../lint/rule';
import { childrenIn } from '../../project/children';
import { evidenceOf, runsSeveral } from '../../project/evidence';
import type { ProjectFacts } from '../../project/project';
import { startCallbackOf } from '../../project/usage/startup';
import type { Place } from '../../text/positions';
import { migrationsRunBy } from './analysis/migration-sources';
import { migrationLockSuggestions } from './edits/migration';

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
  summary: 'A migration disables its lock, so instances that start together can run it concurrently.',
  category: 'consistency',
  severity: 'warning',
  onlyInCluster: true,
  hasSuggestions: true,
  rationale: `
    Ecto holds a lock while it migrates, so that only one instance runs each migration. A migration that creates an index
    \`concurrently\` cannot run under that lock, and disables it with \`@disable_migration_lock true\`. Two instances that start
    together then both run it. Either one of them fails and does not start, or Postgres breaks a deadlock, the migration is recorded
    as done, and the index is invalid and never used. Data changes are applied twice.

    A Postgres advisory lock allows concurrent index creation: \`config :shop, Shop.Repo, migration_lock: :pg_advisory_lock\`. Then
    remove \`@disable_migration_lock\`, which disables this lock too.

    This is a warning if the deployment has several instances and each migrates at startup, and information otherwise. Not reported
    if a release command or a job migrates once, or if the project uses \`pg_advisory_lock\`. A call that names a directory,
    a list of modules or one of several repos is reported only if one of those migrations disables the lock.

    Six instances of hex.pm ran such a migration together and left an invalid index.

    The suggestion makes both changes if all repos use Postgres, with ecto_sql 3.9 or later. It is not offered behind a connection
    pooler, if \`migration_lock\` is already set, or if a dynamic repo also migrates other databases. If no migration builds an index
    concurrently, it only removes the attribute.`,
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
      title: 'An image that migrates at startup, with an unknown number of instances',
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
      title: 'The caller is unknown',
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
      title: 'Once per deployment',
      path: 'lib/shop/release.ex',
      project: {
        'priv/repo/migrations/20250101000000_index_orders.exs': index,
        'rel/env.sh.eex': 'export RELEASE_DISTRIBUTION=name\n',
        'fly.toml': '[deploy]\n  release_command = "/app/bin/migrate"\n',
      },
      good: release,
    },
    {
      title: 'An advisory lock allows concurrent indexes',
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
      title: 'An advisory lock does not work behind a pooler',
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
      title: 'No evidence of a second instance',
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
      title: 'The repo also migrates tenant databases',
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
    const runs = callsTo(file, ['Ecto.Migrator.run']).filter(({ args }) => !args.some((arg) => isAtom(arg, 'down')));
    const { run, unlocked } =
      (child ? [undefined] : runs).map((run) => ({ run, unlocked: newestWithoutLock(file, run, project) })).find((each) => each.unlocked) ??
      {};
    if (!unlocked) return;
    const start = !child && run && startOf(file, run, context);
    const isAtStart = child !== undefined || start !== undefined;
    if (!isAtStart && (project.migrations.once || evidenceOf(project) !== 'signs')) return;
    yield {
      range: child?.range ?? (run as Call).callee,
      message: isAtStart
        ? 'Migration without a lock: two starting instances can both run it. Remove `@disable_migration_lock`; give the Repo `migration_lock: :pg_advisory_lock`.'
        : 'Migration without a lock: two instances can run it at once. Remove `@disable_migration_lock`; give the Repo `migration_lock: :pg_advisory_lock`.',
      ...(!(isAtStart && runsSeveral(project)) && { severity: 'info' }),
      related: [...(start ? [start] : []), { message: 'This migration has `@disable_migration_lock true`.', ...unlocked }],
      suggestions: () => migrationLockSuggestions(file, project),
    };
  },
} satisfies Rule;

/** The last migration that turns the lock off: of those before it most have run everywhere. */
function newestWithoutLock(file: FileFacts, run: Call | undefined, project: ProjectFacts): Place | undefined {
  const { code } = project;
  if (code.filesWith(['advisory_lock']).length > 0) return undefined;
  const unlocked = code.filesWith(['@disable_migration_lock true']);
  const newest = unlocked.length > 0 ? unlocked.filter(migrationsRunBy(file, run, project)).at(-1) : undefined;
  const [first] = newest?.functions ?? [];
  return first && { path: first.path, range: first.places.name };
}

/** What shows that every instance migrates when it starts. */
function startOf(file: FileFacts, run: Call, context: Context): Related | undefined {
  const { project } = context;
  const callback = startCallbackOf(file, run, context);
  if (callback) return { message: 'This runs when an instance starts.', path: callback.path, range: callback.places.name };
  const [child] = project?.children.get(moduleOf(file, run)?.name ?? '') ?? [];
  if (child) return { message: 'Every instance starts this child.', ...child };
  const [command] = project?.migrations.atStart ?? [];
  return command && { message: 'This command migrates before it starts the node.', ...command };
}
