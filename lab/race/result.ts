/** Types for the results of `netsplit race`: plain data for the reports and the editor. */
import type { RunProgress } from '../../core/lab/progress';
import type { NodeCount, Side } from '../history/race';
import type { Fix } from './proof/edit';
import type { RaceFailure } from './reported';
import type { ChangedSinceSummary, FailureKind, Plan, Scenario, WriteGroup } from './scenario';

export type { RaceFailure, ShownStep } from './reported';

export type Status = 'passed' | 'failed' | 'skipped' | 'inconclusive' | 'not-run';

export interface ScenarioResult {
  readonly scenario: Scenario;
  readonly status: Status;
  /** Why the scenario was skipped, was inconclusive or did not run. */
  readonly reason?: string;
  /** `reason` without the name of the function that it begins with. Not included in reports. */
  readonly reasonForAnyCall?: string;
  readonly failures: readonly RaceFailure[];
  /** The kinds of failure that occurred but that the scenario accepts. */
  readonly accepted: readonly FailureKind[];
  /**
   * The number of serial orders and interleavings that ran. Excludes confirmation replays, crash runs, and schedules that the calls did not
   * follow.
   */
  readonly schedules: number;
  /**
   * The number of forced context switches up to which the search was exhaustive: the minimum over the searches (on one node or two) that
   * finished, or 0 if none did.
   */
  readonly switches: number;
  /** The number of crashes that were tried, counting a completed job's rerun as one. Absent if the scenario ran no crash checks. */
  readonly crashes?: number;
  /** The cluster sizes, 1 or 2, on which interleavings were tried. */
  readonly nodes: readonly NodeCount[];
  /** The shape of each call's result when `a` ran before `b`, with data removed: `{:ok, _}` or `a value`. */
  readonly returned?: Readonly<Record<Side, string>>;
  /** The values that differ from run to run, such as `users.hash` or `observe[1]`. */
  readonly notCompared?: readonly string[];
  /** A note with the answer of a call that was refused only because of the overlap. That is no failure. */
  readonly refusal?: string;
  /** Other caveats about the result. */
  readonly notes: readonly string[];
  readonly durationMs: number;
}

export type RaceEvent =
  /** Sent again, with all scenarios so far, if derived pairs are added in the time that the others have left. */
  | { readonly type: 'planned'; readonly root: string; readonly scenarios: readonly Scenario[] }
  | { readonly type: 'started'; readonly scenario: Scenario }
  /** Sent before each run of the calls. */
  | RunProgress
  | {
      readonly type: 'finished';
      readonly result: ScenarioResult;
      /** Set if the scenario ran none of the application's code. The report withdraws its pass if no other scenario did. */
      readonly unchecked?: true;
    };

/** The statements that changed rows while the tests ran. `total` is `raced` plus the statements in `leftOut` and `fixtures`. */
export interface WriteCoverage {
  readonly total: number;
  readonly raced: number;
  readonly leftOut: readonly WriteGroup[];
  readonly fixtures: readonly WriteGroup[];
}

export interface Coverage {
  /** The application's functions that the passed or failed scenarios cover. For recorded calls, these are taken from the recording. */
  readonly functions: readonly string[];
  /** How many of the application's public writing functions were raced. */
  readonly writers: { readonly raced: number; readonly total: number };
  readonly writes?: WriteCoverage;
  readonly change?: ChangedSinceSummary;
  /** Set if nothing failed but too little was tested to count as a pass: the reason and advice for the user. */
  readonly unchecked?: string;
}

export interface RaceReport extends Pick<Plan, 'unexercised'> {
  /** The root of the Mix project, to which all places are relative. */
  readonly root: string;
  readonly results: readonly ScenarioResult[];
  readonly notes: readonly string[];
  /** The `notes` that are only statistics of the run. The short summary omits them. */
  readonly statistics?: readonly string[];
  readonly checked: Coverage;
  /** Whether there is an Ecto Repo. Absent if no scenario ran. */
  readonly hasDatabase?: boolean;
  /** Whether the user passed `--no-crashes`. */
  readonly areCrashesOff?: boolean;
  /** The result of `--fix` for each finding that `RaceOptions.toFix` returned, in the same order. */
  readonly fixes?: readonly Fix[];
  /** The time spent trying candidate edits. */
  readonly proofMs?: number;
  /** Why the scenarios, or the proofs of fixes, ended early. */
  readonly stopped?: 'interrupted' | 'time-budget' | 'error';
}
