/** Code listings with syntax colours. */
import { html, type TemplateResult } from 'lit';
import { listing } from '../parts';
import { tokensOf } from '../tokens';

export function colouredListing(path: string, code: string): TemplateResult {
  const pieces = tokensOf(path, code).map(({ kind, text }) => (kind ? html`<span class="token ${kind}">${text}</span>` : text));
  return listing(path, pieces);
}
