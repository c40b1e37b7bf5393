/** Hides secrets in source files, where a value need not follow its name directly: `cookie = System.get_env("X") || "x"`. */
import { mask, maskElixir, secretPlaceholder, secretWord } from './mask';

const secretName = new RegExp(String.raw`(?:${secretWord}|salt|(?:signing|encryption)_key)\w*`, 'i');
const literalPattern = /"(?:[^"\\]|\\.)*"?|(?<!\w)'[^']*'?|~[a-z](?:\([^)]*\)?|[[{<|/'].*)|(?<![\w:]):\w+(?![\w.])/gi;

/**
 * Masks the literals between a secret's name and the end of its statement. In non-Elixir files, where values need no quotes, all text in
 * that span is masked. `isHarmless` exempts a literal, given the text of that span before it on its line.
 */
export function maskCode(
  lines: readonly string[],
  isElixir: boolean,
  isHarmless?: (literal: string, before: string) => boolean,
): readonly string[] {
  let statement: { readonly indentation: number; readonly isCookie: boolean } | undefined;
  /** The delimiter that closes a secret heredoc or a PEM block. */
  let closing: string | undefined;

  function maskFrom(line: string, start: number, isCookie: boolean): string {
    if (!isElixir) return start < line.length ? `${line.slice(0, start)} ${secretPlaceholder}` : line;
    if (line.trimEnd().endsWith('"""')) closing = '"""';
    // Mask atoms only for a cookie, since other secrets are normally strings.
    return line.replace(literalPattern, (text, at: number) =>
      at >= start && (isCookie || !text.startsWith(':')) && !isHarmless?.(text, line.slice(start, at)) ? `"${secretPlaceholder}"` : text,
    );
  }

  function maskValues(line: string): string {
    const indentation = line.search(/\S/);
    if (statement && (indentation > statement.indentation || /^\s*\|[|>]/.test(line)))
      return maskFrom(line, indentation, statement.isCookie);
    statement = undefined;
    const name = secretName.exec(line);
    if (!name) return line;
    const isCookie = /cookie/i.test(line);
    // If the secret is only a parameter, as in `def write(token) do`, do not mask the body.
    const isParameter = /(?:\bdo|->)$/.test(line.trimEnd()) && !/^\s*defp? \w*$/.test(line.slice(0, name.index));
    if (!isParameter) statement = { indentation, isCookie };
    return maskFrom(line, name.index + name[0].length, isCookie);
  }

  return lines.map((line) => {
    if (line.includes('-----BEGIN ')) closing ??= '-----END ';
    if (closing === undefined) return isElixir ? maskElixir(maskValues(line)).replace(/#.*|:\/\/.*/, mask) : maskValues(mask(line));
    if (line.includes(closing)) closing = undefined;
    return secretPlaceholder;
  });
}
