/** The ranked causes: each with its fix, its evidence and the command that confirms it. */
import { html, nothing, type TemplateResult } from 'lit';
import type { Cause, Likelihood, Observation } from '../../../doctor/diagnosis';
import type { BeforeAfterCode } from '../../../doctor/investigation';
import { linkButton, listing } from '../parts';
import { prose } from '../prose';
import { commandView, type Page, placeLink, proseWithPlaceholders } from './parts';

/**
 * How many observations to show from the input, and how many from the project. The rest is collapsed, so that the confirming command stays
 * in view.
 */
const maxVisibleEvidence = 2;

const toneByLikelihood: Readonly<Record<Likelihood, string>> = { certain: 'bad', likely: 'caution', possible: 'neutral' };

export function causesView(page: Page): TemplateResult {
  const { causes, source } = page.investigation.diagnosis;
  const title = source === 'symptom' ? 'Possible causes' : causes.length === 1 ? 'Cause' : 'Causes';
  return html`<section class="causes">
    <h2>${title}${causes.length > 1 ? html` <span class="quiet">most likely first</span>` : nothing}</h2>
    ${causes.map((cause, index) => causeView(page, cause, index + 1))}
  </section>`;
}

function causeView(page: Page, cause: Cause, rank: number): TemplateResult {
  const { id, title, likelihood, why, evidence, confirm, fix } = cause;
  const change = page.investigation.changes.find((one) => one.cause === id);
  return html`<details class="fold cause" ?open=${rank === 1}>
    <summary>
      <h3>${rank}. ${prose(title)} <span class="quiet count">${evidenceCount(evidence)}</span></h3>
      ${likelihood ? html`<span class="badge ${toneByLikelihood[likelihood]}">${likelihood}</span>` : nothing}
    </summary>
    <div class="fold-body cause-body">
      <h4>Fix</h4>
      <div><p><strong>${proseWithPlaceholders(fix)}</strong></p>${change ? changeView(change) : nothing}</div>
      <h4>Why</h4>
      <div><p>${proseWithPlaceholders(why)}</p></div>
      ${evidence.length > 0 ? html`<h4>Evidence</h4><div>${evidenceView(page, evidence)}</div>` : nothing}
      <h4>Confirm</h4>
      <div>
        ${confirm.language ? html`<p class="quiet">${confirm.language === 'sh' ? `In a shell${confirm.on ? ` on the host of ${confirm.on}` : ''}:` : `In IEx on ${confirm.on ?? 'one of the nodes'}:`}</p>` : nothing}
        ${commandView(page, confirm.command, `that confirms cause ${rank}`)}
        <p><span class="quiet">If this is the cause:</span> ${proseWithPlaceholders(confirm.shows)}</p>
      </div>
    </div>
  </details>`;
}

function evidenceCount(evidence: readonly Observation[]): string {
  const lines = evidence.reduce((total, { log }) => total + (log?.count ?? 0), 0);
  const places = evidence.filter(({ place }) => place).length;
  return [
    ...(lines > 0 ? [`${lines.toLocaleString('en')} log ${lines === 1 ? 'line' : 'lines'}`] : []),
    ...(places > 0 ? [`${places} in the project`] : []),
  ].join(' · ');
}

function evidenceView(page: Page, evidence: readonly Observation[]): TemplateResult {
  const list = (some: readonly Observation[]) => html`<ul class="plain evidence">${some.map((one) => observationView(page, one))}</ul>`;
  const first = [evidence.filter(({ place }) => !place), evidence.filter(({ place }) => place)].flatMap((some) =>
    some.slice(0, maxVisibleEvidence),
  );
  const rest = evidence.filter((one) => !first.includes(one));
  if (rest.length <= 1) return list(evidence);
  return html`${list(first)}<details><summary>${rest.length} more</summary>${list(rest)}</details>`;
}

function observationView(page: Page, { text, log, place, rule }: Observation): TemplateResult {
  const line = log && `Line ${log.line} of ${log.file ?? 'the log'}`;
  const file = log?.file ?? '';
  const sources = [
    ...(log ? [page.logs?.[file] ? linkButton(page, line, { type: 'open-log', file, line: log.line }) : html`<span>${line}</span>`] : []),
    ...(log && log.count > 1 ? [html`<span class="quiet">and ${(log.count - 1).toLocaleString('en')} more like it</span>`] : []),
    ...(place ? [placeLink(page, place)] : []),
    ...(rule === undefined ? [] : [linkButton(page, `Explain ${rule}`, { type: 'explain', rule })]),
  ];
  return html`<li class="callout caution">
    ${log ? html`<samp>${text}</samp>` : html`<p>${place ? prose(text) : text}</p>`}
    ${sources.length > 0 ? html`<p class="sources">${sources}</p>` : nothing}
  </li>`;
}

function changeView({ path, before, after, example }: BeforeAfterCode): TemplateResult {
  const correct = after ?? example;
  return html`<details>
    <summary>${after !== undefined ? 'Your code before and after the fix' : correct ? 'Your code, and an example of correct code' : 'Your code'}</summary>
    ${listing(path, before)}
    ${
      correct === undefined
        ? nothing
        : html`<p class="quiet">${after === undefined ? 'Example:' : 'After:'}</p>
            ${listing(after === undefined ? 'the example' : `${path} after the fix`, correct)}`
    }
  </details>`;
}
