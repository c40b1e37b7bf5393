/** Normalizes a run's outcome for comparison, masking ids, exact times and other values that differ between runs of one order. */

import { checksum } from '../../../core/text/checksum';
import { getOrCreate } from '../../../core/text/collections';
import { idRange } from '../../history/ids';
import type { Answer, History, Rows, Run, Side, Term } from '../../history/race';
import { classOf, type ResultClass } from '../../history/result';
import { futureTime, imminentTime, parseTimestamp, pastTime, tenseOf } from './tense';

export type Row = Readonly<Record<string, string>>;
export type Tables = Readonly<Record<string, readonly Row[]>>;

export interface Outcome {
  readonly answers: Readonly<Record<Side, string>>;
  /** Each call's result reduced to its tag, e.g. `{:ok, _}`. A result without a tag, such as a number or a list, is kept whole. */
  readonly resultTags: Readonly<Record<Side, string>>;
  readonly classes: Readonly<Record<Side, ResultClass | undefined>>;
  /** The result of `observe` on each node. */
  readonly observed: readonly string[];
  readonly tables: Tables;
  /** The rows after the setup. */
  readonly before: Tables;
  /** A comparison key for the final state: the sorted rows and the distinct `observed` values. */
  readonly state: string;
}

export interface OutcomeNormalizer {
  of(run: Run): Outcome;
  /** The paths whose values differ between two runs of the same order, such as `users.hashed_password`. They are not compared. */
  readonly masked: readonly string[];
  /** Whether runs of the same order agree once the `masked` paths are ignored. */
  readonly isStable: boolean;
}

export const sides: readonly Side[] = ['a', 'b'];

const normalizerCache = new WeakMap<History, OutcomeNormalizer>();

export function outcomeNormalizerOf(history: History): OutcomeNormalizer {
  return getOrCreate(normalizerCache, history, () => createOutcomeNormalizer(history));
}

function createOutcomeNormalizer(history: History): OutcomeNormalizer {
  const repeats = history.runs.flatMap((run, index) => {
    const earlier = history.runs.slice(0, index).filter(({ nodes, order }) => nodes === run.nodes && order === run.order);
    return earlier.map((first) => [first, run] as const);
  });
  // A time that is about to pass may be past in one run and future in the next, so the times at its path all compare as equal.
  const unsettled = new Set(history.runs.flatMap((run) => imminentPathsOf(history, run)));
  const settle: LeafMapper = (path, text) => text.replace(aheadPattern, unsettled.has(path) ? pastTime : futureTime);
  // Mask a value as nondeterministic if it differs between two runs with identical steps. If the steps differ too, the cause may be the bug
  // under test, which must not be masked.
  const masked = new Set(
    repeats.filter(([x, y]) => stepSignature(x) === stepSignature(y)).flatMap(([x, y]) => differingPaths(history, x, y, settle)),
  );
  const cache = new WeakMap<Run, Outcome>();
  const of = (run: Run): Outcome =>
    getOrCreate(cache, run, () => outcomeOf(history, run, (path, text) => (masked.has(path) ? '<varies>' : settle(path, text)), true));
  return {
    of,
    masked: [...masked].sort(),
    isStable: repeats.every(([x, y]) => of(x).state === of(y).state && haveSameResultTags(of(x), of(y))),
  };
}

export const haveSameResultTags = (x: Outcome, y: Outcome): boolean => sides.every((side) => x.resultTags[side] === y.resultTags[side]);

const stepSignature = (run: Run): string => run.steps.map(({ side, label }) => `${side} ${label}`).join('\n');

/** Returns the run's numbers, strings and times by path, with ids and times masked. */
function leavesOf(history: History, run: Run): ReadonlyMap<string, readonly string[]> {
  const leaves = new Map<string, string[]>();
  const collect: LeafMapper = (path, text) => {
    if (!leaves.get(path)?.push(text)) leaves.set(path, [text]);
    return text;
  };
  outcomeOf(history, run, collect, false);
  return leaves;
}

function differingPaths(history: History, x: Run, y: Run, leaf: LeafMapper): readonly string[] {
  const second = leavesOf(history, y);
  return [...leavesOf(history, x)].flatMap(([path, values]) => {
    const others = second.get(path) ?? [];
    const textOf = (all: readonly string[]) =>
      all
        .map((text) => leaf(path, text))
        .sort()
        .join('\0');
    return values.length === others.length && textOf(values) !== textOf(others) ? [path] : [];
  });
}

