/** Parses a saved history. Every field is validated, so that the oracles and the picture can trust the types. */

import * as z from 'zod/mini';
import { array, object, exactOptional as optional } from 'zod/mini';
import { toDotPath } from 'zod/v4/core';
import { command } from '../../../core/lab/advice';
import { LabError } from '../../error';
import type {
  DrillEvent,
  DrillHistory,
  DrillOutline,
  HistoryFile,
  Invariant,
  Look,
  NodeReport,
  Observation,
  Process,
  Timeline,
} from '../../history/drill';
import type { Place } from '../../history/place';
import { withResultClasses } from './older-results';
import { SecretMasker } from './secrets';

const currentFormatVersion = 6;

const [string, number, boolean] = [z.string(), z.number(), z.boolean()];
const oneOf = <const Values extends readonly (string | number)[]>(...values: Values) => z.literal(values);

/** A union whose members differ in the value of one field. Unlike in `discriminatedUnion`, a missing member is a type error. */
function taggedUnion<T extends Record<Tag, string>, Tag extends string>(
  tag: Tag,
  members: { [Name in T[Tag]]: z.ZodMiniType<Omit<Extract<T, Record<Tag, Name>>, Tag>> & Pick<z.ZodMiniObject, 'shape'> },
): z.ZodMiniType<T> {
  const tagged = Object.keys(members).map((name) => object({ [tag]: z.literal(name), ...members[name as T[Tag]].shape }));
  return z.discriminatedUnion(tag, tagged as [z.ZodMiniObject]) as z.ZodMiniType<T>;
}

const safeInteger = number.check(z.refine(Number.isSafeInteger, 'an integer'));
const positiveInteger = safeInteger.check(z.positive('a positive integer'));
const time = number.check(z.gte(0, 'a time in milliseconds'), z.lt(1e10, 'a time in milliseconds'));
const place: z.ZodMiniType<Place> = object({ path: string, line: safeInteger, old: optional(object({ path: string, line: safeInteger })) });
const optionalPlace = optional(place);
const strings = array(string);
const link = z.tuple([string, string], 'two nodes');
const scenario = oneOf(
  'boot',
  'boot-together',
  'meet',
  'console',
  'cut',
  'kill',
  'kill-in-cut',
  'kill-all',
  'freeze',
  'clock',
  'rolling',
  'replace',
  'database-cut',
  'deploy',
  'steps',
);
const optionalVersion = optional(oneOf('old', 'new'));

const elements = optional(object({ count: safeInteger, some: strings }));
const observation: z.ZodMiniType<Observation> = z.union(
  [
    object({
      text: string,
      digest: string,
      unshared: elements,
      lost: elements,
      added: elements,
      differsOnlyInNodes: optional(boolean),
      nodes: optional(z.record(string, object({ text: string, digest: string }))),
    }),
    object({ values: array(number) }),
    object({ error: string }),
  ],
  'a valid observation: a text with its digest, values, or an error',
);

const resultClass = optional(
  object({
    kind: oneOf('ok', 'error', 'no', 'nothing', 'tag', 'value', 'raised', 'unanswered'),
    cause: optional(oneOf('undelivered', 'unavailable', 'missing', 'invalid', 'postponed')),
    wrapped: optional(boolean),
  }),
);

const process: z.ZodMiniType<Process> = object({
  module: string,
  place: optionalPlace,
  temporary: optional(boolean),
  own: optional(boolean),
  failsOver: optional(boolean),
  state: optional(array(object({ field: string, text: string, digest: string }))),
  waits: optional(object({ id: string, on: optional(string), place: optionalPlace })),
});

const look: z.ZodMiniType<Look> = object({
  peers: strings,
  names: array(object({ registry: oneOf('global', 'horde', 'syn', 'swarm', 'oban', 'ra', 'role'), name: string, pid: string })),
  views: array(object({ kind: oneOf('pg', 'horde', 'tracker', 'mnesia', 'ra'), name: string, members: strings })),
  processes: z.record(string, process),
  broken: strings,
  unread: strings,
  tooling: optional(strings),
  observed: optional(observation),
  unmet: optional(array(object({ name: string, answer: string, class: resultClass }))),
});

