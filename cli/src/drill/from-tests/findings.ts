/** Turns a run of `netsplit drill --from-tests` into findings, a status for each store, and the problems that made it incomplete. */
import type { LintFinding } from '../../../../core/lint/linter';
import type { StoreFailure, StoreResult, TestDrillReport } from '../../../../lab/two-nodes/result';
import type { Problem } from '../../lab/command';
import { type LabFinding, labFindingsOf, type Occurrence } from '../../lab/findings';
import type { Report } from '../../output/report';
import { designKindFor } from './advice';

/** The command-line options that affect the wording of the summary. */
export interface SummaryOptions {
  readonly rolling?: boolean;
  readonly since?: string | undefined;
  readonly isVerbose: boolean;
  /** Formats a `netsplit` command for the same project, as the user would type it. */
  readonly netsplit: (...words: string[]) => string;
  readonly isShard?: boolean;
}

export interface ShownFailure extends StoreFailure {
  /** Whether `--fix` has an edit to try. Absent with `--fix` and `--diff`. */
  readonly hasEdit?: boolean;
}

export type StoreFinding = LabFinding<ShownFailure, undefined>;

export const storeFindingsOf = labFindingsOf<ShownFailure, undefined>;

export function occurrencesOf({ failures }: Pick<TestDrillReport, 'failures'>): readonly Occurrence<StoreFailure, undefined>[] {
  return failures.map((failure) => {
    const { read, store, test } = failure;
    const related = [
      ...(read
        ? [{ message: `The read ${failure.rule === 'drill-state-lost-at-deploy' ? 'after the deploy' : 'on the other node'}`, place: read }]
        : []),
      ...(store.declared ? [{ message: `The declaration of ${store.name}`, place: store.declared }] : []),
      { message: `The test: ${test.name}`, place: test },
    ];
    return { failure, source: undefined, related, declared: store.declared ?? undefined, designKind: designKindFor(failure) };
  });
}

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
    const isOwn = (finding: LintFinding) => (finding as StoreFinding).occurrences.some(({ failure }) => failure.store.name === store.name);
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

/** Reports a run that stopped early. As in `race`, running out of the time budget is a problem only if no store has a verdict yet. */
export function problemsOf({ stopped, stores }: TestDrillReport): readonly Problem[] {
  return stopped && (stopped.why !== 'time-budget' || !stores.some(hasTwoNodeVerdict))
    ? [{ message: `not all tests ran: ${stopped.message}` }]
    : [];
}
