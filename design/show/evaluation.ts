/** The parts of a full evaluation as Markdown. Each kind of document puts them in its own order. */
import { bullets, fenced, languageOf, links, numbered, proseMarkdown, table } from '../../core/text/markdown';
import { capital } from '../../core/text/words';
import { capLabel } from '../evaluate/guarantee';
import type { ComparedOption, Evaluation, Listing } from '../evaluate/types';
import type { Labelled } from '../shared/labelled';
import { answerMarkdown } from './answer';
import type { Report } from './report';

type Lines = readonly string[];

/** A heading with its lines; nothing where there are none. */
export function section(level: number, title: string, lines: Lines): Lines {
  return lines.length === 0 ? [] : [`${'#'.repeat(level)} ${title}`, '', ...lines];
}

export function sentences(items: Lines): Lines {
  return bullets(items.map(proseMarkdown));
}

export function facts(items: readonly Labelled[]): Lines {
  return bullets(items.map(({ label, text }) => `**${label}**: ${proseMarkdown(text)}`));
}

function proseTable(head: Lines, rows: readonly Lines[]): Lines {
  return table(
    head,
    rows.map((row) => row.map(proseMarkdown)),
  );
}

export function fitOf({ score, ruledOut }: ComparedOption): string {
  return ruledOut ? '0/10, ruled out' : `${score}/10`;
}

/** All options side by side. */
export function comparison({ options }: Evaluation): Lines {
  return proseTable(
    ['Option', 'CAP', 'Fit', 'Why'],
    options.map((one) => [one.name, capLabel(one.guarantee), fitOf(one), one.why]),
  );
}

/** Pros, cons and fit of the three best options, the selected one, and Raft and the CRDT. JSON and the page have those of all. */
export function prosAndCons({ options, option, algorithms }: Evaluation, level: number): Lines {
  const named = [option, ...algorithms.slice(0, 2).map((algorithm) => algorithm.option)];
  return options
    .filter((one, index) => (index < 3 && !one.ruledOut) || named.includes(one.option))
    .flatMap((one) =>
      section(level, `${proseMarkdown(one.name)} (${capLabel(one.guarantee)})`, [
        ...sentences([...one.pros.map((pro) => `Pro: ${pro}`), ...one.cons.map((con) => `Con: ${con}`)]),
        `**Fit score**: ${fitOf(one)}. ${proseMarkdown(one.why)}`,
        '',
      ]),
    );
}

export function recommendation({ decision, selected, evaluation }: Report): Lines {
  const lead = decision.chosen ? 'Chosen, against the recommendation' : 'Recommended';
  return [`${lead}: **${proseMarkdown(selected.name)}**.`, '', ...numbered(evaluation.rationale.map(proseMarkdown))];
}

/** Why the other algorithms and consistency levels are not taken. */
export function analysis({ algorithms, consistency }: Evaluation, level: number): Lines {
  return [
    ...section(
      level,
      'Consensus algorithms and CRDTs',
      facts(algorithms.map(({ name, summary, verdict }) => ({ label: name, text: `${summary} ${verdict}` }))),
    ),
    ...section(
      level,
      'Consistency models',
      proseTable(
        ['Level', 'Guarantee', 'Implementation', 'Cost', 'Use when'],
        consistency.map((one) => [
          `${capital(one.level)}${one.given ? ' (this design)' : ''}`,
          one.meaning,
          one.implementation,
          one.cost,
          one.useWhen,
        ]),
      ),
    ),
  ];
}

/** How the design works, what it survives, and how to build and run it. */
export function operation(report: Report, level: number): Lines {
  const { code, evaluation } = report;
  const firstScreen = answerMarkdown(report);
  const drills = code.files.filter(({ path }) => path.endsWith('.drill.exs'));
  const { design, quorum, failures, partitionHandling, cluster, plan, configuration, operations, gotchas, debugging } = evaluation;
  return [
    ...section(level, 'Quorum and failure modes', [
      ...facts([{ label: 'Quorum', text: quorum.text }, ...design]),
      ...proseTable(
        ['Failure', 'Result'],
        failures.map(({ when, result }) => [when, result]),
      ),
    ]),
    ...section(level, 'Network partition handling', facts(partitionHandling)),
    ...section(level, 'Cluster configuration', facts(cluster)),
    ...section(level, 'Plan', [
      ...section(level + 1, 'Implementation', numbered(plan.implementation.map(proseMarkdown))),
      ...section(level + 1, 'Testing', [...sentences(plan.testing), ...drills.flatMap(listing)]),
      ...section(
        level + 1,
        'Monitoring and alerts',
        proseTable(
          ['Signal', 'Alert'],
          plan.monitoring.map(({ signal, alert }) => [signal, alert]),
        ),
      ),
      ...section(level + 1, 'Rollback', numbered(plan.rollback.map(proseMarkdown))),
    ]),
    ...section(level, 'Configuration', [...configuration.flatMap(listing), ...sentences(code.notes)]),
    ...section(level, 'Common operations', operations ? listing(operations) : []),
    ...section(level, 'Common gotchas', sentences(gotchas.filter((gotcha) => !firstScreen.includes(proseMarkdown(gotcha))))),
    ...section(level, 'Debugging', facts(debugging)),
    ...section(level, 'References', links(evaluation.references)),
  ];
}

function listing({ path, text }: Listing): Lines {
  return [`\`${path}\`:`, '', ...fenced(languageOf(path), text)];
}
