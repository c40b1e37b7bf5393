/** Reads answers format 1: a design with a `cluster` and several `classes`. */

import { previewJson } from '../../../core/text/json-preview';
import {
  appField,
  type FieldParser,
  fieldParserFor,
  isMapping,
  type NumberSource,
  nameField,
  readFields,
  type SituationError,
  unknownAnswer,
} from '../situation';
import { isBlank, matchId } from '../spelling';
import type { AnswerValue } from '../types';

export type AnswersByKey = Readonly<Record<string, AnswerValue>>;

/** A parsed format 1 design. Unknown answers are omitted. Each class has a `name`. */
export interface Format1 {
  readonly version: 1;
  readonly name: string;
  readonly app?: string;
  readonly cluster: AnswersByKey;
  readonly classes: readonly AnswersByKey[];
}

const blankQuestion = { id: '', text: '', help: '' };
const choiceField = (kind: 'one' | 'many', ids: string): FieldParser =>
  fieldParserFor({ ...blankQuestion, kind, choices: ids.split(' ').map((id) => ({ id, text: id, detail: '' })) });
const singleChoiceField = (ids: string): FieldParser => choiceField('one', ids);
const multiChoiceField =
  (ids: string): FieldParser =>
  (value) =>
    Array.isArray(value) && value.length === 0 ? undefined : choiceField('many', ids)(value);
const numberField = (minimum: number, maximum: number, unit: string): FieldParser =>
  fieldParserFor({ ...blankQuestion, kind: 'number', range: { minimum, maximum, unit } });
const costField = singleChoiceField('none annoying serious critical');

/** Listed in the order of the format 1 wizard, whose saved steps refer to fields by index. So is `classFields`. */
export const clusterFields: Readonly<Record<string, FieldParser>> = {
  size: numberField(1, 1e6, 'nodes'),
  projectedSize: numberField(1, 1e6, 'nodes'),
  membership: singleChoiceField('fixed changing'),
  geography: singleChoiceField('one-data-centre zones regions'),
  roundTripMs: numberField(0, 10_000, 'ms'),
  network: singleChoiceField('trusted untrusted'),
  platform: singleChoiceField(
    'kubernetes-pods kubernetes-statefulset kubernetes-dns fly ec2 consul nomad static-hosts gossip postgres local',
  ),
  present: multiChoiceField('none phoenix postgres redis etcd-consul oban horde'),
  consensusExperience: singleChoiceField('none some production'),
  operations: singleChoiceField('minimal moderate high'),
};

export const classFields: Readonly<Record<string, FieldParser>> = {
  kind: singleChoiceField(
    'inventory money configuration leader lock job session cart counter presence document cache rate-limiter metrics messaging device-state id-allocation',
  ),
  consistency: singleChoiceField('eventual read-your-writes causal sequential linearizable'),
  partition: singleChoiceField('refuse-minority serve-stale-reads serve-both-sides'),
  invariants: multiChoiceField('none unique never-negative sum-conserved one-holder'),
  conflicts: singleChoiceField('impossible commutative sets last-value ask-person'),
  offline: fieldParserFor({ ...blankQuestion, kind: 'yes-no' }),
  routing: singleChoiceField('sticky any-node'),
  writesPerSecond: numberField(0, 1e9, 'writes a second'),
  readsPerWrite: numberField(0, 1e9, 'reads per write'),
  bytesPerItem: numberField(0, 1e12, 'bytes'),
  items: numberField(0, 1e12, 'items'),
  durability: singleChoiceField('may-be-lost one-node all-nodes'),
  lostUpdate: costField,
  duplicateExecution: costField,
  unavailability: costField,
};

/** Returns the entry whose key matches `id`, ignoring case and separators. */
export function entryOf(input: object, id: string): readonly [key: string, value: unknown] | undefined {
  return Object.entries(input).find(([key]) => matchId(key, [id]));
}

/** Parses a format 1 design. Invalid values are omitted and reported in `errors`. */
export function readFormat1(
  input: object,
  sourceOf?: NumberSource,
): { readonly design: Format1; readonly errors: readonly SituationError[] } {
  const errors: SituationError[] = [];
  const isUnknown = (value: unknown): boolean => isBlank(value) || matchId(value, [unknownAnswer]) !== undefined;
  const mapping = (value: unknown, path: string, fields: Readonly<Record<string, FieldParser>>): AnswersByKey => {
    if (!isMapping(value)) {
      if (!isUnknown(value)) errors.push({ path, message: `Found ${previewJson(value)}; expected a mapping of answers.` });
      return {};
    }
    const read = readFields(value, fields, path && `${path}.`, sourceOf);
    errors.push(...read.errors);
    return Object.fromEntries(Object.entries(read.values).filter(([, answer]) => answer !== unknownAnswer));
  };
  const skipped: FieldParser = () => undefined;
  const kind: FieldParser = () => ({ expected: '`kind` inside an entry of `classes`. For a file without classes, write `version: 2`.' });
  const top = { version: skipped, name: nameField, app: appField, cluster: skipped, classes: skipped };
  const { name = 'Design', app } = mapping(input, '', entryOf(input, 'kind') ? { ...top, kind } : top);
  const [clusterKey = '', clusterValue] = entryOf(input, 'cluster') ?? [];
  const cluster = mapping(clusterValue, clusterKey, clusterFields);
  const [classesKey = '', list] = entryOf(input, 'classes') ?? [];
  if (!Array.isArray(list) && !isUnknown(list))
    errors.push({ path: classesKey, message: `Found ${previewJson(list)}; expected a list of classes.` });
  const names = new Set<string>();
  const classes = (Array.isArray(list) ? list : []).map((entry, index): AnswersByKey => {
    const path = `${classesKey}[${index}]`;
    const { name: given, ...answers } = mapping(entry, path, { name: nameField, ...classFields });
    const own = String(given ?? answers.kind ?? `component ${index + 1}`).trim();
    if (names.has(own))
      errors.push({ path: `${path}.name`, message: `Another class is also called ${previewJson(own)}. Give each its own name.` });
    names.add(own);
    return { name: own, ...answers };
  });
  return { design: { version: 1, name: String(name).trim(), ...(app !== undefined && { app: String(app) }), cluster, classes }, errors };
}

/** Converts the saved state of the editor's format 1 wizard, `{ interview: [{ step, value }], before }`, to format 1 answers. */
export function answersOfInterview(kept: unknown): object | undefined {
  if (!isMapping(kept) || !Array.isArray(kept.interview) || kept.interview.length === 0) return undefined;
  const top: Record<string, unknown> = {};
  const cluster: Record<string, unknown> = {};
  const classes: Record<string, unknown>[] = [];
  for (const { step, value } of kept.interview.filter(isMapping)) {
    const { ask, at } = isMapping(step) ? step : {};
    if (ask === 'name' || ask === 'app') top[ask] = value;
    if (ask === 'cluster') cluster[Object.keys(clusterFields)[Number(at)] ?? ''] = value;
    if (ask === 'class name') classes.push({ name: value });
    if (ask === 'class') Object.assign(classes.at(-1) ?? {}, { [Object.keys(classFields)[Number(at)] ?? '']: value });
  }
  // `before` is the design that was being edited. It supplies the answers that the wizard had not reached yet.
  const before = readFormat1(isMapping(kept.before) ? kept.before : {}).design;
  const merged = Array.from({ length: Math.max(classes.length, before.classes.length) }, (_, at) => ({
    ...before.classes[at],
    ...classes[at],
  }));
  return { ...before, ...top, cluster: { ...before.cluster, ...cluster }, classes: merged };
}
