/** The view for when no option fits: the lesson of the CAP choice if there is one, the requirements to relax, and why each option fails. */
import { html, nothing, type TemplateResult } from 'lit';
import type { ConsideredOption, Relaxation } from '../../../design/decide/types';
import type { LabelledText } from '../../../design/shared/labelled';
import { compromisesTitle, nothingFitsText, obstaclesOf, obstaclesTitle, relaxTitle } from '../../../design/show/answer';
import { titleOf } from '../../../design/show/report';
import { scenarioFor } from '../../../design/simulate/scenario-for';
import { eyebrow, listSection, section, title } from '../parts';
import { prose } from '../prose';
import type { AnswerParts, DecidedPage } from './model';
import { lessonFigure } from './partition';
import { fold } from './parts';

export function nothingFitsView(page: DecidedPage): AnswerParts {
  const { decision, recommended, relax, pick, focus } = page;
  const { lesson, relax: ways = [] } = decision.nothingFits ?? {};
  const andShow = (action: () => void) => () => {
    action();
    focus('h1');
  };
  const way = ({ answers, condition, name, score, why }: Relaxation) =>
    html`<button type="button" class="choice" @click=${andShow(() => relax(answers))}>
      <strong>If ${condition}</strong> <span>${prose(name)}, ${score} of 10</span> <span class="note">${prose(why)}</span>
    </button>`;
  const link = ({ option, name }: ConsideredOption, index: number) =>
    html`${index > 0 ? ', ' : ''}<button type="button" class="link" @click=${andShow(() => pick(option))}>${prose(name)}</button>`;
  const obstacles = obstaclesOf(decision).map(({ options, why }) => html`<li>${options.map(link)}: ${prose(why)}</li>`);
  const compromises = lesson?.compromises ?? [];
  const relaxations = listSection(relaxTitle, ways, () => html`<div class="use-cases">${ways.map(way)}</div>`);
  return {
    verdict: html`<div class="first-line">
        ${eyebrow('Design', titleOf(decision.situation))} ${lesson?.example ? html`<p class="badge caution">Needs a compromise</p>` : nothing}
      </div>
      ${title(recommended.sentence)}
      <p>${lesson?.reason ?? nothingFitsText}</p>`,
    actions: lesson?.example ? simulateButton(page) : nothing,
    picture: lessonFigure(page),
    besidePicture: compromises.length > 0 ? section(compromisesTitle, compromisesView(compromises)) : relaxations,
    body: html`${compromises.length > 0 ? relaxations : nothing} ${fold(obstaclesTitle, html`<ul>${obstacles}</ul>`)}`,
  };
}

function compromisesView(compromises: readonly LabelledText[]): TemplateResult {
  return html`<div class="compromises">${compromises.map(({ label, text }) => html`<div class="callout info"><h3>${label}</h3><p>${text}</p></div>`)}</div>`;
}

/** Offers to play the conflict, if the simulator has a model of an option that goes on. */
function simulateButton({ decision: { situation }, evaluation, ask }: DecidedPage): TemplateResult | typeof nothing {
  const available = evaluation.options.find(({ option, guarantee }) => guarantee.cap === 'AP' && scenarioFor(option, situation.kind ?? ''));
  if (!available) return nothing;
  const simulate = () => ask({ type: 'simulate', answers: { ...situation, option: available.option } });
  return html`<div class="actions"><vscode-button secondary @click=${simulate}>Simulate a partition</vscode-button></div>`;
}
