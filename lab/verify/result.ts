/** Types for the results of both versions in `netsplit verify`, and for its verdict. */

import type { RunProgress } from '../../core/lab/progress';
import type { DrillFailure } from '../drill/result';
import type { BlockedAccess } from '../history/fence';
import type { Place } from '../history/place';
import type { History } from '../history/race';
import type { ResultClass } from '../history/result';
import type { TestResult } from '../race/proof/suite';
import type { RaceFailure } from '../race/result';
import type { Stop } from '../stop';
import type { StoreResult, TwoNodeFailure, UnexplainedFailure } from '../two-nodes/result';

export type Failure = RaceFailure | DrillFailure | TwoNodeFailure;

/**
 * A capability, such as accepting writes, and whether it was provided: by the majority side during a fault (`Check.services`), or by any
 * node at any time (`Check.basics`).
 */
export interface CapabilityStatus {
  /** A verb phrase such as `accepts writes`, which completes "the larger side no longer …". */
  readonly what: string;
  readonly isProvided: boolean;
}

/** One `on` call in a scripted drill. */
export interface ScriptCall {
  /** The name of the called function, or else the text of the whole expression. */
  readonly callee: string;
  readonly answer: string;
  readonly class: ResultClass | undefined;
  /**
   * The calling node's side: `whole` if it reaches all nodes, `larger` if it reaches a majority, otherwise `smaller`. `unnoticed` means
   * that the node was not told of a cut by a closed connection, so any call may time out.
   */
  readonly side: 'whole' | 'larger' | 'smaller' | 'unnoticed';
}

/** The result, on one version, of a race, a drill file's scenario, a default scenario, or a test on two nodes. */
export interface Check {
  /** Identifies the check across both versions. */
  readonly id: string;
  readonly kind: 'race' | 'drill' | 'default' | 'test';
  readonly name: string;
  readonly place?: Place | undefined;
  /** `skipped`: the scenario does not apply to this application. `survived`: nothing failed, but none of the user's code was checked. */
  readonly status: 'passed' | 'survived' | 'failed' | 'skipped' | 'inconclusive';
  readonly reason?: string | undefined;
  /**
   * The failures, including suppressed ones, but not a race's failures of severity `info`. Their locations refer to this version's source.
   */
  readonly failures: readonly Failure[];
  readonly acceptUnavailable?: string | undefined;
  /** Drills only: the number of conclusive runs. */
  readonly runs?: number;
  /** Drills only: how many of them failed. */
  readonly failedRuns?: number;
  /** Drills only: the drill that has this scenario. `runs` exceeds its `repeat` for `boot`, which each cluster runs. */
  readonly drill?: { readonly id: string; readonly name: string; readonly repeat: number };
  /** Drills only: whether the drill monitored any expression, registered name or process group from the user's code. */
  readonly watchesOwnCode?: boolean;
  /** Drills only: whether any node ever accepted a write or held each exclusive role, in any scenario of the drill. */
  readonly basics?: readonly CapabilityStatus[];
  readonly services?: readonly CapabilityStatus[];
  /** Scripts only: the repetitions in which the script injected a fault. */
  readonly faultedRepetitions?: readonly number[];
  /** Scripted drills only: the calls of each run. */
  readonly calls?: readonly (readonly ScriptCall[])[];
  /**
   * Races only: the history of running the calls serially, or the error that prevented it. Undefined if they were not run, or the fence
   * blocked something.
   */
  readonly inTurn?: History | string | undefined;
  /** Races only: whether `accept :answers` applies, which allows both calls to succeed if the state is consistent. */
  readonly acceptsAnswers?: boolean | undefined;
  /** Races only: the message of a failure of severity `info`, if the status is `passed` in spite of one. */
  readonly info?: string | undefined;
  /** Races only: see `ScenarioResult.refusal`. */
  readonly refusal?: string | undefined;
  /** Races only: the deadlocks and hangs that occurred, including accepted ones. */
  readonly hangs?: readonly string[];
  /** Tests only: whether it is `skipped` because it already fails on one node. */
  readonly failsAlone?: boolean;
  /** Tests only: a failure on two nodes that is no finding, because neither a store nor a crash explains it. */
  readonly unexplained?: UnexplainedFailure;
}

