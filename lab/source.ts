/** Writes Elixir source for race files and drill files. What the user typed stays as it is. */
import { elixirString } from '../core/text/elixir';

/** `KEYWORD expression` or `KEYWORD do … end`, as lines of a `race` or `drill` block. `name` is a first argument. */
export function clause(keyword: string, source: string | undefined, name?: string): readonly string[] {
  const text = source?.trim();
  if (!text) return [];
  const head = name === undefined ? keyword : `${keyword} ${elixirString(name)}`;
  // Only a plain call is sure to mean the same as the argument of a call without parentheses.
  if (/^(?:[A-Z][\w.]*|:\w+)\.\w+[?!]?\([^\n;#()]*\)$/.test(text)) return [`  ${head}${name === undefined ? '' : ','} ${text}`];
  // Indentation would change a string that spans lines.
  const indented = /["'~]/.test(text) && !text.split('\n').every(closesItsQuotes) ? `    ${text}` : text.replace(/^(?=.)/gm, '    ');
  return [`  ${head} do`, indented, '  end'];
}

const closesItsQuotes = (line: string): boolean => !/["'~]/.test(line.replace(/"(?:[^"\\#]|\\.)*"|~[DTNU]\[[^[\]]*\]/g, ''));
