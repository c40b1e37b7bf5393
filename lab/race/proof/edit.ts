/** An edit that may fix a finding, and what trying it showed. Types only. */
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
  /** Sentences for whoever applies it. */
  readonly caveats: readonly string[];
  /** How it can break a single call, as a sentence in lower case. Such an edit is shown, and never applied. */
  readonly harm?: string | undefined;
  readonly files: readonly EditedFile[];
  /** It is tried next if this edit makes calls deadlock. */
  readonly afterDeadlock?: Edit;
}

export interface Rejected {
  readonly title: string;
  /** A sentence that starts in lower case. */
  readonly reason: string;
}

/** A call, at its line in the user's file. */
export interface NamedPlace extends Place {
  readonly name: string;
}

/** The code that an edit puts into a transaction. */
export interface Enclosure {
  /** By path: the edited project's texts with a probe around each call that may write or wait. The lab runs these. */
  readonly texts: ReadonlyMap<string, string>;
  readonly probes: readonly (NamedPlace & { readonly id: string })[];
  /** The writes after whose failure the code goes on. */
  readonly aborting: readonly NamedPlace[];
  /** What may raise, throw or exit after a write. */
  readonly undoing: readonly NamedPlace[];
  /** The edit's own `harm`, at the place of its finding. */
  readonly harm?: Doubt;
  /** The waits, and the loops that write. */
  readonly slow: readonly NamedPlace[];
}

/** Why an edit that passes its races is not applied, with the place of the code or of the one failing test. */
export interface Doubt extends Place, Pick<Rejected, 'reason'> {
  readonly because: 'not-run' | 'handled-failure' | 'harm' | 'test';
}

/** Reports show it, and `--fix` leaves it. It is also among the edits that were `tried`. */
export interface Withheld extends Doubt {
  readonly edit: Edit;
}

/** `proof` says what was run. Proven edits apply in the order of their `turn`, from 0, each to the text that the earlier ones leave. */
export type Fix = { readonly tried: readonly Rejected[] } & (
  | { readonly status: 'proven'; readonly edit: Edit; readonly proof: string; readonly turn: number }
  /** `by` is the index of the finding whose edit fixes this one too, on top of the earlier edits. */
  | { readonly status: 'cured'; readonly by: number; readonly proof: string }
  /** `stopped` is why not every edit was tried. */
  | { readonly status: 'unproven'; readonly stopped?: string; readonly withheld?: Withheld }
);
