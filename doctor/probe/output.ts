/** Finds the output of `probe.exs` among other lines, and checks that all of it arrived. */

import { tryOrUndefined } from '../../core/text/attempt';
import { parseReport } from './parse-report';
import type { Report } from './report';

/** Thrown if the input contains unusable probe output. The message explains why, and what to do. */
export class ProbeOutputError extends Error {}

export interface ProbeReader {
  /** Takes chunks of any size. */
  readonly push: (chunk: string) => void;
  /** Returns one report per probe run, in input order. Throws a `ProbeOutputError` if the output is unusable. */
  readonly reports: () => readonly Report[];
}

const formatVersion = '1';
const marker = 'netsplit-probe v';

/** An upper bound for a line of probe output. Longer lines are truncated from the start. */
const maxLineLength = 1_000_000;

/** After the marker: format version, run, number of the line and number of lines. A JSON object follows. */
const headerPattern = /^(\d{1,4}) (\d{1,12}) (\d{1,7})\/(\d{1,7}) /;

interface Run {
  readonly total: number;
  readonly records: Map<number, unknown>;
}

export function createProbeReader(): ProbeReader {
  const runs = new Map<string, Run>();
  let otherVersion: string | undefined;
  let pending = '';

  const push = (chunk: string): void => {
    const end = chunk.lastIndexOf('\n') + 1;
    if (end > 0) {
      readLines(pending + chunk.slice(0, end));
      pending = '';
    }
    pending += chunk.slice(end);
    if (pending.length > 2 * maxLineLength) {
      readLines(pending);
      pending = pending.slice(-maxLineLength);
    }
  };

  function readLines(lines: string): void {
    for (const text of lines.split(marker).slice(1)) {
      const [match, version, id = '', index, total] = headerPattern.exec(text) ?? [];
      if (match === undefined) continue;
      if (version !== formatVersion) otherVersion = version;
      const run = runs.get(id) ?? { total: Number(total), records: new Map() };
      runs.set(id, run);
      const record = recordIn(text.slice(match.length));
      if (record !== undefined && Number(index) >= 1 && Number(index) <= run.total) run.records.set(Number(index), record);
    }
  }

  const reports = (): readonly Report[] => {
    readLines(pending);
    if (otherVersion !== undefined) {
      throw new ProbeOutputError(
        `The probe's output has format ${otherVersion}, and this Netsplit reads format ${formatVersion}. Run the script that this version prints with \`netsplit doctor --probe\`.`,
      );
    }
    return [...runs.values()].map(({ total, records }) => {
      const report = records.size === total ? parseReport([...records.values()]) : undefined;
      if (report) return report;
      const problem =
        records.size < total ? `is truncated: ${total - records.size} of its ${total} lines are missing or cut off` : 'is damaged';
      throw new ProbeOutputError(`The probe's output ${problem}. Run it again, and redirect the output to a file instead of copying it.`);
    });
  };

  return { push, reports };
}

/** The object at the start of `text`. What follows it, such as a prompt or the rest of a JSON log line, is ignored. */
function recordIn(text: string): unknown {
  // The probe writes no backslash, so these come from a collector that put the line into a JSON string.
  const plain = text.startsWith('{\\"') ? text.replaceAll('\\"', '"') : text;
  let depth = 0;
  let inString = false;
  for (let index = 0; index < plain.length; index++) {
    const character = plain[index];
    if (character === '\n') break;
    if (character === '"') inString = !inString;
    else if (!inString && character === '{') depth++;
    else if (!inString && character === '}' && --depth === 0) return tryOrUndefined(() => JSON.parse(plain.slice(0, index + 1)));
  }
  return undefined;
}
