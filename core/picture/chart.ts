/**
 * A scene as SVG: a lane per node over time. Horizontal positions are percentages, so that it fits any width without a script and
 * without scaling its text. It has no inline style, which the editor's content security policy forbids.
 */
import { escaped, group, round, text, widthOf } from '../text/svg';
import { type Scale, scaleOf, seconds, spread } from './scale';
import { bar, markKinds, pinned, spanKinds } from './shapes';
import type { Cut, Lane, Mark, Row, Scene, Span, Step } from './types';

export interface NumberedStep extends Step {
  readonly number: number;
}

/** A row with the position of its middle. */
interface PlacedRow extends Row {
  readonly y: number;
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
const longestTitle = 20;

/** The widths of the plot in pixels for which picture.css has a container query. It is never narrower than the first. */
const plotWidths = [300, 400, 520, 680, 860] as const;

export function chartOf(scene: Scene, steps: readonly NumberedStep[], title: string): string {
  const scale = scaleOf(
    scene,
    steps.map(({ at }) => at),
  );
  const top = steps.length > 0 ? 36 : 4;
  const networkY = top + 11;
  const lanesTop = top + (scene.cuts.length > 0 ? 24 : 0);
  const lanes = placeLanes(scene.lanes, lanesTop);
  const lanesBottom = lanes.at(-1)?.bottom ?? lanesTop;
  const holders = scene.holders.map((row, index) => ({ ...row, y: lanesBottom + 34 + index * summaryHeight }));
  const bottom = (holders.at(-1)?.y ?? lanesBottom - 14) + 14;
  const rows = [...lanes.flatMap((lane) => lane.rows), ...holders];
  const gutter = Math.max(60, ...rows.map((row) => widthOf(shortened(row.title)) + 8));

  const titles = [
    ...(steps.length > 0 ? [text(0, 15, 'Steps', 'minor')] : []),
    ...(scene.cuts.length > 0 ? [text(0, networkY + 4, 'Links', 'minor')] : []),
    ...lanes.flatMap((lane) => [rule(lane.top), text(0, lane.y + 4, lane.node.length > 2 ? lane.node : `node ${lane.node}`, 'label')]),
    rule(lanesBottom),
    ...(holders.length > 0 ? [text(0, lanesBottom + 17, 'Holders', 'label')] : []),
    ...rows.map((row) => group(row.title, [text(8, row.y + 4, shortened(row.title), 'minor')])),
  ];
  const plot = [
    ...lanes.map((lane) => rule(lane.top)),
    rule(lanesBottom),
    axis(scale, lanesTop, bottom),
    ...scene.cuts.map((cut) => cutView(cut, lanes, scale) + spanView(cut, networkY, scale)),
    stepLines(steps, lanes, lanesBottom, scale),
    ...lanes.flatMap((lane) => lane.states.map((span) => spanView(span, lane.y, scale, lane.marks))),
    ...rows.map(
      (row) => `<g${row.isBlamed ? ' class="blamed"' : ''}>${row.spans.map((span) => spanView(span, row.y, scale)).join('')}</g>`,
    ),
    ...lanes.flatMap((lane) => lane.marks.map((mark) => markView(mark, lane.y, scale))),
    stepMarkers(steps, lanes, scale),
  ];
  const height = bottom + 22;
  return `<div class="chart" tabindex="0" role="img" aria-label="${escaped(title)}"><svg class="titles" width="${gutter}" height="${height}">${titles.join('')}</svg><div class="plot"><svg width="100%" height="${height}">${plot.join('')}</svg></div></div>`;
}

function placeLanes(lanes: readonly Lane[], start: number): readonly PlacedLane[] {
  let bottom = start;
  return lanes.map((lane) => {
    const top = bottom;
    const rows = lane.rows.map((row, index) => ({ ...row, y: top + stateHeight + (index + 0.5) * rowHeight - 2 }));
    bottom = top + stateHeight + rows.length * rowHeight + 2;
    return { ...lane, top, y: top + 14, bottom, rows };
  });
}

/** Keeps the end, which tells modules apart. */
function shortened(title: string): string {
  const characters = [...title];
  return characters.length > longestTitle ? `…${characters.slice(1 - longestTitle).join('')}` : title;
}

function percent(value: number): string {
  return `${round(value)}%`;
}

function line(classes: string, x1: number, y1: number, x2: number, y2: number): string {
  return `<line class="${classes}" x1="${percent(x1)}" y1="${y1}" x2="${percent(x2)}" y2="${y2}"/>`;
}

function rule(y: number): string {
  return line('rule', 0, y + 0.5, 100, y + 0.5);
}

function axis(scale: Scale, top: number, bottom: number): string {
  const gaps = scale.skipped.map(({ from, to }) => ({ x: scale.percent((from + to) / 2), ms: to - from }));
  const ticks = scale.ticks.map((at) => ({ at, x: scale.percent(at) })).filter(({ x }) => gaps.every((gap) => Math.abs(gap.x - x) > 2));
  return [
    rule(bottom),
    ...ticks.map(
      ({ at, x }) => line('tick', x, bottom, x, bottom + 5) + text(percent(x), bottom + 18, `${at / 1000} s`, 'minor', 'middle'),
    ),
    ...gaps.map(({ x, ms }) =>
      group(`${seconds(ms)} without a change are shortened`, [
        line('skipped', x, top, x, bottom),
        pinned(percent(x), bottom, '<path class="halo" d="M-2 6l4 -12"/><path class="tick" d="M-5 6l4 -12m2 12l4 -12"/>'),
      ]),
    ),
  ].join('');
}

/** A band over all lanes, and a wall between neighbours that are on different sides. */
function cutView(cut: Cut, lanes: readonly PlacedLane[], scale: Scale): string {
  const [from, to] = [scale.percent(cut.from), scale.percent(cut.to)];
  const [top, bottom] = [lanes[0]?.top ?? 0, lanes.at(-1)?.bottom ?? 0];
  const sides = lanes.map(({ node }) => cut.sides.findIndex((side) => side.includes(node)));
  return [
    `<rect class="band" x="${percent(from)}" y="${top}" width="${percent(to - from)}" height="${bottom - top}"/>`,
    ...lanes.map((lane, index) =>
      index > 0 && sides[index] !== sides[index - 1] ? line(`wall ${cut.kind}`, from, lane.top, to, lane.top) : '',
    ),
  ].join('');
}

export function describeSpan({ from, to, kind, label, detail }: Span): string {
  return `${seconds(from)} to ${seconds(to)}: ${detail ?? label ?? spanKinds[kind].meaning}`;
}

export function describeMark({ at, detail }: Mark): string {
  return `${seconds(at)}: ${detail}`;
}

function spanView(span: Span, y: number, scale: Scale, marks: readonly Mark[] = []): string {
  const from = scale.percent(span.from);
  const width = Math.max(0.5, scale.percent(span.to) - from);
  const { label = '', kind } = span;
  const texts = spanKinds[kind].height < 14 ? [] : [label, label.split(':', 1)[0] ?? '', spanKinds[kind].glyph ?? ''];
  const padding = marks.length > 0 ? 12 : 0;
  // The longest text that fits, for each width of the plot.
  const chosen = plotWidths.map((pixels) => texts.find((each) => each !== '' && widthOf(each) - 4 + padding <= (width * pixels) / 100));
  const labels = [...new Set(chosen)].map((each) => {
    if (each === undefined) return '';
    const [first, after] = [chosen.indexOf(each), chosen.lastIndexOf(each) + 1];
    const shown = `${first > 0 ? ` from-${plotWidths[first]}` : ''}${after < chosen.length ? ` below-${plotWidths[after]}` : ''}`;
    return text(percent(from + width / 2), y + 4, each, `on on-${kind}${shown}`, 'middle');
  });
  return group(describeSpan(span), [bar(kind, percent(from), percent(width), y), ...labels]);
}

function markView(mark: Mark, y: number, scale: Scale): string {
  const x = scale.percent(mark.at);
  const label = mark.label === undefined ? '' : text(x > 85 ? -11 : 11, 4, mark.label, 'beside', x > 85 ? 'end' : 'start');
  return group(describeMark(mark), [pinned(percent(x), y, markKinds[mark.kind].shape + label)]);
}

function stepLines(steps: readonly NumberedStep[], lanes: readonly PlacedLane[], bottom: number, scale: Scale): string {
  return steps
    .map(({ at, node }) => line('pointer', scale.percent(at), 34, scale.percent(at), lanes.find((lane) => lane.node === node)?.y ?? bottom))
    .join('');
}

/** The numbers stand in a row above the lanes, apart from each other, each with a line to its time and its node. */
function stepMarkers(steps: readonly NumberedStep[], lanes: readonly PlacedLane[], scale: Scale): string {
  const sorted = [...steps].sort((a, b) => a.at - b.at);
  const positions = spread(
    sorted.map(({ at }) => scale.percent(at)),
    5.5,
  );
  return sorted
    .map((step, index) => {
      const [x, at] = [positions[index] ?? 0, scale.percent(step.at)];
      const lane = lanes.find(({ node }) => node === step.node);
      const isMarked = lane?.marks.some((mark) => Math.abs(scale.percent(mark.at) - at) < 1);
      return group(`${step.number}. ${step.text}`, [
        line('pointer', x, 20, at, 34),
        lane && !isMarked ? `<circle class="spot" cx="${percent(at)}" cy="${lane.y}" r="3.5"/>` : '',
        `<circle class="marker" cx="${percent(x)}" cy="11" r="9"/>`,
        text(percent(x), 15, String(step.number), 'on on-marker', 'middle'),
      ]);
    })
    .join('');
}
