/** Types for derived pairs (pairs of calls that no single test makes), before their argument and snapshot files are written. */

import type { Snapshot } from '../../../database/database';
import type { Derivation } from '../../scenario';
import type { CallEvent } from '../recording';
import type { Row, RowIndex } from './rows';
import type { Substitution } from './substitution';

export type RowsLoader = (call: CallEvent) => RowIndex;

export interface SubstitutedCall {
  readonly call: CallEvent;
  readonly substitution?: Substitution;
}

export interface PairDraft {
  /** The recorded call whose snapshot both calls start from. */
  readonly start: CallEvent;
  /** Returns the rows to remove from the snapshot of `start`. */
  without?(rows: RowIndex): readonly Row[];
  /** Rows to start from in place of those of `start`. */
  readonly snapshot?: Snapshot;
  readonly a: SubstitutedCall;
  readonly b: SubstitutedCall;
}

export interface PairCandidate {
  /** An id that is stable across runs. */
  readonly key: string;
  readonly kind: Derivation;
  /** A lower rank means that the pair is more likely to fail. */
  readonly rank: number;
  /** For an `edit` pair: whether the two operations are also paired as rivals. */
  readonly hasRival?: boolean;
  /** Builds the pairs lazily, only for candidates within the budget. Empty if the recorded rows do not allow any. */
  drafts(): readonly PairDraft[];
}
