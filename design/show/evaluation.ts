/**
 * Renders the sections of a saved decision as Markdown. They are abridged; the design page and the JSON output have the whole evaluation.
 */
import { bullets, codeSpan, fencedCodeLines, languageOf, links, numberedList, proseMarkdown } from '../../core/text/markdown';
import { nextSteps, stepsOfKind } from '../code/steps';
import { capChoiceText } from '../decide/cap-choice';
import { isGoodFit, maxQuestionsAsked, rivalIn } from '../decide/decide';
import { evaluationSummaryOf } from '../evaluate/brief';
import { consistencyFitText } from '../evaluate/consistency';
import { subjectOf } from '../evaluate/evaluate';
import { capLabel, sidesOf } from '../evaluate/guarantee';
import { loadQuestions } from '../evaluate/requirements';
import type { ComparedOption, Evaluation, Listing } from '../evaluate/types';
import type { LabelledText } from '../shared/labelled';
import { unmigratedAnswersExplanation, unmigratedAnswersTitle } from './answer';
import { checklistLines, checklistOf, checklistTitle } from './deployment';
import type { Report } from './report';

type Lines = readonly string[];

/** A heading with its lines; nothing where there are none. */
export function section(level: number, title: string, lines: Lines): Lines {
  return lines.length === 0 ? [] : [`${'#'.repeat(level)} ${title}`, '', ...lines];
}

function proseBullets(items: Lines): Lines {
  return bullets(items.map(proseMarkdown));
}

function labelledBullets(items: readonly LabelledText[]): Lines {
  return bullets(items.map(({ label, text }) => `**${proseMarkdown(label)}**: ${proseMarkdown(text)}`));
}

function withoutLabels(labels: Lines, items: readonly LabelledText[]): readonly LabelledText[] {
  return items.filter(({ label }) => !labels.includes(label));
}

export function scoreLabel({ score, ruledOut }: ComparedOption): string {
  return ruledOut ? '0/10, ruled out' : `${score}/10`;
}

export function decisionLines({ decision: { chosen, recommended, nothingFits, capShortfall }, selected }: Report): Lines {
  const instead = chosen && recommended && !nothingFits ? [`**Recommended instead**: ${proseMarkdown(recommended.name)}.`, ''] : [];
  return [
    `**Decision**: ${proseMarkdown(selected.sentence)}`,
    '',
    ...(capShortfall ? [proseMarkdown(capShortfall.text), ''] : []),
    ...instead,
  ];
}

const scaleQuestions: Lines = ['nodes', ...loadQuestions];

/** Renders the requirements, with only those assumptions that could change the decision. */
export function requirements({ decision: { assumed, situation, capChoice }, evaluation, inferences }: Report): Lines {
  const { kept = [] } = situation;
  return [
    ...labelledBullets([
      ...withoutLabels(['Use case', 'Assumed'], evaluation.requirements),
      ...inferences.map((text) => ({ label: 'Inferred', text })),
      ...(capChoice ? [{ label: 'CAP choice', text: capChoiceText(capChoice) }] : []),
      ...assumed
        .slice(0, maxQuestionsAsked)
        .map(({ question, text, otherwise }) =>
          scaleQuestions.includes(question)
            ? { label: 'At another scale', text: otherwise }
            : { label: 'Assumed', text: `${text} ${otherwise}` },
        ),
    ]),
    ...(kept.length === 0 ? [] : [`**${unmigratedAnswersTitle}**: ${unmigratedAnswersExplanation}`, '', ...bullets(kept.map(codeSpan))]),
  ];
}

/** The best two options if they fit, the selected one, and Raft and the CRDT. */
function shortlist({ options, option, algorithms }: Evaluation): readonly ComparedOption[] {
  const named = [option, ...algorithms.slice(0, 2).map((algorithm) => algorithm.option)];
  return options.filter((one, index) => (index < 2 && isGoodFit(one)) || named.includes(one.option));
}

export function shortlistNames(evaluation: Evaluation): Lines {
  return proseBullets(shortlist(evaluation).map(({ name }) => name));
}

export function prosAndCons(evaluation: Evaluation, level: number): Lines {
  const listed = shortlist(evaluation);
  const others = evaluation.options.filter((one) => !listed.includes(one)).slice(0, 2);
  const isRaft = evaluation.algorithms[0]?.option === evaluation.option;
  const unlisted = evaluation.algorithms.filter((one, index) =>
    index < 2 ? one.option === undefined : one.fits || (isRaft && one.name === 'Paxos'),
  );
  return [
    ...listed.flatMap((one) =>
      section(
        level,
        `${proseMarkdown(one.name)} (${capLabel(one.guarantee)})`,
        proseBullets([
          `Fit score: ${one.ruledOut && one.option === evaluation.option ? '0/10, with an unmet requirement' : scoreLabel(one)}. ${one.why}`,
          `Pro: ${firstNonRedundant(one.why, one.pros)}`,
          `Con: ${firstNonRedundant(one.why, one.cons)}`,
        ]),
      ),
    ),
    ...section(
      level,
      'Others',
      labelledBullets([
        ...others.map((one) => ({ label: one.name, text: `${scoreLabel(one)}. ${one.why}` })),
        ...unlisted.map(({ name, verdict }) => ({ label: name, text: verdict })),
      ]),
    ),
  ];
}

