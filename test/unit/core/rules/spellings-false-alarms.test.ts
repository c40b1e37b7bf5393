/** Common correct code that resembles a bug, each paired with that bug as `«bug¦correct»`. */
import { type Files, mixFile, moduleFile, testVariations } from '../../../support/variations';

const repo = moduleFile('Depot.Repo', 'use Ecto.Repo, otp_app: :depot, adapter: Ecto.Adapters.Postgres');
const server = (name: string, code: string): Files => moduleFile(name, `use GenServer\n${code}`);
const application = (children: string): Files =>
  moduleFile(
    'Depot.Application',
    `use Application\ndef start(_, _), do: Supervisor.start_link([${children}], strategy: :one_for_one, name: Depot.Supervisor)`,
  );

const migration = (name: string, attribute = '') =>
  `defmodule ${name} do\n  use Ecto.Migration\n  ${attribute}\n  def change, do: :ok\nend\n`;
const noLock = '@disable_migration_lock true';
const migrator = (code: string): Files => server('Depot.Tenants', `alias Ecto.Migrator\nalias Depot.{Labels, Repo}\n${code}`);
const labels = { 'lib/depot/labels.ex': migration('Depot.Labels', `«${noLock}¦»`) };
const tenants = { 'priv/repo/tenants/1_labels.exs': migration('Depot.TenantLabels', `«${noLock}¦»`) };

testVariations(
  'migration-without-lock',
  { ...mixFile('{:libcluster, "~> 3.5"}'), ...repo, 'priv/repo/migrations/1_index.exs': migration('Depot.Index', noLock) },
  {
    'a list of modules': { ...labels, ...migrator('def init(_), do: Migrator.run(Repo, [{1, Labels}], :up, all: true)') },
    'an attribute, piped': {
      ...labels,
      ...migrator('@steps [{1, Labels}]\ndef init(_), do: Repo |> Migrator.run(@steps, :up, all: true)'),
    },
    'a list from another module': {
      ...labels,
      ...moduleFile('Depot.Steps', '@all [Depot.Labels]\ndef all, do: Enum.with_index(@all, fn module, index -> {index, module} end)'),
      ...migrator('def init(_), do: Migrator.with_repo(Repo, &Migrator.run(&1, Depot.Steps.all(), :up, all: true))'),
    },
    'a list that a helper is given': {
      ...labels,
      ...migrator('def init(_), do: up([{1, Labels}])\ndefp up(steps), do: Migrator.run(Repo, steps, :up, all: true)'),
    },
    'a directory of the application': {
      ...tenants,
      ...migrator('def init(_), do: Migrator.run(Repo, Application.app_dir(:depot, "priv/repo/tenants"), :up, all: true)'),
    },
    migrations_path: {
      ...tenants,
      ...migrator('def init(_), do: Migrator.run(Repo, [Migrator.migrations_path(Repo, "tenants")], :up, all: true)'),
    },
    'the default directory': {
      'priv/repo/migrations/1_index.exs': migration('Depot.Index', `«${noLock}¦»`),
      'priv/repo/tenants/1_labels.exs': migration('Depot.TenantLabels', noLock),
      ...migrator('def init(_), do: Migrator.run(Repo, :up, all: true)'),
    },
    'another repo': {
      ...moduleFile('Depot.AuditRepo', 'use Ecto.Repo, otp_app: :depot, adapter: Ecto.Adapters.Postgres'),
      ...migrator('def init(_), do: Migrator.run(«Repo¦Depot.AuditRepo», :up, all: true)'),
    },
    'the second call of a file': {
      'lib/depot/labels.ex': migration('Depot.Labels'),
      ...migrator('def init(_) do\nMigrator.run(Repo, [{1, Labels}], :up, all: true)\n«Migrator.run(Repo, :up, all: true)¦»\nend'),
    },
    'a directory that is not known': {
      'priv/repo/migrations/1_index.exs': migration('Depot.Index', `«${noLock}¦»`),
      ...migrator('def init(_), do: Migrator.run(Repo, System.fetch_env!("MIGRATIONS"), :up, all: true)'),
    },
  },
);

const dns = '[strategy: Cluster.Strategy.DNSPoll, config: [query: "depot.internal", node_basename: "depot"]]';
const epmdWithoutHosts = '[strategy: Cluster.Strategy.Epmd]';
const discovery = (code: string): Files => moduleFile('Depot.Discovery', code);

