/** Renders the recommendation, what it can lose and the action buttons, followed by the Decision and evaluation tabs. */
import { html, nothing, type TemplateResult } from 'lit';
import { headlineOf, rivalIn } from '../../../design/decide/decide';
import { obviousLoserReasons } from '../../../design/decide/shortlist';
import type { ConsideredOption } from '../../../design/decide/types';
import { capLabel } from '../../../design/evaluate/guarantee';
import { unmigratedAnswersExplanation, unmigratedAnswersTitle } from '../../../design/show/answer';
import { lossesTitle, warningsOf, warningsTitle } from '../../../design/show/warnings';
import { simulatedOptionOf } from '../../../design/simulate/scenario-for';
import { eyebrow, linkButton, listSection, section, title, toneIcon } from '../parts';
import { bullets, prose } from '../prose';
import { evaluationTabs } from './evaluation';
import type { AnswerParts, DecidedPage } from './model';
import { partitionFigure } from './partition';
import { capBadge, definitionList } from './parts';
import { tabsView } from './tabs';
import { tradeOffFigure } from './trade-off';
import { trialButton, trialView } from './trial';

export function answerView(page: DecidedPage): AnswerParts {
  const { decision, selected, evaluation, view } = page;
  const { losses, limit } = evaluation;
  // The picture shows that a side refuses, but not what it costs if both go on.
  const isCostDrawn = selected.guarantee.sides && selected.guarantee.cap === 'CP';
  const tabs = [{ id: 'decision', title: 'Decision', content: () => decisionTab(page) }, ...evaluationTabs(page)];
  return {
    verdict: html`<div class="first-line">${eyebrow('Design', recommendationStatus(page))} ${capBadge(selected.guarantee)}</div>
      ${title(prose(headlineOf(decision, selected)))}
      ${reasons(page)}
      ${pickedCaution(page)}
      ${namingCaution(page)}
      ${view.notice ? html`<p class="callout caution" role="status">${prose(view.notice)}</p>` : nothing}
      ${view.saved ? html`<p class="note">${view.saved}</p>` : nothing}`,
    picture: partitionFigure(page),
    besidePicture: html`<section class="losses">
      <h2>${lossesTitle}</h2>
      <div class="callout caution">${bullets(losses)}</div>
      ${isCostDrawn ? nothing : html`<p><strong>Cost in a partition:</strong> ${prose(selected.guarantee.partitionCost)}</p>`}
    </section>`,
    limit: limit && html`<strong>Limit</strong><p>${prose(limit)}</p>`,
    actions: html`${actions(page)} ${trialView(page)}`,
    body: tabsView({ name: 'parts', label: 'Evaluation', open: view.tab, select: (tab) => page.setView({ tab }) }, tabs),
  };
}

/** The scope says what an offline client must do itself. */
function reasons({ decision, selected, answers }: DecidedPage): TemplateResult {
  const runnerUp = decision.chosen ? undefined : rivalIn(decision);
  const sentences = [selected.why, answers.offline && selected.guarantee.scope, runnerUp && `Runner-up: ${runnerUp.name}.`];
  return html`<p>${prose(sentences.filter(Boolean).join(' '))}</p>`;
}

function isRecommended({ decision, selected, recommended }: DecidedPage): boolean {
  return !decision.nothingFits && selected.option === recommended.option;
}

/** While a question is open, its answer can still change the recommendation. */
function recommendationStatus(page: DecidedPage): TemplateResult {
  const recommended = page.view.notice ? 'Recommended for the saved answers' : page.question ? 'Recommended so far' : 'Recommended';
  return html`<strong class="standing">${isRecommended(page) ? recommended : 'Your choice'}</strong>`;
}

