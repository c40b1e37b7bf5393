import { namedValuesIn, namesQuorum } from '../../analysis/nodes/quorum';
import { bindingOf, usesOf } from '../../analysis/values/bindings';
import { callSitesOf, definitionOf, exprsRunBy } from '../../analysis/values/data-flow';
import { wordsIn } from '../../analysis/values/name-words';
import { allOrigins, originsOf } from '../../analysis/values/origins';
import { type FileFacts, type FunctionClause, type FunctionDef, functionClauseOf, onceFor } from '../../elixir/facts';
import { type Binary, descendants, type Expr } from '../../elixir/ir';
import { nodeLists } from '../../libraries/functions';
import type { Rule } from '../../lint/rule';
import { contains, type Range } from '../../text/positions';
import { isThisNode, mentionsRole, namesLeader, role } from './analysis/claims';
import { checksQuorum, firstNodeBranch, isGuarded, type Pick, pickBehind, pickOf } from './analysis/election';
import { departures } from './analysis/shrinking-members';
import { firstNodeSuggestions, namedLeaderSuggestions } from './edits/node-order';

export default {
  id: 'election-by-node-order',
  summary: 'The leader is picked as the first of the visible nodes.',
  category: 'partition-tolerance',
  severity: 'warning',
  hasSuggestions: true,
  rationale: `
    Picking the first node of a sorted list needs no messages, and all nodes agree as long as they see the same list. In a partition, each side sees a
    different list and picks its own leader. Two leaders then run the same jobs and write the same rows, unnoticed until the data is compared. This
    also happens without a partition, while nodes join and leave during a deploy. The same applies to the members of a \`:pg\` group, which are only
    eventually consistent, and to a member set from which lost nodes are removed.

    It is a warning where the code checks whether this node is the leader, and otherwise information. Not reported where a quorum, a lock or a lease
    is checked in the same function, in a function it calls, or in all of its callers.

    The suggestion lets a node lead only while a majority of the configured nodes is visible. Two leaders can still overlap until a partition is
    detected, which takes about \`net_ticktime\`. Where that is too long, elect with a consensus library (\`:ra\`) or with a lock that the database
    holds (a Postgres advisory lock, Oban's peers).

    A stored leader must be elected again whenever a node joins or leaves. There is no suggestion where a caller passes in the connected nodes: check
    the majority in that caller, and clear the leader there.`,
  references: ['https://www.erlang.org/doc/apps/kernel/pg.html', 'https://github.com/elixir-horde/horde/issues/45'],
  examples: [
    {
      title: 'The lowest visible node name leads',
      bad: `
        defmodule Shop.Scheduler do
          def leader?, do: node() == Enum.min([node() | Node.list()])
          #                ^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^
        end`,
      suggested: [
        `
        defmodule Shop.Scheduler do
          def leader?, do: quorum?() and node() == Enum.min([node() | Node.list()])

          # Only one side of a partition has a majority.
          defp quorum? do
            cluster_size = Application.fetch_env!(:my_app, :cluster_size)
            length(Node.list()) + 1 >= div(cluster_size, 2) + 1
          end
        end`,
      ],
    },
    {
      title: 'The first of the sorted list',
      severity: 'info',
      bad: `
        defmodule Shop.Scheduler do
          def run(job) do
            [first | _] = Enum.sort([node() | Node.list()])
            if first == Node.self(), do: Job.run(job)
            #  ^^^^^^^^^^^^^^^^^^^^
          end
        end`,
    },
    {
      title: "A function that returns the leader's name",
      severity: 'info',
      bad: `
        defmodule Shop.Cluster do
          def leader do
            [node() | Node.list()] |> Enum.sort() |> List.first()
          # ^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^
          end
        end`,
      suggested: [
        `
        defmodule Shop.Cluster do
          def leader do
            if quorum?() do
              [node() | Node.list()] |> Enum.sort() |> List.first()
            end
          end

          # Only one side of a partition has a majority.
          defp quorum? do
            cluster_size = Application.fetch_env!(:my_app, :cluster_size)
            length(Node.list()) + 1 >= div(cluster_size, 2) + 1
          end
        end`,
      ],
    },
    {
      title: 'The oldest of the connected nodes',
      severity: 'info',
      bad: `
        defmodule Shop.Election do
          def leader(connected_nodes, starts) do
            oldest = starts |> Enum.filter(&(&1.node in connected_nodes)) |> Enum.min_by(& &1.started_at)
            #        ^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^
            oldest.node
          end
        end`,
      suggested: [],
    },
    {
      title: 'Elected again only when the leader goes down',
      severity: 'info',
      bad: `
        defmodule Shop.Coordinator do
          def init(leader) do
            :ok = :net_kernel.monitor_nodes(true)
            {:ok, %{leader: leader}}
          end

          def handle_info({:nodedown, down}, %{leader: down} = state) do
            {:noreply, %{state | leader: Enum.min([node() | Node.list()])}}
            #                            ^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^
          end

          def handle_info(_message, state), do: {:noreply, state}
        end`,
      suggested: [
        `
        defmodule Shop.Coordinator do
          def init(leader) do
            :ok = :net_kernel.monitor_nodes(true)
            {:ok, %{leader: leader}}
          end

          def handle_info({event, _node}, state) when event in [:nodeup, :nodedown] do
            {:noreply, %{state | leader: if(quorum?(), do: Enum.min([node() | Node.list()]))}}
          end

          def handle_info(_message, state), do: {:noreply, state}

          # Only one side of a partition has a majority.
          defp quorum? do
            cluster_size = Application.fetch_env!(:my_app, :cluster_size)
            length(Node.list()) + 1 >= div(cluster_size, 2) + 1
          end
        end`,
      ],
    },
    {
      title: 'Members from which a lost node is removed',
      severity: 'info',
      bad: `
        defmodule Shop.View do
          def node_down(view, node), do: elect(%{view | members: List.delete(view.members, node)})

          defp elect(view), do: %{view | leader: Enum.min(view.members)}
          #                                      ^^^^^^^^^^^^^^^^^^^^^^
        end`,
      good: `
        defmodule Shop.View do
          def node_down(view, node), do: elect(%{view | members: List.delete(view.members, node)})

          defp elect(view) when length(view.members) <= div(view.size, 2), do: %{view | leader: nil}
          defp elect(view), do: %{view | leader: Enum.min(view.members)}
        end`,
      suggested: [
        `
        defmodule Shop.View do
          def node_down(view, node), do: elect(%{view | members: List.delete(view.members, node)})

          defp elect(view), do: %{view | leader: if(quorum?(view.members), do: Enum.min(view.members))}

          # Only one side of a partition has a majority.
          # Re-elect when a node joins or leaves. Otherwise an isolated leader stays, and nil persists after healing.
          defp quorum?(nodes) do
            cluster_size = Application.fetch_env!(:my_app, :cluster_size)
            Enum.count(nodes) >= div(cluster_size, 2) + 1
          end
        end`,
      ],
    },
    {
      title: 'The leader of a team',
      good: `
        defmodule Shop.Team do
          def member_left(team, user), do: elect(%{team | members: List.delete(team.members, user)})

          defp elect(team), do: %{team | leader: hd(team.members)}
        end`,
    },
    {
      title: 'Members of a group',
      severity: 'info',
      bad: `
        defmodule Shop.Workers do
          def first?(group) do
            node(hd(:pg.get_members(group))) == node()
          # ^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^
          end
        end`,
    },
    {
      title: 'A quorum of the configured nodes is checked first',
      good: `
        defmodule Shop.Scheduler do
          def leader?, do: quorum?() and node() == Enum.min([node() | Node.list()])

          defp quorum? do
            length(Node.list()) + 1 >= div(Application.fetch_env!(:shop, :cluster_size), 2) + 1
          end
        end`,
    },
    {
      title: 'The first configured node, and node lists with other purposes',
      good: `
        defmodule Shop.Scheduler do
          @nodes Application.compile_env!(:shop, :nodes)

          def leader?, do: node() == hd(@nodes)
          def least_loaded(loads), do: Enum.min_by(Node.list(), &loads[&1])
          def local?(pid), do: node(pid) == node()
        end`,
    },
    {
      title: 'Each key is assigned to a node',
      good: `
        defmodule Shop.Rooms do
          def here?(room), do: node() == Enum.max_by([node() | Node.list()], &:erlang.phash2({room, &1}))
        end`,
    },
  ],
  triggers: {
    calls: [...nodeLists, 'Node.ping'],
    parts: [
      'connected_nodes',
      'visible_nodes',
      'alive_nodes',
      'live_nodes',
      'online_nodes',
      'reachable_nodes',
      'available_nodes',
      'nodedown',
      ...departures,
    ],
  },

  *check(file, { project }) {
    const reported = new Set<number>();
    for (const e of file.exprs) {
      const pick = e.kind === 'binary' ? comparedPick(file, e) : firstNodeBranch(file, e);
      if (!pick || isProtected(file, e)) continue;
      const range = e.kind === 'binary' ? e.range : pick.at.range;
      reported.add(pick.at.id).add(pick.collection.id);
      yield {
        range,
        message,
        ...(!decidesWhoLeads(file, e) && { severity: 'info' }),
        ...related(pick, range),
        suggestions: () => firstNodeSuggestions(file, e, project),
      };
    }
    for (const { value } of namedValuesIn(file, namesLeader)) {
      const pick = pickBehind(file, value);
      if (!pick || reported.has(pick.at.id) || reported.has(pick.collection.id) || isProtected(file, value)) continue;
      reported.add(pick.at.id);
      // Only its name says that it leads.
      yield { range: pick.at.range, message, severity: 'info', suggestions: () => namedLeaderSuggestions(file, value, pick, project) };
    }
  },
} satisfies Rule;

