/** The view for when no option fits: lists the requirements that could be relaxed, and why each option fails. */
import { html, type TemplateResult } from 'lit';
import type { ConsideredOption, Relaxation } from '../../../design/decide/types';
import { nothingFitsText, obstaclesTitle, relaxTitle } from '../../../design/show/answer';
import { titleOf } from '../../../design/show/report';
import { eyebrow, section, title } from '../parts';
import { prose } from '../prose';
import type { DecidedPage } from './model';

export function nothingFitsView({ decision, recommended, relax, pick, focus }: DecidedPage): TemplateResult {
  const andShow = (action: () => void) => () => {
    action();
    focus('h1');
  };
  const way = ({ answers, condition, name, score, why }: Relaxation) =>
    html`<button type="button" class="choice" @click=${andShow(() => relax(answers))}>
      <strong>If ${condition}</strong> <span>${prose(name)}, ${score} of 10</span> <span class="note">${prose(why)}</span>
    </button>`;
  const obstacle = ({ option, name, why }: ConsideredOption) =>
    html`<li><button type="button" class="link" @click=${andShow(() => pick(option))}>${prose(name)}</button>: ${prose(why)}</li>`;
  return html`<header>
      <div class="verdict" aria-live="polite">
        ${eyebrow('Design', titleOf(decision.situation))} ${title(recommended.sentence)}
        <p>${nothingFitsText}</p>
      </div>
    </header>
    ${section(relaxTitle, html`<div class="use-cases">${decision.nothingFits?.relax.map(way)}</div>`)}
    ${section(obstaclesTitle, html`<ul>${[recommended, ...decision.others].map(obstacle)}</ul>`)}`;
}
