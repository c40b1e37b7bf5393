import { cacheChangedBy, cacheTriggers } from '../../analysis/stores/local-caches';
import { summaryOf } from '../../analysis/summaries/summary-reads';
import { type FileFacts, onceFor } from '../../elixir/facts';
import { descendants } from '../../elixir/ir';
import { argumentCodeOf, suggest } from '../../lint/edits/code';
import { insertBefore, statementOf } from '../../lint/edits/statements';
import type { Rule, Suggestion } from '../../lint/rule';
import type { Range } from '../../text/positions';
import { hasTableOption, tableOf } from './analysis/stores';
import { prefixOf } from './edits/critical-section';

const mix = `defmodule Shop.MixProject do
  use Mix.Project
  def project, do: [app: :shop, deps: [{:cachex, "~> 4.0"}, {:libcluster, "~> 3.5"}]]
end
`;

const plan = `defmodule Shop.Plan do
  use Ecto.Schema

  schema "plans" do
    field :name, :string
    field :limit, :integer
  end
end
`;

const plans = `defmodule Shop.Plans do
  alias Shop.{Plan, PlanCache, Repo}

  def get(id), do: Repo.get(Plan, id)

  def update(plan, attrs) do
    with {:ok, plan} <- plan |> Ecto.Changeset.change(attrs) |> Repo.update() do
      PlanCache.forget(plan.id)
      {:ok, plan}
    end
  end
end
`;

const session = `defmodule Shop.Session do
  use Ecto.Schema
  schema "sessions", do: field(:user_id, :id)
end
`;