const message =
  'Leader picked from the visible nodes: each side of a partition picks its own. Require a majority of the configured nodes, or elect by consensus.';

/** The pick with which this node, or this process, is compared. */
function comparedPick(file: FileFacts, { operator, left, right }: Binary): Pick | undefined {
  if (!/^[!=]==?$/.test(operator)) return undefined;
  for (const [one, other] of [
    [left, right],
    [right, left],
  ] as const) {
    if (asksForPlace(file, other)) continue;
    if (isThisNode(file, one) || allOrigins(originsOf(file, one), (o) => o.kind === 'self')) return pickOf(file, other);
  }
  return undefined;
}

/** `node(pid) == node()`, where the process is also called: that asks where it runs. */
function asksForPlace(file: FileFacts, e: Expr): boolean {
  const value = definitionOf(file, e);
  const pid = value.kind === 'call' && value.name === 'node' ? value.args[0] : undefined;
  const binding = pid?.kind === 'variable' ? bindingOf(file, pid) : undefined;
  return binding !== undefined && usesOf(file, binding).length > 1;
}

/** Whether the function, its module or a caller names the role. */
function decidesWhoLeads(file: FileFacts, e: Expr): boolean {
  const own = functionClauseOf(file, e);
  const callers = own ? callSitesOf(file, own.def).flatMap((call) => functionClauseOf(file, call) ?? []) : [];
  return [...(own ? [own] : []), ...callers].some(namesRole);
}

