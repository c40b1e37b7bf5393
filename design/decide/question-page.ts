/** Reads the questions from `questions.md`. */
import { type Document, Prose, type Section } from '../shared/prose';
import type { AnswerValue, Question } from './types';

type Choice = NonNullable<Question['choices']>[number] & {
  /** The choice as a sentence fragment, such as `you run Redis`. */
  readonly clause: string;
};

/** A `Question`, plus the data that the engine needs to try typical answers and to phrase them. */
export type QuestionDefinition = {
  readonly text: string;
  readonly help: string;
  /** Representative answers with their estimated share of users, likeliest first. Used to ask the most relevant question first. */
  readonly usual: readonly (readonly [AnswerValue, number])[];
} & (
  | { readonly kind: 'one' | 'many'; readonly choices: readonly Choice[] }
  | { readonly kind: 'yes-no'; readonly clauses: readonly [yes: string, no: string] }
  | { readonly kind: 'number'; readonly range: NonNullable<Question['range']> }
);

export const questionLabels = ['Id', 'Help', 'Kind', 'Usual', 'Yes', 'No', 'Unit', 'Whole', 'Minimum', 'Maximum'] as const;
export const choiceLabels = ['Id', 'Detail', 'Clause', 'Alone'] as const;

/** Parses the questions, keyed by id, in document order. */
export function parseQuestions(page: Document): Readonly<Record<string, QuestionDefinition>> {
  return Object.fromEntries(page.sections.map((section) => parseQuestion(page, section)));
}

function parseQuestion(page: Document, section: Section): readonly [id: string, question: QuestionDefinition] {
  const prose = new Prose<(typeof questionLabels)[number]>(page, page, {}, section);
  const kind = prose.choice('Kind', ['one', 'many', 'yes-no', 'number'] as const);
  const usual = prose.list('Usual').map((item) => {
    const [, answer = '', share] = /^(.+): ([\d.]+)$/.exec(item) ?? prose.fail('Usual', 'has items such as `postgres, redis: 0.2`');
    return [{ one: answer, many: answer.split(', '), 'yes-no': answer === 'yes', number: Number(answer) }[kind], Number(share)] as const;
  });
  const [id, asked] = [prose.text('Id'), { text: section.title, help: prose.text('Help'), usual }];
  if (kind === 'yes-no') return [id, { ...asked, kind, clauses: [prose.text('Yes'), prose.text('No')] }];
  if (kind !== 'number') return [id, { ...asked, kind, choices: section.sections.map((choice) => choiceOf(page, choice)) }];
  const range = { minimum: Number(prose.text('Minimum')), maximum: Number(prose.text('Maximum')), unit: prose.text('Unit') };
  return [id, { ...asked, kind, range: prose.has('Whole') ? { ...range, isWhole: true } : range }];
}

function choiceOf(page: Document, section: Section): Choice {
  const prose = new Prose<(typeof choiceLabels)[number]>(page, page, {}, section);
  const choice = { id: prose.text('Id'), text: section.title, detail: prose.text('Detail'), clause: prose.text('Clause') };
  return prose.has('Alone') ? { ...choice, alone: true } : choice;
}
