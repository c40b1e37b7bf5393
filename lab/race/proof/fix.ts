/** `netsplit race --fix`: proves edits on the nodes and databases of the run that has just ended. */
import { Lanes } from '../lanes';
import type { RaceReport } from '../result';
import type { RunOptions } from '../run-scenarios';
import { type FinishedRun, RaceJudge, type RaceTarget } from './judge';
import { prove } from './prove';
import type { ProofOptions } from './state';
import { Workbench } from './workbench';

export type { RaceTarget };

/** Tries to prove a fix for each target. The proofs get a fresh `budgetMs`, separate from the time that the scenarios used. */
export async function fixRaces(
  targets: readonly RaceTarget[],
  finished: FinishedRun,
  { signal, crashes = true, budgetMs = Number.POSITIVE_INFINITY, progress }: RunOptions & Pick<ProofOptions, 'progress'>,
): Promise<Pick<RaceReport, 'fixes' | 'proofMs' | 'stopped'>> {
  // Use only the parallel workers (lanes) that have already started. One that starts later would run the unedited code.
  const [first, ...others] = finished.lanes.all;
  if (!first || targets.length === 0) return { fixes: [], proofMs: 0 };
  const lanes = new Lanes(first);
  for (const runner of others) lanes.add(runner);
  const start = performance.now();
  const deadline = start + budgetMs;
  const bench = new Workbench([first, ...others]);
  const judge = new RaceJudge({ ...finished, lanes }, bench, { signal, crashes, deadline });
  const { fixes, stop } = await prove(targets, bench, judge, { signal, deadline, progress });
  return { fixes, proofMs: Math.round(performance.now() - start), ...(stop && { stopped: stop.why }) };
}
