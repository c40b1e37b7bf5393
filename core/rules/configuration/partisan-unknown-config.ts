import type { FileFacts } from '../../elixir/facts';
import {
  hyparviewKeys,
  oldHyparviewKeys,
  partisanKeys,
  partisanManagerFor,
  partisanManagers,
  renamedPartisanKeys,
} from '../../libraries/partisan';
import { findingsForVersion, unknownNameBasisOf } from '../../lint/coverage';
import { replace } from '../../lint/edits/basic';
import { suggestFix } from '../../lint/edits/code';
import { withoutOwnPath } from '../../lint/edits/lists';
import { removeSetting } from '../../lint/edits/manifests';
import type { Context, Finding, Rule } from '../../lint/rule';
import { insertAfter } from '../../project/additions/items';
import { configIn, effectiveSettingOf } from '../../project/config';
import { type ConfigEntry, versionOf } from '../../project/project';
import { nearest } from '../../text/nearest';
import { isMisnamedManagerKey, isUnsupportedPartisanVersion, valueName } from './analysis/partisan';
import {
  isWrittenAsKeywordPair,
  moveAllUnderHyparview,
  renameSetting,
  suggestMoveUnderHyparview,
  suggestRemoveSetting,
  suggestWorkingManagers,
} from './edits/partisan';

export default {
  id: 'partisan-unknown-config',
  summary: 'Partisan is configured with a key that it ignores, or with a manager that does not exist.',
  category: 'correctness',
  severity: 'error',
  fixable: 'unsafe',
  hasSuggestions: true,
  whyNoEdit: 'The edit changes only a setting that is written out on its own, as a keyword or a flag.',
  triggers: { words: ['partisan'], manifestWords: ['partisan'] },

  check: (file, context) => findingsForVersion(context.project, 'partisan', findingsIn(file, context)),

  *checkProject(project) {
    if (isUnsupportedPartisanVersion(project)) return;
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
          ? suggestFix('Remove the flag', ...(isAlone ? [removeSetting(text, range)] : []))
          : suggestFix(`Use ${meant}`, replace({ start, end: start + key.length }, meant));
      const finding = {
        range,
        basis: basisOfKey(key),
        message: `Unknown configuration key: Partisan ignores \`${key}\`. ${advice}`,
        ...(!isBelow && { suggestions }),
      };
      for (const each of findingsForVersion(project, 'partisan', [finding])) yield { ...each, path };
    }
  },
} satisfies Rule;

function* findingsIn(file: FileFacts, context: Context): Iterable<Finding> {
  if (isUnsupportedPartisanVersion(context.project)) return;
  const entries = configIn(file).filter((entry) => entry.app === 'partisan');
  for (const entry of entries) {
    const [name = '', below] = entry.keys;
    if (entry.keys.length === 1) {
      if (!partisanKeys.has(name)) yield { ...ignoredKeyFinding(file, entries, entry, name), basis: basisOfKey(name) };
      else if (name === 'peer_service_manager') yield* checkManagerName(context, entry);
      else if (name === 'hyparview') yield* checkUnusedHyparviewSettings(file, context, entry);
    } else if (name === 'hyparview' && below !== undefined && entry.keys.length === 2) {
      if (!hyparviewKeys.has(below) && !(below in oldHyparviewKeys))
        yield { ...ignoredHyparviewKeyFinding(file, entries, entry, below), basis: unknownNameBasisOf(below, hyparviewKeys) };
    }
  }
}

const basisOfKey = (key: string) =>
  unknownNameBasisOf(key, partisanKeys, key in renamedPartisanKeys || hyparviewKeys.has(key) || key in oldHyparviewKeys);

