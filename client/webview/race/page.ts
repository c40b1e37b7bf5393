/**
 * Renders a race: a failure's interleaved steps and resulting differences, or the coverage of a run without one. Strings are rendered as
 * text, never as HTML.
 */

import { html, nothing, type TemplateResult } from 'lit';
import { callName, idleRetryLabel } from '../../../core/lab/race-calls';
import type { Place } from '../../../core/picture/types';
import type { FailureView, Side, StepView } from '../../../core/picture/view';
import { hasIdleRetry } from '../../../core/picture/view-lines';
import { capitalize } from '../../../core/text/words';
import { type PageParts, startLabPage, verifyButton } from '../lab/page';
import { eyebrow, linkButton, listing, listSection, section, title, toneIcon } from '../parts';
import { bullets, prose } from '../prose';
import { isRaceRequest, isShownRace, type NonFailingOutcome, type RaceRequest, type ShownRace } from './messages';

interface Page extends ShownRace {
  ask(request: RaceRequest): void;
}

export const startRacePage = (root: HTMLElement): void =>
  startLabPage(root, { type: 'race', isShown: isShownRace, isRequest: isRaceRequest, partsOf });

function partsOf(shown: ShownRace, ask: Page['ask']): PageParts<RaceRequest> | undefined {
  const page = { ...shown, ask };
  return page.failure ? failureParts(page, page.failure) : page.outcome && outcomeParts(page, page.outcome);
}

const runAgain = { label: 'Run again', request: { type: 'run-race' } } as const;

const verdicts: Readonly<Record<NonFailingOutcome['status'], string>> = {
  passed: 'Passed: nothing that was tried shows a failure.',
  survived: 'Survived, but your own code went unchecked.',
  info: 'Not a pass: the race reproduced a failure of severity info.',
  skipped: 'Not a pass: the race was skipped.',
  inconclusive: 'Inconclusive: the race could not tell.',
  'not-run': 'Not run.',
};

function outcomeParts(
  page: Page,
  { status, verdict = verdicts[status], reason, tried, coverage }: NonFailingOutcome,
): PageParts<RaceRequest> {
  const { scenario, outdated } = page;
  const tone = status === 'passed' && !outdated ? 'good' : 'caution';
  const [cause = '', ...output] = reason?.split('\n') ?? [];
  const covered = coverage.filter((line) => !scenario.notes.includes(line));
  return {
    heading: html`${eyebrow('Prove', html`${page.isTwoNodes ? 'Drill' : 'Race'}${scenarioLocationLink(page)}`)}
      ${title(scenario.name, tone)}
      <div class="callout ${tone}" role="status"><p><strong>${verdict}</strong></p>${[capitalize(cause), ...tried].map((line) => (line ? html`<p>${prose(line)}</p>` : nothing))}</div>
      ${output.length > 0 ? listing('the output', output.join('\n').replace(/^\n+/, '')) : nothing}`,
    buttons: [{ ...runAgain, isPrimary: true }],
    sections: [listSection('Notes', scenario.notes, bullets), listSection('What the run did and did not cover', covered, bullets)],
  };
}

function scenarioLocationLink(page: Page): TemplateResult | typeof nothing {
  return page.scenario.path === undefined ? nothing : html` · ${placeLink(page, page.scenario)}`;
}

const isOfTest = ({ store, test }: FailureView): boolean => Boolean(store ?? test);

