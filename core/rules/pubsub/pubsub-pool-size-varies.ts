import { boundTo } from '../../analysis/values/bindings';
import { ingredientsOf } from '../../analysis/values/data-flow';
import { constantOf, evaluate, optionsIn } from '../../analysis/values/evaluation/evaluate';
import type { FileFacts } from '../../elixir/facts';
import type { Call, Expr } from '../../elixir/ir';
import { leavesUnusedVariable } from '../../lint/edits/leftovers';
import { replace } from '../../lint/fix';
import type { Rule, Suggestion } from '../../lint/rule';
import { tabStop } from '../../lint/suggestion';
import { configIn, settingOf } from '../../project/config';
import type { ConfigEntry, ProjectFacts } from '../../project/project';
import { startsIn } from '../../project/sites';
import { contains, type Place } from '../../text/positions';

export default {
  id: 'pubsub-pool-size-varies',
  summary: 'The `Phoenix.PubSub` pool size depends on the machine, and nodes with different sizes lose broadcasts.',
  category: 'correctness',
  severity: 'error',
  onlyInCluster: true,
  hasSuggestions: true,
  rationale: `
    With \`pool_size: n\`, every node joins n groups, and each broadcast goes to one group, chosen by the sender. A node with fewer groups
    misses the broadcasts to the others: with four on one node and one on another, three of four messages are lost, and every call returns
    \`:ok\`. This shows when machines differ: a new instance type, a Kubernetes CPU limit, or a node group that is being replaced.

    Reported when \`pool_size:\` or \`broadcast_pool_size:\` is derived from the number of schedulers or processors. A value from an
    environment variable may be the same everywhere, and is reported as information. \`registry_size:\` may differ between nodes. Not
    reported for adapters other than \`PG2\`.

    The suggestion writes a literal: choose the size that the nodes currently use. Changing it in a running cluster takes two deploys: first
    the larger \`pool_size:\` with \`broadcast_pool_size:\` set to the old size, then without \`broadcast_pool_size:\`.`,
  references: [
    'https://hexdocs.pm/phoenix_pubsub/Phoenix.PubSub.html#module-pool-size',
    'https://github.com/phoenixframework/phoenix_pubsub/issues/59',
  ],
  examples: [
    {
      title: 'A pool for each scheduler',
      bad: `
        children = [
          {Phoenix.PubSub, name: Shop.PubSub, pool_size: System.schedulers_online()}
          #                                              ^^^^^^^^^^^^^^^^^^^^^^^^^^
        ]`,
      suggested: [
        `
        children = [
          {Phoenix.PubSub, name: Shop.PubSub, pool_size: 1}
        ]`,
      ],
    },
    {
      title: 'Through a variable and arithmetic',
      bad: `
        def start(_type, _args) do
          size = max(1, div(:erlang.system_info(:logical_processors), 2))
          children = [{Phoenix.PubSub, [name: Shop.PubSub, adapter: Phoenix.PubSub.PG2, pool_size: size]}]
          #                                                                                        ^^^^
          Supervisor.start_link(children, strategy: :one_for_one)
        end`,
    },
    {
      title: 'From the environment',
      severity: 'info',
      bad: `
        def child do
          size = String.to_integer(System.get_env("PUBSUB_POOL", "1"))
          Phoenix.PubSub.child_spec(name: Shop.PubSub, pool_size: size)
          #                                                       ^^^^
        end`,
    },
    {
      title: 'From the configuration',
      severity: 'info',
      project: {
        'config/config.exs': 'import Config\n\nconfig :shop, Shop.PubSub, pool_size: System.schedulers_online()\n',
      },
      bad: `
        def child do
          size = Application.fetch_env!(:shop, Shop.PubSub)[:pool_size]
          {Phoenix.PubSub, name: Shop.PubSub, pool_size: size}
          #                                              ^^^^
        end`,
    },
    {
      title: 'The same on every node; the registry may differ',
      good: `
        children = [
          {Phoenix.PubSub, name: Shop.PubSub, pool_size: 4, registry_size: System.schedulers_online()}
        ]`,
    },
    {
      title: 'Another adapter',
      good: `
        children = [
          {Phoenix.PubSub,
           name: Shop.PubSub, adapter: Phoenix.PubSub.Redis, pool_size: System.schedulers_online()}
        ]`,
    },
    {
      title: 'Another pool',
      good: 'children = [{Shop.Workers, pool_size: System.schedulers_online()}]',
    },
  ],
  triggers: { words: ['PubSub'], pattern: /pool_size/ },

  *check(file, { project }) {
    for (const start of startsIn(file).filter(({ module }) => /^Phoenix\.PubSub(?:\.Supervisor)?$/.test(module))) {
      const options = optionsIn(file, start.options);
      if (options.has('adapter') && constantOf(file, options.get('adapter')) !== 'Phoenix.PubSub.PG2') continue;
      for (const [name, value] of options) {
        const source = /^(?:broadcast_)?pool_size$/.test(name) && varyingSource(file, value, project);
        if (!source) continue;
        const { isVariable, path, range } = source;
        yield {
          range: value.range,
          message: isVariable
            ? `PubSub \`${name}\` comes from the environment: nodes with different values silently lose broadcasts. Set it identically on all nodes, or use a constant.`
            : `PubSub \`${name}\` depends on the CPU count: nodes with different sizes silently lose broadcasts. Use a constant.`,
          suggestions: () => literalSuggestions(file, value),
          ...(isVariable && { severity: 'info' as const }),
          ...((path !== file.path || !contains(range, value.range)) && {
            related: [{ message: 'The size comes from here.', range, path }],
          }),
        };
      }
    }
  },
} satisfies Rule;

