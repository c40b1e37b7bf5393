/** Types for a race failure, as passed to the reports and the editor. */

import type { Evidence } from '../../core/lab/race-evidence';
import type { Severity } from '../../core/lint/rule';
import type { Place } from '../history/place';
import type { NodeCount, Run, Side } from '../history/race';
import type { FailureKind } from './scenario';
import type { Wording } from './wording';

export interface ShownStep {
  readonly side: Side;
  /** The node's label: `a` or `b`. */
  readonly node: string;
  /** The module of the process, if it is not the call's own. */
  readonly process?: string;
  readonly label: string;
  readonly place?: Place;
  /** Marks the point at which call `a` is killed, rather than an operation. Call `b` is then its retry. */
  readonly dies?: true;
}

/** Where the two calls conflict. Not included in reports. */
export interface Conflicts {
  /** The source lines on the stacks of a write that both calls made, each without seeing the other's write. */
  readonly bothWrite: readonly Place[];
  /**
   * The read whose result went stale, and the innermost project line that runs it. `isArgument` means that the read loads one of the call's
   * arguments.
   */
  readonly staleRead?: { readonly label: string; readonly place: Place | undefined; readonly isArgument: boolean };
  /** The line of the shared plug that made the stale read, if the failure is reported at the action instead. */
  readonly plug?: Place;
  /** Set if both calls pass a check that rejects one of them in every serial order. */
  readonly bothSucceed?: true;
  /** Set if the call updates the table of its stale read: the update's location, and the columns that the calls change in that table. */
  readonly staleRow?: { readonly update: Place; readonly columns: readonly string[]; readonly isArgument: boolean };
}

export interface RaceFailure extends Wording {
  readonly rule: string;
  readonly severity: Severity;
  readonly kind: FailureKind;
  /**
   * The line to report. For an interleaving, this is the stale read or its use, or else the write. Other failures point at the step before
   * the crash, the leaked lock, or the message sent before a commit.
   */
  readonly place: Place;
  /** The location of the write that is most likely at fault, if it differs from `place`. */
  readonly write?: Place;
  /** Where earlier releases reported the failure, if that is neither `write` nor a plug. */
  readonly formerPlace?: Place;
  readonly conflicts?: Conflicts;
  readonly nodes: NodeCount;
  /** Set for a crash-and-retry failure, in which `b` is the retry of `a` and the two do not overlap. */
  readonly isRetry?: true;
  readonly calls: Readonly<Record<Side, string>>;
  readonly steps: readonly ShownStep[];
  readonly differences: readonly string[];
  /** A stored number is wrong. Such failures are most often real, so reports list them first. */
  readonly differsInAmount?: true;
  /** The two calls differ in function or arguments, so this is more than a double submit. Reports list such failures next. */
  readonly callsDiffer?: true;
  /** Both calls succeed, and only a log of the step differs. Reports list such failures last. */
  readonly isOnlyLog?: true;
  /** Advice on what to do. Set for a leaked lock or a read before a commit, where the advice needs no analysis of the source. */
  readonly remedy?: string;
  /** Of two failures at one line, the one with the lower rank is shown. */
  readonly rank: number;
  /** Absent for an `info` failure, or if part of the scenario, such as a recorded call's arguments, has no source form. */
  readonly raceFile?: { readonly name: string; readonly text: string };
  /** Set if the race file may contain secrets. It can then be saved, but is left out of reports. */
  readonly raceFileWithheld?: true;
  /** Set until the race file has been run with the stand-ins for its secrets. Not included in reports. */
  readonly hasStandIns?: true;
  /** Why a secret keeps the race from being saved, to follow "because". */
  readonly whyNoRaceFile?: string;
  /** The input for generating candidate edits. Not included in reports. */
  readonly evidence?: Evidence;
  /** The failing run, unmasked, if it failed by its outcome. Not included in reports. */
  readonly run?: Run;
}
