/**
 * The structure of Elixir source that edits need: lists, arguments and statements. The design page has no parser, so this scans a masked copy
 * of the text, in which comments are spaces and the contents of strings are letters. Offsets in both are the same.
 */
import { applyEdits, indentationAt, type Range } from '../../core/text/positions';

/** The formatter's default line length. */
export const lineLength = 98;

export const indented = (text: string, by = '  '): string => text.replace(/^(?=.)/gm, by);

const sigilClosingDelimiters: Readonly<Record<string, string>> = { '(': ')', '[': ']', '{': '}', '<': '>' };

/** Replaces comments with spaces, and string, character and sigil literals with `x`. Offsets are preserved. */
export function maskLiterals(text: string): string {
  let code = '';
  for (let found = nextLiteral(text, 0); found; found = nextLiteral(text, code.length)) {
    const literal = text.slice(found.start, found.end);
    code += text.slice(code.length, found.start) + (literal.startsWith('#') ? ' ' : 'x').repeat(literal.length);
  }
  return code + text.slice(code.length);
}

/** The next comment, character, string or sigil. */
export function nextLiteral(text: string, from: number): Range | undefined {
  const pattern = /#[^\r\n]*|(?<!\w)\?\\?\S|(~[a-z]|~[A-Z]+)("""|'''|["'/|([{<])|("""|'''|["'])/g;
  pattern.lastIndex = from;
  const found = pattern.exec(text);
  if (!found) return undefined;
  const opener = found[2] ?? found[3];
  if (opener === undefined) return { start: found.index, end: pattern.lastIndex };
  const closer = sigilClosingDelimiters[opener] ?? opener;
  const interpolates = !/[A-Z]/.test(found[1] ?? '');
  let at = pattern.lastIndex;
  while (at < text.length && !text.startsWith(closer, at)) {
    if (interpolates && text.startsWith('#{', at)) at = interpolationEnd(text, at + 2);
    else at += text[at] === '\\' ? 2 : 1;
  }
  return { start: found.index, end: Math.min(text.length, at + closer.length) };
}

function interpolationEnd(text: string, from: number): number {
  let at = from;
  for (let depth = 1; at < text.length && depth > 0;) {
    const letter = text.charAt(at);
    depth += letter === '{' ? 1 : letter === '}' ? -1 : 0;
    at = letter === '"' ? (nextLiteral(text, at)?.end ?? text.length) : at + 1;
  }
  return at;
}

/** Yields each comma, `++`, operator with a `|` and newline at the nesting level of `from`, then the bracket or `end` that closes that level. */
function* separators(code: string, from: number): Generator<{ readonly token: string; readonly at: number; readonly closes: boolean }> {
  const pattern = /[()[\]{},\n]|<<|>>|\+\+|<?\|+>?|(?<![\w.:@])(?:do|fn|end)(?![\w?!:])/g;
  pattern.lastIndex = from;
  let depth = 0;
  for (let found = pattern.exec(code); found; found = pattern.exec(code)) {
    const [token] = found;
    if (['(', '[', '{', '<<', 'do', 'fn'].includes(token)) depth++;
    else if (![')', ']', '}', '>>', 'end'].includes(token)) {
      if (depth === 0) yield { token, at: found.index, closes: false };
    } else if (depth-- === 0) return yield { token, at: found.index, closes: true };
  }
}

/** Returns the offset of the bracket or `end` that closes the construct whose content starts at `from`. */
export function closingOffset(code: string, from: number): number | undefined {
  for (const { at, closes } of separators(code, from)) if (closes) return at;
  return undefined;
}

/** The full name of the module around an offset of masked code. */
export function moduleAt(code: string, offset: number): string {
  const heads = [...code.slice(0, offset).matchAll(/\bdefmodule\s+([A-Z][\w.]*)\s+do\b/g)];
  const around = heads.filter(({ index, 0: head }) => (closingOffset(code, index + head.length) ?? code.length) > offset);
  return around.map(([, name]) => name).join('.');
}

/** Returns the range from `from` to the end of its statement, including continuation lines. */
export function statementFrom(code: string, from: number): Range {
  for (const { token, at, closes } of separators(code, from)) {
    if (!closes && token !== '\n') continue;
    const continues =
      /(?:^|[,=:+|&>-]|\s(?:and|or))$/.test(code.slice(from, at).trim()) || /^\s*(?:\|>|\+\+|--|\|\||&&|(?:and|or)\s)/.test(code.slice(at));
    if (closes || !continues) return trimmedRange(code, from, at);
  }
  return trimmedRange(code, from, code.length);
}

/** Splits a range at its top-level commas, or at an operator. */
export function splitTopLevel(code: string, { start, end }: Range, separator: ',' | '++' | '|' | '|>' = ','): readonly Range[] {
  const parts: Range[] = [];
  let from = start;
  for (const { token, at } of separators(code, start)) {
    if (at >= end) break;
    if (token !== separator) continue;
    parts.push(trimmedRange(code, from, at));
    from = at + token.length;
  }
  return [...parts, trimmedRange(code, from, end)].filter((part) => part.end > part.start);
}

function trimmedRange(code: string, start: number, end: number): Range {
  const part = code.slice(start, end);
  const first = end - part.trimStart().length;
  return { start: first, end: first + part.trim().length };
}

