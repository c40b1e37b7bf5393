/** The HTML shell of a webview. */
import { pageDocument } from '../../core/picture/look';

export type PageKind = 'design' | 'simulator' | 'diagnosis' | 'race' | 'drill';

const titles: Readonly<Record<PageKind, string>> = {
  design: 'Design',
  simulator: 'Partition simulator',
  diagnosis: 'Diagnosis',
  race: 'Race',
  drill: 'Drill',
};

/** Returns the HTML document. Its content security policy allows only `script`, which adds the styles as constructed style sheets. */
export function documentOf({ kind, script, nonce }: { readonly kind: PageKind; readonly script: string; readonly nonce: string }): string {
  return pageDocument({
    title: titles[kind],
    allowed: `script-src 'nonce-${nonce}'`,
    body: `<div id="page" data-kind="${kind}"></div>\n<script nonce="${nonce}" src="${script}"></script>`,
  });
}
