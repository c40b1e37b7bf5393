/** The table of what each side of a cut did, for the terminal and the pages. */
import { truncateLine } from '../text/words';

/** What one side of a cut did, in the terms of the wizard. A side with half of the nodes is a minority. */
export interface MeasuredSide {
  readonly role: 'majority' | 'minority';
  readonly nodes: readonly string[];
  readonly reads: 'current' | 'stale' | 'fail' | 'too few calls';
  /** If `reads` is `fail`: what the last failed read returned or raised. Absent if no read failed before the cut ended. */
  readonly readFailure?: string;
  readonly writes: 'accepted' | 'fail' | 'too few calls';
}

export const readsText = ({ reads, readFailure }: MeasuredSide): string =>
  readFailure === undefined ? reads : `${reads}: ${truncateLine(readFailure, 48)}`;

/** The cells of the table of a cut, with its header. Empty without a cut. */
export function tableOfSides(sides: readonly MeasuredSide[]): readonly (readonly string[])[] {
  const rows = sides.map((side) => [`${side.role} (${side.nodes.join(', ')})`, readsText(side), side.writes]);
  return rows.length > 0 ? [['During the cut', 'reads', 'writes'], ...rows] : [];
}
