/** Renders a diagnosis or an investigation that the extension has computed. */
import { html, nothing, type TemplateResult } from 'lit';
import { keyed } from 'lit/directives/keyed.js';
import { cannotTellOpening, type Likelihood, tiedCausesWarning } from '../../../doctor/diagnosis';
import type { Investigation } from '../../../doctor/investigation';
import { eyebrow, linkButton, outdatedNotice, title } from '../parts';
import { prose } from '../prose';
import { startResultPage } from '../result-page';
import { causesView } from './causes';
import { connectionsView } from './connections';
import { deploymentsView, guideView, missingFactsView, openQuestionsView, probeView, revealProbe } from './context';
import { isShownInvestigation } from './messages';
import type { Page } from './parts';

/** Hedges the headline according to the likelihood of the top cause. */
const headlinePrefixes: Readonly<Record<Likelihood, string>> = { certain: '', likely: 'Most likely: ', possible: 'Possibly: ' };

export function startDiagnosisPage(root: HTMLElement): void {
  startResultPage(root, {
    type: 'investigation',
    isShown: isShownInvestigation,
    // Keyed, so that a new result does not inherit the previous one's expanded sections.
    view: (shown, ask) => keyed(shown.investigation, pageView({ ...shown, ask })),
    arrivesUnasked: false,
  });
}

function pageView(page: Page): TemplateResult {
  const { investigation, ask } = page;
  const { diagnosis, guide, deployments } = investigation;
  const { causes, nodes = [], source } = diagnosis;
  const isSymptom = source === 'symptom';
  const needsProbe = causes.length === 0 && diagnosis.cannotTell !== undefined;
  const undecided = tiedCausesWarning(diagnosis);
  const lead = isSymptom || !causes[0] ? '' : headlinePrefixes[undecided ? 'possible' : (causes[0].likelihood ?? 'likely')];
  return html`<main class="page diagnosis">
    <header>
      ${eyebrow('Find', eyebrowOf(investigation))}
      ${title([lead, prose(investigation.title)])}
      ${isSymptom ? html`<p>${prose(guide?.looksLike ?? '')}</p>` : causes.length === 0 ? noCauseView(page) : nothing}
      ${undecided ? html`<p>${undecided}</p>` : nothing}
      <div class="actions">
        ${needsProbe ? html`<vscode-button @click=${revealProbe}>Ask a running node</vscode-button>` : nothing}
        <vscode-button ?secondary=${needsProbe} @click=${() => ask({ type: 'save-investigation' })}>Save the investigation</vscode-button>
        <vscode-button secondary @click=${() => ask({ type: 'open-markdown' })}>Open as Markdown</vscode-button>
        <vscode-button secondary @click=${() => ask({ type: 'diagnose' })}>${isSymptom ? 'Diagnose a log…' : 'Diagnose again…'}</vscode-button>
      </div>
      ${outdatedNotice(page.outdated)}
    </header>
    <div class="panes ${nodes.length + deployments.length > 0 && !needsProbe ? 'two' : ''}">
      <div class="findings">${causes.length > 0 ? causesView(page) : missingFactsView(page)}${openQuestionsView(page)}</div>
      <div class="cluster">${nodes.length > 0 ? connectionsView(nodes) : nothing}${deploymentsView(page)}</div>
      <div class="next">${guide ? guideView(guide, isSymptom) : nothing}${probeView(page, causes.length === 0 && source !== 'probe' && !needsProbe)}</div>
    </div>
  </main>`;
}

function eyebrowOf({ diagnosis: { source }, input, project }: Investigation): string {
  const from = input === undefined ? '' : ` in ${input}`;
  const what = {
    symptom: 'Bug investigation',
    project: 'Diagnosis of the project’s files',
    log: `Diagnosis of the log${from}`,
    probe: `Diagnosis of the probe’s output${from}`,
  }[source];
  return `${what} · ${project === undefined ? 'no Mix project' : `project ${project}`}`;
}

function noCauseView(page: Page): TemplateResult {
  const { source, checked, cannotTell } = page.investigation.diagnosis;
  if (cannotTell) return html`<p>${cannotTellOpening(cannotTell).action}</p>`;
  const lookedAt = {
    symptom: '',
    project: 'The files that Netsplit can read do not contradict each other. They cannot show that the cluster forms.',
    log: 'Netsplit knows no cause for these lines. That does not show that the cluster is healthy.',
    probe: 'The nodes that answered showed no fault that Netsplit checks for, at the moment of the probe.',
  }[source];
  const verdict = checked?.isNothing && source !== 'log' ? '' : lookedAt;
  return html`<p>${verdict} ${prose(checked?.text ?? '')} You can also ${linkButton(page, 'start from a symptom', { type: 'investigate' })}.</p>`;
}
