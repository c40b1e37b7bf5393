/** The diagnosis page's other sections: how the cluster forms, the probe, investigation steps, and open questions. */

import { html, nothing, type TemplateResult } from 'lit';
import type { DeploymentRow } from '../../../core/project/formation/model';
import type { Observation } from '../../../doctor/diagnosis';
import type { DeploymentRows, Guide } from '../../../doctor/investigation';
import { probeCommands } from '../../../doctor/probe-commands';
import { linkButton, section } from '../parts';
import { bullets, prose } from '../prose';
import { commandView, type Page, placeLink, proseWithPlaceholders } from './parts';

export function deploymentsView(page: Page): TemplateResult | typeof nothing {
  const { deployments, diagnosis } = page.investigation;
  if (deployments.length === 0) return nothing;
  const deploymentView = (
    { title, rows }: DeploymentRows,
    index: number,
  ) => html`<details class="fold" ?open=${index === 0 && diagnosis.source !== 'project'}>
    <summary><h3>${prose(title)}</h3></summary>
    <dl class="definitions">${rows.map((row) => rowView(page, row))}</dl>
  </details>`;
  return html`<section class="deployments">
    <h2>How the nodes meet <span class="quiet">from the project’s files</span></h2>
    ${deployments.map(deploymentView)}
  </section>`;
}

function rowView(page: Page, { label, value, kind, note, place }: DeploymentRow): TemplateResult {
  return html`<dt>${label}</dt>
    <dd>
      ${kind === 'unknown' ? html`<em>${prose(value)}</em>` : prose(value)}
      <p class="note">${prose(note)} ${place ? placeLink(page, place) : nothing}</p>
    </dd>`;
}

const foldedSection = (heading: string, body: TemplateResult): TemplateResult =>
  html`<details class="fold"><summary><h2>${heading}</h2></summary><div class="fold-body">${body}</div></details>`;

export function missingFactsView(page: Page): TemplateResult | typeof nothing {
  const { cannotTell, checked } = page.investigation.diagnosis;
  if (!cannotTell) return nothing;
  return foldedSection(
    'What the files do not show',
    html`${bullets(cannotTell.missing)}
      <p>${prose(checked?.text ?? '')} You can also ${linkButton(page, 'start from a symptom', { type: 'investigate' })}.</p>`,
  );
}

export function revealProbe(): void {
  const probe = document.querySelector<HTMLDetailsElement>('details.probe');
  if (!probe) return;
  probe.open = true;
  probe.querySelector('summary')?.focus();
  probe.scrollIntoView();
}

export function probeView(page: Page, isOpen: boolean): TemplateResult {
  return html`<details class="fold probe" ?open=${isOpen}>
    <summary><h2>Ask the running cluster</h2></summary>
    <div class="fold-body">
      <p>The probe is a read-only Elixir script that collects the view of each node. You run it: Netsplit opens no connection and never sees the cookie.</p>
      <ol>
        <li>${linkButton(page, 'Copy the probe', { type: 'copy-probe', way: '' })} and paste it into a remote shell. Or copy one of these commands, which includes the script:
          ${probeCommands(page.investigation.release).map(
            ({ label, command }) =>
              html`<p class="quiet">${label}</p>${commandView(page, command, `that runs the probe: ${label}`, { type: 'copy-probe', way: label })}`,
          )}
        </li>
        <li>Copy what it prints, then ${linkButton(page, 'diagnose the clipboard', { type: 'diagnose-clipboard' })}.</li>
      </ol>
    </div>
  </details>`;
}

export function guideView({ steps, verify, prevent }: Guide, isOpen: boolean): TemplateResult {
  const item = (label: string, text: string) => html`<li><strong>${label}.</strong> ${proseWithPlaceholders(text)}</li>`;
  return html`<details class="fold" ?open=${isOpen}>
      <summary><h2>Collect more evidence</h2></summary>
      <div class="fold-body"><ol>${steps.map(({ label, text }) => item(label, text))}</ol></div>
    </details>
    <details class="fold" ?open=${isOpen}>
      <summary><h2>Verify the fix</h2></summary>
      <div class="fold-body"><ul>${item('Test it', verify)}${item('Prevent a regression', prevent)}</ul></div>
    </details>`;
}

export function openQuestionsView(page: Page): TemplateResult | typeof nothing {
  const { unknown, toCheck, source } = page.investigation.diagnosis;
  if (unknown.length === 0) return nothing;
  const entries: readonly Observation[] = toCheck ?? unknown.map((text) => ({ text }));
  const list = html`<ul>${entries.map(({ text, place }) => html`<li>${proseWithPlaceholders(text)} ${place ? placeLink(page, place) : nothing}</li>`)}</ul>`;
  return source === 'project' ? foldedSection(`To check (${unknown.length})`, list) : section('What is unknown', list);
}
