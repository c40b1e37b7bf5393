/** The decisions in a knowledge base: reading them back, and saving one that shares its section with others. */

import { escapeMarkdown } from '../../core/text/markdown';
import type { ProjectFacts } from '../code/types';
import { type ParsedAnswers, readAnswers } from '../decide/answers';
import { isUndecided, kindQuestion, questionsFor } from '../decide/decide';
import { restoreFormat1 } from '../decide/format1/migrate';
import { answerText } from '../decide/situation';
import type { Situation } from '../decide/types';
import { type FoundSection, readEmbeddedData, type Section, sectionsOf } from '../shared/learnings';
import { choiceIn, type SavedChoice } from './choice';
import { decisionSection, sectionIdOf } from './document';
import { reopen, withHistory } from './reopen';
import { type Report, titleOf } from './report';

export interface SavedDecision extends ParsedAnswers {
  readonly id: string;
  /** One for each of `situations`. */
  readonly choices: readonly SavedChoice[];
}

/** Returns one decision per id. Among duplicate sections it reads the last intact one, which saving updates, or else the last. */
export function savedDecisions(text: string): readonly SavedDecision[] {
  const sections = new Map<string, FoundSection>();
  for (const one of sectionsOf(text.replace(/\r\n?/g, '\n')))
    if (readEmbeddedData(one.content, 'answers').length > 0 && (one.intact || !sections.get(one.id)?.intact)) sections.set(one.id, one);
  return [...sections.values()].map(({ id, content }) => {
    const read = content
      .split(/^(?=<!-- netsplit:answers )/m)
      .flatMap((record) => readEmbeddedData(record, 'answers').map((answers) => ({ record, ...readAnswers(answers) })));
    const situations = read.flatMap((one) => one.situations);
    const choices = read.flatMap((one) =>
      one.situations.map((situation) => choiceIn(recordOf(situation, one.record, one.design !== undefined), situation)),
    );
    const design = read[0]?.design ?? (situations[0]?.design === undefined ? undefined : restoreFormat1(situations));
    return { id, situations, choices, ...(design && { design }), errors: read.flatMap(({ errors }) => errors) };
  });
}

/** The text about one part of a design, without its heading. Answers format 1 has all parts below one comment. */
function recordOf({ kind, name = '', design }: Situation, text: string, isFormat1: boolean): string {
  if (!isFormat1) return design === undefined ? text : text.replace(/^### .*/m, '');
  const starts = kind === 'cluster' ? '### Cluster configuration' : `### ${escapeMarkdown(name)}: `;
  const part = text.split(/^(?=### )/m).find((one) => one.startsWith(starts));
  const line = text.split('\n').find((one) => one.startsWith('**Decision**') && one.includes(` for ${escapeMarkdown(name)}. `));
  return part?.replace(/.*/, '') ?? line ?? '';
}

export interface SavePlan {
  readonly section: Section;
  /** The Decision lines that saving replaces or removes. Callers must show them to the user. */
  readonly replaced: readonly string[];
  /** The saved answers that it changes, each with its question and the new answer. */
  readonly changed: readonly string[];
}

/**
 * Builds the section that saves one decision into the knowledge base `text`. Other parts of the same design are re-rendered with their
 * saved choices.
 */
export function planSaveOne(report: Report, text: string, project: ProjectFacts): SavePlan {
  const { situation } = report.decision;
  const saved = savedDecisionFor(report, text);
  if (!saved?.design) return planSaveAll([report], text);
  // A new decision with the same name as a saved multi-part design becomes a part of that design.
  const own = { ...report, decision: { ...report.decision, situation: { ...situation, design: saved.design.name } } };
  const at = savedPartIndex(saved, situation);
  const reports = saved.situations.flatMap((part, index) => {
    if (index === at) return [own];
    return part.kind === undefined ? [] : [reopen(part, saved.choices[index], project)];
  });
  const [first = own, ...others] = at < 0 ? [...reports, own] : reports;
  return planSaveAll([first, ...others], text);
}

/** Builds a section from these decisions alone, replacing any other parts saved under its id. */
export function planSaveAll(reports: readonly [Report, ...Report[]], text: string): SavePlan {
  const saved = savedDecisionFor(reports[0], text);
  const replaced = new Set(saved?.choices);
  const continued = (report: Report): Report => {
    const before = saved?.choices[savedPartIndex(saved, report.decision.situation)];
    if (!before) return report;
    const isSame = isUndecided(report.decision) ? before.sentence === undefined : before.option === report.selected.option;
    if (report.verbatim === undefined ? !isSame : report.verbatim !== before.text) return { ...report, replaces: before.sentence };
    replaced.delete(before);
    return withHistory(report, before);
  };
  const section = decisionSection(continued(reports[0]), ...reports.slice(1).map(continued));
  const changed = saved ? reports.flatMap(({ decision }) => changedAnswersIn(saved, decision.situation)) : [];
  return { section, replaced: [...replaced].flatMap(({ sentence }) => sentence ?? []), changed };
}

function changedAnswersIn(saved: SavedDecision, situation: Situation): readonly string[] {
  const before = saved.situations[saved.design ? savedPartIndex(saved, situation) : 0];
  if (!before) return [];
  const sorted = (value: Situation[string]) => (Array.isArray(value) ? [...value].sort() : value);
  const answers = [kindQuestion, ...questionsFor(situation.kind)].flatMap((question) => {
    const [old, now] = [before, situation].map((one) => answerText(question, sorted(one[question.id])));
    return old === now ? [] : `${question.text} ${old} → ${now}.`;
  });
  // Several projects can share a knowledge base.
  const isOtherProject = before.app !== undefined && before.app !== situation.app;
  return isOtherProject ? [`Which project is it for? ${before.app} → ${situation.app ?? 'none'}.`, ...answers] : answers;
}

function savedDecisionFor({ decision }: Report, text: string): SavedDecision | undefined {
  return savedDecisions(text).find(({ id }) => id === sectionIdOf(decision.situation));
}

/** Returns the index of the saved part that `situation` replaces, or -1. */
function savedPartIndex({ situations, design }: SavedDecision, situation: Situation): number {
  if (!design) return situations.findIndex(({ kind }) => kind === situation.kind);
  const byName = situations.findIndex(({ name }) => name !== undefined && name === situation.name);
  return byName >= 0 ? byName : situations.findIndex((part) => titleOf(part) === titleOf(situation));
}