const namesRole = onceFor(
  ({ def, clause }: FunctionClause) =>
    mentionsRole(clause) || wordsIn(`${def.module.name} ${def.name}`).some((word) => role.test(word) || /^elect/.test(word)),
);

const checksItself = onceFor(({ clause }: FunctionClause, file: FileFacts) => {
  const isCheck = (e: Expr) => checksQuorum(file, e) || (e.kind === 'call' && namesQuorum(e.name.replace('?', '')));
  return isGuarded(descendants(clause)) || exprsRunBy(file, [clause]).some(isCheck);
});

const hasQuorumGuard = onceFor(({ clauses }: FunctionDef, file: FileFacts) =>
  clauses.some(({ clause: { guard } }) => guard && [...descendants(guard)].some((e) => checksQuorum(file, e))),
);

/** A quorum, a lock or a lease is checked in the function, in one that it calls, or in all of its callers. */
function isProtected(file: FileFacts, e: Expr, hops = 2): boolean {
  const own = functionClauseOf(file, e);
  if (!own) return false;
  if (checksItself(own, file) || hasQuorumGuard(own.def, file)) return true;
  const callers = hops > 0 ? callSitesOf(file, own.def) : [];
  return callers.length > 0 && callers.every((call) => isProtected(file, call, hops - 1));
}

function related(pick: Pick, at: Range) {
  const { range } = pick.collection;
  return contains(at, range) ? {} : { related: [{ message: 'This lists only the nodes that are currently visible.', range }] };
}
