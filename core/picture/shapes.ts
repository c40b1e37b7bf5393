/** The shape and legend text of each span and mark. Colour never carries meaning alone: a shape or a label repeats it. */
import { clockFace } from '../text/svg';
import type { Mark, SpanKind } from './types';

/** Listed in legend order. `glyph` is shown on a span that is too narrow for its label. */
export const spanKinds: Readonly<Record<SpanKind, { readonly meaning: string; readonly height: number; readonly glyph?: string }>> = {
  up: { meaning: 'up', height: 2 },
  changing: { meaning: 'booting or stopping', height: 6 },
  down: { meaning: 'down', height: 16 },
  frozen: { meaning: 'frozen', height: 16, glyph: 'II' },
  broken: { meaning: 'node failed', height: 16, glyph: '!' },
  old: { meaning: 'old version', height: 14 },
  new: { meaning: 'new version', height: 14 },
  silent: { meaning: 'links silent (bytes held)', height: 18 },
  closed: { meaning: 'links closed', height: 18 },
  holds: { meaning: 'holds the name', height: 14 },
  shares: { meaning: 'several holders', height: 14, glyph: '2+' },
  twin: { meaning: 'runs on without its name', height: 14, glyph: '?' },
  one: { meaning: 'exactly one holder', height: 4 },
  many: { meaning: 'several holders', height: 18, glyph: '2+' },
  none: { meaning: 'no holder', height: 18, glyph: '0' },
  agree: { meaning: 'nodes agree', height: 4 },
  wrong: { meaning: 'check does not hold', height: 16, glyph: '!' },
  failing: { meaning: 'process or call fails', height: 14, glyph: '!' },
  raises: { meaning: 'call raises or exits', height: 14, glyph: '!' },
  sees: { meaning: 'what the node sees', height: 14, glyph: '…' },
  read: { meaning: 'read current', height: 10 },
  unread: { meaning: 'read fails', height: 10 },
  stale: { meaning: 'read stale', height: 14, glyph: '<' },
  acknowledged: { meaning: 'write acknowledged', height: 6 },
  indeterminate: { meaning: 'write indeterminate', height: 6 },
  lost: { meaning: 'acknowledged, then lost', height: 14, glyph: '✕' },
  duplicated: { meaning: 'write duplicated', height: 14, glyph: '×2' },
};

/** Each shape is drawn around the origin. */
export const markKinds: Readonly<Record<Mark['kind'], { readonly meaning: string; readonly shape: string }>> = {
  kill: {
    meaning: 'killed',
    shape: '<path class="halo" d="M-5 -5l10 10m0 -10l-10 10"/><path class="kill" d="M-5 -5l10 10m0 -10l-10 10"/>',
  },
  crash: { meaning: 'crash', shape: '<path class="crash" d="M0 -8l8 14h-16z"/><path class="on-crash" d="M0 -3v4m0 1.5v1.5"/>' },
  clock: { meaning: 'clock stepped', shape: clockFace(0, 0) },
};

/** Renders a span's rectangle, vertically centred on `y`. */
export function spanBar(kind: SpanKind, x: number | string, width: number | string, y: number, moreClasses = ''): string {
  const { height } = spanKinds[kind];
  return `<rect class="${kind}${moreClasses}" x="${x}" y="${y - height / 2}" width="${width}" height="${height}" rx="2"/>`;
}

/** Wraps shapes in a nested `<svg>`, so that pixel-sized content can be placed at a percentage position. */
export function positionedAt(x: number | string, y: number, content: string): string {
  return `<svg x="${x}" y="${y}">${content}</svg>`;
}
