/**
 * Moves recorded times to the present, so that a replay sees them as old as its test did. `isChosenTime` decides how a time moves. A replay
 * applies that at once (`movedTime`), and a race file holds it as an expression (`relativeTimes`). A time in a row and the same time in an
 * argument move alike.
 * Generated source first holds each time as a marker, `\0KIND TEXT\0`, which `relativeTimes` replaces. NUL is a safe delimiter, since
 * neither SQL nor inspected terms contain it.
 */
import { elixirString } from '../../../core/text/elixir';

/**
 * Matches a time marker. The kinds `utc`, `naive` and `date` are Elixir structs, `zone:NAME` is a DateTime in that zone, `text` is a
 * string, and `stored` is a string in a time column.
 */
const timeMarkerPattern = /\0(\S+) ([^\0]+)\0/g;
const timePattern = /(\d{4}-\d\d-\d\d)(?:([T ])(\d\d:\d\d)(:\d\d)?(?:\.(\d{1,6}))?(Z|[+-]\d\d(?::\d\d)?)?)?/;
const secondsPerDay = 86_400;
const halfHourMs = 1_800_000;

/** Defines `now` at the start of the setup, in race files that contain times. */
export const nowBindingSource = `# Times are relative to this moment, as they were to the recording.
now = DateTime.truncate(DateTime.utc_now(), :second)`;

/** Whether a time is a sentinel for "always" or "never", such as the epoch or 9999-12-31, which must not be shifted. */
const isSentinelTime = (text: string) => text < '1971' || text > '9000';

export const hasTimes = (source: string | null | undefined): boolean => source?.includes('\0') ?? false;

/** Replaces the times in a column of dates or timestamps, or of arrays or ranges of them. */
export const replaceTimes = (value: string, replace: (time: string) => string): string =>
  value.replace(new RegExp(timePattern, 'g'), (text) => (isSentinelTime(text) ? text : replace(text)));

/** Marks the times in the SQL literal of such a column. */
export const markTimes = (literal: string): string => replaceTimes(literal, (text) => `\0${text.length > 10 ? 'utc' : 'date'} ${text}\0`);

/** Whether a marked time stays as it is. A string does if `isText` returns true, as when a text column holds it. */
export const isFixedTime = (kind: string, text: string, isText: (text: string) => boolean): boolean =>
  isSentinelTime(text) || (kind === 'text' && isText(text));

/** A time relative to the recording: `days` from its date at the same time of day, or `seconds` from its moment. */
type Offset = { readonly days: number } | { readonly seconds: number };

const dayOf = (ms: number): number => Math.floor(ms / 1000 / secondsPerDay);

/** Returns the epoch milliseconds of a time, without its fraction of a second. */
function wholeSecondsOf(text: string): number {
  const [, date, , minutes = '00:00', seconds = ':00', , offset = 'Z'] = timePattern.exec(text) ?? [];
  return Date.parse(`${date}T${minutes}${seconds}${offset.length === 3 ? `${offset}:00` : offset}`);
}

function offsetOf(text: string, recordedAt: number): Offset {
  const ms = wholeSecondsOf(text);
  // The present is rounded down and the recording time is rounded up, so that a past time does not become a future one.
  return isChosenTime(text, recordedAt) ? { days: dayOf(ms) - dayOf(recordedAt) } : { seconds: ms / 1000 - Math.ceil(recordedAt / 1000) };
}

/**
 * Whether a time was probably chosen, as for a booking, rather than read from a clock. That holds for a date, an exact hour or half hour,
 * and the end of a day. It also holds for a whole minute that is hours away, unless it is as far away as "now plus two hours" would be.
 */
function isChosenTime(text: string, recordedAt: number): boolean {
  const [ms, fraction] = [wholeSecondsOf(text), timePattern.exec(text)?.[5] ?? ''];
  const isFar = Math.abs(ms - recordedAt) > 2 * halfHourMs;
  const lag = (((recordedAt - ms) % halfHourMs) + halfHourMs) % halfHourMs;
  const isRound = (ms % 60_000 === 0 && Number(fraction) === 0) || /23:59:59(?:\.(?:0+|9+))?(?![.\d])/.test(text);
  return (ms % halfHourMs === 0 && Number(fraction) === 0) || (isRound && isFar && lag > 60_000);
}

