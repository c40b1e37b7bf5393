/** A symptom: its possible causes, how to confirm each, and the rules that look for them. */
import type { KnownLine } from './log/log-line';

export interface Symptom {
  readonly id: string;
  /** As a person would say it. */
  readonly title: string;
  /** What it looks like in logs and in the product. */
  readonly looksLike: string;
  /** Most likely first. */
  readonly hypotheses: readonly Hypothesis[];
  /** The lines by which a log shows it. A line may also suggest causes of other symptoms. */
  readonly lines?: readonly KnownLine[];
  readonly steps: Steps;
  /** What a test shows once the bug is fixed. */
  readonly verify: string;
  /** The test or alert that catches a regression. */
  readonly prevent: string;
}

/** How to collect evidence, as prose with code in backticks. A symptom has only the steps that help with it. */
export interface Steps {
  readonly reproduce: string;
  readonly logs: string;
  readonly quorum?: string;
  readonly timing?: string;
  readonly trace?: string;
  /** What to look at in Observer. */
  readonly observe?: string;
  readonly partition?: string;
}

export interface Hypothesis {
  /** Stable, and unique in the catalogue. */
  readonly id: string;
  readonly cause: string;
  /** How the cause makes the symptom. */
  readonly why: string;
  /** Rules that look for it in the code. */
  readonly rules: readonly string[];
  /** A look at the running system, in IEx on one of its nodes, and what it shows if this is the cause. */
  readonly look: string;
  /** `look` is a shell command instead. Either kind may have the placeholders of `causes.ts`, and never prints a cookie. */
  readonly shell?: true;
  /** `look` tells something only on the node at fault, which is `PEER` if that is known. */
  readonly onPeer?: true;
  readonly shows: string;
  readonly fix: string;
}
