/** A symptom: its possible causes, how to confirm each, and the rules that look for them. */
import type { KnownLine } from './log/log-line';

export interface Symptom {
  readonly id: string;
  /** The symptom in a user's words. */
  readonly title: string;
  /** How the symptom appears in logs and in the application. */
  readonly looksLike: string;
  /** Most likely first. */
  readonly hypotheses: readonly Hypothesis[];
  /** The log lines that indicate this symptom. A line may also suggest causes of other symptoms. */
  readonly lines?: readonly KnownLine[];
  readonly steps: Steps;
  /** How to verify that the bug is fixed. */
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
  /** Instructions for inspecting a node in Observer. */
  readonly observe?: string;
  readonly partition?: string;
}

export interface Hypothesis {
  /** Stable, and unique in the catalogue. */
  readonly id: string;
  readonly cause: string;
  /** How the cause produces the symptom. */
  readonly why: string;
  /** Ids of the lint rules that detect this cause. */
  readonly rules: readonly string[];
  /** A command that confirms the cause, to run in IEx on a node. `shows` describes the expected output. */
  readonly look: string;
  /** Set if `look` is a shell command. Either kind may contain the placeholders of `placeholders.ts`, and must never print a cookie. */
  readonly shell?: true;
  /** Set if `look` must run on the faulty node, which is `PEER` if known. */
  readonly onPeer?: true;
  readonly shows: string;
  readonly fix: string;
}
