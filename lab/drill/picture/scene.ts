/** A stretch of a cluster's life as lanes: its faults, its crashes, the names that matter most, and its writes. */
import type { Cut, Lane, Mark, Row, Scene, Stretch } from '../../../core/picture/types';
import type { DrillEvent, Label, NodeState, Report, Timeline } from '../history';
import type { DrillFailure } from '../result';
import { brief, type Change, isAlarming, slotOf, spansIn, type Track, thinned, type Value } from './spans';
import { writeSpans, writesOf } from './writes';

const states: Readonly<Record<NodeState, Value>> = {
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

/** `failures` are those that it shows. */
export function sceneOf(timeline: Timeline, tracks: readonly Track[], window: Stretch, failures: readonly DrillFailure[]): Scene {
  const { events } = timeline;
  const nodes = [...new Set(events.flatMap((event) => (event.type === 'node' ? [event.node] : [])))].sort(
    (a, b) => a.length - b.length || a.localeCompare(b),
  );
  const ranked = rank(tracks, window, failures);
  const summarised = ranked.slice(0, 6);
  const drawn = summarised.filter(({ track, isBlamed }) => isBlamed || track.names > 0).slice(0, nodes.length > 5 ? 2 : 3);
  const writes = writesOf(timeline, window.to);
  const rowOf = ({ track, isBlamed }: Ranked, changes: readonly Change[]): Row => ({
    title: track.title,
    spans: thinned(spansIn(changes, window), window),
    ...(isBlamed && { isBlamed }),
  });
  const lanes = nodes.map((node): Lane => {
    const own = events.filter((event) => 'node' in event && event.node === node);
    const written = writes.filter((write) => write.node === node);
    const rows = [
      ...drawn.map((each) => rowOf(each, each.track.byNode.get(node) ?? [])),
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
  const isPresent = (lane: Lane) => lane.marks.length > 0 || lane.states.some(({ kind, from }) => kind !== 'down' || from > window.from);
  return {
    ...window,
    cuts,
    lanes: bySide(lanes.filter(isPresent), cuts.at(-1)),
    summaries: summarised.map((each) => rowOf(each, each.track.summary)),
    namesNotDrawn: ranked.slice(summarised.length).reduce((sum, { track }) => sum + track.names, 0),
  };
}

interface Ranked {
  readonly track: Track;
  readonly isBlamed: boolean;
}

/** The oracles and the picture may see a change one look apart. */
const lookMs = 500;

/** First what a failure is about, then what was wrong for a while, then what moved. A check that always held is left out. */
function rank(tracks: readonly Track[], window: Stretch, failures: readonly DrillFailure[]): readonly Ranked[] {
  return tracks
    .flatMap((track) => {
      const spans = [track.summary, ...track.byNode.values()].flatMap((changes) => spansIn(changes, window));
      const wrong = spans.filter(isAlarming);
      const naming = failures.filter(({ message, details }) =>
        track.words.some((word) => mentions([message, ...details].join('\n'), word)),
      );
      const isBlamed = failures.some((failure) =>
        wrong.some(
          ({ from, to }) =>
            from <= failure.at + lookMs &&
            failure.at - lookMs <= to &&
            (naming.includes(failure) || (track.names === 0 && to === window.to)),
        ),
      );
      if (track.names === 0 ? !isBlamed && wrong.every(({ from, to }) => to - from < lookMs) : spans.length === 0) return [];
      const score = 8 * Number(isBlamed) + 4 * Number(naming.length > 0) + 2 * Number(wrong.length > 0 && track.names > 0);
      return [{ track, isBlamed, score: score + Number(spans.some(({ to }) => to < window.to)) }];
    })
    .sort((a, b) => b.score - a.score);
}

/** `Shop.Game` is not mentioned by `Shop.GameLog` or `Shop.Game.Log`. */
function mentions(text: string, word: string): boolean {
  const parts = text.split(word);
  return parts.slice(1).some((after, index) => !/^\.?\w/.test(after) && !/[\w.]/.test(parts[index]?.at(-1) ?? ''));
}

/** Puts the nodes of a side next to each other, so that one line shows the cut. */
function bySide(lanes: readonly Lane[], cut: Cut | undefined): readonly Lane[] {
  const sideOf = (node: Label) => cut?.sides.find((side) => side.includes(node));
  const firstOf = ({ node }: Lane) => lanes.findIndex((lane) => sideOf(lane.node) === sideOf(node));
  return [...lanes].sort((a, b) => firstOf(a) - firstOf(b));
}

function stateChange(event: DrillEvent): readonly Change[] {
  if (event.type !== 'node') return [];
  const value = states[event.state];
  return [
    {
      at: event.at,
      value: event.reason === undefined ? value : { ...value, detail: brief(`${value.label ?? event.state}: ${event.reason}`) },
    },
  ];
}

function linkChange(event: DrillEvent): readonly Change<Omit<Cut, 'from' | 'to'>>[] {
  if (event.type !== 'links') return [];
  const { at, state, sides } = event;
  return [
    {
      at,
      value:
        state === 'open'
          ? undefined
          : { kind: state, sides, short: state, label: `${state}: ${sides.map((side) => side.join(' ')).join(' | ')}` },
    },
  ];
}

/** Crashes in the same slot of the window share a mark. */
function marksOf(events: readonly DrillEvent[], window: Stretch): readonly Mark[] {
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
    const offset = `${event.offsetMs > 0 ? '+' : '−'}${duration(Math.abs(event.offsetMs))}`;
    return event.offsetMs === 0
      ? { at, kind: 'clock', label: 'reset', detail: 'clock reset' }
      : { at, kind: 'clock', label: offset, detail: `clock at ${offset}` };
  }
  const detail = event.type === 'report' ? describeReport(event.report) : undefined;
  return detail === undefined ? undefined : { at, kind: 'crash', detail: brief(detail) };
}

function describeReport(report: Report): string | undefined {
  switch (report.kind) {
    case 'crash':
      return `${report.module} crashed: ${report.reason}`;
    case 'supervisor-gave-up':
      return `${report.supervisor} gave up restarting ${report.module}`;
    case 'application-exit':
      return `application ${report.application} exited: ${report.reason}`;
    case 'mnesia-inconsistent':
      return 'Mnesia reported an inconsistent database';
    case 'holder-down':
      return undefined;
  }
}

function duration(ms: number): string {
  return ms % 3_600_000 === 0 ? `${ms / 3_600_000} h` : ms % 60_000 === 0 ? `${ms / 60_000} min` : `${ms / 1000} s`;
}
