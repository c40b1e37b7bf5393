/** A drill without a failure says which findings it did not test, because two nodes with a copy each look healthy. */

import { command } from '../../../core/lab/advice';
import type { DrillResult } from '../../../lab/drill/result';
import type { PathFormatter } from '../files/shown-paths';
import { secondNodeRule } from '../output/drill-command';
import { type CauseCandidate, namesModule } from './possible-causes';

export const hasHeld = ({ status }: DrillResult): boolean => status === 'passed' || status === 'survived';

/** A script that is named after the finding's module, as its draft is, counts as its test. */
export function untestedFindingNotes(
  drills: readonly Pick<DrillResult, 'drill'>[],
  candidates: readonly CauseCandidate[],
  shown: PathFormatter,
): readonly string[] {
  return candidates
    .filter(({ rule, about }) => rule === secondNodeRule && !drills.some(({ drill }) => drill.script && namesModule(drill.name, about)))
    .map(
      ({ about, place: { path, line } }) =>
        `Not tested: the finding ${secondNodeRule} of ${about}. ${command('drill', '--finding', `${shown(path)}:${line}`)} tests it.`,
    );
}
