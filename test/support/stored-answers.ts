/** Reads back the answers that a knowledge base holds. */
import { embeddedIn, sectionsOf } from '../../design/shared/learnings';

/** Answers that were written into a section with its decision; whoever reads them checks them. */
export interface StoredAnswers {
  readonly id: string;
  readonly answers: unknown;
}

/** The answers that are embedded in sections of ours, in the order of the text; those of damaged sections too. */
export function storedAnswers(text: string): readonly StoredAnswers[] {
  return sectionsOf(text).flatMap(({ id, content }) => embeddedIn(content, 'answers').map((answers) => ({ id, answers })));
}
