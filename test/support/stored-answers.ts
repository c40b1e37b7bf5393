/** Reads back the answers that a knowledge base holds. */
import { readEmbeddedData, sectionsOf } from '../../design/shared/learnings';

/** The answers embedded in a decision's section. They are not validated here. */
export interface StoredAnswers {
  readonly id: string;
  readonly answers: unknown;
}

/** Returns the answers embedded in Netsplit's generated sections, including damaged ones, in source order. */
export function storedAnswers(text: string): readonly StoredAnswers[] {
  return sectionsOf(text).flatMap(({ id, content }) => readEmbeddedData(content, 'answers').map((answers) => ({ id, answers })));
}
