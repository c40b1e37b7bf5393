/** Small pieces that several views of the design page share. */
import { html, nothing, type TemplateResult } from 'lit';
import type { Guarantee } from '../../../design/decide/types';
import { capLabel } from '../../../design/evaluate/guarantee';
import type { LabelledText } from '../../../design/shared/labelled';
import { prose } from '../prose';

export function definitionList(items: readonly LabelledText[]): TemplateResult {
  return html`<dl class="definitions">${items.map(({ label, text }) => html`<dt>${prose(label)}</dt><dd>${prose(text)}</dd>`)}</dl>`;
}

/** A section that shows only its heading until it is opened. */
export function fold(heading: string, content: unknown): TemplateResult {
  return html`<details class="fold"><summary><h3>${heading}</h3></summary><div class="fold-body">${content}</div></details>`;
}

/** A fold for a list, left out when the list is empty. */
export function listFold<Item>(
  heading: string,
  items: readonly Item[],
  view: (items: readonly Item[]) => unknown,
): TemplateResult | typeof nothing {
  return items.length === 0 ? nothing : fold(heading, view(items));
}

export function capBadge(guarantee: Guarantee): TemplateResult {
  return html`<strong class="badge cap" data-cap=${guarantee.cap}>${capLabel(guarantee)}</strong>`;
}

/** Runs `change`, and scrolls so that `element` stays under the pointer although the text around it changes. */
export function keepInPlace(element: Element, change: () => void): void {
  const { top } = element.getBoundingClientRect();
  change();
  // New buttons render asynchronously, so measure just before the next paint.
  requestAnimationFrame(() => {
    const target = element.getBoundingClientRect().top - top + scrollY;
    // A shorter answer must still leave room to scroll that far.
    document.body.style.minHeight = `calc(100vh + ${Math.max(0, target)}px)`;
    scrollTo(scrollX, target);
  });
}
