/** The oracle that needs no assertions: if node a returns the same result for a read twice, node b must return it too. */
import { truncateLine } from '../../../core/text/words';
import type { RepeatedRead, Trial } from '../../history/steps';
import type { Symptom } from './symptom';

const contextWords = 4;

export function differentAnswers({ repeats, steps }: Trial): Symptom | undefined {
  for (const repeat of repeats) {
    // For an HTTP request, any difference counts. For a function call, node b must still return its result from before the write, because a
    // cached struct may differ harmlessly from a freshly loaded one.
    const found = (repeat.isStale || steps[repeat.read]?.kind === 'request') && differenceIn(repeat);
    if (!found) continue;
    const text = `${steps[repeat.read]?.text} answers \`${found.a}\` on node a, and \`${found.b}\` on node b.`;
    return { oracle: 'repeated-read', text, after: repeat.after, repeated: { read: repeat.read, ...found } };
  }
  return undefined;
}

/** Splits a result into words, each with its trailing separators. A token, a time or an id is one word. */
const wordsOf = (answer: string): readonly string[] => answer.split(/(?<=[\s"'<>,{}[\]])(?=[^\s"'<>,{}[\]])/);

/** Returns excerpts around the first word where b differs from a. Words that vary between a's two results are ignored. */
function differenceIn({ answers }: RepeatedRead): { a: string; b: string } | undefined {
  const [first = [], other = [], second = []] = answers.map(wordsOf);
  if (first.length !== second.length) return undefined;
  const at = [...first, undefined].findIndex((word, index) => word === second[index] && word !== other[index]);
  if (at < 0) return undefined;
  const around = (words: readonly string[]) => {
    const part = words.slice(Math.max(0, at - 1), at + contextWords).map((word) => truncateLine(word.replace(/\s+/g, ' '), 40));
    return `${at > 1 ? '…' : ''}${part.join('').trim()}${at + contextWords < words.length ? '…' : ''}`;
  };
  return { a: around(first), b: around(other) };
}
