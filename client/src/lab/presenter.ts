/** The interface through which races and drills present their results, as text and as a page. */
import type { Place } from '../../../core/picture/types';
import type { Deploy } from '../drill/deploy';
import type { Finding, Report, ScenarioResult } from './cli';
import type { TrackRun } from './panel';
import type { RunKind } from './tools';

/** The project and test item that a result belongs to. */
export interface ResultOrigin {
  /** URI of the project's folder. */
  readonly root: string;
  /** The id of the result's item in the Testing view. */
  readonly item: string;
  /** Set if the page shows an older result. Explains why the latest run did not replace it. */
  readonly outdated?: string;
}

export type FailureOf<Result extends ScenarioResult> = Result['failures'][number];

/** `Shown` is the page's data. It must be serialisable, since it is also the argument of `showCommand`. */
export interface Presenter<Result extends ScenarioResult, Whole extends Report, Shown extends ResultOrigin> {
  readonly tool: RunKind;
  readonly showCommand: string;
  readonly nothingToShow: string;

  /** Converts the report of a run without scenarios into a single result. */
  resultOf?(report: Whole): Result;
  /** Called with the report after a built-in item has run. */
  onBuiltInReport?(item: string, report: Whole): void;
  /** Returns why the scenario was inconclusive or did not run. */
  reasonOf(result: Result): string | undefined;
  durationOf(result: Result): number;
  /** Returns the result's lines for the test output: a heading, then details. */
  linesOf(result: Result): readonly [string, ...string[]];
  /** Returns the lines that follow the failure's message in a TestMessage. */
  detailsOf(failure: FailureOf<Result>): readonly string[];
  /** Returns the lines that end the test output. */
  summaryOf(report: Whole): readonly string[];
  /** Returns a reason if the final report shows that the passing scenarios checked none of the user's code. */
  uncheckedIn?(report: Whole): string | undefined;
  /** Returns the failure that caused a finding, and the ids of the scenarios in which it occurred. */
  causeOf(finding: Whole['findings'][number]): { readonly failure: FailureOf<Result>; readonly scenarios: readonly string[] };
  /** Overrides the finding's related locations. */
  relatedOf?(finding: Whole['findings'][number]): Finding['related'];
  /** Returns the lint findings that this finding confirms. */
  confirmedBy?(finding: Whole['findings'][number]): readonly (Place & { readonly rule: string })[];

  pageOfFailure(origin: ResultOrigin, result: Result, failure: FailureOf<Result>): Shown;
  /** Extends a failure's page with data that only the final finding carries. */
  withFinding?(shown: Shown, finding: Whole['findings'][number]): Shown;
  /** Returns the page of a result, failed or not, or undefined if it has none. Omitted by tools that have pages only for failures. */
  pageOfResult?(origin: ResultOrigin, result: Result): Shown | undefined;
  isShown(value: unknown): value is Shown;
  choiceOf(shown: Shown): { readonly label: string; readonly detail: string };
  show(shown: Shown, options?: { readonly preserveFocus: boolean }): void;
  /** Updates the page if it is open. `change` returns undefined to keep the current content. */
  update(change: (shown: Shown) => Shown | undefined): void;
  readonly track: TrackRun;
  /** The name of the scenario that a page shows. */
  nameOf(shown: Shown): string;
  /** Returns the new content of an open page after its scenario has rerun. `report` is undefined until the run ends. */
  pageAfter(shown: Shown, origin: ResultOrigin, result: Result, report: Whole | undefined): Shown;
}

/** Reruns the test item with this id. `name` appears in the error if the item no longer exists. */
export type RunAgain = (item: string, name: string, deploy?: Deploy) => Promise<void>;
