/** Describes in words the most harmful difference between a run's state and those of the serial orders. */
import type { Answer } from '../../history/race';
import { type Change, type CountChange, isValueChange, referencedTable, type ValueChange } from './changes';
import { type Comparison, observedText, shownValue } from './differences';
import { harmWeights } from './harm';
import type { Outcome, Row, Tables } from './outcome';
import { describeExternalEffectChange } from './outside';
import { secretPlaceholder } from './secrets';
import { differInTense, futureTime, pastTime } from './tense';

export interface SerialComparisons {
  /** One comparison per serial order, closest first. Each lists its worst change first. */
  readonly comparisons: readonly [Comparison, ...Comparison[]];
  /** The outcomes of the setup alone (key `''`) and of each call alone. Undefined for a run that was not made. */
  readonly alone: Readonly<Record<'' | 'a' | 'b', Outcome | undefined>>;
  readonly keys: Readonly<Record<string, string>>;
  /** The `harmWeights` value of the worst row difference from the closest serial order, or 0 if no row differs. */
  readonly weight: number;
}

const maxValueLength = 30;

/** Returns e.g. "a call raises MatchError", or undefined if the call returned. */
export function describeException(answer: Answer | undefined): string | undefined {
  if (!answer || !('raised' in answer)) return undefined;
  return `a call ${answer.raised === 'exit' || answer.raised === 'throw' ? `${answer.raised}s` : `raises ${answer.raised}`}`;
}

/** Names the worst difference, and an `exception` that no serial order has. The exception comes first, unless a row or value is wrong. */
export function describeDamage(evidence: SerialComparisons, exception: string | undefined): { effect: string; briefEffect: string } {
  const describe = (contrast: Contrast): string => {
    const difference = describeWorstDifference(evidence, contrast);
    if (!exception) return difference;
    return evidence.weight < harmWeights.value ? `${exception}; ${difference}` : `${difference}; ${exception}`;
  };
  return { effect: describe((serial, verb) => `where ${serial} ${verb}`), briefEffect: describe(() => 'instead of') };
}

/** Returns the words between a wrong result and that of a serial order. */
type Contrast = (serial: string, verb: 'creates' | 'leaves') => string;

/** Returns the description, e.g. "two `orders` rows where any serial order creates one". */
function describeWorstDifference(evidence: SerialComparisons, contrast: Contrast): string {
  const [{ actual, expected, changes }] = evidence.comparisons;
  const [worst] = changes;
  const observesOther = observedText(actual) !== observedText(expected);
  if (!worst || (observesOther && evidence.weight < harmWeights.value)) return describeObservedChange(evidence, contrast);
  const isSame = (other: Change) => other.table === worst.table && other.column === worst.column && other.wanted === worst.wanted;
  const serial = evidence.comparisons.every((comparison) => comparison.changes.some(isSame)) ? 'any serial order' : 'a serial order';
  const outside = describeExternalEffectChange(worst, actual.before[worst.table]?.length ?? 0, serial, numeral);
  if (outside) return outside;
  return isValueChange(worst)
    ? describeValueChange(worst, evidence, serial, contrast)
    : describeCountChange(worst, actual.before, serial, contrast);
}

const numerals = ['none', 'one', 'two', 'three', 'four', 'five', 'six', 'seven', 'eight', 'nine'];
const numeral = (count: number): string => numerals[count] ?? `${count}`;
const rowCountText = (count: number, table: string): string =>
  `${count === 0 ? 'no' : numeral(count)} \`${table}\` row${count > 1 ? 's' : ''}`;
