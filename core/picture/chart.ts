/**
 * Renders a scene as an SVG timeline with one lane per node. Horizontal positions are percentages, so the chart fits any width without a
 * script and without scaling its text. It uses no inline styles, which the editor's content security policy forbids.
 */

import { isOneOf } from '../text/one-of';
import { escapeXml, group, roundToTenth, text, widthOf } from '../text/svg';
import { formatSeconds } from '../text/words';
import { type Scale, scaleOf, spreadApart } from './scale';
import { markKinds, positionedAt, spanBar, spanKinds } from './shapes';
import type { Cut, Lane, Mark, Row, Scene, Span, Step } from './types';

export interface NumberedStep extends Step {
  readonly number: number;
  /** Whether this is the final step of a failure. */
  readonly isLast: boolean;
}

/** A row with the y coordinate of its centre. */
interface PlacedRow extends Row {
  readonly y: number;
  /** A labelled step has a row of its own, since calls can be milliseconds apart. */
  readonly step?: Step;
}

interface PlacedLane extends Lane {
  readonly top: number;
  readonly y: number;
  readonly bottom: number;
  readonly rows: readonly PlacedRow[];
}

const stateHeight = 26;
const rowHeight = 18;
const summaryHeight = 24;
const maxTitleLength = 24;

/** The minimum plot width in pixels, followed by the container-query breakpoints of picture.css. */
const plotWidths = [300, 400, 500, 620, 760, 900] as const;

export function chartOf(scene: Scene, steps: readonly NumberedStep[], title: string): string {
  const scale = scaleOf(
    scene,
    steps.map(({ at }) => at),
  );
  const top = steps.length > 0 ? 36 : 4;
  const networkY = top + 11;
  const lanesTop = top + (scene.cuts.length > 0 ? 24 : 0);
  const lanes = placeLanes(scene.lanes, steps, lanesTop);
  const lanesBottom = lanes.at(-1)?.bottom ?? lanesTop;
  const summaries = scene.summaries.map((row, index) => ({ ...row, y: lanesBottom + 34 + index * summaryHeight }));
  const bottom = (summaries.at(-1)?.y ?? lanesBottom - 14) + 14;
  const rows = [...lanes.flatMap((lane) => lane.rows), ...summaries];
  const gutter = Math.max(64, ...rows.map((row) => widthOf(truncateTitle(row.title)) + 12));

  const titles = [
    ...(steps.length > 0 ? [text(6, 15, 'Steps', 'minor')] : []),
    ...(scene.cuts.length > 0 ? [text(6, networkY + 4, 'Links', 'minor')] : []),
    ...lanes.flatMap((lane) => [
      laneBackground(lane),
      text(6, lane.y + 4, lane.node.length > 2 ? lane.node : `node ${lane.node}`, 'label'),
    ]),
    ...(summaries.length > 0 ? [text(6, lanesBottom + 17, 'cluster', 'label')] : []),
    ...rows.map((row) => group(row.title, [text(14, row.y + 4, truncateTitle(row.title), 'minor')])),
  ];
  const plot = [
    axis(scale, lanesTop, bottom),
    ...scene.cuts.map((cut) => cutView(cut, lanes, scale) + spanView(cut, networkY, scale)),
    stepLines(steps, lanes, lanesBottom, scale),
    ...lanes.map(({ states, y }) => spanRowView(states, y, scale)),
    ...rows.map(({ spans, y }) => spanRowView(spans, y, scale)),
    ...lanes.flatMap((lane) => lane.marks.map((mark) => markView(mark, lane.y, scale))),
    ...lanes.flatMap((lane) => lane.rows.map(({ step, y }) => (step ? stepLabel(step, y, scale) : ''))),
    stepMarkers(steps, lanes, scale),
  ];
  const height = bottom + 22;
  return `<div class="chart" tabindex="0" role="img" aria-label="${escapeXml(title)}"><div><svg class="titles" width="${gutter}" height="${height}">${titles.join('')}</svg><div class="plot"><svg width="100%" height="${height}">${plot.join('')}</svg></div></div></div>`;
}

