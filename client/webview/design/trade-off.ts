/**
 * Plots the shortlisted options on an axis from consistency to availability. Each gets its own row, best first, so labels cannot overlap.
 */
import { html, nothing, type TemplateResult } from 'lit';
import { live } from 'lit/directives/live.js';
import { repeat } from 'lit/directives/repeat.js';
import { shortlist } from '../../../design/decide/shortlist';
import type { ConsideredOption } from '../../../design/decide/types';
import { capLabel, tradeOffPosition } from '../../../design/evaluate/guarantee';
import { prose } from '../prose';
import type { DecidedPage } from './model';
import { keepInPlace } from './parts';

export function tradeOffFigure(page: DecidedPage): TemplateResult {
  const all = shortlist(page.decision);
  const onAxis = all.filter((one) => tradeOffPosition(one.guarantee) !== undefined);
  const offAxis = all.filter((one) => !onAxis.includes(one));
  const rows = (options: readonly ConsideredOption[]) =>
    repeat(
      options,
      ({ option }) => option,
      (one) => optionRow(page, one),
    );
  const others =
    offAxis.length > 0 ? html`<div class="off-axis"><p class="note" aria-hidden="true">Off the axis:</p>${rows(offAxis)}</div>` : nothing;
  const leadsOffAxis = offAxis.some(({ option }) => option === page.recommended.option);
  return html`<div class="trade-off" role="radiogroup" aria-labelledby="trade-off-title">
    <h2 id="trade-off-title">Shortlist <span class="quiet">by fit score; pick one to see it</span></h2>
    ${leadsOffAxis ? others : nothing}
    ${
      onAxis.length > 0
        ? html`<div class="axis" aria-hidden="true"><span>Consistency <strong>CP</strong></span><span><strong>AP</strong> Availability</span></div>
            <div class="plot">${rows(onAxis)}</div>`
        : nothing
    }
    ${onAxis.some((one) => one.guarantee.cap === 'neither') ? html`<p class="note" aria-hidden="true">A square marker: in a partition, that option is neither fully consistent nor fully available.</p>` : nothing}
    ${leadsOffAxis ? nothing : others}
  </div>`;
}

function optionRow({ decision, selected, recommended, pick }: DecidedPage, considered: ConsideredOption): TemplateResult {
  const { option, name, score, why, ruledOut, guarantee } = considered;
  const position = tradeOffPosition(guarantee);
  const isRecommended = !decision.nothingFits && option === recommended.option;
  const fit = ruledOut ? 'ruled out' : `${score} of 10${isRecommended ? ', recommended' : ''}`;
  const reason = why.replaceAll('`', '');
  // Set the `.style` property: the content security policy forbids a `style` attribute.
  return html`<label
    class="candidate ${ruledOut ? 'ruled-out' : ''} ${(position ?? 0) > 0.5 ? 'mirrored' : ''}"
    title="${capLabel(guarantee)}; ${fit}. ${reason}"
    .style=${`--position: ${position ?? 0}`}
  >
    <input
      type="radio"
      name="option"
      value=${option}
      aria-label="${name.replaceAll('`', '')}: ${fit}; ${capLabel(guarantee)}"
      aria-description=${reason}
      .checked=${live(option === selected.option)}
      @change=${(event: Event) => keepInPlace(event.target as Element, () => pick(option))}
    />
    <span class="marker" data-cap=${guarantee.cap} aria-hidden="true">${ruledOut ? '✕' : score}</span>
    <span class="name" aria-hidden="true">${prose(name)}${isRecommended ? html`&nbsp;★` : nothing}</span>
  </label>`;
}
