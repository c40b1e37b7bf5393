/** Finds kinds by the words that people use for them, for the quick pick, the page and the terminal. */
import { kindQuestion } from './decide';
import type { KindId } from './ids';
import { kindWords } from './kind-words';
import type { Question } from './types';

export type KindChoice = NonNullable<Question['choices']>[number];

export const kindChoices: readonly KindChoice[] = kindQuestion.choices ?? [];

/** The fallback for a search without matches: the kind whose questions apply to any state. */
export const fallbackKind: KindChoice = {
  id: 'state',
  text: 'Answer the general questions',
  detail: 'Nothing matches. These apply to any shared state: what you run, and what a conflict costs.',
};

/** Returns the kinds that match the query, or the fallback kind if none does. */
export function offeredKinds(query: string): readonly KindChoice[] {
  const found = searchKinds(query);
  return found.length > 0 ? found : [fallbackKind];
}

/** Returns a hint with similar kinds, to append to an unknown-kind error. */
export function kindHint(query: string): string {
  const ids = wordsOf(query).length === 0 ? [] : searchKinds(query).map(({ id }) => `\`${id}\``);
  const matches = ids.length === 0 ? '' : ` These match: ${ids.slice(0, 3).join(', ')}.`;
  return `${matches} If no use case fits, \`${fallbackKind.id}\` asks the general questions.`;
}

/** The kinds that match a word of the query, the best match first; all kinds for an empty query. */
export function searchKinds(query: string): readonly KindChoice[] {
  const terms = wordsOf(query);
  if (terms.length === 0) return kindChoices;
  // Keep stop words if the query has nothing else: they may be the start of a longer word.
  const significantTerms = terms.every((term) => stopWordPattern.test(term)) ? terms : terms.filter((term) => !stopWordPattern.test(term));
  const isNamed = ({ id, text }: KindChoice) => [id, text].some((name) => wordsOf(name).join() === terms.join());
  return kindChoices
    .map((choice) => ({ choice, rank: relevance(choice, significantTerms) }))
    .filter(({ rank }) => rank > 0)
    .sort((one, other) => Number(isNamed(other.choice)) - Number(isNamed(one.choice)) || other.rank - one.rank)
    .map(({ choice }) => choice);
}

const stopWordPattern = /^(?:.|an|and|at|by|each|for|from|in|is|it|my|of|on|or|our|that|the|to|we|with)$/;

/** Sums each term's best match across the weighted fields. A prefix match scores below any whole-word match, except one in `detail`. */
function relevance({ id, text, detail, keywords = [] }: KindChoice, terms: readonly string[]): number {
  const [signs, subjects] = kindWords[id as KindId];
  const fields: readonly (readonly [weight: number, words: readonly string[]])[] = [
    [9, [id, ...wordsOf(signs)]],
    [7, wordsOf(`${id} ${text}`)],
    [6, keywords.map((keyword) => keyword.toLowerCase())],
    [4, wordsOf(`${keywords.join(' ')} ${subjects}`)],
    [1, wordsOf(detail)],
  ];
  const weigh = (term: string) => {
    const stem = stemOf(term);
    const match = (word: string) => (word === term ? 1 : stemOf(word) === stem ? 0.75 : word.startsWith(term) ? 0.3 : 0);
    return Math.max(...fields.map(([weight, words]) => weight * Math.max(0, ...words.map(match))));
  };
  return terms.reduce((sum, term) => sum + weigh(term), 0);
}

/** Reduces `cache`, `caches`, `cached` and `caching` to the same stem. */
function stemOf(word: string): string {
  return word
    .replace(/ies$/, 'y')
    .replace(/(?<=.[^s])s$/, '')
    .replace(/(?<=.{4})(?:ing|ed|e)$/, '');
}

function wordsOf(text: string): readonly string[] {
  return text.toLowerCase().match(/[\p{L}\p{N}]+/gu) ?? [];
}