const aheadPattern = new RegExp(`${futureTime}|${imminentTime}`, 'g');
/** A run is part of many histories, since each added run makes a new one. */
const imminentPathsCache = new WeakMap<Run, readonly string[]>();

function imminentPathsOf(history: History, run: Run): readonly string[] {
  return getOrCreate(imminentPathsCache, run, () =>
    [...leavesOf(history, run)].flatMap(([path, values]) => (values.some((text) => text.includes(imminentTime)) ? [path] : [])),
  );
}

/** Called for each number, string and time with its path, and returns the replacement text. Not called for atoms. */
type LeafMapper = (path: string, text: string) => string;

function outcomeOf(history: History, run: Run, leaf: LeafMapper, namesRows: boolean): Outcome {
  const [before, rows] = [withoutIgnored(run.before, history), withoutIgnored(run.rows, history)];
  const ids = new Map<string, string>();
  const mask = createMask(history, ids, run);
  const scalar: LeafMapper = (path, text) => leaf(path, mask(text));
  const rowOf = (table: string, row: Rows[string][number]): Row =>
    Object.fromEntries(
      Object.entries(row).map(([column, value]) => [column, value === null ? 'NULL' : scalar(`${table}.${column}`, value)]),
    );

  // Generated ids vary between runs, so replace each with a hash of its row's content. Rows from the setup are hashed as they were before
  // the calls. Hash twice, so that a row's hash also includes the hashes of the rows that it references.
  for (const all of namesRows ? [before, rows] : []) {
    const unnamed = Object.entries(all).flatMap(([table, list]) =>
      list.flatMap((row) => {
        const id = row[history.keys[table] ?? ''];
        return id && isId(id) && !ids.has(id) ? [{ table, row, id }] : [];
      }),
    );
    for (let round = 0; round < 2; round++) {
      const names = unnamed.map(({ table, row, id }) => [id, `<${table} ${digest(rowOf(table, row))}>`] as const);
      for (const [id, name] of names) ids.set(id, name);
    }
  }

  const tablesOf = (all: Rows): Tables =>
    Object.fromEntries(Object.entries(all).map(([table, list]) => [table, list.map((row) => rowOf(table, row))]));
  const tables = tablesOf(rows);
  const observed = run.observed.map((answer) => answerText(answer, 'observe', scalar));
  const bySide = (text: (answer: Answer | undefined, path: string, scalar: LeafMapper) => string) => ({
    a: text(run.answers.a, 'a', scalar),
    b: text(run.answers.b, 'b', scalar),
  });
  // Normalize the rows from before the calls lazily, since most comparisons do not use them.
  let earlier: Tables | undefined;
  return {
    answers: bySide(answerText),
    resultTags: bySide(resultTagOf),
    classes: { a: classOf(run.answers.a), b: classOf(run.answers.b) },
    observed,
    tables,
    state: stateOf(tables, observed),
    get before() {
      earlier ??= tablesOf(before);
      return earlier;
    },
  };
}

export function stateOf(tables: Tables, observed: readonly string[]): string {
  const lines = Object.entries(tables).flatMap(([table, list]) => list.map((row) => table + rowText(row)));
  return JSON.stringify([lines.sort(), [...new Set(observed)].sort()]);
}

/** Serializes a row independently of its column order. */
export const rowText = (row: object): string => JSON.stringify(Object.entries(row).sort((x, y) => (x[0] < y[0] ? -1 : 1)));

const digest = (row: Row): string => checksum(rowText(row));

export function withoutIgnored(rows: Rows, { ignore }: History): Rows {
  if (ignore.length === 0) return rows;
  const kept = Object.entries(rows).filter(([table]) => !ignore.includes(table));
  const columnsOf = (table: string, row: object) => Object.entries(row).filter(([column]) => !ignore.includes(`${table}.${column}`));
  return Object.fromEntries(kept.map(([table, list]) => [table, list.map((row) => Object.fromEntries(columnsOf(table, row)))]));
}

const uuid = /[0-9a-f]{8}(?:-[0-9a-f]{4}){3}-[0-9a-f]{12}/;
const timestampPattern = /\d{4}-\d\d-\d\d[T ]\d\d:\d\d:\d\d(?:\.\d{1,9})?(?:Z|[+-]\d\d(?::\d\d)?)?/;
const varyingValuePattern = new RegExp(`${uuid.source}|${timestampPattern.source}|#(?:PID|Reference)<[\\d.]{1,60}>|\\b\\d{9,19}\\b`, 'g');

