/** Runs a race file with its stand-ins. One that passed with them would hide the bug that it is meant to show. */
import { LabError } from '../error';
import { CrashChecker } from './crashes';
import { defaultLimits, Examination } from './examine';
import { withoutRaceFile } from './failure';
import { savedScenarioOf } from './parsed';
import { oneLineError } from './proof/rejection';
import type { RaceFailure, ScenarioResult } from './result';
import { type Runner, ScenarioError } from './runner';
import type { Scenario } from './scenario';

const trialPath = 'test/netsplit/stand-ins.race.exs';

async function failuresOfFile(text: string, original: Scenario, runner: Runner): Promise<readonly RaceFailure[]> {
  const scenario = await savedScenarioOf(text, trialPath, runner.nodes[0]);
  if (!scenario) throw new ScenarioError('the file does not parse.');
  const limits = { ...defaultLimits, ...original.limits };
  let isBlocked = false;
  const beforeRun = () => {
    if (isBlocked) throw new ScenarioError('the lab blocked something that it does.');
  };
  // The file must not see the settings of a recorded test, nor leave its own to the next scenario.
  await runner.stop();
  await runner.watchFence(() => (isBlocked = true));
  try {
    const stage = await runner.stage(scenario, limits);
    const crashes = new CrashChecker(scenario, limits, beforeRun);
    const examination = new Examination(scenario, stage, limits, beforeRun);
    await (scenario.crashes === 'only' ? crashes.run(stage, (staged, within) => runner.stage(staged, within)) : examination.run());
    beforeRun();
    return crashes.addedTo({ failures: examination.failures, notes: [] }).failures;
  } finally {
    await runner.stop();
  }
}

/** A line of the scenario's own source has another place in the file. */
const isSameFailure = (again: RaceFailure, { rule, kind, place }: RaceFailure): boolean =>
  again.severity !== 'info' &&
  again.rule === rule &&
  again.kind === kind &&
  (again.place.path === trialPath || (again.place.path === place.path && again.place.line === place.line));

/** Drops each race file that does not fail in the same way with its stand-ins. */
export async function withStandInsTried(result: ScenarioResult, runner: Runner): Promise<ScenarioResult> {
  const failures: RaceFailure[] = [];
  for (const { hasStandIns, ...failure } of result.failures) {
    const problem = hasStandIns && (await problemOf(failure, result.scenario, runner));
    failures.push(problem ? { ...withoutRaceFile(failure), raceFileWithheld: true, whyNoRaceFile: problem } : failure);
  }
  return { ...result, failures };
}

async function problemOf(failure: RaceFailure, scenario: Scenario, runner: Runner): Promise<string | undefined> {
  const advice = 'Give the tests a made-up value';
  try {
    const again = await failuresOfFile(failure.raceFile?.text ?? '', scenario, runner);
    if (again.some((each) => isSameFailure(each, failure))) return undefined;
    return `the file would hold a secret, and with a stand-in for it the race no longer fails in the same way. ${advice}`;
  } catch (error) {
    if (runner.lab.signal.aborted) return 'the run stopped before the race was tried with a stand-in for its secret';
    if (!(error instanceof LabError)) throw error;
    return `the file would hold a secret, and with a stand-in for it the race does not run (${oneLineError(error.message)}). ${advice}`;
  }
}
