/** Decides what follows a recording in which the tests fail: a second one with the ids of a new database, or an error. */

import path from 'node:path';
import { countWithNoun, joinWithAnd, truncateLine } from '../../../core/text/words';
import type { LabError } from '../../error';
import { idRange } from '../../history/ids';
import type { Place } from '../../history/place';
import type { Lab } from '../../lab';
import type { Progress } from '../../nodes/run';
import { failedSuiteError, runControl } from '../control-suite';
import { Recording } from './recording';

export interface FailedTest extends Place {
  readonly name: string;
}

/** One run of `mix test` with recording. */
interface Attempt<Result> {
  /** `undefined` if no test was to run. */
  readonly files: readonly string[] | undefined;
  readonly output: string;
  readonly failed: readonly FailedTest[];
  /** `undefined` if `mix test` stopped early. */
  readonly result: Result | undefined;
}

/** A few failures are not worth two more runs of a large suite. */
const toleratedFailures = (tests: number) => (tests > 100 ? tests / 10 : 0);

const differences = `wraps the application's functions, reads the tables before each call, and starts the ids of a test's rows above ${idRange.first.toLocaleString('en-US')}`;

/** Returns the better recording. `explain` returns the error for a `problem` with why its tests failed, and may run them again to find out. */
export async function recordWithFallback<Result>(
  lab: Lab,
  progress: Progress,
  record: (recording: Recording, files?: readonly string[]) => Promise<Attempt<Result>>,
): Promise<{ recording: Recording; result: Result; explain(problem: string): Promise<LabError> }> {
  const attempt = async (hasSmallIds: boolean, files?: readonly string[]) => {
    const recording = new Recording(path.join(lab.directory, hasSmallIds ? 'second-recording' : 'recording'), hasSmallIds);
    const ran = await record(recording, files);
    const counts = ran.result ? await countEvents(recording) : { tests: 0, failures: Number.POSITIVE_INFINITY, writingCalls: -1 };
    return { ...ran, ...counts, recording };
  };
  let best = await attempt(false);
  const { files = [], failures, tests } = best;
  const control = failures > toleratedFailures(tests) ? await runControl(lab, files, progress) : undefined;
  if (control && control.failures < failures) {
    progress('The tests may rely on the ids of a new database. Trying with those');
    await lab.database?.restore(lab.database.initial);
    const second = await attempt(true, files);
    // Small ids cannot be told from other numbers, so they yield fewer derived pairs.
    if (second.writingCalls > best.writingCalls) best = second;
  }
  const { recording, result, output } = best;
  const explain = async (problem: string) =>
    failedSuiteError(problem, output, best.failures, control ?? (await runControl(lab, files, progress)), differences);
  if (!result) throw await explain('mix test stopped before the end of the tests.');
  if (best.failures > (control?.failures ?? 0)) progress(describeFailedTests(best.failures, best.failed), 'notice');
  return { recording, result, explain };
}

const maxNamedTests = 5;

/** `count` is ExUnit's number of failures. It can exceed `failed`, since ExUnit may report only the module if `setup_all` is killed. */
export function describeFailedTests(count: number, failed: readonly FailedTest[]): string {
  const names = [...failed]
    .sort((x, y) => x.path.localeCompare(y.path) || x.line - y.line)
    .slice(0, maxNamedTests)
    .map((test) => `${test.path}:${test.line} (${truncateLine(test.name, 80)})`);
  const more = count > names.length ? [`${count - names.length} more`] : [];
  const list = names.length > 0 ? `: ${joinWithAnd([...names, ...more])}` : '';
  return `${countWithNoun(count, 'test')} failed while recording${list}. Unlike mix test, the lab ${differences}.`;
}

async function countEvents(recording: Recording) {
  const counts = { tests: 0, failures: 0, writingCalls: 0 };
  for await (const event of recording.events()) {
    if (event.type === 'call' && event.writes > 0) counts.writingCalls++;
    if (event.type !== 'suite') continue;
    counts.tests += event.total - event.excluded - event.skipped;
    counts.failures += event.failures;
  }
  return counts;
}
