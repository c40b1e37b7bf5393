/** The picture of a drill as plain data. The lab computes it; the editor's page and the HTML file draw it. Times are milliseconds since the cluster's start. */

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
  | 'acknowledged'
  | 'indeterminate'
  | 'lost'
  | 'duplicated';

export interface Stretch {
  readonly from: number;
  readonly to: number;
}

export interface Span extends Stretch {
  readonly kind: SpanKind;
  /** Written on it, or `short` where there is no room. */
  readonly label?: string;
  readonly short?: string;
  /** For the tooltip and the text alternative, in place of the label. */
  readonly detail?: string;
  /** A failure is about it. The same may be by design at another time. */
  readonly isBlamed?: true;
}

export interface Cut extends Span {
  readonly sides: readonly (readonly string[])[];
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
  /** Its version, its cuts from the database, the names that it held, and its calls and writes. */
  readonly rows: readonly Row[];
}

/** A stretch of one cluster's life. */
export interface Scene extends Stretch {
  readonly cuts: readonly Cut[];
  readonly lanes: readonly Lane[];
  /** For the whole cluster: how many holders a name or the names of a module had, and whether the nodes agreed. */
  readonly summaries: readonly Row[];
  /** How many more names there were. */
  readonly namesNotDrawn: number;
}

export interface Step {
  readonly at: number;
  readonly text: string;
  readonly node?: string;
  readonly place?: Place;
}

export interface Runs {
  readonly failed: number;
  readonly of: number;
}

/** A finding of `netsplit check` that can cause a failure. */
export interface PossibleCause {
  readonly rule: string;
  readonly message: string;
  readonly place: Place;
  /** It has a fix or a suggestion. */
  readonly hasEdit?: boolean;
  readonly source?: string;
}

export interface Failure {
  readonly rule: string;
  /** A stored picture may have none. It is then an error. */
  readonly severity?: string;
  /** What happened, in a few words: `Two leaders: a and d`. */
  readonly headline?: string;
  readonly message: string;
  readonly place: Place;
  /** The text of that line, if it could be read. */
  readonly source?: string;
  readonly scenario: string;
  readonly runs: Runs;
  readonly steps: readonly Step[];
  readonly details: readonly string[];
  readonly possibleCauses?: readonly PossibleCause[];
  /** Indexes into `scenes`: its scenario, and what the same cluster went through before, if a step lies there. */
  readonly scene?: number;
  readonly sceneBefore?: number;
}

export interface Scenario {
  readonly name: string;
  readonly status: Status;
  readonly runs: Runs;
  readonly notes: readonly string[];
  readonly durationMs: number;
  /** An index into `scenes`: its first run. A scenario with a failure is drawn there. */
  readonly scene?: number;
}

export interface Picture {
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
  /** Sentences on what was watched and what was not. */
  readonly coverage: readonly string[];
}
