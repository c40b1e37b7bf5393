/** Helpers for the short summary of a race or a drill: a row for each scenario, the coverage gaps, and the verdict. */

import { isOneOf } from '../../../core/text/one-of';
import { countWithNoun, truncateLine } from '../../../core/text/words';
import type { Report } from '../output/report';
import { type Colours, oneLine } from '../terminal/text';

export interface SummaryRow {
  readonly status: string;
  readonly name: string;
  readonly remark?: string | undefined;
  /** Extra lines to print below the row. */
  readonly notes?: readonly string[];
}

/** Whether a scenario was judged, rather than skipped, cut short or inconclusive. */
export const hasResult = ({ status }: Pick<SummaryRow, 'status'>): boolean => isOneOf(status, 'passed', 'survived', 'failed');

/** A longer name overflows its column instead of widening it for all rows. */
const maxNameWidth = 50;

export function rowLines(rows: readonly SummaryRow[], colours: Colours): readonly string[] {
  const paints: Record<string, Colours['dim']> = {
    failed: colours.red,
    passed: colours.green,
    fixed: colours.green,
    inconclusive: colours.yellow,
    info: colours.yellow,
  };
  const statusWidth = Math.max(0, ...rows.map(({ status }) => status.length));
  const nameWidth = Math.max(0, ...rows.map(({ name }) => (name.length > maxNameWidth ? 0 : name.length)));
  return rows.flatMap(({ status, name, remark = '', notes = [] }) => [
    `  ${(paints[status] ?? String)(status.replace('-', ' ').padEnd(statusWidth))}  ${oneLine(name).padEnd(nameWidth)}  ${oneLine(remark)}`.trimEnd(),
    ...notes.map((note) => `${' '.repeat(statusWidth + 4)}${colours.dim(oneLine(note))}`),
  ]);
}

/** Joins blocks of lines with a blank line between them, skipping empty blocks. */
export const joinParagraphs = (blocks: readonly (readonly string[])[]): string =>
  `${blocks.flatMap((lines) => lines.join('\n') || []).join('\n\n')}\n`;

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
