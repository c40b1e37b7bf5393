/**
 * The data behind a drill's result page. The lab computes it, and the editor and the HTML file render it. Times are milliseconds since the
 * cluster started.
 */
import type { MeasuredSide } from '../lab/sides';

/** The path is relative to the root of the Mix project, and the line counts from 1. */
export interface Place {
  readonly path: string;
  readonly line: number;
}

export type Status = 'failed' | 'passed' | 'survived' | 'inconclusive' | 'not-run';

export type SpanKind =
  | 'silent'
  | 'closed'
  | 'up'
  | 'changing'
  | 'frozen'
  | 'down'
  | 'broken'
  | 'old'
  | 'new'
  | 'holds'
  | 'shares'
  | 'twin'
  | 'one'
  | 'many'
  | 'none'
  | 'agree'
  | 'wrong'
  | 'failing'
  | 'raises'
  | 'sees'
  | 'read'
  | 'unread'
  | 'stale'
  | 'acknowledged'
  | 'indeterminate'
  | 'lost'
  | 'duplicated';

export interface TimeRange {
  readonly from: number;
  readonly to: number;
}

export interface Span extends TimeRange {
  readonly kind: SpanKind;
  /** The text drawn on the span. `short` replaces it if it does not fit. */
  readonly label?: string;
  readonly short?: string;
  /** Replaces the label in the tooltip and in the text version of the timeline. */
  readonly detail?: string;
  /** Whether a failure refers to this span. The kind alone cannot tell, since the same state may be expected at other times. */
  readonly isBlamed?: true;
}

export interface Cut extends Span {
  readonly sides: readonly (readonly string[])[];
  /** The pairs of nodes whose link is silent even within a side. */
  readonly silentLinks?: readonly (readonly [string, string])[];
}

export interface Mark {
  readonly at: number;
  readonly kind: 'crash' | 'kill' | 'clock';
  readonly label?: string;
  readonly detail: string;
}

export interface Row {
  readonly title: string;
  readonly spans: readonly Span[];
}

export interface Lane {
  readonly node: string;
  readonly states: readonly Span[];
  readonly marks: readonly Mark[];
  /** Extra rows for the node: its code version, its cuts from the database, the names it held, and its calls and writes. */
  readonly rows: readonly Row[];
}

/** The timeline of one cluster over a period of time. */
export interface Scene extends TimeRange {
  readonly cuts: readonly Cut[];
  readonly lanes: readonly Lane[];
  /** Cluster-wide rows: the number of holders of a name (or of a module's names), and whether the nodes agreed. */
  readonly summaries: readonly Row[];
  /** The number of watched process names left out of the chart. */
  readonly namesNotDrawn: number;
}

export interface Step {
  readonly at: number;
  readonly text: string;
  readonly node?: string;
  /** A call with its value, to draw in the node's lane. */
  readonly label?: string;
  readonly place?: Place;
}

export interface RunCounts {
  readonly failed: number;
  readonly of: number;
}

/** A finding of `netsplit check` that can cause a failure. */
export interface PossibleCause {
  readonly rule: string;
  readonly message: string;
  readonly place: Place;
  /** Whether the finding has a fix or a suggestion. */
  readonly hasEdit?: boolean;
  readonly source?: string;
}

export interface Failure {
  readonly rule: string;
  /** May be missing in stored results, where it defaults to `error`. */
  readonly severity?: string;
  /** A short summary, such as `Two leaders: a and d`. */
  readonly headline?: string;
  readonly message: string;
  readonly place: Place;
  /** The source line at `place`, if it could be read. */
  readonly source?: string;
  readonly scenario: string;
  readonly runs: RunCounts;
  readonly steps: readonly Step[];
  readonly details: readonly string[];
  readonly possibleCauses?: readonly PossibleCause[];
  /**
   * Indexes into `scenes`. `scene` shows the failing scenario. `sceneBefore` shows the cluster's earlier history, if a step falls in it.
   */
  readonly scene?: number;
  readonly sceneBefore?: number;
}

export interface Scenario {
  readonly name: string;
  readonly status: Status;
  readonly runs: RunCounts;
  readonly notes: readonly string[];
  readonly durationMs: number;
  /** The index in `scenes` of the scenario's first run. A failed scenario is drawn with its failure instead. */
  readonly scene?: number;
}

export type { MeasuredSide };

/** The result of a drill's `put` and `get`. */
export interface Measurement {
  readonly level: 'linearizable' | 'eventual';
  readonly headline: string;
  /** The calls that succeeded. */
  readonly calls: number;
  /** The reads that are not linearizable, whatever the level. */
  readonly violations: number;
  /** Empty without a cut. */
  readonly sides: readonly MeasuredSide[];
  /** Whether the nodes agreed after each fault. Absent if they could not be compared. */
  readonly agreed?: boolean;
  readonly behaved?: 'CP' | 'AP';
  /** `agreed` and `behaved` in words. */
  readonly conclusion: string;
}

export interface Picture {
  readonly consistency?: Measurement;
  readonly name: string;
  readonly place?: Place;
  readonly nodes: number;
  readonly status: Status;
  /** The git ref of a deploy's old version. */
  readonly from?: string;
  readonly isExplored?: true;
  /** Why the drill ended early. */
  readonly stopped?: string;
  readonly failures: readonly Failure[];
  readonly scenarios: readonly Scenario[];
  readonly scenes: readonly Scene[];
  /** Sentences that describe which parts of the application the drill did and did not monitor. */
  readonly coverage: readonly string[];
}
