/** A decision as a document, for a file, the knowledge base or a decision record. */
import { escapeMarkdown, joinLines, proseMarkdown } from '../../core/text/markdown';
import { isUndecided } from '../decide/decide';
import type { Situation } from '../decide/types';
import { embeddedDataComment, type Section, slug } from '../shared/learnings';
import { nothingFitsMarkdown } from './answer';
import { assumptionsOf } from './choice';
import {
  coreSections,
  decisionLines,
  operationsSections,
  prosAndCons,
  recommendation,
  requirements,
  section,
  shortlistNames,
} from './evaluation';
import { type Report, titleOf } from './report';

/** The whole document. Its headings begin at `level`. */
export function documentMarkdown(report: Report, level = 2): string {
  if (report.verbatim !== undefined) return `${report.verbatim}\n`;
  const context = contextSections(report, level);
  const nothingFits = nothingFitsMarkdown(report.decision);
  if (nothingFits !== undefined) return joinLines([nothingFits, ...context]);
  return joinLines([
    ...decisionLines(report),
    ...context,
    ...section(level, 'Options considered', prosAndCons(report.evaluation, level + 1)),
    ...section(level, 'Recommendation', recommendation(report)),
    ...coreSections(report, level),
    ...operationsSections(report, level),
  ]);
}

function contextSections(report: Report, level: number): readonly string[] {
  return [
    ...section(level, 'Current state', [proseMarkdown(report.evaluation.currentState), '']),
    ...section(level, 'Requirements', requirements(report)),
  ];
}

/** The document for the knowledge base: one page, with the rest of the evaluation folded below it. */
function knowledgeBaseMarkdown(report: Report, level: number): string {
  if (report.verbatim !== undefined) return `${report.verbatim}\n`;
  const { date, replaces } = report;
  const nothingFits = nothingFitsMarkdown(report.decision);
  const head = [
    ...(nothingFits === undefined ? decisionLines(report) : [nothingFits]),
    ...(date === undefined ? [] : [`**Date**: ${date}`, '']),
    ...(replaces === undefined ? [] : [`**Replaces**: ${replaces}`, '']),
    ...contextSections(report, level),
  ];
  if (nothingFits !== undefined) return joinLines(head);
  return joinLines([
    ...head,
    ...section(level, 'Recommendation', recommendation(report)),
    ...coreSections(report, level),
    '<details>',
    '<summary>Full evaluation: options, failure modes, testing, monitoring, rollback and configuration</summary>',
    '',
    ...section(level, 'Options considered', prosAndCons(report.evaluation, level + 1)),
    ...operationsSections(report, level),
    '</details>',
    '',
  ]);
}

/**
 * Embeds the decision's data as HTML comments. The selected option and the assumptions go in a second comment, because earlier releases
 * reject unknown keys among the answers.
 */
function dataComments({ decision, selected, verbatim }: Report): string {
  const answers = embeddedDataComment('answers', { ...decision.situation, option: decision.chosen?.option });
  if (verbatim !== undefined || isUndecided(decision)) return answers;
  return `${answers}\n${embeddedDataComment('decision', { option: selected.option, assumed: assumptionsOf(decision.situation) })}`;
}

/** The section for the knowledge base. It carries its answers, option and assumptions, so that it reopens as the same decision. */
export function decisionSection(first: Report, ...others: readonly Report[]): Section {
  const { situation } = first.decision;
  const part = (report: Report) => `${dataComments(report)}\n\n${partMarkdown(report, 3, knowledgeBaseMarkdown)}`;
  return {
    id: sectionIdOf(situation),
    heading: `## Distributed design: ${escapeMarkdown(situation.design ?? titleOf(situation))}`,
    body: [first, ...others].map(part).join('\n'),
  };
}

/** Returns the id of a decision's section in the knowledge base. All parts of a format 1 design get the same id. */
export function sectionIdOf(situation: Situation): string {
  return `decision/${slug(situation.design ?? titleOf(situation))}`;
}

/** The document of a decision, under its own heading if it is a part of a design. */
export function partMarkdown(report: Report, level: number, write: typeof knowledgeBaseMarkdown = documentMarkdown): string {
  const { situation } = report.decision;
  if (situation.design === undefined) return write(report, level);
  return `${'#'.repeat(level)} ${escapeMarkdown(titleOf(situation))}\n\n${write(report, level + 1)}`;
}

/** Renders an architecture decision record in MADR format. The caller prefixes `fileName` with the record's number. */
export function decisionRecord(report: Report): { readonly fileName: string; readonly text: string } {
  const { decision, selected, evaluation } = report;
  const title = titleOf(decision.situation);
  const fileName = `${slug(title)}.md`;
  if (report.verbatim !== undefined) return { fileName, text: `# ${escapeMarkdown(title)}\n\n${report.verbatim}\n` };
  const nothingFits = nothingFitsMarkdown(decision);
  return {
    fileName,
    text: joinLines([
      '---',
      'status: "proposed"',
      ...(report.date === undefined ? [] : [`date: ${report.date}`]),
      '---',
      '',
      `# ${escapeMarkdown(title)}: ${nothingFits ? 'nothing fits' : proseMarkdown(selected.name)}`,
      '',
      ...section(2, 'Context and Problem Statement', [
        'How should this replicate, and what happens to it when the network splits?',
        '',
        `**Current state**: ${proseMarkdown(evaluation.currentState)}`,
        '',
      ]),
      ...section(2, 'Decision Drivers', requirements(report)),
      ...section(2, 'Considered Options', shortlistNames(evaluation)),
      ...section(2, 'Decision Outcome', nothingFits ? [nothingFits] : [...decisionLines(report), ...recommendation(report)]),
      ...section(2, 'Pros and Cons of the Options', prosAndCons(evaluation, 3)),
      ...section(2, 'More Information', nothingFits ? [] : [...coreSections(report, 3), ...operationsSections(report, 3)]),
    ]),
  };
}
