/** Generates docs/snippets.md by filling snippets-page.md with lists of the snippets. */
import { readFileSync } from 'node:fs';
import path from 'node:path';
import { root } from '../root';
import type { Snippets } from './snippets/index';

const examples = /^(?:crdt-map|global-singleton|horde-worker|lease-holder|mnesia-table|netsplit-drill|quorum-node-monitor|redis-lock)$/;

export function snippetsPage(snippets: Snippets): string {
  const all = Object.values(snippets);
  const described = (family: RegExp): string =>
    all.flatMap(({ prefix, title }) => (family.test(prefix) ? `- \`${prefix}\`: ${title}` : [])).join('\n');
  return readFileSync(path.join(root, 'scripts/generated/snippets-page.md'), 'utf8')
    .replace('{{ra}}', () => described(/^ra-/))
    .replace('{{discovery}}', () => described(/^(?:libcluster|dns)-/))
    .replace('{{examples}}', () => described(examples));
}
