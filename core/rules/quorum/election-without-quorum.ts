import { moduleOf } from '../../elixir/facts';
import type { Rule } from '../../lint/rule';
import { hasGuard, visibleCandidatesIn } from './analysis/election';
import { nameRaceSuggestions, nameRacesIn } from './analysis/name-races';
import { takeoversIn } from './analysis/takeovers';
import { candidatesSuggestions } from './edits/node-order';
import { takeoverSuggestions } from './edits/takeover';

export default {
  id: 'election-without-quorum',
  summary: 'A node makes itself the leader without a quorum when the leader seems to be down.',
  category: 'partition-tolerance',
  severity: 'warning',
  hasSuggestions: true,
  rationale: `
    A node cannot tell a crashed peer from an unreachable one. If any node that loses contact with the leader may take over, a partition produces two
    leaders: the old one, which noticed nothing, and the new one on the other side. Both write, and one side's work is lost or duplicated. A long
    pause of the leader has the same effect.

    Let only the side with a majority elect a leader: at most one side has one. Not reported where the same module uses a quorum, votes, a lock, a
    lease or a consensus library.

    Any failure signal counts: a timeout, missed heartbeats, \`:pang\`, \`:nodedown\`, \`:DOWN\` or a failed remote call.

    Registering a \`:global\` name is no protection: each side of a partition registers its own.

    The first suggestion requires a majority of the configured nodes and lets only the lowest of them take over, since a majority check alone passes
    on every node of the larger side. Where the code already ranks nodes, the majority check is enough. A leader must also step down when it loses its
    majority: the suggestion adds that where the role is a field of the state and the module handles \`:nodedown\` or polls on a timer. A two-node
    cluster has no majority once either node is down, so it needs a third node or an external lock. Every visible node counts, so connect remote shells
    as hidden nodes.

    Even with a majority, two nodes on the same side can elect themselves at the same moment, and the old leader may notice a partition later than
    the other side does. Work that must never run twice needs consensus (\`:ra\`),
    or a database lock with a fencing token.`,
  references: ['https://raft.github.io/raft.pdf', 'https://martin.kleppmann.com/2016/02/08/how-to-do-distributed-locking.html'],
  examples: [
    {
      title: 'Takeover when the leader does not respond',
      bad: `
        defmodule LeaderElection do
          def elect_leader do
            if leader_dead?() do
            #  ^^^^^^^^^^^^^^
              become_leader()
            end
          end
        end`,
      good: `
        defmodule LeaderElection do
          def elect_leader do
            if leader_dead?() and quorum?() do
              become_leader()
            end
          end

          defp quorum? do
            cluster_size = Application.fetch_env!(:my_app, :cluster_size)
            length(Node.list()) + 1 >= div(cluster_size, 2) + 1
          end
        end`,
      suggested: [
        `
        defmodule LeaderElection do
          def elect_leader do
            if leader_dead?() and may_lead?() do
              become_leader()
            end
          end

          # Only one side of a partition has a majority, and only its lowest node takes over.
          # A leader must also step down when it loses the majority: check it on every :nodedown.
          defp may_lead? do
            nodes = [node() | Node.list()]
            quorum?(nodes) and node() == Enum.min(nodes)
          end

          defp quorum?(nodes) do
            cluster_size = Application.fetch_env!(:my_app, :cluster_size)
            length(nodes) >= div(cluster_size, 2) + 1
          end
        end`,
        `
        defmodule LeaderElection do
          def elect_leader do
            if leader_dead?() and quorum?() do
              become_leader()
            end
          end

          # Only one side of a partition has a majority.
          # A leader must also step down when it loses the majority: check it on every :nodedown.
          defp quorum? do
            cluster_size = Application.fetch_env!(:my_app, :cluster_size)
            length(Node.list()) + 1 >= div(cluster_size, 2) + 1
          end
        end`,
      ],
    },
    {
      title: 'The node that went down was the leader',
      bad: `
        defmodule Shop.Leader do
          use GenServer

          def handle_info({:nodedown, down}, state) do
            if down == state.leader do
            #  ^^^^^^^^^^^^^^^^^^^^
              {:noreply, %{state | leader: node()}}
            else
              {:noreply, state}
            end
          end
        end`,
      good: `
        defmodule Shop.Leader do
          use GenServer

          def handle_info({:nodedown, down}, state) do
            if down == state.leader and quorum?() do
              {:noreply, %{state | leader: node()}}
            else
              {:noreply, state}
            end
          end

          defp quorum? do
            cluster_size = Application.fetch_env!(:my_app, :cluster_size)
            length(Node.list()) + 1 >= div(cluster_size, 2) + 1
          end
        end`,
      suggested: [
        `
        defmodule Shop.Leader do
          use GenServer

          def handle_info({:nodedown, down}, state) do
            state = step_down_without_quorum(state)

            if down == state.leader do
              {:noreply, %{state | leader: elect_leader()}}
            else
              {:noreply, state}
            end
          end

          # Only one side of a partition has a majority, and only its lowest node takes over.
          defp elect_leader do
            nodes = [node() | Node.list()]
            if quorum?(nodes), do: Enum.min(nodes)
          end

          defp quorum?(nodes) do
            cluster_size = Application.fetch_env!(:my_app, :cluster_size)
            length(nodes) >= div(cluster_size, 2) + 1
          end

          # Without a majority there is no leader: the other side may have elected one by now.
          defp step_down_without_quorum(state) do
            if quorum?([node() | Node.list()]), do: state, else: %{state | leader: nil}
          end
        end`,
        `
        defmodule Shop.Leader do
          use GenServer

          def handle_info({:nodedown, down}, state) do
            state = step_down_without_quorum(state)

            if down == state.leader and quorum?() do
              {:noreply, %{state | leader: node()}}
            else
              {:noreply, state}
            end
          end

          # Only one side of a partition has a majority.
          defp quorum? do
            cluster_size = Application.fetch_env!(:my_app, :cluster_size)
            length(Node.list()) + 1 >= div(cluster_size, 2) + 1
          end

          # Without a majority there is no leader: the other side may have elected one by now.
          defp step_down_without_quorum(state) do
            if quorum?(), do: state, else: %{state | leader: nil}
          end
        end`,
      ],
    },
    {
      title: 'A bully election that sees no higher node',
      bad: `
        defmodule Shop.Bully do
          def elect(nodes) do
            stronger = Enum.filter(nodes, &(&1 > Node.self()))

            if Enum.empty?(stronger) do
            #  ^^^^^^^^^^^^^^^^^^^^^
              announce_leader(nodes, Node.self())
            end
          end
        end`,
      suggested: [
        `
        defmodule Shop.Bully do
          def elect(nodes) do
            stronger = Enum.filter(nodes, &(&1 > Node.self()))

            if Enum.empty?(stronger) and quorum?(nodes) do
              announce_leader(nodes, Node.self())
            end
          end

          # Only one side of a partition has a majority.
          # A leader must also step down when it loses the majority: check it on every :nodedown.
          defp quorum?(nodes) do
            cluster_size = Application.fetch_env!(:my_app, :cluster_size)
            Enum.count(Node.list(), &(&1 in nodes)) + 1 >= div(cluster_size, 2) + 1
          end
        end`,
      ],
    },
    {
      title: 'Whoever registers the name leads',
      bad: `
        defmodule Shop.Sender do
          def handle_info({:DOWN, _ref, :process, _pid, _reason}, state) do
            case :global.register_name(:sender, self(), &:global.random_notify_name/3) do
              #  ^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^
              :yes -> {:noreply, %{state | leader?: true}}
              :no -> {:noreply, follow(state)}
            end
          end

          def handle_call(:may_send?, _from, state), do: {:reply, state.leader?, state}
        end`,
      suggested: [
        `
        defmodule Shop.Sender do
          def handle_info({:DOWN, _ref, :process, _pid, _reason}, state) do
            case :global.register_name(:sender, self(), &:global.random_notify_name/3) do
              :yes -> {:noreply, %{state | leader?: true}}
              :no -> {:noreply, follow(state)}
            end
          end

          def handle_call(:may_send?, _from, state), do: {:reply, state.leader? && quorum?(), state}

          # Each side of a partition can register the name, but only one has a majority.
          defp quorum? do
            cluster_size = Application.fetch_env!(:my_app, :cluster_size)
            length(Node.list()) + 1 >= div(cluster_size, 2) + 1
          end
        end`,
      ],
    },
    {
      title: 'The node that registers the name starts work immediately',
      bad: `
        defmodule Shop.Sender do
          def handle_info({:DOWN, _ref, :process, _pid, _reason}, state) do
            if :global.register_name(:leader, self()) == :yes, do: Jobs.start()
            #  ^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^
            {:noreply, state}
          end
        end`,
      suggested: [],
    },
    {
      title: 'A global name that does not mention a leader',
      good: `
        defmodule Shop.Cache do
          def handle_info({:DOWN, _ref, :process, _pid, _reason}, state) do
            {:noreply, %{state | registered: :global.register_name(:cache_coordinator, self())}}
          end
        end`,
    },
    {
      title: 'No reply to a ping',
      bad: `
        defmodule Shop.Standby do
          def watch(primary) do
            case Node.ping(primary) do
              #  ^^^^^^^^^^^^^^^^^^
              :pong -> :ok
              :pang -> promote_to_primary()
            end
          end
        end`,
    },
    {
      title: 'A follower that receives no heartbeat',
      bad: `
        defmodule Shop.Replica do
          use GenServer

          @cluster_size 5

          def init(_) do
            :ok = :net_kernel.monitor_nodes(true)
            {:ok, %{role: :follower}, 3_000}
          end

          def handle_info(:heartbeat, state), do: {:noreply, state, 3_000}
          def handle_info(:timeout, state), do: {:noreply, %{state | role: :leader}}
          #               ^^^^^^^^
          def handle_info({:nodeup, _node}, state), do: {:noreply, state, 3_000}
          def handle_info({:nodedown, _node}, state), do: {:noreply, state, 3_000}
        end`,
    },
    {
      title: 'The candidates are the visible nodes',
      bad: `
        defmodule Shop.Elector do
          def candidates, do: [node() | Node.list()]
          #                   ^^^^^^^^^^^^^^^^^^^^^^
          def elect(strategy), do: strategy.leader(candidates())
        end`,
      suggested: [
        `
        defmodule Shop.Elector do
          def candidates, do: if(quorum?(), do: [node() | Node.list()], else: [])
          def elect(strategy), do: strategy.leader(candidates())

          # Only one side of a partition has a majority.
          defp quorum? do
            cluster_size = Application.fetch_env!(:my_app, :cluster_size)
            length(Node.list()) + 1 >= div(cluster_size, 2) + 1
          end
        end`,
      ],
    },
    {
      title: 'A majority votes',
      good: `
        defmodule Shop.Candidate do
          def count(state) do
            if leader_dead?() and length(state.votes) > length(state.members) / 2, do: become_leader()
          end
        end`,
    },
    {
      title: 'The database holds the lock',
      good: `
        defmodule Shop.Leader do
          def elect do
            if leader_dead?() do
              case Shop.Repo.query!("SELECT pg_try_advisory_lock(42)") do
                %{rows: [[true]]} -> become_leader()
                _ -> :follower
              end
            end
          end
        end`,
    },
    {
      title: 'A leader appointed on request, and a player called leader',
      good: `
        defmodule Shop.Game do
          def handle_call(:lead, _from, state), do: {:reply, :ok, become_leader(state)}

          def leave(state, player) do
            if player == state.leader, do: %{state | leader: hd(state.players)}, else: state
          end
        end`,
    },
    {
      title: "A timer tries to register the leader's name",
      bad: `
        defmodule Shop.Reports do
          def handle_info(:claim, :follower) do
            won = :global.register_name(:report_leader, self())
            #     ^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^
            {:noreply, if(won == :yes, do: :leader, else: :follower)}
          end
        end`,
    },
  ],
  triggers: {
    parts: ['lead', 'master', 'primary', 'coordinator', 'elect', 'standby', 'failover'],
    // Primary keys and selects are in every second file.
    pattern:
      /(?<![a-z-])(?:leader(?:ship)?|master|coordinator)(?![a-z-])|(?:[:.@]|(?:become|promote|assume|announce|register|set|as|is)_\w{0,30})primary\b|primary(?:_node|\?)?[:)]|\blead\(|:standby\b|:leading\b|Elect(?:or|ion)|Standby|Failover|Leader|Master\b|Coordinator\b/,
  },

  *check(file, { project }) {
    for (const race of nameRacesIn(file)) {
      yield {
        range: race.registration.range,
        message:
          'Leader elected by a `:global` name: each side of a partition registers its own. Lead only with a majority of the configured nodes, or use consensus.',
        suggestions: () => nameRaceSuggestions(file, race, project),
      };
    }
    const takeovers = takeoversIn(file);
    for (const takeover of takeovers) {
      const { reason, site } = takeover;
      if (hasGuard(moduleOf(file, site) ?? file, file)) continue;
      yield {
        range: reason.range,
        message:
          'Leader election without a quorum check: a partition can produce two leaders. Require a majority of the configured nodes, a lease or consensus.',
        related: [{ message: 'This node makes itself the leader.', range: site.range }],
        suggestions: () => takeoverSuggestions(file, takeover, project),
      };
    }
    if (takeovers.length > 0) return;
    for (const nodes of visibleCandidatesIn(file)) {
      yield {
        range: nodes.range,
        suggestions: () => candidatesSuggestions(file, nodes, project),
        message:
          'Election among the visible nodes: each side of a partition elects its own leader. Require a majority of the configured nodes, or use consensus.',
      };
    }
  },
} satisfies Rule;
