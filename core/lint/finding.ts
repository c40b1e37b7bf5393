/** A finding as the linter reports it. Types only. */
import type { Refusal } from './gate/change';
import type { Finding, Rule } from './rule';
import type { Weighed } from './severity';

/** A finding with the rule that made it and the severity that it has here. */
export interface LintFinding extends Weighed {
  readonly rule: Rule;
  /** The findings of other rules for the same defect, which a baseline may hold. */
  readonly duplicates?: readonly Reported[];
  /** Its edits that the gate has refused, once they were asked for. `isFirst`: it would have been the first in the menu. */
  readonly refusals?: readonly (Refusal & { readonly isFirst: boolean })[];
}

/** The part of a finding by which a baseline knows it. */
export type Reported = Pick<Finding, 'range' | 'alsoAt' | 'formerRule'> & { readonly rule: Pick<Rule, 'id'> };
