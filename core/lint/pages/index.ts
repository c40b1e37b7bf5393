/** The pages of the rules, as the build has read them from `docs/rules`. */
import unpack from 'netsplit:rule-pages';
import type { Page } from './page';

const emptyPage: Page = { reason: '', rationale: '', sections: [], examples: [], references: [] };

let pages: ReadonlyMap<string, unknown> | undefined;

export function pageOf({ id }: { readonly id: string }): Page {
  pages ??= new Map(Object.entries(unpack()));
  return (pages.get(id) ?? emptyPage) as Page;
}
