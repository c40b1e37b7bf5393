/** Finds known lines in a stream of text, in linear time and bounded memory. */

import { addToGroup, getOrCreate, groupBy } from '../../core/text/collections';
import { mask } from '../../core/text/mask';
import { createActivity } from './activity';
import { cleanLine } from './clean';
import { createLineSplitter } from './lines';
import type { Log, LogLine, LogMatch } from './log-line';
import { compileTemplate, type Match, maxMatchLength, type Template } from './template';
import { elapsed, timeOf } from './time';

/** The number of characters scanned per block. */
const blockSize = 131_072;

/** The maximum number of distinct matches kept per line pattern. */
export const maxMatchesPerPattern = 500;

/** A repeating line has paused if the gap since its last occurrence exceeds both `seconds` and `intervals` times its mean interval. */
const pauseThreshold = { seconds: 30, intervals: 4 };

export interface Scanner {
  /** Ends the current input and begins another, whose lines count from 1. */
  open(file: string | undefined): void;
  push(chunk: string): void;
  finish(): ScannedLog;
}

export interface ScannedLog extends Log {
  /** Whether a pattern that suggests causes had more than `maxMatchesPerPattern` distinct matches. */
  readonly isTruncated: boolean;
  /** Whether the input has timestamped log lines, recognized or not, and not just probe output. */
  readonly hasLogs: boolean;
  /** The number of non-empty lines, excluding probe output, and the number of those in which a known line starts. */
  readonly lines: number;
  readonly knownLines: number;
}

type Row = Pick<LogMatch, 'text' | 'time' | 'line' | 'source'>;

type MutableLogMatch = { -readonly [key in keyof LogMatch]: LogMatch[key] };

/** Copies a string, because a slice would keep the whole block that it came from in memory. */
const detachedCopy = (text: string): string => [...text].join('');

interface Patterns {
  /** Matches wherever a form may begin. */
  readonly starts: RegExp;
  readonly byFirstChar: ReadonlyMap<string, readonly { readonly line: LogLine; readonly template: Template }[]>;
}

const patternCache = new WeakMap<readonly LogLine[], Patterns>();

/** Builds one regex from many pattern sequences. Common prefixes are merged as in a trie, so additional sequences cost little. */
function anyOf(sequences: readonly (readonly string[])[]): string {
  const rests = new Map<string, string[][]>();
  for (const [first, ...rest] of sequences) {
    if (first === undefined) return '';
    addToGroup(rests, first, rest);
  }
  const branches = [...rests].map(([first, rest]) => first + anyOf(rest)).join('|');
  return rests.size > 1 ? `(?:${branches})` : branches;
}

function patternsOf(known: readonly LogLine[]): Patterns {
  const forms = known.flatMap((line) => line.forms.map((form) => ({ line, template: compileTemplate(form) })));
  const starts = new RegExp(anyOf(forms.map(({ template }) => template.start)), 'g');
  return { starts, byFirstChar: groupBy(forms, ({ template }) => template.firstChar) };
}

function hasPaused({ time, lastTime, count }: LogMatch, now: number | undefined): boolean {
  const interval = elapsed(time, lastTime) / (count - 1);
  return interval > 0 && elapsed(lastTime, now) > Math.max(pauseThreshold.seconds, pauseThreshold.intervals * interval);
}

