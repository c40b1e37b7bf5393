/** docs/design-reference.md: the snippets, the wizard's code, and its terms and tools. */
import { conceptsSections } from './concepts';
import { recipesSection } from './recipes';
import { type Snippets, snippetsSection } from './snippets/index';

export const designPage = (snippets: Snippets): string => `# Design reference

<!-- Written by \`npm run generate\` from scripts/generated/design-page.ts. -->

The guide is [Design](design.md).

${[snippetsSection(snippets), recipesSection(), conceptsSections()].join('\n')}`;
