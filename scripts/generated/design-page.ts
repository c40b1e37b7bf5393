/** docs/design-reference.md: the CAP switch, the wizard's code, and its terms and tools. */
import { conceptsSections } from './concepts';
import { recipesSection } from './recipes';

export const designPage = (): string => `# Design reference

<!-- Written by \`npm run generate\` from scripts/generated/design-page.ts. -->

The guide is [Design](design.md).

## The CAP switch

The switch chooses whether a node that a partition cuts off refuses writes to stay consistent (CP), or goes on to stay available (AP).

Until you flip the switch, it shows what the selected design does, and is marked *Assumed*. If that design is neither
CP nor AP, no side is marked, and choosing one may change the winner. *Reset* takes your choice back. The use cases \`cache\`, \`files\`, \`ids\` and \`cluster\` have no switch, because their nodes make no conflicting writes.

Your choice gets one of four answers:

- **It names a design on that side, and what the design gives up.** The best one wins if it scores at least 5. For
  example, feature flags can go on in a CRDT, but return to their defaults if all nodes stop.
- **It says that no design on that side is worth its cost, and names the nearest.** For example, consistent presence in
  Postgres needs a write for each heartbeat, so Redis wins, although it is not CP.
- **It explains why no design is safe.** For example, if both sides go on selling stock, both can sell the last item. Money has the same kind of conflict, and so does a lock whose second holder does damage. The wizard draws the conflict and names the usual compromises, such as a share of the stock for each node. It does not score them or generate their code.
- **It names a design that needs something you lack.** For example, refusing edits to a document needs a database. The wizard says which answer to change.

Where duplicate work causes damage, a cached copy wins only if you allow stale reads, as with \`late=seconds\`.

${[recipesSection(), conceptsSections()].join('\n')}`;
