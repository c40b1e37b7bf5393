/** A failure as the reports and the editor get it. Types only. */
import type { Severity } from '../../core/lint/rule';
import type { Evidence } from '../../core/text/race-evidence';
import type { Place } from '../history/place';
import type { NodeCount, Side } from '../history/race';
import type { FailureKind } from './scenario';

export interface ShownStep {
  readonly side: Side;
  /** The node's label: `a` or `b`. */
  readonly node: string;
  /** The module of the process, if it is not the call's own. */
  readonly process?: string;
  readonly label: string;
  readonly place?: Place;
  /** No operation: the process of call `a` dies here. Call `b` is then its retry. */
  readonly dies?: true;
}

/** Where the two calls collide. It is in no report. */
export interface Conflicts {
  /** The lines on the way to a write that both calls made, each without having seen the other's. */
  readonly bothWrite: readonly Place[];
  /** The statement that went stale, and the innermost line that runs it. */
  readonly staleRead?: { readonly label: string; readonly place: Place | undefined; readonly isArgument: boolean };
  /** Both calls pass a check that refuses one in any serial order. */
  readonly bothSucceed?: true;
  /** If the call updates the table of its stale read: where, and the columns that the calls change there. */
  readonly staleRow?: { readonly update: Place; readonly columns: readonly string[]; readonly isArgument: boolean };
}

export interface RaceFailure {
  readonly rule: string;
  readonly severity: Severity;
  readonly kind: FailureKind;
  readonly message: string;
  /** The read or the check that went stale; without one, the write. */
  readonly place: Place;
  /** The write that acts on the stale read, if it is at another place. */
  readonly write?: Place;
  readonly conflicts?: Conflicts;
  readonly nodes: NodeCount;
  /** The two calls are one call and its retry, rather than an interleaving. */
  readonly isRetry?: true;
  readonly calls: Readonly<Record<Side, string>>;
  readonly steps: readonly ShownStep[];
  readonly differences: readonly string[];
  /** A stored number is wrong. Such failures are most often real, so reports list them first. */
  readonly differsInAmount?: true;
  /** Set if the run itself shows what to do. */
  readonly remedy?: string;
  /** Of two failures at one line, the one with the lower rank is shown. */
  readonly rank: number;
  /** Absent if the arguments of a recorded call cannot be written down. */
  readonly raceFile?: { readonly name: string; readonly text: string };
  /** The race file holds secrets, so it may be saved but not put into a report. */
  readonly raceFileWithheld?: true;
  /** What edits are built from. No report has it. */
  readonly evidence?: Evidence;
}
