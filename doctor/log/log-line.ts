/** How the catalogue describes a log line, and what it may ask about the rest of the log. */
import type { Likelihood } from '../diagnosis';
import type { Placeholders } from '../placeholders';

export interface LogLine {
  /** Its wordings in different versions, as templates: see `template.ts`. The first that matches is used. */
  readonly forms: readonly string[];
  /** It is logged at an interval while a failure lasts. After a long pause it is another failure, and only the last is kept. */
  readonly repeats?: true;
  /** Any application logs it, so it does not count as a line about nodes. */
  readonly isOrdinary?: true;
}

/** A line that has causes. Any other only adds to what these say. */
export interface KnownLine extends LogLine {
  /** The project, and its file or module that writes the text. */
  readonly origin: string;
  /** What its words alone allow, most likely first. */
  readonly causes: readonly [string, ...string[]];
  /** Weighs them by its values and the rest of the log. Read it through `suspicionsOf`, which limits what it may claim. */
  suggests?(seen: Sighting, log: Log): readonly Suspicion[];
  /** It only reports the outcome: its `possible` causes are left out if another line explains its symptom. */
  readonly isVague?: true;
  /** What the line leaves open if none of its causes is certain, and how to find out. */
  readonly leavesOpen?: string | ((seen: Sighting, log: Log) => string | undefined);
  /** Whether the failure has ended. Then the line gives no cause, and is no evidence for another. */
  isOver?(seen: Sighting, log: Log): boolean;
}

/** All occurrences of a line that have the same values and source. */
export interface Sighting {
  /** The text of each hole of the template, without quotes. Not masked. */
  readonly values: Readonly<Record<string, string | undefined>>;
  /** The recognised part of the line, masked. */
  readonly text: string;
  readonly file: string | undefined;
  /** Equal for lines of one input that have the same pod, container or machine in their prefix. */
  readonly source: string;
  /** The first and the last line, from 1. */
  readonly line: number;
  readonly lastLine: number;
  readonly count: number;
  /** Of the first and the last line, if they have one: see `time.ts`. */
  readonly time: number | undefined;
  readonly lastTime: number | undefined;
  /** The place of the last occurrence among all recognised lines: a JSON record may hold several on one line. */
  readonly sequence: number;
}

export interface Log {
  all(line: LogLine): readonly Sighting[];
  /** What each source logged, in sightings of any line. */
  readonly bySource: ReadonlyMap<string, readonly Sighting[]>;
  /** Absent without the probe's output. */
  readonly present?: Present;
}

/** The cluster as the probe found it, which is taken to be later than the logs. */
export interface Present {
  readonly names: readonly string[];
  areLinked(a: string, b: string): boolean;
  /** Whether `from` reached epmd and the distribution port of `to`. */
  reaches(from: string, to: string): boolean;
}

export interface Suspicion {
  /** The id of a hypothesis of any symptom. */
  readonly cause: string;
  readonly likelihood: Likelihood;
  /** Other lines that support it. */
  readonly with: readonly Sighting[];
  /** The value of the line itself that separates this cause from its others. */
  readonly detail?: string | undefined;
  /** What follows from several lines together. It is shown before them. */
  readonly conclusion?: string;
  /** The log shows that it is over: it is reported only if nothing else is. */
  readonly isResolved?: true;
  /** For the command that confirms it. Those of the sightings are used without being named here. */
  readonly placeholders?: Placeholders;
}

const suspect =
  (likelihood: Likelihood) =>
  (cause: string, ...support: readonly (Sighting | undefined)[]): Suspicion => ({
    cause,
    likelihood,
    with: support.filter((sighting) => sighting !== undefined),
  });

export const certain = suspect('certain');
export const likely = suspect('likely');
export const possible = suspect('possible');

export const shownBy = (detail: string | undefined, suspicion: Suspicion): Suspicion => ({ ...suspicion, detail });

/**
 * What a line says. A cause is certain only if the line has no other, or a value or another line separates it from them.
 * A cause that is preferred without such a detail is at most likely, and the others are listed after it.
 */
export function suspicionsOf(line: KnownLine, seen: Sighting, log: Log): readonly Suspicion[] {
  const { causes } = line;
  const claimed = line.suggests?.(seen, log) ?? causes.map((cause) => (causes.length === 1 ? certain : possible)(cause));
  const isUnfounded = ({ cause, likelihood, with: others, conclusion, detail }: Suspicion) =>
    likelihood !== 'possible' &&
    causes.some((other) => other !== cause) &&
    others.length === 0 &&
    conclusion === undefined &&
    !Object.values(seen.values).includes(detail);
  const limited = claimed.map((one): Suspicion => (isUnfounded(one) ? { ...one, likelihood: 'likely' } : one));
  return claimed[0] && isUnfounded(claimed[0]) ? before(causes, ...limited) : limited;
}

/** The suspicions, and then the rest of `causes` as possible. */
export function before(causes: readonly string[], ...suspicions: readonly (Suspicion | undefined)[]): readonly Suspicion[] {
  const first = suspicions.filter((one) => one !== undefined);
  return [...first, ...causes.filter((cause) => !first.some((one) => one.cause === cause)).map((cause) => possible(cause))];
}

/** A sighting at most `above` lines before or `below` lines after a known position of another, such as a frame of its stack trace. */
export function beside(seen: Sighting, line: LogLine, log: Log, above: number, below: number): Sighting | undefined {
  const isClose = (at: number) => [seen.line, seen.lastLine].some((own) => at >= own - above && at <= own + below);
  return log.all(line).find((other) => other.source === seen.source && (isClose(other.line) || isClose(other.lastLine)));
}

/** The first sighting of a line from the same source within some lines of another. */
export function near(seen: Sighting, line: LogLine, log: Log, distance = 40): Sighting | undefined {
  return log
    .all(line)
    .find((other) => other.source === seen.source && other.line <= seen.lastLine + distance && other.lastLine >= seen.line - distance);
}

/** The first sighting of a line that the same source logged after the last occurrence of another. */
export function after(seen: Sighting, line: LogLine, log: Log, matches: (other: Sighting) => boolean = () => true): Sighting | undefined {
  return log.all(line).find((other) => other.source === seen.source && other.sequence > seen.sequence && matches(other));
}

/** The order of lines in different files is not known. */
export const mayPrecede = (earlier: Sighting, later: Sighting): boolean => earlier.file !== later.file || earlier.line <= later.lastLine;
