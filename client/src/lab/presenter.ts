/** What differs between races and drills after a run: their texts and their page. Types only. */
import type { Place } from '../../../core/picture/types';
import type { Deploy } from '../drill/deploy';
import type { Finding, Report, ScenarioResult } from './cli';
import type { TrackRun } from './panel';
import type { RunKind } from './tools';

/** Where a result comes from. */
export interface Origin {
  /** URI of the project's folder. */
  readonly root: string;
  /** The id of its item in the Testing view. */
  readonly item: string;
  /** Why the page has no result of the item's last run. */
  readonly outdated?: string;
}

export type FailureOf<Result extends ScenarioResult> = Result['failures'][number];

/** `Shown` is what the page shows. It is plain data, since it is also the argument of `showCommand`. */
export interface Presenter<Result extends ScenarioResult, Whole extends Report, Shown extends Origin> {
  readonly tool: RunKind;
  readonly showCommand: string;
  readonly nothingToShow: string;

  /** For a run that has no scenarios: its report as one result. */
  resultOf?(report: Whole): Result;
  /** Called with the report of an item that needs no file. */
  onUnwrittenReport?(item: string, report: Whole): void;
  /** Why it is inconclusive, or did not run. */
  reasonOf(result: Result): string | undefined;
  durationOf(result: Result): number;
  /** For the output of the run: a line for the result, and the lines below it. */
  linesOf(result: Result): readonly [string, ...string[]];
  /** For a test message: the lines below the failure's own message. */
  detailsOf(failure: FailureOf<Result>): readonly string[];
  /** For the output, after the last result. */
  summaryOf(report: Whole): readonly string[];
  /** Why the scenarios that passed checked none of the user's code, if that shows only at the end of the run. */
  uncheckedIn?(report: Whole): string | undefined;
  /** The failure behind a finding, and the ids of the scenarios that have it. */
  causeOf(finding: Whole['findings'][number]): { readonly failure: FailureOf<Result>; readonly scenarios: readonly string[] };
  /** In place of the finding's own related places. */
  relatedOf?(finding: Whole['findings'][number]): Finding['related'];
  /** The findings of the linter that it confirms. */
  confirmedBy?(finding: Whole['findings'][number]): readonly (Place & { readonly rule: string })[];

  pageOfFailure(origin: Origin, result: Result, failure: FailureOf<Result>): Shown;
  /** Adds to the page of a failure what only its finding has. */
  withFinding?(shown: Shown, finding: Whole['findings'][number]): Shown;
  /** Where a result has a page whatever its status. */
  pageOfResult?(origin: Origin, result: Result): Shown | undefined;
  isShown(value: unknown): value is Shown;
  choiceOf(shown: Shown): { readonly label: string; readonly detail: string };
  show(shown: Shown, options?: { readonly preserveFocus: boolean }): void;
  /** Changes the page if it is open. `change` returns undefined to leave it. */
  update(change: (shown: Shown) => Shown | undefined): void;
  readonly track: TrackRun;
  /** The name of the scenario that a page shows. */
  nameOf(shown: Shown): string;
  /** What an open page becomes when its scenario has run again. The report is there once the run has ended. */
  pageAfter(shown: Shown, origin: Origin, result: Result, report: Whole | undefined): Shown;
}

/** Runs the item with this id again. The name is for the message if it is gone. */
export type RunAgain = (item: string, name: string, deploy?: Deploy) => Promise<void>;
