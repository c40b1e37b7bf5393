/** Types for the results of `netsplit race`: plain data for the reports and the editor. */
import type { NodeCount, Side } from '../history/race';
import type { Fix } from './proof/edit';
import type { RaceFailure } from './reported';
import type { ChangedSinceSummary, FailureKind, Plan, Scenario, WriteGroup } from './scenario';

export type { RaceFailure, ShownStep } from './reported';

export type Status = 'passed' | 'failed' | 'skipped' | 'inconclusive' | 'not-run';

export interface ScenarioResult {
  readonly scenario: Scenario;
  readonly status: Status;
  /** Why it was skipped, is inconclusive or did not run. */
  readonly reason?: string;
  readonly failures: readonly RaceFailure[];
  /** The kinds of failure that occurred but that the scenario accepts. */
  readonly accepted: readonly FailureKind[];
  /** The number of runs that were judged, including the serial orders. */
  readonly schedules: number;
  /** All schedules with up to this many forced switches were tried. */
  readonly switches: number;
  /** The number of points at which a call was killed and retried. Absent if crashes were not tried. */
  readonly crashes?: number;
  /** The numbers of nodes on which interleavings were tried. */
  readonly nodes: readonly NodeCount[];
  /** The shape of each call's result when `a` ran before `b`, with data removed: `{:ok, _}` or `a value`. */
  readonly returned?: Readonly<Record<Side, string>>;
  /** Caveats about the result, such as values that were not compared. */
  readonly notes: readonly string[];
  readonly durationMs: number;
}

export type RaceEvent =
  | { readonly type: 'planned'; readonly root: string; readonly scenarios: readonly Scenario[] }
  | { readonly type: 'started'; readonly scenario: Scenario }
  /** After each schedule. `remainingMs` is an estimate for the whole run. */
  | {
      readonly type: 'progress';
      readonly finished: number;
      readonly total: number;
      readonly schedules: number;
      readonly remainingMs: number;
    }
  | { readonly type: 'finished'; readonly result: ScenarioResult };

/** The statements that changed rows while the tests ran. `total` is `raced` plus the statements in `leftOut` and `fixtures`. */
export interface WriteCoverage {
  readonly total: number;
  readonly raced: number;
  readonly leftOut: readonly WriteGroup[];
  readonly fixtures: readonly WriteGroup[];
}

export interface Coverage {
  /** The application's own functions that ran in the scenarios that were judged. */
  readonly functions: readonly string[];
  /** How many of the application's public writing functions were raced. */
  readonly writers: { readonly raced: number; readonly total: number };
  readonly writes?: WriteCoverage;
  readonly change?: ChangedSinceSummary;
  /** Why a run without a failure is not a pass, and what to do. */
  readonly unchecked?: string;
}

export interface RaceReport extends Pick<Plan, 'unexercised'> {
  /** The root of the Mix project, to which all places are relative. */
  readonly root: string;
  readonly results: readonly ScenarioResult[];
  readonly notes: readonly string[];
  readonly checked: Coverage;
  /** Whether there is an Ecto Repo. Absent if no scenario ran. */
  readonly hasDatabase?: boolean;
  /** The user turned crashes off for the whole run. */
  readonly areCrashesOff?: boolean;
  /** One for each finding that was chosen to be fixed, in that order. */
  readonly fixes?: readonly Fix[];
  /** The time spent trying candidate edits. */
  readonly proofMs?: number;
  /** Why the scenarios, or the proofs of fixes, ended early. */
  readonly stopped?: 'interrupted' | 'time-budget' | 'error';
}
