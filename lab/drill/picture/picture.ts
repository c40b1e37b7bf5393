/** Builds a drill's picture from its history and result: a scene for each failure, and one for each scenario that did not fail. */
import type { Failure, Picture, Place, Scenario, Scene, TimeRange } from '../../../core/picture/types';
import type { DrillHistory, ScenarioName, Timeline } from '../../history/drill';
import { outagesOf } from '../../oracles/drill/availability';
import { baselineOf } from '../../oracles/drill/baseline';
import { causesOf } from '../../oracles/drill/causes';
import { type Examination, examine, type Problem } from '../../oracles/drill/index';
import { isBroken } from '../../oracles/drill/lifecycle';
import { judgeMixedVersions } from '../../oracles/drill/mixed-versions';
import type { DrillFailure, DrillResult } from '../result';
import { checkTracksOf } from './checks';
import { holderTracksOf } from './holders';
import { sceneOf } from './scene';
import type { Track } from './spans';
import { readChangesByNode } from './store';
import { fallbackTracksOf } from './verdicts';
import { type BlamedWrites, writesOf } from './writes';

export type { Picture };

/** One run of a scenario. */
interface Run extends TimeRange {
  readonly scenario: ScenarioName;
  readonly timeline: Timeline;
  /** The time of the cluster's first step or node event, which is when it began to boot. */
  readonly origin: number;
}

/** How much time is shown before a scenario's first step, and after its end if a label needs the room. */
const paddingMs = 1000;

const writeProblemKinds: readonly Problem['kind'][] = ['write-lost', 'write-duplicated', 'calls-fail', 'calls-keep-failing'];

/** Builds the picture. `lineAt` returns the text of a source line, to show under a failure's headline. */
export function pictureOf(history: DrillHistory, result: DrillResult, lineAt?: (place: Place) => string | undefined): Picture {
  const runs = history.clusters.flatMap(runsOf);
  const runOf = ({ cluster, scenario, at }: DrillFailure): Run | undefined => {
    const own = runs.filter((run) => run.timeline === history.clusters[cluster] && run.scenario === scenario);
    return own.find(({ to }) => at <= to) ?? own.at(-1);
  };
  const baseline = baselineOf(history);
  const studied = new Map<Timeline, { readonly tracks: readonly Track[]; readonly examination: Examination }>();
  const scenes: Scene[] = [];
  const indexes = new Map<string, number>();

  /**
   * Adds the scene if it is new, and returns its index. Writes are highlighted only if `hasFailed`: a write made in a passing scenario may
   * have been lost in a later one.
   */
  function draw(run: Run, hasFailed: boolean, { from, to }: TimeRange = run): number {
    const { timeline } = run;
    const key = `${runs.indexOf(run)} ${from} ${to}`;
    const known = indexes.get(key);
    if (known !== undefined) return known;
    const { tracks, examination } = studied.get(timeline) ?? {
      tracks: [...holderTracksOf(timeline, baseline), ...checkTracksOf(timeline, history, baseline)],
      examination: examine(history, timeline, baseline),
    };
    studied.set(timeline, { tracks, examination });
    // A deploy reports only version clashes, not problems that also occur with a single version.
    const clashes = run.scenario === 'deploy' ? judgeMixedVersions(history, timeline).clashes : undefined;
    const sightings = clashes ?? examination.sightings.filter(({ scenario }) => scenario === run.scenario);
    const reported = clashes?.filter((clash) => result.failures.some(({ at }) => at === clash.at));
    const headlines = reported ?? causesOf(sightings).map(({ sightings: [first] }) => first);
    const blamesWrites = hasFailed && (clashes?.some(({ problem }) => writeProblemKinds.includes(problem.kind)) ?? true);
    const writes = writesOf(timeline, blamesWrites ? blamedWrites(history, timeline, examination) : {});
    indexes.set(key, scenes.length);
    const verdicts = fallbackTracksOf(history, timeline, sightings, tracks, { from, to });
    const material = {
      drill: history.drill,
      events: timeline.events,
      tracks: [...tracks, ...verdicts],
      writes,
      reads: readChangesByNode(timeline),
      sightings,
      headlines,
    };
    return scenes.push(sceneOf(material, { from, to })) - 1;
  }

  const sourceAt = (place: Place) => {
    const source = lineAt?.(place)?.trim().slice(0, 200);
    return source ? { source } : {};
  };
  const failures = result.failures.map((failure): Failure => {
    const { rule, severity, message, place, scenario } = failure;
    const run = runOf(failure);
    const possibleCauses = failure.possibleCauses?.map((cause) => ({ ...cause, ...sourceAt(cause.place) }));
    const shown = run && { from: failure.at < run.from ? run.origin : run.from, to: Math.max(run.to, Math.ceil(failure.at)) };
    const hasEarlier = run && shown && failure.steps.some(({ at }) => at < shown.from);
    return {
      ...{ rule, severity, message, place, scenario, runs: failure.runs, ...withLastStep(failure) },
      ...(failure.headline && { headline: failure.headline }),
      ...sourceAt(place),
      ...(possibleCauses && { possibleCauses }),
      ...(run && { scene: draw(run, true, shown) }),
      ...(hasEarlier && { sceneBefore: draw(run, true, { from: run.origin, to: shown.from }) }),
    };
  });
  const scenarios = result.scenarios.map(({ scenario, status, reason, notes, durationMs, runs: counts }): Scenario => {
    const run = status === 'failed' ? undefined : runs.find((each) => each.scenario === scenario);
    return {
      ...{ name: scenario, status, runs: counts, notes: reason ? [reason, ...notes] : notes, durationMs },
      ...(run && { scene: draw(run, false) }),
    };
  });
  const { name, place, nodes, from } = result.drill;
  return {
    ...{ name, nodes, status: result.status, failures, scenarios, scenes, coverage: result.coverage },
    ...(result.consistency && { consistency: result.consistency }),
    ...(place && { place }),
    ...(from !== undefined && { from }),
    ...(history.explored && { isExplored: true }),
    ...(history.stopped && { stopped: history.stopped.message }),
  };
}

