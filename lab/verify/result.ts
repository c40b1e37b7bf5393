/** What `netsplit verify` saw of two versions, and what it concludes: plain data. Types only. */
import type { DrillFailure } from '../drill/result';
import type { Place } from '../history/place';
import type { History } from '../history/race';
import type { TestResult } from '../race/proof/suite';
import type { RaceFailure } from '../race/result';
import type { Stop } from '../stop';

export type Failure = RaceFailure | DrillFailure;

/** Something that the larger side did or did not do during a fault, in one run. */
export interface Service {
  /** Completes "the larger side no longer": `accepts writes`. */
  readonly what: string;
  readonly isProvided: boolean;
}

/** One `on` of a script. */
export interface ScriptCall {
  /** The function, or else the whole expression. */
  readonly callee: string;
  readonly answer: string;
  readonly hasReturned: boolean;
  /** Where its node was: `whole` without a fault, and `smaller` on any side without a majority. In an `unnoticed` cut any call may time out. */
  readonly side: 'whole' | 'larger' | 'smaller' | 'unnoticed';
}

/** A race, a scenario of a drill file, or a default scenario, on one version. */
export interface Check {
  /** The same for both versions. */
  readonly id: string;
  readonly kind: 'race' | 'drill' | 'default';
  readonly name: string;
  readonly place?: Place | undefined;
  /** `skipped`: it does not apply to this application. */
  readonly status: 'passed' | 'failed' | 'skipped' | 'inconclusive';
  readonly reason?: string | undefined;
  /** Errors and warnings, whatever silences them. Their places are those of this version. */
  readonly failures: readonly Failure[];
  readonly acceptUnavailable?: string | undefined;
  /** Of a drill: its conclusive runs. */
  readonly runs?: number;
  /** Of a drill: whether it saw an expression, a name or a group of the user's own. */
  readonly watchesOwnCode?: boolean;
  /** Of a drill: what any node did at any time, with or without a fault. */
  readonly basics?: readonly Service[];
  readonly services?: readonly Service[];
  /** Of a script: the calls of each run. */
  readonly calls?: readonly (readonly ScriptCall[])[];
  /** Of a race: its calls without an overlap, or why they cannot run so. */
  readonly inTurn?: History | string | undefined;
  /** Of a race: whether it accepts two successes as long as the state is sound. */
  readonly acceptsAnswers?: boolean | undefined;
  /** Of a race: its deadlocks and hangs, also accepted ones. */
  readonly hangs?: readonly string[];
}

export interface Suite {
  readonly results: readonly TestResult[];
  /** The ids of the skipped and excluded tests. */
  readonly skipped?: readonly string[];
  /** Why `mix test` did not get to its end. */
  readonly error?: string;
  /** What the fence blocked, which may be the cause of any failure. */
  readonly blocked?: string;
}

export interface VersionResults {
  readonly checks: readonly Check[];
  readonly tests?: Suite;
}

export interface Comparison {
  /** As the user named it. */
  readonly ref: string;
  readonly before: VersionResults;
  readonly after: VersionResults;
  /** The race and drill files of the commit that have been changed or deleted. */
  readonly edited?: readonly string[];
  /** Why parts did not run. */
  readonly problems: readonly string[];
}

export interface VerifyRun extends Comparison {
  readonly root: string;
  readonly repository: string;
  readonly commit: string;
  /** The files that differ from the commit, also untracked ones, relative to `root`. */
  readonly changed: readonly string[];
  /** Whether results for the commit came from the cache. */
  readonly isReused: boolean;
  readonly stopped?: Stop['why'] | undefined;
}

export interface Reason {
  /** `accepted` and `note` do not affect the verdict. */
  readonly kind: 'worse' | 'not-fixed' | 'unknown' | 'accepted' | 'note';
  readonly message: string;
  /** A loss of availability, which `accept_unavailable` would accept. */
  readonly isAcceptable?: true;
  readonly place?: Place | undefined;
}

export interface Verdict {
  readonly verdict: 'fixed' | 'not-fixed' | 'worse' | 'not-reproduced';
  /** One sentence that starts with the verdict. */
  readonly conclusion: string;
  /** The gravest first. */
  readonly reasons: readonly Reason[];
}

export interface VerifyProgress {
  readonly type: 'progress';
  /** The counts and the time are those of the present part, such as the races at the commit. */
  readonly finished: number;
  readonly total: number;
  readonly remainingMs: number;
  readonly text: string;
}

/** How a check behaves differently, whether or not it passes. */
export interface Changes {
  /** Losses of availability, as sentences. A file can accept these. */
  readonly losses: readonly string[];
  readonly others: readonly Reason[];
}
