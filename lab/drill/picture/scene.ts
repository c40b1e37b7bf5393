/** Lays out a time window of a cluster as one lane per node, with faults, crashes, the most relevant names, and writes. */

import type { Cut, Lane, Mark, Row, Scene, TimeRange } from '../../../core/picture/types';
import { truncateLine } from '../../../core/text/words';
import type { DrillEvent, DrillOutline, Label, NodeReport, NodeState } from '../../history/drill';
import type { DetectedProblem } from '../../oracles/drill/index';
import { restartLimitText } from '../../oracles/drill/lifecycle';
import { lookToleranceMs, spanShowsProblem, withBlame } from './blame';
import { failedCallChanges } from './calls';
import { schemaChanges, versionChanges } from './deploy';
import { scriptResultChanges } from './script';
import { type Change, isAlarming, maxDetailLength, mergeDenseSpans, type SpanValue, slotOf, spansIn, type Track } from './spans';
import { type Write, writeSpans } from './writes';

const nodeStateValues: Readonly<Record<NodeState, SpanValue>> = {
  booting: { kind: 'changing', label: 'booting' },
  up: { kind: 'up' },
  frozen: { kind: 'frozen', label: 'frozen' },
  stopping: { kind: 'changing', label: 'stopping' },
  stopped: { kind: 'down', label: 'stopped' },
  killed: { kind: 'down', label: 'killed' },
  exited: { kind: 'broken', label: 'exited' },
  'boot-failed': { kind: 'broken', label: 'boot failed' },
  'boot-hung': { kind: 'broken', label: 'boot hangs' },
  'stop-hung': { kind: 'broken', label: 'stop hangs' },
};

/** The data of one cluster from which scenes are built. */
export interface SceneInput {
  readonly drill: DrillOutline;
  readonly events: readonly DrillEvent[];
  readonly tracks: readonly Track[];
  readonly writes: readonly Write[];
  readonly reads: ReadonlyMap<Label, readonly Change[]>;
  /** The problems to show in the scene. */
  readonly sightings: readonly DetectedProblem[];
  /** The subset of `sightings` that appear as a failure's headline. */
  readonly headlines: readonly DetectedProblem[];
}

export function sceneOf(material: SceneInput, window: TimeRange): Scene {
  const { drill, events, writes } = material;
  const nodes = [...new Set(events.flatMap((event) => (event.type === 'node' ? [event.node] : [])))].sort(
    (a, b) => a.length - b.length || a.localeCompare(b),
  );
  const ranked = rankTracks(material, window);
  // Keeps the first `most` tracks, plus any that show a failure's headline problem.
  const first = (some: readonly RankedTrack[], most: number) => some.filter(({ isHeadline }, index) => isHeadline || index < most);
  const summarised = first(ranked, 6);
  const drawn = first(
    summarised.filter(({ track, isBlamed }) => track.byNode.size > 0 && (isBlamed || track.names > 0)),
    nodes.length > 5 ? 2 : 3,
  );
  const rowOf = ({ track, own }: RankedTrack, node?: Label): Row => {
    const changes = node === undefined ? track.summary : (track.byNode.get(node) ?? []);
    return { title: track.title, spans: mergeDenseSpans(withBlame(spansIn(changes, window), own, node), window) };
  };
  const lanes = nodes.map((node): Lane => {
    const own = events.filter((event) => 'node' in event && event.node === node);
    const written = writes.filter((write) => write.node === node);
    const rows = [
      { title: 'version', spans: spansIn(versionChanges(own, drill.from), window) },
      { title: 'database', spans: spansIn(own.flatMap(databaseChange), window) },
      ...drawn.map((each) => rowOf(each, node)),
      { title: 'calls', spans: mergeDenseSpans(spansIn(failedCallChanges(own, drill.calls), window), window) },
      { title: 'steps', spans: mergeDenseSpans(spansIn(scriptResultChanges(own), window), window) },
      { title: 'reads', spans: mergeDenseSpans(spansIn(material.reads.get(node) ?? [], window), window) },
      { title: 'writes', spans: writeSpans(written, window) },
    ];
    return {
      node,
      states: spansIn(own.flatMap(stateChange), window),
      marks: marksOf(own, window),
      rows: rows.filter(({ spans }) => spans.length > 0),
    };
  });
  const cuts = spansIn(events.flatMap(linkChange), window);
  const schema = { title: 'database schema', spans: spansIn(schemaChanges(events), window) };
  const isPresent = (lane: Lane) => lane.marks.length > 0 || lane.states.some(({ kind, from }) => kind !== 'down' || from > window.from);
  return {
    ...window,
    cuts,
    lanes: sortLanesBySide(lanes.filter(isPresent), cuts.at(-1)),
    summaries: [schema, ...summarised.map((each) => rowOf(each))].filter(({ spans }) => spans.length > 0),
    namesNotDrawn: ranked.slice(summarised.length).reduce((sum, { track }) => sum + track.names, 0),
  };
}

interface RankedTrack {
  readonly track: Track;
  /** The sightings whose problem this track depicts. */
  readonly own: readonly DetectedProblem[];
  readonly isBlamed: boolean;
  readonly isHeadline: boolean;
}

/**
 * Sorts tracks by relevance: those related to a failure, then names that were in an alarming state, then tracks that merely changed. Omits
 * a check (a track without names) unless it shows a failure or was alarming for at least `lookToleranceMs`.
 */
