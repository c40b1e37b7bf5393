/** Finds the rules that would report a finding's defect if its own rule were off. */
import { type LintFinding, lint, overlapsOrSharesLine } from '../lint/linter';
import type { LintedFile } from './linting';

/** Returns the ids of all rules that must be off for the finding's underline to go, its own first. */
export function rulesBehind(finding: LintFinding, { text, facts, gate: { options } }: LintedFile): readonly string[] {
  const ids = new Set([finding, ...(finding.duplicates ?? [])].map(({ rule }) => rule.id));
  // The loop also visits the ids that it adds.
  for (const id of ids) {
    const yielding = options.rules.filter((rule) => rule.yieldsTo?.includes(id) && !ids.has(rule.id));
    if (yielding.length === 0) continue;
    const { findings } = lint(facts(), { ...options, rules: yielding, candidates: yielding });
    for (const { rule, range } of findings) if (overlapsOrSharesLine(text, range, finding.range)) ids.add(rule.id);
  }
  return [...ids];
}
