/** Types for the results of both versions in `netsplit verify`, and for its verdict. */

import type { DrillFailure } from '../drill/result';
import type { BlockedAccess } from '../history/fence';
import type { Place } from '../history/place';
import type { History } from '../history/race';
import type { ResultClass } from '../history/result';
import type { TestResult } from '../race/proof/suite';
import type { RaceFailure } from '../race/result';
import type { Stop } from '../stop';

export type Failure = RaceFailure | DrillFailure;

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

/** The result, on one version, of a race, a drill file's scenario, or a default scenario. */
export interface Check {
  /** Identifies the check across both versions. */
  readonly id: string;
  readonly kind: 'race' | 'drill' | 'default';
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

export interface VersionResults {
  readonly checks: readonly Check[];
  readonly tests?: SuiteResult;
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
  /** `accepted` and `note` do not affect the verdict. */
  readonly kind: 'worse' | 'not-fixed' | 'unknown' | 'accepted' | 'note';
  readonly message: string;
  /** A loss of availability, which `accept_unavailable` would accept. */
  readonly isAcceptable?: true;
  /** The `--repeat` that can tell a fix from chance. */
  readonly repeat?: number | undefined;
  /** It is about something that is the same in both versions. */
  readonly isAsBefore?: true;
  readonly place?: Place | undefined;
}

export interface Verdict {
  readonly verdict: 'fixed' | 'not-fixed' | 'worse' | 'not-reproduced';
  /** Whether the run could not tell. The verdict is then `not-reproduced`. */
  readonly inconclusive: boolean;
  /** One sentence that starts with the verdict. */
  readonly conclusion: string;
  /** Sorted with the most serious first. */
  readonly reasons: readonly VerdictReason[];
}

export interface VerifyProgress {
  readonly type: 'progress';
  /** `finished`, `total` and `remainingMs` cover only what is running now, such as the drills of both versions. */
  readonly finished: number;
  readonly total: number;
  readonly remainingMs: number;
  readonly text: string;
}

/** The differences in a check's behaviour between the two versions, whether or not it passes. */
export interface BehaviourChanges {
  /** Losses of availability, as sentences. A file can allow these with `accept_unavailable`. */
  readonly losses: readonly string[];
  readonly others: readonly VerdictReason[];
}
