import { protectionOf } from '../../analysis/processes/mutual-exclusion';
import { branchesAround } from '../../analysis/values/data-flow';
import { type FileFacts, moduleOf, parentOf } from '../../elixir/facts';
import type { Call, Expr } from '../../elixir/ir';
import { nodeLists } from '../../libraries/functions';
import { codeOf, elixir, replaceCode, suggest } from '../../lint/edits/code';
import { requireLogger } from '../../lint/edits/definitions';
import { appAtomOf } from '../../lint/edits/settings';
import { statementOf, statementsAfter } from '../../lint/edits/statements';
import type { Rule, Suggestion } from '../../lint/rule';
import { tabStop } from '../../lint/suggestion';
import type { ProjectFacts } from '../../project/project';
import { bootstrapsIn } from './analysis/cluster-bootstrap';

export default {
  id: 'bootstrap-by-sleep',
  summary: 'A node bootstraps a new cluster when it sees no other nodes.',
  category: 'consistency',
  severity: 'info',
  onlyInCluster: true,
  hasSuggestions: true,
  rationale: `
    A node waits briefly and, if it sees no other node, creates the cluster. Two nodes that start together, or on opposite sides of a partition, both
    see no peers and both create one. The two clusters never merge: separately bootstrapped consensus groups reject each other, and Mnesia schemas
    cannot be merged. A longer sleep makes the race rarer but does not remove it, and it shows when all nodes restart at once.

    Checking the visible nodes without waiting has the same race. Not reported where a lock is held around the decision, or where the decision uses a
    configured list.

    The suggestion lets only one configured seed node form the cluster, and the others must retry. Alternatively, list the members in the
    configuration and form the cluster from that list on every node (with \`:ra\`, all nodes start with the same list), or run a bootstrap command once
    by hand.`,
  references: ['https://raft.github.io/raft.pdf'],
  examples: [
    {
      title: 'Sleep, then bootstrap',
      bad: `
        defmodule Shop.Raft do
          def start(name) do
            Process.sleep(500)

            case :pg.get_members(name) do
              #  ^^^^^^^^^^^^^^^^^^^^^
              [] -> :ra.start_cluster(:default, name, machine(), [{name, node()}])
              [member | _] -> :ra.add_member(member, {name, node()})
            end
          end
        end`,
      suggested: [
        `
        defmodule Shop.Raft do
          def start(name) do
            Process.sleep(500)

            case :pg.get_members(name) do
              [] ->
                if node() == Application.fetch_env!(:my_app, :seed_node) do
                  :ra.start_cluster(:default, name, machine(), [{name, node()}])
                else
                  # Retry until the seed node is visible, then join it.
                  {:error, :seed_not_visible}
                end

              [member | _] ->
                :ra.add_member(member, {name, node()})
            end
          end
        end`,
      ],
    },
    {
      title: 'A timer instead of a sleep',
      bad: `
        defmodule Shop.Schema do
          use GenServer

          def init(state) do
            Process.send_after(self(), :form, 2_000)
            {:ok, state}
          end

          def handle_info(:form, state) do
            if Node.list() == [], do: :mnesia.create_schema([node()])
            #  ^^^^^^^^^^^^^^^^^
            {:noreply, state}
          end
        end`,
    },
    {
      title: 'Bootstrap when no node responds',
      bad: `
        defmodule Shop.Raft do
          def start(name, config) do
            servers = Enum.map(Node.list(), &{name, &1})

            if Enum.any?(servers, &alive?/1) do
            #  ^^^^^^^^^^^^^^^^^^^^^^^^^^^^^
              RaftedValue.start_link({:join_existing_consensus_group, servers}, name: name)
            else
              RaftedValue.start_link({:create_new_consensus_group, config}, name: name)
            end
          end

          defp alive?(server), do: is_map(RaftedValue.status(server))
        end`,
    },
    {
      title: 'From the configured members, and under a lock',
      good: `
        defmodule Shop.Raft do
          def start(name) do
            Process.sleep(500)
            :ra.start_cluster(:default, name, machine(), Application.fetch_env!(:shop, :ra_members))
          end

          def found(name) do
            :global.trans({{:found, name}, self()}, fn ->
              if :pg.get_members(name) == [], do: :mnesia.create_schema([node()])
            end)
          end
        end`,
    },
    {
      title: 'Alone, without forming a cluster',
      good: `
        defmodule Shop.Cache do
          def warm do
            if Node.list() == [], do: load_from_disk(), else: copy_from(hd(Node.list()))
          end
        end`,
    },
  ],
  triggers: { calls: nodeLists },

  *check(file, { project }) {
    const reported = new Set<number>();
    for (const { asked, forms, waits } of bootstrapsIn(file)) {
      if (reported.has(asked.id) || protectionOf(file, forms)?.kind === 'lock') continue;
      reported.add(asked.id);
      yield {
        range: asked.range,
        message:
          'Cluster bootstrap race: two nodes that start together can both see no peers and form separate clusters. Bootstrap from a configured member list.',
        related: [
          ...(waits ? [{ message: 'The node waits for peers here.', range: waits.range }] : []),
          { message: 'The cluster is formed here.', range: forms.callee },
        ],
        suggestions: () => seedSuggestions(file, asked, forms, project),
      };
    }
  },
} satisfies Rule;

/** Wraps the branch that forms the cluster, so that what follows the call there is skipped with it. */
function seedSuggestions(file: FileFacts, asked: Expr, forms: Call, project: ProjectFacts | undefined): readonly Suggestion[] {
  const { branch, within } = [...branchesAround(file, forms)].find((around) => around.branch === parentOf(file, asked)) ?? {};
  if (!branch || !within) return [];
  const body = within.kind === 'clause' ? within.body : within;
  const statements = body.kind === 'block' ? body.body : [body];
  const range = { start: (statements[0] ?? body).range.start, end: (statements.at(-1) ?? body).range.end };
  const isReturned = statementsAfter(file, statementOf(file, branch)).length === 0;
  const code = elixir`
    if node() == Application.fetch_env!(${appAtomOf(file, project)}, ${tabStop(':seed_node')}) do
      ${codeOf(file, range)}
    else
      # Retry until the seed node is visible, then join it.
      ${tabStop(isReturned ? '{:error, :seed_not_visible}' : 'Logger.warning("The seed node is not visible yet")')}
    end`;
  return suggest(
    'Let only a seed node form the cluster (set :seed_node in config)',
    replaceCode(file, range, code),
    ...(isReturned ? [] : requireLogger(file, moduleOf(file, forms))),
  );
}
