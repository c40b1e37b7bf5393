/** Generates docs/snippets.md by filling snippets-page.md with lists of the snippets. */
import { readFileSync } from 'node:fs';
import path from 'node:path';
import { groupBy } from '../../core/elixir/facts';
import { root } from '../root';
import type { Snippets } from './snippets/index';

export function snippetsPage(snippets: Snippets): string {
  const all = Object.values(snippets);
  const described = (family: RegExp): string =>
    all.flatMap(({ prefix, title }) => (family.test(prefix) ? `- \`${prefix}\`: ${title}` : [])).join('\n');
  const families = groupBy(
    all.map(({ prefix }) => prefix.split('-')),
    ([first]) => first,
  );
  return readFileSync(path.join(root, 'scripts/generated/snippets-page.md'), 'utf8')
    .replace('{{ra}}', () => described(/^ra-/))
    .replace('{{discovery}}', () => described(/^(?:libcluster|dns)-/))
    .replace('{{families}}', () => [...families.values()].map((family) => `\`${sharedStartOf(family)}\``).join(', '));
}

/** The words with which all prefixes of a family begin, such as `fun-with-flags`. */
function sharedStartOf([first = [], ...others]: readonly (readonly string[])[]): string {
  const end = first.findIndex((word, index) => others.some((other) => other[index] !== word));
  return first.slice(0, end < 0 ? undefined : end).join('-');
}
