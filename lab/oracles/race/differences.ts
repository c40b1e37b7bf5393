/** Describes how an outcome differs from the expected one, one line per difference, with secrets masked. */

import { tryOrUndefined } from '../../../core/text/attempt';
import { multisetDifference } from '../../../core/text/collections';
import { countWithNoun } from '../../../core/text/words';
import { effectKindOf } from '../../history/effects';
import { type Change, isValueChange, referencedTable, type ValueChange } from './changes';
import { type Outcome, sides } from './outcome';
import { mailCountsOf, maskKeyLikeWords, subjectOf } from './outside';
import { isSecretColumn, mayBeSecret, secretPlaceholder } from './secrets';
import { differInTense, futureTime } from './tense';

export interface Comparison {
  readonly actual: Outcome;
  readonly expected: Outcome;
  readonly changes: readonly Change[];
  /** Masks the secrets in a value. */
  hide(text: string): string;
}

const maxValueLength = 80;
const contextChars = 20;
const maxLines = 20;

const tenseText = (time: string): string => (time === futureTime ? 'in the future' : 'in the past');

/** Returns the difference lines. `where` describes the expected outcome, e.g. "in a serial order". */
export function differenceLines(comparison: Comparison, where: string): readonly string[] {
  const { actual, expected, hide } = comparison;
  const line = (subject: string, got: string, wanted: string) => {
    const [mine, theirs] = differInTense(got, wanted) ? [got, wanted].map(tenseText) : differingParts(got, wanted);
    return `${subject}: ${mine}; ${where}: ${mine === theirs ? `another value (${secretPlaceholder})` : theirs}`;
  };
  const term = (subject: string, got: string, wanted: string) => (got === wanted ? [] : [line(subject, hide(got), hide(wanted))]);
  const changes = withoutReferenceChanges(comparison.changes);
  const rows = changes.slice(0, maxLines).flatMap((change) => {
    const kind = effectKindOf(change.table);
    if (kind === 'mail' && !isValueChange(change))
      return mailCountsOf(change.table, comparison).map(([label, got, wanted]) => line(label, `${got}`, `${wanted}`));
    if (kind && !(kind === 'job' && isValueChange(change))) {
      const shown = (value: string | number) => maskKeyLikeWords(hide(`${value}`));
      return [line(subjectOf(change), shown(change.got), shown(change.wanted))];
    }
    if (!isValueChange(change)) return [line(change.table, countWithNoun(change.got, 'row'), `${change.wanted}`)];
    const subject = kind ? subjectOf(change) : `${change.table}.${change.column}`;
    const target = referencedTable(change.got);
    const which = rowName(change, comparison);
    if (target && referencedTable(change.wanted)) return [`${subject}${which}: refers to another row of ${target} than ${where}`];
    return valueDifferencesOf(change, hide).map(([path, got, wanted]) => line(subject + path + which, got, wanted));
  });
  return [
    ...rows.slice(0, maxLines),
    ...(Math.max(changes.length, rows.length) > maxLines ? ['… and more differences in the rows'] : []),
    ...term('observe', observedText(actual), observedText(expected)),
    ...sides.flatMap((side) =>
      actual.resultTags[side] === expected.resultTags[side]
        ? []
        : term(`call ${side}`, elideStructFields(actual.answers[side]), elideStructFields(expected.answers[side])),
    ),
  ];
}

/**
 * Shortens a long result by replacing the fields of its first map or struct with `…`. Results are compared mainly by tag, such as `{:ok,
 * _}`.
 */
function elideStructFields(answer: string): string {
  const struct = answer.length > maxValueLength && /%[\w.]*\{/.exec(answer);
  if (!struct) return answer;
  const [before, rest] = [answer.slice(0, struct.index), answer.slice(struct.index)];
  let depth = 0;
  const marks = [...rest.replace(/"(?:[^"\\]|\\.)*"|[^{},]/g, '')];
  const hasMore = marks.some((mark) => {
    if (mark !== ',') depth += mark === '{' ? 1 : -1;
    return mark === ',' && depth <= 0;
  });
  return `${before}${struct[0]}…}${hasMore ? ', …' : ''}${closingBrackets(before)}`;
}

const closingBrackets = (opening: string): string =>
  [...opening.replace(/"(?:[^"\\]|\\.)*"|[^[\]{}]/g, '')].reduce(
    (open, bracket) => ('[{'.includes(bracket) ? (bracket === '[' ? ']' : '}') + open : open.slice(1)),
    '',
  );

/**
 * Drops differences between two row ids, unless there are no others. A new row's id is compared as a hash of the row's content, so a
 * differing id usually just repeats a difference in that content.
 */
