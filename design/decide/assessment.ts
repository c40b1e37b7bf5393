/** Types for an option's guarantees and operational needs. Each Markdown file in `options` supplies the values for its option. */

import type { KindId } from './ids';
import type { Answers } from './questions';

/** The use case for which an option is assessed. */
export interface UseCase {
  readonly kind: KindId;
  /** A noun phrase for the data or work being designed, such as `the stock`. May be singular or plural. */
  readonly subject: string;
  /** The user's answers, with defaults for unanswered questions. */
  readonly answers: Answers;
}

/** A use case, plus the module names of the generated code. */
export interface NamedUseCase extends UseCase {
  /** The generated module, such as `Shop.SeatReservations`. */
  readonly module: string;
  /** The Ecto repo, such as `Shop.Repo`. */
  readonly repo: string;
}

/**
 * The full evaluation of an option for one use. Texts are plain sentences with code in backticks. A list may be empty; it is never filler.
 * A saved decision has only the first items of most lists, so the most important comes first.
 */
export interface Assessment {
  /** Each way in which a deploy, a restart or a partition loses data, beyond the guarantee's `partitionCost`. */
  readonly losses: readonly string[];
  /** Two to four pros, and two to four cons. */
  readonly pros: readonly string[];
  readonly cons: readonly string[];
  /** Where reads and writes go. */
  readonly reads: string;
  readonly writes: string;
  /** The number of voting members or, for an option without a node quorum, one sentence on how writes are decided. */
  readonly quorum: { readonly voters: number; readonly of: string } | string;
  /** The effects of losing a node or the service. Partitions are covered by `Option.partition`, and lost voters by `quorum`. */
  readonly failures: readonly { readonly when: string; readonly result: string }[];
  /** How a split brain is prevented, or how the two sides are merged. */
  readonly splitBrain: string;
  /** How a node or an operator notices a partition. */
  readonly detection: string;
  /** How the option depends on clocks and is protected from drift. Absent if it does not depend on them. */
  readonly clocks?: string;
  /** Set where `clocks` only explains why offsets between wall clocks do not matter. */
  readonly ignoresSkew?: boolean;
  /** How to move existing data or traffic over, after `Option.steps`. */
  readonly migration: readonly string[];
  /** Tests with their expected results, a partition among them. */
  readonly testing: readonly string[];
  /** How to cut a client off in staging, if a proxy in front of the service cannot do it. */
  readonly staging?: string;
  /** Metrics to watch, each with its call or query and an alert condition. */
  readonly monitoring: readonly { readonly signal: string; readonly alert: string }[];
  /** Where to look first when it misbehaves. */
  readonly debugging: string;
  /** Rollback steps in order, including anything that cannot be undone. */
  readonly rollback: readonly string[];
}
