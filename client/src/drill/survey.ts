/** Lists the functions that an exploring drill would call, for the confirmation dialog. */

import { tryOrUndefined } from '../../../core/text/attempt';
import { countWithNoun, truncateLine } from '../../../core/text/words';

/** The output of `netsplit drill --explore-list`. A function is named as `Shop.add/2`. */
export interface ExploreList {
  readonly functions: readonly string[];
  readonly leftOut: readonly { readonly name: string; readonly reason: string }[];
}

/** Line limits for the dialog, which cannot scroll. */
const [maxCalledLines, maxLeftOutLines] = [12, 4];

export function parseExploreList(text: string): ExploreList | undefined {
  const { functions, leftOut } = tryOrUndefined(() => JSON.parse(text)) ?? {};
  return Array.isArray(functions) && Array.isArray(leftOut) ? { functions, leftOut } : undefined;
}

/** Lists the unconfirmed functions, or returns undefined if there are none. `brief` is `whole` truncated to fit a dialog. */
export function describeUnconfirmedFunctions(
  { functions, leftOut }: ExploreList,
  confirmed: readonly string[],
): Record<'brief' | 'whole', string> | undefined {
  const added = functions.filter((name) => !confirmed.includes(name));
  if (added.length === 0) return undefined;
  const known = functions.length - added.length;
  const besides = known > 0 ? `, besides the ${known} that you have confirmed` : '';
  const textOf = (called: readonly string[], omitted: readonly string[]) =>
    [
      `Netsplit will call ${countWithNoun(added.length, 'function')} with generated arguments${besides}:`,
      ...called,
      ...(omitted.length > 0 ? ['', 'Left out:', ...omitted] : []),
    ].join('\n');
  const omitted = leftOut.map(({ name, reason }) => `${name}: ${reason}`);
  return { brief: textOf(truncateLines(added, maxCalledLines), truncateLines(omitted, maxLeftOutLines)), whole: textOf(added, omitted) };
}

function truncateLines(lines: readonly string[], most: number): readonly string[] {
  const shown = lines.length > most ? [...lines.slice(0, most - 1), `and ${lines.length - most + 1} more`] : lines;
  return shown.map((line) => truncateLine(line, 160));
}
