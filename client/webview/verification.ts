/** The verdict of *Verify my fix*, with its reasons and what ran on each version. */
import { html, nothing, type TemplateResult } from 'lit';
import type { Tone } from '../../core/picture/look';
import type { VerdictRequest, Verification } from './messages';
import { linkButton, toneIcon } from './parts';
import { prose, table } from './prose';

const toneByVerdict: Readonly<Record<Verification['verdict'], Tone>> = {
  fixed: 'good',
  'not-fixed': 'bad',
  worse: 'bad',
  'not-reproduced': 'caution',
};

export function verificationView(
  { verdict, conclusion, reasons, against, checks }: Verification,
  ask: (request: VerdictRequest) => void,
  isOutdated = false,
): TemplateResult {
  const tone = isOutdated ? 'caution' : toneByVerdict[verdict];
  const reasonView = ({ message, path, line = 1 }: Verification['reasons'][number]) =>
    html`<p>${prose(message)} ${path === undefined ? nothing : linkButton({ ask }, `${path}:${line}`, { type: 'open-reason', path, line })}</p>`;
  const rows = checks.map(({ name, before, after }) => [name, before, after]);
  return html`<div class="callout ${tone}" role="status">
      <p>${toneIcon(tone)} <strong>${prose(conclusion)}</strong></p>
      ${reasons.map(reasonView)}
    </div>
    ${rows.length > 0 ? table('The results before and after your change', ['What ran', against, 'Working tree'], rows) : nothing}`;
}