export function slice(text: string, { start, end }: Range): string {
  return text.slice(start, end);
}

/** A literal list or tuple. */
export interface List extends Range {
  readonly items: readonly Range[];
  /** The expression after `|`, which is not one of the items. */
  readonly tail?: Range;
}

/** The list or tuple that opens at an offset. */
export function listAt(code: string, start: number): List | undefined {
  const close = /[[{]/.test(code.charAt(start)) ? closingOffset(code, start + 1) : undefined;
  if (close === undefined) return undefined;
  const [head, tail] = splitTopLevel(code, { start: start + 1, end: close }, '|');
  return { start, end: close + 1, items: head ? splitTopLevel(code, head) : [], ...(tail && { tail }) };
}

/** Parses the range as a list literal. Returns undefined if it holds anything before or after the list. */
export function asList(code: string, range: Range): List | undefined {
  const list = code[range.start] === '[' ? listAt(code, range.start) : undefined;
  return list?.end === range.end ? list : undefined;
}

/** The value of `key: value` among items. */
export function keywordIn(code: string, items: readonly Range[], key: string): Range | undefined {
  const item = items.find(({ start }) => code.startsWith(`${key}:`, start));
  return item && trimmedRange(code, item.start + key.length + 1, item.end);
}

/** Whether the source of an item is `key: value`. */
export const isKeyword = (item: string): boolean => /^(?:\w+[?!]?|"[^"]*"):\s/.test(item);

/**
 * The text with items added to a list after its first `index` items, laid out as the formatter would. Comments stay with their items.
 * Elixir allows nothing after a tail, and only keywords after a keyword. So other items go before the keywords, and a keyword before a tail
 * becomes a tuple.
 */
export function withItems(text: string, list: List, added: readonly string[], index = list.items.length): string {
  if (list.tail)
    return withItemsAt(
      text,
      list,
      added.map((item) => item.replace(/^(\w+[?!]?): (.*)/s, '{:$1, $2}')),
      index,
    );
  const keyword = added.every(isKeyword) ? -1 : list.items.findIndex((item) => isKeyword(slice(text, item)));
  return withItemsAt(text, list, added, keyword < 0 ? index : Math.min(index, keyword));
}

function withItemsAt(text: string, list: List, added: readonly string[], index: number): string {
  const outer = indentationAt(text, list.start);
  const edited = (start: number, end: number, newText: string) => applyEdits(text, [{ range: { start, end }, newText }]);
  const lines = (items: readonly string[], indentation: string) => items.map((item) => `\n${indentation}${item}`).join(',');
  const [before, first] = [list.items[index - 1], list.items[0]];
  if (!slice(text, list).includes('\n')) {
    const items = list.items.map((item) => slice(text, item));
    items.splice(index, 0, ...added);
    const tail = (space: string) => (list.tail ? `${space}| ${slice(text, list.tail)}` : '');
    const broken = (indentation: string) => `[${lines(items, `${indentation}  `)}${tail(`\n${indentation}  `)}\n${indentation}]`;
    const flat = edited(list.start, list.end, `[${items.join(', ')}${tail(' ')}]`);
    const line = flat.slice(flat.lastIndexOf('\n', list.start) + 1).split('\n', 1)[0] ?? '';
    if (first && line.length <= lineLength) return flat;
    const body = /\bdefp? .*,( do: )$/.exec(text.slice(text.lastIndexOf('\n', list.start) + 1, list.start))?.[1];
    if (body) return edited(list.start - body.length, list.end, `\n${outer} ${body}${broken(`${outer}  `)}`);
    return edited(list.start, list.end, broken(outer));
  }
  if (!first) {
    const comments = text.slice(list.start + 1, list.end - 1).trimEnd();
    return edited(list.start + 1, list.end - 1, `${comments}${lines(added, `${outer}  `)}\n${outer}`);
  }
  const inner = text.slice(list.start, first.start).includes('\n') ? indentationAt(text, first.start) : `${outer}  `;
  if (!before) return edited(list.start + 1, list.start + 1, `${lines(added, inner)},`);
  const [rest = '', comma, comment = ''] = /^([ \t]*,)?([ \t]*#[^\r\n]*)?/.exec(text.slice(before.end)) ?? [];
  return edited(before.end, before.end + rest.length, `,${comment}${lines(added, inner)}${comma ?? ''}`);
}

/** Expands the aliases of `declaredIn` to full module names, and removes `alias` declarations. Offsets are not preserved. */
export function withoutAliases(code: string, declaredIn = code): string {
  const declaration = /\balias[ (]+([A-Z][\w.]*\w)(?:\.\{([^}]*)\}|,\s*as:\s*(\w+))?/g;
  const aliases = new Map<string, string>();
  for (const [, base = '', several, as] of declaredIn.matchAll(declaration)) {
    const names = several?.match(/[\w.]+/g)?.map((name) => `${base}.${name}`) ?? [base];
    for (const name of names) aliases.set(as ?? name.slice(name.lastIndexOf('.') + 1), name);
  }
  return code.replace(declaration, '').replace(/(?<![\w.:])[A-Z]\w*/g, (name) => aliases.get(name) ?? name);
}
