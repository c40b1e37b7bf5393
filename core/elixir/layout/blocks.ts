/** Imitates how `mix format` treats multi-line code: `do` blocks, clause bodies on their own lines, and blank lines. */

import { isOneOf } from '../../text/one-of';
import { lineEnding } from '../../text/positions';
import type { SyntaxNode } from '../node';
import {
  breakAt,
  columnOf,
  indentOf,
  isMultiline,
  isTouched,
  type LayoutContext,
  type LayoutStep,
  moveToNewLine,
  onOneLine,
  operatorOf,
  sourceOf,
} from './page';

/** Returns the next formatting step for the edited blocks, outermost first, or undefined if none is needed. */
export function nextBlockStep(page: LayoutContext): LayoutStep | undefined {
  const open = [page.tree.root];
  for (let node = open.pop(); node; node = open.pop()) {
    const step = keywordsToBlock(page, node) ?? breakAssignment(page, node) ?? joinAssignment(page, node) ?? breakClauses(page, node);
    if (step && (!page.isConfined || step.every(({ range }) => isTouched(page, range)))) return step;
    const gap = separateStatements(page, node);
    if (gap) return gap;
    open.push(...node.kids.filter((kid) => isTouched(page, kid)).reverse());
  }
  return undefined;
}

const hasBlock = (node: SyntaxNode): boolean => node.kind === 'call' && node.kids.at(-1)?.kind === 'do_block';

/** `def f, do: (a; b)` and `if x, do: case … end` become `do … end`. */
function keywordsToBlock(page: LayoutContext, node: SyntaxNode): LayoutStep | undefined {
  const args = node.kind === 'call' ? node.kids[1] : undefined;
  const [head, keywords] = args?.kind === 'arguments' ? args.kids.slice(-2) : [];
  if (!args || !head || keywords?.kind !== 'keywords' || args.end !== keywords.end) return undefined;
  const sections = keywords.kids.flatMap(({ kids: [key, value] }) =>
    key && value ? [{ name: sourceOf(page, key).trim().slice(0, -1), key, value }] : [],
  );
  const needsBlock = ({ value }: (typeof sections)[number]) => isMultiline(page, value) && (value.kind === 'block' || hasBlock(value));
  if (!sections.every(({ name }) => name === 'do' || name === 'else')) return undefined;
  if (!sections.some((section) => needsBlock(section) && isTouched(page, section.value))) return undefined;

  const column = indentOf(page, node.start);
  const newLine = lineEnding(page.text) + ' '.repeat(column);
  let before = head.end;
  const edits = sections.flatMap(({ name, value }) => {
    const [first, last] = [value.kids[0], value.kids.at(-1)];
    const isGroup = value.kind === 'block' && first && last;
    // Keep any comments between the parenthesis and the first statement.
    const inner = isGroup ? { start: value.start + 1 + page.text.slice(value.start + 1).search(/\S/), end: last.end } : value;
    const [opening, ...shifts] = moveToNewLine(page, inner, column + 2);
    const keyword = name === 'do' ? ' do' : `${newLine}else`;
    const replaced = { range: { start: before, end: inner.start }, newText: keyword + opening?.newText };
    before = inner.end;
    return [replaced, ...shifts];
  });
  return [...edits, { range: { start: before, end: node.end }, newText: `${newLine}end` }];
}

/** Moves a multi-line right-hand side (`case … end`, a pipeline, a call) to the line below its `=`. */
function breakAssignment(page: LayoutContext, node: SyntaxNode): LayoutStep | undefined {
  const [left, right] = node.kids;
  if (operatorOf(page, node) !== '=' || !left || !right || !onOneLine(page, left.end, right.start)) return undefined;
  const movesDown = right.kind === 'call' || right.kind === 'binary_operator';
  return movesDown && isMultiline(page, right) ? moveToNewLine(page, right, indentOf(page, left.start) + 2) : undefined;
}

/** Moves a right-hand side back onto the line of its `=` if it now fits. */
function joinAssignment(page: LayoutContext, node: SyntaxNode): LayoutStep | undefined {
  const [left, right] = node.kids;
  if (operatorOf(page, node) !== '=' || !left || !right || onOneLine(page, left.end, right.start) || !isTouched(page, right))
    return undefined;
  const fits = columnOf(page, left.end) + ' = '.length + [...sourceOf(page, right)].length <= page.width;
  return fits && !isMultiline(page, right) ? [{ range: { start: left.end, end: right.start }, newText: ' = ' }] : undefined;
}