export default {
  id: 'cache-cleared-on-one-node',
  summary: 'A row is written and evicted from the local cache, but other nodes keep their stale copy.',
  category: 'consistency',
  severity: 'warning',
  onlyInCluster: true,
  hasSuggestions: true,
  rationale: `
    Cachex, ConCache, ETS, an Agent, a GenServer, \`:persistent_term\` and Nebulex's local adapter store entries on one node. The node that writes a row
    clears its own copy, and every other node returns the stale one until it expires, if it ever does. Users see a change appear and disappear between
    requests, a ban that applies on one node in three, or a new password that is still rejected.

    Broadcast the key, and let a process on each node evict its copy. Add a TTL to cover messages lost in a partition.

    Not reported where entries expire within an hour, where a message, a remote call or a timer refreshes the cache on other nodes, where the cache
    holds no database rows, or where the write is to another table.

    Seen in supavisor, which kept using a tenant's old password on all nodes but one.

    The suggestion makes the same call on the other nodes with \`:erpc.multicast/4\`. It is not offered for process state or for a table that only its
    owner can write, which need a message to that process.`,
  references: ['https://github.com/supabase/supavisor/pull/948', 'https://hexdocs.pm/phoenix_pubsub/Phoenix.PubSub.html#broadcast/4'],
  examples: [
    {
      title: 'Other nodes return the old plan',
      severity: 'info',
      path: 'lib/shop/plan_cache.ex',
      project: { 'mix.exs': mix, 'lib/shop/plan.ex': plan, 'lib/shop/plans.ex': plans },
      bad: `
        defmodule Shop.PlanCache do
          @day :timer.hours(24)

          def fetch(id), do: Cachex.fetch(:plans, id, fn id -> {:commit, Shop.Plans.get(id), expire: @day} end)

          def forget(id), do: Cachex.del(:plans, id)
          #                   ^^^^^^^^^^
        end`,
      good: `
        defmodule Shop.PlanCache do
          use GenServer

          def start_link(_), do: GenServer.start_link(__MODULE__, nil, name: __MODULE__)

          def fetch(id), do: Cachex.fetch(:plans, id, fn id -> {:commit, Shop.Plans.get(id)} end)

          def forget(id), do: Phoenix.PubSub.broadcast(Shop.PubSub, "plans", {:changed, id})

          def init(state) do
            Phoenix.PubSub.subscribe(Shop.PubSub, "plans")
            {:ok, state}
          end

          def handle_info({:changed, id}, state) do
            Cachex.del(:plans, id)
            {:noreply, state}
          end
        end`,
    },
    {
      title: 'A table that each node loads when it starts',
      severity: 'info',
      path: 'lib/shop/bans.ex',
      project: {
        'mix.exs': mix,
        'lib/shop/ban.ex': 'defmodule Shop.Ban do\n  use Ecto.Schema\n  schema "bans", do: field(:ip, :string)\nend\n',
      },
      bad: `
        defmodule Shop.Bans do
          use GenServer
          alias Shop.{Ban, Repo}

          def start_link(_), do: GenServer.start_link(__MODULE__, nil, name: __MODULE__)

          def banned?(ip), do: :ets.lookup(:bans, ip) != []

          def ban(ip), do: GenServer.call(__MODULE__, {:ban, ip})

          def init(state) do
            :ets.new(:bans, [:named_table])
            for ban <- Repo.all(Ban), do: :ets.insert(:bans, {ban.ip})
            {:ok, state}
          end

          def handle_call({:ban, ip}, _from, state) do
            Repo.insert!(%Ban{ip: ip})
            :ets.insert(:bans, {ip})
          # ^^^^^^^^^^^
            {:reply, :ok, state}
          end
        end`,
      good: `
        defmodule Shop.Bans do
          use GenServer
          alias Shop.{Ban, Repo}

          def start_link(_), do: GenServer.start_link(__MODULE__, nil, name: __MODULE__)

          def banned?(ip), do: :ets.lookup(:bans, ip) != []

          def ban(ip) do
            Repo.insert!(%Ban{ip: ip})
            GenServer.abcast(__MODULE__, {:banned, ip})
          end

          def init(state) do
            :ets.new(:bans, [:named_table])
            for ban <- Repo.all(Ban), do: :ets.insert(:bans, {ban.ip})
            {:ok, state}
          end

          def handle_cast({:banned, ip}, state) do
            :ets.insert(:bans, {ip})
            {:noreply, state}
          end
        end`,
      suggested: [],
    },
    {
      title: 'Entries expire, or each node reloads them',
      path: 'lib/shop/plan_cache.ex',
      project: { 'mix.exs': mix, 'lib/shop/plan.ex': plan, 'lib/shop/plans.ex': plans },
      good: `
        defmodule Shop.PlanCache do
          def fetch(id), do: Cachex.fetch(:plans, id, fn id -> {:commit, Shop.Plans.get(id), expire: 60_000} end)

          def forget(id), do: Cachex.del(:plans, id)
        end

        defmodule Shop.PlanNames do
          use GenServer

          def init(_), do: {:ok, load()}

          def handle_info(:load, _), do: {:noreply, load()}

          def rename(plan, name) do
            Shop.Plans.update(plan, %{name: name})
            load()
          end

          defp load do
            for plan <- Shop.Repo.all(Shop.Plan), do: :ets.insert(:plan_names, {plan.id, plan.name})
            Process.send_after(self(), :load, 60_000)
          end
        end`,
    },
    {
      title: 'The cache holds no rows, or another table is written',
      path: 'lib/shop/attempts.ex',
      project: { 'mix.exs': mix, 'lib/shop/plan.ex': plan, 'lib/shop/plans.ex': plans, 'lib/shop/session.ex': session },
      good: `
        defmodule Shop.Attempts do
          def failed(user, count), do: Cachex.put(:attempts, user.id, count + 1)

          def succeeded(user) do
            Shop.Repo.update!(Ecto.Changeset.change(user, seen: true))
            Cachex.del(:attempts, user.id)
          end

          def count, do: Cachex.fetch(:plan_count, :all, fn _ -> {:commit, length(Shop.Repo.all(Shop.Plan))} end)

          def sign_in(user) do
            Shop.Repo.insert!(%Shop.Session{user_id: user.id})
            Cachex.clear(:plan_count)
          end
        end`,
    },
    {
      title: 'A function of the project sets the expiry',
      path: 'lib/shop/plan_cache.ex',
      project: { 'mix.exs': mix, 'lib/shop/plan.ex': plan, 'lib/shop/plans.ex': plans },
      good: `
        defmodule Shop.PlanCache do
          import Cachex.Spec

          def child_spec(_), do: cache(:plans, 5)

          def fetch(id), do: Cachex.fetch(:plans, id, fn id -> {:commit, Shop.Plans.get(id)} end)

          def forget(id), do: Cachex.del(:plans, id)

          defp cache(name, minutes) do
            options = [name: name, expiration: expiration(default: :timer.minutes(minutes))]
            Supervisor.child_spec({Cachex, options}, id: name)
          end
        end`,
    },
    {
      title: 'An expiry that never comes',
      severity: 'info',
      path: 'lib/shop/plan_cache.ex',
      project: { 'mix.exs': mix, 'lib/shop/plan.ex': plan, 'lib/shop/plans.ex': plans },
      bad: `
        defmodule Shop.PlanCache do
          def child, do: {Mentat, name: :plans, ttl: :infinity}

          def fetch(id), do: Mentat.fetch(:plans, id, fn id -> {:commit, Shop.Plans.get(id)} end)

          def forget(id), do: Mentat.delete(:plans, id)
          #                   ^^^^^^^^^^^^^
        end`,
      suggested: [
        `
        defmodule Shop.PlanCache do
          def child, do: {Mentat, name: :plans, ttl: :infinity}

          def fetch(id), do: Mentat.fetch(:plans, id, fn id -> {:commit, Shop.Plans.get(id)} end)

          def forget(id) do
            :erpc.multicast(Node.list(), Mentat, :delete, [:plans, id])
            Mentat.delete(:plans, id)
          end
        end`,
      ],
    },
    {
      title: 'A map in an Agent',
      severity: 'info',
      path: 'lib/shop/plan_cache.ex',
      project: { 'mix.exs': mix, 'lib/shop/plan.ex': plan, 'lib/shop/plans.ex': plans },
      bad: `
        defmodule Shop.PlanCache do
          def load(id), do: put(id, Shop.Plans.get(id))
          def put(id, plan), do: Agent.update(__MODULE__, &Map.put(&1, id, plan))
          def forget(id), do: Agent.update(__MODULE__, &Map.delete(&1, id))
          #                                             ^^^^^^^^^^
        end`,
    },
  ],
  triggers: { ...cacheTriggers, when: (_, { code }) => code.mentions('Repo') },

  *check(file, { project }) {
    if (!project) return;
    for (const by of summaryOf(file).functions) {
      for (const at of by.steps.keys()) {
        const cache = cacheChangedBy(project.code, { by, at });
        const range = by.places.steps[at];
        if (cache === undefined || !range) continue;
        yield {
          range,
          ...(!project.replicas.some(({ count }) => count > 1) && { severity: 'info' as const }),
          message:
            'Stale cache on other nodes: this changes only the local cache, so they keep serving the old value. Broadcast the change and apply it on every node.',
          about: cache,
          suggestions: () => onOtherNodes(file, range),
          unless: [
            { unless: 'the cache expires', cache },
            { unless: 'the cache holds no rows', cache },
            { unless: 'other nodes renew the cache', cache },
            { unless: 'no row is written with it', cache, change: { by, at } },
          ],
        };
      }
    }
  },
} satisfies Rule;

const callsByStart = onceFor((file: FileFacts) => new Map([...file.calls.values()].flat().map((call) => [call.callee.start, call])));

function onOtherNodes(file: FileFacts, callee: Range): readonly Suggestion[] {
  const call = callsByStart(file).get(callee.start);
  if (!call || call.local || call.module === 'Map') return [];
  const table = call.module === ':ets' && call.args[0] && tableOf(file, call.args[0]);
  if (call.module === ':ets' && !(table && hasTableOption(file, table, 'public') && hasTableOption(file, table, 'named_table'))) return [];
  const statement = statementOf(file, call);
  // The arguments are evaluated twice.
  const isRepeatable = call.args.every((arg) => [...descendants(arg)].every(({ kind }) => kind !== 'call' && kind !== 'fn'));
  if (!isRepeatable || /fetch|store/.test(call.name) || (statement !== call && !(statement.kind === 'match' && statement.value === call)))
    return [];
  const args = call.args.map((arg) => argumentCodeOf(file, arg)).join(', ');
  const remote = `:erpc.multicast(Node.list(), ${prefixOf(file, call).slice(0, -1)}, :${call.name}, [${args}])`;
  return suggest('Make the same change on the other nodes (one that is disconnected misses it)', insertBefore(file, call, remote));
}
