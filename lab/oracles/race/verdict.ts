/** What an oracle says of a history. Types only. */
import type { Run } from '../../history/race';

/** What tells an outcome from every expected one, from the most to the least severe. */
export type FailureKind = 'state' | 'hangs' | 'raises' | 'answers';

export interface Failed {
  readonly status: 'fail';
  readonly kind: FailureKind;
  readonly run: Run;
  /** One line for each difference from the nearest expected outcome. */
  readonly differences: readonly string[];
  /** Both calls answer as if they came first, although any serial order refuses the second. */
  readonly bothSucceed?: boolean;
}

export type Verdict =
  | { readonly status: 'pass'; readonly because: 'equal' | 'refused' | 'details' }
  | Failed
  /** `needs` are the runs that would decide it. */
  | { readonly status: 'unknown'; readonly reason: string; readonly needs?: readonly NonNullable<Run['order']>[] };
