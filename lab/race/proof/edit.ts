/** An edit that may fix a finding, and what trying it showed. Types only. */

export interface EditedFile {
  /** Relative to the project's root, with `/`. */
  readonly path: string;
  /** Undefined for a new file, which must be a migration. */
  readonly before: string | undefined;
  readonly after: string;
}

export interface Edit {
  readonly title: string;
  /** Sentences for whoever applies it. */
  readonly caveats: readonly string[];
  readonly files: readonly EditedFile[];
  /** It is tried next if this edit makes calls deadlock. */
  readonly afterDeadlock?: Edit;
}

export interface Rejected {
  readonly title: string;
  /** A sentence that starts in lower case. */
  readonly reason: string;
}

/** `proof` says what was run. Proven edits apply in the order of their `turn`, from 0, each to the text that the earlier ones leave. */
export type Fix = { readonly tried: readonly Rejected[] } & (
  | { readonly status: 'proven'; readonly edit: Edit; readonly proof: string; readonly turn: number }
  /** `by` is the index of the finding whose edit fixes this one too, on top of the earlier edits. */
  | { readonly status: 'cured'; readonly by: number; readonly proof: string }
  /** `stopped` is why not every edit was tried. */
  | { readonly status: 'unproven'; readonly stopped?: string }
);
