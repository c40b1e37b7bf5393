/**
 * Summarises the default scenarios of `netsplit verify` (the built-in drill scenarios that run alongside drill files), for its view
 * and the knowledge base. The id of a check ends with its scenario.
 */
import type { Check } from '../../../lab/verify/result';

type Outcome = Pick<Check, 'kind' | 'id' | 'status'>;

/** Returns e.g. `1 failed (meet), 8 passed, 1 skipped (clock)`, or `''` if `checks` has no default scenario. */
export function describeDefaultScenarios(checks: readonly Outcome[]): string {
  const defaults = checks.filter(({ kind }) => kind === 'default');
  return (['failed', 'inconclusive', 'passed', 'survived', 'skipped'] as const)
    .flatMap((status) => {
      const names = defaults.filter((check) => check.status === status).map(({ id }) => id.split(':').at(-1));
      if (names.length === 0) return [];
      if (status === 'survived') return `${names.length} survived, with none of your code checked`;
      return status === 'passed' ? `${names.length} passed` : `${names.length} ${status} (${names.join(', ')})`;
    })
    .join(', ');
}