/** Returns the first text that shares fewer than three word stems with `said`, or else simply the first text. */
function firstNonRedundant(said: string, texts: Lines): string | undefined {
  const stems = (text: string) => new Set(text.toLowerCase().match(/\b(?!the|and|for|with|that|node)[a-z]{3,5}/g));
  const known = stems(said);
  return texts.find((text) => [...stems(text)].filter((stem) => known.has(stem)).length < 3) ?? texts[0];
}

export function recommendation({ decision, selected, code }: Report): Lines {
  const lead = decision.nothingFits
    ? 'Chosen, although no option fits well'
    : decision.chosen
      ? 'Chosen, against the recommendation'
      : 'Recommended';
  const rival = decision.chosen ? undefined : rivalIn(decision);
  const margin = rival ? `, at ${selected.score} against ${rival.score} for ${proseMarkdown(rival.name)}` : '';
  // CAP does not decide between two options on the same side.
  const { cap } = selected.guarantee;
  const isAlike = rival?.guarantee.cap === cap && cap !== 'neither';
  const edge = isAlike ? ` ${proseMarkdown(`“${rival.name}” is ${cap} too, but ranks lower. ${rival.why}`)}` : '';
  return [
    `${lead}: **${proseMarkdown(selected.name)}**${margin}. ${consistencyFitText(subjectOf(decision, code).use, selected.guarantee)}${edge}`,
    '',
  ];
}

/** Renders the sections on partition handling and implementation. */
export function coreSections({ selected, evaluation: { partitionHandling, plan } }: Report, level: number): Lines {
  return [
    ...section(
      level,
      'Network partition handling',
      labelledBullets([...partitionHandlingItems(selected), ...withoutLabels(['Strategy', 'Clocks'], partitionHandling)]),
    ),
    ...section(level, 'Implementation', numberedList(plan.implementation.map(proseMarkdown))),
  ];
}

/** Renders the sections on how the design works, which failures it survives, and how to operate it. */
export function operationsSections({ decision, code, evaluation }: Report, level: number): Lines {
  const subject = subjectOf(decision, code);
  const brief = evaluationSummaryOf(subject, code);
  const { design, quorum, cluster, plan, configuration, operations } = evaluation;
  const steps = nextSteps(code).filter((step) => !stepsOfKind(code, 'drill').includes(step));
  const failures = subject.assessment.failures.slice(0, 3).map(({ when, result }) => ({ label: when, text: result }));
  const signals = plan.monitoring.slice(0, 2).map(({ signal, alert }) => `${proseMarkdown(signal)}. **Alert**: ${proseMarkdown(alert)}`);
  return [
    ...section(level, 'Consistency', labelledBullets(brief.consistency)),
    ...section(level, 'Quorum and failure modes', labelledBullets([{ label: 'Quorum', text: quorum.text }, ...design, ...failures])),
    ...section(level, 'Cluster configuration', labelledBullets(cluster.filter(({ repeatsRequirement }) => !repeatsRequirement))),
    ...section(level, 'Testing', proseBullets(brief.testing)),
    ...section(level, 'Monitoring', bullets(signals)),
    ...section(level, 'Rollback', numberedList(plan.rollback.map(proseMarkdown))),
    ...section(level, 'Configuration', mergeListingsByFile(configuration).flatMap(listing)),
    ...section(level, 'Remaining steps', numberedList(steps.map(proseMarkdown))),
    ...section(level, checklistTitle, checklistLines(checklistOf(code))),
    ...section(level, 'Common operations', [
      ...(operations ? listing(operations) : []),
      ...[code.none ?? code.tested?.text].flatMap((text) => (text === undefined ? [] : [proseMarkdown(text), ''])),
    ]),
    ...section(level, 'Gotchas', proseBullets(brief.gotchas)),
    ...section(level, 'Debugging', proseBullets(brief.debugging)),
    ...section(level, 'References', links(evaluation.references)),
  ];
}

/** Describes each side of a partition or, if both behave alike, the partition's cost. */
function partitionHandlingItems(selected: Report['selected']): readonly LabelledText[] {
  const { guarantee } = selected;
  const sides = sidesOf(selected).map(([label, text]) => ({ label, text }));
  const isAlike = selected.partition.majority === selected.partition.minority;
  return [
    { label: 'Strategy', text: `${capLabel({ ...guarantee, consistency: 'none' })}.` },
    ...(isAlike ? [{ label: 'Cost', text: guarantee.partitionCost }] : sides),
  ];
}

/** Merges the listings per file. Omits comments and drill-only settings, which remain in the generated files. */
function mergeListingsByFile(all: readonly Listing[]): readonly Listing[] {
  return [...new Set(all.map(({ path }) => path))].flatMap((path) => {
    const texts = all.filter((one) => one.path === path && !one.text.includes('netsplit drill')).map(({ text }) => text);
    const lines = texts
      .join('\n')
      .split('\n')
      .filter((line) => !/^\s*(?:#(?!\{)|$)/.test(line));
    return lines.length === 0 ? [] : [{ path, text: lines.join('\n') }];
  });
}

function listing({ path, text }: Listing): Lines {
  return [`${codeSpan(path)}:`, '', ...fencedCodeLines(languageOf(path), text)];
}
