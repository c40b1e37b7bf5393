/** Splits the message of a race's finding into a headline that fits a terminal, and the text that follows it. */

export interface SplitMessage {
  readonly headline: string;
  /** The end of the first sentence, if it does not fit the headline. */
  readonly overflow: string;
  /** The sentences after the first. */
  readonly notes: readonly string[];
}

/** Shortens `Shop.Orders.pay/1` to `Orders.pay/1`, for each of the named calls. */
export const withoutNamespaces = (text: string, calls: readonly string[]): string =>
  calls.reduce((short, name) => short.replace(name, () => name.replace(/^(?:[A-Z]\w*\.)+(?=[A-Z])/, '')), text);

/** The headline has at most `room` characters. Only the calls in `namedElsewhere` may lose their namespaces for that. */
export function splitMessage(message: string, room: number, namedElsewhere: readonly string[]): SplitMessage {
  const starts = [0, ...offsetsInProse(message, /(?<=\.) (?=[A-Z])/g)];
  const [first = '', ...notes] = starts.map((start, index) => message.slice(start, starts[index + 1]).trim());
  const sentence = first.length <= room ? first : withoutNamespaces(first, namedElsewhere);
  const end = endOfHeadline(sentence, room);
  return { headline: sentence.slice(0, end), overflow: sentence.slice(end).trim(), notes };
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
