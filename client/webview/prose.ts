/** Renders messages, lists and tables. Strings are rendered as text, never as HTML. */

import { html, type TemplateResult } from 'lit';
import { forEditor } from '../../core/lab/advice';

/** Wraps code spans in `<code>`. A span that names a command of Netsplit becomes its name in the editor. */
export function prose(text: string): readonly (string | TemplateResult)[] {
  return forEditor(text)
    .split('`')
    .map((part, index) => (index % 2 === 1 ? html`<code>${part}</code>` : part));
}

export function bullets(items: readonly string[]): TemplateResult {
  return html`<ul>${items.map((item) => html`<li>${prose(item)}</li>`)}</ul>`;
}

export function numberedSteps(items: readonly string[]): TemplateResult {
  return html`<ol>${items.map((item) => html`<li>${prose(item)}</li>`)}</ol>`;
}

/** A table with a caption for screen readers; the first cell of a row is its header. On narrow pages rows become cards. */
export function table(caption: string, head: readonly string[], rows: readonly (readonly unknown[])[]): TemplateResult {
  return html`<table class="stacking">
    <caption class="quiet-caption">${caption}</caption>
    <thead><tr>${head.map((title) => html`<th scope="col">${title}</th>`)}</tr></thead>
    <tbody>${rows.map(
      (cells) =>
        html`<tr>${cells.map((cell, index) => (index === 0 ? html`<th scope="row">${cell}</th>` : html`<td data-label=${head[index] ?? ''}>${cell}</td>`))}</tr>`,
    )}</tbody>
  </table>`;
}
