/** Types for rule documentation pages and rule test cases. Both are written in Markdown: see docs/contributing/rules.md. */
import type { Range } from '../../text/positions';
import type { Severity } from '../rule';

export interface Page {
  /** A generated sentence stating that the rule's first edit is proven by a test in `test/proofs`. */
  readonly proof?: string | undefined;
  /** The Markdown above the first section: why the finding matters. Hovers show its first sentence. */
  readonly reason: string;
  /** The reason, followed by the background and the advice on fixing. SARIF and generated documents quote it. */
  readonly rationale: string;
  /** The authored `##` sections in page order, without the references. */
  readonly sections: readonly PageSection[];
  readonly examples: readonly ShownExample[];
  readonly references: readonly string[];
}

export interface PageSection {
  readonly title: string;
  /** `examples` are run as tests. An `excerpt` (the "In short" section) quotes the key lines of long examples. */
  readonly kind: 'examples' | 'excerpt' | 'prose';
  /** The section's Markdown, without its heading. */
  readonly markdown: string;
}

/**
 * An example that is also a test. The rule must report `bad` exactly at its `# ^^^` comments, and must not report `good`. If the rule has a
 * fix and both are given, the fix must turn `bad` into exactly `good`.
 */
export interface Example {
  readonly title: string;
  readonly bad?: string;
  readonly good?: string;
  /** For each suggestion of the first finding in `bad`, the files that it changes, by path. */
  readonly suggested?: readonly Readonly<Record<string, string>>[];
  /** All conflicts of the first finding's first suggestion. */
  readonly conflicts?: readonly ExpectedRemark[];
  /** Why the first finding has no edit. */
  readonly whyNoEdit?: ExpectedRemark;
  /** The id of a rule that still reports a finding after the suggestion is applied. */
  readonly remaining?: string;
  /** The severity of the most severe finding in `bad`, if it differs from the rule's. */
  readonly severity?: Severity;
  /** The findings in `bad` are for the strict profile only. */
  readonly strict?: true;
  /** The example's file path. A non-Elixir file, such as `rel/vm.args.eex`, is checked by `checkProject`, always within a project. */
  readonly path: string;
  /** The texts of the project's other files, by path. If absent, the example is linted without a project. */
  readonly project?: Readonly<Record<string, string>>;
}

/** A conflict, or a reason for having no edit, as a case states it. */
export interface ExpectedRemark {
  /** The message, or a part of it. */
  readonly message: string;
  /** A part of the line at which the remark begins. Undefined if it has no place. */
  readonly code: string | undefined;
  /** Undefined for the example's own file. */
  readonly path: string | undefined;
}

export interface ShownExample extends Pick<Example, 'title' | 'bad' | 'good' | 'path'> {
  /** The example's Markdown, without its heading. */
  readonly markdown: string;
  /** Like `markdown`, but with only one correction. Absent if the example shows none. */
  readonly withOneCorrection?: string;
}

/** An example with its location in a Markdown file. */
export interface RuleTestCase extends Example {
  readonly file: string;
  /** The 1-based line of the heading. */
  readonly line: number;
  /**
   * Ranges in the Markdown file. `body` is everything below the heading, and the others are the labelled blocks of expected code.
   * `alternatives` covers the suggestions after the first.
   */
  readonly ranges: { readonly body: Range; readonly suggested?: Range; readonly alternatives?: Range; readonly good?: Range };
}
