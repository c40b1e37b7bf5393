/** A finding as the linter reports it. Types only. */
import type { Refusal } from './gate/change';
import type { Finding, NoEditReason, Rule } from './rule';
import type { FindingWithSeverity } from './severity';

/** A finding with its rule and its effective severity. */
export interface LintFinding extends FindingWithSeverity {
  readonly rule: Rule;
  /** Other rules' findings for the same defect. A baseline may list any of them. */
  readonly duplicates?: readonly FindingIdentity[];
  /** The edits that the gate refused, once edits have been requested. `isFirst` marks one that would have been first in the menu. */
  readonly refusals?: readonly (Refusal & { readonly isFirst: boolean })[];
  /** Why the finding has no edit, once edits have been requested. */
  readonly noEditReason?: NoEditReason | undefined;
}

/** The fields that identify a finding in a baseline. */
export type FindingIdentity = Pick<Finding, 'range' | 'alsoAt' | 'formerRule'> & { readonly rule: Pick<Rule, 'id'> };
