/** Reads `config/*.exs` into a list of settings, in the order in which Mix applies them. */

import type { SourceFile } from '../analysis/sources/project-sources';
import { evaluate } from '../analysis/values/evaluation/evaluate';
import { alternativesOf, type Entry, entriesOf, environmentMark, keyOf, templateOf, type Value } from '../analysis/values/evaluation/value';
import { ancestorsOf, type FileFacts, moduleOf, onceFor } from '../elixir/facts';
import type { Call, Expr } from '../elixir/ir';
import { noteCap } from '../incremental/caps';
import { isOneOf } from '../text/one-of';
import { directoryOf, normalisePath } from '../text/paths';
import { contains, type Place, type Range } from '../text/positions';
import {
  type Environments,
  environmentBit,
  environmentsAt,
  environmentsOfPath,
  everyEnvironment,
  isInProduction,
  singleEnvironmentOf,
} from './environment';
import type { ConfigEntry, Environment } from './project';

/** One action of a config file: it sets a key or imports another file. */
type ConfigStep = Setting | Import;
interface Setting {
  readonly kind: 'setting';
  readonly entry: ConfigEntry;
  readonly environments: Environments;
}
interface Import {
  readonly kind: 'import';
  /** The imported path, relative to the file, or to the project root if it starts with `/`. May contain `*` and `environmentMark`. */
  readonly template: string;
  readonly conditions: number;
  readonly environments: Environments;
}

const entryLimit = 20_000;
const maxKeyDepth = 32;
const maxGlobImports = 200;

/** Returns a config file's settings in source order. Each gets its environment from the enclosing branches and the file name. */
export function configIn(file: FileFacts): readonly ConfigEntry[] {
  const named = environmentsOfPath(file.path);
  return configStepsOf(file).flatMap((step) =>
    step.kind === 'setting' ? withEnvironment(step.entry, step.environments & named || step.environments) : [],
  );
}

/** A directory that Mix reads configuration for, relative to the project's root and without `/` at its end. */
export interface ConfigRoot {
  readonly directory: string;
  /** The `config_path` of `mix.exs`, relative to `directory`. Defaults to `config/config.exs`. */
  readonly configPath?: string;
}

/**
 * Returns the project's settings in Mix's order: `config.exs` and its imports, then `runtime.exs`. `roots` lists the project directory
 * first, then the umbrella apps, whose config files are read even if nothing imports them.
 */
