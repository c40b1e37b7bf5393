/** Renders drill pictures as one self-contained HTML file without scripts. */
import { pageDocument, sharedPageCss } from '../../../core/picture/look';
import { bodyOf, headerOf, iconForStatus, type PageHost, pictureStyle, verdictOf } from '../../../core/picture/page';
import type { Picture, Place } from '../../../core/picture/types';
import { escapeXml } from '../../../core/text/svg';
import documentStyle from './document.css';

/** Lists failed drills first. `addressOf` returns the URL of a source line. */
export function htmlOf(pictures: readonly Picture[], addressOf?: (place: Place) => string | undefined): string {
  const host: PageHost = {
    place(place) {
      const text = escapeXml(`${place.path}:${place.line}`);
      const address = addressOf?.(place);
      return address === undefined ? text : `<a href="${escapeXml(address)}">${text}</a>`;
    },
    rule: (id) => `<samp>${escapeXml(id)}</samp>`,
  };
  const sorted = [...pictures].sort((a, b) => Number(b.status === 'failed') - Number(a.status === 'failed'));
  const contents = sorted.map(
    (picture, index) =>
      `<p>${iconForStatus(picture.status)}<span><a href="#drill-${index + 1}">${escapeXml(picture.name)}</a> · ${verdictOf(picture)}</span></p>`,
  );
  const articles = sorted.map(
    (picture, index) => `<article id="drill-${index + 1}"><header>${headerOf(picture, host)}</header>\n${bodyOf(picture, host)}</article>`,
  );
  const title = sorted.length === 1 ? sorted[0]?.name : `${sorted.length} drills`;
  return pageDocument({
    title: `netsplit drill: ${title}`,
    allowed: "style-src 'unsafe-inline'",
    head: `<style>${(sharedPageCss + pictureStyle + documentStyle).replace(/\s+/g, ' ')}</style>`,
    body: `<main class="page drill">
${sorted.length > 1 ? `<nav aria-label="Drills">${contents.join('')}</nav>` : ''}
${articles.join('\n') || '<h1>No drill ran</h1>'}
</main>`,
  });
}
