/** Validates the outcome that an assistant reports for one suspicion, and words it as the assistant's claim. */
import { isLineNumber, isRecord } from '../../webview/messages';
import type { Suspicion } from './input';

export interface Outcome {
  readonly isReproduced: boolean;
  /** The race or drill file, as the user should see it. */
  readonly file: string;
}

export interface ReportedOutcome extends Outcome {
  readonly line: number;
  readonly title: string | undefined;
}

/** Returns the outcome, or what is wrong with it. The schema requires `suspicions`, so an empty list beside it is ignored. */
export function checkOutcome(given: unknown, suspicions?: unknown): ReportedOutcome | string {
  if (Array.isArray(suspicions) && suspicions.length > 0)
    return 'Pass either `suspicions`, after a review, or `outcome`. Beside an `outcome`, `suspicions` must be empty.';
  if (!isRecord(given)) return '`outcome` must be an object with `line`, `reproduced` and `file`.';
  const { line, title, reproduced, file } = given;
  if (!isLineNumber(line)) return '`line` must be an integer from 1.';
  if (typeof reproduced !== 'boolean') return '`reproduced` must be true or false. Report no outcome for an inconclusive run.';
  if (typeof file !== 'string') return '`file` must be a string: the path of the race or drill file that ran.';
  return { line, title: typeof title === 'string' ? title : undefined, isReproduced: reproduced, file };
}

/** Returns the index of the suspicion that is meant, or what to correct. The title decides first, because an edit moves the line. */
export function indexOfReported(
  { line, title }: ReportedOutcome,
  suspicions: readonly Pick<Suspicion, 'line' | 'title'>[],
): number | string {
  if (suspicions.length === 0) return 'This file has no underlined suspicion, so give the outcome in the chat only.';
  const titled = suspicions.filter((each) => each.title === title?.trim());
  const [found, another] = titled.length === 1 ? titled : (titled.length > 1 ? titled : suspicions).filter((each) => each.line === line);
  if (found && !another) return suspicions.indexOf(found);
  return ['Give the `line` and `title` of one of these:', ...suspicions.map((each) => `Line ${each.line}: ${each.title}`)].join('\n');
}

export function suspicionMessage(title: string, outcome: Outcome | undefined): string {
  if (!outcome) return `Suspected, not reproduced: ${title}`;
  return outcome.isReproduced
    ? `The assistant says it reproduced this with ${outcome.file}: ${title}`
    : `The assistant says this did not reproduce, as ${outcome.file} passed: ${title}`;
}
