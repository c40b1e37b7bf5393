/** The result types of the race oracles. */
import type { Run } from '../../history/race';
import type { Change } from './changes';
import type { DoubleSuccess } from './successes';
import type { HarmlessReason } from './weigh';

/** The way in which an outcome differs from every expected one. */
export type FailureKind = 'state' | 'hangs' | 'raises' | 'answers';

export interface FailedVerdict {
  readonly status: 'fail';
  readonly kind: FailureKind;
  readonly run: Run;
  /** Descriptions of the differences from the closest expected outcome, one per line. A long list is truncated. */
  readonly differences: readonly string[];
  /** The sum of the `harmWeights` that apply. A difference between one node and two always gets `harmWeights.value`. */
  readonly harm: number;
  /** A phrase that describes the wrong state, for use in a message. */
  readonly effect?: string;
  /** The same, for a list of failures. */
  readonly briefEffect?: string;
  /** The affected table, if the worst difference is a lost update of an amount. */
  readonly lostIn?: string;
  /** Set if the state differs from a serial order's, but every difference is harmless. */
  readonly excuse?: HarmlessReason;
  /** Set if the rows are correct and only the mail differs. */
  readonly isOnlyMail?: true;
  /** Set if both calls succeed, and the only harm to the state is a surplus of rows that log the step. */
  readonly isOnlyLog?: true;
  /** The tables that differ from the closest serial order. */
  readonly differing?: readonly string[];
  /** Set if only a mail's subject differs. */
  readonly isOnlySubject?: true;
  /** The calls' changes to the rows, in this run and in the last two serial runs. Empty for a difference between one node and two. */
  readonly written: readonly Change[];
  /** Set if a call raises and its write is lost, although every serial order changes rows and rejects neither call. */
  readonly losesRequest?: true;
  /** Set if each call succeeds as if it had run first, although every serial order rejects one of them. */
  readonly bothSucceed?: DoubleSuccess;
}

export type Verdict =
  /** `refusal` describes the refused answer, if no serial order has that answer or any error. */
  | { readonly status: 'pass'; readonly because: 'equal' | 'refused' | 'details'; readonly refusal?: string }
  | FailedVerdict
  /** `needs` lists the serial runs that are missing for a verdict. */
  | { readonly status: 'unknown'; readonly reason: string; readonly needs?: readonly NonNullable<Run['order']>[] };
