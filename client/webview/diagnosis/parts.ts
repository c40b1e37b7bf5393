/** Components shared by the views of the diagnosis page. Strings are rendered as text, never as HTML. */

import { html, type TemplateResult } from 'lit';
import { forEditor } from '../../../core/lab/advice';
import { splitAtPlaceholders } from '../../../doctor/placeholders';
import type { ToExtension } from '../messages';
import { linkButton } from '../parts';
import type { DiagnosisRequest, ShownInvestigation } from './messages';

export interface Page extends ShownInvestigation {
  ask(message: DiagnosisRequest | Extract<ToExtension, { type: 'copy' }>): void;
}

export function placeLink(page: Page, { path, line }: { readonly path: string; readonly line: number }): TemplateResult {
  const text = `${path}:${line}`;
  return (page.root ?? page.files?.[path]) === undefined
    ? html`<span>${text}</span>`
    : linkButton(page, text, { type: 'open-place', path, line });
}

/** Like `prose`, but also wraps the placeholders inside code spans in `<var>`. */
export function proseWithPlaceholders(text: string): readonly unknown[] {
  return forEditor(text)
    .split('`')
    .map((part, index) => (index % 2 === 1 ? html`<code>${markPlaceholders(part)}</code>` : part));
}

function markPlaceholders(code: string): readonly unknown[] {
  return splitAtPlaceholders(code).map((part, index) => (index % 2 === 1 ? html`<var>${part}</var>` : part));
}

/** A command with its Copy button. `purpose` tells the buttons apart for a screen reader. */
export function commandView(
  { ask }: Page,
  command: string,
  purpose: string,
  request: Parameters<Page['ask']>[0] = { type: 'copy', text: command },
): TemplateResult {
  const placeholders = [...new Set(splitAtPlaceholders(command).filter((_, index) => index % 2 === 1))];
  return html`<div class="listing command">
      <pre><code>${markPlaceholders(command)}</code></pre>
      <button type="button" class="small" aria-label="Copy the command ${purpose}" @click=${() => ask(request)}>Copy</button>
    </div>
    ${placeholders.length > 0 ? html`<p class="note">Replace ${placeholders.map((name, index) => html`${index > 0 ? ', ' : ''}<var>${name}</var>`)} first.</p>` : ''}`;
}