function rankTracks({ tracks, sightings, headlines }: SceneInput, window: TimeRange): readonly RankedTrack[] {
  return tracks
    .flatMap((track) => {
      const spans = [track.summary, ...track.byNode.values()].flatMap((changes) => spansIn(changes, window));
      const wrong = spans.filter(isAlarming);
      const own = sightings.filter(({ problem }) => track.isAbout(problem));
      const shown = own.filter((sighting) => wrong.some((span) => spanShowsProblem(span, sighting)));
      const [isBlamed, isHeadline] = [shown.length > 0, shown.some((sighting) => headlines.includes(sighting))];
      if (track.names === 0 ? !isBlamed && wrong.every(({ from, to }) => to - from < lookToleranceMs) : spans.length === 0) return [];
      const isNear = own.length > 0 || sightings.some(({ problem }) => track.isNear?.(problem));
      const reasons = [isHeadline, isBlamed, isNear, wrong.length > 0 && track.names > 0, spans.some(({ to }) => to < window.to)];
      return [{ track, own, isBlamed, isHeadline, score: reasons.reduce((sum, holds) => 2 * sum + Number(holds), 0) }];
    })
    .sort((a, b) => b.score - a.score);
}

/** Puts the nodes of a side next to each other, so that one line shows the cut. */
function sortLanesBySide(lanes: readonly Lane[], cut: Cut | undefined): readonly Lane[] {
  const sideOf = (node: Label) => cut?.sides.find((side) => side.includes(node));
  const firstOf = ({ node }: Lane) => lanes.findIndex((lane) => sideOf(lane.node) === sideOf(node));
  return [...lanes].sort((a, b) => firstOf(a) - firstOf(b));
}

function stateChange(event: DrillEvent): readonly Change[] {
  if (event.type !== 'node') return [];
  const value = nodeStateValues[event.state];
  return [
    {
      at: event.at,
      value:
        event.reason === undefined
          ? value
          : { ...value, detail: truncateLine(`${value.label ?? event.state}: ${event.reason}`, maxDetailLength) },
    },
  ];
}

function databaseChange(event: DrillEvent): readonly Change[] {
  if (event.type !== 'database') return [];
  const { at, state } = event;
  return [{ at, value: state === 'open' ? undefined : { kind: state, label: `connections ${state}`, short: state } }];
}

function linkChange(event: DrillEvent): readonly Change<Omit<Cut, 'from' | 'to'>>[] {
  if (event.type !== 'links') return [];
  const { at, state, sides, unaware, silentLinks } = event;
  if (state === 'open') return [{ at, value: undefined }];
  const cut: Omit<Cut, 'from' | 'to'> = unaware
    ? { kind: 'silent', sides, short: 'unnoticed', label: `unnoticed by ${unaware.join(' ')}` }
    : { kind: state, sides, short: state, label: `${state}: ${sides.map((side) => side.join(' ')).join(' | ')}` };
  if (!silentLinks) return [{ at, value: cut }];
  const label = `silent: ${silentLinks.map((link) => link.join('–')).join(', ')}`;
  return [{ at, value: { ...cut, silentLinks, label: sides.length > 1 ? `${cut.label}; ${label}` : label } }];
}

/** Returns the point markers in the window. Crashes in the same time slot are merged into one. */
function marksOf(events: readonly DrillEvent[], window: TimeRange): readonly Mark[] {
  const marks = new Map<string, { readonly mark: Mark; readonly count: number }>();
  for (const event of events) {
    const mark = event.at >= window.from && event.at <= window.to ? markOf(event) : undefined;
    if (!mark) continue;
    const key = `${mark.kind} ${mark.kind === 'crash' ? slotOf(mark.at, window) : mark.at}`;
    const first = marks.get(key);
    marks.set(key, { mark: first?.mark ?? mark, count: (first?.count ?? 0) + 1 });
  }
  return [...marks.values()].map(({ mark, count }) => (count > 1 ? { ...mark, detail: `${mark.detail} (and ${count - 1} more)` } : mark));
}

function markOf(event: DrillEvent): Mark | undefined {
  const at = Math.round(event.at);
  if (event.type === 'node' && event.state === 'killed') return { at, kind: 'kill', detail: 'killed' };
  if (event.type === 'clock') {
    const offset = `${event.offsetMs > 0 ? '+' : '−'}${formatDuration(Math.abs(event.offsetMs))}`;
    return event.offsetMs === 0
      ? { at, kind: 'clock', label: 'reset', detail: 'clock reset' }
      : { at, kind: 'clock', label: offset, detail: `clock at ${offset}` };
  }
  const detail = event.type === 'report' ? describeReport(event.report) : undefined;
  return detail === undefined ? undefined : { at, kind: 'crash', detail: truncateLine(detail, maxDetailLength) };
}

function describeReport(report: NodeReport): string | undefined {
  switch (report.kind) {
    case 'crash':
      return `${report.module} crashed: ${report.reason}`;
    case 'supervisor-gave-up':
      return restartLimitText(report);
    case 'application-exit':
      return `application ${report.application} exited: ${report.reason}`;
    case 'mnesia-inconsistent':
      return 'Mnesia reported an inconsistent database';
    case 'child-exit':
    case 'holder-down':
      return undefined;
  }
}

function formatDuration(ms: number): string {
  return ms % 3_600_000 === 0 ? `${ms / 3_600_000} h` : ms % 60_000 === 0 ? `${ms / 60_000} min` : `${ms / 1000} s`;
}
