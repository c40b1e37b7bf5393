/** The instances of Oban that a project has: what they are called, and where their options are. */
import { configPathsOf, type Setting } from '../config-file';
import { underscored } from '../names';
import type { InstallTarget } from '../recipe';
import { closingOffset, keywordIn, maskLiterals, moduleAt, slice, splitTopLevel, statementFrom, withoutAliases } from '../source';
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
  /** Source of the options that are passed in code instead of the configuration. */
  readonly inline: string;
}

const nameLiteralPattern = String.raw`(?::\w+|[A-Z][\w.]*)`;
const envLookupPattern = new RegExp(
  String.raw`(?:_env!?\(\s*:(\w+),|:(\w+)\s*\|>\s*Application\.\w+_env!?\()\s*(${nameLiteralPattern})`,
  'g',
);

/**
 * Reads the files that have `use Oban` or start Oban. Searches the modules mentioned in `texts`, and the files directly in `lib/<app>` with
 * `oban` or `job` in their names.
 */
export async function obanFiles(
  app: string,
  texts: readonly string[],
  { read, list }: Omit<MixProjectReader, 'now'>,
): Promise<Map<string, string>> {
  const modules = texts.flatMap((text) => normalizedCode(text).match(/[A-Z]\w*(?:\.[A-Z]\w*)+/g) ?? []);
  const named = (await list(`lib/${app}`)).filter((name) => /(?:oban|job).*\.ex$/.test(name)).map((name) => `lib/${app}/${name}`);
  const found = new Map<string, string>();
  for (const path of new Set([...modules.map((module) => `lib/${underscored(module)}.ex`), ...named])) {
    const text = await read(path);
    if (text !== undefined && (facadesIn(normalizedCode(text)).length > 0 || startOptionsIn(normalizedCode(text)).length > 0))
      found.set(path, text);
  }
  return found;
}

/** Whether the configuration of production imports a further file that is unknown, or may have options of Oban. */
export async function mayImportOban(project: ProjectFacts, read: MixProjectReader['read']): Promise<boolean> {
  const imports = /^[^#\n]*\bimport_config\b(?![ (]*"(?:#\{[^}]*\}|dev|test|prod)\.exs")[ (]*(?:"([\w.-]+)")?/gm;
  for (const path of configPathsOf(project).filter((path) => !/\/(?:dev|test)\.exs$/.test(path)))
    for (const [, name] of (project.files.get(path) ?? '').matchAll(imports)) {
      const text = name && (await read(`${path.slice(0, path.lastIndexOf('/') + 1)}${name}`));
      if (text === undefined || /Oban|\b(?:queues|plugins|cron|crontab|lifeline|import_config|eval_file)\b/.test(text)) return true;
    }
  return false;
}

/** Returns the project's Oban instances: started ones first, and within each group the one with the default name first. */
export function instancesOf(target: InstallTarget): readonly ObanInstance[] {
  const { project, app, draft, starts } = target;
  const sources = [...project.files.keys()].filter((path) => path.endsWith('.ex')).map((path) => normalizedCode(draft.read(path) ?? ''));
  const facades = sources.flatMap(facadesIn).map(({ module, options }): ObanInstance => {
    const config = { app: /\botp_app:\s*:(\w+)/.exec(options)?.[1] ?? app, key: module };
    const inline = [options, ...sources.flatMap((code) => startOptionsIn(code, module))].join('\n');
    return { name: module, isFacade: true, isStarted: starts(module), config, inline };
  });
  const started = sources.flatMap((code) => startOptionsIn(code)).map((options) => nonFacadeInstance(options, true, target));
  const isOnlyConfigured = started.length + facades.length === 0 && settingsOf({ app, key: 'Oban' }, target).length > 0;
  const rank = ({ isStarted, name }: ObanInstance) => (isStarted ? 0 : 2) + (name === 'Oban' ? 0 : 1);
  const all = isOnlyConfigured
    ? [nonFacadeInstance(`Application.get_env(:${app}, Oban)`, starts('Oban'), target)]
    : [...started, ...facades];
  return all.sort((one, other) => rank(one) - rank(other));
}

/** Returns the settings for a config key, excluding test-only ones. */
export function settingsOf(config: ObanInstance['config'], { settings }: InstallTarget): readonly Setting[] {
  return config ? settings.find(config.app, config.key).filter(({ inTest }) => !inTest) : [];
}

function nonFacadeInstance(inline: string, isStarted: boolean, target: InstallTarget): ObanInstance {
  const valuesOf = (config: ObanInstance['config'], key: string) =>
    settingsOf(config, target).flatMap(({ path, options }) => {
      const code = maskLiterals(target.draft.read(path) ?? '');
      const value = keywordIn(code, options, key);
      return value ? [withoutAliases(slice(code, value), code)] : [];
    });
  const read = [...inline.matchAll(envLookupPattern)].map(([, app, piped, key = '']) => ({
    app: app ?? piped ?? '',
    key: key.replace(':', ''),
  }));
  const isWrittenOut = /^\[?\s*\w+:\s/m.test(inline) && /\brepo:/.test(inline);
  // If the options come from a function that was not read, assume the conventional `config :app, Oban`.
  const candidates = read.length > 0 || isWrittenOut ? read : [{ app: target.app, key: 'Oban' }];
  const config = candidates.find((one) => (one.key === 'Oban' ? settingsOf(one, target) : valuesOf(one, 'repo')).length > 0);
  const given = [...inline.matchAll(/(?:\bname:|:name,)\s*([^\s,)\]]+)/g)].map(([, name = '']) => name);
  const names = new Set(given.length > 0 ? given : valuesOf(config, 'name'));
  const isVisible = isWrittenOut || settingsOf(config, target).some(({ options }) => options.length > 0);
  const [name = isVisible ? 'Oban' : ''] = names;
  const isKnown = names.size <= 1 && new RegExp(`^${nameLiteralPattern}$`).test(name);
  return { name: isKnown ? name : undefined, isFacade: false, isStarted, ...(config && { config }), inline };
}

