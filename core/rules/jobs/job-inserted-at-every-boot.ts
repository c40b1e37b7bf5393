import type { Summary } from '../../analysis/summaries/summary';
import { definitionOf } from '../../analysis/values/data-flow';
import { callsTo } from '../../elixir/facts';
import { type Expr, isAtom, keywordValue } from '../../elixir/ir';
import type { Rule } from '../../lint/rule';
import type { ProjectFacts } from '../../project/project';
import { isOnOneNode } from '../../project/single';
import { startCallbackOf } from '../../project/usage/startup';
import { workersIn } from './analysis/oban';
import { withUniqueJob } from './edits/oban';

export default {
  id: 'job-inserted-at-every-boot',
  summary: 'Every node inserts the same Oban job at startup.',
  category: 'consistency',
  severity: 'info',
  onlyInCluster: true,
  hasSuggestions: true,
  rationale: `
    All nodes share one queue. A job that is inserted during application startup is inserted once per node, and again after every
    deployment and crash. Three nodes do the same work three times, possibly at the same moment. A job that reschedules itself is
    worse: every start adds another endless chain.

    Make the job unique, for longer than a deployment takes and across all states before it has run. For work that should run once
    after a start, you can also use \`"@reboot"\` in Oban’s crontab, which only the leader inserts.

    Reported when \`start/2\`, or a process that it starts on every node, inserts a job that is not unique. Not reported in a
    cluster-wide singleton.

    An Oban user with three nodes saw a job run up to three times after a restart.`,
  references: [
    'https://github.com/oban-bg/oban/issues/250',
    'https://hexdocs.pm/oban/unique_jobs.html',
    'https://hexdocs.pm/oban/periodic_jobs.html',
  ],
  examples: [
    {
      title: 'A task among the children',
      path: 'lib/shop/boot.ex',
      project: {
        'lib/shop/reindex.ex': `
          defmodule Shop.Reindex do
            use Oban.Worker, queue: :search
            def perform(_job), do: Shop.Search.reindex()
          end`,
      },
      bad: `
        defmodule Shop.Boot do
          use Supervisor

          def init(_arg), do: Supervisor.init([{Task, &reindex/0}], strategy: :one_for_one)

          def reindex, do: Oban.insert(Shop.Reindex.new(%{}))
          #                ^^^^^^^^^^^
        end`,
      severity: 'info',
      suggested: [
        `
          defmodule Shop.Boot do
            use Supervisor

            def init(_arg), do: Supervisor.init([{Task, &reindex/0}], strategy: :one_for_one)

            def reindex, do: Oban.insert(Shop.Reindex.new(%{}, unique: [period: 900]))
          end`,
      ],
    },
    {
      title: 'A self-scheduling job in an umbrella app',
      path: 'apps/rates/lib/rates/application.ex',
      project: {
        'apps/rates/lib/rates/refresh.ex': `
          defmodule Rates.Refresh do
            use Oban.Worker, queue: :rates, max_attempts: 1

            def perform(_job) do
              Rates.fetch()
              %{} |> new(schedule_in: 60) |> Oban.insert()
            end
          end`,
      },
      bad: `
        defmodule Rates.Application do
          use Application

          def start(_type, _args) do
            result = Supervisor.start_link([Rates.Repo, {Oban, oban()}], strategy: :one_for_one)
            %{} |> Rates.Refresh.new() |> Oban.insert!()
            #                             ^^^^^^^^^^^^
            result
          end

          defp oban, do: Application.fetch_env!(:rates, Oban)
        end`,
      good: `
        defmodule Rates.Application do
          use Application

          def start(_type, _args) do
            result = Supervisor.start_link([Rates.Repo, {Oban, oban()}], strategy: :one_for_one)
            %{} |> Rates.Refresh.new(unique: [period: :infinity, states: [:available, :scheduled]]) |> Oban.insert!()
            result
          end

          defp oban, do: Application.fetch_env!(:rates, Oban)
        end`,
      severity: 'info',
      suggested: [
        `
          defmodule Rates.Application do
            use Application

            def start(_type, _args) do
              result = Supervisor.start_link([Rates.Repo, {Oban, oban()}], strategy: :one_for_one)

              %{}
              |> Rates.Refresh.new(
                unique: [period: :infinity, states: [:available, :scheduled, :executing, :retryable]]
              )
              |> Oban.insert!()

              result
            end

            defp oban, do: Application.fetch_env!(:rates, Oban)
          end`,
      ],
    },
    {
      title: 'A unique worker',
      path: 'lib/shop/application.ex',
      project: {
        'lib/shop/reindex.ex': `
          defmodule Shop.Reindex do
            use Oban.Worker, queue: :search, unique: [period: 3600]
            def perform(_job), do: Shop.Search.reindex()
          end`,
      },
      good: `
        defmodule Shop.Application do
          use Application

          def start(_type, _args) do
            result = Supervisor.start_link([Shop.Repo, {Oban, repo: Shop.Repo}], strategy: :one_for_one)
            Oban.insert(Shop.Reindex.new(%{}))
            result
          end
        end`,
    },
    {
      title: 'A process that is started on demand',
      path: 'lib/shop/cart.ex',
      project: {
        'lib/shop/reminder.ex': `
          defmodule Shop.Reminder do
            use Oban.Worker
            def perform(_job), do: Shop.Mail.remind()
          end`,
      },
      good: `
        defmodule Shop.Cart do
          use GenServer

          def init(user) do
            Oban.insert(Shop.Reminder.new(%{user: user}, schedule_in: 3600))
            {:ok, user}
          end
        end`,
    },
  ],
  triggers: { calls: ['Oban.insert', 'Oban.insert!'] },

  *check(file, context) {
    const { project } = context;
    if (!project) return;
    for (const insert of callsTo(file, ['Oban.insert', 'Oban.insert!'])) {
      const job = insert.args.map((arg) => definitionOf(file, arg, 2)).find((arg) => mayBeThereTwice(arg, project));
      const callback = job && startCallbackOf(file, insert, context);
      if (!callback || !runsOnEachNode(callback, project)) continue;
      yield {
        range: insert.callee,
        message:
          'Duplicate Oban job: every node inserts it at startup, so it runs once per node. Add `unique:`, or use `"@reboot"` in the crontab.',
        suggestions: () => (job.kind === 'call' ? withUniqueJob(file, project, job) : []),
      };
    }
  },
} satisfies Rule;

/** Whether it is a job of a worker of the project, and neither says `unique:`. */
function mayBeThereTwice(job: Expr, { code }: ProjectFacts): boolean {
  if (job.kind !== 'call' || job.name !== 'new' || job.module === undefined) return false;
  const [, options] = job.args;
  const unique = keywordValue(options, 'unique');
  // The option of the job overrides that of the worker.
  const isDisabled = isAtom(unique, 'false') || isAtom(unique, 'nil');
  if (options && (options.kind !== 'list' || (unique && !isDisabled))) return false;
  return code.gatherAt(job.module, workersIn).some(({ name, isUnique }) => name === job.module && (isDisabled || !isUnique));
}

/** An application, a supervisor, or a process that is a child of one, and not of one that runs it on a single node. */
function runsOnEachNode({ module, behaviour }: Summary, project: ProjectFacts): boolean {
  if (behaviour === 'Application' || behaviour === 'Supervisor') return true;
  const places = project.children.get(module) ?? [];
  return places.length > 0 && places.every((place) => !isOnOneNode(project, place));
}
