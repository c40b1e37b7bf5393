/** Fits the first sentence of a race's finding into the headline of a terminal. */

/** Shortens `Shop.Orders.pay/1` to `Orders.pay/1`, for each of the named calls. */
export const withoutNamespaces = (text: string, calls: readonly string[]): string =>
  calls.reduce((short, name) => short.replace(name, () => name.replace(/^(?:[A-Z]\w*\.)+(?=[A-Z])/, '')), text);

/**
 * Breaks a sentence into a headline of at most `room` characters, and the rest. Only the calls in `namedElsewhere` may lose their
 * namespaces for that.
 */
export function fitHeadline(first: string, room: number, namedElsewhere: readonly string[]): { headline: string; overflow: string } {
  const sentence = first.length <= room ? first : withoutNamespaces(first, namedElsewhere);
  const end = endOfHeadline(sentence, room);
  return { headline: sentence.slice(0, end), overflow: sentence.slice(end).trim() };
}

/** Returns the end of the last clause that fits, or else of the last word. */
function endOfHeadline(sentence: string, room: number): number {
  if (sentence.length <= room) return sentence.length;
  const lastFitting = (gap: RegExp): number | undefined =>
    offsetsInProse(sentence, gap)
      .filter((offset) => offset <= room)
      .at(-1);
  return lastFitting(/(?<=[:;,]) /g) ?? lastFitting(/ /g) ?? room;
}

/** Returns where the pattern matches outside of code spans, strings and parentheses. */
function offsetsInProse(text: string, pattern: RegExp): readonly number[] {
  const prose = text.replace(/`[^`]*`|"[^"]*"|\([^()]*\)/g, (quoted) => '_'.repeat(quoted.length));
  return [...prose.matchAll(pattern)].map(({ index }) => index);
}
