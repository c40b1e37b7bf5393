/** The state, derived data and actions that the design page passes to its views. */
import type { TemplateResult } from 'lit';
import type { AnswerSources } from '../../../design/decide/project';
import type { Answers } from '../../../design/decide/questions';
import type { AnswerValue, CapAnswer, Decision, Question, Recommendation, Situation } from '../../../design/decide/types';
import type { Report } from '../../../design/show/report';
import type { ToExtension } from '../messages';
import type { Trial } from './trial-state';

/** UI state, such as the open tab or half-typed input. It never affects the decision. */
export interface ViewState {
  /** Explains how the current recommendation differs from the reopened decision. Cleared when an answer or the option changes. */
  readonly notice?: string | undefined;
  /** Where and when the reopened decision was saved. It is cleared together with `notice`. */
  readonly saved?: string | undefined;
  /** Identifies the saved decision that the page was opened from. Saving replaces that one without asking, unless it has changed. */
  readonly origin?: string | undefined;
  /** The questions that were answered for an earlier use case. They do not count towards the limit of questions. */
  readonly carried?: readonly string[] | undefined;
  /** Set while *Create the files* waits for an answer: the sentence of the design that it was clicked for. */
  readonly creating?: string | undefined;
  /** Set until the next change after *Create the files*. VS Code unloads the page behind the preview, so the page restores the focus itself. */
  readonly isAtCreate?: boolean | undefined;
  /** Set while the extension prepares the preview of the files. */
  readonly isPreparing?: boolean | undefined;
  /** The id of the open tab. */
  readonly tab?: string | undefined;
  /** The path of the generated file that is shown. */
  readonly file?: string | undefined;
  /** The question that the user opened, in place of the next one. */
  readonly opened?: Question | undefined;
  /** The text typed into a number field but not yet accepted as an answer. */
  readonly draft?: string | undefined;
  /** Set while the list of kinds is open. `query` is absent until the user types. */
  readonly search?: { readonly query?: string | undefined; readonly active: number } | undefined;
}

export interface Page {
  readonly decision: Decision;
  /** The user's answers, plus assumed values for unanswered questions. */
  readonly answers: Answers;
  readonly sources: AnswerSources;
  readonly view: ViewState;
  /** The question that is shown with its choices. */
  readonly question: Question | undefined;
  setView(change: ViewState): void;
  /** Records an answer and moves to the next question, unless `stay` is true. */
  answer(question: Question, value: AnswerValue, stay?: boolean): void;
  /** Sets the CAP choice. Passing none lets the other answers decide it again. */
  chooseSide(answer?: CapAnswer): void;
  open(question: Question): void;
  name(text: string): void;
  /** Selects an option to show. Passing none clears the user's selection, as does passing the recommended option if it fits. */
  pick(option?: string): void;
  /** Opens the preview of the files, or first a question whose assumed answer risks data. */
  createFiles(): void;
  /** Replaces several answers at once. */
  relax(answers: Situation): void;
  /** Moves the focus to the first element that matches. */
  focus(selector: string): void;
  ask(message: ToExtension): void;
}

/** The parts of the page that surround the CAP switch, from top to bottom. */
export interface AnswerParts {
  readonly verdict: TemplateResult;
  readonly picture: unknown;
  readonly besidePicture: unknown;
  readonly limit?: unknown;
  readonly actions: unknown;
  readonly body: TemplateResult;
}

/** The page once there is a recommendation. */
export interface DecidedPage extends Page, Report {
  readonly recommended: Recommendation;
  /** Set while `code` is not yet fitted to the project, and so must not be listed. */
  readonly isPlanning: boolean;
  /** Set once the selected option's files, with a drill file among them, have been created. */
  readonly trial: Trial | undefined;
}
