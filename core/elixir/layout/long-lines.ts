/** Breaks long lines as `mix format` does: at the outermost construct that allows a break. */

import { isOneOf } from '../../text/one-of';
import { overlaps, type Range } from '../../text/positions';
import { firstFound } from '../facts';
import type { SyntaxNode } from '../node';
import { breakFn } from './blocks';
import {
  breakAt,
  columnOf,
  indentOf,
  isHeredoc,
  type LayoutContext,
  type LayoutStep,
  lineEnd,
  lineStart,
  moveToNewLine,
  onOneLine,
  operatorOf,
} from './page';

/** A line that is too long, without its trailing comment. */
interface LongLine extends Range {
  readonly page: LayoutContext;
}

/** Returns the next break for an edited line that is too long, or undefined if no such line can be broken. */
export function nextBreak(page: LayoutContext): LayoutStep | undefined {
  const { text, tree, width } = page;
  for (const touched of page.touched) {
    for (let start = touched.start; start < touched.end; start = text.indexOf('\n', start) + 1 || text.length) {
      const whole = { start, end: lineEnd(text, start) };
      const code = text.slice(start, tree.comments.find((comment) => overlaps(comment, whole))?.start ?? whole.end).trimEnd();
      // The formatter does not count a trailing `do` towards the line length, except after a guard.
      if ([...(/\bwhen\b/.test(code) ? code : code.replace(/ do$/, ''))].length <= width) continue;
      const step = breakWithin({ page, start, end: start + code.length }, tree.root, indentOf(page, start));
      if (step) return step;
    }
  }
  return undefined;
}

const isOnLine = ({ start, end }: LongLine, offset: number): boolean => start <= offset && offset <= end;

const fitsUpTo = ({ page }: LongLine, offset: number): boolean => columnOf(page, offset) <= page.width;

/** Breaks the line at `node`, or else at one of its descendants. `nesting` is the column for the node's closing bracket. */
function breakWithin(line: LongLine, node: SyntaxNode, nesting: number): LayoutStep | undefined {
  if (isOneOf(node.kind, 'string', 'charlist', 'sigil', 'quoted_atom')) return undefined;
  const own = breakNode(line, node, nesting);
  if (own) return own;
  // Start with the last child that begins within the width, since that is the one that overflows.
  const kids = node.kids.filter((kid) => overlaps(kid, line));
  const fitting = kids.filter(({ start }) => start < line.start || fitsUpTo(line, start + 1));
  return firstFound(fitting.reverse(), (kid) => breakWithin(line, kid, closingColumnOf(line, node, kid, nesting)));
}

function closingColumnOf(line: LongLine, parent: SyntaxNode, kid: SyntaxNode, nesting: number): number {
  const { page } = line;
  if (!isOnLine(line, kid.start)) return nesting;
  if (parent.kind === 'tuple') return isOnLine(line, parent.start) ? columnOf(page, parent.start) + 1 : nesting;
  if (operatorOf(page, parent) === 'when' && kid === parent.kids[1]) return columnOf(page, kid.start);
  // The first key of a map update follows its `|`, and is indented like the others.
  if (operatorOf(page, parent) === '|' && kid.kind === 'keywords' && !isOnLine(line, parent.start)) return columnOf(page, kid.start);
  const isBare = parent.kind === 'arguments' && !hasParentheses(page, parent) && kid.kind !== 'keywords';
  // In `@options [`, the closing bracket aligns with the `@`, not with the argument.
  const hangs = kid === parent.kids.at(-1) && (kid.kind === 'list' || kid.kind === 'map') && isOnLine(line, parent.start);
  return isBare && !hangs ? columnOf(page, parent.start) : nesting;
}

const hasParentheses = ({ text }: LayoutContext, args: SyntaxNode): boolean =>
  text[args.start] === '(' && args.kids[0]?.start !== args.start;

