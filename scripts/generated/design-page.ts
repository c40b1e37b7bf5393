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

Until you flip the switch, it shows what the selected design does, and is marked *Assumed*. *Reset* takes your choice back. \`cache\`, \`files\`, \`ids\` and \`cluster\` have no switch, because their nodes make no conflicting writes.

Not every choice has a design on its side:

- **None is worth its cost.** Consistent presence in Postgres needs a write for each heartbeat, so Redis wins, although it is not CP.
- **None is safe.** If both sides go on selling stock, both can sell the last item. The wizard names the usual compromises, but has no code for them.
- **It needs something that you lack.** Refusing edits to a document needs a database. The wizard says which answer to change.

${[recipesSection(), conceptsSections()].join('\n')}`;
