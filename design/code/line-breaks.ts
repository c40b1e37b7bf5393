/**
 * Breaks the lines that a project's names have made too long, as `mix format` does. The design page has neither Elixir nor a parser, so this
 * covers the expressions that templates use. `test/elixir/code.test.ts` compares it with the real formatter.
 */
import { matchDelimiters } from '../../core/elixir/delimiters';
import { defaultWidth, withMaskedLiterals } from '../../core/elixir/tokens';

/** Binary operators, from the lowest precedence to the highest. */
const operators = [' <- ', ' = ', ' || ', ' == ', ' |> ', ' ++ '];
const keywordKey = /^\w+[?!]?: /;
/** Matches the start of a list, map or `fn`, which the formatter keeps on the same line as the preceding code. */
const hangingOpener = /^(?:\[(?!\])|%[\w.]*\{|fn\b.*?->)/;

const newline = (indent: number): string => `\n${' '.repeat(indent)}`;
const fitsOnLine = (text: string, column: number): boolean => column + text.length <= defaultWidth;

/** Wraps long lines in otherwise formatted code. Lines that are also in `original` belong to the user and are left alone. */
export function withLineBreaks(text: string, original = ''): string {
  const isTooLong = (line: string) => !fitsOnLine(line, 0) && !original.includes(line.trim().replace(/,$/, ''));
  if (!text.split('\n').some(isTooLong)) return text;
  const lines = wrapClauses(text, isTooLong).split('\n');
  const code = withMaskedLiterals(lines.join('\n'));
  const result: string[] = [];
  let offset = 0;
  for (const [index, line] of lines.entries()) {
    const isInHeredoc = offset > 0 && code[offset - 1] !== '\n';
    offset += line.length + 1;
    const needsBreak = isTooLong(line) && !isInHeredoc && !/^ *#/.test(line);
    const laidOut = needsBreak ? wrapLine(line) : line;
    if (!needsBreak || !isStatement(line, lines[index - 1] ?? '')) {
      result.push(laidOut);
      continue;
    }
    // Empty lines surround a statement that does not fit on one line, together with its comments.
    const isSibling = (other = '') => other.search(/\S/) >= line.search(/\S/);
    let start = result.length;
    while (/^ *#/.test(result[start - 1] ?? '')) start--;
    if (isSibling(result[start - 1]) && !/^ *(?:@|""")/.test(result[start - 1] ?? '')) result.splice(start, 0, '');
    result.push(laidOut, ...(isSibling(lines[index + 1]) ? [''] : []));
  }
  return result.join('\n');
}

/** If one of several consecutive `->` clauses is too long, moves the body of each to a new line. */
function wrapClauses(text: string, isTooLong: (line: string) => boolean): string {
  return text.replace(/(?:^ *#.*\n|^.* -> .*\n)+/gm, (block) => {
    const arrowIn = (line: string) => maskNestedCode(line).indexOf(' -> ');
    if (!block.split('\n').some((line) => isTooLong(line) && arrowIn(line) >= 0)) return block;
    const broken = block.replace(/^( *).+/gm, (line, indentation: string) => {
      const at = arrowIn(line);
      return at < 0 ? line : `${line.slice(0, at)} ->\n${indentation}  ${line.slice(at + ' -> '.length)}\n`;
    });
    return `${broken.trimEnd()}\n`;
  });
}

function isStatement(line: string, previous: string): boolean {
  return !/^ *(?:@|\|>)|(?:,| do)$/.test(line) && !/[,=([{:]$/.test(withMaskedLiterals(previous));
}

/** Wraps one line. As in `mix format`, a trailing `do` does not count towards its length. */
function wrapLine(line: string): string {
  const [indentation = '', end = ''] = [/^ */.exec(line)?.[0], /(?:,| do)$/.exec(line)?.[0]];
  const expression = line.slice(indentation.length, line.length - end.length);
  return indentation + layout(expression, indentation.length, indentation.length, end === ',') + end;
}

/** Lays out an expression that starts at `column`. Its further lines are indented from `indent`. */
function layout(text: string, indent: number, column = indent, hasComma = false): string {
  if (fitsOnLine(text, column + Number(hasComma && !keywordKey.test(text)))) return text;
  const outline = maskNestedCode(text);
  const [key] = keywordKey.exec(outline) ?? [];
  if (key) return layoutRightOperand(key, text.slice(key.length), indent, column);
  const [head] = /^fn\b.*?->(?=.* end$)/.exec(text) ?? [];
  if (head) return `${head}${onePerLine([text.slice(head.length + 1, -' end'.length)], indent + 2)}${newline(indent)}end`;
  const [name] = /^@?[a-z]\w* (?![=<|+-])/.exec(outline) ?? [];
  if (name) return layoutCallWithoutParentheses(name, splitAtCommas(text.slice(name.length)), indent, column);
  const operator = operators.find((one) => outline.includes(one));
  if (operator === ' |> ') return text.replace(/ (?=\|> )/g, (space, at: number) => (outline[at] === ' ' ? newline(indent) : space));
  if (operator) {
    const end = outline.indexOf(operator) + operator.length;
    return layoutRightOperand(text.slice(0, end), text.slice(end), indent, column);
  }
  const [, before, inside = '', after = ''] = /^(.*[([{])(_+)([)\]}][\w.]*)$/.exec(outline) ?? [];
  if (before === undefined) return text;
  const items = splitAtCommas(text.slice(before.length, before.length + inside.length));
  if (before === '{') return `{${layoutTupleItems(items, indent + 1, column + 1, hasComma ? '},' : '}')}}`;
  return layoutBracketed(text.slice(0, before.length), items, indent, column) + after;
}

/** Masks the contents of brackets and functions with `_`, which leaves the outermost operators. */
export function maskNestedCode(text: string): string {
  let code = withMaskedLiterals(text);
  const mask = (start: number, end: number) => {
    code = code.slice(0, start).padEnd(end, '_') + code.slice(end);
  };
  const isWord = (at: number) => /\w/.test(text.charAt(at));
  const { open: [unclosed] = [] } = matchDelimiters(
    code,
    (_kind, start, end, depth) => depth === 0 && (isWord(start) ? mask(start + 'fn'.length, end - 'end'.length) : mask(start + 1, end - 1)),
    true,
  );
  if (unclosed) mask(unclosed.at + unclosed.opener.length, code.length);
  return code;
}

export function splitAtCommas(text: string): readonly string[] {
  const outline = maskNestedCode(text).replace(/<<[^<>]*>>/g, ({ length }) => '_'.repeat(length));
  return [...outline.matchAll(/[^,]+/g)].map(({ index, 0: { length } }) => text.slice(index, index + length).trim()).filter(Boolean);
}

/** Separates positional arguments from trailing keywords. */
function argumentsOf(items: readonly string[]): readonly [positional: readonly string[], keywords: readonly string[]] {
  return [items.filter((item) => !keywordKey.test(item)), items.filter((item) => keywordKey.test(item))];
}

/** Puts each item on a line of its own. */
function onePerLine(items: readonly string[], indent: number): string {
  return items.map((item, index) => newline(indent) + layout(item, indent, indent, index < items.length - 1)).join(',');
}

function canOpenOnSameLine(text: string, column: number): boolean {
  const [opener] = hangingOpener.exec(text) ?? [];
  return opener !== undefined && fitsOnLine(opener, column) && !maskNestedCode(text).includes(' ');
}

function layoutRightOperand(left: string, right: string, indent: number, column: number): string {
  const start = column + left.length;
  return canOpenOnSameLine(right, start) ? left + layout(right, indent, start) : left.trimEnd() + onePerLine([right], indent + 2);
}

function layoutCallWithoutParentheses(name: string, items: readonly string[], indent: number, column: number): string {
  const [positional, keywords] = argumentsOf(items);
  const head = name + positional.join(', ');
  const alignsKeywords = name === 'for ' || name === 'with ';
  if (keywords.length > 0 && !alignsKeywords && fitsOnLine(head, column)) return `${head},${onePerLine(keywords, indent + 2)}`;
  return name + onePerLine(items, column + name.length).trimStart();
}

/** Lays out a call, list or map up to its closing bracket. */
function layoutBracketed(open: string, items: readonly string[], indent: number, column: number): string {
  if (open.endsWith('(')) {
    const [positional, keywords] = argumentsOf(items);
    // `mix format` does not count the closing parenthesis after keyword arguments towards the line length.
    if (keywords.length > 0 && fitsOnLine(open + items.join(', '), column)) return open + items.join(', ');
    const head = `${open}${positional.join(', ')},`;
    if (keywords.length > 0 && positional.length > 0 && fitsOnLine(head, column))
      return head + onePerLine(keywords, indent + 2) + newline(indent);
    const last = items.at(-1) ?? '';
    const leading = open + [...items.slice(0, -1), ''].join(', ');
    if (canOpenOnSameLine(last, column + leading.length)) return leading + layout(last, indent, column + leading.length);
  }
  return open + onePerLine(items, indent + 2) + newline(indent);
}

/** Lays out tuple items, as many per line as fit. Trailing keywords wrap as one group. */
function layoutTupleItems(items: readonly string[], indent: number, column: number, end: string): string {
  const [[first = '', ...rest], keywords] = argumentsOf(items);
  let text = layout(first, indent, column);
  for (const item of [...rest, ...(keywords.length > 0 ? [keywords.join(', ')] : [])]) {
    const line = (' '.repeat(column) + text).split('\n').at(-1) ?? '';
    if (fitsOnLine(`${line}, ${item}${item.endsWith(items.at(-1) ?? '') ? end : ','}`, 0)) text += `, ${item}`;
    else text += `,${onePerLine(fitsOnLine(item, indent) ? [item] : splitAtCommas(item), indent)}`;
  }
  return text;
}
