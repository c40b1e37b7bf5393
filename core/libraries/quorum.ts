/** Quorum arithmetic. Numeric results are NaN for an invalid cluster size. */

/** The majority and fault tolerance for one cluster size. */
export interface QuorumRow {
  /** Voting members. */
  readonly n: number;
  readonly majority: number;
  /** The number of members that may be down or unreachable without losing the quorum. */
  readonly tolerated: number;
  /** A caveat about this cluster size, or an empty string. */
  readonly note: string;
}

/** Why the number of visible nodes is not a cluster size; shown wherever a quorum is explained. */
export const visibleNodesCaveat =
  'Compute the quorum from the configured number of voters. The number of visible nodes shrinks during a partition, ' +
  'so each side would have its own majority.';

export function isValidClusterSize(n: number): boolean {
  return Number.isSafeInteger(n) && n >= 1;
}

/** Returns the smallest majority of `n` members. An invalid `n` gives NaN, which makes `<` and `>=` checks false. */
export function majority(n: number): number {
  return isValidClusterSize(n) ? Math.floor(n / 2) + 1 : Number.NaN;
}

/** Returns how many of `n` members may fail while a majority remains, or NaN for an invalid `n`. */
export function toleratedFailures(n: number): number {
  return n - majority(n);
}

/** Whether `reachable` members, including the local one, are a majority of `n`. */
export function hasQuorum(reachable: number, n: number): boolean {
  return reachable >= majority(n);
}

/**
 * Returns how many nodes should vote: an odd number of at most five, since more voters slow every write. Returns 2 for two nodes, and NaN
 * for an invalid count.
 */
export function recommendedVoters(nodes: number): number {
  if (!isValidClusterSize(nodes)) return Number.NaN;
  if (nodes <= 2) return nodes;
  return Math.min(5, nodes % 2 === 0 ? nodes - 1 : nodes);
}

/** Returns a row for each valid cluster size. */
export function quorumTable(sizes: readonly number[]): readonly QuorumRow[] {
  return sizes
    .filter(isValidClusterSize)
    .map((n) => ({ n, majority: majority(n), tolerated: toleratedFailures(n), note: caveatForSize(n) }));
}

function caveatForSize(n: number): string {
  if (n === 1) return 'No replica. A restart is an outage, and a lost disk means lost data.';
  if (n === 2) return 'Tolerates no failure. A third voter would tolerate one.';
  if (n % 2 === 0) return `Tolerates no more failures than ${n - 1} voters, and each write waits for one more.`;
  return '';
}