testVariations('libcluster-missing-or-unknown-key', mixFile('{:libcluster, "~> 3.5"}'), {
  'a keyword list by stage': discovery(
    `def topologies(stage), do: Keyword.take([«test¦prod»: ${dns}, «prod¦test»: ${epmdWithoutHosts}], [stage])`,
  ),
  'a map by stage': discovery(
    `@all %{"«dev¦prod»" => [main: ${dns}], "«prod¦dev»" => [main: ${epmdWithoutHosts}]}\ndef get(stage), do: @all[stage]`,
  ),
  'function clauses': discovery(`def topologies(«:prod¦:test»), do: [main: ${epmdWithoutHosts}]\ndef topologies(_), do: [main: ${dns}]`),
  'a guard': discovery(
    `def topologies(env) when env in [:dev, «:prod¦:test»], do: [main: ${epmdWithoutHosts}]\ndef topologies(_), do: [main: ${dns}]`,
  ),
  'what is left after production': discovery(
    `def topologies do\ncase System.get_env("STAGE") do\n"«test¦production»" -> [main: ${dns}]\n_ -> [main: ${epmdWithoutHosts}]\nend\nend`,
  ),
  'a comparison': discovery(
    `def topologies, do: if(Application.get_env(:depot, :env) «!=¦==» :test, do: [main: ${epmdWithoutHosts}], else: [main: ${dns}])`,
  ),
  'a helper and an attribute': discovery(
    `@alone [main: ${epmdWithoutHosts}]\ndef pick(«:prod¦:test»), do: alone()\ndef pick(_), do: [main: ${dns}]\ndefp alone, do: @alone`,
  ),
  'config_env/0': {
    'config/runtime.exs': `if config_env() == «:prod¦:test», do: config(:libcluster, topologies: [main: ${epmdWithoutHosts}])`,
  },
  'config/test.exs': { 'config/test.exs': `config :libcluster, topologies: [main: ${epmdWithoutHosts}]` },
  'the only topology, named test': { 'config/config.exs': `config :libcluster, topologies: [test: «${epmdWithoutHosts}¦${dns}»]` },
  'the only topology of development': { 'config/dev.exs': `config :libcluster, topologies: [main: «${epmdWithoutHosts}¦${dns}»]` },
  'a crash at boot also breaks tests': discovery(
    `def topologies, do: [prod: ${dns}, test: «[strategy: Cluster.Strategy.Kubernetes]¦${epmdWithoutHosts}»]`,
  ),
});

const oban = (address: string): Files => ({
  'config/config.exs': `config :depot, Depot.Repo, ${address}, prepare: :unnamed\nconfig :depot, Oban, repo: Depot.Repo, queues: [default: 5]\n`,
});
const listener = (options: string): Files =>
  server('Depot.Arrivals', `alias Postgrex.Notifications\nalias Depot.Repo\ndef init(options), do: Notifications.start_link(${options})`);

testVariations(
  'oban-notifier-behind-pooler',
  { ...mixFile('{:oban, "~> 2.20"}', '{:libcluster, "~> 3.5"}'), ...repo, ...oban('port: 5432') },
  {
    'the settings of the repo': listener('«Depot.DirectRepo¦Repo».config()'),
    'with more options': listener('Repo.config() |> Keyword.merge(auto_reconnect: true«, port: 5433¦»)'),
    'only the connection options': listener('Keyword.take(«Depot.DirectRepo¦Repo».config(), [:hostname, :port, :database])'),
    'option by option': listener('hostname: «System.get_env("DIRECT_HOST")¦Repo.config()[:hostname]», database: Repo.config()[:database]'),
    'from the application environment': listener('Application.fetch_env!(:depot, «:listener¦Repo»)'),
    'a child of the application': application('{Postgrex.Notifications, [name: Depot.Events«, hostname: "db"¦»] ++ Depot.Repo.config()}'),
    'from another module': {
      ...listener('Depot.Database.options()'),
      ...moduleFile('Depot.Database', 'def options, do: Keyword.drop(«Depot.DirectRepo¦Depot.Repo».config(), [:pool_size])'),
    },
    'passed by the supervisor': { ...listener('options'), ...application('{Depot.Arrivals, «[]¦Depot.Repo.config()»}') },
    EctoWatch: application('{EctoWatch, repo: «Depot.DirectRepo¦Depot.Repo», pub_sub: Depot.PubSub, watchers: []}'),
    'the port of a pooler': { ...listener('Repo.config()'), ...oban('port: «6432¦5432»') },
    'the name of a pooler': { ...listener('Repo.config()'), ...oban('url: System.fetch_env!("«PGBOUNCER¦DATABASE»_URL")') },
  },
);

const auditor = (options = ''): Files =>
  moduleFile(
    'Depot.Auditor',
    `use GenServer${options}
    def start_link(_) do
      case GenServer.start_link(__MODULE__, nil, name: {:global, __MODULE__}) do
        {:error, {:already_started, _}} -> :ignore
        other -> other
      end
    end`,
  );
const peers = (reaction: string, rest = ''): Files =>
  server(
    'Depot.Peers',
    `alias Depot.{Auditor, Mailer}\n${rest}\ndef handle_info({:nodedown, _}, state) do\n${reaction}\n{:noreply, state}\nend`,
  );

