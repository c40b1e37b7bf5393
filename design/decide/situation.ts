/** Parses and validates a situation from an answers file, a flag, a message or a page's saved state. */

import { previewJson } from '../../core/text/json-preview';
import { didYouMean } from '../../core/text/nearest';
import { decide, kindQuestion, questionsFor } from './decide';
import { options } from './options/index';
import { amountOf, type QuestionId } from './questions';
import { booleanIn, isAmbiguousNumber, isBlank, itemsIn, matchId, numberIn } from './spelling';
import type { AnswerValue, Question, Situation } from './types';

/** A validation error. `path` is the offending key, or empty for the whole input. */
export interface SituationError {
  readonly path: string;
  readonly message: string;
}

/** The answer to a question that somebody was asked and cannot answer: it is not asked again. */
export const unknownAnswer = 'unknown';

/** Every question, starting with the kind. */
export const allQuestions: readonly Question[] = [kindQuestion, ...questionsFor(undefined)];

/** Returns the source text of the unquoted number at a key path. The parsed value is not enough, since `1.200` loses its zeros. */
export type NumberSource = (path: string) => string | undefined;

/** Reads the value of one key. */
export type FieldParser = (value: unknown, source?: string) => ParseResult | undefined;

/**
 * Parses a mapping with `fields`, matching keys in any letter case. `at` is the mapping's path with a final dot, or empty. Null values, and
 * those for which the parser returns undefined, are left out.
 */
export function readFields(
  input: object,
  fields: Readonly<Record<string, FieldParser>>,
  at = '',
  sourceOf?: NumberSource,
): { readonly values: Record<string, AnswerValue>; readonly errors: readonly SituationError[] } {
  const known = Object.keys(fields);
  const values: Record<string, AnswerValue> = {};
  const errors: SituationError[] = [];
  for (const [key, value] of Object.entries(input)) {
    const path = at + key;
    const id = matchId(key, known);
    if (id === undefined) {
      errors.push({ path, message: `There is no answer with this name.${didYouMean(key, known)} Expected one of ${known.join(', ')}.` });
      continue;
    }
    const source = typeof value === 'number' ? sourceOf?.(path) : undefined;
    const read = value === null || value === undefined ? undefined : fields[id]?.(value, source);
    if (read === undefined) continue;
    if ('expected' in read) errors.push({ path, message: `Found ${source ?? previewJson(value)}; expected ${read.expected}` });
    else if (id in values) errors.push({ path, message: `\`${id}\` is answered twice. Remove one of the two.` });
    else values[id] = read.value;
  }
  return { values, errors };
}

/** Returns the parser for the answer to a question. */
export function fieldParserFor(question: Question): FieldParser {
  // Accept `1.234` as a decimal for a size or a time. With a trailing zero (`1.200`) or another unit, the dot may be a thousands separator.
  const isMeasure = question.range?.unit === 'GB' || question.range?.unit === 'ms';
  return (value, source) => {
    if (isBlank(value)) return undefined;
    if (isAmbiguousNumber(source) && (!isMeasure || source.endsWith('0'))) return parseAnswer(question, source);
    // Stored answers can have a fraction of a node, and must still open.
    const number = question.range?.isWhole && !isAmbiguousNumber(value) ? numberIn(value) : undefined;
    return parseAnswer(question, number !== undefined && number >= (question.range?.minimum ?? 0) ? Math.ceil(number) : value);
  };
}

/** Parses a situation. Invalid values are omitted and reported in `errors`. */
export function readSituation(
  input: unknown,
  sourceOf?: NumberSource,
): { readonly situation: Situation; readonly errors: readonly SituationError[] } {
  if (!isMapping(input))
    return {
      situation: {},
      errors: [{ path: '', message: `Found ${previewJson(input)}; expected answers, such as \`kind: inventory\`.` }],
    };
  const { values, errors } = readFields(input, situationFields, '', sourceOf);
  const { version: _version, ...answers } = values;
  const situation: Situation = answers;
  const wrongOption = optionError(situation);
  if (wrongOption === undefined) return { situation, errors };
  const { option: _, ...rest } = situation;
  return {
    situation: rest,
    errors: [...errors, { path: 'option', message: `Found ${previewJson(situation.option)}; expected ${wrongOption}` }],
  };
}

/** Returns the "expected …" part of the error if the picked option is not one of the kind's. */
export function optionError(situation: Situation): string | undefined {
  const { kind, option } = situation;
  if (kind === undefined || option === undefined) return undefined;
  const { recommended, others } = decide(situation);
  const ids = [...(recommended ? [recommended] : []), ...others].map((one) => one.option);
  return ids.includes(option) ? undefined : `an option for ${kind}: ${ids.join(', ')}.${didYouMean(option, ids)}`;
}

