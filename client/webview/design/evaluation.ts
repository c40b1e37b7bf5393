/** Renders the full evaluation as the tabs that follow the Decision tab. */
import { html, nothing, type TemplateResult } from 'lit';
import { sidesOf } from '../../../design/evaluate/guarantee';
import type { ConsistencyModel, Listing, Quorum } from '../../../design/evaluate/types';
import { listing, listSection, section } from '../parts';
import { bullets, numberedSteps, prose, table } from '../prose';
import { algorithmCards, optionCards } from './comparison';
import type { DecidedPage } from './model';
import { definitionList } from './parts';
import type { Tab } from './tabs';

export function evaluationTabs(page: DecidedPage): readonly Tab[] {
  const tab = (title: string, view: (page: DecidedPage) => TemplateResult): Tab => ({
    id: title.toLowerCase(),
    title,
    content: () => view(page),
  });
  return [
    tab('Requirements', requirementsView),
    tab('Options', optionCards),
    ...(page.evaluation.algorithms.length > 0 ? [tab('Algorithms', algorithmCards)] : []),
    tab('Consistency', consistencyView),
    tab('Failures', failuresView),
    tab('Plan', planView),
    tab('Operations', operationsView),
  ];
}

function requirementsView({ evaluation, decision }: DecidedPage): TemplateResult {
  const assumptions = decision.assumed.map(({ text, otherwise }) => `${text} ${otherwise}`);
  return html`
    ${section('Current state', html`<p>${prose(evaluation.currentState)}</p>`)}
    ${listSection('Requirements', evaluation.requirements, definitionList)}
    ${listSection('Rationale', evaluation.rationale, bullets)}
    ${listSection('Assumptions that could change the decision', assumptions, bullets)}
  `;
}

function consistencyView({ evaluation }: DecidedPage): TemplateResult {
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
  return html`
    ${listSection('Reads and writes', evaluation.design, definitionList)}
    ${listSection('Consistency models, the strongest first', evaluation.consistency, (models) => html`<div class="cards">${models.map(card)}</div>`)}
  `;
}

function failuresView({ evaluation, selected }: DecidedPage): TemplateResult {
  const failures = evaluation.failures.map(({ when, result }) => [prose(when), prose(result)]);
  return html`
    ${section('Each side of a partition', definitionList(sidesOf(selected).map(([label, text]) => ({ label, text }))))}
    ${section('Quorum', quorumView(evaluation.quorum))}
    ${listSection('Failure modes', failures, (rows) => html`<div class="failures">${table('Failure modes', ['When', 'Result'], rows)}</div>`)}
    ${listSection('Partition handling', evaluation.partitionHandling, definitionList)}
  `;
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

function planView({ evaluation: { plan } }: DecidedPage): TemplateResult {
  const monitoring = plan.monitoring.map(({ signal, alert }) => [prose(signal), prose(alert)]);
  return html`
    ${listSection('Implementation', plan.implementation, numberedSteps)}
    ${listSection('Testing', plan.testing, bullets)}
    ${listSection('Monitoring', monitoring, (rows) => table('Monitoring', ['Signal', 'Alert'], rows))}
    ${listSection('Rollback', plan.rollback, numberedSteps)}
  `;
}

function operationsView({ evaluation }: DecidedPage): TemplateResult {
  const { cluster, configuration, operations, gotchas, debugging, references } = evaluation;
  const listings = (all: readonly Listing[]) =>
    all.map(({ path, text }) => html`<p class="file-head"><code>${path}</code></p>${listing(path, text)}`);
  return html`
    ${listSection('Cluster', cluster, definitionList)}
    ${listSection('Configuration', configuration, listings)}
    ${listSection('Common operations', operations ? [operations] : [], listings)}
    ${listSection('Gotchas', gotchas, bullets)}
    ${listSection('Debugging', debugging, definitionList)}
    ${listSection('References', references, (urls) => html`<ul>${urls.map((url) => html`<li><a href=${url}>${url}</a></li>`)}</ul>`)}
  `;
}
