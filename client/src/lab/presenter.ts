/** The interface through which races and drills put the views of their results on a page. */

import type { FailureView, ResultView, RunView } from '../../../core/picture/view';
import type { ResultOrigin } from '../../webview/messages';
import type { Deploy } from '../drill/deploy';
import type { Report } from './cli';
import type { RunPanel } from './panel';
import type { RunKind } from './tools';

/** `Shown` is the page's data. It must be serialisable, since it is also the argument of `showCommand`. */
export interface Presenter<Shown extends ResultOrigin> extends RunPanel<Shown> {
  readonly tool: RunKind;
  readonly showCommand: string;
  readonly nothingToShow: string;
  /** Called with the report after a built-in item has run. */
  onBuiltInReport?(item: string, report: Report, results: readonly ResultView[]): void;
  /** Returns the page of one failure of a result, or else of the result itself. `run` is undefined until the run ends. */
  pageOf(origin: ResultOrigin, result: ResultView, failure?: FailureView, run?: RunView): Shown;
  /** The name of the scenario that a page shows, and its failure if the page is about only one. */
  subjectOf(shown: Shown): { readonly name: string; readonly failure?: FailureView | undefined };
  isShown(value: unknown): value is Shown;
  choiceOf(shown: Shown): { readonly label: string; readonly detail: string };
}

/** Reruns the test item with this id. `name` appears in the error if the item no longer exists. */
export type RunAgain = (item: string, name: string, deploy?: Deploy) => Promise<void>;
