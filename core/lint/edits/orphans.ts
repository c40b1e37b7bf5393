/**
 * Removes attributes and aliases whose last use an edit replaces. Works on the text, because the IR that the rule saw may have had the
 * constant inlined.
 */

import { bindingCreatedBy, usesOf } from '../../analysis/values/bindings';
import { declarationsIn } from '../../elixir/declarations';
import { type FileFacts, type ModuleDef, textOf } from '../../elixir/facts';
import { withBlankComments } from '../../elixir/tokens';
import { applyEdits, contains, overlaps, type Range, type TextEdit } from '../../text/positions';
import type { SuggestedEdit } from '../rule';
import { replace } from './basic';

const countMentions = (name: string, text: string): number =>
  withBlankComments(text).split(new RegExp(`(?<![\\w.])${name}(?![\\w?!])`)).length - 1;

/**
 * Returns the edits, plus removals of the attributes and aliases that they leave unused. Returns undefined if they leave an optional
 * parameter unused.
 */
export function withUnusedNamesRemoved(file: FileFacts, edits: readonly SuggestedEdit[]): readonly SuggestedEdit[] | undefined {
  const own = edits.filter(({ path = file.path }) => path === file.path);
  if (leavesOptionalParameterUnused(file, own)) return undefined;
  const removals: TextEdit[] = [];
  // Scan the removals too: a removed attribute's value may have been the last use of another name.
  for (let at = 0; at < own.length + removals.length; at++) {
    const { range } = [...own, ...removals][at] as TextEdit;
    const module = file.modules.filter((each) => contains(each.range, range)).at(-1);
    if (!module) continue;
    for (const name of new Set(withBlankComments(textOf(file, range)).match(/(?<![\w.])[@A-Z]\w*/g))) {
      const [all, definition] = [[...own, ...removals], definitionLinesOf(file, module, name)];
      if (!definition || all.some((edit) => overlaps(edit.range, definition))) continue;
      const removal = replace(definition, '');
      if (countMentions(name, applyEdits(file.text, [...all, removal])) === 0) removals.push(removal);
    }
  }
  return [...edits, ...removals];
}

/**
 * Returns the lines that define `@name` or the alias `Name`, with their comments. If they start a paragraph, includes blank lines below.
 */
function definitionLinesOf(file: FileFacts, module: ModuleDef, name: string): Range | undefined {
  const { text } = file;
  const write = module.body.find((e) => e.kind === 'attribute-write' && `@${e.name}` === name);
  const full = module.aliases.find(([short]) => short === name)?.[1];
  const range = (write ?? declarationsIn(file, module.range, 'alias').find(({ subject }) => subject === full))?.range;
  if (!range) return undefined;
  const above = text.slice(0, text.lastIndexOf('\n', range.start) + 1).replace(/(?:^ *#.*\r?\n)+(?![\s\S])/m, '');
  const below = (/(?:^|\n\r?\n| do\r?\n)$/.test(above) ? /^.*(?:\r?\n)+/ : /^.*\r?\n/).exec(text.slice(range.end));
  return { start: above.length, end: range.end + (below?.[0].length ?? 0) };
}

/** Whether the edits replace every use of an optional parameter. Even if its default is the defect, callers may pass their own value. */
function leavesOptionalParameterUnused(file: FileFacts, edits: readonly TextEdit[]): boolean {
  const isReplaced = ({ range }: { readonly range: Range }): boolean => edits.some((edit) => contains(edit.range, range));
  return [...file.owners.values()].some(({ clause, defaults }) =>
    [...defaults.keys()].some((index) => {
      const binding = bindingCreatedBy(file, clause.patterns[index]);
      const uses = binding && !isReplaced(binding.at) ? usesOf(file, binding) : [];
      return (
        uses.length > 0 && uses.every((use) => isReplaced(use) && edits.every(({ newText }) => countMentions(use.name, newText) === 0))
      );
    }),
  );
}
