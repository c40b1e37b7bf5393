/** Renders drill pictures as one self-contained HTML file without scripts. */
import { lookStyle, pageDocument } from '../../../core/picture/look';
import { bodyOf, type Host, headerOf, pictureStyle, signOf, verdictOf } from '../../../core/picture/page';
import type { Picture, Place } from '../../../core/picture/types';
import { escaped } from '../../../core/text/svg';
import documentStyle from './document.css';

/** Lists failed drills first. `addressOf` returns the URL of a source line. */
export function htmlOf(pictures: readonly Picture[], addressOf?: (place: Place) => string | undefined): string {
  const host: Host = {
    place(place) {
      const text = escaped(`${place.path}:${place.line}`);
      const address = addressOf?.(place);
      return address === undefined ? text : `<a href="${escaped(address)}">${text}</a>`;
    },
    rule: (id) => `<samp>${escaped(id)}</samp>`,
  };
  const sorted = [...pictures].sort((a, b) => Number(b.status === 'failed') - Number(a.status === 'failed'));
  const contents = sorted.map(
    (picture, index) =>
      `<p>${signOf(picture.status)}<span><a href="#drill-${index + 1}">${escaped(picture.name)}</a> · ${verdictOf(picture)}</span></p>`,
  );
  const articles = sorted.map(
    (picture, index) => `<article id="drill-${index + 1}"><header>${headerOf(picture, host)}</header>\n${bodyOf(picture, host)}</article>`,
  );
  const title = sorted.length === 1 ? sorted[0]?.name : `${sorted.length} drills`;
  return pageDocument({
    title: `netsplit drill: ${title}`,
    allowed: "style-src 'unsafe-inline'",
    head: `<style>${(lookStyle + pictureStyle + documentStyle).replace(/\s+/g, ' ')}</style>`,
    body: `<main class="page drill">
${sorted.length > 1 ? `<nav aria-label="Drills">${contents.join('')}</nav>` : ''}
${articles.join('\n') || '<h1>No drill ran</h1>'}
</main>`,
  });
}
