/** Finds a project's Quantum schedulers, and the jobs that should run on only one node. */

import { defineCallSearch, findInFunction, placeOf } from '../analysis/calls/call-graph';
import { hasExternalEffect } from '../analysis/calls/external-effects';
import { onceFor } from '../elixir/facts';
import { descendants, type Expr, isAtom, keywordValue, tupleItems } from '../elixir/ir';
import { localStrategy, quantumName, randomStrategy, schedulerModules } from '../libraries/quantum';
import { compareVersions } from '../libraries/versions';
import type { Place } from '../text/positions';
import { startConditionOf } from './child-conditions';
import { productionSettingsOf } from './config';
import { type ProjectFacts, versionOf } from './project';
import { isInSingletonWrapper } from './single';

/** Returns the module name of a run strategy written as `Module` or `{Module, options}`. */
function strategyOf(e: Expr | undefined): string | undefined {
  const module = e?.kind === 'tuple' ? e.items[0] : e;
  return module?.kind === 'alias' ? module.name : undefined;
}

/** Modules that `use Quantum`, from version 3. Earlier versions could run one scheduler for the cluster. */
export const schedulersOf = onceFor((project: ProjectFacts): ReadonlySet<string> => {
  const modules =
    compareVersions(versionOf(project, 'quantum') ?? '0', '3') >= 0
      ? project.code.filesWith([quantumName]).flatMap((file) => file.modules)
      : [];
  return new Set(modules.filter(({ uses }) => uses.some(({ module }) => schedulerModules.includes(module))).map(({ name }) => name));
});

/** A scheduler that every node starts, with the evidence that one of its jobs should run only once. */
export interface RepeatedScheduler {
  readonly scheduler: string;
  readonly start: Place;
  readonly job: Place & { readonly message: string };
}

/** Returns one entry for each start that is neither under a singleton nor conditional. `path` limits them to one file. */
export const repeatedSchedulersOf = (project: ProjectFacts, path?: string): readonly RepeatedScheduler[] =>
  [...schedulersOf(project)].flatMap((scheduler) => {
    const starts = (project.children.get(scheduler) ?? []).filter(
      (place) =>
        place.path === (path ?? place.path) && !isInSingletonWrapper(project, place) && startConditionOf(project, place) === undefined,
    );
    const job = starts.length > 0 ? findSingletonJob(project, scheduler) : undefined;
    return job ? starts.map((start) => ({ scheduler, start, job })) : [];
  });

/** Searches for side effects that accumulate when repeated, such as inserting a row or sending an email. */
const nonIdempotentEffectSearch = defineCallSearch(
  /./,
  (_, step) => hasExternalEffect(step) && !/\.(?:update|delete|put|patch)/.test(step.calls),
);

/**
 * Returns evidence that one of the scheduler's jobs should run only once per cluster: the `Random` strategy, or a non-idempotent effect.
 */
function findSingletonJob(project: ProjectFacts, scheduler: string): RepeatedScheduler['job'] | undefined {
  const settings = productionSettingsOf(project.config).filter(({ keys }) => keys[0] === scheduler);
  const settingAt = (...wanted: readonly (string | undefined)[]): Expr | undefined =>
    settings.findLast(({ keys }) => keys.slice(1).join('\n') === wanted.join('\n'))?.value;
  for (const { keys, value, path } of settings) {
    if (keys.length !== 2 || keys[1] !== 'jobs') continue;
    const parts = [...descendants(value)];
    const jobs = new Map(parts.map((job) => [keywordValue(job, 'task'), job]));
    // Named jobs are keyword lists, so a later file can replace each of their options.
    const written = project.config.filter((entry) => entry.path === path && entry.keys[0] === scheduler && entry.keys[3] === 'task');
    for (const task of parts) {
      const [module, name, args] = tupleItems(task);
      if (module?.kind !== 'alias' || name?.kind !== 'atom' || args?.kind !== 'list') continue;
      const named = written.filter((entry) => entry.value === task);
      if (named.length > 0 && !named.some((entry) => settings.includes(entry))) continue;
      const optionOf = (option: string): Expr | undefined =>
        named[0] ? settingAt('jobs', named[0].keys[2], option) : keywordValue(jobs.get(task), option);
      const strategy = strategyOf(optionOf('run_strategy') ?? settingAt('run_strategy'));
      if (strategy === localStrategy || isAtom(optionOf('state') ?? settingAt('state'), 'inactive')) continue;
      if (strategy === randomStrategy) return { message: 'This job is meant for one node.', path, range: task.range };
      for (const runs of project.code.functionsNamed(`${module.name}.${name.value}`)) {
        const does = runs.arity === args.items.length && findInFunction(nonIdempotentEffectSearch, project.code, runs);
        if (does) return { message: 'A job does this once per node.', ...placeOf(does) };
      }
    }
  }
  return undefined;
}
