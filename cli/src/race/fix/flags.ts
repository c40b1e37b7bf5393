/** `--diff`, `--fix` and `--finding`. */
import path from 'node:path';
import { parsePathAndLine } from '../../check/explain-line';
import { Failure } from '../../failure';
import { relativePath } from '../../files/shown-paths';
import { type ParsedArguments, rejectConflictingFlags, requireCompanionFlag } from '../../options/arguments';

export interface FixOptions {
  readonly writes: boolean;
  /** Whether a patch is printed instead of the report. */
  readonly printsPatch: boolean;
  readonly revealsSecrets: boolean;
  /** The location from `--finding`, with its path relative to the working directory. */
  readonly only: { readonly path: string; readonly line: number } | undefined;
}

/** Undefined without `--fix` and `--diff`. */
export function readFixOptions(parsed: ParsedArguments, cwd: string): FixOptions | undefined {
  for (const name of ['finding', 'reveal-secrets']) requireCompanionFlag(parsed, name, ['fix', 'diff']);
  if (!parsed.has('fix') && !parsed.has('diff')) return undefined;
  // `--shard` is refused because a shard would miss the other scenarios that an edit may break.
  for (const name of ['fix', 'diff']) rejectConflictingFlags(parsed, name, ['shard', 'write-baseline']);
  const format = parsed.value('format');
  if (parsed.has('diff') && format !== undefined && format !== 'json' && format !== 'events')
    throw new Failure('`--diff` prints edits instead of a report. Remove `--format`, use `json` or `events`, or use `--output-file`.');
  const flag = 'finding';
  const given = parsed.value(flag);
  const only = given === undefined ? undefined : parsePathAndLine(given, `--${flag}`);
  return {
    writes: !parsed.has('diff'),
    printsPatch: parsed.has('diff') && format === undefined,
    revealsSecrets: parsed.has('reveal-secrets'),
    only: only && { path: relativePath(cwd, path.resolve(cwd, only.file)), line: only.line },
  };
}