function breakNode(line: LongLine, node: SyntaxNode, nesting: number): LayoutStep | undefined {
  const { page } = line;
  switch (node.kind) {
    case 'binary_operator':
      return breakOperator(line, node, nesting);
    case 'call':
      return breakBareCall(line, node, nesting);
    case 'arguments':
      return hasParentheses(page, node) && isOnLine(line, node.start) ? breakArguments(line, node, nesting) : undefined;
    case 'list':
    case 'map':
      return isOnLine(line, node.start) ? breakItems(line, node, nesting) : undefined;
    case 'tuple':
      return breakTuple(line, node);
    case 'pair':
      return breakBeforeValue(line, node.kids[0], node.kids[1], nesting);
    case 'anonymous_function':
      return isOnLine(line, node.start) && isOnLine(line, node.end) ? breakFn(page, node, nesting) : undefined;
    case 'stab_clause': {
      const first = node.kids.find(({ kind }) => kind === 'body')?.kids[0];
      return first && isOnLine(line, node.start) && isOnLine(line, first.start) ? moveToNewLine(page, first, nesting + 2) : undefined;
    }
    default:
      return undefined;
  }
}

/** Whether a value can start on this line and wrap internally: a heredoc, or a non-empty list, map or `fn` whose opener fits. */
function opensOnLine(line: LongLine, value: SyntaxNode): boolean {
  const { page } = line;
  if (value.kind === 'string' || value.kind === 'sigil') return isHeredoc(page, value);
  const opening = { list: '[', map: '{', anonymous_function: '->' }[value.kind as string];
  if (opening === undefined || value.kids.length === 0) return false;
  return fitsUpTo(line, page.text.indexOf(opening, value.start) + opening.length);
}

/** Moves the value of `key: value` or `pattern = value` to the next line. */
function breakBeforeValue(
  line: LongLine,
  left: SyntaxNode | undefined,
  value: SyntaxNode | undefined,
  nesting: number,
): LayoutStep | undefined {
  if (!left || !value || !isOnLine(line, left.end - 1) || !isOnLine(line, value.start) || opensOnLine(line, value)) return undefined;
  return moveToNewLine(line.page, value, nesting + 2);
}

function breakOperator(line: LongLine, node: SyntaxNode, nesting: number): LayoutStep | undefined {
  const { page } = line;
  const [left, right] = node.kids;
  const operator = operatorOf(page, node);
  if (!left || !right || operator === undefined || !isOnLine(line, left.end) || !isOnLine(line, right.start)) return undefined;
  const at = page.text.indexOf(operator, left.end);
  if (operator === '|>') return pipeOffsetsOf(page, node).map((pipe) => breakAt(page, pipe, nesting));
  if (operator === 'when') {
    // A `do:` on the next line lines up with the guard.
    const keyword = /^,\r?\n[ \t]*(?=do:)/.exec(page.text.slice(node.end, node.end + 200));
    return [breakAt(page, at, nesting), ...(keyword ? [breakAt(page, node.end + keyword[0].length, nesting)] : [])];
  }
  if (operator === '=') return fitsUpTo(line, at + 1) ? breakBeforeValue(line, left, right, nesting) : undefined;
  if (/^(?:in|not in|\.\.|\/\/|\\\\|::|\|)$/.test(operator) || !fitsUpTo(line, at + operator.length)) return undefined;
  if (/^(?:==|!=|===|!==|=~|<-)$/.test(operator) && opensOnLine(line, right)) return undefined;
  // An operator chain that continues from the previous line keeps its indentation.
  return moveToNewLine(page, right, isOnLine(line, node.start) ? nesting + 2 : indentOf(page, line.start));
}

function pipeOffsetsOf(page: LayoutContext, node: SyntaxNode): readonly number[] {
  const [left] = node.kids;
  return left && operatorOf(page, node) === '|>' ? [...pipeOffsetsOf(page, left), page.text.indexOf('|>', left.end)] : [];
}

const flattenKeywords = (nodes: readonly SyntaxNode[]): readonly SyntaxNode[] =>
  nodes.flatMap((node) => (node.kind === 'keywords' ? node.kids : node));

