/** Stub rules for tests in which the specific rule does not matter. */

import { callsTo } from '../../core/elixir/facts';
import type { Call } from '../../core/elixir/ir';
import type { Rule } from '../../core/lint/rule';
import type { Range } from '../../core/text/positions';

/** Builds a rule that reports nothing by default. `parts` overrides its properties. */
export function rule(id: string, parts: Partial<Rule> = {}): Rule {
  return {
    id,
    summary: 'A rule of a test.',
    category: 'correctness',
    severity: 'warning',
    triggers: {},
    check: () => [],
    ...parts,
  };
}

/** A rule that finds every call of a function. */
export function callRule(id: string, mfa: string, rangeOf: (call: Call) => Range = (call) => call.callee): Rule {
  return rule(id, {
    triggers: { calls: [mfa] },
    *check(file) {
      for (const call of callsTo(file, [mfa])) yield { range: rangeOf(call), message: 'Called.' };
    },
  });
}
