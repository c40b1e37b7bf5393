/** Turns the chosen pairs of calls into scenarios, with notes on what they do not cover. */
import { countWithNoun } from '../../../core/text/words';
import type { Snapshot } from '../../database/database';
import type { Place } from '../../history/place';
import { listInSourceOrder, type PublicFunction, withArity } from '../own-code';
import type { Plan, RecordedCall, RecordedState, Scenario, WriteGroup } from '../scenario';
import { type CrashSelection, crashScenario } from './crashes';
import type { DerivedPairs } from './derived/derive';
import { displayTitleOf, functionOf, nameWithArityOf, type Pair, type PairSelection } from './pairs';
import type { CallEvent } from './recording';
import { routineTablesOf } from './routine-writes';
import { type FakeFunction, readMockResponses, stubsSource } from './stubs';
import { hasTimes, isFixedTime, movedTime, nowBindingSource, relativeTimes } from './times';

/** The agent's report after the last test. */
export interface RecordingReport {
  readonly functions: readonly PublicFunction[];
  /** The writes that happened outside any logged call. */
  readonly writes: readonly (Omit<WriteGroup, 'place'> & { readonly place?: Place | null })[];
  /** The tables of the application's Ecto schemas. */
  readonly tables: readonly string[];
  /** `uncalled` are the functions that only tests call. `alone` are the unique or scheduled workers, whose jobs rarely overlap. */
  readonly callers?: Readonly<Record<'uncalled' | 'alone', readonly string[]>>;
  readonly fakes?: readonly FakeFunction[];
}

export interface PlanInputs extends RecordingReport {
  /** The modules that could not be instrumented for recording. */
  readonly unrecorded: readonly string[];
  readonly crashes?: CrashSelection;
  readonly derived?: DerivedPairs;
  /**
   * Returns the state before the call, with `rows` as its snapshot if given. Pass the result of its `source()` through `relativeTimes`
   * before use.
   */
  stateOf(call: CallEvent, rows?: Snapshot): RecordedState;
  /** Whether the rows before the call have this string in a column that holds no times. */
  isText(call: CallEvent, text: string): boolean;
  /** Returns the snapshot with `move` applied to the values of its time columns. */
  moveTimes(rows: Snapshot, move: (time: string) => string): Snapshot;
  fileOf(name: string): string;
}

/** Limits for each scenario, so that one large call, such as an import, does not hold up the others. */
const limits = { steps: 300, schedules: 200, scenarioMs: 60_000 };

export function planOf(selection: PairSelection, context: PlanInputs): Plan {
  const { functions, writes: outside, tables, unrecorded, derived = { pairs: [], untried: 0 }, stateOf, isText, fileOf } = context;
  const places = new Map(functions.map(({ name, arity, path, line }): [string, Place] => [withArity(name, arity), { path, line }]));
  const seen = new Set([...selection.writers, ...outside.flatMap(({ name }) => name?.replace(/\/\d+$/, '') ?? [])]);
  const writers = listInSourceOrder(functions.filter(({ name, writes }) => writes || seen.has(name)));
  const arities = new Map(writers.map(({ name }) => [name.replace(/\/\d+$/, ''), name]));

  /** Makes times relative to when `first` was recorded, since both calls start from its snapshot. */
  const relative = (source: string, first: CallEvent) => relativeTimes(source, first.time, (text) => isText(first, text));

  const setupOf = (a: CallEvent, b: CallEvent, snapshot?: Snapshot, laterMs = 0): RecordedState => {
    const { source: marked, ...recorded } = stateOf(a, snapshot);
    const moveTo = (now: number) => ({ recordedAt: a.time, now, laterMs });
    const state: RecordedState = {
      ...recorded,
      movedTo: (now) => ({
        rows: (rows) => context.moveTimes(rows, (text) => movedTime(text, moveTo(now))),
        time: (kind, text) => (isFixedTime(kind, text, () => isText(a, text)) ? text : movedTime(text, moveTo(now))),
      }),
      // Move the rows back, so that they agree with the recorded arguments again.
      withRows: (rows, movedTo) =>
        setupOf(
          a,
          b,
          context.moveTimes(rows, (text) => movedTime(text, moveTo(movedTo), -1)),
          laterMs + Math.ceil(Date.now() / 1000) * 1000 - Math.floor(movedTo / 1000) * 1000,
        ),
    };
    if (!marked) return state;
    const source = (effects: readonly string[] = []) => {
      const [first = [], second = []] = [...new Set([a.answers, b.answers])].map((id) => readMockResponses(fileOf(`${id}.stubs`)));
      const stubs = stubsSource(first, second, context.fakes, effects);
      if (stubs === undefined) return undefined;
      const rows = `${marked()}\n\n${stubs}`.trimEnd();
      return [rows, callSourceOf(a), callSourceOf(b)].some(hasTimes) ? `${nowBindingSource}\n\n${relative(rows, a)}` : rows;
    };
    return { ...state, source };
  };

  const callOf = (call: CallEvent, first: CallEvent): RecordedCall => {
    const { module, function: name, arity } = call;
    const text = callSourceOf(call);
    const place = places.get(nameWithArityOf(call));
    return {
      kind: 'recorded',
      module,
      function: name,
      arity,
      ...(call.check && { after: `${call.check.name}/${call.check.arity}` }),
      ...(call.request && { parameters: call.argumentsText ?? '' }),
      argumentsFile: fileOf(call.arguments),
      answersFile: fileOf(`${call.answers}.answers`),
      ...(text !== undefined && { text: relative(text, first) }),
      ...(place && { place }),
    };
  };

  const scenarioOf = ({ key, kind, a, b, repeats, hasRival }: Pair, isRace = true): Scenario => ({
    id: key,
    name: `${displayTitleOf(a)} with ${describeSecondCall(kind, a, b)}`,
    ...(b.place && { place: b.place }),
    setup: setupOf(a, b),
    a: callOf(a, a),
    b: callOf(b, a),
    ignore: routineTablesOf(a, b),
    subjects: [a, b].map(displayTitleOf),
    limits,
    optional: true,
    hasEffects: true,
    ...(repeats !== undefined && { repeats }),
    ...(hasRival && { hasRival }),
    ...whyUnlikely(a, b, isRace, context),
    ...(kind === 'sibling' || kind === 'copy' || kind === 'rival' || kind === 'edit' || kind === 'limit'
      ? { derived: kind }
      : { requiresWrite: kind !== 'self' || !!b.request }),
    // Count the function of `b` as raced even if it wrote nothing in its test: the scenario is dropped or skipped unless `b` writes.
    functions: [...new Set([...a.writers, ...b.writers, functionOf(b)])].map(
      (name) => arities.get(name) ?? (name === functionOf(b) ? nameWithArityOf(b) : name),
    ),
  });

  const unexercised = listInSourceOrder(functions.filter(({ name, writes }) => writes && !seen.has(name)));

  // The name of a tenant's table starts with its schema.
  const isOwn = (table: string) => tables.includes(table.slice(table.indexOf('.') + 1));
  const writes = [...selection.writes, ...outside].map(({ place: seenAt, ...group }): WriteGroup => {
    const place = seenAt ?? places.get(group.name ?? '');
    return { ...group, ...(place && { place }), ...(group.reason === 'library' && { isOwnTable: group.tables.some(isOwn) }) };
  });

  const crashed = context.crashes?.pairs.map((pair) => crashScenario(scenarioOf(pair, false), pair.a)) ?? [];
  const scenarios = [...selection.pairs.map((pair) => scenarioOf(pair)), ...crashed, ...derived.pairs.map((pair) => scenarioOf(pair))];
  const [recorded, uncrashed] = [describeRecording(selection), context.crashes?.notes ?? []];
  const notes = [recorded, ...notesOf(unrecorded, derived), ...uncrashed];
  const statistics = [...(selection.failedTests > 0 ? [] : [recorded]), ...uncrashed];
  return { scenarios, code: { writers }, writes, unexercised, notes, statistics };
}

