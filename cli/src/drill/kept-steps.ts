/** Chooses the rows of a long drill timeline that are shown. */
import { countWithNoun } from '../../../core/text/words';
import type { ScenarioName } from '../../../lab/history/drill';
import { withoutMiddle } from '../lab/text';

/**
 * The row limit for a scripted drill, before the essential rows of its middle are added. A script's calls are the evidence for its failure,
 * so it gets more rows than a built-in scenario.
 */
const maxScriptRows = 40;

/**
 * Shortens a timeline to its first and last rows. From the middle of a script, also keeps up to `maxScriptRows` essential rows: the faults
 * (whose `where` is empty) and the first call at each source location.
 */
export function keptDrillSteps<Row extends { readonly where: string }>(
  scenario: ScenarioName,
  rows: readonly Row[],
  most: number,
  gap: (text: string) => Row,
): readonly Row[] {
  if (scenario !== 'steps') return withoutMiddle(rows, most, gap);
  const middle = rows.slice(maxScriptRows / 2, -maxScriptRows / 2);
  const essential = middle.filter((row) => row.where === '' || row === rows.find(({ where }) => where === row.where)).slice(-maxScriptRows);
  const omitted = new Set(middle.filter((row) => !essential.includes(row)));
  const kept: Row[] = [];
  let gapLength = 0;
  for (const row of rows) {
    if (omitted.has(row)) {
      gapLength++;
      continue;
    }
    if (gapLength > 0) kept.push(gap(`… ${countWithNoun(gapLength, 'step')}`));
    kept.push(row);
    gapLength = 0;
  }
  return kept;
}