/** If one clause spans several lines, puts every clause body on its own line, with blank lines between the clauses. */
function breakClauses(page: LayoutContext, node: SyntaxNode): LayoutStep | undefined {
  const clauses = node.kids.filter(({ kind }) => kind === 'stab_clause');
  if (!clauses.some((clause) => isMultiline(page, clause) && isTouched(page, node))) return undefined;
  const isLoneFn = node.kind === 'anonymous_function' && clauses.length === 1;
  for (const clause of clauses) {
    const body = clause.kids.find(({ kind }) => kind === 'body');
    const first = body?.kids[0];
    if (!body || !first || !/->[ \t]*$/.test(page.text.slice(clause.start, first.start))) continue;
    if (isLoneFn) return breakFn(page, node, indentOf(page, node.start));
    return moveToNewLine(page, { start: first.start, end: body.kids.at(-1)?.end ?? first.end }, columnOf(page, clause.start) + 2);
  }
  return firstStepBetween(clauses, (before, after) => blankLineBetween(page, before, after));
}

/** Breaks `fn x -> body end` so that the body and `end` each start a line. */
export function breakFn(page: LayoutContext, fn: SyntaxNode, column: number): LayoutStep | undefined {
  const statements = fn.kids[0]?.kids.find(({ kind }) => kind === 'body')?.kids ?? [];
  const [first, last] = [statements[0], statements.at(-1)];
  if (!first || !last || fn.kids.length > 1) return undefined;
  return [...moveToNewLine(page, { start: first.start, end: last.end }, column + 2), breakAt(page, fn.end - 'end'.length, column)];
}

const holdsStatements = (page: LayoutContext, node: SyntaxNode): boolean =>
  node === page.tree.root || isOneOf(node.kind, 'body', 'block', 'do_block', 'else_block', 'after_block');

/** Adds blank lines around a multi-line statement, except below an attribute or a comment. Collapses repeated blank lines. */
function separateStatements(page: LayoutContext, node: SyntaxNode): LayoutStep | undefined {
  if (!holdsStatements(page, node)) return undefined;
  const statements = node.kids.filter(({ kind }) => kind !== 'stab_clause' && !kind.endsWith('_block'));
  return firstStepBetween(statements, (before, after) => {
    if (!isTouched(page, before) && !isTouched(page, after)) return undefined;
    if (page.isConfined && ![before, after].some((each) => isMultiline(page, each) && beginsInEdit(page, each))) return undefined;
    const between = page.text.slice(before.end, after.start);
    if (/^(?:[ \t]*\r?\n){3,}[ \t]*$/.test(between)) return [breakAt(page, after.start, columnOf(page, after.start), 2)];
    if (page.text[before.start] === '@') return undefined;
    const isApart = isMultiline(page, before) || (isMultiline(page, after) && !between.includes('#'));
    return isApart ? blankLineBetween(page, before, after) : undefined;
  });
}

const beginsInEdit = (page: LayoutContext, { start }: SyntaxNode): boolean => isTouched(page, { start, end: start + 1 });

function blankLineBetween({ text }: LayoutContext, before: SyntaxNode, after: SyntaxNode): LayoutStep | undefined {
  const end = text.slice(before.start, before.end).trimEnd().length + before.start;
  const between = text.slice(end, after.start);
  const next = between.indexOf('\n');
  if (next < 0 || /\n[ \t]*\r?\n/.test(between)) return undefined;
  return [{ range: { start: end + next + 1, end: end + next + 1 }, newText: lineEnding(text) }];
}

function firstStepBetween(
  nodes: readonly SyntaxNode[],
  stepFor: (before: SyntaxNode, after: SyntaxNode) => LayoutStep | undefined,
): LayoutStep | undefined {
  for (const [index, after] of nodes.entries()) {
    const before = nodes[index - 1];
    const step = before && stepFor(before, after);
    if (step) return step;
  }
  return undefined;
}
