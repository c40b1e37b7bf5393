/** Finds a project's Quantum schedulers, and the jobs that should run on only one node. */

import { defineCallSearch, findInFunction, placeOf } from '../../../analysis/calls/call-graph';
import { hasExternalEffect } from '../../../analysis/calls/external-effects';
import { onceFor } from '../../../elixir/facts';
import { descendants, type Expr, keywordValue, tupleItems } from '../../../elixir/ir';
import type { RelatedPlace } from '../../../lint/rule';
import { isInProduction } from '../../../project/environment';
import type { ProjectFacts } from '../../../project/project';

/** Returns the module name of a run strategy written as `Module` or `{Module, options}`. */
function strategyOf(e: Expr | undefined): string | undefined {
  const module = e?.kind === 'tuple' ? e.items[0] : e;
  return module?.kind === 'alias' ? module.name : undefined;
}

/** Modules that `use Quantum`. */
export const schedulersOf = onceFor((project: ProjectFacts): ReadonlySet<string> => {
  const modules = project.dependencies.has('quantum') ? project.code.filesWith(['Quantum']).flatMap((file) => file.modules) : [];
  return new Set(modules.filter(({ uses }) => uses.some(({ module }) => /^Quantum(?:\.Scheduler)?$/.test(module))).map(({ name }) => name));
});

/** Searches for side effects that accumulate when repeated, such as inserting a row or sending an email. */
const nonIdempotentEffectSearch = defineCallSearch(
  /./,
  (_, step) => hasExternalEffect(step) && !/\.(?:update|delete|put|patch)/.test(step.calls),
);

/**
 * Returns evidence that one of the scheduler's jobs should run only once per cluster: the `Random` strategy, or a non-idempotent effect.
 */
export function findSingletonJob(project: ProjectFacts, scheduler: string): RelatedPlace | undefined {
  const settings = project.config.filter((entry) => entry.keys[0] === scheduler && isInProduction(entry));
  const byDefault = settings.find(({ keys }) => keys.length === 2 && keys[1] === 'run_strategy')?.value;
  for (const { keys, value, path } of settings) {
    if (keys.length !== 2 || keys[1] !== 'jobs') continue;
    const parts = [...descendants(value)];
    const jobs = new Map(parts.map((job) => [keywordValue(job, 'task'), job]));
    for (const task of parts) {
      const [module, name, args] = tupleItems(task);
      if (module?.kind !== 'alias' || name?.kind !== 'atom' || args?.kind !== 'list') continue;
      const strategy = strategyOf(keywordValue(jobs.get(task), 'run_strategy') ?? byDefault);
      if (strategy === 'Quantum.RunStrategy.Local') continue;
      if (strategy === 'Quantum.RunStrategy.Random') return { message: 'This job is meant for one node.', path, range: task.range };
      for (const runs of project.code.functionsNamed(`${module.name}.${name.value}`)) {
        const does = runs.arity === args.items.length && findInFunction(nonIdempotentEffectSearch, project.code, runs);
        if (does) return { message: 'A job does this once per node.', ...placeOf(does) };
      }
    }
  }
  return undefined;
}
