/** Reorders a supervisor's children, keeping each child's comments with it. */

import { definitionOf } from '../../../analysis/values/data-flow';
import { constantOf, optionsIn } from '../../../analysis/values/evaluation/evaluate';
import { statementOf } from '../../../analysis/values/result-branches';
import { ancestorsOf, exprsAt, type FileFacts, functionClauseOf, parentOf, textOf } from '../../../elixir/facts';
import type { Expr, List } from '../../../elixir/ir';
import { noEdit } from '../../../lint/edits/attempt';
import { insertAt, replace } from '../../../lint/edits/basic';
import { codeOf, indented, losesComment } from '../../../lint/edits/code';
import { childListsIn } from '../../../project/start-order';
import { contains, indentationAt, type Range, type TextEdit } from '../../../text/positions';

/** The innermost list that holds all the ranges. */
export function listAround(file: FileFacts, [first, ...others]: readonly Range[]): List | undefined {
  const lists = (first ? exprsAt(file, first) : []).flatMap((e) => [...ancestorsOf(file, e)]).filter((e) => e.kind === 'list');
  return lists.find((list) => others.every((range) => contains(list.range, range)));
}

export const orderDecidesRestarts = noEdit('Under `:rest_for_one`, the order of the children also decides which of them restart together.');

/** Whether the list's supervisor uses `:rest_for_one`. */
export const isRestForOneList = (file: FileFacts, list: Range): boolean =>
  childListsIn(file).some(({ root, later }) => {
    const call = parentOf(file, root);
    const strategy = call?.kind === 'call' ? constantOf(file, optionsIn(file, call.args[1]).get('strategy')) : undefined;
    return strategy === ':rest_for_one' && [...later.keys()].some(({ range }) => contains(list, range));
  });

/** Moves the items in `moved` to after the item at `index`, or to the front if `index` is -1. */
export function moveItemsAfter(file: FileFacts, list: List, moved: readonly Expr[], index: number): TextEdit | undefined {
  const items = itemsOf(file, list);
  const staying = (some: readonly CommentedListItem[]): readonly CommentedListItem[] => some.filter(({ e }) => !moved.includes(e));
  const moving = items?.filter(({ e }) => moved.includes(e)) ?? [];
  return items && rewriteList(file, list, [...staying(items.slice(0, index + 1)), ...moving, ...staying(items.slice(index + 1))]);
}

/** Removes the items from `list` and appends them to `root`, the expression for the complete child list. */
export function moveToEnd(file: FileFacts, list: List, moved: readonly Expr[], root: Expr): readonly (TextEdit | undefined)[] {
  const items = itemsOf(file, list) ?? [];
  const [moving, staying] = [items.filter(({ e }) => moved.includes(e)), items.filter(({ e }) => !moved.includes(e))];
  const isPortable = functionClauseOf(file, list) === functionClauseOf(file, root) || moved.every(({ kind }) => kind === 'alias');
  if (moving.length === 0 || !isPortable) return [];
  const sum = parentOf(file, list);
  const head = sum?.kind === 'binary' && sum.left === list ? { start: list.range.start, end: sum.right.range.start } : undefined;
  const removal =
    staying.length > 0 ? rewriteList(file, list, staying) : head && !losesComment(file, head, [list.range]) ? replace(head, '') : undefined;
  const whole = definitionOf(file, root, 1);
  let last = whole;
  while (last.kind === 'binary' && last.operator === '++') last = last.right;
  const others = last.kind === 'list' && last !== list ? itemsOf(file, last) : undefined;
  if (last.kind === 'list' && others) return [removal, rewriteList(file, last, [...others, ...moving])];
  const added = `[${moving.map(({ code }) => code).join(', ')}]`;
  const comments = moving.flatMap(({ above, behind }) => [...above, behind.trim()]).filter((line) => line !== '');
  const isPlain = last.kind === 'variable' || (last.kind === 'call' && !last.piped && !last.blocks && last.parens !== undefined);
  if (added.includes('\n')) return [];
  if (isPlain && comments.length === 0 && last !== whole) return [removal, insertAt(last.range.end, ` ++ ${added}`)];
  const { start } = statementOf(file, root).range;
  const margin = indentationAt(file.text, start);
  if (root.kind !== 'variable' || !file.text.startsWith(`\n${margin}`, start - margin.length - 1)) return [];
  return [
    removal,
    insertAt(start, `${indented([...comments, `${root.name} = ${root.name} ++ ${added}`].join('\n'), margin)}\n\n${margin}`),
  ];
}

interface CommentedListItem {
  readonly e: Expr;
  readonly code: string;
  /** `above` holds the comment and blank lines before the item, `behind` its trailing comment. */
  readonly above: readonly string[];
  readonly behind: string;
}

const restOfLine = ({ text }: FileFacts, offset: number): string =>
  /^,?(?:[ \t]*#[^\r\n]*)?/.exec(text.slice(offset, offset + 1000))?.[0] ?? '';

/** Returns the list's items with their comments, or undefined if it cannot be reordered. */
function itemsOf(file: FileFacts, { items, range, tail, bare }: List): readonly CommentedListItem[] | undefined {
  if (tail || bare || items.length === 0 || items.some(({ kind }) => kind === 'pair') || isRestForOneList(file, range)) return undefined;
  let start = range.start + 1;
  const found = items.map((e, at): CommentedListItem => {
    const lines = textOf(file, { start, end: e.range.start })
      .split('\n')
      .map((line) => line.trim());
    const rest = restOfLine(file, e.range.end);
    start = e.range.end + rest.length;
    return { e, code: codeOf(file, e.range), above: lines.slice(at === 0 && lines[0] ? 0 : 1, -1), behind: rest.replace(/^,/, '') };
  });
  // Give up on parenthesised items, whose ranges exclude the parentheses.
  const gaps = items.map((e, at) => textOf(file, { start: items[at - 1]?.range.end ?? range.start + 1, end: e.range.start }));
  return gaps.every((gap) => /^,?$/.test(gap.replace(/#.*/g, '').trim())) ? found : undefined;
}

function rewriteList(file: FileFacts, list: List, items: readonly CommentedListItem[]): TextEdit {
  const end = list.items.at(-1)?.range.end ?? list.range.end;
  const below = textOf(file, { start: end + restOfLine(file, end).length, end: list.range.end }).match(/#.*/g) ?? [];
  const isBroken = textOf(file, list.range).includes('\n');
  const closing = isBroken ? list.range.end - 1 : list.range.start;
  return replace(list.range, indented(codeOfList(items, isBroken, below), indentationAt(file.text, closing)));
}

function codeOfList(items: readonly CommentedListItem[], isBroken: boolean, below: readonly string[]): string {
  if (!isBroken && items.every(({ above, behind, code }) => above.length === 0 && behind === '' && !code.includes('\n')))
    return `[${items.map(({ code }) => code).join(', ')}]`;
  const lines = items.flatMap(({ above, code, behind }, at) => [...above, `${code}${at < items.length - 1 ? ',' : ''}${behind}`]);
  return `[\n  ${indented([...lines, ...below].join('\n').trimStart(), '  ')}\n]`;
}
