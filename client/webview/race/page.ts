/** The page of a race that failed: the steps of both calls side by side, and what they left. Every text becomes a text node. */
import { html, nothing, type TemplateResult } from 'lit';
import type { Place } from '../../../core/picture/types';
import { eyebrow, linkButton, listSection, passedNotice, section, sign, title } from '../parts';
import { bullets, prose } from '../prose';
import { runResultPage } from '../result-page';
import { isShownRace, type RaceRequest, type ShownRace, type Step } from './messages';

interface Page extends ShownRace {
  ask(request: RaceRequest): void;
}

export function runRace(root: HTMLElement): void {
  runResultPage(root, { type: 'race', isShown: isShownRace, view: (shown, ask) => pageView({ ...shown, ask }), arrivesUnasked: true });
}

function pageView(page: Page): TemplateResult {
  const { failure, scenario, isSaved, hasPassed, ask } = page;
  const canSave = !isSaved && failure.raceFile !== undefined;
  const where = scenario.path === undefined ? nothing : html` · ${placeLink(page, scenario)}`;
  return html`<main class="page race">
    <header>
      ${eyebrow('Prove', html`Race · ${scenario.name} · on ${failure.nodes === 2 ? 'two nodes' : 'one node'}${where}`)}
      ${title(prose(failure.message), 'bad')}
      <p>${placeLink(page, failure)} · ${linkButton(page, `Explain ${failure.rule}`, { type: 'explain-race' })}</p>
      <div class="actions">
        ${canSave ? html`<vscode-button @click=${() => ask({ type: 'save-race' })}>Save as a race file</vscode-button>` : nothing}
        <vscode-button ?secondary=${canSave} @click=${() => ask({ type: 'run-race' })}>Run again</vscode-button>
      </div>
      ${isSaved || canSave ? nothing : html`<p class="note">It cannot be saved as a race file: the arguments cannot be written as Elixir source.</p>`}
      ${passedNotice(hasPassed)}
    </header>
    ${listSection('Differences', failure.differences, (lines) => html`<ul class="plain evidence">${lines.map((text) => html`<li class="callout caution"><samp>${text}</samp></li>`)}</ul>`)}
    ${section('Steps', stepsView(page))}
    ${listSection('Notes', scenario.notes, bullets)}
  </main>`;
}

function stepsView(page: Page): TemplateResult {
  const { steps, calls, nodes, path, line } = page.failure;
  const sides = ['a', 'b'] as const;
  const reported = steps.map((step) => step.path === path && step.line === line).lastIndexOf(true);
  return html`<table class="race-steps">
    <caption class="quiet-caption">The steps of both calls, in the order in which they ran</caption>
    <thead><tr>
      <th scope="col">Step</th>
      ${sides.map((side) => html`<th scope="col" class=${side}>Call ${side}${nodes === 2 ? ` on node ${side}` : ''}<samp>${calls[side]}</samp></th>`)}
    </tr></thead>
    <tbody>${steps.map(
      (step, index) => html`<tr>
        <th scope="row">${index + 1}</th>
        ${sides.map((side) => (side === step.side ? stepView(page, step, index === reported) : html`<td></td>`))}
      </tr>`,
    )}</tbody>
  </table>`;
}

function stepView(page: Page, step: Step, isReported: boolean): TemplateResult {
  const { side, node, label, process } = step;
  const where = [...(process ? [`in ${process}`] : []), ...(page.failure.nodes === 2 && node !== side ? [`on node ${node}`] : [])];
  return html`<td class="step callout ${side} ${isReported ? 'reported' : ''}">
    <samp>${label}</samp> ${where.length > 0 ? html`<span>${where.join(' ')}</span>` : nothing} ${placeLink(page, step)}
    ${isReported ? html`<strong>${sign('bad')} Reported here</strong>` : nothing}
  </td>`;
}

function placeLink(page: Page, { path, line }: Partial<Place>): TemplateResult | typeof nothing {
  return path === undefined || line === undefined ? nothing : linkButton(page, `${path}:${line}`, { type: 'open-place', path, line });
}
