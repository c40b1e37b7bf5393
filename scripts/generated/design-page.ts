/** docs/design-reference.md: the snippets, the wizard's code, and its terms and tools. */
import { conceptsSections } from './concepts';
import { recipesSection } from './recipes';
import { type Snippets, snippetsSection } from './snippets/index';

export const designPage = (snippets: Snippets): string => `# Design reference

<!-- Written by \`npm run generate\` from scripts/generated/design-page.ts. -->

The guide is [Design](design.md).

## The CAP switch

The switch says what a node does when a partition cuts it off. Until you flip it, it follows the selected design and is
marked *Assumed*. *Reset* returns to that. Caches, files, ids and the topology have no switch.

Each position gives one of three answers:

- **A design, with what it gives up.** Chat goes on with \`Phoenix.PubSub\`, and gives up its history. Feature flags go on
  in a CRDT, and return to their defaults if all nodes stop.
- **A conflict and its usual compromises.** Stock, money, ordinary records, places, stored events and immediate
  revocations have no sound design in which both sides go on. Neither has a lock or a leader whose duplicate does
  damage. The wizard draws the conflict and names compromises, such as a share for each node. It neither scores them nor
  generates their code.
- **A design with a prerequisite.** For example, refusing edits to a document needs a database. The wizard names the
  design and the answer to change.

If other answers rule out both positions, the wizard lists the requirements that you could relax.

${[snippetsSection(snippets), recipesSection(), conceptsSections()].join('\n')}`;
