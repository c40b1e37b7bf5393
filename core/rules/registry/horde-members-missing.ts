import { roleOf } from '../../analysis/sources/file-role';
import { callsTo, type FileFacts } from '../../elixir/facts';
import { quorumStrategy } from '../../libraries/horde';
import { suggest } from '../../lint/edits/code';
import type { Related, Rule, Suggestion } from '../../lint/rule';
import type { ProjectFacts } from '../../project/project';
import { type Around, gatherAround, type StartSite, siteOf, startsIn, startsOf } from '../../project/sites';
import { placeOfClusterName } from '../../project/usage/cluster-names';
import { addOption } from './edits/options';

export default {
  id: 'horde-members-missing',
  summary: 'A Horde registry or supervisor has no `members`, so it is local to its node.',
  category: 'consistency',
  severity: 'info',
  hasSuggestions: true,
  rationale: `
    Without \`members\`, a Horde registry or supervisor knows only its local instance and shares nothing. Every node registers each name and
    starts each child independently. This works on one node and produces duplicates on two.

    Reported when all options are literal, \`members\` is not among them, and nothing in the project sets the members for that name with
    \`Horde.Cluster.set_members/2\` or a \`Horde.NodeListener\`. Not reported for a file outside a project, where this cannot be checked.

    The suggestion adds \`members: :auto\`, except in two cases. With \`members: :auto\`, a node that starts second finds its names taken:
    if a plain supervisor starts those processes, the node fails to boot unless their \`start_link\` returns \`:ignore\`. \`:auto\` also
    disables a quorum, so list the members explicitly there.`,
  references: [
    'https://hexdocs.pm/horde/getting_started.html',
    'https://hexdocs.pm/horde/libcluster.html',
    'https://github.com/elixir-horde/horde/issues/225',
  ],
  examples: [
    {
      title: 'A separate registry on each node',
      path: 'lib/my_app/application.ex',
      project: { 'mix.exs': 'defmodule MyApp.MixProject do\nend' },
      bad: `
        children = [
          {Horde.Registry, name: MyApp.Registry, keys: :unique}
        #  ^^^^^^^^^^^^^^
        ]`,
      suggested: [
        `
          children = [
            {Horde.Registry, name: MyApp.Registry, keys: :unique, members: :auto}
          ]`,
      ],
    },
    {
      title: 'A supervisor',
      path: 'lib/my_app/application.ex',
      project: { 'mix.exs': 'defmodule MyApp.MixProject do\nend' },
      bad: `
        def start_supervisor do
          Horde.DynamicSupervisor.start_link(
        # ^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^
            name: MyApp.Sup,
            strategy: :one_for_one
          )
        end`,
    },
    {
      title: 'The supervisor has members, its registry has none',
      path: 'lib/arcade/application.ex',
      project: { 'mix.exs': 'defmodule Arcade.MixProject do\nend' },
      bad: `
        children = [
          {Horde.Registry, name: Arcade.Names, keys: :unique},
        #  ^^^^^^^^^^^^^^
          {Horde.DynamicSupervisor, name: Arcade.Tables, strategy: :one_for_one, members: :auto}
        ]`,
      severity: 'warning',
    },
    {
      title: 'The registry has members, the supervisor in another file has none',
      path: 'lib/depot/robots.ex',
      project: {
        'lib/depot/names.ex': `
          defmodule Depot.Names do
            use Horde.Registry

            def start_link(_), do: Horde.Registry.start_link(__MODULE__, [keys: :unique], name: __MODULE__)
            def init(options), do: Horde.Registry.init([members: :auto] ++ options)
          end`,
      },
      bad: `
        defmodule Depot.Robots do
          def child_spec(_), do: Horde.DynamicSupervisor.child_spec(name: __MODULE__, strategy: :one_for_one)
          #                      ^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^
        end`,
      severity: 'warning',
    },
    {
      title: 'Members are set elsewhere',
      path: 'lib/my_app/application.ex',
      project: {
        'lib/my_app/members.ex':
          'defmodule MyApp.Members do\n  def join(members), do: Horde.Cluster.set_members(MyApp.Registry, members)\nend',
      },
      good: 'children = [{Horde.Registry, name: MyApp.Registry, keys: :unique}]',
    },
    {
      title: 'Options from elsewhere',
      path: 'lib/my_app/application.ex',
      project: { 'mix.exs': 'defmodule MyApp.MixProject do\nend' },
      good: 'children = [{Horde.Registry, [name: MyApp.Registry, keys: :unique] ++ registry_options()}]',
    },
    {
      title: 'A callback module sets the members',
      path: 'lib/my_app/registry.ex',
      project: { 'mix.exs': 'defmodule MyApp.MixProject do\nend' },
      good: `
        defmodule MyApp.Registry do
          use Horde.Registry

          def start_link(_), do: Horde.Registry.start_link(__MODULE__, [], name: __MODULE__)
          def init(_), do: Horde.Registry.init(keys: :unique, members: :auto)
        end`,
    },
    { title: 'A file outside a project', good: 'children = [{Horde.Registry, name: MyApp.Registry, keys: :unique}]' },
    {
      title: 'A quorum needs a fixed list',
      path: 'lib/my_app/application.ex',
      project: { 'mix.exs': 'defmodule MyApp.MixProject do\nend' },
      bad: `
        children = [
          {Horde.DynamicSupervisor,
        #  ^^^^^^^^^^^^^^^^^^^^^^^
           name: Jobs, strategy: :one_for_one, distribution_strategy: Horde.UniformQuorumDistribution}
        ]`,
      suggested: [],
    },
  ],
  triggers: { calls: ['Horde.Registry.*', 'Horde.DynamicSupervisor.*'] },

  *check(file, context) {
    const { project } = context;
    if (!project || (project.children.get('Horde.NodeListener') ?? []).length > 0) return;
    const around = { file, project };
    const set = gatherAround(around, ['Horde', /set_members|join_hordes/], settersIn).map(({ given }) => given[0]?.constants[0]);
    for (const start of [...startsOf('Horde.Registry', around), ...startsOf('Horde.DynamicSupervisor', around)]) {
      if (start.path !== file.path || start.callback || !start.isComplete || start.given.members) continue;
      const name = start.given.name?.constants[0];
      // Somewhere the members of this name, or of one that is not known, are set.
      if (set.some((other) => !name || !other || name === other)) continue;
      const isRegistry = start.what === 'Horde.Registry';
      const other = withMembers(isRegistry ? 'Horde.DynamicSupervisor' : 'Horde.Registry', around);
      yield {
        range: start.range,
        message: (other ? halfJoined : alone)[isRegistry ? 'registry' : 'supervisor'],
        ...(other && { severity: 'warning', related: [other] }),
        suggestions: () => autoMembers(file, start, project),
      };
    }
  },
} satisfies Rule;

