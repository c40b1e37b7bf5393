/** Decides how far a line of Elixir is indented while it is typed. */
import { contextAfter, indentationOf } from './context';

/** A line after which VS Code indents by itself. It sees only that line, so it also does in a heredoc. */
export const opensBody = /^(?:[^#"]|(?<=\?)[#"]|(?<!\?)"(?:[^"\\]|\\.)*")*(?:(?<![\w:.@])(?:do|fn|else|rescue|catch|after)|->)\s*(?:#.*)?$/;

export const closesBody = /^\s*(?:end|else|rescue|catch|after)(?![\p{L}\d_?!:])/u;

/**
 * Returns the indentation of a line that ends a body, starts a clause or is the first of a body. Other lines are the user's to indent.
 * `above` is the text before the line, and `unit` is one level.
 */
export function indentationFor(above: string, line: string, unit: string): string | undefined {
  const { block, isText, last } = contextAfter(above);
  if (isText) {
    const previous = above.split(/\r?\n/).at(-2) ?? '';
    return opensBody.test(previous) ? indentationOf(previous) : undefined;
  }
  if (block.opener !== 'do' && block.opener !== 'fn') return undefined;
  if (closesBody.test(line)) return block.indentation;
  const startsClause = [...line.matchAll(/->/g)].some(({ index }) => {
    const head = contextAfter(above + line.slice(0, index + 2));
    return !head.isText && !head.continues && head.block.offset === block.offset;
  });
  return startsClause || last === block.opener ? block.indentation + unit : undefined;
}
