/**
 * Describes differences in external effects: mail, jobs and calls to external services (providers). Each effect is stored as a row of a
 * pseudo-table, such as `mail:sent`.
 */

import { multisetDifference } from '../../../core/text/collections';
import { effectKindOf, effectNoun } from '../../history/effects';
import { type Change, isValueChange } from './changes';
import type { Outcome } from './outcome';
import { secretPlaceholder } from './secrets';

export const isOnlyMail = (changes: readonly Change[]): boolean =>
  changes.length > 0 && changes.every(({ table }) => effectKindOf(table) === 'mail');

/** Masks words that look like keys or codes, since mail and call arguments have no column names to identify secrets by. */
export const maskKeyLikeWords = (text: string): string =>
  text.replace(/[\w+/=-]{4,}/g, (word) => (word.length >= 20 || (/\d/.test(word) && !/^-?\d{1,5}$/.test(word)) ? secretPlaceholder : word));

/** Returns the label for a difference in mails, jobs or external calls, e.g. `mails ("Welcome" to ann@example.com)`. */
export function subjectOf(
  change: Change,
  { actual, expected, hide }: { actual: Outcome; expected: Outcome; hide(text: string): string },
): string {
  const { table } = change;
  const noun = effectNoun(table, 2).replaceAll('`', '');
  if (isValueChange(change)) return `${noun}, ${change.column}`;
  const [got = [], wanted = []] = [actual.tables[table], expected.tables[table]];
  const [mail] =
    got.length > wanted.length ? multisetDifference(got, wanted, JSON.stringify) : multisetDifference(wanted, got, JSON.stringify);
  if (effectKindOf(table) !== 'mail' || !mail) return noun;
  return `${noun} (${maskKeyLikeWords(hide(mail.subject ?? '').replace(/\d{4,}/g, secretPlaceholder))} to ${hide(mail.to ?? '')})`;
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
