/** Reads Oban's plugins, queues and workers from a project's files. */

import { resultsOfFunction } from '../../../analysis/values/data-flow';
import { evaluate } from '../../../analysis/values/evaluation/evaluate';
import { keyOf, lookUp, type Value } from '../../../analysis/values/evaluation/value';
import { collect, type FileFacts, findFunction } from '../../../elixir/facts';
import { descendants, isAtom, keywordPair, keywordValue } from '../../../elixir/ir';
import { groupsWithExecuting, type Plugin } from '../../../libraries/oban';
import { environmentBit, environmentsOfPath, runsInProduction } from '../../../project/environment';
import type { ConfigEntry } from '../../../project/project';
import type { Place } from '../../../text/positions';

/**
 * Looks up a plugin's options in Oban's options. Returns an empty list for a plugin without options, and undefined if it is not configured.
 */
export function optionsOfPlugin(oban: Value, plugin: Plugin): Value | undefined {
  const service = lookUp(oban, plugin.key);
  if (service?.kind === 'module' || service?.kind === 'tuple') return optionsIfPlugin(service, plugin);
  if (service && service.kind !== 'atom') return service;
  const plugins = lookUp(oban, 'plugins');
  return (plugins?.kind === 'list' ? plugins.items : []).flatMap((item) => optionsIfPlugin(item, plugin) ?? [])[0];
}

/** Returns the options in `item` (`Module` or `{Module, options}`), or undefined if the module is not this plugin. */
function optionsIfPlugin(item: Value, plugin: Plugin): Value | undefined {
  const [module, options] = item.kind === 'tuple' ? item.items : [item];
  if (module?.kind !== 'module' || !plugin.modules.includes(module.name)) return undefined;
  return options ?? { ...module, kind: 'list', items: [], open: false };
}

/** The module of a setting that is `Module` or `{Module, options}`. */
export function moduleOfSetting(value: Value): string | undefined {
  const module = value.kind === 'tuple' ? value.items[0] : value;
  return module?.kind === 'module' ? module.name : undefined;
}

export const isDisabled = (value: Value): boolean => value.kind === 'atom' && (value.value === 'false' || value.value === 'nil');

/** Returns a predicate that picks the option `name` from the config entries of one Oban instance or repo. */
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

/** Whether the file applies to the production environment. */
export const isProductionPath = (path: string): boolean => (environmentsOfPath(path) & environmentBit('prod')) !== 0;

/** Returns the keyword lists that may configure Oban's plugins in production, whether in `config`, a child spec or a function. */
export function obanOptionsIn(file: FileFacts): readonly Value[] {
  return collect(file.exprs, (e): Value[] => {
    const gives = e.kind === 'list' && (keywordPair(e, 'plugins') ?? keywordPair(e, 'lifeline') ?? keywordPair(e, 'cron'));
    return gives && runsInProduction(file, e) ? [evaluate(file, e)] : [];
  });
}

export function hasCrontab({ value }: ConfigEntry): boolean {
  return [...descendants(value)].some((e) => isAtom(e, 'crontab'));
}

const millisecondsPerUnit: Readonly<Record<string, number>> = {
  second: 1_000,
  minute: 60_000,
  hour: 3_600_000,
  day: 86_400_000,
  week: 604_800_000,
};

/** Converts a period, either a number or a tuple such as `{5, :minutes}`, to milliseconds. */
export function periodInMilliseconds(value: Value | undefined): number | undefined {
  if (value?.kind === 'number') return value.value;
  const [amount, unit] = value?.kind === 'tuple' ? value.items : [];
  const size = unit?.kind === 'atom' ? millisecondsPerUnit[unit.value.replace(/s$/, '')] : undefined;
  return amount?.kind === 'number' && size !== undefined ? amount.value * size : undefined;
}

export interface Worker {
  readonly name: string;
  /** Whether `max_attempts` is 1, so that an interrupted job is discarded instead of retried. */
  readonly hasOneAttempt: boolean;
  readonly isUnique: boolean;
  /** Whether a job stuck in `executing` blocks its duplicates indefinitely. */
  readonly isUniqueForEver: boolean;
  /** The longest timeout that `timeout/1` returns, if the worker defines it. */
  readonly timeout: (Place & { readonly milliseconds: number }) | undefined;
}

export function workersIn(file: FileFacts): readonly Worker[] {
  return file.modules.flatMap((module) => {
    const use = module.uses.find(({ module: used }) => /^Oban(?:\.Pro)?\.Worker$/.test(used));
    if (!use) return [];
    const [attempts, unique] = ['max_attempts', 'unique'].map((key) => keywordValue(use.options, key)).map((e) => e && evaluate(file, e));
    const results = resultsOfFunction(findFunction(module, 'timeout', 1));
    const timeouts = results.map((e) => ({ milliseconds: periodInMilliseconds(evaluate(file, e)) ?? 0, path: file.path, range: e.range }));
    return {
      name: module.name,
      hasOneAttempt: attempts?.kind === 'number' && attempts.value === 1,
      isUnique: unique !== undefined && !isDisabled(unique),
      isUniqueForEver: unique !== undefined && blocksForever(unique),
      timeout: timeouts.sort((a, b) => b.milliseconds - a.milliseconds)[0],
    };
  });
}
