/** A finding and its rule, as documents need them: plain data that also travels between server and client. */
import { pageOf } from './pages/index';
import type { Rule } from './rule';

/** What a document needs of a rule. */
export interface RuleFacts {
  readonly id: string;
  readonly summary: string;
  readonly category: string;
  readonly rationale: string;
  readonly references: readonly string[];
  /** Only for a retired rule: why it was retired, and what replaces it. */
  readonly retired?: string;
  /** `path` is where the text stands, where that is not a file of code in Elixir. */
  readonly examples: readonly { readonly title: string; readonly bad?: string; readonly good?: string; readonly path?: string }[];
}

export function factsOfRule({ id, summary, category }: Rule): RuleFacts {
  const { rationale, references, examples } = pageOf({ id });
  return { id, summary, category, rationale, references, examples: examples.map(({ markdown, withOneRemedy, ...example }) => example) };
}

/** What a document needs of a finding. */
export interface FindingFacts {
  readonly rule: RuleFacts;
  readonly message: string;
  /** Relative to the project, with `/`. */
  readonly path: string;
  /** From 1. */
  readonly line: number;
  /** The code around it as it is. */
  readonly before: string;
  /** The code around it with the fix applied, where there is one. */
  readonly after?: string;
}