/** Returns the writes to highlight: lost, duplicated, or failed in any outage long enough to count, not just the one that is reported. */
function blamedWrites(history: DrillHistory, timeline: Timeline, { lost, duplicated }: Examination): BlamedWrites {
  const failed = outagesOf(history, timeline).flatMap((outage) => (outage.isFailure ? outage.failed : []));
  return { lost, duplicated, failing: new Set(failed.map(({ value }) => value)) };
}

/**
 * Appends the failure to its steps so that it gets a marker, unless the last step is a node's call or report at the same time. If the failure
 * has exactly one detail line, that becomes the new step's text.
 */
function withLastStep({ at, message, steps, details }: DrillFailure): Pick<Failure, 'steps' | 'details'> {
  const last = steps.at(-1);
  if (last?.at === at && (last.node !== undefined || last.place)) return { steps, details };
  const [only] = details.length === 1 ? details : [];
  // Drop the part of the message after the colon, which states the consequence.
  const text = only ?? /^[^[{:]+(?=: )/.exec(message)?.[0] ?? message;
  return { steps: [...steps, { at, text }], details: only ? [] : details };
}

/** Splits the timeline into scenario runs. An interrupted run extends to the last event. */
function runsOf(timeline: Timeline): readonly Run[] {
  const { events } = timeline;
  const starts = events.filter((event) => event.type === 'scenario');
  const ends = events.filter((event) => event.type === 'scenario-end');
  const origin = Math.floor(events.find(({ type }) => type === 'node' || type === 'step')?.at ?? 0);
  const formed = events.find((event) => event.type === 'judged')?.at ?? Infinity;
  return starts.map(({ scenario, at }, index) => {
    const end = ends[index]?.at ?? starts[index + 1]?.at ?? events.at(-1)?.at ?? at;
    const startsAtBoot = ['boot', 'boot-together', 'meet'].includes(scenario);
    const first = events.find((event) => event.type === 'step' && event.at >= Math.max(at, formed) && event.at < end)?.at;
    const from = index === 0 && (startsAtBoot || first === undefined) ? origin : Math.max(origin, (first ?? at) - paddingMs);
    // A node that exits at the very end needs room for its label, as does the last answer in a script.
    const last = events.some((event) => event.type === 'node' && isBroken(event.state) && event.at <= end) && index === starts.length - 1;
    return { scenario, timeline, origin, from: Math.floor(from), to: Math.ceil(end + (last || scenario === 'steps' ? paddingMs : 0)) };
  });
}
