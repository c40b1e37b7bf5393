/** Reads a baseline from the disk. */
import { existsSync } from 'node:fs';
import { decodeText } from '../../../core/text/encoding';
import { limits } from '../../../core/text/limits';
import { type Baseline, type BaselineEntry, type BrokenBaseline, parseBaseline } from '../../../core/workspace/baseline';
import { readRegularFile } from '../../../host/disk';
import { Failure } from '../failure';
import { isReport } from './earlier-output';

function readText(file: string): string | BrokenBaseline {
  const bytes = readRegularFile(file, limits.baseline.most);
  if ('kind' in bytes) return { file, problem: 'cannot be read', reason: bytes.reason };
  const decoded = decodeText(bytes);
  return 'reason' in decoded ? { file, problem: 'is not valid', reason: `it is ${decoded.reason}` } : decoded.text;
}

export function readBaseline(file: string): Baseline | BrokenBaseline {
  const text = readText(file);
  return typeof text === 'string' ? parseBaseline(file, text) : text;
}

/**
 * Returns the entries of a baseline that is about to be written, and none for a missing or empty file. Throws a `Failure` for any other
 * file, whose content would be lost.
 */
export function entriesToUpdate(file: string, shown: string): readonly BaselineEntry[] {
  const text = existsSync(file) ? readText(file) : '';
  if (typeof text === 'string' && text.trim() === '') return [];
  // A JSON report without findings would parse as a baseline.
  if (typeof text === 'string' && isReport(text.trim()))
    throw new Failure(`\`${shown}\` is a report, not a baseline. Name another file, or delete it.`);
  const baseline = typeof text === 'string' ? parseBaseline(file, text) : text;
  if ('entries' in baseline) return [...baseline.entries.values()];
  throw new Failure(
    `the baseline \`${shown}\` ${baseline.problem}: ${baseline.reason}. It was not replaced. Repair or delete it, or name another file.`,
  );
}
