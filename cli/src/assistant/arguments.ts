/** The arguments of each MCP tool. Those of `race`, `drill` and `verify` derive from the lab's options. */

import * as z from 'zod/v4';
import { type LabOption, type LabTool, labOptions } from '../../../core/lab/options';
import { capitalize } from '../../../core/text/words';
import { kindQuestion } from '../../../design/decide/decide';
import { type QuestionId, questionOf, questions } from '../../../design/decide/questions';
import type { Question } from '../../../design/decide/types';

const optionalBoolean = (description: string) => z.boolean().optional().describe(description);
const optionalString = (description: string) => z.string().optional().describe(description);
const choiceSchema = ({ choices = [] }: Question) => z.enum(choices.map(({ id }) => id));

function answerSchema(question: Question) {
  const { kind, range } = question;
  const choice = choiceSchema(question);
  const number = z.number().min(range?.minimum ?? 0);
  const whole = number.refine(Number.isInteger, 'expected a whole number');
  const schema = { one: choice, many: z.array(choice), 'yes-no': z.boolean(), number: range?.isWhole ? whole : number }[kind];
  return schema.describe(question.text).optional();
}

const secondsSchema = z.int().min(1).max(86_400);

function parameterSchema({
  value,
  repeatable,
  takesOne,
  isList,
  range: [least, most] = [1, Number.MAX_SAFE_INTEGER],
  choices,
}: LabOption): z.ZodType {
  if (value === undefined) return z.boolean();
  if (value === 'DURATION') return secondsSchema;
  if (value === 'N') return z.int().min(least).max(most);
  if (value === 'SIZES') return z.array(z.int().min(1)).min(2);
  const isMany = (repeatable && !takesOne) || isList;
  const one = choices ? z.enum(choices) : isMany || value === 'REF' ? z.string().min(1) : z.string();
  return isMany ? z.array(one).min(1) : one;
}

/** The options that are parameters, by parameter. `--diff` wins over `--fix`, because no tool applies edits. */
const parametersOf = (tool: LabTool): ReadonlyMap<string, LabOption & { readonly id: string }> =>
  new Map(Object.entries(labOptions[tool]).flatMap(([id, option]) => (option.parameter ? [[option.parameter, { ...option, id }]] : [])));

function labToolSchema(tool: LabTool, files: string, timeBudget: number) {
  const parameters = [...parametersOf(tool)].map(([name, option]) => {
    const schema = name === 'timeBudget' ? secondsSchema.default(timeBudget) : parameterSchema(option).optional();
    return [name, schema.describe(option.forAssistant ?? capitalize(option.help.replaceAll('\n', ' ')))] as const;
  });
  return z.strictObject({
    files: z.array(z.string().min(1)).min(1).optional().describe(files),
    wait: z
      .int()
      .min(0)
      .max(86_400)
      .optional()
      .describe(
        'Recommended: 45, as many clients give up after 60 s. Seconds until the answer "Still running"; the run goes on, and the same call again gets its result. Default: until the run ends',
      ),
    path: optionalString('Directory of the Mix project; `files` and results are relative to it'),
    ...(Object.fromEntries(parameters) as object),
  });
}

export const toolInputSchemas = {
  check: z.strictObject({
    paths: z.array(z.string()).min(1).optional().describe('Files or directories; default: the whole project'),
    since: optionalString('Git ref, such as `main`: only findings new since the merge base, committed or not'),
    noBaseline: optionalBoolean('Also report the findings that the baseline hides'),
  }),
  explain_rule: z.strictObject({
    rule: z.string().describe('Rule id, such as `quorum-half-is-not-majority`; or `race-file` or `drill-file`'),
  }),
  review_cluster: z.strictObject({
    path: optionalString('Path in a Mix project; default: working directory'),
    evidence: optionalBoolean('The whole review, with the places that it rests on'),
  }),
  decide: z.strictObject({
    kind: choiceSchema(kindQuestion).describe(kindQuestion.text),
    ...Object.fromEntries((Object.keys(questions) as QuestionId[]).map((id) => [id, answerSchema(questionOf(id))])),
    option: optionalString('Evaluate this option instead'),
    saved: optionalString('Reopen FILE.md#ID'),
    full: optionalBoolean('Add pros, cons and a plan'),
    code: optionalBoolean('Add the generated code'),
  }),
  doctor: z.strictObject({
    text: optionalString('Log lines or shell output, of all nodes'),
    path: optionalString('A log file inside the project'),
    probe: optionalBoolean('Only return a read-only script for the user to run on a live node; pass its output as `text`'),
  }),
  race: labToolSchema(
    'race',
    'Race files (`*.race.exs[:LINE]`; syntax: `explain_rule` of `race-file`), or test files with `fromTests`',
    120,
  ),
  drill: labToolSchema(
    'drill',
    'Drill files (`*.drill.exs[:LINE]`; syntax: `explain_rule` of `drill-file`), whose `steps` can script faults and calls; or test files with `fromTests`',
    300,
  ),
  verify: labToolSchema('verify', 'The race and drill files that reproduce the bug (`FILE[:LINE]`); default: all in test/netsplit', 1800),
};

export type ToolName = keyof typeof toolInputSchemas;
export type ToolRequest<Tool extends ToolName> = z.output<(typeof toolInputSchemas)[Tool]>;

/** A call of `race`, `drill` or `verify`, with the parameters that the server reads itself. */
export type LabRequest = ToolRequest<LabTool> &
  Partial<Readonly<Record<'offline' | 'save' | 'fromTests', boolean> & { copy: readonly string[] }>>;

export function toCommandLineFlags(tool: LabTool, request: Readonly<Record<string, unknown>>): readonly string[] {
  return [...parametersOf(tool)].flatMap(([name, { id, isList, isInverted = false }]) => {
    const value = request[name];
    if (value === undefined || value === '') return [];
    if (typeof value === 'boolean') return value === isInverted ? [] : [`--${id}`];
    return (isList ? [value] : [value].flat()).map((each) => `--${id}=${each}`);
  });
}
