import { type FileFacts, textOf } from '../../elixir/facts';
import {
  hyparviewKeys,
  oldHyparviewKeys,
  partisanKeys,
  partisanManagerFor,
  partisanManagers,
  renamedPartisanKeys,
} from '../../libraries/partisan';
import { basisOf, forVersion } from '../../lint/coverage';
import { addItemAfter, addItems, removeItem, suggestionOf } from '../../lint/edits/lists';
import { removeSetting } from '../../lint/edits/manifests';
import { replace } from '../../lint/fix';
import type { Context, Finding, Fix, Rule, Suggestion } from '../../lint/rule';
import { configIn, settingOf } from '../../project/config';
import { type ConfigEntry, isBefore, isUnreleased, type ProjectFacts, versionOf } from '../../project/project';
import { nearest } from '../../text/nearest';
import { contains, type TextEdit } from '../../text/positions';

export default {
  id: 'partisan-unknown-config',
  summary: 'Partisan is configured with a key that it ignores, or with a manager that does not exist.',
  category: 'correctness',
  severity: 'error',
  fixable: 'safe',
  hasSuggestions: true,
  triggers: { words: ['partisan'], manifestWords: ['partisan'] },

  check: (file, context) => forVersion(context.project, 'partisan', findingsIn(file, context)),

  *checkProject(project) {
    if (isOther(project)) return;
    for (const { name, path, range } of project.release) {
      const key = /^-partisan (\w+)$/.exec(name)?.[1];
      if (key === undefined || partisanKeys.has(key)) continue;
      const meant = renamedPartisanKeys[key] ?? nearest(key, partisanKeys);
      const isBelow = hyparviewKeys.has(key) || key in oldHyparviewKeys;
      const advice = isBelow
        ? 'Move it under `hyparview`, the only place where it is read.'
        : meant === undefined
          ? 'Remove it.'
          : `Use \`${meant}\`.`;
      const text = project.textOf(path) ?? '';
      const isAlone = text.startsWith('-partisan', range.start) && !/^[ \t]+[^-+#"'\s]/.test(text.slice(range.end, range.end + 80));
      const isThere = project.release.some((other) => other.path === path && other.name === `-partisan ${meant}`);
      const start = text.indexOf(key, range.start + (text.startsWith('-partisan', range.start) ? '-partisan'.length : 0));
      const suggestions = () =>
        meant === undefined || isThere
          ? suggestionOf('Remove the flag', isAlone ? [removeSetting(text, range)] : [])
          : suggestionOf(`Use \`${meant}\``, [replace({ start, end: start + key.length }, meant)]);
      const finding = {
        range,
        basis: basisOfKey(key),
        message: `Unknown configuration key: Partisan ignores \`${key}\`. ${advice}`,
        ...(!isBelow && { suggestions }),
      };
      for (const each of forVersion(project, 'partisan', [finding])) yield { ...each, path };
    }
  },
} satisfies Rule;

function* findingsIn(file: FileFacts, context: Context): Iterable<Finding> {
  if (isOther(context.project)) return;
  const entries = configIn(file).filter((entry) => entry.app === 'partisan');
  for (const entry of entries) {
    const [name = '', below] = entry.keys;
    if (entry.keys.length === 1) {
      if (!partisanKeys.has(name)) yield { ...unreadKey(file, entries, entry, name), basis: basisOfKey(name) };
      else if (name === 'peer_service_manager') yield* wrongManager(context, entry);
      else if (name === 'hyparview') yield* withoutEffect(file, context, entry);
    } else if (name === 'hyparview' && below !== undefined && entry.keys.length === 2) {
      if (!hyparviewKeys.has(below) && !(below in oldHyparviewKeys))
        yield { ...unreadBelow(file, entries, entry, below), basis: basisOf(below, hyparviewKeys) };
    }
  }
}

const basisOfKey = (key: string) =>
  basisOf(key, partisanKeys, key in renamedPartisanKeys || hyparviewKeys.has(key) || key in oldHyparviewKeys);

function unreadKey(file: FileFacts, entries: readonly ConfigEntry[], entry: ConfigEntry, name: string): Finding {
  const range = entry.keyRange;
  if (hyparviewKeys.has(name) || name in oldHyparviewKeys) {
    const fix = moveBelow(file, entries);
    const message = `Misplaced configuration key: Partisan ignores \`${name}\` at the top level. Move it under \`hyparview:\`.`;
    return { range, message, ...(fix ? { fix } : { suggestions: () => movedBelow(file, entries, entry, name) }) };
  }
  const renamed = renamedPartisanKeys[name];
  const meant = renamed ?? nearest(name, partisanKeys);
  if (meant === undefined)
    return {
      range,
      message: `Unknown configuration key: Partisan ignores \`${name}\`. Remove it, or use a supported key.`,
      severity: 'warning',
      suggestions: () => removed(file, entry, name),
    };
  const isThere = entries.some((other) => other.keys.length === 1 && other.keys[0] === meant);
  const fix = isThere ? undefined : rename(file, entry, name, meant);
  const manager = meant === 'peer_service_manager' ? partisanManagerFor(valueName(entry) ?? '') : undefined;
  const advice = isThere ? 'Remove it' : manager === undefined ? `Use \`${meant}:\`` : `Use \`${meant}: :${manager}\``;
  return {
    range,
    message: `Unknown key: Partisan ignores \`${name}\`${meant === 'peer_service_manager' && !isThere ? ' and builds a full mesh' : ''}. ${advice}.`,
    ...(fix && { fix: renamed === undefined ? { ...fix, safety: 'unsafe' as const } : fix }),
    ...(isThere && { suggestions: () => removed(file, entry, name) }),
  };
}

/** The key's new name, and with it the manager that the value stands for. */
function rename(file: FileFacts, entry: ConfigEntry, name: string, meant: string): Fix | undefined {
  const written = textOf(file, entry.keyRange);
  if (!/^:?\w+:?$/.test(written)) return undefined;
  const edits: TextEdit[] = [replace(entry.keyRange, written.replace(name, meant))];
  const value = valueName(entry);
  if (meant === 'peer_service_manager' && !partisanManagers.has(value ?? '')) {
    const manager = partisanManagerFor(value ?? '');
    if (manager === undefined || !contains(entry.range, entry.value.range)) return undefined;
    edits.push(replace(entry.value.range, `:${manager}`));
  }
  return { title: `Use \`${meant}\``, edits };
}

/** All of HyParView's keys as one list under `hyparview:`, where they stand side by side. */
function moveBelow(file: FileFacts, entries: readonly ConfigEntry[]): Fix | undefined {
  const top = entries.filter((entry) => entry.keys.length === 1);
  if (top.some(({ keys }) => keys[0] === 'hyparview')) return undefined;
  const moved = top.filter(({ keys }) => hyparviewKeys.has(keys[0] ?? '') || (keys[0] ?? '') in oldHyparviewKeys);
  const [first, last] = [moved[0], moved.at(-1)];
  const gaps = moved.slice(1).map((entry, i) => textOf(file, { start: (moved[i] as ConfigEntry).range.end, end: entry.range.start }));
  if (!first || !last || !gaps.every((gap) => /^,\s*$/.test(gap))) return undefined;
  const texts = moved.map((entry) => {
    const [name = ''] = entry.keys;
    return textOf(file, entry.range).replace(name, oldHyparviewKeys[name] ?? name);
  });
  if (!texts.every((text) => /^\w+: /.test(text) && !text.includes('\n'))) return undefined;
  const edits = [replace({ start: first.range.start, end: last.range.end }, `hyparview: [${texts.join(', ')}]`)];
  return { title: 'Move it under `hyparview:`', edits };
}

const isPair = (file: FileFacts, { range }: ConfigEntry): boolean => /^\w+:\s/.test(textOf(file, range));

const removed = (file: FileFacts, entry: ConfigEntry, name: string): readonly Suggestion[] =>
  suggestionOf(`Remove \`${name}\``, isPair(file, entry) ? [removeItem(file.text, entry.range)] : []);

/** One key, into the `hyparview:` that is there or a new one. */
function movedBelow(file: FileFacts, entries: readonly ConfigEntry[], entry: ConfigEntry, name: string): readonly Suggestion[] {
  const key = oldHyparviewKeys[name] ?? name;
  if (entries.some(({ keys }) => keys.join() === `hyparview,${key}`)) return removed(file, entry, name);
  if (!isPair(file, entry)) return [];
  const pair = textOf(file, entry.range).replace(name, key);
  const list = entries.find(({ keys }) => keys.join() === 'hyparview')?.value;
  if (list && list.kind !== 'list') return [];
  const edits = list
    ? [addItems(file.text, list, [pair]), removeItem(file.text, entry.range)]
    : [replace(entry.range, `hyparview: [${pair}]`)];
  return suggestionOf('Move it under `hyparview:`', edits);
}

function unreadBelow(file: FileFacts, entries: readonly ConfigEntry[], entry: ConfigEntry, name: string): Finding {
  const meant = nearest(name, hyparviewKeys);
  const fix = meant === undefined || entries.some(({ keys }) => keys[1] === meant) ? undefined : rename(file, entry, name, meant);
  return {
    range: entry.keyRange,
    message: `Unknown configuration key: Partisan ignores \`${name}\` under \`hyparview:\`. ${meant === undefined ? 'Remove it.' : `Did you mean \`${meant}\`?`}`,
    severity: 'warning',
    suggestions: () => (fix ? [fix] : removed(file, entry, name)),
  };
}

const workingManagers = ({ value }: ConfigEntry): readonly Suggestion[] =>
  [...partisanManagers.keys()]
    .filter((manager) => !manager.includes('static'))
    .flatMap((manager) => suggestionOf(`Use \`:${manager}\``, [replace(value.range, `:${manager}`)]));

