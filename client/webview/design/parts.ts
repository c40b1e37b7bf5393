/** Small pieces that several views of the design page share. */
import { html, type TemplateResult } from 'lit';
import type { Guarantee } from '../../../design/decide/types';
import { capLabel } from '../../../design/evaluate/guarantee';
import type { LabelledText } from '../../../design/shared/labelled';
import { prose } from '../prose';

export function definitionList(items: readonly LabelledText[]): TemplateResult {
  return html`<dl class="definitions">${items.map(({ label, text }) => html`<dt>${prose(label)}</dt><dd>${prose(text)}</dd>`)}</dl>`;
}

export function capBadge(guarantee: Guarantee): TemplateResult {
  return html`<strong class="badge cap" data-cap=${guarantee.cap}>${capLabel(guarantee)}</strong>`;
}
