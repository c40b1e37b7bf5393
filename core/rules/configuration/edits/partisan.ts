/** Fixes and suggestions that rename, move and remove the settings of Partisan. */

import { type FileFacts, textOf } from '../../../elixir/facts';
import { hyparviewKeys, oldHyparviewKeys, partisanManagerFor, partisanManagers } from '../../../libraries/partisan';
import { replace } from '../../../lint/edits/basic';
import { suggestFix } from '../../../lint/edits/code';
import { removeItem } from '../../../lint/edits/lists';
import type { Fix, Suggestion } from '../../../lint/rule';
import { insertItems } from '../../../project/additions/items';
import type { ConfigEntry } from '../../../project/project';
import { contains, type TextEdit } from '../../../text/positions';
import { valueName } from '../analysis/partisan';

/** Renames a key to `meant`. For `peer_service_manager`, also replaces an unknown value with the intended manager. */
export function renameSetting(file: FileFacts, entry: ConfigEntry, name: string, meant: string): Fix | undefined {
  const written = textOf(file, entry.keyRange);
  if (!/^:?\w+:?$/.test(written)) return undefined;
  const edits: TextEdit[] = [replace(entry.keyRange, written.replace(name, meant))];
  const value = valueName(entry);
  if (meant === 'peer_service_manager' && !partisanManagers.has(value ?? '')) {
    const manager = partisanManagerFor(value ?? '');
    if (manager === undefined || !contains(entry.range, entry.value.range)) return undefined;
    edits.push(replace(entry.value.range, `:${manager}`));
  }
  return { title: `Use ${meant}`, edits };
}

/** Moves all top-level HyParView keys into a new `hyparview:` list. The keys must be adjacent. */
export function moveAllUnderHyparview(file: FileFacts, entries: readonly ConfigEntry[]): Fix | undefined {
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
  return { title: 'Move it under hyparview:', edits };
}

export const isWrittenAsKeywordPair = (file: FileFacts, { range }: ConfigEntry): boolean => /^\w+:\s/.test(textOf(file, range));

export const suggestRemoveSetting = (file: FileFacts, entry: ConfigEntry): readonly Suggestion[] =>
  suggestFix('Remove this setting', ...(isWrittenAsKeywordPair(file, entry) ? [removeItem(file, entry.range)] : []));

/** Moves one key into the `hyparview:` list, creating the list if needed. */
export function suggestMoveUnderHyparview(
  file: FileFacts,
  entries: readonly ConfigEntry[],
  entry: ConfigEntry,
  name: string,
): readonly Suggestion[] {
  const key = oldHyparviewKeys[name] ?? name;
  if (entries.some(({ keys }) => keys.join() === `hyparview,${key}`)) return suggestRemoveSetting(file, entry);
  if (!isWrittenAsKeywordPair(file, entry)) return [];
  const pair = textOf(file, entry.range).replace(name, key);
  const list = entries.find(({ keys }) => keys.join() === 'hyparview')?.value;
  if (list && list.kind !== 'list') return [];
  const edits = list
    ? [insertItems(file.text, list, [pair]), removeItem(file, entry.range)]
    : [replace(entry.range, `hyparview: [${pair}]`)];
  return suggestFix('Move it under hyparview:', ...edits);
}

export const suggestWorkingManagers = ({ value }: ConfigEntry): readonly Suggestion[] =>
  [...partisanManagers.keys()]
    .filter((manager) => !manager.includes('static'))
    .flatMap((manager) => suggestFix(`Use :${manager}`, replace(value.range, `:${manager}`)));
