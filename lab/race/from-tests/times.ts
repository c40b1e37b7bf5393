/**
 * Writes recorded times relative to the recording, so that a race file still works when they have passed. Rows and arguments use the same expressions.
 *
 * In source that has not been through `relativeTimes`, a time is `\0KIND TEXT\0`. Neither SQL nor inspected terms hold that character.
 */
import { elixirString } from '../../../core/text/elixir';

/** `utc`, `naive` and `date` are Elixir's structs, `zone:NAME` is a DateTime in that zone, `text` a string, and `stored` a string in a column of times. */
const marked = /\0(\S+) ([^\0]+)\0/g;
const time = /(\d{4}-\d\d-\d\d)(?:([T ])(\d\d:\d\d)(:\d\d)?(?:\.(\d{1,6}))?(Z|[+-]\d\d(?::\d\d)?)?)?/;
const day = 86_400;

/** The first lines of a setup, if the file has a time. */
export const clock = `# Times are relative to this moment, as they were to the recording.
now = DateTime.truncate(DateTime.utc_now(), :second)`;

/** Such as the epoch and 9999-12-31, which stand for "always" and "never". */
const isFixed = (text: string) => text < '1971' || text > '9000';

export const hasTimes = (source: string | null | undefined): boolean => source?.includes('\0') ?? false;

/** Marks the times in the SQL literal of a column of dates or timestamps, or of arrays or ranges of them. */
export const markTimes = (literal: string): string =>
  literal.replace(new RegExp(time, 'g'), (text) => (isFixed(text) ? text : `\0${text.length > 10 ? 'utc' : 'date'} ${text}\0`));

/** A heredoc whose text is `sql`, with each marked time interpolated. */
export function heredoc(sql: string): string {
  if (!hasTimes(sql)) return `~S"""\n${sql}\n"""`;
  return `"""\n${sql.replace(/\\|#(?=\{)/g, '\\$&').replace(marked, '#{$&}')}\n"""`;
}

/** `recordedAt` is in milliseconds. A string stays as it is if `isText`, as when a text column holds it. */
export function relativeTimes(source: string, recordedAt: number, isText: (text: string) => boolean): string {
  return source.replace(marked, (_, kind: string, text: string) => {
    const [, date = '', separator, minutes, seconds, fraction, offset] = time.exec(text) ?? [];
    const moved = () => (minutes === undefined ? dateOf(Date.parse(date), recordedAt) : dateTimeOf(text, recordedAt));
    if (kind === 'text' || kind === 'stored') {
      if (isFixed(text) || (kind === 'text' && isText(text))) return elixirString(text);
      const clockPart =
        minutes === undefined ? '' : `${separator}%H:%M${seconds ? ':%S' : ''}${fraction ? `.${fraction}` : ''}${offset ?? ''}`;
      return `Calendar.strftime(${moved()}, "%Y-%m-%d${clockPart}")`;
    }
    const utc = isFixed(text) ? `~${kind === 'date' ? 'D' : 'U'}[${text}${kind === 'naive' ? 'Z' : ''}]` : moved();
    if (kind.startsWith('zone:')) return `DateTime.shift_zone!(${utc}, ${elixirString(kind.slice('zone:'.length))})`;
    return kind === 'naive' ? `DateTime.to_naive(${utc})` : utc;
  });
}

function dateOf(ms: number, recordedAt: number): string {
  const days = Math.floor(ms / 1000 / day) - Math.floor(recordedAt / 1000 / day);
  return days === 0 ? 'DateTime.to_date(now)' : `Date.add(DateTime.to_date(now), ${days})`;
}

function dateTimeOf(text: string, recordedAt: number): string {
  const [, date, , minutes, seconds = ':00', fraction = '', offset = 'Z'] = time.exec(text) ?? [];
  const ms = Date.parse(`${date}T${minutes}${seconds}${offset.length === 3 ? `${offset}:00` : offset}`);
  // A full or half hour was chosen rather than read from a clock, as for a booking or the start of a day. It keeps its time of day.
  if (ms % 1_800_000 === 0 && Number(fraction) === 0)
    return `DateTime.new!(${dateOf(ms, recordedAt)}, ~T[${new Date(ms).toISOString().slice(11, 19)}${fraction && `.${fraction}`}])`;
  // `now` is rounded down and the recording up, so that nothing past moves into the future.
  const moved = `DateTime.add(now, ${durationOf(ms / 1000 - Math.ceil(recordedAt / 1000))})`;
  return fraction === '' ? moved : `%{${moved} | microsecond: {${Number(fraction.padEnd(6, '0'))}, ${fraction.length}}}`;
}

/** `7 * 86_400 - 2` */
function durationOf(seconds: number): string {
  const days = Math.round(seconds / day);
  const rest = seconds - days * day;
  if (Math.abs(seconds) < day - 60) return String(seconds);
  return `${days} * 86_400${rest === 0 ? '' : ` ${rest < 0 ? '-' : '+'} ${Math.abs(rest)}`}`;
}
