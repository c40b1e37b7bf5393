/**
 * Pairs two different edits of one row, such as new hours and a new rate. Each may pass against itself, while together they leave a total
 * that its parts contradict. The parts may also be one column of several rows, such as shares.
 */
import { checksum } from '../../../../core/text/checksum';
import type { PairCandidate, RowsLoader } from './candidate';
import { draftsInBothDirections, draftsOf, isBookkeeping, isStateColumn, operationOfSamples } from './rivals';
import { groupedBy, overlaps, type Sample } from './samples';
import { rowIdPattern } from './substitution';

/** Calls of one operation that set the same columns. */
type Edit = readonly [Sample, ...Sample[]];

const maxEditsPerTable = 40;
const maxVariants = 3;

/** `samples` are calls that succeeded. `numbers` are the numeric columns, such as `jobs.fee`. */
export function editCandidates(samples: readonly Sample[], numbers: ReadonlySet<string>, rowsOf: RowsLoader): readonly PairCandidate[] {
  const edits = groupedBy(
    samples.filter((sample) => sample.sets.size > 0 && !isBookkeeping(sample)),
    nameOf,
  );
  const candidateOf = (x: Edit, y: Edit, key: string): readonly PairCandidate[] => {
    const columns = [...new Set([...x[0].sets, ...y[0].sets])];
    // Rivals cover changes of state, and a call's race with itself covers a single number.
    if (columns.length === 1 && columns.every((column) => isStateColumn(column) || numbers.has(column))) return [];
    const drafts = () => draftsOf(operationOfSamples(x, false, rowsOf), operationOfSamples(y, false, rowsOf), rowsOf);
    return [{ key: `edit ${key}`, kind: 'edit', rank: rankOf(x[0], y[0], numbers), hasRival: x[0].request !== y[0].request, drafts }];
  };
  const tables = new Set(edits.flatMap(tablesOf));
  const across = [...tables]
    .flatMap((table) => pairsAmong(edits.filter((edit) => tablesOf(edit).includes(table)).slice(0, maxEditsPerTable)))
    .flatMap(([x, y]) => candidateOf(x, y, `${nameOf(x[0])} ${nameOf(y[0])}`));
  const within = edits.flatMap((edit) =>
    pairsAmong(variantsOf(edit)).flatMap(([x, y], index) => candidateOf(x, y, `${nameOf(x[0])} ${index}`)),
  );
  return groupedBy([...across, ...within], ({ key }) => key).map(([first]) => first);
}

/** Pairs calls that set only one numeric column, in several rows. A call passes against itself, since both write the same numbers. */
export function multiRowEditCandidates(
  samples: readonly Sample[],
  numbers: ReadonlySet<string>,
  rowsOf: RowsLoader,
): readonly PairCandidate[] {
  const loops = samples.filter(({ sets, setsRepeatedly }) => setsRepeatedly && sets.size === 1 && overlaps(sets, numbers));
  return groupedBy(loops, ({ sets }) => [...sets].join()).flatMap((ofColumn) => {
    const edits = groupedBy(ofColumn, nameOf).slice(0, maxEditsPerTable);
    const pairs = [...edits.flatMap((edit) => pairsAmong(variantsOf(edit).slice(0, 2))), ...pairsAmong(edits)];
    return pairs.map(([x, y]): PairCandidate => {
      const hasRival = x[0].request !== y[0].request;
      // An argument such as a group's id names no row and cannot be replaced, so only a run shows on whose rows both functions succeed.
      const draft = hasRival ? draftsInBothDirections : draftsOf;
      const drafts = () => draft(operationOfSamples(x, false, rowsOf), operationOfSamples(y, false, rowsOf), rowsOf);
      return { key: `edit rows ${nameOf(x[0])} ${nameOf(y[0])}`, kind: 'edit', rank: Number(hasRival), hasRival, drafts };
    });
  });
}

const nameOf = ({ request, sets }: Sample): string => `${request} ${checksum([...sets].sort().join())}`;

const tablesOf = ([{ sets }]: Edit): readonly string[] => [...sets].map((column) => column.slice(0, column.lastIndexOf('.')));

const pairsAmong = (edits: readonly Edit[]) => edits.flatMap((x, index) => edits.slice(index + 1).map((y) => [x, y] as const));

/** Splits calls by the keys in their arguments, or else by the values. One statement makes many edits if it writes a map or a whole row. */
function variantsOf(edit: Edit): readonly Edit[] {
  const textOf = ({ call }: Sample) => (call.argumentsText ?? '').replace(rowIdPattern, '');
  const byKeys = groupedBy(edit, (sample) => `${textOf(sample).match(/\b\w+(?=: |" =>)/g)}`);
  return byKeys.length > 1 ? byKeys.slice(0, maxVariants) : groupedBy(edit, textOf).slice(0, 2);
}

/** A column that both edits set, beside columns of their own, is likely to be computed from those. */
function rankOf(x: Sample, y: Sample, numbers: ReadonlySet<string>): number {
  const shared = new Set([...x.sets].filter((column) => y.sets.has(column) && !isStateColumn(column)));
  const hasOwn = (one: Sample, other: Sample) => [...one.sets].some((column) => !other.sets.has(column));
  if (shared.size === 0) return x.request === y.request ? 4 : 5;
  return (hasOwn(x, y) && hasOwn(y, x) ? 0 : 2) + Number(!overlaps(shared, numbers));
}
