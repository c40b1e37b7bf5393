/** Converts a file's lint result to the plain data that a cache file holds, and back. */
import { isCap, type LintFinding, type LintResult } from '../../core/lint/linter';
import type { Rule } from '../../core/lint/rule';

type StoredFinding = Omit<LintFinding, 'rule'> & { readonly rule: string };

export interface StoredResult {
  readonly findings: readonly StoredFinding[];
  readonly suppressed: readonly StoredFinding[];
  readonly caps: readonly { readonly rule: string; readonly error: unknown }[];
}

/** Returns undefined if a rule crashed, so that the result is not cached and every run reports the crash. */
export function toStoredResult({ findings, suppressed, failures }: LintResult): StoredResult | undefined {
  const plain = ({ rule, suggestions: _, unless: __, whyNoEdit: ___, ...rest }: LintFinding): StoredFinding => ({ ...rest, rule: rule.id });
  if (!failures.every(isCap)) return undefined;
  const caps = failures.map(({ rule, error }) => ({ rule: rule.id, error }));
  return { findings: findings.map(plain), suppressed: suppressed.map(plain), caps };
}

export function fromStoredResult({ findings, suppressed, caps }: StoredResult, byId: ReadonlyMap<string, Rule>): LintResult {
  const restored = <Item extends { readonly rule: string }>(items: readonly Item[]) =>
    items.map(({ rule, ...rest }) => ({ ...rest, rule: byId.get(rule) as Rule }));
  return { findings: restored(findings), suppressed: restored(suppressed), failures: restored(caps), settled: [] };
}