export function createScanner(known: readonly LogLine[]): Scanner {
  const { starts, byFirstChar } = getOrCreate(patternCache, known, () => patternsOf(known));

  const sightings = new Map(known.map((line) => [line, new Map<string, MutableLogMatch>()]));
  /** The end offset in `rows` of each pattern's last match, so that two forms of one line do not count the same text. */
  const matchedUpTo = new Map<LogLine, number>();
  const activity = createActivity();
  let isTruncated = false;
  let hasLogs = false;
  const counts = { lines: 0, knownLines: 0 };
  /** The last line number added to each count, so that no line is counted twice. */
  let counted = { lines: 0, knownLines: 0 };
  let file: string | undefined;
  let input = 0;
  let sequence = 0;
  let source = '0';
  let rows: Row[] = [];
  let size = 0;
  let splitter = createLineSplitter(addLine);

  function count(what: keyof typeof counts, line: number): void {
    if (counted[what] !== line) counts[what]++;
    counted[what] = line;
  }

  function addLine(raw: string, line: number): void {
    // Skip probe output: it has its own reader, and its node names would be mistaken for the logging node's.
    if (raw.includes('netsplit-probe v')) return;
    const clean = cleanLine(raw);
    // A line without a prefix continues the one before it.
    if (clean.source !== undefined) source = `${input} ${clean.source}`;
    if (clean.text === '') return;
    count('lines', line);
    const time = timeOf(raw);
    hasLogs ||= time !== undefined;
    if (time !== undefined) activity.record(source, time);
    rows.push({ text: clean.text, time, line, source });
    size += clean.text.length + 1;
    if (size >= blockSize) scan(maxMatchLength);
  }

  /**
   * Searches the buffered rows for matches. The last rows, at least `lookahead` characters, stay buffered, and matches that start there
   * wait for the next block.
   */
  function scan(lookahead: number): void {
    const text = rows.map((row) => row.text).join('\n');
    let kept = rows.length;
    let limit = size;
    while (kept > 0 && size - limit < lookahead) limit -= (rows[--kept]?.text.length ?? 0) + 1;
    let index = -1;
    let rowEnd = 0;
    starts.lastIndex = 0;
    for (let start = starts.exec(text); start && start.index < limit; start = starts.exec(text)) {
      const offset = start.index;
      while (rowEnd <= offset) rowEnd += (rows[++index]?.text.length ?? 0) + 1;
      for (const { line, template } of byFirstChar.get(text.charAt(offset)) ?? []) {
        const match = offset < (matchedUpTo.get(line) ?? 0) ? undefined : template.matchAt(text, offset);
        const row = rows[index];
        if (!match || !row) continue;
        matchedUpTo.set(line, match.end);
        record(line, match, row);
      }
      starts.lastIndex = offset + 1;
    }
    for (const [line, end] of matchedUpTo) matchedUpTo.set(line, end - limit);
    rows = rows.slice(kept);
    size -= limit;
  }

  function record(line: LogLine, match: Match, row: Row): void {
    const seen = sightings.get(line);
    if (!seen) return;
    const key = `${row.source}\n${Object.entries(match.values).join('\n')}`;
    sequence++;
    if (!line.isOrdinary) count('knownLines', row.line);
    const earlier = seen.get(key);
    const { time } = row;
    if (earlier) {
      if (line.repeats && hasPaused(earlier, time)) Object.assign(earlier, { line: row.line, count: 0, time });
      earlier.lastTime = time;
      earlier.count++;
      earlier.sequence = sequence;
      earlier.lastLine = row.line;
    } else if (seen.size >= maxMatchesPerPattern) isTruncated ||= 'causes' in line;
    else {
      const values = Object.fromEntries(Object.entries(match.values).map(([hole, value]) => [hole, detachedCopy(value)]));
      const text = detachedCopy(mask(match.shown()));
      seen.set(detachedCopy(key), {
        values,
        text,
        file,
        source: detachedCopy(row.source),
        line: row.line,
        lastLine: row.line,
        count: 1,
        sequence,
        time,
        lastTime: time,
      });
    }
  }

  function flush(): void {
    splitter.end();
    scan(0);
  }

  return {
    open(name) {
      flush();
      file = name;
      counted = { lines: 0, knownLines: 0 };
      source = String(++input);
      splitter = createLineSplitter(addLine);
    },
    push: (chunk) => splitter.push(chunk),
    finish() {
      flush();
      const lists = new Map([...sightings].map(([line, seen]) => [line, [...seen.values()]]));
      const bySource = groupBy([...lists.values()].flat(), ({ source }) => source);
      return { all: (line) => lists.get(line) ?? [], bySource, pauseAt: activity.pauseAt, isTruncated, hasLogs, ...counts };
    },
  };
}
