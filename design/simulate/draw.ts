/** Draws a run as SVG: the cluster at one instant, and a timeline. Colour is never the only cue: a shape or label repeats it. */
import { clockFace, escapeXml, group, type Point, roundToTenth, text, widthOf } from '../../core/text/svg';
import { formatSeconds } from '../../core/text/words';
import { describeAnswer, describeClock, describeRequest } from './describe';
import { describeCuts, isBlocked, isCut } from './links';
import { titleOf } from './text';
import type { Frame, NodeName, NodeView, Operation, Scenario, Trace } from './types';

/** Wide enough for the longest labels on both sides. */
const clusterWidth = 560;
const clusterHeight = 350;
const nodeRingRadius = 100;

/** The nodes in a circle, with their roles, their copies, and the links that are cut. */
export function clusterSvg(scenario: Scenario, frame: Frame): string {
  const { at, nodes } = frame;
  const place = (node: number, radius = nodeRingRadius): Point => {
    const angle = (2 * Math.PI * node) / nodes.length - Math.PI / 2;
    return { x: roundToTenth(clusterWidth / 2 + radius * Math.cos(angle)), y: roundToTenth(clusterHeight / 2 + radius * Math.sin(angle)) };
  };
  const links = nodes.flatMap((a, i) => nodes.slice(i + 1).map((b, j) => link(frame, a.name, b.name, place(i), place(i + 1 + j))));
  return svg(clusterWidth, clusterHeight, `${titleOf(scenario)} at ${formatSeconds(at)}`, nodes.map(describeNode).join('. '), [
    ...links,
    ...nodes.map((node, index) => {
      const { x, y } = place(index);
      const words = place(index, nodeRingRadius + 34);
      const anchor = Math.abs(words.x - clusterWidth / 2) < nodeRingRadius / 3 ? 'middle' : words.x > clusterWidth / 2 ? 'start' : 'end';
      const status = [roleOf(node), describeClock(node)].filter((line) => line !== '');
      const lines = [...status, ...lastWrappedLines(describeData(node)).slice(status.length - 3)].filter((line) => line !== '');
      // Labels grow away from the ring: upwards for nodes at the top, downwards for those at the bottom.
      const top = words.y + 4 - (lineHeight * (lines.length - 1) * (clusterHeight / 2 + nodeRingRadius - y)) / (2 * nodeRingRadius);
      return group(describeNode(node), [
        `<circle class="${roleClass(node)}" cx="${x}" cy="${y}" r="24"/>`,
        text(x, y + 4, node.name, 'label', 'middle'),
        ...(node.clock ? [clockFace(x + 19, y - 19)] : []),
        ...lines.map((line, number) => text(words.x, roundToTenth(top + lineHeight * number), line, 'small', anchor)),
      ]);
    }),
  ]);
}

function link(frame: Frame, a: NodeName, b: NodeName, from: Point, to: Point): string {
  const ends = `x1="${from.x}" y1="${from.y}" x2="${to.x}" y2="${to.y}"`;
  const [forward, backward] = [isBlocked(frame, a, b), isBlocked(frame, b, a)];
  const state = forward === backward ? (forward ? 'cut' : 'open') : `cut from ${forward ? `${a} to ${b}` : `${b} to ${a}`}`;
  // The last line is a wide, invisible hit area, which makes the link easy to click.
  return group(`Link ${a} – ${b}: ${state}`, [
    `<line class="link${isCut(frame, a, b) ? ' cut' : ''}" ${ends}/>`,
    ...(forward === backward ? [] : [forward ? blockedArrow(from, to) : blockedArrow(to, from)]),
    `<line class="hit" data-link="${a} ${b}" ${ends}/>`,
  ]);
}

/** An arrow that runs into a bar: packets in this direction are dropped. */
function blockedArrow(from: Point, to: Point): string {
  const angle = roundToTenth((Math.atan2(to.y - from.y, to.x - from.x) * 180) / Math.PI);
  const middle = `${roundToTenth((from.x + to.x) / 2)} ${roundToTenth((from.y + to.y) / 2)}`;
  return `<path class="blocked" transform="translate(${middle}) rotate(${angle})" d="M-8 -6l11 6l-11 6zM4 -8h3v16h-3z"/>`;
}

