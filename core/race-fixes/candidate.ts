/** The edits that `netsplit race --fix` tries in the lab. Types only. */

/** `suggestion` means that the edit comes from a lint rule. */
export type CandidateKind = 'row-lock' | 'conditional-update' | 'unique-index' | 'transaction' | 'suggestion';

export interface CandidateFile {
  /** Relative to the project's root, with `/`. */
  readonly path: string;
  /** Without a byte order mark. Undefined for a new file. */
  readonly before: string | undefined;
  readonly after: string;
}

export interface Candidate {
  readonly kind: CandidateKind;
  readonly title: string;
  /** What to check before merging, as sentences. */
  readonly caveats: readonly string[];
  /** How the edit can break a call even without a race, as a lower-case sentence. If set, the edit is shown but never applied. */
  readonly harm?: string | undefined;
  readonly files: readonly CandidateFile[];
  /** The lines that a run must reach for the edit to be applied. They refer to the text before the edit. */
  readonly conflicts?: readonly { readonly path: string; readonly line: number; readonly message: string }[];
}

export interface CandidatesAndAdvice {
  /** In the order in which to try them. Each has passed the gate. */
  readonly candidates: readonly Candidate[];
  /** The advice to show if no candidate is proven. */
  readonly remedy: string;
}
