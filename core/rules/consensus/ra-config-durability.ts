import { visibleNodesBehind } from '../../analysis/nodes/visible-nodes';
import { callsTo, type FileFacts } from '../../elixir/facts';
import type { Finding, Rule } from '../../lint/rule';
import type { ProjectFacts } from '../../project/project';
import type { Place } from '../../text/positions';
import { firstMembers, isScript } from './analysis/ra';
import { configuredMembersSuggestions, dataDirSuggestions } from './edits/ra-startup';

/** What brings members of a cluster to life on this node. */
const servers = [
  ':ra_system.start_default',
  ':ra.start_cluster',
  ':ra.start_or_restart_cluster',
  ':ra.start_server',
  ':ra.restart_server',
] as const;

export default {
  id: 'ra-config-durability',
  summary: 'A `:ra` cluster can lose its log, or takes its members from the currently connected nodes.',
  category: 'consistency',
  severity: 'warning',
  hasSuggestions: true,
  rationale: `
    Raft guarantees that committed data is never lost, provided that members restart with their log and agree on the membership.

    - **The log.** Without \`data_dir\`, the log is written to the VM's working directory, which a new container or release does not keep. A
      member that restarts empty votes again, and a majority of such members loses committed data. Set \`config :ra, data_dir: ~c"/…"\` to a
      directory on a volume. Reported once, in deployed projects that configure no directory.
    - **The node name.** \`:ra\` appends the node name to the directory. If the name contains a pod's IP address, a rescheduled member
      starts with an empty log next to the old one. Use a stable name, such as that of a StatefulSet pod. Reported where the node is named:
      \`rel/env.sh.eex\`, \`vm.args\` or a deployment file.
    - **The members.** A list built from \`Node.list()\` contains whichever nodes are connected at that moment. Two nodes that boot
      separately form two clusters, each with its own leader. List the members in the configuration, identically on every node.

    No edit is offered for the node name: a stable name needs a StatefulSet or equivalent, matching node discovery, and a migration of the
    members.`,
  references: [
    'https://hexdocs.pm/ra/ra_system.html',
    'https://raft.github.io/raft.pdf',
    'https://github.com/rabbitmq/rabbitmq-peer-discovery-k8s/issues/18',
  ],
  examples: [
    {
      title: 'Members from `Node.list`',
      severity: 'info',
      bad: `
        def form do
          ids = for node <- [node() | Node.list()], do: {:stock, node}
          :ra.start_cluster(:default, :stock, {:module, Shop.Stock, %{}}, ids)
          #                                                               ^^^
        end`,
      suggested: [
        `
        def form do
          ids = for node <- Application.fetch_env!(:my_app, :ra_nodes), do: {:stock, node}
          :ra.start_cluster(:default, :stock, {:module, Shop.Stock, %{}}, ids)
        end`,
      ],
    },
    {
      title: 'In a separate function',
      severity: 'info',
      bad: `
        defmodule Shop.Cluster do
          def start(id) do
            :ra.start_server(:default, "stock", id, {:module, Shop.Stock, %{}}, members())
            #                                                                   ^^^^^^^^^
          end

          defp members, do: Enum.map([node() | Node.list()], &{:stock, &1})
        end`,
    },
    {
      title: 'No directory',
      path: 'lib/shop/cluster.ex',
      project: {
        'mix.exs': 'defmodule Shop.MixProject do\n  def project, do: [app: :shop, deps: [{:ra, "~> 2.14"}]]\nend',
        'config/runtime.exs': 'import Config\n\nconfig :shop, port: 4000',
      },
      bad: `
        def start do
          :ra_system.start_default()
        # ^^^^^^^^^^^^^^^^^^^^^^^^
        end`,
      suggested: [
        {
          'config/runtime.exs': `
            import Config

            config :shop, port: 4000

            if config_env() == :prod do
              config :ra, data_dir: String.to_charlist(System.fetch_env!("RA_DATA_DIR"))
            end`,
        },
      ],
    },
    {
      title: 'A name that changes',
      path: 'rel/env.sh.eex',
      project: {
        'mix.exs': 'defmodule Shop.MixProject do\n  def project, do: [app: :shop, deps: [{:ra, "~> 2.14"}]]\nend',
        'config/config.exs': 'import Config\nconfig :ra, data_dir: ~c"/var/lib/shop/ra"',
        'lib/shop/cluster.ex': 'defmodule Shop.Cluster do\n  def start, do: :ra_system.start_default()\nend',
      },
      bad: `
        export RELEASE_DISTRIBUTION=name
        export RELEASE_NODE=shop@$POD_IP
        #      ^^^^^^^^^^^^^^^^^^^^^^^^^`,
    },
    {
      title: 'Configured',
      path: 'lib/shop/cluster.ex',
      project: {
        'mix.exs': 'defmodule Shop.MixProject do\n  def project, do: [app: :shop, deps: [{:ra, "~> 2.14"}]]\nend',
        'config/runtime.exs': 'import Config\nconfig :ra, data_dir: String.to_charlist(System.fetch_env!("RA_DIR"))',
        'rel/env.sh.eex': 'export RELEASE_DISTRIBUTION=name\nexport RELEASE_NODE=shop@$POD_NAME.shop\n',
      },
      good: `
        def form do
          :ra_system.start_default()
          ids = for node <- Application.fetch_env!(:shop, :members), do: {:stock, node}
          :ra.start_cluster(:default, :stock, {:module, Shop.Stock, %{}}, ids)
        end`,
    },
    { title: 'A file outside a project', good: ':ra_system.start_default()' },
  ],
  triggers: { calls: [...servers], manifestWords: ['RELEASE_NODE', 'name'] },

  *check(file, { project }) {
    for (const members of firstMembers(file)) {
      const seen = visibleNodesBehind(file, members);
      if (!seen) continue;
      yield {
        range: members.range,
        severity: 'info',
        message:
          'Raft members taken from the connected nodes: nodes that boot separately form separate clusters. Read a fixed member list from the configuration.',
        suggestions: () => configuredMembersSuggestions(file, project, members),
        ...(seen.range.start < members.range.start && { related: [{ message: 'The connected nodes are read here.', range: seen.range }] }),
      };
    }
    if (project && !isScript(file.path) && isFirst(file, project)) yield* withoutDirectory(file, project);
  },

  *checkProject(project) {
    const named = usesRa(project) ? addressedName(project) : undefined;
    const [start] = named ? startsOf(project) : [];
    if (!named || !start || !namesDirectory(project)) return;
    yield {
      path: named.path,
      range: named.range,
      message:
        'Unstable node name: `:ra` stores its log under the node name, which contains the pod IP, so a rescheduled member starts empty. Use a stable name (StatefulSet).',
      related: [{ message: 'A `:ra` member is started here.', ...start }],
    };
  },
} satisfies Rule;

