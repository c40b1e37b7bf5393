/** What the page of a rule says, and a case of its tests. Both are written in Markdown: see docs/contributing/README.md. Types only. */
import type { Range } from '../../text/positions';
import type { Severity } from '../rule';

export interface Page {
  /** The generated sentence of a rule whose first edit has a proof in `test/proofs`. */
  readonly proof?: string | undefined;
  /** Markdown: why it matters, when it does not, what the fix does. Hovers show the first sentence, below the message. */
  readonly rationale: string;
  /** All that is written by hand above the examples: the rationale, and further sections. */
  readonly introduction: string;
  readonly examples: readonly ShownExample[];
  readonly references: readonly string[];
}

/**
 * `bad` is reported exactly where comments `# ^^^` under a line point; `good` is not reported; where the rule has a fix, `bad` with `good` says
 * that the fix turns the one into the other, character for character.
 */
export interface Example {
  readonly title: string;
  readonly bad?: string;
  readonly good?: string;
  /** For each suggestion of the first finding in `bad`, the files that it changes, by path. */
  readonly suggested?: readonly Readonly<Record<string, string>>[];
  /** The rule that reports what a suggestion leaves undone. */
  readonly remaining?: string;
  /** Of the gravest finding in `bad`, where it is not the rule's. */
  readonly severity?: Severity;
  /** The findings in `bad` are for the strict profile only. */
  readonly strict?: true;
  /** Where the text stands. A file that is not Elixir, such as `rel/vm.args.eex`, is looked at by `checkProject`, always within a project. */
  readonly path: string;
  /** Other files of the project by path, for rules that look beyond the file; without them the file is alone. */
  readonly project?: Readonly<Record<string, string>>;
}

export interface ShownExample extends Pick<Example, 'title' | 'bad' | 'good' | 'path'> {
  /** All below its heading. */
  readonly markdown: string;
  /** The same with only its first remedy. Absent where it shows none. */
  readonly withOneRemedy?: string;
}

/** An example where it is written. */
export interface Case extends Example {
  readonly file: string;
  /** Of its heading, from 1. */
  readonly line: number;
  /** In the file: all below its heading, and the labelled blocks of its expected edits; `alternatives` are the suggestions after the first. */
  readonly ranges: { readonly body: Range; readonly suggested?: Range; readonly alternatives?: Range; readonly good?: Range };
}