export function mergeConfig(files: ReadonlyMap<string, SourceFile>, roots: readonly ConfigRoot[]): readonly ConfigEntry[] {
  const paths = [...files.keys()];
  const visited = new Map<string, number>();
  let globs = 0;
  let entries: ConfigEntry[] = [];

  const visit = (path: string, reached: Environments, stack: readonly string[], conditions = 0): void => {
    const file = files.get(path)?.facts();
    const times = visited.get(path) ?? 0;
    if (!file || stack.includes(path) || stack.length > 50 || times >= 8) return;
    visited.set(path, times + 1);
    const set = reached & environmentsOfPath(path) || reached;
    for (const step of configStepsOf(file)) {
      const environments = step.environments & set;
      if (entries.length >= entryLimit * 4) noteCap(`it reads only the first ${entryLimit * 4} settings`);
      if (environments === 0 || entries.length >= entryLimit * 4) continue;
      if (step.kind === 'setting')
        entries.push(withEnvironment({ ...step.entry, conditions: conditions + step.entry.conditions }, environments));
      else
        for (const target of targetsOf(step.template, path, environments))
          visit(target.path, target.environments, [...stack, path], conditions + step.conditions);
    }
  };

  const targetsOf = (template: string, from: string, environments: Environments): readonly ImportTarget[] => {
    const full = normalisePath(template.startsWith('/') ? template.slice(1) : `${directoryOf(from)}/${template}`).replace(/^\//, '');
    if (!/[*\0]/.test(full)) return [{ path: full, environments }];
    const pattern = ++globs > maxGlobImports ? undefined : globOf(full);
    if (globs > maxGlobImports) noteCap(`it follows only ${maxGlobImports} config imports with a wildcard`);
    if (!pattern) return [];
    const targets: ImportTarget[] = [];
    for (const path of paths) {
      const match = pattern.exec(path);
      if (!match) continue;
      const set = match[1] === undefined ? environments : environmentBit(match[1]) & environments;
      if (set !== 0) targets.push({ path, environments: set, ...(match[1] !== undefined && { name: match[1] }) });
    }
    // If `prod.exs` exists, do not take a file like `production_checks.exs` for the config of an environment.
    const hasProd = targets.some(({ name }) => name === 'prod');
    return targets
      .filter(({ name = '' }) => !hasProd || !/[_-]/.test(name))
      .sort((a, b) => environmentOrder(a.name) - environmentOrder(b.name));
  };

  const once = (path: string, environments: Environments): void => {
    if (!visited.has(path)) visit(path, environments, []);
  };
  const inside = (root: ConfigRoot, path: string): string => normalisePath(`${root.directory}/${path}`).replace(/^\//, '');
  const compiled = (root: ConfigRoot): void => {
    once(inside(root, root.configPath ?? 'config/config.exs'), everyEnvironment);
    for (const name of ['dev', 'test', 'prod']) once(inside(root, `config/${name}.exs`), environmentBit(name));
  };

  const [own, ...apps] = roots;
  if (!own) return [];
  compiled(own);
  const main = entries;
  entries = [];
  for (const app of apps) compiled(app);
  entries = [...entries, ...main];
  for (const root of [...apps, own]) {
    once(inside(root, 'config/releases.exs'), environmentBit('prod'));
    once(inside(root, 'config/runtime.exs'), everyEnvironment);
  }
  return entries;
}

/** Returns the last entry with these keys in an environment, unless a later entry replaces a parent key. */
export function effectiveSettingOf(
  config: readonly ConfigEntry[],
  app: string,
  keys: readonly string[],
  environment: Environment = 'prod',
): ConfigEntry | undefined {
  let found: ConfigEntry | undefined;
  for (const entry of config) {
    if (entry.app !== app || (entry.environment ?? environment) !== environment || !startsWith(keys, entry.keys)) continue;
    if (entry.keys.length === keys.length) found = entry;
    else if (!mayBeKeywordList(entry.evaluated)) found = undefined;
  }
  return found;
}

/**
 * Returns the entries that may contribute to the production configuration. As in `Config`, two keyword lists merge at every depth, also if
 * one is empty or has `{Module, options}` items. Any other value replaces the earlier one, with all that is nested in it.
 */
export const productionSettingsOf = onceFor((config: readonly ConfigEntry[]): readonly ConfigEntry[] => {
  const pathOf = ({ app, keys }: ConfigEntry, depth = keys.length): string => [app, ...keys.slice(0, depth)].join('\n');
  /** By key path, whether the later unconditional entries may all be keyword lists. */
  const laterMerges = new Map<string, boolean>();
  const kept: ConfigEntry[] = [];
  for (const entry of config.filter(isInProduction).reverse()) {
    const merges = laterMerges.get(pathOf(entry));
    const isKeyword = mayBeKeywordList(entry.evaluated);
    const isParentReplaced = entry.keys.some((_, depth) => laterMerges.get(pathOf(entry, depth)) === false);
    if (!isParentReplaced && (merges === undefined || (merges && isKeyword))) kept.push(entry);
    if (isUnconditional(entry)) laterMerges.set(pathOf(entry), isKeyword && merges !== false);
  }
  return kept.reverse();
});

/** Returns the innermost entries that are written around a place. There are several if their file is imported more than once. */
export function entriesAround(config: readonly ConfigEntry[], { path, range }: Place): readonly ConfigEntry[] {
  const around = config.filter((entry) => entry.path === path && contains(entry.value.range, range));
  const depth = Math.max(...around.map(({ keys }) => keys.length));
  return around.filter(({ keys }) => keys.length === depth);
}

const startsWith = (keys: readonly string[], start: readonly string[]): boolean => start.every((key, at) => key === keys[at]);

function mayBeKeywordList(value: Value): boolean {
  const mayBeKey = (key: Value | undefined): boolean => key !== undefined && isOneOf(key.kind, 'atom', 'module', 'unknown', 'either');
  const mayBePair = (item: Value): boolean =>
    item.kind === 'tuple' ? item.items.length === 2 && mayBeKey(item.items[0]) : isOneOf(item.kind, 'unknown', 'either');
  // An open list may lack any of its items.
  return alternativesOf(value).some(
    (each) => each.kind === 'unknown' || (each.kind === 'list' && (each.open || each.items.every(mayBePair))),
  );
}

/** Whether a setting has no enclosing condition, other than one that selects its Mix environment. */
export const isUnconditional = ({ conditions, environment, path }: ConfigEntry): boolean =>
  conditions <= (environment !== undefined && environmentsOfPath(path) !== environmentBit(environment) ? 1 : 0);

interface ImportTarget {
  readonly path: string;
  readonly environments: Environments;
  readonly name?: string;
}

const environmentOrder = (name: string | undefined): number => (name === undefined ? 0 : ['dev', 'test', 'prod'].indexOf(name) + 1);

function globOf(template: string): RegExp | undefined {
  const pieces = template.split(/(\*+|\0)/);
  if (pieces.length > 13) return undefined;
  let marked = false;
  const source = pieces.map((piece) => {
    if (piece.startsWith('*')) return piece.length > 1 ? '.*' : '[^/]*';
    if (piece !== environmentMark) return piece.replace(/[.*+?^${}()|[\]\\]/g, '\\$&');
    const again = marked;
    marked = true;
    return again ? '\\1' : '([^/.]+)';
  });
  return new RegExp(`^${source.join('')}$`);
}

function withEnvironment(entry: ConfigEntry, environments: Environments): ConfigEntry {
  const environment = singleEnvironmentOf(environments);
  return environment === undefined ? entry : { ...entry, environment };
}

// --- one file

const configStepsOf = onceFor((file: FileFacts): readonly ConfigStep[] => {
  const made: ConfigStep[] = [];
  const budget = { left: entryLimit };
  for (const call of configCalls(file)) {
    const environments = environmentsAt(file, call);
    if (call.name === 'config') {
      for (const entry of settingsOfConfigCall(file, call, budget)) made.push({ kind: 'setting', entry, environments });
      continue;
    }
    const template = importedPathOf(file, call);
    // A condition that selects the environment is already part of `environments`.
    const conditions = Math.max(0, countEnclosingConditions(file, call) - Number(singleEnvironmentOf(environments) !== undefined));
    if (template !== undefined) made.push({ kind: 'import', template, environments, conditions });
  }
  if (budget.left <= 0) noteCap(`it reads only the first ${entryLimit} settings of ${file.path}`);
  return made;
});

const countEnclosingConditions = (file: FileFacts, e: Expr): number =>
  [...ancestorsOf(file, e)].filter(({ kind }) => kind === 'if' || kind === 'case' || kind === 'cond').length;

function configCalls(file: FileFacts): readonly Call[] {
  const names = ['?', 'Config', 'Mix.Config'].flatMap((module) => [`${module}.config`, `${module}.import_config`]);
  if (/(?:^|\/)config\//.test(file.path)) names.push('Code.require_file', 'Code.eval_file');
  const found = names
    .flatMap((name) => file.calls.get(name) ?? [])
    .filter((call) => !call.receiver && (call.local || call.module !== undefined) && !moduleOf(file, call)?.name);
  return found.sort((a, b) => a.range.start - b.range.start);
}

/** Returns the path loaded by `import_config path` or `Code.require_file path, directory`. The directory defaults to the project root. */
function importedPathOf(file: FileFacts, call: Call): string | undefined {
  const [path, directory] = call.args.map((arg) => {
    const value = evaluate(file, arg);
    return templateOf(value.kind === 'list' && value.items.length === 1 ? value.items[0] : value);
  });
  if (path === undefined || call.name === 'import_config' || path.startsWith('/')) return path;
  return call.args.length > 1 && directory === undefined ? undefined : `/${directory ?? ''}/${path}`;
}

interface Budget {
  left: number;
}

function* settingsOfConfigCall(file: FileFacts, call: Call, budget: Budget): Generator<ConfigEntry> {
  const [appArg, second, third] = call.args;
  if (!appArg || !second) return;
  for (const app of alternativesOf(evaluate(file, appArg))) {
    if (app.kind !== 'atom') continue;
    if (!third) {
      yield* nestedSettings(file, app.value, [], evaluate(file, second), budget);
      continue;
    }
    const value = evaluate(file, third);
    for (const key of alternativesOf(evaluate(file, second))) {
      const name = keyOf(key);
      if (name === undefined) continue;
      const range = { start: second.range.start, end: third.range.end };
      yield* settingWithNested(file, app.value, [name], { range, key: second }, value, budget);
    }
  }
}

function* nestedSettings(file: FileFacts, app: string, keys: readonly string[], value: Value, budget: Budget): Generator<ConfigEntry> {
  const entries: readonly Entry[] = value.kind === 'list' ? (entriesOf(value) ?? []) : [];
  for (const entry of entries) {
    yield* settingWithNested(file, app, [...keys, entry.name], { range: entry.expr.range, key: entry.key.expr }, entry.value, budget);
  }
}

function* settingWithNested(
  file: FileFacts,
  app: string,
  keys: readonly string[],
  { range, key }: { readonly range: Range; readonly key: Expr },
  value: Value,
  budget: Budget,
): Generator<ConfigEntry> {
  if (budget.left-- <= 0 || keys.length > maxKeyDepth) return;
  const conditions = countEnclosingConditions(file, key);
  yield { app, keys, value: value.expr, evaluated: value, conditions, path: file.path, range, keyRange: key.range };
  yield* nestedSettings(file, app, keys, value, budget);
}
