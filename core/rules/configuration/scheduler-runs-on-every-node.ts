import { findInFunction, placeOf, searchFor } from '../../analysis/calls/call-graph';
import { hasEffect } from '../../analysis/calls/external-effects';
import { exprsAt, type FileFacts, onceFor, parentOf } from '../../elixir/facts';
import { descendants, keywordPair, keywordValue } from '../../elixir/ir';
import { compareVersions } from '../../libraries/versions';
import type { Finding, Related, Rule } from '../../lint/rule';
import { configIn } from '../../project/config';
import { type ProjectFacts, versionOf } from '../../project/project';
import { isOnOneNode } from '../../project/single';
import type { Place } from '../../text/positions';
import { onOneNode, strategyOf } from './edits/scheduler';

export default {
  id: 'scheduler-runs-on-every-node',
  summary: 'A Quantum scheduler runs on every node, so each job runs once per node.',
  category: 'consistency',
  severity: 'info',
  hasSuggestions: true,
  rationale: `
    Every node that starts a Quantum scheduler runs every job, so invoices go out once per node as soon as the cluster grows. The option
    \`global: true\` was removed in Quantum 3.0 and is silently ignored. \`run_strategy\` chooses where *this* scheduler runs a job; it does
    not stop the other schedulers.

    Reported at the supervisor's child when the project shows signs of a cluster and has a configured job that should run once: one that
    inserts rows, sends mail, calls another service or uses \`Quantum.RunStrategy.Random\`. \`global: true\` is an error if the project
    locks Quantum 3. Not reported under Highlander or Horde, when the scheduler starts conditionally, or for jobs with
    \`Quantum.RunStrategy.Local\`, which are meant to run on each node.

    To run jobs once, start the scheduler under \`Highlander\` with \`Quantum.RunStrategy.Local\`, or use Oban's cron. A netsplit can still
    run a job twice, so jobs have to tolerate that.

    The suggestion uses \`Highlander\`. It is not offered if a job has a run strategy other than \`Random\`, or if code calls the scheduler,
    which would no longer run on the other nodes.`,
  references: [
    'https://github.com/quantum-elixir/quantum-core/blob/main/CHANGELOG.md',
    'https://github.com/quantum-elixir/quantum-core/issues/478',
    'https://hexdocs.pm/highlander',
  ],
  examples: [
    {
      title: 'One scheduler per node',
      path: 'lib/shop/application.ex',
      project: {
        'mix.exs':
          'defmodule Shop.MixProject do\n  use Mix.Project\n  def project, do: [app: :shop, deps: [{:quantum, "~> 3.5"}, {:libcluster, "~> 3.5"}]]\nend\n',
        'lib/shop/scheduler.ex': 'defmodule Shop.Scheduler do\n  use Quantum, otp_app: :shop\nend\n',
        'config/config.exs': 'import Config\n\nconfig :shop, Shop.Scheduler, jobs: [{"@daily", {Shop.Invoices, :send, []}}]\n',
        'lib/shop/invoices.ex':
          'defmodule Shop.Invoices do\n  def send, do: for(invoice <- Shop.Repo.all(Shop.Invoice), do: Shop.Mailer.deliver(invoice))\nend\n',
      },
      bad: `
        defmodule Shop.Application do
          use Application

          def start(_type, _args) do
            children = [
              Shop.Repo,
              Shop.Scheduler
            # ^^^^^^^^^^^^^^
            ]

            Supervisor.start_link(children, strategy: :one_for_one)
          end
        end`,
      suggested: [
        {
          'lib/shop/application.ex': `
          defmodule Shop.Application do
            use Application

            def start(_type, _args) do
              children = [
                Shop.Repo,
                {Highlander, Shop.Scheduler}
              ]

              Supervisor.start_link(children, strategy: :one_for_one)
            end
          end`,
          'config/config.exs': `
          import Config

          config :shop, Shop.Scheduler,
            jobs: [{"@daily", {Shop.Invoices, :send, []}}],
            run_strategy: Quantum.RunStrategy.Local`,
          'mix.exs': `
          defmodule Shop.MixProject do
            use Mix.Project

            def project,
              do: [
                app: :shop,
                deps: [{:quantum, "~> 3.5"}, {:highlander, "~> 0.2"}, {:libcluster, "~> 3.5"}]
              ]
          end`,
        },
      ],
    },
    {
      title: 'An option that is ignored',
      severity: 'error',
      path: 'config/config.exs',
      project: {
        'mix.exs': 'defmodule Shop.MixProject do\n  use Mix.Project\n  def project, do: [app: :shop, deps: [{:quantum, "~> 3.5"}]]\nend\n',
        'lib/shop/scheduler.ex': 'defmodule Shop.Scheduler do\n  use Quantum, otp_app: :shop\nend\n',
        'lib/shop/application.ex':
          'defmodule Shop.Application do\n  def start(_, _), do: Supervisor.start_link([Shop.Scheduler], strategy: :one_for_one)\nend\n',
      },
      bad: `
        config :shop, Shop.Scheduler,
          global: true,
        # ^^^^^^^^^^^^
          jobs: [
            {"@daily", {Shop.Invoices, :send, []}}
          ]`,
      good: `
        config :shop, Shop.Scheduler,
          jobs: [
            {"@daily", {Shop.Invoices, :send, []}}
          ]`,
      suggested: [
        {
          'lib/shop/application.ex': `
          defmodule Shop.Application do
            def start(_, _),
              do: Supervisor.start_link([{Highlander, Shop.Scheduler}], strategy: :one_for_one)
          end`,
          'config/config.exs': `
          config :shop, Shop.Scheduler,
            run_strategy: Quantum.RunStrategy.Local,
            jobs: [
              {"@daily", {Shop.Invoices, :send, []}}
            ]`,
          'mix.exs': `
          defmodule Shop.MixProject do
            use Mix.Project
            def project, do: [app: :shop, deps: [{:quantum, "~> 3.5"}, {:highlander, "~> 0.2"}]]
          end`,
        },
      ],
    },
    {
      title: 'On one node of the cluster',
      path: 'lib/shop/application.ex',
      project: {
        'mix.exs':
          'defmodule Shop.MixProject do\n  use Mix.Project\n  def project, do: [app: :shop, deps: [{:quantum, "~> 3.5"}, {:libcluster, "~> 3.5"}]]\nend\n',
        'lib/shop/scheduler.ex': 'defmodule Shop.Scheduler do\n  use Quantum, otp_app: :shop\nend\n',
        'config/config.exs': 'import Config\n\nconfig :shop, Shop.Scheduler, jobs: [{"@daily", {Shop.Invoices, :send, []}}]\n',
        'lib/shop/invoices.ex':
          'defmodule Shop.Invoices do\n  def send, do: Enum.each(Shop.Repo.all(Shop.Invoice), &mail/1)\n  defp mail(invoice), do: Shop.Mailer.deliver(invoice)\nend\n',
      },
      good: `
        defmodule Shop.Application do
          use Application

          def start(_type, _args) do
            Supervisor.start_link([{Highlander, Shop.Scheduler}], strategy: :one_for_one)
          end
        end`,
    },
    {
      title: 'Per-node jobs',
      path: 'lib/shop/application.ex',
      project: {
        'mix.exs':
          'defmodule Shop.MixProject do\n  use Mix.Project\n  def project, do: [app: :shop, deps: [{:quantum, "~> 3.5"}, {:libcluster, "~> 3.5"}]]\nend\n',
        'lib/shop/scheduler.ex': 'defmodule Shop.Scheduler do\n  use Quantum, otp_app: :shop\nend\n',
        'config/config.exs': 'import Config\n\nconfig :shop, Shop.Scheduler, jobs: [{"@daily", {Shop.Logs, :rotate, []}}]\n',
        'lib/shop/logs.ex': 'defmodule Shop.Logs do\n  def rotate, do: File.rename!("log/shop.log", "log/shop.1.log")\nend\n',
      },
      good: `
        defmodule Shop.Application do
          use Application

          def start(_type, _args) do
            Supervisor.start_link([Shop.Scheduler], strategy: :one_for_one)
          end
        end`,
    },
    {
      title: 'No cluster',
      path: 'lib/shop/application.ex',
      project: {
        'lib/shop/scheduler.ex': 'defmodule Shop.Scheduler do\n  use Quantum, otp_app: :shop\nend\n',
        'config/config.exs': 'import Config\n\nconfig :shop, Shop.Scheduler, jobs: [{"@daily", {Shop.Invoices, :send, []}}]\n',
        'lib/shop/invoices.ex':
          'defmodule Shop.Invoices do\n  def send, do: Enum.each(Shop.Repo.all(Shop.Invoice), &mail/1)\n  defp mail(invoice), do: Shop.Mailer.deliver(invoice)\nend\n',
      },
      good: `
        defmodule Shop.Application do
          use Application

          def start(_type, _args) do
            Supervisor.start_link([Shop.Scheduler], strategy: :one_for_one)
          end
        end`,
    },
    {
      title: 'Quantum 2 supports the option',
      path: 'config/config.exs',
      project: {
        'mix.exs': 'defmodule Shop.MixProject do\n  use Mix.Project\n  def project, do: [app: :shop, deps: [{:quantum, "~> 2.4"}]]\nend\n',
        'lib/shop/scheduler.ex': 'defmodule Shop.Scheduler do\n  use Quantum.Scheduler, otp_app: :shop\nend\n',
      },
      good: 'config :shop, Shop.Scheduler, global: true',
    },
    {
      title: 'Another job is meant for each node',
      path: 'lib/shop/application.ex',
      project: {
        'mix.exs':
          'defmodule Shop.MixProject do\n  use Mix.Project\n  def project, do: [app: :shop, deps: [{:quantum, "~> 3.5"}, {:libcluster, "~> 3.5"}]]\nend\n',
        'lib/shop/scheduler.ex': 'defmodule Shop.Scheduler do\n  use Quantum, otp_app: :shop\nend\n',
        'config/config.exs': `
          config :shop, Shop.Scheduler,
            jobs: [
              bill: [schedule: "@daily", task: {Shop, :bill, []}, run_strategy: {Quantum.RunStrategy.Random, :cluster}],
              rotate: [schedule: "@daily", task: {Shop, :rotate, []}, run_strategy: Quantum.RunStrategy.Local]
            ]`,
      },
      bad: `
        def start(_type, _args) do
          Supervisor.start_link([Shop.Scheduler], strategy: :one_for_one)
          #                      ^^^^^^^^^^^^^^
        end`,
      suggested: [],
    },
  ],
  triggers: { words: ['global', 'Supervisor', 'Application'], when: (_, { dependencies }) => dependencies.has('quantum') },

  *check(file, { project }) {
    const schedulers = project && schedulersOf(project);
    if (!schedulers || schedulers.size === 0 || compareVersions(versionOf(project, 'quantum') ?? '0', '3') < 0) return;
    yield* ignoredOptions(file, project, schedulers);
    if (!project.hasSigns) return;
    for (const scheduler of schedulers) {
      const places = (project.children.get(scheduler) ?? []).filter((place) => place.path === file.path && !isSingle(file, project, place));
      const job = places.length > 0 ? jobForOne(project, scheduler) : undefined;
      if (job)
        for (const { range } of places)
          yield { range, message: onEachNode, related: [job], suggestions: () => onOneNode(project, scheduler, file.path) };
    }
  },
} satisfies Rule;

