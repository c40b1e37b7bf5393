/** Writes Elixir source for race files and drill files. What the user typed stays as it is. */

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

/** `shop_cart_add` for `Shop.Cart.add`. */
export function fileStemOf(names: readonly string[]): string | undefined {
  const words = names.map((name) => name.replace(/([a-z\d])([A-Z])/g, '$1_$2'));
  return words
    .join(' ')
    .toLowerCase()
    .match(/[a-z\d]+/g)
    ?.join('_')
    .slice(0, 80);
}

const closesItsQuotes = (line: string): boolean => !/["'~]/.test(line.replace(/"(?:[^"\\#]|\\.)*"/g, ''));

/** A string literal without interpolation. */
export function elixirString(text: string): string {
  const escaped = text
    .replace(/["\\]|#(?=\{)/g, '\\$&')
    .replace(/[\p{Cc}\p{Cf}\u2028\u2029]/gu, (c) => `\\u{${c.codePointAt(0)?.toString(16)}}`);
  return `"${escaped}"`;
}
