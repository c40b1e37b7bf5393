/** The state of the network in a frame. */
import type { Frame, NodeName } from './types';

type Links = Pick<Frame, 'cut' | 'oneWay'>;

/** Whether the link is cut in at least one direction. */
export function isCut({ cut }: Links, a: NodeName, b: NodeName): boolean {
  return cut.some((pair) => pair.includes(a) && pair.includes(b));
}

/** Whether packets in this direction are dropped. */
export function isBlocked(links: Links, from: NodeName, to: NodeName): boolean {
  return isCut(links, from, to) && !links.oneWay.some(([a, b]) => a === to && b === from);
}

/** The groups of nodes that are joined by links that work in both directions. */
export function sidesOf(names: readonly NodeName[], links: Links): readonly (readonly NodeName[])[] {
  const left = new Set(names);
  const sides: NodeName[][] = [];
  for (const start of names) {
    if (!left.delete(start)) continue;
    const side = [start];
    for (const node of side) for (const other of left) if (!isCut(links, node, other) && left.delete(other)) side.push(other);
    sides.push(names.filter((name) => side.includes(name)));
  }
  return sides;
}

/** Formats the cuts as sides (`n1 n2 | n3 n4 n5`) or as individual links (`n1–n2, n3→n1`). */
export function describeCuts(frame: Frame): string {
  const names = frame.nodes.map(({ name }) => name);
  const sides = sidesOf(names, frame);
  if (sides.length > 1 && frame.oneWay.length === 0) return sides.map((side) => side.join(' ')).join(' | ');
  return frame.cut
    .map(([a, b]) => (!isBlocked(frame, b, a) ? `${a}→${b}` : !isBlocked(frame, a, b) ? `${b}→${a}` : `${a}–${b}`))
    .join(', ');
}

/** The last frame at or before this instant. */
export function frameAt(frames: readonly Frame[], at: number): Frame {
  return frames.filter((frame) => frame.at <= at).at(-1) ?? (frames[0] as Frame);
}