/** The atom or module that is the value. */
/** Partisan 4 or older, or what no version describes. */
const isOther = (project: ProjectFacts | undefined): boolean => isBefore(project, 'partisan', '5') || isUnreleased(project, 'partisan');

const valueName = ({ value }: ConfigEntry): string | undefined =>
  value.kind === 'atom' ? value.value : value.kind === 'alias' ? value.name : undefined;

function* wrongManager(context: Context, entry: ConfigEntry): Iterable<Finding> {
  const name = valueName(entry);
  if (name === undefined) return;
  const range = entry.value.range;
  if (name === 'partisan_static_peer_service_manager') {
    if (/^(?!5\.0)\d/.test(versionOf(context.project, 'partisan') ?? '5.0')) return;
    yield {
      range,
      message:
        'Broken peer service manager: this one fails at startup in Partisan 5.0. Use another, such as `:partisan_pluggable_peer_service_manager`.',
      severity: 'warning',
      suggestions: () => workingManagers(entry),
    };
    return;
  }
  const isInvented =
    entry.value.kind === 'atom'
      ? /^(?:partisan_\w+|hyparview|full_?mesh|pluggable|default|client_server|static)$/.test(name)
      : /^Partisan\./.test(name) && !context.project?.code.defines(name);
  if (partisanManagers.has(name) || !isInvented) return;
  const meant = partisanManagerFor(name);
  yield {
    basis: basisOf(name, partisanManagers.keys(), meant !== undefined || !name.startsWith('partisan_')),
    range,
    message: `Unknown manager \`${entry.value.kind === 'atom' ? ':' : ''}${name}\`: Partisan fails to start. Use \`:${meant ?? [...partisanManagers.keys()][0]}\`.`,
    ...(meant === undefined
      ? { suggestions: () => workingManagers(entry) }
      : { fix: { title: `Use \`:${meant}\``, safety: 'unsafe', edits: [replace(range, `:${meant}`)] } }),
  };
}

