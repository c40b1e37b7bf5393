/** Finds the assumptions that code must not be generated on without asking. */
import { neverAsked, questionsFor, useCaseOf } from './decide';
import type { QuestionId } from './questions';
import type { AnswerValue, Decision, Question } from './types';

/** The answers that admit a design which loses or duplicates data if they are wrong. `false` also stands for no answer. */
const riskyAnswers: Readonly<Partial<Record<QuestionId, readonly AnswerValue[]>>> = {
  survives: [false],
  rolling: [true],
  disks: [true],
  network: ['private'],
  twice: ['harmless', 'refused', 'merges', false],
  held: ['moment', 'job', 'process', 'minutes', 'days', false],
  ordered: [false],
  offline: [false],
  external: [false],
  alone: [true],
  shared: [false],
  crossRegion: [false],
};

/** Returns the questions that can change the design, were not asked yet, and whose assumed answer risks data. The weightiest is first. */
export function riskyQuestionsOf({ situation, assumed }: Decision): readonly Question[] {
  const answers: Readonly<Record<string, unknown>> = { ...useCaseOf(situation)?.answers };
  const isRisky = (id: string) => riskyAnswers[id as QuestionId]?.some((value) => value === (answers[id] ?? false));
  return assumed
    .filter(({ question: id }) => situation[id] === undefined && !neverAsked(situation.kind).includes(id) && isRisky(id))
    .flatMap(({ question }) => questionsFor(situation.kind).filter(({ id }) => id === question));
}
