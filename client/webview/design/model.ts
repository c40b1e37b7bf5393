/** What the views of the design page get: its state, what follows from it, and its actions. */
import type { Sources } from '../../../design/decide/project';
import type { Answers } from '../../../design/decide/questions';
import type { AnswerValue, Decision, Question, Recommendation, Situation } from '../../../design/decide/types';
import type { Report } from '../../../design/show/report';
import type { ToExtension } from '../messages';

/** What is open or being typed. None of it changes the decision. */
export interface ViewState {
  /** How today's advice differs from the saved decision that was reopened. It goes once an answer or the option changes. */
  readonly notice?: string | undefined;
  /** Where and when the reopened decision was saved. It is cleared together with `notice`. */
  readonly saved?: string | undefined;
  /** The id of the open tab. */
  readonly tab?: string | undefined;
  /** The path of the generated file that is shown. */
  readonly file?: string | undefined;
  /** The question that the user opened, in place of the next one. */
  readonly opened?: Question | undefined;
  /** The text of a number field that is not an answer yet. */
  readonly draft?: string | undefined;
  /** Set while the list of kinds is open. `query` is absent until the user types. */
  readonly search?: { readonly query?: string | undefined; readonly active: number } | undefined;
}

export interface Page {
  readonly decision: Decision;
  /** The answers, with what is assumed where none was given. */
  readonly answers: Answers;
  readonly sources: Sources;
  readonly view: ViewState;
  /** The question that is shown with its choices. */
  readonly question: Question | undefined;
  setView(change: ViewState): void;
  /** With `stay`, the question remains open. */
  answer(question: Question, value: AnswerValue, stay?: boolean): void;
  open(question: Question): void;
  name(text: string): void;
  /** Shows this option. Picking the recommended one, or none, drops the pick. */
  pick(option?: string): void;
  /** Replaces several answers at once. */
  relax(answers: Situation): void;
  /** Moves the focus to the first element that matches. */
  focus(selector: string): void;
  ask(message: ToExtension): void;
}

/** The page once there is a recommendation. */
export interface DecidedPage extends Page, Report {
  readonly recommended: Recommendation;
}
