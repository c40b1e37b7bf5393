/** Renders the cards that compare the options and the replication algorithms. Both have buttons to pick an option. */
import { html, nothing, type TemplateResult } from 'lit';
import { repeat } from 'lit/directives/repeat.js';
import type { AlgorithmVerdict, ComparedOption } from '../../../design/evaluate/types';
import { toneIcon } from '../parts';
import { bullets, prose } from '../prose';
import type { DecidedPage } from './model';
import { capBadge, keepInPlace } from './parts';

export function optionCards(page: DecidedPage): TemplateResult {
  return html`<div class="comparison">${repeat(
    page.evaluation.options,
    ({ option }) => option,
    (one) => optionCard(page, one),
  )}</div>`;
}

function optionCard(page: DecidedPage, compared: ComparedOption): TemplateResult {
  const { option, name, score, why, ruledOut, pros, cons } = compared;
  return html`<div class="compared">
    <details class="fold">
      <summary>
        <span class="card-head">
          <strong>${prose(name)}${!page.decision.nothingFits && option === page.recommended.option ? html`&nbsp;<span role="img" aria-label="recommended">★</span>` : nothing}</strong>
          ${capBadge(compared.guarantee)}
          <span class="fit">
            ${ruledOut ? html`${toneIcon('bad')} <strong>Ruled out</strong>` : html`<span class="bar" .style=${`--score: ${score}`}></span><span class="score"><strong>${score}</strong>/10</span>`}
          </span>
        </span>
      </summary>
      <div class="fold-body">
        <p>${prose(why)}</p>
        <div class="cards">
          <div><h3>${toneIcon('good')} Pros</h3>${bullets(pros)}</div>
          <div><h3>${toneIcon('bad')} Cons</h3>${bullets(cons)}</div>
        </div>
      </div>
    </details>
    ${pickButton(page, option)}
  </div>`;
}

export function algorithmCards(page: DecidedPage): TemplateResult {
  const card = ({
    name,
    fits,
    summary,
    verdict,
    option,
  }: AlgorithmVerdict) => html`<section class="card ${option === page.selected.option ? 'current' : ''}">
    <div class="card-head"><h3>${prose(name)}</h3><p>${toneIcon(fits ? 'good' : 'bad')} ${fits ? 'Fits' : 'Does not fit'}</p></div>
    <p class="quiet">${prose(summary)}</p>
    <p>${prose(verdict)}</p>
    ${option === undefined ? nothing : html`<p>${pickButton(page, option)}</p>`}
  </section>`;
  return html`<div class="cards">${page.evaluation.algorithms.map(card)}</div>`;
}

/** Renders the Pick button. It remains a button once picked, so that keyboard focus is not lost. */
function pickButton({ selected, evaluation, pick }: DecidedPage, option: string): TemplateResult {
  const isSelected = option === selected.option;
  const text = isSelected ? 'Picked' : 'Pick';
  const name = evaluation.options.find((one) => one.option === option)?.name ?? option;
  return html`<button type="button" class="small pick" aria-pressed=${isSelected} aria-label="${text} ${name.replaceAll('`', '')}" @click=${(event: Event) => keepInPlace(event.target as Element, () => pick(option))}>${text}</button>`;
}
