/**
 * Rewrites recorded times as offsets from the current time, so that a saved race file still works later. A time in a row and the same time
 * in an argument get the same offset.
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

/** Defines `now` at the start of the setup, in race files that contain times. */
export const nowBindingSource = `# Times are relative to this moment, as they were to the recording.
now = DateTime.truncate(DateTime.utc_now(), :second)`;

/** Whether a time is a sentinel for "always" or "never", such as the epoch or 9999-12-31, which must not be shifted. */
const isSentinelTime = (text: string) => text < '1971' || text > '9000';

export const hasTimes = (source: string | null | undefined): boolean => source?.includes('\0') ?? false;

/** Marks the times in the SQL literal of a column of dates or timestamps, or of arrays or ranges of them. */
export const markTimes = (literal: string): string =>
  literal.replace(new RegExp(timePattern, 'g'), (text) =>
    isSentinelTime(text) ? text : `\0${text.length > 10 ? 'utc' : 'date'} ${text}\0`,
  );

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
    const [, date = '', separator, minutes, seconds, fraction, offset] = timePattern.exec(text) ?? [];
    const moved = () =>
      minutes === undefined ? relativeDateSource(Date.parse(date), recordedAt) : relativeDateTimeSource(text, recordedAt);
    if (kind === 'text' || kind === 'stored') {
      if (isSentinelTime(text) || (kind === 'text' && isText(text))) return elixirString(text);
      const clockPart =
        minutes === undefined ? '' : `${separator}%H:%M${seconds ? ':%S' : ''}${fraction ? `.${fraction}` : ''}${offset ?? ''}`;
      return `Calendar.strftime(${moved()}, "%Y-%m-%d${clockPart}")`;
    }
    const utc = isSentinelTime(text) ? `~${kind === 'date' ? 'D' : 'U'}[${text}${kind === 'naive' ? 'Z' : ''}]` : moved();
    if (kind.startsWith('zone:')) return `DateTime.shift_zone!(${utc}, ${elixirString(kind.slice('zone:'.length))})`;
    return kind === 'naive' ? `DateTime.to_naive(${utc})` : utc;
  });
}

function relativeDateSource(ms: number, recordedAt: number): string {
  const days = Math.floor(ms / 1000 / secondsPerDay) - Math.floor(recordedAt / 1000 / secondsPerDay);
  return days === 0 ? 'DateTime.to_date(now)' : `Date.add(DateTime.to_date(now), ${days})`;
}

function relativeDateTimeSource(text: string, recordedAt: number): string {
  const [, date, , minutes, seconds = ':00', fraction = '', offset = 'Z'] = timePattern.exec(text) ?? [];
  const ms = Date.parse(`${date}T${minutes}${seconds}${offset.length === 3 ? `${offset}:00` : offset}`);
  // Keep the time of day of an exact hour or half hour: it was probably chosen, as for a booking, rather than read from a clock.
  if (ms % 1_800_000 === 0 && Number(fraction) === 0)
    return `DateTime.new!(${relativeDateSource(ms, recordedAt)}, ~T[${new Date(ms).toISOString().slice(11, 19)}${fraction && `.${fraction}`}])`;
  // `now` is rounded down and the recording time is rounded up, so that a past time does not become a future one.
  const moved = `DateTime.add(now, ${durationSource(ms / 1000 - Math.ceil(recordedAt / 1000))})`;
  return fraction === '' ? moved : `%{${moved} | microsecond: {${Number(fraction.padEnd(6, '0'))}, ${fraction.length}}}`;
}

/** Formats seconds as an Elixir expression, such as `7 * 86_400 - 2`. */
function durationSource(seconds: number): string {
  const days = Math.round(seconds / secondsPerDay);
  const rest = seconds - days * secondsPerDay;
  if (Math.abs(seconds) < secondsPerDay - 60) return String(seconds);
  return `${days} * 86_400${rest === 0 ? '' : ` ${rest < 0 ? '-' : '+'} ${Math.abs(rest)}`}`;
}
