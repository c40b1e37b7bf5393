/** The instances of Oban that a project has: what they are called, and where their options are. */
import type { SourceFile } from '../../../core/analysis/sources/source-file';
import { dependenciesInFileOf } from '../../../core/analysis/values/data-flow';
import type { FileFacts } from '../../../core/elixir/facts';
import { children, containsLabel, descendants, type Expr, isAlias, isAtom, keywordValue, labelOf, pairsOf } from '../../../core/elixir/ir';
import { configPathsOf, type Setting } from '../config-file';
import type { InstallTarget } from '../recipe';
import { factsIn, importsOf, nameCodeOf, readsSetting, valuesOf } from '../syntax';
import type { MixProjectReader, ProjectFacts } from '../types';

export interface ObanInstance {
  /** The instance's name, `Oban` by default. Undefined if it is computed or its options were not found. */
  readonly name: string | undefined;
  /** Whether the name is a module with `use Oban`. */
  readonly isFacade: boolean;
  /** Whether the instance was found in the supervision tree. */
  readonly isStarted: boolean;
  /** The `config :app, Key` entry that holds its options. */
  readonly config?: { readonly app: string; readonly key: string };
  /** The options that are passed in code instead of the configuration, with all that they use in their file. */
  readonly inline: readonly Expr[];
}

const hasInstance = (file: FileFacts): boolean => facadesIn(file).length + startOptionsIn(file).length > 0;

/** Whether a file has `use Oban`, or starts Oban on the nodes. */
export const setsUpOban = ({ role, has, derived }: SourceFile): boolean =>
  role === 'production' && has(/\bOban(?:,|\.start_link|\.child_spec)/) && derived(hasInstance);

/** Whether the configuration of production imports a further file that is unknown, or may have options of Oban. */
export async function mayImportOban(project: ProjectFacts, read: MixProjectReader['read']): Promise<boolean> {
  for (const path of configPathsOf(project).filter((path) => !/\/(?:dev|test)\.exs$/.test(path)))
    for (const name of importsOf(factsIn(project.files.get(path) ?? '', path))) {
      if (/^(?:#\{\}|dev|test|prod)\.exs$/.test(name)) continue;
      const text = /^[\w.-]+$/.test(name) ? await read(`${path.slice(0, path.lastIndexOf('/') + 1)}${name}`) : undefined;
      if (
        text === undefined ||
        containsLabel(factsIn(text).script, /Oban|^(?:queues|plugins|cron|crontab|lifeline|import_config|eval_file)$/)
      )
        return true;
    }
  return false;
}

/** Returns the project's Oban instances: started ones first, and within each group the one with the default name first. */
export function instancesOf(target: InstallTarget): readonly ObanInstance[] {
  const { project, app, draft, starts } = target;
  const sources = [...project.files.keys()].flatMap((path) => (path.endsWith('.ex') && draft.factsOf(path)) || []);
  const facades = sources.flatMap(facadesIn).map(({ module, options }): ObanInstance => {
    const [owner] = valuesOf(options, 'otp_app');
    const config = { app: owner?.kind === 'atom' ? owner.value : app, key: module };
    const inline = [...options, ...sources.flatMap((file) => startOptionsIn(file, module)).flat()];
    return { name: module, isFacade: true, isStarted: starts(module), config, inline };
  });
  const started = sources.flatMap((file) => startOptionsIn(file)).map((options) => nonFacadeInstance(options, true, target));
  const isOnlyConfigured = started.length + facades.length === 0 && settingsOf({ app, key: 'Oban' }, target).length > 0;
  const rank = ({ isStarted, name }: ObanInstance) => (isStarted ? 0 : 2) + (name === 'Oban' ? 0 : 1);
  const all = isOnlyConfigured ? [nonFacadeInstance([], starts('Oban'), target)] : [...started, ...facades];
  return all.sort((one, other) => rank(one) - rank(other));
}

/** Returns the settings for a config key, excluding test-only ones. */
export function settingsOf(config: ObanInstance['config'], { settings }: InstallTarget): readonly Setting[] {
  return config ? settings.find(config.app, config.key).filter(({ inTest }) => !inTest) : [];
}

/** The values that code gives an option, as `key: value` or as in `Keyword.put(options, :key, value)`. */
export const optionValuesOf = (exprs: readonly Expr[], key: string): readonly Expr[] =>
  exprs.flatMap((e) => {
    const parts = e.kind === 'pair' || e.kind === 'tuple' || e.kind === 'call' ? children(e) : [];
    return parts.filter((_, at) => isAtom(parts[at - 1], key));
  });

function nonFacadeInstance(inline: readonly Expr[], isStarted: boolean, target: InstallTarget): ObanInstance {
  const configured = (config: ObanInstance['config'], key: string) =>
    settingsOf(config, target).flatMap(({ value }) => keywordValue(value, key) ?? []);
  const read = inline.flatMap((e) => {
    const [app, key] = readsSetting(e) ? children(e) : [];
    return app?.kind === 'atom' && key && nameCodeOf(key) ? { app: app.value, key: labelOf(key) } : [];
  });
  const isWrittenOut = valuesOf(inline, 'repo').length > 0;
  // If the options come from a function that was not read, assume the conventional `config :app, Oban`.
  const candidates = read.length > 0 || isWrittenOut ? read : [{ app: target.app, key: 'Oban' }];
  const config = candidates.find((one) => (one.key === 'Oban' ? settingsOf(one, target) : configured(one, 'repo')).length > 0);
  const given = optionValuesOf(inline, 'name');
  const names = [...new Set((given.length > 0 ? given : configured(config, 'name')).map(nameCodeOf))];
  const isVisible = isWrittenOut || settingsOf(config, target).some(({ value }) => pairsOf(value).length > 0);
  const name = names.length === 0 && isVisible ? 'Oban' : names.length === 1 ? names[0] : undefined;
  return { name, isFacade: false, isStarted, ...(config && { config }), inline };
}

const facadesIn = ({ modules }: FileFacts): readonly { readonly module: string; readonly options: readonly Expr[] }[] =>
  modules.flatMap(({ name, uses }) =>
    uses.flatMap(({ module, options }) => (module === 'Oban' && options ? { module: name, options: [...descendants(options)] } : [])),
  );

/** For each child spec or start call of `module`, its options and all that they use in the file. */
function startOptionsIn(file: FileFacts, module = 'Oban'): readonly (readonly Expr[])[] {
  return file.exprs.flatMap((e) => {
    const isCall = e.kind === 'call' && e.module === module && /^(?:child_spec|start_link)$/.test(e.name);
    const options = isCall ? e.args : e.kind === 'tuple' && isAlias(e.items[0], module) ? e.items.slice(1) : [];
    return options.length > 0 ? [options.flatMap((option) => dependenciesInFileOf(file, option))] : [];
  });
}
