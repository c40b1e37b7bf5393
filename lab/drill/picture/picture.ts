/** From a drill's history and result to its picture: a scene for each failure, and for one run of each other scenario. */
import type { Failure, Picture, Place, Scenario, Scene, Stretch } from '../../../core/picture/types';
import type { DrillHistory, ScenarioName, Timeline } from '../history';
import type { DrillFailure, DrillResult } from '../result';
import { checksOf } from './checks';
import { holdersOf } from './holders';
import { sceneOf } from './scene';
import type { Track } from './spans';

export type { Picture };

/** One run of a scenario. */
interface Run extends Stretch {
  readonly scenario: ScenarioName;
  readonly timeline: Timeline;
}

/** `lineAt` returns the text of a line of the project, to show under a failure's headline. */
export function pictureOf(history: DrillHistory, result: DrillResult, lineAt?: (place: Place) => string | undefined): Picture {
  const runs = history.clusters.flatMap(runsOf);
  const runOf = ({ cluster, scenario, at }: DrillFailure): Run | undefined => {
    const own = runs.filter((run) => run.timeline === history.clusters[cluster] && run.scenario === scenario);
    return own.find(({ to }) => at <= to) ?? own.at(-1);
  };
  const tracks = new Map<Timeline, readonly Track[]>();
  const scenes: Scene[] = [];
  const indexes = new Map<string, number>();

  function draw(run: Run, { from, to }: Stretch = run): number {
    const { timeline } = run;
    const key = `${runs.indexOf(run)} ${from} ${to}`;
    if (!indexes.has(key)) {
      if (!tracks.has(timeline)) tracks.set(timeline, [...holdersOf(timeline), ...checksOf(timeline)]);
      const shown = result.failures.filter((failure) => to === run.to && runOf(failure) === run);
      indexes.set(key, scenes.push(sceneOf(timeline, tracks.get(timeline) ?? [], { from, to }, shown)) - 1);
    }
    return indexes.get(key) ?? 0;
  }

  const failures = result.failures.map((failure): Failure => {
    const { rule, message, place, scenario, steps, details } = failure;
    const run = runOf(failure);
    const source = lineAt?.(place)?.trim().slice(0, 200);
    return {
      ...{ rule, message, place, scenario, steps, details, runs: failure.runs },
      ...(source && { source }),
      ...(run && { scene: draw(run) }),
      ...(run && steps.some(({ at }) => at < run.from) && { sceneBefore: draw(run, { from: 0, to: run.from }) }),
    };
  });
  const scenarios = result.scenarios.map(({ scenario, status, reason, notes, durationMs, runs: counts }): Scenario => {
    const run = status === 'failed' ? undefined : runs.find((each) => each.scenario === scenario);
    return {
      name: scenario,
      status,
      runs: counts,
      notes: reason ? [reason, ...notes] : notes,
      durationMs,
      ...(run && { scene: draw(run) }),
    };
  });
  const { name, place, nodes } = result.drill;
  return {
    ...{ name, nodes, status: result.status, failures, scenarios, scenes, coverage: result.coverage },
    ...(place && { place }),
    ...(history.stopped && { stopped: history.stopped.message }),
  };
}

/** The first run includes the forming of the cluster. A run that was interrupted ends with the timeline. */
function runsOf(timeline: Timeline): readonly Run[] {
  const { events } = timeline;
  const starts = events.filter((event) => event.type === 'scenario');
  const ends = events.filter((event) => event.type === 'scenario-end');
  return starts.map(({ scenario, at }, index) => {
    const end = ends[index]?.at ?? starts[index + 1]?.at ?? events.at(-1)?.at ?? at;
    return { scenario, timeline, from: index === 0 ? 0 : Math.floor(at), to: Math.ceil(end) };
  });
}