const isSequenceId = (text: string): boolean => Number(text) >= idRange.first && Number(text) < idRange.end;
export const isId = (text: string): boolean => isSequenceId(text) || (text.length === 36 && uuid.test(text));
const sequenceOf = (text: string): number => Math.floor(Number(text) / idRange.size);
const dayMs = 86_400_000;

/** Returns a function that replaces the ids, times, pids and node names in a text with placeholders. */
function createMask({ startedAt, nodeNames, keys }: History, ids: ReadonlyMap<string, string>, run: Run) {
  const sequences = new Set(
    [run.before, run.rows]
      .flatMap((rows) => Object.entries(rows).flatMap(([table, list]) => list.map((row) => row[keys[table] ?? ''] ?? '')))
      .filter(isSequenceId)
      .map(sequenceOf),
  );
  const maskNumber = (digits: string): string => {
    const ms = [1000, 1, 1e-3, 1e-6]
      .map((toMs) => Number(digits) * toMs)
      .find((at) => at > startedAt - dayMs && at < startedAt + 400 * dayMs);
    return ms === undefined ? digits : tenseOf(ms, run);
  };
  const replace = (match: string): string => {
    if (match.startsWith('#')) return '<pid>';
    if (!/^\d+$/.test(match)) return ids.get(match) ?? (uuid.test(match) ? '<id>' : tenseOf(parseTimestamp(match), run));
    return ids.get(match) ?? (sequences.has(sequenceOf(match)) ? '<id>' : maskNumber(match));
  };
  return (text: string): string =>
    nodeNames.reduce((rest, name) => rest.replaceAll(name, '<node>'), text).replace(varyingValuePattern, replace);
}

function answerText(answer: Answer | undefined, path: string, scalar: LeafMapper): string {
  if (answer === undefined) return '';
  if ('value' in answer) return termText(answer.value, path, scalar);
  return 'raised' in answer ? `** (${answer.raised})` : 'no answer';
}

function termText(term: Term, path: string, scalar: LeafMapper): string {
  if (typeof term === 'number') return scalar(path, String(term));
  if (typeof term === 'string') return JSON.stringify(scalar(path, term));
  if (isList(term)) return `[${term.map((item) => termText(item, path, scalar)).join(', ')}]`;
  if ('atom' in term) return term.atom;
  if ('text' in term) return scalar(path, term.text);
  if ('opaque' in term) return term.iso === undefined ? `<${term.opaque}>` : scalar(path, term.iso);
  if ('tuple' in term) return `{${term.tuple.map((item, index) => termText(item, `${path}[${index}]`, scalar)).join(', ')}}`;
  if ('set' in term)
    return `MapSet.new([${term.set
      .map((item) => termText(item, path, scalar))
      .sort()
      .join(', ')}])`;
  const entries = term.map.map(([key, value]) => {
    const field = fieldOf(key);
    const name = termText(key, `${path}.${field === undefined ? '<key>' : `<${field}>`}`, scalar);
    return `${/^:\w+[?!]?$/.test(name) ? `${name.slice(1)}:` : `${name} =>`} ${termText(value, `${path}.${field ?? '*'}`, scalar)}`;
  });
  return `%${term.struct ?? ''}{${entries.sort().join(', ')}}`;
}

/** Returns the key's name if it looks like a field (an atom or a snake_case string), rather than data such as a token. */
function fieldOf(key: Term): string | undefined {
  return typeof key === 'string' ? /^[a-z_]+$/.exec(key)?.[0] : atomOf(key)?.replace(/^:/, '');
}

const isList = (term: Term): term is readonly Term[] => Array.isArray(term);
const atomOf = (term: Term | undefined): string | undefined => (typeof term === 'object' && 'atom' in term ? term.atom : undefined);

function resultTagOf(answer: Answer | undefined, path: string, scalar: LeafMapper): string {
  if (answer === undefined || !('value' in answer)) return answerText(answer, path, scalar);
  return tagOf(answer.value) ?? termText(answer.value, path, scalar);
}

/** Returns a result's tag, e.g. `{:error, _}`. A tag nested in a transaction's `{:ok, _}` or `{:atomic, _}` is kept. */
export function tagOf(term: Term | undefined): string | undefined {
  if (typeof term !== 'object' || isList(term)) return undefined;
  if ('map' in term) return '%{}';
  if (!('tuple' in term)) return atomOf(term);
  const tag = atomOf(term.tuple[0]);
  return tag && `{${tag}, ${((tag === ':ok' || tag === ':atomic') && tagOf(term.tuple[1])) || '_'}}`;
}