const isReadable = (text: string): boolean => text.length <= maxValueLength && !text.includes(secretPlaceholder) && !/[\n<`]/.test(text);

function describeCountChange({ table, got, wanted }: CountChange, before: Tables, serial: string, contrast: Contrast): string {
  const earlier = before[table]?.length ?? 0;
  if (Math.min(got, wanted) < earlier)
    return `${rowCountText(got, table)} ${got > 1 ? 'are' : 'is'} left ${contrast(serial, 'leaves')} ${numeral(wanted)}`;
  return `${rowCountText(got - earlier, table)} ${contrast(serial, 'creates')} ${numeral(wanted - earlier)}`;
}

/** Whether this is a lost update: each call alone changes the value, and the result equals that of just one of them. */
function isLostUpdate(got: string, [none, a, b]: readonly (string | undefined)[]): boolean {
  return none !== undefined && a !== none && b !== none && (got === a || got === b);
}

function describeValueChange(
  change: ValueChange,
  { comparisons: [{ actual, expected, hide }], alone, keys }: SerialComparisons,
  serial: string,
  contrast: Contrast,
): string {
  const { table, column, row } = change;
  const key = keys[table] ?? '';
  const valueIn = (tables: Tables | undefined, of: Row) => {
    const list = tables?.[table] ?? [];
    return (of[key] === undefined && list.length === 1 ? list[0] : list.find((other) => of[key] !== undefined && other[key] === of[key]))?.[
      column
    ];
  };
  const shown = (value: string) => shownValue(table, column, value, hide);
  const [got, wanted] = [shown(change.got), shown(change.wanted)];
  const areReadable = isReadable(got) && isReadable(wanted) && !referencedTable(change.got) && !referencedTable(change.wanted);
  const name = `\`${table}.${column}\``;
  const earlier = valueIn(actual.before, row);

  if (differInTense(change.got, change.wanted)) {
    const aheadIn = ({ tables }: Outcome) => (tables[table] ?? []).filter((other) => other[column] === futureTime).length;
    const [ahead, usuallyAhead] = [aheadIn(actual), aheadIn(expected)];
    if (ahead !== usuallyAhead)
      return `${rowCountText(ahead, table)} with \`${column}\` in the future ${contrast(serial, 'leaves')} ${numeral(usuallyAhead)}`;
  }

  // Exact times are not compared, so say how many rows have none: that is how many tokens are not revoked.
  const unsetIn = ({ tables }: Outcome) => (tables[table] ?? []).filter((other) => other[column] === 'NULL').length;
  const [unset, usuallyUnset] = [unsetIn(actual), unsetIn(expected)];
  if (
    [change.got, change.wanted].some((value) => value === pastTime || value === futureTime) &&
    unset !== usuallyUnset &&
    Math.max(unset, usuallyUnset) > 1
  )
    return `${rowCountText(unset, table)} without \`${column}\` ${contrast(serial, 'leaves')} ${numeral(usuallyUnset)}`;

  const givenIt = ({ tables, before }: Outcome) =>
    (tables[table] ?? []).filter((other) => other[column] === change.got && valueIn(before, other) !== change.got).length;
  const [holders, usual] = [givenIt(actual), givenIt(expected)];
  if (holders > 1 && holders > usual && usual > 0 && change.got !== 'NULL')
    return `${rowCountText(holders, table)} get ${areReadable ? `\`${column}\` ${got}` : `the same \`${column}\``} where ${serial} gives it to ${numeral(usual)}`;
  if (isLostUpdate(change.got, [earlier, valueIn(alone.a?.tables, row), valueIn(alone.b?.tables, row)]))
    return `one of two updates of ${name} is lost${areReadable ? ` (${got} instead of ${wanted})` : ''}`;
  if (!areReadable) return `${name} has another value than in ${serial}`;
  const from = earlier === undefined || earlier === change.got ? undefined : shown(earlier);
  return `${name} ${from !== undefined && isReadable(from) ? `goes from ${from} to` : 'is'} ${got} ${contrast(serial, 'leaves')} ${wanted}`;
}

function describeObservedChange({ comparisons, alone }: SerialComparisons, contrast: Contrast): string {
  const [{ actual, expected, hide }] = comparisons;
  const [got, wanted] = [hide(observedText(actual)), hide(observedText(expected))];
  const areReadable = isReadable(got) && isReadable(wanted);
  const singly = [alone[''], alone.a, alone.b].map((outcome) => outcome && observedText(outcome));
  if (isLostUpdate(observedText(actual), singly))
    return `one of two updates is lost${areReadable ? ` (\`observe\` returns ${got} instead of ${wanted})` : ''}`;
  if (!areReadable) return 'no serial order leaves what `observe` returns';
  const isAny = comparisons.every((other) => observedText(other.expected) === observedText(expected));
  return `\`observe\` returns ${got} ${contrast(isAny ? 'any serial order' : 'a serial order', 'leaves')} ${wanted}`;
}
