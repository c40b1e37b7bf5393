/** Helpers for building English messages. */

/** Formats a count with its noun: `1 finding`, `3 findings`. */
export function countWithNoun(count: number, noun: string): string {
  return `${count} ${noun}${count === 1 ? '' : 's'}`;
}

/** Joins items as `a, b and c`. */
export function joinWithAnd(items: readonly (string | number)[]): string {
  return items.length < 2 ? items.join('') : `${items.slice(0, -1).join(', ')} and ${items.at(-1)}`;
}

export function capitalize(text: string): string {
  return text.charAt(0).toUpperCase() + text.slice(1);
}

/** Lowercases the first letter, so that the text can continue a sentence. */
export function lowercaseFirst(text: string): string {
  return text.charAt(0).toLowerCase() + text.slice(1);
}

/** Formats milliseconds as seconds: `1.5 s`. */
export function formatSeconds(ms: number): string {
  return `${(ms / 1000).toFixed(1)} s`;
}

/** Collapses whitespace, and truncates to `most` characters with an ellipsis. */
export function truncateLine(text: string, most: number): string {
  const line = text.replace(/\s+/g, ' ');
  return line.length > most ? `${line.slice(0, most - 1)}…` : line;
}

/** Splits the text at the first separator outside backticks. */
export function splitProse(text: string, separator: string): readonly [string, string?] {
  const at = text.replace(/`[^`]*`/g, (code) => '`'.repeat(code.length)).indexOf(separator);
  return at < 0 ? [text] : [text.slice(0, at), text.slice(at + separator.length)];
}
