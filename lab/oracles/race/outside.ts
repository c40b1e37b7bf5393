/**
 * Describes differences in external effects: mail, jobs and calls to external services (providers). Each effect is stored as a row of a
 * pseudo-table, such as `mail:sent`.
 */

import { countsOf } from '../../../core/text/collections';
import { effectKindOf, effectNoun } from '../../history/effects';
import { type Change, isValueChange } from './changes';
import type { Outcome, Row } from './outcome';
import { secretPlaceholder } from './secrets';

export const isOnlyMail = (changes: readonly Change[]): boolean =>
  changes.length > 0 && changes.every(({ table }) => effectKindOf(table) === 'mail');

/** Masks words that look like keys or codes, since mail and call arguments have no column names to identify secrets by. */
export const maskKeyLikeWords = (text: string): string =>
  text.replace(/[\w+/=-]{4,}/g, (word) => (word.length >= 20 || (/\d/.test(word) && !/^-?\d{1,5}$/.test(word)) ? secretPlaceholder : word));

/** Returns the label for a difference in mails, jobs or external calls, e.g. `mails, to`. */
export function subjectOf(change: Change): string {
  const noun = effectNoun(change.table, 2).replaceAll('`', '');
  return isValueChange(change) ? `${noun}, ${change.column}` : noun;
}

/** Counts the mails by subject and recipient. Returns the counts that differ, with labels such as `mails ("Welcome" to ann@example.com)`. */
export function mailCountsOf(
  table: string,
  { actual, expected, hide }: { actual: Outcome; expected: Outcome; hide(text: string): string },
): readonly (readonly [label: string, got: number, wanted: number])[] {
  const labelOf = ({ subject = '', to = '' }: Row) =>
    `mails (${maskKeyLikeWords(hide(subject).replace(/\d{4,}/g, secretPlaceholder))} to ${hide(to)})`;
  const countsIn = ({ tables }: Outcome) => countsOf((tables[table] ?? []).map(labelOf));
  const [got, wanted] = [countsIn(actual), countsIn(expected)];
  return [...new Set([...got.keys(), ...wanted.keys()])]
    .map((label) => [label, got.get(label) ?? 0, wanted.get(label) ?? 0] as const)
    .filter(([, mine, theirs]) => mine !== theirs);
}

/**
 * Describes a difference in mails, jobs or external calls, e.g. "two mails where any serial order sends one". `earlier` is their count
 * before the calls, and `numeral` spells out a count. Returns undefined for an ordinary table, or if a count fell below `earlier`.
 */
export function describeExternalEffectChange(
  change: Change,
  earlier: number,
  serial: string,
  numeral: (count: number) => string,
): string | undefined {
  const { table } = change;
  const kind = effectKindOf(table);
  if (!kind) return undefined;
  if (isValueChange(change)) return `the ${effectNoun(table, 2)} differ in \`${change.column}\` from those of ${serial}`;
  if (Math.min(change.got, change.wanted) < earlier) return undefined;
  const [got, wanted] = [change.got - earlier, change.wanted - earlier];
  const verb = { mail: 'sends', job: 'inserts', provider: 'makes' }[kind];
  return `${got === 0 ? 'no' : numeral(got)} ${effectNoun(table, got)} where ${serial} ${verb} ${numeral(wanted)}`;
}