function ignoredKeyFinding(file: FileFacts, entries: readonly ConfigEntry[], entry: ConfigEntry, name: string): Finding {
  const range = entry.keyRange;
  if (hyparviewKeys.has(name) || name in oldHyparviewKeys) {
    const fix = moveAllUnderHyparview(file, entries);
    const message = `Misplaced configuration key: Partisan ignores \`${name}\` at the top level. Move it under \`hyparview:\`.`;
    return { range, message, ...(fix ? { fix } : { suggestions: () => suggestMoveUnderHyparview(file, entries, entry, name) }) };
  }
  const renamed = renamedPartisanKeys[name];
  const meant = renamed ?? nearest(name, partisanKeys);
  if (meant === undefined)
    return {
      range,
      message: `Unknown configuration key: Partisan ignores \`${name}\`. Remove it, or use a supported key.`,
      severity: 'warning',
      suggestions: () => suggestRemoveSetting(file, entry),
    };
  const isThere = entries.some((other) => other.keys.length === 1 && other.keys[0] === meant);
  const fix = isThere ? undefined : renameSetting(file, entry, name, meant);
  const manager = meant === 'peer_service_manager' ? partisanManagerFor(valueName(entry) ?? '') : undefined;
  const advice = isThere ? 'Remove it' : manager === undefined ? `Use \`${meant}:\`` : `Use \`${meant}: :${manager}\``;
  return {
    range,
    message: `Unknown key: Partisan ignores \`${name}\`${meant === 'peer_service_manager' && !isThere ? ' and builds a full mesh' : ''}. ${advice}.`,
    ...(fix && { fix }),
    ...(isThere && { suggestions: () => suggestRemoveSetting(file, entry) }),
  };
}

function ignoredHyparviewKeyFinding(file: FileFacts, entries: readonly ConfigEntry[], entry: ConfigEntry, name: string): Finding {
  const meant = nearest(name, hyparviewKeys);
  const fix = meant === undefined || entries.some(({ keys }) => keys[1] === meant) ? undefined : renameSetting(file, entry, name, meant);
  return {
    range: entry.keyRange,
    message: `Unknown configuration key: Partisan ignores \`${name}\` under \`hyparview:\`. ${meant === undefined ? 'Remove it.' : `Did you mean \`${meant}\`?`}`,
    severity: 'warning',
    suggestions: () => (fix ? suggestFix(fix.title, ...fix.edits) : suggestRemoveSetting(file, entry)),
  };
}

function* checkManagerName(context: Context, entry: ConfigEntry): Iterable<Finding> {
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
      suggestions: () => suggestWorkingManagers(entry),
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
    basis: unknownNameBasisOf(name, partisanManagers.keys(), meant !== undefined || !name.startsWith('partisan_')),
    range,
    message: `Unknown manager \`${entry.value.kind === 'atom' ? ':' : ''}${name}\`: Partisan fails to start. Use \`:${meant ?? [...partisanManagers.keys()][0]}\`.`,
    ...(meant === undefined
      ? { suggestions: () => suggestWorkingManagers(entry) }
      : { fix: { title: `Use :${meant}`, edits: [replace(range, `:${meant}`)] } }),
  };
}

/** Reports HyParView settings when another manager is in use, explicitly or by default. */
function* checkUnusedHyparviewSettings(file: FileFacts, context: Context, entry: ConfigEntry): Iterable<Finding> {
  const config = context.project?.config ?? configIn(file);
  const setting = effectiveSettingOf(config, 'partisan', ['peer_service_manager']);
  const isNowhere = context.project && !context.project.code.names('peer_service_manager') && !config.some(isMisnamedManagerKey);
  const manager = setting ? valueName(setting) : isNowhere ? 'partisan_pluggable_peer_service_manager' : undefined;
  if (manager === undefined || !partisanManagers.has(manager) || manager.includes('hyparview')) return;
  const hyparview = ':partisan_hyparview_peer_service_manager';
  const added = isWrittenAsKeywordPair(file, entry) ? insertAfter(file.text, entry, `peer_service_manager: ${hyparview}`) : undefined;
  const switched = setting ? { path: setting.path, ...replace(setting.value.range, hyparview) } : added;
  yield {
    range: entry.keyRange,
    message: `HyParView settings have no effect with \`:${manager}\`. Use \`:partisan_hyparview_peer_service_manager\`, or remove them.`,
    severity: 'info',
    suggestions: () => [
      ...suggestFix(
        { title: 'Use the HyParView manager', caveat: 'Change it on every node at once.' },
        ...withoutOwnPath(file.path, [switched]),
      ),
      ...suggestRemoveSetting(file, entry),
    ],
  };
}
