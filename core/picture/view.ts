/**
 * The one description of a run of `race`, `drill`, `drill --from-tests` or `verify`. The command builds it, `cli/src/lab/paint.ts` writes
 * it as text, and `client/webview/lab` as pages. Paths are relative to the working directory. Types only.
 */

import type { Range } from '../text/positions';
import type { Picture, Place } from './types';

export interface RunView {
  /** What comes before the findings, such as caveats, measurements and edits. */
  readonly opening?: readonly Section[];
  /** The most serious first. */
  readonly findings: readonly FindingView[];
  /** How many findings the text shows with their steps. The default is all. */
  readonly findingsInFull?: number;
  readonly sections: readonly Section[];
  /** The lines directly above the verdict. */
  readonly notes?: readonly string[];
  readonly verdict: string;
  /** Why the run could not tell. Undefined if it passed, or reports a failure. */
  readonly whyInconclusive?: string | undefined;
  /** Whether the verdict comes first, because the rest covers only a part of the run. */
  readonly startsWithVerdict?: boolean;
  /** The path of the HTML timeline. */
  readonly timeline?: string | undefined;
  /** The lines directly below the verdict. */
  readonly afterword?: readonly string[];
  /** What to do next. Pages have buttons in its place. */
  readonly next?: string | undefined;
  /** What the run did and did not cover, for where there is no room for the sections: beside SARIF, or on a page. */
  readonly coverage: readonly string[];
  /** Why the scenarios that passed checked none of the user's code. */
  readonly unchecked?: string | undefined;
  /** The results that no `finished` event has announced. */
  readonly results?: readonly ResultView[] | undefined;
  readonly comparison?: Comparison;
}

/** A paragraph. Any part may be missing. */
export interface Section {
  readonly title?: string | undefined;
  /** Follows the title on its line. */
  readonly subtitle?: string;
  readonly isIndented?: boolean;
  readonly rows?: readonly Row[];
  readonly notes?: readonly (string | Note)[];
}

/** A scenario, a store or a check, with its result. */
export interface Row {
  readonly status: string;
  readonly name: string;
  readonly remark?: string | undefined;
  readonly notes?: readonly string[];
}

export interface Note extends Partial<Place> {
  /** Further lines quote the application or a test. */
  readonly text: string;
  /** The kind of note, such as `cannot tell`. */
  readonly label?: string;
  readonly tone?: 'caution' | 'diff';
}

/** A race, a drill, or the tests on two nodes: one item of VS Code's Testing view. */
export interface ResultView extends Partial<Place>, Pick<Section, 'rows'> {
  readonly id: string;
  readonly name: string;
  /** `info`: a race reproduced a failure, but only of that severity. */
  readonly status: 'passed' | 'survived' | 'info' | 'failed' | 'skipped' | 'inconclusive' | 'not-run';
  /** Why it was inconclusive or did not run. */
  readonly reason?: string | undefined;
  readonly durationMs: number;
  readonly failures: readonly FailureView[];
  readonly notes: readonly string[];
  /** Sentences on the runs of a result without a failure. */
  readonly tried?: readonly string[];
  readonly picture?: Picture;
}

/** A failure that no comment, baseline or configuration hides. */
export interface FindingView {
  /** The finding's position in the JSON report. */
  readonly index: number;
  /** These can differ from the failure's: the configuration sets the severity, and the message may name findings of `check`. */
  readonly message: string;
  readonly severity: 'error' | 'warning' | 'info' | 'hint';
  /** Races: the sentences of `message`, which a terminal shows around the code. */
  readonly sentences?: readonly string[];
  /** The marked text. */
  readonly range: Range;
  readonly failure: FailureView;
  /** The ids of the results that have it. */
  readonly results: readonly string[];
  /** Lines that name the scenarios or the test. */
  readonly sources: readonly string[];
}

/** VS Code stores this with a page, so a change must keep earlier failures readable. */
export interface FailureView extends Place {
  readonly rule: string;
  /** A failure of severity `info` does not fail its scenario. */
  readonly severity?: string;
  readonly message: string;
  readonly steps: readonly StepView[];
  /** The evidence: how the outcome differs from a correct one. */
  readonly differences: readonly string[];
  readonly remedy?: string | undefined;

  /** Races: the names of the two calls, and the number of nodes. In a retry, call `b` repeats call `a`. */
  readonly calls?: Readonly<Record<Side, string>>;
  readonly nodes?: 1 | 2;
  readonly isRetry?: true;
  /** The write that acts on the stale read, if it is at another line. */
  readonly write?: Place;
  readonly raceFile?: { readonly name: string; readonly text: string };
  readonly whyNoRaceFile?: string;
  /** The findings of `check` that a reported race confirms, and the other places that fail for its cause. */
  readonly confirms?: readonly (Place & { readonly rule: string })[];
  readonly sameCause?: readonly Place[];

  /** Drills. */
  readonly scenario?: string;
  readonly possibleCauses?: readonly (Place & { readonly rule: string; readonly message: string })[];

  /** Tests on two nodes. */
  readonly test?: Place & { readonly name: string };
  readonly store?: {
    readonly name: string;
    readonly declared?: Place | undefined;
    readonly hasEdit: boolean;
    readonly design?: { readonly kind: string; readonly name?: string; readonly project?: string; readonly command?: string } | undefined;
  };
}

export type Side = 'a' | 'b';

export interface StepView extends Partial<Place> {
  readonly label: string;
  /** The column: a call of a race, or a node of a test. A drill's step has a time `at` instead. */
  readonly side?: Side;
  readonly at?: number;
  readonly node?: string | undefined;
  /** The process that ran the step, if it was not the call's own. */
  readonly process?: string;
  /** Marks where the call was killed. */
  readonly dies?: true;
  /** Tests on two nodes: the step's access to the store, or a restart of both nodes. */
  readonly role?: 'write' | 'read' | undefined;
  readonly isRestart?: boolean;
}

/** The results of `verify` on both versions. */
export interface Comparison {
  readonly verdict: 'fixed' | 'not-fixed' | 'worse' | 'not-reproduced';
  /** The label of the old commit, such as `HEAD (abc1234)`. */
  readonly against: string;
  readonly checks: readonly Readonly<Record<'name' | 'before' | 'after', string>>[];
  /** Whether no race or drill failed after the change. `fixed` does not imply this: a suppressed failure may remain. */
  readonly haveAllFilesPassed: boolean;
}
