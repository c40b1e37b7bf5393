import { roleOf } from '../../analysis/role';
import { definitionOf } from '../../analysis/values';
import { callsTo, type FileFacts } from '../../elixir/facts';
import type { Expr } from '../../elixir/ir';
import type { Related, Rule } from '../../lint/rule';
import type { ProjectFacts } from '../../project/project';
import { type HordeModule, type HordeStart, hordeKeys, hordeOption, hordeStartsIn } from '../../project/usage/horde';

export default {
  id: 'horde-members-missing',
  summary: 'A registry or supervisor of Horde has no members but itself.',
  category: 'consistency',
  severity: 'info',
  rationale: `
    Without \`members\` a Horde knows only the instance of its own node: nothing is shared. Every node registers each name for itself and starts
    each child for itself, which looks perfectly well on one node and turns into duplicates on two.

    Reported when all options are written out, none of them is \`members\`, and nothing in the project sets the members of that name with
    \`Horde.Cluster.set_members/2\` or a \`Horde.NodeListener\`. For a file without a project nothing is known about that, and the rule is silent.

    There is no fix: with \`members: :auto\` a node that starts second finds its names taken. Where a plain supervisor starts those processes, that
    node does not boot unless their \`start_link\` answers \`:ignore\`. \`:auto\` also disables a quorum: name the members there.`,
  references: [
    'https://hexdocs.pm/horde/getting_started.html',
    'https://hexdocs.pm/horde/libcluster.html',
    'https://github.com/elixir-horde/horde/issues/225',
  ],
  examples: [
    {
      title: 'A registry of its own on each node',
      path: 'lib/my_app/application.ex',
      project: { 'mix.exs': 'defmodule MyApp.MixProject do\nend' },
      bad: `
        children = [
          {Horde.Registry, name: MyApp.Registry, keys: :unique}
        #  ^^^^^^^^^^^^^^
        ]`,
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
      title: 'Set elsewhere',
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
      title: 'A callback module says it',
      path: 'lib/my_app/registry.ex',
      project: { 'mix.exs': 'defmodule MyApp.MixProject do\nend' },
      good: `
        defmodule MyApp.Registry do
          use Horde.Registry

          def start_link(_), do: Horde.Registry.start_link(__MODULE__, [], name: __MODULE__)
          def init(_), do: Horde.Registry.init(keys: :unique, members: :auto)
        end`,
    },
    { title: 'A lone file proves nothing', good: 'children = [{Horde.Registry, name: MyApp.Registry, keys: :unique}]' },
  ],
  triggers: { calls: ['Horde.Registry.*', 'Horde.DynamicSupervisor.*'] },

  *check(file, context) {
    const { project } = context;
    if (!project || (project.children.get('Horde.NodeListener') ?? []).length > 0) return;
    for (const start of hordeStartsIn(file)) {
      const keys = start.callback ? undefined : hordeKeys(file, start);
      if (!keys || keys.length === 0 || hordeOption(file, start, 'members') || areMembersSet(file, start, project)) continue;
      const isRegistry = start.module === 'Horde.Registry';
      const other = withMembers(file, project, isRegistry ? 'Horde.DynamicSupervisor' : 'Horde.Registry');
      yield {
        range: start.at,
        message: (other ? halfJoined : alone)[isRegistry ? 'registry' : 'supervisor'],
        ...(other && { severity: 'warning', related: [other] }),
      };
    }
  },
} satisfies Rule;

const alone = {
  registry:
    'Without `members` every node has a registry of its own. If names are to be unique in the cluster, pass `members:`, and answer `:ignore` where one is taken.',
  supervisor: 'Without `members` every node has a supervisor of its own, and takes over no children. If it should, pass `members:`.',
};
const halfJoined = {
  registry:
    'The supervisor starts processes on all nodes, and this registry finds only those of its own node. Pass `members: :auto` here as well.',
  supervisor:
    'The registry has all nodes as members, and this supervisor only its own: when a node goes down, nobody takes over its children. Pass `members: :auto`.',
};

/** Where a Horde of this kind follows the nodes. */
function withMembers(file: FileFacts, project: ProjectFacts, module: HordeModule): Related | undefined {
  for (const other of [file, ...project.code.factsWith(['Horde'])]) {
    if (other !== file && (other.path === file.path || roleOf(other.path) !== 'production')) continue;
    for (const start of hordeStartsIn(other)) {
      const members = start.module === module ? hordeOption(other, start, 'members') : undefined;
      const value = members && definitionOf(other, members.value);
      if (members && value?.kind === 'atom' && value.value === 'auto')
        return { message: 'This one has the other nodes as members.', path: other.path, range: members.range };
    }
  }
  return undefined;
}

/** Somewhere in the project the members of this name, or of one that is not known, are set. */
function areMembersSet(file: FileFacts, start: HordeStart, project: ProjectFacts): boolean {
  const name = hordeOption(file, start, 'name');
  const own = name && nameIn(file, name.value);
  const setters = ['Horde.Cluster.set_members', 'Horde.Cluster.join_hordes'];
  return [file, ...project.code.factsWith(['Horde'])].some((other) =>
    callsTo(other, setters).some((call) => {
      const set = call.args[0] && nameIn(other, call.args[0]);
      return own === undefined || set === undefined || set === own;
    }),
  );
}

function nameIn(file: FileFacts, e: Expr): string | undefined {
  const value = definitionOf(file, e);
  return value.kind === 'alias' ? value.name : value.kind === 'atom' ? `:${value.value}` : undefined;
}
