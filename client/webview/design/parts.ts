/** Small pieces that several views of the design page share. */
import { html, nothing, type TemplateResult } from 'lit';
import type { Guarantee } from '../../../design/decide/types';
import { capLabel } from '../../../design/evaluate/guarantee';
import type { Labelled } from '../../../design/shared/labelled';
import { prose } from '../prose';

export function section(title: string, content: unknown): TemplateResult {
  return html`<section><h2>${title}</h2>${content}</section>`;
}

/** A section for a list, left out when the list is empty. */
export function listSection<Item>(
  title: string,
  items: readonly Item[],
  view: (items: readonly Item[]) => unknown,
): TemplateResult | typeof nothing {
  return items.length === 0 ? nothing : section(title, view(items));
}

export function definitions(items: readonly Labelled[]): TemplateResult {
  return html`<dl class="definitions">${items.map(({ label, text }) => html`<dt>${prose(label)}</dt><dd>${prose(text)}</dd>`)}</dl>`;
}

export type Sign = 'works' | 'degraded' | 'fails';

/** A mark before a text that says the same. */
export function sign(state: Sign): TemplateResult {
  return html`<span class="sign ${state}" aria-hidden="true">${{ works: '✓', degraded: '!', fails: '✕' }[state]}</span>`;
}

export function capBadge(guarantee: Guarantee): TemplateResult {
  return html`<strong class="cap" data-cap=${guarantee.cap}>${capLabel(guarantee)}</strong>`;
}

/** Source code, which scrolls by keyboard. */
export function listing(path: string, text: string): TemplateResult {
  return html`<pre tabindex="0" role="group" aria-label="Content of ${path}"><code>${text}</code></pre>`;
}
