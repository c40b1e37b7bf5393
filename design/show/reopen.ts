/** Reopens a saved decision with its original option, and compares it with the current recommendation. */
import { joinWithAnd } from '../../core/text/words';
import type { ProjectFacts } from '../code/types';
import { decide, selectedOptionOf } from '../decide/decide';
import { situationFromProject } from '../decide/project';
import { answersOf, clauseOf, type QuestionId } from '../decide/questions';
import type { Decision, Situation } from '../decide/types';
import { assumptionsOf, type SavedChoice } from './choice';
import { type Report, reportOf, titleOf } from './report';

export interface ReopenedReport extends Report {
  /** Explains how the current recommendation differs from the saved decision. Undefined if they agree. */
  readonly notice?: string | undefined;
}

/**
 * Builds the report of a saved decision. `situation` has the saved answers plus the user's changes; its `option` overrides the saved
 * choice.
 */
export function reopen(situation: Situation, choice: SavedChoice | undefined, project: ProjectFacts): ReopenedReport {
  const today = decide(situation, situationFromProject(project));
  if (!choice) return reportOf(today, project);
  const usual = assumptionsOf(today.situation);
  const changed = (Object.keys(usual) as QuestionId[]).filter((id) => String(choice.assumed[id] ?? usual[id]) !== String(usual[id]));
  const option = situation.option ?? choice.option;
  const title = `“${titleOf(situation)}”`;
  const advice = today.nothingFits ? 'no option fits well' : `Netsplit recommends “${today.recommended?.name}”`;
  if (option === undefined) {
    const report = reportOf(today, project);
    if (choice.sentence === undefined) {
      if (today.nothingFits) return report;
      const saved: Situation | undefined = choice.unfitAnswers && { ...situationFromProject(project), ...choice.unfitAnswers };
      const isUnchanged = saved && Object.entries(today.situation).every(([id, value]) => String(saved[id]) === String(value));
      const notice = `${title} was saved without a choice. Today’s advice differs: ${advice}.`;
      return { ...report, ...(isUnchanged && { verbatim: choice.text }), notice };
    }
    const notice = `${title} is shown as it was saved, because its Decision line names no option that Netsplit evaluates for this use case. Today’s advice differs: ${advice}.`;
    return { ...report, verbatim: choice.text, notice };
  }
  const picked = decide({ ...today.situation, option });
  if (option !== choice.option) return reportOf(picked, project);
  const restored = Object.fromEntries(changed.map((id) => [id, choice.assumed[id]]));
  const report = withHistory(reportOf(decide({ ...picked.situation, ...restored }), project), choice);
  if (!picked.chosen) return report;
  const clauses = (values: Situation) => joinWithAnd(changed.map((id) => clauseOf(id, answersOf(values)[id])));
  const sentences = [
    `${title} was saved as “${report.selected.name}”. Today’s advice differs: ${advice}.`,
    ...(changed.length > 0 ? [`The decision assumes that ${clauses(restored)}; today’s default is that ${clauses(usual)}.`] : []),
    ...ruledOutSentences(picked, changed.length > 0 ? 'That rules out the saved option' : 'The saved option is ruled out'),
  ];
  return { ...report, notice: sentences.join(' ') };
}

/** Carries over the saved decision's date, its `replaces` line and its description of the project's earlier state. */
export function withHistory(report: Report, { date, state, replaces }: SavedChoice): Report {
  return { ...report, date, replaces, evaluation: { ...report.evaluation, ...(state !== undefined && { currentState: state }) } };
}

function ruledOutSentences(decision: Decision, lead: string): readonly string[] {
  const selected = [decision.recommended, ...decision.others].find((one) => one?.option === selectedOptionOf(decision)?.option);
  return selected?.ruledOut ? [`${lead}: ${selected.why}`] : [];
}
