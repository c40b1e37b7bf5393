/** Evaluates `${NAME##pattern}`-style expansions and a few text filters on known strings. Unsupported forms give undefined. */

/** Converts a glob to a regex source. Supports only the `*` wildcard, at most twice. */
function globToRegexSource(glob: string): string | undefined {
  const plain = glob.replaceAll('\\', '');
  return /^[\w.:/@+*-]{1,40}$/.test(plain) && plain.split('*').length <= 3
    ? plain.replace(/[.+]/g, '\\$&').replaceAll('*', '.*')
    : undefined;
}

/** Removes a prefix or suffix as the shell does. `operation` is the part after the variable name, such as `##*-`. */
export function trimByGlob(text: string, operation: string): string | undefined {
  const [, sign = '', glob = ''] = /^(##?|%%?)(.*)$/.exec(operation) ?? [];
  const pattern = text.length <= 300 ? globToRegexSource(glob) : undefined;
  if (pattern === undefined) return undefined;
  const whole = new RegExp(`^${pattern}$`);
  const lengths = Array.from({ length: text.length + 1 }, (_, length) => length);
  const isPrefix = sign.startsWith('#');
  const cut = (sign.length > 1 ? lengths.reverse() : lengths).find((length) =>
    whole.test(isPrefix ? text.slice(0, length) : text.slice(text.length - length)),
  );
  return isPrefix ? text.slice(cut) : text.slice(0, text.length - (cut ?? 0));
}

/** Applies a simple `cut`, `awk` or `sed` command that selects one field of the text. */
export function applyTextFilter(text: string, command: string): string | undefined {
  const words = command.replace(/["']/g, '').trim();
  const [, separator, field] = /^cut -d ?(\S) -f ?(\d)$/.exec(words) ?? /^awk -F ?(\S) \{ ?print \$(\d|NF) ?\}$/.exec(words) ?? [];
  if (separator !== undefined) return text.split(separator).at(field === 'NF' ? -1 : Number(field) - 1);
  const last = /^sed s\/\^?\.\*([:@-])\/\/$/.exec(words)?.[1];
  return last && text.split(last).at(-1);
}
