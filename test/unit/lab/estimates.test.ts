/** Tests the remaining-time estimates of drills and races, on simulated runs. */
import assert from 'node:assert/strict';
import test from 'node:test';
import { recordScenarioTime, type Timetable, timeLeft, timetableOf } from '../../../lab/drill/planning/estimate';
import { defaultChains } from '../../../lab/drill/scenarios/index';
import type { ScenarioName } from '../../../lab/history/drill';
import { timeLeft as raceTimeLeft } from '../../../lab/race/estimate';

const threeNodeDrill = { nodes: 3, repeat: 1 };
const atStart = (...drills: Timetable[]) => timeLeft(drills, 0, 0);

/** Simulates running the chains. Returns estimated divided by actual time left at each scenario end in the first 80% of the run. */
function simulateEstimates(drill: Timetable, durationOf: (name: ScenarioName, usualMs: number) => number): readonly number[] {
  const free = Array.from({ length: drill.clusters }, () => 0);
  const events = drill.chains.flatMap((chain) => {
    const cluster = free.indexOf(Math.min(...free));
    return chain.flatMap(({ name, usualMs }) => {
      const began = free[cluster]!;
      free[cluster] = began + durationOf(name, usualMs);
      return [[name, 'began', began] as const, [name, 'ended', free[cluster]] as const];
    });
  });
  const end = Math.max(...free);
  return events
    .sort((a, b) => a[2] - b[2])
    .flatMap(([name, what, at]) => {
      recordScenarioTime(drill, name, what, at);
      return what === 'ended' && at < 0.8 * end ? [timeLeft([drill], 0, at) / (end - at)] : [];
    });
}

test("a drill's time estimate adapts to its actual pace, on one cluster or several", () => {
  for (const clusters of [1, 2, 3])
    for (const slowness of [0.7, 1, 5]) {
      const shares = simulateEstimates(timetableOf(threeNodeDrill, defaultChains, clusters), (_, usualMs) => usualMs * slowness);
      assert.ok(shares.length > 3 && shares.every((share) => share > 0.6 && share < 1.3), `${clusters} ${slowness}: ${shares}`);
    }
});

test('a repetition is expected to take as long as the one before', () => {
  const shares = simulateEstimates(timetableOf({ nodes: 3, repeat: 4 }, [['kill', 'cut']], 1), (name) => (name === 'cut' ? 90_000 : 3000));
  assert.deepEqual(new Set(shares.slice(1)), new Set([1]));
});

test('the time estimate does not split a chain across clusters, adds up drills, and grows with the node count', () => {
  const chain = (clusters: number, nodes = 3) => timetableOf({ nodes, repeat: 1 }, [['cut', 'rolling']], clusters);
  assert.equal(atStart(chain(3)), atStart(chain(1)));
  assert.equal(atStart(chain(3), chain(3)), 2 * atStart(chain(1)));
  assert.ok(atStart(chain(1, 9)) > 2 * atStart(chain(1)));
});

test('the time estimate counts down within a scenario, and rises once the scenario is overdue', () => {
  const drill = timetableOf(threeNodeDrill, [['cut', 'kill']], 1);
  const whole = atStart(drill);
  recordScenarioTime(drill, 'cut', 'began', 0);
  assert.equal(timeLeft([drill], 0, 3000), whole - 3000);
  assert.ok(timeLeft([drill], 0, 8 * whole) > timeLeft([drill], 0, 4 * whole));
  assert.ok(timeLeft([drill], 0, 4 * whole) > whole);
});

test('skipped scenarios and abandoned drills do not affect the estimated pace', () => {
  const [first, second] = [timetableOf(threeNodeDrill, [['replace', 'cut', 'kill']], 1), timetableOf(threeNodeDrill, [['cut']], 1)];
  for (const what of ['began', 'ended'] as const) recordScenarioTime(first, 'replace', what, 0);
  recordScenarioTime(first, 'cut', 'began', 0);
  assert.equal(timeLeft([first, second], 1, 500_000), atStart(second));
});

test("a race's time estimate is based on queued schedules and recent scenario durations", () => {
  const pace = { durations: [], elapsedMs: 0, runs: 0, queued: 0, waiting: 0 };
  assert.equal(raceTimeLeft({ ...pace, elapsedMs: 1000, runs: 10, queued: 30, waiting: 2 }), 3000 + 2 * 4000);
  // The current scenario is still running its serial orders, so no schedules are queued yet.
  assert.equal(raceTimeLeft({ ...pace, durations: [4000, 4000], elapsedMs: 1000, runs: 2, waiting: 1 }), 3000 + 4000);
  const durations = [...Array(9).fill(100), 5000, 5000, 5000];
  assert.equal(raceTimeLeft({ ...pace, durations, waiting: 3 }), 4 * 5000);
  assert.ok(raceTimeLeft({ ...pace, durations: [100], elapsedMs: 60_000, runs: 50, waiting: 4 }) > 60_000);
});
