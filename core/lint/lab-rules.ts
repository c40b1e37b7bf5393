/** What the lab reports. Configuration, comments and baselines take these ids as they take those of `check`, which never reports them. */
import { drillRules } from './drill-rules';
import { raceRules } from './race-rules';
import type { Rule } from './rule';

export const labRules: readonly Rule[] = [...raceRules, ...drillRules].map((rule) => ({
  ...rule,
  triggers: {},
  check: () => [],
  references: [],
}));

export function labRule(id: string): Rule | undefined {
  return labRules.find((rule) => rule.id === id);
}
