/** What `netsplit drill` found: plain data for the reports, the picture and the editor. Types only. */
import type { Severity } from '../../core/lint/rule';
import type { DrillHistory, Label, Outline, ScenarioName } from '../history/drill';
import type { Place } from '../history/place';
import type { DrillSpec } from './spec';

/** `survived`: nothing failed, but there was no expression, name or view of the user's own, or `--explore` wrote nothing. */
export type DrillStatus = 'failed' | 'passed' | 'survived' | 'inconclusive' | 'not-run';

export interface DrillStep {
  /** Milliseconds since the cluster's start. */
  readonly at: number;
  readonly text: string;
  readonly node?: Label;
  readonly place?: Place;
}

/** A finding of `netsplit check` that can cause a failure. */
export interface PossibleCause {
  readonly rule: string;
  readonly message: string;
  readonly place: Place;
  /** It has a fix or a suggestion. */
  readonly hasEdit?: boolean;
}

export interface DrillFailure {
  readonly rule: string;
  readonly severity: Severity;
  /** What happened, in a few words: `Two leaders: a and d`. */
  readonly headline?: string;
  readonly message: string;
  readonly place: Place;
  readonly scenario: ScenarioName;
  /** Where it first showed: an index into the history's `clusters`, the time, and the nodes concerned. */
  readonly cluster: number;
  readonly at: number;
  readonly nodes: readonly Label[];
  /** What led to it, with earlier scenarios on the same cluster. */
  readonly steps: readonly DrillStep[];
  /** A line each: the names that were lost, what each node sees, the values that are missing. */
  readonly details: readonly string[];
  /** The command adds them, since they need the sources. */
  readonly possibleCauses?: readonly PossibleCause[];
  /** "n of m runs". */
  readonly runs: { readonly failed: number; readonly of: number };
}

export interface ScenarioOutcome {
  readonly scenario: ScenarioName;
  readonly status: DrillStatus;
  /** Why it is inconclusive or did not run. */
  readonly reason?: string;
  readonly runs: { readonly failed: number; readonly of: number };
  /** What happened and is no failure, such as two holders during a cut. */
  readonly notes: readonly string[];
  readonly durationMs: number;
}

export interface DrillResult {
  readonly drill: Outline;
  readonly status: DrillStatus;
  readonly scenarios: readonly ScenarioOutcome[];
  /** One for each rule, place and scenario. */
  readonly failures: readonly DrillFailure[];
  readonly watched: {
    readonly names: readonly string[];
    readonly views: readonly string[];
    /** Those of them that are the user's own, and the expressions that reach their code. With none of the three, a scenario only survives. */
    readonly own?: Readonly<Record<'names' | 'views' | 'expressions', readonly string[]>>;
    /** `unchecked`: acknowledged, but not read back after the last fault. `lost` says nothing about those. */
    readonly writes?: Readonly<Record<'acknowledged' | 'indeterminate' | 'lost' | 'duplicated' | 'unchecked', number>>;
  };
  /** Set if `--explore` called nothing or wrote nothing. It is also the first sentence of `coverage`. */
  readonly caveat?: string;
  /** An expression for `--at-most-one`, from a read that showed two leaders during a partition. */
  readonly splitRead?: string;
  /** Sentences on what was watched and what was not. */
  readonly coverage: readonly string[];
  /** What this run left open, and the user can close. */
  readonly gaps?: readonly string[];
}

export type DrillProgress =
  | { readonly type: 'planned'; readonly root: string; readonly drills: readonly Outline[] }
  | { readonly type: 'started'; readonly drill: Outline }
  /** At each step. Scenarios are counted over all drills and repetitions. */
  | { readonly type: 'progress'; readonly finished: number; readonly total: number; readonly text: string; readonly remainingMs: number }
  | { readonly type: 'finished'; readonly history: DrillHistory };

export interface DrillRun {
  /** The root of the Mix project, to which all places are relative. */
  readonly root: string;
  readonly histories: readonly DrillHistory[];
  /** The drills as they ran, with what was explored. A rendered history has none. */
  readonly specs?: readonly DrillSpec[];
}