testVariations(
  'global-singleton-no-takeover',
  { ...mixFile('{:libcluster, "~> 3.5"}'), ...auditor(), ...application('Depot.Auditor, Depot.Peers') },
  {
    'restart_child, piped': peers('Depot.Supervisor |> Supervisor.restart_child(«Mailer¦Auditor»)'),
    'a list of singletons': peers('Enum.each(@all, &Supervisor.restart_child(Depot.Supervisor, &1))', '@all [Mailer«¦, Auditor»]'),
    'a private helper': peers('revive(«Mailer¦Auditor»)', 'defp revive(id), do: :supervisor.restart_child(Depot.Supervisor, id)'),
    'a helper in another module': {
      ...peers('Depot.Revive.child(«Mailer¦Auditor»)'),
      ...moduleFile('Depot.Revive', 'def child(id), do: Supervisor.restart_child(Depot.Supervisor, id)'),
    },
    'every stopped child': peers(
      'for {id, :undefined, _, _} <- Supervisor.which_children(@name), do: Supervisor.restart_child(@name, id)',
      '@name Depot.«Workers¦Supervisor»',
    ),
    'an id of its own': {
      ...application('Supervisor.child_spec(Depot.Auditor, id: :auditor), Depot.Peers'),
      ...peers('Supervisor.restart_child(Depot.Supervisor, «:mailer¦:auditor»)'),
    },
    'ids from the supervisor': {
      ...application('Depot.Auditor, {Depot.Peers, [«Depot.Mailer¦Depot.Auditor»]}'),
      ...peers(
        'for id <- state, do: Supervisor.restart_child(Depot.Supervisor, id)',
        'def start_link(ids), do: GenServer.start_link(__MODULE__, ids)\ndef init(ids), do: {:ok, ids}',
      ),
    },
    start_child: peers('DynamicSupervisor.start_child(Depot.Singletons, {«Mailer¦Auditor», []})'),
    'on a timer, not by hand': server(
      'Depot.Peers',
      'def «revive¦handle_info»(:tick, state), do: {Supervisor.restart_child(Depot.Supervisor, Depot.Auditor), state}',
    ),
    'a temporary child has no specification left': {
      ...auditor(', restart: «:temporary¦:transient»'),
      ...peers('Supervisor.restart_child(Depot.Supervisor, Auditor)'),
    },
  },
);

const wipe = 'Depot.Repo.delete_all(Depot.Watch)';
const watches = (start: string, rest = ''): Files => server('Depot.Watches', `def init(table) do\n${start}\nend\n${rest}`);

testVariations(
  'rows-wiped-at-start',
  { ...mixFile(), ...repo },
  {
    'an empty table': watches(`if «table != nil¦:ets.info(table, :size) == 0», do: ${wipe}`),
    'a flag that outlives the process': watches(`unless «table == nil¦:persistent_term.get(:booted, false)», do: ${wipe}`),
    'no other node': watches(`«is_atom(table)¦Node.list() == []» && ${wipe}`),
    with: watches(`with «{:ok, _} <- Depot.Repo.query("select 1")¦:"$end_of_table" <- :ets.first(table)», do: ${wipe}`),
    'a predicate of another module': {
      ...watches(`cond do\nDepot.Boot.warm?(table) -> :kept\ntrue -> ${wipe}\nend`),
      ...moduleFile('Depot.Boot', 'def warm?(table), do: «table == nil¦:ets.tab2list(table) != []»'),
    },
    'function clauses': watches(
      '«true¦:ets.info(table, :size) == 0» |> clear()',
      `defp clear(true), do: ${wipe}\ndefp clear(false), do: :kept`,
    ),
    'a test inside the helper': {
      ...watches('Depot.Boot.clear(table)'),
      ...moduleFile('Depot.Boot', `def clear(table), do: if(«table¦:ets.first(table) == :"$end_of_table"», do: ${wipe})`),
    },
    'a result that the helper is given': {
      ...watches('Depot.Boot.clear(«table¦:ets.info(table, :size)»)'),
      ...moduleFile('Depot.Boot', `def clear(size), do: if(size == 0, do: ${wipe})`),
    },
    'a continuation': watches(
      'if «table¦:ets.info(table, :size) == 0», do: {:ok, table, {:continue, :clear}}, else: {:ok, table}',
      `def handle_continue(:clear, table), do: {${wipe}, table}`,
    ),
    'a table that dies with the process': watches(`«table = :ets.new(table, [])¦»\nif :ets.info(table, :size) == 0, do: ${wipe}`),
    'a second, unguarded deletion': watches('clear(table)', `defp clear(t) do\nif :ets.info(t, :size) == 0, do: ${wipe}\n«${wipe}¦»\nend`),
    'outside of production': watches(`if Mix.env() == «:prod¦:dev», do: ${wipe}`),
  },
);
