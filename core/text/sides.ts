/** The table of what each side of a cut did, for the terminal and the pages. */

/** What one side of a cut did, in the terms of the wizard. A side with half of the nodes is a minority. */
export interface MeasuredSide {
  readonly role: 'majority' | 'minority';
  readonly nodes: readonly string[];
  readonly reads: 'current' | 'stale' | 'fail' | 'too few calls';
  readonly writes: 'accepted' | 'fail' | 'too few calls';
}

/** The cells of the table of a cut, with its header. Empty without a cut. */
export function tableOfSides(sides: readonly MeasuredSide[]): readonly (readonly string[])[] {
  const rows = sides.map(({ role, nodes, reads, writes }) => [`${role} (${nodes.join(', ')})`, reads, writes]);
  return rows.length > 0 ? [['During the cut', 'reads', 'writes'], ...rows] : [];
}