const report = taggedUnion<NodeReport, 'kind'>('kind', {
  crash: object({ module: string, reason: string, place: optionalPlace, inJob: optional(boolean), message: optional(string) }),
  'child-exit': object({ module: string, reason: string, place: optionalPlace }),
  'supervisor-gave-up': object({ supervisor: string, child: optional(string), module: string, place: optionalPlace }),
  'application-exit': object({ application: string, reason: string, place: optionalPlace }),
  'mnesia-inconsistent': object({}),
  'holder-down': object({ pid: string, reason: string }),
});

const nodeState = oneOf('booting', 'up', 'frozen', 'stopping', 'stopped', 'killed', 'exited', 'boot-failed', 'boot-hung', 'stop-hung');

const event = taggedUnion<DrillEvent, 'type'>('type', {
  scenario: object({ at: time, scenario }),
  'scenario-end': object({ at: time, scenario, aborted: optional(string) }),
  step: object({ at: time, text: string }),
  node: object({ at: time, node: string, state: nodeState, reason: optional(string), place: optionalPlace, version: optionalVersion }),
  database: object({ at: time, node: string, state: oneOf('silent', 'closed', 'open') }),
  migrated: object({ at: time, error: optional(string) }),
  calls: object({
    at: time,
    since: time,
    node: string,
    outcomes: array(
      object({
        call: safeInteger,
        key: safeInteger,
        error: optional(string),
        class: resultClass,
        place: optionalPlace,
        isTrue: optional(boolean),
      }),
    ),
  }),
  disagreement: object({ at: time, call: safeInteger }),
  spread: object({ at: time, change: safeInteger, call: safeInteger, from: string, seen: strings, unseen: strings }),
  links: object({
    at: time,
    state: oneOf('silent', 'closed', 'open'),
    sides: array(strings),
    unaware: optional(strings),
    silentLinks: optional(array(link)),
    tickMs: optional(time),
  }),
  clock: object({ at: time, node: string, offsetMs: number }),
  look: object({ at: time, since: time, answered: strings, changed: z.record(string, look) }),
  report: object({ at: time, node: string, report }),
  fence: object({
    at: time,
    node: string,
    target: string,
    host: optional(string),
    program: optional(string),
    folder: optional(string),
    from: optional(string),
    blocksCalls: boolean,
  }),
  setup: object({ at: time, node: string }),
  expected: object({ at: time, observed: observation }),
  write: object({
    at: time,
    since: time,
    node: string,
    value: number,
    outcome: oneOf('acknowledged', 'indeterminate'),
    answer: optional(string),
    class: resultClass,
    place: optionalPlace,
  }),
  'script-call': object({
    at: time,
    since: time,
    node: string,
    text: string,
    place,
    outcome: oneOf('returned', 'raised', 'unanswered'),
    answer: string,
    class: resultClass,
    origin: optionalPlace,
  }),
  'script-end': object({
    at: time,
    outcome: oneOf('finished', 'failed', 'invalid'),
    place,
    text: string,
    details: strings,
    assertions: safeInteger,
  }),
  'store-call': object({ at: time, id: safeInteger, node: string, key: safeInteger, value: optional(number), isLate: optional(boolean) }),
  'store-reply': object({
    at: time,
    id: safeInteger,
    value: optional(number),
    answer: optional(string),
    failure: optional(string),
    isMissing: optional(boolean),
  }),
  'store-compared': object({ at: time, since: time, reads: array(safeInteger), writesFail: optional(boolean) }),
  judged: object({ at: time, since: time, settled: boolean }),
});

const timeline: z.ZodMiniType<Timeline> = object({
  repetition: safeInteger,
  events: array(z.pipe(event, z.transform(withResultClasses))).check(
    z.refine((events) => events.every(({ at }, index) => at >= (events[index - 1]?.at ?? 0)), 'in the order of time'),
  ),
});

const invariant: z.ZodMiniType<Invariant> = object({
  kind: oneOf('at-most-one', 'always', 'eventually', 'unique-name'),
  name: string,
  place: optionalPlace,
  target: optionalPlace,
  own: optional(boolean),
});
const expression = optional(object({ text: string, target: optionalPlace, own: optional(boolean) }));

