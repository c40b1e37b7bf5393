/** Renders the full evaluation as the tabs that follow the Decision tab. */
import { html, nothing, type TemplateResult } from 'lit';
import { sidesOf } from '../../../design/evaluate/guarantee';
import type { ConsistencyModel, Listing, Quorum } from '../../../design/evaluate/types';
import { section } from '../parts';
import { bullets, numberedSteps, prose, table } from '../prose';
import { codeView } from './code';
import { algorithmCards, optionCards } from './comparison';
import { colouredListing } from './listing';
import type { DecidedPage } from './model';
import { definitionList, fold, listFold } from './parts';
import type { Tab } from './tabs';

export function evaluationTabs(page: DecidedPage): readonly Tab[] {
  return [
    { id: 'options', title: 'Options', content: () => optionsTab(page) },
    { id: 'code', title: 'Code', content: () => codeTab(page) },
    { id: 'plan', title: 'Plan', content: () => planTab(page) },
  ];
}

function optionsTab(page: DecidedPage): TemplateResult {
  const { currentState, requirements, rationale, algorithms, consistency } = page.evaluation;
  const assumptions = page.decision.assumed.map(({ text, otherwise }) => `${text} ${otherwise}`);
  return html`
    ${section('Scores, pros and cons', optionCards(page))}
    ${section('Behind the scores', [
      fold('Current state and requirements', definitionList([{ label: 'Current state', text: currentState }, ...requirements])),
      listFold('Rationale', rationale, bullets),
      listFold('Assumptions that could change the decision', assumptions, bullets),
      listFold('Algorithms: Raft, CRDTs, Paxos, Multi-Raft', algorithms, () => algorithmCards(page)),
      listFold('Consistency models, the strongest first', consistency, consistencyCards),
    ])}
  `;
}

function codeTab(page: DecidedPage): TemplateResult {
  if (page.isPlanning) return html`<p class="note" role="status">Fitting the code to your project…</p>`;
  const { configuration, operations } = page.evaluation;
  const listings = (all: readonly Listing[]) =>
    all.map(({ path, text }) => html`<p class="file-head"><code>${path}</code></p>${colouredListing(path, text)}`);
  return html`
    ${codeView(page)}
    ${section('Steps', numberedSteps(page.selected.steps))}
    <div>${listFold('Configuration', configuration, listings)} ${listFold('Common operations', operations ? [operations] : [], listings)}</div>
  `;
}

function planTab({ evaluation, selected }: DecidedPage): TemplateResult {
  const { plan, design, quorum, partitionHandling, cluster, gotchas, debugging, references } = evaluation;
  const failures = evaluation.failures.map(({ when, result }) => [prose(when), prose(result)]);
  const monitoring = plan.monitoring.map(({ signal, alert }) => [prose(signal), prose(alert)]);
  const sides = sidesOf(selected).map(([label, text]) => ({ label, text }));
  return html`
    ${section('How it behaves', [
      listFold('Reads and writes', design, definitionList),
      fold('Quorum', quorumView(quorum)),
      fold('Partition handling', definitionList([...sides, ...partitionHandling])),
      listFold('Failure modes', failures, (rows) => html`<div class="failures">${table('Failure modes', ['When', 'Result'], rows)}</div>`),
    ])}
    ${section('Build it', [
      listFold('Implementation', plan.implementation, numberedSteps),
      listFold('Cluster configuration', cluster, definitionList),
      listFold('Testing', plan.testing, bullets),
      listFold('Gotchas', gotchas, bullets),
    ])}
    ${section('Run it', [
      listFold('Monitoring', monitoring, (rows) => table('Monitoring', ['Signal', 'Alert'], rows)),
      listFold('Debugging', debugging, definitionList),
      listFold('Rollback', plan.rollback, numberedSteps),
      listFold('References', references, (urls) => html`<ul>${urls.map((url) => html`<li><a href=${url}>${url}</a></li>`)}</ul>`),
    ])}
  `;
}

function consistencyCards(models: readonly ConsistencyModel[]): TemplateResult {
  const card = ({
    level,
    meaning,
    implementation,
    cost,
    useWhen,
    given,
  }: ConsistencyModel) => html`<section class="card ${given ? 'current' : ''}">
    <h3><span class="level">${level}</span> ${given ? html`<span class="badge good">✓ This design</span>` : nothing}</h3>
    <p>${prose(meaning)}</p>
    ${definitionList([
      { label: 'Built with', text: implementation },
      { label: 'Cost', text: cost },
      { label: 'Use when', text: useWhen },
    ])}
  </section>`;
  return html`<div class="cards">${models.map(card)}</div>`;
}

function quorumView({ text, voters, majority, tolerated }: Quorum): TemplateResult {
  const figures = [
    ['Voters', voters],
    ['Majority', majority],
    ['Failures tolerated', tolerated],
  ] as const;
  return html`
    ${voters === undefined ? nothing : html`<dl class="numbers">${figures.map(([label, value]) => html`<div class="card"><dt>${label}</dt><dd>${value}</dd></div>`)}</dl>`}
    <p>${prose(text)}</p>
  `;
}
