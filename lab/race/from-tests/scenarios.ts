/** Turns the chosen pairs of calls into scenarios, and says what they leave out. */
import path from 'node:path';
import { counted } from '../../../core/text/words';
import type { Place } from '../../history/place';
import type { Plan, RecordedCall, RecordedState, Scenario } from '../scenario';
import { maxStatements, nameOf, type Pair, type Selection, titleOf } from './pairs';
import type { CallEvent, PublicFunction, SkipReason } from './recording';

export interface Context {
  readonly root: string;
  /** With absolute paths. */
  readonly functions: readonly PublicFunction[];
  /** The modules that could not be wrapped. */
  readonly unrecorded: readonly string[];
  stateOf(call: CallEvent): RecordedState;
  fileOf(name: string): string;
}

/** One large call, such as an import, must not hold up the others. */
const limits = { steps: 300, schedules: 200, scenarioMs: 60_000 };

const skipReasons: Readonly<Record<SkipReason, string>> = {
  'process-argument': 'an argument holds a pid, a port or a reference',
  'closure-argument': 'an argument is an anonymous function from a module that is itself recorded',
  'too-many-rows': 'the test has too many rows',
  'too-many-statements': `the call runs more than ${maxStatements} statements`,
  'unreadable-state': 'the rows could not be read before the first write',
};

export function planOf(selection: Selection, { root, functions, unrecorded, stateOf, fileOf }: Context): Plan {
  const relative = ({ path: file, line }: Place): Place => ({ path: path.relative(root, file), line });
  const places = new Map(functions.map((found) => [`${found.name}/${found.arity}`, relative(found)]));

  const callOf = (call: CallEvent): RecordedCall => {
    const { module, function: name, arity } = call;
    const text = sourceOf(call);
    const place = places.get(nameOf(call));
    return {
      kind: 'recorded',
      module,
      function: name,
      arity,
      argumentsFile: fileOf(call.arguments),
      ...(text !== undefined && { text }),
      ...(place && { place }),
    };
  };

  const scenarioOf = ({ key, kind, a, b }: Pair): Scenario => ({
    id: key,
    name: `${titleOf(a)} with ${kind === 'self' ? 'itself' : titleOf(b)}`,
    ...(b.place && { place: relative(b.place) }),
    setup: stateOf(a),
    a: callOf(a),
    b: callOf(b),
    limits,
    optional: true,
    requiresWrite: kind !== 'self',
  });

  const exercised = new Set(selection.pairs.flatMap(({ a, b }) => [...a.writers, ...b.writers]));
  const unexercised = functions
    .filter(({ name, writes }) => writes && !exercised.has(name))
    .map((found) => ({ ...relative(found), name: `${found.name}/${found.arity}` }))
    .sort((x, y) => (x.path === y.path ? x.line - y.line : x.path < y.path ? -1 : 1));

  return { scenarios: selection.pairs.map(scenarioOf), unexercised, notes: notesOf(selection, unrecorded) };
}

function sourceOf({ module, function: name, argumentsText, check }: CallEvent): string | undefined {
  if (typeof argumentsText !== 'string') return undefined;
  const text = `${module}.${name}(${argumentsText})`;
  if (!check) return text;
  return typeof check.argumentsText === 'string'
    ? `with(${check.result} <- ${check.name}(${check.argumentsText}), do: ${text})`
    : undefined;
}

function notesOf({ tests, failedTests, writingCalls, skipped }: Selection, unrecorded: readonly string[]): readonly string[] {
  const listed = (names: readonly string[]) => `${names.slice(0, 5).join(', ')}${names.length > 5 ? ` and ${names.length - 5} more` : ''}`;
  return [
    `Recorded ${counted(writingCalls, 'writing call')} in ${counted(tests, 'test')}${failedTests > 0 ? `, of which ${failedTests} failed` : ''}.`,
    ...[...skipped].map(([reason, names]) => `Not raced (${names.length}), because ${skipReasons[reason]}: ${listed(names)}.`),
    ...(unrecorded.length > 0 ? [`Not recorded, because they cannot be compiled again from their debug info: ${listed(unrecorded)}.`] : []),
  ];
}