function placeLanes(lanes: readonly Lane[], steps: readonly NumberedStep[], start: number): readonly PlacedLane[] {
  let bottom = start;
  return lanes.map((lane) => {
    const top = bottom;
    const calls = steps.flatMap((step) => (step.label && step.node === lane.node ? { title: `step ${step.number}`, spans: [], step } : []));
    const rows = [...calls, ...lane.rows].map((row, index) => ({ ...row, y: top + stateHeight + (index + 0.5) * rowHeight - 2 }));
    bottom = top + stateHeight + rows.length * rowHeight + (rows.length > 0 ? 4 : 2);
    return { ...lane, top, y: top + 14, bottom, rows };
  });
}

/** Truncates a long title. Module names, tuples and strings are cut at the start, because they differ at the end. */
function truncateTitle(title: string): string {
  const characters = [...title];
  if (characters.length <= maxTitleLength) return title;
  return /^(?:[A-Z]\w*\.|[{"])/.test(title)
    ? `…${characters.slice(1 - maxTitleLength).join('')}`
    : `${characters.slice(0, maxTitleLength - 1).join('')}…`;
}

function percent(value: number): string {
  return `${roundToTenth(value)}%`;
}

function line(classes: string, x1: number, y1: number, x2: number, y2: number): string {
  return `<line class="${classes}" x1="${percent(x1)}" y1="${y1}" x2="${percent(x2)}" y2="${y2}"/>`;
}

/** Draws a lane's background. The rectangle is part of the title column's SVG, and is wide enough to extend under the plot. */
function laneBackground({ top, bottom }: PlacedLane): string {
  return `<rect class="lane" y="${top + 2}" width="2000" height="${bottom - top - 4}"/>`;
}

function axis(scale: Scale, top: number, bottom: number): string {
  const gaps = scale.skipped.map(({ from, to }) => ({ x: scale.percent((from + to) / 2), ms: to - from }));
  const ticks = scale.ticks.map((at) => ({ at, x: scale.percent(at) })).filter(({ x }) => gaps.every((gap) => Math.abs(gap.x - x) > 2));
  return [
    line('rule', 0, bottom + 0.5, 100, bottom + 0.5),
    ...ticks.map(
      ({ at, x }) => line('tick', x, bottom, x, bottom + 5) + text(percent(x), bottom + 18, `${at / 1000} s`, 'minor', 'middle'),
    ),
    ...gaps.map(({ x, ms }) =>
      group(`${formatSeconds(ms)} without a change, shortened`, [
        line('skipped', x, top, x, bottom),
        positionedAt(percent(x), bottom, '<path class="halo" d="M-2 6l4 -12"/><path class="tick" d="M-5 6l4 -12m2 12l4 -12"/>'),
      ]),
    ),
  ].join('');
}

/** Draws a cut as a shaded band across all lanes, with a line between adjacent lanes that are on different sides. */
function cutView(cut: Cut, lanes: readonly PlacedLane[], scale: Scale): string {
  const [from, to] = [scale.percent(cut.from), scale.percent(cut.to)];
  const [top, bottom] = [lanes[0]?.top ?? 0, lanes.at(-1)?.bottom ?? 0];
  const sides = lanes.map(({ node }) => cut.sides.findIndex((side) => side.includes(node)));
  return [
    `<rect class="band" x="${percent(from)}" y="${top}" width="${percent(to - from)}" height="${bottom - top}"/>`,
    ...lanes.map((lane, index) =>
      index > 0 && sides[index] !== sides[index - 1] ? line(`wall ${cut.kind}`, from, lane.top, to, lane.top) : '',
    ),
    ...(cut.silentLinks ?? []).map((link, index, { length }) => linkView(link, lanes, from + ((to - from) * (index + 1)) / (length + 1))),
  ].join('');
}

/** Draws one silent link as a line between its two lanes, with a bar at each end. */
function linkView(link: readonly string[], lanes: readonly PlacedLane[], x: number): string {
  const [upper, lower] = lanes.filter(({ node }) => link.includes(node));
  if (!upper || !lower) return '';
  const [top, bottom] = [upper.bottom - 6, lower.top + 6];
  return line('wall silent', x, top, x, bottom) + [top, bottom].map((y) => line('wall silent', x - 1, y, x + 1, y)).join('');
}

export function describeSpan({ from, to, kind, label, detail }: Span): string {
  return `${formatSeconds(from)} to ${formatSeconds(to)}: ${detail ?? label ?? spanKinds[kind].meaning}`;
}

export function describeMark({ at, detail }: Mark): string {
  return `${formatSeconds(at)}: ${detail}`;
}

function isFailureSpan({ kind, isBlamed }: Span): boolean {
  return isBlamed ?? isOneOf(kind, 'lost', 'duplicated', 'failing', 'broken');
}

function spanRowView(spans: readonly Span[], y: number, scale: Scale): string {
  return [...spans]
    .sort((a, b) => Number(isFailureSpan(a)) - Number(isFailureSpan(b)))
    .map((span) => (span.isBlamed ? `<g class="blamed">${spanView(span, y, scale)}</g>` : spanView(span, y, scale)))
    .join('');
}

/** Replaces the label of a failure span that is too narrow for any text. The span is drawn wider, to fit its glyph. */
const glyphOnlyLabel = Symbol();

function spanView(span: Span, y: number, scale: Scale): string {
  const from = scale.percent(span.from);
  const width = Math.max(0.4, scale.percent(span.to) - from);
  const middle = percent(from + width / 2);
  const { label, short, kind } = span;
  const { height, glyph } = spanKinds[kind];
  // A `down` span needs more room for its label, because the kill mark covers its start.
  const padding = kind === 'down' ? 8 : -4;
  const texts = height < 14 ? [] : [label, short, glyph];
  const fitting = (pixels: number) => texts.find((each) => each && widthOf(each) + padding <= (width * pixels) / 100);
  const chosen = plotWidths.map((pixels) => fitting(pixels) ?? (isFailureSpan(span) ? glyphOnlyLabel : undefined));
  const labels = [...new Set(chosen)].map((each) => {
    if (each === undefined) return '';
    const [first, after] = [chosen.indexOf(each), chosen.lastIndexOf(each) + 1];
    const shown = `${first > 0 ? ` from-${plotWidths[first]}` : ''}${after < chosen.length ? ` below-${plotWidths[after]}` : ''}`;
    const written = text(middle, y + 4, typeof each === 'string' ? each : (glyph ?? ''), `on on-${kind}${shown}`, 'middle');
    return each === glyphOnlyLabel ? positionedAt(middle, y, spanBar(kind, -10, 20, 0, ` chip${shown}`)) + written : written;
  });
  return group(describeSpan(span), [spanBar(kind, percent(from), percent(width), y), ...labels]);
}

function markView(mark: Mark, y: number, scale: Scale): string {
  const x = scale.percent(mark.at);
  const label = mark.label === undefined ? '' : text(x > 85 ? -11 : 11, 4, mark.label, 'beside', x > 85 ? 'end' : 'start');
  return group(describeMark(mark), [positionedAt(percent(x), y, markKinds[mark.kind].shape + label)]);
}

function stepLabel({ at, label = '' }: Step, y: number, scale: Scale): string {
  const x = scale.percent(at);
  const written = text(x > 50 ? -8 : 8, 4, label, 'beside', x > 50 ? 'end' : 'start');
  return positionedAt(percent(x), y, `<circle class="site" r="3.5"/>${written}`);
}

function stepLines(steps: readonly NumberedStep[], lanes: readonly PlacedLane[], bottom: number, scale: Scale): string {
  return steps
    .map(({ at, node }) => line('pointer', scale.percent(at), 34, scale.percent(at), lanes.find((lane) => lane.node === node)?.y ?? bottom))
    .join('');
}

/** Draws the step numbers above the lanes, spaced out, each with a line to its time and a dot on its node. */
function stepMarkers(steps: readonly NumberedStep[], lanes: readonly PlacedLane[], scale: Scale): string {
  const sorted = [...steps].sort((a, b) => a.at - b.at);
  const positions = spreadApart(
    sorted.map(({ at }) => scale.percent(at)),
    6,
  );
  return sorted
    .map((step, index) => {
      const [x, at] = [positions[index] ?? 0, scale.percent(step.at)];
      const lane = lanes.find(({ node }) => node === step.node);
      const isMarked = lane?.marks.some((mark) => Math.abs(scale.percent(mark.at) - at) < 1);
      return group(`${step.number}. ${step.text}`, [
        line('pointer', x, 20, at, 34),
        lane && !isMarked ? `<circle class="site" cx="${percent(at)}" cy="${lane.y}" r="3.5"/>` : '',
        positionedAt(
          percent(x),
          11,
          `<rect class="marker${step.isLast ? ' last' : ''}" x="-10" y="-10" width="20" height="20" rx="${step.isLast ? 3 : 10}"/>`,
        ),
        text(percent(x), 15, String(step.number), 'on on-marker', 'middle'),
      ]);
    })
    .join('');
}