/** Formats a node's state: `n1: leader, term 2 · the last socks: Bob`. */
export function describeNode(node: NodeView): string {
  return `${node.name}: ${[roleOf(node), describeClock(node), describeData(node)].filter((part) => part !== '').join(' · ') || 'up'}`;
}

/** Formats a node's data, omitting values that equal their keys. */
function describeData({ data = {} }: NodeView): string {
  return Object.entries(data)
    .map(([key, value]) => (key === value ? key : `${key}: ${value}`))
    .join(', ');
}

const lineHeight = 15;

/** Wraps comma-separated text at about 20 characters, and returns the last two lines. */
function lastWrappedLines(content: string): readonly string[] {
  const lines: string[] = [];
  for (const part of content.split(/(?<=,) /)) {
    const last = lines.at(-1);
    if (last !== undefined && last.length + part.length < 20) lines[lines.length - 1] = `${last} ${part}`;
    else lines.push(part);
  }
  return lines.slice(-2);
}

const leftMargin = 36;
const rightMargin = 16;
const laneHeight = 34;

/** A lane for each node, a band while the network is cut, a mark for each request. */
export function timelineSvg(scenario: Scenario, { until, frames, operations, clashes }: Trace, width: number): string {
  const lanes = frames[0]?.nodes.map(({ name }) => name) ?? [];
  const top = 24;
  const bottom = top + lanes.length * laneHeight;
  const height = bottom + (clashes.length > 0 ? 54 : 30);
  const x = (at: number): number => roundToTenth(leftMargin + ((width - leftMargin - rightMargin) * at) / until);
  const lane = (node: NodeName): number => top + lanes.indexOf(node) * laneHeight + laneHeight / 2;
  const [clash] = clashes;
  const secondsPerLabel = Math.ceil(until / 20_000);
  return svg(width, height, titleOf(scenario), operations.map(describeOperation).join('. '), [
    ...intervalsOf(frames, until, (frame) => (frame.cut.length > 0 ? describeCuts(frame) : undefined)).map(({ from, to, value }) =>
      group(`The network is cut: ${value}`, [
        `<rect class="partition" x="${x(from)}" y="${top - 22}" width="${roundToTenth(x(to) - x(from))}" height="${bottom - top + 22}"/>`,
        ...(widthOf(value) < x(to) - x(from) ? [text(x(from) + 3, top - 8, value, 'small')] : []),
      ]),
    ),
    ...lanes.flatMap((name, index) => [
      text(4, lane(name) + 4, name, 'label'),
      ...intervalsOf(frames, until, ({ nodes }) => laneLabel(nodes[index] as NodeView)).map(({ from, to, value, frame }) =>
        roleBarSvg(frame.nodes[index] as NodeView, value, x(from), x(to), lane(name)),
      ),
    ]),
    ...clashes.map(({ from, to, key, holders }) =>
      group(`${holders.join(' and ')}: ${key}`, [
        `<rect class="overlap" x="${x(from)}" y="${bottom + 2}" width="${roundToTenth(Math.max(2, x(to) - x(from)))}" height="6"/>`,
      ]),
    ),
    // Label only the first clash, because several labels would overlap.
    ...(clash ? [text(x(clash.from), bottom + 22, `${clash.holders.join(' and ')}: ${clash.key}`, 'small')] : []),
    ...operations.map((operation) => requestMarker(operation, x(operation.request.at), lane(operation.request.node))),
    ...Array.from({ length: Math.floor(until / (1000 * secondsPerLabel)) + 1 }, (_, index) =>
      text(x(1000 * secondsPerLabel * index), height - 4, `${secondsPerLabel * index} s`, 'small', 'middle'),
    ),
  ]);
}

