import { lookUp } from '../../analysis/values/evaluation/value';
import { lifeline } from '../../libraries/oban';
import type { Rule } from '../../lint/rule';
import type { ProjectFacts } from '../../project/project';
import { obanOptionsIn, optionsOfPlugin, periodOf, workersIn } from './analysis/oban';
import { withLaterRescue } from './edits/oban';

const hour = 3_600_000;

export default {
  id: 'oban-rescues-running-job',
  summary: 'Oban’s Lifeline can rescue a job that is still running, so it runs twice.',
  category: 'consistency',
  severity: 'warning',
  hasSuggestions: true,
  rationale: `
    Lifeline does not check whether a job’s node is alive. A job that has been \`executing\` for longer than \`rescue_after\` becomes
    \`available\`, and another node starts it while the first is still running it. \`unique\` does not help, because it is the same job.
    On its last attempt, the job is marked as discarded although it is still running.

    Reported when the \`timeout/1\` of a worker in the project allows it to run longer than \`rescue_after\`, which defaults to one
    hour. Workers without \`timeout/1\` are not reported, because their run time is unknown.

    In hexpm, a job that took up to 47 minutes was rescued after 6, and ran two or three times every night.`,
  references: [
    'https://hexdocs.pm/oban/Oban.Plugins.Lifeline.html',
    'https://github.com/hexpm/hexpm/pull/1825',
    'https://github.com/oban-bg/oban/issues/1141',
  ],
  examples: [
    {
      title: 'Rescued after six minutes, allowed to run for an hour',
      path: 'config/config.exs',
      project: {
        'lib/shop/stats.ex': `
          defmodule Shop.Stats do
            use Oban.Worker, queue: :reports

            @impl Oban.Worker
            def timeout(_job), do: :timer.hours(1)

            @impl Oban.Worker
            def perform(_job), do: Shop.Reports.build()
          end`,
      },
      bad: `
        import Config

        config :shop, Oban,
          repo: Shop.Repo,
          queues: [reports: 2],
          plugins: [
            Oban.Plugins.Pruner,
            {Oban.Plugins.Lifeline, rescue_after: :timer.minutes(6)}
            #                                     ^^^^^^^^^^^^^^^^^
          ]`,
      good: `
        import Config

        config :shop, Oban,
          repo: Shop.Repo,
          queues: [reports: 2],
          plugins: [
            Oban.Plugins.Pruner,
            {Oban.Plugins.Lifeline, rescue_after: :timer.minutes(90)}
          ]`,
      suggested: [
        `
          import Config

          config :shop, Oban,
            repo: Shop.Repo,
            queues: [reports: 2],
            plugins: [
              Oban.Plugins.Pruner,
              {Oban.Plugins.Lifeline, rescue_after: :timer.minutes(90)}
            ]`,
      ],
    },
    {
      title: 'The default of one hour, in a library that starts its own Oban',
      path: 'lib/archive/supervisor.ex',
      project: {
        'lib/archive/export.ex': `
          defmodule Archive.Export do
            use Oban.Worker

            def timeout(%{args: %{"full" => true}}), do: :timer.hours(4)
            def timeout(_job), do: :timer.minutes(5)

            def perform(%{args: args}), do: Archive.Files.export(args)
          end`,
      },
      bad: `
        defmodule Archive.Supervisor do
          use Supervisor

          def init(repo) do
            oban = [name: Archive.Oban, repo: repo, queues: [export: 1], plugins: [Oban.Plugins.Lifeline]]
            #                                                                      ^^^^^^^^^^^^^^^^^^^^^
            Supervisor.init([{Oban, oban}], strategy: :one_for_one)
          end
        end`,
      suggested: [
        `
          defmodule Archive.Supervisor do
            use Supervisor

            def init(repo) do
              oban = [
                name: Archive.Oban,
                repo: repo,
                queues: [export: 1],
                plugins: [{Oban.Plugins.Lifeline, rescue_after: :timer.hours(6)}]
              ]

              Supervisor.init([{Oban, oban}], strategy: :one_for_one)
            end
          end`,
      ],
    },
    {
      title: 'The `lifeline:` option of later versions, in an umbrella app',
      path: 'apps/billing/config/config.exs',
      project: {
        'apps/billing/lib/billing/run.ex': `
          defmodule Billing.Run do
            use Oban.Worker
            def timeout(_job), do: :timer.minutes(30)
            def perform(_job), do: Billing.charge_all()
          end`,
      },
      bad: `
        import Config

        config :billing, Oban, repo: Billing.Repo, lifeline: [rescue_after: {5, :minutes}]
        #                                                                   ^^^^^^^^^^^^^`,
      suggested: [
        `
          import Config

          config :billing, Oban, repo: Billing.Repo, lifeline: [rescue_after: {45, :minutes}]`,
      ],
    },
    {
      title: 'The job times out before it is rescued',
      path: 'config/config.exs',
      project: {
        'lib/shop/mail.ex': `
          defmodule Shop.Mail do
            use Oban.Worker
            def timeout(_job), do: :timer.seconds(30)
            def perform(_job), do: Shop.Mailer.deliver()
          end`,
      },
      good: 'config :shop, Oban, plugins: [{Oban.Plugins.Lifeline, rescue_after: :timer.minutes(5)}]',
    },
    {
      title: 'A job with one attempt is discarded, not restarted',
      path: 'config/config.exs',
      project: {
        'lib/shop/export.ex': `
          defmodule Shop.Export do
            use Oban.Worker, max_attempts: 1
            def timeout(_job), do: :timer.hours(1)
            def perform(_job), do: Shop.Exports.run()
          end`,
      },
      good: 'config :shop, Oban, plugins: [{Oban.Plugins.Lifeline, rescue_after: :timer.minutes(5)}]',
    },
    {
      title: 'A worker without `timeout/1`',
      path: 'config/config.exs',
      project: {
        'lib/shop/mail.ex': `
          defmodule Shop.Mail do
            use Oban.Worker
            def perform(_job), do: Shop.Mailer.deliver()
          end`,
      },
      good: 'config :shop, Oban, plugins: [{Oban.Plugins.Lifeline, rescue_after: :timer.minutes(5)}]',
    },
  ],
  triggers: { words: ['Lifeline', 'lifeline'] },

  *check(file, { project }) {
    if (!project) return;
    for (const oban of obanOptionsIn(file)) {
      const options = optionsOfPlugin(oban, lifeline);
      const given = lookUp(options, 'rescue_after');
      const rescued = given ? periodOf(given) : hour;
      const [slowest, ...others] = rescued === undefined ? [] : slowerThan(project, rescued);
      if (!options || !slowest || rescued === undefined) continue;
      yield {
        range: (given ?? options).expr.range,
        message: `Job can run twice: Lifeline restarts it after ${inWords(rescued)}, but \`${slowest.name}\` may run for ${inWords(slowest.milliseconds)}. Raise \`rescue_after\`.`,
        related: [slowest, ...others].map(({ path, range }) => ({ message: 'The worker’s timeout.', path, range })),
        suggestions: () => withLaterRescue(file, options.expr, given?.expr, slowest.milliseconds),
      };
    }
  },
} satisfies Rule;

/** Workers whose jobs may take longer, the slowest first. */
function slowerThan({ code }: ProjectFacts, limit: number) {
  return code
    .gather(['Oban', 'def timeout'], workersIn)
    .flatMap(({ name, timeout, hasOneAttempt }) => (timeout && timeout.milliseconds > limit && !hasOneAttempt ? { name, ...timeout } : []))
    .sort((a, b) => b.milliseconds - a.milliseconds);
}

function inWords(milliseconds: number): string {
  const minutes = milliseconds / 60_000;
  if (minutes < 1) return `${Math.round(milliseconds / 100) / 10} s`;
  return minutes < 120 ? `${Math.round(minutes)} min` : `${Math.round(minutes / 6) / 10} h`;
}
