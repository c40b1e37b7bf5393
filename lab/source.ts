/** Formats the clauses of race and drill files. The user's code is only trimmed and indented. */
import { elixirString } from '../core/text/elixir';

/**
 * Returns the lines of `KEYWORD expression` or `KEYWORD do … end` for a `race` or `drill` block. `name`, if given, becomes the first
 * argument.
 */
export function formatClauseLines(keyword: string, source: string | undefined, name?: string): readonly string[] {
  const text = source?.trim();
  if (!text) return [];
  const head = name === undefined ? keyword : `${keyword} ${elixirString(name)}`;
  // Use the one-line form only for a simple remote call: other code may parse differently as an argument without parentheses.
  if (/^(?:[A-Z][\w.]*|:\w+)\.\w+[?!]?\([^\n;#()]*\)$/.test(text)) return [`  ${head}${name === undefined ? '' : ','} ${text}`];
  // Indent every line only if no string may span lines, since that would change its value. Heredocs are safe: Elixir strips their
  // indentation.
  const lines = text.replace(heredocPattern, '""').split('\n');
  const indented = lines.every(closesItsQuotes) ? text.replace(/(?<=^|\n)(?!\n)/g, '    ') : `    ${text}`;
  return [`  ${head} do`, indented, '  end'];
}

/** Matches a heredoc that closes in the first column and has no multi-line interpolation. */
const heredocPattern = /(?:~S)?"""\n(?:(?![^\n]*(?:"""|#\{[^}\n]*\n))[^\n]*\n)*"""/g;

const closesItsQuotes = (line: string): boolean => !/["'~]/.test(line.replace(/"(?:[^"\\#]|\\.)*"|~[DTNU]\[[^[\]]*\]/g, ''));
