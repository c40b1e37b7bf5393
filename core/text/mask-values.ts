/** Hides secrets whose values are known, such as those of environment variables. They need no key or form that a pattern recognises. */

/** Each value as it is, as Elixir or JSON print it inside one or two strings, and as part of a URL. The longest come first. */
let spellings: readonly string[] = [];

/** A secret that was cut off is recognised if this much of it is left. */
const minStartLength = 6;

/** What follows a text that the agent, or Elixir's `inspect`, has shortened. */
const cutMark = /^(?:\u2026|\\*" <> \.\.\.)/;

const escaped = (text: string): string => JSON.stringify(text).slice(1, -1);

/** Such a value may also be a part of an unrelated word. */
export const isShortSecret = ({ length }: string): boolean => length < 12;

export const isOrdinaryWord = (secret: string): boolean => isShortSecret(secret) && /^[A-Za-z][a-z_]*$/.test(secret);

/** The ordinary words that nothing else is named after. A name, a path or an atom that has one got it from the secret. */
let uniqueWords: ReadonlySet<string> = new Set();

/** An escape or a terminal's colour may end in a letter. */
const wordStart = String.raw`(?<![A-Za-z\d](?<!\\[nrtx]|%[\dA-F]{2}|\x1b\[[\d;]{1,16}m))`;

/** Matches where `word` is part of a longer name or of a file's path, or is an atom. */
const asName = (word: string): string =>
  String.raw`(?<=_|[A-Z]\w{0,80}\.|(?:^|[\s([{,\x60]):)|${word}(?:_|\.[A-Za-z])|(?<!://\S{0,2048})(?:(?<=/)|${word}/)`;

/** Matches where `word` is in the name of one of the lab's nodes. */
const asNodeName = (word: string): string => String.raw`(?<=(?:^|")[\w-]{0,40})${word}[\w-]{0,40}@(?:127\.0\.0\.1|localhost)(?:$|\\*")`;

/** Matches where `digits` are a number in Elixir or JSON, a line, or part of a decimal or a date. */
const asNumber = (digits: string): string => String.raw`(?<=[[{(,]\s{0,80}|[:=>] |":|\.\w{1,8}:|\.)(?!${digits}@)|${digits}[.-]\d`;

/**
 * Matches a secret wherever it is, and a short one as a word of its own. An ordinary word or number is left where oracles and scripts
 * read it: as a whole field, such as the scenario `deploy`, or as a name or a number. A unique word is no name.
 */
export function secretPattern(secret: string): RegExp {
  const text = secret.replace(/[\\^$.*+?()[\]{}|]/g, '\\$&');
  if (!isShortSecret(secret)) return new RegExp(text, 'g');
  const names = uniqueWords.has(secret) ? asNodeName(text) : `${asName(text)}|${asNodeName(text)}`;
  const read = isOrdinaryWord(secret) ? names : /^\d{1,6}$/.test(secret) && asNumber(text);
  return new RegExp(String.raw`(?=${text}(?![A-Za-z\d]))${wordStart}${read ? `(?!^${text}$|${read})` : ''}${text}`, 'g');
}

let values: ReadonlySet<string> = new Set();
let onAdded: typeof addSecretValues | undefined;

export function spellingsOf(value: string): readonly string[] {
  const inspected = escaped(value).replaceAll('#{', '\\#{');
  return [value, escaped(value), inspected, escaped(inspected), encodeURIComponent(value.toWellFormed())];
}

/** Sets the values that are masked from now on. Each bundle has its own list, so `listener` can pass on those that are added later. */
export function setSecretValues(initial: readonly string[], listener?: typeof onAdded): void {
  [values, uniqueWords, spellings, onAdded] = [new Set(), new Set(), [], undefined];
  addSecretValues(initial);
  onAdded = listener;
}

export function addSecretValues(more: readonly string[], areUnique = false): void {
  const added = more.filter((value) => !(areUnique ? uniqueWords : values).has(value));
  if (added.length === 0) return;
  values = new Set([...values, ...added]);
  if (areUnique) uniqueWords = new Set([...uniqueWords, ...added]);
  spellings = [...new Set([...values].flatMap(spellingsOf))].sort((x, y) => y.length - x.length);
  onAdded?.(added, areUnique);
}

/** The longest come first. */
export const secretValues = (): readonly string[] => [...values].sort((x, y) => y.length - x.length);

/** Replaces each known secret, or the start of one that was cut off, with what `hide` returns for it. */
export function maskValuesWith(text: string, hide: (secret: string) => string): string {
  const present = spellings.filter((secret) => text.includes(secret.slice(0, minStartLength)));
  const withoutWhole = present.reduce((rest, secret) => rest.replace(secretPattern(secret), (found) => hide(found)), text);
  return present.reduce((rest, secret) => withoutCutStarts(rest, secret, hide), withoutWhole);
}

function withoutCutStarts(text: string, secret: string, hide: (secret: string) => string): string {
  let [masked, copied] = ['', 0];
  const start = secret.slice(0, minStartLength);
  for (let at = secret.length > minStartLength ? text.indexOf(start) : -1; at >= 0; at = text.indexOf(start, Math.max(copied, at + 1))) {
    let end = at;
    while (end < text.length && text[end] === secret[end - at]) end++;
    if (!cutMark.test(text.slice(end, end + 16))) continue;
    masked += text.slice(copied, at) + hide(text.slice(at, end));
    copied = end;
  }
  return masked + text.slice(copied);
}
