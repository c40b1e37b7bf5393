/** Matches the request paths in tests against router paths. */

const segmentsOf = (path: string) => (path.split(/[?#]/)[0] ?? '').split('/').filter(Boolean);

/**
 * Whether a request may match a route. `route` uses router syntax: `/items/:id/*rest`. `requested` may contain the wildcards of
 * `SourceUnit.requests`.
 */
export function mayMatch(route: string, requested: string): boolean {
  const [expected, given] = [segmentsOf(route), segmentsOf(requested)];
  for (let index = 0; index < Math.max(expected.length, given.length); index++) {
    const [wanted, segment] = [expected[index], given[index]];
    if (wanted?.includes('*') || segment?.includes('**')) return true;
    if (wanted === undefined || segment === undefined) return false;
    if (wanted !== segment && !wanted.includes(':') && !segment.includes('*')) return false;
  }
  return true;
}