/** A variable that only holds the size gets the number, so that it stays in use. */
function literalSuggestions(file: FileFacts, size: Expr): readonly Suggestion[] {
  const value = (size.kind === 'variable' && leavesUnusedVariable(file, size) && boundTo(file, size)) || size;
  const edits = [replace(value.range, tabStop('1'))];
  return leavesUnusedVariable(file, value) ? [] : [{ title: 'Use a fixed size (set the one that the running nodes have)', edits }];
}

interface Source extends Place {
  /** A variable of the environment; else the machine itself. */
  readonly isVariable: boolean;
}

const varyingSettingsIn = (file: FileFacts) =>
  configIn(file).map(({ range, value }) => ({ start: range.start, source: varyingSource(file, value, undefined) }));

/** A call that the size is computed from, here or in the configuration, and that differs from machine to machine; a variable last. */
function varyingSource(file: FileFacts, size: Expr, project: ProjectFacts | undefined): Source | undefined {
  let variable: Source | undefined;
  for (const next of ingredientsOf(file, size)) {
    if (next.kind === 'call') {
      if (isMachine(next)) return { path: file.path, range: next.range, isVariable: false };
      if (next.module === 'System' && /^(?:get_env|fetch_env!?)$/.test(next.name))
        variable ??= { path: file.path, range: next.range, isVariable: true };
    }
    const setting = project && settingRead(file, next, project.config);
    const configured =
      setting && project.code.gatherIn(setting.path, varyingSettingsIn).find(({ start }) => start === setting.range.start)?.source;
    if (configured && !configured.isVariable) return configured;
    variable ??= configured;
  }
  return variable;
}

/** The entry that `Application.get_env(app, key)`, or `[:name]` of it, reads in production. */
function settingRead(file: FileFacts, e: Expr, config: readonly ConfigEntry[]): ConfigEntry | undefined {
  const inside = e.kind === 'access' && e.key.kind === 'atom' ? e.key.value : undefined;
  const read = evaluate(file, e.kind === 'access' ? e.subject : e);
  if (read.kind !== 'unknown' || read.source?.kind !== 'configuration') return undefined;
  const { app, key } = read.source;
  return settingOf(config, app, inside === undefined ? [key] : [key, inside]);
}

function isMachine({ module, name, args }: Call): boolean {
  if (module === 'System') return name === 'schedulers_online' || name === 'schedulers';
  const [item] = args;
  const isInfo = module === ':erlang' && name === 'system_info' && item?.kind === 'atom';
  return isInfo && /schedulers|logical_processors/.test(item.value);
}
