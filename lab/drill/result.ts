/** The results of `netsplit drill`, as plain data for the reports, the picture and the editor. Types only. */

import type { RunProgress } from '../../core/lab/progress';
import type { Severity } from '../../core/lint/rule';
import type { Measurement, PossibleCause } from '../../core/picture/types';
import type { DrillHistory, DrillOutline, Label, ScenarioName } from '../history/drill';
import type { Place } from '../history/place';
import type { ScriptDoubt } from '../history/script';
import type { DrillSpec } from './spec';

/** `survived` is a weak pass: nothing failed, but beyond staying up, the user's code was not really checked (see `Coverage.checked`). */
export type DrillStatus = 'failed' | 'passed' | 'survived' | 'inconclusive' | 'not-run';

export interface DrillStep {
  /** Milliseconds since the cluster's start. */
  readonly at: number;
  readonly text: string;
  readonly node?: Label;
  /** A call with its value, to draw in the node's lane. */
  readonly label?: string;
  readonly place?: Place;
}

export interface DrillFailure {
  readonly rule: string;
  readonly severity: Severity;
  /** A short summary, e.g. `Two leaders: a and d`. */
  readonly headline?: string;
  readonly message: string;
  readonly place: Place;
  /** Set if a boot never ended, rather than crashed. */
  readonly isHang?: true;
  readonly scenario: ScenarioName;
  /** An index into the history's `clusters`. With `at` and `nodes`, it locates the first occurrence. */
  readonly cluster: number;
  readonly at: number;
  readonly nodes: readonly Label[];
  /** The steps that led to the failure, including earlier scenarios on the same cluster. */
  readonly steps: readonly DrillStep[];
  /** Lines of evidence, such as the lost names, each node's view, or the missing values. */
  readonly details: readonly string[];
  /** Filled in by the CLI command, since finding them requires the source files. */
  readonly possibleCauses?: readonly PossibleCause[];
  /** How many of the conclusive runs had this failure. */
  readonly runs: { readonly failed: number; readonly of: number };
  /** The repetitions of the drill that had this failure, counted from 1. */
  readonly repetitions: readonly number[];
}

/** A failure on one cluster, before it is merged with those of other runs. */
export type RunFailure = Omit<DrillFailure, 'runs' | 'repetitions'>;

export interface ScenarioOutcome {
  readonly scenario: ScenarioName;
  readonly status: DrillStatus;
  /** Why the scenario is inconclusive or did not run. */
  readonly reason?: string;
  readonly runs: { readonly failed: number; readonly of: number };
  /** Noteworthy events that are not failures, such as two holders of a name during a cut. */
  readonly notes: readonly string[];
  readonly durationMs: number;
}

export interface DrillResult {
  readonly drill: DrillOutline;
  readonly status: DrillStatus;
  readonly scenarios: readonly ScenarioOutcome[];
  /** The failures, deduplicated by rule, location and scenario. */
  readonly failures: readonly DrillFailure[];
  readonly consistency?: Measurement;
  readonly watched: {
    readonly names: readonly string[];
    readonly views: readonly string[];
    /** The user's own names and views, and the expressions that reach their code. If all are empty, the best status is `survived`. */
    readonly own?: Readonly<Record<'names' | 'views' | 'expressions', readonly string[]>>;
    /** Write counts. `unchecked` writes were acknowledged but not read back after the last fault, so `lost` does not cover them. */
    readonly writes?: Readonly<Record<'acknowledged' | 'indeterminate' | 'lost' | 'duplicated' | 'unchecked', number>>;
  };
  /** A warning that `--explore` called nothing or wrote nothing. Also included in `coverage`. */
  readonly caveat?: string;
  /** An expression for `--at-most-one`, from a read that showed two leaders during a partition. */
  readonly splitRead?: string;
  /** Not included in reports. */
  readonly scriptDoubts?: readonly ScriptDoubt[];
  /** Sentences on what was watched and what was not. */
  readonly coverage: readonly string[];
  /** The gaps in this run's coverage, if nothing failed, followed by the history's notes. */
  readonly gaps?: readonly string[];
}

export type DrillProgress =
  | { readonly type: 'planned'; readonly root: string; readonly scenarios: readonly DrillOutline[] }
  | { readonly type: 'started'; readonly scenario: DrillOutline }
  /**
   * Sent at each step, and once a second after a drill's first step. `finished` and `total` count scenarios across all drills and
   * repetitions.
   */
  | RunProgress
  | { readonly type: 'finished'; readonly history: DrillHistory };

/** A scenario on one cluster of a drill that is still running. */
export interface ScenarioSoFar {
  readonly history: DrillHistory;
  /** An index into the history's `clusters`. */
  readonly cluster: number;
  readonly scenario: ScenarioName;
}

/** What is known of a `ScenarioSoFar`. */
export interface EarlyResult extends Pick<DrillResult, 'failures' | 'caveat'> {
  readonly outcome: ScenarioOutcome;
  /** Those of `failures` that the rest of the drill cannot overturn. It can overturn any other result, also a pass. */
  readonly certain: readonly DrillFailure[];
}

export interface DrillRun {
  /** The root of the Mix project, to which all places are relative. */
  readonly root: string;
  readonly histories: readonly DrillHistory[];
  /** The selected specs, with overrides and explored calls. Absent when a saved history is rendered, or the user declined `--explore`. */
  readonly specs?: readonly DrillSpec[];
}