function usesRa({ dependencies }: ProjectFacts): boolean {
  const dependency = dependencies.get('ra');
  return dependency !== undefined && !dependency.only?.every((environment) => environment === 'test');
}

/** At the first start of the project. */
function* withoutDirectory(file: FileFacts, project: ProjectFacts): Iterable<Finding> {
  const [first] = callsTo(file, servers);
  if (!first || !usesRa(project)) return;
  if (isDeployed(project) && !namesDirectory(project)) {
    yield {
      range: first.callee,
      message:
        'Missing `data_dir`: `:ra` writes its log to the working directory, and a new container or release loses it. Set `data_dir` to a path on a persistent volume.',
      suggestions: () => dataDirSuggestions(project),
    };
  }
}

/** Anything that may set it: configuration, an argument, a library that brings `:ra` with it. */
function namesDirectory(project: ProjectFacts): boolean {
  if (['data_dir', 'start_in', 'khepri'].some(project.code.names) || project.code.mayCall(':ra.start_in')) return true;
  return project.dependencies.has('khepri') || project.release.some(({ name, value }) => /\bra\b|data_dir/.test(`${name} ${value}`));
}

function isDeployed(project: ProjectFacts): boolean {
  if (project.release.length > 0 || project.replicas.length > 0) return true;
  return project.config.some(({ path }) => /^config\/(?:runtime|prod|releases)\.exs$/.test(path));
}

function addressedName(project: ProjectFacts): Place | undefined {
  return project.release.find(
    ({ name, value }) =>
      /^(?:RELEASE_NODE|-name)$/.test(name) && /@[^@]*(?:\b|_)(?:POD_?|HOST_?|CONTAINER_?|PRIVATE_)?IPV?[46]?\b|hostname -[iI]/.test(value),
  );
}

function isFirst(file: FileFacts, project: ProjectFacts): boolean {
  return !startsOf(project).some(({ path }) => path < file.path);
}

function startsOf(project: ProjectFacts): readonly Place[] {
  return servers.flatMap((name) => project.code.callsTo(name)).filter(({ path }) => !isScript(path));
}
