import { visibleListBehind, visibleNodesBehind } from '../../analysis/nodes/visible-nodes';
import { exprsRunBy } from '../../analysis/values/data-flow';
import { constantOf } from '../../analysis/values/evaluation/evaluate';
import { namesTag } from '../../analysis/values/pattern-matching';
import { callsTo, exprsAt, type FileFacts, moduleOf, parentOf } from '../../elixir/facts';
import { type Call, type Expr, keywordValue } from '../../elixir/ir';
import { quorumStrategy } from '../../libraries/horde';
import { codeOf, replaceCode, suggest } from '../../lint/edits/code';
import { withoutLeftovers } from '../../lint/edits/leftovers';
import { configuredNodes } from '../../lint/edits/settings';
import type { Finding, Rule } from '../../lint/rule';
import type { ProjectFacts } from '../../project/project';
import { startsOf } from '../../project/sites';

export default {
  id: 'horde-quorum-with-auto-members',
  summary: "Horde's quorum is computed from the visible nodes, so each side of a partition has one.",
  category: 'partition-tolerance',
  severity: 'warning',
  hasSuggestions: true,
  rationale: `
    With \`members: :auto\`, a list built from \`Node.list/0\`, or \`set_members\` in the \`:nodedown\` clause, an unreachable node stops being a member. A
    node cut off from two others is then one member of one, has a quorum, and starts the children that are still running on the other side.
    \`Horde.UniformQuorumDistribution\` no longer prevents duplicates.

    Set the members once, from the configuration: \`for node <- nodes, do: {MyApp.Supervisor, node}\`. Adding members when a node comes up is fine if
    they are never removed.

    Horde 0.8.4 to 0.10.0 also does not stop the children of a node that has lost its quorum, whatever the members are. If two copies must never run,
    use \`:ra\`, a lease with a fencing token, or a database lock. The suggestion sets static members, which makes the minority side refuse new
    children.`,
  references: [
    'https://github.com/elixir-horde/horde/issues/45',
    'https://hexdocs.pm/horde/Horde.UniformQuorumDistribution.html',
    'https://hexdocs.pm/horde/libcluster.html',
  ],
  examples: [
    {
      title: 'Automatic membership',
      bad: `
        children = [
          {Horde.DynamicSupervisor,
           name: MyApp.Sup,
           strategy: :one_for_one,
           members: :auto,
         # ^^^^^^^^^^^^^^
           distribution_strategy: Horde.UniformQuorumDistribution}
        ]`,
      suggested: [
        `
        children = [
          {Horde.DynamicSupervisor,
           name: MyApp.Sup,
           strategy: :one_for_one,
           members: Enum.map(Application.fetch_env!(:my_app, :cluster_nodes), &{MyApp.Sup, &1}),
           distribution_strategy: Horde.UniformQuorumDistribution}
        ]`,
      ],
    },
    {
      title: 'In a callback module',
      bad: `
        defmodule MyApp.Sup do
          use Horde.DynamicSupervisor

          def init(_) do
            [strategy: :one_for_one, members: members()]
            #                        ^^^^^^^^^^^^^^^^^^
            |> Keyword.put(:distribution_strategy, Horde.UniformQuorumDistribution)
            |> Horde.DynamicSupervisor.init()
          end

          defp members, do: Enum.map([node() | Node.list()], &{__MODULE__, &1})
        end`,
      suggested: [
        `
        defmodule MyApp.Sup do
          use Horde.DynamicSupervisor

          def init(_) do
            [strategy: :one_for_one, members: members()]
            |> Keyword.put(:distribution_strategy, Horde.UniformQuorumDistribution)
            |> Horde.DynamicSupervisor.init()
          end

          defp members, do: Enum.map(Application.fetch_env!(:my_app, :cluster_nodes), &{__MODULE__, &1})
        end`,
      ],
    },
    {
      title: 'The strategy is set elsewhere',
      path: 'lib/my_app/sup.ex',
      project: {
        'lib/my_app/application.ex':
          'defmodule MyApp.Application do\n  @quorum Horde.UniformQuorumDistribution\n\n  def children, do: [{MyApp.Sup, [strategy: :one_for_one, distribution_strategy: @quorum]}]\nend',
      },
      bad: `
        defmodule MyApp.Sup do
          use Horde.DynamicSupervisor

          def start_link(opts) do
            Horde.DynamicSupervisor.start_link(__MODULE__, opts, name: __MODULE__)
          end

          def init(opts) do
            [members: Enum.map(Node.list([:this, :visible]), &{__MODULE__, &1})]
          #  ^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^
            |> Keyword.merge(opts)
            |> Horde.DynamicSupervisor.init()
          end
        end`,
    },
    {
      title: 'Members are removed when a node goes down',
      bad: `
        defmodule MyApp.Members do
          use GenServer

          def start_sup do
            Horde.DynamicSupervisor.start_link(
              name: MyApp.Sup,
              strategy: :one_for_one,
              distribution_strategy: Horde.UniformQuorumDistribution,
              members: Application.fetch_env!(:my_app, :members)
            )
          end

          def handle_info({:nodedown, _node}, state) do
            members = for node <- [node() | Node.list()], do: {MyApp.Sup, node}
            Horde.Cluster.set_members(MyApp.Sup, members)
          # ^^^^^^^^^^^^^^^^^^^^^^^^^
            {:noreply, state}
          end
        end`,
    },
    {
      title: 'Members from the configuration',
      good: `
        members = for node <- Application.fetch_env!(:my_app, :cluster_nodes), do: {MyApp.Sup, node}

        children = [
          {Horde.DynamicSupervisor,
           name: MyApp.Sup,
           strategy: :one_for_one,
           members: members,
           distribution_strategy: Horde.UniformQuorumDistribution}
        ]`,
    },
    {
      title: 'No quorum strategy',
      good: 'children = [{Horde.DynamicSupervisor, name: MyApp.Sup, strategy: :one_for_one, members: :auto}]',
    },
    {
      title: 'Members are only ever added',
      good: `
        defmodule MyApp.Members do
          def spec do
            {Horde.DynamicSupervisor,
             name: MyApp.Sup,
             strategy: :one_for_one,
             distribution_strategy: Horde.UniformQuorumDistribution}
          end

          def handle_info({:nodeup, _node}, state) do
            members = for node <- [node() | Node.list()], do: {MyApp.Sup, node}
            Horde.Cluster.set_members(MyApp.Sup, Enum.uniq(members ++ state.members))
            {:noreply, state}
          end
        end`,
    },
  ],
  triggers: { words: ['UniformQuorumDistribution', 'set_members', 'members'], pattern: /\bHorde\b/ },

  *check(file, { project }) {
    // Horde itself has to offer what its users should not ask for.
    if (project?.apps.some((app) => app.name === 'horde')) return;
    const supervisors = startsOf('Horde.DynamicSupervisor', { file, project });
    const quorate = supervisors.filter(({ given }) => given.distribution_strategy?.constants.includes(quorumStrategy));
    for (const { given, callback } of quorate) {
      if (given.members?.path !== file.path) continue;
      const { range, constants, visibleNodes } = given.members;
      if (!visibleNodes && !constants.includes(':auto')) continue;
      const pair = exprsAt(file, range).find((e) => e.kind === 'pair');
      yield {
        ...finding(range, visibleNodes && [{ message: 'This lists only the nodes that are currently visible.', range: visibleNodes }]),
        suggestions: () => (pair ? configuredMembers(file, pair.value, nameBeside(file, pair, callback), project) : []),
      };
    }
    const names = quorate.map(({ given, callback }) => (callback ? undefined : given.name?.constants[0]));
    for (const call of membersSetOnNodedown(file)) {
      const [supervisor, members] = call.args;
      const name = constantOf(file, supervisor);
      const nodes = members && visibleNodesBehind(file, members);
      if (nodes && names.some((other) => !other || (name ? name === other : supervisor?.kind === 'variable'))) {
        yield {
          ...finding(call.callee, [{ message: 'This list no longer includes the node that went down.', range: nodes.range }]),
          suggestions: () => configuredMembers(file, members, supervisor && codeOf(file, supervisor.range), project),
        };
      }
    }
  },
} satisfies Rule;

