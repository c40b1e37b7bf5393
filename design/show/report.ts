/** All that is shown and saved about one decision. */

import { capital } from '../../core/text/words';
import { codeFor } from '../code/code';
import type { Code, ProjectFacts } from '../code/types';
import { kindQuestion, selectedIn } from '../decide/decide';
import type { Decision, Recommendation, Situation } from '../decide/types';
import { evaluate } from '../evaluate/evaluate';
import type { Evaluation } from '../evaluate/types';

export interface Report {
  readonly decision: Decision;
  /** The option that was picked, or else the recommended one: the code and the evaluation are about it. */
  readonly selected: Recommendation;
  readonly code: Code;
  readonly evaluation: Evaluation;
}

/** Throws while the decision has no kind. */
export function reportOf(decision: Decision, project: ProjectFacts): Report {
  const selected = selectedIn(decision);
  if (!selected) throw new Error('Choose what to design first.');
  const code = codeFor(decision, project);
  return { decision, selected, code, evaluation: evaluate(decision, code, project) };
}

/** What a document is about, as a heading says it. */
export function titleOf({ name, kind }: Situation): string {
  const title = name ?? kindQuestion.choices?.find(({ id }) => id === kind)?.text ?? 'Undecided';
  return capital(title);
}

/** A report as `--format json` prints it. */
export function reportJson({ decision, evaluation, code }: Report): object {
  return { ...decision, evaluation, tested: code.tested };
}
