/** What an oracle says of a history. Types only. */
import type { Run } from '../../history/race';
import type { Change } from './changes';
import type { Successes } from './successes';
import type { Excuse } from './weigh';

/** What tells an outcome from every expected one. */
export type FailureKind = 'state' | 'hangs' | 'raises' | 'answers';

export interface Failed {
  readonly status: 'fail';
  readonly kind: FailureKind;
  readonly run: Run;
  /** One line for each difference from the nearest expected outcome. */
  readonly differences: readonly string[];
  /** The sum of its `weights`. */
  readonly harm: number;
  /** What is wrong with the state, as a clause. */
  readonly effect?: string;
  /** The table of the worst difference, if that is an amount of which an update is lost. */
  readonly lostIn?: string;
  /** The state differs from that of a serial order, but each difference has an excuse. */
  readonly excuse?: Excuse;
  /** The rows are sound, and only the mail differs. */
  readonly isOnlyMail?: true;
  /** Nothing is wrong but the subject of a mail. */
  readonly isOnlySubject?: true;
  /** What the calls changed in the rows, in this run or in a serial order. */
  readonly written: readonly Change[];
  /** A call raises and its write is missing, although in any serial order both calls succeed and write. */
  readonly losesRequest?: true;
  /** Both calls answer as if they came first, although any serial order refuses the second. */
  readonly bothSucceed?: Successes;
}

export type Verdict =
  | { readonly status: 'pass'; readonly because: 'equal' | 'refused' | 'details' }
  | Failed
  /** `needs` are the runs that would decide it. */
  | { readonly status: 'unknown'; readonly reason: string; readonly needs?: readonly NonNullable<Run['order']>[] };
