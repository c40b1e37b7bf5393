/** Which rule ids settings, flags and comments may name. */
import { didYouMean } from '../text/nearest';
import { labRules } from './lab-rules';
import type { Rule } from './rule';

/**
 * Maps the id of a merged rule to the rule that reports its findings, with `formerRule` set. Stored settings, comments and baselines with
 * the merged id still apply to those findings.
 */
export const mergedRules: ReadonlyMap<string, string> = new Map([['atomics-read-modify-write', 'kv-get-then-put']]);

/** Returns the warning for a setting whose id names no rule, or undefined if the id is known. */
export function unknownRuleWarning(id: string, rules: readonly Rule[]): string | undefined {
  const ids = [...rules, ...labRules].map((rule) => rule.id);
  if (ids.includes(id) || mergedRules.has(id)) return undefined;
  return `There is no rule \`${id}\`, so this setting has no effect.${didYouMean(id, ids) || ' Remove it.'}`;
}
