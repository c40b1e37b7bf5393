/** `netsplit race --from-tests`: records the project's tests under `mix test`, and makes scenarios of their calls. Start here. */

import { existsSync, readFileSync, realpathSync } from 'node:fs';
import path from 'node:path';
import { isFor, option, options } from '../../../core/lab/advice';
import { countWithNoun } from '../../../core/text/words';
import type { Columns, Database, Scratch, Snapshot } from '../../database/database';
import { excerpt, LabError } from '../../error';
import type { Lab } from '../../lab';
import { event, type NoArgument, request } from '../../nodes/protocol';
import type { Vm } from '../../nodes/vm';
import { watchChanges } from '../changes';
import { listModulesAndWriters } from '../own-code';
import type { Planner } from '../race';
import type { ApplicationCode, RecordedState } from '../scenario';
import { type FailedTest, recordWithFallback } from './attempts';
import type { Changes } from './changed/code';
import { ChangeSelection, planForDocsOnlyChange } from './changed/selection';
import { selectCrashes } from './crashes';
import { derivePairs } from './derived/derive';
import { sortByPriority } from './order';
import { selectPairs } from './pairs';
import type { CallEvent, Recording } from './recording';
import { chooseRequests } from './requests';
import { withoutRoutineWrites } from './routine-writes';
import { planOf, type RecordingReport } from './scenarios';
import { isStoredAsText, setupSource, withMovedTimes } from './setup-source';

const cacheRace = { call: ['Cache.put(:key, 1)', 'Cache.delete(:key)'], observe: 'Cache.get(:key)' };

const startRecording = request<{ directory: string; scratches: readonly Scratch[]; maxSnapshotBytes: number }, readonly string[]>(
  'Netsplit.Record',
  'start',
);
const reportTests = request('Netsplit.Record.Progress', 'start');
const testRecorded = event<null>('test_recorded');
const testFailed = event<FailedTest>('test_failed');
const finishRecording = request<NoArgument, RecordingReport>('Netsplit.Record', 'finish');

/** Limits the snapshot size, because one is taken before each writing call and restored before each schedule. */
const maxSnapshotBytes = 2_000_000;

/**
 * Returns a planner that records tests. `testFiles` are `mix test` paths relative to `cwd`. With `changes`, only tests and calls that can
 * reach the changed code are used. `findWarned` runs during the recording, and returns the functions to race first.
 */
export function planFromTests(
  testFiles: readonly string[],
  cwd: string,
  changes?: Changes,
  findWarned: () => Promise<readonly string[]> = async () => [],
): Planner {
  const files = testFiles.map((argument) => resolveTestFile(argument, cwd));
  const plan: Planner = async ({ lab, warmUp, progress, status }) => {
    const { root, mixEnv } = lab.project;
    if (mixEnv !== 'test') throw new LabError(`${option('from-tests')} runs mix test, so it cannot use MIX_ENV=${mixEnv}. Unset MIX_ENV.`);
    const args = files.map((file) => path.relative(root, file) || '.');
    let narrowed: ChangeSelection | undefined;
    const warned = findWarned();
    const choose = async (vm: Vm, chosen?: readonly string[]) => {
      let tests = 0;
      vm.on(testRecorded, () => status?.(`Recording the calls of mix test: ${countWithNoun(++tests, 'test')} so far`));
      if (chosen) return chosen;
      narrowed = changes && (await ChangeSelection.of(vm, changes, lab.project, args));
      if (narrowed?.args.length === 0) return undefined;
      warmUp();
      return narrowed?.args ?? args;
    };
    const attempt = await recordWithFallback(lab, progress, (into, chosen) => record(lab, into, progress, (vm) => choose(vm, chosen)));
    const { recording, result: recorded } = attempt;
    if ('code' in recorded) return narrowed?.withoutTests(recorded.code) ?? { scenarios: [] };
    const { output, columns, began, ...found } = recorded;
    const database = recordableDatabase(lab);
    const chosen = await chooseRequests(await withoutRoutineWrites(() => recording.events()), Object.values(columns).flatMap(Object.keys));
    const events = () => narrowed?.noting(chosen.all()) ?? chosen.all();
    const writers = found.functions.flatMap(({ name, writes }) => (writes ? [name] : []));
    const selection = await selectPairs(events(), (name) => recording.read(name), writers);
    if (selection.tests === 0 && !narrowed)
      throw new LabError(`mix test ran no tests. Check the arguments and the tags.${excerpt(output)}`);
    progress(
      `Recorded ${selection.tests} ${selection.tests === 1 ? 'test' : 'tests'} in ${((performance.now() - began) / 1000).toFixed(1)} s`,
    );
    if (selection.writingCalls === 0 && selection.failedTests > 0 && found.writes.every(({ reason }) => reason === 'fixture'))
      throw await attempt.explain(`no test calls a function of the application that changes rows, and ${selection.failedTests} failed.`);
    status?.('Choosing the calls to race');
    const stateOf = (call: CallEvent, rows = snapshotOf(call, recording)) =>
      recordedState(call, rows, recording, database.initial, columns);
    const isText = (call: CallEvent, text: string) => isStoredAsText(text, snapshotOf(call, recording), columns);
    const moveTimes = (rows: Snapshot, move: (time: string) => string) => withMovedTimes(rows, columns, move);
    const crashes = await selectCrashes(chosen.calls());
    const ofCalls = await derivePairs(chosen.calls(), recording, columns, selection.pairs);
    const ofRequests = await derivePairs(chosen.requests(), recording, columns, selection.pairs);
    const derived = { pairs: [...ofCalls.pairs, ...ofRequests.pairs], untried: ofCalls.untried + ofRequests.untried };
    const whole = planOf(selection, { ...found, derived, crashes, stateOf, isText, moveTimes, fileOf: (name) => recording.file(name) });
    const pairs = [...selection.pairs, ...crashes.pairs, ...derived.pairs];
    const scenarios = await sortByPriority(whole.scenarios, { pairs, events: recording.events(), columns, warned: new Set(await warned) });
    return narrowed?.narrow({ ...whole, scenarios }) ?? { ...whole, scenarios };
  };
  return Object.assign(plan, { runsTests: true, withoutLab: (root: string) => changes && planForDocsOnlyChange(changes, root) });
}