/** Modules that `use Quantum`. */
const schedulersOf = onceFor((project: ProjectFacts): ReadonlySet<string> => {
  const modules = project.dependencies.has('quantum') ? project.code.filesWith(['Quantum']).flatMap((file) => file.modules) : [];
  return new Set(modules.filter(({ uses }) => uses.some(({ module }) => /^Quantum(?:\.Scheduler)?$/.test(module))).map(({ name }) => name));
});

const onEachNode =
  'Duplicate scheduled jobs: every node starts this Quantum scheduler, so each job runs once per node. Run it under `Highlander`, or use Oban’s cron.';

/** A row more, a mail more, a request more. */
const addingUp = searchFor(/./, (_, step) => hasEffect(step) && !/\.(?:update|delete|put|patch)/.test(step.calls));

/** What shows that a job of the scheduler should run once in the cluster. */
function jobForOne(project: ProjectFacts, scheduler: string): Related | undefined {
  const settings = project.config.filter(
    ({ keys, environment }) => keys[0] === scheduler && environment !== 'dev' && environment !== 'test',
  );
  const byDefault = settings.find(({ keys }) => keys.length === 2 && keys[1] === 'run_strategy')?.value;
  for (const { keys, value, path } of settings) {
    if (keys.length !== 2 || keys[1] !== 'jobs') continue;
    const parts = [...descendants(value)];
    const jobs = new Map(parts.map((job) => [keywordValue(job, 'task'), job]));
    for (const task of parts) {
      const [module, name, args] = task.kind === 'tuple' ? task.items : [];
      if (module?.kind !== 'alias' || name?.kind !== 'atom' || args?.kind !== 'list') continue;
      const strategy = strategyOf(keywordValue(jobs.get(task), 'run_strategy') ?? byDefault);
      if (strategy === 'Quantum.RunStrategy.Local') continue;
      if (strategy === 'Quantum.RunStrategy.Random') return { message: 'This job is meant for one node.', path, range: task.range };
      for (const runs of project.code.functionsNamed(`${module.name}.${name.value}`)) {
        const does = runs.arity === args.items.length && findInFunction(addingUp, project.code, runs);
        if (does) return { message: 'A job does this once per node.', ...placeOf(does) };
      }
    }
  }
  return undefined;
}

