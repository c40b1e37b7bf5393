/** Template components shared by the pages, styled by `core/picture/look.css`. Strings are rendered as text, never as HTML. */
import { html, nothing, type TemplateResult } from 'lit';
import { unsafeHTML } from 'lit/directives/unsafe-html.js';
import { type Stage, statusIcon as signHtml, stageName, type Tone } from '../../core/picture/look';

/** Renders the small line above a page's title: the workflow stage and some context. */
export function eyebrow(stage: Stage, facts: unknown): TemplateResult {
  return html`<p class="eyebrow">${unsafeHTML(stageName(stage))} <span>${facts}</span></p>`;
}

export function title(text: unknown, tone?: Tone): TemplateResult {
  return html`<div class="title">${tone ? toneIcon(tone) : nothing}<h1 tabindex="-1">${text}</h1></div>`;
}

/** Renders a decorative status icon. The adjacent text must convey the same meaning. */
export function toneIcon(tone: Tone): TemplateResult {
  return html`${unsafeHTML(signHtml(tone))}`;
}

/** Renders a warning that the page shows an earlier run, if `why` is set. */
export function outdatedNotice(why: string | undefined): TemplateResult {
  return html`<div role="status">${why ? html`<p class="callout caution">${toneIcon('caution')} This page shows an earlier run. ${why}</p>` : nothing}</div>`;
}

export function section(heading: string, content: unknown): TemplateResult {
  return html`<section><h2>${heading}</h2>${content}</section>`;
}

/** A section for a list, left out when the list is empty. */
export function listSection<Item>(
  heading: string,
  items: readonly Item[],
  view: (items: readonly Item[]) => unknown,
): TemplateResult | typeof nothing {
  return items.length === 0 ? nothing : section(heading, view(items));
}

export function linkButton<Request>({ ask }: { ask(request: Request): void }, text: unknown, request: NoInfer<Request>): TemplateResult {
  return html`<button type="button" class="link" @click=${() => ask(request)}>${text}</button>`;
}

/** Renders a code block, focusable so that the keyboard can scroll it. */
export function listing(path: string, text: string | readonly (string | TemplateResult)[]): TemplateResult {
  return html`<pre class="listing" tabindex="0" role="group" aria-label="Content of ${path}"><code>${text}</code></pre>`;
}
