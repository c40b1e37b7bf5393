/** Runs the race files on one version, and each of their calls alone. */
import { mask } from '../../core/text/mask';
import { runSerially } from '../race/proof/behaviour';
import type { FinishedRun } from '../race/proof/judge';
import { isDeadlockOrHang } from '../race/proof/observations';
import { type Planner, type RaceOptions, race } from '../race/race';
import { type Runner, ScenarioError } from '../race/runner';
import type { Scenario } from '../race/scenario';
import { OutOfTime } from '../stop';
import type { Check } from './result';

/** Runs the races, then their calls serially, and returns a `Check` per scenario. `deadline` is a `performance.now()` timestamp. */
export async function raceChecks(planner: Planner, options: RaceOptions, deadline: number): Promise<readonly Check[]> {
  const behaviour = new Map<string, Pick<Check, 'inTurn' | 'hangs'>>();
  const afterwards = async ({ lanes, results, sightings }: FinishedRun) => {
    await lanes.map(results, async ({ scenario, failures }, runner) => {
      const hangs = [...sightings.of(scenario).mishaps].filter(isDeadlockOrHang);
      // If the race failed with `race-nodes-differ`, run the calls on one node. On two nodes even serial runs show that bug, so they are no
      // reference for correct behaviour.
      const sound: Scenario = failures.some(({ rule }) => rule === 'race-nodes-differ') ? { ...scenario, nodes: [1] } : scenario;
      behaviour.set(scenario.id, { hangs, inTurn: await serialHistoryOf(runner, sound, deadline) });
    });
  };
  const { results } = await race(planner, { ...options, afterwards });
  return results.map(({ scenario: { id, name, place, accept, acceptUnavailable }, status, reason, failures, refusal }) => ({
    id,
    kind: 'race',
    name,
    place,
    status: status === 'not-run' ? 'inconclusive' : status,
    reason,
    failures: failures.filter(({ severity }) => severity !== 'info'),
    info: status === 'passed' ? failures[0]?.message : undefined,
    refusal,
    acceptUnavailable,
    acceptsAnswers: accept?.includes('answers'),
    ...behaviour.get(id),
  }));
}

/**
 * Runs the scenario's calls serially, and returns the history or an error message. Undefined if the fence blocked something, which could
 * explain any refusal.
 */
async function serialHistoryOf(runner: Runner, scenario: Scenario, deadline: number): Promise<Check['inTurn']> {
  let isBlocked = false;
  await runner.watchFence(() => (isBlocked = true));
  const beforeRun = () => {
    if (performance.now() > deadline) throw new OutOfTime();
  };
  const history = await runSerially(runner, scenario, 2, beforeRun, true).catch((error) =>
    error instanceof ScenarioError ? mask(error.message) : Promise.reject(error),
  );
  return isBlocked ? undefined : history;
}
