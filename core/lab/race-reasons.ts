/** Words and counts the reasons why race scenarios have no verdict. */

import { groupBy } from '../text/collections';
import { joinWithAnd } from '../text/words';

interface Undecided {
  readonly reason?: string;
  readonly reasonForAnyCall?: string;
}

/** Returns e.g. ` (ArgumentError, after using the fake Shop.Bank)`, for the first line of a reason. */
export function exceptionRemark({ raised, fakes = [] }: { readonly raised: string; readonly fakes?: readonly string[] }): string {
  return ` (${raised}${fakes.length > 0 ? `, after using the ${fakes.length > 1 ? 'fakes' : 'fake'} ${joinWithAnd(fakes)}` : ''})`;
}

/**
 * Words a reason about one call, also with `a call` for its function, so that scenarios which differ only in that function can share it.
 * `predicate` follows the call's name.
 */
export function reasonAbout(name: string, predicate: string): Required<Undecided> {
  const anyCall = name.replace(/^(?:[A-Z]\w*\.)+[a-z_]\w*[?!]?(?:\/\d+)?(?= |$)/, 'a call');
  return { reason: `${name} ${predicate}`, reasonForAnyCall: `${anyCall} ${predicate}` };
}

export const firstLineOf = (reason: string): string => reason.split('\n')[0] ?? '';

/** Counts the scenarios' reasons by their first line, the commonest first. A reason that several calls share names none of them. */
export function sharedReasons(results: readonly Undecided[]): readonly { reason: string; count: number }[] {
  const reasons = results.flatMap(({ reason, reasonForAnyCall }) =>
    reason === undefined ? [] : { reason, shared: reasonForAnyCall ?? reason },
  );
  return [...groupBy(reasons, ({ shared }) => firstLineOf(shared)).values()]
    .map((group) => {
      const [{ reason, shared }] = group;
      return { reason: group.some((other) => firstLineOf(other.reason) !== firstLineOf(reason)) ? shared : reason, count: group.length };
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
