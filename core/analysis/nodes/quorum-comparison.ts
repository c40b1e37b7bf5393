/** A comparison of a count with half of a total, as `quorum.ts` finds it. Types only. */
import type { Binary, Expr } from '../../elixir/ir';

/**
 * How many it takes: `half` where half of an even number, or less, is enough; `majority`; `over` where a majority is not enough for some
 * number.
 */
export type Need = 'half' | 'majority' | 'over';

/** An expression whose value grows as half of a number does: `div(n, 2)`, `n / 2`, `div(n, 2) + 1`. */
export interface HalfBased {
  /** The number of which it is half, as written. */
  readonly total: Expr;
  /** What a count must reach to be no less than it; two where `others` of `div(others + 1, 2)` may be the others or all. */
  readonly needs: readonly Need[];
  /** The expression that halves, where names have been followed to it. */
  readonly bound: Expr;
  /** The names that were followed, outermost first. */
  readonly through: readonly Expr[];
}

/** The parts of `a >= b`, or of `a |> Kernel.>=(b)`. */
export type Sides = Pick<Binary, 'operator' | 'operatorRange' | 'left' | 'right'>;

/** A comparison of a count with a half of a total, or with a number near it. */
export interface QuorumComparison extends HalfBased, Sides {
  readonly expr: Expr;
  readonly count: Expr;
  /** It holds where there are too few. */
  readonly refuses: boolean;
}
