/** Elixir literals and file names, for the race files and drill files that the lab and the server write. */

/** Returns `text` as an Elixir string literal, escaping quotes, interpolation and control characters. */
export function elixirString(text: string): string {
  const escaped = text
    .replace(/["\\]|#(?=\{)/g, '\\$&')
    .replace(/[\p{Cc}\p{Cf}\u2028\u2029]/gu, (c) => `\\u{${c.codePointAt(0)?.toString(16)}}`);
  return `"${escaped}"`;
}

/** `MyApp.Shop.buy` → `my_app_shop_buy`. */
export function fileStemOf(name: string): string {
  const words = name.replace(/([a-z\d])([A-Z])/g, '$1_$2').toLowerCase();
  return (words.match(/[a-z\d]+/g) ?? []).join('_').slice(0, 80);
}

/** The first statement of every drill file that Netsplit writes. */
export const drillVersionLine = 'version 6';
