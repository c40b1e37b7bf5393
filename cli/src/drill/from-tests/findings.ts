/** Turns a run of `netsplit drill --from-tests` into findings, a status for each store, and the problems that made it incomplete. */
import type { LintFinding } from '../../../../core/lint/linter';
import type { StoreResult, TestDrillReport, TwoNodeFailure } from '../../../../lab/two-nodes/result';
import type { Problem } from '../../lab/command';
import { type LabFinding, labFindingsOf, type Occurrence } from '../../lab/findings';
import type { Report } from '../../output/report';
import { occurrenceOf } from './failure';

/** The command-line options that affect the wording of the summary. */
export interface SummaryOptions {
  readonly rolling?: boolean;
  readonly since?: string | undefined;
  readonly isVerbose: boolean;
  /** Formats a `netsplit` command for the same project, as the user would type it. */
  readonly netsplit: (...words: string[]) => string;
  /** The test files that the user named, as typed. */
  readonly files: readonly string[];
  readonly isInGit: boolean;
  readonly isShard?: boolean;
  /** Whether the fence blocked something that an option can allow. */
  readonly isBlocked?: boolean;
}

export type ShownFailure = TwoNodeFailure & {
  /** Whether `--fix` has an edit to try. Absent with `--fix` and `--diff`, and for a crash. */
  readonly hasEdit?: boolean;
};

export type TwoNodeFinding = LabFinding<ShownFailure, undefined>;

export const twoNodeFindingsOf = labFindingsOf<ShownFailure, undefined>;

export const occurrencesOf = ({ failures, crashes }: TestDrillReport): readonly Occurrence<TwoNodeFailure, undefined>[] =>
  [...failures, ...crashes].map(occurrenceOf);

/**
 * A store's result, with two more statuses. `known`: its failures are in the baseline, or their rule is off. `fixed`: its failure is no
 * longer reported and has a proven fix.
 */
export interface ShownStore extends Omit<StoreResult, 'status'> {
  readonly status: StoreResult['status'] | 'known' | 'fixed';
}

const statusOrder: readonly ShownStore['status'][] = ['failed', 'fixed', 'known', 'inconclusive', 'passed', 'local', 'not-crossed'];

/** Returns the stores, worst status first, after applying suppression comments, the configuration and the baseline. */
export function storesOf({ results }: Report, { stores, failures }: TestDrillReport): readonly ShownStore[] {
  const judged = stores.map((store): ShownStore => {
    const isOwn = (finding: LintFinding) =>
      (finding as TwoNodeFinding).occurrences.some(({ failure }) => failure.store?.name === store.name);
    if (store.status !== 'failed' || results.some(({ findings }) => findings.some(isOwn))) return store;
    const comment = results.flatMap(({ suppressed }) => suppressed).find(isOwn);
    if (comment) return { ...store, status: 'local', reason: comment.reason ?? 'a comment says so' };
    if (failures.some(({ store: { name }, fix }) => name === store.name && fix && fix.status !== 'unproven'))
      return { ...store, status: 'fixed' };
    return { ...store, status: 'known', reason: 'it fails, but the baseline or the configuration hides that' };
  });
  return judged.sort((a, b) => statusOrder.indexOf(a.status) - statusOrder.indexOf(b.status));
}

/** Whether a run on two nodes reached a verdict on the store. A run without any such store is not a pass. */
export const hasTwoNodeVerdict = ({ status }: ShownStore): boolean => ['failed', 'fixed', 'known', 'passed'].includes(status);

/**
 * Reports a run that stopped early, and failures that nothing explains. As in `race`, running out of the time budget is a problem only if no
 * store has a verdict yet.
 */
export function problemsOf({ stopped, stores, unexplained }: TestDrillReport): readonly Problem[] {
  const isUnfinished = stopped && (stopped.why !== 'time-budget' || !stores.some(hasTwoNodeVerdict));
  return [
    ...(isUnfinished ? [{ message: `not all tests ran: ${stopped.message}` }] : []),
    ...unexplained
      .filter(({ blame }) => blame === 'unknown')
      .map(({ test, place }) => ({ message: `the test “${test.name}” fails on two nodes, and no store explains it.`, place })),
  ];
}