function normalizedCode(text: string): string {
  return withoutAliases(maskLiterals(text));
}

function facadesIn(code: string): readonly { readonly module: string; readonly options: string }[] {
  return [...code.matchAll(/\buse[ (]+Oban\s*,/g)].flatMap(({ index, 0: head }) => {
    const module = moduleAt(code, index);
    return module === '' ? [] : [{ module, options: slice(code, statementFrom(code, index + head.length)) }];
  });
}

/**
 * For each child spec or start call of `module`, returns the source of its options, followed by the definitions of the local functions,
 * variables and attributes that they use.
 */
function startOptionsIn(code: string, module = 'Oban'): readonly string[] {
  const name = module.replaceAll('.', '\\.');
  const child = new RegExp(String.raw`\{\s*${name}\s*,|(?<![\w.])${name}\.(?:child_spec|start_link)\(`, 'g');
  return [...code.matchAll(child)].map(({ index, 0: head }) => {
    const start = index + head.length;
    const options = splitTopLevel(code, { start, end: closingOffset(code, start) ?? start }).map((part) => slice(code, part));
    const parts = new Set([options.join(', ')]);
    for (const part of parts)
      for (const [word] of part.matchAll(/(?<![\w.:@])@?[a-z]\w*\b(?!:)/g)) for (const value of definitionsOf(word, code)) parts.add(value);
    return [...parts].join('\n');
  });
}

function definitionsOf(word: string, code: string): readonly string[] {
  const head = word.startsWith('@')
    ? String.raw`^[ \t]*${word}[ \t]+`
    : String.raw`^[ \t]*${word}\s*=(?![=~>])|\bdefp?\s+${word}\s*(?:\([^)]*\)\s*)?(?:,\s*do:|(do)\b)`;
  return [...code.matchAll(new RegExp(head, 'gm'))].map(({ index, 0: text, 1: block }) => {
    const start = index + text.length;
    return slice(code, block ? { start, end: closingOffset(code, start) ?? start } : statementFrom(code, start)).trim();
  });
}