function failureParts(page: Page, failure: FailureView): PageParts<RaceRequest> {
  const { scenario, isSaved } = page;
  const isInformation = failure.severity === 'info';
  const canSave = !isSaved && failure.raceFile !== undefined;
  const { store } = failure;
  const isTest = isOfTest(failure);
  const canFix = !isInformation && (!isTest || store?.hasEdit === true) && !page.fix?.applied;
  const hasFile = isSaved || scenario.path?.endsWith('.race.exs');
  const isOfDeploy = failure.rule === 'drill-state-lost-at-deploy';
  // A page that was stored by 0.8.0 has a flag instead of the reason.
  const { whyNoRaceFile = 'raceFileWithheld' in failure ? 'it would hold a secret' : 'the arguments cannot be written as Elixir source' } =
    failure;
  const canVerify = !isInformation && !isOfDeploy && (hasFile || canSave);
  return {
    heading: html`${eyebrow('Prove', html`${isTest ? 'Test' : failure.isRetry ? 'Crash and retry' : 'Race'} · ${scenario.name} · on ${failure.nodes === 2 ? 'two nodes' : 'one node'}${scenarioLocationLink(page)}`)}
      ${title(prose(failure.message), isInformation ? 'neutral' : 'bad')}
      <p>${isInformation ? 'Information, not a failure · ' : ''}${placeLink(page, failure)}${failure.write ? html`, ${failure.isRetry ? 'through' : 'then'} the write at ${placeLink(page, failure.write)}` : nothing} · ${linkButton(page, `Explain ${failure.rule}`, { type: 'explain-race' })}</p>
      ${store?.declared ? html`<p>The store is ${store.name}, declared at ${placeLink(page, store.declared)}</p>` : nothing}
      ${placesLine(page, 'Confirms', failure.confirms ?? [], ({ rule }) => html`<code>${rule}</code> at `)}
      ${placesLine(page, 'The same cause fails at', failure.sameCause ?? [], () => nothing)}`,
    buttons: [
      canFix && { label: 'Find a fix', request: { type: 'find-fix' }, isPrimary: !page.fix },
      canVerify && verifyButton,
      'assistant',
      canSave && { label: 'Save as a race file', request: { type: 'save-race' } },
      store?.design && { label: 'Design this…', request: { type: 'design-store' } },
      { ...runAgain, isPrimary: !canFix },
    ],
    notes: [
      isOfDeploy && !isInformation && 'To check your fix, choose “Run again”: it runs the tests on two nodes.',
      !(isSaved || canSave || isInformation) && `It cannot be saved as a race file: ${whyNoRaceFile}.`,
    ],
    sections: html`${fixView(page, failure)}
      ${listSection(isTest ? 'Evidence' : 'Differences', failure.differences, (lines) => html`<ul class="plain evidence">${lines.map((text) => html`<li class="callout caution">${store ? prose(text) : html`<samp>${text}</samp>`}</li>`)}</ul>`)}
      ${section('Steps', stepsView(page, failure))}
      ${listSection('Notes', scenario.notes, bullets)}`,
  };
}

function placesLine<Item extends Place>(page: Page, lead: string, places: readonly Item[], before: (item: Item) => unknown) {
  if (places.length === 0) return nothing;
  return html`<p>${lead} ${places.map((place, index) => html`${index > 0 ? ', ' : ''}${before(place)}${placeLink(page, place)}`)}</p>`;
}

/** Renders the proven fix, or else advice. */
function fixView(page: Page, failure: FailureView): TemplateResult | typeof nothing {
  const { fix, ask } = page;
  const remedy = fix?.remedy ?? failure.remedy;
  const inWords = remedy ? html`<p>${prose(remedy)}</p>` : nothing;
  if (!fix) return remedy ? section('Remedy', inWords) : nothing;
  const { title: name = '', proof = '', caveats = [], files, applied, stopped, tried, withheld } = fix;
  const others = tried.filter((edit) => edit.title !== withheld?.title || edit.reason !== withheld.reason);
  const rejected = listSection('Edits that were tried and rejected', others, () =>
    bullets(others.map((edit) => `${edit.title}: ${edit.reason}`)),
  );
  if (!files) {
    const why = stopped || tried.length > 0 ? `No edit passed${stopped ? `: ${stopped}` : '.'}` : 'Netsplit has no edit for this code.';
    return html`${section('Remedy', html`<div class="callout caution" role="status"><p><strong>${prose(why)}</strong></p>${inWords}</div>`)}${unprovenCandidateView(page)}${rejected}`;
  }
  return html`${section(
    applied ? 'Applied fix' : 'Proposed fix',
    html`<div class="race-fix"><div class="callout good" role="status"><p><strong>${prose(name)}</strong></p><p>${prose(proof)}</p></div>
      ${caveats.map((caveat) => html`<p class="callout caution">${toneIcon('caution')} ${prose(caveat)}</p>`)}
      <ul>${files.map(({ path, before }) => html`<li><samp>${path}</samp>${before === null ? ' (new)' : ''}</li>`)}</ul>
      ${applied ? nothing : html`<div class="actions"><vscode-button @click=${() => ask({ type: 'preview-fix' })}>Preview the edit</vscode-button></div>`}</div>`,
  )}${rejected}`;
}

