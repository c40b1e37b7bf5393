/** Finds "Did you mean" corrections for mistyped names. */
import { distance } from 'fastest-levenshtein';

/**
 * Returns the closest known name within a small edit distance, or else one that has all hyphen-separated words of `word`. Undefined if
 * there is neither.
 */
export function nearest(word: string, known: Iterable<string>): string | undefined {
  const lower = word.toLowerCase();
  const parts = lower.split('-').filter((part) => part !== '');
  let best: { readonly name: string; readonly distance: number } | undefined;
  let containing: string | undefined;
  for (const name of known) {
    const away = distance(lower, name.toLowerCase());
    // In a tie, prefer a name of the same length: swapped letters count as two edits, but keep the length.
    const winsTie = away === best?.distance && name.length === word.length && best.name.length !== word.length;
    if (away <= Math.max(2, Math.floor(word.length / 4)) && (away < (best?.distance ?? word.length) || winsTie))
      best = { name, distance: away };
    const nameParts = name.toLowerCase().split('-');
    if (parts.length > 1 && parts.every((part) => nameParts.includes(part))) containing ??= name;
  }
  return best?.name ?? containing;
}

/** Returns " Did you mean …?" to append to an error message, or `''` if no name is close. */
export function didYouMean(word: string, known: Iterable<string>): string {
  const meant = nearest(word, known);
  return meant === undefined ? '' : ` Did you mean \`${meant}\`?`;
}