export const nameField: FieldParser = (value) => {
  const text = typeof value === 'number' ? String(value) : value;
  const isName = typeof text === 'string' && /\S/.test(text) && text.length <= 100;
  return isName ? { value: text } : { expected: 'a name, such as seat reservations.' };
};

export const appField: FieldParser = (value) => {
  if (isBlank(value)) return undefined;
  const app = typeof value === 'string' ? value.trim().replace(/^:|(?<=[a-z\d])(?=[A-Z])/g, (colon) => (colon ? '' : '_')) : '';
  const isApp = /^[a-z][a-z0-9_]*$/i.test(app) && app.length <= 100;
  return isApp ? { value: app.toLowerCase() } : { expected: 'the name of an OTP application, such as my_app.' };
};

const situationFields: Readonly<Record<string, FieldParser>> = {
  name: nameField,
  app: appField,
  option(value) {
    if (isBlank(value)) return undefined;
    return typeof value === 'string'
      ? { value: matchId(value, Object.keys(options)) ?? value }
      : { expected: 'the id of an option, such as ra.' };
  },
  ...Object.fromEntries(allQuestions.map((question) => [question.id, fieldParserFor(question)])),
  version(value) {
    if (isBlank(value)) return undefined;
    return numberIn(value) === 2 ? { value: 2 } : { expected: '1 or 2. A later format needs a newer version of Netsplit.' };
  },
  design: nameField,
  kept: (value) =>
    Array.isArray(value) && value.every((line) => typeof line === 'string') ? { value } : { expected: 'a list of strings.' },
};

/** The parsed answer or, on failure, a description of the expected value. */
export type ParseResult = { readonly value: AnswerValue } | { readonly expected: string };

/** Reads the answer to a question. */
export function parseAnswer(question: Question, value: unknown): ParseResult {
  if (matchId(value, [unknownAnswer]) && question.id !== 'kind') return { value: unknownAnswer };
  switch (question.kind) {
    case 'yes-no': {
      const answer = booleanIn(value);
      return answer === undefined ? { expected: 'true or false.' } : { value: answer };
    }
    case 'number': {
      if (isAmbiguousNumber(value))
        return {
          expected: `${value.trim().replace('.', '')} or ${unambiguousDecimal(value)}: the dot could be a thousands separator or a decimal point.`,
        };
      const { minimum, maximum, unit, isWhole } = question.range ?? { minimum: 0, maximum: Number.MAX_SAFE_INTEGER, unit: '' };
      const number = numberIn(value);
      const isThere = number !== undefined && number >= minimum && number <= maximum;
      if (!isThere) return { expected: `a number from ${minimum} to ${maximum} (${unit}).` };
      return isWhole && !Number.isInteger(number) ? { expected: `a whole number of ${unit}.` } : { value: number };
    }
    case 'one':
    case 'many': {
      const ids = (question.choices ?? []).map(({ id }) => id);
      const given = question.kind === 'many' ? itemsIn(value, ids) : [value];
      const chosen = [...new Set(given.flatMap((one) => matchId(one, ids) ?? []))];
      const wrong = given.filter((one) => matchId(one, ids) === undefined);
      const [first] = chosen;
      if (wrong.length === 0 && first !== undefined) return { value: question.kind === 'many' ? chosen : first };
      const several = question.kind === 'many' ? 'a list of ' : 'one of ';
      return { expected: `${several}${ids.join(', ')}.${typeof wrong[0] === 'string' ? didYouMean(wrong[0], ids) : ''}` };
    }
  }
}

/** Rewrites an ambiguous number as a clear decimal fraction: `1.200` as `1.2`, and `1.234` as `1.2340`. */
function unambiguousDecimal(text: string): string {
  return text.trim().endsWith('0') ? String(Number(text)) : `${text.trim()}0`;
}

/** Formats an answer for display, using the question's choice labels or unit. */
export function answerText({ id: question, kind, choices = [] }: Question, value: AnswerValue | undefined): string {
  if (value === undefined || value === unknownAnswer) return 'Not known';
  if (typeof value === 'boolean') return value ? 'Yes' : 'No';
  if (kind === 'number') return amountOf(question as QuestionId, Number(value));
  const texts = [value].flat().map((id) => choices.find((choice) => choice.id === id)?.text ?? String(id));
  return texts.join(', ');
}

export function isMapping(value: unknown): value is Readonly<Record<string, unknown>> {
  return typeof value === 'object' && value !== null && !Array.isArray(value);
}