function unprovenCandidateView(page: Page): TemplateResult | typeof nothing {
  const edit = page.fix?.withheld;
  if (!edit) return nothing;
  return section(
    edit.verdict,
    html`<div class="race-fix"><div class="callout caution"><p><strong>${prose(edit.title)}</strong></p><p>${prose(`This edit ends the race, but ${edit.reason}`)}</p><p>${placeLink(page, edit)}</p></div>
      ${edit.caveats.map((caveat) => html`<p class="callout caution">${toneIcon('caution')} ${prose(caveat)}</p>`)}
      ${listing('the edit', edit.hunks)}</div>`,
  );
}

function stepsView(page: Page, failure: FailureView): TemplateResult {
  const { steps, calls, nodes, isRetry } = failure;
  const isTest = isOfTest(failure);
  const sides = ['a', 'b'] as const;
  const marks = stepLabelsOf(failure);
  const headOf = (side: Side) =>
    isTest
      ? `Node ${side}`
      : html`${capitalize(callName(side, isRetry))}${nodes === 2 ? ` on node ${side}` : ''}<samp>${calls?.[side]}</samp>`;
  return html`<table class="race-steps">
    <caption class="quiet-caption">The steps of ${isTest ? 'the test' : isRetry ? 'the call and of its retry' : 'both calls'}, in the order in which they ran</caption>
    <thead><tr>
      <th scope="col">Step</th>
      ${sides.map((side) => html`<th scope="col" class=${side}>${headOf(side)}</th>`)}
    </tr></thead>
    <tbody>${steps.map(
      (step, index) => html`<tr>
        <th scope="row">${index + 1}</th>
        ${step.isRestart ? html`<td colspan="2" class="step callout dies"><strong>${capitalize(step.label)}</strong></td>` : sides.map((side) => (side === step.side ? stepView(page, step, marks.get(index)) : html`<td></td>`))}
      </tr>`,
    )}${hasIdleRetry(failure) ? html`<tr><th scope="row">${steps.length + 1}</th><td></td><td class="step callout b">${capitalize(idleRetryLabel)}</td></tr>` : nothing}</tbody>
  </table>`;
}

/** Returns labels such as "Goes stale" and "The write", by step index. The stale read belongs to the call that writes last. */
function stepLabelsOf(failure: FailureView): ReadonlyMap<number, string> {
  const { steps, write, isRetry, ...place } = failure;
  if (isOfTest(failure)) return new Map(steps.flatMap(({ role }, index) => (role ? [[index, `The ${role}`]] : [])));
  const lastAt = ({ path, line }: Place, fits: (step: StepView, index: number) => boolean = () => true) =>
    steps.map((step, index) => step.path === path && step.line === line && fits(step, index)).lastIndexOf(true);
  if (isRetry) return new Map([[lastAt(write ?? place, ({ side, dies }) => side === 'a' && !dies), write ? 'The write' : 'Reported here']]);
  if (!write) return new Map([[lastAt(place), 'Reported here']]);
  const written = lastAt(write);
  const read = lastAt(place, ({ side }, index) => written < 0 || (side === steps[written]?.side && index < written));
  return new Map([
    [read, 'Goes stale'],
    [written, 'The write'],
  ]);
}

function stepView(page: Page, step: StepView, mark: string | undefined): TemplateResult {
  const { side, node, label, process } = step;
  if (step.dies)
    return html`<td class="step callout ${side} dies"><strong>${toneIcon('bad')} ${capitalize(label)}</strong> ${placeLink(page, step)}</td>`;
  const where = [...(process ? [`in ${process}`] : []), ...(page.failure?.nodes === 2 && node !== side ? [`on node ${node}`] : [])];
  return html`<td class="step callout ${side} ${mark ? 'reported' : ''}">
    <samp>${label}</samp> ${where.length > 0 ? html`<span>${where.join(' ')}</span>` : nothing} ${placeLink(page, step)}
    ${mark ? html`<strong>${toneIcon('bad')} ${mark}</strong>` : nothing}
  </td>`;
}

function placeLink(page: Page, { path, line }: Partial<Place>): TemplateResult | typeof nothing {
  return path === undefined || line === undefined ? nothing : linkButton(page, `${path}:${line}`, { type: 'open-place', path, line });
}
