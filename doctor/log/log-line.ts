/** Types for the catalogue's log line patterns, and helpers for querying the rest of the log. */
import type { Likelihood } from '../diagnosis';
import type { Placeholders } from '../placeholders';
import type { Activity } from './activity';

export interface LogLine {
  /** The line's wordings across versions, as templates (see `template.ts`). The first match wins. */
  readonly forms: readonly string[];
  /** Set if the line is logged periodically while a failure lasts. A long pause starts a new failure, and only the last one is kept. */
  readonly repeats?: true;
  /** Set for a line that any application may log. It is not counted among the recognized cluster lines. */
  readonly isOrdinary?: true;
}

/** A line that points to causes. Other `LogLine`s only provide context for these. */
export interface KnownLine extends LogLine {
  /** The project, and its file or module, that emits the line. */
  readonly origin: string;
  /** The causes that the line's text alone allows, most likely first. */
  readonly causes: readonly [string, ...string[]];
  /** Ranks the causes using the captured values and the rest of the log. Call it through `suspicionsOf`, which caps its confidence. */
  suggests?(seen: LogMatch, log: Log): readonly Suspicion[];
  /** Set if the line reports only an outcome. Its `possible` causes are dropped if another line explains the same symptom. */
  readonly isVague?: true;
  /** Advice on how to narrow down the cause, shown if none of the line's causes is certain. */
  readonly leavesOpen?: string | ((seen: LogMatch, log: Log) => string | undefined);
  /** Whether the failure has ended. If so, the line suggests no cause and is not used as evidence. */
  isOver?(seen: LogMatch, log: Log): boolean;
}

/** All occurrences of a line that have the same values and source. */
export interface LogMatch {
  /** The text captured by each template placeholder, unquoted. Secrets are not masked. */
  readonly values: Readonly<Record<string, string | undefined>>;
  /** The matched part of the line, with secrets masked. */
  readonly text: string;
  readonly file: string | undefined;
  /** Identifies the writer: the input, plus the pod, container or machine in the line's prefix. */
  readonly source: string;
  /** The 1-based line numbers of the first and last occurrence. */
  readonly line: number;
  readonly lastLine: number;
  readonly count: number;
  /** The times of the first and last occurrence as `timeOf` returns them, if logged. */
  readonly time: number | undefined;
  readonly lastTime: number | undefined;
  /** The position of the last occurrence among all matches. Line numbers are not enough: a JSON record may hold several matches. */
  readonly sequence: number;
}

export interface Log {
  all(line: LogLine): readonly LogMatch[];
  /** All matches, grouped by `source`. */
  readonly bySource: ReadonlyMap<string, readonly LogMatch[]>;
  readonly pauseAt: Activity['pauseAt'];
  /** The cluster's current state. Absent without probe output. */
  readonly present?: ProbedState;
}

/** The cluster as the probe found it, assumed to be more recent than the logs. */
export interface ProbedState {
  readonly names: readonly string[];
  areLinked(a: string, b: string): boolean;
  /** Whether `from` reached epmd and the distribution port of `to`. */
  reaches(from: string, to: string): boolean;
}

export interface Suspicion {
  /** The id of a hypothesis of any symptom. */
  readonly cause: string;
  readonly likelihood: Likelihood;
  /** Other log matches that support this cause. */
  readonly with: readonly LogMatch[];
  /** The captured value that distinguishes this cause from the line's other causes. */
  readonly detail?: string | undefined;
  /** An inference from several lines, shown before them in the evidence. */
  readonly conclusion?: string;
  /**
   * Set if the log shows that the failure has ended. A line with only such causes is reported only for a single node's log with no ongoing
   * failure and no probe output.
   */
  readonly isResolved?: true;
  /** Extra values for the confirming command. Values captured by the matches are added automatically. */
  readonly placeholders?: Placeholders;
}

const suspicionFactory =
  (likelihood: Likelihood) =>
  (cause: string, ...support: readonly (LogMatch | undefined)[]): Suspicion => ({
    cause,
    likelihood,
    with: support.filter((sighting) => sighting !== undefined),
  });

export const certain = suspicionFactory('certain');
export const likely = suspicionFactory('likely');
export const possible = suspicionFactory('possible');

export const withDistinguishingValue = (detail: string | undefined, suspicion: Suspicion): Suspicion => ({ ...suspicion, detail });

/**
 * Returns the causes that a matched line suggests. A cause stays certain only if it is the line's only cause, or is backed by a captured
 * value, another line or a `conclusion`. Otherwise it is at most likely and, if it comes first, the line's other causes are added as
 * possible.
 */
export function suspicionsOf(line: KnownLine, seen: LogMatch, log: Log): readonly Suspicion[] {
  const { causes } = line;
  const claimed = line.suggests?.(seen, log) ?? causes.map((cause) => (causes.length === 1 ? certain : possible)(cause));
  const isUnfounded = ({ cause, likelihood, with: others, conclusion, detail }: Suspicion) =>
    likelihood !== 'possible' &&
    causes.some((other) => other !== cause) &&
    others.length === 0 &&
    conclusion === undefined &&
    !Object.values(seen.values).includes(detail);
  const limited = claimed.map((one): Suspicion => (isUnfounded(one) ? { ...one, likelihood: 'likely' } : one));
  return claimed[0] && isUnfounded(claimed[0]) ? withRemainingCauses(causes, ...limited) : limited;
}

/** The suspicions, and then the rest of `causes` as possible. */
export function withRemainingCauses(causes: readonly string[], ...suspicions: readonly (Suspicion | undefined)[]): readonly Suspicion[] {
  const first = suspicions.filter((one) => one !== undefined);
  return [...first, ...causes.filter((cause) => !first.some((one) => one.cause === cause)).map((cause) => possible(cause))];
}

/**
 * Finds a match of `line`, such as a stack frame, at most `above` lines before or `below` lines after the first or last occurrence of
 * `seen`, in the same source.
 */
export function findAdjacent(seen: LogMatch, line: LogLine, log: Log, above: number, below: number): LogMatch | undefined {
  const isClose = (at: number) => [seen.line, seen.lastLine].some((own) => at >= own - above && at <= own + below);
  return log.all(line).find((other) => other.source === seen.source && (isClose(other.line) || isClose(other.lastLine)));
}

/** Finds the first match of `line` from the same source within `distance` lines of `seen`. */
export function findNearby(seen: LogMatch, line: LogLine, log: Log, distance = 40): LogMatch | undefined {
  return log
    .all(line)
    .find((other) => other.source === seen.source && other.line <= seen.lastLine + distance && other.lastLine >= seen.line - distance);
}

/** Finds the first match of `line` that the same source logged after the last occurrence of `seen`. */
export function findLater(
  seen: LogMatch,
  line: LogLine,
  log: Log,
  matches: (other: LogMatch) => boolean = () => true,
): LogMatch | undefined {
  return log.all(line).find((other) => other.source === seen.source && other.sequence > seen.sequence && matches(other));
}

/** Whether `earlier` may have been logged before `later`. Always true across files, whose order is unknown. */
export const mayPrecede = (earlier: LogMatch, later: LogMatch): boolean => earlier.file !== later.file || earlier.line <= later.lastLine;