/** Breaks a call without parentheses, such as `def f(x), do: …`, `config :app, key: value` or `with a <- b, c <- d do`. */
function breakBareCall(line: LongLine, { kids: [, args] }: SyntaxNode, nesting: number): LayoutStep | undefined {
  const { page } = line;
  if (args?.kind !== 'arguments' || hasParentheses(page, args) || !isOnLine(line, args.start)) return undefined;
  const last = args.kids.at(-1);
  if (!last || !isOnLine(line, last.start) || args.kids.length < 2) return undefined;
  // In a call with a generator (`<-`), all arguments align with the first.
  if (last.kind === 'keywords' && args.kids.some((arg) => operatorOf(page, arg) === '<-'))
    return flattenKeywords(args.kids.slice(1)).flatMap((arg) => moveToNewLine(page, arg, columnOf(page, args.start)));
  if (last.kind === 'keywords') return last.kids.flatMap((pair) => moveToNewLine(page, pair, nesting + 2));
  if (opensOnLine(line, last)) return undefined;
  return args.kids.slice(1).flatMap((arg) => moveToNewLine(page, arg, columnOf(page, args.start)));
}

function breakArguments(line: LongLine, args: SyntaxNode, nesting: number): LayoutStep | undefined {
  const { page } = line;
  const [last, beforeLast] = [args.kids.at(-1), args.kids.at(-2)];
  if (!last || !isOnLine(line, args.kids[0]?.start ?? 0) || !fitsUpTo(line, args.start + 1)) return undefined;
  if (isOnLine(line, last.start) && opensOnLine(line, last)) return undefined;
  const closing = breakAt(page, args.end - 1, nesting);
  const keepsOthers = last.kind === 'keywords' && beforeLast && isOnLine(line, beforeLast.end) && fitsUpTo(line, beforeLast.end + 1);
  return [...flattenKeywords(keepsOthers ? [last] : args.kids).flatMap((arg) => moveToNewLine(page, arg, nesting + 2)), closing];
}

function breakItems(line: LongLine, node: SyntaxNode, nesting: number): LayoutStep | undefined {
  const { page } = line;
  const content = node.kind === 'map' ? node.kids.find(({ kind }) => kind === 'map_content') : node;
  const [first, ...others] = flattenKeywords(content?.kids ?? []);
  if (!first || !isOnLine(line, first.start)) return undefined;
  const closing = breakAt(page, node.end - 1, nesting);
  const [base, updates] = node.kind === 'map' && operatorOf(page, first) === '|' ? first.kids : [];
  if (!base || !updates) return [...[first, ...others].flatMap((item) => moveToNewLine(page, item, nesting + 2)), closing];
  const rest = [...flattenKeywords([updates]).slice(1), ...others];
  return [
    breakAt(page, base.start, nesting + 2),
    breakAt(page, page.text.indexOf('|', base.end), nesting + 2),
    ...rest.flatMap((item) => moveToNewLine(page, item, nesting + 4)),
    closing,
  ];
}

/**
 * Breaks a tuple before the first item that does not fit. Trailing keywords count as one item, and are split only once they are on their
 * own line.
 */
function breakTuple(line: LongLine, node: SyntaxNode): LayoutStep | undefined {
  const { page } = line;
  const [items, last] = [node.kids, node.kids.at(-1)];
  if (
    last?.kind === 'keywords' &&
    last.kids.length > 1 &&
    isOnLine(line, last.start) &&
    isOnLine(line, last.end) &&
    !isOnLine(line, items.at(-2)?.end ?? last.start)
  )
    return last.kids.slice(1).flatMap((pair) => moveToNewLine(page, pair, columnOf(page, last.start)));
  const item = items.find(({ start, end }) => isOnLine(line, start) && !fitsUpTo(line, Math.min(end + 1, line.end)));
  const before = item && items[items.indexOf(item) - 1];
  if (!item || !before || !onOneLine(page, before.end, item.start) || lineStart(page.text, item.start) !== line.start) return undefined;
  return moveToNewLine(page, item, columnOf(page, node.start) + 1);
}
