/**
 * Renders a race: a failure's interleaved steps and resulting differences, or the coverage of a run without one. Strings are rendered as
 * text, never as HTML.
 */
import { html, nothing, type TemplateResult } from 'lit';
import { callName, idleRetryLabel } from '../../../core/lab/race-calls';
import type { Place } from '../../../core/picture/types';
import { capitalize } from '../../../core/text/words';
import { eyebrow, linkButton, listing, listSection, outdatedNotice, section, title, toneIcon, verifyButton } from '../parts';
import { bullets, prose } from '../prose';
import { startResultPage } from '../result-page';
import { type Failure, isShownRace, type NonFailingOutcome, type RaceRequest, type ShownRace, type Step } from './messages';

interface Page extends ShownRace {
  readonly isRunning: boolean;
  readonly assistantButton: TemplateResult | undefined;
  ask(request: RaceRequest): void;
}

export function startRacePage(root: HTMLElement): void {
  startResultPage(root, {
    type: 'race',
    isShown: isShownRace,
    view: (shown, ask, isRunning, assistantButton) => pageView({ ...shown, ask, isRunning, assistantButton }),
    arrivesUnasked: true,
  });
}

function pageView(page: Page): TemplateResult | typeof nothing {
  if (page.failure) return failureView(page, page.failure);
  return page.outcome ? outcomeView(page, page.outcome) : nothing;
}

const verdicts: Readonly<Record<NonFailingOutcome['status'], string>> = {
  passed: 'Passed: nothing that was tried shows a failure.',
  survived: 'Survived, but your own code went unchecked.',
  info: 'Not a pass: the race reproduced a failure of severity info.',
  skipped: 'Not a pass: the race was skipped.',
  inconclusive: 'Inconclusive: the race could not tell.',
  'not-run': 'Not run.',
};

function outcomeView(page: Page, { status, verdict = verdicts[status], reason, tried, coverage }: NonFailingOutcome): TemplateResult {
  const { scenario, outdated, ask } = page;
  const tone = status === 'passed' && !outdated ? 'good' : 'caution';
  const [cause = '', ...output] = reason?.split('\n') ?? [];
  return html`<main class="page race">
    <header>
      ${eyebrow('Prove', html`${page.isTwoNodes ? 'Drill' : 'Race'}${scenarioLocationLink(page)}`)}
      ${title(scenario.name, tone)}
      <div class="callout ${tone}" role="status"><p><strong>${verdict}</strong></p>${[capitalize(cause), ...tried].map((line) => (line ? html`<p>${prose(line)}</p>` : nothing))}</div>
      ${output.length > 0 ? listing('the output', output.join('\n').replace(/^\n+/, '')) : nothing}
      <div class="actions"><vscode-button @click=${() => ask({ type: 'run-race' })}>Run again</vscode-button></div>
      ${outdatedNotice(outdated)}
    </header>
    ${listSection('Notes', scenario.notes, bullets)}
    ${listSection(
      'What the run did and did not cover',
      coverage.filter((line) => !scenario.notes.includes(line)),
      bullets,
    )}
  </main>`;
}

function scenarioLocationLink(page: Page): TemplateResult | typeof nothing {
  return page.scenario.path === undefined ? nothing : html` · ${placeLink(page, page.scenario)}`;
}

