/**
 * Reduces a time to whether it was still ahead when a run ended. Two readings of a clock never agree, but a token that is still valid
 * differs from one that has expired. The present counts as past, so it does not matter whether a call touched `updated_at`.
 */
import type { Run } from '../../history/race';

export const pastTime = '<time>';
export const futureTime = '<future time>';
/** A time so close to the end of a run that a slower run would have passed it. It never appears in an `Outcome`. */
export const imminentTime = '<imminent time>';

/** PostgreSQL rounds to a column's precision, so it may store "now" as half a second ahead. */
const roundingMs = 600;
const imminentMs = 4000;

/** Returns the placeholder for a time in epoch milliseconds. */
export function tenseOf(ms: number, { endedAt }: Run): string {
  const ahead = ms - (endedAt ?? Number.POSITIVE_INFINITY);
  return ahead > imminentMs ? futureTime : ahead > roundingMs ? imminentTime : pastTime;
}

/** Parses a timestamp as PostgreSQL, SQLite or Elixir prints it. One without an offset is in UTC, as Ecto stores it. */
export function parseTimestamp(text: string): number {
  const offset = /(?:Z|[+-]\d\d(?::\d\d)?)$/.exec(text)?.[0] ?? '';
  return Date.parse(text.replace(' ', 'T') + (offset === '' ? 'Z' : offset.length === 3 ? ':00' : ''));
}

/** Whether one of two compared values is a future time and the other a past one. */
export const differInTense = (x: string, y: string): boolean => x !== y && [x, y].every((text) => text === pastTime || text === futureTime);
