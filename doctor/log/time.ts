/** Parses a log line's time, as UTC unless it has an offset. Without ISO dates, two times are assumed to be under 12 hours apart. */

const secondsPerDay = 86_400;

/** Matches `HH:MM:SS` with an optional fraction, but not inside an IPv6 address. */
const clockTime = /(?<![\d:])([01]\d|2[0-3]):([0-5]\d):([0-5]\d)(?:[.,](\d{1,9}))?(?![\d:a-f])/;

const dateBeforeTime = /^(2\d{3})-(\d\d)-(\d\d)[T ]$/;

/** Matches `+02:00`, `-0530`, `+02`, ` +0200` and ` GMT+2`, but not the end of a range (`-12:30:05`) or a duration (` +10ms`). */
const offsetAfterTime = /^(?: ?(?:UTC|GMT)(?=[+-])| (?=[+-]\d\d:?\d\d)|(?=[+-]\d\d))([+-])(0\d|1[0-4]|\d)(?::?(00|30|45))?(?!\w|[:.]\d)/;

function offsetSecondsAt(rest: string): number {
  const [, sign, hours = 0, minutes = 0] = offsetAfterTime.exec(rest) ?? [];
  return (sign === '-' ? -1 : 1) * (Number(hours) * 3600 + Number(minutes) * 60);
}

/** Returns the line's time in seconds since 1970 if it has an ISO date, or else since midnight in UTC. */
export function timeOf(line: string): number | undefined {
  const match = clockTime.exec(line.slice(0, 400));
  if (!match) return undefined;
  const date = dateBeforeTime.exec(line.slice(Math.max(0, match.index - 11), match.index));
  const end = match.index + match[0].length;
  const local = Number(match[1]) * 3600 + Number(match[2]) * 60 + Number(`${match[3]}.${match[4] ?? 0}`);
  const seconds = local - offsetSecondsAt(line.slice(end, end + 16));
  if (date) return Date.UTC(Number(date[1]), Number(date[2]) - 1, Number(date[3])) / 1000 + seconds;
  return seconds - Math.floor(seconds / secondsPerDay) * secondsPerDay;
}

/**
 * Returns the seconds from `from` to `to`: between -12 and +12 hours, unless both have a date. Returns `NaN`, which fails every
 * comparison, if either time is unknown.
 */
export function elapsed(from: number | undefined, to: number | undefined): number {
  if (from === undefined || to === undefined) return Number.NaN;
  if (from >= secondsPerDay && to >= secondsPerDay) return to - from;
  return (((to % secondsPerDay) - (from % secondsPerDay) + 1.5 * secondsPerDay) % secondsPerDay) - secondsPerDay / 2;
}