/** Settings of HyParView while another manager runs, by name or by default. */
function* withoutEffect(file: FileFacts, context: Context, entry: ConfigEntry): Iterable<Finding> {
  const config = context.project?.config ?? configIn(file);
  const setting = settingOf(config, 'partisan', ['peer_service_manager']);
  const isNowhere = context.project && !context.project.code.names('peer_service_manager') && !config.some(isMisnamedManager);
  const manager = setting ? valueName(setting) : isNowhere ? 'partisan_pluggable_peer_service_manager' : undefined;
  if (manager === undefined || !partisanManagers.has(manager) || manager.includes('hyparview')) return;
  const hyparview = ':partisan_hyparview_peer_service_manager';
  const added = isPair(file, entry) ? addItemAfter(file.text, entry.range, `peer_service_manager: ${hyparview}`) : undefined;
  const switched = setting ? { path: setting.path, ...replace(setting.value.range, hyparview) } : added;
  yield {
    range: entry.keyRange,
    message: `HyParView settings have no effect with \`:${manager}\`. Use \`:partisan_hyparview_peer_service_manager\`, or remove them.`,
    severity: 'info',
    suggestions: () => [
      ...suggestionOf('Use the HyParView manager (on every node at once)', [switched], file.path),
      ...removed(file, entry, 'hyparview'),
    ],
  };
}

const isMisnamedManager = ({ app, keys }: ConfigEntry): boolean =>
  app === 'partisan' && keys.length === 1 && renamedPartisanKeys[keys[0] ?? ''] === 'peer_service_manager';
