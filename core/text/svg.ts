/** SVG helpers for the diagrams of the simulator and of drills. Text content and tooltips are escaped; attribute values are not. */

/** Pixels, or a percentage. */
type Coordinate = number | string;

export interface Point {
  readonly x: number;
  readonly y: number;
}

/** `title` is the tooltip. */
export function group(title: string, content: readonly string[]): string {
  return `<g><title>${escapeXml(title)}</title>${content.join('')}</g>`;
}

export function text(x: Coordinate, y: number, content: string, classes: string, anchor = 'start'): string {
  return `<text class="${classes}" x="${x}" y="${y}" text-anchor="${anchor}">${escapeXml(content)}</text>`;
}

/** Marks a node whose clock is wrong. */
export function clockFace(x: number, y: number): string {
  return `<circle class="clock" cx="${x}" cy="${y}" r="8"/><path class="clock" d="M${x} ${y - 5}v5h4"/>`;
}

/** Estimates the width of small text in pixels, generously, so that it is not clipped. */
export function widthOf(content: string): number {
  return 7 * content.length + 6;
}

export function escapeXml(content: string): string {
  return content.replaceAll('&', '&amp;').replaceAll('<', '&lt;').replaceAll('>', '&gt;').replaceAll('"', '&quot;');
}

export function roundToTenth(value: number): number {
  return Math.round(value * 10) / 10;
}
