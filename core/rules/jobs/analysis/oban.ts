/** What a project's files say about Oban: its plugins, its queues, and its workers. */

import { resultsOfFunction } from '../../../analysis/values/data-flow';
import { evaluate } from '../../../analysis/values/evaluation/evaluate';
import { keyOf, lookUp, type Value } from '../../../analysis/values/evaluation/value';
import { collect, type FileFacts, findFunction } from '../../../elixir/facts';
import { descendants, isAtom, keywordPair, keywordValue } from '../../../elixir/ir';
import { groupsWithExecuting, type Plugin } from '../../../libraries/oban';
import { bitOf, environmentsOfPath, runsInProduction } from '../../../project/environment';
import type { ConfigEntry } from '../../../project/project';
import type { Place } from '../../../text/positions';

/** The options of a plugin in those of Oban: an empty list where it has none; undefined where it is not there. */
export function optionsOfPlugin(oban: Value, plugin: Plugin): Value | undefined {
  const service = lookUp(oban, plugin.key);
  if (service?.kind === 'module' || service?.kind === 'tuple') return optionsIfNamed(service, plugin);
  if (service && service.kind !== 'atom') return service;
  const plugins = lookUp(oban, 'plugins');
  return (plugins?.kind === 'list' ? plugins.items : []).flatMap((item) => optionsIfNamed(item, plugin) ?? [])[0];
}

/** The options of `Module` or `{Module, options}`, if that is the plugin. */
function optionsIfNamed(item: Value, plugin: Plugin): Value | undefined {
  const [module, options] = item.kind === 'tuple' ? item.items : [item];
  if (module?.kind !== 'module' || !plugin.modules.includes(module.name)) return undefined;
  return options ?? { ...module, kind: 'list', items: [], open: false };
}

/** The module of a setting that is `Module` or `{Module, options}`. */
export function moduleIn(value: Value): string | undefined {
  const module = value.kind === 'tuple' ? value.items[0] : value;
  return module?.kind === 'module' ? module.name : undefined;
}

export const isDisabled = (value: Value): boolean => value.kind === 'atom' && (value.value === 'false' || value.value === 'nil');

/** Of the settings of one instance, or of one repo: whether it is this option. */
export const isSetting =
  (name: string) =>
  ({ keys }: ConfigEntry): boolean =>
    keys.length === 2 && keys[1] === name;

/** Whether a value of `unique:` makes an `executing` job block duplicates without a time limit. */
function blocksForever(unique: Value): boolean {
  if (unique.kind === 'atom') return unique.value === 'true';
  const [period, states] = [lookUp(unique, 'period'), lookUp(unique, 'states')];
  if (!period || keyOf(period) !== 'infinity') return false;
  if (states?.kind === 'atom') return groupsWithExecuting.includes(states.value);
  return states?.kind !== 'list' || states.items.some((state) => keyOf(state) === 'executing');
}

/** Whether the file says anything of production. */
export const isProduction = (path: string): boolean => (environmentsOfPath(path) & bitOf('prod')) !== 0;

/** Every keyword list of the file that gives Oban its plugins in production: of `config`, of a child, of a function. */
export function obanOptionsIn(file: FileFacts): readonly Value[] {
  return collect(file.exprs, (e): Value[] => {
    const gives = e.kind === 'list' && (keywordPair(e, 'plugins') ?? keywordPair(e, 'lifeline') ?? keywordPair(e, 'cron'));
    return gives && runsInProduction(file, e) ? [evaluate(file, e)] : [];
  });
}

/** Whether a setting holds a crontab. */
export function hasCrontab({ value }: ConfigEntry): boolean {
  return [...descendants(value)].some((e) => isAtom(e, 'crontab'));
}

const units: Readonly<Record<string, number>> = { second: 1_000, minute: 60_000, hour: 3_600_000, day: 86_400_000, week: 604_800_000 };

/** Milliseconds of a number, or of `{5, :minutes}`. */
export function periodOf(value: Value | undefined): number | undefined {
  if (value?.kind === 'number') return value.value;
  const [amount, unit] = value?.kind === 'tuple' ? value.items : [];
  const size = unit?.kind === 'atom' ? units[unit.value.replace(/s$/, '')] : undefined;
  return amount?.kind === 'number' && size !== undefined ? amount.value * size : undefined;
}

export interface Worker {
  readonly name: string;
  /** A job that was tried once is discarded, not started again. */
  readonly hasOneAttempt: boolean;
  readonly isUnique: boolean;
  /** A job that stays `executing` keeps all later ones out. */
  readonly isUniqueForEver: boolean;
  /** How long a job may run, where `timeout/1` says so: the longest of its numbers. */
  readonly timeout: (Place & { readonly milliseconds: number }) | undefined;
}

export function workersIn(file: FileFacts): readonly Worker[] {
  return file.modules.flatMap((module) => {
    const use = module.uses.find(({ module: used }) => /^Oban(?:\.Pro)?\.Worker$/.test(used));
    if (!use) return [];
    const [attempts, unique] = ['max_attempts', 'unique'].map((key) => keywordValue(use.options, key)).map((e) => e && evaluate(file, e));
    const results = resultsOfFunction(findFunction(module, 'timeout', 1));
    const timeouts = results.map((e) => ({ milliseconds: periodOf(evaluate(file, e)) ?? 0, path: file.path, range: e.range }));
    return {
      name: module.name,
      hasOneAttempt: attempts?.kind === 'number' && attempts.value === 1,
      isUnique: unique !== undefined && !isDisabled(unique),
      isUniqueForEver: unique !== undefined && blocksForever(unique),
      timeout: timeouts.sort((a, b) => b.milliseconds - a.milliseconds)[0],
    };
  });
}
