/** The design questions other than the kind. Their ids are the keys in answers files. */
import { parseQuestions, type QuestionDefinition } from './question-page';
import page from './questions.md';
import type { AnswerValue, CapAnswer, Question, Situation } from './types';

/** An external service that a team may already run. */
export type Service = 'postgres' | 'store' | 'redis' | 'etcd' | 'kafka';

/** Acceptable delays until other nodes see a change, strictest first. */
export const delayLevels = ['now', 'seconds', 'minutes'] as const;

/** How long one owner holds a lock, slot or reservation. */
export type HoldDuration = 'moment' | 'job' | 'process' | 'minutes' | 'days' | 'indefinitely';

export type Platform = 'kubernetes' | 'fly' | 'hosts';

/** Typed answers for the engine. A missing key means unknown. */
export interface Answers {
  readonly runs?: readonly (Service | 'mysql' | 'embedded')[];
  readonly network?: 'private' | 'open' | 'none';
  readonly nodes?: number;
  readonly regions?: boolean;
  readonly writesPerSecond?: number;
  readonly sustainedWrites?: number;
  readonly count?: number;
  readonly gigabytes?: number;
  readonly twice?: 'harmless' | 'refused' | 'merges' | 'damage';
  readonly survives?: boolean;
  readonly late?: (typeof delayLevels)[number];
  readonly reads?: 'seldom' | 'often';
  readonly held?: HoldDuration;
  readonly ordered?: boolean;
  readonly offline?: boolean;
  readonly disks?: boolean;
  readonly alone?: boolean;
  readonly purge?: boolean;
  readonly numbering?: 'time' | '64-bit' | 'increasing' | 'gapless';
  readonly costly?: boolean;
  readonly anonymous?: boolean;
  readonly shared?: boolean;
  readonly crossRegion?: boolean;
  readonly lives?: 'on-demand' | 'always' | 'pinned' | 'on-demand-pinned';
  readonly rolling?: boolean;
  readonly outage?: boolean;
  readonly external?: boolean;
  readonly days?: number;
  readonly partition?: CapAnswer;
  readonly platform?: Platform;
}

export type QuestionId = keyof Answers;
export type NumericQuestionId = 'nodes' | 'writesPerSecond' | 'sustainedWrites' | 'count' | 'gigabytes';

export const questions = parseQuestions(page) as Readonly<Record<QuestionId, QuestionDefinition>>;

/** The answers of a situation, without those that are `unknown`. */
export function answersOf(situation: Situation): Answers {
  const known: Record<string, unknown> = {};
  for (const id in questions) {
    const value = situation[id];
    if (value !== undefined && value !== 'unknown') known[id] = id === 'runs' ? servicesIn(value) : value;
  }
  return known;
}

/** Normalizes `runs`. Options are written for Postgres, so `mysql` also adds `postgres`. If both were given, `mysql` is dropped. */
function servicesIn(value: AnswerValue): readonly AnswerValue[] {
  const given = [value].flat().filter((service) => service !== 'none');
  if (given.includes('postgres')) return given.filter((service) => service !== 'mysql');
  return given.includes('mysql') ? ['postgres', ...given] : given;
}

/** Returns a question for display, without the engine's internal fields. */
export function questionOf(id: QuestionId): Question {
  const { text, help, ...rest } = questions[id];
  if ('choices' in rest) {
    const choices = rest.choices.map(({ clause: _, ...choice }) => choice);
    return { id, text, help, kind: rest.kind, choices };
  }
  return 'range' in rest ? { id, text, help, kind: rest.kind, range: rest.range } : { id, text, help, kind: rest.kind };
}

/** An answer as part of a sentence: `you run Redis`, `there are 200 nodes`. */
export function clauseOf(id: QuestionId, value: AnswerValue | undefined): string {
  const question = questions[id];
  if (question.kind === 'number') return `there ${value === 1 ? 'is' : 'are'} ${amountOf(id, Number(value))}`;
  if (question.kind === 'yes-no') return question.clauses[value === true ? 0 : 1];
  const given = [value].flat();
  const chosen = question.choices.filter(({ id: choice }) => given.includes(choice) && !(choice === 'postgres' && given.includes('mysql')));
  const clauses = chosen.map((choice) => choice.clause);
  return clauses.length === 0 ? 'you run no database or other service' : clauses.join(' and ');
}

/** Formats numbers with comma thousands separators, regardless of locale. */
export const thousandsFormat = new Intl.NumberFormat('en-US');

/** Formats a number with its question's unit: `200 nodes`, `125,000 changes a second`. */
export function amountOf(id: QuestionId, value: number): string {
  const question = questions[id];
  const unit = question.kind === 'number' ? question.range.unit : '';
  return value === 1 ? `1 ${unit.replace(/ies\b/, 'y').replace(/s\b/, '')}` : `${thousandsFormat.format(value)} ${unit}`;
}
