/** Combines a decision with its generated code and evaluation, for display and saving. */

import { capitalize } from '../../core/text/words';
import { codeForDecision } from '../code/code';
import { remainingSteps, withStepsFor } from '../code/steps';
import type { GeneratedCode, ProjectFacts } from '../code/types';
import { isUndecided, kindQuestion, optionFor, selectedOptionOf, useCaseOf } from '../decide/decide';
import type { OptionId } from '../decide/ids';
import { kinds } from '../decide/kinds/index';
import { inProjectTerms } from '../decide/project';
import type { Decision, Recommendation, Situation } from '../decide/types';
import { evaluate, subjectOf } from '../evaluate/evaluate';
import { inferencesOf } from '../evaluate/inferences';
import { fewerNodesText } from '../evaluate/requirements';
import type { Evaluation } from '../evaluate/types';

export interface Report {
  readonly decision: Decision;
  /** The option that was picked, or else the recommended one: the code and the evaluation are about it. */
  readonly selected: Recommendation;
  readonly code: GeneratedCode;
  readonly evaluation: Evaluation;
  /** Says that the project has fewer nodes than the design is for. */
  readonly fewerNodes?: string | undefined;
  /** The answers from the project's files on which the decision turns, as sentences. */
  readonly inferences: readonly string[];
  /** The day of the decision in UTC: `2026-03-14`. Older records have none. */
  readonly date?: string | undefined;
  /** The Decision line of the saved decision that this one replaced. */
  readonly replaces?: string | undefined;
  /**
   * The saved text of a decision whose option cannot be evaluated. Documents show it instead of the other fields, which then hold the
   * current recommendation.
   */
  readonly verbatim?: string;
}

/** Generates the evaluation for a decision, and its code unless that is given. Throws if the decision has no kind yet. */
export function reportOf(decided: Decision, project: ProjectFacts, planned?: GeneratedCode): Report {
  const [option, use] = [selectedOptionOf(decided), useCaseOf(decided.situation)];
  if (!option || !use) throw new Error('Choose what to design first.');
  const code = planned ?? codeForSelection(decided, project);
  const selected = withStepsFor(code, use, option);
  const decision = { ...inProjectTerms(decided, project), ...(decided.chosen ? { chosen: selected } : { recommended: selected }) };
  const date = project.now === undefined ? undefined : new Date(project.now).toISOString().slice(0, 10);
  const fewerNodes = fewerNodesText(use, decided.situation, project);
  const inferences = inferencesOf(decision, subjectOf(decision, code).option, project);
  return { decision, selected, code, evaluation: evaluate(decision, code, project), date, fewerNodes, inferences };
}

/** Generates the selected option's code, with a note on any work left to the user. Has no files if nothing fits and nothing was picked. */
export function codeForSelection(decision: Decision, project: ProjectFacts): GeneratedCode {
  const { situation } = decision;
  if (isUndecided(decision)) {
    const none = 'Nothing fits these answers. Relax a requirement, or pick an option.';
    return { ...codeForDecision({ situation, others: [], assumed: [] }, project), none };
  }
  const [code, use, selected] = [codeForDecision(decision, project), useCaseOf(situation), selectedOptionOf(decision)];
  const unwritten = use && selected && optionFor(kinds[use.kind], selected.option as OptionId, use.answers).unwritten;
  return unwritten && code.files.length > 0 ? { ...code, notes: [{ kind: 'code', text: unwritten }, ...code.notes] } : code;
}

/** The facts without the files. Code for them has the project's names, is fitted to nothing, and needs no parser. */
export function withoutFiles({ defined: _defined, ...facts }: ProjectFacts): ProjectFacts {
  return { ...facts, supervisors: [], files: new Map() };
}

/** Returns the document title: the design's name, or else the kind's label. */
export function titleOf({ name, kind }: Situation): string {
  const title = name ?? kindQuestion.choices?.find(({ id }) => id === kind)?.text ?? 'Undecided';
  return capitalize(title);
}

/** A report as `--format json` prints it. */
export function reportJson({ decision, evaluation, code, inferences, verbatim }: Report): object {
  return {
    ...decision,
    evaluation: { ...evaluation, cluster: evaluation.cluster.map(({ label, text }) => ({ label, text })) },
    inferences,
    tested: code.tested,
    deployment: code.requirements,
    remainingSteps: remainingSteps(code),
    conflicts: code.conflicts?.map((conflict) => ({ ...conflict, line: conflict.line + 1 })),
    savedText: verbatim,
  };
}
