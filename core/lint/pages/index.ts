/** The pages of the rules, as the build has read them from `docs/rules`. */
import pages from 'netsplit:rule-pages';
import type { Page } from './page';

const empty: Page = { rationale: '', introduction: '', examples: [], references: [] };

export function pageOf({ id }: { readonly id: string }): Page {
  const json = Object.hasOwn(pages, id) ? pages[id] : undefined;
  return json === undefined ? empty : JSON.parse(json);
}
