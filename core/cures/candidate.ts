/** The edits that `netsplit race --fix` tries in the lab. Types only. */

/** A `suggestion` is one of `check`. */
export type CureKind = 'row-lock' | 'conditional-update' | 'unique-index' | 'transaction' | 'suggestion';

export interface CandidateFile {
  /** Relative to the project's root, with `/`. */
  readonly path: string;
  /** Without a byte order mark. Undefined for a new file. */
  readonly before: string | undefined;
  readonly after: string;
}

export interface Candidate {
  readonly kind: CureKind;
  readonly title: string;
  /** What to check before merging, as sentences. */
  readonly caveats: readonly string[];
  /** How it can break a single call, as a sentence in lower case. Such an edit is shown, and never applied. */
  readonly harm?: string | undefined;
  readonly files: readonly CandidateFile[];
  /** The same with a weaker lock, to try if this one deadlocks. */
  readonly afterDeadlock?: Candidate;
}

export interface Cures {
  /** In the order in which to try them. Each has passed the gate. */
  readonly candidates: readonly Candidate[];
  /** For when none is proven. */
  readonly remedy: string;
}
