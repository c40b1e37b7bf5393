/** Findings and rules as serializable data, for generated documents and for messages between server and client. */
import { pageOf } from './pages/index';
import type { Rule, Severity } from './rule';

/** The parts of a rule that generated documents show. */
export interface RuleFacts {
  readonly id: string;
  readonly summary: string;
  readonly category: string;
  readonly rationale: string;
  readonly references: readonly string[];
  /** An example has a `path` if it is not an ordinary Elixir source file. */
  readonly examples: readonly { readonly title: string; readonly bad?: string; readonly good?: string; readonly path?: string }[];
}

export function factsOfRule({ id, summary, category }: Rule): RuleFacts {
  const { rationale, references, examples } = pageOf({ id });
  return { id, summary, category, rationale, references, examples: examples.map(({ markdown, withOneCorrection, ...example }) => example) };
}

/** The parts of a finding that generated documents show. */
export interface FindingFacts {
  readonly rule: RuleFacts;
  readonly severity?: Severity;
  readonly message: string;
  /** Relative to the project, with `/`. */
  readonly path: string;
  /** 1-based. */
  readonly line: number;
  /** The current code around the finding. */
  readonly before: string;
  /** The code around the finding after its fix, if it has one. */
  readonly after?: string;
}