export function withoutReferenceChanges(changes: readonly Change[]): readonly Change[] {
  const telling = changes.filter((change) => !(isValueChange(change) && referencedTable(change.got) && referencedTable(change.wanted)));
  return telling.length > 0 ? telling : changes;
}

export function observedText({ observed }: Outcome): string {
  return new Set(observed).size > 1 ? observed.map((text, node) => `${text} on node ${sides[node]}`).join(', ') : (observed[0] ?? '');
}

export function shownValue(table: string, column: string, value: string, hide: Comparison['hide']): string {
  const target = referencedTable(value);
  if (target) return `a row of ${target}`;
  return isSecretColumn(table, column) && mayBeSecret(value) ? secretPlaceholder : hide(value) || '""';
}

/** Returns e.g. ` (where name is tea)` if the table has other rows and some column identifies this one. */
function rowName({ table, row }: ValueChange, { actual, changes, hide }: Comparison): string {
  const others = (actual.tables[table] ?? []).filter((other) => other !== row);
  const isChanged = (column: string) => changes.some((change) => change.table === table && change.column === column);
  const columns = Object.entries(row).filter(
    ([column, value]) =>
      value.length <= 40 &&
      !/^<|^NULL$/.test(value) &&
      !isChanged(column) &&
      shownValue(table, column, value, hide) === value &&
      others.every((other) => other[column] !== value),
  );
  const [column, value] = columns.find(([name]) => /name|title|label|slug|number/.test(name)) ?? columns[0] ?? [];
  return others.length > 0 && column !== undefined ? ` (where ${column} is ${value})` : '';
}

type ValueDifference = readonly [path: string, got: string, wanted: string];

/** Returns the actual and expected values to show. For long JSON documents, returns only the members that differ. */
function valueDifferencesOf({ table, column, got, wanted }: ValueChange, hide: Comparison['hide']): readonly ValueDifference[] {
  const isLong = Math.max(got.length, wanted.length) > maxValueLength && !isSecretColumn(table, column);
  const parsed = (text: string): unknown => tryOrUndefined(() => JSON.parse(text));
  const parts = isLong ? jsonDifferences(parsed(got), parsed(wanted), '', hide) : [];
  return parts.length > 0 ? parts : [['', shownValue(table, column, got, hide), shownValue(table, column, wanted, hide)]];
}

const isObject = (value: unknown): value is Readonly<Record<string, unknown>> =>
  typeof value === 'object' && value !== null && !Array.isArray(value);

function jsonDifferences(got: unknown, wanted: unknown, path: string, hide: Comparison['hide']): readonly ValueDifference[] {
  const textOf = (value: unknown) => JSON.stringify(value) ?? 'absent';
  if (textOf(got) === textOf(wanted)) return [];
  if (isSecretColumn('', path.split('.').at(-1) ?? ''))
    return [[path, got === undefined ? 'absent' : secretPlaceholder, wanted === undefined ? 'absent' : secretPlaceholder]];
  if (isObject(got) && isObject(wanted))
    return Object.keys({ ...got, ...wanted }).flatMap((key) => jsonDifferences(got[key], wanted[key], `${path}.${hide(key)}`, hide));
  if (Array.isArray(got) && Array.isArray(wanted)) {
    const [extra, missing] = [multisetDifference(got, wanted, textOf), multisetDifference(wanted, got, textOf)];
    const items = (all: readonly unknown[], own: readonly unknown[]) =>
      countWithNoun(all.length, 'item') + (own.length > 0 ? `, with ${hide(own.map(textOf).join(', '))}` : '');
    if (extra.length + missing.length > 0) return [[path, items(got, extra), items(wanted, missing)]];
  }
  return path === '' ? [] : [[path, hide(textOf(got)), hide(textOf(wanted))]];
}

/** Trims the common prefix and suffix from two long texts, keeping a little context. */
export function differingParts(got: string, wanted: string): readonly [string, string] {
  const shortest = Math.min(got.length, wanted.length);
  let [head, tail] = [0, 0];
  if (Math.max(got.length, wanted.length) > maxValueLength) {
    while (head < shortest && got[head] === wanted[head]) head++;
    while (head + tail < shortest && got.at(-1 - tail) === wanted.at(-1 - tail)) tail++;
  }
  const part = (text: string) => {
    const from = Math.max(0, head - contextChars);
    const to = Math.min(text.length - Math.max(0, tail - contextChars), from + maxValueLength + contextChars);
    return `${from > 0 ? '…' : ''}${text.slice(from, to)}${to < text.length ? '…' : ''}`;
  };
  return [part(got), part(wanted)];
}
