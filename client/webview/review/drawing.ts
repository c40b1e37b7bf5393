/** Draws the cluster during a partition and after healing, as static SVG. The CSS classes are in design/figures.css. */
import type { Point } from '../../../core/text/svg';

/** The width of each of the three columns. */
const width = 250;
const height = 96;
/** A group with more nodes is drawn as a ring of this many, with the real count in the centre. */
const maxDrawnNodes = 7;

export function cutDrawing([larger, smaller]: readonly [number, number]): string {
  const [left, right, healed] = [drawNodeGroup(larger, 0), drawNodeGroup(smaller, 1), drawNodeGroup(larger + smaller, 2)];
  const nearest = (points: readonly Point[]) => [...points].sort((a, b) => Math.abs(a.x - width) - Math.abs(b.x - width)).slice(0, 2);
  const broken = nearest(left.points).flatMap((one) => nearest(right.points).map((other) => svgLine(one, other, 'wire broken')));
  const crack = ['gap', 'break'].map((kind) => `<path class="${kind}" d="M${width + 3} 1 l-7 19 l8 19 l-8 19 l8 19 l-4 19"/>`);
  const arrow = `<path class="wire" fill="none" d="M${2 * width - 16} ${height / 2} h32 m-7 -6 l7 6 l-7 6"/>`;
  return `<svg aria-hidden="true" viewBox="0 0 ${3 * width} ${height}">${[...broken, ...crack, arrow, left.svg, right.svg, healed.svg].join('')}</svg>`;
}

const svgLine = (from: Point, to: Point, kind = 'wire'): string =>
  `<line class="${kind}" x1="${from.x}" y1="${from.y}" x2="${to.x}" y2="${to.y}"/>`;

function drawNodeGroup(nodes: number, column: number): { readonly points: readonly Point[]; readonly svg: string } {
  const count = Math.min(nodes, maxDrawnNodes);
  // A triangle extends further above its centre than below, so shift it down.
  const [x, y] = [(column + 0.5) * width, height / 2 + (count === 3 ? 8 : 0)];
  const radius = count === 1 ? 0 : count === 2 ? 24 : 33;
  const points = Array.from({ length: count }, (_, index) => {
    const angle = (2 * Math.PI * index) / count;
    return { x: Math.round(x + radius * Math.sin(angle)), y: Math.round(y - radius * Math.cos(angle)) };
  });
  const wires = points.flatMap((one, index) =>
    (nodes > count ? [points.at(index - 1) ?? one] : points.slice(index + 1)).map((other) => svgLine(one, other)),
  );
  const circles = points.map((at) => `<circle class="node" cx="${at.x}" cy="${at.y}" r="${count > 5 ? 7 : 9}"/>`);
  return { points, svg: [...wires, ...circles, nodes > count ? `<text x="${x}" y="${y + 4}">${nodes}</text>` : ''].join('') };
}
