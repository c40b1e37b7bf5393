import { boundTo } from '../../analysis/values/bindings';
import { ingredientsOf } from '../../analysis/values/data-flow';
import { constantOf, evaluate, optionsIn } from '../../analysis/values/evaluation/evaluate';
import type { FileFacts } from '../../elixir/facts';
import type { Call, Expr } from '../../elixir/ir';
import { replace } from '../../lint/edits/basic';
import { suggest } from '../../lint/edits/code';
import { leavesUnusedVariable } from '../../lint/edits/leftovers';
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
  const label = { title: 'Use a fixed size', caveat: 'Set the size that the running nodes have.' };
  return leavesUnusedVariable(file, value) ? [] : suggest(label, replace(value.range, tabStop('1')));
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
