import { defineFlow } from '../../analysis/solver/flow';
import { boundTo } from '../../analysis/values/bindings';
import { constantOf, evaluate, optionsIn } from '../../analysis/values/evaluation/evaluate';
import { settingReaders } from '../../analysis/values/known-functions';
import { optionDefault } from '../../analysis/values/process-state';
import { type FileFacts, firstFound } from '../../elixir/facts';
import { type Call, calledName, type Expr } from '../../elixir/ir';
import { replace } from '../../lint/edits/basic';
import { suggestTemplate } from '../../lint/edits/code';
import { leavesUnusedVariable } from '../../lint/edits/leftovers';
import { placeholderValue } from '../../lint/edits/settings';
import type { Rule, Suggestion } from '../../lint/rule';
import { effectiveSettingOf } from '../../project/config';
import type { ProjectFacts } from '../../project/project';
import { startsIn } from '../../project/sites';
import { isOneOf } from '../../text/one-of';
import { contains } from '../../text/positions';

export default {
  id: 'pubsub-pool-size-varies',
  summary: 'The `Phoenix.PubSub` pool size depends on the machine, and nodes with different sizes lose broadcasts.',
  category: 'correctness',
  severity: 'error',
  onlyInCluster: true,
  hasSuggestions: true,
  whyNoEdit: 'A constant would leave the variables that compute this size unused.',
  triggers: { words: ['PubSub'], pattern: /pool_size/ },

  *check(file, { project }) {
    for (const start of startsIn(file).filter(({ module }) => /^Phoenix\.PubSub(?:\.Supervisor)?$/.test(module))) {
      const options = optionsIn(file, start.options);
      if (options.has('adapter') && constantOf(file, options.get('adapter')) !== 'Phoenix.PubSub.PG2') continue;
      for (const [name, value] of options) {
        const source = /^(?:broadcast_)?pool_size$/.test(name) && varyingSource(file, value, project);
        if (!source) continue;
        const [isVariable, { path, range }] = [source.found === 'variable', source.at];
        yield {
          range: value.range,
          message: isVariable
            ? `PubSub \`${name}\` comes from the environment: nodes with different values silently lose broadcasts. Set it identically on all nodes, or use a constant.`
            : `PubSub \`${name}\` depends on the CPU count: nodes with different sizes silently lose broadcasts. Use a constant.`,
          suggestions: () => fixedSizeSuggestions(file, value, project),
          ...(isVariable && { severity: 'info' as const }),
          ...((path !== file.path || !contains(range, value.range)) && {
            related: [{ message: 'The size comes from here.', range, path }],
          }),
        };
      }
    }
  },
} satisfies Rule;

/** Suggests a constant size. If the size is a variable with no other use, replaces its value instead, to avoid an unused variable. */
function fixedSizeSuggestions(file: FileFacts, size: Expr, project: ProjectFacts | undefined): readonly Suggestion[] {
  const value = (size.kind === 'variable' && leavesUnusedVariable(file, size) && boundTo(file, size)) || size;
  const { code, request } = placeholderValue(file, project, 'fixed_pool_size', 'the size that the running nodes have');
  return leavesUnusedVariable(file, value)
    ? []
    : suggestTemplate({ title: 'Use a fixed size', caveat: request }, replace(value.range, code));
}

type PoolSizeInput = 'machine' | 'variable' | { readonly app: string; readonly keys: readonly string[] };

/** Traces a pool size back to the CPU count, an environment variable or an application setting. */
const poolSizeFlow = defineFlow<PoolSizeInput>('inputs of a pool size', {
  isComputed: true,
  crosses: ['result', 'caller'],
  from(file, e, path) {
    if (e.kind !== 'call') return undefined;
    if (readsCpuCount(e)) return 'machine';
    if (e.module === 'System') return settingReaders.has(calledName(e)) && 'variable';
    const read = e.module === 'Application' ? evaluate(file, e) : undefined;
    if (read?.kind !== 'unknown' || read.source?.kind !== 'configuration') return undefined;
    return { app: read.source.app, keys: [read.source.key, ...path.flatMap((key) => (key.startsWith('.') ? key.slice(1) : []))] };
  },
});

/**
 * Finds an input of the size that can differ between nodes, following application config too. Prefers the CPU count to an environment
 * variable.
 */
function varyingSource(file: FileFacts, size: Expr, project: ProjectFacts | undefined) {
  const sources = poolSizeFlow.into(file, size, project?.code).sources.flatMap((source) => {
    const { found, expr } = source;
    if (typeof found === 'string') return source;
    // Computed options are a single config entry that overrides earlier ones, so trace the key inside that value.
    const whole = project && effectiveSettingOf(project.config, found.app, found.keys.slice(0, 1));
    const inside = found.keys.slice(1).map((key) => `.${key}` as const);
    if (whole && !isOneOf(whole.value.kind, 'list', 'map')) return poolSizeFlow.at(project.code, whole.path, whole.value.id, inside);
    const setting = project && effectiveSettingOf(project.config, found.app, found.keys);
    if (setting) return poolSizeFlow.at(project.code, setting.path, setting.value.id);
    const fallback = expr && optionDefault(expr);
    return fallback ? poolSizeFlow.into(file, fallback).sources : [];
  });
  return firstFound(['machine', 'variable'], (kind) => sources.find(({ found }) => found === kind));
}

function readsCpuCount({ module, name, args }: Call): boolean {
  if (module === 'System') return name === 'schedulers_online' || name === 'schedulers';
  const [item] = args;
  const isInfo = module === ':erlang' && name === 'system_info' && item?.kind === 'atom';
  return isInfo && /schedulers|logical_processors/.test(item.value);
}
