/** The document that the page lives in. */
import { pageDocument } from '../../core/picture/look';

/** The design page, the simulator by itself, or the page of a diagnosis, a race or a drill. */
export type PageKind = 'design' | 'simulator' | 'diagnosis' | 'race' | 'drill';

const titles: Readonly<Record<PageKind, string>> = {
  design: 'Design',
  simulator: 'Partition simulator',
  diagnosis: 'Diagnosis',
  race: 'Race',
  drill: 'Drill',
};

/** Nothing but the one script may run or be loaded; styles come with it as style sheets that it constructs. */
export function documentOf({ kind, script, nonce }: { readonly kind: PageKind; readonly script: string; readonly nonce: string }): string {
  return pageDocument({
    title: titles[kind],
    allowed: `script-src 'nonce-${nonce}'`,
    body: `<div id="page" data-kind="${kind}"></div>\n<script nonce="${nonce}" src="${script}"></script>`,
  });
}
