/** Geometry and labels for the node connectivity diagram. */
import type { Point } from '../../../core/text/svg';

export interface Ring {
  readonly width: number;
  readonly height: number;
  /** The node positions. `isAbove` puts the label above the node, away from the links. */
  readonly places: readonly (Point & { readonly isAbove: boolean })[];
}

export const nodeRadius = 15;

const width = 340;
const labelRoom = 38;

/** Places the nodes on an ellipse, clockwise from the top. */
export function ringOf(count: number): Ring {
  const middle = width / 2;
  if (count <= 2) {
    const xs = count === 1 ? [middle] : [middle - 90, middle + 90];
    return { width, height: 20 + labelRoom, places: xs.map((x) => ({ x, y: 20, isAbove: false })) };
  }
  const [across, down] = [112, count <= 4 ? 70 : 90];
  // If the count is a multiple of 4, rotate by half a step, so that no node is at the far left or right, where its label would cover links.
  const start = count % 4 === 0 ? -0.5 : 0;
  const places = Array.from({ length: count }, (_, index) => {
    const angle = (2 * Math.PI * (index + start)) / count;
    return { x: middle + across * Math.sin(angle), y: -down * Math.cos(angle), isAbove: Math.cos(angle) > 0 };
  });
  const ys = places.map(({ y }) => y);
  const top = Math.min(...ys) - labelRoom;
  return { width, height: Math.max(...ys) + labelRoom - top, places: places.map((place) => ({ ...place, y: place.y - top })) };
}

/** The point at a distance from `from`, on the way to `to`. */
export function pointTowards(from: Point, to: Point, distance: number): Point {
  const share = distance / Math.hypot(to.x - from.x, to.y - from.y);
  return { x: from.x + (to.x - from.x) * share, y: from.y + (to.y - from.y) * share };
}

const maxLabelLength = 15;

/**
 * Shortens long node names to a part that distinguishes them: `shop@shop-0.shop.svc` and `shop@shop-1.shop.svc` become `shop-0` and
 * `shop-1`.
 */
export function shortNames(names: readonly string[]): readonly string[] {
  if (names.every(({ length }) => length <= maxLabelLength)) return names;
  const split = names.map((name) => ({ base: name.slice(0, Math.max(0, name.indexOf('@'))), host: name.slice(name.indexOf('@') + 1) }));
  const candidates = [
    split.map(({ host }) => (/^[\d.]+$/.test(host) ? host : (host.split('.')[0] ?? host))),
    split.map(({ base }) => base),
    split.map(({ host }) => host),
  ];
  const labels = candidates.find((some) => new Set(some).size === names.length && !some.includes('')) ?? names;
  return labels.map((label) => (label.length <= maxLabelLength ? label : `…${label.slice(1 - maxLabelLength)}`));
}