/** The name of the supervisor whose option this is. */
function nameBeside(file: FileFacts, option: Expr, callback: string | undefined): string | undefined {
  const name = keywordValue(parentOf(file, option), 'name');
  return name ? codeOf(file, name.range) : callback !== undefined && callback === moduleOf(file, option)?.name ? '__MODULE__' : undefined;
}

function configuredMembers(file: FileFacts, members: Expr, name: string | undefined, project: ProjectFacts | undefined) {
  const title = 'Take the members from the configuration (list the nodes there)';
  const nodes = configuredNodes(file, project, 'cluster_nodes');
  const visible = visibleListBehind(file, members);
  if (visible && members.kind !== 'variable') return suggest(title, replaceCode(file, visible.range, nodes));
  if (name === undefined) return [];
  return suggest(title, replaceCode(file, members.range, `Enum.map(${nodes}, &{${name}, &1})`), ...withoutLeftovers(file, [members]));
}

function finding(range: Finding['range'], related: Finding['related']): Finding {
  return {
    range,
    message:
      'Horde quorum with dynamic membership: unreachable nodes stop counting, so each side of a partition has a quorum. Use a static, configured member list.',
    ...(related && { related }),
  };
}

/** Calls of `Horde.Cluster.set_members` that run when a node goes down: in the clause for `:nodedown`, or a function that it calls. */
function membersSetOnNodedown(file: FileFacts): readonly Call[] {
  const downs = file.exprs.filter((e) => e.kind === 'clause' && e.patterns.some((pattern) => namesTag(pattern, 'nodedown')));
  const reached = new Set(exprsRunBy(file, downs));
  return callsTo(file, ['Horde.Cluster.set_members']).filter((call) => reached.has(call));
}