/** A move of recorded times, in milliseconds. */
export interface Move {
  readonly recordedAt: number;
  /** The present. */
  readonly now: number;
  /** How much later than `recordedAt` the rows were read, if the lab added some. */
  readonly laterMs?: number;
}

/** Returns the time in the same format, as `relativeTimes` would compute it at `now`. A `direction` of -1 undoes the move. */
export function movedTime(text: string, { recordedAt, now, laterMs = 0 }: Move, direction: 1 | -1 = 1): string {
  const [, date, separator, minutes, seconds, fraction, offset = ''] = timePattern.exec(text) ?? [];
  const by = isChosenTime(text, recordedAt)
    ? (dayOf(now) - dayOf(recordedAt)) * secondsPerDay
    : Math.floor(now / 1000) - Math.ceil((recordedAt + laterMs) / 1000);
  const moved = new Date(Date.parse(`${date}T${minutes ?? '00:00'}${seconds ?? ':00'}Z`) + direction * by * 1000).toJSON();
  // A string may have the shape of a time without being one, as in a test of a validation.
  if (!moved) return text;
  const clock = minutes && `${separator}${moved.slice(11, seconds ? 19 : 16)}${fraction ? `.${fraction}` : ''}${offset}`;
  return moved.slice(0, 10) + (clock ?? '');
}

/** A heredoc whose text is `sql`, with each marked time interpolated. */
export function heredoc(sql: string): string {
  if (!hasTimes(sql)) return `~S"""\n${sql}\n"""`;
  return `"""\n${sql.replace(/\\|#(?=\{)/g, '\\$&').replace(timeMarkerPattern, '#{$&}')}\n"""`;
}

/**
 * Replaces time markers with Elixir expressions relative to `now`. `recordedAt` is in epoch milliseconds. A string is left unchanged if
 * `isText` returns true, as when a text column holds it.
 */
export function relativeTimes(source: string, recordedAt: number, isText: (text: string) => boolean): string {
  return source.replace(timeMarkerPattern, (_, kind: string, text: string) => {
    const [, , separator, minutes, seconds, fraction, offset] = timePattern.exec(text) ?? [];
    const moved = () => relativeSource(text, offsetOf(text, recordedAt));
    if (kind === 'text' || kind === 'stored') {
      if (isFixedTime(kind, text, isText)) return elixirString(text);
      const clockPart =
        minutes === undefined ? '' : `${separator}%H:%M${seconds ? ':%S' : ''}${fraction ? `.${fraction}` : ''}${offset ?? ''}`;
      return `Calendar.strftime(${moved()}, "%Y-%m-%d${clockPart}")`;
    }
    const utc = isSentinelTime(text) ? `~${kind === 'date' ? 'D' : 'U'}[${text}${kind === 'naive' ? 'Z' : ''}]` : moved();
    if (kind.startsWith('zone:')) return `DateTime.shift_zone!(${utc}, ${elixirString(kind.slice('zone:'.length))})`;
    return kind === 'naive' ? `DateTime.to_naive(${utc})` : utc;
  });
}

function relativeSource(text: string, offset: Offset): string {
  const [, , , minutes, , fraction = ''] = timePattern.exec(text) ?? [];
  if ('seconds' in offset) {
    const moved = `DateTime.add(now, ${durationSource(offset.seconds)})`;
    return fraction === '' ? moved : `%{${moved} | microsecond: {${Number(fraction.padEnd(6, '0'))}, ${fraction.length}}}`;
  }
  const date = offset.days === 0 ? 'DateTime.to_date(now)' : `Date.add(DateTime.to_date(now), ${offset.days})`;
  if (minutes === undefined) return date;
  return `DateTime.new!(${date}, ~T[${new Date(wholeSecondsOf(text)).toISOString().slice(11, 19)}${fraction && `.${fraction}`}])`;
}

/** Formats seconds as an Elixir expression, such as `7 * 86_400 - 2`. */
function durationSource(seconds: number): string {
  const days = Math.round(seconds / secondsPerDay);
  const rest = seconds - days * secondsPerDay;
  if (Math.abs(seconds) < secondsPerDay - 60) return String(seconds);
  return `${days} * 86_400${rest === 0 ? '' : ` ${rest < 0 ? '-' : '+'} ${Math.abs(rest)}`}`;
}
