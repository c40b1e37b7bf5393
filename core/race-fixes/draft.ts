import type { FileFacts } from '../elixir/facts';
import type { TextEdit } from '../text/positions';
import type { Candidate } from './candidate';

export interface FileEdit extends TextEdit {
  readonly path: string;
}

export interface Draft extends Omit<Candidate, 'files'> {
  readonly edits: readonly FileEdit[];
  /** The tables whose rows the draft locks or updates conditionally. */
  readonly tables?: readonly string[];
  readonly created?: { readonly path: string; readonly text: string };
  /** The sum of the draft's `draftCosts`. The cheapest draft is tried first. */
  readonly cost: number;
}

/** Penalties that rank drafts. A higher cost means that the edit is less welcome in review, or less likely to work. */
export const draftCosts = {
  /** A unique index is the only fix that also protects code which the race did not run. */
  index: 0,
  /** A conditional update that adds no new failure: the second call is rejected in a serial run too. */
  lockFree: 0.5,
  lock: 1,
  /** An index rejects very long values, which a lock would allow. */
  longValues: 2,
  /** A conditional update that gives the losing call an error which is new to its callers. */
  conditional: 2,
  /** Added for each likelier choice of the table to lock, and twice for an index that does not cover the blamed read. */
  laterGuess: 1.5,
  /** Only one of the two calls is edited. */
  partial: 2,
  /** One transaction spans all iterations of a loop. */
  loop: 3,
  /** A call takes a lock that its foreign key may make needless. */
  needless: 0.5,
  /** The edit makes a mail or a broadcast run before the commit. */
  movesEffect: 4,
} as const;

export const toFileEdits = ({ path }: FileFacts, edits: readonly TextEdit[]): readonly FileEdit[] =>
  edits.map((edit) => ({ ...edit, path }));
