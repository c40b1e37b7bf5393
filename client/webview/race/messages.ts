/** What the race page and the extension say to each other. */
import type { Place } from '../../../core/picture/types';
import type { RaceFile } from '../../../core/workspace/protocol';
import { isOpenPlace, type OpenPlace } from '../messages';

export interface Step extends Partial<Place> {
  readonly side: 'a' | 'b';
  readonly node: string;
  readonly label: string;
  readonly process?: string;
  /** No operation: the process of the first run dies here. */
  readonly dies?: true;
  /** Of a test on two nodes: what the step does to the store, or that both nodes restart here. */
  readonly role?: 'write' | 'read';
  readonly isRestart?: boolean;
}

/** A failure of `--format json`, at the read that went stale, or else at the write. See docs/formats.md. */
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
  readonly remedy?: string;
  /** Of a finding: those of the linter that it confirms, and the other places at which its cause fails. */
  readonly confirms?: readonly (Place & { readonly rule: string })[];
  readonly sameCause?: readonly Place[];
  /** Of a test on two nodes. */
  readonly store?: {
    readonly name: string;
    readonly declared?: Place;
    readonly hasEdit: boolean;
    readonly design?: { readonly kind: string; readonly name?: string; readonly project?: string };
  };
}

/** What *Find a fix* has found. See docs/formats.md. */
export interface Fix {
  readonly title?: string;
  readonly caveats?: readonly string[];
  /** What was run. */
  readonly proof?: string;
  /** Only of a proven edit. `before` is null for a new file. */
  readonly files?: readonly { readonly path: string; readonly before: string | null; readonly after: string }[];
  readonly applied?: boolean;
  /** An edit that ends the race and is not proven, at the place of the code or the test that says why. */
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
export interface Outcome {
  readonly status: 'passed' | 'survived' | 'skipped' | 'inconclusive' | 'not-run';
  readonly reason?: string;
  /** In place of the usual sentence for the status. */
  readonly verdict?: string;
  /** What was tried in this scenario, and what the whole run did and did not cover. */
  readonly tried: readonly string[];
  readonly coverage: readonly string[];
}

/** The page keeps it over a reload of the window. */
export interface ShownRace {
  readonly format: typeof shownFormat;
  /** URI of the project's folder. */
  readonly root: string;
  /** The id of its item in the Testing view. */
  readonly item: string;
  readonly scenario: Partial<Place> & { readonly name: string; readonly notes: readonly string[] };
  /** One of the two. */
  readonly failure?: Failure;
  readonly outcome?: Outcome;
  readonly fix?: Fix;
  /** The scenario is a whole race of a race file, so there is nothing to save. */
  readonly isSaved: boolean;
  /** It is no race: the scenario is a test with its steps on two nodes. */
  readonly isTwoNodes?: true;
  /** Why this is not the result of the scenario's last run. */
  readonly outdated?: string;
}

/** Raise it when `ShownRace` changes: a page that was kept in another format is closed. */
export const shownFormat = 2;

const buttons = ['save-race', 'run-race', 'explain-race', 'find-fix', 'preview-fix', 'design-store', 'verify-fix'] as const;

export type RaceRequest = OpenPlace | { readonly type: (typeof buttons)[number] };

export function isRaceRequest(value: unknown): value is RaceRequest {
  const { type } = Object(value) as Readonly<Record<string, unknown>>;
  return isOpenPlace(value) || buttons.some((button) => button === type);
}

export function isShownRace(value: unknown): value is ShownRace {
  const { format, failure, outcome } = Object(value) as Partial<ShownRace>;
  return format === shownFormat && Array.isArray(failure?.steps ?? outcome?.tried);
}
