/** Types for candidate edits and for the results of trying them. */

import type { Caller } from '../../../core/lab/race-evidence';
import type { Place } from '../../history/place';

export interface EditedFile {
  /** Relative to the project's root, with `/`. */
  readonly path: string;
  /** Undefined for a new file, which must be a migration. */
  readonly before: string | undefined;
  readonly after: string;
}

export interface Edit {
  readonly title: string;
  /** Warnings for the person who applies the edit, as sentences. */
  readonly caveats: readonly string[];
  /** How the edit can break a call even without concurrency, as a sentence in lower case. Such an edit is shown but never applied. */
  readonly harm?: string | undefined;
  readonly files: readonly EditedFile[];
  /** The lines that the user must check for the edit to be right. It is withheld unless the run reaches each. `caveats` has them too. */
  readonly conflicts?: readonly EditConflict[];
  /** For a proof without a `TransactionScope`: the probes of those lines. */
  readonly probed?: ConflictProbes;
  /** The functions that lead to the edited ones. */
  readonly callers?: readonly Caller[];
  /** The nearest of `callers` that no test or scenario ran with the edit. Set once it has been checked. */
  readonly callersNotRun?: readonly NamedPlace[];
}

export interface EditConflict extends Place {
  readonly message: string;
  /** The line in the text after the edit. */
  readonly editedLine?: number;
}

export interface ConflictProbes {
  /** The sources that the lab runs, by path. They have probes, each of which records that its code ran. */
  readonly texts: ReadonlyMap<string, string>;
  /** The edit's conflicts. The probe of one that is in no function never fires. */
  readonly conflicts: readonly (EditConflict & { readonly id: string })[];
}

export interface RejectedEdit {
  readonly title: string;
  /** A sentence that starts in lower case. */
  readonly reason: string;
}

/** A function call and its location in the user's source. */
export interface NamedPlace extends Place {
  readonly name: string;
}

/** The code that an edit puts into a transaction or under a lock, grouped by risk. */
export interface TransactionScope extends ConflictProbes {
  /** A probe is around each enclosed call that may write or block. */
  readonly probes: readonly (NamedPlace & { readonly id: string })[];
  /** Writes whose failure the code handles, but which would now abort the transaction. */
  readonly aborting: readonly NamedPlace[];
  /** Calls that may raise, throw or exit after a write, which would now be rolled back. */
  readonly undoing: readonly NamedPlace[];
  /** Set if the edit is already known to break a call: `Edit.harm`, with the finding's location. */
  readonly harm?: WithholdReason;
  /** Blocking calls, and loops that write. They may exceed the transaction's timeout. */
  readonly slow: readonly NamedPlace[];
}

/** Why an edit that passes its races is not applied, with the place of the code or of the one failing test. */
export interface WithholdReason extends Place, Pick<RejectedEdit, 'reason'> {
  readonly because: 'not-run' | 'handled-failure' | 'harm' | 'test';
}

/** A candidate that reports show but `--fix` does not apply. It is also listed in `tried`. */
export interface WithheldEdit extends WithholdReason {
  readonly edit: Edit;
}

/**
 * The result of trying to fix one finding. `proof` describes the checks that ran. Apply proven edits in order of `turn`, from 0: each
 * builds on the earlier ones.
 */
export type Fix = { readonly tried: readonly RejectedEdit[] } & (
  | { readonly status: 'proven'; readonly edit: Edit; readonly proof: string; readonly turn: number }
  /** `by` is the index of the finding whose edit fixes this one too, on top of the earlier edits. */
  | { readonly status: 'cured'; readonly by: number; readonly proof: string }
  /** `stopped` is set if an interrupt, the time budget or an error ended the attempt before all candidates were tried. */
  | {
      readonly status: 'unproven';
      readonly stopped?: string;
      readonly withheld?: WithheldEdit;
      /** An edit that had passed only the quick check of this finding when the attempt stopped. It builds on all proven edits. */
      readonly draft?: { readonly edit: Edit; readonly turn: number };
    }
);
