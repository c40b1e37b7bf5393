/** The oracle that needs no assertions: if node a returns the same result for a read twice, node b must return it too. */
import { diffArrays } from 'diff';
import { truncateLine } from '../../../core/text/words';
import type { RepeatedRead, Trial } from '../../history/steps';
import type { Failed, Symptom } from './symptom';

const shownWords = 4;
const contextWords = 2;
const maxEditLength = 500;

/** Ignores the differences at the `noise` positions, which `noiseIn` found in another trial. */
export function differentAnswers({ repeats, steps }: Trial, noise: readonly string[] = []): Symptom | undefined {
  for (const repeat of repeats) {
    // For an HTTP request, any difference counts. For a function call, node b must still return its result from before the write, because a
    // cached struct may differ harmlessly from a freshly loaded one.
    if (!repeat.isStale && steps[repeat.read]?.kind !== 'request') continue;
    const found = differencesIn(repeat).find(({ position }) => position === undefined || !noise.includes(position));
    if (!found) continue;
    const { a, b } = found;
    const text = `${steps[repeat.read]?.text} answers \`${a}\` on node a, and \`${b}\` on node b.`;
    return { oracle: 'repeated-read', text, after: repeat.after, repeated: { read: repeat.read, a, b } };
  }
  return undefined;
}

/**
 * Whether `trial` left out the comparison that showed an earlier failure, because its test ended before that or the read now fails on both
 * nodes. Its silence then means nothing.
 */
export function skipsComparison(trial: Trial, { trial: failed, symptom: { after, repeated } }: Failed): boolean {
  if (!repeated) return false;
  const [now, before] = [trial, failed].map(({ repeats }) => repeats.find((each) => each.read === repeated.read && each.after === after));
  return now === undefined || Boolean(now.hasFailed && !before?.hasFailed);
}

/**
 * Returns the positions at which the nodes show different values. In a trial that shares all stores, these are values that each run or node
 * makes up, such as a random nickname.
 */
export const noiseIn = ({ repeats }: Trial): readonly string[] => [
  ...new Set(repeats.flatMap(differencesIn).flatMap(({ position }) => position ?? [])),
];

interface Difference {
  /** Excerpts of the two results. */
  readonly a: string;
  readonly b: string;
  /** Identifies a replaced value across trials, by the words around it. Undefined if one node has nothing there. */
  readonly position: string | undefined;
}

/** The indexes of adjacent words that differ, in each of two lists, and where they start. */
interface Hunk {
  readonly at: readonly [number, number];
  readonly removed: number[];
  readonly added: number[];
}

/** Splits a result into words, each with its trailing separators. A token, a time or an id is one word. */
const wordsOf = (answer: string): readonly string[] => answer.split(/(?<=[\s"'<>,{}[\]])(?=[^\s"'<>,{}[\]])/);

const bare = (word: string): string => word.replace(/[\s"'<>,{}[\]]+$/, '');
const indexes = (from: number, length: number): number[] => Array.from({ length }, (_, index) => from + index);

function hunksOf(one: readonly string[], other: readonly string[]): readonly Hunk[] {
  const changes = diffArrays(one.map(bare), other.map(bare), { maxEditLength });
  if (!changes) return [{ at: [0, 0], removed: indexes(0, one.length), added: indexes(0, other.length) }];
  const hunks: Hunk[] = [];
  let [left, right, isOpen] = [0, 0, false];
  for (const { added, removed, count } of changes) {
    if ((added || removed) && !isOpen) hunks.push({ at: [left, right], removed: [], added: [] });
    isOpen = added || removed;
    if (removed) hunks.at(-1)?.removed.push(...indexes(left, count));
    if (added) hunks.at(-1)?.added.push(...indexes(right, count));
    if (!added) left += count;
    if (!removed) right += count;
  }
  return hunks;
}

/** Returns where b differs from a. Words that vary between a's two results are ignored. */
function differencesIn({ answers, read }: RepeatedRead): readonly Difference[] {
  const [first = [], other = [], second = []] = answers.map(wordsOf);
  const changed = hunksOf(first, second);
  const varying = new Set(changed.flatMap(({ removed }) => removed));
  const growing = new Set(changed.flatMap(({ at, removed }) => (removed.length === 0 ? at[0] : [])));
  const hunks = hunksOf(first, other);
  const replaced = new Set(hunks.flatMap(({ removed, added }) => (added.length > 0 ? removed : [])));
  const stable = indexes(0, first.length).filter((index) => !varying.has(index) && !replaced.has(index));
  return hunks.flatMap(({ at: [left, right], removed, added }) => {
    const offset = removed.length === 0 && !growing.has(left) ? 0 : removed.findIndex((index) => !varying.has(index));
    if (offset < 0) return [];
    const before = stable.filter((index) => index < left);
    const around = [...before.slice(-contextWords), ...stable.slice(before.length, before.length + contextWords)];
    const position =
      removed.length > 0 && added.length > 0 ? [read, ...around.map((index) => bare(first[index] ?? ''))].join(' ') : undefined;
    return { a: excerptOf(first, left + offset), b: excerptOf(other, right + Math.min(offset, added.length)), position };
  });
}

function excerptOf(words: readonly string[], at: number): string {
  const part = words.slice(Math.max(0, at - 1), at + shownWords).map((word) => truncateLine(word.replace(/\s+/g, ' '), 40));
  return `${at > 1 ? '…' : ''}${part.join('').trim()}${at + shownWords < words.length ? '…' : ''}`;
}