/** Whether something makes the scheduler run on one node, or decides whether it runs at all. */
function isSingle(file: FileFacts, project: ProjectFacts, place: Place): boolean {
  if (isOnOneNode(project, place)) return true;
  const [child] = exprsAt(file, place.range);
  for (let at = child; at; at = parentOf(file, at)) {
    const parent = parentOf(file, at);
    if (parent?.kind === 'if' && at !== parent.condition) return true;
    if (parent?.kind === 'case' || parent?.kind === 'cond') return true;
  }
  return false;
}

/** `global: true` in the configuration of a scheduler, or where it is defined. */
function* ignoredOptions(file: FileFacts, project: ProjectFacts, schedulers: ReadonlySet<string>): Iterable<Finding> {
  const message =
    'Quantum ignores `global` since version 3.0, so every node runs every job. Remove the option, and start the scheduler on one node, for example with `Highlander`.';
  for (const { keys, range } of configIn(file)) {
    if (keys.length !== 2 || keys[1] !== 'global' || !schedulers.has(keys[0] ?? '')) continue;
    yield {
      range,
      message,
      severity: 'error',
      suggestions: () => onOneNode(project, keys[0] ?? '', file.path, { path: file.path, range }),
    };
  }
  for (const { name, uses } of file.modules) {
    for (const { options } of schedulers.has(name) ? uses : []) {
      const pair = keywordPair(options, 'global');
      if (!pair) continue;
      const { range } = pair;
      yield { range, message, severity: 'error', suggestions: () => onOneNode(project, name, file.path, { path: file.path, range }) };
    }
  }
}