function failureView(page: Page, failure: Failure): TemplateResult {
  const { scenario, isSaved, outdated, ask } = page;
  const isInformation = failure.severity === 'info';
  const canSave = !isSaved && failure.raceFile !== undefined;
  const { store } = failure;
  const canFix = !isInformation && store?.hasEdit !== false && !page.fix?.applied;
  const hasFile = isSaved || scenario.path?.endsWith('.race.exs');
  const canVerify = !isInformation && !page.isTwoNodes && (hasFile || canSave);
  return html`<main class="page race">
    <header>
      ${eyebrow('Prove', html`${store ? 'Test' : failure.isRetry ? 'Crash and retry' : 'Race'} · ${scenario.name} · on ${failure.nodes === 2 ? 'two nodes' : 'one node'}${scenarioLocationLink(page)}`)}
      ${title(prose(failure.message), isInformation ? 'neutral' : 'bad')}
      <p>${isInformation ? 'Information, not a failure · ' : ''}${placeLink(page, failure)}${failure.write ? html`, ${failure.isRetry ? 'through' : 'then'} the write at ${placeLink(page, failure.write)}` : nothing} · ${linkButton(page, `Explain ${failure.rule}`, { type: 'explain-race' })}</p>
      ${store?.declared ? html`<p>The store is ${store.name}, declared at ${placeLink(page, store.declared)}</p>` : nothing}
      ${placesLine(page, 'Confirms', failure.confirms ?? [], ({ rule }) => html`<code>${rule}</code> at `)}
      ${placesLine(page, 'The same cause fails at', failure.sameCause ?? [], () => nothing)}
      <div class="actions">
        ${canFix ? html`<vscode-button ?secondary=${page.fix !== undefined} @click=${() => ask({ type: 'find-fix' })}>Find a fix</vscode-button>` : nothing}
        ${canVerify ? verifyButton(ask, page.isRunning) : nothing}
        ${page.assistantButton}
        ${canSave ? html`<vscode-button secondary @click=${() => ask({ type: 'save-race' })}>Save as a race file</vscode-button>` : nothing}
        ${store?.design ? html`<vscode-button secondary @click=${() => ask({ type: 'design-store' })}>Design this…</vscode-button>` : nothing}
        <vscode-button ?secondary=${canFix} @click=${() => ask({ type: 'run-race' })}>Run again</vscode-button>
      </div>
      ${page.isTwoNodes && !isInformation ? html`<p class="note">To check your fix, choose “Run again”: it runs the tests on two nodes.</p>` : nothing}
      ${isSaved || canSave || isInformation ? nothing : html`<p class="note">It cannot be saved as a race file: ${failure.whyNoRaceFile ?? 'the arguments cannot be written as Elixir source'}.</p>`}
      ${outdatedNotice(outdated)}
    </header>
    ${fixView(page, failure)}
    ${listSection(store ? 'Evidence' : 'Differences', failure.differences, (lines) => html`<ul class="plain evidence">${lines.map((text) => html`<li class="callout caution">${store ? prose(text) : html`<samp>${text}</samp>`}</li>`)}</ul>`)}
    ${section('Steps', stepsView(page, failure))}
    ${listSection('Notes', scenario.notes, bullets)}
  </main>`;
}

function placesLine<Item extends Place>(page: Page, lead: string, places: readonly Item[], before: (item: Item) => unknown) {
  if (places.length === 0) return nothing;
  return html`<p>${lead} ${places.map((place, index) => html`${index > 0 ? ', ' : ''}${before(place)}${placeLink(page, place)}`)}</p>`;
}

/** Renders the proven fix, or else advice. */
function fixView(page: Page, failure: Failure): TemplateResult | typeof nothing {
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

function stepsView(page: Page, failure: Failure): TemplateResult {
  const { steps, calls, nodes, isRetry, store } = failure;
  const sides = ['a', 'b'] as const;
  const marks = stepLabelsOf(failure);
  const headOf = (side: Step['side']) =>
    store
      ? `Node ${side}`
      : html`${capitalize(callName(side, isRetry))}${nodes === 2 ? ` on node ${side}` : ''}<samp>${calls[side]}</samp>`;
  return html`<table class="race-steps">
    <caption class="quiet-caption">The steps of ${store ? 'the test' : isRetry ? 'the call and of its retry' : 'both calls'}, in the order in which they ran</caption>
    <thead><tr>
      <th scope="col">Step</th>
      ${sides.map((side) => html`<th scope="col" class=${side}>${headOf(side)}</th>`)}
    </tr></thead>
    <tbody>${steps.map(
      (step, index) => html`<tr>
        <th scope="row">${index + 1}</th>
        ${step.isRestart ? html`<td colspan="2" class="step callout dies"><strong>${capitalize(step.label)}</strong></td>` : sides.map((side) => (side === step.side ? stepView(page, step, marks.get(index)) : html`<td></td>`))}
      </tr>`,
    )}${isRetry && !steps.some(({ side }) => side === 'b') ? html`<tr><th scope="row">${steps.length + 1}</th><td></td><td class="step callout b">${capitalize(idleRetryLabel)}</td></tr>` : nothing}</tbody>
  </table>`;
}

/** Returns labels such as "Goes stale" and "The write", by step index. The stale read belongs to the call that writes last. */
function stepLabelsOf({ steps, write, isRetry, store, ...place }: Failure): ReadonlyMap<number, string> {
  if (store) return new Map(steps.flatMap(({ role }, index) => (role ? [[index, `The ${role}`]] : [])));
  const lastAt = ({ path, line }: Place, fits: (step: Step, index: number) => boolean = () => true) =>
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

function stepView(page: Page, step: Step, mark: string | undefined): TemplateResult {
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
