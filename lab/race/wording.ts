/** The message of a race failure, with the parts that reports lay out separately. */

export interface Wording {
  readonly message: string;
  /** The sentences of `message`. The first is its headline. */
  readonly sentences: readonly string[];
  /** The headline for a list: without its full stop, and without the words that most failures share. */
  readonly brief: string;
}

/** `headline` has no full stop. */
export const wordingOf = (headline: string, brief = headline): Wording => ({ message: `${headline}.`, sentences: [`${headline}.`], brief });

export function withSentences<Worded extends Wording>(worded: Worded, ...more: readonly string[]): Worded {
  const sentences = [...worded.sentences, ...more];
  return { ...worded, message: sentences.join(' '), sentences };
}