function autoMembers(file: FileFacts, { what, given, range }: StartSite, project: ProjectFacts): readonly Suggestion[] {
  if (given.distribution_strategy?.constants.includes(quorumStrategy)) return [];
  // A child that every node starts under one name would keep the second node from booting.
  if (what === 'Horde.Registry' && [...project.children.keys()].some((child) => placeOfClusterName(file, project.code, child))) return [];
  const start = startsIn(file).find(({ at }) => at.start === range.start);
  return suggest('Add `members: :auto`', start && addOption(file, start, 'members: :auto'));
}

const alone = {
  registry:
    'Horde registry without `members`: names are unique per node, not per cluster. Pass `members:`, and return `:ignore` from `start_link` if a name is taken.',
  supervisor:
    "Horde supervisor without `members`: each node's supervisor is separate, so children do not fail over. Pass `members:` if they need to.",
};
const halfJoined = {
  registry:
    'Horde registry without `members`: the supervisor starts processes on all nodes, but lookups find only local ones. Pass `members: :auto` here too.',
  supervisor:
    'Horde supervisor without `members`: the registry spans the cluster, but no node takes over the children of a node that goes down. Pass `members: :auto`.',
};

/** Where a Horde of this kind follows the nodes. */
function withMembers(module: string, around: Around): Related | undefined {
  const all = startsOf(module, around).flatMap(({ given }) => given.members ?? []);
  const members = all.find(
    ({ path, constants }) => constants.includes(':auto') && (path === around.file?.path || roleOf(path) === 'production'),
  );
  return members && { message: 'This Horde process has the other nodes as members.', path: members.path, range: members.range };
}

const settersIn = (file: FileFacts) =>
  callsTo(file, ['Horde.Cluster.set_members', 'Horde.Cluster.join_hordes']).map(({ name, callee, args }) =>
    siteOf(file, name, callee, args),
  );
