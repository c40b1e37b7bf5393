/** What the stages of a proof share. Types only. */

import type { LabError } from '../../error';
import type { Progress } from '../../nodes/run';
import type { Edit, Fix, RejectedEdit, TransactionScope, WithheldEdit } from './edit';
import type { EditReach, EditTestRunner } from './tests';
import type { Workbench } from './workbench';

export interface ProofTarget {
  /** The finding's location, for messages. */
  readonly name: string;
  /** Analyses the code that `edit` wraps in a transaction. `texts` are the sources with the accepted edits applied. */
  enclosureOf?(edit: Edit, texts: ReadonlyMap<string, string>): Promise<TransactionScope>;
}

/** A `quick` run searches only as far as it took to find the failure. It helps to choose edits, and proves nothing. */
export type Depth = 'quick' | 'full';

/** Checks candidates for one kind of finding. A check returns phrases for the proof text, or throws a `Rejection`. */
export interface Judge<Target> {
  /** Records how the unedited code behaves. */
  prepare(targets: readonly Target[]): Promise<void>;
  /** Returns candidate edits, best first. `texts` are the sources with the accepted edits applied. */
  editsFor(target: Target, texts: ReadonlyMap<string, string>): Promise<readonly Edit[]>;
  /** The first check after a candidate is applied: the finding is gone, and the code otherwise behaves as before. */
  verifyFix(target: Target, depth: Depth): Promise<readonly string[]>;
  /** Runs the targets' scenarios on the present code. After `accept`, `isGone` judges the results. */
  rerun(targets: readonly Target[], depth: Depth): Promise<void>;
  /** Runs other scenarios through the edit, without judging them, until they have covered enough of it. */
  exercise(reach: EditReach, isEnough: () => Promise<boolean>): Promise<void>;
  /** If `edit` was rejected because it uncovered a second race, returns `edit` combined with each candidate for that race. */
  completionsOf?(target: Target, edit: Edit, rejection: Error, texts: ReadonlyMap<string, string>): Promise<readonly Edit[]>;
  /** Returns the test files that were observed to run the edited code, which the call graph may miss. */
  testsThrough(reach: EditReach): readonly string[];
  /** Checks that nothing else that the edits can affect gets worse. */
  verifyNoRegressions(reaches: readonly EditReach[]): Promise<void>;
  /** Returns the proof phrase for what `verifyNoRegressions` has checked of one edit. */
  describeOthers(target: Target, reach: EditReach): string;
  /** Keeps the current candidate, so that later checks build on its results. */
  accept(): void;
  /** Returns the proof phrases if the accepted edits have fixed this finding too, otherwise `undefined`. */
  proofIfAlreadyFixed(target: Target): Promise<readonly string[] | undefined>;
  /** Whether the accepted results no longer show the finding. */
  isGone(target: Target): boolean;
  /** Whether the finding's failures run through the edit. */
  mayBeFixedBy(target: Target, reach: EditReach): boolean;
  /** Returns a function that restores the accepted results of this moment. */
  mark(): () => void;
}

export interface ProofOptions {
  readonly signal?: AbortSignal | undefined;
  /** A `performance.now()` timestamp. */
  readonly deadline: number;
  readonly progress?: Progress | undefined;
}

/** The progress of one target. */
export interface Attempt<Target> {
  readonly target: Target;
  readonly index: number;
  tried: RejectedEdit[];
  /** Why candidates failed as drafts, by title. They are not run again. */
  readonly failed: Map<string, LabError>;
  /** Whether all its candidates have been tried. */
  isDone: boolean;
  withheld?: WithheldEdit;
  fix?: Fix;
}

/** A candidate that has passed the check of its own finding. */
export interface Draft<Target> {
  readonly attempt: Attempt<Target>;
  readonly edit: Edit;
  readonly reach: EditReach & { readonly tests: readonly string[] };
}

export interface ProofState<Target> extends ProofOptions {
  readonly bench: Workbench;
  readonly judge: Judge<Target>;
  readonly tests: EditTestRunner;
  readonly attempts: readonly Attempt<Target>[];
  /** The unedited code is recorded before the first edit, so a run without edits never pays for it. */
  hasBaseline: boolean;
}
