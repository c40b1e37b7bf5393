/** Parses a log line's time of day. Dates and zones are ignored, so two times are assumed to be under 12 hours apart. */

const secondsPerDay = 86_400;

/** Matches `HH:MM:SS` with an optional fraction, but not inside an IPv6 address. */
const clockTime = /(?<![\d:])([01]\d|2[0-3]):([0-5]\d):([0-5]\d)(?:[.,](\d{1,9}))?(?![\d:a-f])/;

/** Returns the line's time in seconds since midnight. */
export function timeOf(line: string): number | undefined {
  const match = clockTime.exec(line.slice(0, 400));
  return match ? Number(match[1]) * 3600 + Number(match[2]) * 60 + Number(`${match[3]}.${match[4] ?? 0}`) : undefined;
}

/**
 * Returns the seconds from `from` to `to`, between -12 and +12 hours. Returns `NaN`, which fails every comparison, if either time is
 * unknown.
 */
export function elapsed(from: number | undefined, to: number | undefined): number {
  return from === undefined || to === undefined ? Number.NaN : ((to - from + 1.5 * secondsPerDay) % secondsPerDay) - secondsPerDay / 2;
}
