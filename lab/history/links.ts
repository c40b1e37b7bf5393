/** The two nodes of a link, in either order. */
export type Link = readonly [string, string];

export function hasLink(links: readonly Link[] | undefined, one: string, other: string): boolean {
  return one !== other && (links ?? []).some((link) => link.includes(one) && link.includes(other));
}
