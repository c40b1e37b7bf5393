/** The second oracle needs no assertion: where node a answers a read twice alike, node b must answer so too. */
import { shortened } from '../../../core/text/words';
import type { Repeat, Trial } from '../../history/steps';
import type { Symptom } from './symptom';

const context = 4;

export function differentAnswers({ repeats, steps }: Trial): Symptom | undefined {
  for (const repeat of repeats) {
    // A struct that was cached differs from one that was loaded in ways that no visitor sees.
    const found = (repeat.isStale || steps[repeat.read]?.kind === 'request') && differenceIn(repeat);
    if (!found) continue;
    const text = `${steps[repeat.read]?.text} answers \`${found.a}\` on node a, and \`${found.b}\` on node b.`;
    return { oracle: 'repeated-read', text, after: repeat.after, repeated: { read: repeat.read, ...found } };
  }
  return undefined;
}

/** Each word has the separators that follow it. A token, a time or an id is one word. */
const wordsOf = (answer: string): readonly string[] => answer.split(/(?<=[\s"'<>,{}[\]])(?=[^\s"'<>,{}[\]])/);

/** A word in which node a differs from itself is no evidence. */
function differenceIn({ answers }: Repeat): { a: string; b: string } | undefined {
  const [first = [], other = [], second = []] = answers.map(wordsOf);
  if (first.length !== second.length) return undefined;
  const at = [...first, undefined].findIndex((word, index) => word === second[index] && word !== other[index]);
  if (at < 0) return undefined;
  const around = (words: readonly string[]) => {
    const part = words.slice(Math.max(0, at - 1), at + context).map((word) => shortened(word.replace(/\s+/g, ' '), 40));
    return `${at > 1 ? '…' : ''}${part.join('').trim()}${at + context < words.length ? '…' : ''}`;
  };
  return { a: around(first), b: around(other) };
}
