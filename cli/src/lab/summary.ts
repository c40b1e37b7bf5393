/** Counts and short lists for the verdicts of all tools. */

import { isOneOf } from '../../../core/text/one-of';
import { countWithNoun, truncateLine } from '../../../core/text/words';
import type { Report } from '../output/report';
import { oneLine } from '../terminal/text';

/** Whether a scenario was judged, rather than skipped, cut short or inconclusive. */
export const hasResult = ({ status }: { readonly status: string }): boolean => isOneOf(status, 'passed', 'survived', 'failed');

/** Lists the first `most` names, as in `a, b and 3 more`. */
export function abbreviateList(names: readonly string[], most: number): string {
  return `${names.slice(0, most).join(', ')}${names.length > most ? ` and ${names.length - most} more` : ''}`;
}

/** Shortens reasons for a headline: the first one without its advice and its full stop, and how many others there are. */
export function abbreviateReasons(reasons: readonly string[]): string | undefined {
  const [first, ...others] = new Set(reasons.map((reason) => reason.split(/\.(?= [A-Z`]|$)|:?\n/m)[0] ?? ''));
  if (first === undefined) return undefined;
  const clause = truncateLine(oneLine(first), 200).replace(/^(?:An?|It|No|The)(?= )/, (word) => word.toLowerCase());
  return others.length > 0 ? `${clause} (and ${countWithNoun(others.length, 'other reason')})` : clause;
}

/** Counts the hidden findings, as in ` (2 suppressed, 1 in the baseline)`. Returns '' if there are none. */
export function describeHiddenFindings({ summary: { suppressed, inBaseline } }: Report): string {
  const parts = [suppressed > 0 && `${suppressed} suppressed`, inBaseline > 0 && `${inBaseline} in the baseline`].filter(Boolean);
  return parts.length > 0 ? ` (${parts.join(', ')})` : '';
}

export function countByStatus<Status extends string>(statuses: readonly Status[], results: readonly { readonly status: Status }[]) {
  return Object.fromEntries(statuses.map((status) => [status, results.filter((result) => result.status === status).length]));
}

/** Formats counts as `1 failed, 2 not run`. */
export function describeStatusCounts(amounts: Readonly<Record<string, number>>): string {
  return Object.entries(amounts)
    .flatMap(([status, amount]) => (amount > 0 ? [`${amount} ${status.replace('-', ' ')}`] : []))
    .join(', ');
}
