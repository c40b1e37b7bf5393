/** Validates what an assistant passes to the tool that marks suspicions. VS Code does not check a call against the tool's schema. */
import { isRecord } from '../../webview/messages';

export const maxSuspicions = 5;
export const maxLengths = { quote: 500, title: 200, steps: 1500, fix: 1000 } as const;

/** How many lines a quote may be away from its stated line. Models miscount by a few. */
const lineTolerance = 5;

/** A shorter quote must be its whole line, because a few characters match almost anywhere. */
const minPartialQuote = 8;

export interface Suspicion {
  /** Where the quote stands. Counts from 1. */
  readonly line: number;
  readonly rating: 'serious' | 'minor';
  readonly title: string;
  readonly steps: string;
  readonly fix: string;
}

/** Either all suspicions, or sentences that tell the assistant what to correct. */
export type CheckedSuspicions = { readonly suspicions: readonly Suspicion[] } | { readonly problems: readonly string[] };

export function checkSuspicions(given: unknown, source: string): CheckedSuspicions {
  if (!Array.isArray(given)) return { problems: ['`suspicions` must be an array. Pass an empty one if there are none.'] };
  if (given.length > maxSuspicions) return { problems: [`There are ${given.length} suspicions. Pass the worst ${maxSuspicions}.`] };
  const lines = source.split(/\r\n?|\n/).map(withSingleSpaces);
  const checked = given.map((each) => checkSuspicion(each, lines));
  const problems = checked.flatMap((each, index) => (typeof each === 'string' ? `Suspicion ${index + 1}: ${each}` : []));
  return problems.length > 0 ? { problems } : { suspicions: checked.filter((each) => typeof each !== 'string') };
}

/** Returns the suspicion, or what is wrong with it. */
function checkSuspicion(given: unknown, lines: readonly string[]): Suspicion | string {
  if (!isRecord(given)) return 'it must be an object with `line`, `quote`, `rating`, `title`, `steps` and `fix`.';
  const { line, rating } = given;
  const textOf = (name: string): string => (typeof given[name] === 'string' ? withoutControlCharacters(given[name]).trim() : '');
  const faults = Object.entries(maxLengths).flatMap(([name, most]) =>
    textOf(name) === '' || textOf(name).length > most ? `\`${name}\` must be a string of 1 to ${most} characters.` : [],
  );
  if (typeof line !== 'number' || !Number.isInteger(line) || line < 1) return ['`line` must be an integer from 1.', ...faults].join(' ');
  if (rating !== 'serious' && rating !== 'minor') return ['`rating` must be "serious" or "minor".', ...faults].join(' ');
  if (faults.length > 0) return faults.join(' ');
  const [nearest] = linesWithQuote(textOf('quote'), lines).sort((a, b) => Math.abs(a - line) - Math.abs(b - line));
  if (nearest === undefined) return `\`quote\` is not in the file. Read the file again, and copy the whole text of line ${line}.`;
  if (Math.abs(nearest - line) > lineTolerance) return `\`quote\` is not at line ${line}. The nearest match is line ${nearest}.`;
  return { line: nearest, rating, title: withSingleSpaces(textOf('title')), steps: textOf('steps'), fix: textOf('fix') };
}

/** Returns the numbers of the lines at which the quote starts. It may span lines, and white space need not match. */
function linesWithQuote(quote: string, lines: readonly string[]): number[] {
  const parts = quote.split('\n').map(withSingleSpaces);
  const isShort = parts.join('').length < minPartialQuote;
  const matches = (part: string, line: string | undefined): boolean => (isShort ? line === part : line?.includes(part) === true);
  return lines.flatMap((_, index) => (parts.every((part, offset) => matches(part, lines[index + offset])) ? index + 1 : []));
}

const withSingleSpaces = (text: string): string => text.replace(/\s+/g, ' ').trim();

/** Keeps line feeds and tabs. Removes the characters that reverse the direction of text too, which could disguise a message. */
const withoutControlCharacters = (text: string): string => text.replace(/(?![\n\t])[\p{Cc}\p{Bidi_Control}]/gu, '');
