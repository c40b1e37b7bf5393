/** `--diff`, `--fix` and `--finding`. */
import path from 'node:path';
import { parsePathAndLine } from '../../check/explain-line';
import { Failure } from '../../failure';
import { relativePath } from '../../files/shown-paths';
import { type Flags, type ParsedArguments, rejectConflictingFlags, requireCompanionFlag } from '../../options/arguments';

export const fixFlags: Flags = {
  fix: { help: 'try edits for each finding in the lab,\napply those that pass the race and your tests, and report what remains' },
  diff: { help: 'print the edits that --fix would apply, and change nothing' },
  finding: { value: 'PATH:LINE', help: 'with --fix or --diff: only the finding at this line, or with a step there' },
};

export interface FixOptions {
  readonly writes: boolean;
  /** Whether a patch is printed instead of the report. */
  readonly printsPatch: boolean;
  /** The location from `--finding`, with its path relative to the working directory. */
  readonly only: { readonly path: string; readonly line: number } | undefined;
}

/** Undefined without `--fix` and `--diff`. */
export function readFixOptions(parsed: ParsedArguments, cwd: string): FixOptions | undefined {
  requireCompanionFlag(parsed, 'finding', ['fix', 'diff']);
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
    only: only && { path: relativePath(cwd, path.resolve(cwd, only.file)), line: only.line },
  };
}
