/** docs/design-reference.md: the CAP switch, the wizard's code, and its terms and tools. */
import { conceptsSections } from './concepts';
import { recipesSection } from './recipes';

export const designPage = (): string => `# Design reference

<!-- Written by \`npm run generate\` from scripts/generated/design-page.ts. -->

The guide is [Design](design.md).

## The CAP switch

\`\`\`console
$ netsplit decide --kind cart --set runs=postgres --set partition=refuse
Decision: Keep carts in Postgres, …
$ netsplit decide --kind cart --set runs=postgres --set partition=continue
Decision: Keep carts in a \`DeltaCrdt.AWLWWMap\` on every node. …
\`\`\`

In VS Code, the wizard has a switch for \`partition\`: a node that is cut off either refuses writes (CP) or keeps accepting them (AP). At first, the switch is marked *Assumed*, and shows what the selected design does. *Reset* undoes your choice. The use cases \`cache\`, \`files\`, \`ids\` and \`cluster\` have no switch, because their nodes make no conflicting writes.

The wizard cannot always recommend a design that matches your choice of CP or AP:

- **No such design is worth its cost.** For example, consistent presence in Postgres needs a write for each heartbeat, so Redis wins, although it is not CP.
- **No such design is safe.** If both sides of a partition go on selling stock, both can sell the last item. The wizard names the usual compromises, but has no code for them.
- **The design needs something that you lack.** For example, refusing edits to a document needs a database. The wizard says which answer to change.

${[recipesSection(), conceptsSections()].join('\n')}`;