export function resolveTestFile(argument: string, cwd: string): string {
  const [name = '', ...lines] = argument.split(/:(?=\d+(?::|$))/);
  const file = path.resolve(cwd, name);
  if (!existsSync(file)) throw new LabError(`\`${name}\`: does not exist.`);
  if (name.endsWith('.race.exs')) throw new LabError(`\`${name}\` is a race file. Run it without ${option('from-tests')}.`);
  return [realpathSync.native(file), ...lines].join(':');
}

function recordableDatabase({ database }: Lab): Database {
  if (!database)
    throw new LabError(
      `${option('from-tests')} replays calls from the rows that a test had, and this project has no Ecto Repo. For state in memory, name the calls and ` +
        `what to compare${isFor('editor') ? ' in a race file' : `: ${isFor('terminal') ? 'netsplit race ' : ''}${options(cacheRace)}`}.`,
    );
  if (Object.values(database.initial).join().length > maxSnapshotBytes)
    throw new LabError(
      `the migrations insert more than ${maxSnapshotBytes / 1e6} MB of rows, too many to save before each call. Insert fewer in the test environment, or use ${option('call')}.`,
    );
  return database;
}

/**
 * Runs `mix test` with recording. `choose` returns the test files, an empty list for all, or `undefined` to run no tests and only analyse
 * the code.
 */
async function record(
  lab: Lab,
  { directory, hasSmallIds }: Recording,
  progress: (message: string) => void,
  choose: (vm: Vm) => Promise<readonly string[] | undefined>,
) {
  let files: readonly string[] | undefined;
  let code: ApplicationCode | undefined;
  let began = 0;
  let columns: Readonly<Record<string, Columns>> = {};
  let unrecorded: readonly string[] = [];
  let finished: RecordingReport | undefined;
  const failed: FailedTest[] = [];
  const { output } = await lab.mixTest({
    // A fixed seed lets each shard of a CI matrix find the same scenarios.
    // On SQLite, run tests one at a time: concurrent ones would wait too long for the write lock.
    args: () => files && ['--seed', '0', ...(lab.database?.isEmbedded ? ['--max-cases', '1'] : []), ...files],
    beforeGuard: async (vm) => {
      files = await choose(vm);
    },
    beforeStart: async (vm) => {
      const database = recordableDatabase(lab);
      await watchChanges(vm, lab);
      code = files ? undefined : await listModulesAndWriters(vm);
      if (code) return;
      progress('Recording the calls of mix test');
      began = performance.now();
      columns = await database.columns();
      unrecorded = await vm.call(startRecording, { directory, scratches: database.scratches, maxSnapshotBytes });
      vm.on(testFailed, (test) => failed.push(test));
      await vm.call(reportTests, {});
    },
    afterHelper: async () => hasSmallIds || recordableDatabase(lab).moveIds(),
    afterTests: async (vm) => {
      finished = await vm.call(finishRecording, {});
    },
  });
  const recorded = finished && { output, columns, began, unrecorded, ...finished };
  return { files, output, failed, result: code ? { code } : recorded };
}

const snapshotOf = (call: CallEvent, recording: Recording): Snapshot =>
  Object.fromEntries(Object.entries(call.snapshot).map(([id, name]) => [id, recording.read(name)]));

/** Builds a scenario's starting state. The rows are kept in a file until the scenario runs or is saved. */
function recordedState(
  call: CallEvent,
  rows: Snapshot,
  recording: Recording,
  initial: Snapshot,
  columns: Readonly<Record<string, Columns>>,
): RecordedState {
  const snapshotFile = recording.file(recording.store(Buffer.from(JSON.stringify(rows))));
  const { environmentText } = call;
  return {
    kind: 'recorded',
    snapshotFile,
    ...(recording.hasSmallIds && { hasSmallIds: true }),
    environmentFile: recording.file(call.environment),
    codeDirectory: recording.codeDirectory,
    ...(typeof environmentText === 'string' && { source: lazySetupSource(snapshotFile, initial, columns, environmentText) }),
  };
}

function lazySetupSource(file: string, initial: Snapshot, columns: Readonly<Record<string, Columns>>, environment: string): () => string {
  return () => setupSource(JSON.parse(readFileSync(file, 'utf8')), initial, columns, environment);
}
