/** Renders the recommendation, its CAP label and the action buttons, followed by the Decision and evaluation tabs. */
import { html, nothing, type TemplateResult } from 'lit';
import { headlineOf, rivalIn } from '../../../design/decide/decide';
import { obviousLoserReasons } from '../../../design/decide/shortlist';
import type { ConsideredOption } from '../../../design/decide/types';
import { unmigratedAnswersExplanation, unmigratedAnswersTitle } from '../../../design/show/answer';
import { titleOf } from '../../../design/show/report';
import { type WarningGroup, warningsOf, warningsTitle } from '../../../design/show/warnings';
import { simulatedOptionOf } from '../../../design/simulate/scenario-for';
import { eyebrow, listSection, title, toneIcon } from '../parts';
import { bullets, prose } from '../prose';
import { evaluationTabs } from './evaluation';
import type { AnswerParts, DecidedPage } from './model';
import { partitionFigure } from './partition';
import { capBadge, fold } from './parts';
import { tabsView } from './tabs';
import { tradeOffFigure } from './trade-off';
import { trialButton, trialView } from './trial';

export function answerView(page: DecidedPage): AnswerParts {
  const { decision, selected } = page;
  const tabs = [{ id: 'decision', title: 'Decision', content: () => decisionTab(page) }, ...evaluationTabs(page)];
  return {
    verdict: html`<div class="first-line">${eyebrow('Design', titleOf(decision.situation))}${recommendationStatus(page)}</div>
      ${title(prose(headlineOf(decision, selected)))}
      <p>${capBadge(selected.guarantee)} ${prose(selected.guarantee.scope)}</p>`,
    actions: html`${actions(page)} ${page.view.saved ? html`<p class="note">${page.view.saved}</p>` : nothing}`,
    picture: partitionFigure(page),
    body: html`${page.view.notice ? html`<p class="callout caution" role="status">${prose(page.view.notice)}</p>` : nothing}
      ${trialView(page)}
      ${tabsView({ name: 'parts', label: 'Evaluation', open: page.view.tab, select: (tab) => page.setView({ tab }) }, tabs)}`,
  };
}

/** Shows whether the selected option is the recommended one. If not, adds a link back to the recommendation. */
function recommendationStatus({ decision: { nothingFits }, selected, recommended, pick, focus, view }: DecidedPage): TemplateResult {
  if (!nothingFits && selected.option === recommended.option)
    return html`<p class="standing badge good">${view.notice ? 'Recommended for the saved answers' : 'Recommended'}</p>`;
  const back = () => {
    pick();
    focus(nothingFits ? 'h1' : '.parts [role="tab"][aria-selected="true"]');
  };
  return html`<p class="standing picked callout caution">
    <strong>${selected.ruledOut ? 'Not recommended: it fails a requirement.' : nothingFits ? 'Not recommended.' : 'Not the recommended option.'}</strong>
    <button type="button" class="link" @click=${back}>Back to ${nothingFits ? 'what would fit' : prose(recommended.name)}</button>
  </p>`;
}

function actions(page: DecidedPage): TemplateResult {
  const { decision, selected, code, trial, ask } = page;
  const hasFiles = code.files.length > 0;
  const simulated = simulatedOptionOf(decision);
  const standIn = html`<span class="note">The simulator has no model of this option, and shows ${simulated ? html`“${prose(simulated.name)}”` : 'its examples'}.</span>`;
  const request = (type: 'create-files' | 'save' | 'simulate') => () => ask({ type, answers: decision.situation });
  return html`<div class="actions">
    ${hasFiles ? html`<vscode-button ?secondary=${trial !== undefined} @click=${request('create-files')}>Create the files</vscode-button>` : nothing}
    ${trialButton(page)}
    <vscode-button ?secondary=${hasFiles} @click=${request('save')}>Save the decision</vscode-button>
    <vscode-button secondary @click=${request('simulate')}>Simulate a partition</vscode-button>
    ${simulated?.option === selected.option ? nothing : standIn}
  </div>`;
}

function decisionTab(page: DecidedPage): TemplateResult {
  const { decision, selected, recommended } = page;
  const isPicked = selected.option !== recommended.option;
  const rival = rivalIn(decision);
  const [loss, ...others] = warningsOf(page);
  const scores = html`<ul class="plain scores">
    ${scoreListItem(selected)} ${rival ? scoreListItem(rival, isPicked ? 'Recommended: ' : 'Runner-up: ') : nothing}
    ${obviousLoserReasons(decision).map(({ name, why }) => html`<li>${toneIcon('bad')} <span>Why not <strong>${prose(name)}</strong>? ${prose(why)}</span></li>`)}
  </ul>`;
  return html`
    <div class="figures">
      <div>${tradeOffFigure(page)} ${scores}</div>
      <div>
        <h2>${warningsTitle}</h2>
        <p class="costs">${prose(selected.guarantee.partitionCost)}</p>
        <p class="costs"><strong>Normal latency:</strong> ${prose(selected.guarantee.latency)}</p>
        ${loss && html`<p class="costs callout caution"><strong>${loss.title}:</strong> ${prose(loss.items.join(' '))}</p>`}
      </div>
    </div>
    <div class="warnings">${others.map(warningView)}</div>
    ${listSection(unmigratedAnswersTitle, decision.situation.kept ?? [], keptAnswersView)}
  `;
}

function warningView({ title, items, canWait }: WarningGroup): TemplateResult {
  return canWait ? fold(title, bullets(items)) : html`<p class="costs"><strong>${title}:</strong> ${prose(items.join(' '))}</p>`;
}

function keptAnswersView(kept: readonly string[]): TemplateResult {
  return html`<p>${unmigratedAnswersExplanation}</p><ul>${kept.map((answer) => html`<li><code>${answer}</code></li>`)}</ul>`;
}

function scoreListItem({ name, score, why }: ConsideredOption, before = ''): TemplateResult {
  return html`<li><span class="score"><strong>${score}</strong>/10</span> <span>${before}<strong>${prose(name)}</strong>. ${prose(why)}</span></li>`;
}
