/** Messages between the race page and the extension. */
import type { Place } from '../../../core/picture/types';
import type { RaceFile } from '../../../core/workspace/protocol';
import { isOpenPlace, type OpenPlace } from '../messages';

export interface Step extends Partial<Place> {
  readonly side: 'a' | 'b';
  readonly node: string;
  readonly label: string;
  readonly process?: string;
  /** Marks the point at which the first attempt's process is killed, rather than an operation. */
  readonly dies?: true;
  /** Two-node tests only: `role` is the step's access to the store, and `isRestart` marks a restart of both nodes. */
  readonly role?: 'write' | 'read';
  readonly isRestart?: boolean;
}

/** A race failure as in `--format json`, located at the stale read, or else at the write. See docs/lab/json.md. */
export interface Failure extends Place {
  readonly rule: string;
  readonly severity?: string;
  /** The write that acts on the stale read, if it is at another line. */
  readonly write?: Place;
  readonly message: string;
  readonly nodes: 1 | 2;
  /** Call `b` is the retry of call `a`. */
  readonly isRetry?: true;
  readonly calls: Readonly<Record<Step['side'], string>>;
  readonly steps: readonly Step[];
  readonly differences: readonly string[];
  readonly raceFile?: RaceFile;
  readonly whyNoRaceFile?: string;
  readonly remedy?: string;
  /**
   * Set once the failure is reported as a finding: `confirms` lists the lint findings that it confirms, and `sameCause` other failures with
   * the same cause.
   */
  readonly confirms?: readonly (Place & { readonly rule: string })[];
  readonly sameCause?: readonly Place[];
  /** Two-node tests only: the store that the failure is about. */
  readonly store?: {
    readonly name: string;
    readonly declared?: Place;
    readonly hasEdit: boolean;
    readonly design?: { readonly kind: string; readonly name?: string; readonly project?: string };
  };
}

/** The result of *Find a fix*. See docs/lab/json.md. */
export interface Fix {
  readonly title?: string;
  readonly caveats?: readonly string[];
  /** Describes the runs that proved the fix. */
  readonly proof?: string;
  /** The changed files, present only for a proven fix. `before` is null for a new file. */
  readonly files?: readonly { readonly path: string; readonly before: string | null; readonly after: string }[];
  readonly applied?: boolean;
  /** A candidate that removes the race but could not be proven. Its location is the code or test that `reason` refers to. */
  readonly withheld?: Place & {
    readonly title: string;
    readonly verdict: string;
    readonly reason: string;
    readonly caveats: readonly string[];
    readonly hunks: string;
  };
  /** Why not all edits were tried. */
  readonly stopped?: string;
  /** The edits that were rejected. */
  readonly tried: readonly { readonly title: string; readonly reason: string }[];
  readonly remedy?: string;
}

/** A run of the scenario that had no failure. */
export interface NonFailingOutcome {
  readonly status: 'passed' | 'survived' | 'info' | 'skipped' | 'inconclusive' | 'not-run';
  readonly reason?: string;
  /** Overrides the default message for the status. */
  readonly verdict?: string;
  /** `tried` describes this scenario's runs; `coverage` describes what the whole run did and did not cover. */
  readonly tried: readonly string[];
  readonly coverage: readonly string[];
}

/** The race page's data. Persisted across window reloads. */
export interface ShownRace {
  readonly format: typeof pageStateVersion;
  /** URI of the project's folder. */
  readonly root: string;
  /** The id of the scenario's item in the Testing view. */
  readonly item: string;
  readonly scenario: Partial<Place> & { readonly name: string; readonly notes: readonly string[] };
  /** Either `failure` or `outcome` is set. */
  readonly failure?: Failure;
  readonly outcome?: NonFailingOutcome;
  readonly fix?: Fix;
  /** True if there is no race file to save: a race file already declares exactly this scenario, or it is a two-node test. */
  readonly isSaved: boolean;
  /** Set if the scenario is not a race, but a test whose steps ran on two nodes. */
  readonly isTwoNodes?: true;
  /** Set if the page shows an older run. Explains why the latest run did not replace it. */
  readonly outdated?: string;
}

/** Increment when `ShownRace` changes. A page persisted in another format is closed instead of restored. */
export const pageStateVersion = 2;

const buttonRequestTypes = ['save-race', 'run-race', 'explain-race', 'find-fix', 'preview-fix', 'design-store', 'verify-fix'] as const;

export type RaceRequest = OpenPlace | { readonly type: (typeof buttonRequestTypes)[number] };

export function isRaceRequest(value: unknown): value is RaceRequest {
  const { type } = Object(value) as Readonly<Record<string, unknown>>;
  return isOpenPlace(value) || buttonRequestTypes.some((button) => button === type);
}

export function isShownRace(value: unknown): value is ShownRace {
  const { format, failure, outcome } = Object(value) as Partial<ShownRace>;
  return format === pageStateVersion && Array.isArray(failure?.steps ?? outcome?.tried);
}
