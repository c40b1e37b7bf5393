/** Derives a call's return value and state changes from the serial runs of a race. */
import type { History, Run, Side, Term } from '../history/race';
import type { ResultClass } from '../history/result';
import { type Outcome, outcomeNormalizerOf } from '../oracles/race/outcome';
import { createSecretMasker } from '../oracles/race/secrets';

/** The return value and state changes of the last call in a serial run. */
export interface Effect {
  readonly answer: string;
  readonly class: ResultClass | undefined;
  /** The answer without its details, such as `{:ok, _}`. */
  readonly shape: string;
  /** The subset of `columns` that the call changed, as `table.column`. Excludes `updated_at`. */
  readonly written: readonly string[];
  readonly columns: readonly string[];
  readonly changesObserved: boolean;
  /**
   * For each field or element of the value of `observe`, such as `.balance` or `[1]`, whether the call changed it. Covers only parts that
   * exist before and after the call and do not vary between runs or nodes.
   */
  readonly parts: ReadonlyMap<string, boolean>;
  /** Whether the race compares any rows or observed value. */
  readonly hasState: boolean;
  /** Whether the call changes any state. If the race compares no state, this is inferred from its write and message steps. */
  readonly acts: boolean;
}

export function effectOf(history: History, side: Side, isSecond: boolean): Effect | undefined {
  const other = side === 'a' ? 'b' : 'a';
  const runsOf = (wanted: string) => history.runs.filter(({ order }) => order === wanted);
  // If both sides are the same call, only the orders `a` and `ab` are run. Side b of `ab` then shows what the call does when it runs
  // second.
  if (isSecond && side === 'a' && runsOf('b').length === 0) return effectOf(history, 'b', true);
  const first = isSecond ? other : '';
  const [bases, runs] = [runsOf(first), runsOf(first + side)];
  const [base, run] = [bases[0], runs[0]];
  if (!base || !run) return undefined;
  const { of } = outcomeNormalizerOf(history);
  const [from, to] = [of(base), of(run)];
  const [former, present] = [valuesByColumn(from), valuesByColumn(to)];
  const columns = [...new Set([...former.keys(), ...present.keys()])];
  const written = columns.filter((column) => !column.endsWith('.updated_at') && former.get(column) !== present.get(column));
  const changesObserved = from.observed.join('\n') !== to.observed.join('\n');
  const mayWrite = run.steps.some((step) => step.side === side && (step.effect === 'write' || step.effect === 'message'));
  const hasState = columns.length + to.observed.length > 0;
  const acts = hasState ? changesObserved || written.length > 0 : mayWrite;
  const hide = createSecretMasker(history.runs);
  const parts = new Map(changedParts(bases, runs).map(([path, isChanged]) => [hide(path), isChanged]));
  return {
    answer: hide(to.answers[side]),
    class: to.classes[side],
    shape: to.resultTags[side],
    written,
    columns,
    changesObserved,
    parts,
    hasState,
    acts,
  };
}

/** The values of each `table.column`, as one text. */
function valuesByColumn({ tables }: Outcome): ReadonlyMap<string, string> {
  return new Map(
    Object.entries(tables).flatMap(([table, rows]) =>
      Object.keys(rows[0] ?? {}).map((column) => [`${table}.${column}`, JSON.stringify(rows.map((row) => row[column]).sort())] as const),
    ),
  );
}

function changedParts(bases: readonly Run[], runs: readonly Run[]): readonly (readonly [string, boolean])[] {
  const former = stableParts(bases);
  return [...stableParts(runs)].flatMap(([path, value]) => (former.has(path) ? [[path, former.get(path) !== value] as const] : []));
}

/** Returns the parts of the observed value that are equal on every node and in every run, to exclude varying values such as timestamps. */
function stableParts(runs: readonly Run[]): ReadonlyMap<string, string> {
  const [first = [], ...others] = runs.flatMap(({ observed }) =>
    observed.map((answer) => new Map('value' in answer ? partsOf(answer.value, '') : [])),
  );
  return new Map([...first].filter(([path, value]) => others.every((parts) => parts.get(path) === value)));
}

/** Leaves out exact times, so that a part that holds one is not taken to vary. */
const textOf = (term: Term): string => JSON.stringify(term, (key, value) => (key === 'iso' ? undefined : value));

function partsOf(term: Term, path: string): readonly (readonly [path: string, value: string])[] {
  return childrenOf(term).flatMap(([key, child]) => [[path + key, textOf(child)] as const, ...partsOf(child, path + key)]);
}

function childrenOf(term: Term): readonly (readonly [string, Term])[] {
  if (typeof term !== 'object') return [];
  if ('tuple' in term) return term.tuple.map((item, index) => [`[${index}]`, item]);
  // The key includes the length, so that elements of lists with different lengths are never compared.
  if ('length' in term) return term.map((item, index) => [`[${index + 1} of ${term.length}]`, item]);
  const nameOf = (key: Term) => (typeof key === 'object' && 'atom' in key ? key.atom.replace(':', '.') : `[${textOf(key)}]`);
  return 'map' in term ? term.map.map(([key, value]) => [nameOf(key), value]) : [];
}
