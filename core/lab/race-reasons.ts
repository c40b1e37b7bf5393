/** Words and counts the reasons why race scenarios have no verdict. */

import { groupBy } from '../text/collections';
import { joinWithAnd } from '../text/words';

interface Undecided {
  readonly reason?: string;
}

/** Returns e.g. ` (ArgumentError, after using the fake Shop.Bank)`, for the first line of a reason. */
export function exceptionRemark({ raised, fakes = [] }: { readonly raised: string; readonly fakes?: readonly string[] }): string {
  return ` (${raised}${fakes.length > 0 ? `, after using the ${fakes.length > 1 ? 'fakes' : 'fake'} ${joinWithAnd(fakes)}` : ''})`;
}

/** Replaces the function or action that a reason begins with, so that reasons which differ only in that name are equal. */
export const withoutCallName = (reason: string): string => reason.replace(/^(?:[A-Z]\w*\.)+[a-z_]\w*[?!]?(?:\/\d+)?(?= )/, 'a call');

export const firstLineOf = (reason: string): string => reason.split('\n')[0] ?? '';

/** Counts the scenarios' reasons by their first line, the commonest first. A reason that several calls share names none of them. */
export function sharedReasons(results: readonly Undecided[]): readonly { reason: string; count: number }[] {
  const reasons = results.flatMap((result) => result.reason ?? []);
  return [...groupBy(reasons, (reason) => withoutCallName(firstLineOf(reason))).values()]
    .map((group) => {
      const [first] = group;
      return { reason: new Set(group.map(firstLineOf)).size > 1 ? withoutCallName(first) : first, count: group.length };
    })
    .sort((x, y) => y.count - x.count);
}

/** Explains a run in which no scenario has a verdict. */
export function nothingJudgedMessage(results: readonly Undecided[]): string {
  const [commonest] = sharedReasons(results);
  if (!commonest) return 'no scenario could be judged.';
  const share = commonest.count < results.length ? `in ${commonest.count} of ${results.length}, ` : '';
  return `no scenario could be judged: ${share}${commonest.reason}`;
}
