/** A pair that no test makes, before its files are written. Types only. */

import type { Snapshot } from '../../../database/database';
import type { Derivation } from '../../scenario';
import type { CallEvent } from '../recording';
import type { Row, Rows } from './rows';
import type { Substitution } from './substitution';

export type RowsOf = (call: CallEvent) => Rows;

export interface Changed {
  readonly call: CallEvent;
  readonly substitution?: Substitution;
}

export interface Draft {
  /** The call whose rows both start from. */
  readonly start: CallEvent;
  /** Chooses the rows to leave out. */
  without?(rows: Rows): readonly Row[];
  /** Rows to start from in place of those of `start`. */
  readonly snapshot?: Snapshot;
  readonly a: Changed;
  readonly b: Changed;
}

export interface Candidate {
  /** The same in every run. */
  readonly key: string;
  readonly kind: Derivation;
  /** Lower ones are likelier to fail. */
  readonly rank: number;
  /** Called only for those that there is time for. None, if the rows do not fit. */
  drafts(): readonly Draft[];
}