/** Says that the selected option is not the recommended one, with a link back to that. */
function pickedCaution(page: DecidedPage): TemplateResult | typeof nothing {
  if (isRecommended(page)) return nothing;
  const { selected, recommended, pick, focus } = page;
  const { nothingFits } = page.decision;
  const back = () => {
    pick();
    focus(nothingFits ? 'h1' : '.parts [role="tab"][aria-selected="true"]');
  };
  return html`<p class="picked callout caution">
    <strong>${selected.ruledOut ? 'Not recommended: it fails a requirement.' : nothingFits ? 'Not recommended.' : 'Not the recommended option.'}</strong>
    <button type="button" class="link" @click=${back}>Back to ${nothingFits ? 'what would fit' : prose(recommended.name)}</button>
  </p>`;
}

function namingCaution({ code: { naming }, name, focus }: DecidedPage): TemplateResult | typeof nothing {
  if (!naming) return nothing;
  const { text, free } = naming;
  const rename = (to: string) => () => {
    name(to);
    focus('h1');
  };
  const link = free && html`<button type="button" class="link" @click=${rename(free)}>Use that name</button>`;
  return html`<p class="naming callout caution">${prose(text)} ${link}</p>`;
}

function actions(page: DecidedPage): TemplateResult {
  const { decision, selected, code, trial, view, ask } = page;
  const hasFiles = code.files.length > 0;
  const simulated = simulatedOptionOf(decision);
  const standIn = html`<span class="note" title="The simulator has no model of this option, and shows ${simulated ? `“${simulated.name.replaceAll('`', '')}”` : 'its examples'}.">(${simulated ? 'closest model' : 'examples only'})</span>`;
  const answers = decision.situation;
  const save = { type: 'save', answers, ...(view.origin !== undefined && { origin: view.origin }) } as const;
  const button = (id: string, text: string, click: () => void) =>
    html`<vscode-button id=${id} ?secondary=${trial !== undefined} @click=${click}>${text}</vscode-button>`;
  return html`<div class="actions">
    ${hasFiles ? button('create', 'Create the files', page.createFiles) : nothing}
    ${view.isPreparing ? html`<span class="note" role="status">Fitting the files to your project…</span>` : nothing}
    ${trialButton(page)}
    ${hasFiles ? linkButton(page, 'Save the decision', save) : button('save', 'Save the decision', () => ask(save))}
    <span>${linkButton(page, 'Simulate a partition', { type: 'simulate', answers })} ${simulated?.option === selected.option ? nothing : standIn}</span>
  </div>`;
}

function decisionTab(page: DecidedPage): TemplateResult {
  const { decision, selected, recommended } = page;
  const { guarantee } = selected;
  const rival = rivalIn(decision);
  const rivalLabel = selected.option === recommended.option ? 'Runner-up: ' : 'Recommended: ';
  const later = warningsOf(page).filter(({ canWait }) => canWait);
  return html`
    <div>
      ${tradeOffFigure(page)}
      <ul class="plain scores">
        ${scoreListItem(selected)} ${rival ? scoreListItem(rival, rivalLabel, rival.why) : nothing}
        ${obviousLoserReasons(decision).map(({ name, why }) => html`<li>${toneIcon('bad')} <span>Why not <strong>${prose(name)}</strong>? ${prose(why)}</span></li>`)}
      </ul>
    </div>
    ${section(
      warningsTitle,
      definitionList([
        { label: capLabel(guarantee), text: guarantee.scope },
        { label: 'In a partition', text: guarantee.partitionCost },
        { label: 'Normal latency', text: guarantee.latency },
      ]),
    )}
    ${later.map(({ title, items }) => section(title, bullets(items)))}
    ${listSection(unmigratedAnswersTitle, decision.situation.kept ?? [], keptAnswersView)}
  `;
}

function keptAnswersView(kept: readonly string[]): TemplateResult {
  return html`<p>${unmigratedAnswersExplanation}</p><ul>${kept.map((answer) => html`<li><code>${answer}</code></li>`)}</ul>`;
}

/** The selected option's reason is in the page's header. */
function scoreListItem({ name, score }: ConsideredOption, before = '', why = ''): TemplateResult {
  return html`<li><span class="score"><strong>${score}</strong>/10</span> <span>${before}<strong>${prose(name)}</strong>. ${prose(why)}</span></li>`;
}