function whyUnlikely(a: CallEvent, b: CallEvent, isRace: boolean, { callers }: RecordingReport): Pick<Scenario, 'unlikely'> {
  const uncalled = [a, b].find((call) => call.arity !== null && !call.request && callers?.uncalled.includes(functionOf(call)));
  if (uncalled) return { unlikely: `Only tests call ${nameWithArityOf(uncalled)}.` };
  const isOneWorker = isRace && a.job && a.module === b.module && a.arguments === b.arguments && callers?.alone.includes(a.module);
  return isOneWorker ? { unlikely: 'The worker is unique or scheduled, so this takes a job that runs for an hour or is rescued.' } : {};
}

function describeSecondCall(kind: Pair['kind'], a: CallEvent, b: CallEvent): string {
  if (kind === 'self') return 'itself';
  if (kind === 'sibling') return 'itself on a similar row';
  if (kind === 'copy') return 'itself on a copy of a row';
  if (kind === 'limit') return 'itself, one below a limit';
  return (kind === 'rival' || kind === 'edit') && displayTitleOf(a) === displayTitleOf(b)
    ? 'itself with other arguments'
    : displayTitleOf(b);
}

function callSourceOf({
  module,
  function: name,
  arity,
  argumentsText,
  check,
  dictionaryText = '',
  request,
  requestText,
}: CallEvent): string | undefined {
  if (request) return requestText ? `${dictionaryText}Netsplit.Request.run(${requestText})` : undefined;
  if (typeof argumentsText !== 'string') return undefined;
  const text = arity === null ? argumentsText : `${module}.${name}(${argumentsText})`;
  const before = text.includes('Ash.Expr.expr(') ? `require Ash.Expr\n\n${dictionaryText}` : dictionaryText;
  if (!check) return before + text;
  return typeof check.argumentsText === 'string'
    ? `${before}with(${check.result} <- ${check.name}(${check.argumentsText}), do: ${text})`
    : undefined;
}

function notesOf(unrecorded: readonly string[], { untried }: DerivedPairs): readonly string[] {
  const some = (names: readonly string[]) => `${names.slice(0, 5).join(', ')}${names.length > 5 ? ` and ${names.length - 5} more` : ''}`;
  return [
    ...(untried > 0
      ? [`Not tried: ${countWithNoun(untried, 'less likely pair')} that no test makes. Name fewer test files to reach them.`]
      : []),
    ...(unrecorded.length > 0 ? [`Not recorded, because they cannot be compiled again from their debug info: ${some(unrecorded)}.`] : []),
  ];
}

function describeRecording({ tests, failedTests, writingCalls }: PairSelection): string {
  return `Recorded ${countWithNoun(writingCalls, 'writing call')} in ${countWithNoun(tests, 'test')}${failedTests > 0 ? `, of which ${failedTests} failed` : ''}.`;
}
