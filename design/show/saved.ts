/** The decisions in a knowledge base: reading them back, and saving one that shares its section with others. */

import type { ProjectFacts } from '../code/types';
import { type ReadAnswers, readAnswers } from '../decide/answers';
import { decide } from '../decide/decide';
import { restore } from '../decide/format1/migrate';
import { situationOf } from '../decide/project';
import { embeddedAnswers, type Section, sectionsOf } from '../shared/learnings';
import { decisionSection, sectionIdOf } from './document';
import { type Report, reportOf, titleOf } from './report';

export interface SavedDecision extends ReadAnswers {
  readonly id: string;
}

/** One entry for each id. Of sections with the same id, it is the one that saving updates: the last intact one, or else the last. */
export function savedDecisions(text: string): readonly SavedDecision[] {
  const sections = new Map<string, { readonly intact: boolean; readonly answers: readonly unknown[] }>();
  for (const { id, content, intact } of sectionsOf(text)) {
    const answers = embeddedAnswers(content);
    if (answers.length > 0 && (intact || !sections.get(id)?.intact)) sections.set(id, { intact, answers });
  }
  return [...sections].map(([id, { answers }]) => {
    const read = answers.map((one) => readAnswers(one));
    const situations = read.flatMap((one) => one.situations);
    const design = read[0]?.design ?? (situations[0]?.design === undefined ? undefined : restore(situations));
    return { id, situations, ...(design && { design }), errors: read.flatMap(({ errors }) => errors) };
  });
}

/** The section that saves one decision into the knowledge base `text`. The other parts of a design under the same id stay in it. */
export function sectionWith(report: Report, text: string, project: ProjectFacts): Section {
  const { situation } = report.decision;
  const saved = savedDecisions(text).find(({ id }) => id === sectionIdOf(situation));
  const parts = saved?.design ? saved.situations.filter(({ kind }) => kind !== undefined) : [];
  const [only] = parts;
  // A new decision that happens to have the name of the design joins it.
  const own =
    only?.design === undefined ? report : { ...report, decision: { ...report.decision, situation: { ...situation, design: only.design } } };
  const byName = parts.findIndex(({ name }) => name !== undefined && name === situation.name);
  const at = byName >= 0 ? byName : parts.findIndex((part) => titleOf(part) === titleOf(situation));
  const reports = parts.map((part, index) => (index === at ? own : reportOf(decide(part, situationOf(project)), project)));
  const [first = own, ...others] = at < 0 ? [...reports, own] : reports;
  return decisionSection(first, ...others);
}