/** CSS for standalone SVG files. The page uses the editor's theme instead. */
const fileStyle = `text { font: 13px sans-serif; fill: #1f1f1f } .label { font-weight: 600 } .small { font-size: 12px; fill: #555 }
.partition { fill: #d18616; fill-opacity: 0.15; stroke: #d18616; stroke-dasharray: 2 4 } .overlap, .request.failed { fill: #c72e0f }
.role { fill: #f3f3f3; stroke: #767676 } .role.active { fill: #005fb8 } .role.down { fill: none; stroke-dasharray: 3 3 }
.request { fill: #fff; stroke: #1f1f1f; stroke-width: 1.5 } .request.yes { fill: #73c991 }`;

/** The timeline as an SVG file. */
export function timelineFile(scenario: Scenario, trace: Trace): string {
  const prologue = `<style>${fileStyle}</style><rect width="100%" height="100%" fill="#fff"/>`;
  return `${timelineSvg(scenario, trace, 1000).replace('</desc>', `</desc>\n${prologue}`)}\n`;
}

interface Interval {
  readonly from: number;
  readonly to: number;
  readonly value: string;
  readonly frame: Frame;
}

/** Merges consecutive frames for which `read` returns the same value into intervals. */
function intervalsOf(frames: readonly Frame[], until: number, read: (frame: Frame) => string | undefined): readonly Interval[] {
  const result: Interval[] = [];
  for (const [index, frame] of frames.entries()) {
    const value = read(frame);
    const to = frames[index + 1]?.at ?? until;
    const last = result.at(-1);
    if (value === undefined) continue;
    if (last?.value === value && last.to === frame.at) result[result.length - 1] = { ...last, to };
    else result.push({ from: frame.at, to, value, frame });
  }
  return result;
}

function laneLabel(node: NodeView): string {
  return [roleOf(node), describeClock(node)].filter((part) => part !== '').join(' · ');
}

function roleOf({ role, frozen, deposed }: NodeView): string {
  return frozen ? 'frozen' : deposed ? 'deposed: cannot commit' : role;
}

function roleBarSvg(node: NodeView, role: string, from: number, to: number, y: number): string {
  const height = isCurrentLeader(node) ? 16 : 8;
  return group(`${node.name}: ${role}`, [
    `<rect class="${roleClass(node)}" x="${from}" y="${y - height / 2}" width="${roundToTenth(to - from)}" height="${height}"/>`,
    ...(to - from > widthOf(role) ? [text(from + 3, y + (isCurrentLeader(node) ? 20 : 17), role, 'small')] : []),
  ]);
}

function isCurrentLeader({ active, deposed }: NodeView): boolean {
  return active && !deposed;
}

function roleClass(node: NodeView): string {
  return `role ${node.up && !node.frozen ? (isCurrentLeader(node) ? 'active' : 'passive') : 'down'}`;
}

/** Draws a request's outcome: a circle if accepted, a cross if declined, a diamond if failed. */
function requestMarker(operation: Operation, x: number, y: number): string {
  const { outcome } = operation;
  const classes = `request ${outcome}`;
  const shape = {
    yes: `<circle class="${classes}" cx="${x}" cy="${y}" r="5"/>`,
    no: `<circle class="${classes}" cx="${x}" cy="${y}" r="7"/><path class="${classes}" d="M${x - 3} ${y - 3}l6 6m0 -6l-6 6"/>`,
    failed: `<path class="${classes}" d="M${x} ${y - 7}l7 7l-7 7l-7 -7z"/>`,
  }[outcome];
  return group(describeOperation(operation), [shape, text(x + 8, y - 7, String(operation.id), 'small')]);
}

function describeOperation(operation: Operation): string {
  return `${describeRequest(operation.request)}: ${describeAnswer(operation)}`;
}

function svg(width: number, height: number, title: string, description: string, content: readonly string[]): string {
  return [
    `<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 ${width} ${height}" role="img" aria-label="${escapeXml(title)}">`,
    `<desc>${escapeXml(description)}</desc>`,
    ...content,
    '</svg>',
  ].join('\n');
}
