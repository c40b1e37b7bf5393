/** Notices two leaders while their scenario goes on, since the rest of a partition and the recovery take long. */
import type { DrillHistory, ScenarioName, Timeline } from '../../history/drill';
import { examine } from '../../oracles/drill/index';
import { invariantCovers } from '../../oracles/drill/invariants';
import { liveHolders, stateOf } from '../../oracles/drill/state';

/** Returns a function to call at intervals. It calls `onOverlap` once for each running scenario that has broken an exclusive invariant. */
export function createOverlapWatch(history: DrillHistory, onOverlap: (timeline: Timeline, scenario: ScenarioName) => void): () => void {
  const told = new Map<Timeline, ScenarioName>();
  return () => {
    for (const timeline of history.clusters) {
      const state = stateOf(timeline);
      const { scenario } = state;
      if (!scenario || told.get(timeline) === scenario) continue;
      if (timeline.events.some((event) => event.type === 'scenario-end' && event.scenario === scenario)) continue;
      // `examine` replays the whole timeline, so first look at the current state.
      const isShared = [...liveHolders(state).values()].some(
        ([holder, other]) => holder && other && history.drill.invariants.some((invariant) => invariantCovers(invariant, holder)),
      );
      const sightings = isShared ? examine(history, timeline).sightings : [];
      if (!sightings.some((sighting) => sighting.scenario === scenario && sighting.problem.kind === 'overlap')) continue;
      told.set(timeline, scenario);
      onOverlap(timeline, scenario);
    }
  };
}
