/** A comparison of a count with half of a total, as `quorum.ts` finds it. Types only. */
import type { Binary, Expr } from '../../elixir/ir';

/**
 * The count that a threshold requires:
 * - `half`: less than a majority is enough for some cluster size.
 * - `majority`: exactly a majority.
 * - `over`: a majority is not enough for some cluster size.
 */
export type QuorumRequirement = 'half' | 'majority' | 'over';

/** An expression that is about half of some total: `div(n, 2)`, `n / 2`, `div(n, 2) + 1`. */
export interface HalfThreshold {
  /** The expression that is halved. */
  readonly total: Expr;
  /** One requirement per interpretation of the total. `div(n + 1, 2)` has two, since the cluster size may be `n` or `n + 1`. */
  readonly needs: readonly QuorumRequirement[];
  /** The arithmetic expression that does the halving, after following names to their definitions. */
  readonly bound: Expr;
  /** The names that were followed, outermost first. */
  readonly through: readonly Expr[];
  /** The outermost operand from which the formula subtracts one: `majority` in `majority - 1`. */
  readonly decremented: Expr | undefined;
}

/** The parts of `a >= b`, or of `a |> Kernel.>=(b)`. */
export type ComparisonParts = Pick<Binary, 'operator' | 'operatorRange' | 'left' | 'right'>;

/** A comparison of a count with a half of a total, or with a number near it. */
export interface QuorumComparison extends HalfThreshold, ComparisonParts {
  readonly expr: Expr;
  readonly count: Expr;
  /** Whether the comparison is true when the count is too low, as in `votes < quorum`. */
  readonly refuses: boolean;
}
