/** Hides secrets whose values are known, such as those of environment variables. They need no key or form that a pattern recognises. */

/** Each value as it is, as Elixir or JSON print it inside one or two strings, and as part of a URL. The longest come first. */
let spellings: readonly string[] = [];

/** A secret that was cut off is recognised if this much of it is left. */
const minStartLength = 6;

/** What follows a text that the agent, or Elixir's `inspect`, has shortened. */
const cutMark = /^(?:\u2026|\\*" <> \.\.\.)/;

const escaped = (text: string): string => JSON.stringify(text).slice(1, -1);

let values: ReadonlySet<string> = new Set();
let onAdded: ((added: readonly string[]) => void) | undefined;

export function spellingsOf(value: string): readonly string[] {
  const inspected = escaped(value).replaceAll('#{', '\\#{');
  return [value, escaped(value), inspected, escaped(inspected), encodeURIComponent(value.toWellFormed())];
}

/** Sets the values that are masked from now on. Each bundle has its own list, so `listener` can pass on those that are added later. */
export function setSecretValues(initial: readonly string[], listener?: typeof onAdded): void {
  [values, spellings, onAdded] = [new Set(), [], undefined];
  addSecretValues(initial);
  onAdded = listener;
}

export function addSecretValues(more: readonly string[]): void {
  const added = more.filter((value) => !values.has(value));
  if (added.length === 0) return;
  values = new Set([...values, ...added]);
  spellings = [...new Set([...values].flatMap(spellingsOf))].sort((x, y) => y.length - x.length);
  onAdded?.(added);
}

/** The longest come first. */
export const secretValues = (): readonly string[] => [...values].sort((x, y) => y.length - x.length);

/** Replaces each known secret, or the start of one that was cut off, with what `hide` returns for it. */
export function maskValuesWith(text: string, hide: (secret: string) => string): string {
  const present = spellings.filter((secret) => text.includes(secret.slice(0, minStartLength)));
  const withoutWhole = present.reduce((rest, secret) => rest.replaceAll(secret, hide), text);
  return present.reduce((rest, secret) => withoutCutStarts(rest, secret, hide), withoutWhole);
}

function withoutCutStarts(text: string, secret: string, hide: (secret: string) => string): string {
  let [masked, copied] = ['', 0];
  const start = secret.slice(0, minStartLength);
  for (let at = text.indexOf(start); at >= 0; at = text.indexOf(start, Math.max(copied, at + 1))) {
    let end = at;
    while (end < text.length && text[end] === secret[end - at]) end++;
    if (!cutMark.test(text.slice(end, end + 16))) continue;
    masked += text.slice(copied, at) + hide(text.slice(at, end));
    copied = end;
  }
  return masked + text.slice(copied);
}