export interface SuiteResult {
  readonly results: readonly TestResult[];
  /** The ids of the skipped and excluded tests. */
  readonly skipped?: readonly string[];
  /** The reason that `mix test` did not finish. */
  readonly error?: string;
  /** Each access that the fence blocked, if there was any. */
  readonly blocked?: readonly BlockedAccess[];
  /** The ids of the failed tests that passed in a rerun. Undefined until the reruns have finished. */
  readonly flaky?: readonly string[];
  /** The ids of the tests that failed in a rerun in which the fence blocked nothing. */
  readonly failedUnblocked?: readonly string[];
}

/** What the working tree's tests did on two nodes, besides the `Check` of each. */
export interface TwoNodeResult {
  readonly ran: number;
  readonly onTwoNodes: number;
  readonly stores: readonly StoreResult[];
  /** Whether a Repo is on SQLite. The two nodes then share a file, which they would not in production. */
  readonly hasSqlite?: boolean;
  /** The changed test files that do not compile with this version. */
  readonly leftOut?: readonly string[];
  /** The reason that the tests did not run with this version. */
  readonly error?: string;
}

/** State that requests write on one node, and that no test has shown to work on two. */
export interface OpenState {
  readonly name: string;
  readonly place: Place;
  /** Why the tests that use it prove nothing. */
  readonly reason?: string | undefined;
}

export interface VersionResults {
  readonly checks: readonly Check[];
  readonly tests?: SuiteResult;
  /** Only with `--from-tests`. */
  readonly twoNodes?: TwoNodeResult;
}

export interface Comparison {
  /** The git ref of the old version, as the user typed it. */
  readonly ref: string;
  readonly before: VersionResults;
  readonly after: VersionResults;
  /** The commit's race files, drill files and test files that have been changed or deleted. */
  readonly edited?: readonly string[];
  /** Whether both versions have the same code and configuration in production. */
  readonly isCodeUnchanged?: boolean;
  /** Only with `--from-tests`. */
  readonly open?: readonly OpenState[];
  /** The files that were edited while the versions ran. */
  readonly editedDuringRun?: readonly string[];
  /** A message for each phase, such as the drills or the tests, that could not be compared. */
  readonly problems: readonly string[];
}

export interface VerifyRun extends Comparison {
  readonly root: string;
  readonly repository: string;
  readonly commit: string;
  /** The files that differ from the commit, also untracked ones, relative to `root`. */
  readonly changed: readonly string[];
  /** The changed files that a run may depend on, without the tests and their configuration. */
  readonly changedCode?: readonly string[];
  /** Whether the commit's results came from the cache for at least one phase. */
  readonly isReused: boolean;
  readonly stopped?: Stop['why'] | undefined;
}

export interface VerdictReason {
  /** `accepted`, `note` and `open` do not affect the verdict. */
  readonly kind: 'worse' | 'not-fixed' | 'unknown' | 'accepted' | 'note' | 'open';
  readonly message: string;
  /** A loss of availability that may be meant, and that `accept_unavailable` would accept. */
  readonly isAcceptable?: true;
  /** The `--repeat` that can tell a fix from chance. */
  readonly repeat?: number | undefined;
  /** It is about something that is the same in both versions. */
  readonly isAsBefore?: true;
  /** The id of the check that it is about. */
  readonly check?: string;
  readonly place?: Place | undefined;
}

export interface Verdict {
  readonly verdict: 'fixed' | 'not-fixed' | 'worse' | 'not-reproduced';
  /** Whether the run could not tell. The verdict is then `not-reproduced`. */
  readonly inconclusive: boolean;
  /** One sentence that starts with the verdict. With `--from-tests`, others say what is still open and which test to write. */
  readonly conclusion: string;
  /** Sorted with the most serious first. */
  readonly reasons: readonly VerdictReason[];
}

/** The counts and `remainingMs` cover only what is running now, such as the drills of both versions. */
export type VerifyProgress = RunProgress;

/** A loss of availability. A file can allow it with `accept_unavailable`, but no report suggests that for a call that raises or exits. */
export interface Loss {
  readonly message: string;
  readonly isCrash?: boolean;
}

/** The differences in a check's behaviour between the two versions, whether or not it passes. */
export interface BehaviourChanges {
  readonly losses: readonly Loss[];
  readonly others: readonly VerdictReason[];
}
