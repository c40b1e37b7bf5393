/** What a project's files say about Oban: its plugins, its queues, and its workers. */

import { evaluate } from '../../../analysis/evaluation/evaluate';
import { lookUp, type Value } from '../../../analysis/evaluation/value';
import { resultsOf } from '../../../analysis/values';
import type { FileFacts, ModuleDef } from '../../../elixir/facts';
import { descendants, type Expr, keywordPair, keywordValue } from '../../../elixir/ir';
import { environmentsAt, environmentsOfPath } from '../../../project/environment';
import type { ConfigEntry } from '../../../project/project';

/** A plugin, or since 2.24 a service, is named by its module or by its key. */
export interface Plugin {
  readonly modules: readonly string[];
  readonly key: string;
}

export const cron: Plugin = { modules: ['Oban.Plugins.Cron', 'Oban.Cron'], key: 'cron' };
export const lifeline: Plugin = { modules: ['Oban.Plugins.Lifeline', 'Oban.Lifeline'], key: 'lifeline' };

/** The options of a plugin in those of Oban: an empty list where it has none; undefined where it is not there. */
export function optionsOfPlugin(oban: Value, plugin: Plugin): Value | undefined {
  const service = lookUp(oban, plugin.key);
  if (service && service.kind !== 'atom') return service;
  const plugins = lookUp(oban, 'plugins');
  for (const item of plugins?.kind === 'list' ? plugins.items : []) {
    const [module, options] = item.kind === 'tuple' ? item.items : [item];
    if (module?.kind === 'module' && plugin.modules.includes(module.name))
      return options ?? { ...module, kind: 'list', items: [], open: false };
  }
  return undefined;
}

/** Whether the file says anything of production. */
export function isProduction(path: string): boolean {
  return (environmentsOfPath(path) & production) !== 0;
}

/** Every keyword list of the file that gives Oban its plugins in production: of `config`, of a child, of a function. */
export function obanOptionsIn(file: FileFacts): readonly Value[] {
  if (!isProduction(file.path)) return [];
  return file.exprs.flatMap((e): Value[] => {
    const gives = e.kind === 'list' && (keywordPair(e, 'plugins') ?? keywordPair(e, 'lifeline') ?? keywordPair(e, 'cron'));
    return gives && (environmentsAt(file, e) & production) !== 0 ? [evaluate(file, e)] : [];
  });
}

const production = 4;

/** Whether a setting holds a crontab. */
export function hasCrontab({ value }: ConfigEntry): boolean {
  return [...descendants(value)].some((e) => e.kind === 'atom' && e.value === 'crontab');
}

const units: Readonly<Record<string, number>> = { second: 1_000, minute: 60_000, hour: 3_600_000, day: 86_400_000, week: 604_800_000 };

/** Milliseconds of a number, or of `{5, :minutes}`. */
export function periodOf(value: Value | undefined): number | undefined {
  if (value?.kind === 'number') return value.value;
  const [amount, unit] = value?.kind === 'tuple' ? value.items : [];
  const size = unit?.kind === 'atom' ? units[unit.value.replace(/s$/, '')] : undefined;
  return amount?.kind === 'number' && size !== undefined ? amount.value * size : undefined;
}

/** The modules of the file that are workers. */
export function workersIn(file: FileFacts): readonly ModuleDef[] {
  return file.modules.filter((module) => module.uses.some(({ module: used }) => /^Oban(?:\.Pro)?\.Worker$/.test(used)));
}

/** A job that was tried once is discarded, not started again. */
export function hasOneAttempt({ uses }: ModuleDef): boolean {
  return uses.some(({ options }) => {
    const attempts = keywordValue(options, 'max_attempts');
    return attempts?.kind === 'integer' && attempts.value === 1;
  });
}

/** How long a job of the worker may run, where its `timeout/1` says so: the longest of its numbers. */
export function timeoutOf(file: FileFacts, worker: ModuleDef): { readonly milliseconds: number; readonly at: Expr } | undefined {
  const clauses = worker.functions.find(({ name, arity }) => name === 'timeout' && arity === 1)?.clauses ?? [];
  let longest: { readonly milliseconds: number; readonly at: Expr } | undefined;
  for (const at of clauses.flatMap(({ clause }) => resultsOf(clause.body))) {
    const value = evaluate(file, at);
    if (value.kind === 'number' && value.value > (longest?.milliseconds ?? 0)) longest = { milliseconds: value.value, at };
  }
  return longest;
}