const outline: z.ZodMiniType<DrillOutline> = object({
  id: string,
  name: string,
  place: optionalPlace,
  nodes: positiveInteger.check(z.lte(1000, 'a number of nodes')),
  split: array(positiveInteger),
  scenarios: array(scenario),
  repeat: positiveInteger,
  invariants: array(invariant),
  expressions: object({ setup: expression, observe: expression, write: expression, put: expression, get: expression }),
  consistency: optional(oneOf('linearizable', 'eventual')),
  calls: optional(
    array(
      object({
        role: oneOf('start', 'change', 'read', 'remove'),
        text: string,
        only: optionalVersion,
        target: optionalPlace,
        own: optional(boolean),
      }),
    ),
  ),
  from: optional(string),
  script: optional(object({ place, timeoutMs: time })),
  acceptUnavailable: optional(string),
});

const omissions = array(object({ name: string, reason: string }));

const history: z.ZodMiniType<DrillHistory> = object({
  drill: outline,
  settle: object({ ms: time, because: string }),
  landmarks: object({
    application: place,
    pg: optionalPlace,
    horde: optionalPlace,
    tracker: optionalPlace,
    mnesia: optionalPlace,
    ra: optionalPlace,
    global: optionalPlace,
    syn: optionalPlace,
    swarm: optionalPlace,
    oban: optionalPlace,
    role: optionalPlace,
  }),
  control: timeline,
  reference: optional(timeline),
  clusters: array(timeline),
  explored: optional(object({ seed: safeInteger, functions: strings, leftOut: omissions, dropped: omissions, wrote: optional(boolean) })),
  deploy: optional(
    object({
      commit: string,
      migrations: array(object({ place, text: string })),
      clauses: optional(
        array(
          object({
            version: oneOf('old', 'new'),
            handler: string,
            message: string,
            pattern: safeInteger,
            place,
            senders: array(object({ function: string, place })),
          }),
        ),
      ),
      alone: object({ old: optional(timeline), new: optional(timeline) }),
    }),
  ),
  skipped: optional(array(object({ scenario, reason: string }))),
  notes: strings,
  stopped: optional(object({ why: oneOf('interrupted', 'time-budget', 'error'), message: string })),
});

const file: z.ZodMiniType<HistoryFile> = object({
  format: oneOf('netsplit-drill-history'),
  version: oneOf(1, 2, 3, 4, 5, currentFormatVersion),
  drills: array(history),
});

/** Parses and validates a history, and masks secrets, which files from older releases may contain. Throws a `LabError` if it is invalid. */
export function parseHistoryFile(text: string): HistoryFile {
  const json = parseJson(text);
  const head: { format?: unknown; version?: unknown } = typeof json === 'object' && json !== null ? json : {};
  if (head.format !== 'netsplit-drill-history')
    throw new LabError(`This is not a drill history. ${command('drill', '--history', 'PATH')} writes one.`);
  if (typeof head.version === 'number' && head.version > currentFormatVersion) {
    throw new LabError(
      `This drill history has version ${head.version}, and this Netsplit reads version ${currentFormatVersion}. Update Netsplit.`,
    );
  }
  const { data, error } = file.safeParse(json, { error: expectationOf });
  if (data) return { ...data, drills: data.drills.map((drill) => new SecretMasker().hideIn(drill)) };
  const [{ path, message }] = error.issues as [z.core.$ZodIssue];
  throw new LabError(`This drill history is damaged: ${toDotPath(path)} must be ${message}. Run the drill again.`);
}

/** Completes "the field must be …". */
function expectationOf(issue: z.core.$ZodRawIssue): string | undefined {
  if (issue.code === 'invalid_value') return `one of ${issue.values.join(', ')}`;
  if (issue.code === 'invalid_union' && Array.isArray(issue.options)) return `one of ${issue.options.join(', ')}`;
  if (issue.code !== 'invalid_type') return undefined;
  const names: Readonly<Record<string, string>> = { boolean: 'true or false', array: 'a list', object: 'an object', record: 'an object' };
  return names[issue.expected] ?? `a ${issue.expected}`;
}

function parseJson(text: string): unknown {
  try {
    // A field that is null counts as absent.
    return JSON.parse(text, (_, value) => value ?? undefined);
  } catch {
    const what = text.includes('netsplit-drill-history') ? 'This drill history is damaged or incomplete' : 'This is not a drill history';
    throw new LabError(`${what}: it is not valid JSON. ${command('drill', '--history', 'PATH')} writes one.`);
  }
}
