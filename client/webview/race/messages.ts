/** Messages between the race page and the extension. */

import type { Place } from '../../../core/picture/types';
import type { FailureView, ResultView } from '../../../core/picture/view';
import { isOpenPlace, type OpenPlace, type ResultOrigin } from '../messages';

/** The result of *Find a fix*. See docs/lab/json.md. */
export interface Fix {
  readonly title?: string;
  /** Starts with a sentence for each conflict. */
  readonly caveats?: readonly string[];
  readonly conflicts?: readonly (Place & { readonly message: string })[];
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
  readonly status: Exclude<ResultView['status'], 'failed'>;
  readonly reason?: string | undefined;
  /** Overrides the default message for the status. */
  readonly verdict?: string | undefined;
  /** `tried` describes this scenario's runs; `coverage` describes what the whole run did and did not cover. */
  readonly tried: readonly string[];
  readonly coverage: readonly string[];
}

/** The race page's data. Persisted across window reloads. */
export interface ShownRace extends ResultOrigin {
  readonly format: typeof pageStateVersion;
  readonly scenario: Partial<Place> & { readonly name: string; readonly notes: readonly string[] };
  /** Either `failure` or `outcome` is set. */
  readonly failure?: FailureView;
  readonly outcome?: NonFailingOutcome;
  readonly fix?: Fix;
  /** True if there is no race file to save: a race file already declares exactly this scenario, or it is a two-node test. */
  readonly isSaved: boolean;
  /** Set if the scenario is not a race, but a test whose steps ran on two nodes. */
  readonly isTwoNodes?: true;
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
