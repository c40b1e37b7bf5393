import type { MeasuredSide } from './types';

/** The cells of the table of a cut, with its header. Empty without a cut. */
export function tableOfSides(sides: readonly MeasuredSide[]): readonly (readonly string[])[] {
  const rows = sides.map(({ role, nodes, reads, writes }) => [`${role} (${nodes.join(', ')})`, reads, writes]);
  return rows.length > 0 ? [['During the cut', 'reads', 'writes'], ...rows] : [];
}
