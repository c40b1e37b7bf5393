/** The document that the page lives in. */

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
  return `<!DOCTYPE html>
<html lang="en">
<head>
<meta charset="UTF-8">
<meta http-equiv="Content-Security-Policy" content="default-src 'none'; script-src 'nonce-${nonce}'; base-uri 'none'; form-action 'none'">
<meta name="viewport" content="width=device-width, initial-scale=1">
<title>${titles[kind]}</title>
</head>
<body>
<div id="page" data-kind="${kind}"></div>
<script nonce="${nonce}" src="${script}"></script>
</body>
</html>
`;
}

/** Text within an element or an attribute. */
export function escaped(text: string): string {
  return text.replaceAll('&', '&amp;').replaceAll('<', '&lt;').replaceAll('>', '&gt;').replaceAll('"', '&quot;').replaceAll("'", '&#39;');
}
